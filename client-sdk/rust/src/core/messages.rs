//! A group's log as users see it: edits change their message, and recalled messages lose their
//! text. It covers a contiguous range of the log, which ends at the reader's newest entry.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_wire::entry::{Chain, chain_from};
use folkmoot_wire::hiding::{cleared_to, is_hidden};
use folkmoot_wire::paging::{Pager, is_in_timeline};
use folkmoot_wire::proto::{
    Attachment, EntryHeader, HiddenRange, Kind, LinkPreview, LogSlice, Streaming,
};
use folkmoot_wire::{GroupId, UserId, link_preview, without};

use crate::app_data::{self, AppData};
use crate::core::call_summary::CallSummary;
use crate::core::packets::RedPacket;
use crate::core::polls::Poll;
use crate::core::reactions::{KnownResponses, Reaction, ResponseKeys};
use crate::core::timeline::Point;
use crate::core::versions::{self, Version};
use crate::entry::Entry;
use crate::unreadable::{SignedWith, Unreadable};

/// Maximum number of events, such as joins, that count towards filling the first page. This is half
/// of the page. If events did not count, one leave would make each viewer of a room fetch a second,
/// larger page.
const FIRST_PAGE_EVENTS: usize = 25;

/// A message, or another entry that users see, such as a join.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct Message {
    /// The entry in the log. Its body is that of the first version, and is
    /// empty if the message was recalled.
    pub entry: Entry,
    /// The current text. `None` if the entry has none or only files, if it is
    /// unreadable, and if the message was recalled.
    pub text: Option<String>,
    /// In an encrypted conversation: why this device cannot decrypt the message. Show this reason
    /// in place of the text.
    pub unreadable: Option<Unreadable>,
    /// In an encrypted conversation: which of the sender's keys signed the message. If there are
    /// several, the least certain one.
    pub signed_with: Option<SignedWith>,
    /// The application's own kind of content, such as `shop.order`. Show the text if you do not
    /// know the kind.
    pub content_kind: Option<String>,
    /// The application's own data. Every member can send any data: check it before you use it.
    pub data: Option<AppData>,
    /// The files. [`Group::download_file`](crate::Group::download_file) reads them.
    pub attachments: Vec<Attachment>,
    /// The preview of a link in the text. The sender can write anything into it: show the host of
    /// its address too.
    pub preview: Option<LinkPreview>,
    /// The poll.
    pub poll: Option<Poll>,
    /// The red packet. [`Group::take`](crate::Group::take) takes a share.
    pub packet: Option<RedPacket>,
    /// The call that this message has begun. Its text is only for applications that show no calls.
    pub call: Option<CallSummary>,
    /// How many times the message was forwarded.
    pub forwarded: u32,
    /// The name of a forwarded message's original author, as the sender claims it.
    pub forwarded_from: Option<String>,
    /// The seq of the latest edit. The edits that write a streamed message do not count.
    pub edited: Option<u64>,
    /// The state of a streamed message. While it is being written, `text` is the text so far.
    pub streaming: Streaming,
    /// Whether the message was recalled.
    pub recalled: bool,
    /// The reactions, in the order of their first use.
    pub reactions: Vec<Reaction>,
    /// The number of replies in the thread that begins with this message.
    pub replies: u64,
    /// The seq of the latest reply in that thread.
    pub last_reply: Option<u64>,
    /// Identifies the decrypted original and edits that make up this message. Empty in an
    /// unencrypted conversation.
    pub(crate) versions: Vec<Version>,
}

/// Whether a preview's URL is that of a web page. Nodes of older versions pass on previews of any
/// URL, such as a script's.
fn links_to_web_page(preview: &LinkPreview) -> bool {
    link_preview::check_url(&preview.url).is_ok()
}

/// The message as it was first sent, without later edits and reactions.
impl From<Entry> for Message {
    fn from(entry: Entry) -> Self {
        Self::new(entry)
    }
}

