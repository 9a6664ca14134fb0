//! Maps the people of a pack to users of this cluster, and creates the users who are new.
//!
//! Nobody has verified the name or the e-mail address of an account. An import therefore never
//! assigns messages to an account that no import has created, unless the operator says so.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, bail};
use folkmoot_actions::people::{Asker, PersonName, find_person};
use folkmoot_actions::{commands, kinds};
use folkmoot_ports::GroupsWanted;
use folkmoot_sign_in::sign_in_name;
use folkmoot_wire::proto::{SetKind, command, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits, text};
use futures_util::stream::{self, StreamExt, TryStreamExt};

use crate::format::Person;
use crate::report::PersonReport;
use crate::services::{Services, patiently};

/// The realm (namespace of identities) for people who had left the source before the import. Nobody
/// can sign in to it.
const FORMER_REALM: &str = "folkmoot:imported";
/// Maximum number of people that the node looks up or creates concurrently.
const AT_ONCE: usize = 32;
/// Maximum number of people that an error message lists.
const LISTED: usize = 20;

/// Cleans and shortens a name for use as a display name.
pub(super) fn nick(name: &str) -> String {
    text::cut(&text::clean_name(name), limits::NICK_MAX)
        .trim_end()
        .to_owned()
}

/// How a person signs in.
enum Identity {
    /// The person is this existing user, whose way of signing in does not change.
    User(UserId),
    Account(String),
    Subject(String),
    Provider {
        issuer: String,
        sub: String,
    },
    /// The person has left the source, and cannot sign in.
    Former,
}

/// The owner of the existing account that has an imported person's sign-in name.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Holder {
    /// There is no such account.
    Nobody,
    ThisPerson,
    OtherImported,
    /// The account exists, but no import has created it.
    Unknown,
}

/// The names of the accounts that earlier imports from the same source have created.
#[derive(Default)]
struct Accounts {
    /// Account names by the person's mark, which is `SOURCE:ID`.
    by_mark: BTreeMap<String, Vec<String>>,
    /// Account names of people who are not in this pack, by their e-mail address in lower case.
    unclaimed: BTreeMap<String, String>,
}

/// The user who will represent one person of the pack, and how that user signs in.
pub(super) struct Plan {
    person: Person,
    /// `SOURCE:ID`, which identifies the person across all imports.
    mark: String,
    identity: Identity,
    user: Option<UserId>,
    is_new: bool,
    needs_password: bool,
    holder: Holder,
    /// The source has deleted or deactivated this person.
    has_left: bool,
}

/// Looks up the people in the cluster and returns a plan for each. Changes nothing.
pub(super) async fn plan(
    services: &Services,
    source: &str,
    people: Vec<Person>,
) -> anyhow::Result<Vec<Plan>> {
    let accounts = imported_accounts(services, source, &people).await;
    let accounts = &accounts.context("cannot look for the accounts of earlier imports")?;
    let plans = stream::iter(people).map(|person| async move {
        let id = person.id.clone();
        let plan = Plan::new(services, source, person, accounts).await;
        plan.with_context(|| format!("person {id}"))
    });
    let plans: Vec<Plan> = plans.buffered(AT_ONCE).try_collect().await?;
    check_distinct(&plans)?;
    check_kinds(services, &plans)?;
    check_renamed(&plans, accounts)?;
    Ok(plans)
}

fn mark_of(source: &str, person: &Person) -> String {
    format!("{source}:{}", person.id)
}

