//! Derives the settings of a group with an open view, and its row in the chat list, from the
//! group's pushes. All viewers get the same pushes, so a request after each push would multiply the
//! work of the edge.

#[cfg(test)]
mod tests;

use std::collections::VecDeque;

use folkmoot_wire::proto::{
    Activated, Cipher, Content, CursorValue, EntryHeader, GroupProfile, GroupSummary, GroupValue,
    Head, Inbox, Kind, LastMessage, MemberValue, Role, Row, SealedEntry, Settings, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, UserId, limits};
use prost::Message;

/// Maximum length of the message text in a chat list row, in bytes. The edge uses the same limit.
const TEXT_MAX: usize = 200;
/// Maximum number of newest entries whose running message count is kept. After a read mark on an
/// older entry, the chat list requests its row from the edge.
const COUNTS_MAX: usize = 256;

/// Whether the cached settings match those at the edge.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Freshness {
    Current,
    Outdated,
    /// The settings were requested in the call with this number, whose response will be current.
    Asked(u64),
}

/// The settings, head and read cursor of a group with a view, kept up to date from pushes.
#[derive(Debug)]
pub(crate) struct OpenGroup {
    group: GroupId,
    user: UserId,
    value: GroupValue,
    profile: GroupProfile,
    freshness: Freshness,
    /// This user's membership in the group.
    me: MemberValue,
    /// The age at which messages expire, in milliseconds; 0 if they never expire.
    keep_ms: u64,
    head: Head,
    /// For every entry after this seq, the client knows how it changes the group's row in the chat
    /// list.
    known_after: u64,
    /// The running message counts at the newest entries, newest first.
    counts: VecDeque<u64>,
    /// The newest message; `None` if the client does not know it.
    last: Option<LastMessage>,
    /// This user's read cursor.
    read: CursorValue,
    /// The latest entry that is known to have given this user an unread mention outside threads.
    last_mention: u64,
    /// This client has marked the mentions up to this seq as read. The user's own messages move the
    /// cursor, but not this position.
    mentions_read: u64,
    /// Whether the user might be following a thread in this group. Only the edge can count a
    /// thread's unread replies.
    follows_threads: bool,
}

impl OpenGroup {
    /// Creates the state from the response to an activation. `before` is the previous state, and
    /// supplies the profile if the response omits it because the request named its version. Returns
    /// `None` if the response has no `opening`.
    pub(crate) fn new(
        group: GroupId,
        user: UserId,
        activated: &Activated,
        before: Option<Self>,
    ) -> Option<Self> {
        let opening = activated.opening.as_deref()?;
        let info = opening.info.as_ref()?;
        let head = info.head.clone()?;
        let known = before.map(|before| before.profile);
        let inboxes = opening.inbox.iter().flat_map(|inbox| &inbox.groups);
        let mentions = inboxes.flat_map(|inbox| &inbox.unread);
        let mentions = mentions.filter(|one| one.thread == 0).map(|one| one.entry);
        Some(Self {
            group,
            user,
            value: info.value.clone()?,
            profile: opening.profile.clone().or(known)?,
            freshness: Freshness::Current,
            me: info.me.clone().unwrap_or_default(),
            keep_ms: activated.keep_ms,
            known_after: head.seq.max(activated.live_from),
            counts: VecDeque::from([head.count]),
            head,
            last: None,
            read: info.cursor.unwrap_or_default(),
            last_mention: mentions.max().unwrap_or(0),
            mentions_read: 0,
            follows_threads: opening.inbox.as_ref().is_none_or(may_have_threads),
        })
    }

    pub(crate) fn is_large(&self) -> bool {
        self.value.member_count > limits::SMALL_GROUP
    }

    pub(crate) fn profile(&self) -> &GroupProfile {
        &self.profile
    }

