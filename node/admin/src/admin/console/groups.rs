//! Finds and shows groups without their messages, gives them a new owner, freezes and dissolves them.

use axum::Json;
use axum::extract::{Extension, Path, Query};
use folkmoot_actions::access::{Credential, judge};
use folkmoot_actions::{kinds, team};
use folkmoot_audit::Notes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_moderation::cases::take_down;
use folkmoot_ops::api::people::{GroupRole, NameSearch, PersonName};
use folkmoot_ops::api::team::{
    DissolvedGroup, FoundGroups, GroupDetails, GroupFreeze, GroupMember, GroupMemberList,
    GroupOwner, GroupSettings, GroupTraffic, GroupWebhook, NewGroupOwner,
};
use folkmoot_ports::{ClockPort, MembersWanted, ReadPort, Sorted, member_of};
use folkmoot_wire::proto::{
    Append, BotsValue, Freeze, GroupValue, HomePhase, JoinBody, Kind, MemberValue, PersonValue,
    Role, RoleBody, Row, command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use futures_util::future::join_all;

use super::lookup::{Lookup, next_page};
use super::search::{self, PAGE};
use crate::admin::groups::parse;
use crate::admin::state::{AdminState, Answer};
use crate::report::answers::{self, GroupReport};
use crate::words::rounded;

pub(in crate::admin) async fn search(
    admin: AdminState,
    Query(query): Query<NameSearch>,
) -> Answer<FoundGroups> {
    let lookup = Lookup::new(&admin);
    let (mut found, next) = search::find(&lookup, &query, false).await?;
    found.sort_by_cached_key(|(_, group)| Some(group.value.as_ref()?.name.to_lowercase()));
    let groups = found.iter();
    let groups = groups.map(|(id, group)| lookup.group_name(*id, group.value.as_ref()));
    Ok(Json(FoundGroups {
        groups: groups.collect(),
        next: next_page(&next),
        unreached: lookup.unreached(),
    }))
}

/// Parses a group id, and refuses ids that have no page in the console, such as those of direct
/// chats.
pub(super) fn parse_ordinary_group_id(text: &str) -> Result<GroupId, Fault> {
    let group = parse(text)?;
    if !group.is_group() || group.is_record() {
        let detail = "there is no such group: direct chats have no page";
        return Err(Fault::new(Code::NotFound, detail));
    }
    Ok(group)
}

pub(in crate::admin) async fn details(
    admin: AdminState,
    Path(group): Path<String>,
) -> Answer<GroupDetails> {
    let (group, lookup) = (parse_ordinary_group_id(&group)?, Lookup::new(&admin));
    let value = lookup.group(group).await?;
    let home_state = lookup.cluster.rehome_requests.home_state(group);
    let (owner, traffic, bots, home) = tokio::join!(
        owner_of(&lookup, group, &value),
        traffic_of(&lookup, group),
        lookup.row(group, RowKey::Bots),
        lookup.in_group(group, home_state),
    );
    let bots = match bots {
        Ok(Some(row::Value::Bots(bots))) => bots,
        _ => BotsValue::default(),
    };
    let webhooks = bots.webhooks.iter().map(|webhook| GroupWebhook {
        id: webhook.hash.get(..8).map(hex::encode),
        name: webhook.name.clone(),
        created_ms: webhook.created_ms,
    });
    let phase = home.ok().map(|(_, state)| state.phase());
    let rules = value.rules.unwrap_or_default();
    Ok(Json(GroupDetails {
        group: lookup.group_name(group, Some(&value)),
        owner,
        born: lookup.region_name(group.region()).to_owned(),
        shard: lookup.cluster.view.home_of(&group).map(|home| home.id.0),
        moving: matches!(
            phase,
            Some(HomePhase::Leaving | HomePhase::Fenced | HomePhase::Arriving)
        ),
        traffic,
        webhooks: webhooks.collect(),
        bots: bots.bots,
        settings: GroupSettings {
            member_cap: value.member_cap,
            history_from_join: value.history_from_join,
            admins_post: rules.admins_post,
            members_add: rules.members_add,
            slow_mode_seconds: value.slow_ms / 1_000,
            edit_within_seconds: rules.edit_within_ms / 1_000,
            recall_within_seconds: rules.recall_within_ms / 1_000,
        },
        unreached: lookup.unreached(),
    }))
}

async fn owner_of(lookup: &Lookup<'_>, group: GroupId, value: &GroupValue) -> Option<PersonName> {
    let owner = UserId::from_slice(&value.owner).ok()?;
    let name = match lookup.row(group, RowKey::Member(owner)).await {
        Ok(Some(row::Value::Member(member))) => member.self_.unwrap_or_default().nick,
        _ => String::new(),
    };
    Some(PersonName {
        id: owner.to_string(),
        name: Some(name),
    })
}

async fn traffic_of(lookup: &Lookup<'_>, group: GroupId) -> GroupTraffic {
    let head = lookup.cluster.cluster_port.home_head(group);
    let head = lookup.in_group(group, head).await.ok().flatten();
    let report: Option<GroupReport> = match lookup.cluster.view.home_of(&group) {
        Some(home) => {
            let id = group.to_string();
            lookup.ask_voters(&home, answers::GROUP, &id).await.ok()
        }
        None => None,
    };
    GroupTraffic {
        messages: head.as_ref().map(|head| head.count),
        last_entry_ms: head.as_ref().map(|head| Hlc::from_u64(head.hlc).millis()),
        messages_per_minute: report
            .as_ref()
            .map(|report| rounded(report.entries_per_minute)),
        bytes: report.as_ref().map(|report| report.bytes),
    }
}

pub(in crate::admin) async fn members(
    admin: AdminState,
    Path(group): Path<String>,
    Query(query): Query<NameSearch>,
) -> Answer<GroupMemberList> {
    let (group, lookup) = (parse_ordinary_group_id(&group)?, Lookup::new(&admin));
    let (nick, after) = search::read(&query)?;
    lookup.group(group).await?;
    let wanted = MembersWanted {
        sorted: Sorted::Nick(nick.to_owned()),
        after,
        limit: PAGE as u32,
    };
    let found = lookup.cluster.cluster_port.members(group, &wanted);
    let found = lookup.in_group(group, found).await?;
    let mut reads = Vec::new();
    for row in found.rows {
        reads.push(shown_member(&lookup, row));
    }
    let members = join_all(reads).await.into_iter().flatten().collect();
    Ok(Json(GroupMemberList {
        members,
        next: next_page(&found.next),
        unreached: lookup.unreached(),
    }))
}

async fn shown_member(lookup: &Lookup<'_>, row: Row) -> Option<GroupMember> {
    let Ok(RowKey::Member(user)) = RowKey::from_slice(&row.key) else {
        return None;
    };
    let member = member_of(Some(row)).ok()?;
    let role = group_role(&member);
    let name = member.self_.unwrap_or_default().nick;
    // `None`: the person's home does not answer.
    let person = lookup.row(user.self_group(), RowKey::Person).await.ok();
    let disabled = person.map(|row| match row {
        Some(row::Value::Person(person)) => !has_access(&person, lookup.cluster.wall_ms()),
        _ => false,
    });
    Some(GroupMember {
        id: user.to_string(),
        name,
        role,
        disabled,
    })
}

fn has_access(person: &PersonValue, now_ms: u64) -> bool {
    judge(Credential::Standing, person, now_ms).is_ok()
}

pub(super) fn group_role(member: &MemberValue) -> GroupRole {
    let authority = member.authority.as_ref();
    match authority.map_or(Role::None, |authority| authority.role()) {
        Role::Owner => GroupRole::Owner,
        Role::Admin => GroupRole::Admin,
        Role::Member | Role::ReadOnly | Role::None => GroupRole::Member,
    }
}

/// Makes a member or a colleague the owner. The former owner becomes an admin.
pub(in crate::admin) async fn set_owner(
    admin: AdminState,
    Extension(notes): Extension<Notes>,
    Path(group): Path<String>,
    Json(request): Json<NewGroupOwner>,
) -> Answer<GroupOwner> {
    let (group, lookup) = (parse_ordinary_group_id(&group)?, Lookup::new(&admin));
    lookup.group(group).await?;
    let no_member = || {
        Fault::new(
            Code::Invalid,
            "user: must be a member of the group, or a colleague",
        )
    };
    let user = match lookup.person(&request.user).await {
        Err(fault) if fault.code == Code::NotFound => Err(no_member()),
        found => found,
    }?;
    if request.user != user.to_string() {
        notes.target(format!("{group} {user}"));
    }
    match lookup.row(group, RowKey::Member(user)).await? {
        Some(row::Value::Member(member)) if folkmoot_ports::is_member(&member) => {}
        _ => {
            let person = kinds::person(&*lookup.cluster.cluster_port, user).await?;
            if !team::is_colleague(lookup.placement.state(), &person)
                || !has_access(&person, lookup.cluster.wall_ms())
            {
                return Err(no_member().into());
            }
            let body = JoinBody {
                nick: person.name,
                role: 0,
            };
            let join = Append {
                subject: user.to_bytes(),
                ..Append::with_body(Kind::Join as i32, &body)
            };
            lookup.append_as_operator(group, join).await?;
        }
    }
    let role = Role::Owner as u32;
    let append = Append {
        subject: user.to_bytes(),
        ..Append::with_body(Kind::Role as i32, &RoleBody { role })
    };
    lookup.append_as_operator(group, append).await?;
    Ok(Json(GroupOwner {
        group: group.to_string(),
        owner: user.to_string(),
    }))
}

pub(in crate::admin) async fn dissolve(
    admin: AdminState,
    Path(group): Path<String>,
) -> Answer<DissolvedGroup> {
    let (group, lookup) = (parse_ordinary_group_id(&group)?, Lookup::new(&admin));
    lookup.group(group).await?;
    take_down(&lookup, group).await?;
    Ok(Json(DissolvedGroup {
        group: group.to_string(),
        dissolved: true,
    }))
}

pub(in crate::admin) async fn freeze(
    admin: AdminState,
    Path(group): Path<String>,
    Json(GroupFreeze { frozen }): Json<GroupFreeze>,
) -> Answer<GroupFreeze> {
    let (group, lookup) = (parse_ordinary_group_id(&group)?, Lookup::new(&admin));
    let hlc = lookup.cluster.cluster_port.stamp()?.as_u64();
    let op = command::Op::Freeze(Freeze { frozen, hlc });
    lookup.change(group, op).await?;
    Ok(Json(GroupFreeze { frozen }))
}

#[cfg(test)]
mod tests;
