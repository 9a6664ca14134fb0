//! What all devices of a user share, and its two rows on the node.

use zeroize::Zeroizing;

use crate::codec::{Key, add_missing, decode, encode, keep_last, records};
use crate::credential::History;
use crate::crypto::{Random, Secret, decrypt, encrypt, hash, labelled};
use crate::error::{Error, Result};
use crate::list::{ENDED, FORMER, List, RECOVERY_KEYS};
use crate::recovery::Recovery;
use crate::suite::Suite;

/// History keys that fit into the row. Beyond it, the earliest is lost with its messages.
const HISTORY_KEYS: usize = 850;
/// Characters of a device's name. The rest is cut off.
const NAME: usize = 48;

records! {
    /// The rows of a user. Both are empty only if the node has answered that there are none.
    #[derive(Debug, Default)]
    pub struct Rows {
        /// The list of devices, which others may read.
        pub signed: Vec<u8>,
        pub own_keys: Vec<u8>,
    }

    /// Rows that shall replace those which were read, and what the node must know about them.
    #[derive(Debug)]
    pub struct Write {
        pub rows: Rows,
        pub identity_key: Key,
        /// The number of the history key.
        pub history: u64,
        pub devices: Vec<u64>,
    }

    /// What only its user learns about a device.
    pub(crate) struct Label {
        pub device: u64,
        pub name: String,
        pub session: u64,
    }

    pub(crate) struct Secrets {
        pub identity: Secret,
        /// To enter trees that do not know the new one yet.
        pub former_identities: Vec<Secret>,
        /// The last is the current one.
        pub history_keys: Vec<Secret>,
        pub recovery: Recovery,
        pub labels: Vec<Label>,
    }

    pub(crate) struct Own {
        pub list: List,
        pub secrets: Secrets,
    }

    struct SealedSecrets {
        /// The key of `sealed`, for each device and for the recovery key.
        keys: Vec<Vec<u8>>,
        sealed: Vec<u8>,
    }
}

impl Label {
    pub fn new(device: u64, name: &str, session: u64) -> Self {
        let name = name
            .chars()
            .filter(|character| !character.is_control())
            .take(NAME)
            .collect();
        Self {
            device,
            name,
            session,
        }
    }
}

impl Own {
    /// `None`: the row has nothing for this key.
    pub fn open(suite: &Suite, list: &List, row: &[u8], key: &Secret) -> Result<Option<Self>> {
        if hash("own keys", row) != list.own_keys_hash {
            return Err(Error::Invalid);
        }
        let SealedSecrets { keys, sealed } = decode(row)?;
        let purpose = labelled("own keys", &list.identity);
        let Some(key) = keys
            .iter()
            .find_map(|wrapped| suite.open_wrapped(key, &purpose, wrapped))
        else {
            return Ok(None);
        };
        let secrets: Secrets = decode(&Zeroizing::new(decrypt(&key.0, [0; 12], &[], &sealed)?))?;
        if secrets.identity.verifying_key() != list.identity
            || secrets.history_keys.last().map(Secret::encryption_key) != Some(list.history.key)
        {
            return Err(Error::Invalid);
        }
        Ok(Some(Self {
            list: list.clone(),
            secrets,
        }))
    }

    pub fn write(self, suite: &Suite) -> Result<Write> {
        let Self {
            mut list,
            mut secrets,
        } = self;
        keep_last(&mut list.ended, ENDED);
        keep_last(&mut list.former_identities, FORMER);
        keep_last(&mut list.recovery_marks, RECOVERY_KEYS);
        keep_last(&mut secrets.former_identities, FORMER);
        keep_last(&mut secrets.history_keys, HISTORY_KEYS);
        secrets
            .labels
            .retain(|label| list.entry(label.device).is_some());

        // Even a generator that repeats itself, as in a resumed snapshot, gives no two rows one key.
        let content = Zeroizing::new(encode(&(&list, &secrets)));
        let suite = Suite(Random::new(suite.0.secret().derive("own keys", &content)));
        let key = suite.0.secret();
        let purpose = labelled("own keys", &list.identity);
        let readers = list
            .devices
            .iter()
            .map(|entry| &entry.encryption_key)
            .chain([&secrets.recovery.encryption_key]);
        let own_keys = encode(&SealedSecrets {
            keys: readers
                .map(|reader| suite.wrap(reader, &purpose, &key))
                .collect::<Result<_>>()?,
            sealed: encrypt(&key.0, [0; 12], &[], &Zeroizing::new(encode(&secrets)))?,
        });
        list.own_keys_hash = hash("own keys", &own_keys);
        Ok(Write {
            rows: Rows {
                signed: list.signed(&secrets.identity),
                own_keys,
            },
            identity_key: list.identity,
            history: list.history.number.into(),
            devices: list.devices.iter().map(|entry| entry.device).collect(),
        })
    }

