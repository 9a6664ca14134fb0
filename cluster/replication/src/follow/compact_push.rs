//! Compact pushes leave out what the follower can derive: the head, the chains and the covered
//! range. Instead they carry a mark (a short fingerprint) of the resulting head, so that the
//! follower can check its result. A *head* summarizes the state of a group, and a *chain* is the
//! running hash of its log.

use bytes::Bytes;
use folkmoot_wire::proto::{GroupPush, Head, HeadMark, SealedEntry};
use prost::Message;

/// Number of bytes of a mark that identify the chain. Enough that no other log has the same mark,
/// by accident or through an attack.
const CHAIN_MARK: usize = 16;
/// Number of bytes of a mark that identify the rest of the head. Followers also compare the full
/// head whenever they connect.
const STATE_MARK: usize = 8;

/// Computes the mark (a short fingerprint) of a head, which a compact push carries in its place.
#[must_use]
pub(super) fn mark(head: &Head) -> HeadMark {
    HeadMark {
        version: head.version,
        chain: head.chain.slice(..CHAIN_MARK.min(head.chain.len())),
        state: state(head),
    }
}

/// Whether a log that ends with this chain is the marked log.
#[must_use]
pub(super) fn same_log(mark: &HeadMark, chain: &[u8]) -> bool {
    mark.chain.len() == CHAIN_MARK && chain.starts_with(&mark.chain)
}

/// Whether `head` matches the mark in everything except the chain.
#[must_use]
pub(super) fn same_state(mark: &HeadMark, head: &Head) -> bool {
    mark.state == state(head)
}

/// Hashes the fields of a head that all replicas share, except the chain.
fn state(head: &Head) -> Bytes {
    let rest = Head {
        chain: Bytes::new(),
        ..head.clone().for_others()
    };
    let mut hasher = blake3::Hasher::new_derive_key("folkmoot v1 head mark");
    hasher.update(&rest.encode_to_vec());
    Bytes::copy_from_slice(&hasher.finalize().as_bytes()[..STATE_MARK])
}

/// Makes a push compact: removes everything that the follower can derive from `before`, the last
/// head that it received. `None` if the new head cannot be derived.
#[must_use]
pub(super) fn shrink(push: &GroupPush, before: Option<&Head>) -> Option<GroupPush> {
    let head = push.head.as_ref()?;
    let moved = !push.entries.is_empty();
    if !moved && push.rows.is_empty() {
        return None;
    }
    // Nobody can derive the chain of a blank or anonymous entry.
    let is_unproven = |entry: &SealedEntry| entry.is_blank() || entry.is_anonymous();
    if push.entries.iter().any(is_unproven) {
        return None;
    }
    let tombstones = before.map_or(0, |before| before.tombstones);
    if !push.gone.is_empty() || head.tombstones != tombstones {
        return None;
    }
    if head.archived.as_ref() != before.and_then(|before| before.archived.as_ref()) {
        return None;
    }
    let floor = before.and_then(|before| before.floor.as_ref());
    let epoch = before.and_then(|before| before.epoch.as_ref());
    // A head has the epoch of its last entry.
    if head.floor.as_ref() != floor || !(moved || head.epoch.as_ref() == epoch) {
        return None;
    }
    Some(GroupPush {
        group: push.group.clone(),
        entries: push.entries.iter().map(unchained).collect(),
        rows: push.rows.clone(),
        mark: Some(mark(head)),
        ..GroupPush::default()
    })
}

fn unchained(entry: &SealedEntry) -> SealedEntry {
    SealedEntry {
        chain: Bytes::new(),
        ..entry.clone()
    }
}
