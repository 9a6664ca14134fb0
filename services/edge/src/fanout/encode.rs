//! Encodes new entries and rows, once for all sessions that get the same frames.

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_actions::profile::{profile_content, profile_document};
use folkmoot_wire::proto::{
    Covers, Deliver, MemberSelf, MessageReactions, MessageResponses, OwnReactions, Responses, Row,
    RowsChanged, SealedEntry, row, server_frame,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, UserId, limits};
use prost::Message;

use super::window::{Gathered, is_public};
use crate::frames::push;

/// Maximum bytes of entries or rows in one frame, unless a single one is larger. With all other
/// fields, the frame stays well below the size limit.
const CHUNK_BYTES: usize = limits::PAGE_BYTES;

/// Splits a list into chunks of at most [`CHUNK_BYTES`].
fn chunks<T>(items: &[T], size: impl Fn(&T) -> usize) -> Vec<&[T]> {
    let (mut all, mut start, mut sum) = (Vec::new(), 0, 0);
    for (i, item) in items.iter().enumerate() {
        let len = size(item);
        if sum + len > CHUNK_BYTES && i > start {
            all.push(&items[start..i]);
            (start, sum) = (i, 0);
        }
        sum += len;
    }
    if start < items.len() {
        all.push(&items[start..]);
    }
    all
}

/// Encodes the gathered entries from seq `start` to `end`. The frames omit the entries below
/// `visible_from`, which the user may not see, but still cover their seqs. Edits of those entries
/// have no text.
pub(super) fn deliveries(
    group: &GroupId,
    gathered: &Gathered,
    start: u64,
    end: u64,
    visible_from: u64,
) -> Vec<Bytes> {
    let skip = start.saturating_sub(gathered.from) as usize;
    let take = (end + 1).saturating_sub(start) as usize;
    let entries: Vec<&SealedEntry> = gathered.entries.iter().skip(skip).take(take).collect();
    let mut from = start;
    chunks(&entries, |entry| entry.encoded_len())
        .into_iter()
        .map(|chunk| {
            let to = from + chunk.len() as u64 - 1;
            let numbered = (from..=to).zip(chunk);
            let frame = push(server_frame::Body::Deliver(Deliver {
                group: group.to_bytes(),
                covers: Some(Covers { from, to }),
                entries: numbered
                    .filter(|(seq, _)| *seq >= visible_from)
                    .map(|(_, entry)| match entry.edits_before(visible_from) {
                        true => entry.erased(),
                        false => (*entry).clone(),
                    })
                    .collect(),
            }));
            from = to + 1;
            frame
        })
        .collect()
}

/// The changed rows that all members may see, which depends on whether the group is `small`.
pub(super) fn public_rows(gathered: &Gathered, small: bool) -> Vec<Row> {
    gathered
        .rows
        .values()
        .filter(|row| gathered.public.contains(&row.key) || is_public(row, gathered.from, small))
        .map(|row| {
            let mut row = row.clone();
            if let Some(row::Value::Member(member)) = &mut row.value
                && let Some(own) = &mut member.self_
            {
                *own = seen_by_others(own);
            }
            if let Some(row::Value::Cursor(cursor)) = &mut row.value {
                *cursor = cursor.shown();
            }
            row
        })
        .collect()
}

/// The part of a public row that watchers (readers who are not members) get. `None` for all rows
/// but the group's own and its profile.
pub(super) fn row_for_watchers(row: Row) -> Option<Row> {
    let value = match row.value? {
        row::Value::Group(value) => row::Value::Group(value.for_watchers()),
        profile @ row::Value::Profile(_) => profile,
        _ => return None,
    };
    Some(Row {
        key: row.key,
        value: Some(value),
    })
}

/// The public rows together with the user's own rows, or `None` if none of the user's own rows has
/// changed.
pub(super) fn rows_for(public: &[Row], gathered: &Gathered, user: &UserId) -> Option<Vec<Row>> {
    let mut encoded = Vec::with_capacity(1 + UserId::LEN);
    let mut own: Vec<&Row> = Vec::new();
    for key in [RowKey::Member(*user), RowKey::Cursor(*user)] {
        encoded.clear();
        key.write(&mut encoded);
        own.extend(gathered.rows.get(encoded.as_slice()));
    }
    if own.is_empty() {
        return None;
    }
    let mut rows: Vec<Row> = public
        .iter()
        .filter(|row| own.iter().all(|o| o.key != row.key))
        .cloned()
        .collect();
    rows.extend(own.into_iter().cloned());
    Some(rows)
}

/// The rows for a user who has turned receipts off: without the receipts of others.
pub(super) fn without_receipts(rows: &[Row], user: &UserId) -> Vec<Row> {
    let is_shown = |row: &&Row| match RowKey::from_slice(&row.key) {
        Ok(RowKey::Cursor(member) | RowKey::Delivered(member)) => member == *user,
        _ => true,
    };
    rows.iter().filter(is_shown).cloned().collect()
}

