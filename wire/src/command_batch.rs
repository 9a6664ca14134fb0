//! Decodes a `CommandBatch` one command at a time. Decoding all commands at once would need an
//! allocation, and they would not fit into the processor's cache.

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use prost::encoding::{DecodeContext, decode_key, message, skip_field};
use prost::{DecodeError, Message};

use crate::proto::Command;

/// The number of the field `CommandBatch.commands`.
pub const COMMANDS: u32 = 2;

/// A `CommandBatch` without its commands.
#[derive(Clone, PartialEq, Message)]
struct Stamp {
    #[prost(fixed64, tag = "1")]
    proposed_hlc: u64,
}

/// The time at which the leader proposed the batch.
///
/// # Errors
/// If the bytes are not a valid batch.
pub fn proposed(batch: &[u8]) -> Result<Hlc, DecodeError> {
    Stamp::decode(batch).map(|stamp| Hlc::from_u64(stamp.proposed_hlc))
}

/// Decodes the next command of a batch and advances `rest` past it. The command shares the batch's
/// memory.
///
/// # Errors
/// If the bytes are not a valid batch.
pub fn next_command(rest: &mut Bytes) -> Result<Option<Command>, DecodeError> {
    while !rest.is_empty() {
        let (field, wire_type) = decode_key(rest)?;
        if field == COMMANDS {
            let mut command = Command::default();
            message::merge(wire_type, &mut command, rest, DecodeContext::default())?;
            return Ok(Some(command));
        }
        skip_field(wire_type, field, rest, DecodeContext::default())?;
    }
    Ok(None)
}

#[cfg(test)]
mod tests;
