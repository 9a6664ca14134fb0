//! Transfers the rows of a moving group to its new shard. The first pass sends all rows while they
//! can still change. The second pass sends the rows that have changed since. It runs after the
//! fence, at which the group stops accepting changes.

use bytes::Bytes;
use folkmoot_storage::{Read, StoreError, log};
use folkmoot_wire::proto::Row;
use folkmoot_wire::{GroupId, limits};
use prost::Message;

/// Maximum number of rows in one command.
const PAGE: usize = 256;
/// Maximum number of rows in one command for an encrypted conversation, where the copies of one key
/// can take 40 KiB.
const ENCRYPTED_PAGE: usize = 32;
/// Size limit of one command: the row that reaches it is the last. Rows can be large, because that
/// of an archive part can list many files.
const PAGE_BYTES: usize = limits::BATCH_BYTES / 2;
/// Maximum number of pages that one step of the second pass compares.
const AT_ONCE: usize = 32;

/// A key range of rows that the first pass has sent.
struct Page {
    /// The key before the page's first row. The page extends up to the `after` of the next page.
    after: Bytes,
    /// The hash of the rows as they were sent.
    hash: [u8; 32],
    /// Whether there were no more rows.
    is_last: bool,
}

/// The next step for the rows.
pub(super) enum Next {
    Send(Vec<Row>),
    /// Call again: there is more to compare.
    Again,
    /// The target has all rows.
    All,
}

/// The progress of the transfer.
#[derive(Default)]
pub(super) struct Rows {
    /// The pages that the first pass has sent, ordered by key from the first row on.
    sent: Vec<Page>,
    /// Whether the first pass is complete.
    first_pass_done: bool,
    /// The rows that were sent and not yet confirmed: their page, which only the first pass
    /// records, and their last key.
    in_flight: Option<(Option<Page>, Bytes)>,
    /// The index in `sent` of the page that the second pass is at.
    at: usize,
    /// The key after which the current pass continues.
    after: Bytes,
}

impl Rows {
    pub(super) fn next(
        &mut self,
        read: &dyn Read,
        group: &GroupId,
        fenced: bool,
    ) -> Result<Next, StoreError> {
        self.in_flight = None;
        if fenced {
            self.second_pass(read, group)
        } else {
            self.first_pass(read, group)
        }
    }

    /// Notes that the target has the rows that were sent last.
    pub(super) fn arrived(&mut self) {
        let Some((page, last)) = self.in_flight.take() else {
            return;
        };
        // Rows that are added after the last page must not prolong the pass.
        if page.as_ref().is_some_and(|page| page.is_last) {
            self.first_pass_done = true;
            self.after = Bytes::new();
        } else {
            self.after = last;
        }
        self.sent.extend(page);
    }

    fn first_pass(&mut self, read: &dyn Read, group: &GroupId) -> Result<Next, StoreError> {
        if self.first_pass_done {
            return Ok(Next::All);
        }
        let mut rows = page(read, group, &self.after, page_size(group))?;
        let is_full = fit(&mut rows, page_size(group));
        let Some(last) = rows.last().map(|row| row.key.clone()) else {
            self.first_pass_done = true;
            self.after = Bytes::new();
            return Ok(Next::All);
        };
        let page = Page {
            after: self.after.clone(),
            hash: hash(&rows),
            is_last: !is_full,
        };
        self.in_flight = Some((Some(page), last));
        Ok(Next::Send(rows))
    }

    /// Sends the pages that have changed since the first pass, or all rows if that pass is not
    /// complete.
    fn second_pass(&mut self, read: &dyn Read, group: &GroupId) -> Result<Next, StoreError> {
        if !self.first_pass_done {
            self.sent.clear();
            self.after = Bytes::new();
            self.first_pass_done = true;
        }
        for _ in 0..AT_ONCE {
            let end = self.sent.get(self.at + 1).map(|next| next.after.clone());
            let mut rows = page(read, group, &self.after, page_size(group) + 1)?;
            if let Some(end) = &end {
                rows.retain(|row| row.key <= *end);
            }
            let as_sent = self
                .sent
                .get(self.at)
                .is_some_and(|page| page.after == self.after && page.hash == hash(&rows));
            fit(&mut rows, page_size(group));
            match rows.last().map(|row| row.key.clone()) {
                Some(last) if !as_sent => {
                    self.in_flight = Some((None, last));
                    return Ok(Next::Send(rows));
                }
                _ => {}
            }
            let Some(end) = end else {
                return Ok(Next::All);
            };
            self.at += 1;
            self.after = end;
        }
        Ok(Next::Again)
    }
}

fn page_size(group: &GroupId) -> usize {
    match group.is_encrypted() {
        true => ENCRYPTED_PAGE,
        false => PAGE,
    }
}

/// Truncates `rows` to what fits into one command. Returns whether the command is full.
fn fit(rows: &mut Vec<Row>, most: usize) -> bool {
    let mut bytes = 0;
    let full_at = rows.iter().take(most).position(|row| {
        bytes += row.encoded_len();
        bytes >= PAGE_BYTES
    });
    let most = full_at.map_or(most, |last| last + 1);
    rows.truncate(most);
    rows.len() == most
}

fn page(
    read: &dyn Read,
    group: &GroupId,
    after: &[u8],
    limit: usize,
) -> Result<Vec<Row>, StoreError> {
    let rows = log::read_rows(read, group, &[], after, limit)?;
    Ok(rows.into_iter().map(|(_, row)| row).collect())
}

fn hash(rows: &[Row]) -> [u8; 32] {
    let mut hasher = blake3::Hasher::new();
    for row in rows {
        let bytes = row.encode_to_vec();
        hasher.update(&(bytes.len() as u32).to_be_bytes());
        hasher.update(&bytes);
    }
    *hasher.finalize().as_bytes()
}

#[cfg(test)]
mod tests;
