//! The topics of the requests that nodes send each other for the console, with their request and
//! response types. Ids are strings, and times are milliseconds since 1970.

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_ports::call_log::LastCalls;
use serde::{Deserialize, Serialize};

use super::day::Step;

/// Requests a node's report. The request is a [`Wanted`], and the response a [`NodeReport`].
pub(crate) const NODE: &str = "node";
/// Requests a shard's busiest groups, with their entries per minute, from a voter. The request is
/// the shard's number.
pub(crate) const BUSIEST: &str = "busiest groups";
/// Requests a [`GroupReport`] from a voter. The request is the group's id.
pub(crate) const GROUP: &str = "group";
/// Requests a [`PersonReport`]. The request is the user's id.
pub(crate) const PERSON: &str = "person";

/// Selects the optional, more expensive parts of a [`NodeReport`].
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Wanted {
    /// Whether to include the statistics of the last 24 hours.
    pub day: bool,
    pub shard_bytes: bool,
    pub largest_groups: bool,
}

/// What a node knows about itself, beyond its `NodeStatus`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct NodeReport {
    /// Why the node should receive no new clients.
    pub unready: Vec<String>,
    /// Warnings about the node's clock.
    pub warnings: Vec<String>,
    /// Damaged logs whose last repair has failed.
    pub unrepaired_logs: usize,
    pub disk: Option<Disk>,
    /// The rate of new entries in each shard on which the node votes.
    pub entries_per_minute: BTreeMap<u32, f64>,
    pub shard_bytes: BTreeMap<u32, u64>,
    /// The shortest round trip to each other region, in milliseconds.
    pub round_trips: BTreeMap<String, f64>,
    /// The statistics of the last 24 hours, the oldest step first.
    pub day: Vec<Step>,
    /// The largest groups in the shards that the node leads.
    pub largest_groups: Vec<LargeGroup>,
    /// The push services that the node is set up for.
    pub push_services: Vec<String>,
    /// Number of users for whom the node will retry a notification.
    pub push_retrying: u64,
    pub hook_calls: CallsByName,
    pub push_calls: CallsByName,
    pub bot_calls: CallsByName,
    /// The last calls to the moderation webhook. The only key is the empty string.
    pub check_calls: CallsByName,
    /// Number of messages for which the moderation webhook gave no valid response.
    pub check_unanswered: u64,
    /// For each word list, the number of texts that matched it.
    pub word_matches: BTreeMap<String, u64>,
    /// Why the last probe of `s3_bucket` failed.
    pub bucket_failure: Option<String>,
    /// The name and time of an object in the file storage which shows that a node with a copied
    /// data folder uses that storage too.
    pub folder_copy: Option<String>,
    /// The results of the last HTTP API requests, by the name of the API key.
    pub key_calls: CallsByName,
    pub provider_calls: CallsByName,
    pub provider_groups: BTreeMap<String, ArrivedGroups>,
    /// For each provider, the people who are still signed in although their last recheck has failed.
    pub provider_unconfirmed: BTreeMap<String, Vec<String>>,
    pub backup: BackupPart,
    pub archive_failures: Vec<String>,
    /// Names the objects of the archive that the bucket lacks.
    pub archive_loss: Option<String>,
    /// Number of uploaded files that this node has lost, and that no other node has.
    pub lost_files: u64,
    /// The numbers of the nodes to which those files were uploaded.
    pub uploaders_of_lost_files: BTreeSet<u32>,
    pub certificate: Option<Certificate>,
}

impl NodeReport {
    /// Whether the last call from this node to any external system failed, or sign-ins through a
    /// provider show a problem.
    pub(crate) fn has_failed_call(&self) -> bool {
        let kinds = [
            &self.hook_calls,
            &self.push_calls,
            &self.bot_calls,
            &self.check_calls,
            &self.provider_calls,
        ];
        let mut calls = kinds.into_iter().flat_map(BTreeMap::values);
        calls.any(|calls| calls.failure().is_some())
            || (self.provider_groups.values()).any(ArrivedGroups::suggest_mistake)
            || !self.provider_unconfirmed.is_empty()
    }

    /// Drops everything except the results of calls to external systems and of sign-ins through
    /// providers.
    pub(crate) fn only_calls(self) -> Self {
        Self {
            hook_calls: self.hook_calls,
            push_calls: self.push_calls,
            bot_calls: self.bot_calls,
            check_calls: self.check_calls,
            provider_calls: self.provider_calls,
            provider_groups: self.provider_groups,
            provider_unconfirmed: self.provider_unconfirmed,
            ..Self::default()
        }
    }
}

