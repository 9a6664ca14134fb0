//! The people whom the [operator moderates](crate::sim::moderated). They write, edit and recall at
//! changing edges, and send old messages again.

use std::net::SocketAddr;
use std::sync::Arc;

use anyhow::{Context, bail, ensure};
use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_edge::{Grant, SigningKey, issue};
use folkmoot_transport::sim::{SimHost, SimOptions};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Content, CreateGroup, JoinBody, Kind, Send};
use folkmoot_wire::{ClientMsgId, GroupId, UserId};
use prost::Message;
use tokio::time::{Instant, sleep, timeout};

use super::{PATIENCE, Raw};
use crate::sim::clock::EPOCH_MS;
use crate::sim::draw::Draw;
use crate::sim::invariants::answers::{Answers, WORD};
use crate::sim::invariants::erased::trace_of;
use crate::sim::machine::{AUDIENCE, ISSUER, KEY_ID, SECRET};
use crate::sim::net::{PORT, REGIONS, author_ip};
use crate::sim::world::World;

/// How often a request of the setup is repeated in a new session.
const RECONNECTS: usize = 2;

/// A person whose name, `sub` and texts all have the same [trace](trace_of).
pub struct Author {
    pub user: UserId,
    trace: String,
    token: String,
    host: SimHost,
    edges: Vec<SocketAddr>,
    session: Option<Raw>,
    stamp: Hlc,
    draw: Draw,
    groups: Vec<GroupId>,
    /// All messages so far.
    sent: Vec<Send>,
    /// The places of those that were committed.
    committed: Vec<(GroupId, u64)>,
    answers: Arc<Answers>,
}

impl Author {
    /// Signs in at one of the nodes.
    ///
    /// # Errors
    /// If that is refused.
    pub async fn new(
        seed: u64,
        number: usize,
        world: &World,
        answers: &Arc<Answers>,
    ) -> anyhow::Result<Self> {
        let trace = trace_of(number);
        let mut draw = Draw::of(seed, &trace);
        let grant = Grant {
            subject: &trace,
            issuer: ISSUER,
            audience: AUDIENCE,
            expires_ms: EPOCH_MS + 24 * 3_600_000,
            issued_ms: None,
            not_before_ms: None,
            nick: Some(&trace),
        };
        let token = issue(&SigningKey::Hs256(SECRET.to_vec()), KEY_ID, &grant)?;
        let host = world
            .net
            .host(author_ip(number), None, SimOptions::default());
        let edges: Vec<_> = world
            .nodes()
            .map(|(machine, _)| SocketAddr::new(machine.ip, PORT))
            .collect();
        let edge = *draw.pick(&edges).context("a node")?;
        let session = Raw::connect(&host, edge, token.clone(), &[])
            .await
            .context("a session")?;
        Ok(Self {
            user: UserId::from_slice(&session.user)?,
            stamp: Hlc::from_u64(session.stamp),
            session: Some(session),
            trace,
            token,
            host,
            edges,
            draw,
            groups: Vec::new(),
            sent: Vec::new(),
            committed: Vec::new(),
            answers: Arc::clone(answers),
        })
    }

    /// Creates an open group in any region, and writes into it.
    ///
    /// # Errors
    /// If that is refused.
    pub async fn create(&mut self) -> anyhow::Result<GroupId> {
        let create = CreateGroup {
            client_msg_id: self.new_id(),
            name: "moderated".into(),
            region: REGIONS[self.draw.below(REGIONS.len())].into(),
            open: true,
            nick: self.trace.clone(),
            ..CreateGroup::default()
        };
        let group = match self.ask_until_answered(Request::CreateGroup(create)).await {
            Some(Body::GroupCreated(created)) => GroupId::from_slice(&created.group)?,
            other => bail!("cannot create a group: {other:?}"),
        };
        self.groups.push(group);
        self.say(group, WORD).await;
        Ok(group)
    }

