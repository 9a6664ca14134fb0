//! The keys that say what a node does for its cluster.

use std::time::Duration;

use folkmoot_wire::limits;

use super::{Config, ConfigError};
use crate::machine_memory;

/// The memory of a session, with its share of the caches.
const SESSION_BYTES: u64 = 51 * 1024;

impl Config {
    pub(super) fn check_role(&self) -> Result<(), ConfigError> {
        self.one_of("votes", &["on", "off"])?;
        self.one_of("temporary", &["on", "off"])?;
        if self.is_on("votes") && self.is_on("temporary") {
            return Err(self.invalid("temporary", "`off`, unless `votes` is `off`"));
        }
        self.leave_time(0)?;
        self.sessions().map(drop)
    }

    /// The time over which a stopping node moves `sessions` sessions to other nodes.
    ///
    /// # Errors
    /// When the value is not a whole number up to an hour.
    pub fn leave_time(&self, sessions: usize) -> Result<Duration, ConfigError> {
        let seconds = match self.optional("leave_seconds") {
            None => (sessions as u64 / 1_000).min(45),
            Some(_) => self.in_range("leave_seconds", 0, 3_600)?,
        };
        Ok(Duration::from_secs(seconds))
    }

    /// The maximum number of sessions on this node.
    ///
    /// # Errors
    /// When the value is not a whole number up to ten million.
    pub fn sessions(&self) -> Result<usize, ConfigError> {
        if self.optional("sessions").is_none() {
            let fitting = machine_memory::bytes().unwrap_or(0) / 2 / SESSION_BYTES;
            return Ok((fitting as usize).max(limits::SESSIONS_MAX));
        }
        self.in_range("sessions", 0, 10_000_000)
    }
}
