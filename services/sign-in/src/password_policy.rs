//! Decides who may sign in with a password or a passkey, without an identity provider.

use folkmoot_actions::access::{admits_password, is_live};
use folkmoot_replication::meta::role_record;
use folkmoot_wire::proto::{AccountSession, CredentialsValue, MetaState};
use folkmoot_wire::{Code, Fault, UserId, providers};

use crate::accounts::Proof;
use crate::provider_identities::{identity_at, is_named_owner, needs_provider};
use crate::provider_recheck::checked_ms;
use crate::refusal::Refusal;
use crate::state::{SignIn, Source};

/// Maximum age of a provider's last confirmation of a person who opens the console with a password
/// or a passkey, in milliseconds.
const PROVIDER_CHECK_AGE_MAX_MS: u64 = 12 * 3_600_000;

/// Whether this passkey is enough to sign in, without a provider. The account must have a password
/// that no provider has replaced. A passkey that was added while passwords were disabled does not
/// count: it may come from a provider's session, and so proves no knowledge of the password.
pub(crate) fn is_passkey_sufficient(
    state: &MetaState,
    user: UserId,
    credentials: &CredentialsValue,
    passkey_id: &[u8],
) -> bool {
    let had_password = |at_ms: u64| {
        providers::passwords_closed_ms(state).is_none_or(|closed_ms| at_ms < closed_ms)
            || providers::admits_password(state, user, at_ms)
    };
    let mut all = credentials.passkeys.iter();
    !credentials.password.is_empty()
        && !needs_provider(state, user, credentials)
        && all.any(|held| held.id[..] == *passkey_id && had_password(held.created_ms))
}

impl SignIn {
    /// Refuses to create an account with a password while passwords are restricted to owners and
    /// guests.
    pub(crate) fn check_passwords_are_open(&self) -> Result<(), Refusal> {
        let is_open = providers::passwords_are_open(self.cluster_port.placement().state());
        is_open.ok_or(Refusal::PasswordsClosed)
    }

    /// Refuses a user who may not sign in with a password or a passkey now.
    pub(crate) async fn check_may_use_password(&self, user: UserId) -> Result<(), Refusal> {
        let account = self.newest_account(user).await?;
        let placement = self.cluster_port.placement();
        if !admits_password(placement.state(), (user, &account.person), u64::MAX) {
            return Err(Refusal::PasswordsClosed);
        }
        let detail = "your account has a provider, which replaces its password: sign in there. \
                      If you cannot, ask an owner";
        match needs_provider(placement.state(), user, &account.credentials) {
            true => Err(Refusal::OtherWay(detail)),
            false => Ok(()),
        }
    }

    /// Checks that a link for setting a password may be created for `user`. Refuses if passwords
    /// are disabled for this user. Also refuses if the account has both a sign-in name and an
    /// identity that is not paused at a configured provider, unless the user was explicitly made an
    /// owner. A removed provider does not count, so that its users can get a password again.
    pub(crate) async fn check_may_get_password(&self, user: UserId) -> Result<(), Refusal> {
        let account = self.newest_account(user).await?;
        let placement = self.cluster_port.placement();
        let state = placement.state();
        if !admits_password(state, (user, &account.person), u64::MAX) {
            return Err(Refusal::PasswordsClosed);
        }
        let mut all = state.providers.iter();
        let is_attached = all.any(|held| identity_at(&account.credentials, held).is_some());
        let detail = "this person signs in at a provider: to give them a password, an owner \
                      first runs `folkmoot provider detach`";
        match is_attached && !account.credentials.name.is_empty() && !is_named_owner(state, user) {
            true => Err(Refusal::OtherWay(detail)),
            false => Ok(()),
        }
    }

    /// Refuses everybody but owners while passwords are disabled. Guests are refused too, because
    /// their exception never applies to the console.
    pub(crate) fn check_admits_password(&self, user: UserId) -> Result<(), Refusal> {
        let placement = self.cluster_port.placement();
        let admits = providers::admits_password(placement.state(), user, u64::MAX);
        admits.ok_or(Refusal::PasswordsClosed)
    }

    pub(crate) fn has_role(&self, user: UserId) -> bool {
        let placement = self.cluster_port.placement();
        role_record(placement.state(), &user.to_bytes()).is_some()
    }

    /// The name of the provider whose group gives the user their role, if the role comes from a
    /// provider.
    fn source_of_role(&self, user: UserId) -> Option<String> {
        let placement = self.cluster_port.placement();
        let record = role_record(placement.state(), &user.to_bytes())?;
        providers::source_of_role(record).map(str::to_owned)
    }

    /// Whether a provider decides about the user's access to the console, so that the passkey with
    /// this id must not open it alone.
    ///
    /// # Errors
    /// When neither the home of the user nor a replica answers.
    pub async fn depends_on_provider(
        &self,
        user: UserId,
        passkey_id: &[u8],
    ) -> Result<bool, Fault> {
        if self.source_of_role(user).is_some() || self.check_admits_password(user).is_err() {
            return Ok(true);
        }
        let credentials = self.newest_account(user).await?.credentials;
        let placement = self.cluster_port.placement();
        Ok(!is_passkey_sufficient(
            placement.state(),
            user,
            &credentials,
            passkey_id,
        ))
    }

    /// Returns the proof with which a session of the console begins. If the user's access depends
    /// on a provider, a password or a passkey counts only together with a recent session from that
    /// provider, and the console's session ends when that one does.
    ///
    /// # Errors
    /// `forbidden` without such a sign-in, or when no replica of the account answers.
    pub async fn for_console(&self, user: UserId, proof: Proof) -> Result<Proof, Fault> {
        let source = self.source_of_role(user);
        let needs_session = match &proof {
            Proof::Password(_) => {
                self.check_admits_password(user)?;
                self.check_may_use_password(user).await?;
                source.is_some()
            }
            Proof::Passkey(id) => self.depends_on_provider(user, id).await?,
            Proof::Provider { .. } | Proof::Beside(_) => false,
        };
        if !needs_session {
            return Ok(proof);
        }
        let account = self.account(user, Source::Home).await?;
        let (person, sessions) = (account.person, account.sessions.sessions);
        let (placement, now_ms) = (self.cluster_port.placement(), self.cluster_port.wall_ms());
        // Accepts only sessions of the app, which alone have no fixed end. A session of the console
        // could otherwise renew itself for ever.
        let vouches = |held: &AccountSession| {
            let is_role_provider = source.as_ref().is_none_or(|name| *name == held.provider);
            (!held.provider.is_empty() && is_role_provider && held.until_ms == 0)
                && is_live((user, &person), held, placement.state(), now_ms)
                && checked_ms(held) + PROVIDER_CHECK_AGE_MAX_MS > now_ms
        };
        let newest = sessions.into_iter().filter(vouches).max_by_key(checked_ms);
        let detail = "your access depends on a provider: first sign in there, in the app";
        let beside = newest.map(|session| Proof::Beside(Box::new(session)));
        beside.ok_or_else(|| Fault::new(Code::Forbidden, detail))
    }
}

#[cfg(test)]
mod tests;
