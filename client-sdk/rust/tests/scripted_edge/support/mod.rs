//! A small edge for tests: one group, a log in memory, and a script of faults.
//! It runs on the simulated network and in virtual time.

mod live;
mod serve;
pub mod store;

use std::collections::{BTreeMap, VecDeque};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_client::proto::server_frame::Body;
use folkmoot_client::proto::{
    AccessLost, Activated, Closing, Covers, Deliver, EdgeInfo, Edges, EntryHeader, Error, Floor,
    Gap, GroupSummary, Groups, Head, Hello, History, LastMessage, LogSlice, MessageResponses,
    Resume, RoundTrip, SealedEntry, Send, Sent, ServerFrame, Settled, Tentative, Welcome,
};
use folkmoot_client::{
    Backoff, Client, ClientBuilder, ClientMsgId, Code, Fault, GroupId, MemoryStore, UserId,
};
use folkmoot_transport::Listener;
use folkmoot_transport::sim::{SimHost, SimNet, SimOptions};
use folkmoot_wire::entry::{genesis, seal};
use folkmoot_wire::{RegionId, Slot};
use prost::Message;
use rand::SeedableRng;
use rand::rngs::StdRng;
use tokio::sync::watch;

const CLUSTER: [u8; 16] = [7; 16];
const PORT: u16 = 7300;

pub fn group() -> GroupId {
    GroupId::new(RegionId(1), Slot(1), [1; 11])
}

pub fn user() -> UserId {
    UserId::new(RegionId(1), Slot(2), [2; 11])
}

/// The other user of the group.
pub fn peer() -> UserId {
    UserId::new(RegionId(1), Slot(2), [3; 11])
}

/// What happens to one message.
#[derive(Debug, Clone, Copy)]
pub enum Fate {
    /// The edge commits it, and the connection breaks before the answer.
    CommitAndCut,
    /// The connection breaks before the edge handles it.
    Cut,
    /// The edge refuses it.
    Refuse(Code),
    /// The edge ignores it.
    Ignore,
    /// The edge commits it, and then sends nothing for this time, without
    /// closing the connection.
    CommitAndStall(Duration),
    /// The region accepts it, and the result from the home arrives before the
    /// answer.
    Accept,
}

/// What the edge pushes instead of an entry.
#[derive(Debug, Clone, Copy)]
pub enum Push {
    Nothing,
    Gap,
    Twice,
}

#[derive(Default)]
pub struct State {
    pub log: Vec<SealedEntry>,
    dedup: BTreeMap<Bytes, u64>,
    /// What happens to the next messages. Later ones are committed.
    pub fates: VecDeque<Fate>,
    /// How the next entries are pushed. Later ones are pushed normally.
    pub pushes: VecDeque<Push>,
    /// The answers to the next Hellos. Later ones get a Welcome.
    pub refusals: VecDeque<Code>,
    /// The ids of the messages, in the order of arrival.
    pub arrived: Vec<ClientMsgId>,
    pub hellos: Vec<Hello>,
    /// The values of `SetAway`, in the order of arrival.
    pub aways: Vec<bool>,
    /// The errors that answer the next `SetAway`s.
    pub away_refusals: VecDeque<Code>,
    /// Number of times that the client deactivated the group.
    pub given_up: usize,
    /// The `after` of each requested page.
    pub fetches: Vec<u64>,
    /// The next pages are refused. The value is the delay that the edge asks
    /// for, in milliseconds.
    pub busy: VecDeque<u64>,
    /// Pushed before the next answer.
    pub first: Option<Body>,
    /// The maximum number of entries in a page.
    pub page: usize,
    /// The last entry in the archive. The newest page ends there.
    pub archived: u64,
    /// The edges that the edge recommends.
    pub recommended: Option<Edges>,
    /// Number of times that clients requested their list of conversations.
    pub lists: usize,
    /// The round trips that clients reported.
    pub round_trips: Vec<RoundTrip>,
    /// The reactions to the messages of the log.
    pub responses: Vec<MessageResponses>,
    /// The length of the log at each reaction or vote that the edge took.
    pub reactions: Vec<usize>,
    /// The answer to all reactions and votes, if it is an error.
    pub reaction_refusal: Option<Code>,
    /// The seqs of the read marks, in the order of arrival.
    pub marks: Vec<u64>,
    /// The name of the group in the list.
    pub name: String,
    /// The groups that the edge reports as deleted.
    pub deleted: Vec<Bytes>,
    pub live: live::Live,
}

