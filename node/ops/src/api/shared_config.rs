//! The configuration that all nodes share.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::ToSchema;

/// The shared configuration.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct SharedConfig {
    pub keys: Vec<SharedConfigKey>,
    /// The nodes that did not answer. They may be using other values.
    pub unanswered: Vec<u32>,
    /// A warning about the change. Only in the response to a change.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub warning: Option<String>,
}

/// A key of the shared configuration, and the nodes on which its value is not in effect.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct SharedConfigKey {
    pub key: String,
    /// The value, with secrets hidden. Null: the key was removed, but a node still runs with it.
    #[schema(required)]
    pub value: Option<String>,
    pub overridden_on: Vec<u32>,
    pub needs_restart: Vec<u32>,
    /// Why each node cannot use the value, by node id.
    pub unusable_on: BTreeMap<String, String>,
}

/// A change of the shared configuration.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
pub struct SharedConfigChange {
    /// Changes `issuer` even if the cluster has users.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub accept_loss: bool,
    /// Maps each configuration key to a string or a number, or to null to remove the key.
    pub values: BTreeMap<String, Value>,
    /// Stores `s3_*` keys even if their bucket does not work.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub no_trial: bool,
    /// The jurisdiction in which a new bucket is located. Required if the cluster has a
    /// jurisdiction.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub jurisdiction: Option<String>,
}
