//! Encrypted conversations: the user's keys and devices, and who can read.

use std::sync::Arc;

use folkmoot_keys::Error as KeysError;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{EncryptionMode, OpenDirect};
use folkmoot_wire::{DeviceId, GroupId, UserId};
use tokio::sync::watch;
use tokio::time::timeout;

use crate::client::Client;
use crate::error::{ClientError, Result};
use crate::event::Events;
use crate::group::{Group, NewGroup};
use crate::keyring::values::{KeyAccess, KeyDevice, KeyState, KeyStatus, SafetyNumber};
use crate::keyring::{ASK_FOR_KEYS_EVERY, Keyring, Wish, to_the_end};
use crate::keys::{Keys, turned_off};
use crate::receipt::Sent;

/// The keys of a client. Once a conversation is encrypted, its [`Group`] works like any other.
///
/// ```no_run
/// # async fn run(client: folkmoot_client::Client, bob: folkmoot_client::UserId) -> folkmoot_client::Result<()> {
/// let encryption = client.encryption()?;
/// if encryption.state().await? == folkmoot_client::KeyState::NoKeys {
///     println!("Save your recovery key: {}", encryption.set_up().await?);
/// }
/// encryption.open_direct(bob).await?.send("only for you").await?;
/// # Ok(()) }
/// ```
///
/// Each call also fails when no edge answers in time, or the store cannot write. If you drop its
/// future, the client still carries it out.
#[derive(Debug, Clone)]
pub struct Encryption {
    client: Client,
    keyring: Arc<Keyring>,
}

/// Says when keys may have changed.
#[derive(Debug)]
pub struct KeyUpdates {
    changes: watch::Receiver<()>,
    /// Ends with the client.
    events: Events,
}

impl KeyUpdates {
    /// Waits until the state, the devices, or the status of an active group may be different. `None`
    /// if the client was closed.
    pub async fn next(&mut self) -> Option<()> {
        loop {
            tokio::select! {
                biased;
                changed = self.changes.changed() => return changed.ok(),
                event = self.events.next() => drop(event?),
            }
        }
    }
}

impl Client {
    /// The keys of this client.
    ///
    /// # Errors
    /// Without [`ClientBuilder::encryption`](crate::ClientBuilder::encryption).
    pub fn encryption(&self) -> Result<Encryption> {
        Ok(Encryption {
            keyring: self.keyring().ok_or_else(turned_off)?,
            client: self.clone(),
        })
    }
}

impl Encryption {
    /// Which new conversations the operator wants encrypted, as the last session has told.
    #[must_use]
    pub fn mode(&self) -> EncryptionMode {
        self.keyring.mode()
    }

    /// Reports changes from now on.
    #[must_use]
    pub fn updates(&self) -> KeyUpdates {
        KeyUpdates {
            changes: self.keyring.changes(),
            events: self.client.events(),
        }
    }

    /// The last 200 things that happened to keys, for a report of a problem. They contain neither keys
    /// nor texts.
    #[must_use]
    pub fn key_events(&self) -> Vec<String> {
        self.keyring.events()
    }

    /// Whether this device has the keys of its user. If it has, this needs no connection.
    ///
    /// # Errors
    /// When no edge answered in time.
    pub async fn state(&self) -> Result<KeyState> {
        if self.keyring.is_online() || self.keyring.key_state() != KeyState::Ready {
            let keyring = self.keyring.clone();
            to_the_end(async move { keyring.refresh().await }).await?;
        }
        Ok(self.keyring.key_state())
    }

    /// Makes the first keys of this user. Returns the recovery key, which the user must save: no
    /// device keeps it.
    ///
    /// # Errors
    /// `already_exists` if the user has keys.
    pub async fn set_up(&self) -> Result<String> {
        let keyring = self.keyring.clone();
        to_the_end(async move { keyring.set_up().await }).await
    }

    /// A key for [`Encryption::new_keys`] or [`Encryption::new_recovery_key`]. This changes nothing. Let
    /// the user save it first, and keep the old one until that call has succeeded: after an error, one
    /// of the two works. Then repeat the call with the same key, on this device.
    ///
    /// # Errors
    /// When the client has ended.
    pub fn draw_recovery_key(&self) -> Result<String> {
        self.keyring.draw_recovery_key()
    }

    /// Replaces the keys of this user, after a theft or when all is lost. All other devices need a new
    /// link, and contacts see another safety number. Unless this device has the old keys, earlier
    /// messages stay unreadable, and members must let the user in. Then wait for
    /// [`Encryption::finish_rekeys`].
    ///
    /// # Errors
    /// `invalid` if the recovery key is mistyped, or was used before: pass a newly
    /// [drawn](Encryption::draw_recovery_key) one.
    pub async fn new_keys(&self, recovery_key: &str) -> Result<()> {
        let (keyring, key) = (self.keyring.clone(), recovery_key.to_owned());
        to_the_end(async move { keyring.new_keys(&key).await }).await
    }