/// Finds the accounts that earlier imports from `source` have created. It matches them by mark
/// (`SOURCE:ID`), because names can change between exports. Marks are not indexed, so this reads
/// all users.
async fn imported_accounts(
    services: &Services,
    source: &str,
    people: &[Person],
) -> anyhow::Result<Accounts> {
    let unknown = people
        .iter()
        .filter(|person| person.target.is_empty() && person.sub.is_empty());
    let mut accounts = Accounts::default();
    let marks = unknown.map(|person| (mark_of(source, person), Vec::new()));
    accounts.by_mark.extend(marks);
    let in_pack: BTreeSet<&str> = people.iter().map(|person| person.id.as_str()).collect();
    let prefix = format!("{source}:");
    if accounts.by_mark.is_empty()
        || services.sign_in.url().is_none()
        || source == services.source()
    {
        return Ok(accounts);
    }
    let mut wanted = GroupsWanted::first_page(true);
    loop {
        let page = patiently(|| services.cluster_port.scan_groups(&wanted)).await?;
        let reads = stream::iter(page.groups).map(|found| async move {
            let group = GroupId::from_slice(&found.group)?;
            anyhow::Ok(services.read_row(group, RowKey::Credentials).await?)
        });
        let rows: Vec<_> = reads.buffered(AT_ONCE).try_collect().await?;
        for row in rows {
            let Some(row::Value::Credentials(held)) = row else {
                continue;
            };
            let id = held.imported_as.strip_prefix(&prefix);
            let Some(id) = id.filter(|_| !held.name.is_empty()) else {
                continue;
            };
            if let Some(names) = accounts.by_mark.get_mut(&held.imported_as) {
                names.push(held.name);
            } else if !in_pack.contains(id) && !held.email.is_empty() {
                (accounts.unclaimed).insert(held.email.to_lowercase(), held.name);
            }
        }
        if page.next.is_empty() {
            return Ok(accounts);
        }
        wanted.from = page.next;
    }
}

/// Fails if a person would be mapped to somebody else's user, unless the operator has asked for it.
fn check_distinct(plans: &[Plan]) -> anyhow::Result<()> {
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    for plan in plans {
        *counts.entry(plan.destination()).or_default() += 1;
    }
    let mut lines = Vec::new();
    let unnamed = plans.iter().filter(|plan| plan.person.target.is_empty());
    for plan in unnamed {
        let is_shared = counts.get(&plan.destination()) > Some(&1);
        let id = &plan.person.id;
        let target = match (plan.holder, is_shared) {
            // No conflict for this person. If somebody else wants the same account, that person
            // gets a line, or the operator has mapped them to it.
            (Holder::ThisPerson, _) | (Holder::Nobody, false) => continue,
            (Holder::Unknown, false) => plan.signs_in_as(),
            (Holder::OtherImported, _) | (_, true) => match &plan.identity {
                Identity::Account(name) => format!("account:{}", nick(&format!("{name} {id}"))),
                _ => format!("sub:{}", plan.mark),
            },
        };
        lines.push(format!("{id},{target}"));
    }
    if !lines.is_empty() {
        bail!(
            "nothing has changed: {} people have the name or the address of an existing account, or of \
             another person in the archive. Put these lines into a file for --map. Where the account \
             belongs to somebody else, change the name in the line. People who get the same user read \
             each other's messages. A person signs in only with the `sub` that your application \
             has for them.\n{}",
            lines.len(),
            lines[..lines.len().min(LISTED)].join("\n")
        );
    }
    Ok(())
}

/// Fails if a new person has the e-mail address of an imported person who is not in this pack.
/// Where the name is the id, as in Mattermost, that is the only hint of a rename. But the address
/// may also have passed to a successor, so the operator decides.
fn check_renamed(plans: &[Plan], accounts: &Accounts) -> anyhow::Result<()> {
    let line = |plan: &Plan| {
        let person = &plan.person;
        let former = accounts.unclaimed.get(&person.email.to_lowercase())?;
        let is_open = plan.is_new && person.target.is_empty() && person.id == person.login;
        is_open.then(|| format!("{},account:{former}", person.id))
    };
    let lines: Vec<String> = plans.iter().filter_map(line).collect();
    if !lines.is_empty() {
        bail!(
            "nothing has changed: {} new people have the e-mail address of somebody whom an earlier \
             import had and this archive lacks. If they were renamed, put these lines into a file for \
             --map, and they keep their accounts. For another person, change the line to a new name: \
             otherwise they read the messages of the former one.\n{}",
            lines.len(),
            lines[..lines.len().min(LISTED)].join("\n")
        );
    }
    Ok(())
}

