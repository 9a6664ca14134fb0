//! The list of a user's devices, which everybody may read and the identity key signs.

use crate::codec::{Id, Key, encode, pack, records, unpack};
use crate::credential::History;
use crate::crypto::{Secret, Signature, labelled, verify};
use crate::error::{Error, Result};
use crate::mls::Member;

pub(crate) const DEVICES: usize = 10;
/// Ended devices that a list remembers. Beyond it, the earliest is forgotten.
pub(crate) const ENDED: usize = 100;
/// Earlier identity keys of a user. The messages of still earlier ones have an unknown signer.
pub(crate) const FORMER: usize = 32;
/// Recovery keys that a list remembers. Beyond it, the earliest could be used again.
pub(crate) const RECOVERY_KEYS: usize = 256;
const DAY_MS: u64 = 24 * 3600 * 1000;
/// A device renews its key package at this age.
pub(crate) const RENEW_MS: u64 = 30 * DAY_MS;
const SILENT_MS: u64 = RENEW_MS + 90 * DAY_MS;

records! {
    #[derive(Default)]
    pub(crate) struct List {
        pub user: Id,
        pub identity: Key,
        pub former_identities: Vec<Key>,
        /// By the identity key before this one, unless the user had lost it.
        pub succession: Option<Signature>,
        pub history: History,
        /// The number of the last history key that an ended device or recovery key can open.
        pub spent: u32,
        pub devices: Vec<Entry>,
        /// The keys of ended devices.
        pub ended: Vec<Key>,
        /// Of the other row, so that the signature covers both.
        pub own_keys_hash: Key,
        /// The marks of the present and the earlier recovery keys. They are here so that a device
        /// without keys knows them too.
        pub recovery_marks: Vec<u64>,
        /// The device that has ended itself last, until another one writes the list. It may have the
        /// only key package with this history key.
        pub signed_out: Option<Entry>,
    }

    #[derive(Default)]
    pub(crate) struct Entry {
        pub device: u64,
        pub device_key: Key,
        pub encryption_key: Key,
        /// Shows the device that the owner of this identity key has seen its link.
        pub approval: Key,
        pub renewed_ms: u64,
        /// Empty until a linked device has found its keys.
        pub package: Vec<u8>,
    }
}

impl Entry {
    pub fn is_silent(&self, now_ms: u64) -> bool {
        now_ms.saturating_sub(self.renewed_ms) > SILENT_MS
    }
}

impl List {
    pub fn signed(&self, identity: &Secret) -> Vec<u8> {
        pack(&(self, identity.sign(&self.to_sign())))
    }

    pub fn verified(user: Id, signed: &[u8]) -> Result<Self> {
        let (list, signature): (Self, Signature) = unpack(signed).ok_or(Error::Invalid)?;
        verify(&list.identity, &list.to_sign(), &signature)?;
        let is_valid = list.user == user
            && list.devices.len() <= DEVICES
            && list.ended.len() <= ENDED
            && list.former_identities.len() <= FORMER
            && list.recovery_marks.len() <= RECOVERY_KEYS
            && list.devices.iter().all(|entry| {
                list.entry(entry.device)
                    .is_some_and(|first| std::ptr::eq(first, entry))
            });
        is_valid.then_some(list).ok_or(Error::Invalid)
    }

    fn to_sign(&self) -> Vec<u8> {
        labelled("devices", &encode(self))
    }

    pub fn succeed(&mut self, former: &Secret) {
        self.succession = Some(former.sign(&labelled("succession", &self.identity)));
    }

    pub fn succeeds(&self, (user, former): (Id, Key)) -> bool {
        let is_valid = |signature| {
            verify(&former, &labelled("succession", &self.identity), &signature).is_ok()
        };
        user == self.user && self.succession.is_some_and(is_valid)
    }

    pub fn entry(&self, device: u64) -> Option<&Entry> {
        self.devices.iter().find(|entry| entry.device == device)
    }

    pub fn with_key(&self, device_key: &Key) -> Option<&Entry> {
        self.devices
            .iter()
            .find(|entry| entry.device_key == *device_key)
    }

    pub fn needs_history_key(&self) -> bool {
        self.spent >= self.history.number
    }

    /// Whether a leaf of this user must be replaced because an ended device or recovery key would
    /// read on. `in_tree`: the history key that gets the user's copies.
    pub fn outdates(&self, leaf: &Member, in_tree: Option<&History>) -> bool {
        let is_old = |history: &History| history.number < self.history.number;
        // A device that has ended itself keeps its leaf until the user has a new history key.
        in_tree.is_some_and(is_old)
            || (self.ended.contains(&leaf.device_key)
                && (!self.needs_history_key() || is_old(&leaf.credential.history)))
    }

    pub fn spend_history_key(&mut self) {
        self.spent = self.spent.max(self.history.number);
    }

    /// A device that comes back with other keys ends its earlier self.
    pub fn add(&mut self, entry: Entry) {
        self.devices
            .retain(|old| old.device_key != entry.device_key);
        self.end(entry.device);
        self.devices.push(entry);
    }

    pub fn end(&mut self, device: u64) {
        if let Some(at) = self.devices.iter().position(|entry| entry.device == device) {
            self.ended.push(self.devices.remove(at).device_key);
            self.spend_history_key();
        }
    }

    /// Ends devices until the list is short enough: overdue ones, or else those added last, so that
    /// a row of private windows does not end the phone in daily use.
    pub fn shorten(&mut self, kept: u64, now_ms: u64) {
        for _ in DEVICES..self.devices.len() {
            let mut others = self.devices.iter().filter(|entry| entry.device != kept);
            let oldest = others.clone().min_by_key(|entry| entry.renewed_ms);
            let overdue = oldest.filter(|entry| now_ms.saturating_sub(entry.renewed_ms) > RENEW_MS);
            if let Some(entry) = overdue.or(others.next_back()) {
                self.end(entry.device);
            }
        }
    }
}
