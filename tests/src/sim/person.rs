//! A person with a device that runs the real SDK.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_client::{Client, ClientError, Group, GroupId, NewGroup, Packet, SendOptions};
use folkmoot_edge::{Grant, SigningKey, issue};
use folkmoot_transport::sim::{SimHost, SimNet, SimOptions, StreamWindow};
use folkmoot_wire::UserId;
use folkmoot_wire::proto::{Content, JoinBody, Kind, Poll, RenameBody};
use prost::Message;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep};

use super::book::{Act, Book, MessageNo, Outcome, PersonId, has_packet, has_poll, message_text};
use super::clock::{EPOCH_MS, SimClock};
use super::draw::{self, Draw};
use super::findings::Findings;
use super::friends;
use super::links;
use super::local::Local;
use super::machine::{AUDIENCE, ISSUER, KEY_ID, SECRET};
use super::net::{client_ip, raw_ip};
use super::own;
use super::reader;
use super::sometimes::{Sometimes, State};
use super::threads;

/// Pause between two attempts.
const AGAIN: Duration = Duration::from_secs(1);
/// The time that a slow reader needs for an entry.
const SLOW: Duration = Duration::from_millis(120);
/// Entries that may wait for a reader.
const ROOM: usize = 256;
const SLOW_ROOM: usize = 4;
/// How long members can take shares of a red packet.
const PACKET_LIFE: Duration = Duration::from_secs(5);

/// A person.
pub struct Person {
    pub id: PersonId,
    pub draw: Draw,
    /// The groups of this person, according to the answers.
    pub groups: BTreeSet<GroupId>,
    pub book: Arc<Book>,
    pub findings: Findings,
    /// The device's clock.
    pub clock: SimClock,
    pub sometimes: Sometimes,
    seed: u64,
    ip: IpAddr,
    raw_ip: IpAddr,
    net: SimNet,
    /// Addresses of nodes, with those of the person's region first.
    edges: Vec<String>,
    local: Local,
    client: Option<Client>,
    readers: BTreeMap<GroupId, JoinHandle<()>>,
    lives: u64,
    renames: u64,
}

/// The parts of a person.
pub struct PersonParts {
    pub seed: u64,
    pub region: usize,
    pub number: usize,
    pub id: PersonId,
    pub net: SimNet,
    pub edges: Vec<String>,
    pub book: Arc<Book>,
    pub findings: Findings,
    pub sometimes: Sometimes,
    /// The start of the history.
    pub start: Instant,
}

impl Person {
    /// A person without a connection.
    #[must_use]
    pub fn new(parts: PersonParts) -> Self {
        Self {
            id: parts.id,
            draw: Draw::of(parts.seed, &format!("person {}", parts.id)),
            groups: BTreeSet::new(),
            book: parts.book,
            findings: parts.findings,
            seed: parts.seed,
            ip: client_ip(parts.region, parts.number),
            raw_ip: raw_ip(parts.region, parts.number),
            clock: SimClock::new(parts.start, 0),
            sometimes: parts.sometimes,
            net: parts.net,
            edges: parts.edges,
            local: Local::default(),
            client: None,
            readers: BTreeMap::new(),
            lives: 0,
            renames: 0,
        }
    }

    /// A token for this person.
    ///
    /// # Errors
    /// When it cannot be signed.
    pub fn token(&self) -> Result<String, folkmoot_wire::Fault> {
        token_of(self.id)
    }

