//! Migrations: old messages that an application adds to a group that is already in use. They become
//! entries as those of an import do. An import reads the whole log to learn what the group lacks,
//! which one request of the HTTP API cannot afford, so each migrated message leaves a `SourceId` row.

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_wire::expiry::Period;
use folkmoot_wire::limits::migration::{CURSORS, MESSAGES};
use folkmoot_wire::proto::{
    CursorValue, FollowedValue, GroupValue, Kind, MemberStatus, MigrateMessages, MigratedSeqs,
    OldMessage, PastEntry, PastMember, SourceIdValue, outcome,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, UserId};

use super::history::{self, ImportedEntry};
use crate::answer::{Answer, ApplyError, Checked, Failure, answer, refuse};
use crate::state::group::Group;

/// What a batch adds. It is complete before the first write, because a refusal undoes none.
#[derive(Default)]
struct Plan {
    /// The seq of the last entry before the batch.
    after: u64,
    /// The group's retention period, in milliseconds; 0: it has none.
    keep_ms: u64,
    /// No new message may be older than this time, in milliseconds since 1970.
    earliest_ms: u64,
    entries: Vec<ImportedEntry>,
    /// The new `SourceId` rows, by their keys.
    rows: BTreeMap<u64, SourceIdValue>,
}

/// Adds those messages of a batch that the group lacks, and answers with the seqs of all.
pub(crate) fn migrate(group: &mut Group, batch: MigrateMessages) -> Answer {
    history::require_plain_conversation(group)?;
    if batch.messages.len() > MESSAGES {
        return refuse(Code::TooLarge, "this part of a migration is too large");
    }
    let mut value = history::require_undissolved(group)?;
    let head = group.head()?.unwrap_or_default();
    let period = Period::of(
        &group.id(),
        &value,
        &head,
        &batch.limits.unwrap_or_default(),
    );
    let mut plan = Plan {
        after: head.seq,
        keep_ms: period.keep_ms(),
        earliest_ms: match batch.allows_older {
            true => 0,
            false => value.migrated_until_ms,
        },
        ..Plan::default()
    };
    let mut seqs = vec![0; batch.messages.len()];
    let mut messages = Vec::from_iter(batch.messages.into_iter().enumerate());
    messages.sort_by_key(|(_, message)| message.said_ms);
    for (at, message) in messages {
        seqs[at] = plan.add(group, message).map_err(|why| about(at, why))?;
    }

    for past in &mut plan.entries {
        past.request.writer.key_name.clone_from(&batch.key_name);
        value.migrated_until_ms = value.migrated_until_ms.max(past.said_ms);
    }
    history::append_all(group, &mut value, &plan.entries, batch.limits)?;
    for (key, row) in plan.rows {
        group.put(RowKey::SourceId(key), row)?;
    }
    if !plan.entries.is_empty() {
        note_authors(group, &mut value, &plan.entries)?;
        move_cursors(group, &value)?;
    }
    let after = plan.after;
    answer(outcome::Result::MigratedSeqs(MigratedSeqs { seqs, after }))
}

/// Names the message that a refusal concerns, by its position in the request.
fn about(at: usize, mut failure: Failure) -> Failure {
    if let Failure::Refused(fault) = &mut failure {
        fault.detail = format!("messages[{at}]: {}", fault.detail);
    }
    failure
}

impl Plan {
    fn find(&self, group: &mut Group, key: u64) -> Result<Option<SourceIdValue>, ApplyError> {
        match self.rows.get(&key) {
            Some(row) => Ok(Some(*row)),
            None => group.row(RowKey::SourceId(key)),
        }
    }

    /// Returns the `SourceId` row of the earlier message `key`, to which a new message refers in
    /// `field`. Refuses an unknown `key`. Without a `key`, returns a row whose seqs are 0.
    fn linked(&self, group: &mut Group, field: &str, key: Option<u64>) -> Checked<SourceIdValue> {
        let Some(key) = key else {
            return Ok(SourceIdValue::default());
        };
        match self.find(group, key)? {
            Some(row) => Ok(row),
            None => refuse(
                Code::Invalid,
                format!(
                    "{field}: no earlier message has this id: migrate that message first, or leave \
                     the field out"
                ),
            ),
        }
    }

