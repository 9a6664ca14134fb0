//! Messages between replicas: the payload of a `proto::RaftMessage`, by its kind. An
//! answer has the kind of its request, or [`Kind::Refused`] with a text.

use std::io;

use bytes::{Buf, BufMut, Bytes, BytesMut};
use openraft::raft::{AppendEntriesRequest, AppendError, AppendResult, VoteRequest};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::codec::{damaged, decode_entry, deserialize, entry_len, serialize_after, write_entry};
use crate::types::{LogId, Types, Vote};

/// The kind of a message. Sent to other nodes; never renumber. Number 4 is reserved: it was a
/// page of a snapshot without a manifest.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u32)]
pub(crate) enum Kind {
    /// Entries, or a heartbeat without any.
    Append = 1,
    /// A candidate asks for a vote.
    Vote = 2,
    /// A replica asks whether it would get a vote.
    PreVote = 3,
    /// A leader hands over the leadership.
    Transfer = 5,
    /// A part of a snapshot's manifest. The answer lists the chunks that the receiver
    /// lacks.
    Manifest = 6,
    /// Chunks that the receiver lacks.
    Chunks = 7,
    /// All chunks were sent. The answer says that the snapshot is installed.
    Install = 8,
    /// The heartbeat of all sleeping shards that the sender leads.
    SharedHeartbeat = 9,
    /// A rejected `Manifest`, `Chunks` or `Install`; the payload is the reason as text. It differs
    /// from [`Refused`](Self::Refused), after which a node of an older release would retry with the
    /// reserved kind 4.
    Declined = 14,
    /// A rejected message; the payload is the reason as text.
    Refused = 15,
}

impl Kind {
    pub(crate) fn from_number(number: u32) -> Option<Self> {
        Some(match number {
            1 => Self::Append,
            2 => Self::Vote,
            3 => Self::PreVote,
            5 => Self::Transfer,
            6 => Self::Manifest,
            7 => Self::Chunks,
            8 => Self::Install,
            9 => Self::SharedHeartbeat,
            14 => Self::Declined,
            15 => Self::Refused,
            _ => return None,
        })
    }
}

/// Encodes a message of one serde value.
pub(crate) fn encode(message: &impl Serialize) -> io::Result<Bytes> {
    serialize_after(&[], message)
}

/// Decodes a message of one serde value.
pub(crate) fn decode<T: DeserializeOwned>(bytes: &[u8]) -> io::Result<T> {
    deserialize(bytes)
}

#[derive(Serialize, Deserialize)]
struct AppendHeader {
    vote: Vote,
    prev: Option<LogId>,
    commit: Option<LogId>,
}

/// Encodes an append request: header length (4) | header | for each entry: index (8) | length (4) |
/// entry.
pub(crate) fn encode_append(request: &AppendEntriesRequest<Types>) -> io::Result<Bytes> {
    let header = encode(&AppendHeader {
        vote: request.vote,
        prev: request.prev_log_id,
        commit: request.leader_commit,
    })?;
    let len = request
        .entries
        .iter()
        .map(|entry| 12 + entry_len(entry))
        .sum::<usize>();
    let mut bytes = BytesMut::with_capacity(4 + header.len() + len);
    put_sized(&mut bytes, &header)?;
    for entry in &request.entries {
        bytes.put_u64(entry.log_id.index);
        // A placeholder for the length, which is known only after the entry is written.
        bytes.put_u32(0);
        let start = bytes.len();
        write_entry(entry, &mut bytes)?;
        let len = field_len(&bytes[start..])?;
        bytes[start - 4..start].copy_from_slice(&len.to_be_bytes());
    }
    Ok(bytes.freeze())
}

