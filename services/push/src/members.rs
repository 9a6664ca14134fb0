//! Finds the members of a group who have not read new messages, and sends *news* of those messages
//! (`AbsentNews`) to the members' homes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::all_messages;
use folkmoot_ports::{ReadersOf, ReadersWanted, is_member, member_in};
use folkmoot_wire::proto::{
    AbsentNews, Content, CursorValue, EntryHeader, FollowedValue, FollowersValue, GroupKind,
    GroupValue, Kind, MemberValue, NewMessage, SealedEntry, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, GroupId, UserId, limits, retry};
use prost::Message as _;
use tokio::task::yield_now;
use tokio::time::{Instant, sleep};

use crate::Push;
use crate::audience::{needs_mention, possibly_shown, wanted};
use crate::gathered::{GATHER, Gathered, Message};
use crate::home::Home;
use crate::unseen::KEEP;

/// Longest text in a notification, in bytes.
pub(crate) const TEXT_MAX: usize = 300;
/// Once this many recipients are collected, their news is sent.
const USERS: usize = 10_000;
/// Maximum delay before each retry of sending news to an unreachable home.
const RETRY_DELAYS: [Duration; 4] = [
    Duration::from_secs(2),
    Duration::from_secs(6),
    Duration::from_secs(20),
    Duration::from_secs(60),
];
/// Minimum and maximum delay before news is sent again to a home that has it only in memory.
const REPEAT: (Duration, Duration) = (Duration::from_secs(2), Duration::from_secs(30));

/// New or recalled messages of one group, with the recipients that have been found so far.
struct News {
    group: GroupId,
    value: GroupValue,
    messages: Vec<Message>,
    /// The content of each of the `messages`, for the notifications. Empty if the messages were
    /// recalled.
    contents: Vec<NewMessage>,
    /// The ids of the recipients, grouped by their home and by the indexes of the messages that
    /// they should see.
    users: BTreeMap<(Home, Vec<usize>), Vec<Bytes>>,
    /// Number of recipients in `users`.
    count: usize,
    /// If set, only the users of this home get the news, because the others have it already.
    only_for: Option<Home>,
}

impl Push {
    /// Sends news to the homes of the members who have not read these messages. With `only_for`,
    /// only for the users of that home.
    pub(crate) async fn fan_out_messages(
        self: &Arc<Self>,
        group: GroupId,
        mut messages: Vec<Message>,
        only_for: Option<Home>,
    ) -> Result<(), Fault> {
        let row = self.cluster_port.row(group, RowKey::Group).await?;
        let Some(row::Value::Group(value)) = row.and_then(|row| row.value) else {
            return Ok(());
        };
        let oldest_ms = self.oldest_ms();
        messages.retain(|message| message.time_ms >= oldest_ms);
        if needs_mention(&value) {
            messages
                .retain(|one| one.mentions_somebody() || (value.threads_apart && one.thread > 0));
        }
        let seqs = messages.iter().map(|message| message.seq).collect();
        let contents = self.contents(group, seqs).await?;
        messages.retain(|message| contents.contains_key(&message.seq));
        // Take the thread from the message itself, because the entry of an edit does not name it.
        for (message, content) in messages.iter_mut().zip(contents.values()) {
            (message.thread, message.in_thread) = (content.thread, content.in_thread);
        }
        let contents = contents.into_values().collect();
        self.tell(group, value, messages, contents, only_for).await
    }

    /// Tells the members whom these recalled messages may have notified, unless they have read them.
    pub(crate) async fn fan_out_recalls(
        self: &Arc<Self>,
        group: GroupId,
        recalled: Vec<Message>,
    ) -> Result<(), Fault> {
        let row = self.cluster_port.row(group, RowKey::Group).await?;
        let Some(row::Value::Group(value)) = row.and_then(|row| row.value) else {
            return Ok(());
        };
        let seqs = recalled.iter().map(|message| message.seq).collect();
        let found = all_messages(&*self.cluster_port, group, seqs).await?;
        // A notification can be pending for `KEEP`, and its text is then remembered for another
        // `KEEP`.
        let since_ms = (self.cluster_port.wall_ms()).saturating_sub(2 * KEEP.as_millis() as u64);
        let headers = found
            .entries
            .iter()
            .filter_map(|entry| entry.decode_header().ok());
        let recent = headers.filter(|header| header.hlc_ms() >= since_ms);
        let mut messages: Vec<Message> = recent.filter_map(|header| Message::of(&header)).collect();
        messages.sort_by_key(|message| message.seq);
        self.tell(group, value, messages, Vec::new(), None).await
    }

