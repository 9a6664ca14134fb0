//! The part of presence that runs at an edge: its own users, and the users whom its sessions watch.
//! An *edge* is a node that serves clients. A user's *home* is the leader of the user's shard, to
//! which the edges report.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use folkmoot_ports::presence::{Answer, Nudge, Presence, PresenceUpdate, Stamp, States};
use folkmoot_wire::{GroupId, NodeId, ShardId, UserId};

use super::Bounds;

/// The first delay before an unreachable home is asked again. Each further failure doubles the
/// delay.
const RETRY_AFTER: Duration = Duration::from_secs(1);
/// Maximum number of times that the retry delay is doubled.
const DOUBLINGS: u32 = 4;

/// A session of the edge.
pub type Session = u64;

/// The error when a session would watch more users than the maximum, which the field holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("a session can watch at most {0} users")]
pub struct TooMany(pub usize);

/// A change to send to a session: the presence of a user in one of its groups.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PresenceChange {
    /// The session that watches the user.
    pub session: Session,
    /// The group in which it watches the user.
    pub group: GroupId,
    /// The user.
    pub user: UserId,
    /// Whether an edge has a session of the user.
    pub online: bool,
    /// Whether the user is typing in that group.
    pub typing: bool,
}

/// The presence known at an edge.
#[derive(Debug)]
pub struct Table {
    bounds: Bounds,
    /// The numbers of sessions of each user who is connected to this edge.
    here: BTreeMap<UserId, SessionCounts>,
    /// The sessions that are away: connected, but not in use.
    away: BTreeSet<Session>,
    /// The users whom each session watches, by group.
    sessions: BTreeMap<Session, BTreeMap<GroupId, BTreeSet<UserId>>>,
    watched: BTreeMap<UserId, Watched>,
    /// Changes that must still be reported to homes.
    unreported: BTreeMap<UserId, Unreported>,
    homes: BTreeMap<ShardId, HomeState>,
    renew_at: Duration,
}

#[derive(Debug, Default)]
struct SessionCounts {
    all: usize,
    in_use: usize,
    /// Whether the user also has sessions at other edges.
    several: bool,
    /// The stamp of the report that has set `several`.
    stamp: Stamp,
}

#[derive(Debug, Default)]
struct Watched {
    /// The sessions that watch the user, and the groups. The value tells
    /// whether the session may see that the user is online, and not only that
    /// the user is typing.
    by: BTreeMap<(Session, GroupId), bool>,
    stamp: Stamp,
    presence: Presence,
}

/// Marks what has changed for a user and must still be reported to their home. For `here` and
/// `watch`, the report takes the current values from the [`Table`].
#[derive(Debug, Default)]
struct Unreported {
    /// Whether the user has come, gone, started or stopped using their sessions, or must be
    /// reported again.
    here: bool,
    /// Whether the last session was away when it ended.
    left_away: bool,
    /// Whether this edge has started or stopped watching the user, or must renew its watch.
    watch: bool,
    /// The group in which the user now types. `Some(None)`: they have stopped. `None`: no change.
    typing: Option<Option<GroupId>>,
    /// The changes that [`Table::nudge`] has queued, by group.
    nudges: BTreeMap<GroupId, Option<u64>>,
}

#[derive(Debug, Default)]
struct HomeState {
    /// Whether the home has not answered the last report yet.
    is_waiting: bool,
    /// The leader that answered last, and its term. A leader forgets all reports with each term.
    leader: Option<(NodeId, u64)>,
    /// Whether the home may have lost the earlier reports.
    is_new: bool,
    /// The number of consecutive failed reports.
    failures: u32,
    /// The earliest time of the next attempt after a failed report.
    retry_at: Option<Duration>,
}

impl Table {
    /// Creates an empty table at `now` (time since any fixed start).
    #[must_use]
    pub fn new(bounds: Bounds, now: Duration) -> Self {
        Self {
            bounds,
            here: BTreeMap::new(),
            away: BTreeSet::new(),
            sessions: BTreeMap::new(),
            watched: BTreeMap::new(),
            unreported: BTreeMap::new(),
            homes: BTreeMap::new(),
            renew_at: now + bounds.renew,
        }
    }

