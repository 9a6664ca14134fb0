//! Links and other invitations into groups, and users who ask to join.

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::limits::SECRET_LEN;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{
    self, AnswerApplicant, ChangeInvite, GetInvites, JoinBy, PreviewGroup, UpdateContact, UpdateOwn,
};
use folkmoot_wire::{GroupId, UserId, id_text, limits};

use crate::client::Client;
use crate::contacts::Contact;
use crate::error::{ClientError, Result};
use crate::files::Download;
use crate::group::Group;
use crate::people::People;

/// An invite link for a group, from [`Group::create_link`]. Everybody who has it can join. Its text
/// can be appended to a URL, and can be parsed from such a URL too.
///
/// A link made from a group's id alone has no secret. With it, users can join open groups, and
/// groups to which they were invited.
#[derive(Clone, PartialEq, Eq)]
pub struct Link {
    group: GroupId,
    secret: Bytes,
}

impl Link {
    /// The group.
    #[must_use]
    pub fn group(&self) -> GroupId {
        self.group
    }
}

impl From<GroupId> for Link {
    fn from(group: GroupId) -> Self {
        let secret = Bytes::new();
        Self { group, secret }
    }
}

impl fmt::Display for Link {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.secret[..] {
            [] => self.group.fmt(f),
            secret => write!(f, "{}.{}", self.group, id_text::encode(secret)),
        }
    }
}

impl fmt::Debug for Link {
    // Without the secret, which must not get into logs.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Link({})", self.group)
    }
}

impl FromStr for Link {
    type Err = ClientError;

    fn from_str(text: &str) -> Result<Self> {
        let wrong = || ClientError::Config("this is no link into a group".into());
        let end = text.trim().rsplit(['/', '#', '=']).next();
        let (group, secret) = match end.unwrap_or_default().split_once('.') {
            Some((group, secret)) => {
                let secret = id_text::decode::<SECRET_LEN>(secret).ok_or_else(wrong)?;
                (group, Bytes::copy_from_slice(&secret))
            }
            None => (end.unwrap_or_default(), Bytes::new()),
        };
        let group = group.parse().map_err(|_| wrong())?;
        Ok(Self { group, secret })
    }
}

/// What a new link allows, for [`Group::create_link`].
///
/// ```no_run
/// # async fn run(group: folkmoot_client::Group) -> folkmoot_client::Result<()> {
/// use folkmoot_client::NewLink;
///
/// let link = group.create_link(NewLink::new().uses(50)).await?;
/// println!("https://chat.example/join#{link}");
/// # Ok(()) }
/// ```
#[derive(Debug, Clone, Default)]
#[must_use]
pub struct NewLink {
    request: ChangeInvite,
}

impl NewLink {
    /// A link for any number of users, which is valid for 7 days.
    pub fn new() -> Self {
        Self::default()
    }

    /// Ends the link after this number of users has joined.
    pub fn uses(mut self, uses: u32) -> Self {
        self.request.uses = uses;
        self
    }

    /// Ends the link after this time, at most a year.
    pub fn valid_for(mut self, time: Duration) -> Self {
        // At least 1, because 0 would select the default.
        self.request.valid_ms = u64::try_from(time.as_millis()).unwrap_or(u64::MAX).max(1);
        self
    }

    /// Lets the admins decide about each user who has the link.
    pub fn approval(mut self) -> Self {
        self.request.approval = true;
        self
    }

    /// Lets people without an account create one with the link. Only group admins who are also
    /// owners or operators of the cluster can create such a link.
    pub fn accounts(mut self) -> Self {
        self.request.accounts = true;
        self
    }

    /// Like [`NewLink::accounts`], but creates guest accounts, which see only the groups to which
    /// somebody adds them. The accounts expire at `until_ms`, in milliseconds since 1970; 0 means
    /// never.
    pub fn guests(mut self, until_ms: u64) -> Self {
        self.request.account_kind = "guest".to_owned();
        self.request.account_until_ms = until_ms;
        self.accounts()
    }
}

/// A valid invitation into a group.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Invitation {
    /// The link. It has no secret if the invitation is for a specific user.
    pub link: Link,
    /// The invited user; `None`: anybody with the link.
    pub user: Option<UserId>,
    /// The member who invited.
    pub by: UserId,
    /// When the invitation ends, in milliseconds since 1970.
    pub until_ms: u64,
    /// How many users can join with it. 0: any number.
    pub uses: u32,
    /// How many users have joined with it, or asked to.
    pub used: u32,
    /// Whether an admin must approve each user.
    pub approval: bool,
}

