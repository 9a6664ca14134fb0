//! What the handles of the application ask of the engine.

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
    Submit {
        group: GroupId,
        send: Box<SendRequest>,
        reply: oneshot::Sender<Outcome>,
    },
    Call {
        request: Box<Request>,
        reply: oneshot::Sender<Result<Body>>,
    },
    /// A call whose content the keys have encrypted. Only this passes by the guard.
    EncryptedCall {
        request: Box<Request>,
        reply: oneshot::Sender<Result<Body>>,
    },
    /// The keys have encrypted a message of the outbox, or cannot.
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
    /// A read mark that can wait. The answer says whether the engine has room for it.
    MarkSeen {
        group: GroupId,
        seq: u64,
        reply: oneshot::Sender<bool>,
    },
    Watch {
        group: GroupId,
        users: BTreeSet<UserId>,
        reply: oneshot::Sender<Result<()>>,
    },
    /// A signal that the engine adds to others of its name.
    Count {
        group: GroupId,
        name: String,
        count: u32,
    },
    /// Answers when the local store has the records of all earlier commands.
    Store {
        reply: oneshot::Sender<()>,
    },
    /// Answers at once whether the client is connected.
    HasSession {
        reply: oneshot::Sender<bool>,
    },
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
