//! Reactions to messages. They change rows and make no entry.
//!
//! The row of a member has that member's reactions to one message, and the row of the message
//! the number of members for each emoji. Followers get both, like read cursors: a member who
//! reacts has also read the message, so the reactions never cost more than the cursors.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{
    HomePhase, React, Reaction, ReactionCount, ReactionValue, ReactionsValue, Row, row,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits, safeguard, version};

use super::authority::{Checked, MemberState};
use super::group::mismatch;
use super::{Answer, ApplyError, ChatMachine, Step, done, refuse};

/// Removed reactions that a row keeps, so that a delayed attempt does not add them again.
const REMOVED_KEPT: usize = 20;
/// The longest reaction before [`version::APPLY_CHARACTERS`], in bytes.
const EARLIER_EMOJI_MAX: usize = 32;

impl ChatMachine {
    /// Adds a reaction of a member to a message, or removes it.
    pub(super) fn react(&mut self, step: &Step, group: GroupId, react: React) -> Answer {
        if self.apply_version() < version::APPLY_CHAT {
            return refuse(Code::UnknownRequest, "not all nodes support reactions yet");
        }
        let (Ok(user), Some(reaction)) = (UserId::from_slice(&react.user), react.reaction) else {
            return refuse(Code::Invalid, "the user or the reaction is missing");
        };
        let max = match self.apply_version() >= version::APPLY_CHARACTERS {
            true => limits::EMOJI_MAX,
            false => EARLIER_EMOJI_MAX,
        };
        if !(1..=max).contains(&reaction.emoji.len()) {
            let detail = format!("an emoji must have 1 to {max} bytes");
            return refuse(Code::Invalid, detail);
        }
        // No later change could replace a reaction with a timestamp far in the future.
        if Hlc::from_u64(reaction.hlc).millis() > step.proposed.millis() + limits::HLC_DRIFT_MS {
            return refuse(
                Code::ClockDrift,
                "the timestamp of the reaction is in the future",
            );
        }
        if let Err(fault) = self.may_react(step, group, user, react.seq)? {
            return Ok(Err(fault));
        }
        let mut all = self.reactions(&group, react.seq)?;
        if all.closed {
            return refuse(Code::TargetNotFound, "the message was recalled");
        }
        let mut own = self.reactions_of(&group, react.seq, user)?;
        let known = own.reactions.iter().find(|r| r.emoji == reaction.emoji);
        let is_late = |known: &Reaction| {
            let repeated = known.removed == reaction.removed || known.hlc >= reaction.hlc;
            safeguard!(ReactionOnce, repeated)
        };
        if known.is_some_and(is_late) {
            return done();
        }
        let had = known.is_some_and(|known| !known.removed);
        let present = own.reactions.iter().filter(|r| !r.removed).count();
        if !reaction.removed && !had && present >= limits::REACTIONS_OF_MEMBER {
            let max = limits::REACTIONS_OF_MEMBER;
            return refuse(
                Code::TooLarge,
                format!("at most {max} reactions of a member"),
            );
        }
        let change = match reaction.removed {
            true => -i64::from(had),
            false => 1,
        };
        if !count(&mut all, &reaction.emoji, change) {
            let max = limits::REACTIONS_OF_MESSAGE;
            return refuse(Code::TooLarge, format!("at most {max} different reactions"));
        }
        replace(&mut own, reaction);
        let (own_key, key) = (
            RowKey::Reaction(react.seq, user),
            RowKey::Reactions(react.seq),
        );
        self.put_value(group, own_key, row::Value::Reaction(own))?;
        if change != 0 {
            all.change += 1;
            self.put_value(group, key, row::Value::Reactions(all))?;
        }
        done()
    }

    /// A member of a group that is not dissolved.
    pub(super) fn active_member(&mut self, group: &GroupId, user: &UserId) -> Checked<MemberState> {
        let member = self.member_state(group, user)?;
        if let Err(fault) = member.must_be_member() {
            return Ok(Err(fault));
        }
        Ok(match self.group_value(group)? {
            None => Err(Code::NotFound.into()),
            Some(value) if value.dissolved => Err(Code::Dissolved.into()),
            Some(_) => Ok(member),
        })
    }

    /// The time of a command that makes no entry.
    pub(super) fn now(&mut self, step: &Step, group: &GroupId) -> Result<Hlc, ApplyError> {
        let last = self.view.last_hlc(group)?;
        Ok(step.proposed.max(Hlc::from_u64(last)))
    }

