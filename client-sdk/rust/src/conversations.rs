//! The list of the user's conversations.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::hiding::is_hidden;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{
    GroupFilter, GroupSummary, Groups, LastMessage, ListGroups, NotifyAbout, UnreadMention,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, UserId, limits};
use futures_util::FutureExt;
use tokio::sync::broadcast::error::RecvError;
use tokio::sync::{broadcast, watch};
use tokio::time::{Instant, sleep_until};

use crate::app_data::{self, AppData};
use crate::client::Client;
use crate::core::open_group::end_mentions;
use crate::core::own::PrivateState;
use crate::deleted_groups::forget_if_deleted;
use crate::error::{ClientError, Result};
use crate::event::{Event, Events};
use crate::faces::{Face, FaceChanges};
use crate::open_groups::RowChange;

/// Maximum number of groups that the edge accepts in one request.
pub(crate) const AT_ONCE: usize = 50;
/// Maximum number of groups in one page of the edge.
const PAGE_GROUPS: u32 = 100;
/// Minimum interval between two requests for changed groups, and between two writes to the local
/// store.
const PAUSE: Duration = Duration::from_secs(1);
/// The delay before a failed request for groups is retried.
const RETRY: Duration = Duration::from_secs(5);

pub(crate) type Summaries = BTreeMap<GroupId, GroupSummary>;

/// Another member of a small group.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct OtherMember {
    /// The user.
    pub user: UserId,
    /// The user's name. Empty if they have none, or the edge cannot read it now.
    pub name: String,
}

/// One conversation of the user.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct Conversation {
    /// The group.
    pub group: GroupId,
    /// The name of the group, or of the other user.
    pub name: String,
    /// The other user of a direct group.
    pub peer: Option<UserId>,
    /// The picture of the group, for [`Group::download`](crate::Group::download). Empty: none.
    pub picture: Bytes,
    /// The key that the application's server has given to the group.
    pub key: Option<String>,
    /// In a group of at most 10 members: all members but this user. Empty in a larger group.
    pub others: Vec<OtherMember>,
    /// The application's own data of the group.
    pub data: Option<AppData>,
    /// The number of unread messages. [`badge`](crate::badge) formats it.
    pub unread: u64,
    /// The number of unread mentions of this user by name, and of answers to them. They stay unread
    /// until a read mark ends them, also if the user sends a message.
    pub mentions: u64,
    /// The unread mentions and answers, oldest first, including those of all members and those in
    /// threads.
    pub unread_mentions: Vec<UnreadMention>,
    /// The number of [followed threads](crate::Group::follow_thread) with unread replies.
    pub threads: u32,
    /// The number of threads with an unread mention of this user, or an unread answer.
    pub thread_mentions: u32,
    /// The number of users who have asked to join, if this user is an admin:
    /// [`Group::applicants`](crate::Group::applicants).
    pub applicants: u32,
    /// The newest message. If this device cannot read it, its text says why.
    pub last: Option<LastMessage>,
    /// Whether only mentions by name notify this user.
    pub muted: bool,
    /// Which messages of the group notify this user.
    pub notify: NotifyAbout,
    /// Whether this user has pinned the conversation: it comes before the
    /// others.
    pub pinned: bool,
    /// Whether this user has hidden the conversation. Change these settings with
    /// [`Group::update_self`](crate::Group::update_self).
    pub hidden: bool,
    /// This user wants no notifications until this time, in milliseconds since
    /// 1970. [`Group::mute_for`](crate::Group::mute_for) sets it.
    pub muted_until_ms: u64,
    /// What the user has written and not sent, on any device.
    pub draft: String,
    /// Whether this user waits for a member to let them into this encrypted conversation.
    pub waits: bool,
}

