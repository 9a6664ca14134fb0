//! Runs the cases about the outbox and gaps: the engine talks to an edge, and
//! follows a clock, that do only what the case tells them.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_transport::ClusterId;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Activated, ClientFrame, Content, Deliver, Error, Gap, Head, History, LogSlice, Pong, Resume,
    Sent, ServerFrame, Settled, Tentative, Welcome,
};
use folkmoot_wire::{DeviceId, RegionId, Slot, UserId};
use futures_util::FutureExt;
use prost::Message as _;
use rand::SeedableRng;
use rand::rngs::StdRng;
use serde_json::{Map, json};
use tokio::sync::{broadcast, oneshot};

use super::fields::Fields;
use super::log::{CLUSTER, Log, group};
use crate::commands::Command;
use crate::core::backoff::Backoff;
use crate::core::messages::{Message, Messages};
use crate::core::outbox::OutboxOptions;
use crate::engine::{Engine, EngineOptions};
use crate::feed::{Entries, Wakers, feed};
use crate::message::SendOptions;
use crate::own_state::Own;
use crate::shared::Shared;
use crate::store::Saved;

const DEVICE: DeviceId = DeviceId(7);
/// The step of the clock.
const TICK: Duration = Duration::from_millis(100);

pub(super) fn user() -> Bytes {
    UserId::new(RegionId(1), Slot(1), [2; 11]).to_bytes()
}

pub(super) fn run(mut case: Fields) {
    let runtime = tokio::runtime::Builder::new_current_thread().build();
    let runtime = runtime.expect("a runtime");
    let _entered = runtime.enter(); // `Own` needs one, but starts no task here
    let mut world = World::new(case.get("entries"));
    world.connect(true);
    for (number, mut step) in (1..).zip(case.objects("steps")) {
        world.fetches = false;
        world.change_log(&mut step);
        world.change_outbox(&mut step);
        world.wait(Duration::from_millis(step.get("waitMs")));

        let sent = std::mem::take(&mut world.sent);
        let results = std::mem::take(&mut world.results);
        let expected = (step.get("sent"), step.get("results"), step.get("fetches"));
        assert_eq!((sent, results, world.fetches), expected, "step {number}");
        if let Some((first, last)) = step.optional::<(Option<u64>, u64)>("shown") {
            let first = first.unwrap_or(world.view.first().max(2));
            assert!(first <= last, "step {number}");
            let point = |message: &Message| (message.seq(), message.entry.chain);
            let shown: Vec<_> = world.view.shown().map(point).collect();
            let log = (first..=last).map(|seq| (seq, world.log.chain(seq)));
            let ends = [shown.first(), shown.last()].map(|end| end.map(|(seq, _)| seq));
            assert!(log.eq(shown.clone()), "step {number}: it shows {ends:?}");
        }
    }
}

pub(super) fn engine(wakers: &Arc<Wakers>) -> Engine {
    let options = EngineOptions {
        client: String::new(),
        outbox: OutboxOptions::default(),
        backoff: Backoff::default(),
        request_deadline: Duration::from_secs(15),
        call_deadline: Duration::from_secs(30),
        asks_for_edges: false,
        is_in_front: true,
        is_visit: false,
        wants_faces: false,
        keep_alive: Duration::from_secs(5),
    };
    let shared = Shared {
        wakers: wakers.clone(),
        unsents: Arc::default(),
        changed: broadcast::Sender::new(1),
        list_limit: tokio::sync::watch::Sender::new(0),
        responses: broadcast::Sender::new(1),
        notes: broadcast::Sender::new(1),
        called: broadcast::Sender::new(1),
        expiry: Arc::default(),
        open_groups: Arc::default(),
        faces: Arc::default(),
        rooms: Arc::default(),
        contacts: broadcast::Sender::new(1),
        own: Arc::new(Own::new(None, broadcast::Sender::new(1), None)),
        keys: None,
        archive: None,
    };
    let rng = Box::new(StdRng::seed_from_u64(1));
    let events = broadcast::Sender::new(1);
    Engine::new(options, DEVICE, Saved::default(), rng, events, shared)
}

