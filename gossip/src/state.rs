//! A few short values that each node publishes to all others.
//!
//! [`NodeState`] has two implementations, which the same tests check: chitchat in
//! production, and a deterministic one for the simulator. Values are only hints: never
//! use them for ownership or bans.

mod chitchat;
mod memory;
mod outbox;
mod table;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use async_trait::async_trait;
use folkmoot_wire::NodeId;

pub use self::chitchat::ChitchatState;
pub use self::memory::MemoryState;
pub use self::outbox::StateTraffic;

/// Maximum number of nodes whose values are kept. Values of further nodes are ignored.
pub const NODES_MAX: usize = 4_096;
/// Maximum length of a message, in bytes; longer ones are refused. This is enough for 16,000
/// identities. Each node counts as one identity, and each restart adds another one for half of
/// [`GRACE`].
pub const MESSAGE_MAX: usize = 1024 * 1024;
/// Maximum number of keys of a node, including deleted ones.
pub const KEYS_MAX: usize = 32;
/// Maximum length of a key, in bytes.
pub const KEY_MAX: usize = 64;
/// Maximum length of a value, in bytes.
pub const VALUE_MAX: usize = 512;
/// Time between two exchanges with other nodes.
pub const ROUND: Duration = Duration::from_secs(1);
/// Time after which the values of a node that is no longer active are dropped.
pub const GRACE: Duration = Duration::from_secs(15 * 60);

/// The first character of keys that the implementations themselves use.
const INTERNAL: char = '_';

/// Why a value was rejected, or the exchange did not start.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StateError {
    /// The key is empty, too long, or reserved.
    #[error("a key must have 1 to {KEY_MAX} bytes and must not begin with '{INTERNAL}', got {0:?}")]
    Key(String),
    /// The value is too long.
    #[error("the value of {key:?} has {length} bytes, at most {VALUE_MAX} are allowed")]
    Value {
        /// The key.
        key: String,
        /// The value's length, in bytes.
        length: usize,
    },
    /// This node already has [`KEYS_MAX`] keys.
    #[error("a node can publish at most {KEYS_MAX} keys; {0:?} exceeds the limit")]
    TooMany(String),
    /// chitchat did not start.
    #[error("the exchange of node states did not start: {0}")]
    Start(String),
}

/// Checks a key and its value against the limits.
fn check(key: &str, value: &str) -> Result<(), StateError> {
    if key.is_empty() || key.len() > KEY_MAX || key.starts_with(INTERNAL) {
        return Err(StateError::Key(key.chars().take(KEY_MAX).collect()));
    }
    if value.len() > VALUE_MAX {
        return Err(StateError::Value {
            key: key.to_owned(),
            length: value.len(),
        });
    }
    Ok(())
}

/// The peer to contact after `last`: the active nodes take turns in the order of their ids.
fn next_peer(active: &BTreeSet<NodeId>, last: Option<NodeId>) -> Option<NodeId> {
    let later = active.iter().find(|&&node| Some(node) > last);
    later.or(active.first()).copied()
}

/// Publishes values of this node and returns those of all nodes.
#[async_trait]
pub trait NodeState: Send + Sync {
    /// Publishes `key = value` for this node. An empty value deletes the key.
    ///
    /// # Errors
    /// If a limit is exceeded.
    fn set(&self, key: &str, value: &str) -> Result<(), StateError>;

    /// The values that `node` has published since its latest known start.
    fn get(&self, node: NodeId) -> BTreeMap<String, String>;

    /// The values of all nodes including this one.
    fn all(&self) -> BTreeMap<NodeId, BTreeMap<String, String>>;

    /// Sets the peers with which values are exchanged: the other nodes that are active now.
    fn peers(&self, active: &[NodeId]);

    /// Returns the counters of sent, received, dropped and refused messages.
    fn traffic(&self) -> StateTraffic;

    /// Ends the exchange.
    async fn stop(&self);
}

#[cfg(test)]
mod tests;
