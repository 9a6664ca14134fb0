//! Fetches pages by their number of messages, not of entries. Edits, recalls and replies can fill
//! any number of entries, so a reader keeps fetching until it has enough to show.

use crate::limits::PAGE_ENTRIES;
use crate::proto::{Cipher, EntryHeader, Kind};

/// Number of messages to load when a group is opened.
const MESSAGES: u32 = 50;
/// Number of entries in the second fetch when a group is opened.
const SECOND_FETCH: u32 = 200;
/// Number of entries after which a reader stops, also without enough messages.
const EXAMINED_MAX: u32 = 5_000;
/// The bits of `EntryHeader.holds` for media and other files.
const HOLDS_ATTACHMENTS: u32 = 1 | 2;

/// Decides how many entries to fetch for one page.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Pager {
    /// Number of messages that the page still lacks.
    lacking: u32,
    /// Number of entries that may still be fetched.
    budget: u32,
    /// The sizes of the next two fetches.
    sizes: [u32; 2],
}

impl Pager {
    /// Creates a pager for the newest messages of a group that is being opened.
    #[must_use]
    pub fn opening() -> Self {
        Self::for_messages(MESSAGES)
    }

    /// Creates a pager that collects this number of messages.
    #[must_use]
    pub fn for_messages(messages: u32) -> Self {
        Self {
            lacking: messages,
            budget: EXAMINED_MAX,
            sizes: [messages, SECOND_FETCH],
        }
    }

    /// Creates a pager for an application that asks for `limit` older entries.
    #[must_use]
    pub fn older(limit: u32) -> Self {
        Self {
            lacking: limit.min(MESSAGES),
            budget: EXAMINED_MAX,
            sizes: [limit, PAGE_ENTRIES],
        }
    }

    /// Creates a pager for only the newest message, which a list of conversations shows.
    #[must_use]
    pub fn newest() -> Self {
        Self {
            lacking: 1,
            budget: PAGE_ENTRIES,
            sizes: [20, 80],
        }
    }

    /// The size of the next fetch. `None`: the page is complete.
    #[must_use]
    pub fn next_fetch(&self) -> Option<u32> {
        (self.lacking > 0 && self.budget > 0).then(|| self.sizes[0].min(self.budget))
    }

    /// Records a fetch that returned `entries` entries, of which `messages` count towards the page.
    pub fn fetched(&mut self, entries: usize, messages: usize) {
        let number = |count: usize| u32::try_from(count).unwrap_or(u32::MAX);
        // An empty fetch uses up the budget, so that it is not repeated for ever.
        let spent = if entries == 0 {
            u32::MAX
        } else {
            number(entries)
        };
        self.budget = self.budget.saturating_sub(spent);
        self.lacking = self.lacking.saturating_sub(number(messages));
        self.sizes = [self.sizes[1], PAGE_ENTRIES];
    }
}

/// Whether an entry has a place of its own in the timeline of its group.
#[must_use]
pub fn is_in_timeline(header: &EntryHeader) -> bool {
    let changes_another = matches!(header.kind(), Kind::Edit | Kind::Recall);
    let is_hidden = matches!(
        header.kind(),
        Kind::Listed | Kind::Rekey | Kind::Unspecified
    );
    !changes_another && !is_hidden && (header.thread == 0 || header.also_in_group)
}

/// Whether a list of conversations can show an entry as the last message. It can show a reply too,
/// if that counts as unread in the group and not only in its thread.
#[must_use]
pub fn can_be_last_message(header: &EntryHeader) -> bool {
    matches!(header.kind(), Kind::Message | Kind::Action | Kind::Notice) && !header.in_thread
}

/// Whether a reader of the timeline can skip an entry. Of a message's edits, the reader needs only
/// the latest, which it can request, and those whose files or mentions outlast the next edit.
#[must_use]
pub fn is_skippable(header: &EntryHeader) -> bool {
    header.cipher() == Cipher::None
        && match header.kind() {
            Kind::Message | Kind::Action => !is_in_timeline(header),
            Kind::Edit => {
                header.holds & HOLDS_ATTACHMENTS == 0
                    && header.removed_mentions.is_empty()
                    && !(header.adds_mentions || header.removes_mention_of_all)
            }
            _ => false,
        }
}