impl Conversation {
    pub(crate) fn new(summary: &GroupSummary, own: &PrivateState) -> Option<Self> {
        let group = GroupId::from_slice(&summary.group).ok()?;
        let hidden = own.hidden(&group);
        let is_shown = |last: &LastMessage| !is_hidden(hidden, last.seq);
        let others = summary.others.iter().filter_map(|other| {
            Some(OtherMember {
                user: UserId::from_slice(&other.user).ok()?,
                name: other.name.clone(),
            })
        });
        Some(Self {
            group,
            muted_until_ms: own.get(&group).map_or(0, |value| value.muted_until_ms),
            draft: own.draft(&group).to_owned(),
            name: summary.name.clone(),
            peer: UserId::from_slice(&summary.peer).ok(),
            picture: summary.picture.clone(),
            key: Some(summary.key.clone()).filter(|key| !key.is_empty()),
            others: others.collect(),
            data: app_data::parse(&summary.data),
            unread: summary.unread,
            mentions: summary.mentions,
            unread_mentions: summary.unread_mentions.clone(),
            threads: summary.threads,
            thread_mentions: summary.thread_mentions,
            applicants: summary.applicants,
            last: summary.last.clone().filter(is_shown),
            muted: summary.muted,
            notify: summary.notify(),
            pinned: summary.pinned,
            hidden: summary.hidden,
            waits: summary.waits,
        })
    }

    /// Removes the last message if it has expired at `now_ms`.
    pub(crate) fn drop_expired(&mut self, now_ms: u64) {
        self.last
            .take_if(|last| (1..=now_ms).contains(&last.erase_at_ms));
    }

    /// Whether one of these faces has another name than the row shows for that user. A direct group
    /// has the name of the other user.
    fn has_old_name(&self, faces: &BTreeMap<UserId, Face>) -> bool {
        let differs =
            |user: UserId, name: &str| faces.get(&user).is_some_and(|face| face.name != name);
        self.peer.is_some_and(|peer| differs(peer, &self.name))
            || self
                .others
                .iter()
                .any(|other| differs(other.user, &other.name))
    }
}

/// The time by which the edge sorts the conversation: when the last message was sent, or else when
/// the user joined. An older edge does not send `active_ms`.
fn time(summary: &GroupSummary) -> Hlc {
    let last = summary.last.as_ref();
    // An `erase_at_ms` of 1 marks the placeholder for a message that has disappeared.
    let message = last.filter(|last| last.erase_at_ms != 1);
    let sent = message.map(|last| match last.said_ms {
        0 => Hlc::from_u64(last.hlc),
        ms => Hlc::from_parts(ms, 0),
    });
    // `active_ms` is later if a newer message has expired.
    let active = (summary.active_ms > 0).then(|| Hlc::from_parts(summary.active_ms, 0));
    if let Some(time) = sent.max(active) {
        return time;
    }
    let head = summary.head.as_ref().map(|head| head.hlc);
    Hlc::from_u64(last.map(|last| last.hlc).or(head).unwrap_or_default())
}

/// The user's conversations: the pinned ones first, then by the newest message.
///
/// ```no_run
/// # async fn run(client: folkmoot_client::Client) -> folkmoot_client::Result<()> {
/// let mut conversations = client.conversations().await?;
/// loop {
///     for one in conversations.list() {
///         let line = one.last.as_ref().map_or("", |last| &last.text);
///         println!("{} ({}): {line}", one.name, one.unread);
///     }
///     if conversations.next().await.is_none() {
///         return Ok(());
///     }
/// }
/// # }
/// ```
#[derive(Debug)]
pub struct Conversations {
    client: Client,
    list: Vec<Conversation>,
    groups: Summaries,
    events: Events,
    changed: broadcast::Receiver<RowChange>,
    /// Reports changes of the user's private state about groups, such as drafts.
    own: watch::Receiver<()>,
    faces: FaceChanges,
    /// How many of the newest conversations to load. 0: all.
    limit: watch::Receiver<u32>,
    /// The groups whose summaries are stale and must be fetched.
    stale: BTreeSet<GroupId>,
    /// Whether to ask for the whole list.
    all_stale: bool,
    /// The earliest time for the next request to the edge.
    ask_at: Instant,
    /// Whether a summary that the client has computed is not yet in the local store.
    is_unstored: bool,
    /// The earliest time for the next write to the local store.
    store_at: Instant,
}

impl Client {
    /// Returns the user's conversations with their last messages and unread counts. With a local
    /// store that caches what the user has seen, this also works without a connection.
    ///
    /// # Errors
    /// When no edge answered in time.
    pub async fn conversations(&self) -> Result<Conversations> {
        let mut conversations = Conversations {
            client: self.clone(),
            list: Vec::new(),
            groups: BTreeMap::new(),
            // Subscribe before the first request, so that no change is lost.
            events: self.events(),
            changed: self.shared().changed.subscribe(),
            own: self.own().changes(),
            faces: self.faces().changes(self.events()),
            limit: self.shared().list_limit.subscribe(),
            stale: BTreeSet::new(),
            all_stale: true,
            ask_at: Instant::now(),
            is_unstored: false,
            store_at: Instant::now(),
        };
        self.own().restored().await;
        let kept = match self.archive() {
            Some(archive) => archive.groups().await,
            None => Vec::new(),
        };
        if kept.is_empty() {
            conversations.ask().await?;
        } else {
            conversations.update(kept, &BTreeMap::new());
        }
        Ok(conversations)
    }

