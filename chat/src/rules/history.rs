//! Imports history from elsewhere. Only a node proposes an import, for an operator, so the senders
//! need no rights, and need not be members any longer.

use folkmoot_wire::id::Class;
use folkmoot_wire::proto::{
    AddHistory, CursorValue, GroupValue, Kind, MemberAuthority, MemberStatus, PastEntry,
    PastMember, PastResponse, Reaction, RetentionLimits, Role,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, UserId, limits, version};

use super::{
    create, encrypted, expired_marks, group_list, joins, late_imports, polls, reactions, settings,
    slow,
};
use crate::answer::{Answer, ApplyError, Checked, done, invalid, refuse};
use crate::state::group::Group;
use crate::state::order::Age;
use crate::state::request::{Request, Source, Writer};

/// An imported entry whose form has been validated.
pub(super) struct ImportedEntry {
    pub(super) request: Request,
    /// The entry's original time, in milliseconds since 1970.
    pub(super) said_ms: u64,
    is_poll_closed: bool,
}

/// Applies one batch of an import: either messages, reactions, votes and members, or a single entry
/// that creates or changes the group.
pub(crate) fn add(group: &mut Group, history: AddHistory) -> Answer {
    require_plain_conversation(group)?;
    let count = history.entries.len() + history.responses.len() + history.members.len();
    if count > limits::BATCH_COMMANDS {
        return refuse(Code::TooLarge, "this part of an import is too large");
    }
    if !history.entries.is_empty() && history.after != group.last_seq()? {
        return refuse(Code::Conflict, "the group has other entries by now");
    }
    let entries = history.entries.into_iter().map(|entry| check(group, entry));
    let entries = entries.collect::<Checked<Vec<ImportedEntry>>>()?;
    for past in &entries {
        group.refuse_forgotten(past.request.sender)?;
    }
    if let [first] = &entries[..]
        && !is_message(first.request.kind)
    {
        return change_group(group, first, history.limits);
    }
    if !entries.iter().all(|past| is_message(past.request.kind)) {
        return refuse(Code::Invalid, "a change of the group must come alone");
    }
    let mut value = require_importable(group)?;
    for member in &history.members {
        UserId::from_slice(&member.user).map_err(invalid)?;
        joins::check_nick(group, &member.nick)?;
    }
    append_all(group, &mut value, &entries, history.limits)?;
    for response in history.responses {
        respond(group, response)?;
    }
    for member in history.members {
        admit(group, &mut value, member)?;
    }
    super::pairs::update(group)?;
    done()
}

/// Refuses an import into a record (a log without members), a self group or an encrypted
/// conversation.
pub(super) fn require_plain_conversation(group: &Group) -> Checked<()> {
    if group.id().is_record() || group.id().class() == Class::SelfGroup {
        return Err(Code::NotFound.into());
    }
    encrypted::refuse_feature(group, "imports")?;
    Ok(())
}

/// Appends old messages. If it refuses them, it has written nothing.
pub(super) fn append_all(
    group: &mut Group,
    value: &mut GroupValue,
    entries: &[ImportedEntry],
    limits: Option<RetentionLimits>,
) -> Checked<()> {
    if !entries.is_empty() {
        expired_marks::before_import(group, value, limits)?;
    }
    for past in entries {
        append(group, past)?;
    }
    Ok(count_messages(group, value, entries)?)
}

fn is_message(kind: Kind) -> bool {
    matches!(
        kind,
        Kind::Message | Kind::Action | Kind::Notice | Kind::Edit
    )
}

pub(super) fn check(group: &Group, entry: PastEntry) -> Checked<ImportedEntry> {
    let Some(mut append) = entry.append.filter(|_| entry.said_ms > 0) else {
        return refuse(Code::Invalid, "an entry or its time is missing");
    };
    let poll = polls::take_rules(group, &mut append)?;
    let source = Source::Application {
        earlier: None,
        writer: Writer::default(),
    };
    let mut request = Request::check(append, poll, &source)?;
    // `AddHistory.after` or a `SourceId` row makes retries harmless, so these entries need no dedup
    // records.
    request.client_msg_id = None;
    Ok(ImportedEntry {
        request,
        said_ms: entry.said_ms,
        is_poll_closed: entry.poll_closed,
    })
}

