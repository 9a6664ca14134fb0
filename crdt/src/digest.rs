//! Digests of sets of rows. Two digests are equal if and only if the sets are, whatever
//! the order of the changes.
//!
//! The fingerprint of a row is its keyed BLAKE3 hash. The digest of a set is the sum of
//! the fingerprints modulo 2^256 (Bellare and Micciancio, "A New Paradigm for
//! Collision-Free Hashing", 1997: AdHash), so a change of one row costs one addition. The
//! key belongs to the cluster: without it an attacker cannot search for rows whose
//! fingerprints cancel each other out.

/// Length of a fingerprint and of a sum, in bytes.
pub const LEN: usize = 32;

/// The keyed hash of one row.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Fingerprint(pub [u8; LEN]);

impl Fingerprint {
    /// Hashes a row's key and its value in canonical bytes with the cluster's key.
    #[must_use]
    pub fn of(cluster_key: &[u8; LEN], key: &[u8], value: &[u8]) -> Self {
        let mut hasher = blake3::Hasher::new_keyed(cluster_key);
        // Includes the length, so that no byte can move from the key to the value.
        hasher.update(&(key.len() as u64).to_be_bytes());
        hasher.update(key);
        hasher.update(value);
        Self(*hasher.finalize().as_bytes())
    }
}

/// The digest of a set of rows. The default is that of the empty set.
///
/// **Law**: `combine` is commutative and associative, and the default is its identity. It
/// is not idempotent, because it joins *disjoint* sets. `remove` reverts `insert`. So the
/// digest of a range equals the combined digests of its parts, however it is split.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub struct RowSetDigest {
    /// Sum of the fingerprints modulo 2^256, big-endian.
    pub sum: [u8; LEN],
    /// Number of rows.
    pub count: u64,
}

impl RowSetDigest {
    /// Adds a row.
    pub fn insert(&mut self, row: &Fingerprint) {
        add(&mut self.sum, &row.0);
        self.count = self.count.wrapping_add(1);
    }

    /// Removes a row that is in the set.
    pub fn remove(&mut self, row: &Fingerprint) {
        subtract(&mut self.sum, &row.0);
        self.count = self.count.wrapping_sub(1);
    }

    /// Replaces a row; `old` is `None` if it did not exist.
    pub fn replace(&mut self, old: Option<&Fingerprint>, new: &Fingerprint) {
        if let Some(old) = old {
            self.remove(old);
        }
        self.insert(new);
    }

    /// The digest of the union of this set and a disjoint one.
    #[must_use]
    pub fn combine(&self, other: &Self) -> Self {
        let mut both = *self;
        add(&mut both.sum, &other.sum);
        both.count = both.count.wrapping_add(other.count);
        both
    }
}

impl<'a> FromIterator<&'a Fingerprint> for RowSetDigest {
    fn from_iter<I: IntoIterator<Item = &'a Fingerprint>>(rows: I) -> Self {
        let mut digest = Self::default();
        for row in rows {
            digest.insert(row);
        }
        digest
    }
}

fn add(sum: &mut [u8; LEN], term: &[u8; LEN]) {
    let mut carry = false;
    for (a, b) in sum.iter_mut().zip(term).rev() {
        (*a, carry) = a.carrying_add(*b, carry);
    }
}

fn subtract(sum: &mut [u8; LEN], term: &[u8; LEN]) {
    let mut borrow = false;
    for (a, b) in sum.iter_mut().zip(term).rev() {
        (*a, borrow) = a.borrowing_sub(*b, borrow);
    }
}

#[cfg(test)]
mod tests;
