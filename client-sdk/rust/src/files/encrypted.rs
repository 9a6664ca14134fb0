//! Files in encrypted conversations, which are split into pieces that are encrypted separately.
//!
//! A file's hash is the SHA-256 over the SHA-256 hashes of its encrypted pieces. Every member has
//! the file's key, so only this hash in the signed message proves that the file is the sender's.

use std::sync::Arc;

use bytes::{Bytes, BytesMut};
use folkmoot_wire::proto::Attachment;
use ring::digest::{Context, SHA256, digest};
use ring::rand::{SecureRandom, SystemRandom};

use super::body::Body;
use super::source::Source;
use crate::error::{ClientError, Result};
use crate::keys::Keys;

/// The size in bytes of a full piece: `PLAIN` before encryption, and `ENCRYPTED` after it.
const PLAIN: u64 = 64 * 1024;
const ENCRYPTED: u64 = PLAIN + 16;
/// Bytes of the hash of one piece.
const HASH: usize = 32;

/// The encrypted form of a file to upload. Its pieces are encrypted as they are read.
pub(super) struct EncryptedFile {
    keys: Arc<dyn Keys>,
    source: Source,
    key: [u8; 32],
    /// The hashes of all pieces.
    hashes: Vec<u8>,
}

impl EncryptedFile {
    /// Generates a random key, and reads the file once to hash its encrypted pieces.
    pub(super) async fn new(keys: Arc<dyn Keys>, source: Source) -> Result<Self> {
        let mut key = [0; 32];
        SystemRandom::new()
            .fill(&mut key)
            .map_err(|_| ClientError::Config("the system has no random numbers".into()))?;
        let source = source.without_location().await?;
        let mut file = Self {
            keys,
            source,
            key,
            hashes: Vec::new(),
        };
        for index in 0..file.pieces() {
            let piece = file.piece(index).await?;
            file.hashes
                .extend_from_slice(digest(&SHA256, &piece).as_ref());
        }
        Ok(file)
    }

    fn pieces(&self) -> u64 {
        self.source.size.div_ceil(PLAIN).max(1)
    }

    pub(super) fn size(&self) -> u64 {
        self.source.size + self.pieces() * (ENCRYPTED - PLAIN)
    }

    async fn piece(&self, index: u64) -> Result<Vec<u8>> {
        let plain = self.source.read(index * PLAIN, PLAIN).await?;
        self.keys
            .encrypt_piece(&self.key, index, index + 1 == self.pieces(), &plain)
    }

    /// Up to `length` encrypted bytes from `offset` on.
    pub(super) async fn read(&self, offset: u64, length: u64) -> Result<Bytes> {
        let end = self.size().min(offset + length);
        let mut bytes = Vec::new();
        for index in offset / ENCRYPTED..end.div_ceil(ENCRYPTED) {
            let piece = self.piece(index).await?;
            // Refuse a piece that has changed: encrypting two contents with the same key and index
            // would reveal both.
            if self.hashes.chunks(HASH).nth(index as usize)
                != Some(digest(&SHA256, &piece).as_ref())
            {
                return Err(ClientError::Config(
                    "the file has changed during its upload: open it again".into(),
                ));
            }
            bytes.extend(piece);
        }
        let start = (offset % ENCRYPTED) as usize;
        Ok(Bytes::from(bytes).slice(start..start + (end - offset) as usize))
    }

    pub(super) fn attachment(&self, object: Bytes, name: &str, kind: &str) -> Attachment {
        Attachment {
            object,
            name: name.to_owned(),
            r#type: if kind.is_empty() { kind_of(name) } else { kind }.to_owned(),
            size: self.source.size,
            key: Bytes::copy_from_slice(&self.key),
            hash: Bytes::copy_from_slice(digest(&SHA256, &self.hashes).as_ref()),
            ..Attachment::default()
        }
    }
}

/// Guesses the media type from the file's extension, because the edge cannot inspect an encrypted
/// file.
fn kind_of(name: &str) -> &'static str {
    let (_, ending) = name.rsplit_once('.').unwrap_or_default();
    match ending.to_ascii_lowercase().as_str() {
        "jpg" | "jpeg" => "image/jpeg",
        "png" => "image/png",
        "gif" => "image/gif",
        "webp" => "image/webp",
        "heic" => "image/heic",
        "mp4" => "video/mp4",
        "mov" => "video/quicktime",
        "webm" => "video/webm",
        "mp3" => "audio/mpeg",
        "m4a" => "audio/mp4",
        "ogg" | "opus" => "audio/ogg",
        "pdf" => "application/pdf",
        _ => "application/octet-stream",
    }
}

/// Decrypts and verifies a file while it is downloaded.
pub(super) struct Decryption {
    keys: Arc<dyn Keys>,
    key: [u8; 32],
    hash: Bytes,
    hashes: Context,
    /// The index of the next piece.
    index: u64,
    /// Downloaded bytes that are not decrypted yet.
    arrived: BytesMut,
    /// The final result, once the file has ended or failed verification.
    end: Option<Result<()>>,
}

impl Decryption {
    pub(super) fn new(keys: Arc<dyn Keys>, key: &[u8], hash: &Bytes) -> Result<Self> {
        Ok(Self {
            keys,
            key: key.try_into().map_err(|_| damaged())?,
            hash: hash.clone(),
            hashes: Context::new(&SHA256),
            index: 0,
            arrived: BytesMut::new(),
            end: None,
        })
    }

    pub(super) async fn next(&mut self, body: &mut Body) -> Result<Option<Bytes>> {
        if let Some(end) = &self.end {
            return end.clone().map(|()| None);
        }
        // Only a further byte shows that a full piece is not the last one.
        let full = ENCRYPTED as usize;
        while self.arrived.len() <= full {
            match body.chunk().await? {
                Some(chunk) => self.arrived.extend_from_slice(&chunk),
                None => break,
            }
        }
        let piece = self.arrived.split_to(self.arrived.len().min(full));
        let is_last = self.arrived.is_empty();
        self.hashes.update(digest(&SHA256, &piece).as_ref());
        let plain = self.keys.open_piece(&self.key, self.index, is_last, &piece);
        let plain =
            plain.filter(|_| !is_last || self.hashes.clone().finish().as_ref() == &self.hash[..]);
        self.index += 1;
        let Some(plain) = plain else {
            self.end = Some(Err(damaged()));
            return Err(damaged());
        };
        self.end = is_last.then_some(Ok(()));
        Ok(Some(plain.into()))
    }
}

fn damaged() -> ClientError {
    let detail =
        "the file is not the one that was sent: discard it, and ask the sender to send it again";
    folkmoot_wire::Fault::new(folkmoot_wire::Code::Invalid, detail).into()
}
