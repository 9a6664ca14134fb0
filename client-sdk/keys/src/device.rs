//! The state of a device: its own secret, its user's keys, and its contacts.

mod changes;
mod link;
mod refresh;

use std::fmt;

pub use changes::Created;
pub use link::{Link, read_link};
pub use refresh::Refreshed;

use crate::codec::{Id, Key, encode, pack, records, unpack};
use crate::contacts::{Contacts, Signer, safety_number};
use crate::credential::{Credential, Leaf};
use crate::crypto::{Random, Secret, first, hash};
use crate::error::{Error, Result};
use crate::list::{Entry, List};
use crate::mls::Mls;
use crate::own::Own;
use crate::suite::Suite;

records! {
    /// What the SDK knows about this device.
    #[derive(Debug, Default)]
    pub struct About {
        /// Only the user's devices can read it, like `session`.
        pub name: String,
        pub session: u64,
        /// The node's time. It only ages key packages.
        pub now_ms: u64,
    }

    /// Whether this device has its user's keys.
    #[derive(Debug, Copy)]
    #[repr(u8)]
    pub enum Standing {
        /// The user has none.
        NoKeys = 0,
        /// It needs a link or the recovery key.
        Locked = 1,
        /// The same, because it was ended. The SDK deletes its conversations and group keys.
        Ended = 2,
        Ready = 3,
    }

    #[derive(Debug)]
    pub struct Status {
        pub standing: Standing,
        /// When it changes, every conversation needs [`crate::Conversation::next`].
        pub generation: u64,
        /// The number of the history key. A conversation whose newest copy has a lower one needs
        /// the same.
        pub history: u64,
        pub devices: Vec<OwnDevice>,
    }

    #[derive(Debug)]
    pub struct OwnDevice {
        pub device: u64,
        pub name: String,
        pub session: u64,
        /// A device in use renews its key package every 30 days.
        pub renewed_ms: u64,
    }

    /// What a list of devices has shown.
    #[derive(Debug, Default)]
    pub struct Seen {
        /// The user has a device that can be let in.
        pub has_keys: bool,
        pub new_keys: bool,
    }

    #[derive(Debug)]
    pub struct Contact {
        /// Twelve groups of five digits.
        pub safety_number: String,
        pub compared: bool,
        /// The contact was compared, and has other keys now.
        pub changed: bool,
    }

    struct Stored {
        leaf: Leaf,
        /// All keys of this device alone derive from it.
        root: Secret,
        /// In the link of this device. It changes once the link is used.
        link_secret: Secret,
        /// These two for new keys that the node has not accepted yet. A thief may have a copy of
        /// this very device.
        successor: Option<(Secret, Secret)>,
        standing: Standing,
        /// A locked device keeps them: a node must not be able to destroy keys.
        own: Option<Own>,
        contacts: Contacts,
        /// The mark of the recovery key of a change that the user may have to repeat.
        unfinished: Option<u64>,
    }
}

/// One device of one user. Store it after each call that changes it, before sending anything.
#[derive(Clone)]
pub struct Device {
    stored: Stored,
    pub(crate) suite: Suite,
}

impl fmt::Debug for Device {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Device")
            .field("standing", &self.stored.standing)
            .finish_non_exhaustive()
    }
}

impl Device {
    /// `seed` must be fresh from the system's generator: all secrets derive from it.
    #[must_use]
    pub fn new(user: Id, device: u64, seed: Key) -> Self {
        let random = Random::new(Secret(seed));
        let stored = Stored {
            leaf: Leaf { user, device },
            root: random.secret(),
            link_secret: random.secret(),
            successor: None,
            standing: Standing::NoKeys,
            own: None,
            contacts: Contacts::default(),
            unfinished: None,
        };
        Self {
            stored,
            suite: Suite(random),
        }
    }

    /// `seed` must be fresh, as for [`Self::new`].
    ///
    /// # Errors
    /// `Damaged`.
    pub fn load(saved: &[u8], seed: Key) -> Result<Self> {
        Ok(Self {
            stored: unpack(saved).ok_or(Error::Damaged)?,
            suite: Suite(Random::new(Secret(seed))),
        })
    }

    /// The bytes contain secret keys.
    #[must_use]
    pub fn save(&self) -> Vec<u8> {
        pack(&self.stored)
    }

    /// The user and the device for which this state was made.
    #[must_use]
    pub fn leaf(&self) -> Leaf {
        self.stored.leaf
    }