    /// Replaces the recovery key with a [drawn](Encryption::draw_recovery_key) one.
    ///
    /// # Errors
    /// As [`Encryption::new_keys`], and `forbidden` if this device has no keys.
    pub async fn new_recovery_key(&self, recovery_key: &str) -> Result<()> {
        let (keyring, key) = (self.keyring.clone(), recovery_key.to_owned());
        to_the_end(async move { keyring.new_recovery_key(&key).await }).await
    }

    /// Whether this device has made a recovery key that the user may not have, as after a lost answer.
    /// Look at each start, and offer a [new one](Encryption::new_recovery_key).
    #[must_use]
    pub fn is_recovery_key_unsaved(&self) -> bool {
        self.keyring.is_recovery_key_unsaved()
    }

    /// Notes that the user has saved the recovery key.
    ///
    /// # Errors
    /// When the store cannot write.
    pub async fn mark_recovery_key_saved(&self) -> Result<()> {
        let keyring = self.keyring.clone();
        to_the_end(async move { keyring.mark_recovery_key_saved().await }).await
    }

    /// Gives this device the keys. Case, spaces, and O for 0 do not matter. If ten devices have keys,
    /// one that is overdue with its monthly renewal ends, or else the one that was added last.
    ///
    /// # Errors
    /// `invalid` for a mistyped key, `forbidden` for a replaced one or that of another user.
    pub async fn recover(&self, recovery_key: &str) -> Result<()> {
        let (keyring, typed) = (self.keyring.clone(), recovery_key.to_owned());
        to_the_end(async move {
            keyring
                .change_own(|device, rows, about| Ok(device.recover(rows, &typed, about)?))
                .await
        })
        .await
    }

    /// On a new device: the text that a device with keys must [approve](Encryption::approve_link).
    /// Show it as a QR code, and never send it through the chat.
    ///
    /// # Errors
    /// `already_exists` if this device has the keys.
    pub async fn request_link(&self) -> Result<String> {
        let keyring = self.keyring.clone();
        to_the_end(async move { keyring.request_link().await }).await
    }

    /// The name that the device of a link has given itself.
    ///
    /// # Errors
    /// When this is no link, or one of another user.
    pub fn read_link(&self, link: &str) -> Result<String> {
        let link = folkmoot_keys::read_link(link)?;
        if link.user != *self.client.user().as_bytes() {
            return Err(KeysError::OtherUser.into());
        }
        Ok(link.name)
    }

    /// Lets the device of a link read everything. Always ask the user first.
    ///
    /// # Errors
    /// As [`Encryption::read_link`], when this device has no keys, or ten devices have.
    pub async fn approve_link(&self, link: &str) -> Result<()> {
        let (keyring, link) = (self.keyring.clone(), link.to_owned());
        to_the_end(async move {
            keyring
                .change_own(|device, _, about| Ok(device.approve_link(&link, about)?))
                .await
        })
        .await
    }

    /// Waits until this device has the keys, as after its link was approved.
    ///
    /// # Errors
    /// When the client has ended.
    pub async fn wait_until_ready(&self) -> Result<()> {
        let mut updates = self.updates();
        while self.keyring.key_state() != KeyState::Ready {
            if let Ok(update) = timeout(ASK_FOR_KEYS_EVERY, updates.next()).await {
                update.ok_or_else(|| self.client.ended())?;
            } else if let Err(error) = self.state().await {
                tracing::debug!(%error, "cannot ask for the keys now: trying again");
            }
        }
        Ok(())
    }

    /// The devices of this user that have the keys. Empty unless this is one of them.
    ///
    /// # Errors
    /// As [`Encryption::state`].
    pub async fn devices(&self) -> Result<Vec<KeyDevice>> {
        self.state().await?;
        self.keyring.devices()
    }

    /// Clears [`KeyDevice::is_new`] on this device.
    ///
    /// # Errors
    /// When the store cannot write.
    pub async fn mark_device_seen(&self, device: DeviceId) -> Result<()> {
        let keyring = self.keyring.clone();
        to_the_end(async move { keyring.mark_device_seen(device).await }).await
    }

    /// Takes the keys from a device, and returns once it can read no later message in any
    /// conversation. Call it for this device before the user signs out, after
    /// [`Self::finish_rekeys`]: it then deletes its keys, and the user's next device changes those of
    /// the conversations.
    ///
    /// # Errors
    /// `target_not_found` for an unknown device, `forbidden` for the last one while the recovery key is
    /// unsaved. If a conversation fails, the client retries by itself,
    /// also after a restart: call this again to learn when it is done.
    pub async fn end_device(&self, device: DeviceId) -> Result<()> {
        let (keyring, is_this) = (self.keyring.clone(), device == self.client.device());
        to_the_end(async move {
            keyring.unlist(device).await?;
            if is_this {
                Ok(())
            } else {
                keyring.check_all().await
            }
        })
        .await
    }

    /// Returns once no former device or key of this user opens later messages in any conversation. The
    /// client works towards that by itself, while it runs.
    ///
    /// # Errors
    /// Names a conversation that is not done, with the reason.
    pub async fn finish_rekeys(&self) -> Result<()> {
        let keyring = self.keyring.clone();
        to_the_end(async move { keyring.check_all().await }).await
    }

