//! Imports one group: its creation, its settings, its messages, and at last its members, who thus
//! never see a half of it.

use std::collections::BTreeSet;

use folkmoot_ports::commands::{self, NewGroup};
use folkmoot_wire::proto::{
    self, AddHistory, Append, GroupDataBody, GroupRules, Kind, MemberAuthority, MemberStatus,
    PastMember, ProfileBody, SettingsChange, SlowBody,
};
use folkmoot_wire::{Code, Fault, GroupId, RegionId, Slot, UserId, limits, text};

use super::content::Contents;
use super::log::Log;
use super::messages::Messages;
use super::people::{Resident, nick};
use super::{Import, kept_since_ms};
use crate::format::{self, Group, Member, Message, Role, Rules};
use crate::json;
use crate::report::GroupReport;

/// Members in one command.
const MEMBERS: usize = 250;

type Members<'a> = [(&'a Member, &'a Resident)];

/// `None`: the report says why the group is left out.
pub(super) fn import<'a>(
    import: &'a Import<'a>,
    position: usize,
    group: &Group,
) -> anyhow::Result<Option<GroupReport>> {
    let records: Vec<Member> = import
        .pack
        .read(&format::members_path(position), json::lines)?;
    let members = records
        .iter()
        .filter_map(|member| Some((member, import.people.get(&member.person)?)));
    let mut members: Vec<_> = members.collect();
    members.retain(|(_, resident)| group.direct || !resident.is_former);
    members.sort_by_key(|(member, _)| member.role);
    let id = match (group.direct, &members[..]) {
        (false, _) => id_of(import, group)?,
        (true, [(_, only)]) if records.len() == 1 => GroupId::direct(&only.user, &only.user),
        (true, [(_, first), (_, second)]) => GroupId::direct(&first.user, &second.user),
        (true, _) => {
            import.skip("direct chat without its two people", &group.id);
            return Ok(None);
        }
    };
    let existing = import.services.group(id)?;
    if existing.as_ref().is_some_and(|value| value.dissolved) {
        return Err(Fault::from(Code::Dissolved).into());
    }
    let mut log = Log::read(import.services, id)?;
    if log.last == 0 {
        log.change("creation", group.created_ms, creation(group, &members)?)?;
    }
    // Only in a new group: the period must not delete what members have written here.
    if log.last == 1 && (group.keep_ms > 0 || group.keep_messages > 0) {
        let period = SettingsChange {
            keep_ms: Some(group.keep_ms),
            keep_messages: Some(group.keep_messages),
            ..SettingsChange::default()
        };
        try_change(
            import,
            &mut log,
            "period",
            group.created_ms,
            settings(period),
        )?;
    }
    if !group.direct && log.cut_ms == 0 {
        change_settings(import, &mut log, group)?;
    }
    let keep_ms = existing.map_or(group.keep_ms, |value| value.keep_ms);
    let mut messages = Messages::new(import, &mut log, kept_since_ms(import.services, keep_ms));
    let path = format::messages_path(position);
    import.pack.read(&path, |file| {
        json::each_line(file, |message: Message| messages.add(&message))
    })?;
    let summary = messages.finish()?;
    for key in summary.pins {
        let change = SettingsChange {
            pin: log.seq(key).unwrap_or(0),
            ..SettingsChange::default()
        };
        let time_ms = log.latest_ms;
        try_change(
            import,
            &mut log,
            &format!("pin {key}"),
            time_ms,
            settings(change),
        )?;
    }
    add_members(&log, &members, summary.participants)?;
    Ok(Some(GroupReport {
        source: group.id.clone(),
        id: id.to_string(),
        name: group.name.clone(),
        added: summary.added,
        existing: summary.existing,
    }))
}

/// The id is a hash, apart from its region: that of the node which made the first import.
fn id_of(import: &Import, group: &Group) -> Result<GroupId, Fault> {
    let name = format!("{}\0{}", import.source, group.id);
    let hash = blake3::derive_key("folkmoot v1 imported group", name.as_bytes());
    let mut unique = [0; 11];
    unique.copy_from_slice(&hash[2..13]);
    let id = |region| GroupId::new(region, Slot(u16::from_be_bytes([hash[0], hash[1]])), unique);
    let port = &import.services.cluster_port;
    let placement = port.placement();
    let own = placement
        .region_id(&port.region())
        .ok_or(Code::UnknownRegion)?;
    let regions: BTreeSet<RegionId> = placement.shards().map(|shard| shard.region).collect();
    for region in regions {
        if region != own && import.services.group(id(region))?.is_some() {
            return Ok(id(region));
        }
    }
    Ok(id(own))
}

fn nick_of((member, resident): &(&Member, &Resident)) -> String {
    match member.nick.as_str() {
        "" => resident.nick.clone(),
        own => nick(own),
    }
}

