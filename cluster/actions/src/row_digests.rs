//! Digests of a group's rows, one for each kind of row. The digest in the head of a group shows
//! that two replicas differ; these digests show in which kind of rows.

use bytes::Bytes;
use folkmoot_chat::rows::fingerprint;
use folkmoot_crdt::digest::RowSetDigest;
use folkmoot_ports::is_member;
use folkmoot_wire::proto::{Row, row};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId};

/// Digests of the rows that were added so far.
pub struct RowDigests {
    key: [u8; 32],
    group: GroupId,
    members: RowSetDigest,
    cursors: RowSetDigest,
    profile: RowSetDigest,
    /// Number of added member rows that belong to current members.
    present: u64,
}

impl RowDigests {
    /// Starts without rows.
    #[must_use]
    pub fn new(cluster: &str, group: GroupId) -> Self {
        Self {
            // Any key works, as long as all nodes use the same one.
            key: blake3::derive_key("folkmoot v1 digest for clients", cluster.as_bytes()),
            group,
            members: RowSetDigest::default(),
            cursors: RowSetDigest::default(),
            profile: RowSetDigest::default(),
            present: 0,
        }
    }

    /// Adds a row.
    ///
    /// # Errors
    /// When the row cannot be read.
    pub fn add(&mut self, row: &Row) -> Result<(), Fault> {
        let unreadable = |why: String| {
            tracing::error!(group = %self.group, why, "the row has no fingerprint");
            Fault::from(Code::Internal)
        };
        let kind = RowKey::from_slice(&row.key)
            .map_err(|error| unreadable(error.to_string()))?
            .kind();
        let set = match kind {
            RowKind::Member => &mut self.members,
            RowKind::Cursor => &mut self.cursors,
            RowKind::Profile => &mut self.profile,
            _ => return Ok(()),
        };
        let print = fingerprint(&self.key, &self.group, row);
        set.insert(&print.map_err(|error| unreadable(error.to_string()))?);
        if let Some(row::Value::Member(member)) = &row.value {
            self.present += u64::from(is_member(member));
        }
        Ok(())
    }

    /// Number of current members.
    #[must_use]
    pub fn present(&self) -> u64 {
        self.present
    }

    /// Digest of the member rows, former members included.
    #[must_use]
    pub fn members(&self) -> Bytes {
        Bytes::copy_from_slice(&self.members.sum)
    }

    /// Digest of the read cursors.
    #[must_use]
    pub fn cursors(&self) -> Bytes {
        Bytes::copy_from_slice(&self.cursors.sum)
    }

    /// Digest of the profile.
    #[must_use]
    pub fn profile(&self) -> Bytes {
        Bytes::copy_from_slice(&self.profile.sum)
    }
}
