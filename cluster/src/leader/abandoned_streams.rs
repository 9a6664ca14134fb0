//! Marks a streamed message as interrupted when no edge writes it any longer.

use folkmoot_ports::ClusterPort;
use folkmoot_ports::streamed::StreamedMessage;
use folkmoot_wire::limits::streamed::ABANDONED_MS;
use folkmoot_wire::proto::Streaming;
use folkmoot_wire::{Code, Fault, GroupId};

/// The group may have moved, and its former shard then keeps the tasks of entries that others follow.
pub(super) async fn interrupt(
    port: &dyn ClusterPort,
    group: &[u8],
    seq: u64,
    now_ms: u64,
) -> Result<(), Fault> {
    let damaged = |_| Fault::new(Code::Internal, "the task is damaged");
    let group = GroupId::from_slice(group).map_err(damaged)?;
    match interrupt_if_silent(port, group, seq, now_ms).await {
        // After a conflict, the next attempt reads the newer entry.
        Err(fault) if fault.code.temporary() || fault.code == Code::Conflict => Err(fault),
        // Other refusals say that the message, its writer or its group is gone.
        _ => Ok(()),
    }
}

async fn interrupt_if_silent(
    port: &dyn ClusterPort,
    group: GroupId,
    seq: u64,
    now_ms: u64,
) -> Result<(), Fault> {
    let message = StreamedMessage::read(port, group, seq, 0).await?;
    if message.state == Streaming::Writing && message.latest_ms + ABANDONED_MS <= now_ms {
        let edit = message.edit(port, Streaming::Interrupted, None, None)?;
        port.propose(group, edit).await?;
    }
    Ok(())
}
