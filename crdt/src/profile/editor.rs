//! Edits a profile.

use automerge::transaction::{Transactable, Transaction};
use automerge::{ObjId, ObjType, ROOT, ReadDoc, Value};

use super::{ANNOUNCEMENT, GENERATION, NAME, PINS, ProfileError, TOPIC, get, pinned, text};

/// Changes the fields of a profile in the callback of [`super::Profile::edit`]. Setting an
/// unchanged value writes nothing.
pub struct Editor<'a, 'doc> {
    tx: &'a mut Transaction<'doc>,
}

fn failed(error: automerge::AutomergeError) -> ProfileError {
    ProfileError::Conflict(error.to_string())
}

impl<'a, 'doc> Editor<'a, 'doc> {
    pub(super) fn new(tx: &'a mut Transaction<'doc>) -> Self {
        Self { tx }
    }

    fn set_register(&mut self, field: &str, value: &str) -> Result<(), ProfileError> {
        if text(&*self.tx, field) == value {
            return Ok(());
        }
        self.tx.put(ROOT, field, value).map_err(failed)
    }

    pub(super) fn set_generation(&mut self, generation: u64) -> Result<(), ProfileError> {
        self.tx.put(ROOT, GENERATION, generation).map_err(failed)
    }

    /// Sets the name.
    ///
    /// # Errors
    /// If the document cannot be changed.
    pub fn set_name(&mut self, name: &str) -> Result<(), ProfileError> {
        self.set_register(NAME, name)
    }

    /// Sets the topic.
    ///
    /// # Errors
    /// If the document cannot be changed.
    pub fn set_topic(&mut self, topic: &str) -> Result<(), ProfileError> {
        self.set_register(TOPIC, topic)
    }

    /// Changes the announcement to this text. This replaces only the part between the first and
    /// the last difference, so that it merges with concurrent edits.
    ///
    /// # Errors
    /// If the document cannot be changed.
    pub fn set_announcement(&mut self, announcement: &str) -> Result<(), ProfileError> {
        let id = match get(&*self.tx, ANNOUNCEMENT) {
            Some((Value::Object(ObjType::Text), id)) => id,
            _ => self
                .tx
                .put_object(ROOT, ANNOUNCEMENT, ObjType::Text)
                .map_err(failed)?,
        };
        // The library could find smaller edits, but it would need seconds for long texts.
        let old: Vec<char> = self.tx.text(&id).map_err(failed)?.chars().collect();
        let new: Vec<char> = announcement.chars().collect();
        let same = |(a, b): &(&char, &char)| a == b;
        let start = old.iter().zip(&new).take_while(same).count();
        let (old, new) = (&old[start..], &new[start..]);
        let end = old.iter().rev().zip(new.iter().rev()).take_while(same);
        let end = end.count();
        let (deleted, new) = (old.len() - end, &new[..new.len() - end]);
        if deleted == 0 && new.is_empty() {
            return Ok(());
        }
        let new: String = new.iter().collect();
        let deleted = deleted.cast_signed();
        (self.tx.splice_text(&id, start, deleted, &new)).map_err(failed)
    }

    fn pins(&mut self) -> Result<ObjId, ProfileError> {
        match get(&*self.tx, PINS) {
            Some((Value::Object(ObjType::Map), id)) => Ok(id),
            _ => self.tx.put_object(ROOT, PINS, ObjType::Map).map_err(failed),
        }
    }

    /// Pins the entry `seq`.
    ///
    /// # Errors
    /// If the document cannot be changed.
    pub fn pin(&mut self, seq: u64) -> Result<(), ProfileError> {
        let (pins, key) = (self.pins()?, seq.to_string());
        if pinned(&*self.tx, &pins, &key).is_some() {
            return Ok(());
        }
        self.tx.put(&pins, key, true).map_err(failed)
    }

    /// Removes the pin of the entry `seq`.
    ///
    /// # Errors
    /// If the document cannot be changed.
    pub fn unpin(&mut self, seq: u64) -> Result<(), ProfileError> {
        let (pins, key) = (self.pins()?, seq.to_string());
        if self.tx.get(&pins, &key).map_err(failed)?.is_none() {
            return Ok(());
        }
        self.tx.delete(&pins, key).map_err(failed)
    }
}
