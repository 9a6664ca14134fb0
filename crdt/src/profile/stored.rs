//! The row of a profile, from apply version 18 on.
//!
//! Loading a document costs as much as hundreds of messages, so the row has the pins and the version
//! beside it. A pin changes only these. Whoever loads the document adds the pins as one change, which
//! has the same bytes everywhere. It also raises the generation, so that a copy with later pins
//! replaces one with earlier pins.
//!
//! The row has [`MAGIC`], a checksum of the rest, four numbers (`change`, `repinned`, the number of
//! pins, the length of the heads), the pins, the heads and the document. Numbers have eight bytes.

use super::{GENESIS_ACTOR, HASH_LEN, Profile, ProfileError};

/// No automerge document begins like this.
const MAGIC: &[u8] = b"FMP1";

/// A saved profile whose pins can be read and changed without loading it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredProfile {
    change: u64,
    /// How often the pins have changed since the document was saved.
    repinned: u64,
    pins: Vec<u64>,
    heads: Vec<u8>,
    document: Vec<u8>,
}

impl StoredProfile {
    /// Saves a profile as the successor of the row `before`, with the next change number.
    #[must_use]
    pub fn new(profile: &Profile, before: Option<&Self>) -> Self {
        Self {
            change: before.map_or(0, |before| before.change.saturating_add(1)),
            repinned: 0,
            pins: profile.pins(),
            heads: profile.fingerprint_input(),
            document: profile.save(),
        }
    }

    /// Whether `row` is an encoded `StoredProfile`. Apply versions before 18 write only the
    /// document.
    #[must_use]
    pub fn is_in(row: &[u8]) -> bool {
        row.starts_with(MAGIC)
    }

    /// Reads a row. Returns `None` for a row of an earlier apply version, which is only a document.
    ///
    /// # Errors
    /// If the row is damaged.
    pub fn parse(row: &[u8]) -> Result<Option<Self>, ProfileError> {
        let damaged = || ProfileError::Malformed {
            what: "document",
            why: "its row is damaged".to_owned(),
        };
        let parsed = row.strip_prefix(MAGIC).map(Self::from_checked);
        parsed.map(|stored| stored.ok_or_else(damaged)).transpose()
    }

    /// Decodes what follows [`MAGIC`]. `None` if the checksum or a length is wrong.
    fn from_checked(bytes: &[u8]) -> Option<Self> {
        let (checksum, mut rest) = bytes.split_first_chunk::<HASH_LEN>()?;
        if blake3::hash(rest).as_bytes() != checksum {
            return None;
        }
        let mut number = || {
            let (first, later) = rest.split_first_chunk::<8>()?;
            rest = later;
            Some(u64::from_be_bytes(*first))
        };
        let (change, repinned, count, length) = (number()?, number()?, number()?, number()?);
        let pins = (0..count).map(|_| number()).collect::<Option<_>>()?;
        let (heads, document) = rest.split_at_checked(usize::try_from(length).ok()?)?;
        Some(Self {
            change,
            repinned,
            pins,
            heads: heads.to_vec(),
            document: document.to_vec(),
        })
    }

    /// Encodes the row, in the format that the module's comment describes.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        let (count, length) = (self.pins.len() as u64, self.heads.len() as u64);
        let numbers = [self.change, self.repinned, count, length];
        let numbers = bytes_of(numbers.iter().chain(&self.pins));
        let rest = [&numbers[..], &self.heads[..], &self.document[..]].concat();
        [MAGIC, &blake3::hash(&rest).as_bytes()[..], &rest[..]].concat()
    }

    /// A counter that rises with each change of the row. Of two rows, the one with the higher
    /// counter wins.
    #[must_use]
    pub fn change(&self) -> u64 {
        self.change
    }

    /// The saved document. Its pins are outdated if the row [is repinned](Self::is_repinned).
    #[must_use]
    pub fn document(&self) -> &[u8] {
        &self.document
    }

    /// Whether the pins have changed since the document was saved.
    #[must_use]
    pub fn is_repinned(&self) -> bool {
        self.repinned > 0
    }

    /// Seqs of the pinned entries, ascending.
    #[must_use]
    pub fn pins(&self) -> &[u64] {
        &self.pins
    }

    /// Replaces the pins. Returns whether they differ.
    pub fn set_pins(&mut self, mut pins: Vec<u64>) -> bool {
        pins.sort_unstable();
        pins.dedup();
        if pins == self.pins {
            return false;
        }
        self.pins = pins;
        self.change = self.change.saturating_add(1);
        self.repinned = self.repinned.saturating_add(1);
        true
    }

    /// Identifies this state, like [`Profile::fingerprint_input`]. If the pins have changed since
    /// the document was saved, half a hash of them is appended, which [`Profile::edit_since`]
    /// ignores.
    #[must_use]
    pub fn version(&self) -> Vec<u8> {
        let mut version = self.heads.clone();
        if self.is_repinned() {
            let pins = bytes_of(self.pins.iter().chain([&self.repinned]));
            version.extend_from_slice(&blake3::hash(&pins).as_bytes()[..HASH_LEN / 2]);
        }
        version
    }

    /// The document with the current pins.
    pub(super) fn load(&self, max: usize) -> Result<Profile, ProfileError> {
        let mut profile = Profile::load_document(&self.document, max)?;
        if !self.is_repinned() {
            return Ok(profile);
        }
        let generation = profile.generation().saturating_add(self.repinned);
        let author = [GENESIS_ACTOR, &b"pins"[..], &generation.to_be_bytes()[..]].concat();
        let saved = profile.pins();
        profile.edit(&author, |editor| {
            for seq in saved.iter().filter(|seq| !self.pins.contains(seq)) {
                editor.unpin(*seq)?;
            }
            for seq in &self.pins {
                editor.pin(*seq)?;
            }
            editor.set_generation(generation)
        })?;
        Ok(profile)
    }
}

fn bytes_of<'a>(numbers: impl Iterator<Item = &'a u64>) -> Vec<u8> {
    numbers.flat_map(|number| number.to_be_bytes()).collect()
}

#[cfg(test)]
mod tests;
