//! The row of a profile, from apply version 18 on.
//!
//! Loading a document costs as much as hundreds of messages, so the row has the version and the
//! [`Header`] beside it: name, topic and pins. Apply changes these fields without loading the
//! document, unless a nearly full profile gets a new name or topic. Loading the document adds the
//! header as one change, which has the same bytes everywhere. That change also raises the
//! generation, so that a replica with a later header replaces one with an earlier header.
//!
//! The row has [`MAGIC`], a checksum of the rest, six numbers (`change`, `header_changes`, the
//! number of pins, and the lengths of the name, the topic and the heads), the pins, the name, the
//! topic, the heads and the document. Numbers have eight bytes.

use super::{GENESIS_ACTOR, HASH_LEN, Profile, ProfileError};

/// The bytes that begin an encoded [`StoredProfile`]. No automerge document begins with them.
const MAGIC: &[u8] = b"FMP2";

/// The short fields of a profile: all but the announcement.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Header {
    pub name: String,
    pub topic: String,
    /// Seqs of the pinned entries, ascending.
    pub pins: Vec<u64>,
}

/// A saved profile whose header can be read and changed without loading it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredProfile {
    change: u64,
    /// How often the header has changed since the document was saved.
    header_changes: u64,
    header: Header,
    heads: Vec<u8>,
    document: Vec<u8>,
}

impl StoredProfile {
    /// Saves a profile as the successor of the row `before`, with the next change number.
    #[must_use]
    pub fn new(profile: &Profile, before: Option<&Self>) -> Self {
        Self {
            change: before.map_or(0, |before| before.change.saturating_add(1)),
            header_changes: 0,
            header: Header {
                name: profile.name(),
                topic: profile.topic(),
                pins: profile.pins(),
            },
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
        let (change, header_changes, count) = (number()?, number()?, number()?);
        let lengths = [number()?, number()?, number()?];
        let pins = (0..count).map(|_| number()).collect::<Option<_>>()?;
        let [name, topic, heads] =
            lengths.map(|length| Some(rest.split_off(..usize::try_from(length).ok()?)?.to_vec()));
        Some(Self {
            change,
            header_changes,
            header: Header {
                name: String::from_utf8(name?).ok()?,
                topic: String::from_utf8(topic?).ok()?,
                pins,
            },
            heads: heads?,
            document: rest.to_vec(),
        })
    }

    /// Encodes the row, in the format that the module's comment describes.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        let Header { name, topic, pins } = &self.header;
        let lengths = [pins.len(), name.len(), topic.len(), self.heads.len()].map(|len| len as u64);
        let changes = [self.change, self.header_changes];
        let numbers = bytes_of(changes.iter().chain(&lengths).chain(pins));
        let texts = [name.as_bytes(), topic.as_bytes()].concat();
        let rest = [&numbers[..], &texts, &self.heads, &self.document].concat();
        [MAGIC, &blake3::hash(&rest).as_bytes()[..], &rest[..]].concat()
    }

    /// A counter that rises with each change of the row. Of two rows, the one with the higher
    /// counter wins.
    #[must_use]
    pub fn change(&self) -> u64 {
        self.change
    }

    /// The saved document. Its name, topic and pins are outdated if the row
    /// [has a newer header](Self::has_newer_header).
    #[must_use]
    pub fn document(&self) -> &[u8] {
        &self.document
    }

    /// Whether the header has changed since the document was saved.
    #[must_use]
    pub fn has_newer_header(&self) -> bool {
        self.header_changes > 0
    }

    /// The current name, topic and pins.
    #[must_use]
    pub fn header(&self) -> &Header {
        &self.header
    }

    /// Changes the header. Returns whether it differs afterwards.
    pub fn change_header(&mut self, change: impl FnOnce(&mut Header)) -> bool {
        let before = self.header.clone();
        change(&mut self.header);
        self.header.pins.sort_unstable();
        self.header.pins.dedup();
        if self.header == before {
            return false;
        }
        self.change = self.change.saturating_add(1);
        self.header_changes = self.header_changes.saturating_add(1);
        true
    }

    /// Identifies this state, like [`Profile::fingerprint_input`]. If the header has changed since
    /// the document was saved, half a hash of the header is appended, which [`Profile::edit_since`]
    /// ignores.
    #[must_use]
    pub fn version(&self) -> Vec<u8> {
        let mut version = self.heads.clone();
        if self.has_newer_header() {
            let Header { name, topic, pins } = &self.header;
            let numbers = [self.header_changes, pins.len() as u64, name.len() as u64];
            let numbers = bytes_of(numbers.iter().chain(pins));
            let header = [&numbers[..], name.as_bytes(), topic.as_bytes()].concat();
            version.extend_from_slice(&blake3::hash(&header).as_bytes()[..HASH_LEN / 2]);
        }
        version
    }

    /// The document with the current header.
    pub(super) fn load(&self, max: usize) -> Result<Profile, ProfileError> {
        let mut profile = Profile::load_document(&self.document, max)?;
        if !self.has_newer_header() {
            return Ok(profile);
        }
        let generation = profile.generation().saturating_add(self.header_changes);
        let author = [GENESIS_ACTOR, &b"header"[..], &generation.to_be_bytes()[..]].concat();
        let (saved, Header { name, topic, pins }) = (profile.pins(), &self.header);
        profile.edit(&author, |editor| {
            editor.set_name(name)?;
            editor.set_topic(topic)?;
            for seq in saved.iter().filter(|seq| !pins.contains(seq)) {
                editor.unpin(*seq)?;
            }
            for seq in pins {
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