    /// Adds a new session of the user. The session counts as in use.
    pub fn came(&mut self, session: Session, user: UserId) {
        self.sessions.insert(session, BTreeMap::new());
        let sessions = self.here.entry(user).or_default();
        sessions.all += 1;
        sessions.in_use += 1;
        if sessions.in_use == 1 {
            self.unreported.entry(user).or_default().here = true;
        }
    }

    /// Sets whether a session is away (connected, but not in use). Ignores a session that is not in
    /// the table.
    pub fn set_away(&mut self, session: Session, user: UserId, is_away: bool) {
        let has_changed = self.sessions.contains_key(&session)
            && match is_away {
                true => self.away.insert(session),
                false => self.away.remove(&session),
            };
        let Some(sessions) = self.here.get_mut(&user).filter(|_| has_changed) else {
            return;
        };
        let was_in_use = sessions.in_use > 0;
        match is_away {
            true => sessions.in_use -= 1,
            false => sessions.in_use += 1,
        }
        if was_in_use != (sessions.in_use > 0) {
            self.unreported.entry(user).or_default().here = true;
        }
    }

    /// Ends a session of the user, and all its watches. Ignores a session that is
    /// not in the table.
    pub fn went(&mut self, session: Session, user: UserId) {
        let was_away = self.away.contains(&session);
        self.set_away(session, user, true);
        self.away.remove(&session);
        let Some(groups) = self.sessions.remove(&session) else {
            return;
        };
        for (group, users) in groups {
            for watched in users {
                self.end_watch(session, group, watched);
            }
        }
        let Entry::Occupied(mut sessions) = self.here.entry(user) else {
            return;
        };
        sessions.get_mut().all -= 1;
        if sessions.get().all == 0 {
            sessions.remove();
            let unreported = self.unreported.entry(user).or_default();
            (unreported.here, unreported.left_away) = (true, was_away);
        }
    }

    /// Schedules another report of a user to their home, which may have a new leader.
    pub fn report_again(&mut self, user: UserId) {
        self.unreported.entry(user).or_default().here = true;
    }

    /// Whether this session is in use, and is the user's only session at any edge.
    #[must_use]
    pub fn uses_only(&self, user: &UserId, session: Session) -> bool {
        let is_one =
            |counts: &SessionCounts| counts.all == 1 && counts.in_use == 1 && !counts.several;
        self.sessions.contains_key(&session) && self.here.get(user).is_some_and(is_one)
    }

    /// Whether a user may have sessions at other edges. Always true for a user without a session in
    /// this table, because the home reports it only for users who have one.
    #[must_use]
    pub fn has_other_edges(&self, user: &UserId) -> bool {
        self.here.get(user).is_none_or(|sessions| sessions.several)
    }

    /// Queues a notification for a user's other edges that the user's own state in a group has
    /// changed: the read position (`count`, the running count up to which the user has read), or a
    /// setting.
    pub fn nudge(&mut self, user: UserId, group: GroupId, count: Option<u64>) {
        if self.has_other_edges(&user) {
            let nudges = &mut self.unreported.entry(user).or_default().nudges;
            let latest = nudges.entry(group).or_default();
            *latest = (*latest).max(count);
        }
    }

    /// Sets the group in which a user of this edge is typing; `None`: the user
    /// stopped.
    pub fn types(&mut self, user: UserId, group: Option<GroupId>) {
        if self.here.contains_key(&user) {
            self.unreported.entry(user).or_default().typing = Some(group);
        }
    }

