//! The logic of a client, without I/O. The engine receives commands of the
//! application, frames of the edge and the time. It returns frames, records and
//! results.

mod actions;
mod away;
mod calls;
mod counts;
mod due;
mod encrypted;
mod follows;
mod frames;
mod hello;
mod marks;
mod prepared;
mod sends;
mod watches;

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{ClientFrame, Edges, FindEdges, Goodbye, RoundTrip, Settled};
use folkmoot_wire::{Code, DeviceId, Fault, GroupId};
use prost::Message;
use rand::Rng;
use tokio::sync::{broadcast, oneshot};

use crate::commands::Command;
use crate::core::backoff::Backoff;
use crate::core::guard;
use crate::core::open_group::OpenGroup;
use crate::core::outbox::{LocalId, Outbox, OutboxOptions, is_wrapped};
use crate::core::session::Session;
use crate::core::timeline::Point;
use crate::error::ClientError;
use crate::event::Event;
use crate::keys::KeyNews;
use crate::receipt::Outcome;
use crate::shared::Shared;
use crate::store::{Identity, Record, Saved};
use actions::Actions;
use away::AwayReport;
use calls::Calls;
use counts::Counts;
use encrypted::Encrypting;
use follows::ActiveGroups;
pub(crate) use hello::Greeting;
use marks::Marks;
use prepared::Prefetched;
use watches::Watches;

/// Timeout for the edge's response to a `Hello`, after which the client tries another edge.
const HELLO_TIMEOUT: Duration = Duration::from_secs(10);

/// The settings of an engine.
#[derive(Debug, Clone)]
pub(crate) struct EngineOptions {
    /// The name and version of the application, for the log of the edge.
    pub(crate) client: String,
    pub(crate) outbox: OutboxOptions,
    pub(crate) backoff: Backoff,
    /// Timeout for a single request in one session.
    pub(crate) request_deadline: Duration,
    /// Timeout for a call, including all its retries.
    pub(crate) call_deadline: Duration,
    /// Whether the edge should recommend edges.
    pub(crate) asks_for_edges: bool,
    /// Whether the application is in the foreground.
    pub(crate) is_in_front: bool,
    /// Whether the sessions are "visits", during which the user does not appear online.
    pub(crate) is_visit: bool,
    /// Whether the edge should push the names and pictures of senders.
    pub(crate) wants_faces: bool,
    /// The time between two keepalive packets of the transport.
    pub(crate) keep_alive: Duration,
}

/// The purpose of an open request.
#[derive(Debug)]
enum Open {
    Hello,
    Ping,
    Send(LocalId),
    Action(LocalId),
    Call(u64),
    Activate(GroupId),
    Deactivate,
    Fetch(GroupId),
    Watch(GroupId),
    /// A read mark up to this seq.
    Mark(GroupId, u64),
    /// A request for a group that has since been closed. Its response is ignored: even if the group
    /// is open again, it concerns another position or an earlier membership.
    Abandoned,
    Edges,
    Away,
    Count,
}

/// Work for the driver, in this order: store the records, then report results
/// to the application and send the frames.
#[derive(Debug, Default)]
pub(crate) struct Output {
    pub(crate) records: Vec<Record>,
    pub(crate) receipts: Vec<(oneshot::Sender<Outcome>, Outcome)>,
    /// Callers who wait until the records are stored.
    pub(crate) store_waiters: Vec<oneshot::Sender<()>>,
    pub(crate) events: Vec<Event>,
    pub(crate) frames: Vec<Bytes>,
    /// The list of recommended edges, if the connected edge has sent a new list.
    pub(crate) edges: Option<Edges>,
}

