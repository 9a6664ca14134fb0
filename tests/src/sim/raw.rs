//! A device without the SDK, which breaks the rules: it sends one `client_msg_id`
//! several times through several edges, sometimes with other content, and it resumes
//! from positions that are in no history.

mod authors;
mod away;
mod bumps;
mod phones;

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_client::{Code, Dial, GroupId, Sent};
use folkmoot_crdt::hlc::Hlc;
use folkmoot_transport::sim::{SimHost, StreamWindow};
use folkmoot_transport::{Connection, FramedStream};
use folkmoot_wire::ClientMsgId;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Activate, Activated, ClientFrame, Content, Hello, Kind, Resume, Send, ServerFrame,
};
use prost::Message;
use std::sync::Arc;
use tokio::time::timeout;

use super::book::{Act, Outcome, message_text};
use super::person::Person;

pub use authors::Author;
pub use away::looks_away;
pub use bumps::Watchers;
pub use phones::Phone;

/// Maximum time for an answer.
const PATIENCE: Duration = Duration::from_secs(8);
/// Its device number, which differs from the SDK's.
const DEVICE: u64 = 77;

/// A session.
struct Raw {
    /// Keeps the connection open.
    _connection: Arc<dyn Connection>,
    stream: FramedStream,
    stamp: u64,
    user: Bytes,
    next: u64,
    /// Pushes that arrived while it waited for an answer.
    pushes: VecDeque<Body>,
}

impl Raw {
    async fn hello(person: &Person, edge: &str, socket: StreamWindow) -> Option<Self> {
        let host = person.raw_host(socket);
        Self::connect(&host, edge.parse().ok()?, person.token().ok()?, &[]).await
    }

    async fn connect(
        host: &SimHost,
        addr: SocketAddr,
        token: String,
        features: &[&str],
    ) -> Option<Self> {
        Self::connect_as(DEVICE, host, addr, token, features).await
    }

    async fn connect_as(
        device: u64,
        host: &SimHost,
        addr: SocketAddr,
        token: String,
        features: &[&str],
    ) -> Option<Self> {
        let connection = host.dial_client(addr, "node").await.ok()?;
        let stream = connection.open().await.ok()?;
        let mut raw = Self {
            _connection: connection,
            stream,
            stamp: 0,
            user: Bytes::new(),
            next: 1,
            pushes: VecDeque::new(),
        };
        let hello = Hello {
            version_min: 1,
            version_max: 1,
            token,
            features: features.iter().map(ToString::to_string).collect(),
            device,
            client: "raw".into(),
            ..Hello::default()
        };
        match raw.ask(Request::Hello(hello)).await? {
            Body::Welcome(welcome) => (raw.stamp, raw.user) = (welcome.stamp, welcome.user),
            _ => return None,
        }
        Some(raw)
    }

    async fn ask(&mut self, request: Request) -> Option<Body> {
        let id = self.next;
        self.next += 1;
        let frame = ClientFrame {
            id,
            request: Some(request),
        };
        let sent = self.stream.tx.send(frame.encode_to_vec().into());
        sent.await.ok()?;
        loop {
            let frame = self.frame().await?;
            if frame.id == id {
                return frame.body;
            }
            self.pushes.extend(frame.body);
        }
    }

    async fn frame(&mut self) -> Option<ServerFrame> {
        let frame = self.stream.rx.recv().await.ok()??;
        ServerFrame::decode(frame).ok()
    }

    /// The next push.
    async fn push(&mut self) -> Option<Body> {
        match self.pushes.pop_front() {
            Some(push) => Some(push),
            None => self.frame().await?.body,
        }
    }

    /// Opens groups; returns the answer for the last of them.
    async fn open(&mut self, groups: &[GroupId]) -> Option<Body> {
        let resume = |group: &GroupId| Resume {
            group: group.to_bytes(),
            ..Resume::default()
        };
        let groups = groups.iter().map(resume).collect();
        self.ask(Request::Activate(Activate { groups })).await
    }

