//! Tries other edges in parallel when the current edge stops answering. The
//! client moves to the first edge that answers. Retries keep their ids, so
//! moving never duplicates a message.

use std::time::Duration;

use folkmoot_wire::{Code, Fault};
use futures_util::StreamExt;
use futures_util::future::BoxFuture;
use futures_util::stream::FuturesUnordered;
use tokio::time::Instant;
use tracing::warn;

use super::dial::Dialed;
use super::edge_connection::EdgeConnection;
use super::{Dialing, Run, State, output_of};
use crate::error::{ClientError, Result};

/// Maximum number of failover attempts in a burst. Further attempts wait, so that they do not add
/// load to edges that are slow rather than dead.
const BURST: u32 = 3;
/// After each such interval, one more failover attempt is allowed.
const REFILL: Duration = Duration::from_secs(5);

#[derive(Default)]
pub(super) struct EdgeFailover {
    dialing: Option<Dialing>,
    /// The number of recent attempts, which count against `BURST`.
    attempts: u32,
    /// When `attempts` is next decremented.
    refill: Option<Instant>,
    /// One future for each edge that the client has left, which returns whether that edge answered
    /// after all.
    left: FuturesUnordered<BoxFuture<'static, bool>>,
}

impl EdgeFailover {
    /// Waits for the connection to another edge, or forever if no attempt is running. Can be
    /// cancelled at any time.
    pub(super) async fn advance(&mut self) -> Result<(Dialed, String)> {
        loop {
            tokio::select! {
                biased;
                found = output_of(&mut self.dialing) => return found,
                Some(is_alive) = self.left.next() => self.refund_if_dead(is_alive),
            }
        }
    }

    /// Refunds a failover attempt if the old edge was really dead, because several edges can die
    /// one after the other.
    fn refund_if_dead(&mut self, is_alive: bool) {
        if !is_alive {
            self.attempts = self.attempts.saturating_sub(1);
            self.refill = self.refill.filter(|_| self.attempts > 0);
        }
    }

    /// Watches an edge that the client has left until `until`, to learn whether it was really dead.
    /// At most `BURST` edges are watched at once; attempts beyond that are never refunded.
    fn watch_left_edge(&mut self, connection: EdgeConnection, until: Instant) {
        if self.left.len() < BURST as usize {
            self.left.push(Box::pin(connection.sends_before(until)));
        }
    }

    /// Returns whether the rate limit allows another attempt, and counts the attempt if so.
    fn take(&mut self, now: Instant) -> bool {
        while let Some(at) = self.refill.filter(|at| *at <= now) {
            self.attempts -= 1;
            self.refill = (self.attempts > 0).then_some(at + REFILL);
        }
        if self.attempts >= BURST {
            return false;
        }
        self.attempts += 1;
        self.refill.get_or_insert(now + REFILL);
        true
    }
}

impl Run {
    /// Starts to try other edges if the current one is late in answering a ping, and stops trying
    /// when it answers.
    pub(super) fn check_failover(&mut self) {
        if !self.driver.engine.is_in_doubt(self.now()) {
            self.failover.dialing = None;
        } else if self.failover.dialing.is_none() {
            let mut others = self.driver.edges.all().to_vec();
            others.retain(|other| other != self.edge());
            if !others.is_empty() && self.failover.take(Instant::now()) {
                self.failover.dialing = Some(self.dialing(None, others));
            }
        }
    }

    /// Handles the result of trying other edges.
    pub(super) fn failover_dialed(&mut self, found: Result<(Dialed, String)>) {
        self.failover.dialing = None;
        let (dialed, token) = match found {
            Ok(found) => found,
            Err(reason) => {
                warn!(%reason, "the edge does not answer, and no other edge is reachable");
                return;
            }
        };
        let silent = "the edge stopped answering, and another edge is reachable";
        let reason = ClientError::Fault(Fault::new(Code::IdleTimeout, silent));
        warn!(from = self.edge(), to = %dialed.edge, "the edge stopped answering: moved to another edge");
        let until = self.driver.engine.dead_at().map(|at| self.start + at);
        let left = std::mem::replace(&mut self.state, State::Waiting(Instant::now()));
        if let (State::Connected(connection), Some(until)) = (left, until) {
            self.failover.watch_left_edge(*connection, until);
        }
        self.switch(dialed, token, reason);
    }

    /// The address of the connected edge; empty without a connection.
    pub(super) fn edge(&self) -> &str {
        match &self.state {
            State::Connected(connection) => connection.edge(),
            State::Waiting(_) | State::Dialing(_) | State::Paused => "",
        }
    }

    /// Starts a session.
    pub(super) fn begin_session(&mut self, dialed: Dialed, token: String) {
        let now = self.now();
        self.last_edge = None;
        self.renewal.token.clone_from(&token);
        self.renewal.dialing = None;
        self.driver.engine.connected(token, now);
        self.state = State::Connected(Box::new(EdgeConnection::new(dialed)));
    }
}

#[cfg(test)]
mod tests;