/// The client's state machine: it turns commands, frames and time into an [`Output`].
pub(crate) struct Engine {
    options: EngineOptions,
    rng: Box<dyn Rng + Send>,
    device: DeviceId,
    identity: Option<Identity>,
    /// The cursor with which the next `Hello` asks for the groups that have changed meanwhile.
    changed_since: Bytes,
    /// The latest timestamp from the edge, from which new message ids are derived.
    stamp: Hlc,
    session: Option<Session<Open>>,
    greeting: Option<Greeting>,
    max_frame: usize,
    outbox: Outbox,
    receipts: BTreeMap<LocalId, oneshot::Sender<Outcome>>,
    /// Results of messages that arrived before the edge confirmed that it
    /// accepted the message.
    settled_early: BTreeMap<LocalId, Settled>,
    actions: Actions,
    calls: Calls,
    counts: Counts,
    /// The active groups.
    follows: ActiveGroups,
    watches: Watches,
    /// The pending read marks.
    marks: Marks,
    /// Responses that came with the `Welcome`, and answer calls without a further request.
    prepared: Prefetched,
    away: AwayReport,
    /// Whether the application has paused the client.
    is_paused: bool,
    /// The position of each group's reader, as last written to the local store.
    saved_points: BTreeMap<GroupId, Point>,
    events: broadcast::Sender<Event>,
    shared: Shared,
    encrypting: Encrypting,
    output: Output,
}

impl Engine {
    /// Creates an engine that continues with the state in the local store.
    pub(crate) fn new(
        options: EngineOptions,
        device: DeviceId,
        saved: Saved,
        rng: Box<dyn Rng + Send>,
        events: broadcast::Sender<Event>,
        shared: Shared,
    ) -> Self {
        let (outbox, actions) = (Outbox::new(options.outbox), Actions::new(options.outbox));
        let mut output = Output::default();
        if saved.device != Some(device) {
            output.records.push(Record::Device(device));
        }
        let mut engine = Self {
            options,
            rng,
            device,
            identity: saved.identity,
            changed_since: Bytes::new(),
            stamp: Hlc::ZERO,
            session: None,
            greeting: None,
            max_frame: folkmoot_wire::limits::CLIENT_FRAME_MAX,
            outbox,
            receipts: BTreeMap::new(),
            settled_early: BTreeMap::new(),
            actions,
            calls: Calls::default(),
            counts: Counts::default(),
            follows: ActiveGroups::default(),
            watches: Watches::default(),
            marks: Marks::default(),
            prepared: Prefetched::default(),
            away: AwayReport::default(),
            is_paused: false,
            saved_points: saved.read,
            events,
            shared,
            encrypting: Encrypting::default(),
            output,
        };
        for (local, message) in saved.outbox {
            engine.restore(local, message);
        }
        engine
    }

    /// The user and cluster of this client, if known.
    pub(crate) fn identity(&self) -> Option<Identity> {
        self.identity
    }

    /// What the edge said about itself in its `Welcome`. `None` without a session.
    pub(crate) fn greeting(&self) -> Option<&Greeting> {
        self.greeting.as_ref()
    }

    /// The time of the cluster during a session, in milliseconds since 1970.
    pub(crate) fn cluster_ms(&self) -> u64 {
        self.shared.expiry.now_ms()
    }

    pub(crate) fn rng(&mut self) -> &mut dyn Rng {
        &mut *self.rng
    }

    pub(crate) fn emit(&self, event: Event) {
        // There may be no listeners.
        let _ = self.events.send(event);
    }

    /// All output since the last call.
    pub(crate) fn take_output(&mut self, now: Duration) -> Output {
        self.pump(now);
        std::mem::take(&mut self.output)
    }

    /// Handles a command of the application. Commands about the connection are the driver's job,
    /// and reach the engine only while the client shuts down.
    pub(crate) fn command(&mut self, command: Command, now: Duration) {
        match command {
            Command::Submit { group, send, reply } => self.submit(group, *send, reply),
            Command::Cancel {
                group,
                local,
                reply,
            } => drop(reply.send(self.cancel(group, local))),
            Command::Call { request, reply } => match guard::check(&request) {
                Ok(()) => self.call(*request, reply, now),
                Err(fault) => drop(reply.send(Err(fault.into()))),
            },
            Command::EncryptedCall { request, reply } => self.call(*request, reply, now),
            Command::Encrypted { local, result } => self.encrypted(local, *result, now),
            Command::Activate {
                group,
                start,
                feed,
                reply,
            } => self.activate(group, start, feed, reply),
            Command::Show {
                group,
                point,
                feed,
                reply,
            } => self.show(group, point, feed, reply),
            Command::Deactivate { group } => self.deactivate(group, now),
            Command::MarkSeen { group, seq, reply } => {
                let _ = reply.send(self.mark_seen(group, seq));
            }
            Command::Watch {
                group,
                users,
                reply,
            } => drop(reply.send(self.watch(group, users))),
            Command::Count { group, name, count } => self.count(group, name, count),
            Command::Store { reply } => self.output.store_waiters.push(reply),
            Command::HasSession { reply } => drop(reply.send(self.greeting.is_some())),
            Command::SetInFront(is_in_front) => self.options.is_in_front = is_in_front,
            Command::Close { reply } | Command::Pause { reply } => drop(reply.send(())),
            Command::Resume | Command::NetworkChanged => {}
        }
    }