    /// Returns the cached settings, or `None` if they are outdated and must be requested from the
    /// edge.
    pub(crate) fn settings(&self) -> Option<Settings> {
        (self.freshness == Freshness::Current).then(|| Settings {
            value: Some(self.value.clone()),
            profile: Some(self.profile.clone()),
        })
    }

    /// Records that the call with this number is requesting the settings.
    pub(crate) fn ask_settings(&mut self, call: u64) {
        if self.freshness != Freshness::Current {
            self.freshness = Freshness::Asked(call);
        }
    }

    /// Stores the settings from the response to a call, unless they have changed since the call was
    /// sent.
    pub(crate) fn take_settings(&mut self, call: u64, settings: &Settings) {
        if self.freshness == Freshness::Asked(call)
            && let Some(value) = &settings.value
        {
            self.take_value(value);
            self.profile = settings.profile.clone().unwrap_or_default();
            self.freshness = Freshness::Current;
        }
    }

    /// Marks the settings as outdated if a pushed profile has another version. The pushed profile
    /// can be older than the cached one, so it is not stored.
    pub(crate) fn profile_changed(&mut self, profile: &GroupProfile) {
        if profile.version != self.profile.version {
            self.freshness = Freshness::Outdated;
        }
    }

    /// Records that the user may now be following a thread in this group.
    pub(crate) fn threads_changed(&mut self) {
        self.follows_threads = true;
    }

    fn take_value(&mut self, value: &GroupValue) {
        if (value.seq, value.quiet) >= (self.value.seq, self.value.quiet) {
            self.value.clone_from(value);
        }
    }

    /// Applies changed rows of the group's state. Returns whether the chat list must request the
    /// group's summary from the edge again.
    pub(crate) fn take_rows(&mut self, rows: &[Row]) -> bool {
        let before = self.listed();
        for row in rows {
            match (RowKey::from_slice(&row.key), &row.value) {
                (Ok(RowKey::Group), Some(row::Value::Group(value))) => self.take_value(value),
                (Ok(RowKey::Member(user)), Some(row::Value::Member(me))) if user == self.user => {
                    self.me.clone_from(me);
                }
                (Ok(RowKey::Cursor(user)), Some(row::Value::Cursor(cursor)))
                    if user == self.user =>
                {
                    self.raise_cursor(cursor.seq, cursor.count);
                }
                _ => {}
            }
        }
        self.listed() != before
    }

    /// Returns the values that can change the group's row in the chat list without a new entry: the
    /// timestamp of the user's own settings and, for an admin, the number of applicants.
    fn listed(&self) -> (u64, u32) {
        let is_admin = self.me.authority.unwrap_or_default().role >= Role::Admin as i32;
        let changed = self.me.self_.as_ref().map_or(0, |own| own.hlc);
        (changed, if is_admin { self.value.applicants } else { 0 })
    }

    /// Records that the pushes up to `head` were lost.
    pub(crate) fn gap(&mut self, head: &Head) {
        self.missed(head.seq);
        self.threads_changed();
        if head.seq >= self.head.seq {
            self.head.clone_from(head);
            self.counts.push_front(head.count);
        }
    }

    /// Records that the entries up to the seq `to` were not seen, and discards what depends on
    /// them.
    fn missed(&mut self, to: u64) {
        self.known_after = self.known_after.max(to);
        self.freshness = Freshness::Outdated;
        self.counts.clear();
        self.last = None;
    }

    /// Updates the head, the read cursor and the last message from pushed entries.
    pub(crate) fn take_entries(&mut self, entries: &[SealedEntry]) {
        for entry in entries {
            let header = entry.decode_header().ok();
            let Some(header) = header.filter(|header| header.seq > self.head.seq) else {
                continue;
            };
            if header.seq - 1 > self.head.seq {
                self.missed(header.seq - 1);
            }
            (self.head.seq, self.head.hlc) = (header.seq, header.hlc);
            (self.head.count, self.head.at_all) = (header.count, header.at_all);
            self.head.chain.clone_from(&entry.chain);
            self.counts.push_front(header.count);
            self.counts.truncate(COUNTS_MAX);
            if !self.take_entry(&header, entry) || self.is_addressed(&header) {
                self.known_after = self.known_after.max(header.seq);
            }
        }
    }

