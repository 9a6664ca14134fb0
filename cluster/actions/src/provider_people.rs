//! Finds the account of a person whom an OpenID Connect provider names.
//!
//! Only an erasure changes an entry of the directory, because nodes cache it. So an account can give an
//! identity up, and the next account gets a further entry. The account decides: an entry counts only
//! while its account has the identity.

use folkmoot_ports::ClusterPort;
use folkmoot_wire::proto::{CredentialsValue, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, UserId, limits, providers};

/// What the directory has for an identity.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Holder {
    /// The user who has it, or is getting an account for it.
    pub user: Option<UserId>,
    /// The subject of that user's entry; without a user, of the next entry.
    pub subject: String,
    /// The users of the earlier entries, who have given the identity up.
    pub former: Vec<UserId>,
}

/// The account with the identity `sub` in a [realm](providers::realm).
///
/// # Errors
/// When the directory or the home of an account is unreachable, or too many accounts had it.
pub async fn holder(port: &dyn ClusterPort, realm: &str, sub: &str) -> Result<Holder, Fault> {
    let directory = providers::directory_realm(realm);
    let (mut former, mut free) = (Vec::new(), None);
    for index in 0..limits::ACCOUNTS_PER_IDENTITY {
        // No `sub` has this character.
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
    let row = match port
        .row_at_home(user.self_group(), RowKey::Credentials)
        .await
    {
        Err(fault) if fault.code == Code::NotFound => None,
        read => read?,
    };
    Ok(match row.and_then(|row| row.value) {
        Some(row::Value::Credentials(credentials)) => Some(credentials),
        _ => None,
    })
}
