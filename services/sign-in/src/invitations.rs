//! Invitation links with which people create an account and join a group, and the creation of a
//! team's first group.

use std::net::IpAddr;

use bytes::Bytes;
use folkmoot_actions::commands::{self, NewGroup};
use folkmoot_actions::{entrance, invite_holds, invites_of, kinds};
use folkmoot_edge::auth::accounts::ACCOUNT_REALM;
use folkmoot_wire::entry::SALT_LEN;
use folkmoot_wire::proto::{
    Append, AskToJoin, GroupValue, Invite, JoinBody, Kind, SetInvite, command,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{
    ClientMsgId, Code, Fault, GroupId, MessageId, Slot, UserId, id_text, limits, text,
};
use tokio::time::Instant;

use crate::accounts::{NewAccount, Proof};
use crate::guesses::Attempt;
use crate::refusal::Refusal;
use crate::state::{SignIn, Source};

/// A valid invitation link: the group that it leads to, and the account that it creates.
pub struct Invitation {
    pub group: GroupId,
    pub name: String,
    pub members: u32,
    /// Whether an admin must approve the join.
    pub approval: bool,
    /// The kind of user that the new account gets; empty: the default kind.
    pub kind: String,
    /// When the new account expires, in milliseconds since 1970; 0: never.
    pub until_ms: u64,
    secret: Bytes,
    is_used_up: bool,
}

/// An account that was created with an invitation. The user has joined the group or, if `asked` is
/// set, waits for an admin's approval.
pub struct Entered {
    pub user: UserId,
    pub proof: Proof,
    pub group: GroupId,
    pub asked: bool,
}

/// Reads `GROUP.SECRET`.
fn parse(link: &str) -> Option<(GroupId, [u8; limits::SECRET_LEN])> {
    let (group, secret) = link.split_once('.')?;
    Some((group.parse().ok()?, id_text::decode(secret)?))
}

impl SignIn {
    /// Returns the invitation of a link that can create an account. Does not consume a use of the
    /// link.
    ///
    /// # Errors
    /// [`Refusal::LinkEnded`], or when the home of the group is unreachable.
    pub async fn check_invitation(&self, link: &str) -> Result<Invitation, Refusal> {
        let invitation = self.invitation(link).await?;
        match invitation.is_used_up {
            true => Err(Refusal::LinkEnded),
            false => Ok(invitation),
        }
    }

    /// Like `check_invitation`, but also accepts a link whose uses are exhausted.
    pub(crate) async fn invitation(&self, link: &str) -> Result<Invitation, Refusal> {
        let (group, secret) = parse(link).ok_or(Refusal::LinkEnded)?;
        let read = tokio::try_join!(
            self.cluster_port.row_at_home(group, RowKey::Group),
            self.cluster_port.row_at_home(group, RowKey::Invites),
        );
        let (value, invites) = read.map_err(Refusal::LinkEnded.instead_of(Code::NotFound))?;
        let now_ms = self.cluster_port.wall_ms();
        let invite = invites_of(invites).invites.into_iter().find(|invite| {
            // These hashes are compared in constant time.
            let has_secret = blake3::hash(&invite.secret) == blake3::hash(&secret);
            let has_time = !(1..=now_ms).contains(&invite.account_until_ms);
            has_secret && has_time && invite.until_ms > now_ms
        });
        let value: Option<GroupValue> = value.and_then(|row| row.content());
        let (value, invite) = value.zip(invite).ok_or(Refusal::LinkEnded)?;
        let may = UserId::from_slice(&invite.by).is_ok_and(|by| self.may_invite_accounts(by));
        if value.dissolved
            || (invite.accounts && !may)
            || !invite_holds(&*self.cluster_port, group, &value, &invite).await?
        {
            return Err(Refusal::LinkEnded);
        }
        let is_used_up = invite.uses > 0 && invite.used >= invite.uses;
        if !invite.accounts {
            return Err(match is_used_up {
                true => Refusal::LinkEnded,
                false => Refusal::LinkForAccounts,
            });
        }
        Ok(Invitation {
            kind: invite.account_kind,
            until_ms: invite.account_until_ms,
            group,
            name: value.name,
            members: value.member_count,
            approval: invite.approval && !value.open,
            is_used_up,
            secret: invite.secret,
        })
    }

    /// Creates an account with a link, and joins the link's group. The callback `admit` is called
    /// with the user before anybody can see them.
    ///
    /// # Errors
    /// [`Refusal::LinkEnded`], [`Refusal::NameTaken`], `too_many_requests`, the refusal of the group
    /// or of `admit`, or when a shard is unreachable.
    pub async fn use_invitation<F: Future<Output = Result<(), Fault>>>(
        &self,
        link: &str,
        new: &NewAccount,
        client: Option<IpAddr>,
        admit: impl FnOnce(UserId) -> F,
    ) -> Result<Entered, Refusal> {
        let attempt = Attempt::by(client);
        self.guesses.count(&attempt, Instant::now())?;
        let entered = self.create_invited(link, new, admit).await;
        // A whole office may join from one address. Only guesses of links and of names count.
        if !matches!(entered, Err(Refusal::LinkEnded | Refusal::NameTaken)) {
            self.guesses.forgive(&attempt);
        }
        entered
    }

    /// Does the work of `use_invitation`, without its rate limit.
    async fn create_invited<F: Future<Output = Result<(), Fault>>>(
        &self,
        link: &str,
        new: &NewAccount,
        admit: impl FnOnce(UserId) -> F,
    ) -> Result<Entered, Refusal> {
        let invitation = self.invitation(link).await?;
        if invitation.kind != kinds::GUEST {
            self.check_passwords_are_open()?;
        }
        let user = match invitation.is_used_up {
            // This person may have taken the last use in an attempt that failed afterwards.
            true => self.find(&new.name).await?.ok_or(Refusal::LinkEnded)?,
            false => self.resolve(ACCOUNT_REALM, &new.name).await?,
        };
        if self.account(user, Source::Home).await?.exists() {
            return Err(match invitation.is_used_up {
                true => Refusal::LinkEnded,
                false => Refusal::NameTaken,
            });
        }
        let hash = self.hash(&new.password).await?;
        admit(user).await?;
        let asked = self.follow(&invitation, user, &new.nick).await?;
        Ok(Entered {
            user,
            proof: self.create(user, new, hash).await?,
            group: invitation.group,
            asked,
        })
    }

    /// Joins the link's group for a user whose account is about to be created. The join comes
    /// first, because it counts the use of the link. Returns whether the user has to wait for an
    /// admin.
    pub(crate) async fn follow(
        &self,
        invitation: &Invitation,
        user: UserId,
        nick: &str,
    ) -> Result<bool, Refusal> {
        // The user who took the link's last use has its kind already.
        if !invitation.is_used_up {
            self.apply_invited_kind(invitation, user).await?;
        }
        let joined = self.join(invitation, user, nick).await;
        joined.map_err(Refusal::LinkEnded.instead_of(Code::NotFound))
    }

    /// Gives the future account the invitation's kind and expiry time, so that it never has more
    /// rights than these allow.
    async fn apply_invited_kind(&self, invitation: &Invitation, user: UserId) -> Result<(), Fault> {
        let cluster_port = &*self.cluster_port;
        if !kinds::are_in_use(cluster_port.placement().state()) {
            return Ok(());
        }
        // With the default kind, the user would enter the team's groups without waiting for the
        // admin's approval.
        let kind = match invitation.kind.as_str() {
            "" if invitation.approval => kinds::APPLICANT,
            kind => kind,
        };
        let op = kinds::change(
            cluster_port,
            user,
            Some(kind.to_owned()),
            Some(invitation.until_ms),
        )?;
        cluster_port.propose(user.self_group(), op).await.map(drop)
    }

    /// Joins the invitation's group, or asks to join it. Returns whether the user has to wait for
    /// an admin.
    async fn join(&self, invitation: &Invitation, user: UserId, nick: &str) -> Result<bool, Fault> {
        let (group, pass) = (invitation.group, invitation.secret.clone());
        let found = entrance(&*self.cluster_port, group, user, &pass).await?;
        if found.member || found.asked {
            return Ok(!found.member);
        }
        if invitation.is_used_up {
            return Err(Code::NotFound.into());
        }
        let op = if found.approval {
            command::Op::AskToJoin(AskToJoin {
                user: user.to_bytes(),
                pass,
                name: nick.to_owned(),
                reason: String::new(),
            })
        } else {
            let body = JoinBody {
                nick: nick.to_owned(),
                role: 0,
            };
            let join = Append {
                pass,
                ..Append::with_body(Kind::Join as i32, &body)
            };
            command::Op::Append(self.append(user, nick, join)?)
        };
        self.cluster_port.propose(group, op).await?;
        Ok(found.approval)
    }

    /// Checks and cleans the name of a team. Returns `None` if the name is empty.
    ///
    /// # Errors
    /// If it is too long.
    pub fn team_name(team: &str) -> Result<Option<String>, Fault> {
        let team = text::clean_name(team);
        text::check_length("team", &team, limits::NAME_MAX)?;
        Ok((!team.is_empty()).then_some(team))
    }

    /// Creates the first group of a team, with a link that creates accounts. Returns the group and
    /// the link.
    ///
    /// # Errors
    /// When the home of the group is unreachable.
    pub async fn create_team(
        &self,
        owner: UserId,
        account: &NewAccount,
        name: String,
    ) -> Result<(GroupId, String), Fault> {
        let placement = self.cluster_port.placement();
        let region = match placement.jurisdiction(owner.region()) {
            Some(_) => Some(owner.region()),
            None => placement.region_id(&self.cluster_port.region()),
        };
        let slot = Slot(u16::from_be_bytes(self.random()));
        let group = GroupId::new(region.ok_or(Code::UnknownRegion)?, slot, self.random());
        let first = commands::create_group(NewGroup {
            name: &name,
            nick: &account.nick,
            in_team: true,
            ..NewGroup::default()
        })?;
        let create = command::Op::Append(self.append(owner, &account.nick, first)?);
        self.cluster_port.propose(group, create).await?;
        let secret: [u8; limits::SECRET_LEN] = self.random();
        let invite = command::Op::SetAccountInvite(SetInvite {
            user: owner.to_bytes(),
            invite: Some(Invite {
                secret: Bytes::copy_from_slice(&secret),
                until_ms: self.cluster_port.wall_ms() + limits::INVITE_MS,
                ..Invite::default()
            }),
            withdrawn: false,
        });
        self.cluster_port.propose(group, invite).await?;
        Ok((group, format!("{group}.{}", id_text::encode(&secret))))
    }

    /// Fills in the sender and the ids of an entry, for a user who has no connection yet.
    fn append(&self, sender: UserId, nick: &str, entry: Append) -> Result<Append, Fault> {
        let (hlc, node) = (self.cluster_port.stamp()?, self.cluster_port.node());
        Ok(Append {
            id: MessageId { hlc, node }.to_bytes(),
            sender: sender.to_bytes(),
            sender_name: nick.to_owned(),
            device: u64::from_be_bytes(self.random()),
            client_msg_id: ClientMsgId::new(hlc, u64::from_be_bytes(self.random())).to_bytes(),
            salt: Bytes::copy_from_slice(&self.random::<SALT_LEN>()),
            ..entry
        })
    }
}
