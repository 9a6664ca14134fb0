//! What the claims of a provider say about a person.

use folkmoot_wire::proto::Provider;
use folkmoot_wire::{limits, text};
use serde_json::Value;

use super::claim_path::find;
use super::{OidcError, token};

/// The claims that give the name if the configured one is missing. Never the e-mail address, which
/// other people must not see.
const OTHER_NAMES: [&str; 3] = ["name", "nickname", "given_name"];
/// The claims with the name under which a person signs in at the provider.
const USER_NAMES: [&str; 4] = ["preferred_username", "cognito:username", "upn", "nickname"];
/// In the list of allowed groups, this admits everybody whom the provider knows.
pub const EVERYBODY: &str = "*";
/// Maximum length of the user name and of the e-mail address that an account keeps, in bytes.
const NAME_BYTES_MAX: usize = 254;

/// A person, as a provider describes them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Person {
    /// The person's id at the provider, which identifies them together with the realm. Empty if its
    /// claim is missing.
    pub subject: String,
    /// The claim `sub`, which is also `subject` unless the settings name another claim.
    pub sub: String,
    pub name: Option<String>,
    /// The person's user name at the provider. Like `email`, it is only shown to operators, and may
    /// be empty.
    pub user_name: String,
    pub email: String,
    /// The URL of the person's picture.
    pub picture: Option<String>,
    /// Identifies the person's session at the provider; empty if the provider sends no session id.
    pub session: String,
    pub groups: Groups,
}

/// The groups of a person at the provider.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Groups {
    Listed(Vec<String>),
    /// The provider says that the person has too many to list. Entra ID does so from 200 on.
    TooMany,
    /// The claim is missing.
    Missing,
    /// No ID token has the claim, and no `userinfo_endpoint` has answered.
    Unanswered,
}

impl Groups {
    /// All groups of the person; `None`: they are unknown. Most providers leave out an empty list.
    #[must_use]
    pub fn known(&self) -> Option<&[String]> {
        match self {
            Self::Listed(groups) => Some(groups),
            Self::Missing => Some(&[]),
            Self::TooMany | Self::Unanswered => None,
        }
    }
}

/// A person whom a provider has authenticated, but whom the settings for that provider do not
/// admit.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Outsider {
    /// The name of the provider.
    pub provider: String,
    pub person: Person,
    /// The reason for the refusal, as it is shown to the person.
    pub(super) why: String,
}

impl Outsider {
    /// Whether the person is known to be outside the allowed groups, because the provider has
    /// listed their groups. Without a list, the cause may be wrong settings.
    #[must_use]
    pub fn has_left(&self) -> bool {
        matches!(self.person.groups, Groups::Listed(_))
    }
}

impl Person {
    pub(super) fn of(claims: &Value, provider: &Provider) -> Self {
        let text = |name: &str| first_text(find(claims, name)?);
        let names = std::iter::once(&*provider.name_claim).chain(OTHER_NAMES);
        let names = names.chain(["preferred_username"]);
        let name = names.filter_map(text).find_map(|name| {
            // Many providers have the e-mail address as a name.
            let is_address = !name.contains(' ') && provider.name_claim != "email";
            let local_part = name.split_once('@').filter(|_| is_address);
            let name = local_part.map_or(name, |(local_part, _)| local_part);
            let name = text::clean_name(name);
            let name = text::cut(&name, limits::NICK_MAX).trim_end();
            (!name.is_empty()).then(|| name.to_owned())
        });
        let kept = |name: Option<&str>| {
            let name = text::clean_name(name.unwrap_or_default());
            name[..name.floor_char_boundary(NAME_BYTES_MAX)].to_owned()
        };
        Self {
            subject: token::subject_of(claims, provider).unwrap_or_default(),
            sub: claims["sub"].as_str().unwrap_or_default().to_owned(),
            name,
            user_name: kept(USER_NAMES.into_iter().find_map(text)),
            email: kept(text("email")),
            picture: text(&provider.picture_claim).map(str::to_owned),
            session: token::session_of(claims),
            groups: groups(claims, &provider.roles_claim),
        }
    }

    fn is_in(&self, group: &str) -> bool {
        matches!(&self.groups, Groups::Listed(groups) if groups.iter().any(|own| own == group))
    }

    /// The roles that the provider's settings give to this person's groups.
    pub fn roles<'a>(&'a self, provider: &'a Provider) -> impl Iterator<Item = &'a str> {
        let held = provider.roles.iter().filter(|role| self.is_in(&role.group));
        held.map(|role| role.role.as_str())
    }