impl Message {
    pub(crate) fn new(entry: Entry) -> Self {
        let content = entry.content().unwrap_or_default();
        Self {
            text: entry.shown_text(),
            unreadable: entry.unreadable(),
            signed_with: entry.signed_with(),
            content_kind: Some(content.kind).filter(|kind| !kind.is_empty()),
            data: app_data::parse(&content.data),
            poll: content.poll.as_ref().map(Poll::of),
            packet: content.packet.as_ref().map(RedPacket::of),
            call: CallSummary::of(&entry),
            attachments: content.attachments,
            preview: content.preview.filter(links_to_web_page),
            forwarded: content.forwarded,
            forwarded_from: Some(content.forwarded_from).filter(|name| !name.is_empty()),
            edited: None,
            streaming: entry.streaming(),
            recalled: entry.erased,
            reactions: Vec::new(),
            replies: 0,
            last_reply: None,
            versions: Vec::from_iter(entry.group.is_encrypted().then(|| Version::of(&entry))),
            entry,
        }
    }

    /// Creates the message of `entry`, and applies those of the edits and recalls that target it.
    pub(crate) fn with_changes(entry: Entry, changes: &[Entry]) -> Self {
        let (seq, mut message) = (entry.seq(), Self::new(entry));
        for change in changes.iter().filter(|by| by.header.target == seq) {
            message.change(change);
        }
        message
    }

    /// The position in the log. It identifies the message in its group.
    #[must_use]
    pub fn seq(&self) -> u64 {
        self.entry.seq()
    }

    /// The sender. `None` for the system.
    #[must_use]
    pub fn sender(&self) -> Option<UserId> {
        self.entry.sender()
    }

    /// The nick of the sender at the time of the message.
    #[must_use]
    pub fn nick(&self) -> &str {
        self.entry.nick()
    }

    /// The seq of the message that this one answers. Read that message with
    /// `get`: it may have been edited or recalled since.
    #[must_use]
    pub fn reply_to(&self) -> Option<u64> {
        Some(self.entry.header.reply_to).filter(|seq| *seq > 0)
    }

    /// The seq of the first message of the thread.
    #[must_use]
    pub fn thread(&self) -> Option<u64> {
        Some(self.entry.header.thread).filter(|seq| *seq > 0)
    }

    /// Applies the edit or recall `by` to this message. Returns the change that users see, if any.
    pub(crate) fn change(&mut self, by: &Entry) -> Option<Change> {
        if by.header.forgets && !self.entry.header.blank {
            self.entry.blank();
            self.forwarded_from = None;
        } else if self.recalled {
            return None; // an edit does not bring the text back
        }
        if by.kind() == Kind::Recall {
            self.recalled = true;
            self.streaming = Streaming::None;
            self.text = None;
            self.unreadable = None;
            self.content_kind = None;
            self.data = None;
            self.attachments.clear();
            self.preview = None;
            self.poll = None;
            self.packet = None;
            self.call = None;
            self.forwarded = 0;
            self.entry.body = Bytes::new();
            return Some(Change::Recalled(self.seq()));
        }
        if by.erased {
            return None; // the user may no longer read the message, so its new text is unknown
        }
        if by.group.is_encrypted()
            && (by.kind() != Kind::Edit || by.header.sender != self.entry.header.sender)
        {
            return None; // its signature proves only who wrote the edit
        }
        self.text = by.shown_text();
        self.unreadable = by.unreadable();
        // Attachments and the poll carry over from earlier versions, so keep the least certain
        // `signed_with` of all versions.
        self.signed_with = self.signed_with.max(by.signed_with());
        let content = by.content().unwrap_or_default();
        self.content_kind = Some(content.kind).filter(|kind| !kind.is_empty());
        self.data = app_data::parse(&content.data);
        self.preview = content.preview.filter(links_to_web_page);
        // An edit without files of its own keeps those of the message.
        if !content.attachments.is_empty() {
            self.attachments = content.attachments;
        }
        if by.group.is_encrypted() {
            versions::add_edit(&mut self.versions, Version::of(by));
        }
        self.streaming = by.streaming();
        if self.streaming == Streaming::None {
            self.edited = Some(by.seq());
        }
        Some(Change::Edited(self.seq()))
    }
}