/// A user who has asked to join a group.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Applicant {
    /// The user.
    pub user: UserId,
    /// The name that the user wants to have in the group.
    pub name: String,
    /// Why the user wants to join.
    pub reason: String,
    /// When the user asked, in milliseconds since 1970.
    pub asked_ms: u64,
}

/// The admins of a group have turned down this user's request to join.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct JoinRefusal {
    /// The group.
    pub group: GroupId,
    /// The name of the group.
    pub name: String,
    /// When the admins answered, in milliseconds since 1970.
    pub at_ms: u64,
}

/// What a user sees of a group before joining it.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Preview {
    /// The name of the group.
    pub name: String,
    /// The picture, for [`Client::picture_by`]. Empty: none.
    pub picture: Bytes,
    /// The number of members.
    pub members: u32,
    /// Whether an admin must approve new members.
    pub approval: bool,
    /// This user is a member already.
    pub member: bool,
    /// This user has asked to join, and no admin has answered yet.
    pub asked: bool,
}

/// The result of [`Client::join_by`].
#[derive(Debug, Clone)]
pub enum Joined {
    /// This user is a member.
    Member(Group),
    /// This user has asked to join. If an admin agrees, the group appears in the user's list.
    /// Otherwise it appears in [`Client::join_refusals`].
    Asked,
}

impl Client {
    /// Shows a group before this user joins it.
    ///
    /// # Errors
    /// `not_found` when the link has ended, was withdrawn or never existed. `banned` when this user
    /// is banned from the group.
    pub async fn preview(&self, link: &Link) -> Result<Preview> {
        let request = Request::PreviewGroup(PreviewGroup {
            group: link.group.to_bytes(),
            secret: link.secret.clone(),
        });
        let found: proto::GroupPreview = self.request(request).await?;
        Ok(Preview {
            name: found.name,
            picture: found.picture,
            members: found.members,
            approval: found.approval,
            member: found.member,
            asked: found.asked,
        })
    }

    /// Downloads a group's picture before this user joins. Pass the `picture` of the [`Preview`].
    ///
    /// # Errors
    /// As [`Client::preview`].
    pub async fn picture_by(&self, link: &Link, picture: &[u8]) -> Result<Download> {
        let secret = id_text::encode(&link.secret);
        let query = format!("?invite={secret}");
        self.group(link.group).download_with(picture, &query).await
    }

    /// Joins a group with a link. If its admins decide who joins, this asks them, with a reason of
    /// at most 200 characters. With an empty nick, this user has the same name as elsewhere. Changes
    /// nothing if this user is a member already.
    ///
    /// # Errors
    /// As [`Client::preview`]. `group_full` when there is no room.
    pub async fn join_by(
        &self,
        link: &Link,
        nick: impl Into<String>,
        reason: impl Into<String>,
    ) -> Result<Joined> {
        let request = Request::JoinBy(JoinBy {
            group: link.group.to_bytes(),
            secret: link.secret.clone(),
            nick: nick.into(),
            reason: reason.into(),
        });
        let joined: proto::Joined = self.request(request).await?;
        match joined.asked {
            true => Ok(Joined::Asked),
            false => Ok(Joined::Member(self.group(link.group))),
        }
    }

    /// This user's requests to join that admins have turned down. Each stays until the user
    /// dismisses it, asks again or joins. If no edge answers within 5 seconds, these are the ones
    /// in the local store.
    pub async fn join_refusals(&self) -> Vec<JoinRefusal> {
        self.own().asked().await;
        let state = self.own().lock();
        let refusals = state.all().filter_map(|(group, own)| {
            let refusal = own.join_refusal.as_ref()?;
            Some(JoinRefusal {
                group: *group,
                name: refusal.name.clone(),
                at_ms: refusal.at_ms,
            })
        });
        refusals.collect()
    }

    /// Removes a group from [`Client::join_refusals`], on all devices.
    ///
    /// # Errors
    /// When no edge answered in time.
    pub async fn dismiss_join_refusal(&self, group: GroupId) -> Result<()> {
        let update = UpdateOwn {
            dismiss_join_refusal: true,
            ..UpdateOwn::default()
        };
        self.group(group).update_own(update).await
    }
}

impl People {
    /// Declines the invitation of a user into a group. The user does not learn about it.
    ///
    /// # Errors
    /// When no edge answered in time.
    pub async fn decline(&self, user: UserId, group: GroupId) -> Result<Contact> {
        self.decide(UpdateContact {
            user: user.to_bytes(),
            decline: group.to_bytes(),
            ..UpdateContact::default()
        })
        .await
    }
}

