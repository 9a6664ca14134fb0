//! Authorisation in the admin API: the caller of a request, and changes of roles.

use std::net::IpAddr;
use std::time::Duration;

use folkmoot_node_core::audit::{Entry, Way};
use folkmoot_node_core::boot::Running;
use folkmoot_ports::ClusterPort;
use folkmoot_wire::proto::{SetRole, meta_command::Op};
use folkmoot_wire::{Code, Fault, UserId, version};

pub use folkmoot_node_core::roles::{Right, Role, has_owner, role_of};

/// How long a change waits for this node's own copy of the meta state.
const COPY_WAIT: Duration = Duration::from_secs(2);

/// The sender of a request to the admin API.
#[derive(Debug, Clone)]
pub struct Caller {
    /// Its role at this moment.
    pub role: Role,
    /// The role comes from the claims of a provider, and not from the meta state.
    pub has_claimed_role: bool,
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
}

impl Caller {
    /// Whether the caller has the right.
    #[must_use]
    pub fn may(&self, right: Right) -> bool {
        self.role.may(right)
    }

    /// Demands a right.
    ///
    /// # Errors
    /// `forbidden`, with the roles that have the right.
    pub fn require(&self, right: Right) -> Result<(), Fault> {
        if self.may(right) {
            return Ok(());
        }
        let roles: Vec<&str> = right.roles().iter().map(|role| role.name()).collect();
        let (own, needed) = (self.role.name(), roles.join(" or "));
        let detail = format!("the role {own} may not do this: it needs the role {needed}");
        Err(Fault::new(Code::Forbidden, detail))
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

/// Gives a person a role, or takes it away. `by`: the person who asks, and must still be an owner.
///
/// # Errors
/// When the person is the last owner, `by` is no owner, a node is too old, or the meta shard has no
/// leader.
pub async fn set_role(
    running: &Running,
    user: UserId,
    role: Option<Role>,
    by: Option<UserId>,
) -> Result<(), Fault> {
    check_upgraded(running).await?;
    let set = SetRole {
        user: user.to_bytes(),
        role: role.map_or("", Role::name).to_owned(),
        by: by.map(|by| by.to_bytes()).unwrap_or_default(),
    };
    change(running, Op::SetRole(set)).await
}

/// Checks that all voters of the meta shard know roles and limited keys: older ones would lose them.
///
/// # Errors
/// `unavailable` when a voter may still be older.
pub async fn check_upgraded(running: &Running) -> Result<(), Fault> {
    let cluster = &running.node.cluster;
    cluster.check_meta_voters(version::APPLY_RECORDS).await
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
