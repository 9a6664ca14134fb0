//! Which users are connected to this edge, and which users its clients watch.
//!
//! [`folkmoot_actions::presence`] describes how presence works. Here a user's *home* is the node
//! that collects the user's presence from all edges.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::presence::{BOUNDS, PresenceChange, Table, TooMany};
use folkmoot_ports::presence::{Answer, PresenceUpdate, States};
use folkmoot_replication::placement::Placement;
use folkmoot_wire::proto::{Presences, UserPresence, server_frame};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, ShardId, UserId, limits};
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::Instant;

use crate::frames::push;
use crate::outbound::recipient::{Recipient, SessionId};

/// Changes to send, by session and group.
pub(crate) type Changes = BTreeMap<(SessionId, GroupId), Vec<UserPresence>>;

/// A user whom an application shows as typing. Only connected users can type, so the presence table
/// gets a made-up session for them. That session counts as away, so it suppresses no notification.
struct Typist {
    session: SessionId,
    group: GroupId,
    until: Instant,
}

/// The presence that this edge knows, and what it still has to report to homes.
pub(crate) struct Presence {
    /// The users whom an application shows as typing. Lock it before `table`.
    typists: Mutex<BTreeMap<UserId, Typist>>,
    table: Mutex<Table>,
    /// Sessions whose queue had no room for a change in this group.
    missed: Mutex<BTreeSet<(SessionId, GroupId)>>,
    /// Users who have left a group, and whom a session still shows as online. Locked before `table`.
    departed: Mutex<Vec<PresenceChange>>,
    /// Wakes the task that reports to homes.
    report: Notify,
    started: Instant,
}

impl Presence {
    pub(crate) fn new() -> Self {
        Self {
            table: Mutex::new(Table::new(BOUNDS, Duration::ZERO)),
            typists: Mutex::default(),
            missed: Mutex::default(),
            departed: Mutex::default(),
            report: Notify::new(),
            started: Instant::now(),
        }
    }

    /// Runs `change` on the table, and wakes the task that reports to homes.
    fn change<T>(&self, change: impl FnOnce(&mut Table) -> T) -> T {
        let result = change(&mut self.table.lock());
        self.report.notify_one();
        result
    }

    pub(crate) fn session_started(&self, recipient: &Recipient, is_away: bool) {
        self.change(|table| {
            table.came(recipient.id, recipient.user);
            table.set_away(recipient.id, recipient.user, is_away);
        });
    }

    pub(crate) fn set_away(&self, recipient: &Recipient, is_away: bool) {
        self.change(|table| table.set_away(recipient.id, recipient.user, is_away));
    }

    pub(crate) fn session_ended(&self, recipient: &Recipient) {
        self.change(|table| table.went(recipient.id, recipient.user));
    }

    /// Reports a user's presence again, because the leader that tracks it may have lost it.
    pub(crate) fn report_again(&self, user: UserId) {
        self.change(|table| table.report_again(user));
    }

    /// Whether this session is not away, and is the user's only one at any edge.
    pub(crate) fn uses_only(&self, user: &UserId, session: SessionId) -> bool {
        self.table.lock().uses_only(user, session)
    }

    /// Whether the user may have sessions at other edges too.
    pub(crate) fn has_other_edges(&self, user: &UserId) -> bool {
        self.table.lock().has_other_edges(user)
    }

    /// Tells the other edges of a user that the user has read a group up to the running `count`, or
    /// has changed a setting of it (`None`).
    pub(crate) fn nudge(&self, user: UserId, group: GroupId, count: Option<u64>) {
        if self.has_other_edges(&user) {
            self.change(|table| table.nudge(user, group, count));
        }
    }

    /// Sets the group in which the user is typing. `None` means that they have stopped.
    pub(crate) fn typing(&self, recipient: &Recipient, group: Option<GroupId>) {
        self.change(|table| table.types(recipient.user, group));
    }

    /// Shows a user as typing, who need not be connected. `unused` is a session id that no real
    /// session has.
    pub(crate) fn add_typist(
        &self,
        user: UserId,
        group: GroupId,
        unused: SessionId,
    ) -> Result<(), Fault> {
        let mut typists = self.typists.lock();
        let known = typists.get(&user).map(|typist| typist.session);
        if known.is_none() && typists.len() >= limits::API_TYPISTS_MAX {
            return Err(Code::Busy.into());
        }
        let (session, until) = (known.unwrap_or(unused), Instant::now() + limits::TYPING);
        typists.insert(
            user,
            Typist {
                session,
                group,
                until,
            },
        );
        self.change(|table| {
            if known.is_none() {
                table.came(session, user);
                table.set_away(session, user, true);
            }
            table.types(user, Some(group));
        });
        Ok(())
    }

    /// Ends the typing that [`Presence::add_typist`] began, unless the user is now typing in
    /// another group.
    pub(crate) fn stop_typist(&self, user: UserId, group: GroupId) {
        let typists = self.typists.lock();
        if typists.get(&user).is_some_and(|one| one.group == group) {
            self.change(|table| table.types(user, None));
        }
    }

    fn expire_typists(&self) {
        let (mut typists, now) = (self.typists.lock(), Instant::now());
        for (user, typist) in typists.extract_if(.., |_, typist| typist.until <= now) {
            self.table.lock().went(typist.session, user);
        }
    }

