//! Reactions to messages. They change rows and make no entry.
//!
//! The row of a member has that member's reactions to one message, and the row of the message
//! the number of members for each emoji. Followers get both, like read cursors: a member who
//! reacts has also read the message, so the reactions never cost more than the cursors.

use folkmoot_wire::proto::{React, Reaction, ReactionCount, ReactionValue, ReactionsValue};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, UserId, limits, safeguard, version};

use crate::answer::{Answer, ApplyError, Checked, done, refuse};
use crate::state::group::Group;

/// Maximum number of removed reactions that a row remembers, so that a delayed attempt does not add
/// them again.
const REMOVED_KEPT: usize = 20;
/// The longest reaction before [`version::APPLY_15`], in bytes.
const EARLIER_EMOJI_MAX: usize = 32;

/// Adds a reaction of a member to a message, or removes it.
pub(crate) fn react(group: &mut Group, react: React) -> Answer {
    let (Ok(user), Some(reaction)) = (UserId::from_slice(&react.user), react.reaction) else {
        return refuse(Code::Invalid, "the user or the reaction is missing");
    };
    // Before version 15, a reaction has a lower limit. From then on, every emoji fits.
    let max = match group.supports(version::APPLY_15) {
        true if group.id().is_encrypted() => limits::keys::REACTION_MAX,
        true => limits::EMOJI_MAX,
        false => EARLIER_EMOJI_MAX,
    };
    if !(1..=max).contains(&reaction.emoji.len()) {
        let detail = format!("an emoji must have 1 to {max} bytes");
        return refuse(Code::Invalid, detail);
    }
    group.check_timestamp(reaction.hlc, "reaction")?;
    check_allowed(group, user, react.seq)?;
    let mut all = of_message(group, react.seq)?;
    if all.closed {
        return refuse(Code::TargetNotFound, "the message was recalled");
    }
    let mut own = of_member(group, react.seq, user)?;
    let known = own.reactions.iter_mut().find(|r| r.emoji == reaction.emoji);
    let had = known.as_ref().is_some_and(|known| !known.removed);
    if let Some(known) = known
        && safeguard!(
            ReactionOnce,
            known.removed == reaction.removed || known.hlc >= reaction.hlc
        )
    {
        // Store the newer timestamp, so that it overrules an opposite change that is still in
        // transit.
        if known.hlc < reaction.hlc && group.supports(version::APPLY_15) {
            known.hlc = reaction.hlc;
            put_of_member(group, react.seq, user, own)?;
        }
        return done();
    }
    let present = own.reactions.iter().filter(|r| !r.removed).count();
    if !reaction.removed && !had && present >= limits::REACTIONS_OF_MEMBER {
        let max = limits::REACTIONS_OF_MEMBER;
        let detail = format!("at most {max} reactions of a member");
        return refuse(Code::TooLarge, detail);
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
    put_of_member(group, react.seq, user, own)?;
    if change != 0 {
        put_of_message(group, react.seq, all)?;
    }
    done()
}

/// Checks that the user may react to the message `seq`, or vote in it. Read-only members may; muted
/// members may not.
pub(super) fn check_allowed(group: &mut Group, user: UserId, seq: u64) -> Checked<()> {
    let member = group.active_member(user)?;
    member.require_unmuted(group.now()?)?;
    group.target(user, seq)?;
    super::freeze::require_unfrozen(group)
}

/// Removes the reactions and the poll of a recalled message, and blocks further reactions and
/// votes. `before` is the message's current row.
pub(super) fn close(group: &mut Group, seq: u64, before: ReactionsValue) -> Result<(), ApplyError> {
    if before.change > 0 || before.poll.is_some() {
        delete_rows_of_members(group, seq)?;
    }
    let closed = ReactionsValue {
        change: before.change,
        counts: Vec::new(),
        closed: true,
        poll: None,
        // The ledger may still need the red packet.
        packet: before.packet,
        replaced_by: 0,
        call: None,
    };
    put_of_message(group, seq, closed)
}

/// Deletes the rows that say who has reacted to a message, or voted in it.
fn delete_rows_of_members(group: &mut Group, seq: u64) -> Result<(), ApplyError> {
    // Before version 15, the members' reactions and votes outlast a recall. From then on, they are
    // deleted.
    if !group.supports(version::APPLY_15) || group.is_leaving()? {
        return Ok(());
    }
    let prefix = [&[RowKind::Reaction as u8][..], &seq.to_be_bytes()].concat();
    for key in group.row_keys(&prefix, limits::RECALLED_REACTIONS)? {
        let RowKey::Reaction(_, user) = key else {
            continue;
        };
        let mut own = of_member(group, seq, user)?;
        if own.share_cents == 0 {
            group.delete(key)?;
        } else if !own.reactions.is_empty() {
            // Keep the row, because a share of a red packet is the record of a payment.
            own.reactions.clear();
            put_of_member(group, seq, user, own)?;
        }
    }
    Ok(())
}

/// The row of a message: the counts of its reactions, its poll and its red packet.
pub(super) fn of_message(group: &mut Group, seq: u64) -> Result<ReactionsValue, ApplyError> {
    group.row_or_default(RowKey::Reactions(seq))
}

/// Stores the row of a message, with its change counter incremented.
pub(super) fn put_of_message(
    group: &mut Group,
    seq: u64,
    mut all: ReactionsValue,
) -> Result<(), ApplyError> {
    all.change += 1;
    group.put(RowKey::Reactions(seq), all)
}

/// The row of a member for a message: reactions, vote and share.
pub(super) fn of_member(
    group: &mut Group,
    seq: u64,
    user: UserId,
) -> Result<ReactionValue, ApplyError> {
    group.row_or_default(RowKey::Reaction(seq, user))
}

/// Stores a member's row for a message, with its change counter incremented.
pub(super) fn put_of_member(
    group: &mut Group,
    seq: u64,
    user: UserId,
    mut own: ReactionValue,
) -> Result<(), ApplyError> {
    own.change += 1;
    group.put(RowKey::Reaction(seq, user), own)
}

/// Changes the number of members with a reaction. Returns false if the message has too many
/// different reactions.
pub(super) fn count(all: &mut ReactionsValue, emoji: &str, change: i64) -> bool {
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

/// Stores `reaction` in the member's row, in place of an earlier one with the same emoji.
fn replace(own: &mut ReactionValue, reaction: Reaction) {
    own.reactions.retain(|known| known.emoji != reaction.emoji);
    own.reactions.push(reaction);
    if own.reactions.iter().filter(|known| known.removed).count() > REMOVED_KEPT
        && let Some(oldest) = own.reactions.iter().position(|known| known.removed)
    {
        own.reactions.remove(oldest);
    }
}

#[cfg(test)]
mod tests;
