//! `user ls`, `user show`, `user disable`, `user enable`, `user email` and `user kind`.

use std::time::Duration;

use anyhow::bail;
use clap::Subcommand;
use folkmoot_backup::calendar::format_rfc3339;
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::keys::CredentialNames;
use folkmoot_ops::api::people::{
    ChangedPerson, DisabledChange, DisabledPerson, EmailChange, GroupRole, LeftBehind, Membership,
    MembershipList, Person, PersonDetails, PersonIdentity, PersonKind, PersonKindChange,
    PersonList, SignedInDevice,
};
use folkmoot_ops::api::roles::RoleList;
use folkmoot_wire::duration::rounded;

use super::output::{json_lines, out};
use super::table::{self, Column};
use super::views::{self, PERSON_HELP, WithReason};
use super::{adopt, erase, export, retention};

const PEOPLE: &[Column<Person>] = &[
    ("id", |row| table::text(&row.id)),
    ("name", |row| table::text(&row.name)),
    ("sign-in name", |row| table::text(&row.sign_in_name)),
    ("e-mail", |row| table::text(&row.email)),
    ("role", |row| table::text(&row.role)),
    ("kind", |row| table::text(&row.kind)),
    ("access ends", |row| {
        table::text(&row.until_ms.map(format_rfc3339))
    }),
    ("disabled", |row| table::text(&row.disabled)),
    ("region", |row| table::text(&row.region)),
];

const IDENTITIES: &[Column<PersonIdentity>] = &[
    ("provider", |row| table::text(&row.provider)),
    ("name there", |row| table::text(&row.name)),
    ("user name", |row| table::text(&row.user_name)),
    ("e-mail", |row| table::text(&row.email)),
    ("sub", |row| table::text(&row.sub)),
    ("removed", |row| table::text(&row.removed)),
];

const DEVICES: &[Column<SignedInDevice>] = &[
    ("device", |row| table::text(&row.device)),
    ("provider", |row| table::text(&row.provider)),
];

/// People
#[derive(Subcommand)]
pub(super) enum Action {
    /// List or search people
    #[group(skip)]
    Ls {
        /// A part of a name, user name, e-mail address, `sub` or id [default: everybody]
        #[arg(value_name = None)]
        search: Option<String>,
    },
    /// Show a person, their identities at sign-in providers, and their devices
    #[group(skip)]
    Show {
        #[arg(value_name = None, help = PERSON_HELP)]
        person: String,
    },
    /// Revoke all access of a person, and pause their API keys, hooks and bots. The person's
    /// messages stay
    #[group(skip)]
    Disable {
        #[arg(value_name = None, help = PERSON_HELP)]
        person: String,
        /// The reason, for the audit log
        #[arg(long, value_name = None)]
        reason: Option<String>,
        #[arg(long, help = adopt::HELP)]
        adopt: bool,
    },
    /// Let a disabled person sign in again
    #[group(skip)]
    Enable {
        #[arg(value_name = None, help = PERSON_HELP)]
        person: String,
        /// The reason, for the audit log
        #[arg(long, value_name = None)]
        reason: Option<String>,
    },
    /// Change the e-mail address of an account
    #[group(skip)]
    Email {
        #[arg(value_name = None, help = PERSON_HELP)]
        person: String,
        /// The new address; '' removes the address
        #[arg(value_name = None)]
        address: String,
    },
    /// Set the kind of a person, such as guest, and when their access ends
    #[group(skip)]
    Kind {
        #[arg(value_name = None, help = PERSON_HELP)]
        person: String,
        /// A kind from `folkmoot kind ls`; '' for the default kind
        #[arg(value_name = None)]
        kind: String,
        /// The access ends after this time, such as 30d [default: never]
        #[arg(long = "for", value_name = "TIME", value_parser = retention::seconds_or_off)]
        seconds: Option<u64>,
    },
    Export(export::UserFlags),
    Sweep(erase::SweepFlags),
    Erase(erase::EraseFlags),
}

