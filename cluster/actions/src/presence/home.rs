//! The part of presence that runs at the home of users, once for each term of a shard leader. A
//! user's *home* is the leader of the user's shard. It gets reports from the *edges*, the nodes
//! that serve clients.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use folkmoot_ports::presence::{Answer, Nudge, Presence, PresenceUpdate, Stamp, States};
use folkmoot_wire::{GroupId, NodeId, ShardId, UserId};

use super::{Bounds, Push};

/// The presence of a shard's users, as known by its leader.
#[derive(Debug)]
pub struct Home {
    bounds: Bounds,
    stamp: Stamp,
    people: BTreeMap<UserId, Person>,
    /// For each user, the time at which their next lease, watch or typing state expires.
    wakes: BTreeSet<(Duration, UserId)>,
    /// When this leader got its first report or query. For some time after that, not all edges have
    /// reported yet.
    began: Option<Duration>,
    /// Users whose change must still be sent to each edge.
    unsent: BTreeMap<NodeId, BTreeSet<UserId>>,
    /// Changes of users' own state that must still be sent to each edge.
    nudges: BTreeMap<NodeId, Vec<Nudge>>,
    /// The number of pairs of an edge and a user whom it watches.
    watches: usize,
    online: usize,
}

/// The last report of an edge about the sessions of a user.
#[derive(Debug)]
struct Lease {
    until: Duration,
    is_in_use: bool,
}

#[derive(Debug, Default)]
struct Person {
    /// The edges with sessions of the user.
    edges: BTreeMap<NodeId, Lease>,
    /// The group in which the user is typing, and when that expires.
    typing: Option<(GroupId, Duration)>,
    /// The edges that watch the user, and the end of each watch.
    watchers: BTreeMap<NodeId, Duration>,
    /// The presence that was sent last.
    sent: Presence,
    /// The time of this user's entry in `Home::wakes`.
    wake: Option<Duration>,
}

impl Person {
    fn presence(&self) -> Presence {
        Presence {
            online: !self.edges.is_empty(),
            typing: self.typing.map(|(group, _)| group),
            several: self.edges.len() > 1,
        }
    }

    /// Removes expired leases and watches. Returns the number of expired
    /// watches.
    fn expire(&mut self, now: Duration) -> usize {
        self.edges.retain(|_, lease| lease.until > now);
        self.typing = self.typing.filter(|(_, until)| *until > now);
        if self.edges.is_empty() {
            self.typing = None;
        }
        let before = self.watchers.len();
        self.watchers.retain(|_, until| *until > now);
        before - self.watchers.len()
    }

    fn next_expiry(&self) -> Option<Duration> {
        let leases = self.edges.values().map(|lease| lease.until);
        let ends = leases.chain(self.watchers.values().copied());
        ends.chain(self.typing.map(|(_, until)| until)).min()
    }
}

impl Home {
    /// Creates an empty state for the leader of a shard in this term.
    #[must_use]
    pub fn new(shard: ShardId, term: u64, bounds: Bounds) -> Self {
        Self {
            bounds,
            stamp: Stamp {
                shard,
                term,
                number: 0,
            },
            people: BTreeMap::new(),
            wakes: BTreeSet::new(),
            began: None,
            unsent: BTreeMap::new(),
            nudges: BTreeMap::new(),
            watches: 0,
            online: 0,
        }
    }

    /// The term of the leader.
    #[must_use]
    pub fn term(&self) -> u64 {
        self.stamp.term
    }

    /// Handles the report of an edge at `now` (time since any fixed start).
    /// Answers with the presence of the users whom the edge wants to watch.
    pub fn hear(&mut self, from: NodeId, news: &PresenceUpdate, now: Duration) -> Answer {
        let Bounds {
            lease,
            grace,
            typing,
            ..
        } = self.bounds;
        let away: BTreeSet<&UserId> = news.away.iter().collect();
        for user in &news.here {
            self.change(user, now, |person| {
                let (until, is_in_use) = (now + lease, !away.contains(user));
                person.edges.insert(from, Lease { until, is_in_use });
            });
        }
        for user in &news.gone {
            self.change(user, now, |person| {
                if let Some(lease) = person.edges.get_mut(&from) {
                    lease.until = lease.until.min(now + grace);
                    lease.is_in_use &= !away.contains(user);
                }
            });
        }
        for (user, group) in &news.typing {
            self.change(user, now, |person| {
                person.typing = group.map(|group| (group, now + typing));
            });
        }
        for user in &news.watch {
            let room = self.watches < self.bounds.watches;
            let mut more = 0;
            self.change(user, now, |person| {
                if room || person.watchers.contains_key(&from) {
                    let before = person.watchers.insert(from, now + lease);
                    more = usize::from(before.is_none());
                }
            });
            self.watches += more;
        }
        for user in &news.unwatch {
            let mut fewer = 0;
            self.change(user, now, |person| {
                fewer = usize::from(person.watchers.remove(&from).is_some());
            });
            self.watches -= fewer;
        }
        for nudge in &news.nudges {
            let person = self.people.get(&nudge.user);
            let edges = person.into_iter().flat_map(|person| person.edges.keys());
            for edge in edges.filter(|edge| **edge != from) {
                self.nudges.entry(*edge).or_default().push(*nudge);
            }
        }
        let known = |user: &UserId| Some((*user, self.people.get(user)?.sent));
        let several = news.here.iter().filter_map(known);
        let several = several.filter(|(_, told)| told.several);
        let users = news.watch.iter().filter_map(known);
        let users = users.filter(|(_, told)| *told != Presence::default());
        let users = several.chain(users).collect();
        let began = *self.began.get_or_insert(now);
        Answer {
            states: States {
                stamp: self.next(),
                users,
                nudges: Vec::new(),
            },
            is_whole: now >= began + lease,
        }
    }

