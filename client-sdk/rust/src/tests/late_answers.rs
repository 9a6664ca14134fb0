//! Answers that arrive after the engine has asked for their group again.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_transport::ClusterId;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{AccessLost, Activated, ClientFrame, Head, ServerFrame, Welcome};
use folkmoot_wire::{Code, Fault};
use futures_util::FutureExt;
use prost::Message as _;
use tokio::sync::oneshot;

use super::log::{CLUSTER, Log, group};
use super::session::{engine, user};
use crate::commands::Command;
use crate::core::timeline::Start;
use crate::engine::Engine;
use crate::feed::{Entries, Wakers, feed};

const NOW: Duration = Duration::ZERO;
const PUSH: u64 = 0;
/// The last seq of the log.
const HEAD: u64 = 3;

/// An engine whose edge is the test.
struct Client {
    engine: Engine,
    wakers: Arc<Wakers>,
}

impl Client {
    fn new() -> Self {
        let wakers = Arc::default();
        let engine = engine(&wakers);
        Self { engine, wakers }
    }

    fn connected() -> Self {
        let mut client = Self::new();
        let hello = client.hello();
        client.reply(hello, welcome(Vec::new()));
        client
    }

    fn hello(&mut self) -> u64 {
        self.engine.connected(String::new(), NOW);
        self.last_request().id
    }

    fn open(&mut self, start: Start) -> Entries {
        let (feed, entries) = feed(group(), 16, self.wakers.clone());
        let activate = Command::Activate {
            group: group(),
            start,
            feed: Some(feed),
            reply: oneshot::channel().0,
        };
        self.engine.command(activate, NOW);
        entries
    }

    fn close(&mut self) {
        let deactivate = Command::Deactivate { group: group() };
        self.engine.command(deactivate, NOW);
    }

    fn lose_access(&mut self) {
        let lost = AccessLost {
            group: group().to_bytes(),
            code: Code::NotFound as u32,
        };
        self.reply(PUSH, Body::AccessLost(lost));
    }

    fn requests(&mut self) -> Vec<ClientFrame> {
        let frames = self.engine.take_output(NOW).frames.into_iter();
        frames.map(|it| ClientFrame::decode(it).unwrap()).collect()
    }

    fn last_request(&mut self) -> ClientFrame {
        self.requests().pop().expect("a request")
    }

    fn reply(&mut self, id: u64, body: Body) {
        let body = Some(body);
        let frame = ServerFrame { id, body }.encode_to_vec();
        self.engine.frame(frame.into(), NOW).unwrap();
    }

    /// Replies to the request `id`, and answers the fetch that follows.
    fn reply_and_serve(&mut self, id: u64, body: Body) {
        self.reply(id, body);
        for frame in self.requests() {
            if let Some(Request::History(history)) = frame.request {
                let page = Log::talk(HEAD).page(history.after + 1, HEAD);
                self.reply(frame.id, Body::Log(page));
            }
        }
    }
}

fn welcome(active: Vec<Activated>) -> Body {
    Body::Welcome(Welcome {
        user: user(),
        cluster: ClusterId(CLUSTER).to_string(),
        active,
        ..Welcome::default()
    })
}

fn activated(resumed: bool) -> Activated {
    Activated {
        group: group().to_bytes(),
        resumed,
        live_from: HEAD,
        head: Some(Head {
            seq: HEAD,
            ..Head::default()
        }),
        ..Activated::default()
    }
}

fn not_found() -> Body {
    Body::Error(Fault::from(Code::NotFound).into())
}

fn other_history() -> Start {
    Start::After(Log::talk_about("other", HEAD).point(2))
}

fn seqs(mut entries: Entries) -> Vec<u64> {
    let ready = std::iter::from_fn(|| entries.next().now_or_never().flatten());
    ready.map(|entry| entry.seq()).collect()
}

#[tokio::test]
async fn a_reopened_group_gives_each_entry_once() {
    for end in [Client::close, Client::lose_access] {
        let mut client = Client::connected();
        client.open(other_history());
        let first = client.last_request().id;
        end(&mut client);
        let entries = client.open(other_history());
        let second = client.last_request().id;
        client.reply_and_serve(first, Body::Activated(activated(false)));
        client.reply_and_serve(second, Body::Activated(activated(false)));
        assert_eq!(seqs(entries), [1, 2, 3]);
    }
}

#[tokio::test]
async fn an_earlier_refusal_does_not_close_a_reopened_group() {
    for is_fetch in [false, true] {
        let mut client = Client::connected();
        let _earlier = client.open(Start::Beginning);
        let mut refused = client.last_request().id;
        if is_fetch {
            client.reply(refused, Body::Activated(activated(true)));
            refused = client.last_request().id;
        }
        client.lose_access();
        let entries = client.open(Start::Beginning);
        let activate = client.last_request().id;
        client.reply(refused, not_found());
        client.reply_and_serve(activate, Body::Activated(activated(true)));
        assert_eq!(seqs(entries), [1, 2, 3]);
    }
}

/// A Welcome may not have room for all groups, and pushes answer for the others.
#[tokio::test]
async fn a_group_that_the_welcome_left_out_gives_each_entry_once() {
    let mut client = Client::new();
    let entries = client.open(other_history());
    let hello = client.hello();
    client.reply(hello, welcome(Vec::new()));
    let activate = client.last_request().id;
    client.reply_and_serve(PUSH, Body::Activated(activated(false)));
    client.reply_and_serve(activate, Body::Activated(activated(false)));
    assert_eq!(seqs(entries), [1, 2, 3]);
}

#[tokio::test]
async fn the_welcome_does_not_confirm_a_position_that_the_hello_lacked() {
    let mut client = Client::new();
    client.open(Start::Beginning);
    let hello = client.hello();
    client.close();
    let entries = client.open(other_history());
    client.reply(hello, welcome(vec![activated(true)]));
    let next = client.last_request();
    assert_matches!(next.request, Some(Request::Activate(_)));
    client.reply_and_serve(next.id, Body::Activated(activated(false)));
    assert_eq!(seqs(entries), [1, 2, 3]);
}

/// Otherwise the edge would send no bumps for it.
#[tokio::test]
async fn a_group_that_is_activated_after_access_was_lost_is_deactivated() {
    let mut client = Client::connected();
    client.open(Start::Beginning);
    let activate = client.last_request().id;
    client.lose_access();
    client.reply(activate, Body::Activated(activated(true)));
    let next = client.last_request().request;
    assert_matches!(next, Some(Request::Deactivate(_)));
}
