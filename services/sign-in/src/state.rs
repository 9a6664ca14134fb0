//! What all parts of the sign-in share, and how they read and change an account.

use std::collections::HashMap;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use folkmoot_actions::access::{Credential, End, SessionClaim, judge, with_mark};
use folkmoot_ports::{ClusterPort, UserCreation};
use folkmoot_wire::proto::change_sign_in::Change;
use folkmoot_wire::proto::{
    ChangeSignIn, CredentialsValue, GroupValue, MetaState, PersonValue, SessionsValue, command,
};
use folkmoot_wire::row::{RowKey, RowValue};
use folkmoot_wire::{Code, Fault, UserId, providers};
use parking_lot::Mutex;
use tokio::time::sleep;

use crate::guesses::Guesses;
use crate::oidc::Oidc;
use crate::passwords::{Hasher, SALT_LEN};
use crate::revocations::RevocationQueue;
use crate::tally::Tally;
use crate::url::PublicUrl;

/// Maximum number of sign-in names that a node caches. A full cache is cleared.
const KNOWN_NAMES: usize = 100_000;
/// Pauses between the checks whether a new user's self group exists, in milliseconds.
const NEW_USER_MS: [u64; 7] = [20, 50, 100, 300, 1_000, 2_000, 4_000];

/// The settings of the sign-in.
pub struct SignInOptions {
    /// The URL at which people open the app. Without it, this node makes no links and signs nobody
    /// in.
    pub url: Option<PublicUrl>,
    /// The seed of this node's Ed25519 key.
    pub seed: [u8; 32],
    /// Whether a user may make links with which people create accounts.
    pub may_invite_accounts: fn(&MetaState, UserId) -> bool,
}

/// The service that manages accounts and sessions on one node.
pub struct SignIn {
    pub(crate) cluster_port: Arc<dyn ClusterPort>,
    pub(crate) options: SignInOptions,
    pub(crate) hasher: Hasher,
    pub(crate) guesses: Guesses,
    /// Counts failed sign-ins and new accounts.
    pub tally: Tally,
    /// The queue for revocations that cannot be completed during an outage.
    pub revocations: Arc<dyn RevocationQueue>,
    /// Caches the user of each sign-in name, so that people can sign in while the directory is
    /// unreachable. Only an erasure frees a name.
    pub(crate) known_names: Mutex<HashMap<String, UserId>>,
    /// Revokes the refresh tokens of sessions that end.
    pub(crate) revoker: OnceLock<Arc<Oidc>>,
}

/// The replica from which an account is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Source {
    /// This node's replica, if it is current or if the home is unreachable.
    Nearest,
    Home,
}

/// The rows of one account. Those of a user without an account are empty.
#[derive(Debug, Default)]
pub(crate) struct Account {
    pub(crate) credentials: CredentialsValue,
    pub(crate) sessions: SessionsValue,
    pub(crate) person: PersonValue,
}

impl Account {
    pub(crate) fn exists(&self) -> bool {
        self.credentials.change > 0
    }
}

impl SignIn {
    #[must_use]
    pub fn new(
        cluster_port: Arc<dyn ClusterPort>,
        revocations: Arc<dyn RevocationQueue>,
        options: SignInOptions,
    ) -> Self {
        Self {
            cluster_port,
            options,
            hasher: Hasher::new(),
            guesses: Guesses::default(),
            tally: Tally::default(),
            revocations,
            known_names: Mutex::default(),
            revoker: OnceLock::new(),
        }
    }

    /// The address at which people open the app; `None`: this node signs nobody in.
    #[must_use]
    pub fn url(&self) -> Option<&PublicUrl> {
        self.options.url.as_ref()
    }

    /// Whether the user may make links with which people create accounts.
    #[must_use]
    pub fn may_invite_accounts(&self, user: UserId) -> bool {
        (self.options.may_invite_accounts)(self.cluster_port.placement().state(), user)
    }

    /// The credentials of a user; `None`: the user has no account.
    ///
    /// # Errors
    /// When neither the home of the user nor a replica answers.
    pub async fn credentials(&self, user: UserId) -> Result<Option<CredentialsValue>, Fault> {
        let account = self.newest_account(user).await?;
        Ok(account.exists().then_some(account.credentials))
    }

    /// Decides whether a sign-in to the console or with `folkmoot login`, which began at `made_ms`,
    /// is still valid. The inner error says why it is not. Without `at_home`, a replica may answer,
    /// which can prove that the sign-in has ended but may have missed its end.
    ///
    /// # Errors
    /// When the account cannot be read.
    pub async fn judge_sign_in(
        &self,
        user: UserId,
        (made_ms, session): (u64, Option<SessionClaim>),
        at_home: bool,
    ) -> Result<Result<(), End>, Fault> {
        let source = if at_home {
            Source::Home
        } else {
            Source::Nearest
        };
        let account = self.account(user, source).await?;
        if let Some(claim) = session {
            return Ok(self.judge_session(user, &account, claim));
        }
        if !providers::admits_password(self.cluster_port.placement().state(), user, made_ms) {
            return Ok(Err(End::Outlived));
        }
        let placement = self.cluster_port.placement();
        let held = &account.credentials;
        let password_ms = held.link_made_ms.max(held.password_changed_ms);
        Ok(judge(
            Credential::Dated {
                made_ms,
                password_ms,
            },
            &with_mark(placement.state(), user, account.person),
            self.cluster_port.wall_ms(),
        ))
    }