/// What changed in a view. The numbers are the seqs of messages.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Change {
    /// A new message was appended to the view.
    Added(u64),
    /// The message's text was edited.
    Edited(u64),
    /// The message was recalled, and its text is gone. Applications with a store of their own
    /// delete it there too.
    Recalled(u64),
    /// The view's messages were replaced. Read all of them again.
    Restarted,
    /// The message's reactions, votes, red packet shares or number of replies have changed.
    Responses(u64),
    /// The unsent messages have changed.
    Unsent,
    /// This user has deleted messages, on any device: the view no longer has
    /// them.
    Hidden,
    /// Messages have expired, by their own timers or the group's retention period, and were removed
    /// from the view. The deletion of the group removes all messages in the same way. Applications
    /// with a store of their own delete them there too.
    Expired,
    /// The private notices have changed.
    Notices,
    /// An unreadable message has been decrypted, or is now unreadable for a different reason.
    Opened(u64),
    /// The text of a message that is still being streamed has changed. Only for a client with
    /// [`signals`](crate::ClientBuilder::signals).
    Streamed(u64),
}

/// The maximum number of messages in a view. A full view forgets the oldest quarter.
pub(crate) const MESSAGES_MAX: usize = 5_000;
/// Limits how far a view looks past entries that the timeline hides, such as edits and thread
/// replies. An opening view stops fetching after this many entries without a timeline message. A
/// view exceeds `MESSAGES_MAX` to keep its newest timeline message, but only up to this many
/// messages.
pub(crate) const HIDDEN_RUN_MAX: usize = 100_000;
/// Minimum number of consecutive edits and thread replies that a view skips when it loads older
/// pages.
const SKIPPED_MIN: u64 = 200;

/// Why a page of the log was not added.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the page before entry {before} does not fit: {why}")]
pub(crate) struct BadPage {
    before: u64,
    why: String,
}

/// The messages of one group.
#[derive(Debug)]
pub(crate) struct Messages {
    group: GroupId,
    /// The position of the entry just before the first loaded one.
    base: Point,
    /// The number of consecutive edits and thread replies just before the first loaded entry.
    skippable: u64,
    /// The seq of the newest entry that was skipped.
    skipped_to: u64,
    pub(super) messages: VecDeque<Message>,
    /// The reactions and thread summaries that the edge has reported, by the seq of the message.
    pub(super) responses: BTreeMap<u64, KnownResponses>,
    /// A logical clock that counts the responses and pushes about reactions and threads.
    pub(crate) moment: u64,
    /// The edits and recalls, by the seq of the message that they change. Some
    /// of these messages may be on older pages.
    changes: BTreeMap<u64, Vec<Entry>>,
    /// The maximum number of messages.
    limit: usize,
    /// The ranges of entries that the user has deleted for themselves.
    hidden: Vec<HiddenRange>,
    /// The keys that decrypt reactions and votes in an encrypted conversation.
    pub(crate) keys: Option<Arc<dyn ResponseKeys>>,
}

impl Messages {
    /// An empty part of the log that continues after `base`.
    pub(crate) fn new(group: GroupId, base: Point, limit: usize) -> Self {
        Self {
            group,
            base,
            skippable: 0,
            skipped_to: 0,
            messages: VecDeque::new(),
            responses: BTreeMap::new(),
            moment: 0,
            changes: BTreeMap::new(),
            limit,
            hidden: Vec::new(),
            keys: None,
        }
    }

    /// Sets the ranges of messages that the user has deleted for themselves. Returns whether the
    /// ranges have changed.
    pub(crate) fn hide(&mut self, hidden: Vec<HiddenRange>) -> bool {
        let is_new = self.hidden != hidden;
        self.hidden = hidden;
        is_new
    }

    pub(crate) fn set_limit(&mut self, limit: usize) {
        self.limit = limit;
        self.drop_oldest();
    }

    /// The messages that the user has not deleted, the oldest one first.
    pub(crate) fn shown(&self) -> impl DoubleEndedIterator<Item = &Message> {
        let is_shown = |message: &&Message| !is_hidden(&self.hidden, message.seq());
        self.messages.iter().filter(is_shown)
    }

    pub(crate) fn hides(&self, seq: u64) -> bool {
        is_hidden(&self.hidden, seq)
    }

