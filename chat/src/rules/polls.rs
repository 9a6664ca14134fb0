//! Polls. Votes change rows and make no entry.
//!
//! The row of a message counts its votes, and the row of a member has the options that the member
//! chose. They are the same rows as those of reactions.

use folkmoot_wire::entry::APPEND_POLL;
use folkmoot_wire::proto::{Append, ClosePoll, Kind, PollRules, PollValue, ReactionsValue, Vote};
use folkmoot_wire::{Code, UserId, limits, safeguard, version};

use super::{freeze, reactions};
use crate::answer::{Answer, ApplyError, Checked, TOO_NEW, done, refuse};
use crate::state::group::Group;
use crate::state::request::Request;

/// Removes the poll's rules from an append and returns them. The append becomes an ordinary
/// message.
pub(crate) fn take_rules(group: &Group, append: &mut Append) -> Checked<Option<PollRules>> {
    if append.kind != APPEND_POLL {
        return Ok(None);
    }
    // Older builds refuse this kind too, with the same code.
    if !group.supports(version::APPLY_14) {
        return refuse(Code::Invalid, TOO_NEW);
    }
    append.kind = Kind::Message as i32;
    match append.poll.take() {
        Some(rules) if limits::POLL_OPTIONS.contains(&(rules.options as usize)) => Ok(Some(rules)),
        _ => refuse(Code::Invalid, "the poll has no valid rules"),
    }
}

/// Begins to count the votes for the new message `seq`, if it has a poll.
pub(super) fn open(group: &mut Group, request: &Request, seq: u64) -> Result<(), ApplyError> {
    let Some(rules) = request.poll else {
        return Ok(());
    };
    let opened = ReactionsValue {
        poll: Some(PollValue {
            votes: vec![0; rules.options as usize],
            rules: Some(rules),
            ..PollValue::default()
        }),
        ..ReactionsValue::default()
    };
    reactions::put_of_message(group, seq, opened)
}

/// Replaces the vote of a member.
pub(crate) fn vote(group: &mut Group, mut vote: Vote) -> Answer {
    let Ok(user) = UserId::from_slice(&vote.user) else {
        return refuse(Code::Invalid, "the user is missing");
    };
    group.check_timestamp(vote.hlc, "vote")?;
    check_voter(group, user, vote.seq)?;
    let mut all = reactions::of_message(group, vote.seq)?;
    let Some((mut poll, rules)) = all.poll.take().and_then(with_rules) else {
        return no_poll();
    };
    vote.choices.sort_unstable();
    vote.choices.dedup();
    if vote.choices.iter().any(|choice| *choice >= rules.options) {
        let last = rules.options - 1;
        let detail = format!("the poll has the options 0 to {last}");
        return refuse(Code::Invalid, detail);
    }
    if vote.choices.len() > 1 && !rules.several {
        return refuse(Code::Invalid, "the poll allows only one choice");
    }
    let mut own = reactions::of_member(group, vote.seq, user)?;
    // A repeated attempt gets the same answer, even if the poll is over by now.
    if own.voted_hlc >= vote.hlc {
        return done();
    }
    own.voted_hlc = vote.hlc;
    if own.choices == vote.choices {
        // Store the newer timestamp, so that it overrules a different vote that is still in
        // transit.
        if group.supports(version::APPLY_15) {
            reactions::put_of_member(group, vote.seq, user, own)?;
        }
        return done();
    }
    let ends = rules.closes_at_ms;
    if poll.closed || (ends > 0 && ends <= group.now()?.millis()) {
        return refuse(Code::Forbidden, "the poll is closed");
    }
    if safeguard!(VoteOnce, !own.choices.is_empty()) {
        count(&mut poll, &own.choices, -1);
    }
    count(&mut poll, &vote.choices, 1);
    own.choices = vote.choices;
    all.poll = Some(poll);
    reactions::put_of_member(group, vote.seq, user, own)?;
    reactions::put_of_message(group, vote.seq, all)?;
    done()
}

/// Checks that the user may vote. A poll's row has all that a vote needs, so voting in an archived
/// poll does not read the archive.
fn check_voter(group: &mut Group, user: UserId, seq: u64) -> Checked<()> {
    // Before version 17, a vote is always checked like a reaction. From then on, an archived poll
    // has its own check.
    if !(group.supports(version::APPLY_17) && group.is_archived(seq)?) {
        return reactions::check_allowed(group, user, seq);
    }
    let member = group.active_member(user)?;
    member.require_unmuted(group.now()?)?;
    if seq < member.authority.visible_from {
        return Err(Code::TargetNotFound.into());
    }
    freeze::require_unfrozen(group)
}

/// Closes a poll. Members close their own polls, and admins all polls.
pub(crate) fn close(group: &mut Group, close: ClosePoll) -> Answer {
    let Ok(user) = UserId::from_slice(&close.user) else {
        return refuse(Code::Invalid, "the user is missing");
    };
    let member = group.active_member(user)?;
    group.take_headers(&close.archived_headers)?;
    let message = group.target(user, close.seq)?;
    let mut all = reactions::of_message(group, close.seq)?;
    let Some(poll) = &mut all.poll else {
        return no_poll();
    };
    if message.sender != close.user && !member.is_admin() {
        let detail = "only admins can close polls of other members";
        return refuse(Code::Forbidden, detail);
    }
    if !poll.closed {
        poll.closed = true;
        reactions::put_of_message(group, close.seq, all)?;
    }
    done()
}

/// Refuses a command for a message without a poll, which includes a recalled message.
fn no_poll() -> Answer {
    refuse(Code::TargetNotFound, "the message has no poll")
}

fn with_rules(poll: PollValue) -> Option<(PollValue, PollRules)> {
    let rules = poll.rules?;
    Some((poll, rules))
}

/// Adds a vote to the counts, or takes it away.
pub(super) fn count(poll: &mut PollValue, choices: &[u32], change: i64) {
    for choice in choices {
        if let Some(votes) = poll.votes.get_mut(*choice as usize) {
            *votes = votes.saturating_add_signed(change);
        }
    }
    if !choices.is_empty() {
        poll.voters = poll.voters.saturating_add_signed(change);
    }
}

#[cfg(test)]
mod tests;
