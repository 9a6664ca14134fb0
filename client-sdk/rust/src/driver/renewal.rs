//! An edge ends a session when its token expires. The client gets the next token and a second
//! connection before that, and changes sessions without reporting an outage.

use std::sync::Arc;
use std::time::Duration;

use rand::RngExt;
use tokio::time::sleep;
use tracing::debug;

use super::dial::Dialed;
use super::{Dialing, Run, State, Step};
use crate::error::{ClientError, Result};
use crate::token::expires_at_ms;

/// Maximum time before a token's expiry at which the first attempt to renew the token starts.
const LEAD: Duration = Duration::from_mins(1);
/// Minimum delay before an attempt to renew the token. Edges still accept a token for some time
/// after it expires.
const PAUSE: Duration = Duration::from_secs(5);

#[derive(Default)]
pub(super) struct Renewal {
    /// The token of the session.
    pub(super) token: String,
    /// The scheduled attempt to renew the token.
    pub(super) dialing: Option<Dialing>,
}

impl Run {
    /// Schedules the next attempt to renew the token. Call this during a session.
    pub(super) fn plan_renewal(&mut self) {
        let provider = Arc::clone(&self.driver.token);
        let Some(end_ms) = expires_at_ms(&self.renewal.token).filter(|_| provider.renews()) else {
            return;
        };
        let left = Duration::from_millis(end_ms.saturating_sub(self.driver.engine.cluster_ms()));
        // Add jitter, so that clients that got their tokens together do not all renew at once.
        let lead = (left / 2).min(LEAD);
        let lead = self.driver.engine.rng().random_range(lead / 2..=lead);
        let (dialers, edges) = (Arc::clone(&self.driver.dialers), [self.edge().to_owned()]);
        self.renewal.dialing = Some(Box::pin(async move {
            sleep(left.saturating_sub(lead).max(PAUSE)).await;
            let token = provider.token().await.map_err(ClientError::Token)?;
            // Keep the current session unless the new token expires later. The provider may have
            // returned a cached token or an error page.
            if expires_at_ms(&token).is_none_or(|ms| ms <= end_ms) {
                return Err(ClientError::Token("it gave no later token".into()));
            }
            Ok((dialers.dial(&edges).await?, token))
        }));
    }

    /// Handles the result of an attempt to renew the token: switches to the new session, or
    /// schedules a retry.
    pub(super) fn renewed(&mut self, found: Result<(Dialed, String)>) -> Step {
        self.renewal.dialing = None;
        match found {
            Ok((dialed, token)) => {
                if let State::Connected(connection) = &self.state {
                    connection.close(0, "goodbye");
                }
                let now = self.now();
                self.driver.engine.disconnected(now);
                self.nearest.disconnected();
                self.begin_session(dialed, token);
            }
            Err(reason) if self.final_refusal(&reason).is_some() => return Step::Lost(reason),
            Err(reason) => {
                debug!(%reason, "the session keeps its token for now");
                self.plan_renewal();
            }
        }
        Step::Go
    }
}
