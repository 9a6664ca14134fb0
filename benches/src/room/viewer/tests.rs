use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Activated, ClientFrame, Deliver, EntryHeader, Inbox, LogSlice, Marked, Ok as Done, Opening,
    People, Person, Resume, SealedEntry, ServerFrame, Welcome,
};
use folkmoot_wire::{RegionId, Slot, UserId, limits};
use prost::Message;
use tokio::time::Instant;

use super::{BACKOFF, Stance, Viewer};
use crate::room::mix::{Ask, Counts, Script, allowed};
use crate::room::timeline::Frame;

const STEP: Duration = Duration::from_millis(50);

/// A viewer, and a node that answers at once. Each entry has another sender.
struct Pair {
    viewer: Viewer,
    now: Instant,
    head: u64,
    members: u32,
    /// Whether the node has openings, faces and pauses.
    is_new: bool,
}

fn user(number: u64) -> Bytes {
    UserId::new(RegionId(1), Slot(1), [number as u8; 11]).to_bytes()
}

fn entry(seq: u64) -> SealedEntry {
    let header = EntryHeader {
        seq,
        sender: user(seq),
        ..EntryHeader::default()
    };
    SealedEntry {
        header: header.encode_to_vec().into(),
        ..SealedEntry::default()
    }
}

fn people(users: impl Iterator<Item = Bytes>) -> People {
    let person = |user| Person {
        user,
        ..Person::default()
    };
    People {
        people: users.map(person).collect(),
    }
}

impl Pair {
    fn new(members: u32, is_new: bool) -> Self {
        let script = Arc::new(Script::of(members).unwrap());
        Self {
            viewer: Viewer::new(script, Bytes::from_static(b"group"), String::new()),
            now: Instant::now(),
            head: 50,
            members,
            is_new,
        }
    }

    fn send(&mut self, id: u64, body: Body) -> anyhow::Result<()> {
        let body = Some(body);
        let frame = Frame::decode(ServerFrame { id, body }.encode_to_vec().into())?;
        self.viewer.take(&frame, self.now)
    }

    /// The entries after `after`. A new node sends their faces first.
    fn entries(&mut self, after: u64) -> Vec<SealedEntry> {
        let seqs = after + 1..=self.head;
        if self.is_new {
            let faces = people(seqs.clone().map(user));
            self.send(0, Body::Faces(faces)).unwrap();
        }
        seqs.map(entry).collect()
    }

    fn activated(&self, resume: &Resume) -> Activated {
        let opening = Opening {
            responses_from: 1,
            inbox: Some(Inbox::default()),
            ..Opening::default()
        };
        Activated {
            resumed: true,
            live_from: self.head,
            opening: (self.is_new && resume.opening.is_some()).then(|| Box::new(opening)),
            ..Activated::default()
        }
    }

    fn answer(&mut self, request: Request) -> Body {
        match request {
            Request::Hello(hello) => Body::Welcome(Welcome {
                user: user(0),
                active: hello.active.iter().map(|it| self.activated(it)).collect(),
                own: (self.is_new && hello.own.is_some()).then(Box::default),
                contacts: (self.is_new && hello.contacts.is_some()).then(Box::default),
                me: (self.is_new && hello.me).then(Box::default),
                keys: (self.is_new && hello.keys).then(Default::default),
                ..Welcome::default()
            }),
            Request::Activate(activate) => Body::Activated(self.activated(&activate.groups[0])),
            Request::History(history) => Body::Log(LogSlice {
                entries: self.entries(history.after),
                ..LogSlice::default()
            }),
            Request::GetDetails(asked) => Body::People(people(asked.users.into_iter())),
            Request::MarkRead(_) if self.is_new => match limits::read_mark_pause(self.members) {
                Some(pause) => Body::Marked(Marked {
                    pause_ms: pause.as_millis() as u32,
                }),
                None => Body::Ok(Done {}),
            },
            _ => Body::Ok(Done {}),
        }
    }

