//! Values that a browser keeps, and that any node can check: a node signs them with its key.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use folkmoot_edge::auth::accounts::token_key;
use folkmoot_wire::{Code, Fault, NodeId, limits};
use ring::signature::{ED25519, Ed25519KeyPair, UnparsedPublicKey};

use crate::state::SignIn;

/// The bytes that are signed for a value. No token contains NUL, so a sealed value cannot pass for
/// a token, or the reverse.
fn message(purpose: &str, payload: &[u8]) -> Vec<u8> {
    [b"\0seal\0".as_slice(), purpose.as_bytes(), b"\0", payload].concat()
}

impl SignIn {
    /// Signs a value for one purpose. The result is safe in cookies and addresses, and not secret. It
    /// is valid while this node is in the cluster, so put an expiry into the value.
    ///
    /// # Errors
    /// When the other nodes do not know the key of this node yet.
    pub fn seal(&self, purpose: &str, payload: &[u8]) -> Result<String, Fault> {
        self.check_key_is_known()?;
        let pair = Ed25519KeyPair::from_seed_unchecked(&self.options.seed)
            .map_err(|error| Fault::new(Code::Internal, error.to_string()))?;
        let signature = URL_SAFE_NO_PAD.encode(pair.sign(&message(purpose, payload)));
        let (node, payload) = (self.cluster_port.node().0, URL_SAFE_NO_PAD.encode(payload));
        Ok(format!("{node}.{payload}.{signature}"))
    }

    /// Verifies that a node of this cluster has sealed a value for this purpose, and returns the
    /// value.
    #[must_use]
    pub fn unseal(&self, purpose: &str, sealed: &str) -> Option<Vec<u8>> {
        let (node, rest) = sealed.split_once('.')?;
        let (payload, signature) = rest.split_once('.')?;
        let key = token_key(&self.cluster_port.placement(), NodeId(node.parse().ok()?))?;
        let payload = URL_SAFE_NO_PAD.decode(payload).ok()?;
        let signature = URL_SAFE_NO_PAD.decode(signature).ok()?;
        let key = UnparsedPublicKey::new(&ED25519, key);
        key.verify(&message(purpose, &payload), &signature).ok()?;
        Some(payload)
    }

    /// Fails if the cluster does not know this node's public key yet. A node announces it after its
    /// first start.
    pub(crate) fn check_key_is_known(&self) -> Result<(), Fault> {
        if token_key(&self.cluster_port.placement(), self.cluster_port.node()).is_some() {
            return Ok(());
        }
        let detail = "the cluster does not know the key of this node yet: try again";
        Err(Fault::new(Code::Unavailable, detail).retry_after(limits::BUSY_RETRY_MS))
    }
}
