//! The content hash that distinguishes a retry from a different command with the same id.
//!
//! It need not resist an attacker: a dedup record belongs to one sender, who gains nothing from a
//! collision but the answer to their own earlier command.

use bytes::Bytes;
use folkmoot_wire::proto::Kind;
use folkmoot_wire::version;
use twox_hash::XxHash3_128;

use super::HASH_LEN;
use crate::state::group::Group;
use crate::state::request::Request;

/// Whether `hash` is the request's content hash. Tries both algorithms: a record keeps its hash
/// through upgrades and moves, so the shard's apply version does not say which one was used. A
/// build before apply version 16 knows only BLAKE3, and answers `conflict` to a retry whose record
/// uses XXH3.
pub(super) fn matches(request: &Request, hash: &[u8]) -> bool {
    let mut content = Vec::new();
    write(request, &mut content);
    hash == xxh3(&content) || hash == blake3(&content)
}

impl Group<'_> {
    /// Computes the content hash for a new dedup record.
    pub(super) fn content_hash(&mut self, request: &Request) -> Bytes {
        let is_fast = self.supports(version::APPLY_16);
        self.state.view.arena.write(|buffer| {
            write(request, buffer);
            let hash = if is_fast {
                xxh3(buffer)
            } else {
                blake3(buffer)
            };
            buffer.clear();
            buffer.extend_from_slice(&hash);
        })
    }
}

fn xxh3(content: &[u8]) -> [u8; HASH_LEN] {
    XxHash3_128::oneshot(content).to_be_bytes()
}

fn blake3(content: &[u8]) -> [u8; HASH_LEN] {
    let hash = blake3::hash(content);
    std::array::from_fn(|at| hash.as_bytes()[at])
}

/// Appends the bytes to hash to `content`: the command without its id and salt, which differ in
/// each attempt.
fn write(request: &Request, content: &mut Vec<u8>) {
    let append = &request.append;
    content.extend_from_slice(&append.kind.to_be_bytes());
    content.extend_from_slice(&append.target.to_be_bytes());
    content.extend_from_slice(&append.reply_to.to_be_bytes());
    content.extend_from_slice(&append.thread.to_be_bytes());
    content.extend_from_slice(&append.expires_at_ms.to_be_bytes());
    content.extend_from_slice(&append.cipher.to_be_bytes());
    content.extend_from_slice(&[u8::from(append.mentions_all), append.subject.len() as u8]);
    content.extend_from_slice(&append.subject);
    content.extend_from_slice(&(append.mentions.len() as u32).to_be_bytes());
    for mention in &append.mentions {
        content.extend_from_slice(mention);
    }
    // Skip an encrypted body, because encrypting a message again does not make it another one. Both
    // forms can be in transit at once, from a region that was cut off or from a restored device.
    if append.encrypted.is_none() || request.kind == Kind::Rekey {
        content.extend_from_slice(&append.body);
    }
    // Add `keep_ms` only if it is set, so that the hashes from earlier releases still match.
    if append.keep_ms > 0 {
        content.extend_from_slice(&append.keep_ms.to_be_bytes());
    }
}
