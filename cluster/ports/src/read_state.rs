//! How much a user has not read in a group.

use folkmoot_wire::proto::{
    CountRun, CursorValue, GroupInbox, Head, HiddenRange, Recalls, ThreadState, UnreadMention,
};
use folkmoot_wire::{hiding, without};
use prost::Message;

/// The counters in a group's head (the summary of its log). Implemented by the whole `Head`, and by
/// [`Counts`], which has nothing else.
pub trait HeadCounters: Message + Default + Clone + From<Head> {
    /// Number of entries so far.
    fn seq(&self) -> u64;

    /// Number of entries so far that count as unread.
    fn count(&self) -> u64;

    /// Number of entries so far that mention all members.
    fn at_all(&self) -> u64;

    /// The values of `count` and `at_all` for the entries that retention has deleted.
    fn deleted(&self) -> DeletedCounts;

    /// Whether entries of the group have ever moved into the archive.
    fn was_archived(&self) -> bool;

    /// Removes the fields that only concern the replica from which the head was read.
    #[must_use]
    fn for_others(self) -> Self {
        self
    }
}

impl HeadCounters for Head {
    fn seq(&self) -> u64 {
        self.seq
    }

    fn count(&self) -> u64 {
        self.count
    }

    fn at_all(&self) -> u64 {
        self.at_all
    }

    fn deleted(&self) -> DeletedCounts {
        let floor = self.floor.as_ref();
        DeletedCounts {
            count: floor.map_or(0, |floor| floor.count),
            at_all: floor.map_or(0, |floor| floor.at_all),
        }
    }

    fn was_archived(&self) -> bool {
        self.archived.is_some()
    }

    fn for_others(self) -> Self {
        Head::for_others(self)
    }
}

/// The counters of a `Head`, without its other fields.
#[derive(Clone, Copy, PartialEq, prost::Message)]
pub struct Counts {
    #[prost(uint64, tag = "1")]
    pub seq: u64,
    #[prost(uint64, tag = "4")]
    pub count: u64,
    #[prost(uint64, tag = "5")]
    pub at_all: u64,
    #[prost(message, optional, tag = "7")]
    pub deleted: Option<DeletedCounts>,
    #[prost(message, optional, tag = "220")]
    pub archived: Option<()>,
}

/// The counters of the entries that retention has deleted. Decodes from a `Floor` message.
#[derive(Clone, Copy, PartialEq, prost::Message)]
pub struct DeletedCounts {
    #[prost(uint64, tag = "2")]
    pub count: u64,
    #[prost(uint64, tag = "4")]
    pub at_all: u64,
}

impl HeadCounters for Counts {
    fn seq(&self) -> u64 {
        self.seq
    }

    fn deleted(&self) -> DeletedCounts {
        self.deleted.unwrap_or_default()
    }

    fn was_archived(&self) -> bool {
        self.archived.is_some()
    }

    fn count(&self) -> u64 {
        self.count
    }

    fn at_all(&self) -> u64 {
        self.at_all
    }
}

impl From<Head> for Counts {
    fn from(head: Head) -> Self {
        Self {
            seq: head.seq,
            count: head.count,
            at_all: head.at_all,
            deleted: head.floor.is_some().then(|| head.deleted()),
            archived: head.was_archived().then_some(()),
        }
    }
}

/// The state of a group, and how far one user has read in it.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct ReadState<H = Head> {
    pub head: Option<H>,
    pub cursor: Option<CursorValue>,
    /// Number of entries after the cursor that mention the user by name.
    pub mentions: u64,
    /// The recalled messages after the cursor.
    pub recalls: Recalls,
    /// The user's inbox for this group. Set only by [`crate::ReadPort::inboxes`]. `None`: the inbox
    /// is empty, or the user is no member.
    pub inbox: Option<Box<GroupInbox>>,
}

impl<H: HeadCounters> ReadState<H> {
    /// The running count up to which nothing is unread: the user's cursor, or the count of deleted
    /// entries if that is higher.
    #[must_use]
    pub fn read_count(&self) -> u64 {
        let read = self.cursor.as_ref().map_or(0, |cursor| cursor.count);
        without!(UnreadFromFloor => { return read; });
        read.max(self.head.as_ref().map_or(0, |head| head.deleted().count))
    }

    /// Number of unread entries that are not recalled.
    #[must_use]
    pub fn unread(&self) -> u64 {
        let (read, head) = (self.read_count(), self.head.as_ref().map_or(0, H::count));
        head.saturating_sub(read + count_in_runs(&self.recalls.messages, read, head))
    }

