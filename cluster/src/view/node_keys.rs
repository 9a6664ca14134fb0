//! Decides which keys are accepted for a node. A certificate alone is not enough, because whoever
//! has the key of the CA can sign one for any node id.

use folkmoot_transport::Fingerprint;
use folkmoot_wire::NodeId;

use super::ClusterView;

impl ClusterView {
    /// Whether the node has announced a key that differs from `key`.
    #[must_use]
    pub fn has_other_key(&self, node: NodeId, key: Fingerprint) -> bool {
        self.placement().node(node).is_some_and(|record| {
            !record.key_fingerprint.is_empty() && record.key_fingerprint[..] != key.0
        })
    }

    /// Whether the node `me` serves a peer with this id and key. Normally the cluster must have
    /// admitted the id. Unknown peers are accepted only if all other nodes that `me` knows are
    /// dead, as after restoring an old backup: then only newer nodes can tell it what has changed.
    #[must_use]
    pub fn accepts(&self, me: NodeId, peer: NodeId, key: Fingerprint) -> bool {
        let placement = self.placement();
        // The server refuses a removed node in a way that tells it of the removal.
        if placement.node(peer).is_some() || placement.has_left(peer) {
            return !self.has_other_key(peer, key);
        }
        let others = placement.nodes().map(|(id, _)| id).filter(|id| *id != me);
        let mut others = others.peekable();
        others.peek().is_some() && others.all(|id| !self.alive(id))
    }
}
