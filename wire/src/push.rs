//! What nodes and SDKs share about push notifications.

use crate::proto::PushTarget;

/// The associated data of an encrypted notification. It identifies the format.
pub const SEALED_FORMAT: &[u8] = b"folkmoot push 1";

impl PushTarget {
    /// Whether the target has a field that nodes before [`crate::version::APPLY_15`] lose.
    #[must_use]
    pub fn needs_key_support(&self) -> bool {
        !self.key.is_empty() || !self.app.is_empty() || self.sandbox
    }
}