    /// Plans a message unless the group has it, and returns its seq; 0 if it has expired.
    fn add(&mut self, group: &mut Group, message: OldMessage) -> Checked<u64> {
        let (key, said_ms) = (message.key, message.said_ms);
        match self.find(group, key)? {
            Some(known) if known.said_ms != said_ms => {
                let detail = "id: a message with another time has this id already";
                return refuse(Code::Conflict, detail);
            }
            // A message that was left out gets another chance, because retention may have changed.
            Some(known) if known.seq > 0 || message.append.is_none() => return Ok(known.seq),
            _ => {}
        }
        let Some(mut append) = message.append.filter(|it| it.kind() == Kind::Message) else {
            return refuse(Code::Invalid, "the content is missing");
        };
        let mut row = SourceIdValue {
            said_ms,
            ..SourceIdValue::default()
        };
        let now_ms = group.next_hlc()?.millis();
        let has_ended = |keep_ms: u64| keep_ms > 0 && said_ms.saturating_add(keep_ms) <= now_ms;
        if has_ended(self.keep_ms) || has_ended(append.keep_ms) {
            self.rows.insert(key, row);
            return Ok(0);
        }
        if said_ms < self.earliest_ms {
            let detail = "time_ms: the group has newer migrated messages, and this one would show \
                          after them: send the oldest messages first, or set `allow_older`";
            return refuse(Code::Conflict, detail);
        }
        if append.keep_ms > 0 {
            // The timer has been running since the message was written.
            append.keep_ms = said_ms.saturating_add(append.keep_ms) - now_ms;
        }
        append.reply_to = self.linked(group, "reply_to", message.reply_to)?.seq;
        // Threads do not nest, so an answer to a reply goes into the thread of that reply.
        let parent = self.linked(group, "thread", message.thread)?;
        row.thread = match parent.thread {
            0 => parent.seq,
            root => root,
        };
        append.thread = row.thread;
        let entry = PastEntry {
            append: Some(append),
            said_ms,
            poll_closed: false,
        };
        let past = history::check(group, entry)?;
        check_author(group, &past)?;
        self.entries.push(past);
        row.seq = self.after + self.entries.len() as u64;
        self.rows.insert(key, row);
        Ok(row.seq)
    }
}

fn author_of(past: &ImportedEntry) -> Option<UserId> {
    (!past.request.by_application).then_some(past.request.sender)
}

fn check_author(group: &mut Group, past: &ImportedEntry) -> Checked<()> {
    let Some(author) = author_of(past) else {
        return Ok(());
    };
    group.refuse_forgotten(author)?;
    if group.id().is_direct() && group.member(author)?.status() == MemberStatus::None {
        let detail = "as: only the two people of a direct chat write there";
        return refuse(Code::Forbidden, detail);
    }
    Ok(())
}

/// Points the authors to this group, so that their exports, holds and erasures find these messages
/// although their lists of groups may not have it.
fn note_authors(
    group: &mut Group,
    value: &mut GroupValue,
    entries: &[ImportedEntry],
) -> Checked<()> {
    for author in BTreeSet::from_iter(entries.iter().filter_map(author_of)) {
        let member = group.member(author)?;
        if member.status() == MemberStatus::None {
            let former = PastMember {
                user: author.to_bytes(),
                ..PastMember::default()
            };
            history::admit(group, value, former)?;
        }
        // A trace also restarts an erasure that has begun meanwhile. And the departure of a member
        // who was only added leaves no row in their self group.
        if !member.is_member() || member.authority.only_added {
            group.send_trace(author, author);
        }
    }
    Ok(())
}

/// Lets the members who have nothing unread skip the new entries, so that their apps open the group
/// at its end, and others see the old messages as read.
fn move_cursors(group: &mut Group, value: &GroupValue) -> Result<(), ApplyError> {
    if value.member_count as usize > CURSORS {
        return Ok(());
    }
    // Former members have rows too.
    for key in group.row_keys(&[RowKind::Member as u8], 2 * CURSORS)? {
        let RowKey::Member(user) = key else {
            continue;
        };
        let cursor: CursorValue = group.row_or_default(RowKey::Cursor(user))?;
        let followed: FollowedValue = group.row_or_default(RowKey::Followed(user))?;
        // A mention that an edit has added is unread without being counted.
        let is_mentioned = (followed.edit_mentions.iter()).any(|it| it.unread_edit > cursor.seq);
        if !is_mentioned && group.member(user)?.is_member() {
            history::skip_history(group, user)?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests;