    fn pass(&mut self, seconds: u64) {
        let end = self.now + Duration::from_secs(seconds);
        while self.now < end {
            for frame in self.viewer.requests(self.now) {
                let frame = ClientFrame::decode(frame).unwrap();
                let answer = self.answer(frame.request.unwrap());
                self.send(frame.id, answer).unwrap();
            }
            self.now += STEP;
        }
    }

    fn push_last_entry(&mut self) -> anyhow::Result<()> {
        let push = Deliver {
            entries: self.entries(self.head - 1),
            ..Deliver::default()
        };
        self.send(0, Body::Deliver(push))
    }

    fn connect(&mut self) -> Counts {
        self.viewer.connected(self.now);
        self.pass(10);
        assert!(self.viewer.is_rested(self.now));
        std::mem::take(&mut self.viewer.tally.requests)
    }

    /// Returns after one missed message.
    fn reconnect(&mut self) -> Counts {
        self.viewer.disconnected("lost", self.now);
        self.head += 1;
        self.connect()
    }

    fn twenty_messages(&mut self) -> Counts {
        for _ in 0..20 {
            self.head += 1;
            self.push_last_entry().unwrap();
            self.pass(1);
        }
        std::mem::take(&mut self.viewer.tally.requests)
    }
}

#[test]
fn the_mix_of_the_app_is_what_its_tests_allow() {
    let mut pair = Pair::new(2_500, true);
    let allowed = |step| allowed(2_500, step).unwrap();
    assert_eq!(pair.connect(), allowed("arrival"));
    assert_eq!(pair.twenty_messages(), allowed("messages"));
    assert_eq!(pair.reconnect(), allowed("return"));
}

/// These numbers have room for the timing of a browser.
#[test]
fn in_a_small_group_a_viewer_sends_each_kind_that_the_app_may_send() {
    let mut pair = Pair::new(10, true);
    for (step, sent) in [
        ("arrival", pair.connect()),
        ("messages", pair.twenty_messages()),
        ("return", pair.reconnect()),
    ] {
        let allowed = allowed(10, step).unwrap();
        assert!(sent.keys().eq(allowed.keys()), "{step}: {sent:?}");
        let is_within = sent.iter().all(|(ask, count)| *count <= allowed[ask]);
        assert!(is_within, "{step}: {sent:?}");
    }
}

#[test]
fn only_a_settled_session_shortens_the_pauses_between_connections() {
    let mut pair = Pair::new(2_500, true);
    pair.viewer.stance = Stance::Reads;
    for _ in 0..3 {
        pair.viewer.connected(pair.now);
        pair.pass(1);
        pair.viewer.disconnected("lost", pair.now);
    }
    assert_eq!(pair.viewer.attempts, 3);
    pair.connect();
    assert!(pair.viewer.disconnected("lost", pair.now) <= BACKOFF);
}

#[test]
fn a_viewer_sends_one_read_mark_for_each_pause() {
    let mut pair = Pair::new(10_000, true);
    pair.connect();
    assert_eq!(pair.twenty_messages(), Counts::from([(Ask::MarkRead, 4)]));
}

#[test]
fn a_viewer_asks_for_what_the_node_leaves_out() {
    let mut pair = Pair::new(2_500, false);
    let arrival = pair.connect();
    for ask in [Ask::GetOwn, Ask::GetSettings, Ask::GetDetails] {
        assert!(arrival.contains_key(&ask), "{arrival:?}");
    }
    assert!(pair.twenty_messages().contains_key(&Ask::GetDetails));
    assert!(pair.reconnect().contains_key(&Ask::GetOwnKeys));
}

#[test]
fn a_repeated_push_is_a_failure() {
    let mut pair = Pair::new(2_500, true);
    pair.connect();
    pair.head += 1;
    pair.push_last_entry().unwrap();
    assert!(pair.push_last_entry().is_err());
}
