//! The team, the groups that colleagues join by themselves, and the kinds of users.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Extension, Path};
use folkmoot_actions::{kinds, team};
use folkmoot_audit::Notes;
use folkmoot_ops::api::team::{
    GroupOfTeam, KindChange, KindList, KindOfUsers, NewTeamGroup, TeamChange, TeamDetails,
    TeamPreview,
};
use folkmoot_ports::{DirectoryPort, GroupsWanted};
use folkmoot_wire::proto::meta_command::Op;
use folkmoot_wire::proto::{
    Append, MetaState, SettingsChange, Team, TeamGroup, UserKind, UserKinds,
};
use folkmoot_wire::{Code, Fault, GroupId, text};

use super::groups::parse_ordinary_group_id;
use super::lookup::Lookup;
use crate::access;
use crate::admin::state::{Admin, AdminState, Answer};

/// Limits of a preview: the maximum number of open groups that it lists, and the maximum number of
/// pages of groups that it scans.
const PREVIEW_LIMITS: (usize, usize) = (200, 400);

/// This node's current replica of the meta state.
fn state_of(admin: &Admin) -> Arc<MetaState> {
    Arc::clone(admin.running.placement().state())
}

fn require_team(admin: &Admin) -> Result<Team, Fault> {
    let detail = "there is no team: turn it on with `folkmoot team set --name NAME`";
    let held = team::of(&state_of(admin)).cloned();
    held.ok_or_else(|| Fault::new(Code::Invalid, detail))
}

pub(in crate::admin) async fn show(admin: AdminState) -> Answer<TeamDetails> {
    let (lookup, state) = (Lookup::new(&admin), state_of(&admin));
    let held = state.team.clone().unwrap_or_default();
    let mut groups = Vec::new();
    for one in &held.groups {
        if let Ok(group) = GroupId::from_slice(&one.group) {
            let value = lookup.group(group).await.ok();
            groups.push(GroupOfTeam {
                group: lookup.group_name(group, value.as_ref()),
                provider_group: (!one.provider_group.is_empty())
                    .then(|| one.provider_group.clone()),
            });
        }
    }
    Ok(Json(TeamDetails {
        name: team::of(&state).map(|team| team.name.clone()),
        off: held.off,
        groups,
        unreached: lookup.unreached(),
    }))
}

/// Lists the open groups, which a team shows to all colleagues.
pub(in crate::admin) async fn preview(admin: AdminState) -> Answer<TeamPreview> {
    let lookup = Lookup::new(&admin);
    let mut wanted = GroupsWanted::first_page(false);
    let mut open = Vec::new();
    for _ in 0..PREVIEW_LIMITS.1 {
        let page = lookup.cluster.cluster_port.scan_groups(&wanted).await?;
        for found in page.groups {
            let value = found.value.filter(|value| value.open && !value.dissolved);
            if let (Ok(group), Some(value)) = (GroupId::from_slice(&found.group), value) {
                open.push(lookup.group_name(group, Some(&value)));
            }
        }
        wanted.from = page.next;
        if wanted.from.is_empty() || open.len() > PREVIEW_LIMITS.0 {
            break;
        }
        tokio::task::yield_now().await;
    }
    let has_more = !wanted.from.is_empty() || open.len() > PREVIEW_LIMITS.0;
    open.truncate(PREVIEW_LIMITS.0);
    Ok(Json(TeamPreview {
        open_groups: open,
        more: has_more,
    }))
}

pub(in crate::admin) async fn set(
    admin: AdminState,
    Json(wanted): Json<TeamChange>,
) -> Answer<TeamDetails> {
    let mut held = state_of(&admin).team.clone().unwrap_or_default();
    held.name = wanted.name.as_deref().map_or(held.name, text::clean_name);
    held.off = wanted.off.unwrap_or(held.off);
    if held.name.is_empty() {
        return Err(Fault::new(Code::Invalid, "name: a team needs one").into());
    }
    access::change(&admin.running, Op::SetTeam(held)).await?;
    show(admin).await
}

/// Turns the team off by clearing its name. Its other settings are kept for when it is turned on
/// again, and guests stay guests.
pub(in crate::admin) async fn turn_off(admin: AdminState) -> Answer<TeamDetails> {
    if let Some(mut held) = team::of(&state_of(&admin)).cloned() {
        held.name.clear();
        access::change(&admin.running, Op::SetTeam(held)).await?;
    }
    show(admin).await
}

