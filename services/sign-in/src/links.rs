//! One-time links that make somebody an owner or set a password. The secret follows the `#`, so
//! that no server logs it. Only submitting a form uses the link up, so that a mail scanner cannot.

use std::net::IpAddr;

use folkmoot_actions::access::{
    Credential, IssuedLink, creator_may, judge, mark_signed_out, with_mark,
};
use folkmoot_actions::kinds;
use folkmoot_edge::auth::accounts::ACCOUNT_REALM;
use folkmoot_wire::proto::change_sign_in::Change;
use folkmoot_wire::proto::{Creator, OwnerLink, PasswordLink, SetPassword, meta_command};
use folkmoot_wire::{Code, Fault, UserId, limits};

use crate::accounts::{NewAccount, Proof};
use crate::passwords;
use crate::refusal::Refusal;
use crate::secret::Secret;
use crate::state::{SignIn, Source};

/// How long a link is valid, in milliseconds.
const LINK_MS: u64 = 24 * 3_600_000;

/// A link that works once.
pub struct Link {
    pub url: String,
    /// When the link expires, in milliseconds since 1970.
    pub expires_ms: u64,
}

impl SignIn {
    /// Builds a link to the app with `fragment` after the `#`. Fails if the node has no `url`.
    fn new_link(&self, fragment: &str) -> Result<Link, Fault> {
        let detail = "this node has no accounts: set `url` in its configuration";
        let url = self
            .url()
            .ok_or_else(|| Fault::new(Code::Invalid, detail))?;
        Ok(Link {
            url: format!("{}/#{fragment}", url.origin()),
            expires_ms: self.cluster_port.wall_ms() + LINK_MS,
        })
    }

    /// Creates the link with which somebody becomes an owner, and invalidates the previous one.
    /// Call this only when all nodes support accounts.
    ///
    /// # Errors
    /// Without `url`, or when the meta shard is unreachable.
    pub async fn owner_link(&self, by: Option<Creator>) -> Result<Link, Fault> {
        let secret = Secret::new(&*self.cluster_port);
        let link = self.new_link(&format!("owner={secret}"))?;
        self.check_key_is_known()?;
        let set = meta_command::Op::SetOwnerLink(OwnerLink {
            hash: secret.hash(),
            until_ms: link.expires_ms,
            by,
            ..OwnerLink::default()
        });
        self.change_cluster(set).await?;
        Ok(link)
    }

    /// Checks the secret of the owner's link without using the link up.
    ///
    /// # Errors
    /// [`Refusal::LinkEnded`], or when the home of its creator is unreachable.
    pub async fn check_owner_link(&self, link: &str) -> Result<(), Refusal> {
        self.valid_owner_link(link).await.map(drop)
    }

    /// Returns the stored owner's link if `link` is its secret, it is unused and unexpired, and its
    /// creator still has the right to issue it.
    async fn valid_owner_link(&self, link: &str) -> Result<OwnerLink, Refusal> {
        let secret = Secret::parse(link).ok_or(Refusal::LinkEnded)?;
        let now_ms = self.cluster_port.wall_ms();
        let held = self.cluster_port.placement().state().owner_link.clone();
        let held = held.filter(|held| {
            secret.has_hash(&held.hash) && held.user.is_empty() && held.until_ms > now_ms
        });
        let held = held.ok_or(Refusal::LinkEnded)?;
        let may = creator_may(&*self.cluster_port, held.by.as_ref(), IssuedLink::OwnerLink).await?;
        may.then_some(held).ok_or(Refusal::LinkEnded)
    }