#[derive(Clone)]
pub struct Edge {
    state: Arc<Mutex<State>>,
    /// The length of the log.
    grown: watch::Sender<u64>,
    /// A frame for all sessions.
    said: watch::Sender<Option<ServerFrame>>,
    pub client: Arc<SimHost>,
}

impl Edge {
    pub fn start(latency: Duration) -> Self {
        let net = SimNet::new(move |_, _| latency);
        let host = |n| IpAddr::V4(Ipv4Addr::new(10, 0, 0, n));
        let servers = [1, 3].map(|n| (n, net.host(host(n), None, SimOptions::default())));
        let edge = Self {
            state: Arc::default(),
            grown: watch::Sender::new(0),
            said: watch::Sender::new(None),
            client: Arc::new(net.host(host(2), None, SimOptions::default())),
        };
        edge.state().page = 100;
        for (node, server) in servers {
            let listener = server.listen(PORT).expect("the port is free");
            let serving = edge.clone();
            tokio::spawn(async move {
                let _host = server;
                while let Some(connection) = listener.accept().await {
                    tokio::spawn(serving.clone().serve(node, connection));
                }
            });
        }
        edge
    }

    /// Another address of the edge. Host 3 exists, others do not.
    pub fn address(host: u8) -> String {
        SocketAddr::from(([10, 0, 0, host], PORT)).to_string()
    }

    /// Recommends these hosts, which are also the numbers of their nodes.
    pub fn recommend(&self, hosts: &[u8], measure: bool) {
        let edge = |host: &u8| EdgeInfo {
            node: (*host).into(),
            address: Self::address(*host),
            ..EdgeInfo::default()
        };
        self.state().recommended = Some(Edges {
            edges: hosts.iter().map(edge).collect(),
            measure,
        });
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no test panics with the lock")
    }

    pub fn builder(&self, store: &MemoryStore) -> ClientBuilder {
        Client::builder()
            .edge(Self::address(1))
            .token("token")
            .dialer(self.client.clone())
            .store(store.clone())
            .rng(Box::new(StdRng::seed_from_u64(11)))
            .backoff(Backoff {
                base: Duration::from_millis(50),
                cap: Duration::from_secs(2),
            })
    }

    /// The bodies in the log, as text.
    pub fn texts(&self) -> Vec<String> {
        let decode = |entry: &SealedEntry| {
            let content = folkmoot_client::proto::Content::decode(entry.body.clone());
            content.expect("content").text
        };
        self.state().log.iter().map(decode).collect()
    }

    /// Another user sends a message.
    pub fn say(&self, text: &str) {
        let body = folkmoot_client::proto::Content {
            text: text.into(),
            ..Default::default()
        };
        let send = Send {
            kind: 1,
            body: body.encode_to_vec().into(),
            ..Send::default()
        };
        self.commit(&send);
    }

    /// Pushes the same frame to all sessions.
    pub fn tell(&self, body: Body) {
        self.said.send_replace(Some(ServerFrame {
            id: 0,
            body: Some(body),
        }));
    }

    pub fn lose_access(&self) {
        self.tell(Body::AccessLost(AccessLost {
            group: group().to_bytes(),
            code: Code::Banned as u32,
        }));
    }

    pub fn drain(&self) {
        self.tell(Body::Closing(Closing {
            code: Code::Draining as u32,
            edges: self.state().recommended.clone(),
            ..Closing::default()
        }));
    }