    /// Whether a user has a device with keys, and so can take part.
    ///
    /// # Errors
    /// When the home of that user does not answer.
    pub async fn has_keys(&self, user: UserId) -> Result<bool> {
        let keyring = self.keyring.clone();
        to_the_end(async move { keyring.has_keys(user).await }).await
    }

    /// The number to compare with a contact.
    ///
    /// # Errors
    /// `forbidden` if one of the two has no keys.
    pub async fn safety_number(&self, user: UserId) -> Result<SafetyNumber> {
        let keyring = self.keyring.clone();
        to_the_end(async move { keyring.safety_number(user).await }).await
    }

    /// Accepts the keys of the `digits` that the user has seen, and notes whether the two have
    /// compared them. If so, other keys of this contact need this call again.
    ///
    /// # Errors
    /// `conflict` if the number is another one.
    pub async fn set_compared(&self, user: UserId, digits: &str, compared: bool) -> Result<()> {
        let (keyring, digits) = (self.keyring.clone(), digits.to_owned());
        to_the_end(async move { keyring.set_compared(user, &digits, compared).await }).await
    }

    /// Creates an encrypted group, for up to 200 members. They read from their entry on.
    ///
    /// # Errors
    /// When this device has no keys, or the operator has turned encryption off.
    pub async fn create_group(&self, group: NewGroup) -> Result<Group> {
        self.require_own_keys().await?;
        let group = self.client.create(group, true).await?;
        let is_right = group.id.is_encrypted() && group.id.is_group();
        self.begin(group, is_right).await
    }

    /// Opens the encrypted chat with `peer`, which is another group than their normal one.
    ///
    /// # Errors
    /// As [`Encryption::create_group`], and when the other user has no keys.
    pub async fn open_direct(&self, peer: UserId) -> Result<Group> {
        self.require_keys_of(peer).await?;
        let request = OpenDirect {
            peer: peer.to_bytes(),
            encrypted: true,
            ..OpenDirect::default()
        };
        let group = self.client.group_made(Request::OpenDirect(request)).await?;
        let is_right = group.id == GroupId::encrypted_direct(&self.client.user(), &peer);
        self.begin(group, is_right).await
    }

    async fn begin(&self, group: Group, is_right: bool) -> Result<Group> {
        if !is_right {
            return Err(ClientError::Protocol(
                "it has answered with another conversation than an encrypted one".into(),
            ));
        }
        // The group exists, and a caller who tried again would make a second one. Its first message
        // makes up for a failure, or reports it.
        let _ = self.status(group.id).await;
        Ok(group)
    }

    async fn require_own_keys(&self) -> Result<()> {
        if self.keyring.key_state() != KeyState::Ready && self.state().await? != KeyState::Ready {
            KeyAccess::NoKeys.require_ready()?;
        }
        Ok(())
    }

    async fn require_keys_of(&self, user: UserId) -> Result<()> {
        self.require_own_keys().await?;
        if !self.has_keys(user).await? {
            KeyAccess::Alone.require_ready()?;
        }
        Ok(())
    }

    /// Brings the keys of a conversation up to date, and says who waits and what has changed.
    ///
    /// # Errors
    /// When the group is not encrypted, or does not exist for this user.
    pub async fn status(&self, group: GroupId) -> Result<KeyStatus> {
        self.settle(group, Wish::default()).await
    }

    /// Lets [waiting](KeyStatus::waiting) members read from now on. Every member who reads can do this.
    /// Ask the user first: a node can make anybody a member.
    ///
    /// # Errors
    /// When this device cannot write, or one of the users has no keys or no room. The others are in.
    pub async fn let_in(&self, group: GroupId, users: &[UserId]) -> Result<()> {
        let wish = Wish {
            let_in: users.to_vec(),
            restart: false,
        };
        Ok(self.settle(group, wish).await?.access.require_ready()?)
    }

    /// Gives the readers of a conversation wholly new keys, if it is [stuck](KeyAccess::Stuck) or none
    /// of them is left to let this user in. Earlier messages stay readable. A member who has no
    /// device with a current key package must be let in again.
    ///
    /// # Errors
    /// When this user is no admin, and others still have keys.
    pub async fn restart(&self, group: GroupId) -> Result<()> {
        let wish = Wish {
            let_in: Vec::new(),
            restart: true,
        };
        Ok(self.settle(group, wish).await?.access.require_ready()?)
    }

    async fn settle(&self, group: GroupId, wish: Wish) -> Result<KeyStatus> {
        let keyring = self.keyring.clone();
        to_the_end(async move { keyring.settle(group, wish).await }).await
    }

    /// Makes a user a member with `join`, and lets them in.
    pub(crate) async fn add(
        &self,
        group: GroupId,
        user: UserId,
        join: impl Future<Output = Result<Sent>>,
    ) -> Result<Sent> {
        self.require_keys_of(user).await?;
        let sent = join.await?;
        self.let_in(group, &[user]).await?;
        Ok(sent)
    }
}
