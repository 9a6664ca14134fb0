//! `role ls`, `role set` and `role remove`.

use clap::{Args, Subcommand};
use folkmoot_node_admin::access::Role;
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::roles::{
    ChangedPasskeyRule, ChangedRole, NewRole, PasskeyLink, PasskeyRule, RoleHolder, RoleList,
};

use super::adopt;
use super::output::{json_lines, note, out};
use super::table::{self, Column};
use super::views::{self, PERSON_HELP};

const ROLES: &[Column<RoleHolder>] = &[
    ("role", |row| table::text(&row.role)),
    ("name", |row| table::text(&row.name)),
    ("id", |row| table::text(&row.user)),
    ("disabled", |row| table::text(&row.disabled)),
    ("from provider", |row| table::text(&row.provider)),
    ("passkeys for the console", |row| table::text(&row.passkeys)),
];

/// The people who run and moderate the cluster
#[derive(Subcommand)]
pub(super) enum Action {
    /// List all people who have a role
    Ls,
    /// Give a person a role, in place of the one that they have
    #[group(skip)]
    Set {
        #[arg(value_name = None, help = PERSON_HELP)]
        person: String,
        /// An owner may do everything. An operator runs the nodes, a moderator manages people and
        /// groups, and an auditor reads the audit log
        #[arg(value_name = None, value_parser = Role::ALL.map(Role::name))]
        role: String,
        #[command(flatten)]
        flags: LossFlags,
    },
    /// Remove a person's role. Their console and `folkmoot login` sessions lose the role at once
    #[group(skip)]
    Remove {
        #[arg(value_name = None, help = PERSON_HELP)]
        person: String,
        #[command(flatten)]
        flags: LossFlags,
    },
    /// Require a passkey for the console. `on` ends all other console sessions, and revokes the
    /// keys of `folkmoot login`
    #[group(skip)]
    Passkey {
        #[arg(value_name = None, value_parser = ["on", "off"])]
        state: String,
    },
    /// Create the link with which a person confirms a passkey for the console
    #[group(skip)]
    PasskeyLink {
        #[arg(value_name = None, help = PERSON_HELP)]
        person: String,
    },
}

// Flags that decide what happens to the credentials that a person has created, when the person's
// role changes.
#[derive(Args)]
#[group(skip)]
pub(super) struct LossFlags {
    /// Proceed although this pauses those of the person's keys, hooks and bots that need the old
    /// role
    #[arg(long)]
    accept_loss: bool,
    #[arg(long, help = adopt::HELP)]
    adopt: bool,
}

async fn require_passkey(api: &AdminClient, required: bool) -> anyhow::Result<()> {
    let request = PasskeyRule { required };
    let reply = api
        .submit::<ChangedPasskeyRule>("/v1/roles/passkey", &request)
        .await?;
    if api.json {
        return json_lines(&reply.json);
    }
    if !required {
        return out!("passwords and providers open the console too");
    }
    out!("only passkeys open the console")?;
    let without = table::text(&reply.body.without_passkey);
    if !without.is_empty() {
        note!("These people have none yet, and need `folkmoot role passkey-link`: {without}");
    }
    Ok(())
}

async fn passkey_link(api: &AdminClient, person: &str) -> anyhow::Result<()> {
    let path = format!("{}/passkey-link", views::person_path(person));
    let reply = api.submit::<PasskeyLink>(&path, &()).await?;
    if api.json {
        return json_lines(&reply.json);
    }
    out!("{}", table::text(&reply.body.link))?;
    note!(
        "Give this link only to that person. They add a passkey in the app's settings, and then open it. It works once, for a day"
    );
    Ok(())
}

pub(super) async fn run(api: &AdminClient, action: Action) -> anyhow::Result<()> {
    match action {
        Action::Ls => {
            views::list(api, "/v1/roles", "roles", |all: RoleList| all.roles, ROLES).await
        }
        Action::Set {
            person,
            role,
            flags,
        } => set(api, &person, &role, flags).await,
        Action::Remove { person, flags } => set(api, &person, "none", flags).await,
        Action::Passkey { state } => require_passkey(api, state == "on").await,
        Action::PasskeyLink { person } => passkey_link(api, &person).await,
    }
}

async fn set(api: &AdminClient, person: &str, role: &str, flags: LossFlags) -> anyhow::Result<()> {
    let request = NewRole {
        user: person.to_owned(),
        role: role.to_owned(),
        accept_loss: flags.accept_loss,
        adopt: flags.adopt,
    };
    let reply = api.submit::<ChangedRole>("/v1/roles", &request).await?;
    let changed = &reply.body;
    match &changed.namesakes {
        None => note!(
            "Warning: others may have the name {person} too, and their roles have not changed: see `folkmoot user ls`"
        ),
        Some(others) if !others.is_empty() => {
            let others = table::text(others);
            note!(
                "Warning: the name {person} also fits {others}, whose role has not changed. If you meant that account, undo this and give its id"
            );
        }
        _ => {}
    }
    let mut until = "now";
    if let Some(returns) = &changed.returns {
        until = "until their next sign-in or recheck";
        let role = returns.role.name();
        let (group, provider) = (table::text(&returns.group), table::text(&returns.provider));
        note!(
            "Warning: the group {group} at the provider {provider} gives {person} the role {role} back. To end that, take them out of the group there, change `--role` with `folkmoot provider set {provider}`, or run `folkmoot user disable`"
        );
    }
    if api.json {
        return json_lines(&reply.json);
    }
    let keys = table::text(&changed.revoked_keys);
    if !keys.is_empty() {
        note!("These keys are revoked: {keys}");
    }
    adopt::print_adopted(changed.adopted.as_ref())?;
    adopt::print_paused(changed.paused.as_ref())?;
    let user = table::text(&changed.user);
    match role {
        "none" => out!("{person} ({user}) has no role {until}"),
        role => out!("{person} ({user}) has the role {role} {until}"),
    }
}
