//! One device's state of a note: the changes that the group's home region has confirmed, and the
//! local edits that it has not confirmed yet.

use bytes::Bytes;
use folkmoot_crdt::note::{Note, NoteError};
use folkmoot_wire::proto::{GetNote, NoteState, NoteValue, WriteNote};
use folkmoot_wire::{Code, limits};

/// One writer's draft of a note. Its edits survive lost responses and new generations of the note.
#[derive(Debug, Clone, Default)]
pub(crate) struct NoteDraft {
    /// A random number, unique to this draft, from which its actor ids and write ids are derived.
    seed: u64,
    /// Number of actor ids and write ids that were derived from `seed` so far.
    drawn: u64,
    /// The Automerge actor id under which this draft makes its edits.
    actor: Vec<u8>,
    /// The generation of the note that the draft is based on; 0 if the home region does not have
    /// the note yet.
    generation: u64,
    /// Number of this generation's changes that the draft has already read.
    known: u32,
    confirmed: Note,
    /// The changes from which `confirmed` is built.
    history: Vec<Bytes>,
    /// The note as the user sees it: `confirmed` plus the unconfirmed changes.
    local: Note,
    /// The write that was sent and still awaits its response.
    sent: Option<WriteNote>,
    /// The id of this draft's last accepted write; 0 if there is none.
    previous: u64,
    unsent: Vec<Bytes>,
    /// Whether the whole note must be read again from the home region, and the unsent changes
    /// rebased onto it.
    must_reload: bool,
}

/// A draft in the local store. The fields are those of [`NoteDraft`].
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct StoredDraft {
    #[prost(fixed64, tag = "1")]
    seed: u64,
    #[prost(uint64, tag = "2")]
    drawn: u64,
    #[prost(bytes = "vec", tag = "3")]
    actor: Vec<u8>,
    #[prost(uint64, tag = "4")]
    generation: u64,
    #[prost(uint32, tag = "5")]
    known: u32,
    #[prost(bytes = "bytes", repeated, tag = "6")]
    history: Vec<Bytes>,
    #[prost(message, optional, tag = "7")]
    sent: Option<WriteNote>,
    #[prost(fixed64, tag = "8")]
    previous: u64,
    #[prost(bytes = "bytes", repeated, tag = "9")]
    unsent: Vec<Bytes>,
    #[prost(bool, tag = "10")]
    must_reload: bool,
}

impl NoteDraft {
    pub(crate) fn new(seed: u64) -> Self {
        let mut draft = Self {
            seed,
            ..Self::default()
        };
        draft.actor = draft.new_actor();
        draft
    }

    pub(crate) fn to_stored(&self) -> StoredDraft {
        StoredDraft {
            seed: self.seed,
            drawn: self.drawn,
            actor: self.actor.clone(),
            generation: self.generation,
            known: self.known,
            history: self.history.clone(),
            sent: self.sent.clone(),
            previous: self.previous,
            unsent: self.unsent.clone(),
            must_reload: self.must_reload,
        }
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
            seed: stored.seed,
            drawn: stored.drawn,
            actor: stored.actor,
            generation: stored.generation,
            known: stored.known,
            confirmed,
            history: stored.history,
            local,
            sent: stored.sent,
            previous: stored.previous,
            unsent: stored.unsent,
            must_reload: stored.must_reload,
        })
    }

    fn confirm(&mut self, changes: &[Bytes]) -> Result<(), NoteError> {
        self.confirmed.apply(changes)?;
        for change in changes {
            if !self.history.contains(change) {
                self.history.push(change.clone());
            }
        }
        Ok(())
    }

    fn new_actor(&mut self) -> Vec<u8> {
        self.drawn += 1;
        [self.seed.to_be_bytes(), self.drawn.to_be_bytes()].concat()
    }

    pub(crate) fn text(&self) -> String {
        self.local.text()
    }

    pub(crate) fn is_saved(&self) -> bool {
        self.sent.is_none() && self.unsent.is_empty()
    }

    pub(crate) fn edit(
        &mut self,
        edit: impl FnOnce(&mut Note, &[u8]) -> Result<Option<Vec<u8>>, NoteError>,
    ) -> Result<(), NoteError> {
        let change = edit(&mut self.local, &self.actor)?;
        self.unsent.extend(change.map(Bytes::from));
        let bytes: usize = self.unsent.iter().map(Bytes::len).sum();
        // If the unsent changes grow large, force a rebase, which merges them into one much smaller
        // change.
        self.must_reload |= self.unsent.len() > 1 && bytes > limits::NOTE.write / 2;
        Ok(())
    }

    /// Returns the next write request, without its group and note id. `None` means that the caller
    /// should read the note instead.
    pub(crate) fn next_write(&mut self) -> Result<Option<WriteNote>, NoteError> {
        if self.sent.is_none() && self.must_reload && self.generation == 0 {
            self.rebase(&[])?;
        }
        if self.sent.is_none() && !self.unsent.is_empty() && !self.must_reload {
            self.drawn += 1;
            self.sent = Some(WriteNote {
                generation: self.generation,
                changes: std::mem::take(&mut self.unsent),
                write: self.seed.wrapping_add(self.drawn).max(1),
                previous: self.previous,
                ..WriteNote::default()
            });
        }
        Ok(self.sent.clone())
    }

    /// Records that the home region has accepted the pending write.
    pub(crate) fn accepted(&mut self) -> Result<(), NoteError> {
        if let Some(sent) = self.sent.take() {
            self.previous = sent.write;
            self.generation = self.generation.max(1);
            self.confirm(&sent.changes)?;
        }
        Ok(())
    }

    /// Records that the home region has permanently refused the pending write. Its changes become
    /// unsent again.
    pub(crate) fn refused(&mut self, code: Code) {
        if let Some(sent) = self.sent.take() {
            self.unsent.splice(0..0, sent.changes);
        }
        self.must_reload |= matches!(code, Code::Conflict | Code::TooLarge);
    }

    /// Returns the request for the changes that the draft lacks, without its group and note id.
    pub(crate) fn next_read(&self) -> GetNote {
        GetNote {
            generation: if self.must_reload { 0 } else { self.generation },
            known: self.known,
            ..GetNote::default()
        }
    }

    /// Applies the response to [`NoteDraft::next_read`]. No write may be pending.
    pub(crate) fn read(&mut self, state: &NoteState, value: &NoteValue) -> Result<(), NoteError> {
        let count = state.skipped + value.changes.len() as u32;
        if self.must_reload || value.generation > self.generation {
            self.rebase(&value.changes)?;
            (self.generation, self.known) = (value.generation, count);
        } else if value.generation == self.generation {
            self.confirm(&value.changes)?;
            self.local.apply(&value.changes)?;
            self.known = self.known.max(count);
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
        if !self.unsent.is_empty() {
            let mut merged = self.local.clone();
            if self.generation > 0 {
                let change = self.confirmed.clone().set_text(&actor, &theirs.text())?;
                merged.apply(change.as_slice())?;
            }
            let change = local.set_text(&actor, &merged.text())?;
            self.unsent = change.map(Bytes::from).into_iter().collect();
        }
        (self.confirmed, self.local, self.actor) = (theirs, local, actor);
        self.history = history.to_vec();
        self.must_reload = false;
        Ok(())
    }
}

#[cfg(test)]
mod tests;
