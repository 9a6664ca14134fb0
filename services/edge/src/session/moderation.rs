//! The operator's rules for a session: word lists, the moderation webhook, and the limits for new
//! users.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::LogRange;
use folkmoot_ports::moderation::{self, ModerationService};
use folkmoot_wire::proto::{Append, LogSlice, Outcome, command, outcome};
use folkmoot_wire::{Code, Fault, GroupId, limits};
use tokio::time::timeout;

use super::Session;

/// Timeout for reading when the user was created.
const AGE_WAIT: Duration = Duration::from_secs(1);
/// Time before a failed read of the user's age is retried. Until then, the user counts as new.
const AGE_RETRY: Duration = Duration::from_secs(10);

impl Session {
    /// Returns the moderation service, or `None` while the cluster has no moderation rules.
    pub(crate) fn moderation(&self) -> Option<&Arc<dyn ModerationService>> {
        self.core
            .options
            .moderation
            .as_ref()
            .filter(|service| service.is_on())
    }

    /// Proposes an append after moderation has reviewed it, bypassing the session's send queues.
    pub(crate) async fn propose_reviewed(
        &self,
        group: GroupId,
        op: command::Op,
    ) -> Result<Outcome, Fault> {
        let cluster_port = self.port();
        moderation::propose(cluster_port, self.moderation(), group, &self.subject, op).await
    }

    /// Like [`Session::propose_reviewed`], for a message. A message moves its sender's cursor, so
    /// this also notifies the sender's sessions.
    pub(crate) async fn post(&self, group: GroupId, message: Append) -> Result<Outcome, Fault> {
        let op = command::Op::Append(message);
        let outcome = self.propose_reviewed(group, op).await?;
        if let Some(outcome::Result::Committed(committed)) = &outcome.result
            && committed.read_count > 0
        {
            let read = Some(committed.read_count);
            self.core.own_state_changed(self.user, group, read);
        }
        Ok(outcome)
    }

    /// Whether the user was created so recently that the limits for new users apply. If there are
    /// such limits, they also apply while the user's age is unknown.
    pub(crate) async fn is_new(&self) -> bool {
        let new_ms = self.moderation().map_or(0, |service| service.new_user_ms());
        if new_ms == 0 {
            return false;
        }
        let (mut created_ms, unanswered_at) = self
            .quota
            .newcomer(|it, _| (it.created_ms, it.unanswered_at));
        if created_ms.is_none() && unanswered_at.is_none_or(|at| at.elapsed() >= AGE_RETRY) {
            created_ms = timeout(AGE_WAIT, self.created_ms())
                .await
                .ok()
                .and_then(Result::ok);
            self.quota.newcomer(|it, now| match created_ms {
                Some(_) => it.created_ms = created_ms,
                None => it.unanswered_at = Some(now),
            });
        }
        created_ms.is_none_or(|ms| self.port().wall_ms() < ms + new_ms)
    }

    /// Returns when the user was created: the time of the self group's first entry, which never
    /// expires.
    async fn created_ms(&self) -> Result<u64, Fault> {
        let range = LogRange {
            limit: 1,
            max_bytes: limits::BODY_MAX,
            ..LogRange::between(0, 2)
        };
        let page = self
            .port()
            .stored_log(self.user.self_group(), range)
            .await?;
        // The self group is created a moment after its user.
        let first = LogSlice::from(page)
            .entries
            .pop()
            .ok_or(Code::Unavailable)?;
        let header = first.decode_header().map_err(|_| Code::Internal)?;
        Ok(Hlc::from_u64(header.hlc).millis())
    }
}
