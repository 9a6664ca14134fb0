//! One device's state of a note: the changes that the group's home region has confirmed, and the
//! local edits that it has not confirmed yet.

use bytes::Bytes;
use folkmoot_crdt::note::{Note, NoteError};
use folkmoot_wire::proto::{GetNote, NoteState, NoteValue, WriteNote};
use folkmoot_wire::{Code, limits};

/// One writer's draft of a note. Its edits survive lost responses and new generations of the note.
#[derive(Debug, Clone, Default)]
pub(crate) struct NoteDraft {
    stored: StoredDraft,
    /// The note as the home region has confirmed it.
    confirmed: Note,
    /// The note as the user sees it: `confirmed` plus the unconfirmed changes.
    local: Note,
}

/// The part of a [`NoteDraft`] that the local store keeps, and from which the rest is rebuilt.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct StoredDraft {
    /// A random number, unique to this draft, from which its actor ids and write ids are derived.
    #[prost(fixed64, tag = "1")]
    seed: u64,
    /// Number of actor ids and write ids that were derived from `seed` so far.
    #[prost(uint64, tag = "2")]
    ids_derived: u64,
    /// The Automerge actor id under which this draft makes its edits.
    #[prost(bytes = "vec", tag = "3")]
    actor: Vec<u8>,
    /// The generation of the note that the draft is based on; 0 if the home region does not have
    /// the note yet.
    #[prost(uint64, tag = "4")]
    generation: u64,
    /// Number of this generation's changes that the draft has already read.
    #[prost(uint32, tag = "5")]
    known: u32,
    /// The changes from which the confirmed note is built.
    #[prost(bytes = "bytes", repeated, tag = "6")]
    history: Vec<Bytes>,
    /// The write that was sent and still awaits its response.
    #[prost(message, optional, tag = "7")]
    sent: Option<WriteNote>,
    /// The id of this draft's last accepted write; 0 if there is none.
    #[prost(fixed64, tag = "8")]
    previous: u64,
    /// The local Automerge changes that are in no write yet.
    #[prost(bytes = "bytes", repeated, tag = "9")]
    unsent: Vec<Bytes>,
    /// Whether the whole note must be read again from the home region, and the unsent changes
    /// rebased onto it.
    #[prost(bool, tag = "10")]
    must_reload: bool,
}

impl NoteDraft {
    pub(crate) fn new(seed: u64) -> Self {
        let mut draft = Self::default();
        draft.stored.seed = seed;
        draft.stored.actor = draft.new_actor();
        draft
    }

    pub(crate) fn to_stored(&self) -> StoredDraft {
        self.stored.clone()
    }

    /// Restores a stored draft. Its pending write is retried unchanged, so that the home region
    /// recognizes a duplicate.
    pub(crate) fn from_stored(stored: StoredDraft) -> Result<Self, NoteError> {
        let confirmed = Note::load(&stored.history)?;
        let mut local = confirmed.clone();
        // Apply the changes one by one, because together they can exceed the size that a note may
        // load at once.
        let sent = stored.sent.iter().flat_map(|write| &write.changes);
        for change in sent.chain(&stored.unsent) {
            local.apply(&[change])?;
        }
        Ok(Self {
            stored,
            confirmed,
            local,
        })
    }

    fn confirm(&mut self, changes: &[Bytes]) -> Result<(), NoteError> {
        self.confirmed.apply(changes)?;
        for change in changes {
            if !self.stored.history.contains(change) {
                self.stored.history.push(change.clone());
            }
        }
        Ok(())
    }

    fn new_actor(&mut self) -> Vec<u8> {
        self.stored.ids_derived += 1;
        [self.stored.seed, self.stored.ids_derived]
            .map(u64::to_be_bytes)
            .concat()
    }

    pub(crate) fn text(&self) -> String {
        self.local.text()
    }

    pub(crate) fn is_saved(&self) -> bool {
        self.stored.sent.is_none() && self.stored.unsent.is_empty()
    }

