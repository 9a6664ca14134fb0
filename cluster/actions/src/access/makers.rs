//! Whether the maker of a link could make it now.

use folkmoot_ports::ClusterPort;
use folkmoot_replication::meta::{OWNER, role_of_maker, role_record};
use folkmoot_wire::proto::{Maker, MetaState};
use folkmoot_wire::{Fault, UserId};

const OPERATOR: &str = "operator";

/// What somebody has made with the rights of a role.
#[derive(Debug, Clone, Copy)]
pub enum Deed {
    OwnerLink,
    /// A link that sets the password of this person.
    PasswordLink(UserId),
}

impl Deed {
    /// Whether the role with this name may do it.
    #[must_use]
    pub fn is_open_to(self, role: &str, state: &MetaState) -> bool {
        match self {
            _ if role == OWNER => true,
            Self::OwnerLink => false,
            Self::PasswordLink(user) => {
                role == OPERATOR && role_record(state, &user.to_bytes()).is_none()
            }
        }
    }
}

/// Whether the link of this maker is valid. `None`: the machine of a node has made it.
///
/// # Errors
/// `unavailable` when the home of the maker does not answer.
pub async fn maker_may(
    cluster_port: &dyn ClusterPort,
    maker: Option<&Maker>,
    deed: Deed,
) -> Result<bool, Fault> {
    let Some(maker) = maker else {
        return Ok(true);
    };
    let placement = cluster_port.placement();
    let role = role_of_maker(placement.state(), maker, cluster_port.wall_ms());
    let may = deed.is_open_to(role, placement.state());
    match UserId::from_slice(&maker.user) {
        Ok(user) if may => super::outlasts(cluster_port, user, maker.at_ms, |_| may).await,
        _ => Ok(may),
    }
}