    /// Checks that the session in `claim` is still valid for this account. The error says why it is
    /// not.
    pub(crate) fn judge_session(
        &self,
        user: UserId,
        account: &Account,
        claim: SessionClaim,
    ) -> Result<(), End> {
        let placement = self.cluster_port.placement();
        let session = Credential::Session {
            user,
            claim,
            sessions: &account.sessions,
            state: placement.state(),
        };
        let person = with_mark(placement.state(), user, account.person.clone());
        judge(session, &person, self.cluster_port.wall_ms())
    }

    /// Changes an account at its home.
    ///
    /// # Errors
    /// The refusal of the home, or when it is unreachable.
    pub async fn change(&self, user: UserId, change: Change) -> Result<(), Fault> {
        let creates = matches!(change, Change::Create(_));
        let change = Some(change);
        let op = command::Op::ChangeSignIn(ChangeSignIn { change });
        let outcome = self.cluster_port.propose(user.self_group(), op).await;
        if creates && outcome.is_ok() {
            self.tally.created(user);
        }
        outcome.map(drop)
    }

    /// Reads an account at its home, or from a replica while the home is unreachable.
    pub(crate) async fn newest_account(&self, user: UserId) -> Result<Account, Fault> {
        match self.account(user, Source::Home).await {
            Err(fault) if fault.code.temporary() => self.account(user, Source::Nearest).await,
            read => read,
        }
    }

    pub(crate) async fn account(&self, user: UserId, source: Source) -> Result<Account, Fault> {
        let (credentials, sessions, person) = tokio::join!(
            self.row::<CredentialsValue>(user, RowKey::Credentials, source),
            self.row::<SessionsValue>(user, RowKey::Sessions, source),
            self.row::<PersonValue>(user, RowKey::Person, source),
        );
        Ok(Account {
            credentials: credentials?.unwrap_or_default(),
            sessions: sessions?.unwrap_or_default(),
            person: person?.unwrap_or_default(),
        })
    }

    /// Reads a row of the user's self group; `None` if the row or the group does not exist.
    async fn row<V: RowValue>(
        &self,
        user: UserId,
        key: RowKey,
        source: Source,
    ) -> Result<Option<V>, Fault> {
        let read = match source {
            Source::Nearest => self.cluster_port.row(user.self_group(), key).await,
            Source::Home => self.cluster_port.row_at_home(user.self_group(), key).await,
        };
        match read {
            Err(fault) if fault.code == Code::NotFound => Ok(None),
            read => Ok(read?.and_then(|row| row.content())),
        }
    }

    /// Finds or creates a user, and waits for its self group, which is created a moment later.
    ///
    /// # Errors
    /// When the directory or the home of the user is unreachable.
    pub async fn resolve(&self, realm: &str, subject: &str) -> Result<UserId, Fault> {
        self.resolve_in(realm, subject, None).await
    }

    /// Like [`SignIn::resolve`], but creates a new user in `region`. `None`: in that of this node.
    ///
    /// # Errors
    /// As [`SignIn::resolve`], and `unknown_region`.
    pub async fn resolve_in(
        &self,
        realm: &str,
        subject: &str,
        region: Option<&str>,
    ) -> Result<UserId, Fault> {
        let creation = UserCreation {
            token_ms: None,
            region,
        };
        let resolved = self
            .cluster_port
            .resolve_user_with(realm, subject, creation);
        self.when_ready(resolved.await?).await
    }

    /// Waits until the user's self group exists, and returns the user.
    pub(crate) async fn when_ready(&self, user: UserId) -> Result<UserId, Fault> {
        for pause_ms in NEW_USER_MS {
            let group: Option<GroupValue> = self.row(user, RowKey::Group, Source::Home).await?;
            if group.is_some() {
                return Ok(user);
            }
            sleep(Duration::from_millis(pause_ms)).await;
        }
        let detail = "the account is not ready yet: try again";
        Err(Fault::new(Code::Unavailable, detail))
    }

    pub(crate) fn remember_name(&self, name: &str, user: UserId) {
        let mut known = self.known_names.lock();
        if known.len() >= KNOWN_NAMES {
            known.clear();
        }
        known.insert(name.to_owned(), user);
    }

    /// Hashes a new password.
    pub(crate) async fn hash(&self, password: &str) -> Result<String, Fault> {
        self.hasher.hash(password, self.random::<SALT_LEN>()).await
    }

    pub(crate) fn random<const N: usize>(&self) -> [u8; N] {
        let mut bytes = [0; N];
        self.cluster_port.random(&mut bytes);
        bytes
    }
}
