//! A group's messages, kept up to date.

mod growing;
mod missed_recalls;
mod reopening;

use std::collections::VecDeque;
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_wire::paging::is_in_timeline;
use folkmoot_wire::proto::{Kind, LogSlice, Responses};
use folkmoot_wire::{GroupId, limits};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::timeout;

use crate::core::messages::{Change, MESSAGES_MAX, Message, Messages, fills_page};
use crate::core::responses::Asked;
use crate::core::timeline::{Point, Start};
use crate::core::view_pager::ViewPager;
use crate::deleted_groups::forget_if_deleted;
use crate::entry::Entry;
use crate::error::{ClientError, Result};
use crate::expiry;
use crate::feed::Entries;
use crate::group::Group;
use crate::keys::{Patience, Showing};
use crate::own_state::Notice;
use crate::responses::{News, ResponseFeed};
use crate::unsent::{Unsent, UnsentView};
use growing::StreamedTexts;
use reopening::Reopening;

/// Number of entries that a new view loads first.
const FIRST_PAGE: u32 = 50;
/// How long a view that was loaded from the local store waits for an edge to send the messages that
/// precede a long run of edits and replies.
const SKIP_WAIT: Duration = Duration::from_secs(2);

/// The newest messages of a group as users see them, and what changes in them.
///
/// ```no_run
/// # async fn run(group: folkmoot_client::Group) -> folkmoot_client::Result<()> {
/// use folkmoot_client::Change;
///
/// let mut view = group.view().await?;
/// for message in view.messages() {
///     println!("{}: {}", message.nick(), message.text.as_deref().unwrap_or("…"));
/// }
/// while let Some(change) = view.next().await {
///     match change {
///         Change::Added(seq) => println!("new: {:?}", view.get(seq)),
///         Change::Edited(seq) | Change::Recalled(seq) => println!("now: {:?}", view.get(seq)),
///         _ => println!("{} messages, {} unsent", view.messages().count(), view.unsent().len()),
///     }
/// }
/// # Ok(()) }
/// ```
#[derive(Debug)]
pub struct View {
    group: Group,
    messages: Messages,
    entries: Entries,
    unsent: UnsentView,
    /// Whether the view reaches back to the oldest entry that this user can see.
    complete: bool,
    /// Whether the view has asked the edge if the group was deleted.
    has_checked_deletion: bool,
    responses: ResponseFeed,
    /// Receives the text of streamed messages while they are being written.
    growing: StreamedTexts,
    /// Signals changes of the user's private data about groups, such as hidden messages and
    /// notices.
    own: watch::Receiver<()>,
    notices: Vec<Notice>,
    /// Signals changes of a group's retention, and when the cluster's time first becomes known.
    kept: watch::Receiver<expiry::State>,
    /// When the next message expires, in milliseconds since 1970.
    next_expiry_ms: Option<u64>,
    /// Changes that `next` has yet to return.
    changes: VecDeque<Change>,
    /// Decrypts unreadable messages when their keys arrive. `None` unless the conversation is
    /// encrypted.
    reopening: Option<Reopening>,
    /// The task that looks for recalls that were missed in gaps of the local store.
    recall_check: JoinSet<()>,
    /// Identifies this view in [`Showing::InView`]. It is replaced when the view skips entries.
    token: Arc<()>,
}

