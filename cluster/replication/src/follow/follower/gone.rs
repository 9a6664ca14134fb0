//! Deletes rows that the home has deleted. The follower learns of them from a
//! push, or from a comparison of rows.

use bytes::Bytes;
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{GroupPush, Row, Tombstone};
use folkmoot_wire::row::{self, RowKey};

use super::Output;
use super::copy::Replicas;
use folkmoot_chat::ApplyError;
use folkmoot_chat::rows::{digest_of, fingerprint};

impl Replicas {
    /// Deletes the rows that a push names as deleted, and passes the deletions on in a push.
    pub(super) fn take_gone(
        &mut self,
        group: GroupId,
        gone: &[Tombstone],
        out: &mut Output,
    ) -> Result<(), ApplyError> {
        let mut held = Vec::new();
        for tombstone in gone {
            if let Some(row) = self.local_row(&group, &tombstone.key)?
                && row::is_collected(tombstone, &row)
            {
                held.push(row);
            }
        }
        self.delete(group, held, out)
    }

    /// Deletes rows that the upstream does not have. Used when this replica is older than the
    /// upstream's last deletion of tombstones, so that no push will name these rows.
    pub(super) fn drop_rows(
        &mut self,
        group: GroupId,
        keys: &[Bytes],
        out: &mut Output,
    ) -> Result<(), ApplyError> {
        let mut held = Vec::new();
        for key in keys {
            held.extend(self.local_row(&group, key)?);
        }
        self.delete(group, held, out)
    }

    /// The local row with this encoded key. `None` if there is none, or the key is invalid.
    fn local_row(&self, group: &GroupId, key: &[u8]) -> Result<Option<Row>, ApplyError> {
        match RowKey::from_slice(key) {
            Ok(key) => self.row(group, &key),
            Err(_) => Ok(None),
        }
    }

    /// Deletes stored rows, updates the group's digest, and pushes the deletions.
    fn delete(
        &mut self,
        group: GroupId,
        rows: Vec<Row>,
        out: &mut Output,
    ) -> Result<(), ApplyError> {
        if rows.is_empty() {
            return Ok(());
        }
        let mut head = self.head(&group)?;
        let mut digest = digest_of(&head);
        let mut gone = Vec::with_capacity(rows.len());
        for row in rows {
            let Ok(key) = RowKey::from_slice(&row.key) else {
                continue;
            };
            digest.remove(&fingerprint(&self.digest_key, &group, &row)?);
            self.delete_row(group, key, out);
            gone.push(row::tombstone_of(&row));
        }
        head.rows_digest = Bytes::copy_from_slice(&digest.sum);
        head.rows_count = digest.count;
        self.write_head(group, head.clone(), out);
        out.gone += gone.len() as u64;
        out.pushes.push(GroupPush {
            group: group.to_bytes(),
            head: Some(head.for_others()),
            gone,
            ..GroupPush::default()
        });
        Ok(())
    }
}
