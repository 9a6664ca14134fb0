//! The people whose names and presence a viewer shows.

use std::collections::{HashSet, VecDeque};

use bytes::Bytes;
use folkmoot_wire::UserId;
use folkmoot_wire::proto::{Member, Person};

/// Messages on the screen.
const ON_SCREEN: usize = 20;
/// People whose presence the app watches in a group, and as possible friends.
pub(super) const WATCHED: usize = 100;
pub(super) const WATCHED_FRIENDS: usize = 25;

/// Each list has the latest writer first.
#[derive(Default)]
pub(super) struct Writers {
    latest: VecDeque<UserId>,
    /// Those on the screen whose names are missing.
    pub(super) nameless: VecDeque<UserId>,
    /// At most the senders of one run.
    named: HashSet<UserId>,
    /// They fill up the list of watched people.
    members: Vec<UserId>,
}

impl Writers {
    pub(super) fn add(&mut self, user: UserId) {
        if !self.named.contains(&user) && !self.nameless.contains(&user) {
            self.nameless.truncate(ON_SCREEN - 1);
            self.nameless.push_front(user);
        }
        if !self.latest.contains(&user) {
            self.latest.truncate(WATCHED - 1);
            self.latest.push_front(user);
        }
    }

    pub(super) fn add_names(&mut self, people: &[Person]) {
        let users = people.iter().map(|one| UserId::from_slice(&one.user));
        self.named.extend(users.flatten());
        self.nameless.retain(|user| !self.named.contains(user));
    }

    pub(super) fn add_members(&mut self, members: &[Member]) {
        let users = members.iter().map(|one| UserId::from_slice(&one.user));
        for user in users.flatten() {
            if self.members.len() < WATCHED && !self.members.contains(&user) {
                self.members.push(user);
            }
        }
    }

    pub(super) fn watched(&self, count: usize) -> Vec<Bytes> {
        let others = self.members.iter().filter(|one| !self.latest.contains(one));
        let all = self.latest.iter().chain(others);
        all.take(count).map(UserId::to_bytes).collect()
    }
}
