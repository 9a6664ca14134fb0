//! Reads messages that may not fit into one answer.

use folkmoot_ports::ReadPort;
use folkmoot_wire::proto::{GetMessages, Messages};
use folkmoot_wire::{Fault, GroupId};

/// Reads the messages with these seqs, at most 100, and their latest changes. Unlike
/// [`ReadPort::messages`], it leaves out none because of their size.
///
/// # Errors
/// When no node that has the entries can be reached.
pub async fn all_messages(
    cluster_port: &dyn ReadPort,
    group: GroupId,
    mut seqs: Vec<u64>,
) -> Result<Messages, Fault> {
    let mut all = Messages::default();
    while !seqs.is_empty() {
        let wanted = GetMessages {
            group: group.to_bytes(),
            seqs: seqs.clone(),
            ..GetMessages::default()
        };
        let mut found = cluster_port.messages(group, wanted, 0).await?;
        // A truncated response has the newest messages, so the next request asks for those before
        // them.
        let oldest = found.entries.first().filter(|_| found.more);
        let oldest = oldest.and_then(|entry| entry.decode_header().ok());
        let before = oldest.map_or(0, |header| header.seq);
        seqs.retain(|seq| *seq < before);
        found.entries.append(&mut all.entries);
        found.changes.append(&mut all.changes);
        all = found;
    }
    Ok(all)
}