/// Fails if a new person has a restricted kind, but this cluster does not use kinds. A guest of the
/// source would then have all rights here.
fn check_kinds(services: &Services, plans: &[Plan]) -> anyhow::Result<()> {
    // Guests from other chat products are exempt: the import has closed all groups because of them.
    let is_limited = |plan: &&Plan| {
        !plan.person.guest && !["", kinds::MEMBER].contains(&plan.person.kind.as_str())
    };
    let limited = plans.iter().filter(|plan| plan.is_new).find(is_limited);
    match limited {
        Some(plan) if !kinds::are_in_use(services.cluster_port.placement().state()) => bail!(
            "nothing has changed: person {} has the kind {:?}, and users have no kinds here. Run \
             `folkmoot team set` or `folkmoot kind set` first",
            plan.person.id,
            text::cut(&plan.person.kind, limits::team::KIND_NAME_MAX)
        ),
        _ => Ok(()),
    }
}

/// A user who is enabled here, although the source has deleted the person.
pub(super) struct Leaver {
    pub(super) user: UserId,
    pub(super) title: String,
    /// Whether the import may disable the user: an import created the account, and it has no role
    /// for which the cluster may need it.
    pub(super) may_disable: bool,
}

pub(super) async fn leavers(services: &Services, plans: &[Plan]) -> Result<Vec<Leaver>, Fault> {
    let mut leavers = Vec::new();
    let staying = plans.iter().filter(|plan| !plan.has_left);
    let staying: BTreeSet<UserId> = staying.filter_map(|plan| plan.user).collect();
    for plan in plans {
        let Some(user) = plan.user.filter(|user| !staying.contains(user)) else {
            continue;
        };
        let placement = services.cluster_port.placement();
        let has_role = placement
            .state()
            .roles
            .iter()
            .any(|held| held.user == user.to_bytes());
        let person = services.read_row(user.self_group(), RowKey::Person).await?;
        if !matches!(person, Some(row::Value::Person(person)) if person.disabled) {
            leavers.push(Leaver {
                user,
                title: format!("user {user} ({})", plan.person.name),
                may_disable: plan.holder == Holder::ThisPerson
                    && plan.person.target.is_empty()
                    && !has_role,
            });
        }
    }
    Ok(leavers)
}

pub(super) async fn create(services: &Services, plans: &mut [Plan]) -> anyhow::Result<()> {
    // People whom the operator has mapped to one user are handled in turn, so that its account is
    // created only once.
    let mut by_user: BTreeMap<String, Vec<&mut Plan>> = BTreeMap::new();
    for plan in plans {
        by_user.entry(plan.destination()).or_default().push(plan);
    }
    let creations = stream::iter(by_user.into_values()).map(|plans| async move {
        let mut user = None;
        for plan in plans {
            plan.user = plan.user.or(user);
            let created = patiently(|| plan.create(services)).await;
            user = Some(created.with_context(|| format!("person {}", plan.person.id))?);
            plan.user = user;
        }
        anyhow::Ok(())
    });
    creations.buffer_unordered(AT_ONCE).try_collect().await
}