pub(in crate::admin) async fn add_group(
    admin: AdminState,
    Extension(notes): Extension<Notes>,
    Json(new): Json<NewTeamGroup>,
) -> Answer<TeamDetails> {
    let (group, lookup) = (parse_ordinary_group_id(&new.group)?, Lookup::new(&admin));
    let value = lookup.group(group).await?;
    if value.dissolved {
        return Err(Code::Dissolved.into());
    }
    notes.target(group.to_string());
    let groups = require_team(&admin)?.groups;
    if groups.iter().all(|one| one.group != group.to_bytes()) {
        let knows_all = team::note_former_members(&*lookup.cluster.cluster_port, group).await?;
        if !(knows_all || value.open || new.confirmed) {
            let detail = "nothing has changed: the log of this closed group is cut or very long, so people who were removed before the cluster supported teams could return. Ban those, then run `folkmoot team add-group` with --yes";
            return Err(Fault::new(Code::Invalid, detail).into());
        }
    }
    let mut held = require_team(&admin)?;
    held.groups.retain(|one| one.group != group.to_bytes());
    held.groups.push(TeamGroup {
        group: group.to_bytes(),
        provider_group: new.provider_group,
    });
    access::change(&admin.running, Op::SetTeam(held)).await?;
    if !value.threads_apart {
        let change = SettingsChange {
            threads_apart: true,
            ..SettingsChange::default()
        };
        let append = Append::of_settings(change);
        lookup.append_as_operator(group, append).await?;
    }
    show(admin.clone()).await
}

/// Removes a group from those that colleagues join by themselves. The group keeps its members.
pub(in crate::admin) async fn remove_group(
    admin: AdminState,
    Path(group): Path<String>,
) -> Answer<TeamDetails> {
    let group = parse_ordinary_group_id(&group)?.to_bytes();
    let mut held = state_of(&admin).team.clone().unwrap_or_default();
    let Some(at) = held.groups.iter().position(|one| one.group == group) else {
        let detail = "colleagues do not join this group: see `folkmoot team show`";
        return Err(Fault::new(Code::NotFound, detail).into());
    };
    held.groups.remove(at);
    access::change(&admin.running, Op::SetTeam(held)).await?;
    show(admin).await
}

pub(in crate::admin) async fn list_kinds(admin: AdminState) -> Answer<KindList> {
    let state = state_of(&admin);
    let nobody = Default::default();
    let default = kinds::kind_of(&state, &nobody);
    let describe = |name: &str| {
        let UserKind { reach, may, .. } = kinds::describe(&state, name);
        KindOfUsers {
            kind: name.to_owned(),
            default: name == default,
            reach,
            may,
        }
    };
    let all = kinds::names(&state).into_iter().map(describe).collect();
    Ok(Json(KindList {
        kinds: all,
        in_use: kinds::are_in_use(&state),
    }))
}

pub(in crate::admin) async fn set_kind(
    admin: AdminState,
    Path(name): Path<String>,
    Json(wanted): Json<KindChange>,
) -> Answer<KindList> {
    let mut kind = kinds::describe(&state_of(&admin), &name);
    kind.reach = wanted.reach.unwrap_or(kind.reach);
    kind.may = wanted.may.unwrap_or(kind.may);
    change_kinds(admin, |all| {
        match all.kinds.iter_mut().find(|held| held.name == name) {
            Some(held) => *held = kind,
            None => all.kinds.push(kind),
        }
    })
    .await
}

pub(in crate::admin) async fn set_default_kind(
    admin: AdminState,
    Path(name): Path<String>,
) -> Answer<KindList> {
    change_kinds(admin, |all| all.default = name).await
}

/// Removes a kind, whose users may then do nothing. A built-in kind is instead reset to its default
/// rights.
pub(in crate::admin) async fn remove_kind(
    admin: AdminState,
    Path(name): Path<String>,
) -> Answer<KindList> {
    let state = state_of(&admin);
    let mut configured = state.kinds.iter().flat_map(|all| &all.kinds);
    if !configured.any(|held| held.name == name) {
        let detail = "there is no such kind, or it has its built-in rights: see `folkmoot kind ls`";
        return Err(Fault::new(Code::NotFound, detail).into());
    }
    // A built-in kind continues to exist, so rules may still refer to it.
    if !kinds::names(&MetaState::default()).contains(&name.as_str())
        && let Some(detail) = state.kinds.as_ref().and_then(|all| use_of(all, &name))
    {
        return Err(Fault::new(Code::Invalid, detail).into());
    }
    change_kinds(admin, |all| all.kinds.retain(|held| held.name != name)).await
}

/// Returns an error message that says which rule still refers to the kind `name`, if any does.
fn use_of(all: &UserKinds, name: &str) -> Option<String> {
    if all.default == name {
        return Some(format!(
            "{name} is the default kind: choose another with `folkmoot kind default` first"
        ));
    }
    let mut others = all.kinds.iter().filter(|kind| kind.name != name);
    let other = &others
        .find(|kind| kind.reach.iter().any(|reached| reached == name))?
        .name;
    Some(format!(
        "the kind {other} reaches {name}: change that with `folkmoot kind set {other}` first"
    ))
}

async fn change_kinds(admin: AdminState, change: impl FnOnce(&mut UserKinds)) -> Answer<KindList> {
    let mut all = state_of(&admin).kinds.clone().unwrap_or_default();
    change(&mut all);
    access::change(&admin.running, Op::SetKinds(all)).await?;
    list_kinds(admin).await
}
