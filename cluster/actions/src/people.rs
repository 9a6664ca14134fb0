//! Resolves the names of people, in the same way for commands, both APIs and imports. A lookup
//! never creates a user.

pub mod faces;

use std::collections::BTreeSet;

use folkmoot_ports::ClusterPort;
use folkmoot_wire::proto::CredentialsValue;
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, UserId, limits, providers};

use crate::commands::check_sub;
use crate::provider_people;
use crate::rows::missing_as_none;

pub use folkmoot_wire::words::sign_in_name;

/// The issuer of the tokens of accounts, and the realm of sign-in names in the directory. It differs
/// from that of the application, so that nobody becomes a user of the application by choosing a name.
pub const ACCOUNT_REALM: &str = "folkmoot:accounts";

/// Folds the case of a text for comparison in a search. Unlike in a [`sign_in_name`], which the
/// directory stores, `ß` equals `ss`, and `İ` and `ı` equal `i`.
#[must_use]
pub fn search_form(text: &str) -> String {
    if text.is_ascii() {
        return text.to_ascii_lowercase();
    }
    let lower = text.chars().flat_map(char::to_lowercase);
    let upper = lower.flat_map(char::to_uppercase);
    let folded = upper.flat_map(char::to_lowercase);
    // Remove the combining dot that lowercasing `İ` leaves.
    folded.filter(|letter| *letter != '\u{307}').collect()
}

