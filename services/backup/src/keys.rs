//! The recovery key, which opens a backup, and its public half, with which nodes write one.
//!
//! Nobody outside the cluster learns the public half either. It can therefore also prove that an
//! object comes from the cluster: otherwise everybody who can write to the bucket could forge one.

// The library prefers its post-quantum keys, which the `age` of Debian and Ubuntu cannot use yet.
#![allow(deprecated)]

use std::fs::File;
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

use age::secrecy::ExposeSecret;
use age::x25519::{Identity, Recipient};
use anyhow::{Context, anyhow, ensure};

/// Maximum size of an object before compression, in bytes.
const PLAIN_MAX: u64 = 64 * 1024 * 1024;
/// The level of zstd.
const COMPRESSION: i32 = 3;
/// The prefix of a recovery key. `KEY_LENGTH` is the length of a whole key.
const KEY_PREFIX: &str = "AGE-SECRET-KEY-1";
const KEY_LENGTH: usize = 74;

/// Opens the objects of a backup.
#[derive(Clone)]
pub struct RecoveryKey(Identity);

impl RecoveryKey {
    /// A new random key.
    #[must_use]
    pub fn generate() -> Self {
        Self(Identity::generate())
    }

    /// Reads the key from a file, even if a password manager or an editor has changed the file's
    /// lines or encoding. A key on a line of its own takes precedence over one in a comment.
    ///
    /// # Errors
    /// When the file cannot be read or has no key.
    pub fn read(file: &Path) -> anyhow::Result<Self> {
        let name = file.display();
        let bytes = std::fs::read(file);
        let bytes = bytes.with_context(|| format!("cannot read the recovery key in {name}"))?;
        // Leaves out byte order marks, and the zeros of UTF-16.
        let ascii = bytes.into_iter().filter(|byte| (1..128).contains(byte));
        let text: String = ascii.map(char::from).collect();
        let joined: String = text.split_whitespace().collect();
        let starts = joined.match_indices(KEY_PREFIX);
        let anywhere = starts.filter_map(|(at, _)| joined.get(at..at + KEY_LENGTH));
        let mut candidates = text.lines().chain(anywhere);
        let key = candidates.find_map(|text| text.trim().parse().ok());
        key.map(Self).with_context(|| {
            format!("{name} has no recovery key: a key begins with {KEY_PREFIX} and has {KEY_LENGTH} characters")
        })
    }

    /// Writes the key into a new file that only its owner can read.
    ///
    /// # Errors
    /// When the file exists, or cannot be written.
    pub fn write(&self, file: &Path, url: &str) -> anyhow::Result<()> {
        let name = file.display();
        ensure!(
            !file.exists(),
            "{name} exists, and may have the only key of a backup: choose another name, or use its key with --key"
        );
        let write = || {
            let mut new = File::options()
                .write(true)
                .create_new(true)
                .mode(0o600)
                .open(file)?;
            writeln!(new, "{}", self.with_comment(url))?;
            new.sync_all()
        };
        write().with_context(|| format!("cannot write the recovery key to {name}"))
    }

    /// Returns the content of a key file: a comment with the backup's URL, and the secret on the
    /// next line.
    #[must_use]
    pub fn with_comment(&self, url: &str) -> String {
        let secret = self.reveal();
        format!("# The recovery key of the Folkmoot backup in {url}\n{secret}")
    }

    /// The secret as one line of text.
    #[must_use]
    pub fn reveal(&self) -> String {
        self.0.to_string().expose_secret().to_owned()
    }

    /// Returns the public half, with which nodes write the backup.
    #[must_use]
    pub fn public(&self) -> PublicKey {
        PublicKey::new(self.0.to_public())
    }

    /// The inverse of [`PublicKey::seal`].
    pub(crate) fn open(&self, sealed: &[u8]) -> anyhow::Result<Vec<u8>> {
        let packed = age::decrypt(&self.0, sealed).map_err(|error| anyhow!("{error}"))?;
        let size = zstd_safe::get_frame_content_size(&packed).ok().flatten();
        let size = size.filter(|size| *size <= PLAIN_MAX);
        let mut plain = vec![0; size.context("it is not compressed with zstd")? as usize];
        zstd_safe::decompress(&mut plain[..], &packed).map_err(zstd_error)?;
        Ok(plain)
    }
}

/// Encrypts and signs the objects of a backup.
#[derive(Clone)]
pub struct PublicKey {
    recipient: Recipient,
    /// The key of all hashes in the backup.
    hash_key: [u8; 32],
}

impl PublicKey {
    fn new(recipient: Recipient) -> Self {
        let text = recipient.to_string();
        let hash_key = blake3::derive_key("folkmoot v1 hashes of a backup", text.as_bytes());
        Self {
            recipient,
            hash_key,
        }
    }

    /// Reads what [`text`](Self::text) writes.
    ///
    /// # Errors
    /// When the text is no such key.
    pub fn parse(text: &str) -> anyhow::Result<Self> {
        let recipient = text.parse::<Recipient>();
        let recipient = recipient.map_err(|why| anyhow!("the public key is invalid: {why}"))?;
        Ok(Self::new(recipient))
    }

    /// The key as an age recipient.
    #[must_use]
    pub fn text(&self) -> String {
        self.recipient.to_string()
    }

    /// Compresses and encrypts.
    pub(crate) fn seal(&self, plain: &[u8]) -> anyhow::Result<Vec<u8>> {
        ensure!(plain.len() as u64 <= PLAIN_MAX, "an object is too large");
        let mut packed = vec![0; zstd_safe::compress_bound(plain.len())];
        let size = zstd_safe::compress(&mut packed[..], plain, COMPRESSION).map_err(zstd_error)?;
        age::encrypt(&self.recipient, &packed[..size]).map_err(|error| anyhow!("{error}"))
    }

    /// A hash of a name and some bytes that only holders of this key can compute, in hex.
    pub(crate) fn hash(&self, name: &str, bytes: &[u8]) -> String {
        let mut hasher = blake3::Hasher::new_keyed(&self.hash_key);
        hasher.update(name.as_bytes()).update(&[0]).update(bytes);
        hex::encode(&hasher.finalize().as_bytes()[..16])
    }
}

fn zstd_error(code: usize) -> anyhow::Error {
    anyhow!("zstd: {}", zstd_safe::get_error_name(code))
}
