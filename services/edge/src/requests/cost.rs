//! What a request takes of the limits of its user, and of the memory of its session.

use folkmoot_wire::limits;
use folkmoot_wire::proto::{Kind, Rekey, Send, Streaming, UpdateOwn};
use prost::Message;

/// The cost of a request.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Cost {
    /// The work of the voters, in small messages.
    pub(crate) sends: u32,
    /// The bytes that stay on their disks.
    pub(crate) bytes: usize,
}

/// The request needs no commit of its own.
pub(super) const FREE: Cost = replaces(0);

/// The request replaces something that is already stored, or what it stores has a limit of its own.
pub(super) const fn replaces(sends: u32) -> Cost {
    Cost { sends, bytes: 0 }
}

/// The request adds an entry or a row of about its own size.
pub(super) fn adds(sends: u32, request: &impl Message) -> Cost {
    let bytes = limits::STORED_BYTES + request.encoded_len();
    Cost { sends, bytes }
}

/// The edit that stops a streamed message may have its longest text.
pub(super) const STOP_SENDS: u32 = (limits::live::STREAM_TEXT_MAX / limits::SEND_BYTES) as u32;

/// The pieces of a streamed message have paid for its text. The handler charges what they lacked.
pub(super) fn send_cost(send: &Send) -> Cost {
    let mut cost = adds(message_sends(send), send);
    if send.streaming() == Streaming::Finished {
        cost.bytes -= send.body.len();
    }
    cost
}

/// All voters receive the bytes of a message, and the home stores each mention. A change of the
/// profile costs as much as with a request of its own.
fn message_sends(send: &Send) -> u32 {
    let mentions = send.mentions.len() + send.removed_mentions.len();
    let cost = 1 + send.body.len() / limits::SEND_BYTES + mentions;
    let least = match send.kind() {
        Kind::Profile => limits::PROFILE_SENDS,
        _ => 1,
    };
    u32::try_from(cost).unwrap_or(u32::MAX).max(least)
}

/// A draft costs as much as a message of its length.
pub(super) fn draft_sends(update: &UpdateOwn) -> u32 {
    let bytes = update.draft.as_ref().map_or(0, String::len);
    1 + (bytes / limits::SEND_BYTES) as u32
}

/// As much as a message of the size of the request.
pub(super) fn sends_by_size(request: &impl Message) -> u32 {
    1 + (request.encoded_len() / limits::SEND_BYTES) as u32
}

/// The entry and the copies stay. The tree replaces the one before.
pub(super) fn rekey_cost(rekey: &Rekey) -> Cost {
    let mut cost = adds(sends_by_size(rekey), rekey);
    cost.bytes -= rekey.info.len() + rekey.tree.len();
    cost
}

pub(super) fn rekey_lists(rekey: &Rekey) -> usize {
    let body = rekey.body.as_ref();
    list(&rekey.copies) + body.map_or(0, |body| list(&body.added) + list(&body.removed))
}

/// The memory of a decoded list, in bytes. In the frame, an item may have only one or two bytes.
pub(super) fn list<T>(items: &[T]) -> usize {
    size_of_val(items)
}
