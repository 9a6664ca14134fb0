//! Messages, and commands that change messages.

use folkmoot_wire::proto::{EntryHeader, MemberAuthority, Role};
use folkmoot_wire::{Code, version};

use super::{
    calls, encrypted, features, holds, packets, polls, posting, reactions, settings, slow,
    streamed, threads,
};
use crate::answer::{Answer, ApplyError, refuse};
use crate::state::group::Group;
use crate::state::permissions::Actor;
use crate::state::request::Request;
use crate::state::sequence::committed;

/// Appends a message or an action, with its poll, red packet or call.
pub(crate) fn post(group: &mut Group, request: &Request) -> Answer {
    let actor = group.require_poster(request)?;
    group.take_headers_of(&request.append)?;
    posting::check_post(group, request, &actor)?;
    if request.append.mentions_all && !actor.sender.is_admin() {
        return refuse(Code::Forbidden, "only admins can mention all members");
    }
    features::check_entry(&actor.group, request)?;
    calls::check_start(group, request, &actor)?;
    encrypted::check_message(group, request)?;
    slow::check_interval(request, &actor)?;
    let header = threads::commit_message(group, request, &actor.group, actor.nick())?;
    threads::note_mentions(group, &header)?;
    calls::end_pause(group, request, &actor.group, &header)?;
    update_sender(group, request, actor, &header)?;
    polls::open(group, request, header.seq)?;
    packets::add(group, request, header.seq)?;
    calls::start(group, request, &header)?;
    streamed::await_writer(group, header.seq, &header);
    committed(&header)
}

/// Updates the row of a member who posted, if needed: clears `only_added`, because the member now
/// takes part, and stores the time of the message for slow mode.
fn update_sender(
    group: &mut Group,
    request: &Request,
    actor: Actor,
    header: &EntryHeader,
) -> Result<(), ApplyError> {
    let posted_ms = slow::posted_ms(request, &actor);
    let before = actor.sender.authority;
    if posted_ms.is_none() && !before.only_added {
        return Ok(());
    }
    let authority = MemberAuthority {
        seq: header.seq,
        quiet: 0,
        posted_ms: posted_ms.unwrap_or(before.posted_ms),
        changed_seq: match before.changed_seq {
            0 => before.seq,
            changed => changed,
        },
        only_added: false,
        ..before
    };
    group.put_member(request.sender, authority, actor.sender.own.clone())
}

/// Appends a notice. Notices speak for the group, so only admins and bridges can send them.
pub(crate) fn notice(group: &mut Group, request: &Request) -> Answer {
    let actor = group.require_role(request, Role::Admin)?;
    encrypted::refuse_feature(group, "notices")?;
    actor.sender.require_unmuted(group.next_hlc()?)?;
    features::check_entry(&actor.group, request)?;
    committed(&group.commit(request, actor.nick())?)
}

/// Replaces the content of the sender's own message or action.
pub(crate) fn edit(group: &mut Group, request: &Request) -> Answer {
    let actor = group.require_poster(request)?;
    group.take_headers_of(&request.append)?;
    let message = group.target(request.sender, request.append.target)?;
    let mut responses = reactions::of_message(group, request.append.target)?;
    if responses.closed {
        return refuse(Code::TargetNotFound, "the message was recalled");
    }
    if responses.poll.is_some() {
        // After an edit, the existing votes would apply to a text that the voters have not read.
        return refuse(Code::Forbidden, "nobody can edit a message with a poll");
    }
    if responses.packet.is_some() {
        return refuse(Code::Forbidden, "nobody can edit a red packet");
    }
    if responses.call.is_some() {
        return refuse(Code::Forbidden, "nobody can edit a call");
    }
    if message.sender != request.append.sender {
        return refuse(Code::Forbidden, "you can only edit your own messages");
    }
    let ends_stream = streamed::check_ordinary_edit(group, &message, &responses)?;
    posting::check_deadline(request, &actor, &message)?;
    features::check_entry(&actor.group, request)?;
    if (1..responses.replaced_by).contains(&request.append.based_on) {
        let detail = "the message was edited meanwhile: read it again";
        return refuse(Code::Conflict, detail);
    }
    encrypted::check_message(group, request)?;
    let header = threads::commit_edit(group, request, &message, actor.nick(), false)?;
    // Before version 16, a message does not note the edit that replaced it. From then on, it does.
    if (request.append.based_on == 0 || ends_stream) && group.supports(version::APPLY_16) {
        responses.replaced_by = header.seq;
        reactions::put_of_message(group, message.seq, responses)?;
    }
    committed(&header)
}

/// Recalls a message. Members recall their own messages, and admins all
/// messages.
pub(crate) fn recall(group: &mut Group, request: &Request) -> Answer {
    let actor = group.require_member(request)?;
    let seq = request.append.target;
    group.require_headers(request.append.hold_check.as_deref(), &[seq])?;
    let message = group.target(request.sender, seq)?;
    if message.sender != request.append.sender && !actor.sender.is_admin() {
        let detail = "only admins can recall messages of other members";
        return refuse(Code::Forbidden, detail);
    }
    posting::check_deadline(request, &actor, &message)?;
    let responses = reactions::of_message(group, seq)?;
    if packets::has_money(&responses) {
        let detail = "nobody can recall a red packet that still contains money";
        return refuse(Code::Forbidden, detail);
    }
    holds::require_copies(group, request.append.hold_check.as_deref(), &[seq])?;
    let header = group.commit(request, actor.nick())?;
    // Before version 14, a recall leaves pins and responses alone. From then on, it unpins the
    // message and closes them.
    if group.supports(version::APPLY_14) && !responses.closed {
        settings::unpin_recalled(group, &request.append.id, seq)?;
        reactions::close(group, seq, responses)?;
    }
    committed(&header)
}

#[cfg(test)]
mod tests;