    /// Starts the client, and repeats that until it succeeds.
    pub async fn connect(&mut self) {
        loop {
            self.lives += 1;
            let purpose = format!("client {} {}", self.id, self.lives);
            let host = self.net.host(self.ip, None, SimOptions::default());
            let connected = Client::builder()
                .edges(self.edges.clone())
                .token(self.token().unwrap_or_default())
                .dialer(Arc::new(host))
                .rng(Box::new(draw::rng(self.seed, &purpose)))
                .store(self.local.clone())
                // Every second person keeps several messages under way.
                .pipeline(if self.id.is_multiple_of(2) { 1 } else { 4 })
                .room(if self.is_slow() { SLOW_ROOM } else { ROOM })
                .connect()
                .await;
            match connected {
                Ok(client) => {
                    let user = client.user();
                    self.book.is_user(self.id, user);
                    self.book.pages().present.forget(self.id);
                    let (book, findings) = (Arc::clone(&self.book), self.findings.clone());
                    tokio::spawn(reader::listen(self.id, client.events(), book, findings));
                    self.client = Some(client);
                    for group in self.groups.clone() {
                        self.follow(group);
                    }
                    return;
                }
                Err(_) => sleep(AGAIN).await,
            }
        }
    }

    /// The group, through the current client.
    #[must_use]
    pub fn group(&self, group: GroupId) -> Option<Group> {
        self.client.as_ref().map(|client| client.group(group))
    }

    /// The current client.
    #[must_use]
    pub fn client(&self) -> Option<&Client> {
        self.client.as_ref()
    }

    /// Creates a group.
    ///
    /// # Errors
    /// If it is refused.
    pub async fn create(&mut self, group: NewGroup) -> Result<GroupId, ClientError> {
        let client = self.client.as_ref().ok_or(ClientError::Closed)?;
        let id = client.create_group(group).await?.id();
        self.entered(id);
        Ok(id)
    }

    /// Records that the person is in the group, and starts to read it.
    pub fn entered(&mut self, group: GroupId) {
        self.groups.insert(group);
        self.follow(group);
    }

    /// Every fourth person reads slowly, and so must fetch missing entries.
    fn is_slow(&self) -> bool {
        self.id.is_multiple_of(4)
    }

    fn follow(&mut self, group: GroupId) {
        if let Some(handle) = self.group(group) {
            let pause = self.is_slow().then_some(SLOW);
            let reader = tokio::spawn(reader::read(self.id, handle, Arc::clone(&self.book), pause));
            if let Some(old) = self.readers.insert(group, reader) {
                old.abort();
            }
        }
    }

    /// Sends a new message; a task records the outcome.
    pub async fn say(&mut self, group: GroupId) {
        let message = self.book.message();
        let words = "word ".repeat(1 + self.draw.below(20));
        let text = message_text(message, &words);
        let options = SendOptions {
            mentions: self.whom(message),
            // Every fourth message is a reply in a thread.
            thread: match message % 4 {
                0 => u64::from(message % 30),
                _ => 0,
            },
            body: poll_body(message, &text),
            ..SendOptions::text(text)
        };
        self.submit(group, options, Some(message)).await;
        self.react(group, message);
        if let Some(client) = &self.client {
            friends::decide(client, &self.book, message);
            links::visit(client, &self.book, message);
        }
        if let Some(handle) = self.group(group) {
            threads::take_part(handle.clone(), message);
            own::keep(self.id, handle, &self.book, message);
        }
        self.share(group, message);
    }

    /// Sends a red packet after some messages, and takes a share of the latest one, twice: the
    /// second attempt must change nothing. This draws no random number, so plans do not change.
    fn share(&self, group: GroupId, message: MessageNo) {
        let (Some(handle), book) = (self.group(group), Arc::clone(&self.book)) else {
            return;
        };
        tokio::spawn(async move {
            if has_packet(message) {
                let cents = 3 + u64::from(message % 50);
                let packet = Packet::random(cents, 3).ends_after(PACKET_LIFE);
                if let Ok(seq) = handle.send_packet(packet).await {
                    book.pages().packets.insert(group, seq);
                }
            }
            let latest = book.pages().packets.get(&group).copied();
            for seq in latest.into_iter().flat_map(|seq| [seq, seq]) {
                let _ = handle.take(seq).await;
            }
        });
    }

