//! What a sweep does in one group: it recalls the entries of a user, and takes an erased user out of
//! the rows. The leader finds the entries, and apply checks the author of each.
//!
//! A sweep recalls one user's messages in all their groups, or erases that user.

use std::collections::BTreeSet;

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::limits::erasure::RECALLS;
use folkmoot_wire::proto::{
    ContactValue, EntryHeader, ForgetUser, ForgottenValue, GroupKind, GroupValue, Kind, MemberSelf,
    MemberStatus, MemberValue, OwnValue, RecallAll, Role, RoleBody, Swept, outcome,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, GroupId, UserId, version};
use prost::Message;

use super::{
    applicants, contacts, content_types, cut, expired_marks, holds, members, packets, reactions,
    roles, scheduled, timers,
};
use crate::answer::{Answer, ApplyError, Checked, answer, invalid, refuse};
use crate::state::group::Group;
use crate::state::order::Age;
use crate::state::request::Request;

/// Whether a sweep of `user` recalls this entry. `forgets` means that the user is being erased: the
/// sweep then recalls every entry that may contain their name, and not only messages. Fields that a
/// recall changes are ignored, because replicas change them at different times.
#[must_use]
pub fn is_swept(header: &EntryHeader, user: &[u8], forgets: bool) -> bool {
    let (is_sender, is_subject) = (header.sender == user, header.subject == user);
    match header.kind() {
        // What a webhook has posted is no personal data of its creator.
        Kind::Message | Kind::Action | Kind::Notice | Kind::Edit => {
            is_sender || (!forgets && header.author() == user)
        }
        Kind::Join | Kind::Rename => forgets && (is_sender || is_subject),
        // When an application creates a group, the entry has the first owner's nick.
        Kind::Create => forgets && (is_sender || (is_subject && header.sender.is_empty())),
        // A rekey contains no name, and the other members need it for their keys.
        Kind::Rekey => false,
        _ => forgets && is_sender,
    }
}

/// Recalls entries of a user, also in a dissolved group. The messages that an erasure keeps only lose
/// their nicks.
pub(crate) fn recall_all(group: &mut Group, recall: RecallAll) -> Answer {
    if recall.seqs.len() > RECALLS {
        return refuse(Code::TooLarge, format!("at most {RECALLS} entries at once"));
    }
    let value = group.shared_value()?.ok_or(Code::NotFound)?;
    let forgets = recall.forgets;
    if forgets {
        UserId::from_slice(&recall.user).map_err(invalid)?;
        holds::require_known_holds(group, recall.meta_version)?;
    }
    group.require_headers(recall.hold_check.as_ref(), &recall.seqs)?;
    let (mut messages, mut names, mut waiting) = (Vec::new(), Vec::new(), Vec::new());
    // Messages are kept for the other members, and a user's saved messages have none.
    let is_for_one = value.member_cap == 1 && value.member_count <= 1;
    let is_own_chat =
        UserId::from_slice(&recall.user).is_ok_and(|user| group.id().is_direct_of(&user, &user));
    let may_keep = !is_for_one && !is_own_chat;
    let mut kept = Vec::new();
    for (seq, is_message, is_kept) in targets(group, &recall)? {
        let responses = reactions::of_message(group, seq)?;
        // Until a red packet ends, it has a task with the `sub` of its sender, even if it is empty.
        if packets::has_money(&responses) || (forgets && cut::has_open_packet(&responses)) {
            waiting.push(seq);
        } else if is_message && is_kept && may_keep {
            kept.push(seq);
        } else if is_message && !responses.closed {
            messages.push(seq);
        } else if forgets {
            names.push(seq);
        }
    }
    let now = recall.seqs.iter().filter(|seq| !waiting.contains(*seq));
    let now: Vec<u64> = now.copied().collect();
    holds::require_copies(group, recall.hold_check.as_ref(), &now)?;
    // Before version 17, the request for the user's items is ignored. From then on, it is carried
    // out.
    if let Some(times) = recall.items
        && group.supports(version::APPLY_17)
    {
        let user = UserId::from_slice(&recall.user).map_err(invalid)?;
        let held = holds::HeldItems::of(group, recall.hold_check.as_ref())?;
        content_types::sweep(group, user, &(times.since_ms..=times.until_ms), &held)?;
    }
    if !messages.is_empty() || !names.is_empty() || !kept.is_empty() {
        let limits = recall.hold_check.as_ref().and_then(|check| check.limits);
        expired_marks::before_sweep(group, limits)?;
    }
    for (seqs, only_forgets) in [(&messages, false), (&names, true)] {
        for seq in seqs {
            let fields = EntryHeader {
                forgets,
                only_forgets,
                ..EntryHeader::default()
            };
            timers::recall_with(group, *seq, fields)?;
        }
    }
    if !kept.is_empty() {
        let header = EntryHeader {
            kind: Kind::Recall as i32,
            only_forgets: true,
            anonymizes: kept,
            ..EntryHeader::default()
        };
        group.commit_system(header, Bytes::new())?;
    }
    swept(Swept {
        recalled: messages.len() as u32,
        waiting,
        ..Swept::default()
    })
}

