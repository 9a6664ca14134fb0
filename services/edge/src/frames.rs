//! Encodes the frames that several modules send to clients. An entry is *tentative* if another
//! region accepted it while its group's home was unreachable.

use bytes::Bytes;
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{
    KeysChanged, SealedEntry, ServerFrame, Settled, Tentative, server_frame,
};
use prost::Message;

/// The size at which [`tentative`] begins another frame, in bytes. A single larger entry
/// still gets one frame.
const TENTATIVE_BYTES: usize = 64 * 1024;

/// Encodes the answer to request `id`.
pub(crate) fn encode(id: u64, body: server_frame::Body) -> Bytes {
    let frame = ServerFrame {
        id,
        body: Some(body),
    };
    Bytes::from(frame.encode_to_vec())
}

/// Encodes a frame that answers no request.
pub(crate) fn push(body: server_frame::Body) -> Bytes {
    encode(0, body)
}

/// Encodes the notice that the keys of a conversation, or the devices in a self group, have
/// changed.
pub(crate) fn keys_changed(group: &GroupId) -> Bytes {
    let group = group.to_bytes();
    push(server_frame::Body::KeysChanged(KeysChanged { group }))
}

/// Encodes tentative entries, and the outcomes of earlier ones, as `Tentative` frames.
pub(crate) fn tentative(
    group: &GroupId,
    entries: Vec<SealedEntry>,
    settled: Vec<Settled>,
) -> Vec<Bytes> {
    let empty = || Tentative {
        group: group.to_bytes(),
        ..Tentative::default()
    };
    let (mut frames, mut frame, mut bytes) = (Vec::new(), empty(), 0);
    let mut make_room = |frame: &mut Tentative, bytes: &mut usize, len: usize| {
        if *bytes > 0 && *bytes + len > TENTATIVE_BYTES {
            frames.push(std::mem::replace(frame, empty()));
            *bytes = 0;
        }
        *bytes += len;
    };
    for entry in entries {
        make_room(&mut frame, &mut bytes, entry.encoded_len());
        frame.entries.push(entry);
    }
    for outcome in settled {
        make_room(&mut frame, &mut bytes, outcome.encoded_len());
        frame.settled.push(outcome);
    }
    if bytes > 0 {
        frames.push(frame);
    }
    let encoded = |frame| push(server_frame::Body::Tentative(frame));
    frames.into_iter().map(encoded).collect()
}