    /// Drops the messages up to the seq `floor`, those older than `keep_ms` (0: no limit), and
    /// those whose timer has run out. Returns when the next one expires, in milliseconds since
    /// 1970.
    pub(crate) fn drop_expired(&mut self, floor: u64, keep_ms: u64, now_ms: u64) -> Option<u64> {
        let deadline = |entry: &Entry| {
            let by_period = (keep_ms > 0).then(|| entry.hlc().millis().saturating_add(keep_ms));
            let by_cut = (entry.seq() <= floor).then_some(0);
            [entry.disappears_at_ms(), by_period, by_cut]
                .into_iter()
                .flatten()
                .min()
        };
        let stays = |entry: &Entry| deadline(entry).is_none_or(|ms| ms > now_ms);
        // When a message's timer expires, its recall may arrive before the local clock reaches the
        // deadline. Drop such a message too.
        self.messages.retain(|message| {
            stays(&message.entry)
                && !(message.recalled && message.entry.disappears_at_ms().is_some())
        });
        self.changes.retain(|_, changes| {
            changes.retain(stays);
            !changes.is_empty()
        });
        let entries = self.messages.iter().map(|message| &message.entry);
        entries.filter_map(deadline).min()
    }

    /// Whether the user has deleted everything before the first entry.
    pub(crate) fn is_cleared(&self) -> bool {
        self.base.seq > 0 && cleared_to(&self.hidden) >= self.base.seq
    }

    /// The seq of the first loaded entry.
    pub(crate) fn first(&self) -> u64 {
        self.base.seq + 1
    }

    /// All messages, the oldest one first.
    pub(crate) fn all(&self) -> &VecDeque<Message> {
        &self.messages
    }

    pub(crate) fn get(&self, seq: u64) -> Option<&Message> {
        self.messages.get(self.place(seq)?)
    }

    /// The index of the message with this seq in `messages`, if it is loaded.
    pub(super) fn place(&self, seq: u64) -> Option<usize> {
        self.messages.binary_search_by_key(&seq, Message::seq).ok()
    }

    /// The seq of the entry that recalled a message, if the view has it.
    pub(super) fn recall_of(&self, seq: u64) -> Option<u64> {
        let mut changes = self.changes.get(&seq)?.iter();
        changes.find(|by| by.kind() == Kind::Recall).map(Entry::seq)
    }

    /// The messages and edits that this device has not been able to decrypt.
    pub(crate) fn unreadable(&self) -> impl Iterator<Item = &Entry> {
        let messages = self.messages.iter().filter(|message| !message.recalled);
        let entries = messages
            .map(|message| &message.entry)
            .chain(self.changes.values().flatten());
        entries.filter(|entry| entry.unreadable().is_some())
    }

    /// Replaces an unreadable entry with the result of another attempt to decrypt it. Returns the
    /// seq of the affected message, or `None` if nothing has changed.
    pub(crate) fn reopen(&mut self, entry: &Entry) -> Option<u64> {
        let (seq, known) = if entry.kind() == Kind::Edit {
            let mut changes = self.changes.get_mut(&entry.header.target)?.iter_mut();
            (
                entry.header.target,
                changes.find(|by| by.seq() == entry.seq())?,
            )
        } else {
            let at = self
                .place(entry.seq())
                .filter(|at| !self.messages[*at].recalled)?;
            (entry.seq(), &mut self.messages[at].entry)
        };
        if known.chain != entry.chain || Some(known.unreadable()?) == entry.unreadable() {
            return None;
        }
        known.clone_from(entry);
        if let Some(at) = self.place(seq) {
            let changes = self.changes.get(&seq).map_or(&[][..], Vec::as_slice);
            let mut message = Message::with_changes(self.messages[at].entry.clone(), changes);
            let before = &self.messages[at];
            (message.replies, message.last_reply) = (before.replies, before.last_reply);
            self.messages[at] = message;
            if self.responses.contains_key(&seq) {
                self.refresh(seq);
            }
        }
        Some(seq)
    }

    /// Appends the next entry of the log. Returns the changes that users see.
    pub(crate) fn append(&mut self, entry: Entry) -> Vec<Change> {
        if !entry.follows {
            let base = Point::without_chain(entry.seq() - 1);
            *self = Self {
                hidden: std::mem::take(&mut self.hidden),
                moment: self.moment,
                keys: self.keys.take(),
                ..Self::new(self.group, base, self.limit)
            };
            self.add(entry);
            return vec![Change::Restarted];
        }
        let changed = match entry.kind() {
            Kind::Recall => entry.header.target,
            _ => entry.seq(),
        };
        let change = self.add(entry);
        let root = self.get(changed).and_then(Message::thread);
        let mut changes: Vec<Change> = change.into_iter().collect();
        if let Some(root) = root.filter(|root| self.refresh(*root)) {
            changes.push(Change::Responses(root));
        }
        // Reactions can arrive before their message, and a recall removes them, so refresh the
        // message.
        self.refresh(changed);
        self.drop_oldest();
        changes
    }

