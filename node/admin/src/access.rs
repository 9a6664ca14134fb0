//! Authorisation in the admin API: the caller of a request, and changes of roles.

mod ended_credentials;

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Extension, FromRequestParts};
use folkmoot_actions::access::{By, complete_disablings, mark_disabled_roles, mark_if_disabled};
use folkmoot_actions::kinds;
use folkmoot_audit::{Entry, Way};
use folkmoot_node_core::boot::Running;
use folkmoot_ports::{ClockPort, PlacementPort};
use folkmoot_sign_in::{former_owners, old_token_devices};
use folkmoot_wire::proto::{Creator, SetRole, meta_command::Op};
use folkmoot_wire::{Code, Fault, ShardId, UserId};

pub use folkmoot_node_core::roles::{Right, Role, has_owner, role_of};

/// How long a change waits for this node's replica of the meta state. Also the timeout for requests
/// to a person's home in `set_role`.
const REPLICA_WAIT: Duration = Duration::from_secs(2);

/// The rights that a caller keeps while their sign-in cannot be checked, because the console is
/// needed most during an outage.
const ROUTINE_RIGHTS: [Right; 5] = [
    Right::Public,
    Right::SignedIn,
    Right::SeeCluster,
    Right::SeeGroups,
    Right::OperateCluster,
];
/// Name prefixes of the actions that a caller whose sign-in cannot be checked may not take, despite
/// [`ROUTINE_RIGHTS`]. These actions would outlast the caller's access, or delete messages.
const LASTING_ACTIONS: [&str; 7] = [
    "ca.",
    "console.passkey",
    "hook.",
    "laptop.login",
    "restore.",
    "retention.",
    "hold.end",
];
/// Interval between searches for disabled people whose role in the meta state is not yet marked as
/// disabled.
const MARKS_PAUSE: Duration = Duration::from_secs(60);
/// Pause before each attempt to tell people's home regions that these people were disabled, if the
/// homes have missed it.
const DISABLING_PAUSE: Duration = Duration::from_secs(2);

/// The sender of a request to the admin API. The gate passes it to handlers as an extension.
#[derive(Debug, Clone, FromRequestParts)]
#[from_request(via(Extension))]
pub struct Caller {
    /// The caller's current role.
    pub role: Role,
    /// The calling person; `None` for a script, or for a command on the node's machine.
    pub user: Option<UserId>,
    /// The name of the API key that the caller uses, if any.
    pub key: Option<String>,
    /// How the caller reached the node.
    pub way: Way,
    /// Where the request came from; `None`: from loopback.
    pub address: Option<IpAddr>,
    /// When the caller's sign-in or API key expires, in milliseconds since 1970; 0 means never.
    pub expires_ms: u64,
    /// The id of the account session that the calling person uses.
    pub session: Option<u64>,
    /// If the caller is a script: the person who created its API key.
    pub key_creator: Option<UserId>,
    /// Whether the sign-in is known to be valid. False while the person's home region does not
    /// answer, because their session may have ended there.
    pub is_checked: bool,
}

impl Caller {
    /// Whether the caller has the right.
    #[must_use]
    pub fn may(&self, right: Right) -> bool {
        self.role.may(right) && (self.is_checked || ROUTINE_RIGHTS.contains(&right))
    }

    /// Checks that the caller has `right`.
    ///
    /// # Errors
    /// `forbidden`, with the roles that have the right; `unavailable` if the caller cannot be checked.
    pub fn require(&self, right: Right) -> Result<(), Fault> {
        if self.may(right) {
            return Ok(());
        }
        if self.role.may(right) {
            return Err(sign_in_unverifiable());
        }
        let roles: Vec<&str> = right.roles().iter().map(|role| role.name()).collect();
        let (own, needed) = (self.role.name(), roles.join(" or "));
        let detail = format!("the role {own} may not do this: it needs the role {needed}");
        Err(Fault::new(Code::Forbidden, detail))
    }