    /// Sets the users whom a session watches in a group. Each value in `users` tells whether the
    /// session may see that the user is online, or only that the user is typing. Returns the known
    /// presence of these users. A session that has ended watches nobody.
    ///
    /// # Errors
    /// When the session would watch too many users. Then nothing changes.
    pub fn watch(
        &mut self,
        session: Session,
        group: GroupId,
        users: BTreeMap<UserId, bool>,
    ) -> Result<Vec<PresenceChange>, TooMany> {
        let Some(groups) = self.sessions.get_mut(&session) else {
            return Ok(Vec::new());
        };
        let elsewhere = groups.iter().filter(|(other, _)| **other != group);
        let count = elsewhere.map(|(_, users)| users.len()).sum::<usize>() + users.len();
        if count > self.bounds.watched {
            return Err(TooMany(self.bounds.watched));
        }
        let before = match users.is_empty() {
            true => groups.remove(&group),
            false => groups.insert(group, users.keys().copied().collect()),
        };
        let mut before = before.unwrap_or_default();
        before.retain(|user| !users.contains_key(user));
        for user in before {
            self.end_watch(session, group, user);
        }
        let mut known = Vec::new();
        for (user, shows) in users {
            let watched = self.watched.entry(user).or_default();
            if watched.by.is_empty() {
                self.unreported.entry(user).or_default().watch = true;
            }
            // A user who was visible in the group stays visible until the user
            // leaves it, whatever an older copy of the row says.
            let known_to_show = watched.by.entry((session, group)).or_default();
            *known_to_show |= shows;
            let shows = *known_to_show;
            let (unknown, now) = (Presence::default(), watched.presence);
            known.extend(visible_change((session, group), user, shows, unknown, now));
        }
        Ok(known)
    }

    /// Whether a session watches a user in a group, and may see there that the user is online.
    #[must_use]
    pub fn is_shown_to(&self, session: Session, group: GroupId, user: &UserId) -> bool {
        let watched = self.watched.get(user);
        watched.is_some_and(|watched| watched.by.get(&(session, group)) == Some(&true))
    }

    /// The users whom a session watches in each group, with the value of [`Table::is_shown_to`].
    #[must_use]
    pub fn watches_of(&self, session: Session) -> Vec<(GroupId, BTreeMap<UserId, bool>)> {
        let mut all = Vec::new();
        for (group, users) in self.sessions.get(&session).into_iter().flatten() {
            let with_value = |user: &UserId| (*user, self.is_shown_to(session, *group, user));
            all.push((*group, users.iter().map(with_value).collect()));
        }
        all
    }

    /// Sets whether a session may see that a user is online in a group, if the session still
    /// watches the user there. Returns whether this changes what the session sees.
    pub fn set_shown(
        &mut self,
        session: Session,
        group: GroupId,
        user: UserId,
        shows: bool,
    ) -> bool {
        let before = self.shows_online(session, group, user);
        if let Some(watched) = self.watched.get_mut(&user)
            && let Some(known) = watched.by.get_mut(&(session, group))
        {
            *known = shows;
        }
        before != self.shows_online(session, group, user)
    }

    /// Lets all sessions that watch a user in a group see whether the user is online. Returns the
    /// changes to send to these sessions.
    pub fn shows(&mut self, group: GroupId, user: UserId) -> Vec<PresenceChange> {
        let Some(watched) = self.watched.get_mut(&user) else {
            return Vec::new();
        };
        let (unknown, now) = (Presence::default(), watched.presence);
        let mut news = Vec::new();
        for (at, shows) in &mut watched.by {
            if at.1 == group && !*shows {
                *shows = true;
                news.extend(visible_change(*at, user, true, unknown, now));
            }
        }
        news
    }

    /// Ends all watches of a user in a group that the user has left. Returns the
    /// sessions that still show the user as online there.
    pub fn left(&mut self, group: GroupId, user: UserId) -> Vec<Session> {
        let Some(watched) = self.watched.get(&user) else {
            return Vec::new();
        };
        let showing = watched
            .by
            .iter()
            .filter(|(at, shows)| {
                at.1 == group && as_seen_by(**at, user, **shows, watched.presence).online
            })
            .map(|(at, _)| at.0)
            .collect();
        let of_group = |(_, there): &&(Session, GroupId)| *there == group;
        let by: Vec<_> = watched.by.keys().filter(of_group).copied().collect();
        for (session, group) in by {
            if let Some(groups) = self.sessions.get_mut(&session)
                && let Some(users) = groups.get_mut(&group)
            {
                users.remove(&user);
                if users.is_empty() {
                    groups.remove(&group);
                }
            }
            self.end_watch(session, group, user);
        }
        showing
    }

