//! Creates accounts, and checks their passwords.

use std::net::IpAddr;

use bytes::Bytes;
use folkmoot_actions::access::{Credential, is_lost, judge};
use folkmoot_actions::erasure;
use folkmoot_edge::auth::accounts::ACCOUNT_REALM;
use folkmoot_wire::proto::change_sign_in::Change;
use folkmoot_wire::proto::{
    AccountSession, CredentialsValue, PersonValue, ProviderGrant, SetPerson, command,
};
use folkmoot_wire::{Code, Fault, UserId};
use tokio::time::Instant;

use crate::guesses::Attempt;
use crate::names::{self, sign_in_name};
use crate::passwords;
use crate::refusal::Refusal;
use crate::state::{Account, SignIn};

/// Length of the longest e-mail address, in bytes (RFC 5321).
const EMAIL_MAX: usize = 254;

/// The credential that this node has verified for a person. The account's home checks that it is
/// still valid.
#[derive(Clone)]
pub enum Proof {
    /// The stored hash that the password matched.
    Password(String),
    /// The id of a passkey.
    Passkey(Bytes),
    /// A sign-in at an OpenID Connect provider: the provider's name, its session id (`sid`), and
    /// the grant for later rechecks.
    Provider {
        name: String,
        session: String,
        grant: Option<ProviderGrant>,
    },
    /// A password or a passkey that counts only together with this existing session from a
    /// provider.
    Beside(Box<AccountSession>),
}

/// What a person has entered for a new account.
pub struct NewAccount {
    /// The name that others see.
    pub(crate) nick: String,
    /// The name with which the person signs in.
    pub(crate) name: String,
    pub(crate) password: String,
    email: String,
}

impl NewAccount {
    /// Checks the fields of the form. `email` may be empty.
    ///
    /// # Errors
    /// Names the field that is wrong.
    pub fn new(name: &str, password: &str, email: &str) -> Result<Self, Refusal> {
        let (nick, name) = names::check(name)?;
        passwords::check_new(password, &name)?;
        Ok(Self {
            nick,
            name,
            password: password.to_owned(),
            email: checked_email(email)?,
        })
    }
}

fn checked_email(email: &str) -> Result<String, Fault> {
    let email = email.trim();
    let is_plain = !email.contains(|c: char| c.is_whitespace() || c.is_control());
    let is_address = is_plain && email.contains('@') && email.len() <= EMAIL_MAX;
    if !email.is_empty() && !is_address {
        let detail = "email: must be an address such as ada@example.org, or empty";
        return Err(Fault::new(Code::Invalid, detail));
    }
    Ok(email.to_owned())
}

impl SignIn {
    /// Changes the e-mail address of an account; an empty one removes it. Addresses from providers
    /// stay.
    ///
    /// # Errors
    /// `invalid` for a malformed address or a user without an account, or when the home of the
    /// account is unreachable.
    pub async fn set_email(&self, user: UserId, email: &str) -> Result<(), Fault> {
        let email = checked_email(email)?;
        self.change(user, Change::SetEmail(email)).await
    }

    /// Finds the user with this sign-in name, ignoring case. The user's account may not be
    /// completely created.
    ///
    /// # Errors
    /// When this node does not know the name, and the directory is unreachable.
    pub async fn find(&self, name: &str) -> Result<Option<UserId>, Fault> {
        let Ok((_, name)) = names::check(name) else {
            return Ok(None);
        };
        let known = self.known_names.lock().get(&name).copied();
        if let Some(user) = known {
            if !erasure::is_outdated(&*self.cluster_port, user).await {
                return Ok(known);
            }
            self.known_names.lock().remove(&name);
        }
        let found = self.cluster_port.find_user(ACCOUNT_REALM, &name).await?;
        Ok(found.inspect(|user| self.remember_name(&name, *user)))
    }

    /// Checks the password of the account with this name. `client`: `None` if its address is unknown.
    ///
    /// # Errors
    /// [`Refusal::WrongPassword`], `user_disabled`, `too_many_requests`, or when the account is
    /// unreachable.
    pub async fn prove_by_password(
        &self,
        name: &str,
        password: &str,
        client: Option<IpAddr>,
    ) -> Result<(UserId, Proof), Refusal> {
        let attempt = Attempt::for_account(sign_in_name(name).as_bytes(), client);
        let (user, hash) = self.guess(&attempt, self.find(name), password).await?;
        Ok((user, Proof::Password(hash)))
    }

