//! Decides who the people of a pack are in this cluster, and creates those who are new.
//!
//! Nobody has verified the name or the e-mail address of an account. An import therefore never gives
//! a history to an account that it has not created, unless the operator says so.

use std::collections::BTreeMap;

use anyhow::{Context, bail};
use folkmoot_ports::commands;
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, UserId, limits, text};
use futures_util::stream::{self, StreamExt, TryStreamExt};

use crate::format::Person;
use crate::report::PersonReport;
use crate::services::{Services, patiently};

/// The realm of people who had left before the import. Nobody can sign in there.
const FORMER_REALM: &str = "folkmoot:imported";
/// People whom the node looks up or creates at the same time.
const AT_ONCE: usize = 32;
/// Most names that an error lists.
const LISTED: usize = 20;

/// A name that others can see.
pub(super) fn nick(name: &str) -> String {
    text::cut(&text::clean_name(name), limits::NICK_MAX)
        .trim_end()
        .to_owned()
}

/// How a person signs in.
enum Identity {
    /// As this user always has.
    User(UserId),
    Account(String),
    Subject(String),
    Provider {
        issuer: String,
        sub: String,
    },
    /// Not at all.
    Former,
}

pub(super) struct Plan {
    person: Person,
    /// Names the person among those of all imports.
    mark: String,
    identity: Identity,
    user: Option<UserId>,
    is_new: bool,
    needs_password: bool,
    /// The account with this name may belong to somebody else.
    is_ambiguous: bool,
}

/// Finds the people in the cluster, and changes nothing.
pub(super) async fn plan(
    services: &Services,
    source: &str,
    people: Vec<Person>,
) -> anyhow::Result<Vec<Plan>> {
    let plans = stream::iter(people).map(|person| async move {
        let id = person.id.clone();
        let plan = Plan::new(services, source, person).await;
        plan.with_context(|| format!("person {id}"))
    });
    let plans: Vec<Plan> = plans.buffered(AT_ONCE).try_collect().await?;
    let ambiguous = plans.iter().filter(|plan| plan.is_ambiguous);
    let lines = ambiguous.map(|plan| format!("{},{}", plan.person.id, plan.signs_in_as()));
    let lines: Vec<String> = lines.collect();
    if !lines.is_empty() {
        bail!(
            "nothing has changed: {} people have the names of existing accounts. Put these lines into a \
             file for --map. Where the account belongs to somebody else, change the name in the line.\n{}",
            lines.len(),
            lines[..lines.len().min(LISTED)].join("\n")
        );
    }
    Ok(plans)
}

pub(super) async fn create(services: &Services, plans: &mut [Plan]) -> anyhow::Result<()> {
    let creations = stream::iter(plans).map(|plan| async move {
        let created = patiently(|| plan.create(services)).await;
        plan.user = Some(created.with_context(|| format!("person {}", plan.person.id))?);
        anyhow::Ok(())
    });
    creations.buffer_unordered(AT_ONCE).try_collect().await
}

/// Reads what `--map` says about a person.
fn named_identity(services: &Services, target: &str) -> anyhow::Result<Identity> {
    Ok(match target.split_once(':') {
        Some(("sub", sub)) if !sub.is_empty() => Identity::Subject(sub.to_owned()),
        Some(("account", _)) if services.sign_in.url().is_none() => {
            bail!("this node has no accounts: set `url` in its configuration, or use sub:SUB")
        }
        Some(("account", name)) => Identity::Account(name.to_owned()),
        Some(("provider", rest)) => {
            let (name, sub) = rest.split_once(':').context("write provider:NAME:SUB")?;
            let placement = services.cluster_port.placement();
            let mut providers = placement.state().providers.iter();
            let provider = providers.find(|provider| provider.name == name);
            let provider = provider.with_context(|| format!("there is no provider {name}"))?;
            Identity::Provider {
                issuer: provider.issuer.clone(),
                sub: sub.to_owned(),
            }
        }
        _ => Identity::User(target.parse().ok().with_context(|| {
            format!("{target} must be account:NAME, sub:SUB, provider:NAME:SUB or the id of a user")
        })?),
    })
}

fn default_identity(services: &Services, person: &Person, mark: &str) -> Identity {
    let sub = person.sub.clone();
    if !person.issuer.is_empty() {
        let issuer = person.issuer.clone();
        return Identity::Provider { issuer, sub };
    }
    if !sub.is_empty() {
        return Identity::Subject(sub);
    }
    if services.sign_in.url().is_some() {
        let names = [&person.login, &person.name, &person.id].map(|name| nick(name));
        return Identity::Account(
            names
                .into_iter()
                .find(|name| !name.is_empty())
                .unwrap_or_default(),
        );
    }
    match person.email.as_str() {
        "" => Identity::Subject(mark.to_owned()),
        email => Identity::Subject(email.to_owned()),
    }
}

async fn exists(services: &Services, user: UserId) -> Result<bool, Fault> {
    Ok(services
        .read_row(user.self_group(), RowKey::Group)
        .await?
        .is_some())
}