    /// Finds the recipients of these messages, and sends the news to their homes. Empty `contents`
    /// mean that the messages were recalled.
    async fn tell(
        self: &Arc<Self>,
        group: GroupId,
        value: GroupValue,
        messages: Vec<Message>,
        contents: Vec<NewMessage>,
        only_for: Option<Home>,
    ) -> Result<(), Fault> {
        let for_readers = messages
            .iter()
            .filter(|one| !one.in_thread && !one.is_edited);
        let mut for_all = for_readers.filter(|one| one.mentions_all || !needs_mention(&value));
        let is_for_all = for_all.next().is_some();
        let newest = messages
            .iter()
            .rfind(|one| !one.in_thread)
            .map_or(0, |one| one.seq);
        let mut news = News {
            group,
            value,
            messages,
            contents,
            users: BTreeMap::new(),
            count: 0,
            only_for,
        };
        match is_for_all {
            true => self.find_all(&mut news, newest).await?,
            false => self.find_mentioned(&mut news).await?,
        }
        if news.value.threads_apart {
            self.find_followers(&mut news).await?;
        }
        self.send(&mut news);
        Ok(())
    }

    /// The current texts by seq, without the messages that were recalled.
    pub(crate) async fn contents(
        &self,
        group: GroupId,
        seqs: Vec<u64>,
    ) -> Result<BTreeMap<u64, NewMessage>, Fault> {
        let found = all_messages(&*self.cluster_port, group, seqs).await?;
        let changes = found.changes.iter().filter_map(decoded);
        let changes: BTreeMap<u64, _> = changes
            .map(|(header, entry)| (header.target, (header, entry)))
            .collect();
        let entries = found.entries.iter().filter(|entry| !entry.is_erased());
        let mut contents = BTreeMap::new();
        for (mut header, entry) in entries.filter_map(decoded) {
            let current = match changes.get(&header.seq) {
                Some((change, _)) if change.kind() == Kind::Recall => continue,
                Some((edit, edited)) => {
                    if edit.adds_mentions {
                        header.mentions.extend_from_slice(&edit.mentions);
                    }
                    (header.mentions).retain(|user| !edit.removed_mentions.contains(user));
                    *edited
                }
                None => entry,
            };
            contents.insert(header.seq, content(&header, current));
        }
        Ok(contents)
    }

    /// Finds all members who have not read the newest message.
    async fn find_all(self: &Arc<Self>, news: &mut News, newest: u64) -> Result<(), Fault> {
        let mut wanted = ReadersWanted {
            of: ReadersOf {
                seq: newest,
                unread: true,
                as_shown: false,
            },
            after: Bytes::new(),
            limit: limits::PAGE_ROWS,
        };
        loop {
            let page = self.cluster_port.find_readers(news.group, &wanted).await?;
            for row in page.rows {
                if let Some((user, member)) = member_in(row) {
                    self.add(news, user, (&member, None));
                }
            }
            if news.count >= USERS {
                self.send(news);
            }
            if page.next.is_empty() {
                return Ok(());
            }
            wanted.after = page.next;
            // A large group must not keep a thread for itself.
            yield_now().await;
        }
    }