impl Group {
    /// Activates the group and reads its newest messages. With a local store
    /// that keeps what the user has seen, this also works without a connection.
    ///
    /// A view is a reader of the group's entries, and a group has one reader at
    /// a time: [`Group::entries`] or another view ends this one.
    ///
    /// # Errors
    /// When the group does not exist for this user.
    pub async fn view(&self) -> Result<View> {
        let mut pager = ViewPager::opening();
        let stored = self.stored(None, FIRST_PAGE).await;
        if let Some(last) = stored.last() {
            let end = Point::after(last);
            let mut messages = self.empty_messages(end)?;
            count(&mut pager, &stored);
            messages.prepend_entries(stored);
            if let Some(archive) = self.client.archive() {
                messages.react(&archive.responses(self.id).await);
            }
            self.client.own().restored().await;
            let mut view = self.view_of(messages, end, false).await?;
            view.leave_out_hidden();
            view.fill(pager, Source::Store).await?;
            view.fill_before_skipped().await;
            view.drop_expired();
            return Ok(view);
        }
        if self.client.rooms().may_watch(self.id) && !self.client.is_visitor() {
            // Only the activation makes a user a watcher, who may read the history.
            self.start(Start::Recent(0), None).await?;
        }
        // Wait for the user's private data: a new device must not show messages that the user has
        // deleted.
        self.client.own().asked().await;
        let page = self.page_before(0, FIRST_PAGE).await?;
        let (seq, chain) = match (page.entries.last(), &page.head) {
            (Some(last), _) => (page.covers.unwrap_or_default().to, &last.chain),
            (None, Some(head)) => (head.seq, &head.chain),
            (None, None) => return Err(ClientError::Protocol("a page without a head".into())),
        };
        let end = Point::with_chain(seq, chain);
        let messages = self.empty_messages(end)?;
        let mut view = self.view_of(messages, end, true).await?;
        view.leave_out_hidden();
        view.prepend(&page, &mut pager)?;
        let source = match &page.head {
            Some(head) if head.has_archive() => Source::StoreOrEdgeAfter(head.seq_before_stored()),
            _ => Source::StoreOrEdge,
        };
        view.fill(pager, source).await?;
        view.drop_expired();
        Ok(view)
    }

    /// Creates an empty list of messages at the log position `end`, with the keys if the
    /// conversation is encrypted.
    fn empty_messages(&self, end: Point) -> Result<Messages> {
        let mut messages = Messages::new(self.id, end, MESSAGES_MAX);
        if let Some(keys) = self.keys()? {
            messages.keys = Some(keys);
        }
        Ok(messages)
    }

    /// Creates a view of these messages that continues after `end`. If `wait` is false, it does not
    /// wait for a connection.
    async fn view_of(&self, messages: Messages, end: Point, wait: bool) -> Result<View> {
        Ok(View {
            group: self.clone(),
            unsent: self.client.shared().unsents.view(self.id),
            // Subscribe before the first request, so that no change is lost.
            responses: ResponseFeed::new(&self.client, self.id),
            growing: StreamedTexts::new(self),
            own: self.client.own().changes(),
            notices: self.client.own().notices(&self.id),
            kept: self.client.expiry().changes(),
            next_expiry_ms: None,
            changes: VecDeque::new(),
            reopening: self.keys()?.map(Reopening::new),
            entries: self.entries_after(end, wait).await?,
            messages,
            complete: false,
            has_checked_deletion: false,
            recall_check: missed_recalls::check(self),
            token: Arc::default(),
        })
    }

    /// Reads up to `limit` entries before the seq `before` from the local store.
    async fn stored(&self, before: Option<u64>, limit: u32) -> Vec<Entry> {
        match self.client.archive() {
            Some(archive) => archive.page(self.id, before, limit as usize).await,
            None => Vec::new(),
        }
    }
}

impl View {
    /// The group.
    #[must_use]
    pub fn group(&self) -> GroupId {
        self.group.id
    }

    /// The messages, the oldest one first.
    pub fn messages(&self) -> impl DoubleEndedIterator<Item = &Message> {
        self.messages.shown()
    }

    /// The message with this seq, if it is in the view.
    #[must_use]
    pub fn get(&self, seq: u64) -> Option<&Message> {
        self.messages.get(seq).filter(|_| !self.messages.hides(seq))
    }

    /// This client's messages that are not in the log yet. Show them after all other messages.
    #[must_use]
    pub fn unsent(&self) -> Vec<Unsent> {
        self.unsent.list()
    }

    /// The private notices that only this user sees, the oldest one first.
    #[must_use]
    pub fn notices(&self) -> &[Notice] {
        &self.notices
    }

    /// Makes the view follow only the newest messages, as for the chat beside a live stream. From
    /// now on, the view keeps at most `max_messages`, from 10 to 5,000. If it falls more than 50
    /// entries behind, it does not fetch them, and [begins again](Change::Restarted) with the
    /// newest.
    pub fn stay_at_end(&mut self, max_messages: usize) {
        self.entries.stay_at_end();
        let first = self.messages.first();
        self.messages
            .set_limit(max_messages.clamp(10, MESSAGES_MAX));
        self.note_dropped(first);
    }

