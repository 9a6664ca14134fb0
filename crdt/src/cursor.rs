//! How far a member has read.

/// A read cursor: the last read entry, and the running counts copied from that entry, so
/// that the unread count is a subtraction.
///
/// **Merge law**: the greater cursor by `(seq, count, at_all)` wins, a maximum in a total
/// order. Correct cursors with equal `seq` are equal, so `seq` alone decides between
/// them. The other fields only decide between cursors that no correct writer creates.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Cursor {
    /// The last read entry; 0 if none was read.
    pub seq: u64,
    /// Running number of countable entries at this entry.
    pub count: u64,
    /// Running number of entries that mention all at this entry.
    pub at_all: u64,
}

impl Cursor {
    /// The cursor that is further in the log.
    #[must_use]
    pub fn merge(&self, other: &Self) -> Self {
        *self.max(other)
    }
}
