//! Messages, reactions, drafts and files. Opening them changes no state.

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;

use crate::codec::{Id, Key, decode, encode, records};
use crate::contacts::Signer;
use crate::crypto::{Signature, decrypt, derive, encrypt, first, key_check, labelled, verify};
use crate::device::Device;
use crate::error::{Error, Result};

/// Bytes of each piece of a file but the last.
pub const PIECE: usize = 64 * 1024;
/// Bytes by which a sealed piece is longer.
pub const PIECE_OVERHEAD: usize = 16;
/// With padding, signature and salt, this fits into the body of an entry.
const CONTENT_MAX: usize = 63 * 1024 - 1;
const BLOCK: usize = 64;
const SALT: usize = 16;
const END_OF_CONTENT: u8 = 0x80;
const SIGNED_BYTES: usize = 32 + 64 + 8;

records! {
    /// What the node reads of a message, and cannot change.
    #[derive(Debug, Default)]
    pub struct Header {
        pub group: Id,
        pub sender: Id,
        pub device: u64,
        pub client_msg_id: Id,
        pub kind: u32,
        pub target: u64,
        pub thread: u64,
        pub reply_to: u64,
        /// In any order, like `files`.
        pub mentions: Vec<Id>,
        pub mentions_all: bool,
        pub files: Vec<Vec<u8>>,
    }

    #[derive(Debug, Default)]
    pub struct Sealed {
        /// Of the group key.
        pub number: u64,
        /// [`key_check`], for the home. Opening ignores it.
        pub check: u64,
        pub salt: Vec<u8>,
        pub sealed: Vec<u8>,
    }

    #[derive(Debug)]
    pub struct Opened {
        pub content: Vec<u8>,
        /// The timer that the sender has set.
        pub keep_ms: u64,
        pub signer: Signer,
        /// For a report: an Ed25519 key (32 bytes), its signature (64), and the signed bytes, which
        /// end with the content.
        pub proof: Vec<u8>,
    }

    /// Precedes the content.
    struct Signed {
        identity: Key,
        signature: Signature,
        keep_ms: u64,
    }
}

impl Header {
    fn bound(&self, number: u64) -> Vec<u8> {
        let mut header = self.clone();
        header.mentions.sort_unstable();
        header.mentions.dedup();
        header.files.sort_unstable();
        header.files.dedup();
        encode(&(number, header))
    }
}

/// With the check of the key: else a node could show a message that a member has reported under a
/// key of its own, and read the reactions to it.
fn to_sign(key: &Key, bound: &[u8], keep_ms: u64, content: &[u8]) -> Vec<u8> {
    let check = derive(key, "signed key", &[]);
    labelled(
        "message",
        &[&check.0, bound, &keep_ms.to_be_bytes(), content].concat(),
    )
}

fn padded(content: &[u8], multiple: usize) -> Result<Vec<u8>> {
    if content.len() > CONTENT_MAX {
        return Err(Error::TooLong);
    }
    let mut bytes = [content, &[END_OF_CONTENT]].concat();
    bytes.resize(bytes.len().next_multiple_of(multiple), 0);
    Ok(bytes)
}

fn unpadded(bytes: &[u8]) -> Result<&[u8]> {
    let end = bytes.iter().rposition(|byte| *byte != 0);
    let end = end
        .filter(|end| bytes[*end] == END_OF_CONTENT)
        .ok_or(Error::Forged)?;
    Ok(&bytes[..end])
}

/// Encrypts with a key for this one use. The salt depends on everything that is encrypted, so even
/// a repeated `noise` never gives two texts one key.
fn seal_once(
    key: &Key,
    label: &str,
    bound: &[u8],
    plain: &[u8],
    noise: &Key,
) -> Result<[Vec<u8>; 2]> {
    let salt: [u8; SALT] =
        first(&derive(key, "salt", &[noise, &encode(&bound)[..], plain].concat()).0);
    Ok([
        salt.to_vec(),
        encrypt(&derive(key, label, &salt).0, [0; 12], bound, plain)?,
    ])
}

fn open_once(key: &Key, label: &str, bound: &[u8], salt: &[u8], sealed: &[u8]) -> Result<Vec<u8>> {
    decrypt(&derive(key, label, salt).0, [0; 12], bound, sealed)
}

impl Device {
    pub(crate) fn seal(
        &self,
        number: u64,
        key: &Key,
        header: &Header,
        content: &[u8],
        keep_ms: u64,
    ) -> Result<Sealed> {
        let own = self.own()?;
        let padded = padded(
            content,
            (content.len() + 1).next_power_of_two().clamp(BLOCK, 1024),
        )?;
        let bound = header.bound(number);
        let signature = own
            .secrets
            .identity
            .sign(&to_sign(key, &bound, keep_ms, content));
        let plain = [
            encode(&Signed {
                identity: own.list.identity,
                signature,
                keep_ms,
            }),
            padded,
        ]
        .concat();
        let [salt, sealed] = seal_once(key, "message", &bound, &plain, &self.suite.0.secret().0)?;
        Ok(Sealed {
            number,
            check: key_check(key),
            salt,
            sealed,
        })
    }

