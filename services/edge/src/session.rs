//! One client's open requests and ordered sends.

pub(crate) mod activation_queue;
pub(crate) mod additions;
mod encryption;
pub(crate) mod files;
mod group_reads;
mod moderation;
pub(crate) mod pending_request;
pub(crate) mod rights;
pub(crate) mod send_queue;
mod watching;

use std::sync::{Arc, Once, OnceLock};

use bytes::Bytes;
use folkmoot_actions::watching::Visitor;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::ClusterPort;
use folkmoot_transport::{Carrier, Connection};
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Hello, Ok as Done, Outcome, Place, command, outcome};
use folkmoot_wire::{Code, DeviceId, Fault, GroupId, UserId, limits, version};
use tokio::sync::Semaphore;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use crate::auth::Identity;
use crate::calls::Calls;
use crate::group_subscriptions::GroupSubscription;
use crate::outbound::Outbound;
use crate::outbound::recipient::{Recipient, SessionGroups};
use crate::overload::admission::Admitted;
use crate::overload::history_budget::SessionPages;
use crate::overload::user_quota::SessionQuota;
use crate::reauthorization::Access;
use crate::state::Core;
use crate::stats::Counters;
use activation_queue::ActivationQueue;
use pending_request::OpenRequests;
pub(crate) use pending_request::PendingRequest;
pub(crate) use send_queue::QueuedCommand;
use send_queue::SendQueues;

/// Memory for the open requests of one session, in bytes. When it is used up, the session
/// reads no further requests.
const OPEN_BYTES: usize = 4 * 1024 * 1024;
/// Maximum number of requests that one session handles at the same time, not counting sends.
const CONCURRENT: usize = 32;
/// Maximum number of concurrent requests of one session whose reply may be as large as a frame. The
/// session creates these replies before there is room for them in the queue.
pub(crate) const CONCURRENT_LARGE: usize = 8;

/// An accepted `Hello`.
pub(crate) struct Greeting {
    pub(crate) id: u64,
    pub(crate) hello: Hello,
    pub(crate) user: UserId,
    /// The claims of the client's token.
    pub(crate) identity: Identity,
    pub(crate) version: u32,
    pub(crate) features: Vec<String>,
    pub(crate) stamp: Hlc,
    pub(crate) access: Access,
    pub(crate) quota: Arc<SessionQuota>,
    /// The client's admission permit, which is held until `Welcome` is sent.
    pub(crate) _admitted: Admitted,
}

impl Greeting {
    /// Removes the negotiated features that `carrier` cannot support: WebSocket has no streams.
    pub(crate) fn over(mut self, carrier: Carrier) -> Self {
        if carrier == Carrier::WebSocket {
            self.features.retain(|feature| feature != version::STREAMS);
        }
        self
    }
}

/// The session of a client whose `Hello` was accepted.
pub(crate) struct Session {
    pub(crate) core: Arc<Core>,
    /// The calls that this node forwards. `None` if calls are turned off at this node.
    pub(crate) calls: Option<Arc<Calls>>,
    pub(crate) recipient: Arc<Recipient>,
    pub(crate) connection: Arc<dyn Connection>,
    pub(crate) user: UserId,
    pub(crate) device: DeviceId,
    /// The issuer of the token. Its users can find each other.
    pub(crate) realm: String,
    /// The id of the user in the application.
    pub(crate) subject: String,
    /// The nick in the token. Empty if it has none.
    pub(crate) token_nick: String,
    /// See [`crate::Identity::issued_ms`].
    pub(crate) token_issued_ms: Option<u64>,
    /// When the token expires, in milliseconds since 1970.
    pub(crate) token_ends_ms: u64,
    /// Who requested the token. See [`crate::Identity::creator`].
    pub(crate) token_creator: String,
    /// What the token lets a visitor watch. `None` if the token belongs to a user.
    pub(crate) visitor: Option<Box<Visitor>>,
    /// The digits and the place of the face-to-face meeting that the user is currently in.
    pub(crate) meeting: parking_lot::Mutex<Option<(String, Place)>>,
    /// Orders the requests that block or unblock a user: each reads the result of the one before.
    pub(crate) block_order: tokio::sync::Mutex<()>,
    /// Whether the client accepts compressed answers.
    can_inflate: bool,
    /// Whether the client wants to be told how long the edge delays its `MarkRead` updates.
    pub(crate) pauses_marks: bool,
    /// Whether the client can verify the messages that an erasure has kept.
    pub(crate) verifies_anonymous: bool,
    pub(crate) open: OpenRequests,
    /// One permit for each running request handler, up to [`CONCURRENT`].
    pub(crate) concurrent: Semaphore,
    /// One permit for each running handler with a large reply, up to [`CONCURRENT_LARGE`].
    pub(crate) concurrent_large: Semaphore,
    pub(crate) pages: SessionPages,
    /// Limits the pages of messages whose senders' names and pictures ("faces") are still to be
    /// pushed.
    pub(crate) late_faces: Semaphore,
    pub(crate) sends: SendQueues,
    pub(crate) quota: Arc<SessionQuota>,
    pub(crate) activations: ActivationQueue,
    /// The subscription that keeps this node replicating the list of the user's groups.
    pub(crate) own_list: OnceLock<GroupSubscription>,
    /// Ensures that only one task is started to recheck whose presence the user may watch.
    pub(crate) watch_checks: Once,
    pub(crate) tasks: TaskTracker,
    pub(crate) cancel: CancellationToken,
}

