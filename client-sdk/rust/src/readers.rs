//! Receipts: who has read a message, and whom it has reached.

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{GetReaders, GetReceipts, Readers, Receipts, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{UserId, limits};

use crate::error::Result;
use crate::group::Group;

impl Group {
    /// For each member, the seq of the last entry that was delivered to one of their devices, or
    /// that they have read. A message counts as delivered when a device gets it with its list of
    /// [conversations](crate::Client::conversations). In groups with more than 20 members, only
    /// reading counts.
    ///
    /// # Errors
    /// As [`Group::cursors`].
    pub async fn delivered(&self) -> Result<BTreeMap<UserId, u64>> {
        let answer = self.cursors(&[]).await?;
        let read = answer.cursors.iter();
        let read = read.filter_map(|of| Some((UserId::from_slice(&of.user).ok()?, of.cursor?.seq)));
        let mut reached: BTreeMap<UserId, u64> = read.collect();
        for mark in answer.delivered {
            if let (Ok(RowKey::Delivered(user)), Some(row::Value::Delivered(value))) =
                (RowKey::from_slice(&mark.key), mark.value)
            {
                let seq = reached.entry(user).or_default();
                *seq = value.seq.max(*seq);
            }
        }
        Ok(reached)
    }

    /// How many members have read each of these entries, or a later one. This
    /// includes the sender. At most 100 entries.
    ///
    /// # Errors
    /// When the group does not exist for this user, or this user cannot see one
    /// of the entries.
    pub async fn receipts(&self, seqs: &[u64]) -> Result<Receipts> {
        let request = Request::GetReceipts(GetReceipts {
            group: self.id.to_bytes(),
            seqs: seqs.to_vec(),
        });
        self.client.request(request).await
    }

    /// One page of the members who have read an entry, in groups with up to 200
    /// members. Pass `next` of the previous page as `after`; empty for the
    /// first page. A page can be empty. The last page has no `next`.
    ///
    /// # Errors
    /// When the group does not exist for this user or is larger, or this user
    /// cannot see the entry.
    pub async fn read_by(&self, seq: u64, after: Bytes) -> Result<Readers> {
        self.page_of_readers(seq, false, after).await
    }

    /// One page of the members who can see an entry but have not read it, in
    /// groups with up to 10,000 members. Pages work as in [`Group::read_by`].
    ///
    /// # Errors
    /// As [`Group::read_by`].
    pub async fn not_read_by(&self, seq: u64, after: Bytes) -> Result<Readers> {
        self.page_of_readers(seq, true, after).await
    }

    async fn page_of_readers(&self, seq: u64, unread: bool, after: Bytes) -> Result<Readers> {
        let request = Request::GetReaders(GetReaders {
            group: self.id.to_bytes(),
            seq,
            unread,
            page: after,
            limit: limits::PAGE_ROWS,
        });
        self.client.request(request).await
    }
}