    /// Reacts to an earlier entry with every third message, twice: the second attempt must
    /// change nothing. Also votes, in case the message has a poll. The entry may be no message;
    /// then the home refuses both. This draws no random number, so plans do not change.
    fn react(&self, group: GroupId, message: MessageNo) {
        let Some(handle) = self.group(group).filter(|_| message.is_multiple_of(3)) else {
            return;
        };
        let (seq, on) = (u64::from(message % 40) + 1, !message.is_multiple_of(4));
        tokio::spawn(async move {
            for _ in 0..2 {
                let _ = handle.react(seq, "👍", on).await;
            }
            let _ = handle.vote(seq, &[message % 2]).await;
        });
    }

    /// The mentions of a message: every third message mentions two people, sometimes
    /// the sender. This draws no random number, so plans do not change; 64 limits how
    /// far it walks through the list.
    fn whom(&self, message: MessageNo) -> Vec<UserId> {
        if !message.is_multiple_of(3) {
            return Vec::new();
        }
        let pages = self.book.pages();
        let users = pages.users.values().copied().cycle();
        let named = users.skip(message as usize / 3 % 64).step_by(3);
        named.take(2).collect()
    }

    /// Queues a command; a task records the outcome.
    pub async fn submit(&self, group: GroupId, options: SendOptions, message: Option<u32>) {
        let Some(handle) = self.group(group) else {
            return;
        };
        let act = self.begin(group, options.kind, message);
        if let Ok(receipt) = handle.submit(options).await {
            let book = Arc::clone(&self.book);
            tokio::spawn(async move {
                let sent = receipt.await;
                if let Some(outcome) = outcome(&sent) {
                    book.settle(act, outcome);
                }
                if let Ok(sent) = sent
                    && message.is_some_and(has_poll)
                {
                    for choice in 0..2 {
                        let _ = handle.vote(sent.seq, &[choice]).await;
                    }
                }
            });
        }
    }

    /// A command that this person sends.
    #[must_use]
    pub fn wish(&self, group: GroupId, kind: Kind, message: Option<u32>) -> Act {
        Act {
            who: self.id,
            group,
            kind,
            about: None,
            message,
            member: self.groups.contains(&group),
            raw: false,
            invoked: Instant::now(),
            settled: None,
            outcome: Outcome::Unknown,
        }
    }

    fn begin(&self, group: GroupId, kind: Kind, message: Option<u32>) -> usize {
        self.book.begin(self.wish(group, kind, message))
    }

    /// Addresses of nodes, in the order of the attempts.
    #[must_use]
    pub fn edges(&self) -> &[String] {
        &self.edges
    }

    /// The host of the person's second device.
    #[must_use]
    pub fn raw_host(&self, window: StreamWindow) -> SimHost {
        let options = SimOptions {
            window,
            ..SimOptions::default()
        };
        self.net.host(self.raw_ip, None, options)
    }

    /// Sends a command and waits for its outcome.
    pub async fn act(&self, group: GroupId, options: SendOptions) -> Outcome {
        let Some(handle) = self.group(group) else {
            return Outcome::Unknown;
        };
        let act = self.book.begin(Act {
            about: options.subject,
            ..self.wish(group, options.kind, None)
        });
        let outcome = outcome(&handle.send_with(options).await).unwrap_or(Outcome::Unknown);
        self.book.settle(act, outcome);
        outcome
    }

    /// Joins a group.
    pub async fn join(&mut self, group: GroupId) -> Outcome {
        let nick = format!("nick{}", self.id);
        let body = JoinBody { nick, role: 0 };
        let outcome = self
            .act(group, SendOptions::of(Kind::Join, body.encode_to_vec()))
            .await;
        if matches!(outcome, Outcome::Acked(_)) {
            self.entered(group);
        }
        outcome
    }

