//! Whether a session may see and begin encrypted conversations.

use folkmoot_wire::proto::{EncryptionMode, server_frame};
use folkmoot_wire::{Code, Fault, GroupId};

use super::Session;
use crate::withheld;

impl Session {
    /// Checks that the client can handle this group.
    ///
    /// # Errors
    /// `forbidden` for an encrypted conversation, if the client does not support them.
    pub(crate) fn require_support(&self, group: GroupId) -> Result<(), Fault> {
        let is_supported = self.recipient.outbound.shows(&group);
        is_supported.ok_or_else(withheld::refusal)
    }

    /// Removes encrypted conversations from a reply if the client does not support them.
    pub(crate) fn withhold(&self, reply: &mut server_frame::Body) {
        if !self.recipient.outbound.shows_encrypted() {
            withheld::filter(reply);
        }
    }

    /// Checks that the user may create this encrypted conversation, or is already a member of it.
    pub(crate) async fn require_encryption(&self, group: GroupId) -> Result<(), Fault> {
        self.require_support(group)?;
        if self.core.options.encryption != EncryptionMode::Off {
            return Ok(());
        }
        let refusal = "this server allows no new encrypted conversations";
        match self.member(group).await {
            Err(fault) if !fault.code.temporary() => Err(Fault::new(Code::Forbidden, refusal)),
            member => member.map(drop),
        }
    }
}