    /// Makes the lists of [`Client::conversations`] load only this many of the newest
    /// conversations, and the pinned ones; others enter a list when they have news. Call it first,
    /// and with a higher number to load more. 0 removes the limit.
    pub fn limit_conversations(&self, limit: u32) {
        self.shared()
            .list_limit
            .send_if_modified(|known| std::mem::replace(known, limit) != limit);
    }
}

impl Conversations {
    /// The conversations.
    #[must_use]
    pub fn list(&self) -> &[Conversation] {
        &self.list
    }

    /// Waits until the list changes. `None` if the client was closed. If you
    /// drop the future, no change is lost.
    pub async fn next(&mut self) -> Option<()> {
        loop {
            // Wait for a connection: a new one makes the whole list stale, so an earlier request
            // would be repeated.
            let is_due =
                (self.all_stale || !self.stale.is_empty()) && self.client.files().has_edge();
            let expires_ms = self.next_expiry_ms();
            tokio::select! {
                () = self.client.expiry().wait_until(expires_ms) => {
                    let before = self.list.clone();
                    self.show();
                    // An earlier message can be the last one now.
                    let changed = before.iter().zip(&self.list).filter(|(was, is)| was != is);
                    self.stale.extend(changed.map(|(_, is)| is.group));
                    if self.list != before {
                        return Some(());
                    }
                }
                event = self.events.next() => {
                    if self.note(event?) {
                        return Some(());
                    }
                }
                change = self.changed.recv() => match change {
                    Ok(RowChange::Progress(group)) => {
                        if self.follow(group) {
                            return Some(());
                        }
                    }
                    Ok(RowChange::Other(group)) => drop(self.stale.insert(group)),
                    Err(RecvError::Lagged(_)) => self.all_stale = true,
                    Err(RecvError::Closed) => return None,
                },
                Ok(()) = self.own.changed() => {
                    if self.show() {
                        return Some(());
                    }
                }
                Some(faces) = self.faces.next() => {
                    let renamed = self.list.iter().filter(|one| one.has_old_name(&faces));
                    self.stale.extend(renamed.map(|one| one.group));
                }
                Ok(()) = self.limit.changed() => self.all_stale = true,
                () = sleep_until(self.store_at), if self.is_unstored => self.keep(),
                () = sleep_until(self.ask_at), if is_due => {
                    // Handle queued events first, so that after a reconnect one request covers the
                    // open groups too.
                    while let Some(Some(event)) = self.events.next().now_or_never() {
                        if self.note(event) {
                            return Some(());
                        }
                    }
                    let before = self.list.clone();
                    match self.ask().await {
                        Ok(()) if self.list != before => return Some(()),
                        Ok(()) => {}
                        Err(ClientError::Closed) => return None,
                        Err(_) => self.ask_at = Instant::now() + RETRY,
                    }
                }
            }
        }
    }

    /// Handles an event of the client. Returns whether the list has changed.
    fn note(&mut self, event: Event) -> bool {
        match event {
            Event::Bump { group, .. } | Event::AccessLost { group, .. } => {
                self.stale.insert(group);
            }
            // The home stores a cursor a moment after its answer, and an active group gets no bump.
            Event::RowsChanged { group, rows } => {
                let own_cursor = RowKey::Cursor(self.client.user());
                let mut keys = rows.iter().map(|row| RowKey::from_slice(&row.key));
                if keys.any(|key| key.is_ok_and(|key| key == own_cursor)) {
                    return self.follow(group);
                }
            }
            Event::HistoryReset { group } => {
                if let Some(summary) = self.groups.get_mut(&group) {
                    summary.last = None;
                }
                self.stale.insert(group);
            }
            Event::Connected { .. } | Event::Missed(_) => self.all_stale = true,
            _ => {}
        }
        false
    }