    fn end_watch(&mut self, session: Session, group: GroupId, user: UserId) {
        if let Entry::Occupied(mut watched) = self.watched.entry(user) {
            watched.get_mut().by.remove(&(session, group));
            if watched.get().by.is_empty() {
                watched.remove();
                self.unreported.entry(user).or_default().watch = true;
            }
        }
    }

    /// The reports to send now. `home` returns the home of a user; users
    /// without a known home wait for the next renewal. After each report, call
    /// [`Table::answered`] or [`Table::failed`]. The home gets no further
    /// report before that.
    pub fn due(
        &mut self,
        now: Duration,
        home: impl Fn(&UserId) -> Option<ShardId>,
    ) -> Vec<(ShardId, PresenceUpdate)> {
        self.schedule_reports(now, &home);
        let mut news: BTreeMap<ShardId, PresenceUpdate> = BTreeMap::new();
        let mut waits = BTreeMap::new();
        for (user, unreported) in std::mem::take(&mut self.unreported) {
            let Some(shard) = home(&user) else { continue };
            let home_state = self.homes.entry(shard).or_default();
            let of_shard = news.entry(shard).or_default();
            let retry_at = home_state.retry_at.is_some_and(|until| until > now);
            if home_state.is_waiting || retry_at || of_shard.len() >= self.bounds.page {
                waits.insert(user, unreported);
            } else {
                self.add_report(of_shard, user, &unreported);
            }
        }
        self.unreported = waits;
        news.retain(|_, news| !news.is_empty());
        for shard in news.keys() {
            self.homes.entry(*shard).or_default().is_waiting = true;
        }
        news.into_iter().collect()
    }

    /// Schedules all reports again when a renewal is due, and the reports to
    /// homes that may have lost them.
    fn schedule_reports(&mut self, now: Duration, home: impl Fn(&UserId) -> Option<ShardId>) {
        let renews = now >= self.renew_at;
        if renews {
            self.renew_at = now + self.bounds.renew;
        }
        let is_new = |home_state: &HomeState| home_state.is_new && !home_state.is_waiting;
        let new: BTreeSet<ShardId> = self
            .homes
            .iter_mut()
            .filter(|(_, home_state)| is_new(home_state))
            .filter(|(_, home_state)| home_state.retry_at.is_none_or(|until| until <= now))
            .map(|(shard, home_state)| {
                home_state.is_new = false;
                *shard
            })
            .collect();
        if !renews && new.is_empty() {
            return;
        }
        let again = |user: &&UserId| renews || home(user).is_some_and(|shard| new.contains(&shard));
        for user in self.here.keys().filter(again) {
            self.unreported.entry(*user).or_default().here = true;
        }
        for user in self.watched.keys().filter(again) {
            self.unreported.entry(*user).or_default().watch = true;
        }
    }

    fn add_report(&self, news: &mut PresenceUpdate, user: UserId, unreported: &Unreported) {
        if unreported.here {
            let (users, is_away) = match self.here.get(&user) {
                Some(sessions) => (&mut news.here, sessions.in_use == 0),
                None => (&mut news.gone, unreported.left_away),
            };
            users.push(user);
            news.away.extend(is_away.then_some(user));
        }
        if unreported.watch {
            match self.watched.contains_key(&user) {
                true => news.watch.push(user),
                false => news.unwatch.push(user),
            }
        }
        news.typing
            .extend(unreported.typing.map(|group| (user, group)));
        let nudges = unreported.nudges.iter();
        news.nudges.extend(nudges.map(|(group, count)| Nudge {
            user,
            group: *group,
            count: *count,
        }));
    }

