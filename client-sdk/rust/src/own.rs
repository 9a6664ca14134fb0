//! The user's private state for a group: a draft, deleted messages, private notices, and a
//! temporary mute. All of the user's devices share it, and nobody else sees it.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{OwnStates, TellMember, UpdateOwn};
use folkmoot_wire::{UserId, limits};

use crate::client::Client;
use crate::error::Result;
use crate::group::Group;
use crate::own_state::{Notice, Own};

impl Group {
    /// The user's unsent draft in this group, from any of their devices.
    pub async fn draft(&self) -> String {
        let own = self.client.own();
        own.restored().await;
        own.lock().draft(&self.id).to_owned()
    }

    /// Saves what the user is writing. The local store has it at once, and the user's other devices
    /// a few seconds after the last change. If the user writes on two devices at once, both texts
    /// are kept. A draft of more than 4 KiB stays on this device. Sending a message does not clear
    /// the draft: set an empty text for that.
    pub fn set_draft(&self, text: impl Into<String>) {
        self.client.own().set_draft(self.id, text.into());
    }

    /// Deletes messages for this user, on all devices. Nobody else notices.
    ///
    /// # Errors
    /// When one of the messages does not exist, the user has deleted 500
    /// messages one by one, or no edge answered in time.
    pub async fn hide(&self, seqs: &[u64]) -> Result<()> {
        for seqs in seqs.chunks(limits::HIDE_AT_ONCE) {
            self.update_own(UpdateOwn {
                hide: seqs.to_vec(),
                ..UpdateOwn::default()
            })
            .await?;
        }
        Ok(())
    }

    /// Deletes all current messages of the group for this user, on all devices.
    /// Nobody else notices.
    ///
    /// # Errors
    /// As [`Group::hide`].
    pub async fn clear(&self) -> Result<()> {
        let head = self.info().await?.head.unwrap_or_default();
        self.update_own(UpdateOwn {
            clear_to: head.seq,
            ..UpdateOwn::default()
        })
        .await
    }

    /// Turns off notifications for a time, on all devices.
    /// [`Conversation::muted_until_ms`](crate::Conversation) shows it. Zero turns
    /// them on again. [`Group::update_self`] mutes a group permanently.
    ///
    /// # Errors
    /// When this user is not a member, or no edge answered in time.
    pub async fn mute_for(&self, time: Duration) -> Result<()> {
        self.update_own(UpdateOwn {
            mute_for_ms: Some(u64::try_from(time.as_millis()).unwrap_or(u64::MAX)),
            ..UpdateOwn::default()
        })
        .await
    }

    /// Shows a line of text to one member, and to nobody else. Only admins can
    /// do this. The text can have 300 characters, and members see it for 30 days.
    ///
    /// # Errors
    /// When this user is no admin or the other one no member, or no edge
    /// was reachable in time.
    pub async fn tell(&self, user: UserId, text: impl Into<String>) -> Result<()> {
        let request = Request::TellMember(TellMember {
            group: self.id.to_bytes(),
            client_msg_id: Bytes::new(),
            user: user.to_bytes(),
            text: text.into(),
        });
        self.client.request(request).await
    }

    /// The private notices for this user, the oldest one first.
    pub async fn notices(&self) -> Vec<Notice> {
        let own = self.client.own();
        own.restored().await;
        own.notices(&self.id)
    }

    pub(crate) async fn update_own(&self, update: UpdateOwn) -> Result<()> {
        let group = self.id.to_bytes();
        let request = Request::UpdateOwn(UpdateOwn { group, ..update });
        let states: OwnStates = self.client.request(request).await?;
        self.client.own().take(states);
        Ok(())
    }
}

impl Client {
    /// The user's private state for all groups. The first call starts the task that keeps it in
    /// sync.
    pub(crate) fn own(&self) -> &Arc<Own> {
        let own = &self.shared().own;
        own.follow(|| (self.commands(), self.events()));
        own
    }
}