/// Returns the group's row, unless the group is missing or dissolved.
pub(super) fn require_undissolved(group: &mut Group) -> Checked<GroupValue> {
    let value = group.value()?.ok_or(Code::NotFound)?;
    if value.dissolved {
        return Err(Code::Dissolved.into());
    }
    Ok(value)
}

/// Returns the group's row if the group may receive an import. The id of an imported group is no
/// secret, and a user who has created a group with that id in another way must not receive the
/// history.
fn require_importable(group: &mut Group) -> Checked<GroupValue> {
    let value = require_undissolved(group)?;
    if !value.imported && group.id().class() != Class::Direct {
        return refuse(Code::Forbidden, "no import has created this group");
    }
    Ok(value)
}

/// Applies an imported entry that creates the group, or changes its profile or its slow mode.
fn change_group(
    group: &mut Group,
    past: &ImportedEntry,
    limits: Option<RetentionLimits>,
) -> Answer {
    group.said_ms = Some(past.said_ms);
    let request = &past.request;
    if request.kind == Kind::Create {
        let outcome = create::create(group, request)?;
        let mut value = group.value()?.unwrap_or_default();
        value.imported = true;
        value.expired = (value.expired).or(expired_marks::of_new_import(group, limits));
        group.put(RowKey::Group, value)?;
        return Ok(outcome);
    }
    require_importable(group)?;
    match request.kind {
        Kind::Profile => {
            let outcome = settings::change(group, request)?;
            super::pairs::update(group)?;
            Ok(outcome)
        }
        Kind::Slow => slow::set(group, request),
        _ => refuse(Code::Invalid, "an import cannot add entries of this kind"),
    }
}

fn append(group: &mut Group, past: &ImportedEntry) -> Result<(), ApplyError> {
    group.said_ms = Some(past.said_ms);
    let header = group.commit(&past.request, "")?;
    let seq = header.seq;
    late_imports::note(group, &header)?;
    polls::open(group, &past.request, seq)?;
    if past.is_poll_closed {
        let mut all = reactions::of_message(group, seq)?;
        if let Some(poll) = &mut all.poll {
            poll.closed = true;
            reactions::put_of_message(group, seq, all)?;
        }
    }
    Ok(())
}

/// Adds to the group's count of imported messages. The log's running count omits them, because they
/// are never unread.
fn count_messages(
    group: &mut Group,
    value: &mut GroupValue,
    entries: &[ImportedEntry],
) -> Result<(), ApplyError> {
    let counts = |past: &&ImportedEntry| matches!(past.request.kind, Kind::Message | Kind::Action);
    let added = entries.iter().filter(counts).count() as u64;
    // Before version 16, imported messages are not counted. From then on, the group counts them.
    if added == 0 || !group.supports(version::APPLY_16) {
        return Ok(());
    }
    let age = group.next_age(value)?;
    value.imported_messages += added;
    (value.seq, value.quiet) = (age.seq, age.quiet);
    group.put_value(age, value.clone())
}

/// Returns the timestamp of the message `seq`, or `None` if that entry accepts no reactions. A
/// message of an earlier import may be archived by now.
fn hlc_of_message(group: &mut Group, seq: u64) -> Result<Option<u64>, ApplyError> {
    // Before version 17, archived parts are not searched. From then on, they are.
    let message = if group.supports(version::APPLY_17)
        && let Some(part) = group.part_with(seq)?
    {
        part.position(seq).filter(|_| part.is_imported_message(seq))
    } else {
        let header = group.header(seq)?;
        header.filter(|header| matches!(header.kind(), Kind::Message | Kind::Action))
    };
    Ok(message.map(|message| message.hlc))
}