pub(super) async fn run(api: &AdminClient, action: Action) -> anyhow::Result<()> {
    match action {
        Action::Ls { search } => list(api, &search.unwrap_or_default()).await,
        Action::Show { person } => show(api, &person).await,
        Action::Disable {
            person,
            reason,
            adopt,
        } => set_disabled(api, &person, reason, true, adopt).await,
        Action::Enable { person, reason } => set_disabled(api, &person, reason, false, false).await,
        Action::Email { person, address } => set_email(api, &person, address.trim()).await,
        Action::Kind {
            person,
            kind,
            seconds,
        } => set_kind(api, &person, &kind, seconds).await,
        Action::Export(flags) => export::user(api, flags).await,
        Action::Sweep(flags) => erase::sweep(api, flags).await,
        Action::Erase(flags) => erase::erase(api, flags).await,
    }
}

/// Prints the people who match `search`. Then fails if a region did not respond, because the list
/// may be incomplete.
async fn list(api: &AdminClient, search: &str) -> anyhow::Result<()> {
    let (mut people, mut unreached, mut page) = (Vec::new(), Vec::new(), String::new());
    loop {
        let query = [("search", search), ("page", page.as_str())];
        let reply = api.read::<PersonList>("/v1/people", &query).await?;
        let sent = reply.json["people"].as_array().into_iter().flatten();
        people.extend(reply.body.people.into_iter().zip(sent.cloned()));
        unreached.extend(reply.body.unreached.regions.iter().map(table::text));
        match reply.body.next {
            Some(next) => page = next,
            None => break,
        }
    }
    people.sort_by_cached_key(|(person, _)| table::text(&person.name).to_lowercase());
    let (people, sent): (Vec<_>, Vec<_>) = people.into_iter().unzip();
    match api.json {
        true => json_lines(&sent)?,
        false => table::print(PEOPLE, &people)?,
    }
    unreached.sort();
    unreached.dedup();
    if !unreached.is_empty() {
        bail!(
            "the list may lack people, because these regions do not answer: {}",
            unreached.join(", ")
        );
    }
    Ok(())
}

async fn show(api: &AdminClient, person: &str) -> anyhow::Result<()> {
    let path = views::person_path(person);
    let reply = api.read::<PersonDetails>(&path, &[]).await?;
    if api.json {
        return json_lines(&reply.json);
    }
    let PersonDetails {
        person, devices, ..
    } = reply.body;
    table::print_one(PEOPLE, &person)?;
    if !person.identities.is_empty() {
        table::print(IDENTITIES, &person.identities)?;
    }
    if !devices.is_empty() {
        table::print(DEVICES, &devices)?;
    }
    Ok(())
}

async fn set_email(api: &AdminClient, person: &str, address: &str) -> anyhow::Result<()> {
    let path = views::person_path(person);
    let (path, email) = (format!("{path}/email"), address.to_owned());
    let reply = api
        .submit::<ChangedPerson>(&path, &EmailChange { email })
        .await?;
    if api.json {
        return json_lines(&reply.json);
    }
    let id = table::text(&reply.body.id);
    match address {
        "" => out!("{person} ({id}) has no address now, except those from providers"),
        address => out!("{person} ({id}) has the address {address} now"),
    }
}

async fn set_kind(
    api: &AdminClient,
    person: &str,
    kind: &str,
    seconds: Option<u64>,
) -> anyhow::Result<()> {
    let seconds = seconds.filter(|seconds| *seconds > 0);
    let body = PersonKindChange {
        kind: kind.to_owned(),
        seconds,
    };
    let path = format!("{}/kind", views::person_path(person));
    let reply = api.submit::<PersonKind>(&path, &body).await?;
    if api.json {
        return json_lines(&reply.json);
    }
    let kind = match kind {
        "" => "the default kind".to_owned(),
        kind => format!("the kind {kind}"),
    };
    let end = match seconds {
        Some(seconds) => format!(
            "loses all access in {}",
            rounded(Duration::from_secs(seconds))
        ),
        None => "keeps their access".to_owned(),
    };
    let id = table::text(&reply.body.id);
    out!("{person} ({id}) has {kind}, and {end}")
}

