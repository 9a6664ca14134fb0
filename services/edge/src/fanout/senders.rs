//! Tracks the senders of a large group's new entries, whose faces (name and picture) are sent along
//! with these entries.
//!
//! A session gets a face again with each entry of its user. That costs a few bytes, and the edge
//! need not remember which session knows whom.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_wire::proto::SealedEntry;
use folkmoot_wire::{GroupId, UserId};
use tokio::sync::mpsc;

use crate::faces::{Face, Faces, faces_frame, sender_of};

/// The senders whose names and pictures (faces) a group's sessions have not been sent yet.
pub(super) struct Senders {
    faces: Arc<Faces>,
    /// Asks another task to read a face, because the publisher may hold locks that a read needs.
    reads: mpsc::Sender<(GroupId, UserId)>,
    /// The senders for the next flush, each with the seq of one of their entries.
    gathered: Vec<(u64, UserId)>,
    /// The senders whose faces are being read, each with the seq of their newest entry that was
    /// sent without the face, if any.
    reading: BTreeMap<UserId, Option<u64>>,
}

impl Senders {
    pub(super) fn new(faces: Arc<Faces>, reads: mpsc::Sender<(GroupId, UserId)>) -> Self {
        Self {
            faces,
            reads,
            gathered: Vec::new(),
            reading: BTreeMap::new(),
        }
    }

    /// Adds the senders of new entries, and asks for the faces that are not cached.
    pub(super) fn add(&mut self, group: GroupId, entries: &[(u64, SealedEntry)]) {
        for (seq, entry) in entries {
            let Some(user) = sender_of(&entry.header) else {
                continue;
            };
            let is_missing = !self.reading.contains_key(&user) && !self.faces.is_fresh(user);
            if is_missing {
                if self.reads.try_send((group, user)).is_err() {
                    continue;
                }
                self.reading.insert(user, None);
            }
            self.gathered.push((*seq, user));
        }
    }

    /// Whether the batching window has to wait for a face. A slow read delays only one window.
    pub(super) fn is_waiting(&self) -> bool {
        self.reading.values().any(Option::is_none)
    }

    /// Records that the read of a face has ended. Returns whether it was late, so that the face
    /// needs another flush.
    pub(super) fn read_ended(&mut self, user: UserId) -> bool {
        let late = self.reading.remove(&user).flatten();
        self.gathered.extend(late.map(|seq| (seq, user)));
        late.is_some()
    }

    /// Takes the faces to send with the gathered entries, or `None` if there are none. A face that
    /// is still being read follows in a later flush.
    pub(super) fn take_faces(&mut self) -> Option<SenderFaces> {
        let mut faces: Vec<(u64, Face)> = Vec::new();
        for (seq, user) in std::mem::take(&mut self.gathered) {
            match self.reading.get_mut(&user) {
                Some(newest) => *newest = Some(seq),
                None => faces.extend(self.faces.show(user).map(|face| (seq, face))),
            }
        }
        let frame = faces_frame(faces.iter().map(|(_, face)| Arc::clone(face)))?;
        Some(SenderFaces {
            first: faces.iter().map(|(seq, _)| *seq).min()?,
            last: faces.iter().map(|(seq, _)| *seq).max()?,
            faces,
            frame,
        })
    }
}

/// The senders' names and pictures that go out when one batching window closes.
pub(super) struct SenderFaces {
    /// The faces, each with the seq of an entry of its user.
    faces: Vec<(u64, Face)>,
    /// The lowest seq in `faces`. `last` is the highest.
    first: u64,
    last: u64,
    /// The encoded frame with all of `faces`.
    frame: Bytes,
}

impl SenderFaces {
    /// The frame with the faces of those who sent the entries `from` to `to`; `None` if it would be
    /// empty.
    pub(super) fn frame_for(&self, from: u64, to: u64) -> Option<Bytes> {
        if from <= self.first && self.last <= to {
            return Some(self.frame.clone());
        }
        let faces = self.faces.iter();
        let visible = faces.filter(|(seq, _)| (from..=to).contains(seq));
        faces_frame(visible.map(|(_, face)| Arc::clone(face)))
    }
}