    /// Read-only members may react and vote, muted members may not.
    pub(super) fn may_react(
        &mut self,
        step: &Step,
        group: GroupId,
        user: UserId,
        seq: u64,
    ) -> Checked<()> {
        let member = match self.active_member(&group, &user)? {
            Ok(member) => member,
            Err(fault) => return Ok(Err(fault)),
        };
        let now = self.now(step, &group)?.millis();
        let until = member.authority.muted_until_ms;
        if until > now {
            let detail = format!("muted until {until} ms");
            return Ok(Err(Fault::new(Code::Muted, detail).retry_after(until - now)));
        }
        Ok(self.target(&group, &user, seq)?.map(drop))
    }

    /// Removes the reactions to a message that is recalled, and its poll, and refuses further
    /// reactions and votes.
    pub(super) fn close_reactions(&mut self, group: GroupId, seq: u64) -> Result<(), ApplyError> {
        if self.apply_version() < version::APPLY_CHAT {
            return Ok(());
        }
        let all = self.reactions(&group, seq)?;
        if all.closed {
            return Ok(());
        }
        if all.change > 0 || all.poll.is_some() {
            self.delete_reactions(group, seq)?;
        }
        let closed = ReactionsValue {
            change: all.change + 1,
            counts: Vec::new(),
            closed: true,
            poll: None,
            // The ledger may not be done with it yet.
            packet: all.packet,
        };
        let key = RowKey::Reactions(seq);
        self.put_value(group, key, row::Value::Reactions(closed))
    }

    /// Deletes the rows that say who has reacted to a message, or voted in it.
    fn delete_reactions(&mut self, group: GroupId, seq: u64) -> Result<(), ApplyError> {
        // The new home of a moving group may already have the rows, and this shard cannot delete
        // them there.
        if self.apply_version() < version::APPLY_DELETES_REACTIONS
            || self.home(&group)?.phase() == HomePhase::Leaving
        {
            return Ok(());
        }
        let prefix = [&[RowKind::Reaction as u8][..], &seq.to_be_bytes()].concat();
        let max = limits::RECALLED_REACTIONS;
        for key in self.view.row_keys(&group, &prefix, max)? {
            let RowKey::Reaction(_, user) = key else {
                continue;
            };
            let mut own = self.reactions_of(&group, seq, user)?;
            if own.share_cents == 0 {
                self.view.delete_row(group, key)?;
            } else if !own.reactions.is_empty() {
                // The share of a red packet is the record of a payment.
                own.change += 1;
                own.reactions.clear();
                self.put_value(group, key, row::Value::Reaction(own))?;
            }
        }
        Ok(())
    }

    pub(super) fn reactions(
        &mut self,
        group: &GroupId,
        seq: u64,
    ) -> Result<ReactionsValue, ApplyError> {
        let row = self.view.row(group, RowKey::Reactions(seq))?;
        match row.and_then(|row| row.value) {
            None => Ok(ReactionsValue::default()),
            Some(row::Value::Reactions(value)) => Ok(value),
            Some(_) => Err(mismatch(group, "reactions")),
        }
    }

    pub(super) fn reactions_of(
        &mut self,
        group: &GroupId,
        seq: u64,
        user: UserId,
    ) -> Result<ReactionValue, ApplyError> {
        let row = self.view.row(group, RowKey::Reaction(seq, user))?;
        match row.and_then(|row| row.value) {
            None => Ok(ReactionValue::default()),
            Some(row::Value::Reaction(value)) => Ok(value),
            Some(_) => Err(mismatch(group, "reaction")),
        }
    }

    pub(super) fn put_value(
        &mut self,
        group: GroupId,
        key: RowKey,
        value: row::Value,
    ) -> Result<(), ApplyError> {
        let row = Row {
            key: key.to_bytes(),
            value: Some(value),
        };
        self.view.put_row(group, key, row, false)
    }
}

/// Changes the number of members with a reaction. Returns false if the message has too many
/// different reactions.
fn count(all: &mut ReactionsValue, emoji: &str, change: i64) -> bool {
    let known = all.counts.iter().position(|count| count.emoji == emoji);
    match known {
        Some(at) => {
            let count = &mut all.counts[at].count;
            *count = count.saturating_add_signed(change);
        }
        None if change <= 0 => {}
        None if all.counts.len() >= limits::REACTIONS_OF_MESSAGE => return false,
        None => all.counts.push(ReactionCount {
            emoji: emoji.to_owned(),
            count: 1,
        }),
    }
    all.counts.retain(|count| count.count > 0);
    true
}

fn replace(own: &mut ReactionValue, reaction: Reaction) {
    own.change += 1;
    own.reactions.retain(|known| known.emoji != reaction.emoji);
    own.reactions.push(reaction);
    if own.reactions.iter().filter(|known| known.removed).count() > REMOVED_KEPT
        && let Some(oldest) = own.reactions.iter().position(|known| known.removed)
    {
        own.reactions.remove(oldest);
    }
}
