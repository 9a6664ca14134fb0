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
mod tests {
    use super::*;
    use crate::proto::CommandBatch;

    #[test]
    fn the_parts_are_those_of_the_whole() {
        let command = |group: &'static str| Command {
            group: group.into(),
            op: None,
        };
        let batch = CommandBatch {
            proposed_hlc: 77,
            commands: vec![command("a"), command(""), command("c")],
        };
        let encoded = Bytes::from(batch.encode_to_vec());
        assert_eq!(proposed(&encoded), Ok(Hlc::from_u64(77)));
        let mut rest = encoded.clone();
        let commands = std::iter::from_fn(|| next_command(&mut rest).unwrap());
        assert_eq!(commands.collect::<Vec<_>>(), batch.commands);

        assert!(proposed(&encoded[..encoded.len() - 1]).is_err());
        assert!(next_command(&mut encoded.slice(..11)).is_err());
    }
}
