//! Encrypts the messages of the outbox.

use std::sync::Arc;

use folkmoot_keys::{Header, Id};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{EncryptedBody, GetGroupKeys, Send as SendRequest};
use folkmoot_wire::{Code, Fault, GroupId};
use prost::Message;

use super::rekeys::SyncOptions;
use super::{Keyring, Wait, ids, run_uncancellable};
use crate::commands::Command;
use crate::core::encrypted_send::Encrypted;
use crate::core::outbox::LocalId;
use crate::error::{ClientError, Result, unexpected_answer};

impl Keyring {
    pub(super) async fn encrypt_for_outbox(
        self: Arc<Self>,
        local: LocalId,
        group: GroupId,
        send: SendRequest,
    ) {
        if self
            .user()
            .is_ok_and(|user| self.stale_mark_of(user.self_group()).is_some())
        {
            // Another device may have been revoked while this one was offline.
            let keyring = Arc::clone(&self);
            self.briefly(
                Wait::OwnKeys,
                run_uncancellable(async move { keyring.refresh().await }),
            )
            .await;
        }
        let result = self.encrypt_with_current_key(group, &send).await;
        let result = Box::new(result.map_err(|error| match error {
            ClientError::Fault(fault) if fault.code != Code::StorageFailed => fault,
            // Report other errors as temporary, so that the message stays in the outbox.
            other => Fault::new(Code::Unavailable, other.to_string()),
        }));
        // An error means that the client has ended.
        let _ = self.command(Command::Encrypted { local, result }).await;
    }

    async fn encrypt_with_current_key(
        &self,
        group: GroupId,
        send: &SendRequest,
    ) -> Result<Encrypted> {
        self.check_key_at_home(group).await?;
        if self.stale_mark_of(group).is_none()
            && let Ok(encrypted) = self.seal(group, send)
        {
            return Ok(encrypted);
        }
        let _lock = self.lock(group).await;
        self.sync_locked(group, SyncOptions::default())
            .await?
            .access
            .require_ready()?;
        self.seal(group, send)
    }

    /// Asks the home for the current key before writing, and marks this device's key as outdated
    /// unless it matches. The home would refuse an outdated key too, but its disks would then hold
    /// a message that a former member can decrypt.
    ///
    /// While the home does not answer, members keep writing with the key that they have.
    async fn check_key_at_home(&self, group: GroupId) -> Result<()> {
        if self.stale_mark_of(group).is_some() {
            return Ok(());
        }
        let _turn = self.send_checks.acquire().await;
        let request = Request::GetGroupKeys(GetGroupKeys {
            group: group.to_bytes(),
            with_tree: false,
        });
        let keys = match self
            .briefly(Wait::Writing(group), self.call_now(request))
            .await
            .transpose()?
        {
            Some(Body::GroupKeys(keys)) => keys.value.unwrap_or_default(),
            Some(other) => return Err(unexpected_answer(&other)),
            None if self.is_online() => return Ok(()),
            None => return Err(Fault::from(Code::Unavailable).into()),
        };
        let own = self
            .vault
            .conversation(group)
            .key()
            .map(|key| (key.number, key.check));
        let peer_waits = group.is_direct() && !keys.waiting.is_empty();
        if own != Some((keys.number, keys.check)) || !keys.leaving.is_empty() || peer_waits {
            self.mark_keys_stale(group);
        }
        Ok(())
    }

    fn seal(&self, group: GroupId, send: &SendRequest) -> Result<Encrypted> {
        let header = Header {
            group: *group.as_bytes(),
            sender: *self.user()?.as_bytes(),
            device: self.parts.device.0,
            client_msg_id: Id::try_from(&send.client_msg_id[..]).unwrap_or_default(),
            kind: send.kind.cast_unsigned(),
            target: send.target,
            thread: send.thread,
            reply_to: send.reply_to,
            mentions: ids(&send.mentions),
            mentions_all: send.mentions_all,
            files: send.files.iter().map(|file| file.to_vec()).collect(),
        };
        let device = self.vault.device()?;
        let sealed =
            self.vault
                .conversation(group)
                .seal(&device, &header, &send.body, send.keep_ms)?;
        let body = EncryptedBody {
            salt: sealed.salt.into(),
            r#box: sealed.sealed.into(),
        };
        Ok(Encrypted {
            key: sealed.number,
            key_check: sealed.check,
            body: body.encode_to_vec().into(),
        })
    }
}
