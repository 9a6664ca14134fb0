//! Polls. Votes change rows and make no entry.
//!
//! The row of a message counts its votes, and the row of a member has the options that the member
//! chose. They are the same rows as those of reactions.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::entry::APPEND_POLL;
use folkmoot_wire::proto::{
    ClosePoll, Kind, PollRules, PollValue, ReactionsValue, Role, Vote, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits, safeguard, version};

use super::sequence::Append;
use super::{Answer, ApplyError, ChatMachine, Step, done, refuse};

/// Takes the rules of a poll out of an append, which then is an ordinary message.
pub(super) fn take_rules(
    append: &mut Append,
    apply_version: u32,
) -> Result<Option<PollRules>, Fault> {
    if append.kind != APPEND_POLL {
        return Ok(None);
    }
    // Older builds refuse this kind too, with the same code.
    if apply_version < version::APPLY_CHAT {
        return Err(Fault::new(
            Code::Invalid,
            "not all nodes support polls yet: try again after the upgrade",
        ));
    }
    append.kind = Kind::Message as i32;
    let rules = append.poll.take();
    let rules = rules.filter(|rules| limits::POLL_OPTIONS.contains(&(rules.options as usize)));
    match rules {
        Some(rules) => Ok(Some(rules)),
        None => Err(Fault::new(Code::Invalid, "the poll has no valid rules")),
    }
}

impl ChatMachine {
    /// Begins to count the votes for the message `seq`.
    pub(super) fn open_poll(
        &mut self,
        group: GroupId,
        seq: u64,
        rules: PollRules,
    ) -> Result<(), ApplyError> {
        let opened = ReactionsValue {
            change: 1,
            poll: Some(PollValue {
                votes: vec![0; rules.options as usize],
                rules: Some(rules),
                ..PollValue::default()
            }),
            ..ReactionsValue::default()
        };
        let key = RowKey::Reactions(seq);
        self.put_value(group, key, row::Value::Reactions(opened))
    }

    /// Replaces the vote of a member.
    pub(super) fn vote(&mut self, step: &Step, group: GroupId, mut vote: Vote) -> Answer {
        if self.apply_version() < version::APPLY_CHAT {
            return refuse(Code::UnknownRequest, "not all nodes support polls yet");
        }
        let Ok(user) = UserId::from_slice(&vote.user) else {
            return refuse(Code::Invalid, "the user is missing");
        };
        // No later vote could replace one with a timestamp far in the future.
        if Hlc::from_u64(vote.hlc).millis() > step.proposed.millis() + limits::HLC_DRIFT_MS {
            return refuse(
                Code::ClockDrift,
                "the timestamp of the vote is in the future",
            );
        }
        if let Err(fault) = self.may_react(step, group, user, vote.seq)? {
            return Ok(Err(fault));
        }
        let mut all = self.reactions(&group, vote.seq)?;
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
        let mut own = self.reactions_of(&group, vote.seq, user)?;
        // A repeated attempt gets the same answer, even if the poll is over by now.
        if own.voted_hlc >= vote.hlc || own.choices == vote.choices {
            return done();
        }
        let ends = rules.closes_at_ms;
        if poll.closed || (ends > 0 && ends <= self.now(step, &group)?.millis()) {
            return refuse(Code::Forbidden, "the poll is closed");
        }
        if safeguard!(VoteOnce, !own.choices.is_empty()) {
            count(&mut poll, &own.choices, -1);
        }
        count(&mut poll, &vote.choices, 1);
        own.change += 1;
        own.choices = vote.choices;
        own.voted_hlc = vote.hlc;
        all.change += 1;
        all.poll = Some(poll);
        let own_key = RowKey::Reaction(vote.seq, user);
        self.put_value(group, own_key, row::Value::Reaction(own))?;
        let key = RowKey::Reactions(vote.seq);
        self.put_value(group, key, row::Value::Reactions(all))?;
        done()
    }

    /// Closes a poll. Members close their own polls, and admins all polls.
    pub(super) fn close_poll(&mut self, group: GroupId, close: &ClosePoll) -> Answer {
        if self.apply_version() < version::APPLY_CHAT {
            return refuse(Code::UnknownRequest, "not all nodes support polls yet");
        }
        let Ok(user) = UserId::from_slice(&close.user) else {
            return refuse(Code::Invalid, "the user is missing");
        };
        let member = match self.active_member(&group, &user)? {
            Ok(member) => member,
            Err(fault) => return Ok(Err(fault)),
        };
        let message = match self.target(&group, &user, close.seq)? {
            Ok(message) => message,
            Err(fault) => return Ok(Err(fault)),
        };
        let mut all = self.reactions(&group, close.seq)?;
        let Some(mut poll) = all.poll.take() else {
            return no_poll();
        };
        if message.sender != close.user && member.rank() < Role::Admin as i32 {
            return refuse(
                Code::Forbidden,
                "only admins can close polls of other members",
            );
        }
        if poll.closed {
            return done();
        }
        poll.closed = true;
        all.change += 1;
        all.poll = Some(poll);
        let key = RowKey::Reactions(close.seq);
        self.put_value(group, key, row::Value::Reactions(all))?;
        done()
    }
}

/// Also the answer for a recalled message.
fn no_poll() -> Answer {
    refuse(Code::TargetNotFound, "the message has no poll")
}

fn with_rules(poll: PollValue) -> Option<(PollValue, PollRules)> {
    let rules = poll.rules?;
    Some((poll, rules))
}

/// Adds a vote to the counts, or takes it away.
fn count(poll: &mut PollValue, choices: &[u32], change: i64) {
    for choice in choices {
        if let Some(votes) = poll.votes.get_mut(*choice as usize) {
            *votes = votes.saturating_add_signed(change);
        }
    }
    if !choices.is_empty() {
        poll.voters = poll.voters.saturating_add_signed(change);
    }
}
