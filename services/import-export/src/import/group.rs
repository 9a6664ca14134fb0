//! Imports one group: its creation, its settings, its messages, and finally its members, who thus
//! never see a half-imported group.

use std::collections::BTreeSet;

use folkmoot_actions::commands::{self, NewGroup};
use folkmoot_actions::team;
use folkmoot_wire::proto::{
    Append, GroupDataBody, GroupRules, Kind, SetOff, SettingsChange, SlowBody, command,
};
use folkmoot_wire::{Code, Fault, GroupId, RegionId, Slot, UserId, limits, text};

use super::access::{self, Members, Step, add_members, may_own, nick_of};
use super::content::Contents;
use super::log::{Log, by_import, settings};
use super::messages::Messages;
use super::people::MappedUser;
use super::{Import, kept_since_ms, key, twins};
use crate::format::{self, Group, Member, Message, Role, Rules};
use crate::json;
use crate::report::GroupReport;

pub(super) const DISSOLVED: &str = "group that was dissolved after its import";
pub(super) const TAKEN: &str = "group whose id another group has";
/// The reason for leaving out an encrypted conversation. Imported as a plain group, it would have
/// the name and the members of a conversation that its members trust.
const ENCRYPTED: &str = "encrypted conversation";
const NO_PAIR: &str = "direct chat without its two people";

/// Returns why an import would leave the group out, or `None` if it would not. Changes nothing.
pub(super) fn obstacle(
    import: &Import,
    position: usize,
    group: &Group,
) -> anyhow::Result<Option<&'static str>> {
    if group.encrypted {
        return Ok(Some(ENCRYPTED));
    }
    if group.direct {
        let count = import.members(position)?.len();
        return Ok((!(1..=2).contains(&count)).then_some(NO_PAIR));
    }
    let id = id_of(import, group, None)?;
    Ok(match import.services.group(id)? {
        Some(value) if value.dissolved => Some(DISSOLVED),
        Some(value) if !value.imported => Some(TAKEN),
        None if key::is_taken(import, group, id)? => Some(key::TAKEN),
        _ => None,
    })
}

