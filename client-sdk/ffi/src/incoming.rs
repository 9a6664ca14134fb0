//! The streams of new messages. A group has one position, so only one stream reads it: the newer
//! one takes over.

use std::collections::BTreeMap;
use std::path::PathBuf;

use folkmoot_client::{
    Answered, Arrival, Client, ClientError, Code, Gap, Group, GroupId, Incoming, IncomingMessage,
    IncomingOptions, IncomingStart, Message, PositionFiles, UserId,
};
use futures_util::stream::try_unfold;
use parking_lot::Mutex;
use tokio_util::sync::{CancellationToken, DropGuard};

use crate::datum::{Datum, Kept, Output};
use crate::failure::{Failure, Result};
use crate::feed::Stream;
use crate::records::{records, words};
use crate::types::{Type, Typed};

pub(crate) struct Delivery {
    message: Option<Kept<IncomingMessage>>,
    gap: Option<(GroupId, Gap)>,
}

words! {
    IncomingStart { Joined = "joined", Now = "now", History = "history" }
    Gap { Expired = "expired", Restored = "restored" }
}

records! {
    /// Internal: has one of the two.
    Delivery(it: Delivery) { message: Option<Kept<IncomingMessage>>, gap: Option<(GroupId, Gap)> }
    /// `incoming` could not continue at its position in a group: messages have expired before it
    /// read them, or an operator has restored a backup.
    Gap(it: (GroupId, Gap)) { group: GroupId = it.0, reason: Gap = it.1 }
    /// The answer of a bot. If it is `repeated`, it was sent before, perhaps with other words.
    BotAnswer(it: Answered) { seq: u64, repeated: bool }
}

impl Typed for IncomingMessage {
    const TYPE: Type = Message::TYPE;
}

impl Output for IncomingMessage {
    fn to_datum(&self, reader: Option<UserId>) -> Datum {
        self.message.to_datum(reader)
    }
}

pub(crate) struct IncomingReaders {
    positions: PositionFiles,
    /// A token for each stream, by its group (`None`: all groups). Cancelling it ends the stream.
    turns: Mutex<BTreeMap<Option<GroupId>, CancellationToken>>,
}

/// One stream's exclusive right to use the saved positions, until a newer stream takes over.
struct Turn {
    ended: CancellationToken,
    _end: DropGuard,
}

impl IncomingReaders {
    pub(crate) fn new(folder: PathBuf) -> Self {
        Self {
            positions: PositionFiles::new(folder),
            turns: Mutex::default(),
        }
    }

    pub(crate) async fn of_all_groups(
        &self,
        client: &Client,
        start: IncomingStart,
    ) -> Result<Stream<Delivery>> {
        let turn = self.take_over(None);
        let incoming = turn.run(client.incoming(self.options(start))).await??;
        Ok(deliveries(incoming, turn))
    }

    pub(crate) async fn of_group(
        &self,
        group: &Group,
        start: IncomingStart,
    ) -> Result<Stream<Delivery>> {
        let turn = self.take_over(Some(group.id()));
        let incoming = turn.run(group.incoming(self.options(start))).await??;
        Ok(deliveries(incoming, turn))
    }

    fn options(&self, start: IncomingStart) -> IncomingOptions {
        IncomingOptions::new(self.positions.clone()).start(start)
    }

    fn take_over(&self, group: Option<GroupId>) -> Turn {
        let mut turns = self.turns.lock();
        turns.retain(|other, ended| {
            if group.is_none() || other.is_none() || *other == group {
                ended.cancel();
            }
            !ended.is_cancelled()
        });
        let ended = CancellationToken::new();
        turns.insert(group, ended.clone());
        Turn {
            _end: ended.clone().drop_guard(),
            ended,
        }
    }
}

impl Turn {
    async fn run<T>(&self, work: impl Future<Output = T>) -> Result<T> {
        let reason = "a newer loop over `incoming` has taken over: only one can read a group";
        tokio::select! {
            biased;
            () = self.ended.cancelled() => Err(Failure::new("replaced", reason)),
            outcome = work => Ok(outcome),
        }
    }
}

fn deliveries(incoming: Incoming, turn: Turn) -> Stream<Delivery> {
    Stream::new(try_unfold((incoming, turn), |(mut incoming, turn)| async {
        let (message, gap) = match turn.run(incoming.next()).await?.map_err(why_ended)? {
            Arrival::Message(message) => (Some(Kept::new(*message)), None),
            Arrival::Gap(group, gap) => (None, Some((group, gap))),
        };
        Ok(Some((Delivery { message, gap }, (incoming, turn))))
    }))
}

fn why_ended(error: ClientError) -> Failure {
    match error.code() {
        Some(Code::NotFound | Code::Forbidden | Code::Banned) => Failure::access_lost(),
        _ => error.into(),
    }
}