    /// Joins a group, and writes into it.
    ///
    /// # Errors
    /// If that is refused.
    pub async fn join(&mut self, group: GroupId) -> anyhow::Result<()> {
        let body = JoinBody {
            nick: self.trace.clone(),
            ..JoinBody::default()
        };
        let join = self.entry(group, Kind::Join, 0, &body);
        let answer = self.ask_until_answered(Request::Send(join)).await;
        ensure!(
            matches!(answer, Some(Body::Sent(_))),
            "cannot join: {answer:?}"
        );
        self.groups.push(group);
        self.say(group, WORD).await;
        Ok(())
    }

    /// Acts until this time. At some point it tries to leave the group that it has entered last.
    pub async fn live(mut self, end: Instant, may_connect: impl Fn() -> bool) {
        let mut steps_until_leave = Some(self.draw.below(8));
        while Instant::now() < end {
            sleep(self.draw.between(100, 900)).await;
            if may_connect() && (self.session.is_none() || self.draw.one_in(5)) {
                self.connect().await;
            }
            if steps_until_leave == Some(0)
                && let Some(group) = self.groups.pop()
            {
                let leave = self.entry(group, Kind::Leave, 0, &());
                self.ask(Request::Send(leave)).await;
            }
            steps_until_leave = steps_until_leave.and_then(|steps| steps.checked_sub(1));
            self.step().await;
        }
    }

    async fn step(&mut self) -> Option<()> {
        let group = *self.draw.pick(&self.groups)?;
        match self.draw.below(10) {
            0 | 1 => self.say(group, "hello").await,
            2 | 3 => self.say(group, WORD).await,
            4..=6 => {
                let again = self.draw.pick(&self.sent)?.clone();
                self.send(again).await
            }
            what => {
                let (group, seq) = *self.draw.pick(&self.committed)?;
                let change = match what {
                    7 => self.entry(group, Kind::Edit, seq, &self.content("edited")),
                    _ => self.entry(group, Kind::Recall, seq, &()),
                };
                self.ask(Request::Send(change)).await.map(drop)
            }
        }
    }

    /// Opens the groups at another edge, so that old copies of them stay behind.
    async fn connect(&mut self) {
        let edge = self.edges[self.draw.below(self.edges.len())];
        let session = async {
            let mut raw =
                Raw::connect(&self.host, edge, self.token.clone(), &["tentative"]).await?;
            raw.open(&self.groups).await?;
            Some(raw)
        };
        self.session = timeout(PATIENCE / 4, session).await.ok().flatten();
    }

    async fn say(&mut self, group: GroupId, word: &str) -> Option<()> {
        let message = self.entry(group, Kind::Message, 0, &self.content(word));
        self.sent.push(message.clone());
        self.send(message).await
    }

    async fn send(&mut self, message: Send) -> Option<()> {
        let (group, id) = (
            GroupId::from_slice(&message.group).ok()?,
            message.client_msg_id.clone(),
        );
        let answer = self.ask(Request::Send(message)).await?;
        self.answers.note(group, id, &answer);
        if let Body::Sent(sent) = answer
            && sent.seq > 0
        {
            self.committed.push((group, sent.seq));
        }
        Some(())
    }

    /// A healthy edge also closes sessions, for example when it stops voting on a shard.
    async fn ask_until_answered(&mut self, request: Request) -> Option<Body> {
        for _ in 0..RECONNECTS {
            if let Some(answer) = self.ask(request.clone()).await {
                return Some(answer);
            }
            self.connect().await;
        }
        self.ask(request).await
    }

    async fn ask(&mut self, request: Request) -> Option<Body> {
        let mut session = self.session.take()?;
        let answer = timeout(PATIENCE / 2, session.ask(request)).await.ok()??;
        self.session = Some(session);
        Some(answer)
    }

    fn content(&self, word: &str) -> Content {
        Content {
            text: format!("{} {word} {}", self.trace, self.sent.len()),
            ..Content::default()
        }
    }

    fn entry(&mut self, group: GroupId, kind: Kind, target: u64, body: &impl Message) -> Send {
        Send {
            group: group.to_bytes(),
            client_msg_id: self.new_id(),
            kind: kind as i32,
            target,
            body: body.encode_to_vec().into(),
            ..Send::default()
        }
    }

    fn new_id(&mut self) -> Bytes {
        ClientMsgId::new(self.stamp, self.draw.number()).to_bytes()
    }
}
