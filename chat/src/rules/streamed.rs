//! Streamed messages, whose text grows while members watch.
//!
//! The latest entry of such a message has its state, and `ReactionsValue.replaced_by` points to
//! that entry. An edit by a node names the preceding entry in `based_on`, so a late edit changes
//! nothing.

use folkmoot_wire::entry::{APPEND_EXPIRING, APPEND_STREAMED};
use folkmoot_wire::limits::streamed::ABANDONED_MS;
use folkmoot_wire::proto::{Append, EntryHeader, Kind, ReactionsValue, StoredDue, Streaming};
use folkmoot_wire::{Code, version};

use super::{features, freeze, posting, reactions, threads};
use crate::answer::{Answer, ApplyError, Checked, TOO_NEW, done, refuse};
use crate::state::group::Group;
use crate::state::request::Request;
use crate::state::sequence::committed;

/// Clears the `APPEND_STREAMED` flag of an append that begins or continues a streamed message, and
/// checks that the append may be streamed.
pub(crate) fn normalize_kind(group: &Group, append: &mut Append) -> Checked<()> {
    if append.kind < 0 || append.kind & APPEND_STREAMED == 0 {
        // Older replicas do not know this field.
        append.streaming = 0;
        return Ok(());
    }
    // Older builds refuse this kind too, with the same code.
    if !group.supports(version::APPLY_17) {
        return refuse(Code::Invalid, TOO_NEW);
    }
    append.kind &= !APPEND_STREAMED;
    let is_message = append.kind & !APPEND_EXPIRING == Kind::Message as i32;
    let fits = match append.streaming() {
        Streaming::None => false,
        Streaming::Writing if is_message => true,
        _ => append.kind() == Kind::Edit,
    };
    if !fits {
        return refuse(
            Code::Invalid,
            "only a message without a poll can be streamed",
        );
    }
    if group.id().is_encrypted() {
        let detail = "encrypted conversations have no streamed messages";
        return refuse(Code::Forbidden, detail);
    }
    Ok(())
}

/// Stores the text so far of a streamed message, or ends it.
pub(crate) fn edit(group: &mut Group, request: &Request) -> Answer {
    let (append, state) = (&request.append, request.append.streaming());
    // Only writing and finishing need the right to post. The other states must stay possible after
    // the writer has lost it.
    let writer = match state {
        Streaming::Writing | Streaming::Finished => {
            freeze::check_change(group, request)?;
            Some(group.require_poster(request)?)
        }
        _ => None,
    };
    let message = match (&writer, request.subject) {
        (Some(_), _) => group.target(request.sender, append.target)?,
        (None, Some(user)) => {
            let is_admin = group.active_member(user)?.is_admin();
            let message = group.target(user, append.target)?;
            if !is_admin && append.subject != message.sender && append.subject != message.answers {
                let detail = "only its writer, the member whom it answers and admins can stop it";
                return refuse(Code::Forbidden, detail);
            }
            message
        }
        (None, None) if group.shared_value()?.is_some_and(|value| value.dissolved) => {
            return Err(Code::Dissolved.into());
        }
        (None, None) => group.header(append.target)?.ok_or(Code::TargetNotFound)?,
    };
    let mut responses = reactions::of_message(group, message.seq)?;
    if responses.closed {
        return refuse(Code::TargetNotFound, "the message was recalled");
    }
    if message.sender != append.sender {
        return refuse(Code::Forbidden, "you can only write your own messages");
    }
    if message.kind() != Kind::Message || message.streaming() == Streaming::None {
        return refuse(Code::Invalid, "this message is not streamed");
    }
    let Some(latest) = latest_if_open(group, &message, &responses)? else {
        return match state {
            Streaming::Stopped => done(),
            _ => refuse(Code::Conflict, "the streamed message has ended"),
        };
    };
    let was_interrupted = latest.streaming() == Streaming::Interrupted;
    let is_late = append.based_on != latest.seq;
    match state {
        Streaming::Writing | Streaming::Interrupted | Streaming::Stopped if is_late => {
            return refuse(Code::Conflict, "the message was written meanwhile");
        }
        Streaming::Interrupted if was_interrupted => return done(),
        _ => {}
    }
    if let Some(writer) = &writer {
        features::check_entry(&writer.group, request)?;
        // The deadline for edits counts from the end of the writing.
        if was_interrupted {
            posting::check_deadline(request, writer, &latest)?;
        }
    }
    let follows_interruption = was_interrupted || latest.follows_interruption;
    let header = threads::commit_edit(
        group,
        request,
        &message,
        &message.nick,
        follows_interruption,
    )?;
    responses.replaced_by = header.seq;
    reactions::put_of_message(group, message.seq, responses)?;
    let task = task(group, message.seq);
    group.remove_due(latest.hlc_ms() + ABANDONED_MS, &task);
    await_writer(group, message.seq, &header);
    committed(&header)
}

/// Refuses an ordinary edit of a message that is still being streamed. Returns whether the edit
/// permanently ends an interrupted stream.
pub(super) fn check_ordinary_edit(
    group: &Group,
    message: &EntryHeader,
    responses: &ReactionsValue,
) -> Checked<bool> {
    if message.streaming() == Streaming::None {
        return Ok(false);
    }
    match latest_if_open(group, message, responses)? {
        Some(latest) if latest.streaming() == Streaming::Writing => {
            let detail = "the message is still being written: finish or stop it first";
            refuse(Code::Forbidden, detail)
        }
        latest => Ok(latest.is_some()),
    }
}

/// Schedules a timeout at which the leader interrupts the message `seq`, unless another entry
/// follows `latest` before then.
pub(super) fn await_writer(group: &mut Group, seq: u64, latest: &EntryHeader) {
    if latest.streaming() == Streaming::Writing {
        let task = task(group, seq);
        group.add_due(latest.hlc_ms() + ABANDONED_MS, &task);
    }
}

fn task(group: &Group, seq: u64) -> StoredDue {
    StoredDue {
        group: group.id().to_bytes(),
        seq,
        interrupts: true,
        ..StoredDue::default()
    }
}

/// The latest entry of a streamed message, unless the message has ended permanently.
fn latest_if_open(
    group: &Group,
    message: &EntryHeader,
    responses: &ReactionsValue,
) -> Result<Option<EntryHeader>, ApplyError> {
    let latest = group.header(message.seq.max(responses.replaced_by))?;
    Ok(latest.filter(|latest| latest.streaming().is_open()))
}

#[cfg(test)]
mod tests;
