//! Reports the outcomes of recent notifications to operators, and sends test notifications.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;

use folkmoot_ports::call_log::LastCalls;
use folkmoot_wire::proto::{PushDevice, PushTarget};
use folkmoot_wire::{Fault, UserId};
use futures_util::future::join_all;

use crate::Push;
use crate::notification::test_notification;
use crate::phones::has_key;
use crate::sealed::Payload;
use crate::services::Sent;

/// The names of the push services, without those of phone makers.
pub const SERVICES: [&str; 4] = ["web", "apns", "fcm", "other"];

/// Counts the attempts to push through one service. A response that the app was uninstalled counts
/// as neither sent nor failed.
#[derive(Debug, Clone, Copy, Default)]
pub struct Attempts {
    pub sent: u64,
    pub failed: u64,
}

/// What this node has counted since its start.
#[derive(Debug)]
pub struct PushStats {
    /// The counts of attempts, by the name of the push service.
    pub attempts: BTreeMap<&'static str, Attempts>,
    /// What was dropped, by reason. `too_many_groups` counts messages, and the other reasons count
    /// users.
    pub dropped: [(&'static str, u64); 3],
    /// Number of calls to push services that are in flight.
    pub under_way: usize,
}

impl Push {
    /// Records the outcome of one attempt in the call logs and the counters.
    pub(crate) fn note(&self, user: UserId, device: &PushDevice, sent: &Sent) {
        let now_ms = self.cluster_port.wall_ms();
        let error = sent.error();
        self.device_calls.note((user, device.device), now_ms, error);
        if let Some(target) = &device.target {
            // A service that reports an uninstalled app is working correctly.
            let error = error.filter(|_| *sent != Sent::Ended);
            let service = self.service_of(target);
            self.service_calls.note(service, now_ms, error);
            let mut all = self.attempts.lock();
            let attempts = all.entry(service).or_default();
            attempts.sent += u64::from(*sent == Sent::Done);
            attempts.failed += u64::from(error.is_some());
        }
    }

    /// The numbers for metrics.
    #[must_use]
    pub fn stats(&self) -> PushStats {
        let mut attempts = self.attempts.lock().clone();
        for service in self.services() {
            attempts.entry(service).or_default();
        }
        let messages = self.gathered.lock().dropped;
        let recalls = self.recalled.lock().dropped;
        let users = self.inbox.lock().dropped;
        PushStats {
            attempts,
            dropped: [
                ("too_many_groups", messages + recalls),
                ("too_many_users", users),
                ("home_unreachable", self.untold.load(Ordering::Relaxed)),
            ],
            under_way: self.services.under_way(),
        }
    }

    /// The name of the push service through which this node notifies a device.
    #[must_use]
    pub fn service_of(&self, target: &PushTarget) -> &'static str {
        self.services.name_of(target)
    }

    /// The push services that this node is set up for.
    #[must_use]
    pub fn services(&self) -> Vec<&'static str> {
        self.services.names()
    }

    /// The outcomes of this node's latest calls to each push service.
    #[must_use]
    pub fn last_calls(&self) -> Vec<(&'static str, LastCalls)> {
        self.service_calls.range(..)
    }

    /// The outcomes of this node's latest notifications to each device of a user, including devices
    /// that the user no longer has.
    #[must_use]
    pub fn last_calls_for(&self, user: UserId) -> Vec<(u64, LastCalls)> {
        let all = self.device_calls.range((user, 0)..=(user, u64::MAX));
        all.into_iter()
            .map(|((_, device), calls)| (device, calls))
            .collect()
    }

    /// Number of users for whom this node will repeat a notification that has failed.
    #[must_use]
    pub fn retrying(&self) -> usize {
        self.inbox.lock().retrying()
    }

    /// Sends a test notification to each device of a user. Returns each device's id, with the
    /// reason if it failed.
    ///
    /// # Errors
    /// When the home of the user cannot be reached.
    pub async fn test(&self, user: UserId) -> Result<Vec<(u64, Option<String>)>, Fault> {
        let devices = self.devices(user).await?;
        let tests = Vec::from_iter(devices.iter().map(|device| self.test_device(user, device)));
        Ok(join_all(tests).await)
    }

    async fn test_device(&self, user: UserId, device: &PushDevice) -> (u64, Option<String>) {
        let target = device.target.clone().unwrap_or_default();
        let notification = test_notification(&self.wording(&target));
        let payload = match has_key(device) {
            true => self
                .sealer(device)
                .and_then(|sealer| sealer.plain(&notification)),
            false => Some(Payload::Plain(notification)),
        };
        let sent = match payload {
            Some(payload) => self.send_to(user, device, &payload).await,
            None => Sent::Refused("the key of the device is invalid".to_owned()),
        };
        (device.device, sent.error().map(str::to_owned))
    }
}
