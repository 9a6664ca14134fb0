//! Whether the holder of a seat may have it, and may send from it. A *seat* is one device's place
//! in a call, and its *holder* is that device's user.

use std::time::Duration;

use folkmoot_actions::access::{Credential, SessionClaim, judge};
use folkmoot_actions::kinds;
use folkmoot_chat::may_talk;
use folkmoot_ports::calls::SeatRights;
use folkmoot_ports::member_of;
use folkmoot_wire::proto::{GroupValue, TakeSeat};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use tokio::time::{Instant, timeout};

use super::user_of;
use crate::auth::check_creator;
use crate::state::Core;

/// Timeout for each lookup that confirms the right to a seat: whether a guest's expired access was
/// extended, whether a member may still take part, and whether a user whom the local replica
/// refuses has just joined. A lookup that times out fails its check.
const CONFIRM_WAIT: Duration = Duration::from_secs(1);

/// How long a seat stays valid after the application's token has expired, so that its client can
/// present a new one.
const RENEWAL_MS: u64 = 60_000;

/// The user of a seat, with the credential of the session that took it.
#[derive(Debug, Clone)]
pub(super) struct SeatHolder {
    pub(super) user: UserId,
    session: Option<SessionClaim>,
    /// The creator claim of the token, as in [`crate::Identity::creator`].
    creator: String,
    /// When the user was last signed out of all sessions, as known at the start of this session.
    signed_out_ms: u64,
    /// When a guest's access ends if `session` is set, or else when the token expires.
    until_ms: u64,
    /// When the seat was taken, or when the group's home last confirmed that its user is a member.
    pub(super) confirmed: Instant,
}

impl SeatHolder {
    pub(super) fn of(wanted: &TakeSeat) -> Result<Self, Fault> {
        Ok(Self {
            user: user_of(&wanted.user)?,
            session: wanted.session.map(|claim| SessionClaim {
                id: claim.id,
                seen: claim.seen,
            }),
            creator: wanted.creator.clone(),
            signed_out_ms: wanted.signed_out_ms,
            until_ms: wanted.until_ms,
            confirmed: Instant::now(),
        })
    }

    /// Replaces the seat's credential with that of a newer session. Keeps `confirmed`, because a
    /// credential says nothing about the membership.
    pub(super) fn renew(&mut self, newer: Self) {
        *self = Self {
            confirmed: self.confirmed,
            ..newer
        };
    }

    /// Checks that the credential which took the seat, or last renewed it, is still valid.
    pub(super) async fn check_credential(&self, core: &Core) -> Result<(), Fault> {
        let now_ms = core.cluster_port.wall_ms();
        if let Some(claim) = self.session {
            // The guest's time is over. The seat stays only if a lookup confirms that it was
            // extended.
            if (1..=now_ms).contains(&self.until_ms) {
                let person = kinds::person(&*core.cluster_port, self.user);
                let person = timeout(CONFIRM_WAIT, person).await;
                let person = person.ok().and_then(Result::ok).ok_or(Code::UserDisabled)?;
                judge(Credential::Standing, &person, now_ms)?;
            }
            return core.check_session(self.user, claim).await.map(drop);
        }
        check_creator(&*core.cluster_port, &self.creator)?;
        // An application can lock a user out by giving them no further token.
        if now_ms >= self.until_ms.saturating_add(RENEWAL_MS) {
            return Err(Code::TokenExpired.into());
        }
        // The token was accepted after the sign-out at `signed_out_ms`, so only a later sign-out of
        // all sessions revokes it.
        let token = Credential::ApplicationToken {
            issued_ms: self.signed_out_ms,
        };
        let known = core.known_person(self.user).await?;
        Ok(judge(token, &known.person, now_ms)?)
    }

    /// Checks that the home of the group still lets the member take part. Fails with `unavailable`
    /// if the home does not answer in time.
    pub(super) async fn check_at_home(
        &self,
        core: &Core,
        id: GroupId,
        group: &GroupValue,
    ) -> Result<(), Fault> {
        let row = (core.cluster_port).confirmed_row(id, RowKey::Member(self.user));
        let row = timeout(CONFIRM_WAIT, row).await.ok().and_then(Result::ok);
        let member = member_of(row.ok_or(Code::Unavailable)?)?;
        let authority = member.authority.unwrap_or_default();
        may_talk(group, &authority, core.cluster_port.wall_ms()).map(drop)
    }

    /// The rights of the member in a call of this group, and their nick there.
    pub(super) async fn rights(
        &self,
        core: &Core,
        id: GroupId,
        group: &GroupValue,
    ) -> Result<(SeatRights, String), Fault> {
        let (cluster_port, key) = (&core.cluster_port, RowKey::Member(self.user));
        let member = match member_of(cluster_port.row(id, key).await?) {
            Ok(member) => member,
            // The local replica may lack a recent join, so ask the home. If the home does not
            // answer, the replica's refusal stands.
            Err(refusal) => match timeout(CONFIRM_WAIT, cluster_port.row_at_home(id, key)).await {
                Ok(Ok(row)) => member_of(row)?,
                _ => return Err(refusal.into()),
            },
        };
        let authority = member.authority.unwrap_or_default();
        let rights = SeatRights {
            may_send: may_talk(group, &authority, core.cluster_port.wall_ms())?,
            role: authority.role,
        };
        Ok((rights, member.self_.unwrap_or_default().nick))
    }
}