    /// Finds the mentioned members who have not read the messages: the size of the group does not
    /// matter.
    async fn find_mentioned(&self, news: &mut News) -> Result<(), Fault> {
        let in_timeline = news.messages.iter().filter(|message| !message.in_thread);
        let mentions = in_timeline.flat_map(|message| &message.mentions);
        let mentions: BTreeSet<UserId> = mentions.copied().collect();
        for user in mentions {
            let member: MemberValue = self.row(news.group, RowKey::Member(user)).await?;
            let cursor: CursorValue = self.row(news.group, RowKey::Cursor(user)).await?;
            let is_unread = |message: &Message| {
                !message.in_thread && message.mentions.contains(&user) && message.seq > cursor.seq
            };
            if is_member(&member) && news.messages.iter().any(is_unread) {
                self.add(news, user, (&member, None));
            }
        }
        Ok(())
    }

    /// Finds the members who follow the threads of the replies. A thread's list of followers is
    /// only a hint; each member's own row decides.
    async fn find_followers(&self, news: &mut News) -> Result<(), Fault> {
        let group = news.group;
        let replies = || news.messages.iter().filter(|message| message.thread > 0);
        let mut users: BTreeSet<UserId> =
            replies().flat_map(|one| &one.mentions).copied().collect();
        let roots: BTreeSet<u64> = replies().map(|reply| reply.thread).collect();
        for root in roots {
            let followers: FollowersValue = self.row(group, RowKey::Followers(root)).await?;
            let ids = followers.users.iter();
            users.extend(ids.filter_map(|id| UserId::from_slice(id).ok()));
        }
        for user in users {
            let row = self.cluster_port.row(group, RowKey::Followed(user)).await?;
            let Some(row::Value::Followed(followed)) = row.and_then(|row| row.value) else {
                continue;
            };
            let member: MemberValue = self.row(group, RowKey::Member(user)).await?;
            if is_member(&member) {
                self.add(news, user, (&member, Some(&followed)));
            }
        }
        Ok(())
    }

    /// Adds a member to the recipients of `news`, if any of its messages concerns them.
    fn add(&self, news: &mut News, user: UserId, member: (&MemberValue, Option<&FollowedValue>)) {
        let is_recall = news.contents.is_empty();
        let choose = if is_recall { possibly_shown } else { wanted };
        let wanted = choose(&news.value, &user, member, &news.messages);
        let home = Home::of_slot(&*self.cluster_port, user.region(), user.slot());
        if let Some(home) = home
            && !wanted.is_empty()
            && news.only_for.is_none_or(|only| only.had(&user))
        {
            let users = news.users.entry((home, wanted)).or_default();
            users.push(user.to_bytes());
            news.count += 1;
        }
    }

    /// Sends the collected news to the homes of its recipients, in the background.
    fn send(self: &Arc<Self>, news: &mut News) {
        news.count = 0;
        for ((home, chosen), users) in std::mem::take(&mut news.users) {
            let messages = chosen.iter().filter_map(|at| news.messages.get(*at));
            let messages: Vec<Message> = messages.cloned().collect();
            let contents = chosen.iter().filter_map(|at| news.contents.get(*at));

            let mut request = AbsentNews {
                shard: home.shard.0,
                group: news.group.to_bytes(),
                name: shown_name(&news.value),
                messages: contents.cloned().collect(),
                time_ms: messages.iter().map(|one| one.time_ms).min().unwrap_or(0),
                users,
                ..AbsentNews::default()
            };
            match news.contents.is_empty() {
                true => request.recalled = messages.iter().map(|one| one.seq).collect(),
                false => request.ticket = self.random(),
            }
            // Only the newest message is ever shown.
            for earlier in request.messages.iter_mut().rev().skip(1) {
                (earlier.header, earlier.body) = Default::default();
            }
            let Ok(place) = Arc::clone(&self.news_permits).try_acquire_owned() else {
                self.note_unreached(home, news.group, &request, messages);
                tracing::info!(
                    shard = home.shard.0,
                    "users get push notifications late: too much news waits for unreachable homes"
                );
                continue;
            };
            let (push, group) = (Arc::clone(self), news.group);
            tokio::spawn(async move {
                push.deliver_to_home(home, group, request, messages).await;
                drop(place);
            });
        }
    }