impl Session {
    /// Creates the session. Its pushes wait until the first [`Outbound::uncork`], which also
    /// sends `Welcome`.
    pub(crate) fn new(
        core: Arc<Core>,
        calls: Option<Arc<Calls>>,
        greeting: &Greeting,
        connection: Arc<dyn Connection>,
    ) -> Self {
        let identity = &greeting.identity;
        let nick = identity.nick.as_deref().unwrap_or_default();
        let has = |feature: &str| greeting.features.iter().any(|f| f == feature);
        let outbound = Outbound::new(core.options.queue, has(version::STREAMS)).over(&connection);
        let recipient = Arc::new(Recipient {
            id: core.next_session(),
            user: greeting.user,
            is_visitor: identity.visitor.is_some(),
            outbound: Arc::new(outbound.showing_encrypted(has(version::ENCRYPTED))),
            rows: has("rows"),
            bumps: has("bumps"),
            tentative: has("tentative"),
            chat: has(version::CHAT),
            threads: has(version::THREADS),
            signals: has(version::SIGNALS),
            faces: has(version::FACES),
            own_version: 0.into(),
            groups: parking_lot::Mutex::new(SessionGroups::default()),
            name: parking_lot::Mutex::new(nick.to_owned()),
            hides_receipts: greeting.access.hides_receipts.into(),
            signed_out_ms: greeting.access.signed_out_ms,
            account_session: identity.session,
            until_ms: greeting.access.until_ms.into(),
            until_changed: tokio::sync::Notify::new(),
            is_applicant: greeting.access.is_applicant,
        });
        recipient.outbound.cork();
        if has(version::BUMP_LISTS) {
            recipient.outbound.list_bumps();
        }
        Self {
            user: greeting.user,
            device: DeviceId(greeting.hello.device),
            realm: identity.realm.clone(),
            subject: identity.subject.clone(),
            token_nick: nick.to_owned(),
            token_issued_ms: identity.issued_ms,
            token_ends_ms: identity.ends_ms,
            token_creator: identity.creator.clone(),
            visitor: identity.visitor.clone().map(Box::new),
            meeting: parking_lot::Mutex::default(),
            block_order: tokio::sync::Mutex::new(()),
            can_inflate: has(version::DEFLATE),
            pauses_marks: has(version::MARK_PAUSES),
            verifies_anonymous: has(version::ANONYMOUS),
            open: OpenRequests::new(limits::SESSION_REQUESTS, OPEN_BYTES),
            concurrent: Semaphore::new(CONCURRENT),
            concurrent_large: Semaphore::new(CONCURRENT_LARGE),
            pages: SessionPages::default(),
            late_faces: Semaphore::new(limits::faces::LATE_PAGES),
            sends: SendQueues::default(),
            quota: Arc::clone(&greeting.quota),
            activations: ActivationQueue::default(),
            own_list: OnceLock::new(),
            watch_checks: Once::new(),
            tasks: TaskTracker::new(),
            cancel: CancellationToken::new(),
            recipient,
            connection,
            calls,
            core,
        }
    }

    /// The port through which the session reads and writes the cluster's data.
    pub(crate) fn port(&self) -> &dyn ClusterPort {
        &*self.core.cluster_port
    }

    /// Compresses the answer to request `id`. Returns `frame` unchanged if the client does not
    /// accept compression, or the load of the edge does not allow it.
    pub(crate) fn deflate(&self, id: u64, frame: Bytes) -> Bytes {
        if self.can_inflate {
            self.core.compression.deflate(id, frame)
        } else {
            frame
        }
    }

    /// Runs `work` in a new task, at most until the session ends.
    pub(crate) fn spawn(&self, work: impl Future<Output = ()> + Send + 'static) {
        let (cancel, quota) = (self.cancel.clone(), Arc::clone(&self.quota));
        // Boxed first, because every step into the task would copy the whole future.
        let work = Box::pin(work);
        self.tasks.spawn(async move {
            tokio::select! {
                biased;
                () = cancel.cancelled() => {}
                () = quota.charge(work) => {}
            }
        });
    }

    /// Waits while earlier requests of the user have taken too much CPU time.
    ///
    /// # Errors
    /// `too_many_requests` if the wait is too long.
    pub(crate) async fn wait_for_quota(&self) -> Result<(), Fault> {
        if self.quota.debt(Instant::now()).is_none() {
            return Ok(());
        }
        Counters::add(&self.core.counters.slowed_requests);
        let waited = self.quota.wait_for_debt(limits::USER_DEBT).await;
        if waited.is_err() {
            Counters::add(&self.core.counters.too_many_requests);
        }
        waited
    }

    /// Proposes a command that changes rows and makes no entry, and returns the reply to its request.
    pub(crate) async fn change(&self, group: GroupId, op: command::Op) -> Result<Body, Fault> {
        let outcome = self.core.cluster_port.propose(group, op).await?;
        refuse_rejected(outcome).map(|_| Body::Ok(Done {}))
    }

    /// Like [`Session::change`], for the user's self group. That group is created a moment after
    /// its user, so the client is told to retry while it is missing.
    pub(crate) async fn change_own(&self, op: command::Op) -> Result<Body, Fault> {
        match self.change(self.user.self_group(), op).await {
            Err(fault) if fault.code == Code::NotFound => Err(not_yet()),
            answer => answer,
        }
    }
}

/// The error that tells the client to repeat its request in a moment.
pub(crate) fn not_yet() -> Fault {
    Fault::from(Code::Unavailable).retry_after(limits::BUSY_RETRY_MS)
}

/// Turns the refusal of a command into an error.
pub(crate) fn refuse_rejected(outcome: Outcome) -> Result<Outcome, Fault> {
    let Some(outcome::Result::Rejected(rejected)) = outcome.result else {
        return Ok(outcome);
    };
    let code = Code::from_u32(rejected.code).unwrap_or(Code::Internal);
    Err(Fault::new(code, rejected.detail).retry_after(rejected.retry_after_ms))
}