    /// Replaces the users whom a session watches in a group. Each value in `users` says whether the
    /// session may see that this user is online. Returns the presence known so far.
    pub(crate) fn watch(
        &self,
        recipient: &Recipient,
        group: GroupId,
        users: BTreeMap<UserId, bool>,
    ) -> Result<Vec<UserPresence>, TooMany> {
        let known = self.change(|table| table.watch(recipient.id, group, users))?;
        Ok(known.iter().map(user_presence).collect())
    }

    /// Removes from `users`, and returns, those whose presence the session already sees in this
    /// group.
    pub(crate) fn take_shown(
        &self,
        session: SessionId,
        group: GroupId,
        users: &mut BTreeSet<UserId>,
    ) -> Vec<UserId> {
        let table = self.table.lock();
        let shown = users.extract_if(.., |user| table.is_shown_to(session, group, user));
        shown.collect()
    }

    /// The users whom a session watches in each group, and whether it sees their presence.
    pub(crate) fn watches_of(&self, session: SessionId) -> Vec<(GroupId, BTreeMap<UserId, bool>)> {
        self.table.lock().watches_of(session)
    }

    /// Hides a watched user from a session, or shows the user again.
    pub(crate) fn set_shown(&self, session: SessionId, group: GroupId, user: UserId, shows: bool) {
        if self.change(|table| table.set_shown(session, group, user, shows)) {
            self.missed(session, group);
        }
    }

    /// Ends all watches of a session in a group.
    pub(crate) fn unwatch(&self, session: SessionId, group: GroupId) {
        // An empty list never exceeds the limit.
        let _ = self.change(|table| table.watch(session, group, BTreeMap::new()));
    }

    /// Stops all sessions from watching a user who has left the group. They see the user go
    /// offline.
    pub(crate) fn left(&self, group: GroupId, user: UserId) {
        let mut departed = self.departed.lock();
        let sessions = self.change(|table| table.left(group, user));
        departed.extend(sessions.into_iter().map(|session| PresenceChange {
            session,
            group,
            user,
            online: false,
            typing: false,
        }));
    }

    /// Records that a user now shows its presence in the group. Returns the frames for the
    /// sessions that watch the user there.
    pub(crate) fn shows(&self, group: GroupId, user: UserId) -> Vec<(SessionId, Bytes)> {
        let changes = self.table.lock().shows(group, user);
        let frame = |change: &PresenceChange| {
            (change.session, changed(&group, vec![user_presence(change)]))
        };
        changes.iter().map(frame).collect()
    }

    /// Records that the queue of a session had no room for a change. The session later
    /// receives the presence of all users whom it watches in this group.
    pub(crate) fn missed(&self, session: SessionId, group: GroupId) {
        self.missed.lock().insert((session, group));
    }

    /// Takes the changes that sessions have missed.
    pub(crate) fn take_missed(&self) -> Changes {
        let missed = std::mem::take(&mut *self.missed.lock());
        let mut departed = std::mem::take(&mut *self.departed.lock());
        let table = self.table.lock();
        // Skip users who have rejoined, and are watched again.
        departed.retain(|one| !table.shows_online(one.session, one.group, one.user));
        let current = missed
            .into_iter()
            .flat_map(|(session, group)| table.seen_by(session, group));
        by_session(departed.into_iter().chain(current))
    }

    /// Waits until there may be something to report to a home.
    pub(crate) async fn report_requested(&self) {
        self.report.notified().await;
    }

    /// The reports that are due now, by the shard whose leader receives them.
    pub(crate) fn due(&self, placement: &Placement) -> Vec<(ShardId, PresenceUpdate)> {
        self.expire_typists();
        let now = self.started.elapsed();
        self.table.lock().due(now, |user| home(placement, user))
    }

    /// Applies the answer of a home to a report. The home is the node `by`.
    pub(crate) fn answered(
        &self,
        by: NodeId,
        report: &PresenceUpdate,
        answer: &Answer,
        placement: &Placement,
    ) -> Changes {
        // `change` wakes the reporting task: a report has a limited size, so there may be more to
        // report.
        let home = |user: &UserId| home(placement, user);
        by_session(self.change(|table| table.answered(by, report, answer, home)))
    }

    /// Records that a report did not reach the home: it is repeated later.
    pub(crate) fn failed(&self, shard: ShardId) {
        let now = self.started.elapsed();
        self.change(|table| table.failed(shard, now));
    }

    /// Applies changes that a home has pushed.
    pub(crate) fn pushed(&self, states: &States, placement: &Placement) -> Changes {
        let mut table = self.table.lock();
        by_session(table.heard(states, |user| home(placement, user)))
    }
}

/// The shard whose leader is the home of a user's presence.
fn home(placement: &Placement, user: &UserId) -> Option<ShardId> {
    let shard = placement.shard_of_slot(user.region(), user.slot())?;
    Some(shard.id)
}

fn by_session(changes: impl IntoIterator<Item = PresenceChange>) -> Changes {
    let mut all = Changes::new();
    for change in changes {
        let users = all.entry((change.session, change.group)).or_default();
        users.push(user_presence(&change));
    }
    all
}

fn user_presence(change: &PresenceChange) -> UserPresence {
    UserPresence {
        user: change.user.to_bytes(),
        online: change.online,
        typing: change.typing,
    }
}

/// Encodes changes for one session.
pub(crate) fn changed(group: &GroupId, users: Vec<UserPresence>) -> Bytes {
    push(server_frame::Body::PresenceChanged(Presences {
        group: group.to_bytes(),
        users,
    }))
}