/// Adds the reactions and the vote of a user. Leaves out what exceeds the limits.
fn respond(group: &mut Group, mut response: PastResponse) -> Result<(), ApplyError> {
    let seq = response.seq;
    let (Ok(user), Some(hlc)) = (
        UserId::from_slice(&response.user),
        hlc_of_message(group, seq)?,
    ) else {
        return Ok(());
    };
    let mut all = reactions::of_message(group, seq)?;
    if all.closed {
        return Ok(());
    }
    let mut own = reactions::of_member(group, seq, user)?;
    let before = own.clone();
    for emoji in response.emoji {
        let present = own.reactions.iter().filter(|known| !known.removed).count();
        if (1..=limits::EMOJI_MAX).contains(&emoji.len())
            && present < limits::REACTIONS_OF_MEMBER
            && own.reactions.iter().all(|known| known.emoji != emoji)
            && reactions::count(&mut all, &emoji, 1)
        {
            own.reactions.push(Reaction {
                emoji,
                hlc,
                removed: false,
            });
        }
    }
    response.choices.sort_unstable();
    response.choices.dedup();
    if let Some(poll) = &mut all.poll
        && let Some(last) = response.choices.last()
        && (*last as usize) < poll.votes.len()
        && (response.choices.len() == 1 || poll.rules.is_some_and(|rules| rules.several))
        && own.voted_hlc == 0
    {
        polls::count(poll, &response.choices, 1);
        (own.choices, own.voted_hlc) = (response.choices, hlc);
    }
    if own == before {
        return Ok(());
    }
    reactions::put_of_member(group, seq, user, own)?;
    reactions::put_of_message(group, seq, all)
}

/// Imports a member, a banned user or a former member. Appends no entry, so that the log still ends
/// in the past and a later import can continue it.
pub(super) fn admit(group: &mut Group, value: &mut GroupValue, member: PastMember) -> Checked<()> {
    let user = UserId::from_slice(&member.user).map_err(invalid)?;
    let before = group.member(user)?;
    if before.is_member() {
        return Ok(skip_history(group, user)?);
    }
    if before.status() != MemberStatus::None
        || group.id().class() == Class::Direct
        || group.has_forgotten(user)?
    {
        return Ok(());
    }
    let wanted = member.authority.unwrap_or_default();
    let status = wanted.status();
    let age = group.next_age(value)?;
    if status == MemberStatus::Member {
        value.member_count += 1;
        value.member_cap = value.member_cap.max(value.member_count);
    }
    group.put_value(age, value.clone())?;
    (value.seq, value.quiet) = (age.seq, age.quiet);
    if matches!(status, MemberStatus::Member | MemberStatus::Banned) {
        put_member(group, user, age, wanted, member.nick)?;
    }
    if status != MemberStatus::Member {
        return Ok(group_list::remove(group, user, age)?);
    }
    skip_history(group, user)?;
    Ok(group_list::add(group, user, age, None)?)
}

fn put_member(
    group: &mut Group,
    user: UserId,
    age: Age,
    wanted: MemberAuthority,
    nick: String,
) -> Result<(), ApplyError> {
    let role = match (wanted.status(), wanted.role()) {
        (MemberStatus::Banned, _) => Role::None,
        // The entry that created the group has already named its only owner.
        (_, Role::Owner | Role::Admin) => Role::Admin,
        (_, Role::ReadOnly) => Role::ReadOnly,
        (_, Role::None | Role::Member) => Role::Member,
    };
    let authority = MemberAuthority {
        status: wanted.status,
        role: role as i32,
        muted_until_ms: wanted.muted_until_ms,
        banned_until_ms: wanted.banned_until_ms,
        visible_from: wanted.visible_from.clamp(1, age.seq + 1),
        cursor_base: age.seq,
        added_by_team: super::joins::added_by_team(group, false),
        ..MemberAuthority::default()
    };
    let before = group.member(user)?.own;
    let own = group.next_stamp()?.first_settings(&before, nick);
    group.put_member(user, age.mark(authority), own)
}

/// Moves a member's read cursor to the end of the log, unless the member has unread messages.
pub(super) fn skip_history(group: &mut Group, user: UserId) -> Result<(), ApplyError> {
    let head = group.head()?.unwrap_or_default();
    let held: Option<CursorValue> = group.row(RowKey::Cursor(user))?;
    let is_new = group.member(user)?.authority.cursor_base == head.seq && held.is_none();
    let mut cursor = held.unwrap_or_default();
    if cursor.seq < head.seq && (is_new || cursor.count == head.count) {
        (cursor.seq, cursor.count, cursor.at_all) = (head.seq, head.count, head.at_all);
        group.put(RowKey::Cursor(user), cursor)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests;
