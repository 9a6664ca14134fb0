//! Events that do not answer a request.

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_transport::Carrier;
use folkmoot_wire::proto::{EntryHeader, GroupSummary, Head, Row, Settled};
use folkmoot_wire::{ClientMsgId, Fault, GroupId, NodeId, UserId};
use tokio::sync::{broadcast, watch};

use crate::core::outbox::LocalId;
use crate::error::ClientError;
use crate::receipt::Sent;

/// Maximum number of events queued for a slow reader. Beyond it, the reader gets [`Event::Missed`].
pub(crate) const EVENT_QUEUE: usize = 1_024;

/// A message that has no place in the log yet.
#[derive(Debug, Clone, PartialEq)]
pub struct TentativeEntry {
    /// The header. It has no seq, and its HLC comes from the edge.
    pub header: EntryHeader,
    /// The body.
    pub body: Bytes,
}

/// The presence of a watched user.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Presence {
    /// The user.
    pub user: UserId,
    /// Whether the user has a session now, or had one a few seconds ago.
    pub online: bool,
    /// Whether the user is typing in that group.
    pub typing: bool,
}

/// An event of the client.
#[derive(Debug, Clone, PartialEq)]
#[expect(
    clippy::large_enum_variant,
    reason = "released programs match these variants"
)]
pub enum Event {
    /// A session began. After a token renewal, this event comes without a preceding
    /// [`Event::Disconnected`].
    Connected {
        /// The edge, as passed to the builder or as the cluster names it.
        edge: String,
        /// The carrier of the session.
        carrier: Carrier,
        /// The region of the edge.
        region: String,
        /// The node of the edge.
        node: NodeId,
    },
    /// The session ended, or a connection attempt failed. The client tries
    /// again, unless it is paused. If this is the last event, the client has ended.
    Disconnected {
        /// The reason.
        reason: ClientError,
        /// Milliseconds until the next attempt.
        retry_ms: u64,
    },
    /// A group that is not active has new entries.
    Bump {
        /// The group.
        group: GroupId,
        /// The new head of the group.
        head: Head,
        /// The number of unread entries, including deleted ones. `Client::unread` excludes those.
        unread: u64,
        /// Whether a new entry mentions or answers this user, or mentions all members.
        /// `Client::conversations` has the unread mentions.
        mentioned: bool,
    },
    /// Groups in the user's list that changed since the last session. This is
    /// only the first page; `Client::list_groups` returns all groups.
    GroupsChanged(Vec<GroupSummary>),
    /// The complete list of the user's groups, sent instead of `GroupsChanged` when the edge no
    /// longer knows what changed since the last session. It replaces the known list. The event
    /// holds only the first page; `Client::list_groups` returns all groups.
    GroupsListed(Vec<GroupSummary>),
    /// Rows (pieces of state, such as memberships) of an active group changed.
    RowsChanged {
        /// The group.
        group: GroupId,
        /// The new rows.
        rows: Vec<Row>,
    },
    /// The presence of watched members changed
    /// ([`Group::watch_presence`](crate::Group::watch_presence)).
    Presence {
        /// The group.
        group: GroupId,
        /// The members with a change.
        people: Vec<Presence>,
    },
    /// This user may no longer read the group.
    AccessLost {
        /// The group.
        group: GroupId,
        /// The reason.
        fault: Fault,
    },
    /// The entries read so far do not belong to the history of the group.
    /// Discard them. The client reads the group again from the start.
    HistoryReset {
        /// The group.
        group: GroupId,
    },
    /// Entries were deleted before this client read them.
    HistoryGone {
        /// The group.
        group: GroupId,
        /// The last seq before the gap.
        after: u64,
        /// The last seq of the gap.
        to: u64,
    },
    /// The home of the group is unreachable, but the message is durable in this
    /// region. The home will commit or refuse it later, and only then the
    /// receipt resolves.
    Accepted {
        /// The group.
        group: GroupId,
        /// The number of the message in the local queue.
        local: LocalId,
        /// The id that the client assigned.
        client_msg_id: ClientMsgId,
        /// The time at which the edge accepted it.
        hlc: Hlc,
    },
    /// Messages that this region has accepted for an active group whose home is unreachable, and
    /// the results of earlier such messages. Show a message until you read the entry with the same
    /// sender, device and `client_msg_id`, or until the message is in `settled`. A message can be
    /// reported twice.
    Tentative {
        /// The group.
        group: GroupId,
        /// New messages.
        entries: Vec<TentativeEntry>,
        /// Results of earlier messages.
        settled: Vec<Settled>,
    },
    /// Reports a result that no caller waits for. This happens when a message queued before a
    /// restart is committed or refused, when a message is refused whose receipt was dropped unread,
    /// and when a reaction or vote is refused after its call has ended.
    Settled {
        /// The group.
        group: GroupId,
        /// The number of the message in the local queue.
        local: LocalId,
        /// The result.
        result: Result<Sent, Fault>,
    },
    /// This reader was too slow and lost this many events.
    Missed(u64),
}

/// A reader of events.
#[derive(Debug)]
pub struct Events {
    rx: broadcast::Receiver<Event>,
}

impl Events {
    pub(crate) fn new(rx: broadcast::Receiver<Event>) -> Self {
        Self { rx }
    }

    /// The next event. `None` if the client is closed.
    pub async fn next(&mut self) -> Option<Event> {
        match self.rx.recv().await {
            Ok(event) => Some(event),
            Err(broadcast::error::RecvError::Lagged(count)) => Some(Event::Missed(count)),
            Err(broadcast::error::RecvError::Closed) => None,
        }
    }

    /// Waits until `watched` changes, and discards the events meanwhile. `None` if the client is
    /// closed first.
    pub(crate) async fn wait_for<T>(&mut self, watched: &mut watch::Receiver<T>) -> Option<()> {
        loop {
            tokio::select! {
                biased;
                changed = watched.changed() => return changed.ok(),
                event = self.next() => drop(event?),
            }
        }
    }
}