async fn set_disabled(
    api: &AdminClient,
    person: &str,
    reason: Option<String>,
    disabled: bool,
    adopt: bool,
) -> anyhow::Result<()> {
    let body = WithReason {
        request: DisabledChange { disabled, adopt },
        reason: reason.unwrap_or_default(),
    };
    let path = format!("{}/disable", views::person_path(person));
    let reply = api.submit::<DisabledPerson>(&path, &body).await?;
    if api.json {
        return json_lines(&reply.json);
    }
    let id = table::text(&reply.body.id);
    if !disabled {
        return out!("{person} ({id}) can sign in again");
    }
    out!("{person} ({id}) is disabled")?;
    if let Err(error) = print_owned_groups(api, &id).await {
        out!("cannot list the groups that they own: {error}")?;
    }
    adopt::print_adopted(reply.body.adopted.as_ref())?;
    let Some(left) = &reply.body.leaves_behind else {
        return Ok(());
    };
    print_left_behind(left)?;
    if let Err(error) = print_given_roles(api, &left.without_maker.settings).await {
        out!("cannot name the people who have these roles: {error}")?;
    }
    Ok(())
}

/// Names the people whose roles are among these settings.
async fn print_given_roles(api: &AdminClient, settings: &[String]) -> anyhow::Result<()> {
    if !settings.iter().any(|name| name.starts_with("role:")) {
        return Ok(());
    }
    for holder in api.read::<RoleList>("/v1/roles", &[]).await?.body.roles {
        if settings.contains(&format!("role:{}", holder.user)) {
            let name = table::text(holder.name.as_ref().unwrap_or(&holder.user));
            let (id, role) = (table::text(&holder.user), table::text(&holder.role));
            out!(
                "{name} keeps the role {role} from a former owner: `folkmoot role remove {id}` ends it"
            )?;
        }
    }
    Ok(())
}

fn print_left_behind(left: &LeftBehind) -> anyhow::Result<()> {
    if !left.revoked_keys.is_empty() {
        out!("revoked keys: {}", table::text(&left.revoked_keys))?;
    }
    adopt::print_paused(Some(&CredentialNames {
        keys: left.keys.clone(),
        hooks: left.hooks.iter().map(|hook| hook.hook).collect(),
        bots: left.bots.clone().unwrap_or_default(),
        check: left.check.unwrap_or_default(),
        backup: left.backup.unwrap_or_default(),
        old_webhooks: left.old_webhooks.unwrap_or_default(),
        settings: left.settings.clone(),
    }))?;
    let unknown = &left.without_maker;
    let tokens = (unknown.join_tokens > 0).then_some(unknown.join_tokens);
    let kinds = [
        (
            "keys",
            table::text(&unknown.keys),
            "`folkmoot key revoke` ends one",
        ),
        (
            "hooks",
            table::text(&unknown.hooks),
            "`folkmoot hook rm` ends one",
        ),
        (
            "join tokens",
            table::text(&tokens),
            "they expire by themselves",
        ),
    ];
    for (kind, list, end) in kinds {
        if !list.is_empty() {
            out!("{kind} that depend on no person, and go on working: {list} ({end})")?;
        }
    }
    if let Some(url) = &unknown.backup {
        out!(
            "the cluster still writes its backup to {}, and a former owner may have chosen that place: move the backup, or confirm the place with `folkmoot adopt --backup`",
            table::text(url)
        )?;
    }
    if !unknown.settings.is_empty() {
        out!(
            "roles and settings that a former owner may have chosen, and that stay in force: {} (replace each, or confirm it with `folkmoot adopt --setting NAME`)",
            table::text(&unknown.settings)
        )?;
    }
    if unknown.owner_link {
        out!("an owner's link depends on no person: `folkmoot owner` replaces it")?;
    }
    Ok(())
}

async fn print_owned_groups(api: &AdminClient, id: &str) -> anyhow::Result<()> {
    let (path, mut page) = (format!("/v1/people/{id}/groups"), String::new());
    loop {
        let query = [("page", page.as_str())];
        let found = api.read::<MembershipList>(&path, &query).await?.body;
        for line in found.groups.iter().filter_map(ownership) {
            out!("{line}")?;
        }
        match found.next {
            Some(next) => page = next,
            None => return Ok(()),
        }
    }
}

/// Returns the line to print for a group of a disabled person, or `None` unless the group may need
/// a new owner.
fn ownership(membership: &Membership) -> Option<String> {
    let group = &membership.group;
    let (name, id) = (table::text(&group.name), table::text(&group.id));
    match membership.role {
        Some(GroupRole::Owner) if group.dissolved != Some(true) => Some(format!(
            "they own {name} ({id}): give it a new owner in the console"
        )),
        Some(_) => None,
        None => Some(format!("they may own {id}, which cannot be read now")),
    }
}

#[cfg(test)]
mod tests;
