//! Reads a whole table, page by page.

use bytes::Bytes;

use crate::{Read, StoreError, Table, keys, scan_pages};

/// Keys read at once.
const PAGE: usize = 1_024;

/// Calls `visit` with each key and value of the table, in order.
pub(super) fn each(
    read: &dyn Read,
    table: Table,
    mut visit: impl FnMut(&Bytes, &Bytes) -> Result<(), StoreError>,
) -> Result<(), StoreError> {
    for page in scan_pages(read, table, keys::whole_table(), PAGE) {
        for (key, value) in &page? {
            visit(key, value)?;
        }
    }
    Ok(())
}