/// Resolves the `target` that `--map` gives for a person to an identity.
async fn named_identity(services: &Services, target: &str) -> anyhow::Result<Identity> {
    Ok(match PersonName::parse(target)? {
        PersonName::Sub(sub) if !sub.starts_with("account:") => Identity::Subject(sub.to_owned()),
        PersonName::Account(_) if services.sign_in.url().is_none() => {
            bail!("this node has no accounts: set `url` in its configuration, or use sub:SUB")
        }
        PersonName::Account(name) if name.parse::<UserId>().is_err() => {
            Identity::Account(name.to_owned())
        }
        PersonName::Provider { name, sub } => {
            let placement = services.cluster_port.placement();
            let mut providers = placement.state().providers.iter();
            let provider = providers.find(|provider| provider.name == name);
            let provider = provider.with_context(|| format!("there is no provider {name}"))?;
            Identity::Provider {
                issuer: folkmoot_wire::providers::realm(provider).to_owned(),
                sub: sub.to_owned(),
            }
        }
        PersonName::Id(user) => Identity::User(user),
        PersonName::Plain(_) => bail!(
            "{target} must be account:NAME, sub:SUB, provider:NAME:SUB, mail:ADDRESS or the id of a user"
        ),
        // These forms can only refer to existing users.
        PersonName::Mail(_) | PersonName::Sub(_) | PersonName::Account(_) => {
            let asker = Asker::Operator(&services.realm);
            Identity::User(patiently(|| find_person(&*services.cluster_port, asker, target)).await?)
        }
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
    async fn new(
        services: &Services,
        source: &str,
        person: Person,
        accounts: &Accounts,
    ) -> anyhow::Result<Self> {
        let mark = mark_of(source, &person);
        let is_named = !person.target.is_empty();
        let mut identity = match person.id.parse() {
            _ if is_named => named_identity(services, &person.target).await?,
            Ok(user) if source == services.source() && exists(services, user).await? => {
                Identity::User(user)
            }
            _ => default_identity(services, &person, &mark),
        };
        if let (Identity::Account(name), Some(earlier)) =
            (&mut identity, accounts.by_mark.get(&mark))
            && !earlier.contains(&sign_in_name(name))
            && let Some(first) = earlier.first()
        {
            name.clone_from(first);
        }
        // The person is one of this cluster's own users, about whom it knows more than the pack
        // does.
        let is_own = !is_named && matches!(identity, Identity::User(_));
        let mut plan = Self {
            has_left: person.disabled && !person.outsider && !is_own,
            person,
            mark,
            identity,
            user: None,
            is_new: false,
            needs_password: false,
            holder: Holder::Nobody,
        };
        plan.find(services).await?;
        if plan.person.disabled && !is_named && !is_own && !plan.keeps_user(services).await? {
            (plan.identity, plan.holder) = (Identity::Former, Holder::Nobody);
            plan.find(services).await?;
        }
        plan.needs_password &= !plan.has_left;
        plan.is_new = plan.user.is_none();
        if let Some(region) = plan.region().filter(|_| plan.is_new) {
            // Users never move, so refuse an unknown region before anybody is created.
            services.cluster_port.placement().home_for_users(region)?;
        }
        Ok(plan)
    }

    /// The region in which the person's user is created. `None`: that of this node.
    fn region(&self) -> Option<&str> {
        Some(self.person.region.as_str()).filter(|name| !name.is_empty())
    }

    /// Whether the user that was found for a disabled person is theirs. Somebody else may have
    /// got their name or their address.
    async fn keeps_user(&self, services: &Services) -> Result<bool, Fault> {
        if self.holder != Holder::Nobody || self.user.is_none() {
            return Ok(self.holder == Holder::ThisPerson);
        }
        let former = patiently(|| services.cluster_port.find_user(FORMER_REALM, &self.mark));
        Ok(former.await?.is_none())
    }

    /// A key that is equal for all people who would become the same user.
    fn destination(&self) -> String {
        match (self.user, &self.identity) {
            (Some(user), _) => user.to_string(),
            (None, Identity::Account(name)) => format!("account:{}", sign_in_name(name)),
            (None, Identity::Former) => format!("nobody:{}", self.mark),
            (None, _) => self.signs_in_as(),
        }
    }

    /// Looks up the existing user for `identity`, and sets `user`, `needs_password` and, for an
    /// account, `holder`.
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
                self.holder = match credentials.map(|held| held.imported_as.as_str()) {
                    None => Holder::Nobody,
                    Some("") => Holder::Unknown,
                    Some(held) if held == mark => Holder::ThisPerson,
                    Some(_) => Holder::OtherImported,
                };
                self.needs_password = credentials.is_none_or(|held| {
                    !held.imported_as.is_empty() && held.password_changed_ms == 0
                });
                account.map(|(user, _)| user)
            }
        };
        Ok(())
    }

    /// Creates the person's user, or completes one whose creation was interrupted.
    async fn create(&self, services: &Services) -> Result<UserId, Fault> {
        let (sign_in, person) = (&services.sign_in, &self.person);
        let nick = nick(&person.name);
        let region = self.region();
        let user = match (&self.identity, self.user) {
            (Identity::User(user), _) => *user,
            (Identity::Account(_), Some(user)) | (Identity::Provider { .. }, Some(user)) => user,
            (Identity::Account(name), None) => {
                sign_in
                    .import_account(name, &person.email, &self.mark, region)
                    .await?
            }
            (Identity::Provider { issuer, sub }, None) => {
                sign_in.provider_account(issuer, sub, &nick, region).await?
            }
            (Identity::Subject(sub), _) => {
                let set = commands::set_sub(sub)?;
                let user = sign_in.resolve_in(&services.realm, sub, region).await?;
                let port = &services.cluster_port;
                port.propose(user.self_group(), set).await?;
                user
            }
            (Identity::Former, _) => {
                let user = sign_in.resolve_in(FORMER_REALM, &self.mark, region).await?;
                services.disable(user).await?;
                user
            }
        };

        self.give_kind(services, user).await?;
        sign_in.name_if_nameless(user, &nick).await?;
        Ok(user)
    }

    /// Sets the kind and the end of access that the person has in the source. So a guest there does
    /// not become a full member here, even if the team is turned on later.
    async fn give_kind(&self, services: &Services, user: UserId) -> Result<(), Fault> {
        let (cluster_port, person) = (&*services.cluster_port, &self.person);
        let kind = text::cut(&person.kind, limits::team::KIND_NAME_MAX);
        let is_imported = self.is_new || self.holder == Holder::ThisPerson;
        if !is_imported || (kind.is_empty() && person.until_ms == 0) {
            return Ok(());
        }
        let set = SetKind {
            // The lowest timestamp, so that any decision of an operator overrides this one.
            hlc: 1,
            kind: Some(kind.to_owned()),
            until_ms: Some(person.until_ms),
        };
        let proposed = cluster_port.propose(user.self_group(), command::Op::SetKind(set));
        proposed.await.map(drop)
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
            is_guest: self.person.guest,
            needs_password: self.needs_password,
        }
    }
}