    /// Opens a group from a position; `None` if that is refused.
    async fn activate(&mut self, group: GroupId, seq: u64, chain: Vec<u8>) -> Option<Activated> {
        let resume = Resume {
            group: group.to_bytes(),
            seq,
            chain: chain.into(),
            opening: None,
            watch: false,
        };
        let groups = vec![resume];
        match self.ask(Request::Activate(Activate { groups })).await? {
            Body::Activated(told) if told.error.is_none() => Some(told),
            _ => None,
        }
    }
}

/// Sends a message several times; `other`: once with other content.
pub async fn again_and_again(person: &mut Person, group: GroupId) {
    let edges = person.edges().to_vec();
    let message = person.book.message();
    let other = person.draw.one_in(3).then(|| person.book.message());
    let unique = person.draw.number();
    let mut id = None;
    for attempt in 0..3 {
        let Some(edge) = person.draw.pick(&edges).cloned() else {
            return;
        };
        let Ok(Some(mut raw)) =
            timeout(PATIENCE, Raw::hello(person, &edge, StreamWindow::default())).await
        else {
            continue;
        };
        // All attempts use the stamp of the first edge.
        let id = *id.get_or_insert_with(|| ClientMsgId::new(Hlc::from_u64(raw.stamp), unique));
        let text = match other {
            Some(other) if attempt == 1 => other,
            _ => message,
        };
        one(person, &mut raw, group, id, text).await;
    }
}

/// Resumes from a position that is in no history of the group, like a device with a
/// restored folder. The edge must say so.
pub async fn from_elsewhere(person: &mut Person, group: GroupId) {
    let edges = person.edges().to_vec();
    let Some(edge) = person.draw.pick(&edges) else {
        return;
    };
    let (at, other) = (person.draw.number(), person.draw.number());
    let comes = async {
        let mut raw = Raw::hello(person, edge, StreamWindow::default()).await?;
        let head = raw.activate(group, 0, Vec::new()).await?.head?.seq;
        // Sometimes the head itself.
        let seq = head - at % head.max(1) % 8;
        let chain = blake3::hash(&other.to_be_bytes()).as_bytes().to_vec();
        let mut raw = Raw::hello(person, edge, StreamWindow::default()).await?;
        Some((seq, raw.activate(group, seq, chain).await?))
    };
    if let Ok(Some((seq, told))) = timeout(PATIENCE, comes).await
        && seq > 0
        // While the bucket fails, the edge leaves this check to the client.
        && !told.head.as_ref().is_some_and(|head| head.is_archived(seq) && head.is_archived(seq + 1))
    {
        person.findings.under("timelines").check(!told.resumed, || {
            format!("a place that is in no history of {group} was taken for one, at seq {seq}")
        });
    }
}

async fn one(person: &Person, raw: &mut Raw, group: GroupId, id: ClientMsgId, message: u32) {
    let content = Content {
        text: message_text(message, "again and again"),
        ..Content::default()
    };
    let send = Send {
        group: group.to_bytes(),
        client_msg_id: id.to_bytes(),
        kind: Kind::Message as i32,
        body: content.encode_to_vec().into(),
        ..Send::default()
    };
    let act = person.book.begin(Act {
        raw: true,
        ..person.wish(group, Kind::Message, Some(message))
    });
    let outcome = match timeout(PATIENCE, raw.ask(Request::Send(send))).await {
        Ok(Some(Body::Sent(sent))) => Outcome::Acked(Sent {
            seq: sent.seq,
            hlc: Hlc::from_u64(sent.hlc),
            id: None,
            client_msg_id: id,
            duplicate: sent.duplicate,
        }),
        Ok(Some(Body::Error(error))) => match Code::from_u32(error.code) {
            Some(code) if !code.temporary() => Outcome::Refused(code),
            _ => Outcome::Unknown,
        },
        _ => Outcome::Unknown,
    };
    person.book.settle(act, outcome);
}