    /// Uses the owner's link for a new account, or for the account that has this name and password.
    /// The caller then gives the user the role.
    ///
    /// # Errors
    /// [`Refusal::LinkEnded`], [`Refusal::NameTaken`], or when a shard is unreachable.
    pub async fn use_owner_link(
        &self,
        link: &str,
        new: &NewAccount,
        client: Option<IpAddr>,
    ) -> Result<(UserId, Proof), Refusal> {
        let link = self.valid_owner_link(link).await?;
        let user = self.resolve(ACCOUNT_REALM, &new.name).await?;
        let proof = if self.account(user, Source::Home).await?.exists() {
            let checked = self.verify_password_of(user, &new.password, client);
            match checked.await {
                Err(Refusal::WrongPassword) => return Err(Refusal::NameTaken),
                hash => Proof::Password(hash?),
            }
        } else {
            let (cluster_port, hash) = (&*self.cluster_port, self.hash(&new.password).await?);
            if kinds::are_in_use(cluster_port.placement().state()) {
                // A guest may have tried this name and failed to get in, so the user's kind and
                // expiry are reset.
                let reset = kinds::change(cluster_port, user, Some(String::new()), Some(0))?;
                cluster_port.propose(user.self_group(), reset).await?;
            }
            self.create(user, new, hash).await?
        };
        // The link is used up last, so that it still works if an earlier step fails.
        let take = meta_command::Op::UseOwnerLink(OwnerLink {
            user: user.to_bytes(),
            ..link
        });
        let taken = self.change_cluster(take).await;
        taken.map_err(Refusal::LinkEnded.instead_of(Code::NotFound))?;
        Ok((user, proof))
    }

    /// Changes the meta shard, and waits until this node's replica has the change.
    async fn change_cluster(&self, op: meta_command::Op) -> Result<(), Fault> {
        let outcome = self.cluster_port.change_cluster(op).await?;
        let before = outcome.version.saturating_sub(1);
        let arrives = self.cluster_port.placement_newer_than(before);
        let _ = tokio::time::timeout(limits::RPC_DEADLINE, arrives).await;
        Ok(())
    }

    /// Creates a link with which a person sets a new password. Invalidates the old password, the
    /// passkeys and all sessions.
    ///
    /// # Errors
    /// Without `url`; if the user has no account with a name; or when its home is unreachable.
    pub async fn password_link(&self, user: UserId, by: Option<Creator>) -> Result<Link, Fault> {
        self.check_may_get_password(user).await?;
        let secret = Secret::new(&*self.cluster_port);
        let link = self.new_link(&format!("password={user}.{secret}"))?;
        let make = Change::MakeLink(PasswordLink {
            hash: secret.hash(),
            until_ms: link.expires_ms,
            by,
        });
        self.change(user, make).await?;
        mark_signed_out(&*self.cluster_port, user).await?;
        Ok(link)
    }

    /// Returns the sign-in name of the account that a password link belongs to, without using the
    /// link up.
    ///
    /// # Errors
    /// [`Refusal::LinkEnded`], or when the home of the account or of the creator is unreachable.
    pub async fn check_password_link(&self, link: &str) -> Result<String, Refusal> {
        Ok(self.valid_password_link(link).await?.2)
    }

    /// Checks a password link of the form `USER.SECRET`. Returns the user, the secret and the
    /// account's sign-in name.
    async fn valid_password_link(&self, link: &str) -> Result<(UserId, Secret, String), Refusal> {
        let (user, secret) = Secret::parse_with_user(link).ok_or(Refusal::LinkEnded)?;
        let account = self.account(user, Source::Home).await?;
        let credentials = account.credentials;
        let now_ms = self.cluster_port.wall_ms();
        let fits = |held: &PasswordLink| secret.has_hash(&held.hash) && held.until_ms > now_ms;
        let held = credentials.link.filter(fits).ok_or(Refusal::LinkEnded)?;
        let person = with_mark(self.cluster_port.placement().state(), user, account.person);
        // A link from before the account was disabled needs no check here: disabling has removed
        // it.
        judge(Credential::Standing, &person, now_ms).map_err(Fault::from)?;
        let issued = IssuedLink::PasswordLink(user);
        let may = creator_may(&*self.cluster_port, held.by.as_ref(), issued).await?;
        may.ok_or(Refusal::LinkEnded)?;
        Ok((user, secret, credentials.name))
    }

    /// Sets a password with a link.
    ///
    /// # Errors
    /// As [`SignIn::check_password_link`], and [`Refusal::BadPassword`].
    pub async fn use_password_link(
        &self,
        link: &str,
        password: &str,
    ) -> Result<(UserId, Proof), Refusal> {
        let (user, secret, name) = self.valid_password_link(link).await?;
        passwords::check_new(password, &name)?;
        let hash = self.hash(password).await?;
        let set = Change::SetPassword(SetPassword {
            password: hash.clone(),
            link_hash: secret.hash(),
            ..SetPassword::default()
        });
        let changed = self.change(user, set).await;
        changed.map_err(Refusal::LinkEnded.instead_of(Code::TokenSignature))?;
        Ok((user, Proof::Password(hash)))
    }
}