    /// Checks that the caller may use a route that needs `right`. `action` is the route's name in
    /// the audit log.
    ///
    /// # Errors
    /// As [`Caller::require`].
    pub fn require_route(&self, right: Right, action: Option<&str>) -> Result<(), Fault> {
        self.require(right)?;
        let begins = |start: &&str| action.is_some_and(|action| action.starts_with(*start));
        match !self.is_checked && LASTING_ACTIONS.iter().any(begins) {
            true => Err(sign_in_unverifiable()),
            false => Ok(()),
        }
    }

    /// Returns the caller as the creator to record for a link, an API key, a hook or a join token.
    /// Returns `None` for a command on the node's machine.
    #[must_use]
    pub fn as_creator(&self, running: &Running) -> Option<Creator> {
        let key = self.key.clone().filter(|_| self.way == Way::Key);
        let user = self.person();
        let cluster = &running.node.cluster;
        let placement = cluster.view.placement();
        let mut keys = placement.state().api_keys.iter();
        // The clock of the node that created the key may be ahead.
        let own_key = keys.find(|held| Some(&held.name) == key.as_ref());
        let at_ms = (cluster.wall_ms()).max(own_key.map_or(0, |held| held.created_ms));
        (user.is_some() || key.is_some()).then(|| Creator {
            user: user.map(|user| user.to_bytes()).unwrap_or_default(),
            key: key.unwrap_or_default(),
            claimed: String::new(),
            at_ms,
        })
    }

    /// Returns the calling person or, for a script, the person who created its API key.
    #[must_use]
    pub fn person(&self) -> Option<UserId> {
        self.user.or(self.key_creator)
    }

    /// Returns the caller as the actor to record when a person is disabled, enabled or signed out.
    #[must_use]
    pub fn by(&self) -> By {
        match self.way {
            Way::Machine => By::Machine,
            _ => By::Admin(self.user),
        }
    }

    /// Checks that the caller may disable this person, end their sessions or make a link for them.
    ///
    /// # Errors
    /// `forbidden` if the person has a role, and the caller is no owner.
    pub fn check_acts_on(&self, running: &Running, user: UserId) -> Result<(), Fault> {
        let placement = running.placement();
        if self.role == Role::Owner || role_of(placement.state(), user).is_none() {
            return Ok(());
        }
        let detail = "this person has a role: only an owner may do this";
        Err(Fault::new(Code::Forbidden, detail))
    }

    /// An entry of the audit log for an action of this caller.
    #[must_use]
    pub fn entry(&self, action: &str) -> Entry {
        Entry {
            person: self.user.map(|user| user.to_string()),
            key: self.key.clone(),
            ..Entry::new(self.way, action).from(self.address)
        }
    }
}

/// Returns the creator of an API key or a hook as lists show it: the person's id, or the name of
/// the script's key if no person created that key. Returns `None` (`null` in JSON) if the node's
/// machine or an earlier release created it, or if a restore has paused it.
#[must_use]
pub fn creator_name(creator: Option<&Creator>) -> Option<String> {
    let creator = creator?;
    match UserId::from_slice(&creator.user) {
        Ok(user) => Some(user.to_string()),
        Err(_) if creator.key.is_empty() => None,
        Err(_) => Some(format!("key:{}", creator.key)),
    }
}

/// The error for a caller whose sign-in cannot be checked.
fn sign_in_unverifiable() -> Fault {
    let detail = "your home region does not answer, so nobody can tell whether you are still signed in. Until it does, you can only operate the cluster: use the commands on the machine of a node for the rest";
    Fault::new(Code::Unavailable, detail)
}

/// Whether this person's home shard has lost its quorum: at most half of its voters are alive.
#[must_use]
pub fn is_cut_off(running: &Running, user: UserId) -> bool {
    let view = &running.node.cluster.view;
    view.home_of(&user.self_group()).is_some_and(|home| {
        let living = home.voters.iter().filter(|node| view.alive(**node));
        living.count() * 2 <= home.voters.len()
    })
}

