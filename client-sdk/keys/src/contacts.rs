//! Which identity key belongs to whom. The first one seen counts. Only a signed list of devices
//! changes it, and that of a compared contact only with the user's consent.

use crate::codec::{Id, Key, add_missing, encode, keep_last, records};
use crate::crypto::hash;
use crate::list::{FORMER, List};

/// Beyond it, the earliest contact that was never compared is forgotten.
const CONTACTS: usize = 20_000;

records! {
    /// Which key of its sender has signed a message.
    #[derive(Debug, Copy)]
    #[repr(u8)]
    pub enum Signer {
        Current = 0,
        /// One that the sender has replaced since, perhaps after a theft.
        Former = 1,
        /// New keys of a compared contact, or any key of a user who has no list of devices.
        /// The list may have come since: fetch it once more.
        Unconfirmed = 2,
    }

    #[derive(Default)]
    pub(crate) struct Known {
        user: Id,
        /// `None`: the node has answered that the user has no keys.
        pub identity: Option<Key>,
        former: Vec<Key>,
        pub compared: bool,
        /// The key that a compared contact seems to have now.
        pub offered: Option<Key>,
    }

    #[derive(Default)]
    pub(crate) struct Contacts(Vec<Known>);
}

impl Known {
    pub fn latest(&self) -> Option<Key> {
        self.offered.or(self.identity)
    }

    pub fn accept(&mut self, identity: Key) {
        let replaced = self
            .identity
            .replace(identity)
            .filter(|old| *old != identity);
        add_missing(&mut self.former, replaced);
        keep_last(&mut self.former, FORMER);
        self.offered = None;
    }

    /// Returns whether the list brings other keys than the last.
    pub fn see(&mut self, list: &List) -> bool {
        let has_changed = self.latest().is_some_and(|latest| latest != list.identity);
        if self.compared && self.identity != Some(list.identity) {
            self.offered = Some(list.identity);
        } else {
            self.accept(list.identity);
            // A key that the list does not name was never this user's.
            self.former.clone_from(&list.former_identities);
        }
        has_changed
    }

    pub fn signer(&self, key: Key) -> Option<Signer> {
        if self.identity == Some(key) {
            Some(Signer::Current)
        } else if self.identity.is_none() || self.offered == Some(key) {
            Some(Signer::Unconfirmed)
        } else {
            self.former.contains(&key).then_some(Signer::Former)
        }
    }
}

impl Contacts {
    pub fn get(&self, user: Id) -> Option<&Known> {
        self.0.iter().find(|known| known.user == user)
    }

    pub fn entry(&mut self, user: Id) -> &mut Known {
        let at = self.0.iter().position(|known| known.user == user);
        let at = at.unwrap_or_else(|| {
            if self.0.len() >= CONTACTS {
                let forgotten = self.0.iter().position(|known| !known.compared);
                self.0.remove(forgotten.unwrap_or(0));
            }
            self.0.push(Known {
                user,
                ..Known::default()
            });
            self.0.len() - 1
        });
        &mut self.0[at]
    }

    /// Whether new messages may be encrypted for this key.
    pub fn trust(&self, (user, identity): (Id, Key)) -> bool {
        self.get(user)
            .is_some_and(|known| known.identity == Some(identity) && known.offered.is_none())
    }
}

/// Thirty digits for each of two users and their identity keys, the same on both sides. Separate
/// halves leave an attacker no choice of two keys that collide.
pub(crate) fn safety_number(mut both: [(Id, Key); 2]) -> String {
    both.sort_unstable();
    let mut groups = Vec::new();
    for owner in both {
        for bytes in hash("safety number", &encode(&owner)).as_chunks::<5>().0 {
            let number = bytes
                .iter()
                .fold(0, |number, byte| number << 8 | u64::from(*byte));
            groups.push(format!("{:05}", number % 100_000));
        }
    }
    groups.join(" ")
}
