//! The requests that the engine holds back or answers itself.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_transport::ClusterId;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    self, ClientFrame, GetOwn, Hello, Marked, OwnStates, ServerFrame, Welcome,
};
use folkmoot_wire::{Code, Fault, version};
use prost::Message as _;
use tokio::sync::oneshot;

use super::log::{CLUSTER, group};
use super::session::{engine, user};
use crate::commands::Command;
use crate::core::timeline::Start;
use crate::engine::Engine;

const PUSH: u64 = 0;

/// An engine whose edge and clock are the test.
struct Client {
    engine: Engine,
    now: Duration,
}

impl Client {
    fn new() -> Self {
        Self {
            engine: engine(&Arc::default()),
            now: Duration::ZERO,
        }
    }

    /// Begins another session, whose Welcome has these states.
    fn connect(&mut self, own: Option<OwnStates>) -> Hello {
        self.engine.disconnected(self.now);
        self.engine.connected(String::new(), self.now);
        let frame = self.requests().pop().expect("a request");
        let welcome = Welcome {
            user: user(),
            cluster: ClusterId(CLUSTER).to_string(),
            own: own.map(Box::new),
            ..Welcome::default()
        };
        self.reply(frame.id, Body::Welcome(welcome));
        match frame.request {
            Some(Request::Hello(hello)) => hello,
            other => panic!("{other:?} is no Hello"),
        }
    }

    fn requests(&mut self) -> Vec<ClientFrame> {
        let frames = self.engine.take_output(self.now).frames.into_iter();
        frames.map(|it| ClientFrame::decode(it).unwrap()).collect()
    }

    fn reply(&mut self, id: u64, body: Body) {
        let body = Some(body);
        let frame = ServerFrame { id, body }.encode_to_vec();
        self.engine.frame(frame.into(), self.now).unwrap();
    }

    fn see(&mut self, seq: u64) {
        let (group, reply) = (group(), oneshot::channel().0);
        let command = Command::MarkSeen { group, seq, reply };
        self.engine.command(command, self.now);
    }

    /// Answers the marks that are due. Returns their seqs, and 0 for each other request.
    fn marks(&mut self, answer: &Body) -> Vec<u64> {
        let mut seqs = Vec::new();
        for frame in self.requests() {
            if let Some(Request::MarkRead(mark)) = frame.request {
                self.reply(frame.id, answer.clone());
                seqs.push(mark.seq);
            } else {
                seqs.push(0);
            }
        }
        seqs
    }

    /// Calls `GetOwn`, which the edge answers with the time 7. Returns whether the edge got it.
    fn asks_for_own(&mut self, since: u64) -> bool {
        let (reply, mut answer) = oneshot::channel();
        let request = Box::new(Request::GetOwn(GetOwn {
            since,
            ..GetOwn::default()
        }));
        let command = Command::Call { request, reply };
        self.engine.command(command, self.now);
        let sent = self.requests().pop().map(|frame| frame.id);
        if let Some(id) = sent {
            self.reply(id, Body::Own(states()));
        }
        assert_matches!(answer.try_recv(), Ok(Ok(Body::Own(_))));
        sent.is_some()
    }
}

fn states() -> OwnStates {
    OwnStates {
        since: 7,
        ..OwnStates::default()
    }
}

fn pause() -> Body {
    Body::Marked(Marked { pause_ms: 5_000 })
}

#[tokio::test]
async fn the_edge_gets_the_furthest_mark_after_each_pause() {
    let mut client = Client::new();
    client.connect(None);
    client.see(1);
    assert_eq!(client.marks(&pause()), [1]);
    client.see(3);
    client.see(2);
    assert!(client.marks(&pause()).is_empty());
    client.now += Duration::from_secs(5);
    // An answer without a pause.
    assert_eq!(client.marks(&Body::Ok(proto::Ok {})), [3]);
    client.see(4);
    assert_eq!(client.marks(&pause()), [4]);
}

#[tokio::test]
async fn a_waiting_mark_goes_before_the_user_leaves() {
    let departures: [fn(&mut Engine); 4] = [
        |engine| engine.command(Command::SetInFront(false), Duration::ZERO),
        |engine| engine.command(Command::Deactivate { group: group() }, Duration::ZERO),
        |engine| engine.set_paused(true),
        |engine| engine.goodbye(Duration::ZERO),
    ];
    for leave in departures {
        let mut client = Client::new();
        client.connect(None);
        let activate = Command::Activate {
            group: group(),
            start: Start::Beginning,
            feed: None,
            reply: oneshot::channel().0,
        };
        client.engine.command(activate, client.now);
        client.see(1);
        assert_eq!(client.marks(&pause()), [1, 0]);
        client.see(2);
        leave(&mut client.engine);
        assert_eq!(client.marks(&pause()), [2, 0]);
    }
}

#[tokio::test]
async fn a_mark_outlasts_a_busy_edge_and_a_lost_connection() {
    let mut client = Client::new();
    client.see(1);
    client.connect(None);
    let busy = Body::Error(Fault::from(Code::Busy).into());
    assert_eq!(client.marks(&busy), [1]);
    assert!(client.requests().is_empty());
    client.now += Duration::from_secs(2);
    assert_eq!(client.requests().len(), 1);
    client.connect(None);
    assert_eq!(client.marks(&pause()), [1]);
}

#[tokio::test]
async fn the_welcome_answers_for_the_own_states_until_they_change() {
    let mut client = Client::new();
    let hello = client.connect(None);
    assert!(hello.own.is_none() && hello.contacts.is_none() && !hello.me);
    assert!(!hello.features.iter().any(|it| it == version::FACES));
    assert!(client.asks_for_own(0));

    let hello = client.connect(Some(states()));
    assert_eq!(hello.own.map(|own| own.since), Some(7));
    assert!(!client.asks_for_own(7));
    assert!(client.asks_for_own(0), "the Welcome has only changes");
    client.reply(PUSH, Body::OwnChanged(OwnStates::default()));
    assert!(client.asks_for_own(7));

    client.connect(None);
    assert!(client.asks_for_own(7), "the Welcome has none");
}
