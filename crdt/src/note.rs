//! A note is a page that members edit together: an automerge document with one text.
//!
//! It is stored as the list of its changes, so that a reader can get the new ones from a node that
//! never loads the document. At the home of the group, [`accept`] decides which changes are added
//! to the list.

use std::collections::BTreeSet;

use automerge::transaction::{CommitOptions, Transactable, Transaction};
use automerge::{
    ActorId, Automerge, AutomergeError, Change, ChangeHash, ObjId, ObjType, ROOT, ReadDoc, Value,
};

use crate::profile::{ProfileError, guard};

const TEXT: &str = "text";
/// Prefix of the automerge actor id that writes the first change of each later generation. The
/// generation's number follows it.
const HOME_ACTOR: &[u8] = b"folkmoot";
/// Maximum size of a list of changes that is parsed, in bytes. Lists that [`accept`] has allowed
/// stay far below it.
const READ_MAX: usize = 256 * 1024;

/// The size limits of a note, in bytes.
#[derive(Debug, Clone, Copy)]
pub struct Limits {
    /// Maximum size of the text.
    pub text: usize,
    /// Maximum size of the changes of one write, and also their maximum number of operations.
    pub write: usize,
    /// Maximum size of all changes of a generation, and also their maximum number of operations.
    pub history: usize,
}

/// Why changes were rejected. The note stays as it was.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NoteError {
    /// The text would be too long.
    #[error("the note would have {got} bytes, more than the {max} allowed: shorten it")]
    TooLong { got: usize, max: usize },
    /// One write has too many bytes or operations.
    #[error("the changes have more than {0} bytes or operations: shorten the note")]
    TooManyChanges(usize),
    /// The data is not an automerge change, or is a kind of change that is not accepted.
    #[error("not an acceptable change of a note: {0}")]
    Malformed(String),
    /// The changes depend on unknown ones, or contradict known ones.
    #[error("the changes do not fit the note ({0}): read it again and repeat the edit")]
    Conflict(String),
}

/// A replica of one generation of a note.
#[derive(Debug, Clone, Default)]
pub struct Note {
    doc: Automerge,
}

impl Note {
    /// Reads a list of changes.
    ///
    /// # Errors
    /// As [`Note::apply`].
    pub fn load(changes: &[impl AsRef<[u8]>]) -> Result<Self, NoteError> {
        let mut note = Self::default();
        note.apply(changes)?;
        Ok(note)
    }

    /// Adds changes, either all or none. Known ones have no effect.
    ///
    /// # Errors
    /// If one is invalid, depends on a missing one or contradicts a known one.
    pub fn apply(&mut self, changes: &[impl AsRef<[u8]>]) -> Result<(), NoteError> {
        *self = self.clone().with(parse(changes, READ_MAX)?)?;
        Ok(())
    }

    /// Returns the note with these changes applied. Fails if they conflict or lack dependencies.
    fn with(mut self, changes: Vec<Change>) -> Result<Self, NoteError> {
        guard::guard_call("change", || self.doc.apply_changes(changes))
            .map_err(|error| NoteError::Conflict(reason(error)))?;
        match self.doc.get_missing_deps(&[]).is_empty() {
            true => Ok(self),
            false => Err(NoteError::Conflict("earlier changes are missing".into())),
        }
    }

    /// The text; empty before the first change.
    #[must_use]
    pub fn text(&self) -> String {
        let text = text_id(&self.doc).and_then(|id| self.doc.text(id).ok());
        text.unwrap_or_default()
    }

    /// Changes the note's text to `text` with the fewest edits, as the author `actor`. Returns the
    /// change, or `None` if the text is the same. An author must never make two changes from the
    /// same state.
    ///
    /// # Errors
    /// If the document cannot be changed.
    pub fn set_text(&mut self, actor: &[u8], text: &str) -> Result<Option<Vec<u8>>, NoteError> {
        self.edit(actor, |tx, id| tx.update_text(id, text))
    }

    /// Replaces `deleted` characters at the position `at` with `inserted`. Otherwise as
    /// [`Note::set_text`].
    ///
    /// # Errors
    /// If the position is beyond the text.
    pub fn splice(
        &mut self,
        actor: &[u8],
        (at, deleted): (usize, usize),
        inserted: &str,
    ) -> Result<Option<Vec<u8>>, NoteError> {
        let deleted = isize::try_from(deleted).unwrap_or(isize::MAX);
        self.edit(actor, |tx, id| tx.splice_text(id, at, deleted, inserted))
    }

