//! Reads the state of a streamed message from the log, and builds the edits that nodes make on
//! behalf of its writer.

use bytes::Bytes;
use folkmoot_ports::ClusterPort;
use folkmoot_wire::entry::SALT_LEN;
use folkmoot_wire::limits::streamed::ABANDONED_MS;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{
    Append, Content, EntryHeader, ForApplication, Kind, StoredDue, Streaming,
};
use folkmoot_wire::{ClientMsgId, Code, Fault, GroupId, MessageId, UserId};
use prost::Message;

use crate::evidence::one_message;

/// A streamed message, as the log has it.
#[derive(Debug, Clone, Default)]
pub struct StreamedMessage {
    /// The header of the original message, not of a later edit.
    pub header: EntryHeader,
    /// The streaming state. It is also `Stopped` after a recall or after the message's timer has
    /// expired, and it is `None` after an ordinary edit.
    pub state: Streaming,
    /// The seq of the message's latest entry: the message itself, or its latest change.
    pub latest: u64,
    /// The time of the latest entry, in milliseconds since 1970.
    pub latest_ms: u64,
    /// The content of the latest entry. Empty if nobody may read the message any longer.
    pub content: Content,
}

impl StreamedMessage {
    /// Reads a message for somebody who sees the log from the entry `visible_from` on.
    ///
    /// # Errors
    /// `target_not_found`, `invalid` for an ordinary entry, or as [`folkmoot_ports::ReadPort::messages`].
    pub async fn read(
        cluster_port: &dyn ClusterPort,
        group: GroupId,
        seq: u64,
        visible_from: u64,
    ) -> Result<Self, Fault> {
        let wanted = one_message(group, seq);
        let found = cluster_port.messages(group, wanted, visible_from).await?;
        let message = found.entries.first().ok_or(Code::TargetNotFound)?;
        let header = message.decode_header().map_err(|_| Code::Internal)?;
        if header.kind() != Kind::Message || header.streaming() == Streaming::None {
            return Err(Fault::new(Code::Invalid, "this message is not streamed"));
        }
        let entry = found.changes.last().unwrap_or(message);
        let latest = entry.decode_header().map_err(|_| Code::Internal)?;
        let is_gone = message.is_erased()
            || latest.kind() == Kind::Recall
            || (1..=cluster_port.wall_ms()).contains(&header.erase_at_ms);
        let (state, body) = match is_gone {
            true => (Streaming::Stopped, Bytes::new()),
            false => (latest.streaming(), entry.body.clone()),
        };
        Ok(Self {
            header,
            state,
            latest: latest.seq,
            latest_ms: latest.hlc_ms(),
            content: Content::decode(body).unwrap_or_default(),
        })
    }

    /// Builds the edit that follows the latest entry, and changes only the state and, if given, the
    /// text. `stopped_by` is the member who stops the stream; the home checks that they may.
    ///
    /// # Errors
    /// As [`folkmoot_ports::ClockPort::stamp`].
    pub fn edit(
        &self,
        cluster_port: &dyn ClusterPort,
        state: Streaming,
        text: Option<&str>,
        stopped_by: Option<UserId>,
    ) -> Result<Op, Fault> {
        let mut content = self.content.clone();
        // An edit without files keeps those of the message.
        content.attachments.clear();
        if let Some(text) = text {
            (content.text, content.fallback) = (text.to_owned(), false);
        }
        let (hlc, node) = (cluster_port.stamp()?, cluster_port.node());
        let (mut salt, mut unique) = ([0; SALT_LEN], [0; 8]);
        cluster_port.random(&mut salt);
        cluster_port.random(&mut unique);
        let append = Append {
            id: MessageId { hlc, node }.to_bytes(),
            sender: self.header.sender.clone(),
            sender_name: self.header.nick.clone(),
            client_msg_id: ClientMsgId::new(hlc, u64::from_be_bytes(unique)).to_bytes(),
            kind: state.append_kind(Kind::Edit as i32),
            streaming: state as i32,
            salt: Bytes::copy_from_slice(&salt),
            body: content.encode_to_vec().into(),
            target: self.header.seq,
            based_on: self.latest,
            subject: stopped_by.map(|user| user.to_bytes()).unwrap_or_default(),
            ..Append::default()
        };
        Ok(match self.header.key_name.is_empty() {
            true => Op::Append(append),
            false => Op::ForApplication(ForApplication {
                append: Some(append),
                key_name: self.header.key_name.clone(),
                ..ForApplication::default()
            }),
        })
    }
}

/// Runs a leader's scheduled task: marks a streamed message as interrupted if no edge is writing it
/// any longer.
///
/// # Errors
/// When the task must be repeated.
pub async fn interrupt_if_abandoned(
    cluster_port: &dyn ClusterPort,
    task: &StoredDue,
    now_ms: u64,
) -> Result<(), Fault> {
    let damaged = |_| Fault::new(Code::Internal, "the task is damaged");
    let group = GroupId::from_slice(&task.group).map_err(damaged)?;
    let attempt = async {
        let message = StreamedMessage::read(cluster_port, group, task.seq, 0).await?;
        // Check the age again: after a group has moved, its former shard keeps the task of an entry
        // that newer entries have followed.
        if message.state == Streaming::Writing && message.latest_ms + ABANDONED_MS <= now_ms {
            let edit = message.edit(cluster_port, Streaming::Interrupted, None, None)?;
            cluster_port.propose(group, edit).await?;
        }
        Ok::<(), Fault>(())
    };
    match attempt.await {
        // After a conflict, the next attempt reads the newer entry.
        Err(fault) if fault.code.temporary() || fault.code == Code::Conflict => Err(fault),
        // Other refusals say that the message, its writer or its group is gone.
        _ => Ok(()),
    }
}
