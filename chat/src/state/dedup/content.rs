//! The hash that tells a retry from another command with the same id.
//!
//! It need not resist an attacker: a record belongs to one sender, who gains nothing from a
//! collision but the answer to their own earlier command.

use bytes::Bytes;
use folkmoot_wire::proto::Kind;
use folkmoot_wire::version;
use twox_hash::XxHash3_128;

use super::HASH_LEN;
use crate::state::group::Group;
use crate::state::request::Request;

/// Whether `hash` is that of the request. A record keeps its hash through upgrades and moves, so
/// the apply version of the shard does not say which one it has. A build before apply version 16
/// knows only BLAKE3, and answers the retry of a record with XXH3 with `conflict`.
pub(super) fn matches(request: &Request, hash: &[u8]) -> bool {
    let mut content = Vec::new();
    write(request, &mut content);
    hash == xxh3(&content) || hash == blake3(&content)
}

impl Group<'_> {
    /// The hash for a new record.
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

/// Appends the command, without the id and the salt that each attempt adds.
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
    // A message stays the same when it is encrypted again. Both forms can be on their way at once,
    // from a region that was cut off or from a restored device.
    if append.encrypted.is_none() || request.kind == Kind::Rekey {
        content.extend_from_slice(&append.body);
    }
    // Hashes of earlier releases must still match.
    if append.keep_ms > 0 {
        content.extend_from_slice(&append.keep_ms.to_be_bytes());
    }
}