    /// Those groups of this person that have a role.
    #[must_use]
    pub fn groups_with_roles(&self, provider: &Provider) -> Vec<String> {
        let held = provider.roles.iter().filter(|role| self.is_in(&role.group));
        held.map(|role| role.group.clone()).collect()
    }

    /// Explains why the node does not know this person's groups. Returns `None` if the provider has
    /// listed them.
    #[must_use]
    pub fn unknown_groups(&self, provider: &Provider) -> Option<String> {
        match self.groups {
            Groups::Listed(_) => None,
            Groups::TooMany => Some(
                "the provider left out your groups, because you have too many. Its administrator \
                 can send only the groups that are assigned to this application"
                    .to_owned(),
            ),
            Groups::Missing | Groups::Unanswered => Some(format!(
                "the provider did not send the claim `{}` with your groups. An owner can check \
                 the scopes and the claims of this provider",
                provider.roles_claim
            )),
        }
    }

    /// Whether this person needs an invitation to get an account. That is so if no owner has listed
    /// who may sign in through the provider, and none of the person's groups has a role.
    #[must_use]
    pub fn needs_invitation(&self, provider: &Provider) -> bool {
        provider.allow.is_empty() && self.roles(provider).next().is_none()
    }

    /// Fails with [`OidcError::Outside`] if the settings admit only certain groups, and the person
    /// is not known to be in one of them.
    pub(super) fn check_allowed(&self, provider: &Provider) -> Result<(), OidcError> {
        if !restricts_by_group(provider) || provider.allow.iter().any(|group| self.is_in(group)) {
            return Ok(());
        }
        let outside = || "you are in none of the groups that may sign in here".to_owned();
        Err(OidcError::Outside(Box::new(Outsider {
            provider: provider.name.clone(),
            person: self.clone(),
            why: self.unknown_groups(provider).unwrap_or_else(outside),
        })))
    }
}

/// Returns a claim's string, or the first string if the claim is a list. Providers that read a
/// directory may send each attribute as a list.
fn first_text(claim: &Value) -> Option<&str> {
    match claim {
        Value::Array(all) => all.iter().find_map(Value::as_str),
        claim => claim.as_str(),
    }
}

/// Reads a person's groups from the claim `name`: a list, one string, or the keys of an object.
fn groups(claims: &Value, name: &str) -> Groups {
    match find(claims, name) {
        Some(Value::Array(all)) => {
            let names = all.iter().filter_map(Value::as_str);
            Groups::Listed(names.map(str::to_owned).collect())
        }
        Some(Value::String(only)) => Groups::Listed(vec![only.clone()]),
        Some(Value::Object(named)) => Groups::Listed(named.keys().cloned().collect()),
        _ if claims["_claim_names"].get(name).is_some() || claims["hasgroups"] == true => {
            Groups::TooMany
        }
        _ => Groups::Missing,
    }
}

fn restricts_by_group(provider: &Provider) -> bool {
    !provider.allow.is_empty() && provider.allow.iter().all(|group| group != EVERYBODY)
}

/// Whether the settings of the provider depend on groups.
pub(super) fn needs_groups(provider: &Provider) -> bool {
    !provider.roles.is_empty() || restricts_by_group(provider)
}

/// Whether the claim with the person's groups is missing, and the provider does not say that there
/// are too many to list.
pub(super) fn lacks_groups(claims: &Value, provider: &Provider) -> bool {
    groups(claims, &provider.roles_claim) == Groups::Missing
}

/// Whether a wanted claim is missing, so that the node should ask the `userinfo_endpoint`. Some
/// providers put only `sub` into the ID token.
pub(super) fn is_incomplete(claims: &Value, provider: &Provider) -> bool {
    let lacks = |name: &str| !name.is_empty() && find(claims, name).is_none();
    let lacks_address = provider.scopes.iter().any(|scope| scope == "email") && lacks("email");
    let names = [
        &provider.name_claim,
        &provider.picture_claim,
        &provider.subject_claim,
    ];
    names.into_iter().any(|name| lacks(name)) || lacks_address || lacks_groups(claims, provider)
}

/// Adds the claims from the provider's `userinfo_endpoint` that the ID token lacks.
pub(super) fn complete(claims: &mut Value, more: Value) -> Result<(), OidcError> {
    if more["sub"] != claims["sub"] {
        let why = "the provider describes another person than its token names";
        return Err(OidcError::Refused(why.into()));
    }
    if let (Value::Object(claims), Value::Object(more)) = (claims, more) {
        for (name, value) in more {
            claims.entry(name).or_insert(value);
        }
    }
    Ok(())
}
