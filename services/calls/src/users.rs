//! Counts each user's seats in all calls of the node, so that nobody can fill it alone.

use std::collections::HashMap;
use std::sync::Arc;

use folkmoot_wire::UserId;
use folkmoot_wire::limits::calls::NODE_SEATS_OF_USER;
use parking_lot::Mutex;

/// All clones share the counts.
#[derive(Debug, Clone, Default)]
pub struct Users(Arc<Mutex<HashMap<UserId, usize>>>);

/// Counts one seat until it is dropped, also by a panic.
#[derive(Debug)]
pub struct Ticket(Users, UserId);

impl Users {
    /// `None` beyond the limit, unless the seat replaces another.
    pub fn ticket(&self, user: UserId, is_replacement: bool) -> Option<Ticket> {
        let mut users = self.0.lock();
        let seats = users.entry(user).or_default();
        (is_replacement || *seats < NODE_SEATS_OF_USER).then(|| {
            *seats += 1;
            Ticket(self.clone(), user)
        })
    }
}

impl Drop for Ticket {
    fn drop(&mut self) {
        let mut users = self.0.0.lock();
        match users.get_mut(&self.1) {
            Some(seats) if *seats > 1 => *seats -= 1,
            _ => _ = users.remove(&self.1),
        }
    }
}
