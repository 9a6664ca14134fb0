//! The commands that the application's handles send to the engine.

use std::collections::BTreeSet;

use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Activated, Send as SendRequest};
use folkmoot_wire::{Fault, GroupId, UserId};
use tokio::sync::oneshot;

use crate::core::encrypted_send::Encrypted;
use crate::core::outbox::LocalId;
use crate::core::timeline::{Point, Start};
use crate::error::Result;
use crate::feed::Feed;
use crate::receipt::Outcome;

/// A command of the application.
pub(crate) enum Command {
    /// Queues a message in the outbox. The reply comes when it is committed or has failed.
    Submit {
        group: GroupId,
        send: Box<SendRequest>,
        reply: oneshot::Sender<Outcome>,
    },
    /// Removes a message from the outbox.
    Cancel {
        group: GroupId,
        local: LocalId,
        reply: oneshot::Sender<Result<bool>>,
    },
    /// Sends a request that is not a message, and replies with the edge's response.
    Call {
        request: Box<Request>,
        reply: oneshot::Sender<Result<Body>>,
    },
    /// A request whose content is already encrypted. Only this command bypasses the guard against
    /// plain text.
    EncryptedCall {
        request: Box<Request>,
        reply: oneshot::Sender<Result<Body>>,
    },
    /// The result of encrypting a message of the outbox.
    #[cfg_attr(not(feature = "encryption"), allow(dead_code))]
    Encrypted {
        local: LocalId,
        result: Box<std::result::Result<Encrypted, Fault>>,
    },
    Activate {
        group: GroupId,
        start: Start,
        /// The new reader, if there is one.
        feed: Option<Feed>,
        reply: oneshot::Sender<Result<Activated>>,
    },
    /// Activates a group for a view, which shows the entries after `point`.
    Show {
        group: GroupId,
        point: Point,
        feed: Feed,
        reply: oneshot::Sender<Result<Activated>>,
    },
    Deactivate {
        group: GroupId,
    },
    /// Marks the entries up to `seq` as read, without waiting for the edge. The reply says whether
    /// the engine had room to queue the request.
    MarkSeen {
        group: GroupId,
        seq: u64,
        reply: oneshot::Sender<bool>,
    },
    /// Replaces the set of users whose presence the client watches in this group.
    Watch {
        group: GroupId,
        users: BTreeSet<UserId>,
        reply: oneshot::Sender<Result<()>>,
    },
    /// A count signal, which the engine adds to the other counts with the same name.
    Count {
        group: GroupId,
        name: String,
        count: u32,
    },
    /// Replies once the local store has written the records of all earlier commands.
    Store {
        reply: oneshot::Sender<()>,
    },
    /// Answers at once whether the client is connected.
    HasSession {
        reply: oneshot::Sender<bool>,
    },
    /// Sets whether the application is in the foreground.
    SetInFront(bool),
    Pause {
        reply: oneshot::Sender<()>,
    },
    Resume,
    NetworkChanged,
    Close {
        reply: oneshot::Sender<()>,
    },
}
