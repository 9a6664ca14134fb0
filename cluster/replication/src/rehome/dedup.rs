//! Transfers the dedup records that do not travel with an entry: those of deleted and archived
//! entries, and those of commands that created no entry, such as refused messages.
//!
//! One pass reads all records before the fence, at which the group stops accepting changes. No
//! entry leaves the store during a move, but the group can still refuse commands, which adds
//! records. A second, short pass after the fence finds these.

use bytes::Bytes;
use folkmoot_storage::{Direction, Read, StoreError, Table, keys, value};
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{
    HomePhase, ImportAnswer, ImportDedup, ImportGroup, StoredDedup, StoredHome,
};

/// Maximum number of records that one step reads.
const PAGE: usize = 1_024;

/// The progress of one pass.
#[derive(Default)]
pub(super) enum DedupRecords {
    #[default]
    Start,
    /// The target has the records before this key.
    From(Bytes),
    All,
}

impl DedupRecords {
    /// The next records, and the progress once the target has them. `None` if the target has all
    /// records. `last` is the seq of the last entry that was deleted or archived.
    pub(super) fn next(
        &self,
        read: &dyn Read,
        group: &GroupId,
        home: &StoredHome,
        last: u64,
    ) -> Result<Option<(ImportGroup, Self)>, StoreError> {
        let (first, to) = keys::dedup::group_range(group);
        let from = match (self, home.answers_from) {
            (Self::From(key), _) => key.clone(),
            (Self::Start, _) if home.phase() == HomePhase::Leaving => first,
            (Self::Start, Some(stamp)) => keys::dedup::stamped_before(group, stamp).1,
            (Self::Start | Self::All, _) => return Ok(None),
        };
        let page = read.scan(Table::Dedup, &from, &to, PAGE, Direction::Forward)?;
        let progress = match page.get(PAGE - 1) {
            Some((key, _)) => Self::From(keys::successor(key)),
            None => Self::All,
        };
        let mut records = ImportGroup::default();
        for (key, bytes) in page {
            let record: StoredDedup = value::decode_value(bytes)?;
            if record.seq == 0 {
                records.answers.push(ImportAnswer {
                    key,
                    content_hash: record.content_hash,
                    code: record.code,
                });
            } else if record.seq <= last {
                let StoredDedup { seq, hlc, id, .. } = record;
                records.dedup.push(ImportDedup { key, seq, hlc, id });
            }
        }
        Ok(Some((records, progress)))
    }
}
