//! The topics about which nodes ask each other for the console, with their questions and answers.
//! Ids are texts, and times are milliseconds since 1970.

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_ports::call_log::LastCalls;
use serde::{Deserialize, Serialize};

use super::day::Step;

/// [`Wanted`], answered with [`NodeReport`].
pub(crate) const NODE: &str = "node";
/// The number of a shard, answered by a voter with its busiest groups and their entries a minute.
pub(crate) const BUSIEST: &str = "busiest groups";
/// A group, answered by a voter with [`GroupReport`].
pub(crate) const GROUP: &str = "group";
/// A user, answered with [`PersonReport`].
pub(crate) const PERSON: &str = "person";

/// The parts of a report that cost more.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Wanted {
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
    pub warnings: Vec<String>,
    /// Damaged logs whose last repair has failed.
    pub unrepaired_logs: usize,
    pub disk: Option<Disk>,
    /// For each shard on which the node votes.
    pub entries_per_minute: BTreeMap<u32, f64>,
    pub shard_bytes: BTreeMap<u32, u64>,
    /// To each other region, in milliseconds.
    pub round_trips: BTreeMap<String, f64>,
    pub day: Vec<Step>,
    /// Of the shards that the node leads.
    pub largest_groups: Vec<LargeGroup>,
    /// The push services that the node is set up for.
    pub push_services: Vec<String>,
    /// Users for whom the node will repeat a notification.
    pub push_retrying: u64,
    pub hook_calls: CallsByName,
    pub push_calls: CallsByName,
    pub bot_calls: CallsByName,
    /// Under the empty name.
    pub check_calls: CallsByName,
    /// Messages for which the check had no valid answer.
    pub check_unanswered: u64,
    /// Texts in which each word list has found something.
    pub word_matches: BTreeMap<String, u64>,
    /// Why the last trial of `s3_bucket` has failed.
    pub bucket_failure: Option<String>,
    /// The object that shows a copy of a data folder in the place for files.
    pub folder_copy: Option<String>,
    pub key_calls: CallsByName,
    pub provider_calls: CallsByName,
    pub provider_groups: BTreeMap<String, ArrivedGroups>,
    /// For each provider, the people who are still signed in although their last recheck has failed.
    pub provider_unconfirmed: BTreeMap<String, Vec<String>>,
    pub backup: BackupPart,
    pub archive_failures: Vec<String>,
    /// Names the objects of the archive that the bucket lacks.
    pub archive_loss: Option<String>,
    /// Uploaded files that only the backup still has.
    pub lost_files: u64,
    /// The numbers of the nodes to which those files were uploaded.
    pub uploaders_of_lost_files: BTreeSet<u32>,
    pub certificate: Option<Certificate>,
}

impl NodeReport {
    /// Whether the last call of this node to some other system has failed.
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

/// The groups that arrived with the last person whom a provider has vouched for.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct ArrivedGroups {
    pub at_ms: u64,
    /// `None`: the provider sent no list.
    pub groups: Option<Vec<String>>,
    pub allowed: bool,
    /// Sign-ins in a row, up to this one, that no group allowed.
    pub turned_away: u32,
}

impl ArrivedGroups {
    /// One person outside the allowed groups is normal. Several in a row suggest a wrong setting.
    pub(crate) fn suggest_mistake(&self) -> bool {
        self.turned_away >= 3
    }
}

/// A node's part of the backup.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct BackupPart {
    pub failure: Option<String>,
    /// How much a restore would lose.
    pub age_ms: u64,
    pub checked_age_ms: u64,
    /// A restored cluster has taken over the backup.
    pub is_replaced: bool,
}

/// The certificate for clients.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Certificate {
    /// `file`, `acme` or `self-signed`.
    pub source: String,
    pub left_ms: u64,
    /// Why the last order has failed, in whole or for some names.
    pub problem: Option<String>,
    /// The wanted names that it lacks.
    pub missing_names: Vec<String>,
}

/// The disk with the data folder, in bytes.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Disk {
    pub size: u64,
    pub free: u64,
    pub reserve: u64,
    pub store: u64,
    pub growth_per_day: Option<i64>,
}

impl Disk {
    /// The space that the node may still fill.
    pub(crate) fn room(&self) -> u64 {
        self.free.saturating_sub(self.reserve)
    }

    /// The time until only the reserve is left; `None`: the data does not grow.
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
    /// Whether the user uses a session. Only the leader of the user's home knows it.
    pub is_in_use: Option<bool>,
    /// The notifications that the node has sent, by device.
    pub push_calls: CallsByName,
}

pub(crate) type CallsByName = BTreeMap<String, Calls>;

/// How the last calls to another system have ended.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Calls {
    pub last_success_ms: Option<u64>,
    pub last_error_ms: Option<u64>,
    pub last_error: Option<String>,
}

impl Calls {
    /// The latest success and the latest error of several nodes.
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
