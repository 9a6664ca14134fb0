//! Counts each user's seats in all calls of the node, so that no single user can fill the node. A
//! *seat* is one device's place in a call.

use std::collections::HashMap;
use std::sync::Arc;

use folkmoot_wire::UserId;
use folkmoot_wire::limits::calls::NODE_SEATS_OF_USER;
use parking_lot::Mutex;

/// The number of seats of each user. All clones share the counts.
#[derive(Debug, Clone, Default)]
pub struct Users(Arc<Mutex<HashMap<UserId, usize>>>);

/// A guard that counts one seat of a user until it is dropped, even in a panic.
#[derive(Debug)]
pub struct SeatGuard(Users, UserId);

impl Users {
    /// Counts a new seat of `user`. Returns `None` if the user is at the limit, unless the seat
    /// replaces another.
    pub fn ticket(&self, user: UserId, is_replacement: bool) -> Option<SeatGuard> {
        let mut users = self.0.lock();
        let seats = users.entry(user).or_default();
        (is_replacement || *seats < NODE_SEATS_OF_USER).then(|| {
            *seats += 1;
            SeatGuard(self.clone(), user)
        })
    }
}

impl Drop for SeatGuard {
    fn drop(&mut self) {
        let mut users = self.0.0.lock();
        match users.get_mut(&self.1) {
            Some(seats) if *seats > 1 => *seats -= 1,
            _ => _ = users.remove(&self.1),
        }
    }
}