    /// Removes everything that has expired by `now`, and returns the changes to
    /// push, in messages of one page each.
    pub fn due(&mut self, now: Duration) -> Vec<Push> {
        while let Some(&(wake, user)) = self.wakes.first()
            && wake <= now
        {
            self.change(&user, now, |_| {});
        }
        let mut pushes = Vec::new();
        for (to, users) in std::mem::take(&mut self.unsent) {
            let users: Vec<UserId> = users.into_iter().collect();
            for page in users.chunks(self.bounds.page.max(1)) {
                let told =
                    |user: &UserId| self.people.get(user).map(|p| p.sent).unwrap_or_default();
                let users = page.iter().map(|user| (*user, told(user))).collect();
                let stamp = self.next();
                pushes.push(Push {
                    to,
                    states: States {
                        stamp,
                        users,
                        nudges: Vec::new(),
                    },
                });
            }
        }
        for (to, nudges) in std::mem::take(&mut self.nudges) {
            for page in nudges.chunks(self.bounds.page.max(1)) {
                let states = States {
                    stamp: self.next(),
                    users: Vec::new(),
                    nudges: page.to_vec(),
                };
                pushes.push(Push { to, states });
            }
        }
        pushes
    }

    /// The next time at which [`Home::due`] has work, if no report arrives
    /// before.
    #[must_use]
    pub fn wake_at(&self, now: Duration) -> Option<Duration> {
        match self.unsent.is_empty() && self.nudges.is_empty() {
            true => self.wakes.first().map(|&(wake, _)| wake),
            false => Some(now),
        }
    }

    /// Whether a user has a session in use, or lost one some seconds ago. `None`: some edges may
    /// not have reported to this leader yet.
    pub fn is_in_use(&mut self, user: &UserId, now: Duration) -> Option<bool> {
        // The first leader of a shard has missed no reports.
        let is_first = self.stamp.term <= 1;
        let began = *self.began.get_or_insert(now);
        let knows_all = is_first || now >= began + self.bounds.renew + self.bounds.grace;
        let person = self.people.get(user);
        let mut leases = person.into_iter().flat_map(|person| person.edges.values());
        match leases.any(|lease| lease.is_in_use && lease.until > now) {
            true => Some(true),
            false => knows_all.then_some(false),
        }
    }

    /// The number of online users.
    #[must_use]
    pub fn online(&self) -> usize {
        self.online
    }

    /// Whether the home tracks no user and no watch.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.people.is_empty() && self.watches == 0
    }

    /// Returns the stamp (term and sequence number) for the next message to an edge.
    fn next(&mut self) -> Stamp {
        self.stamp.number += 1;
        self.stamp
    }

    /// Changes the state of a user, and updates everything that depends on it.
    fn change(&mut self, user: &UserId, now: Duration, change: impl FnOnce(&mut Person)) {
        if self.people.len() >= self.bounds.people && !self.people.contains_key(user) {
            return;
        }
        let person = self.people.entry(*user).or_default();
        change(person);
        self.watches -= person.expire(now);
        let is = person.presence();
        if is != person.sent {
            self.online += usize::from(is.online);
            self.online -= usize::from(person.sent.online);
            let own = is.several != person.sent.several;
            let edges = person.edges.keys().filter(|_| own);
            let others = (is.online, is.typing) != (person.sent.online, person.sent.typing);
            let watchers = person.watchers.keys().filter(|_| others);
            for edge in watchers.chain(edges) {
                self.unsent.entry(*edge).or_default().insert(*user);
            }
            person.sent = is;
        }
        let wake = person.next_expiry();
        if wake != person.wake {
            if let Some(before) = std::mem::replace(&mut person.wake, wake) {
                self.wakes.remove(&(before, *user));
            }
            self.wakes.extend(wake.map(|wake| (wake, *user)));
        }
        if wake.is_none() {
            self.people.remove(user);
        }
    }
}