    /// Applies one entry. Returns false if only the edge can tell how the entry changes the group's
    /// row in the chat list.
    fn take_entry(&mut self, header: &EntryHeader, entry: &SealedEntry) -> bool {
        let user = self.user.to_bytes();
        if header.countable && !header.scheduled && header.sender == user {
            self.raise_cursor(header.seq, header.count);
        } else if (header.countable || header.adds_mentions)
            && (header.mentions_all || header.named().any(|id| *id == user))
        {
            self.last_mention = header.seq;
        }
        match header.kind() {
            Kind::Message | Kind::Action | Kind::Notice => {
                if !header.in_thread {
                    // A migrated message can be older than one before it, which then stays the last.
                    let is_last = !entry.is_erased() && header.said_ms == 0;
                    self.last = is_last.then(|| self.last_message(header, entry));
                }
                header.in_thread || self.last.is_some()
            }
            Kind::Edit => match &mut self.last {
                Some(last) if last.seq == header.target => {
                    last.text = text(header, entry);
                    true
                }
                last => last.is_some(),
            },
            Kind::Recall => {
                // Recalling a pinned message also removes its pin.
                if self.profile.pins.contains(&header.target) {
                    self.freshness = Freshness::Outdated;
                }
                let is_known = match &mut self.last {
                    // If a timer or an erasure caused the recall, the row shows an earlier message
                    // or no nick, which only the edge knows.
                    Some(last) if last.seq == header.target => {
                        (last.text, last.recalled) = (String::new(), true);
                        !header.sender.is_empty() && !header.forgets
                    }
                    Some(last) if header.anonymizes.contains(&last.seq) => false,
                    last => last.is_some(),
                };
                // If the recalled message was unread, the header does not say whether it counted as
                // unread or mentioned the user. A read message can have an unread mention too.
                is_known && header.target <= self.read.seq && !self.may_have_mention(header.seq)
            }
            Kind::Join
            | Kind::Leave
            | Kind::Rename
            | Kind::Role
            | Kind::Mute
            | Kind::Ban
            | Kind::Unban
            | Kind::Slow => true,
            // Other entries may change the profile, and an older node drops the push of a changed
            // profile if the session's queue is full.
            _ => {
                self.freshness = Freshness::Outdated;
                false
            }
        }
    }

    /// Whether an entry can change the number of the user's mentions or unread threads.
    fn is_addressed(&self, header: &EntryHeader) -> bool {
        let user = self.user.to_bytes();
        let may_be_in_thread = header.thread > 0 || header.kind() == Kind::Recall;
        (self.follows_threads && may_be_in_thread)
            || header.answers == user
            || header.mentions.contains(&user)
            || header.removed_mentions.contains(&user)
    }

    fn last_message(&self, header: &EntryHeader, entry: &SealedEntry) -> LastMessage {
        let by_age = (self.keep_ms > 0).then(|| header.time_ms().saturating_add(self.keep_ms));
        let ends = entry.erase_at_ms().into_iter().chain(by_age);
        LastMessage {
            seq: header.seq,
            hlc: header.hlc,
            said_ms: header.said_ms,
            kind: header.kind,
            sender: header.sender.clone(),
            nick: header.nick.clone(),
            text: text(header, entry),
            erase_at_ms: ends.min().unwrap_or(0),
            ..LastMessage::default()
        }
    }

    pub(crate) fn has_read(&self, seq: u64) -> bool {
        self.read.seq >= seq
    }

    /// Whether a read mark at `seq` may cover a mention that is still unread, even if the mark does
    /// not move the read cursor.
    pub(crate) fn may_have_mention(&self, seq: u64) -> bool {
        self.mentions_read < seq.min(self.last_mention)
    }