/// Invitations and requests to join. Admins can invite users. So can all members if the group is
/// open or its [`Rules`](crate::Rules) let members add others.
impl Group {
    /// Makes a link with which users can join.
    ///
    /// # Errors
    /// When this user is not allowed to, the group has 100 valid invitations, or no edge was
    /// reachable in time.
    pub async fn create_link(&self, link: NewLink) -> Result<Link> {
        let made = self.change_invite(link.request).await?;
        let made = made.invites.into_iter().next().unwrap_or_default();
        Ok(Link {
            group: self.id,
            secret: made.secret,
        })
    }

    /// Invites a user, who then has 7 days to join. The user finds the invitation in
    /// [`Contact::invitations`]. If the user has blocked this one, no invitation appears there.
    ///
    /// # Errors
    /// As [`Group::create_link`]. Also when there is no such user.
    pub async fn invite(&self, user: UserId) -> Result<()> {
        let user = user.to_bytes();
        let invite = ChangeInvite {
            user,
            ..ChangeInvite::default()
        };
        self.change_invite(invite).await.map(drop)
    }

    /// Withdraws an invitation, so that nobody joins with it any more. Members withdraw their own
    /// invitations, and admins all of them.
    ///
    /// # Errors
    /// When this user is not allowed to, or no edge answered in time.
    pub async fn withdraw(&self, invitation: &Invitation) -> Result<()> {
        let invite = ChangeInvite {
            secret: invitation.link.secret.clone(),
            user: invitation
                .user
                .map(|user| user.to_bytes())
                .unwrap_or_default(),
            withdraw: true,
            ..ChangeInvite::default()
        };
        self.change_invite(invite).await.map(drop)
    }

    async fn change_invite(&self, change: ChangeInvite) -> Result<proto::Invites> {
        let request = Request::ChangeInvite(ChangeInvite {
            group: self.id.to_bytes(),
            ..change
        });
        self.client.request(request).await
    }

    /// The valid invitations: those of this user, or of all members if this user is an admin.
    ///
    /// # Errors
    /// When the group does not exist for this user, or no edge answered in time.
    pub async fn invitations(&self) -> Result<Vec<Invitation>> {
        let (invites, _) = self.invites(true).await?;
        let invites = invites.into_iter();
        Ok(invites.filter_map(|one| self.invitation(one)).collect())
    }

    /// The users who wait for an answer of the admins. Empty if this user is no admin.
    ///
    /// # Errors
    /// As [`Group::invitations`].
    pub async fn applicants(&self) -> Result<Vec<Applicant>> {
        let (_, applicants) = self.invites(false).await?;
        let applicants = applicants.into_iter().filter_map(|one| {
            Some(Applicant {
                user: UserId::from_slice(&one.user).ok()?,
                name: one.name,
                reason: one.reason,
                asked_ms: one.asked_ms,
            })
        });
        Ok(applicants.collect())
    }

    /// Lets a user join who has asked for it, or turns the user down. Changes nothing if another
    /// admin has answered already.
    ///
    /// # Errors
    /// When this user is no admin, the group is full, or no edge answered in time.
    pub async fn answer_applicant(&self, user: UserId, add: bool) -> Result<()> {
        let request = Request::AnswerApplicant(AnswerApplicant {
            group: self.id.to_bytes(),
            user: user.to_bytes(),
            add,
        });
        self.client.request(request).await
    }

    /// Reads the invitations and the applicants. With `first`, reads only the first page.
    async fn invites(&self, first: bool) -> Result<(Vec<proto::Invite>, Vec<proto::Applicant>)> {
        let (mut invites, mut applicants) = (Vec::new(), Vec::new());
        let mut page = Bytes::new();
        for _ in 0..=limits::APPLICANTS {
            let group = self.id.to_bytes();
            let request = Request::GetInvites(GetInvites { group, page });
            let answer: proto::Invites = self.client.request(request).await?;
            invites.extend(answer.invites);
            applicants.extend(answer.applicants);
            page = answer.next;
            if first || page.is_empty() {
                break;
            }
        }
        Ok((invites, applicants))
    }

    fn invitation(&self, one: proto::Invite) -> Option<Invitation> {
        Some(Invitation {
            link: Link {
                group: self.id,
                secret: one.secret,
            },
            user: UserId::from_slice(&one.user).ok(),
            by: UserId::from_slice(&one.by).ok()?,
            until_ms: one.until_ms,
            uses: one.uses,
            used: one.used,
            approval: one.approval,
        })
    }
}

#[cfg(test)]
mod tests;