    /// Decrypts a message, and checks that its sender has signed it.
    ///
    /// # Errors
    /// `WrongKey`: fetch the copy again, once. `UnknownSigner`: fetch the sender's devices for
    /// [`Self::see_devices`], once. `Forged` is final.
    pub fn open(&self, key: &Key, header: &Header, message: &Sealed) -> Result<Opened> {
        let bound = header.bound(message.number);
        let plain = open_once(key, "message", &bound, &message.salt, &message.sealed)?;
        let (signed, content) = plain.split_at_checked(SIGNED_BYTES).ok_or(Error::Forged)?;
        let Signed {
            identity,
            signature,
            keep_ms,
        } = decode(signed)?;
        let content = unpadded(content)?;
        let signed = to_sign(key, &bound, keep_ms, content);
        verify(&identity, &signed, &signature).map_err(|_| Error::Forged)?;
        Ok(Opened {
            content: content.to_vec(),
            keep_ms,
            signer: self
                .signer(header.sender, identity)
                .ok_or(Error::UnknownSigner)?,
            proof: [&identity[..], &signature, &signed].concat(),
        })
    }

    /// Encrypts a draft for the user's devices.
    ///
    /// # Errors
    /// `NoKeys`, `RefreshFirst`, `TooLong`.
    pub fn seal_draft(&self, group: Id, draft: &[u8]) -> Result<Vec<u8>> {
        let own = self.own()?;
        let key = own
            .secrets
            .history_keys
            .last()
            .filter(|_| !own.list.needs_history_key());
        let key = key.ok_or(Error::RefreshFirst)?.derive("drafts", &[]);
        Ok(seal_once(
            &key.0,
            "draft",
            &group,
            &padded(draft, BLOCK)?,
            &self.suite.0.secret().0,
        )?
        .concat())
    }

    /// # Errors
    /// `NoKeys`, `WrongKey`.
    pub fn open_draft(&self, group: Id, draft: &[u8]) -> Result<Vec<u8>> {
        let (salt, sealed) = draft.split_at_checked(SALT).ok_or(Error::WrongKey)?;
        let mut keys = self.own_for_reading()?.secrets.history_keys.iter().rev();
        let plain = keys.find_map(|key| {
            open_once(&key.derive("drafts", &[]).0, "draft", &group, salt, sealed).ok()
        });
        Ok(unpadded(&plain.ok_or(Error::WrongKey)?)?.to_vec())
    }
}

/// Equal reactions to one message give equal texts, so the node can count them. `key` must have
/// opened the message, whose client message id is `message`.
///
/// # Errors
/// `TooLong`, from 60 bytes on.
pub fn seal_reaction(key: &Key, message: Id, emoji: &str) -> Result<String> {
    const PADDED: usize = 60;
    if emoji.len() >= PADDED {
        return Err(Error::TooLong);
    }
    let sealed = seal_once(
        key,
        "reaction",
        &message,
        &padded(emoji.as_bytes(), PADDED)?,
        &[0; 32],
    )?;
    Ok(BASE64_URL_SAFE_NO_PAD.encode(sealed.concat()))
}

/// The result is any short text: no node has checked that it is an emoji.
///
/// # Errors
/// `WrongKey`, `Forged`.
pub fn open_reaction(key: &Key, message: Id, reaction: &str) -> Result<String> {
    let bytes = BASE64_URL_SAFE_NO_PAD
        .decode(reaction)
        .map_err(|_| Error::WrongKey)?;
    let (salt, sealed) = bytes.split_at_checked(SALT).ok_or(Error::WrongKey)?;
    let plain = open_once(key, "reaction", &message, salt, sealed)?;
    let emoji = str::from_utf8(unpadded(&plain)?).map_err(|_| Error::Forged)?;
    // A second form of one emoji would let a member count twice.
    if seal_reaction(key, message, emoji).as_deref() != Ok(reaction) {
        return Err(Error::Forged);
    }
    Ok(emoji.to_owned())
}

fn piece_nonce(index: u64, last: bool) -> [u8; 12] {
    let mut nonce = [0; 12];
    nonce[3..11].copy_from_slice(&index.to_be_bytes());
    nonce[11] = last.into();
    nonce
}

/// Encrypts a piece of a file. Each file and each preview needs a random key of its own.
///
/// # Errors
/// `TooLong`, beyond [`PIECE`].
pub fn seal_piece(key: &Key, index: u64, last: bool, piece: &[u8]) -> Result<Vec<u8>> {
    if piece.len() > PIECE {
        return Err(Error::TooLong);
    }
    encrypt(key, piece_nonce(index, last), &[], piece)
}

/// # Errors
/// `WrongKey`, also if the piece was moved or the file cut short.
pub fn open_piece(key: &Key, index: u64, last: bool, piece: &[u8]) -> Result<Vec<u8>> {
    decrypt(key, piece_nonce(index, last), &[], piece)
}
