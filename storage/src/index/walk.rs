//! Reads a whole table, page by page.

use bytes::Bytes;

use crate::{Direction, Read, StoreError, Table, keys};

/// Keys read at once.
const PAGE: usize = 1_024;

/// Calls `visit` with each key and value of the table, in order.
pub(super) fn each(
    read: &dyn Read,
    table: Table,
    mut visit: impl FnMut(&Bytes, &Bytes) -> Result<(), StoreError>,
) -> Result<(), StoreError> {
    let mut from = Bytes::new();
    loop {
        let page = read.scan(table, &from, keys::TABLE_END, PAGE, Direction::Forward)?;
        let Some((last, _)) = page.last() else {
            return Ok(());
        };
        from = keys::successor(last);
        for (key, value) in &page {
            visit(key, value)?;
        }
    }
}
