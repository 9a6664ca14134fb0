//! The accounts of people who sign in at a provider. Only the id from the provider identifies a
//! person, never an e-mail address, which people can choose at many providers. A *realm* is the
//! namespace in which such an id is unique.

use folkmoot_actions::access::{Credential, judge, with_mark};
use folkmoot_actions::provider_people::{self, holder};
use folkmoot_wire::proto::change_sign_in::Change;
use folkmoot_wire::proto::{CredentialsValue, DetachIdentity, Provider, ProviderIdentity};
use folkmoot_wire::{Code, Fault, UserId, limits, providers, text};

use crate::oidc::{OidcError, Person};
use crate::provider_identities::{identity_at, realms};
use crate::provider_newcomers::{Joined, waits_for_owner};
use crate::refusal::Refusal;
use crate::state::{SignIn, Source};

/// What an account keeps of a person at a provider.
pub(crate) fn identity_of(provider: &Provider, person: &Person) -> ProviderIdentity {
    ProviderIdentity {
        name: person.name.clone().unwrap_or_default(),
        user_name: person.user_name.clone(),
        email: person.email.clone(),
        ..bare_identity(provider, &person.subject)
    }
}

/// The identity of the person whom a provider calls `sub`, without names or an e-mail address.
fn bare_identity(provider: &Provider, sub: &str) -> ProviderIdentity {
    ProviderIdentity {
        realm: providers::realm(provider).to_owned(),
        sub: sub.to_owned(),
        provider: provider.name.clone(),
        ..ProviderIdentity::default()
    }
}

/// The error for an identity that belongs to another account.
fn taken() -> Fault {
    let detail = "this person of the provider has another account here: an owner can move the \
                  identity with `folkmoot provider attach --take`";
    Fault::new(Code::AlreadyExists, detail)
}

/// Refuses an identity that is paused because a password link was made for its account.
fn check_not_paused(held: &ProviderIdentity) -> Result<(), OidcError> {
    let why = "a password link was made for your account: sign in with your new password, and \
               attach the provider again in the settings, or ask an owner";
    match held.paused {
        true => Err(OidcError::NotAllowed(why.to_owned())),
        false => Ok(()),
    }
}

impl SignIn {
    /// Returns the realm for an issuer that an imported archive names. An export of this cluster
    /// names the realm itself.
    fn realm_of_issuer(&self, issuer: &str) -> String {
        let placement = self.cluster_port.placement();
        let state = placement.state();
        let mut all = state.providers.iter().chain(&state.former_providers);
        let is_realm = all.any(|held| providers::realm(held) == issuer);
        let provider = state.providers.iter().find(|held| held.issuer == issuer);
        let provider = provider.filter(|_| !is_realm);
        provider.map_or(issuer, providers::realm).to_owned()
    }

    /// The user whom a provider calls `sub`, if that person has an account. `issuer` may be a realm.
    ///
    /// # Errors
    /// When the directory or the home of the account is unreachable.
    pub async fn find_provider_account(
        &self,
        issuer: &str,
        sub: &str,
    ) -> Result<Option<UserId>, Fault> {
        provider_people::find(&*self.cluster_port, &self.realm_of_issuer(issuer), sub).await
    }

    /// Finds or creates the account of the person whom the provider `issuer` calls `sub`. `nick`
    /// becomes the name that others see, unless the person has chosen one. `region` is as for
    /// [`SignIn::resolve_in`].
    ///
    /// # Errors
    /// When the directory or the home of the account is unreachable.
    pub async fn provider_account(
        &self,
        issuer: &str,
        sub: &str,
        nick: &str,
        region: Option<&str>,
    ) -> Result<UserId, Fault> {
        let realm = self.realm_of_issuer(issuer);
        let subject = holder(&*self.cluster_port, &realm, sub).await?.subject;
        let directory = providers::directory_realm(&realm);
        let user = self.resolve_in(&directory, &subject, region).await?;
        let account = self.account(user, Source::Home).await?;
        if !account.exists() {
            self.create_for_identity(user, &realm, sub).await?;
        }
        let nick = text::clean_name(nick);
        let nick = text::cut(&nick, limits::NICK_MAX).trim_end();
        self.set_display_name(user, account.person, nick).await?;
        Ok(user)
    }