/// Reads what [`encode_append`] wrote; payloads share the memory of `bytes`.
pub(crate) fn decode_append(mut bytes: Bytes) -> io::Result<AppendEntriesRequest<Types>> {
    let header: AppendHeader = decode(&take_sized(&mut bytes)?)?;
    let mut entries = Vec::new();
    let mut next = header.prev.map_or(0, |prev| prev.index.saturating_add(1));
    while !bytes.is_empty() {
        let index = bytes.try_get_u64().map_err(|_| truncated())?;
        if index != next {
            return Err(damaged(format!(
                "a message contains entry {index} where entry {next} belongs"
            )));
        }
        next = next.checked_add(1).ok_or_else(truncated)?;
        entries.push(decode_entry(index, take_sized(&mut bytes)?)?);
    }
    Ok(AppendEntriesRequest {
        vote: header.vote,
        prev_log_id: header.prev,
        leader_commit: header.commit,
        entries,
    })
}

/// The answer to an append. Sent to other nodes; never reorder.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum AppendAnswer {
    /// All entries of the request are on disk.
    Success,
    /// No version sends this.
    Reserved,
    /// The log lacks the entry before those of the request.
    Conflict,
    /// The follower has this newer vote, so the sender is no longer the leader.
    HigherVote(Vote),
}

impl AppendAnswer {
    pub(crate) fn of(result: &AppendResult<Types>) -> Self {
        match result {
            Ok(_) => Self::Success,
            Err(AppendError::Conflict { .. }) => Self::Conflict,
            Err(AppendError::HigherVote(vote)) => Self::HigherVote(*vote),
        }
    }

    /// Converts this answer into the result for the engine that sent `request`.
    pub(crate) fn result_of(
        self,
        request: &AppendEntriesRequest<Types>,
    ) -> io::Result<AppendResult<Types>> {
        match (self, request.prev_log_id) {
            (Self::Success, _) => Ok(Ok(request.last_log_id())),
            (Self::Conflict, Some(log_id)) => Ok(Err(AppendError::Conflict { log_id, hint: None })),
            (Self::HigherVote(vote), _) => Ok(Err(AppendError::HigherVote(vote))),
            (Self::Conflict, None) | (Self::Reserved, _) => {
                Err(damaged("the answer does not fit the append"))
            }
        }
    }
}

/// A request for a vote or a pre-vote, as it is sent.
#[derive(Serialize, Deserialize)]
struct Candidacy {
    vote: Vote,
    last: Option<LogId>,
    /// Whether the leader has handed the leadership to the candidate, so that the leader's lease
    /// does not count.
    is_transfer: bool,
}

/// Encodes a request for a vote or a pre-vote.
pub(crate) fn encode_vote(request: &VoteRequest<Types>) -> io::Result<Bytes> {
    encode(&Candidacy {
        vote: request.vote,
        last: request.last_log_id,
        is_transfer: request.leadership_transfer_from.is_some(),
    })
}

/// Reads what [`encode_vote`] wrote. In a transfer, the message does not name the leader that hands
/// over, so the leader in `own_vote` is assumed.
pub(crate) fn decode_vote(bytes: &[u8], own_vote: Vote) -> io::Result<VoteRequest<Types>> {
    let candidacy: Candidacy = decode(bytes)?;
    Ok(VoteRequest {
        vote: candidacy.vote,
        last_log_id: candidacy.last,
        leadership_transfer_from: candidacy.is_transfer.then_some(own_vote),
    })
}

/// A key range: table, first key, key after the last.
pub(crate) type WireRange = (u8, Bytes, Bytes);

pub(crate) fn truncated() -> io::Error {
    damaged("the message is truncated")
}

/// Writes `bytes`, preceded by their length in 4 bytes.
pub(crate) fn put_sized(to: &mut BytesMut, bytes: &[u8]) -> io::Result<()> {
    to.put_u32(field_len(bytes)?);
    to.put_slice(bytes);
    Ok(())
}

fn field_len(bytes: &[u8]) -> io::Result<u32> {
    u32::try_from(bytes.len()).map_err(|_| damaged("a field is larger than 4 GiB"))
}

/// Reads what [`put_sized`] wrote, without copying.
pub(crate) fn take_sized(from: &mut Bytes) -> io::Result<Bytes> {
    let len = from.try_get_u32().map_err(|_| truncated())? as usize;
    if from.len() < len {
        return Err(truncated());
    }
    Ok(from.split_to(len))
}

#[cfg(test)]
mod tests;