    fn commit(&self, send: &Send) -> u64 {
        let mut state = self.state();
        let seq = state.log.len() as u64 + 1;
        let previous = match state.log.last() {
            Some(last) => last.chain[..].try_into().expect("32 bytes"),
            None => genesis(&CLUSTER, &group()),
        };
        let sender = match send.client_msg_id.is_empty() {
            true => peer(),
            false => user(),
        };
        let header = EntryHeader {
            seq,
            hlc: seq << 16,
            kind: send.kind,
            sender: state.live.sender.unwrap_or(sender).to_bytes(),
            target: send.target,
            reply_to: send.reply_to,
            streaming: send.streaming,
            nick: "ann".into(),
            client_msg_id: send.client_msg_id.clone(),
            ..EntryHeader::default()
        };
        let salt = Bytes::from(vec![seq as u8; 16]);
        let entry = seal(&previous, &header, salt, send.body.clone());
        state.log.push(entry);
        drop(state);
        self.grown.send_replace(seq);
        seq
    }

    fn head(&self) -> Head {
        let state = self.state();
        Head {
            seq: state.log.len() as u64,
            chain: state
                .log
                .last()
                .map(|e| e.chain.clone())
                .unwrap_or_default(),
            archived: (state.archived > 0).then(|| {
                Box::new(Floor {
                    seq: state.archived,
                    chain: state.log[state.archived as usize - 1].chain.clone(),
                    ..Floor::default()
                })
            }),
            ..Head::default()
        }
    }

    fn chain(&self, seq: u64) -> Bytes {
        match seq {
            0 => Bytes::copy_from_slice(&genesis(&CLUSTER, &group())),
            seq => self.state().log[seq as usize - 1].chain.clone(),
        }
    }

    fn conversations(&self) -> Groups {
        self.state().lists += 1;
        let (head, name) = (self.head(), self.state().name.clone());
        let read = self.state().marks.last().copied().unwrap_or(0);
        let seq = head.seq;
        let summary = GroupSummary {
            group: group().to_bytes(),
            name,
            peer: peer().to_bytes(),
            unread: seq.saturating_sub(read),
            head: Some(head),
            last: self.texts().last().map(|text| LastMessage {
                seq,
                text: text.clone(),
                ..LastMessage::default()
            }),
            ..GroupSummary::default()
        };
        let deleted = self.state().deleted.clone();
        Groups {
            groups: vec![summary],
            deleted,
            ..Groups::default()
        }
    }

    fn activate(&self, resume: &Resume, live: &mut Option<u64>) -> Activated {
        let head = self.head();
        if resume.group != group().to_bytes() {
            return Activated {
                group: resume.group.clone(),
                error: Some(Error::from(Fault::from(Code::NotFound))),
                ..Activated::default()
            };
        }
        let resumed =
            resume.seq > 0 && resume.seq <= head.seq && resume.chain == self.chain(resume.seq);
        let live_from = if resumed { resume.seq } else { head.seq };
        *live = Some(live_from);
        let watching = resume.watch && self.state().live.is_outsider;
        Activated {
            group: group().to_bytes(),
            head: Some(head),
            resumed,
            live_from,
            watching,
            ..Activated::default()
        }
    }

    fn history(&self, history: &History) -> Body {
        let head = self.head();
        let mut state = self.state();
        state.fetches.push(history.after);
        if let Some(retry_after) = state.busy.pop_front() {
            let busy = Fault::from(Code::Busy).retry_after(retry_after);
            return Body::Error((&busy).into());
        }
        let (after, last) = match history.backward {
            true if (1..=state.archived + 1).contains(&history.before) => (0, history.before - 1),
            true => (history.after.max(state.archived).min(head.seq), head.seq),
            false => (history.after.min(head.seq), head.seq),
        };
        let limit = u64::from(history.limit).min(state.page as u64);
        let to = last.min(after + limit);
        let entries = state.log[after as usize..to as usize].to_vec();
        drop(state);
        Body::Log(LogSlice {
            group: group().to_bytes(),
            covers: Some(Covers {
                from: after + 1,
                to,
            }),
            chain_before: self.chain(after),
            entries,
            head: Some(head),
            gone: false,
        })
    }