    /// Handles all readers that have taken entries or were dropped since the last call.
    pub(crate) fn readers_woke(&mut self) {
        for group in self.shared.wakers.take() {
            self.reader_woke(group);
        }
    }

    /// Handles the passage of time. An error means that the session has to end.
    pub(crate) fn tick(&mut self, now: Duration) -> Result<(), ClientError> {
        self.expire_calls(now);
        self.actions.expire_callers(now);
        let Some(session) = &mut self.session else {
            return Ok(());
        };
        if session.is_silent(now) {
            let silent = "the edge stopped answering heartbeats";
            return Err(Fault::new(Code::IdleTimeout, silent).into());
        }
        for open in session.expired(now) {
            self.failed(open, Code::Deadline.into(), now)?;
        }
        if self.greeting.is_some()
            && let Some(session) = &mut self.session
            && let Some(frame) = session.ping(now, Open::Ping)
        {
            self.push_frame(&frame);
        }
        Ok(())
    }

    /// The latest time for the next call of [`Engine::tick`].
    pub(crate) fn wake_at(&self, now: Duration) -> Option<Duration> {
        let session = self.session.as_ref().map(|session| session.wake_at(now));
        let mut times = vec![session, self.calls.deadline(), self.actions.deadline()];
        if self.greeting.is_some() {
            times.extend([
                self.outbox.wake_at(),
                self.actions.queue.wake_at(),
                self.calls.retry_at(),
                self.counts.wake_at(),
                self.follows.due.next_at(),
                self.watches.due.next_at(),
                self.marks.wake_at(),
                self.away.retry_at,
            ]);
        }
        times.into_iter().flatten().min()
    }

    /// Asks the edge at once whether it is still reachable.
    pub(crate) fn check_connection(&mut self, now: Duration) {
        if let Some(session) = &mut self.session {
            session.check(now);
        }
    }

    /// Whether nothing waits to be sent or answered.
    pub(crate) fn is_idle(&self) -> bool {
        let session = self.session.as_ref().filter(|_| self.greeting.is_some());
        let is_answered = session.is_none_or(|session| session.open() == 0);
        let is_sent = self.outbox.is_empty() && self.actions.queue.is_empty();
        is_answered && is_sent && self.calls.is_empty()
    }

    /// Whether the edge may be dead, so that the client should try others.
    pub(crate) fn is_in_doubt(&self, now: Duration) -> bool {
        let session = self.session.as_ref();
        session.is_some_and(|session| session.is_in_doubt(now))
    }

    /// When the edge counts as dead if it sends nothing until then.
    pub(crate) fn dead_at(&self) -> Option<Duration> {
        self.session.as_ref().map(Session::silent_at)
    }

    /// Starts a session: creates the Hello.
    pub(crate) fn connected(&mut self, token: String, now: Duration) {
        self.session = Some(Session::new(now));
        let hello = self.hello(token);
        // The timeout for the `Hello` must be shorter than the heartbeat interval, because
        // heartbeats start only after the `Welcome`.
        let within = self.options.request_deadline.min(HELLO_TIMEOUT);
        if let Some(session) = &mut self.session {
            let frame = session.request(Request::Hello(hello), Open::Hello, now, within);
            self.push_frame(&frame);
        }
    }

