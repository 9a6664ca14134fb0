//! The types that can follow the kind in a row key.

use crate::id::IdError;
use crate::{GroupId, ObjectId, UserId};

/// A part of a row key. Its bytes have a fixed length, and sort like its values.
pub(super) trait KeyPart: Sized {
    fn write(&self, key: &mut Vec<u8>);
    fn read(reader: &mut KeyReader) -> Result<Self, IdError>;
}

impl KeyPart for u64 {
    fn write(&self, key: &mut Vec<u8>) {
        key.extend_from_slice(&self.to_be_bytes());
    }

    fn read(reader: &mut KeyReader) -> Result<Self, IdError> {
        reader.take().map(Self::from_be_bytes)
    }
}

impl<const N: usize> KeyPart for [u8; N] {
    fn write(&self, key: &mut Vec<u8>) {
        key.extend_from_slice(self);
    }

    fn read(reader: &mut KeyReader) -> Result<Self, IdError> {
        reader.take()
    }
}

impl KeyPart for UserId {
    fn write(&self, key: &mut Vec<u8>) {
        key.extend_from_slice(self.as_bytes());
    }

    fn read(reader: &mut KeyReader) -> Result<Self, IdError> {
        Self::from_slice(&reader.take::<{ UserId::LEN }>()?)
    }
}

impl KeyPart for GroupId {
    fn write(&self, key: &mut Vec<u8>) {
        key.extend_from_slice(self.as_bytes());
    }

    fn read(reader: &mut KeyReader) -> Result<Self, IdError> {
        Self::from_slice(&reader.take::<{ GroupId::LEN }>()?)
    }
}

impl KeyPart for ObjectId {
    fn write(&self, key: &mut Vec<u8>) {
        key.extend_from_slice(&self.to_bytes());
    }

    fn read(reader: &mut KeyReader) -> Result<Self, IdError> {
        Self::from_slice(&reader.take::<{ ObjectId::LEN }>()?)
    }
}

/// Reads a row key from its beginning to its end.
pub(super) struct KeyReader<'a> {
    len: usize,
    rest: &'a [u8],
}

impl<'a> KeyReader<'a> {
    pub(super) fn new(key: &'a [u8]) -> Self {
        Self {
            len: key.len(),
            rest: key,
        }
    }

    /// The next `N` bytes.
    pub(super) fn take<const N: usize>(&mut self) -> Result<[u8; N], IdError> {
        let split = self.rest.split_first_chunk();
        let (part, rest) = split.ok_or_else(|| self.wrong_length(N))?;
        self.rest = rest;
        Ok(*part)
    }

    /// Fails if the key has more bytes.
    pub(super) fn end(self) -> Result<(), IdError> {
        match self.rest {
            [] => Ok(()),
            _ => Err(self.wrong_length(0)),
        }
    }

    fn wrong_length(&self, expected_rest: usize) -> IdError {
        IdError::Length {
            what: "row key",
            expected: self.len - self.rest.len() + expected_rest,
            got: self.len,
        }
    }
}
