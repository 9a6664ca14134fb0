//! Decides who may *watch* a group: read it without being a member. Both the edge and the media
//! service use these checks.

use folkmoot_ports::ClusterPort;
use folkmoot_ports::media::WatcherId;
use folkmoot_wire::proto::{GroupValue, MemberAuthority, MemberStatus, PersonValue, Row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId, bans};

use crate::access::{Credential, judge};
use crate::kinds::{self, UserRight};
use crate::rows::authority_of;

/// An anonymous reader, whose token names groups to watch but no user.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Visitor {
    /// A hash of the token. Nothing else distinguishes one visitor from another.
    pub id: WatcherId,
    /// The groups that the token names by their ids.
    pub groups: Vec<GroupId>,
    /// The group keys that the token lists. A group key is the application's own id for a group.
    pub keys: Vec<String>,
    /// When the token expires, in milliseconds since 1970.
    pub ends_ms: u64,
}

/// Whom a client token, or the address of a file, stands for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TokenHolder {
    User(UserId),
    Visitor(Visitor),
}

impl TokenHolder {
    /// The user, unless the holder is a visitor.
    #[must_use]
    pub fn user(&self) -> Option<UserId> {
        match self {
            Self::User(user) => Some(*user),
            Self::Visitor(_) => None,
        }
    }

    /// Identifies the holder in the groups that they watch.
    #[must_use]
    pub fn watcher_id(&self) -> WatcherId {
        match self {
            Self::User(user) => *user.as_bytes(),
            Self::Visitor(visitor) => visitor.id,
        }
    }
}

impl Visitor {
    /// Checks that the token is valid now.
    ///
    /// # Errors
    /// `token_expired`.
    pub fn check(&self, cluster_port: &dyn ClusterPort) -> Result<(), Fault> {
        let token = Credential::Visitor {
            ends_ms: self.ends_ms,
        };
        Ok(judge(
            token,
            &PersonValue::default(),
            cluster_port.latest_ms(),
        )?)
    }

    /// Checks that the token names this group. `find` looks a group up by its key, like
    /// [`folkmoot_ports::DirectoryPort::group_by_key`].
    ///
    /// # Errors
    /// `forbidden`, whether the group exists or not. A temporary code if the directory cannot tell.
    pub async fn require<F>(&self, group: GroupId, find: impl Fn(String) -> F) -> Result<(), Fault>
    where
        F: Future<Output = Result<Option<GroupId>, Fault>>,
    {
        if self.groups.contains(&group) {
            return Ok(());
        }
        let mut refusal = not_in_token();
        for key in &self.keys {
            match find(key.clone()).await {
                Ok(found) if found == Some(group) => return Ok(()),
                Ok(_) => {}
                Err(fault) => refusal = fault,
            }
        }
        Err(refusal)
    }
}

/// The error for a visitor who asks about a group that their token does not name.
#[must_use]
pub fn not_in_token() -> Fault {
    Fault::new(
        Code::Forbidden,
        "the token does not name this group in `folkmoot_watch`",
    )
}

/// The result of a successful check by [`watching`]: the group, and the user's status in it.
#[derive(Debug, Clone)]
pub struct Watching {
    pub group: GroupValue,
    /// The authority part of the user's member row. The user may have left, or may be a member by
    /// now.
    pub authority: MemberAuthority,
}

impl Watching {
    /// Whether the user is a member, and so need not watch.
    #[must_use]
    pub fn is_member(&self) -> bool {
        self.authority.status() == MemberStatus::Member
    }

    /// The first seq that a watcher who arrives after the entry `head` may read. A new member would
    /// get the same seq.
    #[must_use]
    pub fn visible_from(&self, head: u64) -> u64 {
        match self.group.history_from_join {
            true => head.max(self.group.seq) + 1,
            false => 1,
        }
    }
}

/// The value in the row of a group.
#[must_use]
pub fn group_of(row: Option<Row>) -> Option<GroupValue> {
    row?.content()
}

/// Checks that somebody may watch a group: `user` could join it, or is `None` for a visitor. Reads
/// the nearest replica, so that a crowd puts no load on the home. A replica answers only within
/// `authority_lease`.
///
/// # Errors
/// `not_found` if the group admits no watchers, as for one that does not exist. `banned`;
/// `forbidden` for a kind of users that cannot join; or when no replica answers.
pub async fn watching(
    cluster_port: &dyn ClusterPort,
    group: GroupId,
    user: Option<UserId>,
) -> Result<Watching, Fault> {
    let value = group_of(cluster_port.row(group, RowKey::Group).await?);
    let value = value.filter(GroupValue::admits_watchers);
    let mut found = Watching {
        group: value.ok_or(Code::NotFound)?,
        authority: MemberAuthority::default(),
    };
    let Some(user) = user else {
        return Ok(found);
    };
    let own = cluster_port.row(group, RowKey::Member(user)).await?;
    found.authority = authority_of(own.as_ref());
    if bans::status_at(&found.authority, cluster_port.wall_ms()) == MemberStatus::Banned {
        return Err(Code::Banned.into());
    }
    let placement = cluster_port.placement();
    if !found.is_member() && kinds::are_in_use(placement.state()) {
        let person = kinds::person(cluster_port, user).await?;
        if !kinds::may(placement.state(), &person, UserRight::Join) {
            let detail = "your account cannot watch groups, because it cannot join them";
            return Err(Fault::new(Code::Forbidden, detail));
        }
    }
    Ok(found)
}
