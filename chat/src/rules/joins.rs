//! Users join a group, or members add them.
//!
//! A join into a large group changes rows but makes no entry, so that members do not receive every
//! single join of a large crowd.

use folkmoot_wire::proto::{
    CursorValue, GroupKind, GroupValue, JoinBody, MemberAuthority, MemberSelf, MemberStatus,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, limits, version};

use super::{applicants, encrypted, group_list, invites, posting};
use crate::answer::{Answer, ApplyError, Checked, done, refuse};
use crate::state::group::Group;
use crate::state::order::{Age, Stamp};
use crate::state::permissions::MemberState;
use crate::state::request::Request;
use crate::state::sequence::{committed, cursor_at};

/// Where a new member begins in the log.
struct Start {
    /// The version (`Age`) for the rows that the join writes.
    age: Age,
    /// The first entry that the member sees if the group hides its earlier history.
    first_seq: u64,
    /// The new read cursor, if the join moves it.
    cursor: Option<CursorValue>,
}

/// Adds a member. A join of a current member changes nothing and appends no entry.
pub(crate) fn join(group: &mut Group, request: &Request) -> Answer {
    let body: JoinBody = request.body()?;
    check_nick(group, &body.nick)?;
    let value = check_allowed(group, request)?;
    let before = group.member(request.subject())?;
    match before.status() {
        MemberStatus::Member => return done(),
        MemberStatus::Banned => return Err(Code::Banned.into()),
        MemberStatus::None | MemberStatus::Left => {}
    }
    super::freeze::check_entry(&value, request)?;
    if value.member_count >= value.member_cap {
        return refuse(Code::GroupFull, format!("{} members", value.member_cap));
    }
    match value.member_cap > limits::LARGE_GROUP {
        true => join_without_entry(group, request, value, &before, body.nick),
        false => join_with_entry(group, request, value, &before, body.nick),
    }
}

fn join_with_entry(
    group: &mut Group,
    request: &Request,
    value: GroupValue,
    before: &MemberState,
    nick: String,
) -> Answer {
    let sender_nick = match request.subject() == request.sender {
        true => nick.clone(),
        false => group.sender(request)?.own.nick,
    };
    let header = group.commit(request, &sender_nick)?;
    // Messages from before the join do not count as unread. Before version 17, that was true only
    // of hidden history.
    let moves_cursor = value.history_from_join || group.supports(version::APPLY_17);
    let start = Start {
        age: Age::of(&header),
        first_seq: header.seq,
        cursor: moves_cursor.then(|| cursor_at(&header)),
    };
    let own = Stamp::of(&header).first_settings(&before.own, nick);
    admit(group, request, value, before, own, start)?;
    committed(&header)
}

fn join_without_entry(
    group: &mut Group,
    request: &Request,
    value: GroupValue,
    before: &MemberState,
    nick: String,
) -> Answer {
    let head = group.head()?.unwrap_or_default();
    let start = Start {
        age: group.next_age(&value)?,
        first_seq: head.seq + 1,
        // Messages from before the join do not count as unread.
        cursor: Some(CursorValue {
            seq: head.seq,
            count: head.count,
            at_all: head.at_all,
            hidden: 0,
        }),
    };
    let own = group.next_stamp()?.first_settings(&before.own, nick);
    admit(group, request, value, before, own, start)?;
    done()
}

/// Makes the subject a member.
fn admit(
    group: &mut Group,
    request: &Request,
    mut value: GroupValue,
    before: &MemberState,
    own: MemberSelf,
    start: Start,
) -> Result<(), ApplyError> {
    let user = request.subject();
    let first_seq = match value.history_from_join {
        true => start.first_seq,
        false => 1,
    };
    let authority = MemberAuthority {
        status: MemberStatus::Member as i32,
        role: before.role_on_joining() as i32,
        visible_from: encrypted::admit(group, user, first_seq, |group| {
            invites::inviter(group, request)
        })?,
        cursor_base: start
            .cursor
            .map_or(before.authority.cursor_base, |cursor| cursor.seq),
        only_added: request.only_adds(user) && !applicants::has_asked(group, user)?,
        banned_as_member: false,
        added_by_team: added_by_team(group, request.writer.is_team),
        removed_by_team: false,
        // `pairs::update` blocks the member again if the block still applies.
        blocked_until_ms: 0,
        // A mute and the time of the last message outlast a departure.
        ..before.authority
    };
    group.put_member(user, start.age.mark(authority), own)?;
    if let Some(cursor) = start.cursor {
        group.put(RowKey::Cursor(user), cursor)?;
    }
    invites::count_join(group, request, &value)?;
    applicants::end_request(group, user, start.age, &mut value)?;
    value.member_count += 1;
    group.put_value(start.age, value)?;
    group_list::add(group, user, start.age, None)
}

/// The field `added_by_team` of a new member's row. Before version 18, the row does not say who has
/// added the member. From then on, it does, except in a direct chat, which no team can manage.
pub(super) fn added_by_team(group: &Group, is_team: bool) -> Option<bool> {
    (group.supports(version::APPLY_18) && !group.id().is_direct()).then_some(is_team)
}

/// Checks that a join is allowed, and returns the group's row. Every user may join an open group,
/// and invited users a closed one. Admins may also add other users, and so may all members if the
/// group's rules say so.
fn check_allowed(group: &mut Group, request: &Request) -> Checked<GroupValue> {
    let value = group.value()?.ok_or(Code::NotFound)?;
    let sender = group.sender(request)?;
    let is_invited = invites::is_invited(group, request)?;
    let is_outsider = sender.status() == MemberStatus::None && !value.open;
    if value.kind() != GroupKind::Group || (is_outsider && !is_invited) {
        // For an outsider without an invitation, a closed group does not exist.
        return Err(Code::NotFound.into());
    }
    if value.dissolved {
        return Err(Code::Dissolved.into());
    }
    if request.subject() == request.sender {
        return match value.open || is_invited || sender.is_member() {
            true => Ok(value),
            false => Err(Code::Forbidden.into()),
        };
    }
    if posting::may_add(&value, sender.rank()) {
        // A third member would lift the block.
        sender.require_unblocked(group.now()?)?;
        Ok(value)
    } else if sender.is_member() {
        Err(Code::Forbidden.into())
    } else {
        Err(Code::NotFound.into())
    }
}

/// Checks the first nick of a member, which may be empty.
pub(super) fn check_nick(group: &Group, nick: &str) -> Checked<()> {
    let unit = group.text_unit();
    if unit.length(nick) > limits::NICK_MAX {
        let detail = format!("a nick can have at most {} {unit}", limits::NICK_MAX);
        return refuse(Code::TooLarge, detail);
    }
    Ok(())
}

#[cfg(test)]
mod tests;