    pub(crate) fn read_mentions_to(&mut self, seq: u64) {
        self.mentions_read = self.mentions_read.max(seq);
    }

    /// Moves the read cursor to the entry `seq`, if the running message count at that entry is
    /// known.
    pub(crate) fn read_to(&mut self, seq: u64) {
        let back = self.head.seq.checked_sub(seq);
        let count = back.and_then(|back| self.counts.get(usize::try_from(back).ok()?));
        if let Some(&count) = count {
            self.raise_cursor(seq, count);
        }
    }

    fn raise_cursor(&mut self, seq: u64, count: u64) {
        if seq > self.read.seq {
            (self.read.seq, self.read.count) = (seq, count);
        }
    }

    /// Updates a chat list row that came from the edge with what was pushed since. Returns false,
    /// and leaves the row unchanged, if it must be requested from the edge again.
    pub(crate) fn update(&self, row: &mut GroupSummary) -> bool {
        // In a small group, the request for the row tells the other members that a message was
        // delivered. In an encrypted group, the chat list decrypts the entries of the response.
        if self.value.member_count <= limits::DELIVERY_GROUP || self.group.is_encrypted() {
            return false;
        }
        // Such a row is from the time when the group was small.
        if !row.others.is_empty() {
            return false;
        }
        let head = row.head.as_ref().map(|head| (head.seq, head.count));
        let Some((seq, count)) = head.filter(|(seq, _)| *seq >= self.known_after) else {
            return false;
        };
        let (cursor, newest) = (row.cursor.unwrap_or_default(), count.max(self.head.count));
        if self.read.seq > cursor.seq {
            // The row does not say which unread messages are recalled, deleted or mention the user.
            let is_plain = row.mentions == 0 && row.unread == count.saturating_sub(cursor.count);
            if self.read.seq < seq && !is_plain {
                return false;
            }
            row.unread = newest.saturating_sub(self.read.count.max(cursor.count));
            (row.mentions, row.edit_mentions) = (listed_mentions(row), 0);
            row.cursor = Some(self.read);
        } else {
            let added = newest.saturating_sub(count.max(cursor.count));
            row.unread = row.unread.saturating_add(added);
        }
        end_mentions(row, self.mentions_read);
        if self.head.seq > seq {
            // If the user has deleted the newest message, the row has an earlier one.
            let shown = row.last.as_ref().map(|last| last.seq);
            let last = self.last.as_ref();
            if let Some(last) = last.filter(|last| last.seq > seq || Some(last.seq) == shown) {
                row.last = Some(last.clone());
            }
            row.head = Some(self.head.clone());
        }
        true
    }
}

fn may_have_threads(inbox: &Inbox) -> bool {
    !inbox.unknown.is_empty() || inbox.groups.iter().any(|group| !group.threads.is_empty())
}

/// The number of mentions by name, outside threads, that a chat list row lists.
fn listed_mentions(row: &GroupSummary) -> u64 {
    let listed = row.unread_mentions.iter();
    listed.filter(|one| one.is_named_in_group()).count() as u64
}

/// Removes from a chat list row the unread mentions that count as read after a read mark at `seq`.
pub(crate) fn end_mentions(row: &mut GroupSummary, seq: u64) {
    let before = listed_mentions(row);
    row.unread_mentions.retain(|one| !one.ends_at(seq));
    row.mentions = row.mentions.saturating_sub(before - listed_mentions(row));
}

/// Returns the beginning of the entry's text, at most `TEXT_MAX` bytes. Empty if the entry is
/// encrypted.
fn text(header: &EntryHeader, entry: &SealedEntry) -> String {
    if header.cipher() != Cipher::None {
        return String::new();
    }
    let content = Content::decode(entry.body.clone());
    let mut text = content.unwrap_or_default().text;
    text.truncate(text.floor_char_boundary(TEXT_MAX));
    text
}