    fn edit(
        &mut self,
        actor: &[u8],
        write: impl FnOnce(&mut Transaction<'_>, &ObjId) -> Result<(), AutomergeError>,
    ) -> Result<Option<Vec<u8>>, NoteError> {
        let before = self.doc.get_heads();
        self.doc.set_actor(ActorId::from(actor));
        let made = self.doc.transact_with(
            // Not the current time: this crate reads no clock.
            |()| CommitOptions::default().with_time(0),
            |tx| {
                let id = match text_id(&*tx) {
                    Some(id) => id,
                    None => tx.put_object(ROOT, TEXT, ObjType::Text)?,
                };
                write(tx, &id)
            },
        );
        made.map_err(|failure| NoteError::Malformed(failure.error.to_string()))?;
        let made = self.doc.get_changes(&before);
        Ok(made.first().map(|change| change.raw_bytes().to_vec()))
    }

    /// The text as of the changes `heads` and their dependencies.
    fn text_at(&self, heads: &[ChangeHash]) -> Result<String, AutomergeError> {
        match self.doc.get_at(ROOT, TEXT, heads)? {
            Some((_, id)) => self.doc.text_at(id, heads),
            None => Ok(String::new()),
        }
    }

    /// Returns the text, or an error if the document contains anything else.
    fn only_text(&self) -> Result<String, AutomergeError> {
        let is_alone = self.doc.length(ROOT) == 1 && self.doc.get_all(ROOT, TEXT)?.len() == 1;
        match text_id(&self.doc) {
            Some(id) if is_alone => self.doc.text(id),
            _ => Err(AutomergeError::InvalidOp(ObjType::Map)),
        }
    }
}

/// What a write does to the list of changes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum History {
    /// The changes at these indexes of the write are new, and are appended to the list.
    Grows(Vec<usize>),
    /// The list is full. This change, which has the whole text, begins the next generation.
    Restarts(Vec<u8>),
}

/// The result of a write that [`accept`] has allowed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Accepted {
    pub history: History,
    /// The text before the write.
    pub before: String,
    /// The text after the write.
    pub text: String,
    /// The cost of the check: the sum of the bytes and operations that had to be loaded.
    pub weight: usize,
}

/// Validates the new changes `written` against a note whose current `generation` consists of the
/// changes `held`. All replicas get the same result.
///
/// # Errors
/// If the changes are invalid or too large, or do not fit those that are held.
pub fn accept<B: AsRef<[u8]>>(
    held: &[B],
    written: &[B],
    generation: u64,
    limits: Limits,
) -> Result<Accepted, NoteError> {
    let written = parse(written, limits.write)?;
    let mut all = parse(held, READ_MAX)?;
    let mut hashes: BTreeSet<_> = all.iter().map(Change::hash).collect();
    let parents: BTreeSet<_> = all.iter().flat_map(Change::deps).copied().collect();
    let heads: Vec<_> = hashes.difference(&parents).copied().collect();
    let mut new = Vec::new();
    for (position, change) in written.into_iter().enumerate() {
        if hashes.insert(change.hash()) {
            new.push(position);
            all.push(change);
        }
    }
    guard::weigh(&all, limits.history + limits.write).map_err(|error| {
        // An operation counter is also ahead if earlier changes are missing.
        let mut needed = all.iter().flat_map(Change::deps);
        match needed.all(|hash| hashes.contains(hash)) {
            true => malformed(error),
            false => NoteError::Conflict("earlier changes are missing".into()),
        }
    })?;
    let bytes: usize = all.iter().map(|change| change.raw_bytes().len()).sum();
    let operations: usize = all.iter().map(Change::len).sum();
    let note = Note::default().with(all)?;
    let text = guard::guard_call("change", || note.only_text())
        .map_err(|_| NoteError::Malformed(format!("a note has only a text at the key {TEXT}")))?;
    if text.len() > limits.text {
        let (got, max) = (text.len(), limits.text);
        return Err(NoteError::TooLong { got, max });
    }
    let history = match bytes.max(operations) > limits.history {
        true => History::Restarts(restart(generation, &text)?),
        false => History::Grows(new),
    };
    Ok(Accepted {
        history,
        before: guard::guard_call("change", || note.text_at(&heads)).unwrap_or_default(),
        text,
        weight: bytes + operations,
    })
}

/// Builds the first change of the generation after `generation`. It contains `text`, and none of
/// its history.
///
/// # Errors
/// If the document cannot be made.
pub fn restart(generation: u64, text: &str) -> Result<Vec<u8>, NoteError> {
    let actor = [HOME_ACTOR, &generation.saturating_add(1).to_be_bytes()].concat();
    let first = Note::default().splice(&actor, (0, 0), text)?;
    Ok(first.unwrap_or_default())
}

/// Parses changes that have at most `max` bytes and `max` operations.
fn parse(changes: &[impl AsRef<[u8]>], max: usize) -> Result<Vec<Change>, NoteError> {
    let (mut parsed, mut bytes, mut operations) = (Vec::new(), 0, 0);
    for change in changes.iter().map(AsRef::as_ref) {
        bytes += change.len();
        if bytes > max {
            return Err(NoteError::TooManyChanges(max));
        }
        guard::change(change, max).map_err(malformed)?;
        let change = guard::guard_call("change", || Change::try_from(change)).map_err(malformed)?;
        operations += change.len();
        if operations > max {
            return Err(NoteError::TooManyChanges(max));
        }
        parsed.push(change);
    }
    Ok(parsed)
}

fn text_id(doc: &impl ReadDoc) -> Option<ObjId> {
    match doc.get(ROOT, TEXT).ok()?? {
        (Value::Object(ObjType::Text), id) => Some(id),
        _ => None,
    }
}

fn malformed(error: ProfileError) -> NoteError {
    NoteError::Malformed(reason(error))
}

fn reason(error: ProfileError) -> String {
    match error {
        ProfileError::Malformed { why, .. } => why,
        other => other.to_string(),
    }
}

#[cfg(test)]
mod tests;