/// The groups that an identity provider reported for the last person whom it authenticated.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct ArrivedGroups {
    pub at_ms: u64,
    /// The names of the person's groups at the provider; `None` if the provider sent no list.
    pub groups: Option<Vec<String>>,
    /// Whether the person was in an allowed group.
    pub allowed: bool,
    /// Number of consecutive sign-ins, up to this one, that were refused because the person was in
    /// no allowed group.
    pub turned_away: u32,
}

impl ArrivedGroups {
    /// Whether the refused sign-ins suggest a wrong setting. One person outside the allowed groups
    /// is normal, but several in a row are not.
    pub(crate) fn suggest_mistake(&self) -> bool {
        self.turned_away >= 3
    }
}

/// The state of a node's part of the backup.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct BackupPart {
    pub failure: Option<String>,
    /// How far the backup lags, in milliseconds: a restore would lose the data of this time span.
    pub age_ms: u64,
    /// The time since the last successful check of the backup, or since the backup began.
    pub checked_age_ms: u64,
    /// A restored cluster has taken over the backup or the uploaded files.
    pub is_replaced: bool,
}

/// The certificate for clients.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Certificate {
    /// `file`, `acme` or `self-signed`.
    pub source: String,
    /// The time until the certificate expires; 0 if it has expired.
    pub left_ms: u64,
    /// Why the last ACME order failed, entirely or for some names.
    pub problem: Option<String>,
    /// The wanted host names that the certificate lacks.
    pub missing_names: Vec<String>,
}

/// The disk with the data folder, in bytes.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Disk {
    pub size: u64,
    pub free: u64,
    /// The space that the node keeps free.
    pub reserve: u64,
    /// The approximate size of the store and its journal.
    pub store: u64,
    /// How much the free space falls per day; `None` until the node has run for about an hour.
    pub growth_per_day: Option<i64>,
}

impl Disk {
    /// The space that the node may still fill.
    pub(crate) fn room(&self) -> u64 {
        self.free.saturating_sub(self.reserve)
    }

    /// The time until only the reserve is free; `None` if the growth is unknown or not positive.
    pub(crate) fn full_in_ms(&self) -> Option<u64> {
        let growth = self.growth_per_day.filter(|growth| *growth > 0)?;
        Some((self.room() as f64 / growth as f64 * 86_400_000.0) as u64)
    }
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct LargeGroup {
    pub group: String,
    pub entries: u64,
    pub bytes: u64,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct GroupReport {
    pub entries_per_minute: f64,
    pub bytes: u64,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct PersonReport {
    /// Whether the user is actively using a session. `None` if this node does not know: only the
    /// leader of the user's home shard does.
    pub is_in_use: Option<bool>,
    /// The results of the last push notifications that the node sent, by device.
    pub push_calls: CallsByName,
}

pub(crate) type CallsByName = BTreeMap<String, Calls>;

/// The last success and the last error of calls to an external system.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Calls {
    pub last_success_ms: Option<u64>,
    pub last_error_ms: Option<u64>,
    pub last_error: Option<String>,
}

impl Calls {
    /// Merges the results of several nodes, keeping the latest success and the latest error.
    pub(crate) fn latest<'a>(all: impl Iterator<Item = &'a Self>) -> Self {
        let mut latest = Self::default();
        for calls in all {
            latest.last_success_ms = latest.last_success_ms.max(calls.last_success_ms);
            if calls.last_error_ms > latest.last_error_ms {
                latest.last_error_ms = calls.last_error_ms;
                latest.last_error.clone_from(&calls.last_error);
            }
        }
        latest
    }

    /// The error, if the last call has failed.
    pub(crate) fn failure(&self) -> Option<&str> {
        let error = self.last_error.as_deref();
        error.filter(|_| self.last_error_ms > self.last_success_ms)
    }
}

pub(super) fn by_name<K: ToString>(all: Vec<(K, LastCalls)>) -> CallsByName {
    let entry = |(name, last): (K, LastCalls)| {
        let calls = Calls {
            last_success_ms: (last.success_ms > 0).then_some(last.success_ms),
            last_error_ms: (last.error_ms > 0).then_some(last.error_ms),
            last_error: (last.error_ms > 0).then_some(last.error),
        };
        (name.to_string(), calls)
    };
    all.into_iter().map(entry).collect()
}
