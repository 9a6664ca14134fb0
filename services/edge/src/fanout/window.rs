//! Collects the new entries of a group for a short time, the batching window, and sends them
//! together.
//!
//! The edge encodes the entries once for all sessions. A quiet group does not need batching: its
//! entries are sent at once, as long as there is on average at most one per window length. With few
//! sessions, a window counts as shorter, so a small group nearly always sends at once.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::{Head, Row, SealedEntry, row};
use folkmoot_wire::row::{Audience, RowKind};
use tokio::time::Instant;

use crate::options::WindowOptions;

/// How long a full window stays open, so that a very busy group gets larger frames instead of
/// more frames. This limit needs no timer: it is checked at the next entry, which follows
/// soon in such a group.
const FULL_DELAY: Duration = Duration::from_millis(5);
/// A window closes at once when it holds this many times its limit.
const OVERFULL: usize = 16;
/// How many entries in a row a quiet group can send without delay.
const UNDELAYED: u32 = 4;

/// The new entries and rows of one group that wait to be sent.
#[derive(Debug, Default)]
pub(super) struct Gathered {
    /// The seq of the first entry; 0: there are no entries.
    pub(super) from: u64,
    /// The seq of the last entry.
    pub(super) to: u64,
    pub(super) entries: Vec<SealedEntry>,
    /// The latest version of each changed row, by key.
    pub(super) rows: BTreeMap<Bytes, Row>,
    /// Keys of the rows with a public version among the changes. All sessions get the latest
    /// version of these, even if that version alone would not be public.
    pub(super) public: BTreeSet<Bytes>,
    pub(super) head: Head,
    /// The earliest message that one of the entries edits.
    first_edited: Option<u64>,
    bytes: usize,
}

impl Gathered {
    pub(super) fn is_empty(&self) -> bool {
        self.from == 0 && self.rows.is_empty()
    }

    /// Whether a member whose history begins at `visible_from` may read all entries.
    pub(super) fn is_visible_from(&self, visible_from: u64) -> bool {
        visible_from <= self.from && self.first_edited.is_none_or(|seq| visible_from <= seq)
    }

    /// Whether the entry with the seq `from` directly follows the gathered ones, or none are
    /// gathered.
    pub(super) fn continues(&self, from: u64) -> bool {
        self.from == 0 || from == self.to + 1
    }

    /// Adds entries and rows. `small` says whether the group is small. Rows that concern a single
    /// user do not count towards the size of the window.
    pub(super) fn add(
        &mut self,
        entries: &[(u64, SealedEntry)],
        rows: &[Row],
        head: &Head,
        small: bool,
    ) {
        for (seq, entry) in entries {
            if self.from == 0 {
                self.from = *seq;
            }
            self.to = *seq;
            let edited = entry.edited_message().into_iter();
            self.first_edited = edited.chain(self.first_edited).min();
            self.bytes += entry.header.len() + entry.body.len();
            self.entries.push(entry.clone());
        }
        for row in rows {
            if is_public(row, self.from, small) {
                self.bytes += row.key.len();
                self.public.insert(row.key.clone());
            }
            self.rows.insert(row.key.clone(), row.clone());
        }
        self.head.clone_from(head);
    }
}

/// Whether a changed row goes to all clients that have the entries before `from`. `small` says
/// whether the group is small.
pub(super) fn is_public(row: &Row, from: u64, small: bool) -> bool {
    // A newer node has written a kind of row that this node does not know, and which may be
    // private.
    let Some(value) = &row.value else {
        return false;
    };
    match RowKind::of(value).audience() {
        Audience::AllMembers => true,
        Audience::AllMembersUnlessQuiet => !is_quiet_member(value, from),
        Audience::MembersOfSmallGroups => small && !is_hidden_cursor(value),
        Audience::ChatSessions | Audience::OnRequest => false,
    }
}

/// Whether this is the cursor of a member who has read with receipts turned off. Even the timing of
/// a push would reveal that to others.
fn is_hidden_cursor(value: &row::Value) -> bool {
    matches!(value, row::Value::Cursor(cursor) if cursor.hidden > 0)
}

/// Whether this is the row of a member who joined without an entry, or whose only change since the
/// seq `from` is that they sent a message.
fn is_quiet_member(value: &row::Value, from: u64) -> bool {
    let row::Value::Member(member) = value else {
        return false;
    };
    let authority = member.authority;
    authority.is_some_and(|authority| authority.quiet > 0 || authority.only_posted(from))
}

/// The window of one group.
#[derive(Debug, Default)]
pub(super) struct Window {
    gathered: Gathered,
    opened: Option<Instant>,
    /// When all windows closed so far would have ended if each had run its full length, one after
    /// the other. It measures how busy the group is.
    ended: Option<Instant>,
    /// Whether a timer is already set for a deadline of this group.
    has_timer: bool,
    /// Whether the window stays open until its deadline even in a quiet group.
    is_held: bool,
}

impl Window {
    pub(super) fn is_open(&self) -> bool {
        self.opened.is_some()
    }

    /// Opens the window if necessary. After adding to it, the caller checks
    /// [`Window::is_due`] and [`Window::deadline`].
    pub(super) fn open(&mut self, now: Instant) -> &mut Gathered {
        self.opened.get_or_insert(now);
        &mut self.gathered
    }

    pub(super) fn gathered(&self) -> &Gathered {
        &self.gathered
    }

    /// Sets whether the open window is held. A held window closes only when it is full, or at its
    /// deadline.
    pub(super) fn hold(&mut self, is_held: bool) {
        self.is_held = is_held;
    }

    /// Whether the gathered entries have to be sent now.
    pub(super) fn is_due(&self, now: Instant, options: &WindowOptions) -> bool {
        let Some(opened) = self.opened else {
            return false;
        };
        let is_quiet = self
            .ended
            .is_none_or(|ended| now + options.time * (UNDELAYED - 1) >= ended);
        (is_quiet && !self.is_held)
            || now >= opened + options.time
            || (self.is_full(1, options) && now >= opened + FULL_DELAY)
            || self.is_full(OVERFULL, options)
    }

    /// Whether the window has reached `times` its limit of entries or of bytes.
    fn is_full(&self, times: usize, options: &WindowOptions) -> bool {
        self.gathered.entries.len() >= options.entries * times
            || self.gathered.bytes >= options.bytes * times
    }

    /// Returns the deadline for which the caller has to set a timer. `None` if a timer is already
    /// set, or the window is closed.
    pub(super) fn deadline(&mut self, options: &WindowOptions) -> Option<Instant> {
        if self.has_timer {
            return None;
        }
        self.has_timer = self.opened.is_some();
        self.opened.map(|opened| opened + options.time)
    }

    /// Records that the timer has fired, so that [`Window::deadline`] can ask for a new one.
    pub(super) fn timer_fired(&mut self) {
        self.has_timer = false;
    }

    /// Closes the window and returns what it has gathered. `sessions` is the number of the group's
    /// active sessions.
    pub(super) fn close(
        &mut self,
        now: Instant,
        sessions: usize,
        options: &WindowOptions,
    ) -> Gathered {
        (self.opened, self.is_held) = (None, false);
        let sessions = u32::try_from(sessions).unwrap_or(u32::MAX);
        let length = options
            .per_session
            .saturating_mul(sessions)
            .min(options.time);
        let ended = self.ended.map_or(now, |ended| ended.max(now)) + length;
        // A busy group closes full windows early. The cap lets it count as quiet again after one
        // idle window, like any other group.
        self.ended = Some(ended.min(now + options.time * UNDELAYED));
        std::mem::take(&mut self.gathered)
    }
}