/// Imports one group. Returns `None` if it is left out, and adds the reason to the report.
pub(super) fn import<'a>(
    import: &'a Import<'a>,
    position: usize,
    group: &Group,
) -> anyhow::Result<Option<GroupReport>> {
    if group.encrypted {
        import.leave_out(position, ENCRYPTED, &group.id);
        return Ok(None);
    }
    let records = import.members(position)?;
    let mut members = members_of(import, group, &records);
    let id = match (group.direct, &members[..]) {
        (false, _) => {
            let owner = members.iter().find(|pair| may_own(group, pair));
            id_of(import, group, owner.map(|(_, resident)| resident.user))?
        }
        (true, [(_, only)]) if records.len() == 1 => GroupId::direct(&only.user, &only.user),
        (true, [(_, first), (_, second)]) => GroupId::direct(&first.user, &second.user),
        (true, _) => {
            import.leave_out(position, NO_PAIR, &group.id);
            return Ok(None);
        }
    };
    let existing = import.services.group(id)?;
    if existing.as_ref().is_some_and(|value| value.dissolved) {
        return Err(Fault::from(Code::Dissolved).into());
    }
    if existing.is_none() && key::is_taken(import, group, id)? {
        import.leave_out(position, key::TAKEN, &group.id);
        return Ok(None);
    }
    let mut log = Log::read(import.services, id)?;
    if log.last == 0 {
        log.change(
            "creation",
            group.created_ms,
            creation(import, group, &members)?,
        )?;
        note_owner(import, group, &records, &members);
    }
    if let Some(value) = existing.as_ref().filter(|_| !group.direct) {
        if !value.imported {
            return Err(Fault::from(Code::Forbidden).into());
        }
        if import.revokes && !access::revoke(import, &mut log, group, value, &members)? {
            let mut report = import.report.lock();
            report.held_back.push(group.id.clone());
            report.left_out.push(position);
            return Ok(None);
        }
        let present = access::present(import, id)?;
        if (1..log.imported_ms).contains(&import.latest_ms) {
            import.note(
                group,
                "an earlier import was newer, so this one adds no members",
            );
            members.retain(|(_, resident)| present.contains_key(&resident.user));
        }
        access::note_differences(import, &log, group, &present, &members);
    }
    let claim = key::claim(import, group, id)?;
    // Set the retention period only in a new group: it must not delete what members have written
    // here.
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
    let path = format::messages_path(position);
    let moved = twins::moved(import, &log, &path)?;
    let mut messages = Messages::new(import, &mut log, kept_since_ms(import.services, keep_ms));
    import.pack.read(&path, |file| {
        json::each_line(file, |mut message: Message| {
            twins::rename(&mut message, &moved);
            messages.add(message)
        })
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
    if let Some(claim) = claim {
        key::finish(import, claim)?;
    }
    Ok(Some(GroupReport {
        source: group.id.clone(),
        id: id.to_string(),
        name: group.name.clone(),
        added: summary.added,
        existing: summary.existing,
    }))
}

fn members_of<'a>(
    import: &'a Import,
    group: &Group,
    records: &'a [Member],
) -> Vec<(&'a Member, &'a MappedUser)> {
    let members = records
        .iter()
        .filter_map(|member| Some((member, import.people.get(&member.person)?)));
    let mut members: Vec<_> = members.collect();
    members.retain(|(_, resident)| group.direct || !resident.is_former);
    members.sort_by_key(|(member, resident)| (member.role, !resident.is_admin));
    members
}

/// Returns the steps by which an import that revokes rights would close the group, or remove, ban
/// or demote its members. Changes nothing.
pub(super) fn lost_rights(
    import: &Import,
    position: usize,
    group: &Group,
) -> anyhow::Result<Vec<Step>> {
    if group.direct {
        return Ok(Vec::new());
    }
    let id = id_of(import, group, None)?;
    let value = import.services.group(id)?;
    let Some(value) = value.filter(|value| value.imported && !value.dissolved) else {
        return Ok(Vec::new());
    };
    let records = import.members(position)?;
    let log = Log::read(import.services, id)?;
    access::steps(
        import,
        &log,
        group,
        &value,
        &members_of(import, group, &records),
    )
}

/// Reports it if the owner of a new group is not the one whom the pack names.
fn note_owner(import: &Import, group: &Group, records: &[Member], members: &Members) {
    let named = records.iter().filter(|member| member.role == Role::Owner);
    let named = named.count();
    let what = match members.iter().find(|pair| may_own(group, pair)) {
        _ if group.direct => return,
        Some(pair @ (member, _)) if member.role == Role::Owner && named > 1 => {
            format!("of its {named} owners, only {} stays one", nick_of(pair))
        }
        Some((member, _)) if member.role == Role::Owner => return,
        Some(pair) => format!("its owner is a guess: {}", nick_of(pair)),
        None if members.is_empty() => "it has no members, so it is in nobody's list".to_owned(),
        None if group.guess_owner => "it has no owner".to_owned(),
        None if named == 0 => return,
        None => "it has no owner, because its owner in the pack is unknown, disabled, a guest, or \
            cannot see all messages"
            .to_owned(),
    };
    import.note(group, &what);
}

/// Returns the id of an imported group: a hash of its source and its id there, in the region that
/// the first import has chosen. `owner` matters only for a new group, which stays in their
/// jurisdiction unless the pack names a region.
fn id_of(import: &Import, group: &Group, owner: Option<UserId>) -> Result<GroupId, Fault> {
    let name = format!("{}\0{}", import.source, group.id);
    let hash = blake3::derive_key("folkmoot v1 imported group", name.as_bytes());
    let mut unique = [0; 11];
    unique.copy_from_slice(&hash[2..13]);
    let id = |region| GroupId::new(region, Slot(u16::from_be_bytes([hash[0], hash[1]])), unique);
    let port = &import.services.cluster_port;
    let placement = port.placement();
    placement.check_not_removed(&group.region)?;
    let own = match group.region.as_str() {
        "" => owner
            .map(|owner| owner.region())
            .filter(|region| placement.jurisdiction(*region).is_some())
            .or_else(|| placement.region_id(&port.region())),
        named => placement.region_id(named),
    };
    let own = own.ok_or_else(|| {
        let detail = format!("{}: there is no region {}", group.title(), group.region);
        Fault::new(Code::UnknownRegion, detail)
    })?;
    let regions: BTreeSet<RegionId> = placement.shards().map(|shard| shard.region).collect();
    for region in regions {
        if region != own && import.services.group(id(region))?.is_some() {
            return Ok(id(region));
        }
    }
    Ok(id(own))
}

/// Builds the entry that creates the group. Its sender is the first member who may own the group.
/// Without one, the group has no owner, like one that an application creates.
fn creation(import: &Import, group: &Group, members: &Members) -> Result<Append, Fault> {
    let placement = import.services.cluster_port.placement();
    let threads_apart = group.threads_apart || team::of(placement.state()).is_some();
    let creator = members
        .iter()
        .find(|pair| group.direct || may_own(group, pair));
    let name = text::clean_name(&group.name);
    let room = (2 * members.len() as u32).max(limits::MEMBER_CAP_DEFAULT);
    let member_cap = if group.member_cap == 0 {
        room
    } else {
        group.member_cap
    };
    let creator_nick = creator.map(nick_of).unwrap_or_default();
    let first = match members.last().filter(|_| group.direct) {
        Some((_, peer)) => commands::create_direct(peer.user, threads_apart),
        // An import shortens values for which other callers would be refused.
        None => commands::create_group(NewGroup {
            name: text::cut(&name, limits::NAME_MAX),
            nick: &creator_nick,
            member_cap: member_cap.min(limits::MEMBER_CAP_MAX),
            history_from_join: group.history_from_join,
            open: group.open,
            threads_apart,
            // Ignore the team's defaults, because the source says what members may do.
            in_team: false,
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

/// Makes a change. If the group refuses it, the report says so.
fn try_change(
    import: &Import,
    log: &mut Log,
    name: &str,
    time_ms: u64,
    append: Append,
) -> anyhow::Result<()> {
    let Err(error) = log.change(name, time_ms, append) else {
        return Ok(());
    };
    let refusals = [Code::Invalid, Code::TooLarge, Code::TargetNotFound];
    let fault = error.downcast_ref::<Fault>();
    let Some(fault) = fault.filter(|fault| refusals.contains(&fault.code)) else {
        return Err(error);
    };
    import.skip(&format!("setting or pin: {fault}"), &log.group.to_string());
    Ok(())
}

/// Applies the group's settings from the archive. Each change is made only once, so a later import
/// does not undo what admins have changed since.
fn change_settings<'a>(import: &'a Import<'a>, log: &mut Log, group: &Group) -> anyhow::Result<()> {
    let filled = |text: &str| (!text.trim().is_empty()).then(|| text.to_owned());
    let rules = &group.rules;
    let mut change = SettingsChange {
        topic: filled(text::cut(&group.topic, limits::TOPIC_MAX)),
        announcement: filled(&group.announcement),
        members_pin: group.members_pin.then_some(true),
        watchable: group.watchable.then_some(true),
        members_send_values: group.members_send_values.then_some(true),
        callers: (group.callers != 0).then_some(group.callers),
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
        .filter(|_| log.seq_of_change("settings").is_none())
    {
        change.picture = Contents::new(import, log.group).attachment(picture)?;
    }
    // `SetOff` leaves no entry that would show it was done, so propose it only until the entry for
    // the settings exists.
    if !group.off.is_empty() && log.seq_of_change("settings").is_none() {
        let op = command::Op::SetOff(SetOff {
            off: group.off.clone(),
        });
        import.services.propose(log.group, &op)?;
    }
    let mut apply = |name, append| try_change(import, log, name, group.created_ms, append);
    if change != SettingsChange::default() {
        apply("settings", settings(change))?;
    }
    if group.slow_ms > 0 {
        let body = SlowBody {
            interval_ms: group.slow_ms,
            ..SlowBody::default()
        };
        apply("slow mode", by_import(Kind::Slow, &body))?;
    }
    if !group.data.is_empty() {
        let body = GroupDataBody {
            data: Some(group.data.clone()),
        };
        apply("data", by_import(Kind::Profile, &body))?;
    }
    Ok(())
}