    /// Checks the password of a user who is signed in. These attempts have their own rate limit,
    /// which strangers who guess under the account's name cannot use up.
    ///
    /// # Errors
    /// As [`SignIn::prove_by_password`].
    pub async fn prove_by_password_of(
        &self,
        user: UserId,
        password: &str,
        client: Option<IpAddr>,
    ) -> Result<Proof, Refusal> {
        let hash = self.verify_password_of(user, password, client).await?;
        Ok(Proof::Password(hash))
    }

    pub(crate) async fn verify_password_of(
        &self,
        user: UserId,
        password: &str,
        client: Option<IpAddr>,
    ) -> Result<String, Refusal> {
        // No sign-in name begins with NUL, so this key never shares a counter with one.
        let attempt = Attempt::for_account(format!("\0{user}").as_bytes(), client);
        let found = std::future::ready(Ok(Some(user)));
        Ok(self.guess(&attempt, found, password).await?.1)
    }

    /// Checks a password, subject to the rate limits for guesses. Returns the user and the hash of
    /// the password.
    async fn guess(
        &self,
        attempt: &Attempt,
        user: impl Future<Output = Result<Option<UserId>, Fault>>,
        password: &str,
    ) -> Result<(UserId, String), Refusal> {
        let note = |refusal: &Refusal| self.tally.refused(refusal, attempt.client);
        let counted = self.guesses.count(attempt, Instant::now());
        counted.map_err(Refusal::from).inspect_err(note)?;
        let checked = self.verify(user, password).await.inspect_err(note);
        if checked != Err(Refusal::WrongPassword) {
            self.guesses.forgive(attempt);
        }
        checked
    }

    /// Checks the password, and that the user may sign in. Returns the user and the stored hash. An
    /// unknown user gives the same error as a wrong password.
    async fn verify(
        &self,
        user: impl Future<Output = Result<Option<UserId>, Fault>>,
        password: &str,
    ) -> Result<(UserId, String), Refusal> {
        let user = user.await?;
        let account = match user {
            Some(user) => self.newest_account(user).await?,
            None => Account::default(),
        };
        let hash = account.credentials.password;
        let is_right = self.hasher.verify(password, &hash).await?;
        let user = user.filter(|_| is_right).ok_or(Refusal::WrongPassword)?;
        judge(
            Credential::Standing,
            &account.person,
            self.cluster_port.wall_ms(),
        )
        .map_err(Fault::from)?;
        Ok((user, hash))
    }

    /// Creates the account of a user. `hash` is the hash of its password.
    pub(crate) async fn create(
        &self,
        user: UserId,
        new: &NewAccount,
        hash: String,
    ) -> Result<Proof, Refusal> {
        // Whoever chose the name of a lost account would get its groups and its role.
        if is_lost(self.cluster_port.placement().state(), user) {
            return Err(Refusal::NameTaken);
        }
        let create = Change::Create(CredentialsValue {
            name: new.name.clone(),
            password: hash.clone(),
            email: new.email.clone(),
            ..CredentialsValue::default()
        });
        let created = self.change(user, create).await;
        created.map_err(Refusal::NameTaken.instead_of(Code::AlreadyExists))?;
        self.set_display_name(user, PersonValue::default(), &new.nick)
            .await?;
        Ok(Proof::Password(hash))
    }

    /// Sets the name that others see, unless the person has chosen one or `nick` is empty. `held`
    /// is the person's current value.
    pub(crate) async fn set_display_name(
        &self,
        user: UserId,
        held: PersonValue,
        nick: &str,
    ) -> Result<(), Fault> {
        if held.chosen || held.name == nick || nick.is_empty() {
            return Ok(());
        }
        let set = command::Op::SetPerson(SetPerson {
            person: Some(PersonValue {
                hlc: self.cluster_port.stamp()?.as_u64(),
                node: self.cluster_port.node().0,
                name: nick.to_owned(),
                ..held
            }),
            by_token: true,
        });
        let outcome = self.cluster_port.propose(user.self_group(), set).await;
        outcome.map(drop)
    }
}