    pub(crate) fn edit(
        &mut self,
        edit: impl FnOnce(&mut Note, &[u8]) -> Result<Option<Vec<u8>>, NoteError>,
    ) -> Result<(), NoteError> {
        let change = edit(&mut self.local, &self.stored.actor)?;
        self.stored.unsent.extend(change.map(Bytes::from));
        let bytes: usize = self.stored.unsent.iter().map(Bytes::len).sum();
        // If the unsent changes grow large, force a rebase, which merges them into one much smaller
        // change.
        self.stored.must_reload |= self.stored.unsent.len() > 1 && bytes > limits::NOTE.write / 2;
        Ok(())
    }

    /// Returns the next write request, without its group and note id. `None` means that the caller
    /// should read the note instead.
    pub(crate) fn next_write(&mut self) -> Result<Option<WriteNote>, NoteError> {
        if self.stored.sent.is_none() && self.stored.must_reload && self.stored.generation == 0 {
            self.rebase(&[])?;
        }
        let stored = &mut self.stored;
        if stored.sent.is_none() && !stored.unsent.is_empty() && !stored.must_reload {
            stored.ids_derived += 1;
            stored.sent = Some(WriteNote {
                generation: stored.generation,
                changes: std::mem::take(&mut stored.unsent),
                write: stored.seed.wrapping_add(stored.ids_derived).max(1),
                previous: stored.previous,
                ..WriteNote::default()
            });
        }
        Ok(stored.sent.clone())
    }

    /// Records that the home region has accepted the pending write.
    pub(crate) fn accepted(&mut self) -> Result<(), NoteError> {
        if let Some(sent) = self.stored.sent.take() {
            self.stored.previous = sent.write;
            self.stored.generation = self.stored.generation.max(1);
            self.confirm(&sent.changes)?;
        }
        Ok(())
    }

    /// Records that the home region has permanently refused the pending write. Its changes become
    /// unsent again.
    pub(crate) fn refused(&mut self, code: Code) {
        if let Some(sent) = self.stored.sent.take() {
            self.stored.unsent.splice(0..0, sent.changes);
        }
        self.stored.must_reload |= matches!(code, Code::Conflict | Code::TooLarge);
    }

    /// Returns the request for the changes that the draft lacks, without its group and note id.
    pub(crate) fn next_read(&self) -> GetNote {
        let generation = match self.stored.must_reload {
            true => 0,
            false => self.stored.generation,
        };
        GetNote {
            generation,
            known: self.stored.known,
            ..GetNote::default()
        }
    }

    /// Applies the response to [`NoteDraft::next_read`]. No write may be pending.
    pub(crate) fn read(&mut self, state: &NoteState, value: &NoteValue) -> Result<(), NoteError> {
        let count = state.skipped + value.changes.len() as u32;
        if self.stored.must_reload || value.generation > self.stored.generation {
            self.rebase(&value.changes)?;
            (self.stored.generation, self.stored.known) = (value.generation, count);
        } else if value.generation == self.stored.generation {
            self.confirm(&value.changes)?;
            self.local.apply(&value.changes)?;
            self.stored.known = self.stored.known.max(count);
        }
        Ok(())
    }

    /// Rebases the draft onto another history. The text that others have written meanwhile is
    /// turned into a change of the old history, where automerge merges it with the unsent edits.
    /// The merged text becomes a single unsent change of the new history.
    fn rebase(&mut self, history: &[Bytes]) -> Result<(), NoteError> {
        let theirs = Note::load(history)?;
        let mut local = theirs.clone();
        let actor = self.new_actor();
        if !self.stored.unsent.is_empty() {
            let mut merged = self.local.clone();
            if self.stored.generation > 0 {
                let change = self.confirmed.clone().set_text(&actor, &theirs.text())?;
                merged.apply(change.as_slice())?;
            }
            let change = local.set_text(&actor, &merged.text())?;
            self.stored.unsent = change.map(Bytes::from).into_iter().collect();
        }
        (self.confirmed, self.local, self.stored.actor) = (theirs, local, actor);
        self.stored.history = history.to_vec();
        self.stored.must_reload = false;
        Ok(())
    }
}

#[cfg(test)]
mod tests;