/// The member with the highest role creates the group, and is its owner. That member sees everything,
/// so a group in which all have a hidden past gets no owner.
fn creation(group: &Group, members: &Members) -> Result<Append, Fault> {
    let may_own = |(member, _): &&(&Member, &Resident)| {
        group.direct || (member.role <= Role::Member && member.hidden_until_ms == 0)
    };
    let creator = members.iter().find(may_own);
    let name = text::clean_name(&group.name);
    let room = (2 * members.len() as u32).max(limits::MEMBER_CAP_DEFAULT);
    let member_cap = if group.member_cap == 0 {
        room
    } else {
        group.member_cap
    };
    let creator_nick = creator.map(nick_of).unwrap_or_default();
    let first = match members.last().filter(|_| group.direct) {
        Some((_, peer)) => commands::create_direct(peer.user),
        // An import shortens what others would refuse.
        None => commands::create_group(NewGroup {
            name: text::cut(&name, limits::NAME_MAX),
            nick: &creator_nick,
            member_cap: member_cap.min(limits::MEMBER_CAP_MAX),
            history_from_join: group.history_from_join,
            open: group.open,
        })?,
    };
    Ok(Append {
        sender: creator
            .map(|(_, resident)| resident.user.to_bytes())
            .unwrap_or_default(),
        sender_name: creator_nick,
        ..first
    })
}

fn by_import(kind: Kind, body: &impl prost::Message) -> Append {
    Append {
        kind: kind as i32,
        sender_name: "Import".to_owned(),
        body: body.encode_to_vec().into(),
        ..Append::default()
    }
}

fn settings(change: SettingsChange) -> Append {
    let body = ProfileBody {
        settings: Some(change),
        ..ProfileBody::default()
    };
    by_import(Kind::Profile, &body)
}

/// Makes a change. If the group refuses it, the report says so.
fn try_change(
    import: &Import,
    log: &mut Log,
    name: &str,
    time_ms: u64,
    append: Append,
) -> anyhow::Result<()> {
    let changed = log.change(name, time_ms, append);
    match changed
        .as_ref()
        .err()
        .and_then(|error| error.downcast_ref::<Fault>())
    {
        Some(fault)
            if matches!(
                fault.code,
                Code::Invalid | Code::TooLarge | Code::TargetNotFound
            ) =>
        {
            import.skip(&format!("setting or pin: {fault}"), &log.group.to_string());
            Ok(())
        }
        _ => changed,
    }
}

/// Each of these happens once, so a later import does not undo what admins have changed since.
fn change_settings<'a>(import: &'a Import<'a>, log: &mut Log, group: &Group) -> anyhow::Result<()> {
    let filled = |text: &str| (!text.trim().is_empty()).then(|| text.to_owned());
    let rules = &group.rules;
    let mut change = SettingsChange {
        topic: filled(text::cut(&group.topic, limits::TOPIC_MAX)),
        announcement: filled(&group.announcement),
        rules: (*rules != Rules::default()).then_some(GroupRules {
            admins_post: rules.admins_post,
            members_add: rules.members_add,
            edit_within_ms: rules.edit_within_ms,
            recall_within_ms: rules.recall_within_ms,
        }),
        ..SettingsChange::default()
    };
    if let Some(picture) = group
        .picture
        .as_ref()
        .filter(|_| !log.has_change("settings"))
    {
        change.picture = Contents::new(import, log.group).attachment(picture)?;
    }
    let time_ms = group.created_ms;
    if change != SettingsChange::default() {
        try_change(import, log, "settings", time_ms, settings(change))?;
    }
    if group.slow_ms > 0 {
        let body = SlowBody {
            interval_ms: group.slow_ms,
            ..SlowBody::default()
        };
        try_change(
            import,
            log,
            "slow mode",
            time_ms,
            by_import(Kind::Slow, &body),
        )?;
    }
    if !group.data.is_empty() {
        let body = GroupDataBody {
            data: Some(group.data.clone()),
        };
        try_change(
            import,
            log,
            "data",
            time_ms,
            by_import(Kind::Profile, &body),
        )?;
    }
    Ok(())
}

/// Adds the members. The other participants only get the note that their export needs.
fn add_members(log: &Log, members: &Members, mut others: BTreeSet<UserId>) -> anyhow::Result<()> {
    let hidden = members.iter().map(|(member, _)| member.hidden_until_ms);
    let first_seqs = log.first_seqs_after(hidden.collect());
    let mut past = Vec::new();
    for pair @ (member, resident) in members {
        others.remove(&resident.user);
        let (status, role) = match member.role {
            _ if log.has_left(resident.user)? => continue,
            Role::Owner | Role::Admin => (MemberStatus::Member, proto::Role::Admin),
            Role::Member => (MemberStatus::Member, proto::Role::Member),
            Role::ReadOnly => (MemberStatus::Member, proto::Role::ReadOnly),
            Role::Banned => (MemberStatus::Banned, proto::Role::None),
        };
        past.push(PastMember {
            user: resident.user.to_bytes(),
            nick: nick_of(pair),
            authority: Some(MemberAuthority {
                status: status as i32,
                role: role as i32,
                muted_until_ms: member.muted_until_ms,
                banned_until_ms: member.banned_until_ms,
                visible_from: first_seqs
                    .get(&member.hidden_until_ms)
                    .copied()
                    .unwrap_or(1),
                ..MemberAuthority::default()
            }),
        });
    }
    past.extend(others.difference(&log.departed).map(|user| PastMember {
        user: user.to_bytes(),
        ..PastMember::default()
    }));
    for members in past.chunks(MEMBERS) {
        log.propose(AddHistory {
            members: members.to_vec(),
            ..AddHistory::default()
        })?;
    }
    Ok(())
}
