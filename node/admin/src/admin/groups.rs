//! Lists, shows and creates groups.

use axum::extract::{Path, Query};
use axum::{Extension, Json};
use bytes::Bytes;
use folkmoot_actions::commands::{self, NewGroup};
use folkmoot_actions::people::{Asker, PersonName, find_people, only_one};
use folkmoot_audit::{Notes, Way};
use folkmoot_crdt::hlc::Hlc;
use folkmoot_node_core::boot::Running;
use folkmoot_ops::api::groups::{
    CreatedGroup, GroupCopyQuery, GroupCreation, GroupHead, GroupLog, GroupLogQuery, GroupOrCopy,
    GroupPage, GroupPageQuery, GroupSummary,
};
use folkmoot_ops::entry_line::EntryLine;
use folkmoot_ports::{ClockPort, DirectoryPort, LogRange, PlacementPort, ReadPort, WritePort};
use folkmoot_wire::proto::{
    Append, GroupHeads, GroupValue, Head, ListGroupsOnNode, LogSlice, Row, command,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{ClientMsgId, Code, Fault, GroupId, MessageId, Slot, UserId, limits};

use super::copies;
use super::nodes::find_node;
use super::roles::{find_person, name_of};
use super::state::{Admin, AdminState, Answer};
use crate::access::Caller;

/// The realm of the users that represent operators.
const OPERATORS: &str = "folkmoot-operators";

pub(super) async fn list(
    admin: AdminState,
    Query(query): Query<GroupPageQuery>,
) -> Answer<GroupPage> {
    let node = &admin.running.node;
    let limit = if query.limit == 0 {
        limits::PAGE_ROWS
    } else {
        query.limit
    };
    let mut after = match query.after.as_str() {
        "" => Bytes::new(),
        text => decode_cursor(text)?,
    };
    let mut groups = Vec::new();
    // Skip the self groups, which are private to their users, the records and deleted groups.
    loop {
        let list = ListGroupsOnNode {
            after: after.clone(),
            limit: limit.saturating_sub(groups.len() as u32),
        };
        let GroupHeads { heads, next } =
            node.cluster
                .reads
                .list(&node.cluster.view.placement(), &list, &query.name)?;
        for held in heads {
            let group = GroupId::from_slice(&held.group)
                .map_err(|error| Fault::new(Code::Internal, error.to_string()))?;
            if group.self_user().is_none() && !group.is_record() {
                let value = value_of(&admin, group).await?;
                if !value.deleted {
                    groups.push(summary(
                        &admin,
                        group,
                        value,
                        &held.head.unwrap_or_default(),
                    ));
                }
            }
        }
        after = next;
        if after.is_empty() || groups.len() >= limit as usize {
            break;
        }
    }
    let next = hex::encode(after);
    Ok(Json(GroupPage { groups, next }))
}

pub(super) async fn show(
    admin: AdminState,
    Path(group): Path<String>,
    Query(query): Query<GroupCopyQuery>,
) -> Answer<GroupOrCopy> {
    let group = parse(&group)?;
    if !query.node.is_empty() {
        let at = find_node(&admin, &query.node)?;
        let copy = copies::show(&admin, group, at).await?;
        return Ok(Json(GroupOrCopy::Copy(copy)));
    }
    let head = admin
        .running
        .node
        .cluster
        .cluster_port
        .head(group)
        .await?
        .ok_or(Code::NotFound)?;
    let group = summary(&admin, group, value_of(&admin, group).await?, &head);
    Ok(Json(GroupOrCopy::Group(group)))
}

async fn value_of(admin: &Admin, group: GroupId) -> Result<GroupValue, Fault> {
    let cluster_port = &admin.running.node.cluster.cluster_port;
    let row = cluster_port.row(group, RowKey::Group).await?;
    Ok(row.and_then(Row::content).unwrap_or_default())
}

fn summary(admin: &Admin, group: GroupId, value: GroupValue, head: &Head) -> GroupSummary {
    let node = &admin.running.node;
    let placement = node.cluster.view.placement();
    let shard = node.cluster.view.home_of(&group);
    let home = shard
        .as_ref()
        .and_then(|shard| placement.region_name(shard.region));
    let born = placement.region_name(group.region());
    GroupSummary {
        group: group.to_string(),
        name: value.name,
        home: home.unwrap_or_default().to_owned(),
        born: born.unwrap_or_default().to_owned(),
        shard: shard.map_or(0, |shard| shard.id.0),
        members: value.member_count,
        member_cap: value.member_cap,
        open: value.open,
        dissolved: value.dissolved,
        hlc: Hlc::from_u64(head.hlc).to_string(),
        head: GroupHead {
            count: head.count + value.imported_messages,
            ..copies::describe_head(head)
        },
    }
}

pub(super) async fn create(
    admin: AdminState,
    Extension(notes): Extension<Notes>,
    Json(request): Json<GroupCreation>,
) -> Answer<CreatedGroup> {
    commands::require_name(&request.name)?;
    let running = &admin.running;
    let cluster_port = &running.node.cluster.cluster_port;
    let placement = cluster_port.placement();
    let new = NewGroup {
        name: &request.name,
        nick: &request.nick,
        member_cap: request.member_cap,
        open: request.open,
        history_from_join: false,
        threads_apart: false,
        in_team: folkmoot_actions::team::of(placement.state()).is_some(),
    };
    let mut first = commands::create_group(new)?;
    placement.check_not_removed(&request.region)?;
    let region = match request.region.as_str() {
        "" => &running.identity.region,
        region => region,
    };
    let region = placement.region_id(region).ok_or(Code::UnknownRegion)?;
    let owner = match request.owner.as_str() {
        "" => cluster_port.resolve_user(OPERATORS, "operator").await?,
        name => find_owner(running, name).await?,
    };
    // A group stays in its owner's jurisdiction, unless the operator has named a region.
    let stays_home = request.region.is_empty()
        && !request.owner.is_empty()
        && placement.jurisdiction(owner.region()).is_some();
    let region = if stays_home { owner.region() } else { region };
    if new.nick.is_empty()
        && let Some(nick) = name_of(running, owner).await
    {
        first = commands::create_group(NewGroup { nick: &nick, ..new })?;
    }
    let mut random = [0; 37];
    cluster_port.random(&mut random);
    let mut unique = [0; 11];
    unique.copy_from_slice(&random[2..13]);
    let slot = Slot(u16::from_be_bytes([random[0], random[1]]));
    let group = GroupId::new(region, slot, unique);
    notes.target(group.to_string());
    let stamp = cluster_port.stamp()?;
    let mut own = [0; 8];
    own.copy_from_slice(&random[13..21]);
    let append = Append {
        id: MessageId {
            hlc: stamp,
            node: cluster_port.node(),
        }
        .to_bytes(),
        sender: owner.to_bytes(),
        client_msg_id: ClientMsgId::new(stamp, u64::from_be_bytes(own)).to_bytes(),
        salt: Bytes::copy_from_slice(&random[21..37]),
        ..first
    };
    cluster_port
        .propose(group, command::Op::Append(append))
        .await?;
    Ok(Json(CreatedGroup {
        group: group.to_string(),
        owner: owner.to_string(),
    }))
}

/// Finds the owner of a new group, who may be a user of the application who has not connected yet.
/// If people have accounts, such a user must be named with the prefix `sub:`, so that a mistyped
/// name does not create a user.
async fn find_owner(running: &Running, text: &str) -> Result<UserId, Fault> {
    let (port, realm) = (&*running.node.cluster.cluster_port, &running.issuer);
    let asker = Asker::Operator(realm);
    match PersonName::parse(text)? {
        PersonName::Plain(sub) if running.sign_in.url().is_none() => {
            port.resolve_user(realm, sub).await
        }
        PersonName::Plain(sub) => {
            let mut found = find_people(port, asker, text).await?;
            found.extend(port.find_user(realm, sub).await?);
            let detail = "owner: there is no such person. For a user of your application who has not connected yet, write sub:SUB";
            only_one(found)?.ok_or_else(|| Fault::new(Code::NotFound, detail))
        }
        PersonName::Sub(sub) if !sub.starts_with("account:") => {
            match only_one(find_people(port, asker, text).await?)? {
                Some(user) => Ok(user),
                None => port.resolve_user(realm, sub).await,
            }
        }
        _ => find_person(running, text).await,
    }
}

/// Returns a page of a group's log as the clients of this node read it, or from the replica on the
/// node that the query names.
pub(super) async fn log(
    admin: AdminState,
    caller: Caller,
    Path(group): Path<String>,
    Query(query): Query<GroupLogQuery>,
) -> Answer<GroupLog> {
    let group = parse(&group)?;
    check_may_read(&caller, group, &query.reason)?;
    let slice = read_log(&admin, group, &query).await?;
    let entries: Vec<EntryLine> = slice.entries.iter().filter_map(EntryLine::of).collect();
    // Do not log empty pages, which are most of what a command that follows the log gets.
    if let (Some(first), Some(last)) = (entries.first(), entries.last()) {
        tracing::info!(%group, from = first.seq, to = last.seq, "an operator read the log of a group");
    }
    let head = slice.head.unwrap_or_default();
    Ok(Json(GroupLog {
        group: group.to_string(),
        head: head.seq,
        archived: head.has_archive().then(|| head.seq_before_stored()),
        entries,
    }))
}

/// Checks that a caller with the right to read groups may read `group`. Unless the caller is on the
/// node's machine, it must be an ordinary group, and `reason` (for the audit log) must not be
/// empty.
pub(super) fn check_may_read(caller: &Caller, group: GroupId, reason: &str) -> Result<(), Fault> {
    // An operator on the node's machine can also read its disk.
    if caller.way == Way::Machine {
        return Ok(());
    }
    if !group.is_group() || group.is_record() {
        let detail = "no role may read direct chats or private groups";
        return Err(Fault::new(Code::Forbidden, detail));
    }
    if reason.trim().is_empty() {
        let detail =
            "say for the audit log why you read this group: add --reason, or `reason` in the query";
        return Err(Fault::new(Code::Invalid, detail));
    }
    Ok(())
}

async fn read_log(admin: &Admin, group: GroupId, query: &GroupLogQuery) -> Result<LogSlice, Fault> {
    let node = &admin.running.node;
    let at = find_node(admin, &query.node)?;
    if query.node.is_empty() {
        let range = LogRange {
            limit: query.limit.max(1),
            ..LogRange::between(query.after, 0)
        };
        let page = node.cluster.cluster_port.stored_log(group, range).await;
        return page.map(LogSlice::from);
    }
    copies::log(&node.cluster, group, at, query.after, query.limit.max(1)).await
}

/// Decodes the start of a page: a group, or the `next` value of the previous page.
fn decode_cursor(text: &str) -> Result<Bytes, Fault> {
    match text.parse::<GroupId>() {
        Ok(group) => Ok(group.to_bytes()),
        Err(_) => hex::decode(text).map(Bytes::from).map_err(|_| {
            Fault::new(
                Code::Invalid,
                "after: must be a group, or the `next` value of the previous page",
            )
        }),
    }
}

pub(super) fn parse(text: &str) -> Result<GroupId, Fault> {
    text.parse()
        .map_err(|error: folkmoot_wire::id::IdError| Fault::new(Code::Invalid, error.to_string()))
}