    /// Sends news to a home repeatedly, until that home has sent the notifications or has stored
    /// that they are pending.
    async fn deliver_to_home(
        &self,
        home: Home,
        group: GroupId,
        mut news: AbsentNews,
        messages: Vec<Message>,
    ) {
        let (mut pauses, start) = (RETRY_DELAYS.iter(), Instant::now());
        while start.elapsed() < KEEP {
            let answer = self.cluster.tell_absent(news.clone()).await;
            let is_recent = answer.is_ok() && start.elapsed() < GATHER;
            let pause = match answer {
                Ok(true) => return,
                Ok(false) => (start.elapsed() / 2).clamp(REPEAT.0, REPEAT.1),
                Err(fault) => {
                    let Some(pause) = pauses.next() else {
                        let users = news.users.len();
                        tracing::info!(shard = news.shard, users, %fault, "users get push notifications late: their home is unreachable");
                        return self.note_unreached(home, group, &news, messages);
                    };
                    retry::pause(*pause, Duration::ZERO, self.random())
                }
            };
            sleep(pause).await;
            if !news.recalled.is_empty() {
                continue;
            }
            if !home.is_current(&*self.cluster_port) {
                // A split has given some of the users another home.
                return self.requeue(group, messages, Some(home));
            }
            if is_recent {
                continue;
            }
            // The senders may have recalled or edited the messages during the pause.
            let seqs = news.messages.iter().map(|message| message.seq).collect();
            match self.contents(group, seqs).await {
                Ok(current) if current.is_empty() => return,
                Ok(current) => news.messages = current.into_values().collect(),
                Err(_) => {}
            }
        }
    }

    /// Queues the messages of news that did not reach its home, until that home answers again.
    fn note_unreached(
        &self,
        home: Home,
        group: GroupId,
        news: &AbsentNews,
        messages: Vec<Message>,
    ) {
        let users = news.users.len() as u64;
        self.untold.fetch_add(users, Ordering::Relaxed);
        if news.recalled.is_empty() {
            self.requeue(group, messages, Some(home));
        }
    }

    /// Queues messages for another call of [`Push::fan_out_messages`].
    pub(crate) fn requeue(
        &self,
        group: GroupId,
        mut messages: Vec<Message>,
        only_for: Option<Home>,
    ) {
        let oldest_ms = self.oldest_ms();
        messages.retain(|message| message.time_ms >= oldest_ms);
        let Some(home) = only_for else {
            self.gathered
                .lock()
                .add_all(group, messages, Instant::now());
            return;
        };
        let mut homes = self.unreached.lock();
        let groups = homes.entry(home);
        let groups = groups.or_insert_with(|| Gathered::new(self.bounds.unreached_groups));
        groups.add_all(group, messages, Instant::now());
    }
}

fn decoded(entry: &SealedEntry) -> Option<(EntryHeader, &SealedEntry)> {
    Some((entry.decode_header().ok()?, entry))
}

/// The name of a group in notifications; empty for a direct chat, which shows the sender's name.
pub(crate) fn shown_name(group: &GroupValue) -> String {
    match group.kind() {
        GroupKind::Direct => String::new(),
        _ => group.name.clone(),
    }
}

/// Builds the content of a notification. `header` is that of the original message, and `current` is
/// its entry or that of its latest edit.
fn content(header: &EntryHeader, current: &SealedEntry) -> NewMessage {
    let fits = current.header.len() + current.body.len() <= limits::keys::PUSHED_MAX;
    // A copy, because a slice would keep its page of the log in memory for a day.
    let pushed = |bytes: &Bytes| match header.key > 0 && fits {
        true => Bytes::copy_from_slice(bytes),
        false => Bytes::new(),
    };
    let content = (header.cipher == 0).then(|| Content::decode(current.body.clone()));
    let mut text = content.and_then(Result::ok).unwrap_or_default().text;
    text.truncate(text.floor_char_boundary(TEXT_MAX));
    NewMessage {
        seq: header.seq,
        sender: header.sender.clone(),
        nick: header.nick.clone(),
        text,
        mentions: header.named().cloned().collect(),
        thread: header.thread,
        in_thread: header.in_thread,
        header: pushed(&current.header),
        body: pushed(&current.body),
    }
}
