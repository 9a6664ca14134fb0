//! The devices of the [histories with calls](crate::sim::calls), and of the owner of the audience.
//! The SDK would hide which edge answers, and which attempt.

use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Context, bail};
use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_transport::sim::{SimHost, SimOptions};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Kind, Send};
use folkmoot_wire::{ClientMsgId, Code, GroupId, UserId};
use prost::Message;
use tokio::time::{sleep, timeout};

use super::{PATIENCE, Raw};
use crate::sim::book::PersonId;
use crate::sim::draw::Draw;
use crate::sim::net::{region_of, watcher_ip};
use crate::sim::oracle::Oracle;
use crate::sim::person::token_of;
use crate::sim::world::World;

/// Attempts of one request, and the pause between them.
const ATTEMPTS: usize = 3;
const AGAIN: Duration = Duration::from_secs(1);
/// Attempts of a request of the setup: a new user or group is not known everywhere at once.
const SETUP_ATTEMPTS: usize = 5;

/// A device that no cut separates from any node, so that it also uses those that are cut off.
pub struct Phone {
    pub user: UserId,
    pub draw: Draw,
    name: String,
    device: u64,
    region: usize,
    token: String,
    host: SimHost,
    edges: Vec<SocketAddr>,
    session: Option<Raw>,
    stamp: Hlc,
    oracle: Oracle,
}

impl Phone {
    /// Signs in at a node of this region. `number` is unique in the history, and below 255.
    ///
    /// # Errors
    /// If that is refused.
    pub async fn new(
        world: &World,
        oracle: &Oracle,
        (person, number): (PersonId, usize),
        region: usize,
    ) -> anyhow::Result<Self> {
        let name = format!("phone {number} of person {person}");
        let mut draw = Draw::of(world.plan.seed, &name);
        let (token, device) = (token_of(person)?, number as u64 + 1);
        let host = (world.net).host(watcher_ip(region, number), None, SimOptions::default());
        let edges = Vec::from_iter(world.nodes().map(|(machine, _)| machine.addr()));
        let edge = *draw.pick(&in_region(&edges, region)).context("a node")?;
        let session = Raw::connect_as(device, &host, edge, token.clone(), &[]).await;
        let session = session.with_context(|| format!("{name} gets no session"))?;
        let user = UserId::from_slice(&session.user)?;
        oracle.diary.note(format!("{name} is {user}, at {edge}"));
        Ok(Self {
            user,
            draw,
            name,
            device,
            region,
            token,
            host,
            edges,
            stamp: Hlc::from_u64(session.stamp),
            session: Some(session),
            oracle: oracle.clone(),
        })
    }

    /// Asks until the answer is final, or the attempts are used up.
    ///
    /// # Errors
    /// The refusal. After a temporary code, the request may have had its effect.
    pub async fn ask(&mut self, request: Request) -> Result<Body, Code> {
        self.oracle.other_acts.lock().0 += 1;
        for attempt in 0..ATTEMPTS {
            let answer = timeout(PATIENCE, self.attempt(request.clone(), attempt)).await;
            let answer = answer.ok().flatten();
            self.note(&format!("{request:?}: {answer:?}"));
            match answer {
                Some(Body::Error(error)) => match Code::from_u32(error.code) {
                    Some(code) if !code.temporary() => return Err(code),
                    _ => {}
                },
                Some(answer) => {
                    self.oracle.other_acts.lock().1 += 1;
                    return Ok(answer);
                }
                None => {}
            }
            sleep(AGAIN).await;
        }
        Err(Code::Unavailable)
    }

    /// The last attempt that needs a new session may go to any region.
    async fn attempt(&mut self, request: Request, attempt: usize) -> Option<Body> {
        let mut session = match self.session.take() {
            Some(session) => session,
            None => {
                let edges = match attempt + 1 == ATTEMPTS {
                    true => self.edges.clone(),
                    false => in_region(&self.edges, self.region),
                };
                let edge = *self.draw.pick(&edges)?;
                self.note(&format!("connects to {edge}"));
                Raw::connect_as(self.device, &self.host, edge, self.token.clone(), &[]).await?
            }
        };
        let answer = session.ask(request).await?;
        session.pushes.clear();
        self.session = Some(session);
        Some(answer)
    }

    /// Asks before the faults, and again after a refusal.
    ///
    /// # Errors
    /// If the last attempt is refused too.
    pub async fn insist(&mut self, request: Request) -> anyhow::Result<Body> {
        let mut answer = self.ask(request.clone()).await;
        for _ in 1..SETUP_ATTEMPTS {
            if answer.is_err() {
                sleep(AGAIN).await;
                answer = self.ask(request.clone()).await;
            }
        }
        answer.or_else(|code| bail!("{request:?} is refused: {code:?}"))
    }

    /// Sends a request that creates a group, retries after a refusal, and returns the group's id.
    ///
    /// # Errors
    /// As [`Phone::insist`].
    pub async fn create(&mut self, request: Request) -> anyhow::Result<GroupId> {
        match self.insist(request).await? {
            Body::GroupCreated(created) => Ok(GroupId::from_slice(&created.group)?),
            other => bail!("no group is created: {other:?}"),
        }
    }

    /// A command with a new id.
    pub fn entry(&mut self, group: GroupId, kind: Kind, body: &impl Message) -> Send {
        Send {
            group: group.to_bytes(),
            client_msg_id: self.new_id(),
            kind: kind as i32,
            body: body.encode_to_vec().into(),
            ..Send::default()
        }
    }

    /// A new `client_msg_id`.
    pub fn new_id(&mut self) -> Bytes {
        ClientMsgId::new(self.stamp, self.draw.number()).to_bytes()
    }

    /// Adds a line to the diary.
    pub fn note(&self, what: &str) {
        self.oracle.diary.note(format!("{}: {what}", self.name));
    }
}

fn in_region(edges: &[SocketAddr], region: usize) -> Vec<SocketAddr> {
    let near = edges.iter().filter(|edge| region_of(edge.ip()) == region);
    near.copied().collect()
}
