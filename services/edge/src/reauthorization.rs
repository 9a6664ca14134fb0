//! Checks whether users have access to groups, and in particular whether suspended sessions
//! still have it.
//!
//! The fan-out suspends a session when the edge has missed entries, because one of them may have
//! ended the membership of the user. A user's *self group* is the private group for their own data,
//! and its region is their *home*.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_actions::access::{
    Credential, End, SessionClaim, awaits_admission, judge, sessions_of, with_mark,
};
use folkmoot_actions::consent::{Consent, consent_of, contact_in, is_friend};
use folkmoot_actions::watching::{group_of, watching};
use folkmoot_actions::{kinds, team};
use folkmoot_ports::{member_at_home, member_of};
use folkmoot_wire::proto::{
    GroupValue, Head, MemberAuthority, MemberValue, PersonValue, Rights, SessionsValue,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use futures_util::stream::{self, StreamExt};
use tokio::time::{Instant, sleep, timeout, timeout_at};

use crate::auth::{Identity, check_creator};
use crate::fanout::GroupInfo;
use crate::outbound::recipient::Recipient;
use crate::state::Core;

/// Maximum number of groups, and of members of each, that are checked concurrently.
const AT_ONCE: usize = 16;
/// Maximum number of users whose home's lease has expired that are checked concurrently. Each check
/// can take [`ACCESS_WAIT`].
const USERS_AT_ONCE: usize = 256;
/// Longest time that a client waits because the home of its user does not answer.
const ACCESS_WAIT: Duration = Duration::from_secs(1);
/// Pause before the sessions of an account are read again after a failure.
const SESSIONS_PAUSE: Duration = Duration::from_secs(2);

/// The state of a user that a new session needs before it handles its first request.
#[derive(Debug, Clone, Default)]
pub(crate) struct Access {
    /// When the application last ended the user's sessions; see [`Recipient::signed_out_ms`].
    pub(crate) signed_out_ms: u64,
    pub(crate) hides_receipts: bool,
    /// When the user's access expires; see [`Recipient::until_ms`].
    pub(crate) until_ms: u64,
    /// The user's rights, as `Welcome` sends them.
    pub(crate) rights: Option<Rights>,
    pub(crate) is_applicant: bool,
}

/// The row of a user, as far as this node knows it.
pub(crate) struct KnownPerson {
    pub(crate) person: PersonValue,
    /// Whether any replica has answered. If not, `person` is based on defaults.
    has_answer: bool,
}

impl Core {
    /// Checks that the token of this identity is still valid.
    ///
    /// # Errors
    /// `user_disabled` or `token_expired`, or as [`Core::known_person`].
    pub(crate) async fn check_identity(
        &self,
        user: UserId,
        identity: &Identity,
    ) -> Result<Access, Fault> {
        check_creator(&*self.cluster_port, &identity.creator)?;
        if let Some(visitor) = &identity.visitor {
            visitor.check(&*self.cluster_port)?;
            return Ok(Access::default());
        }
        if let Some(claim) = identity.session {
            return self.check_session(user, claim).await;
        }
        let known = self.known_person(user).await?;
        // A token that does not say when it was issued counts as older than any sign-out.
        let issued_ms = identity.issued_ms.unwrap_or(0);
        let now_ms = self.cluster_port.wall_ms();
        match judge(
            Credential::ApplicationToken { issued_ms },
            &known.person,
            now_ms,
        ) {
            Ok(()) => Ok(self.access(&known)),
            Err(End::Outlived) => {
                let detail = "the application has ended the sessions of this user: \
                              a token needs a later `iat`";
                Err(Fault::new(Code::TokenExpired, detail))
            }
            Err(end) => Err(end.into()),
        }
    }

    /// As [`Core::check_identity`], for the session of an account.
    pub(crate) async fn check_session(
        &self,
        user: UserId,
        claim: SessionClaim,
    ) -> Result<Access, Fault> {
        let sessions = timeout(ACCESS_WAIT, self.account_sessions(user));
        let (known, sessions) = tokio::join!(biased; self.known_person(user), sessions);
        let known = known?;
        let placement = self.cluster_port.placement();
        let credential = match &sessions {
            Ok(Ok(sessions)) => Credential::Session {
                user,
                claim,
                sessions,
                state: placement.state(),
            },
            _ => Credential::Standing,
        };
        judge(credential, &known.person, self.cluster_port.wall_ms())?;
        Ok(self.access(&known))
    }

    fn access(&self, KnownPerson { person, has_answer }: &KnownPerson) -> Access {
        let placement = self.cluster_port.placement();
        let has_rights = *has_answer && kinds::are_in_use(placement.state());
        Access {
            signed_out_ms: person.signed_out_ms,
            hides_receipts: person.hides_receipts,
            until_ms: person.until_ms,
            rights: has_rights.then(|| kinds::rights(placement.state(), person)),
            is_applicant: person.kind == kinds::APPLICANT,
        }
    }

    /// Checks again that the account session has not ended, and retries until the read succeeds.
    /// Call it once this node follows the user's self group: the session may have ended before
    /// that, or its home may have been unreachable.
    pub(crate) async fn check_session_again(&self, recipient: &Recipient) {
        while recipient.account_session.is_some() {
            match self.account_sessions(recipient.user).await {
                Ok(row) => return recipient.check_sessions(&row),
                Err(_) => sleep(SESSIONS_PAUSE).await,
            }
        }
    }

    async fn account_sessions(&self, user: UserId) -> Result<SessionsValue, Fault> {
        let row = self.cluster_port.row(user.self_group(), RowKey::Sessions);
        Ok(sessions_of(row.await?))
    }

    /// Reads the row of a user. If the home is unreachable, it returns defaults, so that the user
    /// can connect; the session ends if this node later learns that the user has no access.
    ///
    /// # Errors
    /// `unavailable` once the lease of that home has expired too. The user may have been disabled
    /// long ago.
    pub(crate) async fn known_person(&self, user: UserId) -> Result<KnownPerson, Fault> {
        let read = timeout(ACCESS_WAIT, kinds::person(&*self.cluster_port, user)).await;
        let read = read.ok().and_then(Result::ok);
        let placement = self.cluster_port.placement();
        // If the user's home was given up, only their row can say that they were enabled again.
        let needs_row = awaits_admission(placement.state(), user, &PersonValue::default());
        if read.is_none() && (needs_row || !self.cluster_port.has_lease(&user.self_group())) {
            let detail = "the home region of this user has not answered for too long: \
                          this node no longer knows whether the user has access";
            return Err(Fault::new(Code::Unavailable, detail));
        }
        Ok(KnownPerson {
            has_answer: read.is_some(),
            person: with_mark(placement.state(), user, read.unwrap_or_default()),
        })
    }

    /// Ends the sessions of those `users` who would be refused if they connected now, because their
    /// access cannot be confirmed.
    pub(crate) async fn end_unconfirmed(&self, users: Vec<UserId>) {
        let check = |user: UserId| async move {
            if let Err(fault) = self.known_person(user).await {
                self.fanout.end_sessions(user, fault.code);
            }
        };
        let mut all = stream::iter(users)
            .map(check)
            .buffer_unordered(USERS_AT_ONCE);
        while all.next().await.is_some() {}
    }

    /// Ends the sessions of users whose disabling is queued in the meta state, because their home
    /// cannot announce it yet.
    pub(crate) fn end_disabled(&self) {
        let placement = self.cluster_port.placement();
        for user in &placement.state().disabling {
            if let Ok(user) = UserId::from_slice(user) {
                self.fanout.end_sessions(user, Code::UserDisabled);
            }
        }
    }

    /// The member row of a user.
    ///
    /// # Errors
    /// If the user is not a member. The error does not reveal whether the group exists.
    pub(crate) async fn member(&self, group: GroupId, user: UserId) -> Result<MemberValue, Fault> {
        let member = folkmoot_ports::member(&*self.cluster_port, group, user).await?;
        // The home may have let the user in a moment before the row arrives here.
        if member
            .authority
            .is_some_and(|authority| authority.waits_for_keys())
        {
            return member_at_home(&*self.cluster_port, group, user).await;
        }
        Ok(member)
    }

    /// The role and status of a member. Fails like [`Core::member`].
    pub(crate) async fn authority(
        &self,
        group: GroupId,
        user: UserId,
    ) -> Result<MemberAuthority, Fault> {
        let member = self.member(group, user).await?;
        Ok(member.authority.unwrap_or_default())
    }

    /// Whether `user` shows their presence in a group. A member does, unless others have added them
    /// and they have not sent anything yet. In a self group, the owner's friends do. `colleague` is
    /// the asking user, if they may use the team's directory. The asker also sees the presence of a
    /// colleague whom they could find there and write to.
    ///
    /// Returns `None` if `user` is not a member or, in a self group, is not shown. Reads the
    /// nearest replica, because a question about many members would otherwise cause as many
    /// requests to the home.
    pub(crate) async fn shows_presence(
        &self,
        group: GroupId,
        user: UserId,
        colleague: Option<UserId>,
    ) -> Result<Option<bool>, Fault> {
        if group.self_user().is_some() {
            let shows = contact_in(&*self.cluster_port, group, user)
                .await?
                .as_ref()
                .is_some_and(is_friend)
                || self.shows_to_colleague(user, colleague).await;
            return Ok(shows.then_some(true));
        }
        let row = self.cluster_port.row(group, RowKey::Member(user)).await?;
        let Ok(member) = member_of(row) else {
            return Ok(None);
        };
        let takes_part = !member.authority.unwrap_or_default().only_added;
        Ok(Some(
            takes_part || self.shows_to_colleague(user, colleague).await,
        ))
    }

    /// Whether `user` is a colleague whom `colleague` could find and write to. If the reads fail,
    /// the user stays hidden.
    async fn shows_to_colleague(&self, user: UserId, colleague: Option<UserId>) -> bool {
        let Some(colleague) = colleague else {
            return false;
        };
        let person = kinds::person(&*self.cluster_port, user);
        let reads = async {
            tokio::join!(biased; person, consent_of(&*self.cluster_port, user, colleague))
        };
        let Ok((Ok(person), Ok(consent))) = timeout(ACCESS_WAIT, reads).await else {
            return false;
        };
        let is_colleague = team::is_colleague(self.cluster_port.placement().state(), &person);
        is_colleague && !person.unlisted && consent != Consent::Refused
    }

    /// Checks the access of all suspended sessions. If a check fails, the session stays
    /// suspended until the next one.
    pub(crate) async fn check_suspended(&self) {
        self.check_replaced_own().await;
        let check = |(group, recipients)| self.check_group(group, recipients);
        let all = self.fanout.begin_checks().into_iter().map(check);
        let mut all = stream::iter(all).buffer_unordered(AT_ONCE);
        while all.next().await.is_some() {}
    }

    /// Closes the sessions that may have missed a change of their user's self group when the node
    /// replaced its replica of that group. Their clients connect again and read everything.
    async fn check_replaced_own(&self) {
        let deadline = Instant::now() + ACCESS_WAIT;
        let check = |(recipient, version): (Arc<Recipient>, u64)| async move {
            let head = timeout_at(
                deadline,
                self.cluster_port.head(recipient.user.self_group()),
            )
            .await;
            if !matches!(head, Ok(Ok(Some(head))) if head.version == version) {
                recipient.outbound.fail(Code::Unavailable);
            }
            // A replica that has restarted has also forgotten who is online.
            self.presence.report_again(recipient.user);
        };
        let all = self.fanout.take_replaced_own().into_iter().map(check);
        let mut all = stream::iter(all).buffer_unordered(AT_ONCE);
        while all.next().await.is_some() {}
    }

    async fn check_group(&self, group: GroupId, recipients: Vec<Arc<Recipient>>) {
        // Read the head first, so that the member rows are at least as new.
        let Ok(Some(head)) = self.cluster_port.head(group).await else {
            return self.fanout.check_later(group);
        };
        let row = self.cluster_port.row(group, RowKey::Group).await;
        let Ok(Some(value)) = row.map(group_of) else {
            return self.fanout.check_later(group);
        };
        let check = |recipient: Arc<Recipient>| self.check(group, recipient, &head, &value);
        let checks = recipients.into_iter().map(check);
        let mut checks = stream::iter(checks).buffer_unordered(AT_ONCE);
        let mut all_done = true;
        while let Some(done) = checks.next().await {
            all_done &= done;
        }
        if !all_done {
            self.fanout.check_later(group);
        }
    }

    /// Checks the access of one suspended session, and resumes or revokes it. Returns false if the
    /// check has to be repeated.
    async fn check(
        &self,
        group: GroupId,
        recipient: Arc<Recipient>,
        head: &Head,
        value: &GroupValue,
    ) -> bool {
        if self.fanout.watched_from(&recipient, &group).is_some() {
            return self.check_watcher(group, &recipient, head).await;
        }
        match self.authority(group, recipient.user).await {
            Ok(authority) => {
                if authority.seq > head.seq {
                    // The entry that made the user a member has yet to arrive here.
                    return false;
                }
                let info = GroupInfo::of_member(head.clone(), &authority, value.clone());
                self.fanout.resume(&recipient, group, &info);
                true
            }
            Err(fault) if matches!(fault.code, Code::NotFound | Code::Banned) => {
                self.fanout.revoke(&recipient, group, fault.code);
                true
            }
            Err(_) => false,
        }
    }

    /// Like [`Core::check`], for a watcher, who reads without being a member. The start of the
    /// watcher's visible history does not change.
    async fn check_watcher(&self, group: GroupId, recipient: &Recipient, head: &Head) -> bool {
        match watching(&*self.cluster_port, group, recipient.known_user()).await {
            Ok(found) => {
                let info = GroupInfo::of_watcher(head.clone(), 1, &found);
                self.fanout.resume(recipient, group, &info);
                true
            }
            Err(fault) if matches!(fault.code, Code::NotFound | Code::Banned | Code::Forbidden) => {
                self.fanout.revoke(recipient, group, fault.code);
                true
            }
            Err(_) => false,
        }
    }
}
