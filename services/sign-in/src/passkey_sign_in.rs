//! Adds passkeys to accounts, and signs people in with them. A challenge is made with
//! `SignIn::seal`, so any node can check it.

use std::net::IpAddr;

use bytes::Bytes;
use folkmoot_wire::proto::change_sign_in::Change;
use folkmoot_wire::proto::{Passkey, UsePasskey};
use folkmoot_wire::{Code, Fault, UserId, limits, text};
use serde_json::Value;

use crate::passkeys::{self, Assertion, CHALLENGE_LIFE_MS, Created, Holder, PasskeyError, Site};
use crate::password_policy::is_passkey_sufficient;
use crate::refusal::Refusal;
use crate::sessions::SignedInUser;
use crate::state::SignIn;

/// The purpose with which the challenge for a sign-in is sealed.
const FOR_SIGN_IN: &str = "passkey";
/// How long after a sign-in a person can add a passkey or a provider, or delete the account without
/// a password, in milliseconds. A thief of a session must not get a lasting way in.
const RECENT_MS: u64 = 10 * 60_000;

/// The purpose with which the challenge for a new passkey is sealed. It binds the challenge to the
/// user and the session.
fn for_new_passkey(signed_in: &SignedInUser) -> String {
    format!("new passkey {} {}", signed_in.user, signed_in.session.id)
}

impl SignIn {
    /// The domain that passkeys belong to. They do not work with an IP address.
    #[must_use]
    pub fn passkey_domain(&self) -> Option<&str> {
        let host = self.url()?.host();
        host.parse::<IpAddr>().is_err().then_some(host)
    }

    /// Refuses a session that began more than `RECENT_MS` ago.
    pub(crate) fn check_recent_sign_in(&self, signed_in: &SignedInUser) -> Result<(), Refusal> {
        let is_recent = signed_in.session.created_ms + RECENT_MS >= self.cluster_port.wall_ms();
        is_recent.ok_or(Refusal::SignInAgain)
    }

    fn required_domain(&self) -> Result<&str, Fault> {
        let detail = "passkeys need a domain in `url`, not an IP address";
        (self.passkey_domain()).ok_or_else(|| Fault::new(Code::Invalid, detail))
    }

    /// Creates a challenge: the current time and random bytes, sealed (signed) for `purpose`.
    fn challenge(&self, purpose: &str) -> Result<String, Fault> {
        let now = self.cluster_port.wall_ms().to_be_bytes();
        self.seal(purpose, &[&now[..], &self.random::<16>()].concat())
    }

    /// Checks that a challenge is genuine and has not expired. Returns when it was made, in
    /// milliseconds since 1970.
    fn check_challenge(&self, purpose: &str, challenge: &[u8]) -> Result<u64, PasskeyError> {
        let sealed = str::from_utf8(challenge).ok();
        let payload = sealed.and_then(|sealed| self.unseal(purpose, sealed));
        let made_ms = payload.and_then(|payload| Some(u64::from_be_bytes(*payload.first_chunk()?)));
        let is_valid = |made_ms: &u64| made_ms + CHALLENGE_LIFE_MS > self.cluster_port.wall_ms();
        made_ms.filter(is_valid).ok_or(PasskeyError::Stale)
    }

    /// The passkeys of a user.
    ///
    /// # Errors
    /// When neither the home of the user nor a replica answers.
    pub async fn passkeys(&self, user: UserId) -> Result<Vec<Passkey>, Fault> {
        Ok(self.credentials(user).await?.unwrap_or_default().passkeys)
    }

    /// Checks that this session may add a passkey. A script in the page can sign in at a provider
    /// again without the person, so a session from a provider may add only passkeys that need an
    /// owner's link before they open anything.
    fn check_may_add_passkey(&self, signed_in: &SignedInUser) -> Result<(), Refusal> {
        if signed_in.session.provider.is_empty() {
            return Ok(());
        }
        if signed_in.has_password && self.check_admits_password(signed_in.user).is_ok() {
            let detail = "sign in with your password before you add a passkey";
            return Err(Refusal::OtherWay(detail));
        }
        if !self.has_role(signed_in.user) {
            let detail = "you sign in at a provider, which decides whether you use a passkey";
            return Err(Fault::new(Code::Forbidden, detail).into());
        }
        Ok(())
    }