    /// Adds another user.
    pub async fn add(
        &self,
        group: GroupId,
        user: folkmoot_client::UserId,
        nick: String,
    ) -> Outcome {
        let body = JoinBody { nick, role: 0 };
        let options = SendOptions {
            subject: Some(user),
            ..SendOptions::of(Kind::Join, body.encode_to_vec())
        };
        self.act(group, options).await
    }

    /// Leaves a group. Without an answer, the person counts as gone, because the
    /// command may have succeeded.
    pub async fn leave(&mut self, group: GroupId) {
        self.groups.remove(&group);
        self.act(group, SendOptions::of(Kind::Leave, Vec::new()))
            .await;
        // The person may keep the group open meanwhile: the edge must stop the
        // delivery.
        if self.draw.one_in(2) {
            let on = self.draw.between(0, 3_000);
            sleep(on).await;
        }
        if let Some(reader) = self.readers.remove(&group) {
            reader.abort();
        }
    }

    /// Takes another nick.
    pub async fn rename(&mut self, group: GroupId) {
        self.renames += 1;
        let body = RenameBody {
            from: String::new(),
            to: format!("nick{}-{}", self.id, self.renames),
        };
        self.act(group, SendOptions::of(Kind::Rename, body.encode_to_vec()))
            .await;
    }

    /// Closes the client and starts it again, at another edge.
    pub async fn reconnect(&mut self) {
        if let Some(client) = self.client.take() {
            client.close().await;
        }
        self.stop_reading();
        self.edges.rotate_left(1);
        self.connect().await;
    }

    /// The device crashes and starts again.
    pub async fn die(&mut self) {
        self.net.kill(self.ip);
        let loose = self.local.loose();
        let keep = self.draw.below(loose + 1);
        if keep < loose {
            self.sometimes.saw(State::DeviceForgot);
        }
        self.local = self.local.crash(keep);
        self.stop_reading();
        drop(self.client.take());
        let away = self.draw.between(100, 3_000);
        sleep(away).await;
        // The person may start again at another edge.
        if self.draw.one_in(2) {
            self.edges.rotate_left(1);
        }
        self.connect().await;
    }

    /// Stops reading one group.
    pub fn stop_reading_group(&self, group: &GroupId) {
        if let Some(reader) = self.readers.get(group) {
            reader.abort();
        }
    }

    fn stop_reading(&mut self) {
        for (_, reader) in std::mem::take(&mut self.readers) {
            reader.abort();
        }
    }

    /// Whether no message waits to be sent.
    #[must_use]
    pub fn is_settled(&self) -> bool {
        self.client.is_some() && self.local.unsettled() == 0
    }
}

pub(super) fn token_of(person: PersonId) -> Result<String, folkmoot_wire::Fault> {
    let nick = format!("nick{person}");
    let grant = Grant {
        subject: &format!("person{person}"),
        issuer: ISSUER,
        audience: AUDIENCE,
        expires_ms: EPOCH_MS + 24 * 3_600_000,
        issued_ms: None,
        not_before_ms: None,
        nick: Some(&nick),
    };
    issue(&SigningKey::Hs256(SECRET.to_vec()), KEY_ID, &grant)
}

/// The content of a message with a poll.
fn poll_body(message: MessageNo, text: &str) -> Option<Bytes> {
    let content = Content {
        text: text.to_owned(),
        poll: Some(Poll {
            question: "tea?".into(),
            options: vec!["yes".into(), "no".into()],
            ..Poll::default()
        }),
        ..Content::default()
    };
    has_poll(message).then(|| content.encode_to_vec().into())
}

fn outcome(result: &folkmoot_client::Result<folkmoot_client::Sent>) -> Option<Outcome> {
    match result {
        Ok(sent) => Some(Outcome::Acked(*sent)),
        // An earlier attempt may still succeed after the mute.
        Err(ClientError::Fault(fault)) if fault.code.temporary() => None,
        Err(ClientError::Fault(fault)) => Some(Outcome::Refused(fault.code)),
        Err(_) => None,
    }
}