    /// Updates the view's state if it has dropped its oldest messages. `first` is the seq at which
    /// it began before.
    fn note_dropped(&mut self, first: u64) {
        if self.messages.first() > first {
            self.complete = false;
            self.entries.set_view_from(self.messages.first());
        }
    }

    /// Waits for the next change and applies it. `None` if the group was
    /// deactivated, this user lost access, another reader took over, or the
    /// client was closed. If you drop the future, no change is lost.
    ///
    /// If the group was deleted, the last change is [`Change::Expired`], and the view is empty.
    pub async fn next(&mut self) -> Option<Change> {
        loop {
            if let Some(change) = self.changes.pop_front() {
                return Some(change);
            }
            let entry = tokio::select! {
                biased;
                entry = self.entries.next() => match entry {
                    Some(entry) => entry,
                    None => return Box::pin(self.empty_if_deleted()).await,
                },
                () = self.unsent.changed() => return Some(Change::Unsent),
                // An error means that the client has ended, and so have the entries.
                Ok(()) = self.own.changed() => {
                    if self.leave_out_hidden() {
                        self.changes.push_back(Change::Hidden);
                    }
                    let notices = self.group.client.own().notices(&self.group.id);
                    if notices != self.notices {
                        self.notices = notices;
                        self.changes.push_back(Change::Notices);
                    }
                    continue;
                }
                () = async {
                    let deadline = self.group.client.expiry().wait_until(self.next_expiry_ms);
                    tokio::select! {
                        biased;
                        _ = self.kept.changed() => {}
                        () = deadline => {}
                    }
                } => {
                    if self.drop_expired() {
                        return Some(Change::Expired);
                    }
                    continue;
                }
                entries = Reopening::next(self.reopening.as_mut(), &self.messages) => {
                    let opened = self.reopen(entries);
                    self.changes.extend(opened.into_iter().map(Change::Opened));
                    if self.drop_expired() {
                        self.changes.push_back(Change::Expired);
                    }
                    continue;
                }
                news = self.growing.next() => {
                    self.changes.extend(self.growing.take(&news, &mut self.messages));
                    continue;
                }
                news = self.responses.next() => {
                    let changed = match news {
                        News::Push(push) => self.messages.react(&push),
                        News::Answer(asked, answer) => self.messages.answer(&asked, &answer),
                        News::Opened(seqs, answer) => self.take_opening(seqs, &answer),
                        News::Missed => {
                            self.ask_for_responses();
                            Vec::new()
                        }
                    };
                    if !changed.is_empty()
                        && let Some(archive) = self.group.client.archive()
                    {
                        archive.keep_responses(self.group.id, self.messages.newest_responses());
                    }
                    self.changes.extend(changed.into_iter().map(Change::Responses));
                    continue;
                }
            };
            self.unsent.seen(&entry);
            let seq = match entry.kind() {
                Kind::Edit => entry.header.target,
                _ => entry.seq(),
            };
            if !entry.follows {
                self.token = Arc::default();
            } else if entry.kind() == Kind::Edit && self.messages.get(seq).is_none() {
                self.group.note_shown([Showing::PastView(&entry)]);
            }
            if let Some(reopening) = &mut self.reopening
                && entry.unreadable().is_some()
            {
                reopening.again();
            }
            if let Some(archive) = self.group.client.archive() {
                // The skipped entries may have recalled any stored message, so delete the stored
                // history. But the stored copy of an encrypted message may be the last that the
                // user can read, so an encrypted history is checked for recalls instead.
                if !entry.follows && !self.group.id.is_encrypted() {
                    archive.forget(self.group.id);
                }
                archive.keep(vec![entry.clone()]);
                if !entry.follows {
                    self.recall_check = missed_recalls::check(&self.group);
                }
            }
            let can_expire = self.next_expiry_ms.is_some()
                || entry.disappears_at_ms().is_some()
                || self.group.client.expiry().of(&self.group.id).keep_ms > 0;
            let first = self.messages.first();
            let mut changes = self.messages.append(entry);
            self.note_dropped(first);
            self.growing.follow(&changes, &mut self.messages);
            if self.reopening.is_some() {
                self.note_shown(self.messages.get(seq));
            }
            if can_expire && self.drop_expired() {
                changes.retain(|change| match change {
                    Change::Added(seq) | Change::Edited(seq) => self.messages.get(*seq).is_some(),
                    _ => true,
                });
                changes.push(Change::Expired);
            }
            if changes.contains(&Change::Restarted) {
                self.complete = false;
                self.entries.set_view_from(self.messages.first());
                // The view has only one entry now, so also ask for the responses to the entries
                // that are still to come.
                self.ask_up_to(self.messages.first() + limits::RESPONSES - 1);
            }
            self.changes.extend(changes);
        }
    }