    /// Updates a group's summary locally if possible, or else marks it as stale. Returns whether
    /// the list has changed.
    fn follow(&mut self, group: GroupId) -> bool {
        let known = self.groups.get(&group);
        let computed = known.and_then(|row| self.computed(group, row));
        if computed.is_none() {
            self.stale.insert(group);
        }
        let Some(row) = computed.or_else(|| known.cloned()) else {
            return false;
        };
        let row = self.with_stored_mark(group, row);
        if self.groups.get(&group) == Some(&row) {
            return false;
        }
        self.groups.insert(group, row);
        self.is_unstored = true;
        self.show()
    }

    /// Returns a group's summary updated from the pushes since it was fetched, or `None` if only
    /// the edge can compute it.
    fn computed(&self, group: GroupId, row: &GroupSummary) -> Option<GroupSummary> {
        let open_groups = &self.client.shared().open_groups;
        let computed = open_groups.with(group, |open| {
            let mut row = row.clone();
            open.update(&mut row).then_some(row)
        });
        computed.flatten()
    }

    /// Lowers a summary's unread counts for a read mark that is queued until there is a connection.
    /// Only entries after the mark can be unread; the edge reports the exact counts later.
    fn with_stored_mark(&self, group: GroupId, mut row: GroupSummary) -> GroupSummary {
        if let (Some(seq), Some(head)) = (self.client.shared().unsents.mark(group), &row.head) {
            let newest = row.last.as_ref().map_or(head.seq, |last| last.seq);
            row.unread = row.unread.min(newest.saturating_sub(seq));
            let later = head.seq.saturating_sub(seq);
            end_mentions(&mut row, seq);
            row.mentions = row.mentions.min(later);
        }
        row
    }

    /// Fetches the stale summaries, or the whole list if all are stale.
    async fn ask(&mut self) -> Result<()> {
        if self.all_stale {
            let limit = *self.limit.borrow_and_update();
            let mut list = self.whole_list(limit).await?;
            let pending = self.client.decrypt_previews(&mut list.groups).await;
            self.all_stale = false;
            self.stale = pending.into_iter().collect();
            // A conversation that the answer lacks stays if its home may only be unreachable.
            let before = match list.missing {
                Some(_) => self.groups.clone(),
                None => std::mem::take(&mut self.groups),
            };
            self.update(list.groups, &before);
        } else {
            let asked: Vec<GroupId> = self.stale.iter().take(AT_ONCE).copied().collect();
            let wanted = ListGroups {
                groups: asked.iter().map(GroupId::to_bytes).collect(),
                ..ListGroups::default()
            };
            let mut groups = self.page(wanted).await?.groups;
            let pending = self.client.decrypt_previews(&mut groups).await;
            let limit = *self.limit.borrow() as usize;
            let was_full = self.groups.len() >= limit;
            // The answer leaves out groups that the user has left.
            let known = |group: &GroupId| Some((*group, self.groups.remove(group)?));
            let before = asked.iter().filter_map(known).collect();
            self.stale
                .retain(|group| !asked.contains(group) || pending.contains(group));
            self.update(groups, &before);
            // An older conversation fills the place of one that the user has left.
            self.all_stale = was_full && self.groups.len() < limit;
        }
        self.ask_at = Instant::now() + PAUSE;
        self.keep();
        Ok(())
    }

    /// Writes the summaries to the local store's cache, if there is one.
    fn keep(&mut self) {
        (self.is_unstored, self.store_at) = (false, Instant::now() + PAUSE);
        if let Some(archive) = self.client.archive() {
            archive.keep_groups(self.groups.values().cloned().collect());
        }
    }

    /// Fetches the `limit` newest conversations and the pinned ones, or with 0 all conversations.
    async fn whole_list(&self, limit: u32) -> Result<Groups> {
        let mut list = self.pages(limit, None).await?;
        if list.newest_first && !list.next.is_empty() {
            let filter = GroupFilter {
                pinned: Some(true),
                ..GroupFilter::default()
            };
            let pinned = self.pages(u32::MAX, Some(filter)).await?;
            // A conversation that is in both answers gets its later row.
            list.groups.extend(pinned.groups);
            list.missing = list.missing.or(pinned.missing);
        }
        Ok(list)
    }