/// A client with a view of one group, and its edge.
struct World {
    engine: Engine,
    now: Duration,
    entries: Entries,
    view: Messages,
    receipts: BTreeMap<String, oneshot::Receiver<crate::receipt::Outcome>>,
    results: Map<String, serde_json::Value>,
    log: Log,
    /// Differs between the histories of the log.
    topic: String,
    /// The client message ids, by text.
    ids: BTreeMap<String, Bytes>,
    sent: Vec<String>,
    /// The ids of the Send requests without an answer.
    open_sends: VecDeque<u64>,
    fetches: bool,
    refuse_page: Option<Error>,
    held_pages: Option<Vec<(u64, Body)>>,
}

impl World {
    fn new(length: u64) -> Self {
        let wakers = Arc::new(Wakers::default());
        let mut engine = engine(&wakers);
        let log = Log::talk(length);
        let (feed, entries) = feed(group(), 256, wakers);
        let show = Command::Show {
            group: group(),
            point: log.point(0),
            feed,
            reply: oneshot::channel().0,
        };
        engine.command(show, Duration::ZERO);
        Self {
            engine,
            now: Duration::ZERO,
            entries,
            view: Messages::new(group(), log.point(0), usize::MAX),
            receipts: BTreeMap::new(),
            results: Map::new(),
            log,
            topic: String::new(),
            ids: BTreeMap::new(),
            sent: Vec::new(),
            open_sends: VecDeque::new(),
            fetches: false,
            refuse_page: None,
            held_pages: None,
        }
    }

    fn change_log(&mut self, step: &mut Fields) {
        if let Some(length) = step.optional("grow") {
            self.log = Log::talk_about(&self.topic, length);
        }
        if let Some(length) = step.optional("replace") {
            self.topic.push_str("other ");
            self.log = Log::talk_about(&self.topic, length);
        }
        self.refuse_page = step.error("refusePage").or(self.refuse_page.take());
        if let Some(holds) = step.optional::<bool>("holdPages") {
            let held = std::mem::replace(&mut self.held_pages, holds.then(Vec::new));
            for (id, page) in held.into_iter().flatten() {
                self.reply(id, page);
            }
        }
        if let Some((from, to)) = step.optional("deliver") {
            let mut page = self.log.page(from, to);
            if step.get("damaged") {
                page.entries[0].body = Bytes::new();
            }
            let deliver = Deliver {
                group: group().to_bytes(),
                covers: page.covers,
                entries: page.entries,
            };
            self.reply(0, Body::Deliver(deliver));
        }
        if step.get("gap") {
            let gap = Gap {
                group: group().to_bytes(),
                head: Some(self.head()),
            };
            self.reply(0, Body::Gap(gap));
        }
    }

    fn change_outbox(&mut self, step: &mut Fields) {
        if let Some(connected) = step.optional("connected") {
            self.connect(connected);
        }
        for text in step.get::<Vec<String>>("send") {
            let (reply, receipt) = oneshot::channel();
            let send = Box::new(SendOptions::text(&text).request(group()));
            let group = group();
            let submit = Command::Submit { group, send, reply };
            self.engine.command(submit, self.now);
            self.receipts.insert(text, receipt);
        }
        if let Some(mut result) = step.object("settle") {
            let settled = Settled {
                sender: user(),
                device: DEVICE.0,
                client_msg_id: self.ids[&result.text("text")].clone(),
                seq: result.get("seq"),
                error: result.error("error"),
                ..Settled::default()
            };
            let push = Tentative {
                group: group().to_bytes(),
                settled: vec![settled],
                ..Tentative::default()
            };
            self.reply(0, Body::Tentative(push));
        }
        if let Some(mut reply) = step.object("reply") {
            let id = self.open_sends.pop_front().expect("an open Send");
            let sent = Body::Sent(Sent {
                seq: reply.get("seq"),
                accepted: reply.get("accepted"),
                ..Sent::default()
            });
            self.reply(id, reply.error("error").map_or(sent, Body::Error));
        }
    }