    /// Removes all messages if the entries have ended because the group was deleted.
    async fn empty_if_deleted(&mut self) -> Option<Change> {
        if self.has_checked_deletion || !self.entries.is_not_found() {
            return None;
        }
        let (client, groups) = (self.group.client.clone(), vec![self.group.id]);
        let deleted = forget_if_deleted(client, groups).await;
        self.has_checked_deletion = true;
        if deleted.is_empty() {
            return None;
        }
        self.next_expiry_ms = self.messages.drop_expired(u64::MAX, 0, 0);
        self.complete = true;
        Some(Change::Expired)
    }

    /// Hides the messages that the user has deleted. Returns whether the set of hidden messages has
    /// changed.
    fn leave_out_hidden(&mut self) -> bool {
        let hidden = self.group.client.own().hidden(&self.group.id);
        self.messages.hide(hidden)
    }

    /// Removes expired messages and notes the next expiry. Returns whether any message was removed.
    fn drop_expired(&mut self) -> bool {
        let expiry = self.group.client.expiry();
        let (kept, before) = (expiry.of(&self.group.id), self.messages.all().len());
        self.next_expiry_ms =
            (self.messages).drop_expired(kept.floor, kept.keep_ms, expiry.now_ms());
        self.messages.all().len() < before
    }

    /// Applies the responses to `seqs` that arrived when the group was opened, and requests the
    /// responses to earlier messages. Returns the seqs of the messages that changed.
    fn take_opening(&mut self, seqs: RangeInclusive<u64>, answer: &Responses) -> Vec<u64> {
        let since = self.messages.moment;
        let oldest = seqs.end().saturating_sub(limits::RESPONSES - 1);
        let first = self.messages.first().max(oldest);
        if first < *seqs.start() {
            self.responses.ask(first, *seqs.start() - 1, since);
        }
        self.messages.answer(&Asked { seqs, since }, answer)
    }

    fn ask_for_responses(&self) {
        if let Some(last) = self.messages.all().back() {
            self.ask_up_to(last.seq());
        }
    }

    /// Requests the reactions, votes and reply counts from the view's first entry to the seq
    /// `last`.
    fn ask_up_to(&self, last: u64) {
        self.responses
            .ask(self.messages.first(), last, self.messages.moment);
    }

    /// Adds `limit` older entries at the start of the view. Adds more if few of them are messages:
    /// edits, recalls, events and replies do not count. Returns whether there may be still older
    /// entries.
    ///
    /// # Errors
    /// When no edge answered in time, or the page does not fit.
    pub async fn load_older(&mut self, limit: u32) -> Result<bool> {
        if !self.has_older() {
            return Ok(false);
        }
        let before = self.messages.first();
        // If a later page fails, the pages loaded before it stay in the view.
        let pager = ViewPager::older(if limit == 0 { FIRST_PAGE } else { limit });
        let filled = self.fill(pager, Source::StoreOrEdge).await;
        self.drop_expired();
        if self.messages.first() < before {
            self.ask_up_to(before - 1);
        }
        filled.map(|()| self.has_older())
    }

    fn has_older(&self) -> bool {
        !self.complete && !self.messages.is_cleared()
    }

    /// Fetches older messages from an edge if the view shows less than a page and has skipped a
    /// long run of edits and replies, or if it shows nothing. The local store has no messages from
    /// before such a run.
    async fn fill_before_skipped(&mut self) {
        let all = self.messages.all().iter();
        let shown = all.filter(|it| fills_page(&it.entry.header)).count();
        let skips = self.messages.older_before() < self.messages.first();
        let is_empty = !(self.messages.all().iter()).any(|it| is_in_timeline(&it.entry.header));
        if is_empty || (shown < FIRST_PAGE as usize && skips) {
            // After a failure, `load_older` continues here.
            let fill = Box::pin(self.fill(ViewPager::opening(), Source::StoreOrEdge));
            let _ = timeout(SKIP_WAIT, fill).await;
            self.entries.set_view_from(self.messages.first());
        }
    }