    #[must_use]
    pub fn status(&self) -> Status {
        let devices = self.own().into_iter().flat_map(|own| {
            own.list.devices.iter().map(|entry| {
                let label = own.label(entry.device);
                OwnDevice {
                    device: entry.device,
                    name: label.map(|label| label.name.clone()).unwrap_or_default(),
                    session: label.map_or(0, |label| label.session),
                    renewed_ms: entry.renewed_ms,
                }
            })
        });
        Status {
            standing: self.stored.standing,
            generation: self.generation(),
            history: self.own().map_or(0, |own| own.list.history.number.into()),
            devices: devices.collect(),
        }
    }

    /// Takes note of a user's list of devices. Empty: the node has answered that there is none.
    ///
    /// # Errors
    /// `Invalid`.
    pub fn see_devices(&mut self, user: Id, signed: &[u8]) -> Result<Seen> {
        if signed.is_empty() {
            self.stored.contacts.entry(user);
            return Ok(Seen::default());
        }
        let list = List::verified(user, signed)?;
        Ok(Seen {
            has_keys: list.devices.iter().any(|entry| !entry.package.is_empty()),
            new_keys: user != self.leaf().user && self.stored.contacts.entry(user).see(&list),
        })
    }

    /// `None` until the keys of both users are known.
    #[must_use]
    pub fn contact(&self, user: Id) -> Option<Contact> {
        let known = self.stored.contacts.get(user)?;
        let own = (self.leaf().user, self.own().ok()?.list.identity);
        Some(Contact {
            safety_number: safety_number([own, (user, known.latest()?)]),
            compared: known.compared,
            changed: known.offered.is_some(),
        })
    }

    /// Accepts the keys for which `safety_number` was shown, and notes whether it was compared.
    ///
    /// # Errors
    /// `OtherNumber`.
    pub fn confirm(&mut self, user: Id, safety_number: &str, compared: bool) -> Result<()> {
        let digits = |text: &str| text.replace(char::is_whitespace, "");
        let contact = self.contact(user).ok_or(Error::OtherNumber)?;
        if digits(&contact.safety_number) != digits(safety_number) {
            return Err(Error::OtherNumber);
        }
        let known = self.stored.contacts.entry(user);
        if let Some(offered) = known.offered {
            known.accept(offered);
        }
        known.compared = compared;
        Ok(())
    }

    pub(crate) fn own(&self) -> Result<&Own> {
        let is_ready = self.stored.standing == Standing::Ready;
        self.own_for_reading()
            .ok()
            .filter(|_| is_ready)
            .ok_or(Error::NoKeys)
    }

    pub(crate) fn own_for_reading(&self) -> Result<&Own> {
        self.stored.own.as_ref().ok_or(Error::NoKeys)
    }

    pub(crate) fn contacts(&self) -> &Contacts {
        &self.stored.contacts
    }

    pub(crate) fn contacts_mut(&mut self) -> &mut Contacts {
        &mut self.stored.contacts
    }

    pub(crate) fn generation(&self) -> u64 {
        self.own().map_or(0, |Own { list, .. }| {
            u64::from_be_bytes(first(&hash(
                "generation",
                &encode(&(list.history, list.spent)),
            )))
        })
    }

    pub(crate) fn signer(&self, user: Id, key: Key) -> Option<Signer> {
        if user != self.leaf().user {
            return self.stored.contacts.get(user)?.signer(key);
        }
        let list = &self.stored.own.as_ref()?.list;
        if list.identity == key {
            return Some(Signer::Current);
        }
        list.former_identities
            .contains(&key)
            .then_some(Signer::Former)
    }

    fn successor(&self) -> Option<Self> {
        let (root, link_secret) = self.stored.successor.clone()?;
        let stored = Stored {
            root,
            link_secret,
            successor: None,
            ..self.stored.clone()
        };
        Some(Self {
            stored,
            suite: self.suite.clone(),
        })
    }

    fn signing_key(&self) -> Secret {
        self.stored.root.derive("signing", &[])
    }

    fn decryption_key(&self) -> Secret {
        self.stored.root.derive("decryption", &[])
    }

    pub(crate) fn device_key(&self) -> Key {
        self.signing_key().verifying_key()
    }

    /// This device with a credential that `identity` signs.
    pub(crate) fn mls_as(&self, own: &Own, identity: &Secret) -> Mls {
        let credential = Credential {
            leaf: self.leaf(),
            identity: identity.verifying_key(),
            history: own.list.history,
        };
        Mls::new(
            self.suite.clone(),
            self.signing_key(),
            credential.signed(identity, &self.device_key()),
        )
    }

    pub(crate) fn mls(&self, own: &Own) -> Mls {
        self.mls_as(own, &own.secrets.identity)
    }

    /// The secrets of a key package are derived, so an old copy of the storage has them too.
    pub(crate) fn package_seed(&self, list: &List, entry: &Entry) -> Secret {
        self.stored
            .root
            .derive("key package", &encode(&(list.history, entry.renewed_ms)))
    }
}
