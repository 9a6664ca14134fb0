//! The types of the audit log. Each region has a *record*, a log that only nodes write, which
//! stores the JSON of [`AuditEntry`].

use std::collections::BTreeMap;
use std::net::IpAddr;

use folkmoot_wire::UserId;
use reqwest::StatusCode;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::ToSchema;

use crate::export::Line;

/// How the caller accessed the node. `machine`: a command on the node's machine. `key`: a script's
/// API key. `application`: your server's API key. `app`: the chat app.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum AccessWay {
    /// A command on the node's machine.
    Machine,
    /// The console.
    Console,
    /// A command with the key of `folkmoot login`.
    Laptop,
    /// A script with a key that has a role.
    Key,
    /// An application server with its key.
    Application,
    /// A page of the chat app.
    App,
}

/// The result of an action.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum AuditOutcome {
    /// The node wrote the entry before the action. A later entry with the same id has the result,
    /// unless the node crashed.
    Unknown,
    /// It happened.
    Ok,
    /// It did not happen.
    Refused,
    /// The node or the cluster had a fault, and the action may have happened.
    Failed,
}

/// An entry of the audit log. The node sets `id`, `time_ms`, `region` and `node` when it writes the
/// entry.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct AuditEntry {
    /// Identifies the action. The entry written before the action and the one written after it have
    /// the same id.
    pub id: String,
    /// When the action began, in milliseconds since 1970.
    pub time_ms: u64,
    /// The region of the node that acted.
    pub region: String,
    /// The node that acted.
    pub node: u32,
    /// The id of the person who acted.
    #[schema(required)]
    pub person: Option<String>,
    /// The name of the key that was used.
    #[schema(required)]
    pub key: Option<String>,
    pub way: AccessWay,
    /// The IP address of the caller. Null: the action came from the node's machine.
    #[schema(required, value_type = Option<String>)]
    pub address: Option<IpAddr>,
    /// The name of the action, such as `node.drain`.
    pub action: String,
    /// The object of the action, such as a node, a group or a person.
    pub target: String,
    /// The values that the action replaced.
    pub old: Value,
    /// The values that the action asked for.
    pub new: Value,
    /// The reason that the caller gave.
    pub reason: String,
    pub result: AuditOutcome,
    /// Why the action was refused or failed.
    pub error: String,
}

impl AuditEntry {
    /// Creates an entry for an action, without a person or a key.
    #[must_use]
    pub fn new(way: AccessWay, action: &str) -> Self {
        Self {
            id: String::new(),
            time_ms: 0,
            region: String::new(),
            node: 0,
            person: None,
            key: None,
            way,
            address: None,
            action: action.to_owned(),
            target: String::new(),
            old: Value::Null,
            new: Value::Null,
            reason: String::new(),
            result: AuditOutcome::Ok,
            error: String::new(),
        }
    }

    /// An action of a person in the chat app.
    #[must_use]
    pub fn by_person(user: UserId, action: &str) -> Self {
        Self {
            person: Some(user.to_string()),
            ..Self::new(AccessWay::App, action)
        }
    }

    /// Names what the action concerns.
    #[must_use]
    pub fn target(self, target: impl Into<String>) -> Self {
        let target = target.into();
        Self { target, ..self }
    }

    /// Names the address of the caller.
    #[must_use]
    pub fn from(self, address: impl Into<Option<IpAddr>>) -> Self {
        let address = address.into();
        Self { address, ..self }
    }

    /// Adds the result of an HTTP request.
    #[must_use]
    pub fn answered(self, status: StatusCode, error: String) -> Self {
        let result = match status {
            status if status.is_client_error() => AuditOutcome::Refused,
            status if status.is_server_error() => AuditOutcome::Failed,
            _ => AuditOutcome::Ok,
        };
        Self {
            result,
            error,
            ..self
        }
    }
}

/// A filter for the actions in the audit log. An empty field matches every action.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
#[serde(default)]
pub struct AuditFilter {
    /// A sign-in name or an id.
    pub person: String,
    /// The name of a key.
    pub key: String,
    /// The beginning of the action's name.
    pub action: String,
    pub target: String,
    pub since_ms: u64,
    pub until_ms: u64,
    /// Maximum number of actions in the page. 0 means 50.
    pub limit: usize,
    /// To get the next page, pass the value of `next` from the previous answer.
    pub from: String,
}

/// An action, with its `seq` in the audit log of its region.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct AuditAction {
    /// The sequence number of the entry in the region's audit log. Null: the entry is still queued
    /// on this node's disk.
    #[schema(required)]
    pub seq: Option<u64>,
    #[serde(flatten)]
    pub entry: AuditEntry,
}

/// A page of the audit log, with the newest action first.
#[derive(Debug, Clone, Default, Serialize, Deserialize, ToSchema)]
pub struct AuditPage {
    pub entries: Vec<AuditAction>,
    /// The names of the people and groups in the entries, by their ids.
    pub names: BTreeMap<String, String>,
    /// The value to pass as `from` for the next page. Empty on the last page.
    pub next: String,
    /// The regions that did not respond. Their actions are missing from this page and the following
    /// ones.
    pub unreachable: Vec<String>,
}

/// The part of the log to export.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct AuditExportQuery {
    pub region: String,
    /// Exports only the entries after this `seq`.
    #[serde(default)]
    pub after: u64,
}

/// A part of a region's audit log, with the hash chain that proves its integrity.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct AuditExport {
    pub record: String,
    pub lines: Vec<Line>,
    /// The `seq` of the last entry in the region's audit log.
    pub head: u64,
    /// How many entries are still queued on this node's disk.
    pub waiting: usize,
}
