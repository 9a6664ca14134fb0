//! `team` and `kind`.

use anyhow::bail;
use clap::Subcommand;
use folkmoot_ops::api::common::GroupName;
use folkmoot_ops::api::team::{
    GroupOfTeam, KindChange, KindList, KindOfUsers, NewTeamGroup, TeamChange, TeamDetails,
    TeamPreview,
};
use folkmoot_ops::{AdminClient, Reply, find_group};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};

use super::output::{json_lines, note, out};
use super::table::{self, Column};

const GROUPS: &[Column<GroupName>] = &[
    ("group", |row| table::text(&row.id)),
    ("name", |row| table::text(&row.name)),
    ("members", |row| table::text(&row.members)),
];
const TEAM_GROUPS: &[Column<GroupOfTeam>] = &[
    ("group", |row| table::text(&row.group.id)),
    ("name", |row| table::text(&row.group.name)),
    ("members", |row| table::text(&row.group.members)),
    ("only for the provider's group", |row| {
        table::text(&row.provider_group)
    }),
];
const KINDS: &[Column<KindOfUsers>] = &[
    ("kind", |row| table::text(&row.kind)),
    ("default", |row| table::text(&row.default)),
    ("reaches", |row| table::text(&row.reach)),
    ("may", |row| table::text(&row.may)),
];

/// Splits the comma-separated value of a flag, and drops empty items and `none`.
fn list(text: &str) -> Vec<String> {
    let items = text.split(',').map(str::trim);
    let items = items.filter(|item| !["", "none"].contains(item));
    items.map(str::to_owned).collect()
}

/// The team, in which users are colleagues who find each other in a directory
#[derive(Subcommand)]
pub(super) enum Action {
    /// Show the team and its groups
    Show,
    /// Turn the team on, or change it. Colleagues then find each other and all open groups
    #[group(skip)]
    Set {
        /// The name that the app shows
        #[arg(long, value_name = None)]
        name: Option<String>,
        /// Features to turn off for everybody: `packets` (red packets), `nearby`, or `none`
        #[arg(long, value_name = "LIST")]
        off: Option<String>,
        /// Turn the team on although open groups become visible
        #[arg(long)]
        yes: bool,
    },
    /// Turn the team off. Members stay in its groups
    Off,
    /// Add all colleagues to a group, except its former members
    #[group(skip)]
    AddGroup {
        /// Id or name of the group
        #[arg(value_name = None)]
        group: String,
        /// Add only the members of this group at the sign-in provider. A user who leaves the
        /// provider group is removed from the chat group
        #[arg(long, value_name = "NAME")]
        provider_group: Option<String>,
        /// Add the colleagues even if a closed group's log may not show all its former members
        #[arg(long)]
        yes: bool,
    },
    /// Stop adding colleagues to a group automatically
    #[group(skip)]
    RemoveGroup {
        /// Id or name of the group
        #[arg(value_name = None)]
        group: String,
    },
}

pub(super) async fn run(api: &AdminClient, action: Action) -> anyhow::Result<()> {
    let reply: Reply<TeamDetails> = match action {
        Action::Show => api.read("/v1/team", &[]).await?,
        Action::Set { name, off, yes } => {
            if !yes && name.is_some() {
                let team: TeamDetails = api.read("/v1/team", &[]).await?.body;
                if team.name.is_none() {
                    warn_of_open_groups(api).await?;
                }
            }
            let off = off.as_deref().map(list);
            api.submit("/v1/team", &TeamChange { name, off }).await?
        }
        Action::Off => api.submit("/v1/team/off", &()).await?,
        Action::AddGroup {
            group,
            provider_group,
            yes,
        } => {
            let body = NewTeamGroup {
                group: find_group(api, &group).await?.to_string(),
                provider_group: provider_group.unwrap_or_default(),
                confirmed: yes,
            };
            api.submit("/v1/team/groups", &body).await?
        }
        Action::RemoveGroup { group } => {
            let group = find_group(api, &group).await?;
            let path = format!("/v1/team/groups/{group}/remove");
            api.submit(&path, &()).await?
        }
    };
    if api.json {
        return json_lines(&reply.json);
    }
    let team = reply.body;
    if team.name.is_none() {
        return out!("there is no team");
    }
    out!("team: {}", table::text(&team.name))?;
    if !team.off.is_empty() {
        out!("turned off: {}", table::text(&team.off))?;
    }
    match team.groups.as_slice() {
        [] => out!("colleagues join no group by themselves"),
        groups => table::print(TEAM_GROUPS, groups),
    }
}

/// Lists the open groups and fails, if there are any: a team would show them to all colleagues,
/// whereas so far only people who knew their id could find them.
async fn warn_of_open_groups(api: &AdminClient) -> anyhow::Result<()> {
    let reply = api.read::<TeamPreview>("/v1/team/preview", &[]).await?;
    let TeamPreview { open_groups, more } = reply.body;
    if open_groups.is_empty() && !more {
        return Ok(());
    }
    match api.json {
        true => json_lines(&reply.json)?,
        false => table::print(GROUPS, &open_groups)?,
    }
    if more {
        note!("The cluster may have further open groups.");
    }
    bail!(
        "nothing has changed: all colleagues would find these open groups, and could join them. Close those that are private, then repeat the command with --yes"
    )
}

/// The kinds of users, and what each may do
#[derive(Subcommand)]
pub(super) enum KindAction {
    /// List all kinds
    Ls,
    /// Add or change a kind. A new kind has only the rights that you name
    #[group(skip)]
    Set {
        /// Name of the kind
        #[arg(value_name = None)]
        kind: String,
        /// Kinds whose users this kind can find, write to, add and befriend; `*` for all, or `none`
        #[arg(long, value_name = "LIST")]
        reach: Option<String>,
        /// What users of this kind may do: any of create, join, invite, rename and directory; or
        /// `none`
        #[arg(long, value_name = "LIST")]
        may: Option<String>,
    },
    /// Give this kind to all users who have none
    #[group(skip)]
    Default {
        /// Name of the kind
        #[arg(value_name = None)]
        kind: String,
    },
    /// Remove a kind: its users lose its rights, and keep their groups. A built-in kind is reset to
    /// its default rights instead
    #[group(skip)]
    Remove {
        /// Name of the kind
        #[arg(value_name = None)]
        kind: String,
    },
}

pub(super) async fn run_kind(api: &AdminClient, action: KindAction) -> anyhow::Result<()> {
    let path = |kind: &str| format!("/v1/kinds/{}", utf8_percent_encode(kind, NON_ALPHANUMERIC));
    let reply: Reply<KindList> = match action {
        KindAction::Ls => api.read("/v1/kinds", &[]).await?,
        KindAction::Set { kind, reach, may } => {
            let body = KindChange {
                reach: reach.as_deref().map(list),
                may: may.as_deref().map(list),
            };
            api.submit(&path(&kind), &body).await?
        }
        KindAction::Default { kind } => api.submit(&(path(&kind) + "/default"), &()).await?,
        KindAction::Remove { kind } => api.submit(&(path(&kind) + "/remove"), &()).await?,
    };
    match api.json {
        true => json_lines(&reply.json["kinds"]),
        false => table::print(KINDS, &reply.body.kinds),
    }
}