    /// The pushes for the entries after `live`.
    fn pushes(&self, live: &mut Option<u64>) -> Vec<Body> {
        let Some(from) = *live else {
            return Vec::new();
        };
        let head = self.head();
        *live = Some(head.seq);
        let mut state = self.state();
        let mut out = Vec::new();
        for seq in from + 1..=head.seq {
            let deliver = Body::Deliver(Deliver {
                group: group().to_bytes(),
                covers: Some(Covers { from: seq, to: seq }),
                entries: vec![state.log[seq as usize - 1].clone()],
            });
            match state.pushes.pop_front() {
                None => out.push(deliver),
                Some(Push::Twice) => out.extend([deliver.clone(), deliver]),
                Some(Push::Nothing) => {}
                Some(Push::Gap) => out.push(Body::Gap(Gap {
                    group: group().to_bytes(),
                    head: Some(head.clone()),
                })),
            }
        }
        out
    }

    /// The answer to a message, and its delay. `None`: the connection breaks.
    /// `Some(None)`: there is no answer.
    fn message(&self, send: &Send) -> Option<Option<(Duration, Body)>> {
        let id = ClientMsgId::from_slice(&send.client_msg_id).expect("an id");
        let fate = {
            let mut state = self.state();
            state.arrived.push(id);
            state.fates.pop_front()
        };
        match fate {
            Some(Fate::Cut) => return None,
            Some(Fate::Ignore) => return Some(None),
            Some(Fate::Refuse(code)) => {
                let refused = Body::Error(Error::from(Fault::from(code)));
                return Some(Some((Duration::ZERO, refused)));
            }
            Some(Fate::CommitAndCut | Fate::CommitAndStall(_) | Fate::Accept) | None => {}
        }
        let known = self.state().dedup.get(&send.client_msg_id).copied();
        let seq = known.unwrap_or_else(|| self.commit(send));
        self.state().dedup.insert(send.client_msg_id.clone(), seq);
        let answer = Body::Sent(Sent {
            seq,
            hlc: seq << 16,
            id: Bytes::new(),
            duplicate: known.is_some(),
            accepted: matches!(fate, Some(Fate::Accept)),
        });
        match fate {
            Some(Fate::Accept) => {
                self.settle_first(send, seq);
                Some(Some((Duration::ZERO, answer)))
            }
            Some(Fate::CommitAndStall(stall)) => Some(Some((stall, answer))),
            Some(_) => None,
            None => Some(Some((Duration::ZERO, answer))),
        }
    }

    fn settle_first(&self, send: &Send, seq: u64) {
        let mut state = self.state();
        let device = state.hellos.last().expect("a session").device;
        state.first = Some(Body::Tentative(Tentative {
            group: group().to_bytes(),
            settled: vec![Settled {
                sender: user().to_bytes(),
                device,
                client_msg_id: send.client_msg_id.clone(),
                seq,
                ..Settled::default()
            }],
            ..Tentative::default()
        }));
    }

    fn welcome(&self, node: u8, hello: &Hello, live: &mut Option<u64>) -> Body {
        let (refusal, session, edges) = {
            let mut state = self.state();
            state.hellos.push(hello.clone());
            let refusal = state.refusals.pop_front();
            (
                refusal,
                state.hellos.len() as u64,
                state.recommended.clone(),
            )
        };
        if let Some(code) = refusal {
            return Body::Error(Error::from(Fault::from(code)));
        }
        let visitor = self.state().live.visitor;
        Body::Welcome(Welcome {
            version: 1,
            user: visitor.unwrap_or_else(user).to_bytes(),
            visitor: visitor.is_some(),
            node: node.into(),
            region: "here".into(),
            stamp: session << 16,
            heartbeat_ms: 30_000,
            features: hello.features.clone(),
            active: hello
                .active
                .iter()
                .map(|r| self.activate(r, live))
                .collect(),
            cluster: "07".repeat(16),
            edges,
            ..Welcome::default()
        })
    }
}
