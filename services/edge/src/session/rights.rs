//! Checks the rights that come with the kind (the account type) of a session's user. Each check
//! reads the user's row, and the request fails if that read fails.

use folkmoot_actions::kinds::{self, UserRight};
use folkmoot_actions::{Entrance, entrance, invite_holds, invites_of, team};
use folkmoot_chat::invitation;
use folkmoot_wire::proto::{GroupValue, Invite, PersonValue};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId};

use super::Session;

/// The error for a user who does not exist, or whom the session's user may not reach.
pub(crate) fn no_such_user() -> Fault {
    Fault::new(Code::NotFound, "there is no such user")
}

fn refusal(right: UserRight) -> Fault {
    let what = match right {
        UserRight::Create => "create groups",
        UserRight::Join => "join groups without an invitation of your own",
        UserRight::Invite => "invite or add other users",
        UserRight::Rename => "change your name",
        UserRight::Directory => "see the directory",
    };
    Fault::new(Code::Forbidden, format!("your account cannot {what}"))
}

impl Session {
    /// Reads the user's row for a check of rights. Returns the default row if user kinds are not in
    /// use.
    pub(crate) async fn own_person(&self) -> Result<PersonValue, Fault> {
        let cluster_port = self.port();
        match kinds::are_in_use(cluster_port.placement().state()) {
            true => kinds::person(cluster_port, self.user).await,
            false => Ok(PersonValue::default()),
        }
    }

    /// Whether the user's kind has this right.
    pub(crate) async fn may(&self, right: UserRight) -> Result<bool, Fault> {
        let person = self.own_person().await?;
        let placement = self.port().placement();
        Ok(kinds::may(placement.state(), &person, right))
    }

    /// Checks that the user's kind has this right.
    ///
    /// # Errors
    /// `forbidden` without the right.
    pub(crate) async fn require(&self, right: UserRight) -> Result<(), Fault> {
        self.may(right).await?.ok_or_else(|| refusal(right))
    }

    /// Whether the user can find, write to, add and befriend another one.
    pub(crate) async fn reaches(&self, other: UserId) -> Result<bool, Fault> {
        let (cluster_port, own) = (self.port(), self.own_person().await?);
        let placement = cluster_port.placement();
        let state = placement.state();
        if other == self.user || kinds::reaches(state, &own, None) {
            return Ok(true);
        }
        let other = kinds::person(cluster_port, other).await?;
        Ok(kinds::reaches(
            state,
            &own,
            Some(kinds::kind_of(state, &other)),
        ))
    }

    /// Checks that the user may reach `other`.
    ///
    /// # Errors
    /// If `other` is out of reach, the error that a missing user causes.
    pub(crate) async fn require_reach(&self, other: UserId) -> Result<(), Fault> {
        self.reaches(other).await?.ok_or_else(no_such_user)
    }

    /// Refuses a user of an unknown region. The outbox could never deliver a change to that user's
    /// self group, and would keep it for ever.
    pub(crate) fn require_known_region(&self, user: UserId) -> Result<(), Fault> {
        let placement = self.port().placement();
        let is_known = placement.region_name(user.region()).is_some();
        is_known.ok_or_else(no_such_user)
    }

    /// Whether the groups that the user creates belong to a team.
    pub(crate) fn is_in_team(&self) -> bool {
        team::of(self.port().placement().state()).is_some()
    }

    /// Returns the nick with which the user enters a group: `wanted`, or the user's name if they
    /// have no right to choose a nick. Clients must give a nick, so a refusal would keep such users
    /// out.
    pub(crate) async fn allowed_nick(&self, wanted: String) -> Result<String, Fault> {
        Ok(match self.may(UserRight::Rename).await? {
            true => wanted,
            false => self.recipient.name.lock().clone(),
        })
    }

    /// Finds how a group would admit the user, and checks that they may enter. Without the right to
    /// join, an invitation must be meant for them: it names them, or it is a link for their kind.
    pub(crate) async fn entrance(&self, group: GroupId, secret: &[u8]) -> Result<Entrance, Fault> {
        Ok(self.entrance_with_link(group, secret).await?.0)
    }

    /// Like [`Session::entrance`]. An applicant may also use each link with which a stranger could
    /// create an account; this then returns that link too.
    pub(crate) async fn entrance_with_link(
        &self,
        group: GroupId,
        secret: &[u8],
    ) -> Result<(Entrance, Option<Invite>), Fault> {
        let found = entrance(self.port(), group, self.user, secret).await?;
        self.require_support(group)?;
        if found.member {
            return Ok((found, None));
        }
        let link = self.account_link(group, &found.group, secret).await?;
        if link.is_some() || found.asked || self.may(UserRight::Join).await? {
            return Ok((found, link));
        }
        let (cluster_port, person) = (self.port(), self.own_person().await?);
        let invites = invites_of(cluster_port.row_at_home(group, RowKey::Invites).await?);
        let placement = cluster_port.placement();
        let own_kind = kinds::kind_of(placement.state(), &person);
        let invite = invitation(&invites, secret, &self.user, cluster_port.wall_ms());
        match invite.filter(|invite| secret.is_empty() || invite.account_kind == own_kind) {
            Some(invite) if invite_holds(cluster_port, group, &found.group, invite).await? => {
                Ok((found, None))
            }
            _ => Err(refusal(UserRight::Join)),
        }
    }

    /// Returns the link with this secret, if the user is an applicant and the link can create an
    /// account now. `value` is the group's own row.
    async fn account_link(
        &self,
        group: GroupId,
        value: &GroupValue,
        secret: &[u8],
    ) -> Result<Option<Invite>, Fault> {
        if secret.is_empty() || self.own_person().await?.kind != kinds::APPLICANT {
            return Ok(None);
        }
        let cluster_port = self.port();
        let invites = invites_of(cluster_port.row_at_home(group, RowKey::Invites).await?);
        let (placement, now_ms) = (cluster_port.placement(), cluster_port.wall_ms());
        let Some(link) = invitation(&invites, secret, &self.user, now_ms) else {
            return Ok(None);
        };
        let (state, may_invite) = (placement.state(), self.core.options.may_invite_accounts);
        let creates_account = link.accounts
            && !(1..=now_ms).contains(&link.account_until_ms)
            && UserId::from_slice(&link.by).is_ok_and(|by| may_invite(state, by))
            && invite_holds(cluster_port, group, value, link).await?;
        Ok(creates_account.then(|| link.clone()))
    }
}
