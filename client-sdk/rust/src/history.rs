//! Earlier messages of a group that is not active.

use folkmoot_wire::limits;
use folkmoot_wire::paging::Pager;
use folkmoot_wire::proto::GetMessages;

use crate::core::messages::{Message, fills_page};
use crate::error::{ClientError, Result};
use crate::group::{Group, Range};

/// A page of [`Group::messages_before`].
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct MessagePage {
    /// The messages with their current texts, the oldest one first.
    pub messages: Vec<Message>,
    /// Ask with this for the page before. `None`: there is none.
    pub before: Option<u64>,
}

impl Group {
    /// The last `limit` messages, at most 100, or those before a seq. Joins, recalled messages and the
    /// replies of [threads](Group::thread) are left out. This disturbs no view and no stream.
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
        // The newest one first.
        let mut seqs = Vec::new();
        while let Some(entries) = pager.next_fetch() {
            let range = Range {
                before: before.unwrap_or(0),
                limit: entries,
                backward: true,
                ..Range::default()
            };
            let page = self.history(range).await?;
            let known = seqs.len();
            before = None;
            for sealed in page.entries.iter().rev() {
                let header = sealed.decode_header();
                let header = header.map_err(|error| ClientError::Protocol(error.to_string()))?;
                before = Some(header.seq).filter(|seq| *seq > 1);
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
        // A new device must not show what the user has deleted.
        self.client.own().asked().await;
        seqs.reverse();
        // The edits of these messages can be anywhere later in the log.
        let wanted = GetMessages {
            seqs,
            ..GetMessages::default()
        };
        let found = self.look_up(wanted).await?;
        if found.more {
            // The older ones did not fit into the answer.
            before = found.entries.first().map(|oldest| oldest.header.seq);
        }
        let mut messages = self.current(found).messages;
        messages.retain(|message| !message.recalled);
        Ok(MessagePage { messages, before })
    }
}
