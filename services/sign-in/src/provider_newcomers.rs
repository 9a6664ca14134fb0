//! The first sign-in of a person at a provider. Their account gets no more rights than their
//! invitation link gives, and deleting an account does not let them escape its kind, its expiry or
//! its bans.

use folkmoot_actions::access::{Credential, is_lost, judge, return_after_loss};
use folkmoot_actions::kinds;
use folkmoot_actions::provider_people::holder;
use folkmoot_ports::UserCreation;
use folkmoot_wire::proto::change_sign_in::Change;
use folkmoot_wire::proto::{CredentialsValue, PersonValue, ProviderIdentity, SetKind, command};
use folkmoot_wire::{Code, Fault, GroupId, UserId, providers};

use crate::invitations::Invitation;
use crate::oidc::OidcError;
use crate::refusal::Refusal;
use crate::state::{Account, SignIn, Source};

/// The group that a new account has joined through its invitation link.
#[derive(Debug, Clone, Copy)]
pub struct Joined {
    pub group: GroupId,
    /// Whether the person still waits for an admin of the group to approve the join.
    pub asked: bool,
}

/// Whether this person is kept out until an owner chooses the person's user kind.
pub(crate) fn waits_for_owner(person: &PersonValue, now_ms: u64) -> bool {
    let has_access = |at_ms| judge(Credential::Standing, person, at_ms).is_ok();
    // No account has expired at the time 0, so only a disabled person lacks access then.
    person.kind == kinds::APPLICANT && has_access(0) && !has_access(now_ms)
}

impl SignIn {
    /// Finds or creates the account of an identity. Returns the user, the account, and the group
    /// that a new account has joined through `link`. A new account is returned as it was before it
    /// got its credentials. With `needs_invitation`, it is created only with a link.
    pub(crate) async fn find_or_admit(
        &self,
        identity: &ProviderIdentity,
        link: Option<&str>,
        mut needs_invitation: bool,
    ) -> Result<(UserId, Account, Option<Joined>), Refusal> {
        let (realm, sub) = (identity.realm.as_str(), identity.sub.as_str());
        let entry = holder(&*self.cluster_port, realm, sub).await?;
        if let Some(user) = entry.user {
            let account = self.account(user, Source::Home).await?;
            if account.exists() {
                return Ok((user, account, None));
            }
            return_after_loss(&*self.cluster_port, user, account.person).await?;
            // This person had an account until its home was lost.
            needs_invitation &= !is_lost(self.cluster_port.placement().state(), user);
        }
        let invitation = match link {
            Some(link) => self.link_for_account(link, entry.user.is_some()).await?,
            None => None,
        };
        // Somebody who needs no invitation uses the link only if it restricts the account: by a
        // kind, an expiry or an approval.
        let invitation = invitation.filter(|link| {
            needs_invitation || !link.kind.is_empty() || link.until_ms > 0 || link.approval
        });
        if needs_invitation && invitation.is_none() {
            let why = "you have no account here: ask for an invitation, open it, and sign in from \
                       its page. If you have an account with a password, sign in with that, and \
                       attach the provider in the settings";
            return Err(OidcError::NotAllowed(why.to_owned()).into());
        }
        let user = self.new_user(realm, &entry.subject).await?;
        let mut account = self.account(user, Source::Home).await?;
        if account.exists() {
            return Ok((user, account, None));
        }
        // The erasure has deleted the credentials, and not yet the entry in the directory.
        if account.person.erased_ms > 0 {
            return Err(Code::UserDisabled.into());
        }
        let waits = waits_for_owner(&account.person, u64::MAX);
        let mut joined = None;
        // A link for guests works even for a person who waits for an owner, because anybody who has
        // it could also use it with a password.
        if let Some(invitation) = invitation.filter(|link| !waits || link.kind == kinds::GUEST) {
            let asked = self.follow(&invitation, user, &identity.name).await?;
            let group = invitation.group;
            joined = Some(Joined { group, asked });
            account.person = self.account(user, Source::Home).await?.person;
        }
        self.create_for_identity(user, realm, sub).await?;
        Ok((user, account, joined))
    }

    /// Creates the account of `user` for the person whom a provider calls `sub`.
    pub(crate) async fn create_for_identity(
        &self,
        user: UserId,
        realm: &str,
        sub: &str,
    ) -> Result<(), Fault> {
        let create = Change::Create(CredentialsValue {
            issuer: realm.to_owned(),
            sub: sub.to_owned(),
            ..CredentialsValue::default()
        });
        self.change(user, create).await
    }

    /// Returns the invitation of a link, or `None` if the link does not create accounts. A link
    /// that has ended is refused, because it may have been for guests. `has_tried` also accepts a
    /// used-up link, whose last use an earlier attempt may have taken.
    async fn link_for_account(
        &self,
        link: &str,
        has_tried: bool,
    ) -> Result<Option<Invitation>, Refusal> {
        let read = match has_tried {
            true => self.invitation(link).await,
            false => self.check_invitation(link).await,
        };
        match read {
            Err(Refusal::LinkForAccounts) => Ok(None),
            read => read.map(Some),
        }
    }

    /// Finds or creates the user of an entry in the directory. An erasure keeps too little to tell who
    /// its person was, so an owner must admit any user who may be that person.
    async fn new_user(&self, realm: &str, subject: &str) -> Result<UserId, Fault> {
        let (port, directory) = (&*self.cluster_port, providers::directory_realm(realm));
        // A token from the time 0 is older than any erasure.
        let creation = UserCreation {
            token_ms: Some(0),
            region: None,
        };
        match port.resolve_user_with(&directory, subject, creation).await {
            Err(fault) if fault.code == Code::TokenExpired => {}
            resolved => return self.when_ready(resolved?).await,
        }
        // The real directory entry is made last, so that after an interruption it does not lead to
        // a user without a kind. Until then, the user is kept in a realm whose prefix no other
        // realm has.
        let returning = format!("\0returning {realm}");
        let user = self.resolve(&returning, subject).await?;
        // A second erasure may not have deleted this entry yet, and a new directory entry for the
        // user would outlast that erasure.
        if self.account(user, Source::Home).await?.person.erased_ms > 0 {
            return Err(Code::UserDisabled.into());
        }
        // An expiry time of now keeps the person out, even in a cluster without kinds.
        let op = command::Op::SetKind(SetKind {
            hlc: port.stamp()?.as_u64(),
            kind: Some(kinds::APPLICANT.to_owned()),
            until_ms: Some(port.wall_ms()),
        });
        port.propose(user.self_group(), op).await?;
        tracing::info!(%user, "a person returns after an erasure, and waits for `folkmoot user kind`");
        port.link_user(&directory, subject, user).await
    }
}

#[cfg(test)]
mod tests;