    /// Number of unread entries, without recalled ones, that lie in `hidden`: the ranges that the
    /// user has deleted for themselves.
    #[must_use]
    pub fn unread_among(&self, hidden: &[HiddenRange]) -> u64 {
        let (read, runs) = (self.read_count(), &self.recalls.messages);
        let recalled = |range: &HiddenRange| {
            count_in_runs(
                runs,
                range.before.max(read),
                range.before.saturating_add(range.counted),
            )
        };
        hiding::unread(hidden, read).saturating_sub(hidden.iter().map(recalled).sum())
    }

    /// Whether an entry after the cursor can be a recall or an edit. This is so if some of these
    /// entries do not count as unread.
    #[must_use]
    pub fn may_have_recalls(&self) -> bool {
        let cursor = self.cursor.unwrap_or_default();
        (self.head.as_ref()).is_some_and(|head| {
            head.seq().saturating_sub(cursor.seq) > head.count().saturating_sub(cursor.count)
        })
    }

    /// Number of unread entries that mention all members.
    #[must_use]
    pub fn unread_at_all(&self) -> u64 {
        let read = self.cursor.as_ref().map_or(0, |cursor| cursor.at_all);
        let unread = |head: &H| {
            let read = read.max(head.deleted().at_all);
            let recalled = count_in_runs(&self.recalls.at_all, read, head.at_all());
            head.at_all().saturating_sub(read + recalled)
        };
        self.head.as_ref().map_or(0, unread)
    }

    /// The mentions that the user has not read, before or after the cursor. Needs the inbox.
    #[must_use]
    pub fn unread_mentions(&self) -> &[UnreadMention] {
        match &self.inbox {
            Some(inbox) => &inbox.unread,
            None => &[],
        }
    }

    /// Counts the unread mentions outside threads, as
    /// `(mentions by name, mentions of all members)`. Without the inbox, counts the mentions after
    /// the cursor, each capped at `unread`, the number of unread messages.
    #[must_use]
    pub fn mention_counts(&self, unread: u64) -> (u64, u64) {
        let at_all = self.unread_at_all();
        let Some(inbox) = &self.inbox else {
            return (self.mentions.min(unread), at_all.min(unread));
        };
        let named = inbox.unread.iter().filter(|one| one.is_named_in_group());
        let of_all = inbox.unread.iter().filter(|one| one.of_all).count() as u64;
        let older = at_all.saturating_sub(inbox.listed_of_all.into());
        (named.count() as u64, of_all + older.min(unread))
    }

    /// Removes the unread mentions in the ranges that the user has deleted for themselves.
    pub fn drop_mentions_in(&mut self, hidden: &[HiddenRange]) {
        if let Some(inbox) = &mut self.inbox {
            let is_shown = |seq: u64| !hiding::is_hidden(hidden, seq);
            inbox.unread_edits.retain(|seq| is_shown(*seq));
            inbox.unread.retain(|one| is_shown(one.seq));
        }
    }

    /// The followed threads with unread replies.
    pub fn unread_threads(&self) -> impl Iterator<Item = &ThreadState> {
        let threads = self.inbox.iter().flat_map(|inbox| &inbox.threads);
        threads.filter(|thread| thread.unread > 0)
    }

    /// Raises the cursor to this running count. Needed because the user's edge knows the new count
    /// before the home does. If the cursor reaches the head, also clears the unread mentions.
    pub fn raise_cursor(&mut self, count: u64) {
        if count <= self.cursor.as_ref().map_or(0, |cursor| cursor.count) {
            return;
        }
        let (head, at_all) =
            (self.head.as_ref()).map_or((0, 0), |head| (head.count(), head.at_all()));
        let cursor = self.cursor.get_or_insert_default();
        cursor.count = count;
        if count >= head {
            cursor.at_all = at_all;
            self.mentions = 0;
        }
    }
}

impl From<ReadState> for ReadState<Counts> {
    fn from(state: ReadState) -> Self {
        Self {
            head: state.head.map(Counts::from),
            cursor: state.cursor,
            mentions: state.mentions,
            recalls: state.recalls,
            inbox: state.inbox,
        }
    }
}

/// How many entries of the runs have a running count after `read`, up to `head`.
fn count_in_runs(runs: &[CountRun], read: u64, head: u64) -> u64 {
    let within = |run: &CountRun| run.last.min(head).saturating_sub(run.before.max(read));
    runs.iter().map(within).sum()
}
