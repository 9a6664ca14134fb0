//! The recovery key: 26 random characters (130 bits), and two that show a typing mistake.

use crate::codec::{Id, Key, records};
use crate::crypto::{Random, Secret, first, hash};
use crate::error::{Error, Result};

const ALPHABET: &[u8; 32] = b"0123456789ABCDEFGHJKMNPQRSTVWXYZ";
const DRAWN: usize = 26;

records! {
    /// What devices know of the recovery key.
    pub(crate) struct Recovery {
        pub number: u32,
        pub encryption_key: Key,
        /// Ties the identity key to it: anybody could encrypt other keys for `encryption_key`.
        pub approval: Key,
    }
}

pub(crate) struct RecoveryKey(Vec<u8>);

fn character(byte: u8) -> u8 {
    ALPHABET[usize::from(byte % 32)]
}

impl RecoveryKey {
    pub fn draw(random: &Random) -> Self {
        Self::with_check(&random.secret().0.map(character)[..DRAWN])
    }

    fn with_check(drawn: &[u8]) -> Self {
        Self([drawn, &hash("recovery check", drawn).map(character)[..2]].concat())
    }

    pub fn parse(typed: &str) -> Result<Self> {
        let characters = typed
            .chars()
            .filter(|typed| typed.is_alphanumeric())
            .map(|typed| {
                // Keyboards for Chinese and Japanese type letters of full width.
                let narrow = match u32::from(typed) {
                    wide @ 0xff10..=0xff5a => wide - 0xfee0,
                    other => other,
                };
                match u8::try_from(narrow).unwrap_or(0).to_ascii_uppercase() {
                    b'O' => b'0',
                    b'I' | b'L' => b'1',
                    b'U' => b'V',
                    other => other,
                }
            });
        let characters: Vec<u8> = characters.collect();
        let key = characters.get(..DRAWN).map(Self::with_check);
        key.filter(|key| key.0 == characters)
            .ok_or(Error::MistypedRecoveryKey)
    }

    pub fn text(&self) -> String {
        let groups: Vec<_> = self.0.chunks(4).map(String::from_utf8_lossy).collect();
        groups.join("-")
    }

    fn derive(&self, label: &str, context: &[u8]) -> Secret {
        Secret(hash("recovery key", &self.0)).derive(label, context)
    }

    pub fn decryption_key(&self, user: Id) -> Secret {
        self.derive("decryption", &user)
    }

    /// Recognises this key, and tells nothing about it.
    pub fn mark(&self, user: Id) -> u64 {
        u64::from_be_bytes(first(&self.derive("mark", &user).0))
    }

    pub fn approval(&self, identity: &Key) -> Key {
        self.derive("approval", identity).0
    }

    pub fn for_devices(&self, user: Id, identity: &Key, number: u32) -> Recovery {
        Recovery {
            number,
            encryption_key: self.decryption_key(user).encryption_key(),
            approval: self.approval(identity),
        }
    }
}
