//! The writes that the store does not have yet.
//!
//! Apply seldom reads them again, because it caches what it needs. So the index of a table's writes
//! is built only when somebody reads that table.

use std::cell::{RefCell, RefMut};
use std::collections::HashMap;

use bytes::Bytes;
use foldhash::fast::RandomState;
use folkmoot_storage::{Batch, Op, Table};

/// The last write of each key; `None` is a deletion.
type Values = HashMap<Bytes, Option<Bytes>, RandomState>;

#[derive(Default)]
struct Index {
    values: Values,
    /// The number of writes, to any table, that the index has seen.
    seen: usize,
}

#[derive(Default)]
pub(super) struct Staged {
    /// The writes of the current batch. Reads do not see its deleted ranges.
    pub(super) batch: Batch,
    /// The finished batches that the store may not have written yet, oldest first.
    earlier: Vec<Batch>,
    indexes: RefCell<[Index; Table::ALL.len()]>,
}

impl Staged {
    /// The staged values of a table, in any order.
    pub(super) fn values(&self, of: Table) -> RefMut<'_, Values> {
        RefMut::map(self.indexes.borrow_mut(), |indexes| {
            let Index { values, seen } = &mut indexes[of as usize];
            let writes = self.earlier.iter().flatten().chain(&self.batch);
            for write in writes.skip(*seen) {
                *seen += 1;
                match write {
                    Op::Put { table, key, value } if *table == of => {
                        values.insert(key.clone(), Some(value.clone()));
                    }
                    Op::Delete { table, key } if *table == of => {
                        values.insert(key.clone(), None);
                    }
                    _ => {}
                }
            }
            values
        })
    }

    /// Ends a batch, and returns its writes. They stay visible to reads until `settled`.
    pub(super) fn finish(&mut self) -> Batch {
        self.earlier.push(self.batch.share());
        let next = Batch::with_capacity(self.batch.len() * 3 / 2);
        std::mem::replace(&mut self.batch, next)
    }

    /// Drops the finished batches, after the store has written them all.
    pub(super) fn settled(&mut self) {
        self.earlier.clear();
        for index in self.indexes.get_mut() {
            index.values.clear();
            index.seen = 0;
        }
    }
}

#[cfg(test)]
mod tests;
