//! What the check of the indexes needs to compare read counts.

use super::ReadCounts;
use crate::{Read, StoreError, keys};

impl ReadCounts {
    /// Reads all stored counts.
    pub(in crate::index) fn stored_all(read: &dyn Read, place: &[u8]) -> Result<Self, StoreError> {
        let mut counts = Self::default();
        let (from, to) = keys::index::read_counts(place);
        counts.read(read, from, to)?;
        Ok(counts)
    }

    /// The number of keys that these counts take when stored, including the `MARK` key.
    pub(in crate::index) fn keys(&self) -> u64 {
        1 + self.0.len() as u64
    }

    /// Removes counts of zero.
    pub(in crate::index) fn without_zeros(mut self) -> Self {
        self.0.retain(|_, cursors| *cursors != 0);
        self
    }
}
