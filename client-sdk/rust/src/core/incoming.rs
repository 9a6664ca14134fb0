//! Turns a page of a log into the output of a stream of incoming messages. The TypeScript SDK must
//! behave identically: both run `client-sdk/web/test/incoming_vectors.json`.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::entry::{Chain, chain_from};
use folkmoot_wire::proto::{Head, Kind, LogSlice, Streaming};
use folkmoot_wire::{ClientMsgId, GroupId, UserId};

use super::messages::{Message, verify};
use crate::entry::Entry;

/// Where a stream begins in a group for which it has no position.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum IncomingStart {
    /// Where this user joined the group.
    #[default]
    Joined,
    /// After the messages that exist when the stream starts for the very first time. A group that
    /// the user joins later begins at the join, even if the program was not running then.
    Now,
    /// At the first message that this user may see.
    History,
}

/// Why a stream could not continue at its position.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Gap {
    /// Entries expired before the stream read them.
    Expired,
    /// An operator restored a backup from before the position. The stream continues with what was
    /// written since, and may repeat seqs that it has already delivered.
    Restored,
}

/// The last entry of a group that a stream has finished.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Position {
    pub(crate) seq: u64,
    pub(crate) chain: Option<Chain>,
    /// The timestamp reached so far, or 0 if unknown. After a restore, seqs repeat, and only the
    /// time tells which messages are new.
    pub(crate) hlc: u64,
}

impl Position {
    /// Encodes the position in at most 48 bytes: the seq, the chain if it is known, and the time.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        let mut bytes = self.seq.to_be_bytes().to_vec();
        bytes.extend(self.chain.into_iter().flatten());
        bytes.extend(self.hlc.to_be_bytes());
        bytes
    }

    /// Decodes the output of [`Position::to_bytes`], or returns `None` for other bytes. Also
    /// accepts the form of earlier releases, which has no time.
    #[must_use]
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (seq, rest) = bytes.split_first_chunk()?;
        let (chain, rest) = match rest.split_first_chunk() {
            Some((chain, rest)) => (Some(*chain), rest),
            None => (None, rest),
        };
        let hlc = match rest {
            [] => 0,
            time => u64::from_be_bytes(time.try_into().ok()?),
        };
        let seq = u64::from_be_bytes(*seq);
        Some(Self { seq, chain, hlc })
    }

    pub(crate) fn of_head(head: &Head) -> Self {
        Self {
            seq: head.seq,
            chain: chain_from(&head.chain).ok(),
            hlc: head.hlc,
        }
    }

    /// The position after a later entry.
    pub(crate) fn after(self, entry: &Entry) -> Self {
        Self {
            seq: entry.seq(),
            chain: Some(entry.chain),
            hlc: self.hlc.max(entry.header.hlc),
        }
    }

    fn moved_to(self, seq: u64) -> Self {
        Self {
            seq,
            chain: None,
            ..self
        }
    }

    /// Moves the position forward to `seq` if it is before it. The chain hash is then unknown.
    pub(crate) fn at_least(self, seq: u64) -> Self {
        if self.seq < seq {
            self.moved_to(seq)
        } else {
            self
        }
    }

    /// Whether a log with this head has nothing new.
    pub(crate) fn is_at(&self, head: &Self) -> bool {
        self.seq == head.seq && !self.differs_from(head.chain)
    }

    fn differs_from(&self, chain: Option<Chain>) -> bool {
        self.chain
            .zip(chain)
            .is_some_and(|(own, other)| own != other)
    }
}

/// One user who reads one group.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Reader {
    pub(crate) group: GroupId,
    pub(crate) user: UserId,
    pub(crate) start: IncomingStart,
    /// The seq at which the user joined the group, from `GroupSummary::joined`.
    pub(crate) joined: Option<u64>,
}

