//! A paused client has neither a connection nor an open file, so that the system
//! can suspend the application.

use std::time::Duration;

use folkmoot_wire::{Code, Fault};
use tokio::sync::oneshot;
use tokio::time::Instant;

use super::{EdgeFailover, Run, State};
use crate::error::Result;

/// Maximum time for sending what is still queued before the client pauses.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(10);

/// A pause that the application has requested, while the client still sends what is queued.
pub(super) struct Pausing {
    pub(super) until: Instant,
    /// The callers that wait for the pause. Dropping these senders wakes them.
    callers: Vec<oneshot::Sender<()>>,
}

impl Run {
    pub(super) fn begin_pause(&mut self, caller: oneshot::Sender<()>) {
        if matches!(self.state, State::Paused) {
            return;
        }
        self.driver.engine.set_paused(true);
        let pausing = self.pausing.get_or_insert_with(|| Pausing {
            until: Instant::now() + FLUSH_TIMEOUT,
            callers: Vec::new(),
        });
        pausing.callers.retain(|caller| !caller.is_closed());
        pausing.callers.push(caller);
    }

    /// Carries out a requested pause once nothing is left to send, or `FLUSH_TIMEOUT` has passed.
    pub(super) async fn pause_if_due(&mut self) -> Result<()> {
        let engine = &self.driver.engine;
        let is_due = |pausing: &mut Pausing| engine.is_idle() || pausing.until <= Instant::now();
        let Some(pausing) = self.pausing.take_if(is_due) else {
            return Ok(());
        };
        self.last_edge = match &self.state {
            State::Connected(connection) if !connection.is_early() => Some(connection.last_edge()),
            _ => None,
        };
        self.say_goodbye().await?;
        self.disconnected();
        self.state = State::Paused;
        self.failover = EdgeFailover::default();
        self.driver.store.pause().await;
        let reason = Fault::new(Code::Unavailable, "the application has paused the client");
        self.report_disconnect(reason.into(), Duration::ZERO);
        drop(pausing);
        Ok(())
    }

    pub(super) fn resume(&mut self) {
        self.pausing = None;
        self.driver.engine.set_paused(false);
        if matches!(self.state, State::Paused) {
            self.driver.store.resume();
            self.connect_now();
        }
    }
}
