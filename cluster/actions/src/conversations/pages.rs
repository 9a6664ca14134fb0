//! The page tokens of the sorted list. They lose and repeat no conversation while messages arrive.
//!
//! The first page fixes a *moment*, and later pages ignore the messages after it. That is not
//! enough: a message from just before the moment may still be on its way, and would later lift its
//! conversation past the end of a page. So the position in the token advances only over
//! conversations with older, *settled* times, and the token names the other ones that were shown.

use bytes::Bytes;
use folkmoot_wire::limits::CLOCK_OFF_MS;
use folkmoot_wire::limits::conversations::{IN_FLIGHT_MS, REMEMBERED};
use folkmoot_wire::proto::{ConversationsToken, PageStart};
use folkmoot_wire::{Code, Fault, GroupId};
use prost::Message;

/// Where a page begins.
#[derive(Clone)]
pub(super) struct Token {
    start: PageStart,
    shown: Vec<u64>,
}

impl Token {
    /// The token of a first page that was read at `now_ms`, and whose top row has `newest_ms`.
    pub(super) fn first(now_ms: u64, newest_ms: u64) -> Self {
        Self {
            start: PageStart {
                moment_ms: newest_ms.max(now_ms + CLOCK_OFF_MS),
                settled_ms: now_ms.saturating_sub(IN_FLIGHT_MS),
                ..PageStart::default()
            },
            shown: Vec::new(),
        }
    }

    /// Returns `None` for the first page.
    pub(super) fn parse(page: &[u8]) -> Result<Option<Self>, Fault> {
        if page.is_empty() {
            return Ok(None);
        }
        match ConversationsToken::decode(page) {
            Ok(ConversationsToken {
                start: Some(start),
                shown,
            }) if start.moment_ms > 0 && shown.len() <= REMEMBERED => {
                Ok(Some(Self { start, shown }))
            }
            _ => Err(Fault::new(
                Code::Invalid,
                "page: use `next` of the previous answer",
            )),
        }
    }

    pub(super) fn start(&self) -> PageStart {
        self.start.clone()
    }

    /// Whether an earlier page had this group with a time that is not settled.
    pub(super) fn has_shown(&self, group: &GroupId) -> bool {
        !self.shown.is_empty() && self.shown.contains(&fingerprint(group))
    }

    /// The encoded token of the page that follows these times and groups, which are descending.
    pub(super) fn after(&self, page: impl Iterator<Item = (u64, GroupId)>) -> Bytes {
        let Self {
            mut start,
            mut shown,
        } = self.clone();
        let first_page_ms = start.moment_ms.saturating_sub(CLOCK_OFF_MS);
        for (ms, group) in page {
            if shown.len() >= REMEMBERED / 2 && ms <= first_page_ms {
                // Keep the rest of the token for the messages that follow the first page.
                start.settled_ms = start.settled_ms.max(first_page_ms);
            }
            if ms > start.settled_ms && shown.len() < REMEMBERED {
                shown.push(fingerprint(&group));
                continue;
            }
            if ms > start.settled_ms {
                // The token is full, so the position must cover the recent times too.
                start.settled_ms = start.moment_ms;
            }
            if start.after_group.is_empty() || ms <= start.after_ms {
                (start.after_ms, start.after_group) = (ms, group.to_bytes());
            }
        }
        let start = Some(start);
        ConversationsToken { start, shown }.encode_to_vec().into()
    }
}

fn fingerprint(group: &GroupId) -> u64 {
    let mut first = [0; 8];
    first.copy_from_slice(&blake3::hash(&group.as_bytes()[..]).as_bytes()[..8]);
    u64::from_be_bytes(first)
}