    /// What a browser needs to make a passkey. `title`: the name of the app.
    ///
    /// # Errors
    /// [`Refusal::SignInAgain`], or when the account takes no further passkey.
    pub async fn options_for_new_passkey(
        &self,
        signed_in: &SignedInUser,
        title: &str,
    ) -> Result<Value, Refusal> {
        let domain = self.required_domain()?;
        self.check_may_add_passkey(signed_in)?;
        self.check_recent_sign_in(signed_in)?;
        let held = self.passkeys(signed_in.user).await?;
        // Checks the limit now, before the device stores a passkey that the account would refuse.
        if held.len() >= limits::PASSKEYS {
            let most = limits::PASSKEYS;
            let detail = format!("an account can have {most} passkeys: remove one first");
            return Err(Fault::new(Code::TooLarge, detail).into());
        }
        let ids: Vec<&[u8]> = held.iter().map(|passkey| &passkey.id[..]).collect();
        let holder = Holder {
            user: signed_in.user,
            name: signed_in.shown_name(),
            passkeys: &ids,
        };
        let challenge = self.challenge(&for_new_passkey(signed_in))?;
        let options = passkeys::creation_options(domain, title, holder, challenge.as_bytes());
        Ok(options)
    }

    /// Adds the passkey that a page at `origin` has made.
    ///
    /// # Errors
    /// [`Refusal::Passkey`], or the refusal of the account's home.
    pub async fn add_passkey(
        &self,
        signed_in: &SignedInUser,
        origin: &str,
        credential: &Value,
        label: &str,
    ) -> Result<Passkey, Refusal> {
        let domain = self.required_domain()?;
        let created = Created::parse(credential, Site { domain, origin })?;
        self.check_challenge(&for_new_passkey(signed_in), &created.challenge)?;
        // Checks again, because sign-in with passwords may have been enabled since the challenge.
        self.check_may_add_passkey(signed_in)?;
        let passkey = Passkey {
            id: created.id.into(),
            public_key: created.public_key.into(),
            label: text::cut(&text::clean_name(label), limits::NICK_MAX).to_owned(),
            created_ms: self.cluster_port.wall_ms(),
            used_ms: 0,
        };
        let add = Change::AddPasskey(passkey.clone());
        self.change(signed_in.user, add).await?;
        Ok(passkey)
    }

    /// What a browser needs to sign in with a passkey.
    ///
    /// # Errors
    /// When `url` has no domain.
    pub fn options_for_passkey(&self) -> Result<Value, Fault> {
        let (domain, challenge) = (self.required_domain()?, self.challenge(FOR_SIGN_IN)?);
        Ok(passkeys::request_options(domain, challenge.as_bytes()))
    }

    /// Checks a signature that a page at `origin` has asked for, and uses up its challenge. Returns
    /// the user and the id of the passkey.
    ///
    /// # Errors
    /// [`Refusal::Passkey`], or when the home of the account is unreachable.
    pub async fn prove_by_passkey(
        &self,
        origin: &str,
        credential: &Value,
    ) -> Result<(UserId, Bytes), Refusal> {
        let (user, passkey) = self.use_passkey(origin, credential).await?;
        let credentials = self.newest_account(user).await?.credentials;
        let placement = self.cluster_port.placement();
        if !is_passkey_sufficient(placement.state(), user, &credentials, &passkey.id) {
            let detail = "this passkey opens only the console: sign in at your provider";
            return Err(Refusal::OtherWay(detail));
        }
        Ok((user, passkey.id))
    }

    /// Verifies a passkey's signature and uses up its challenge. Unlike
    /// [`SignIn::prove_by_passkey`], it returns the whole passkey, and also accepts one that opens
    /// only the console.
    ///
    /// # Errors
    /// [`Refusal::Passkey`], or when the home of the account is unreachable.
    pub async fn use_passkey(
        &self,
        origin: &str,
        credential: &Value,
    ) -> Result<(UserId, Passkey), Refusal> {
        let domain = self.required_domain()?;
        let assertion = Assertion::parse(credential, Site { domain, origin })?;
        let challenge_ms = self.check_challenge(FOR_SIGN_IN, &assertion.challenge)?;
        let held = match self.passkeys(assertion.user).await {
            // The id of the user may be made up.
            Err(fault) if !fault.code.temporary() => Vec::new(),
            held => held?,
        };
        let passkey = held.into_iter().find(|known| known.id == assertion.id);
        let passkey = passkey.ok_or(PasskeyError::Unknown)?;
        assertion.verify(&passkey.public_key)?;
        let used = Change::UsePasskey(UsePasskey {
            id: passkey.id.clone(),
            challenge_ms,
        });
        let used = self.change(assertion.user, used).await;
        used.map_err(Refusal::Passkey(PasskeyError::Stale).instead_of(Code::TokenSignature))?;
        Ok((assertion.user, passkey))
    }
}