    /// Finds or creates the account of a person who signs in, and updates it with what the provider
    /// says about them. Also returns whether the account is new, and the group that it has joined
    /// with `link`.
    pub(crate) async fn account_for(
        &self,
        provider: &Provider,
        person: &Person,
        link: Option<&str>,
    ) -> Result<(UserId, bool, Option<Joined>), Refusal> {
        let identity = identity_of(provider, person);
        self.adopt_by_sub(provider, person).await?;
        self.check_former_accounts(provider, person).await?;
        let found = self.find_or_admit(&identity, link, person.needs_invitation(provider));
        let (user, account, joined) = found.await?;
        let now_ms = self.cluster_port.wall_ms();
        // A person who waits for an owner is refused only at the end, after their details are
        // stored, because the owner must see who waits.
        let waits = waits_for_owner(&account.person, now_ms);
        if !waits {
            let placement = self.cluster_port.placement();
            let known = with_mark(placement.state(), user, account.person.clone());
            judge(Credential::Standing, &known, now_ms).map_err(Fault::from)?;
        }
        let held = providers::identity(&account.credentials, &identity.realm);
        held.as_ref().map(check_not_paused).transpose()?;
        let (is_new, nick) = (!account.exists(), identity.name.clone());
        if held.as_ref() != Some(&identity) {
            self.change(user, Change::DescribeIdentity(identity))
                .await?;
        }
        // Takes the name from the provider only without a sign-in name: a person who has one has
        // entered their name here.
        if account.credentials.name.is_empty() {
            self.set_display_name(user, account.person, &nick).await?;
        }
        if waits {
            let why = format!(
                "an owner must admit you, as after the deletion of an account: ask one to choose \
                 the kind of {user}, such as with `folkmoot user kind {user} member`"
            );
            return Err(OidcError::NotAllowed(why).into());
        }
        Ok((user, is_new, joined))
    }

    /// Refuses a person without an account if one of their former accounts is disabled.
    async fn check_former_accounts(
        &self,
        provider: &Provider,
        person: &Person,
    ) -> Result<(), Fault> {
        let port = &*self.cluster_port;
        let entry = holder(port, providers::realm(provider), &person.subject).await?;
        if entry.user.is_some() {
            return Ok(());
        }
        let mut former = entry.former;
        if !provider.subs_realm.is_empty() {
            let by_sub = holder(port, &provider.subs_realm, &person.sub).await?;
            former.extend(by_sub.former);
        }
        for user in former {
            let held = self.account(user, Source::Home).await?.person;
            let held = with_mark(port.placement().state(), user, held);
            judge(Credential::Standing, &held, port.wall_ms())?;
        }
        Ok(())
    }

    /// After the settings have switched from `sub` to another subject claim, links the person's new
    /// identity to the account that their `sub` had.
    async fn adopt_by_sub(&self, provider: &Provider, person: &Person) -> Result<(), Refusal> {
        let (port, former) = (&*self.cluster_port, provider.subs_realm.as_str());
        let identity = identity_of(provider, person);
        if former.is_empty()
            || (provider_people::find(port, &identity.realm, &identity.sub).await?).is_some()
        {
            return Ok(());
        }
        let Some(user) = provider_people::find(port, former, &person.sub).await? else {
            return Ok(());
        };
        let credentials = self.account(user, Source::Home).await?.credentials;
        if let Some(held) = providers::identity(&credentials, former) {
            check_not_paused(&held)?;
            self.link(user, identity).await?;
        }
        Ok(())
    }

    /// Attaches an identity to an account. Fails if another account has that identity.
    pub(crate) async fn link(&self, user: UserId, identity: ProviderIdentity) -> Result<(), Fault> {
        let port = &*self.cluster_port;
        let (realm, sub) = (identity.realm.clone(), identity.sub.clone());
        // `too_large` means too many former directory entries. It is ignored, because the account's
        // own entry is found once the account has the identity.
        match provider_people::find(port, &realm, &sub).await {
            Ok(Some(other)) if other != user => return Err(taken()),
            Ok(Some(_)) => return self.change(user, Change::AttachIdentity(identity)).await,
            Err(fault) if fault.code != Code::TooLarge => return Err(fault),
            _ => {}
        }
        // The account changes before the directory, because a directory entry whose account lacks
        // the identity counts as abandoned.
        let undo = Change::DetachIdentity(DetachIdentity {
            realms: vec![realm.clone()],
            provider: identity.provider.clone(),
        });
        self.change(user, Change::AttachIdentity(identity)).await?;
        let entered = self.index_identity(user, &realm, &sub).await;
        // Undoes the change: without the directory entry, the provider would show as attached but
        // lead to another account.
        if entered.is_err() {
            self.change(user, undo).await?;
        }
        entered
    }