    fn connect(&mut self, connected: bool) {
        if connected {
            self.engine.connected(String::new(), self.now);
        } else {
            self.engine.disconnected(self.now);
            self.open_sends.clear();
        }
        self.settle();
    }

    fn wait(&mut self, time: Duration) {
        let end = self.now + time;
        self.settle();
        while self.now < end {
            self.now = end.min(self.now + TICK);
            self.engine.tick(self.now).expect("the session continues");
            self.settle();
        }
    }

    /// Lets the client and the edge finish what they can do without time.
    fn settle(&mut self) {
        loop {
            while let Some(Some(entry)) = self.entries.next().now_or_never() {
                self.view.append(entry);
            }
            self.engine.readers_woke();
            let output = self.engine.take_output(self.now);
            for (reply, outcome) in output.receipts {
                reply.send(outcome).expect("the runner has the receipt");
            }
            if output.frames.is_empty() {
                break;
            }
            for frame in output.frames {
                self.receive(ClientFrame::decode(frame).expect("a frame"));
            }
        }
        for (text, receipt) in &mut self.receipts {
            if let Ok(outcome) = receipt.try_recv() {
                let result = outcome
                    .read()
                    .map_or(json!("failed"), |sent| json!(sent.seq));
                self.results.insert(text.clone(), result);
            }
        }
    }

    fn receive(&mut self, frame: ClientFrame) {
        let body = match frame.request.expect("a request") {
            Request::Hello(hello) => Body::Welcome(Welcome {
                user: user(),
                cluster: ClusterId(CLUSTER).to_string(),
                active: hello.active.iter().map(|at| self.activated(at)).collect(),
                ..Welcome::default()
            }),
            Request::Activate(activate) => Body::Activated(self.activated(&activate.groups[0])),
            Request::Ping(_) => Body::Pong(Pong::default()),
            Request::Send(send) => {
                let text = Content::decode(send.body).expect("a content").text;
                let before = self.ids.insert(text.clone(), send.client_msg_id.clone());
                let is_same = before.is_none_or(|id| id == send.client_msg_id);
                assert!(is_same, "all attempts have one id");
                let ids: BTreeSet<&Bytes> = self.ids.values().collect();
                assert_eq!(ids.len(), self.ids.len(), "each message has its own id");
                self.sent.push(text);
                return self.open_sends.push_back(frame.id);
            }
            Request::History(history) => {
                self.fetches = true;
                let refusal = self.refuse_page.take().map(Body::Error);
                let page = refusal.unwrap_or_else(|| Body::Log(self.page(&history)));
                match &mut self.held_pages {
                    Some(held) => return held.push((frame.id, page)),
                    None => page,
                }
            }
            other => panic!("the edge does not know {other:?}"),
        };
        self.reply(frame.id, body);
    }

    fn reply(&mut self, id: u64, body: Body) {
        let body = Some(body);
        let frame = ServerFrame { id, body }.encode_to_vec();
        let taken = self.engine.frame(frame.into(), self.now);
        taken.expect("the session continues");
    }

    fn head(&self) -> Head {
        let seq = self.log.0.len() as u64;
        Head {
            seq,
            chain: Bytes::copy_from_slice(&self.log.chain(seq)),
            ..Head::default()
        }
    }

    fn activated(&self, resume: &Resume) -> Activated {
        let head = self.head();
        let fits = resume.seq <= head.seq && resume.chain == self.log.chain(resume.seq)[..];
        Activated {
            group: group().to_bytes(),
            resumed: resume.seq == 0 || fits,
            live_from: head.seq,
            head: Some(head),
            ..Activated::default()
        }
    }

    fn page(&self, history: &History) -> LogSlice {
        assert!(!history.backward, "the engine reads forward");
        let head = self.head();
        let to = head.seq.min(history.after + u64::from(history.limit));
        LogSlice {
            head: Some(head),
            ..self.log.page(history.after + 1, to)
        }
    }
}
