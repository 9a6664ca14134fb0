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
use crate::keyring::{ASK_FOR_KEYS_EVERY, Keyring, SyncOptions, run_uncancellable};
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

/// Notifies the application when keys may have changed.
#[derive(Debug)]
pub struct KeyUpdates {
    changes: watch::Receiver<()>,
    /// Used only to notice that the client was closed.
    events: Events,
}

impl KeyUpdates {
    /// Waits until the state, the devices, or the status of an active group may be different. `None`
    /// if the client was closed.
    pub async fn next(&mut self) -> Option<()> {
        self.events.wait_for(&mut self.changes).await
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
    /// Which new conversations the operator wants encrypted, as reported in the latest session.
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

    /// Returns the last 200 events that concerned keys, for a bug report. They contain neither keys
    /// nor message texts.
    #[must_use]
    pub fn key_events(&self) -> Vec<String> {
        self.keyring.events()
    }

    /// Whether this device has its user's keys. If it does, the call works offline.
    ///
    /// # Errors
    /// When no edge answered in time.
    pub async fn state(&self) -> Result<KeyState> {
        if self.keyring.is_online() || self.keyring.key_state() != KeyState::Ready {
            let keyring = self.keyring.clone();
            run_uncancellable(async move { keyring.refresh().await }).await?;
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
        run_uncancellable(async move { keyring.set_up().await }).await
    }

    /// Generates a recovery key for [`Encryption::new_keys`] or [`Encryption::new_recovery_key`],
    /// without changing anything. Have the user save it first, and keep the old key until that call
    /// has succeeded: after an error, either the old or the new key is valid. After an error,
    /// repeat the call with the same key, on this device.
    ///
    /// # Errors
    /// When the client has ended.
    pub fn draw_recovery_key(&self) -> Result<String> {
        self.keyring.draw_recovery_key()
    }

    /// Replaces this user's keys, after a theft or when all keys are lost. All other devices must
    /// be linked again, and contacts see a new safety number. Unless this device has the old keys,
    /// earlier messages stay unreadable, and other members must let the user in again. Afterwards,
    /// wait for [`Encryption::finish_rekeys`].
    ///
    /// # Errors
    /// `invalid` if the recovery key is mistyped, or was used before: pass a newly
    /// [drawn](Encryption::draw_recovery_key) one.
    pub async fn new_keys(&self, recovery_key: &str) -> Result<()> {
        let (keyring, key) = (self.keyring.clone(), recovery_key.to_owned());
        run_uncancellable(async move { keyring.new_keys(&key).await }).await
    }

    /// Replaces the recovery key with a [drawn](Encryption::draw_recovery_key) one.
    ///
    /// # Errors
    /// As [`Encryption::new_keys`], and `forbidden` if this device has no keys.
    pub async fn new_recovery_key(&self, recovery_key: &str) -> Result<()> {
        let (keyring, key) = (self.keyring.clone(), recovery_key.to_owned());
        run_uncancellable(async move { keyring.new_recovery_key(&key).await }).await
    }

    /// Whether this device has created a recovery key that the user may not have saved, for example
    /// after a lost response. Check this at each start, and offer a [new
    /// one](Encryption::new_recovery_key).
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
        run_uncancellable(async move { keyring.mark_recovery_key_saved().await }).await
    }

    /// Restores the user's keys on this device from the recovery key. Case and spaces are ignored,
    /// and O is read as 0. If ten devices already have keys, one of them loses its keys: one that
    /// is overdue with its monthly renewal, or else the one added last.
    ///
    /// # Errors
    /// `invalid` for a mistyped key, `forbidden` for a replaced one or that of another user.
    pub async fn recover(&self, recovery_key: &str) -> Result<()> {
        let (keyring, typed) = (self.keyring.clone(), recovery_key.to_owned());
        run_uncancellable(async move {
            keyring
                .change_own(|device, rows, about| Ok(device.recover(rows, &typed, about)?))
                .await
        })
        .await
    }

    /// Call this on a new device. Returns a link text that a device with keys must
    /// [approve](Encryption::approve_link). Show it as a QR code, and never send it through the
    /// chat.
    ///
    /// # Errors
    /// `already_exists` if this device has the keys.
    pub async fn request_link(&self) -> Result<String> {
        let keyring = self.keyring.clone();
        run_uncancellable(async move { keyring.request_link().await }).await
    }

    /// Returns the name that the new device has given itself in a text from
    /// [`Encryption::request_link`].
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

    /// Gives the keys to the device that created `link`, so that it can read everything. Always ask
    /// the user first.
    ///
    /// # Errors
    /// As [`Encryption::read_link`], when this device has no keys, or ten devices have.
    pub async fn approve_link(&self, link: &str) -> Result<()> {
        let (keyring, link) = (self.keyring.clone(), link.to_owned());
        run_uncancellable(async move {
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

    /// Lists this user's devices that have the keys. Empty if this device does not have them.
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
        run_uncancellable(async move { keyring.mark_device_seen(device).await }).await
    }

    /// Revokes a device's keys, and returns once it cannot read later messages in any conversation.
    /// Before the user signs out, call [`Self::finish_rekeys`] and then this for the current
    /// device: that device deletes its keys, and the user's next device rotates the conversations'
    /// keys.
    ///
    /// # Errors
    /// `target_not_found` for an unknown device, `forbidden` for the last one while the recovery key is
    /// unsaved. If a conversation fails, the client retries by itself,
    /// also after a restart: call this again to learn when it is done.
    pub async fn end_device(&self, device: DeviceId) -> Result<()> {
        let (keyring, is_this) = (self.keyring.clone(), device == self.client.device());
        run_uncancellable(async move {
            keyring.revoke_device(device).await?;
            if is_this {
                Ok(())
            } else {
                keyring.check_all().await
            }
        })
        .await
    }

    /// Waits until no former device or key of this user can decrypt later messages in any
    /// conversation. A running client also does these key rotations by itself.
    ///
    /// # Errors
    /// Names a conversation that is not done, with the reason.
    pub async fn finish_rekeys(&self) -> Result<()> {
        let keyring = self.keyring.clone();
        run_uncancellable(async move { keyring.check_all().await }).await
    }

    /// Whether a user has a device with keys, and so can take part.
    ///
    /// # Errors
    /// When the home of that user does not answer.
    pub async fn has_keys(&self, user: UserId) -> Result<bool> {
        let keyring = self.keyring.clone();
        run_uncancellable(async move { keyring.has_keys(user).await }).await
    }

    /// Returns the safety number, which this user compares with the contact `user` to verify their
    /// keys.
    ///
    /// # Errors
    /// `forbidden` if one of the two has no keys.
    pub async fn safety_number(&self, user: UserId) -> Result<SafetyNumber> {
        let keyring = self.keyring.clone();
        run_uncancellable(async move { keyring.safety_number(user).await }).await
    }

    /// Accepts the contact's keys whose safety number is `digits`, and records whether the two
    /// users have compared that number. If they have, a later change of the contact's keys needs
    /// this call again.
    ///
    /// # Errors
    /// `conflict` if the number is another one.
    pub async fn set_compared(&self, user: UserId, digits: &str, compared: bool) -> Result<()> {
        let (keyring, digits) = (self.keyring.clone(), digits.to_owned());
        run_uncancellable(async move { keyring.set_compared(user, &digits, compared).await }).await
    }

    /// Creates an encrypted group for up to 200 members. A member can read only the messages sent
    /// after they were let in.
    ///
    /// # Errors
    /// When this device has no keys, or the operator has turned encryption off.
    pub async fn create_group(&self, group: NewGroup) -> Result<Group> {
        self.require_own_keys().await?;
        let group = self.client.create(group, true).await?;
        let is_right = group.id.is_encrypted() && group.id.is_group();
        self.begin(group, is_right).await
    }

    /// Opens the encrypted direct chat with `peer`. It is a separate group from the unencrypted
    /// direct chat.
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
        let group = self
            .client
            .request_group(Request::OpenDirect(request))
            .await?;
        let is_right = group.id == GroupId::encrypted_direct(&self.client.user(), &peer);
        self.begin(group, is_right).await
    }

    /// Sets up the keys of a conversation that was just created or opened. Fails unless `is_right`,
    /// which means that the edge returned the id of the requested kind of conversation.
    async fn begin(&self, group: Group, is_right: bool) -> Result<Group> {
        if !is_right {
            return Err(ClientError::Protocol(
                "it has answered with another conversation than an encrypted one".into(),
            ));
        }
        // Ignore an error: the group exists, and a caller who retried would create a second one.
        // Sending the first message repairs the failure or reports it.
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

    /// Brings the keys of a conversation up to date, and reports who waits to be let in and what
    /// has changed.
    ///
    /// # Errors
    /// When the group is not encrypted, or does not exist for this user.
    pub async fn status(&self, group: GroupId) -> Result<KeyStatus> {
        self.sync_keys(group, SyncOptions::default()).await
    }

    /// Lets [waiting](KeyStatus::waiting) members read from now on. Any member who can read may do
    /// this. Ask the user first, because a node can make anybody a member.
    ///
    /// # Errors
    /// When this device cannot write, or one of the users has no keys or no room. The others are in.
    pub async fn let_in(&self, group: GroupId, users: &[UserId]) -> Result<()> {
        let options = SyncOptions {
            let_in: users.to_vec(),
            restart: false,
        };
        Ok(self
            .sync_keys(group, options)
            .await?
            .access
            .require_ready()?)
    }

    /// Gives the readers of a conversation wholly new keys, if it is [stuck](KeyAccess::Stuck) or none
    /// of them is left to let this user in. Earlier messages stay readable. A member who has no
    /// device with a current key package must be let in again.
    ///
    /// # Errors
    /// When this user is no admin, and others still have keys.
    pub async fn restart(&self, group: GroupId) -> Result<()> {
        let options = SyncOptions {
            let_in: Vec::new(),
            restart: true,
        };
        Ok(self
            .sync_keys(group, options)
            .await?
            .access
            .require_ready()?)
    }

    /// Brings a conversation's keys up to date, and lets in or restarts as `options` asks.
    async fn sync_keys(&self, group: GroupId, options: SyncOptions) -> Result<KeyStatus> {
        let keyring = self.keyring.clone();
        run_uncancellable(async move { keyring.sync_keys(group, options).await }).await
    }

    /// Adds a user to the group by running `join`, and then lets them in, so that they can decrypt.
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
