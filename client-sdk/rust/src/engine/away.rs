//! Reports to the edge whether the user is away from the application. Only a session that is in use
//! suppresses push notifications.

use std::time::Duration;

use folkmoot_wire::proto::SetAway;
use folkmoot_wire::proto::client_frame::Request;

use super::{Engine, Open};

/// Delay before the engine retries a failed report.
const RETRY_AFTER: Duration = Duration::from_secs(5);

#[derive(Debug, Default)]
pub(super) struct AwayReport {
    /// The last `away` value sent in this session. `None` if that report failed.
    sent: Option<bool>,
    pub(super) retry_at: Option<Duration>,
}

impl AwayReport {
    pub(super) fn sent(is_away: bool) -> Self {
        Self {
            sent: Some(is_away),
            retry_at: None,
        }
    }

    pub(super) fn failed(now: Duration) -> Self {
        Self {
            sent: None,
            retry_at: Some(now + RETRY_AFTER),
        }
    }
}

impl Engine {
    pub(super) fn is_away(&self) -> bool {
        self.is_paused || !self.options.is_in_front
    }

    /// Sets whether the client is paused. A paused client counts as away, even while it still sends
    /// its last messages.
    pub(crate) fn set_paused(&mut self, is_paused: bool) {
        self.is_paused = is_paused;
    }

    /// Tells the edge whether the user is away, if that has changed or a retry is due.
    pub(super) fn pump_away(&mut self, now: Duration) {
        let away = self.is_away();
        let is_due = self.away.retry_at.is_none_or(|at| at <= now);
        if is_due && self.away.sent != Some(away) && !self.shared.rooms.is_visitor() {
            if away {
                // Send the read marks first, or the user would be notified of messages that they
                // have seen.
                self.send_marks(now);
            }
            self.away = AwayReport::sent(away);
            self.request(Request::SetAway(SetAway { away }), Open::Away, now);
        }
    }
}
