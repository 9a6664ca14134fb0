//! The texts of streamed messages that are still being written, joined from their pieces.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::GroupId;
use folkmoot_wire::limits::live::{KEPT_TEXTS, STREAM_TEXT_MAX, TEXT_KEPT_FOR};
use folkmoot_wire::proto::StreamPiece;

/// Joins two pieces of one message, which may arrive in any order. If there is a gap between them,
/// only the later piece is kept, because the next pieces continue it.
pub(super) fn join(held: &mut StreamPiece, mut new: StreamPiece) {
    match new.revision.cmp(&held.revision) {
        Ordering::Less => {}
        Ordering::Greater => *held = new,
        Ordering::Equal => {
            if new.offset < held.offset {
                std::mem::swap(held, &mut new);
            }
            match end_of(held).checked_sub(new.offset as usize) {
                Some(overlap) => {
                    let rest = new.text.get(overlap..).unwrap_or_default();
                    held.text.push_str(rest);
                }
                None => *held = new,
            }
        }
    }
}

fn end_of(piece: &StreamPiece) -> usize {
    piece.offset as usize + piece.text.len()
}

struct Text {
    joined: StreamPiece,
    /// When the latest piece arrived.
    written: Duration,
}

/// The texts by group and seq. The group's hub (the node that distributes the pieces) keeps them
/// for late viewers. The writer's node keeps them too, in case the hub misses a piece.
#[derive(Default)]
pub(super) struct Texts(BTreeMap<(GroupId, u64), Text>);

impl Texts {
    /// Adds a piece to the text of its message. Returns false if text before this piece is missing.
    /// Ignores a piece that ends beyond `STREAM_TEXT_MAX`, and returns true for it.
    pub(super) fn add(&mut self, group: GroupId, piece: &StreamPiece, now: Duration) -> bool {
        if end_of(piece) > STREAM_TEXT_MAX {
            return true;
        }
        let key = (group, piece.seq);
        let copy = StreamPiece {
            // Copy the bytes: a slice would keep the whole frame of the piece in memory.
            sender: Bytes::copy_from_slice(&piece.sender),
            text: piece.text.clone(),
            ..*piece
        };
        if let Some(text) = self.0.get_mut(&key) {
            join(&mut text.joined, copy);
            text.written = now;
            return piece.offset == 0 || text.joined.offset == 0;
        }
        if self.0.len() >= KEPT_TEXTS
            && let Some((&oldest, _)) = self.0.iter().min_by_key(|(_, text)| text.written)
        {
            self.0.remove(&oldest);
        }
        let text = Text {
            joined: copy,
            written: now,
        };
        self.0.insert(key, text);
        piece.offset == 0
    }

    /// The text so far. `None` if the text is unknown or its beginning is missing.
    pub(super) fn whole(&self, group: GroupId, seq: u64) -> Option<StreamPiece> {
        let text = &self.0.get(&(group, seq))?.joined;
        (text.offset == 0).then(|| text.clone())
    }

    pub(super) fn expire(&mut self, now: Duration) {
        self.0.retain(|_, text| now < text.written + TEXT_KEPT_FOR);
    }
}