/// Returns the entries to recall, each as `(seq, is_message, is_kept)`. An edit yields the seq of
/// its message. `is_kept` is true for a message or edit from before `recall.keeps_before_ms`.
fn targets(group: &Group, recall: &RecallAll) -> Result<BTreeSet<(u64, bool, bool)>, ApplyError> {
    let mut targets = BTreeSet::new();
    for seq in &recall.seqs {
        let header = group.header(*seq)?;
        let own = header.filter(|header| is_swept(header, &recall.user, recall.forgets));
        let Some(header) = own else {
            continue;
        };
        let is_kept = header.time_ms() < recall.keeps_before_ms;
        targets.insert(match header.kind() {
            Kind::Edit => (header.target, true, is_kept),
            Kind::Message | Kind::Action | Kind::Notice => (*seq, true, is_kept),
            _ => (*seq, false, false),
        });
    }
    Ok(targets)
}

/// Refuses an entry by an erased user, or one that would bring them back. Messages skip this extra
/// read, because an erased user is either no member or read-only.
pub(crate) fn check_append(group: &mut Group, request: &Request) -> Checked<()> {
    match (request.kind, request.subject) {
        (Kind::Message | Kind::Action, _) => return Ok(()),
        // Check the subject only if the sender is a member, so that outsiders learn nothing about
        // the group.
        (Kind::Join | Kind::Role, Some(subject)) if group.sender(request)?.is_member() => {
            group.refuse_forgotten(subject)?;
        }
        _ => {}
    }
    group.refuse_forgotten(request.sender)
}

/// Removes an erased user from the group's rows. The group accepts nothing from that user
/// afterwards, so one pass through its log finds everything.
pub(crate) fn forget_user(group: &mut Group, forget: ForgetUser) -> Answer {
    let user = UserId::from_slice(&forget.user).map_err(invalid)?;
    holds::require_known_holds(group, forget.meta_version)?;
    let Some(mut value) = group.value()? else {
        return swept(Swept::default());
    };
    if forget.if_present && !is_present(group, user)? {
        return swept(Swept::default());
    }
    if content_types::is_personal(group, user, &value)? {
        cut::require_not_moving(group)?;
        let held = holds::HeldItems::of(group, forget.hold_check.as_ref())?;
        content_types::empty_personal(group, &mut value, &held)?;
    }
    if group.id().self_user().is_some_and(|other| other != user) {
        forget_contact(group, user, &forget.notices_in)?;
    } else if value.kind() != GroupKind::Group {
        end_conversation(group, user, value)?;
    } else if !leave(group, user, value, forget.heir.as_deref())? {
        return swept(Swept {
            needs_heir: true,
            ..Swept::default()
        });
    }
    let member = group.member(user)?;
    if !member.own.nick.is_empty() {
        let hlc = Hlc::from_u64(member.own.hlc).next().as_u64();
        // Keep the stored `authority` unchanged, even if it has a ban that has expired.
        let blank = MemberValue {
            self_: Some(MemberSelf {
                hlc,
                ..MemberSelf::default()
            }),
            ..group.row_or_default(RowKey::Member(user))?
        };
        group.put(RowKey::Member(user), blank)?;
    }
    scheduled::cancel_all(group, user)?;
    group.put(RowKey::Forgotten(user), ForgottenValue {})?;
    swept(Swept::default())
}

/// Whether the user has a member row, a row of scheduled messages or a request to join here.
fn is_present(group: &mut Group, user: UserId) -> Result<bool, ApplyError> {
    Ok(group.raw_row(RowKey::Member(user))?.is_some()
        || group.raw_row(RowKey::Scheduled(user))?.is_some()
        || applicants::has_asked(group, user)?)
}

