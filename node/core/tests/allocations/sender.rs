//! A client without the SDK. It encodes its messages before the test counts, and decodes the
//! answers afterwards.

use std::assert_matches;
use std::collections::VecDeque;
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_transport::{Connection, FramedStream};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Activate, ClientFrame, Content, CreateGroup, Deactivate, Hello, JoinBody, Kind, Resume, Send,
    ServerFrame,
};
use folkmoot_wire::{ClientMsgId, Fault, version};
use futures_util::FutureExt;
use prost::Message;

use crate::nodes::Nodes;

/// Open requests while groups are created and joined.
const AT_ONCE: usize = 100;

/// A text of the size that the benchmarks send.
pub fn message_body() -> Bytes {
    body_with("x".repeat(256))
}

fn body_with(text: String) -> Bytes {
    let content = Content {
        text,
        ..Content::default()
    };
    content.encode_to_vec().into()
}

pub struct Sender {
    _connection: Arc<dyn Connection>,
    stream: FramedStream,
    nick: String,
    stamp: Hlc,
    last_id: u64,
    prepared: VecDeque<Bytes>,
    sent: usize,
    arrived: Vec<Bytes>,
}

impl Sender {
    /// Begins a session at the node with this number.
    pub async fn connect(nodes: &Nodes, number: usize) -> Self {
        Self::begin(nodes.dial(number).await, number, 1).await
    }

    /// Begins a session of the sender with this number at any node.
    pub async fn connect_at(nodes: &Nodes, number: usize, node: usize) -> Self {
        Self::connect_device(nodes, number, 1, node).await
    }

    pub async fn connect_device(nodes: &Nodes, number: usize, device: u64, node: usize) -> Self {
        Self::begin(nodes.dial_at(number, node).await, number, device).await
    }

    async fn begin(connection: Arc<dyn Connection>, number: usize, device: u64) -> Self {
        let nick = format!("sender{number}");
        let mut sender = Self {
            stream: connection.open().await.unwrap(),
            _connection: connection,
            nick,
            stamp: Hlc::ZERO,
            last_id: 0,
            prepared: VecDeque::new(),
            sent: 0,
            arrived: Vec::new(),
        };
        // This client reads only its main stream.
        let features = version::FEATURES
            .iter()
            .filter(|it| **it != version::STREAMS);
        let hello = Hello {
            version_min: version::CLIENT.min,
            version_max: version::CLIENT.max,
            features: features.map(|it| (*it).into()).collect(),
            token: crate::nodes::token(&sender.nick),
            device,
            ..Hello::default()
        };
        match &sender.ask(vec![Request::Hello(hello)]).await[..] {
            [Body::Welcome(welcome)] => sender.stamp = Hlc::from_u64(welcome.stamp),
            other => panic!("{other:?}"),
        }
        sender
    }

    pub async fn create_groups(&mut self, count: usize) -> Vec<Bytes> {
        let create = |number| {
            Request::CreateGroup(CreateGroup {
                client_msg_id: self.next_message_id(),
                name: format!("group {number}"),
                nick: self.nick.clone(),
                open: true,
                ..CreateGroup::default()
            })
        };
        let requests = (0..count).map(create).collect();
        let group = |answer| match answer {
            Body::GroupCreated(created) => created.group,
            other => panic!("{other:?}"),
        };
        self.ask(requests).await.into_iter().map(group).collect()
    }

    pub async fn join(&mut self, groups: &[Bytes]) {
        let body = JoinBody {
            nick: self.nick.clone(),
            ..JoinBody::default()
        };
        let body = Bytes::from(body.encode_to_vec());
        let join = |group| self.entry(group, Kind::Join, body.clone());
        let requests = groups.iter().map(join).collect();
        for answer in self.ask(requests).await {
            assert_matches!(answer, Body::Sent(_));
        }
    }