    /// Adds the directory entry that maps an identity to the account that has it.
    async fn index_identity(&self, user: UserId, realm: &str, sub: &str) -> Result<(), Fault> {
        let port = &*self.cluster_port;
        let entry = holder(port, realm, sub).await?;
        let directory = providers::directory_realm(realm);
        let linked = match entry.user {
            Some(linked) => linked,
            None => port.link_user(&directory, &entry.subject, user).await?,
        };
        (linked == user).ok_or_else(taken)
    }

    /// Lets the person whom a provider calls `sub` sign in to the account of `user`, in place of
    /// whoever could do so before.
    ///
    /// # Errors
    /// `already_exists` if another account has that person; when the user has no account, or the
    /// directory or a home is unreachable.
    pub async fn attach(&self, user: UserId, provider: &Provider, sub: &str) -> Result<(), Fault> {
        if !crate::oidc::is_subject(sub) {
            return Err(Fault::new(Code::Invalid, "sub: must have 1 to 255 bytes"));
        }
        let held = identity_at(
            &self.account(user, Source::Home).await?.credentials,
            provider,
        );
        self.link(user, bare_identity(provider, sub)).await?;
        // Ends the sessions, because the one that attached the previous person holds that person's
        // refresh token.
        if held.is_some_and(|held| held.sub != sub) {
            self.end_sessions_at(user, provider).await?;
        }
        if provider.subs_realm.is_empty() {
            return Ok(());
        }
        // Detaches the identity from before the change of the subject claim, whose `sub` would lead
        // another person to this account.
        let former = Change::DetachIdentity(DetachIdentity {
            realms: vec![provider.subs_realm.clone()],
            provider: provider.name.clone(),
        });
        self.change(user, former).await
    }

    /// Checks that an account's identity at a provider may be detached. The person could then get
    /// another account, so this is refused for a disabled one.
    ///
    /// # Errors
    /// `invalid` if the account is disabled, or when its home is unreachable.
    pub async fn check_may_release(&self, user: UserId, provider: &Provider) -> Result<(), Fault> {
        let account = self.account(user, Source::Home).await?;
        let person = with_mark(self.cluster_port.placement().state(), user, account.person);
        let is_kept_out =
            judge(Credential::Standing, &person, self.cluster_port.wall_ms()).is_err();
        if is_kept_out && is_attached(&account.credentials, provider) {
            let detail = format!(
                "{user} is disabled, and only that account keeps its person out at {}. To let \
                 them sign in again, first run `folkmoot user enable {user}`",
                provider.name
            );
            return Err(Fault::new(Code::Invalid, detail));
        }
        Ok(())
    }

    /// Detaches a provider from an account, and ends the sessions that depend on that provider.
    ///
    /// # Errors
    /// `target_not_found` if the provider is not attached, or when the account's home is
    /// unreachable.
    pub async fn detach(&self, user: UserId, provider: &Provider) -> Result<(), Fault> {
        let credentials = self.account(user, Source::Home).await?.credentials;
        if !is_attached(&credentials, provider) {
            let detail = format!("this person does not sign in at {}", provider.name);
            return Err(Fault::new(Code::TargetNotFound, detail));
        }
        self.end_sessions_at(user, provider).await?;
        let detach = Change::DetachIdentity(DetachIdentity {
            realms: realms(provider).map(str::to_owned).collect(),
            provider: provider.name.clone(),
        });
        self.change(user, detach).await
    }
}

fn is_attached(credentials: &CredentialsValue, provider: &Provider) -> bool {
    realms(provider).any(|realm| providers::identity(credentials, realm).is_some())
}