    /// Appends a message, or applies an edit or recall. Returns the change that users see, if any.
    fn add(&mut self, entry: Entry) -> Option<Change> {
        match entry.kind() {
            Kind::Edit | Kind::Recall => {
                for seq in &entry.header.anonymizes {
                    if let Some(at) = self.place(*seq) {
                        self.messages[at].entry.header.nick.clear();
                    }
                }
                let target = entry.header.target;
                let place = self.place(target);
                let change = place.and_then(|at| self.messages[at].change(&entry));
                let changes = self.changes.entry(target).or_default();
                changes.retain(|earlier| !supersedes(&entry, earlier));
                changes.push(entry);
                change
            }
            // Kinds that only a newer version knows, and kinds meant for programs, are not shown.
            Kind::Unspecified | Kind::Listed | Kind::Rekey => None,
            _ => {
                let seq = entry.seq();
                self.messages.push_back(Message::new(entry));
                Some(Change::Added(seq))
            }
        }
    }

    /// Adds the page before the first entry. Returns its entries.
    ///
    /// # Errors
    /// If the page does not end just before the first entry, or its hash chain does not verify.
    pub(crate) fn prepend(&mut self, page: &LogSlice) -> Result<Vec<Entry>, BadPage> {
        let before = self.first();
        let fault = |why: String| BadPage { before, why };
        let covers = page.covers.unwrap_or_default();
        if page.entries.is_empty() {
            return Ok(Vec::new());
        }
        if covers.from == 0 || covers.to != self.base.seq {
            return Err(fault(format!("it has {} to {}", covers.from, covers.to)));
        }
        let start = chain_from(&page.chain_before).map_err(|error| fault(error.to_string()))?;
        let entries = verify(self.group, page, start).map_err(fault)?;
        if !self.fits(&entries) {
            return Err(fault("it belongs to another history".into()));
        }
        self.prepend_entries(entries.clone());
        self.base.chain = Some(start);
        Ok(entries)
    }

    /// The seq before which the next older page should end: that of the first loaded entry, or the
    /// start of a long run of edits and thread replies, which is then skipped.
    pub(crate) fn older_before(&self) -> u64 {
        match self.skippable {
            run @ SKIPPED_MIN.. => self.first().saturating_sub(run).max(2).min(self.first()),
            _ => self.first(),
        }
    }

    /// Whether older messages may have edits that were skipped.
    pub(crate) fn has_skipped(&self) -> bool {
        self.skipped_to >= self.first()
    }

    /// Skips the entries from `before` up to the first loaded one, so that the next older page ends
    /// just before `before`. `latest` holds the latest edits and recalls of that page's messages.
    pub(crate) fn skip_to(&mut self, before: u64, latest: Vec<Entry>) {
        if before < self.first() {
            self.skipped_to = self.skipped_to.max(self.base.seq);
            self.skippable = 0;
            self.base = Point::without_chain(before - 1);
        }
        let skipped = before..=self.skipped_to;
        for change in latest.into_iter().filter(|it| skipped.contains(&it.seq())) {
            let known = self.changes.entry(change.header.target).or_default();
            if let Err(at) = known.binary_search_by_key(&change.seq(), Entry::seq) {
                known.insert(at, change);
            }
        }
    }

    /// Whether `entries` end just before the first loaded entry, and belong to the same hash chain.
    pub(crate) fn fits(&self, entries: &[Entry]) -> bool {
        entries.last().is_some_and(|last| {
            last.seq() == self.base.seq && self.base.chain.is_none_or(|base| base == last.chain)
        })
    }