    /// Handles the answer of a home whose leader is `by`. Returns the changes
    /// for sessions.
    pub fn answered(
        &mut self,
        by: NodeId,
        news: &PresenceUpdate,
        answer: &Answer,
        home: impl Fn(&UserId) -> Option<ShardId>,
    ) -> Vec<PresenceChange> {
        let shard = answer.states.stamp.shard;
        let home_state = self.homes.entry(shard).or_default();
        home_state.is_waiting = false;
        (home_state.failures, home_state.retry_at) = (0, None);
        let leader = (by, answer.states.stamp.term);
        if home_state
            .leader
            .replace(leader)
            .is_some_and(|before| before != leader)
        {
            home_state.is_new = true;
        }
        let mut states = answer.states.clone();
        if answer.is_whole {
            let there: BTreeSet<_> = states.users.iter().map(|(user, _)| *user).collect();
            let others = news.watch.iter().filter(|user| !there.contains(user));
            let others = others.map(|user| (*user, Presence::default()));
            states.users.extend(others);
        }
        self.heard(&states, home)
    }

    /// Notes that a home did not answer.
    pub fn failed(&mut self, shard: ShardId, now: Duration) {
        let home_state = self.homes.entry(shard).or_default();
        home_state.is_waiting = false;
        home_state.is_new = true;
        home_state.retry_at = Some(now + RETRY_AFTER * (1 << home_state.failures.min(DOUBLINGS)));
        home_state.failures += 1;
    }

    /// Handles a push of a home. Returns the changes for sessions. Ignores
    /// users who have another home now.
    pub fn heard(
        &mut self,
        states: &States,
        home: impl Fn(&UserId) -> Option<ShardId>,
    ) -> Vec<PresenceChange> {
        let shard = Some(states.stamp.shard);
        let users = states.users.iter().filter(|(user, _)| home(user) == shard);
        users
            .flat_map(|(user, presence)| self.set(*user, states.stamp, *presence))
            .collect()
    }

    /// Stores a user's presence as their home has reported it, and returns the changes for the
    /// watching sessions. Ignores a report with an outdated `stamp`.
    fn set(&mut self, user: UserId, stamp: Stamp, presence: Presence) -> Vec<PresenceChange> {
        if let Some(sessions) = self.here.get_mut(&user)
            && !stamp.is_before(&sessions.stamp)
        {
            (sessions.several, sessions.stamp) = (presence.several, stamp);
        }
        let Some(watched) = self.watched.get_mut(&user) else {
            return Vec::new();
        };
        if stamp.is_before(&watched.stamp) {
            return Vec::new();
        }
        watched.stamp = stamp;
        let before = std::mem::replace(&mut watched.presence, presence);
        let by = watched.by.iter();
        by.filter_map(|(at, shows)| visible_change(*at, user, *shows, before, presence))
            .collect()
    }
}

impl Table {
    /// Whether a session watches a user in a group, and sees them online.
    #[must_use]
    pub fn shows_online(&self, session: Session, group: GroupId, user: UserId) -> bool {
        let at = (session, group);
        self.watched.get(&user).is_some_and(|watched| {
            let shows = watched.by.get(&at);
            shows.is_some_and(|shows| as_seen_by(at, user, *shows, watched.presence).online)
        })
    }

    /// The presence of all users whom a session watches in a group.
    #[must_use]
    pub fn seen_by(&self, session: Session, group: GroupId) -> Vec<PresenceChange> {
        let groups = self.sessions.get(&session);
        let users = groups.and_then(|groups| groups.get(&group));
        let each = users.into_iter().flatten().filter_map(|user| {
            let watched = self.watched.get(user)?;
            let shows = *watched.by.get(&(session, group))?;
            Some(as_seen_by((session, group), *user, shows, watched.presence))
        });
        each.collect()
    }
}

/// The presence of a user as a session sees it in a group. `shows` is whether the session may see
/// that the user is online. A user who is typing in the group appears online there regardless.
fn as_seen_by(
    (session, group): (Session, GroupId),
    user: UserId,
    shows: bool,
    is: Presence,
) -> PresenceChange {
    let typing = is.typing == Some(group);
    PresenceChange {
        session,
        group,
        user,
        online: is.online && (shows || typing),
        typing,
    }
}

/// The user's presence as the session `at` sees it `now`. `None`: it looks the same as `before`.
fn visible_change(
    at: (Session, GroupId),
    user: UserId,
    shows: bool,
    before: Presence,
    now: Presence,
) -> Option<PresenceChange> {
    let now = as_seen_by(at, user, shows, now);
    (as_seen_by(at, user, shows, before) != now).then_some(now)
}
