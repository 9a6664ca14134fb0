//! What nodes and clients both read from the rows of encrypted conversations.

use crate::proto::{
    DevicesValue, GroupKeysValue, KeyCopiesValue, KeyHolder, MemberAuthority, OwnKeyCopy,
};
use crate::{Code, DeviceId, UserId, safeguard};

/// The `visible_from` of a member who is still waiting for the keys. No log reaches this seq, and
/// JavaScript can represent it exactly.
pub const WAITING: u64 = 1 << 52;

impl MemberAuthority {
    /// Whether the member has had no leaf in the MLS tree since joining, and so sees no entries.
    #[must_use]
    pub fn waits_for_keys(&self) -> bool {
        self.visible_from == WAITING
    }
}

impl GroupKeysValue {
    /// Returns a user's leaves in the MLS tree, even if they must be removed.
    #[must_use]
    pub fn holder(&self, user: &[u8]) -> Option<&KeyHolder> {
        self.holders.iter().find(|holder| holder.user == user)
    }

    /// Whether a user's leaves must be removed from the MLS tree.
    #[must_use]
    pub fn is_leaving(&self, user: &[u8]) -> bool {
        self.leaving.iter().any(|leaving| *leaving == user)
    }

    /// Whether a user has a leaf that may stay.
    #[must_use]
    pub fn has_leaf(&self, user: &[u8]) -> bool {
        self.holder(user).is_some() && !self.is_leaving(user)
    }

    /// Checks that a new message may use the key with this number.
    ///
    /// # Errors
    /// `rekey_first` or `old_key`.
    pub fn check_key(&self, key: u64) -> Result<(), Code> {
        if self.number == 0 || safeguard!(RekeyAfterLeave, !self.leaving.is_empty()) {
            return Err(Code::RekeyFirst);
        }
        // A key newer than the current one dates from before a backup was restored.
        match key > self.number || safeguard!(OldKeyRefused, key < self.oldest) {
            true => Err(Code::OldKey),
            false => Ok(()),
        }
    }
}

impl KeyCopiesValue {
    /// Returns the user's copy of a group key, if this row has one. `number` is the number of that
    /// key.
    #[must_use]
    pub fn copy_for(&self, number: u64, user: &UserId) -> Option<OwnKeyCopy> {
        let own = (self.copies.iter()).find(|copy| copy.user == user.as_bytes()[..])?;
        Some(OwnKeyCopy {
            number,
            seq: self.seq,
            check: self.check,
            history: own.history,
            copy: own.copy.clone(),
        })
    }
}

impl DevicesValue {
    /// Whether this device is among the user's devices, which have the user's own keys.
    #[must_use]
    pub fn has(&self, device: DeviceId) -> bool {
        self.devices.iter().any(|held| held.device == device.0)
    }

    /// Returns what other users may see: no sessions, and times rounded down to the day.
    #[must_use]
    pub fn for_others(mut self) -> Self {
        for device in &mut self.devices {
            device.session = 0;
            device.written_ms -= device.written_ms % crate::limits::reports::DAY_MS;
        }
        self
    }
}