/// The part of a member's own values that other members may see: the nick, but no settings.
pub(crate) fn seen_by_others(own: &MemberSelf) -> MemberSelf {
    MemberSelf {
        hlc: own.hlc,
        node: own.node,
        nick: own.nick.clone(),
        ..MemberSelf::default()
    }
}

/// Encodes changed rows.
pub(super) fn rows_changed(group: &GroupId, rows: &[Row]) -> Vec<Bytes> {
    chunks(rows, Message::encoded_len)
        .into_iter()
        .map(|chunk| {
            push(server_frame::Body::RowsChanged(RowsChanged {
                group: group.to_bytes(),
                rows: chunk.iter().filter_map(row_for_clients).collect(),
            }))
        })
        .collect()
}

/// Converts a row for clients, which understand a profile only in the form of a document.
fn row_for_clients(row: &Row) -> Option<Row> {
    let mut row = row.clone();
    if let Some(row::Value::Profile(stored)) = &mut row.value {
        *stored = profile_document(stored)?;
    }
    Some(row)
}

/// The frame with the group's new profile, or `None` if no readable profile is among the changes.
pub(super) fn profile_changed(group: &GroupId, gathered: &Gathered) -> Option<Bytes> {
    let row = gathered.rows.get(&RowKey::Profile.to_bytes())?;
    let content = profile_content(group, row)?;
    Some(push(server_frame::Body::ProfileChanged(content)))
}

/// The reactions to a message, from its row.
pub(crate) fn message_reactions(row: &Row) -> Option<MessageResponses> {
    match (RowKey::from_slice(&row.key), &row.value) {
        (Ok(RowKey::Reactions(seq)), Some(row::Value::Reactions(value))) => {
            Some(MessageResponses {
                seq,
                reactions: Some(MessageReactions {
                    change: value.change,
                    counts: value.counts.clone(),
                    poll: value.poll.clone(),
                    packet: value.packet.clone(),
                    call: value.call,
                }),
                ..MessageResponses::default()
            })
        }
        _ => None,
    }
}

/// The reactions of a member, from the member's row.
pub(crate) fn own_reactions(row: &Row) -> Option<OwnReactions> {
    let Some(row::Value::Reaction(value)) = &row.value else {
        return None;
    };
    let present = value.reactions.iter().filter(|reaction| !reaction.removed);
    Some(OwnReactions {
        change: value.change,
        emoji: present.map(|reaction| reaction.emoji.clone()).collect(),
        choices: value.choices.clone(),
        share_cents: value.share_cents,
        ring_answer: value.ring_answer,
    })
}

/// The changed reactions: those that all members get, and those of single members.
#[derive(Default)]
pub(super) struct ChangedReactions {
    public: Vec<MessageResponses>,
    /// The encoded frames of `public`.
    frames: Vec<Bytes>,
    own: BTreeMap<UserId, Vec<MessageResponses>>,
}

impl ChangedReactions {
    pub(super) fn of(group: &GroupId, gathered: &Gathered) -> Self {
        let public: Vec<_> = gathered
            .rows
            .values()
            .filter_map(message_reactions)
            .collect();
        let mut own: BTreeMap<UserId, Vec<MessageResponses>> = BTreeMap::new();
        for row in gathered.rows.values() {
            if let (Ok(RowKey::Reaction(seq, user)), Some(reactions)) =
                (RowKey::from_slice(&row.key), own_reactions(row))
            {
                own.entry(user).or_default().push(MessageResponses {
                    seq,
                    own: Some(reactions),
                    ..MessageResponses::default()
                });
            }
        }
        Self {
            frames: responses_changed(group, &public),
            public,
            own,
        }
    }

    /// The frames for a user who can see the entries from `visible_from` on.
    pub(super) fn frames_for(
        &self,
        group: &GroupId,
        user: &UserId,
        visible_from: u64,
    ) -> Vec<Bytes> {
        let is_hidden = |message: &MessageResponses| message.seq < visible_from;
        let own = self.own.get(user);
        if own.is_none() && !self.public.iter().any(is_hidden) {
            return self.frames.clone();
        }
        let mut messages: Vec<_> = self
            .public
            .iter()
            .filter(|m| !is_hidden(m))
            .cloned()
            .collect();
        messages.extend(own.into_iter().flatten().cloned());
        responses_changed(group, &messages)
    }
}

fn responses_changed(group: &GroupId, messages: &[MessageResponses]) -> Vec<Bytes> {
    chunks(messages, Message::encoded_len)
        .into_iter()
        .map(|chunk| {
            push(server_frame::Body::ResponsesChanged(Responses {
                group: group.to_bytes(),
                messages: chunk.to_vec(),
                counted_to: 0,
            }))
        })
        .collect()
}