/// Keeps the meta shard and people's home shards in agreement about who is disabled. Also runs the
/// one-time searches after an upgrade, for former owners and for the devices of old client tokens.
/// Records the credentials that stop working. Runs until it is dropped.
pub async fn keep_marks(running: Arc<Running>) {
    tokio::join!(
        tell_meta_shard(&running),
        tell_homes(&running),
        ended_credentials::record(&running),
        former_owners::note_departure(&running.node.cluster, &running.audit),
        old_token_devices::mark(&running.node.cluster, &running.audit)
    );
}

/// Completes the disablings that people's home shards have missed, whenever this node leads the
/// meta shard. Never returns.
async fn tell_homes(running: &Running) {
    let cluster = &running.node.cluster;
    loop {
        let placement = cluster.view.placement();
        if placement.state().disabling.is_empty() {
            let version = placement.state().version;
            cluster.cluster_port.placement_newer_than(version).await;
            continue;
        }
        // Give the request that began to disable a person time to finish, which it usually does.
        tokio::time::sleep(DISABLING_PAUSE).await;
        if cluster.leads(ShardId::META)
            && let Err(fault) = complete_disablings(&*cluster.cluster_port).await
        {
            tracing::debug!(%fault, "cannot complete the disabling of a person now");
        }
    }
}

/// Periodically marks the roles of disabled people as disabled in the meta state, whenever this
/// node is a voter of the meta shard. Never returns.
async fn tell_meta_shard(running: &Running) {
    let cluster = &running.node.cluster;
    loop {
        tokio::time::sleep_until(cluster.cluster_port.next_beat(MARKS_PAUSE)).await;
        let placement = cluster.view.placement();
        let meta = placement.shard(ShardId::META);
        if meta.is_some_and(|meta| meta.voters.contains(&cluster.me()))
            && let Err(fault) = mark_disabled_roles(&*cluster.cluster_port).await
        {
            tracing::debug!(%fault, "cannot mark the role of a disabled person now");
        }
    }
}

/// Gives a person a role, or takes it away if `role` is `None`. `by` is the person who asks, and
/// must still be an owner.
///
/// # Errors
/// When the person is the last owner, `by` is no owner, or the meta shard has no leader.
pub async fn set_role(
    running: &Running,
    user: UserId,
    role: Option<Role>,
    by: Option<UserId>,
) -> Result<(), Fault> {
    let cluster_port = &*running.node.cluster.cluster_port;
    // An owner must be able to give a role while the home of the person is unreachable.
    if role.is_some()
        && let read = tokio::time::timeout(REPLICA_WAIT, kinds::person(cluster_port, user))
        && read
            .await
            .is_ok_and(|person| person.is_ok_and(|person| person.until_ms > 0))
    {
        let detail = "a person with an end cannot have a role: remove it with `folkmoot user kind`";
        return Err(Fault::new(Code::Invalid, detail));
    }
    let set = SetRole {
        user: user.to_bytes(),
        role: role.map_or("", Role::name).to_owned(),
        by: by.map(|by| by.to_bytes()).unwrap_or_default(),
    };
    change(running, Op::SetRole(set)).await?;
    // If the person is disabled, mark the role accordingly. If their home is too slow, `keep_marks`
    // does so later.
    let marked = mark_if_disabled(cluster_port, user);
    let _ = tokio::time::timeout(REPLICA_WAIT, marked).await;
    Ok(())
}

/// Commits a change of the meta state, such as of roles or API keys. Then waits briefly for it to
/// take effect on this node.
pub async fn change(running: &Running, op: Op) -> Result<(), Fault> {
    let cluster_port = &running.node.cluster.cluster_port;
    let outcome = cluster_port.change_cluster(op).await?;
    let copied = cluster_port.placement_newer_than(outcome.version.saturating_sub(1));
    // The change is committed even if this node's replica takes longer to get it.
    let _ = tokio::time::timeout(REPLICA_WAIT, copied).await;
    Ok(())
}
