//! Moderation, and changes of messages.

use std::time::Duration;

use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{Ban, GetBan, JoinBody, Kind, MuteBody, Role, RoleBody, SlowBody};
use folkmoot_wire::{Code, UserId};
use prost::Message;

use crate::error::{ClientError, Result};
use crate::group::Group;
use crate::message::SendOptions;
use crate::receipt::Sent;

/// Edits, recalls and moderation. Each method that makes a change waits until it is committed.
impl Group {
    /// Replaces the text of this user's own message, and removes its kind and data.
    /// [`Group::edit_text`] keeps them, and [`Group::edit_with`] sets them.
    ///
    /// # Errors
    /// When another user sent the message, or as [`Group::send`].
    pub async fn edit(&self, seq: u64, text: impl Into<String>) -> Result<Sent> {
        let edit = SendOptions {
            kind: Kind::Edit,
            target: seq,
            ..SendOptions::text(text)
        };
        self.send_with(edit).await
    }

    /// Recalls a message. Members can recall their own messages, and admins all
    /// messages.
    ///
    /// # Errors
    /// When this user is not allowed to, or as [`Group::send`].
    pub async fn recall(&self, seq: u64) -> Result<Sent> {
        let recall = SendOptions {
            target: seq,
            ..SendOptions::of(Kind::Recall, Vec::new())
        };
        self.send_with(recall).await
    }

    /// Gives a member a role, which must be lower than this user's role. An
    /// owner can also make another member the owner, and becomes an admin.
    ///
    /// # Errors
    /// As [`Group::ban`].
    pub async fn set_role(&self, user: UserId, role: Role) -> Result<Sent> {
        let body = RoleBody { role: role as u32 };
        self.send_with_subject(user, Kind::Role, body.encode_to_vec())
            .await
    }

    /// Mutes a member until this time, in milliseconds since 1970. 0 ends the
    /// mute.
    ///
    /// # Errors
    /// As [`Group::ban`].
    pub async fn mute(&self, user: UserId, until_ms: u64) -> Result<Sent> {
        let body = MuteBody {
            until_ms,
            reason: String::new(),
        };
        self.send_with_subject(user, Kind::Mute, body.encode_to_vec())
            .await
    }

    /// Adds a user with a nick, whether the group is open or not.
    /// In an encrypted group, this also lets the user in.
    ///
    /// # Errors
    /// When this user is not an admin, the group is full, or it is encrypted and the other user has
    /// no keys.
    pub async fn add(&self, user: UserId, nick: impl Into<String>) -> Result<Sent> {
        let body = JoinBody {
            nick: nick.into(),
            role: 0,
        };
        let join = self.send_with_subject(user, Kind::Join, body.encode_to_vec());
        #[cfg(feature = "encryption")]
        if self.id.is_encrypted() {
            return self.client.encryption()?.add(self.id, user, join).await;
        }
        join.await
    }

    /// Removes a member. The user can join again if the group is open.
    ///
    /// # Errors
    /// As [`Group::ban`].
    pub async fn remove(&self, user: UserId) -> Result<Sent> {
        self.send_with_subject(user, Kind::Leave, Vec::new()).await
    }

    /// Removes a member and prevents the user from joining again.
    ///
    /// # Errors
    /// When this user is not an admin, or the other user's role is not lower.
    pub async fn ban(&self, user: UserId) -> Result<Sent> {
        self.send_with_subject(user, Kind::Ban, Vec::new()).await
    }

    /// Why this user is banned from the group, and until when. `None`: the user is not.
    ///
    /// # Errors
    /// When no edge answered in time.
    pub async fn own_ban(&self) -> Result<Option<Ban>> {
        let group = self.id.to_bytes();
        match self.client.request(Request::GetBan(GetBan { group })).await {
            Ok(ban) => Ok(Some(ban)),
            Err(ClientError::Fault(fault)) if fault.code == Code::NotFound => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Lifts a ban. The user can then join an open group again, or an admin can
    /// add the user.
    ///
    /// # Errors
    /// As [`Group::ban`].
    pub async fn unban(&self, user: UserId) -> Result<Sent> {
        self.send_with_subject(user, Kind::Unban, Vec::new()).await
    }

    /// Sets the minimum time between two messages of a member, at most six
    /// hours. Zero ends slow mode. Admins are exempt.
    ///
    /// # Errors
    /// When this user is not an admin, or the time is too long.
    pub async fn set_slow_mode(&self, between: Duration) -> Result<Sent> {
        let interval_ms = u64::try_from(between.as_millis()).unwrap_or(u64::MAX);
        let body = SlowBody {
            interval_ms,
            reason: String::new(),
        };
        let slow = SendOptions::of(Kind::Slow, body.encode_to_vec());
        self.send_with(slow).await
    }

    /// Closes the group. Nobody can open it again, but members can still read it and leave it.
    ///
    /// # Errors
    /// When this user is not the owner.
    pub async fn dissolve(&self) -> Result<Sent> {
        let dissolve = SendOptions::of(Kind::Dissolve, Vec::new());
        self.send_with(dissolve).await
    }

    /// Sends an entry of this kind with `user` as its subject, such as a ban or a change of role.
    async fn send_with_subject(&self, user: UserId, kind: Kind, body: Vec<u8>) -> Result<Sent> {
        let act = SendOptions {
            subject: Some(user),
            ..SendOptions::of(kind, body)
        };
        self.send_with(act).await
    }
}
