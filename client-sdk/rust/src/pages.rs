//! Reads a list that the edge returns page by page.

use bytes::Bytes;
use folkmoot_wire::limits;

use crate::error::{ClientError, Result};

/// Fetches all pages of a list. `fetch` requests the page at a cursor, and `next` returns a page's
/// cursor for the following one. An endless list is a protocol violation, whose text calls the
/// list `name`.
pub(crate) async fn all_pages<Page, F: Future<Output = Result<Page>>>(
    name: &'static str,
    fetch: impl Fn(Bytes) -> F,
    next: fn(&Page) -> &Bytes,
) -> Result<Vec<Page>> {
    let (mut pages, mut cursor) = (Vec::new(), Bytes::new());
    for _ in 0..limits::PAGE_ROWS {
        let page = fetch(cursor).await?;
        cursor = next(&page).clone();
        pages.push(page);
        if cursor.is_empty() {
            return Ok(pages);
        }
    }
    Err(ClientError::Protocol(format!("{name} does not end")))
}