/// The result of reading one page of a group's log.
#[derive(Debug, Default)]
pub(crate) struct Turn {
    pub(crate) gap: Option<Gap>,
    /// The new messages. A streamed message is represented by the edit that ends or interrupts it.
    pub(crate) messages: Vec<Entry>,
    /// The streamed messages, by the seq of their edit in `messages`.
    pub(crate) streamed: BTreeMap<u64, Message>,
    /// The ids and seqs of the user's own entries in the page.
    pub(crate) own_ids: BTreeMap<ClientMsgId, u64>,
    /// The stream's position after all of `messages` are handled.
    pub(crate) end: Position,
    /// The newest seq of the log.
    pub(crate) head: u64,
}

impl Reader {
    /// The seq up to which the stream skips all entries, whatever its position is.
    pub(crate) fn lowest_seq(&self) -> u64 {
        match self.start {
            IncomingStart::History => 0,
            IncomingStart::Joined | IncomingStart::Now => self.joined.unwrap_or(0),
        }
    }

    /// Verifies the page that follows `position`, and picks out the new messages of other senders.
    /// An error says how the edge has violated the protocol.
    pub(crate) fn turn(&self, position: Position, page: &LogSlice) -> Result<Turn, String> {
        let head = page.head.as_ref().ok_or("a page without a head")?;
        let mut turn = Turn {
            head: head.seq,
            ..Turn::default()
        };
        if is_rolled_back(&position, page, head) {
            turn.gap = Some(Gap::Restored);
            turn.end = position.moved_to(match position.hlc {
                0 => position.seq.min(head.seq),
                _ => self.lowest_seq().min(head.seq),
            });
            return Ok(turn);
        }
        if page.gone && (1..head.floor_seq()).contains(&position.seq) {
            turn.gap = Some(Gap::Expired);
        }
        if page.entries.is_empty() {
            // A group can hide all that came before the join.
            let is_hidden = self.joined.is_some_and(|joined| head.seq <= joined);
            turn.end = position.at_least(if is_hidden {
                head.seq
            } else {
                head.floor_seq()
            });
            return Ok(turn);
        }
        let before = chain_from(&page.chain_before).map_err(|error| error.to_string())?;
        for entry in verify(self.group, page, before)? {
            turn.end = position.after(&entry);
            if entry.sender() == Some(self.user) {
                let id = entry.client_msg_id();
                turn.own_ids.extend(id.map(|id| (id, entry.seq())));
            } else if entry.header.hlc > position.hlc && is_new_message(&entry) {
                turn.messages.push(entry);
            }
        }
        Ok(turn)
    }
}

/// Whether the position is not part of the page's history, as after a restore.
fn is_rolled_back(position: &Position, page: &LogSlice, head: &Head) -> bool {
    let differs = |chain: &[u8]| position.differs_from(chain_from(chain).ok());
    match page.covers.filter(|_| !page.entries.is_empty()) {
        Some(covers) => {
            covers.from.checked_sub(1) == Some(position.seq) && differs(&page.chain_before)
        }
        None => head.seq < position.seq || (head.seq == position.seq && differs(&head.chain)),
    }
}

fn is_new_message(entry: &Entry) -> bool {
    let is_imported = entry.header.said_ms > 0;
    let is_whole = match entry.streaming() {
        Streaming::None => matches!(entry.kind(), Kind::Message | Kind::Action),
        Streaming::Writing => false,
        // An interrupted message counts as complete, because its writer may never resume. All these
        // entries have the writer as sender.
        Streaming::Finished | Streaming::Stopped | Streaming::Interrupted => true,
    };
    is_whole && !entry.erased && !is_imported
}

/// Derives the id of a bot's answer, so that it is identical in each run of the bot. `asked` and
/// `question` are the time and the id of the answered message, and `key` tells several answers to
/// it apart. The hash is FNV-1a.
pub(crate) fn answer_id(asked: Hlc, question: &[u8], key: &str) -> ClientMsgId {
    let bytes = question.iter().chain(key.as_bytes());
    let hash = bytes.fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
        (hash ^ u64::from(*byte)).wrapping_mul(0x100_0000_01b3)
    });
    ClientMsgId::new(asked, hash)
}
