//! The devices that a user's notifications may reach.
//!
//! A push token belongs to the user who registered it last. The user directory records this owner,
//! so that the token can be removed from their devices when another user registers it.

use std::time::Duration;

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use folkmoot_actions::access::notified_devices;
use folkmoot_ports::push::PUSH_TOKEN_REALM;
use folkmoot_wire::proto::push_target::Service;
use folkmoot_wire::proto::{ChangePush, Command, PushDevice, PushTarget, PushValue, Row, command};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, ShardId, UserId, limits};
use ring::digest::{SHA256, digest};
use tokio::time::timeout;

use crate::Push;

/// Maximum number of attempts to claim a token. The second one succeeds unless a third user claims
/// the token at that moment.
const CLAIM_ATTEMPTS: usize = 3;
/// Timeout for a lookup in the user directory, which can be in a region that is down.
const DIRECTORY_WAIT: Duration = Duration::from_secs(1);

impl Push {
    /// Sets the configuration keys, such as `fcm_url`, whose URLs must not be called for now.
    /// Notifications for these services wait.
    pub fn set_paused_addresses(&self, keys: Vec<&'static str>) {
        *self.services.paused.lock() = keys;
    }

    /// The user's devices that may be notified. Leaves out all if the user is disabled, those whose
    /// session is over, and those whose token another user has taken over.
    pub(crate) async fn devices(&self, user: UserId) -> Result<Vec<PushDevice>, Fault> {
        let registered = self.push_value(user).await?.devices;
        let registered = notified_devices(&*self.cluster_port, user, registered).await?;
        let mut devices = Vec::new();
        for device in registered {
            match !device.claimed && self.has_other_owner(user, &device).await {
                true => self.forget_device(user, &device).await,
                false => devices.push(device),
            }
        }
        Ok(devices)
    }

    /// Whether another user now owns this device's token. Needed for devices that registered before
    /// the directory recorded owners, because a new owner cannot find and remove those.
    async fn has_other_owner(&self, user: UserId, device: &PushDevice) -> bool {
        let Some(token_hash) = device.target.as_ref().and_then(token_hash) else {
            return false;
        };
        let owner = self.cluster_port.find_user(PUSH_TOKEN_REALM, &token_hash);
        matches!(timeout(DIRECTORY_WAIT, owner).await, Ok(Ok(Some(owner))) if owner != user)
    }

    /// Makes `user` the owner of the target's push token and VoIP token, and removes the devices of
    /// other users that have them. See [`folkmoot_ports::push::PushService::claim`].
    pub(crate) async fn claim_all(&self, user: UserId, target: &PushTarget) -> Result<(), Fault> {
        // Apple can change one token of a phone, and keep the other.
        if !target.call.is_empty() {
            self.claim_token(user, target, call_token_hash).await?;
        }
        self.claim_token(user, target, token_hash).await
    }

    /// Makes `user` the owner of one token, and removes it from the former owner's devices. The
    /// former owner stays in the directory until that is done, so that a retry after a failure
    /// finds them again.
    async fn claim_token(
        &self,
        user: UserId,
        target: &PushTarget,
        hash_of: fn(&PushTarget) -> Option<String>,
    ) -> Result<(), Fault> {
        let hash = hash_of(target).ok_or(Code::Invalid)?;
        let mut former = None;
        for _ in 0..CLAIM_ATTEMPTS {
            let owner = self.cluster.claim_token(&hash, user, former).await?;
            if owner == user {
                return Ok(());
            }
            let row = self
                .cluster_port
                .row_at_home(owner.self_group(), RowKey::Push);
            let former_value: Option<PushValue> = row.await?.and_then(Row::content);
            for device in former_value.unwrap_or_default().devices {
                if device.target.as_ref().and_then(hash_of).as_ref() == Some(&hash) {
                    self.remove_device(owner, &device).await?;
                }
            }
            former = Some(owner);
        }
        Err(Fault::from(Code::Busy).retry_after(limits::BUSY_RETRY_MS))
    }

    /// Tries to remove a device. After a failure, the next notification tries again.
    pub(crate) async fn forget_device(&self, user: UserId, device: &PushDevice) {
        if let Err(fault) = self.remove_device(user, device).await {
            tracing::debug!(%fault, "cannot remove a device without push notifications now");
        }
    }

    /// Tries to remove only a device's VoIP token. After a failure, the next incoming call tries
    /// again.
    pub(crate) async fn forget_call_token(&self, user: UserId, device: &PushDevice) {
        let change = command::Op::ChangePushWithCall(removal(device));
        if let Err(fault) = self.cluster_port.propose(user.self_group(), change).await {
            tracing::debug!(%fault, "cannot remove a refused token for calls now");
        }
    }

    /// Reads the user's registered devices, and the time since which notifications are pending.
    pub(crate) async fn push_value(&self, user: UserId) -> Result<PushValue, Fault> {
        self.row(user.self_group(), RowKey::Push).await
    }

    /// Stores the time of the oldest message of which a device may not have been notified; 0 if
    /// there is none.
    pub(crate) async fn store_wait(
        &self,
        home: ShardId,
        user: UserId,
        since_ms: u64,
    ) -> Result<(), Fault> {
        // A shard before apply version 18 finds no device with this target, and changes nothing.
        let change = command::Op::ChangePush(ChangePush {
            target: Some(PushTarget::default()),
            ended: true,
            waiting_since_ms: Some(since_ms),
            ..ChangePush::default()
        });
        let command = Command {
            group: user.self_group().to_bytes(),
            op: Some(change),
        };
        self.cluster.propose_as_leader(home, command).await
    }

    /// Removes a device, unless it has registered another target since.
    async fn remove_device(&self, user: UserId, device: &PushDevice) -> Result<(), Fault> {
        let change = command::Op::ChangePush(removal(device));
        self.cluster_port.propose(user.self_group(), change).await?;
        Ok(())
    }
}

/// Builds the change that unregisters a device's current target.
fn removal(device: &PushDevice) -> ChangePush {
    ChangePush {
        device: device.device,
        target: device.target.clone(),
        ended: true,
        ..ChangePush::default()
    }
}

/// A hash of the target's push service and token. It identifies the destination, regardless of the
/// target's settings and keys.
fn token_hash(target: &PushTarget) -> Option<String> {
    let token = match target.service.as_ref()? {
        Service::Web(web) => format!("web {}", web.endpoint),
        Service::Apns(token) => format!("apns {}", token.to_ascii_lowercase()),
        Service::Fcm(token) => format!("fcm {token}"),
        Service::Other(other) => {
            let service = &other.service;
            format!("other {} {service} {}", service.len(), other.token)
        }
    };
    Some(hashed(&token))
}

/// A hash of the target's VoIP token, which receives incoming calls. `None` if it has none.
fn call_token_hash(target: &PushTarget) -> Option<String> {
    let token = target.call.to_ascii_lowercase();
    (!token.is_empty()).then(|| hashed(&format!("voip {token}")))
}

fn hashed(token: &str) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, token.as_bytes()))
}

#[cfg(test)]
mod tests;