    pub fn replace_spent_history_key(&mut self, random: &Random) -> Result<()> {
        if self.list.needs_history_key() {
            let key = random.secret();
            let number = self.list.spent.checked_add(1).ok_or(Error::Invalid)?;
            self.list.history = History {
                number,
                key: key.encryption_key(),
            };
            self.secrets.history_keys.push(key);
        }
        Ok(())
    }

    pub fn label(&self, device: u64) -> Option<&Label> {
        self.secrets
            .labels
            .iter()
            .find(|label| label.device == device)
    }

    pub fn set_label(&mut self, label: Label) {
        if self.label(label.device) != Some(&label) {
            self.secrets.labels.retain(|old| old.device != label.device);
            self.secrets.labels.push(label);
        }
    }

    pub fn knows(&self, history: &History) -> bool {
        self.secrets
            .history_keys
            .iter()
            .rev()
            .any(|key| key.encryption_key() == history.key)
    }

    /// Adds what this device remembers to the node's rows, which may come from a backup. No history
    /// key gets lost, and no ended device or replaced recovery key comes back.
    pub fn remember(&mut self, known: &Self) {
        let mut keys = known.secrets.history_keys.clone();
        keys.retain(|key| !self.secrets.history_keys.contains(key));
        let repair_is_open = known.list.needs_history_key()
            && (!keys.is_empty() || known.list.spent >= self.list.history.number);
        let missed_changes = self.list.identity == known.list.identity
            && (self.list.history == known.list.history
                || repair_is_open
                || !self.knows(&known.list.history));
        if missed_changes {
            self.remember_devices(known);
            if known.secrets.recovery.number > self.secrets.recovery.number {
                self.secrets.recovery = known.secrets.recovery.clone();
            }
            self.list.spent = self.list.spent.max(known.list.spent);
            if self.list.history != known.list.history {
                self.list.spent = self.list.spent.max(known.list.history.number);
                self.list.spend_history_key();
            }
        }
        keys.append(&mut self.secrets.history_keys);
        keep_last(&mut keys, HISTORY_KEYS);
        self.secrets.history_keys = keys;
        let mut marks = known.list.recovery_marks.clone();
        marks.retain(|mark| !self.list.recovery_marks.contains(mark));
        marks.append(&mut self.list.recovery_marks);
        keep_last(&mut marks, RECOVERY_KEYS);
        self.list.recovery_marks = marks;
    }

    fn remember_devices(&mut self, known: &Self) {
        let mut ended = known.list.ended.clone();
        ended.retain(|key| !self.list.ended.contains(key));
        // So old a list may have devices whose end is no longer remembered.
        let forgotten_since = (known.list.history.number).saturating_sub(self.list.history.number)
            as usize
            >= ENDED / 2;
        self.list
            .devices
            .retain(|entry| !forgotten_since && !ended.contains(&entry.device_key));
        if self.list.history == known.list.history {
            // Here the node's list may be the later one, which has dropped its earliest keys.
            ended.append(&mut self.list.ended);
            self.list.ended = ended;
        } else {
            add_missing(&mut self.list.ended, ended);
        }
        for entry in &known.list.devices {
            if self.list.entry(entry.device).is_none()
                && !self.list.ended.contains(&entry.device_key)
            {
                self.list.devices.push(entry.clone());
                if let Some(label) = known.label(entry.device) {
                    self.set_label(label.clone());
                }
            }
        }
        keep_last(&mut self.list.ended, ENDED);
    }
}
