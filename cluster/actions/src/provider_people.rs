//! Finds the account of a person whom an OpenID Connect provider names.
//!
//! Nodes cache the entries of the directory, so only an erasure changes an entry. When an account
//! gives up an identity, its entry therefore stays, and the next account with that identity gets an
//! additional entry. An entry counts only while its account still has the identity.

use folkmoot_ports::ClusterPort;
use folkmoot_wire::proto::{CredentialsValue, Row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, UserId, limits, providers};

use crate::rows::missing_as_none;

/// The result of looking up a provider's identity in the directory.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Holder {
    /// The user who has the identity, or whose account for it is being created.
    pub user: Option<UserId>,
    /// The subject (directory key) of the entry of `user`. If `user` is `None`, the subject to use
    /// for the next entry.
    pub subject: String,
    /// The users of the earlier entries, who have given the identity up.
    pub former: Vec<UserId>,
}

/// Looks up which account has the identity `sub` in a [realm](providers::realm), and which accounts
/// had it before.
///
/// # Errors
/// When the directory or the home of an account is unreachable, or too many accounts had it.
pub async fn holder(port: &dyn ClusterPort, realm: &str, sub: &str) -> Result<Holder, Fault> {
    let directory = providers::directory_realm(realm);
    let (mut former, mut free) = (Vec::new(), None);
    for index in 0..limits::ACCOUNTS_PER_IDENTITY {
        // The separator is NUL, which no `sub` contains.
        let subject = match index {
            0 => sub.to_owned(),
            _ => format!("{sub}\0{index}"),
        };
        let Some(user) = port.find_user(&directory, &subject).await? else {
            // An erased account leaves a gap before the entries of later ones.
            free.get_or_insert(subject);
            continue;
        };
        let has_it = |held: CredentialsValue| {
            providers::identity(&held, realm).is_some_and(|identity| identity.sub == sub)
        };
        if credentials(port, user).await?.is_none_or(has_it) {
            return Ok(Holder {
                user: Some(user),
                subject,
                former,
            });
        }
        former.push(user);
    }
    if let Some(subject) = free {
        let user = None;
        return Ok(Holder {
            user,
            subject,
            former,
        });
    }
    let most = limits::ACCOUNTS_PER_IDENTITY;
    let detail = format!(
        "{most} accounts have had this person of the provider: an owner must attach one of them again"
    );
    Err(Fault::new(Code::TooLarge, detail))
}

/// The user who has the identity `sub` in a [realm](providers::realm).
///
/// # Errors
/// As [`holder`].
pub async fn find(port: &dyn ClusterPort, realm: &str, sub: &str) -> Result<Option<UserId>, Fault> {
    Ok(holder(port, realm, sub).await?.user)
}

async fn credentials(
    port: &dyn ClusterPort,
    user: UserId,
) -> Result<Option<CredentialsValue>, Fault> {
    let row = port.row_at_home(user.self_group(), RowKey::Credentials);
    Ok(missing_as_none(row.await)?.and_then(Row::content))
}