    /// Fetches the `limit` newest conversations that match `filter`, and joins the pages. With 0,
    /// it fetches all in the order of their ids, which costs the edge less.
    async fn pages(&self, limit: u32, filter: Option<GroupFilter>) -> Result<Groups> {
        let (mut all, mut left) = (Groups::default(), limit);
        for _ in 0..limits::PAGE_ROWS {
            let wanted = ListGroups {
                page: all.next.clone(),
                limit: left.min(PAGE_GROUPS),
                newest_first: left > 0,
                filter: filter.clone().filter(|_| left > 0),
                ..ListGroups::default()
            };
            let answer = self.page(wanted).await?;
            // An older edge answers in the order of ids, so the client needs all of its pages.
            left = match answer.newest_first {
                true => left.saturating_sub(answer.groups.len() as u32),
                false => 0,
            };
            all.groups.extend(answer.groups);
            all.missing = all.missing.or(answer.missing);
            (all.next, all.newest_first) = (answer.next, answer.newest_first);
            if all.next.is_empty() || (all.newest_first && left == 0) {
                break;
            }
        }
        Ok(all)
    }

    /// Fetches one page of summaries, with all that a list shows.
    async fn page(&self, wanted: ListGroups) -> Result<Groups> {
        let request = ListGroups {
            last_messages: true,
            threads: true,
            unread_mentions: true,
            ..wanted
        };
        self.client.request(Request::ListGroups(request)).await
    }

    fn update(&mut self, groups: Vec<GroupSummary>, before: &Summaries) {
        for (group, row) in with_last_messages(groups, before) {
            // The edge does not know about a read mark that is still queued.
            let row = self.computed(group, &row).unwrap_or(row);
            let row = self.with_stored_mark(group, row);
            self.groups.insert(group, row);
        }
        if self.client.archive().is_some() {
            let is_gone = |group: &GroupId| !self.groups.contains_key(group);
            let gone: Vec<GroupId> = before.keys().copied().filter(is_gone).collect();
            for part in gone.chunks(AT_ONCE) {
                tokio::spawn(forget_if_deleted(self.client.clone(), part.to_vec()));
            }
        }
        self.show();
    }

    /// Rebuilds `list` from the summaries, without last messages that have expired. Returns whether
    /// it has changed.
    fn show(&mut self) -> bool {
        let mut list = in_order(&self.groups, &self.client.own().lock());
        let now_ms = self.client.expiry().now_ms();
        for conversation in &mut list {
            conversation.drop_expired(now_ms);
        }
        std::mem::replace(&mut self.list, list) != self.list
    }

    /// The earliest time at which the last message of a conversation disappears, in milliseconds
    /// since 1970.
    fn next_expiry_ms(&self) -> Option<u64> {
        let lasts = self
            .list
            .iter()
            .filter_map(|conversation| conversation.last.as_ref());
        lasts
            .map(|last| last.erase_at_ms)
            .filter(|ms| *ms > 0)
            .min()
    }
}

/// Indexes the summaries of a response by group, and fills their gaps from `before`. If the edge
/// could not read a group's last message because its home region is unreachable, the last message
/// in `before` is kept. If the head (the log's newest position) is missing too, the group's details
/// and the user's settings also come from `before`.
pub(crate) fn with_last_messages(groups: Vec<GroupSummary>, before: &Summaries) -> Summaries {
    let complete = |mut summary: GroupSummary| {
        let group = GroupId::from_slice(&summary.group).ok()?;
        if let Some(known) = before.get(&group).filter(|_| summary.last.is_none()) {
            summary.last.clone_from(&known.last);
            if summary.head.is_none() {
                summary.picture.clone_from(&known.picture);
                summary.data.clone_from(&known.data);
                summary.key.clone_from(&known.key);
                summary.others.clone_from(&known.others);
                summary.active_ms = known.active_ms;
                (summary.muted, summary.notify) = (known.muted, known.notify);
                (summary.pinned, summary.hidden) = (known.pinned, known.hidden);
            }
        }
        Some((group, summary))
    };
    groups.into_iter().filter_map(complete).collect()
}

/// Builds the list of conversations: the pinned ones first, then by the newest message.
pub(crate) fn in_order(groups: &Summaries, own: &PrivateState) -> Vec<Conversation> {
    // Like the edge, compare milliseconds, and among equal ones put the higher id first.
    let mut newest: Vec<&GroupSummary> = groups.values().rev().collect();
    newest.sort_by_key(|summary| std::cmp::Reverse((summary.pinned, time(summary).millis())));
    let newest = newest.into_iter();
    newest
        .filter_map(|summary| Conversation::new(summary, own))
        .collect()
}
