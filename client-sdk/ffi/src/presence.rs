//! Presence and typing. The Rust SDK watches one set of users in a group: that of all readers.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use bytes::Bytes;
use folkmoot_client::proto::{Row, row};
use folkmoot_client::{Client, Event, Group, GroupId, Presence, UserId};
use folkmoot_wire::limits;
use futures_util::future::pending;
use tokio::sync::Mutex;

use crate::failure::{Failure, Result};
use crate::feed::{Feed, Stream, Subscription, persist, publish};
use crate::feeds::OpenGroup;
use crate::timeline::why_reading_ended;

#[derive(Default)]
pub(crate) struct Watchers {
    last_reader: AtomicU64,
    wanted: Mutex<BTreeMap<(GroupId, u64), BTreeSet<UserId>>>,
}

impl Watchers {
    /// Streams the presence of `users` (`None`: all other members). `open` is `None` for friends.
    pub(crate) fn watch(
        self: &Arc<Self>,
        client: Client,
        group: Group,
        open: Option<OpenGroup>,
        users: Option<Vec<UserId>>,
    ) -> Stream<Vec<Presence>> {
        let feed = Feed::new(None);
        let stream = Subscription::new(&feed).states(Vec::clone);
        let reader = Reader {
            number: self.last_reader.fetch_add(1, Ordering::Relaxed),
            watchers: self.clone(),
            client,
            group,
            users: users.map(BTreeSet::from_iter),
        };
        tokio::spawn(async move {
            let failure = tokio::select! {
                Err(failure) = reader.follow(&feed) => failure,
                Err(failure) = until_lost(open) => failure,
                () = feed.closed() => Failure::closed(),
            };
            // An error means that the client has ended.
            let _ = reader.want(BTreeSet::new()).await;
            feed.send_replace(Some(Err(failure)));
        });
        stream
    }
}

struct Reader {
    number: u64,
    watchers: Arc<Watchers>,
    client: Client,
    group: Group,
    users: Option<BTreeSet<UserId>>,
}

impl Reader {
    /// Publishes the presence until that fails.
    async fn follow(&self, feed: &Feed<Vec<Presence>>) -> Result<()> {
        let mut events = self.client.events();
        let mut known = BTreeMap::new();
        let mut users = self.users().await?;
        self.want(users.clone()).await?;
        if users.is_empty() {
            publish(feed, Vec::new());
        }
        while let Some(event) = events.next().await {
            let has_missed = matches!(event, Event::Missed(_));
            match event {
                Event::Presence { group, people } if group == self.group.id() => {
                    known.extend(people.into_iter().map(|person| (person.user, person)));
                }
                Event::Disconnected { .. } => known.clear(),
                event if self.may_change_members(&event) => {
                    let before = std::mem::replace(&mut users, self.users().await?);
                    if before == users && !has_missed {
                        continue;
                    }
                    self.want(users.clone()).await?;
                }
                _ => continue,
            }
            known.retain(|user, _| users.contains(user));
            publish(feed, known.values().copied().collect());
        }
        Err(why_reading_ended(&self.client).await)
    }

    fn may_change_members(&self, event: &Event) -> bool {
        let is_member = |row: &Row| matches!(row.value, Some(row::Value::Member(_)));
        match event {
            Event::RowsChanged { group, rows } => {
                *group == self.group.id() && rows.iter().any(is_member)
            }
            Event::Connected { .. } | Event::Missed(_) => true,
            _ => false,
        }
    }

    async fn users(&self) -> Result<BTreeSet<UserId>> {
        if let Some(users) = &self.users {
            return Ok(users.clone());
        }
        let (mut users, mut after) = (BTreeSet::new(), Bytes::new());
        loop {
            let page = persist(|| self.group.members(after.clone(), 0)).await?;
            let members = page.members.iter();
            users.extend(members.filter_map(|member| UserId::from_slice(&member.user).ok()));
            if users.len() > limits::SMALL_GROUP as usize {
                return Err(Failure::invalid(format!(
                    "the group has more than {} members: pass the `users` that are on the screen",
                    limits::SMALL_GROUP
                )));
            }
            if page.next.is_empty() {
                users.remove(&self.client.user());
                return Ok(users);
            }
            after = page.next;
        }
    }

    /// Replaces the users of this reader. The client then reports all watched users of the group.
    async fn want(&self, users: BTreeSet<UserId>) -> Result<()> {
        let (group, id) = (&self.group, self.group.id());
        let mut wanted = self.watchers.wanted.lock().await;
        wanted.remove(&(id, self.number));
        let others = wanted.range((id, 0)..=(id, u64::MAX));
        let mut all: Vec<UserId> = others.flat_map(|(_, users)| users).copied().collect();
        all.extend(&users);
        if users.is_empty() {
            return Ok(group.watch_presence(all).await?);
        }
        // The client would not ask again for the same set.
        group.watch_presence([]).await?;
        group.watch_presence(all).await?;
        wanted.insert((id, self.number), users);
        Ok(())
    }
}

async fn until_lost(open: Option<OpenGroup>) -> Result<()> {
    let Some(mut open) = open else {
        return pending().await;
    };
    loop {
        open.next().await?;
    }
}
