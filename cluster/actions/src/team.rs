//! The team (the organization that uses the cluster): who counts as a colleague, and the groups to
//! which colleagues are added automatically.

use bytes::Bytes;
use folkmoot_chat::departure;
use folkmoot_ports::{ClusterPort, LogRange};
pub use folkmoot_replication::meta::{NEARBY, PACKETS};
use folkmoot_wire::entry::SALT_LEN;
use folkmoot_wire::proto::{
    Append, CollectRows, ForApplication, JoinBody, Kind, MemberStatus, MetaState, PersonValue,
    Role, Row, Team, TeamInfo, command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{
    ClientMsgId, Code, Fault, GroupId, MessageId, UserId, bans, limits, text, version,
};
use prost::Message;

use crate::access::person_of;
use crate::kinds::{self, UserRight};
use crate::rows::{authority_of, missing_as_none};

/// The name under which members see what an operator did in the console.
pub const OPERATOR: &str = "Operator";

/// The team's settings. `None`: the cluster has no team.
#[must_use]
pub fn of(state: &MetaState) -> Option<&Team> {
    state.team.as_ref().filter(|team| !team.name.is_empty())
}

/// What clients learn of the team.
#[must_use]
pub fn info(state: &MetaState) -> Option<TeamInfo> {
    of(state).map(|team| TeamInfo {
        name: team.name.clone(),
        off: team.off.clone(),
    })
}

/// Refuses [`PACKETS`] or [`NEARBY`] if the team has turned them off.
///
/// # Errors
/// `forbidden`.
pub fn require_on(state: &MetaState, feature: &str) -> Result<(), Fault> {
    match of(state).is_some_and(|team| team.off.iter().any(|off| off == feature)) {
        true => Err(Fault::new(
            Code::Forbidden,
            format!("your team has turned this off: {feature}"),
        )),
        false => Ok(()),
    }
}

/// Whether a user belongs to the team. Guests do not.
#[must_use]
pub fn is_colleague(state: &MetaState, person: &PersonValue) -> bool {
    of(state).is_some() && kinds::may(state, person, UserRight::Directory)
}

/// Adds a colleague to those groups of the team in which they have never been, or which they have
/// left only through a ban that has ended or through [`leave_groups`]. `provider_groups` are the
/// user's groups at the identity provider, as it has just reported them. `nick` is used if the user
/// has no name.
///
/// # Errors
/// The first failure. The other groups are still tried, and the next call repeats the rest.
pub async fn join_groups(
    cluster_port: &dyn ClusterPort,
    user: UserId,
    nick: &str,
    provider_groups: &[String],
) -> Result<(), Fault> {
    let placement = cluster_port.placement();
    let state = placement.state();
    let Some(team) = of(state).filter(|team| !team.groups.is_empty()) else {
        return Ok(());
    };
    if !is_colleague(state, &kinds::person(cluster_port, user).await?) {
        return Ok(());
    }
    let mut joined = Ok(());
    for held in &team.groups {
        let is_meant =
            held.provider_group.is_empty() || provider_groups.contains(&held.provider_group);
        if let Ok(group) = GroupId::from_slice(&held.group)
            && is_meant
        {
            joined = joined.and(join(cluster_port, team, group, user, nick).await);
        }
    }
    joined
}

/// Adds the user to one group of the team. Does nothing if they are a member, are a former member
/// who may not return, or are no colleague, or if the group is full or dissolved.
async fn join(
    cluster_port: &dyn ClusterPort,
    team: &Team,
    group: GroupId,
    user: UserId,
    nick: &str,
) -> Result<(), Fault> {
    let own = user.self_group();
    for key in [RowKey::Listed(group), RowKey::Departure(group)] {
        match cluster_port.row(own, key).await {
            Ok(Some(Row {
                value: Some(row::Value::Listed(held)),
                ..
            })) if held.listed => return Ok(()),
            Ok(Some(_)) => {
                let member = cluster_port.row(group, RowKey::Member(user)).await;
                match member.is_ok_and(|member| may_return(cluster_port, member.as_ref())) {
                    true => break,
                    false => return Ok(()),
                }
            }
            Err(fault) if fault.code != Code::NotFound => return Err(fault),
            _ => {}
        }
    }
    // Read at the homes: a replica may lack the user's new kind, and the user's list of groups may
    // lack a departure.
    let (person, member, value) = tokio::join!(
        biased;
        cluster_port.row_at_home(own, RowKey::Person),
        cluster_port.row_at_home(group, RowKey::Member(user)),
        cluster_port.row_at_home(group, RowKey::Group),
    );
    let person = person_of(missing_as_none(person)?);
    let has_room = match value?.and_then(|row| row.value) {
        Some(row::Value::Group(value)) => !value.dissolved && value.member_count < value.member_cap,
        _ => false,
    };
    let member = member?;
    let is_back = may_return(cluster_port, member.as_ref());
    if (member.is_some() && !is_back)
        || !has_room
        || !is_colleague(cluster_port.placement().state(), &person)
    {
        return Ok(());
    }
    // The `Followed` row is what remains of a former member. Read it after the member row, because
    // it is written when the member row is deleted.
    let trace = cluster_port.row_at_home(group, RowKey::Followed(user));
    if trace.await?.is_some() && !is_back {
        return Ok(());
    }
    let nick = match person.name.as_str() {
        "" => nick.to_owned(),
        name => name.to_owned(),
    };
    let join = Append {
        kind: Kind::Join as i32,
        subject: user.to_bytes(),
        body: JoinBody { nick, role: 0 }.encode_to_vec().into(),
        ..Append::default()
    };
    propose_as_team(cluster_port, team, group, join).await
}

/// Whether the team may add a former member again: their member row says that the team itself has
/// removed them, or only a ban that has since ended.
fn may_return(cluster_port: &dyn ClusterPort, member: Option<&Row>) -> bool {
    let authority = authority_of(member);
    (authority.banned_as_member || authority.removed_by_team)
        && bans::status_at(&authority, cluster_port.wall_ms()) == MemberStatus::Left
}

/// Removes a user from each group of the team that is linked to an identity provider's group which
/// is not in `provider_groups`. The group's owner stays, and so do members who are known to have
/// joined by other means than the team. Returns whether the user was removed from any group.
///
/// # Errors
/// The first failure. The other groups are still tried, and the next call repeats the rest.
pub async fn leave_groups(
    cluster_port: &dyn ClusterPort,
    user: UserId,
    provider_groups: &[String],
) -> Result<bool, Fault> {
    let placement = cluster_port.placement();
    let state = placement.state();
    // Before this version, a group would not note that the user may return.
    let Some(team) = of(state).filter(|_| state.apply_version >= version::APPLY_18) else {
        return Ok(false);
    };
    let mut left_any = Ok(false);
    for held in &team.groups {
        let is_lost =
            !held.provider_group.is_empty() && !provider_groups.contains(&held.provider_group);
        if let Ok(group) = GroupId::from_slice(&held.group)
            && is_lost
        {
            let left = leave(cluster_port, team, group, user).await;
            left_any = left_any.and_then(|before| Ok(left? || before));
        }
    }
    left_any
}

/// Removes the user from one group, with the exceptions that [`leave_groups`] lists. Returns
/// whether the user was removed.
async fn leave(
    cluster_port: &dyn ClusterPort,
    team: &Team,
    group: GroupId,
    user: UserId,
) -> Result<bool, Fault> {
    // Most people were never in the group. Their own list says so without a call to another region.
    let listed = cluster_port.row_at_home(user.self_group(), RowKey::Listed(group));
    let joined_seq = match listed.await?.and_then(|row| row.value) {
        Some(row::Value::Listed(held)) if held.listed => held.joined().unwrap_or(0),
        _ => return Ok(false),
    };
    let member = cluster_port.row_at_home(group, RowKey::Member(user));
    let authority = authority_of(member.await?.as_ref());
    // `only_added` is set only if another user, and not the team, has added the member.
    if authority.status() != MemberStatus::Member
        || authority.role() == Role::Owner
        || authority.only_added
    {
        return Ok(false);
    }
    // A row from before apply version 18 lacks `added_by_team`, so ask the log. If the log cannot
    // tell either, remove the member: they may have left the provider's group, and must not go on
    // reading.
    let stays = match authority.added_by_team {
        Some(by_team) => !by_team,
        None => joined_without_team(cluster_port, group, user, joined_seq).await?,
    };
    if stays {
        return Ok(false);
    }
    let leave = Append {
        kind: Kind::Leave as i32,
        subject: user.to_bytes(),
        ..Append::default()
    };
    propose_as_team(cluster_port, team, group, leave).await?;
    Ok(true)
}

/// Whether the entry `seq` shows that a person or an application, and not the team, has added the
/// user.
async fn joined_without_team(
    cluster_port: &dyn ClusterPort,
    group: GroupId,
    user: UserId,
    seq: u64,
) -> Result<bool, Fault> {
    let range = LogRange {
        limit: 1,
        ..LogRange::between(seq.saturating_sub(1), seq + 1)
    };
    let page = cluster_port.stored_log(group, range).await?;
    if page.slice.head.as_ref().is_some_and(|head| head.seq < seq) {
        let detail = "the replica that has answered does not have the join yet";
        return Err(Fault::new(Code::Unavailable, detail));
    }
    let Some(header) = page.entries().find_map(|entry| entry.decode_header().ok()) else {
        return Ok(false);
    };
    let joiner = match header.subject.is_empty() {
        true => &header.sender,
        false => &header.subject,
    };
    // Do not compare with the team's name, which may have changed. Unlike an application of the
    // HTTP API, the team has no device.
    let is_by_team = header.sender.is_empty()
        && header.device == 0
        && !["", OPERATOR].contains(&header.key_name.as_str());
    Ok(matches!(header.kind(), Kind::Create | Kind::Join)
        && *joiner == user.to_bytes()
        && !is_by_team)
}

async fn propose_as_team(
    cluster_port: &dyn ClusterPort,
    team: &Team,
    group: GroupId,
    append: Append,
) -> Result<(), Fault> {
    let name = text::cut(&team.name, limits::NICK_MAX);
    let mut op = as_application(cluster_port, name, append)?;
    if let command::Op::ForApplication(asked) = &mut op {
        asked.by_team = true;
    }
    cluster_port.propose(group, op).await.map(drop)
}

/// Records in a group's rows the members who left before apply version 16, who appear only in its
/// log. Returns false if there may be more of them, because the log has lost its beginning or is
/// too long to search.
///
/// # Errors
/// When the home of the group does not answer.
pub async fn note_former_members(
    cluster_port: &dyn ClusterPort,
    group: GroupId,
) -> Result<bool, Fault> {
    let head = cluster_port.confirmed_head(group).await?;
    let head = head.ok_or(Code::NotFound)?;
    let (mut after, mut is_whole) = (head.floor_seq(), head.floor_seq() == 0);
    while after < head.seq {
        if after - head.floor_seq() >= limits::team::SEARCHED_ENTRIES {
            return Ok(false);
        }
        let range = LogRange {
            limit: limits::PAGE_ROWS,
            ..LogRange::between(after, 0)
        };
        let page = cluster_port.stored_log(group, range).await?;
        let headers: Vec<_> = page
            .entries()
            .filter_map(|entry| entry.decode_header().ok())
            .collect();
        let last = headers.last().filter(|last| last.seq > after);
        let last = last.ok_or(Code::Unavailable)?;
        is_whole &= last.seq - after == headers.len() as u64;
        // Only entries from apply version 16 on have `hlc_in_event_id`.
        let earlier = headers.iter().filter(|header| !header.hlc_in_event_id);
        let users: Vec<Bytes> = earlier
            .filter_map(|header| Some(departure(header)?.0.to_bytes()))
            .collect();
        for users in users.chunks(limits::COLLECT_ROWS) {
            let op = command::Op::Collect(CollectRows {
                former_members: users.to_vec(),
                ..CollectRows::default()
            });
            cluster_port.propose(group, op).await?;
        }
        if last.hlc_in_event_id {
            break;
        }
        after = last.seq;
    }
    Ok(is_whole)
}

/// The command that appends an entry with the rights of an application, which are those of an owner.
/// Members see `name` as its sender.
///
/// # Errors
/// When the clock of this node gives no stamp.
pub fn as_application(
    cluster_port: &dyn ClusterPort,
    name: &str,
    append: Append,
) -> Result<command::Op, Fault> {
    let (hlc, node) = (cluster_port.stamp()?, cluster_port.node());
    let (mut salt, mut unique) = ([0; SALT_LEN], [0; 8]);
    cluster_port.random(&mut salt);
    cluster_port.random(&mut unique);
    let append = Append {
        id: MessageId { hlc, node }.to_bytes(),
        client_msg_id: ClientMsgId::new(hlc, u64::from_be_bytes(unique)).to_bytes(),
        salt: Bytes::copy_from_slice(&salt),
        sender_name: name.to_owned(),
        ..append
    };
    Ok(command::Op::ForApplication(ForApplication {
        append: Some(append),
        key_name: name.to_owned(),
        ..ForApplication::default()
    }))
}