/// Clears what this self group stores about another user: the contact, including the name that the
/// group's owner gave them, and the private notices that they sent in the groups `notices_in`.
fn forget_contact(group: &mut Group, user: UserId, notices_in: &[Bytes]) -> Result<(), ApplyError> {
    if let Some(ContactValue { changed, .. }) = group.row(RowKey::Contact(user))? {
        let blank = ContactValue {
            changed,
            ..ContactValue::default()
        };
        contacts::put(group, user, blank)?;
    }
    for about in notices_in
        .iter()
        .filter_map(|id| GroupId::from_slice(id).ok())
    {
        if let Some(mut own) = group.row::<OwnValue>(RowKey::Own(about))? {
            own.notices
                .retain(|notice| notice.sender != user.to_bytes());
            own.changed = group.timestamp_after(own.changed);
            group.put(RowKey::Own(about), own)?;
        }
    }
    Ok(())
}

/// Makes the members of an erased user's direct group or self group read-only, because nobody can
/// leave such a group. The other member keeps their own messages, and cannot write to somebody who
/// will never read it.
fn end_conversation(group: &mut Group, user: UserId, value: GroupValue) -> Result<(), ApplyError> {
    if !group.member(user)?.is_member() || group.has_forgotten(user)? {
        return Ok(());
    }
    let age = group.next_age(&value)?;
    for key in group.row_keys(&[RowKind::Member as u8], 2)? {
        if let RowKey::Member(id) = key {
            let member = group.member(id)?;
            roles::put_role(group, id, member, Role::ReadOnly, age)?;
        }
    }
    group.put_value(age, value)
}

/// Ends a user's membership or request to join, and passes on a group that they own. Returns false,
/// and changes nothing, if the user owns the group and `heir` is no valid successor.
fn leave(
    group: &mut Group,
    user: UserId,
    mut value: GroupValue,
    heir: Option<&[u8]>,
) -> Result<bool, ApplyError> {
    let member = group.member(user)?;
    if !member.is_member() {
        if applicants::has_asked(group, user)? {
            let age = group.next_age(&value)?;
            applicants::end_request(group, user, age, &mut value)?;
            group.put_value(age, value)?;
        }
        return Ok(true);
    }
    if member.rank() == Role::Owner as i32
        && !value.dissolved
        && !transfer_ownership(group, user, value, heir)?
    {
        return Ok(false);
    }
    let value = group.value()?.unwrap_or_default();
    let age = if value.dissolved {
        group.next_age(&value)?
    } else {
        let header = EntryHeader {
            sender: user.to_bytes(),
            ..about(Kind::Leave, user)
        };
        Age::of(&group.commit_system(header, Bytes::new())?)
    };
    // Write this row first, so that the departure does not start the erasure again.
    group.put(RowKey::Forgotten(user), ForgottenValue {})?;
    members::depart(group, user, &member, age, MemberStatus::Left)?;
    super::pairs::update(group)?;
    Ok(true)
}

/// Makes `heir` the group's owner, or dissolves the group if it has no other member. An empty
/// `heir` leaves the group without an owner. Returns false, and changes nothing, if an heir is
/// needed and `heir` is `None`, is the owner, or lacks the rights of `Role::Member`.
fn transfer_ownership(
    group: &mut Group,
    owner: UserId,
    mut value: GroupValue,
    heir: Option<&[u8]>,
) -> Result<bool, ApplyError> {
    value.owner = Bytes::new();
    let age = match heir.map(UserId::from_slice) {
        _ if value.member_count <= 1 => {
            value.dissolved = true;
            let header = EntryHeader {
                kind: Kind::Dissolve as i32,
                ..EntryHeader::default()
            };
            Age::of(&group.commit_system(header, Bytes::new())?)
        }
        None => return Ok(false),
        Some(Err(_)) => group.next_age(&value)?,
        Some(Ok(heir)) => {
            let member = group.member(heir)?;
            if heir == owner || member.rank() < Role::Member as i32 {
                return Ok(false);
            }
            let body = RoleBody {
                role: Role::Owner as u32,
            }
            .encode_to_vec();
            let age = Age::of(&group.commit_system(about(Kind::Role, heir), body.into())?);
            roles::put_role(group, heir, member, Role::Owner, age)?;
            value.owner = heir.to_bytes();
            age
        }
    };
    group.put_value(age, value)?;
    Ok(true)
}

/// Builds the header of an entry of this kind about the user `subject`.
fn about(kind: Kind, subject: UserId) -> EntryHeader {
    EntryHeader {
        kind: kind as i32,
        subject: subject.to_bytes(),
        ..EntryHeader::default()
    }
}

pub(super) fn swept(swept: Swept) -> Answer {
    answer(outcome::Result::Swept(swept))
}

#[cfg(test)]
mod tests;
