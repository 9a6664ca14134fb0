//! Polls: checks their form, and takes votes.

use folkmoot_wire::proto::{ClosePoll, EndPoll, Kind, Poll, PollRules, Vote, VoteIn, command};
use folkmoot_wire::text::check_length;
use folkmoot_wire::{Fault, limits};

use super::answer::Reply;
use super::arguments::{check_count, group_id, invalid};
use crate::session::Session;

/// Checks the form of a poll in an entry of this kind.
pub(super) fn check(kind: Kind, poll: &Poll) -> Result<(), Fault> {
    check_options(kind, poll.options.len())?;
    check_text("question", &poll.question, limits::POLL_QUESTION_MAX)?;
    for option in &poll.options {
        check_text("option", option, limits::POLL_OPTION_MAX)?;
    }
    Ok(())
}

/// Checks that an entry of this kind can have a poll with so many options.
pub(super) fn check_options(kind: Kind, count: usize) -> Result<(), Fault> {
    if kind != Kind::Message {
        return Err(invalid("poll: only a new message can have one"));
    }
    if !limits::POLL_OPTIONS.contains(&count) {
        let (least, most) = limits::POLL_OPTIONS.into_inner();
        return Err(invalid(format!(
            "poll: {count} options instead of {least} to {most}"
        )));
    }
    Ok(())
}

fn check_text(what: &str, text: &str, most: usize) -> Result<(), Fault> {
    if text.trim().is_empty() {
        return Err(invalid(format!("poll: the {what} is empty")));
    }
    check_length(&format!("poll: the {what}"), text, most)
}

/// Extracts the rules that the group's home needs to count votes, because the home does not decode
/// the message's body.
pub(super) fn rules(poll: &Poll) -> PollRules {
    PollRules {
        options: poll.options.len() as u32,
        several: poll.several,
        anonymous: poll.anonymous,
        closes_at_ms: poll.closes_at_ms,
    }
}

pub(super) async fn vote(session: &Session, request: VoteIn) -> Reply {
    let group = group_id(&request.group)?;
    check_count(
        "choices",
        request.choices.len(),
        *limits::POLL_OPTIONS.end(),
    )?;
    let op = command::Op::Vote(Vote {
        user: session.user.to_bytes(),
        seq: request.seq,
        choices: request.choices,
        hlc: session.port().stamp()?.as_u64(),
    });
    session.change(group, op).await
}

pub(super) async fn end(session: &Session, request: &EndPoll) -> Reply {
    let group = group_id(&request.group)?;
    let op = command::Op::ClosePoll(ClosePoll {
        user: session.user.to_bytes(),
        seq: request.seq,
        ..ClosePoll::default()
    });
    session.change(group, op).await
}
