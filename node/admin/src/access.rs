//! Authorisation in the admin API: the caller of a request, and changes of roles.

mod former_owners;
mod old_token_devices;

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_actions::access::{By, complete_disablings, mark_disabled_roles, mark_if_disabled};
use folkmoot_actions::kinds;
use folkmoot_audit::{Entry, Way};
use folkmoot_node_core::boot::Running;
use folkmoot_ports::{ClockPort, PlacementPort};
use folkmoot_wire::proto::{Creator, SetRole, meta_command::Op};
use folkmoot_wire::{Code, Fault, ShardId, UserId};

pub use folkmoot_node_core::roles::{Right, Role, has_owner, role_of};

/// How long a change waits for this node's own copy of the meta state.
const COPY_WAIT: Duration = Duration::from_secs(2);

/// What a caller whose access may have ended may still do: the console is needed most during an
/// outage.
const ROUTINE_RIGHTS: [Right; 5] = [
    Right::Public,
    Right::SignedIn,
    Right::SeeCluster,
    Right::SeeGroups,
    Right::OperateCluster,
];
/// Except these actions, by the beginning of their names. They would outlast the caller's access, or
/// delete messages.
const LASTING_ACTIONS: [&str; 7] = [
    "ca.",
    "console.passkey",
    "hook.",
    "laptop.login",
    "restore.",
    "retention.",
    "hold.end",
];
/// Pause between two searches for disabled people whose role lacks its mark.
const MARKS_PAUSE: Duration = Duration::from_secs(60);
/// Pause before each attempt to give a home the disablings that it has missed.
const DISABLING_PAUSE: Duration = Duration::from_secs(2);

/// The sender of a request to the admin API.
#[derive(Debug, Clone)]
pub struct Caller {
    /// Its role at this moment.
    pub role: Role,
    /// The person; `None` for a script and on the node's machine.
    pub user: Option<UserId>,
    /// The name of the key.
    pub key: Option<String>,
    /// How it reached the node.
    pub way: Way,
    /// Where the request came from; `None`: from loopback.
    pub address: Option<IpAddr>,
    /// When its sign-in or key ends, in milliseconds since 1970; 0: never.
    pub expires_ms: u64,
    /// The session of the person's account in which they call.
    pub session: Option<u64>,
    /// The person who has made the key of this script.
    pub key_creator: Option<UserId>,
    /// False while the home of the person does not answer: their session may have ended there.
    pub is_checked: bool,
}

impl Caller {
    /// Whether the caller has the right.
    #[must_use]
    pub fn may(&self, right: Right) -> bool {
        self.role.may(right) && (self.is_checked || ROUTINE_RIGHTS.contains(&right))
    }

    /// Demands a right.
    ///
    /// # Errors
    /// `forbidden`, with the roles that have the right; `unavailable` if the caller cannot be checked.
    pub fn require(&self, right: Right) -> Result<(), Fault> {
        if self.may(right) {
            return Ok(());
        }
        if self.role.may(right) {
            return Err(unchecked());
        }
        let roles: Vec<&str> = right.roles().iter().map(|role| role.name()).collect();
        let (own, needed) = (self.role.name(), roles.join(" or "));
        let detail = format!("the role {own} may not do this: it needs the role {needed}");
        Err(Fault::new(Code::Forbidden, detail))
    }

    /// Demands what a route needs. `action`: its name in the audit log.
    ///
    /// # Errors
    /// As [`Caller::require`].
    pub fn require_route(&self, right: Right, action: Option<&str>) -> Result<(), Fault> {
        self.require(right)?;
        let begins = |start: &&str| action.is_some_and(|action| action.starts_with(*start));
        match !self.is_checked && LASTING_ACTIONS.iter().any(begins) {
            true => Err(unchecked()),
            false => Ok(()),
        }
    }

    /// The caller as the creator of a link, a key, a hook or a join token. `None`: the machine.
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

    /// The person who calls, or who has created the key of this script.
    #[must_use]
    pub fn person(&self) -> Option<UserId> {
        self.user.or(self.key_creator)
    }

    /// The caller as the one who disables, enables or signs out a person.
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
        let placement = running.node.cluster.view.placement();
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

/// The creator of a key or a hook, as lists show it: the id of the person, or the name of the script's
/// key if no person has made that. `null`: the machine, or an earlier release.
#[must_use]
pub fn creator_name(creator: Option<&Creator>) -> Option<String> {
    let creator = creator.filter(|creator| !creator.user.is_empty() || !creator.key.is_empty());
    creator.map(|creator| match UserId::from_slice(&creator.user) {
        Ok(user) => user.to_string(),
        Err(_) => format!("key:{}", creator.key),
    })
}

fn unchecked() -> Fault {
    let detail = "your home region does not answer, so nobody can tell whether you are still signed in. Until it does, you can only operate the cluster: use the commands on the machine of a node for the rest";
    Fault::new(Code::Unavailable, detail)
}

/// Whether no majority of the voters of this person's home is alive.
#[must_use]
pub fn is_cut_off(running: &Running, user: UserId) -> bool {
    let view = &running.node.cluster.view;
    view.home_of(&user.self_group()).is_some_and(|home| {
        let living = home.voters.iter().filter(|node| view.alive(**node));
        living.count() * 2 <= home.voters.len()
    })
}

/// Lets the meta shard and the homes learn from each other who is disabled, and the meta shard whether
/// an owner had left before the upgrade. Runs until it is dropped.
pub async fn keep_marks(running: Arc<Running>) {
    tokio::join!(
        tell_meta_shard(&running),
        tell_homes(&running),
        former_owners::note_departure(&running),
        old_token_devices::mark(&running)
    );
}

async fn tell_homes(running: &Running) {
    let cluster = &running.node.cluster;
    loop {
        let placement = cluster.view.placement();
        if placement.state().disabling.is_empty() {
            let version = placement.state().version;
            cluster.cluster_port.placement_newer_than(version).await;
            continue;
        }
        // In this time, the request that has begun a disabling usually completes it.
        tokio::time::sleep(DISABLING_PAUSE).await;
        if cluster.leads(ShardId::META)
            && let Err(fault) = complete_disablings(&*cluster.cluster_port).await
        {
            tracing::debug!(%fault, "cannot complete the disabling of a person now");
        }
    }
}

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

/// Gives a person a role, or takes it away. `by`: the person who asks, and must still be an owner.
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
        && let read = tokio::time::timeout(COPY_WAIT, kinds::person(cluster_port, user))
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
    // The person may be disabled. If their home is slow, `keep_marks` finds that out.
    let marked = mark_if_disabled(cluster_port, user);
    let _ = tokio::time::timeout(COPY_WAIT, marked).await;
    Ok(())
}

/// Changes roles or keys, and waits until this node judges requests by the change.
pub async fn change(running: &Running, op: Op) -> Result<(), Fault> {
    let cluster_port = &running.node.cluster.cluster_port;
    let outcome = cluster_port.change_cluster(op).await?;
    let copied = cluster_port.placement_newer_than(outcome.version.saturating_sub(1));
    // The change is committed, also if the copy takes longer.
    let _ = tokio::time::timeout(COPY_WAIT, copied).await;
    Ok(())
}