    /// Adds older entries until the page has enough messages.
    async fn fill(&mut self, mut pager: ViewPager, source: Source) -> Result<()> {
        while let Some(limit) = pager.next_fetch().filter(|_| self.has_older()) {
            let before = match source {
                Source::Store => self.messages.first(),
                _ => self.messages.older_before(),
            };
            let skips = before < self.messages.first() || self.messages.has_skipped();
            let stored = match skips {
                true => Vec::new(),
                false => self.group.stored(Some(before), limit).await,
            };
            if self.messages.fits(&stored) {
                count(&mut pager, &stored);
                self.messages.prepend_entries(stored);
                self.complete = self.messages.first() == 1;
            } else if !source.asks_edge_for(before.saturating_sub(1)) {
                break;
            } else {
                let page = self.group.page_before(before, limit).await?;
                if skips {
                    let latest = self.group.latest_changes(&page).await?;
                    self.messages.skip_to(before, latest);
                    // The other requests reach only the entries near the end.
                    let from = page.covers.unwrap_or_default().from;
                    self.responses.ask(from, before - 1, self.messages.moment);
                }
                self.prepend(&page, &mut pager)?;
            }
        }
        self.entries.set_view_from(self.messages.first());
        self.growing.catch_up(&self.messages);
        if self.reopening.is_some() {
            self.note_shown(self.messages.all());
            let entries = self.messages.unreadable().cloned().collect();
            let entries = self.group.open(entries, Patience::Brief).await?;
            self.reopen(entries);
        }
        Ok(())
    }

    /// Replaces unreadable entries with their new decryption results, and stores those. Returns the
    /// seqs of the messages that changed.
    fn reopen(&mut self, mut entries: Vec<Entry>) -> Vec<u64> {
        let mut changed = Vec::new();
        entries.retain(|entry| {
            let seq = self.messages.reopen(entry);
            changed.extend(seq.filter(|seq| self.get(*seq).is_some()));
            seq.is_some()
        });
        if let Some(archive) = self.group.client.archive()
            && !entries.is_empty()
        {
            archive.keep(entries);
        }
        self.note_shown(changed.iter().filter_map(|seq| self.get(*seq)));
        changed
    }

    /// Tells the keys of an encrypted conversation that the application was given these messages.
    fn note_shown<'a>(&'a self, messages: impl IntoIterator<Item = &'a Message>) {
        let messages = messages.into_iter();
        (self.group).note_shown(messages.map(|message| Showing::InView(message, &self.token)));
    }

    /// Adds a page of entries at the start of the view, and saves them in the local store.
    fn prepend(&mut self, page: &LogSlice, pager: &mut ViewPager) -> Result<()> {
        let entries = self.messages.prepend(page);
        let entries = entries.map_err(ClientError::protocol)?;
        self.complete = entries.is_empty() || page.gone || self.messages.first() == 1;
        count(pager, &entries);
        // After a skip, do not store the messages: the store would lack their skipped edits.
        if let Some(archive) = self.group.client.archive()
            && !self.messages.has_skipped()
        {
            archive.keep(entries);
        }
        Ok(())
    }
}

/// Where older entries may come from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Source {
    /// Only the local store, because the caller must not wait for a connection.
    Store,
    StoreOrEdge,
    /// The local store, or an edge for entries after this seq. The cluster's archive ends at this
    /// seq, and the caller must not wait for it.
    StoreOrEdgeAfter(u64),
}

impl Source {
    fn asks_edge_for(self, seq: u64) -> bool {
        match self {
            Self::Store => false,
            Self::StoreOrEdge => true,
            Self::StoreOrEdgeAfter(archived) => seq > archived,
        }
    }
}

/// Counts fetched entries towards the page that `pager` fills.
fn count(pager: &mut ViewPager, entries: &[Entry]) {
    pager.fetched(entries.iter().map(|entry| &entry.header));
}