    /// Ends the session. Requests in flight are repeated in the next one.
    pub(crate) fn disconnected(&mut self, now: Duration) {
        self.greeting = None;
        self.notify_keys(KeyNews::Disconnected);
        self.output.frames.clear();
        self.outbox.disconnected();
        self.actions.queue.disconnected();
        for open in self.session.take().into_iter().flat_map(Session::end) {
            if let Open::Call(id) = open {
                self.calls.again(id, now);
            }
        }
        self.follows_disconnected();
        self.counts.disconnected();
        self.watches.disconnected();
        self.marks.disconnected();
    }

    /// Creates the last frame of a session that this client ends.
    pub(crate) fn goodbye(&mut self, now: Duration) {
        // Store the read marks, because responses to them will no longer arrive.
        self.store_marks();
        if self.greeting.is_some() {
            self.send_marks(now);
            self.request(Request::Goodbye(Goodbye {}), Open::Deactivate, now);
        }
    }

    /// Reports the round trips to edges, and asks for the best edges.
    pub(crate) fn find_edges(&mut self, round_trips: Vec<RoundTrip>, now: Duration) {
        if self.greeting.is_some() {
            let request = Request::FindEdges(FindEdges { round_trips });
            self.request(request, Open::Edges, now);
        }
    }

    /// Ends the client: all pending calls get `reason`.
    pub(crate) fn shut(&mut self, reason: &ClientError) {
        for (local, reply) in std::mem::take(&mut self.receipts) {
            // A red packet may be paid already, or by the next client with this store.
            let error = match self.outbox.get_mut(local) {
                Some(item) if is_wrapped(&item.send) => ClientError::OutcomeUnknown,
                _ => reason.clone(),
            };
            let _ = reply.send(Outcome::new(Err(error)));
        }
        self.actions.shut(reason);
        self.calls.shut(reason);
        self.follows.shut(reason);
        self.shared.rooms.shut();
    }

    /// Sends all requests that are due. Without a session, stores the pending read marks instead.
    fn pump(&mut self, now: Duration) {
        if self.greeting.is_none() {
            self.store_marks();
        } else {
            self.pump_marks(now);
            self.pump_away(now);
            self.pump_calls(now);
            self.pump_sends(now);
            self.pump_actions(now);
            self.pump_follows(now);
            self.pump_watches(now);
            self.pump_counts(now);
        }
    }

    fn request(&mut self, request: Request, open: Open, now: Duration) {
        let within = self.options.request_deadline;
        if let Some(session) = &mut self.session {
            let frame = session.request(request, open, now, within);
            self.push_frame(&frame);
        }
    }

    fn push_frame(&mut self, frame: &ClientFrame) {
        self.output.frames.push(Bytes::from(frame.encode_to_vec()));
    }

    /// Handles a request that the edge has refused, or has not answered in time. An error means
    /// that the session has to end.
    fn failed(&mut self, open: Open, fault: Fault, now: Duration) -> Result<(), ClientError> {
        match open {
            Open::Hello => return Err(fault.into()),
            Open::Ping | Open::Deactivate | Open::Abandoned | Open::Edges | Open::Count => {}
            Open::Away => self.away = AwayReport::failed(now),
            Open::Send(local) => self.send_failed(local, fault, now),
            Open::Action(local) => self.action_failed(local, fault, now),
            Open::Call(id) => self.call_failed(id, fault, now),
            Open::Activate(group) => self.activation_failed(group, fault, now),
            // If the history is not found or the user is banned, the user has lost access. The push
            // that said so may have been lost with an earlier session.
            Open::Fetch(group) if matches!(fault.code, Code::NotFound | Code::Banned) => {
                self.access_lost(group, fault);
            }
            Open::Fetch(group) => self.fetch_failed(group, &fault, now),
            Open::Watch(group) => self.watch_failed(group, &fault, now),
            Open::Mark(group, seq) => self.mark_failed(group, seq, &fault, now),
        }
        Ok(())
    }

    /// Runs `work` on the cached state of a group that has a view. `None` if it has no view.
    fn with_open<T>(&self, group: GroupId, work: impl FnOnce(&mut OpenGroup) -> T) -> Option<T> {
        self.shared.open_groups.with(group, work)
    }
}