/// A person of the pack, with the user who represents them in the cluster.
pub(super) struct MappedUser {
    pub(super) user: UserId,
    pub(super) nick: String,
    /// The person has left the source or cannot sign in, and is in no group.
    pub(super) is_former: bool,
    pub(super) is_guest: bool,
    /// An administrator of the source.
    pub(super) is_admin: bool,
}

/// The people of the pack.
pub(super) struct People {
    by_id: BTreeMap<String, MappedUser>,
    ids: BTreeMap<UserId, String>,
}

impl People {
    pub(super) fn new(plans: &[Plan]) -> Self {
        let residents = plans.iter().filter_map(|plan| {
            let resident = MappedUser {
                user: plan.user?,
                nick: nick(&plan.person.name),
                is_former: plan.has_left || matches!(plan.identity, Identity::Former),
                is_guest: plan.person.guest,
                is_admin: plan.person.admin,
            };
            Some((plan.person.id.clone(), resident))
        });
        let by_id: BTreeMap<String, MappedUser> = residents.collect();
        let mut ids = BTreeMap::new();
        for (id, resident) in &by_id {
            if !resident.is_former || !ids.contains_key(&resident.user) {
                ids.insert(resident.user, id.clone());
            }
        }
        Self { by_id, ids }
    }

    /// Returns the person who is mapped to this user. If there are several, prefers one who has not
    /// left.
    pub(super) fn of_user(&self, user: UserId) -> Option<&MappedUser> {
        self.get(self.ids.get(&user)?)
    }

    pub(super) fn get(&self, id: &str) -> Option<&MappedUser> {
        self.by_id.get(id)
    }

    pub(super) fn user(&self, id: &str) -> Option<UserId> {
        self.get(id).map(|resident| resident.user)
    }
}

#[cfg(test)]
mod tests;
