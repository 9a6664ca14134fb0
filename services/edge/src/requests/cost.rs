//! What a request costs: against the rate limits of its user, and in the memory of its session.

use folkmoot_wire::limits;
use folkmoot_wire::proto::{Kind, Rekey, Send, Streaming, UpdateOwn};
use prost::Message;

/// The cost of a request.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Cost {
    /// The request's load on the Raft voters, as the equivalent number of small messages.
    pub(crate) sends: u32,
    /// The bytes that stay on the voters' disks.
    pub(crate) bytes: usize,
}

/// The cost of a request that needs no commit of its own.
pub(super) const FREE: Cost = replaces(0);

/// The cost of a request that replaces stored data, or whose stored data has a limit of its own.
pub(super) const fn replaces(sends: u32) -> Cost {
    Cost { sends, bytes: 0 }
}

/// The cost of a request that adds an entry or a row of about the request's size.
pub(super) fn adds(sends: u32, request: &impl Message) -> Cost {
    let bytes = limits::STORED_BYTES + request.encoded_len();
    Cost { sends, bytes }
}

/// The cost of `StopStream`, in small messages. The edit that stops a streamed message may contain
/// the longest allowed text.
pub(super) const STOP_SENDS: u32 = (limits::live::STREAM_TEXT_MAX / limits::SEND_BYTES) as u32;

/// The cost of a `Send`. The bytes of a finished streamed message are left out, because they were
/// charged with its pieces. The handler charges any remainder.
pub(super) fn send_cost(send: &Send) -> Cost {
    let mut cost = adds(message_sends(send), send);
    if send.streaming() == Streaming::Finished {
        cost.bytes -= send.body.len();
    }
    cost
}

/// The cost of a message in `sends`. It grows with the bytes, which all voters receive, and with
/// the mentions, which the home stores. A change of the profile costs as much as with a request of
/// its own.
fn message_sends(send: &Send) -> u32 {
    let mentions = send.mentions.len() + send.removed_mentions.len();
    let cost = 1 + send.body.len() / limits::SEND_BYTES + mentions;
    let least = match send.kind() {
        Kind::Profile => limits::PROFILE_SENDS,
        _ => 1,
    };
    u32::try_from(cost).unwrap_or(u32::MAX).max(least)
}

/// The cost of an `UpdateOwn` in `sends`: that of a message as long as its draft.
pub(super) fn draft_sends(update: &UpdateOwn) -> u32 {
    let bytes = update.draft.as_ref().map_or(0, String::len);
    1 + (bytes / limits::SEND_BYTES) as u32
}

/// The cost in `sends` of a message that is as large as `request`.
pub(super) fn sends_by_size(request: &impl Message) -> u32 {
    1 + (request.encoded_len() / limits::SEND_BYTES) as u32
}

/// The cost of a `Rekey`. Its entry and key copies count as stored bytes. Its `info` and `tree` do
/// not, because they replace the previous ones.
pub(super) fn rekey_cost(rekey: &Rekey) -> Cost {
    let mut cost = adds(sends_by_size(rekey), rekey);
    cost.bytes -= rekey.info.len() + rekey.tree.len();
    cost
}

/// The memory of the decoded lists in a `Rekey`, in bytes.
pub(super) fn rekey_lists(rekey: &Rekey) -> usize {
    let body = rekey.body.as_ref();
    list(&rekey.copies) + body.map_or(0, |body| list(&body.added) + list(&body.removed))
}

/// The memory of a decoded list, in bytes. In the frame, an item may have only one or two bytes.
pub(super) fn list<T>(items: &[T]) -> usize {
    size_of_val(items)
}