    pub async fn activate(&mut self, group: &Bytes) -> Result<(), Fault> {
        let groups = vec![Resume {
            group: group.clone(),
            ..Resume::default()
        }];
        match &self.ask(vec![Request::Activate(Activate { groups })]).await[..] {
            [Body::Activated(answer)] => answer.error.as_ref().map_or(Ok(()), |it| Err(it.into())),
            other => panic!("{other:?}"),
        }
    }

    pub async fn deactivate(&mut self, group: &Bytes) {
        let groups = vec![group.clone()];
        let request = Request::Deactivate(Deactivate { groups });
        self.ask(vec![request]).await;
    }

    /// Encodes one message with this text.
    pub fn prepare_text(&mut self, group: &Bytes, text: String) {
        let request = self.entry(group, Kind::Message, body_with(text));
        let frame = self.frame(request);
        self.prepared.push_back(frame);
    }

    /// Counts the messages in the pushes that have arrived, and forgets all frames.
    pub fn take_delivered_messages(&mut self) -> usize {
        let mut messages = 0;
        for frame in self.arrived.drain(..) {
            if let Some(Body::Deliver(push)) = ServerFrame::decode(frame).unwrap().body {
                let entries = push.entries.iter();
                messages += entries.filter(|it| it.kind() == Kind::Message).count();
            }
        }
        messages
    }

    /// Encodes one message for each of the groups.
    pub fn prepare_messages(&mut self, groups: &[Bytes]) {
        for group in groups {
            let request = self.entry(group, Kind::Message, message_body());
            let frame = self.frame(request);
            // The first clone allocates.
            self.prepared.push_back(frame.clone());
        }
        self.arrived.reserve(3 * self.prepared.len());
    }

    pub fn has_prepared(&self) -> bool {
        !self.prepared.is_empty()
    }

    pub async fn send(&mut self, count: usize) {
        for frame in self.prepared.drain(..count.min(self.prepared.len())) {
            self.stream.tx.send(frame).await.unwrap();
            self.sent += 1;
        }
    }

    pub fn read_arrived(&mut self) {
        while let Some(frame) = tokio::task::unconstrained(self.stream.rx.recv()).now_or_never() {
            self.arrived.push(frame.unwrap().unwrap());
        }
    }

    pub fn assert_all_committed(&mut self) {
        let mut committed = 0;
        for frame in self.arrived.drain(..) {
            match ServerFrame::decode(frame).unwrap() {
                ServerFrame { id: 0, .. } => {}
                ServerFrame {
                    body: Some(Body::Sent(sent)),
                    ..
                } if sent.seq > 0 && !sent.duplicate => committed += 1,
                other => panic!("{other:?}"),
            }
        }
        assert_eq!(committed, std::mem::take(&mut self.sent));
    }

    /// The answers, in any order.
    async fn ask(&mut self, requests: Vec<Request>) -> Vec<Body> {
        let mut answers = Vec::new();
        for requests in requests.chunks(AT_ONCE) {
            for request in requests {
                let frame = self.frame(request.clone());
                self.stream.tx.send(frame).await.unwrap();
            }
            let wanted = answers.len() + requests.len();
            while answers.len() < wanted {
                let frame = self.stream.rx.recv().await.unwrap().unwrap();
                let frame = ServerFrame::decode(frame).unwrap();
                answers.extend(frame.body.filter(|_| frame.id != 0));
            }
        }
        answers
    }

    fn entry(&mut self, group: &Bytes, kind: Kind, body: Bytes) -> Request {
        Request::Send(Send {
            group: group.clone(),
            client_msg_id: self.next_message_id(),
            kind: kind as i32,
            body,
            ..Send::default()
        })
    }

    fn next_message_id(&mut self) -> Bytes {
        self.stamp = self.stamp.next();
        ClientMsgId::new(self.stamp, 1).to_bytes()
    }

    fn frame(&mut self, request: Request) -> Bytes {
        self.last_id += 1;
        let frame = ClientFrame {
            id: self.last_id,
            request: Some(request),
        };
        frame.encode_to_vec().into()
    }
}
