//! The known values of all nodes, readable at any time without waiting.

use std::collections::BTreeMap;

use folkmoot_wire::NodeId;
use parking_lot::Mutex;

use super::{KEYS_MAX, NODES_MAX, StateError, check};

/// The values that a node has published in one incarnation, that is, between two restarts.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Published {
    pub(super) incarnation: u64,
    /// A counter that rises with each change of the values. Only the in-memory exchange uses it.
    pub(super) version: u64,
    pub(super) values: BTreeMap<String, String>,
}

impl Published {
    /// The values without the deleted keys, which are stored with an empty value.
    fn visible(&self) -> BTreeMap<String, String> {
        self.values
            .iter()
            .filter(|(_, value)| !value.is_empty())
            .map(|(key, value)| (key.clone(), value.clone()))
            .collect()
    }

    fn is_within_limits(&self) -> bool {
        self.values.len() <= KEYS_MAX
            && self
                .values
                .iter()
                .all(|(key, value)| check(key, value).is_ok())
    }
}

pub(super) struct Table {
    me: NodeId,
    nodes: Mutex<BTreeMap<NodeId, Published>>,
}

impl Table {
    pub(super) fn new(me: NodeId, incarnation: u64) -> Self {
        let own = Published {
            incarnation,
            ..Published::default()
        };
        Self {
            me,
            nodes: Mutex::new(BTreeMap::from([(me, own)])),
        }
    }

    /// Sets a value of this node. Returns whether this changed anything.
    pub(super) fn set(&self, key: &str, value: &str) -> Result<bool, StateError> {
        check(key, value)?;
        let mut nodes = self.nodes.lock();
        let own = nodes.entry(self.me).or_default();
        match own.values.get(key) {
            Some(old) if old == value => return Ok(false),
            Some(_) => {}
            None if value.is_empty() => return Ok(false),
            None if own.values.len() >= KEYS_MAX => {
                return Err(StateError::TooMany(key.to_owned()));
            }
            None => {}
        }
        own.values.insert(key.to_owned(), value.to_owned());
        own.version += 1;
        Ok(true)
    }

    /// Stores one key and value of another node. If `pair` is `None`, records only that the node
    /// has started with this incarnation.
    pub(super) fn observe(&self, node: NodeId, incarnation: u64, pair: Option<(&str, &str)>) {
        if node == self.me {
            return;
        }
        let mut nodes = self.nodes.lock();
        if nodes.len() >= NODES_MAX && !nodes.contains_key(&node) {
            return;
        }
        let published = nodes.entry(node).or_default();
        if incarnation < published.incarnation {
            return;
        }
        if incarnation > published.incarnation {
            *published = Published {
                incarnation,
                ..Published::default()
            };
        }
        if let Some((key, value)) = pair {
            let room = published.values.len() < KEYS_MAX || published.values.contains_key(key);
            if check(key, value).is_ok() && room {
                published.values.insert(key.to_owned(), value.to_owned());
            }
        }
    }

    /// Replaces all values of another node if the received ones are newer. Ignores
    /// unknown nodes unless `welcome` is set.
    pub(super) fn merge(&self, node: NodeId, published: Published, welcome: bool) {
        if node == self.me || !published.is_within_limits() {
            return;
        }
        let mut nodes = self.nodes.lock();
        match nodes.get(&node) {
            Some(known)
                if (known.incarnation, known.version)
                    >= (published.incarnation, published.version) =>
            {
                return;
            }
            None if !welcome || nodes.len() >= NODES_MAX => return,
            _ => {}
        }
        nodes.insert(node, published);
    }

    /// Keeps the values of this node and of nodes for which `keep` returns true.
    pub(super) fn retain(&self, keep: impl Fn(NodeId) -> bool) {
        let mut nodes = self.nodes.lock();
        nodes.retain(|&node, _| node == self.me || keep(node));
    }

    pub(super) fn nodes(&self) -> BTreeMap<NodeId, Published> {
        self.nodes.lock().clone()
    }

    /// The values of this node, including deleted keys.
    pub(super) fn own(&self) -> BTreeMap<String, String> {
        let nodes = self.nodes.lock();
        nodes
            .get(&self.me)
            .map(|own| own.values.clone())
            .unwrap_or_default()
    }

    pub(super) fn get(&self, node: NodeId) -> BTreeMap<String, String> {
        let nodes = self.nodes.lock();
        nodes.get(&node).map(Published::visible).unwrap_or_default()
    }

    pub(super) fn all(&self) -> BTreeMap<NodeId, BTreeMap<String, String>> {
        let nodes = self.nodes.lock();
        nodes
            .iter()
            .map(|(&node, published)| (node, published.visible()))
            .collect()
    }
}