impl Plan {
    async fn new(services: &Services, source: &str, person: Person) -> anyhow::Result<Self> {
        let mark = format!("{source}:{}", person.id);
        let is_named = !person.target.is_empty();
        let identity = match person.id.parse() {
            _ if is_named => named_identity(services, &person.target)?,
            Ok(user) if source == services.source() && exists(services, user).await? => {
                Identity::User(user)
            }
            _ => default_identity(services, &person, &mark),
        };
        let mut plan = Self {
            person,
            mark,
            identity,
            user: None,
            is_new: false,
            needs_password: false,
            is_ambiguous: false,
        };
        plan.find(services).await?;
        plan.is_ambiguous &= !is_named;
        if plan.person.disabled && !is_named && (plan.user.is_none() || plan.is_ambiguous) {
            (plan.identity, plan.is_ambiguous) = (Identity::Former, false);
            plan.find(services).await?;
        }
        plan.is_new = plan.user.is_none();
        Ok(plan)
    }

    async fn find(&mut self, services: &Services) -> Result<(), Fault> {
        let (port, sign_in, mark) = (&services.cluster_port, &services.sign_in, &self.mark);
        self.needs_password = false;
        self.user = match &self.identity {
            Identity::User(user) if exists(services, *user).await? => Some(*user),
            Identity::User(user) => {
                return Err(Fault::new(
                    Code::Invalid,
                    format!("there is no user {user}"),
                ));
            }
            Identity::Subject(sub) => patiently(|| port.find_user(&services.realm, sub)).await?,
            Identity::Former => patiently(|| port.find_user(FORMER_REALM, mark)).await?,
            Identity::Provider { issuer, sub } => {
                patiently(|| sign_in.find_provider_account(issuer, sub)).await?
            }
            Identity::Account(name) => {
                let account = patiently(|| sign_in.find_account(name)).await?;
                let credentials = account.as_ref().map(|(_, credentials)| credentials);
                self.is_ambiguous = credentials.is_some_and(|held| held.imported_as != *mark);
                self.needs_password = credentials.is_none_or(|held| {
                    !held.imported_as.is_empty() && held.password_changed_ms == 0
                });
                account.map(|(user, _)| user)
            }
        };
        Ok(())
    }

    /// Also completes a user whose creation was interrupted.
    async fn create(&self, services: &Services) -> Result<UserId, Fault> {
        let (sign_in, person) = (&services.sign_in, &self.person);
        let nick = nick(&person.name);
        let mut access = None;
        let user = match (&self.identity, self.user) {
            (Identity::User(user), _) => *user,
            (Identity::Account(_), Some(user)) | (Identity::Provider { .. }, Some(user)) => user,
            (Identity::Account(name), None) => {
                sign_in
                    .import_account(name, &person.email, &self.mark)
                    .await?
            }
            (Identity::Provider { issuer, sub }, None) => {
                sign_in.provider_account(issuer, sub, &nick).await?
            }
            (Identity::Subject(sub), _) => {
                access = Some(commands::set_sub(sub)?);
                sign_in.resolve(&services.realm, sub).await?
            }
            (Identity::Former, _) => {
                access = Some(commands::set_disabled(true));
                sign_in.resolve(FORMER_REALM, &self.mark).await?
            }
        };
        if let Some(set) = access {
            services
                .cluster_port
                .propose(user.self_group(), set)
                .await?;
        }
        sign_in.name_if_nameless(user, &nick).await?;
        Ok(user)
    }

    fn signs_in_as(&self) -> String {
        match &self.identity {
            Identity::User(_) => String::new(),
            Identity::Account(name) => format!("account:{name}"),
            Identity::Subject(sub) => format!("sub:{sub}"),
            Identity::Provider { issuer, sub } => format!("provider:{issuer}:{sub}"),
            Identity::Former => "nobody".to_owned(),
        }
    }

    pub(super) fn report(&self) -> PersonReport {
        PersonReport {
            source: self.person.id.clone(),
            name: self.person.name.clone(),
            email: self.person.email.clone(),
            user: self.user.map(|user| user.to_string()),
            signs_in_as: self.signs_in_as(),
            is_new: self.is_new,
            needs_password: self.needs_password,
        }
    }
}

/// A person of the pack in the cluster.
pub(super) struct Resident {
    pub(super) user: UserId,
    pub(super) nick: String,
    /// The person cannot sign in, and joins no group.
    pub(super) is_former: bool,
}

/// The people of the pack by their id in it.
pub(super) struct People(BTreeMap<String, Resident>);

impl People {
    pub(super) fn new(plans: Vec<Plan>) -> Self {
        let residents = plans.into_iter().filter_map(|plan| {
            let resident = Resident {
                user: plan.user?,
                nick: nick(&plan.person.name),
                is_former: matches!(plan.identity, Identity::Former),
            };
            Some((plan.person.id, resident))
        });
        Self(residents.collect())
    }

    pub(super) fn get(&self, id: &str) -> Option<&Resident> {
        self.0.get(id)
    }

    pub(super) fn user(&self, id: &str) -> Option<UserId> {
        self.get(id).map(|resident| resident.user)
    }
}
