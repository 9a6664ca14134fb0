//! Earlier messages of a group that is not active.

use folkmoot_wire::limits;
use folkmoot_wire::paging::Pager;
use folkmoot_wire::proto::{Kind, LogSlice};

use crate::core::messages::{Message, fills_page};
use crate::entry::Entry;
use crate::error::{ClientError, Result};
use crate::group::{Group, Range};
use crate::responses::{Found, by_seqs};

/// A page of [`Group::messages_before`].
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct MessagePage {
    /// The messages with their current texts, the oldest one first.
    pub messages: Vec<Message>,
    /// Pass this as `before` to get the previous page. `None` if there is no earlier page.
    pub before: Option<u64>,
}

impl Group {
    /// Returns the last `limit` messages (at most 100), or with `before`, the last ones before that
    /// seq. Joins, recalled messages and replies in [threads](Group::thread) are left out. The call
    /// does not affect any view or stream.
    ///
    /// # Errors
    /// When the group does not exist for this user.
    pub async fn messages_before(
        &self,
        mut before: Option<u64>,
        limit: u32,
    ) -> Result<MessagePage> {
        let limit = limit.clamp(1, limits::MESSAGES as u32);
        let mut pager = Pager::for_messages(limit);
        // Collected newest first.
        let mut seqs = Vec::new();
        while let Some(entries) = pager.next_fetch() {
            let page = self.page_before(before.unwrap_or(0), entries).await?;
            let known = seqs.len();
            before = None;
            for sealed in page.entries.iter().rev() {
                let header = sealed.decode_header();
                let header = header.map_err(ClientError::protocol)?;
                before = Some(header.seq.saturating_sub(header.skippable)).filter(|seq| *seq > 1);
                if fills_page(&header) && !sealed.is_erased() {
                    seqs.push(header.seq);
                }
                if seqs.len() == limit as usize {
                    break;
                }
            }
            pager.fetched(page.entries.len(), seqs.len() - known);
            if before.is_none() {
                break;
            }
        }
        // Wait for the user's private state, so that a new device does not show messages that the
        // user has deleted.
        self.client.own().asked().await;
        seqs.reverse();
        // The edits of these messages can be anywhere later in the log.
        let found = self.look_up(by_seqs(seqs)).await?;
        if found.more {
            // The older ones did not fit into the answer.
            before = found.entries.first().map(|oldest| oldest.header.seq);
        }
        let mut messages = self.current(found).messages;
        messages.retain(|message| !message.recalled);
        Ok(MessagePage { messages, before })
    }

    /// Fetches the last `limit` entries before the seq `before`, or with 0 the newest ones.
    pub(crate) async fn page_before(&self, before: u64, limit: u32) -> Result<LogSlice> {
        let range = Range {
            before,
            limit,
            backward: true,
            ..Range::default()
        };
        self.history(range).await
    }

    /// The latest edit or the recall of each message in a page.
    pub(crate) async fn latest_changes(&self, page: &LogSlice) -> Result<Vec<Entry>> {
        let headers = page.entries.iter().filter_map(|it| it.decode_header().ok());
        let seqs: Vec<u64> = headers
            .filter(|it| matches!(it.kind(), Kind::Message | Kind::Action | Kind::Notice))
            .map(|it| it.seq)
            .collect();
        Ok(self.look_up_all(seqs).await?.changes)
    }

    /// Fetches the messages `seqs` without decrypting them, in as many requests as that takes.
    pub(crate) async fn look_up_all(&self, mut seqs: Vec<u64>) -> Result<Found> {
        let mut all = Found::default();
        while !seqs.is_empty() {
            let asked = seqs.split_off(seqs.len().saturating_sub(limits::MESSAGES));
            let found = self.look_up_unopened(by_seqs(asked.clone())).await?;
            // A truncated response has the newest messages, so the next request asks for those
            // before them.
            let oldest = found.entries.first().filter(|_| found.more).map(Entry::seq);
            let oldest = oldest.filter(|seq| asked.contains(seq)).unwrap_or(0);
            seqs.extend(asked.into_iter().filter(|seq| *seq < oldest));
            all.entries.extend(found.entries);
            all.changes.extend(found.changes);
        }
        Ok(all)
    }
}
