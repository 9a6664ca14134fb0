//! Checks that the issuer of an owner link or a password link still has the right to issue it.

use folkmoot_ports::ClusterPort;
use folkmoot_replication::meta::{OWNER, role_of_creator, role_record};
use folkmoot_wire::proto::{Creator, MetaState};
use folkmoot_wire::{Fault, UserId};

const OPERATOR: &str = "operator";

/// A link that somebody has issued with the rights of a role.
#[derive(Debug, Clone, Copy)]
pub enum IssuedLink {
    /// A link that gives its user the rights of an owner.
    OwnerLink,
    /// A link that sets the password of this person.
    PasswordLink(UserId),
}

impl IssuedLink {
    /// Whether the role with this name may issue this link.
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

/// Whether a link is still valid as far as its creator's rights and access are concerned. Always
/// true if `creator` is `None`, which means that a command on a node's machine made the link.
///
/// # Errors
/// `unavailable` when the home of the creator does not answer.
pub async fn creator_may(
    cluster_port: &dyn ClusterPort,
    creator: Option<&Creator>,
    link: IssuedLink,
) -> Result<bool, Fault> {
    let Some(creator) = creator else {
        return Ok(true);
    };
    let placement = cluster_port.placement();
    let role = role_of_creator(placement.state(), creator, cluster_port.wall_ms());
    let may = link.is_open_to(role, placement.state());
    match UserId::from_slice(&creator.user) {
        Ok(user) if may => super::is_link_valid(cluster_port, user, creator.at_ms, |_| may).await,
        _ => Ok(may),
    }
}