    /// Prepends entries that [fit](Self::fits). They were already verified when the client received
    /// them.
    pub(crate) fn prepend_entries(&mut self, entries: Vec<Entry>) {
        let Some(first) = entries.first() else {
            return;
        };
        self.base = Point::without_chain(first.seq() - 1);
        self.skippable = first.header.skippable;
        let mut older = Self::new(self.group, self.base, usize::MAX);
        for entry in entries {
            older.add(entry);
        }
        for message in &mut older.messages {
            for by in self.changes.get(&message.seq()).into_iter().flatten() {
                without!(OlderChanges => { break; });
                message.change(by);
            }
        }
        for message in older.messages.into_iter().rev() {
            self.messages.push_front(message);
        }
        for (target, mut changes) in older.changes {
            changes.extend(self.changes.remove(&target).unwrap_or_default());
            self.changes.insert(target, changes);
        }
        let first = self.base.seq;
        let roots: Vec<u64> = self.messages.iter().filter_map(Message::thread).collect();
        for root in roots.into_iter().filter(|root| *root > first) {
            self.refresh(root);
        }
    }

    /// If there are more messages than `limit`, drops the oldest until three quarters of `limit`
    /// remain, together with all entries up to the last dropped message. Thread replies do not
    /// displace the newest message of the timeline, unless the application has lowered the limit.
    fn drop_oldest(&mut self) {
        if self.messages.len() <= self.limit {
            return;
        }
        let mut count = self.messages.len() - self.limit * 3 / 4;
        if self.limit >= MESSAGES_MAX && self.messages.len() <= HIDDEN_RUN_MAX {
            let is_shown = |message: &Message| is_in_timeline(&message.entry.header);
            count = count.min(self.messages.iter().rposition(is_shown).unwrap_or(count));
        }
        let Some(last) = self.messages.drain(..count).next_back() else {
            return;
        };
        self.base = Point::after(&last.entry);
        self.skippable = 0;
        self.responses = self.responses.split_off(&(last.seq() + 1));
        // Keep newer edits and recalls of dropped messages, because the application can load these
        // messages again.
        self.changes.retain(|_, changes| {
            changes.retain(|entry| entry.seq() > last.seq());
            !changes.is_empty()
        });
    }
}

/// Whether an entry counts for the size of a page. Events such as leaves do not, so that many of them
/// do not push all messages off the first page.
pub(crate) fn fills_page(header: &EntryHeader) -> bool {
    matches!(header.kind(), Kind::Message | Kind::Action | Kind::Notice) && is_in_timeline(header)
}

/// Reports to the pager how many entries a fetch has returned, and how many of them count towards
/// filling the page.
pub(crate) fn count_page<'a>(
    pager: &mut Pager,
    headers: impl ExactSizeIterator<Item = &'a EntryHeader>,
) {
    let entries = headers.len();
    let (mut messages, mut events) = (0, 0);
    for header in headers {
        if fills_page(header) {
            messages += 1;
        } else if is_in_timeline(header) && *pager == Pager::opening() {
            events += 1;
        }
    }
    pager.fetched(entries, messages + FIRST_PAGE_EVENTS.min(events));
}

/// Whether `edit` fully replaces the edit `earlier`, which can then be dropped. A view's limit
/// counts only messages, so their edits must not pile up. In an encrypted conversation, every
/// version is kept, because each adds to the message.
fn supersedes(edit: &Entry, earlier: &Entry) -> bool {
    let has_files = |entry: &Entry| entry.content().is_some_and(|it| !it.attachments.is_empty());
    (edit.kind(), earlier.kind()) == (Kind::Edit, Kind::Edit)
        && !edit.erased
        && !edit.group.is_encrypted()
        && edit.header.streaming == earlier.header.streaming
        && (!has_files(earlier) || has_files(edit))
}

/// Decodes the entries of a page, and verifies that they continue the hash chain `before`.
pub(super) fn verify(group: GroupId, page: &LogSlice, before: Chain) -> Result<Vec<Entry>, String> {
    let from = page.covers.unwrap_or_default().from;
    let mut chain = before;
    let mut entries = Vec::with_capacity(page.entries.len());
    for (seq, sealed) in (from..).zip(&page.entries) {
        let verified = sealed.verify(&chain, seq);
        let (header, next) = verified.map_err(|error| error.to_string())?;
        entries.push(Entry::received(group, header, sealed, next, true));
        chain = next;
    }
    Ok(entries)
}
