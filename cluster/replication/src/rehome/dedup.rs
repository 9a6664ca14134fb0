//! Transfers the dedup records of deleted and archived entries. The other records travel with
//! their entries. No entry leaves the store during a move, so one pass is enough.

use bytes::Bytes;
use folkmoot_storage::{Direction, Read, StoreError, Table, keys, value};
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{ImportDedup, StoredDedup};

/// Records that one step reads.
const PAGE: usize = 1_024;

/// The progress of the transfer.
#[derive(Default)]
pub(super) enum DedupRecords {
    #[default]
    Start,
    /// The target has the records before this key.
    From(Bytes),
    All,
}

impl DedupRecords {
    /// The next records of the entries up to `last`, and the progress once the target has them.
    /// `None`: it has all.
    pub(super) fn next(
        &self,
        read: &dyn Read,
        group: &GroupId,
        last: u64,
    ) -> Result<Option<(Vec<ImportDedup>, Self)>, StoreError> {
        let (first, to) = keys::dedup::group_range(group);
        let from = match self {
            Self::Start if last > 0 => &first,
            Self::From(key) => key,
            Self::Start | Self::All => return Ok(None),
        };
        let page = read.scan(Table::Dedup, from, &to, PAGE, Direction::Forward)?;
        let progress = match page.get(PAGE - 1) {
            Some((key, _)) => Self::From(keys::successor(key)),
            None => Self::All,
        };
        let mut records = Vec::new();
        for (key, bytes) in page {
            let StoredDedup { seq, hlc, id, .. } = value::decode_value(bytes)?;
            if (1..=last).contains(&seq) {
                records.push(ImportDedup { key, seq, hlc, id });
            }
        }
        Ok(Some((records, progress)))
    }
}
