//! Finds users and groups by something other than their id.

use std::collections::BTreeSet;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_wire::proto::{ClaimGroupKey, Resolved, ScannedGroups};
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits};

/// Selects a page of the ordinary groups of the cluster, or of its users.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GroupsWanted {
    /// Lists the self groups of users instead of ordinary groups.
    pub users: bool,
    /// A substring of the group's name, or of the user's `sub`, compared case-insensitively. Empty:
    /// matches all.
    pub search: String,
    /// `next` of the previous page. Empty: the first page.
    pub from: Bytes,
    pub limit: u32,
}

impl GroupsWanted {
    /// The first full page of all ordinary groups, or with `users` of all self groups.
    #[must_use]
    pub fn first_page(users: bool) -> Self {
        Self {
            users,
            search: String::new(),
            from: Bytes::new(),
            limit: limits::PAGE_ROWS,
        }
    }
}

/// The conditions for creating a user who is not in the directory yet.
#[derive(Debug, Clone, Copy, Default)]
pub struct UserCreation<'a> {
    /// When the client's token was issued, in milliseconds since 1970. A token from before an
    /// erasure cannot create a user.
    pub token_ms: Option<u64>,
    /// The name of the user's region. `None`: the region of this node.
    pub region: Option<&'a str>,
}

/// Looks up and lists the users and groups of the whole cluster.
#[async_trait]
pub trait DirectoryPort: Send + Sync + 'static {
    /// The user of `(realm, subject)` if this node has it cached. Never sends a request.
    fn known_user(&self, realm: &str, subject: &str) -> Option<UserId>;

    /// Whether this node has learned that the user is erased, which it does before it confirms the
    /// erasure. From then on, no cache may name them. Never sends a request.
    fn is_known_erased(&self, _: UserId) -> bool {
        false
    }

    /// Finds or creates the user of `(realm, subject)`. A new user is created in the region of
    /// this node. Unless the user is cached, this asks the directory.
    ///
    /// # Errors
    /// As [`crate::WritePort::propose`].
    async fn resolve_user(&self, realm: &str, subject: &str) -> Result<UserId, Fault>;

    /// Like [`DirectoryPort::resolve_user`], with conditions for a new user. The default suits a
    /// port that has one region and erases nobody.
    ///
    /// # Errors
    /// The errors of [`crate::WritePort::propose`]. Instead of creating a new user, returns
    /// `token_expired` if the token may belong to an erased user, or `unknown_region`.
    async fn resolve_user_with(
        &self,
        realm: &str,
        subject: &str,
        _: UserCreation<'_>,
    ) -> Result<UserId, Fault> {
        self.resolve_user(realm, subject).await
    }

    /// Links `(realm, subject)` to an existing user, unless it is already linked to a user. Returns
    /// the user to whom it is linked afterwards. Without a cluster, this always fails.
    ///
    /// # Errors
    /// As [`crate::WritePort::propose`].
    async fn link_user(&self, _realm: &str, _subject: &str, _: UserId) -> Result<UserId, Fault> {
        Err(Code::Unavailable.into())
    }

    /// The value of the claim with which a token proves that `user` is the user of `(realm,
    /// subject)`. Call it only for a user whom the directory has returned. `None` without a
    /// cluster.
    fn user_claim(&self, _realm: &str, _subject: &str, _user: UserId) -> Option<String> {
        None
    }

    /// The user whom a [claim](DirectoryPort::user_claim) names, if it is valid for `(realm,
    /// subject)`. Never sends a request.
    async fn claimed_user(&self, _realm: &str, _subject: &str, _claim: &str) -> Option<UserId> {
        None
    }

    /// Finds the user of `(realm, subject)`, and creates none.
    ///
    /// # Errors
    /// When the directory cannot be reached.
    async fn find_user(&self, realm: &str, subject: &str) -> Result<Option<UserId>, Fault>;

    /// Like [`DirectoryPort::find_user`], but bypasses the cache, which can still have an erased
    /// user for this subject.
    ///
    /// # Errors
    /// When the directory cannot be reached.
    async fn find_user_uncached(
        &self,
        realm: &str,
        subject: &str,
    ) -> Result<Option<UserId>, Fault> {
        self.find_user(realm, subject).await
    }

    /// The group that has this key of the application, once it is ready and until it is deleted.
    /// Without a cluster, this always fails.
    ///
    /// # Errors
    /// When the key is not cached, and the directory cannot be reached.
    async fn group_by_key(&self, _key: &str) -> Result<Option<GroupId>, Fault> {
        Err(Code::Unavailable.into())
    }

    /// Proposes a claim on an application's group key to the directory. Without a cluster, this
    /// always fails.
    ///
    /// # Errors
    /// As [`crate::WritePort::propose`].
    async fn claim_group_key(&self, _: ClaimGroupKey) -> Result<Resolved, Fault> {
        Err(Code::Unavailable.into())
    }

    /// Lists groups or users, shard by shard. A page may be short or empty although more pages
    /// follow; `next` is empty after the last one. Without a cluster, this always fails.
    ///
    /// # Errors
    /// When a shard cannot be reached.
    async fn scan_groups(&self, _: &GroupsWanted) -> Result<ScannedGroups, Fault> {
        Err(Code::Unavailable.into())
    }

    /// Asks all shards, and returns the first accounts that a name fits, by `PersonName::fits`.
    /// Without a cluster, this always fails.
    ///
    /// # Errors
    /// When a shard cannot be reached, or the cluster has too many groups.
    async fn scan_accounts(&self, _name: &str) -> Result<Vec<UserId>, Fault> {
        Err(Code::Unavailable.into())
    }

    /// The groups in which these people are or have been, including groups that have not reached
    /// their lists of groups yet. With no people given, returns the groups that have yet to reach
    /// anybody's list. A shard whose leader runs an older release adds no groups beyond those in
    /// the lists. Without a cluster, this always fails.
    ///
    /// # Errors
    /// While any shard does not answer.
    async fn confirmed_groups(&self, _people: &[UserId]) -> Result<BTreeSet<GroupId>, Fault> {
        Err(Code::Unavailable.into())
    }
}