/// How somebody has named a person.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PersonName<'a> {
    Id(UserId),
    /// `account:NAME`, which is also the `sub` in the tokens of an account. `NAME` is the sign-in
    /// name, or the account's id if it has no sign-in name.
    Account(&'a str),
    /// `sub:SUB`: a user of the application. If there is no such user and an operator asks, a
    /// person with this `sub` at any identity provider.
    Sub(&'a str),
    /// `provider:NAME:SUB`: the person with this `sub` at the named identity provider.
    Provider {
        name: &'a str,
        sub: &'a str,
    },
    /// `mail:ADDRESS`: an email address, which is not verified.
    Mail(&'a str),
    /// A sign-in name, or otherwise a user name at a provider.
    Plain(&'a str),
}

impl<'a> PersonName<'a> {
    /// Reads a name.
    ///
    /// # Errors
    /// `invalid` if a part is missing or too long.
    pub fn parse(text: &'a str) -> Result<Self, Fault> {
        if let Ok(user) = text.parse() {
            return Ok(Self::Id(user));
        }
        let checked = |part: &'a str| {
            let detail = || {
                format!(
                    "a person's name must have 1 to {} bytes",
                    limits::SUBJECT_MAX
                )
            };
            check_sub(part).map_err(|_| Fault::new(Code::Invalid, detail()))?;
            Ok::<_, Fault>(part)
        };
        Ok(match text.split_once(':') {
            Some(("sub", sub)) => {
                check_sub(sub)?;
                Self::Sub(sub)
            }
            Some(("account", name)) => Self::Account(checked(name)?),
            Some(("mail", address)) => Self::Mail(checked(address)?),
            Some(("provider", rest)) => {
                let wrong = || Fault::new(Code::Invalid, "write provider:NAME:SUB");
                let (name, sub) = rest.split_once(':').ok_or_else(wrong)?;
                Self::Provider {
                    name: checked(name)?,
                    sub: checked(sub)?,
                }
            }
            _ => Self::Plain(checked(text)?),
        })
    }

    /// Whether this name matches an email address of the account, or its user name at a provider.
    /// False for all other forms of names, which are looked up in the directory.
    #[must_use]
    pub fn fits(&self, account: &CredentialsValue) -> bool {
        let mut identities = account.identities.iter();
        let is =
            |held: &str, name: &str| !held.is_empty() && sign_in_name(held) == sign_in_name(name);
        match self {
            Self::Mail(address) => {
                is(&account.email, address) || identities.any(|held| is(&held.email, address))
            }
            Self::Plain(name) => identities.any(|held| is(&held.user_name, name)),
            Self::Id(_) | Self::Account(_) | Self::Sub(_) | Self::Provider { .. } => false,
        }
    }
}

/// The caller that looks a person up, with the realm of the application's users.
#[derive(Debug, Clone, Copy)]
pub enum Asker<'a> {
    /// A person or script with a role.
    Operator(&'a str),
    /// The server of an application. Because it can act as a person, it may not look people up by
    /// values that they could choose in order to impersonate somebody: an email address, or a name
    /// without `account:`.
    Application(&'a str),
}

/// The one person with this name.
///
/// # Errors
/// `not_found` for nobody; `invalid` for several people, whom it lists, and for a malformed name;
/// or when a shard that may know the name is unreachable.
pub async fn find_person(
    port: &dyn ClusterPort,
    asker: Asker<'_>,
    text: &str,
) -> Result<UserId, Fault> {
    let found = only_one(find_people(port, asker, text).await?)?;
    found.ok_or_else(|| {
        let detail = match asker {
            Asker::Application(_) => format!("there is no user {text}"),
            // The audit log keeps this text, and names people only by id.
            Asker::Operator(_) => "there is no such person: give an id, a sign-in name, mail:ADDRESS or sub:SUB. `folkmoot user ls TEXT` searches".to_owned(),
        };
        Fault::new(Code::NotFound, detail)
    })
}

/// Returns the other people whom an operator may have meant by the name `text`, which resolved to
/// `user`. There can be such people because a sign-in name takes precedence over user names at
/// providers, and a user of the application over a provider's person with the same `sub`.
///
/// # Errors
/// When a shard that may know the name is unreachable.
pub async fn namesakes(
    port: &dyn ClusterPort,
    text: &str,
    user: UserId,
) -> Result<BTreeSet<UserId>, Fault> {
    let mut found = at_providers(port, text).await?;
    found.remove(&user);
    Ok(found)
}

/// Fails if the name `text`, which resolved to `user`, also matches other people. A change of
/// access must not hit the wrong person.
///
/// # Errors
/// `invalid` for several people, whom it lists; or as [`namesakes`].
pub async fn check_only(port: &dyn ClusterPort, text: &str, user: UserId) -> Result<(), Fault> {
    let mut all = namesakes(port, text, user).await.map_err(|fault| {
        let detail = format!("cannot tell whether others have this name: give the id {user}");
        Fault::new(fault.code, detail)
    })?;
    all.insert(user);
    only_one(all).map(drop)
}

/// Finds the people whom an identity provider knows by this user name or, for `sub:SUB`, by this
/// `sub`. Empty for all other forms of names.
async fn at_providers(port: &dyn ClusterPort, text: &str) -> Result<BTreeSet<UserId>, Fault> {
    let placement = port.placement();
    let state = placement.state();
    let mut found = BTreeSet::new();
    match PersonName::parse(text)? {
        PersonName::Sub(sub) => {
            for provider in &state.providers {
                found.extend(provider_people::find(port, providers::realm(provider), sub).await?);
            }
        }
        PersonName::Plain(_) if !state.providers.is_empty() => {
            found.extend(port.scan_accounts(text).await?);
        }
        _ => {}
    }
    Ok(found)
}

/// The one person among those who were found; `None`: there is nobody.
///
/// # Errors
/// `invalid` for several people, whom it lists.
pub fn only_one(found: BTreeSet<UserId>) -> Result<Option<UserId>, Fault> {
    if found.len() <= 1 {
        return Ok(found.into_iter().next());
    }
    let ids: Vec<String> = found.iter().map(UserId::to_string).collect();
    let detail = format!(
        "several people have this name (`folkmoot user ls NAME` shows them): give one of the ids {}",
        ids.join(", ")
    );
    Err(Fault::new(Code::Invalid, detail))
}

/// All people with this name.
///
/// # Errors
/// `invalid` for a malformed name, or when a shard that may know it is unreachable.
pub async fn find_people(
    port: &dyn ClusterPort,
    asker: Asker<'_>,
    text: &str,
) -> Result<BTreeSet<UserId>, Fault> {
    let (Asker::Operator(realm) | Asker::Application(realm)) = asker;
    let is_operator = matches!(asker, Asker::Operator(_));
    let placement = port.placement();
    let state = placement.state();
    let mut found = BTreeSet::new();
    match PersonName::parse(text)? {
        PersonName::Id(user) if has_role(port, user) => found.extend([user]),
        // Every user has a self group.
        PersonName::Id(user) => {
            found.extend(missing_as_none(port.head(user.self_group()).await)?.map(|_| user))
        }
        PersonName::Account(name) => found = accounts(port, name).await?,
        PersonName::Sub(sub) => {
            found.extend(port.find_user(realm, sub).await?);
            if let Some(name) = sub.strip_prefix("account:") {
                found.extend(accounts(port, name).await?);
            }
            if found.is_empty() && is_operator {
                found = at_providers(port, text).await?;
            }
        }
        PersonName::Provider { name, sub } => {
            let unknown = || Fault::new(Code::Invalid, format!("there is no provider {name}"));
            let realm = providers::realm(providers::named(state, name).ok_or_else(unknown)?);
            found.extend(provider_people::find(port, realm, sub).await?);
        }
        PersonName::Mail(_) | PersonName::Plain(_) if !is_operator => {
            let detail = format!(
                "{text}: must be the id of a user, `sub:` and the `sub` of its tokens, account:NAME or provider:NAME:SUB"
            );
            return Err(Fault::new(Code::Invalid, detail));
        }
        PersonName::Mail(_) => found.extend(port.scan_accounts(text).await?),
        PersonName::Plain(name) => {
            found = accounts(port, name).await?;
            if found.is_empty() {
                found = at_providers(port, text).await?;
            }
        }
    }
    Ok(found)
}

/// Finds the accounts with this sign-in name, or with this id. Ignores a name that an interrupted
/// sign-up has left in the directory: the next person who chooses that name gets its user id.
async fn accounts(port: &dyn ClusterPort, name: &str) -> Result<BTreeSet<UserId>, Fault> {
    let plain = sign_in_name(name);
    let named = match check_sub(&plain) {
        Ok(()) => port.find_user(ACCOUNT_REALM, &plain).await?,
        Err(_) => None,
    };
    let mut found = BTreeSet::new();
    for user in [named, name.parse().ok()].into_iter().flatten() {
        let credentials = port.row_at_home(user.self_group(), RowKey::Credentials);
        if has_role(port, user) || missing_as_none(credentials.await)?.is_some() {
            found.insert(user);
        }
    }
    Ok(found)
}

/// Whether the user has a role. Every node knows the people with roles, so a role can be taken away
/// while the person's home is unreachable.
fn has_role(port: &dyn ClusterPort, user: UserId) -> bool {
    let placement = port.placement();
    let mut roles = placement.state().roles.iter();
    roles.any(|record| record.user[..] == user.as_bytes()[..])
}

#[cfg(test)]
mod tests;
