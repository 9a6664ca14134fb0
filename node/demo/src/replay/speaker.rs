//! A speaker: one user, its client, and the steps that it performs.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use anyhow::Context;
use folkmoot_client::{
    Backoff, Carrier, Client, ClientError, SendOptions, Sent, UserId, proto::Content, proto::Kind,
};
use prost::Message;
use tokio::sync::Mutex;
use tokio::time::{Instant, sleep};

use super::stage::Stage;
use super::{Performance, Replay};
use crate::script::{Act, User};

/// Time after which a speaker stops trying to connect. The node may be down and start again.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(120);
/// Time between two attempts to connect.
const PAUSE: Duration = Duration::from_millis(500);
/// Short pauses, because the demo starts a killed node again within seconds.
const BACKOFF: Backoff = Backoff {
    base: Duration::from_millis(50),
    cap: Duration::from_secs(2),
};
/// Largest number of refused messages in the report.
const REFUSED_MAX: usize = 1_000;

/// A user of one group.
pub(super) struct Speaker {
    replay: Arc<Replay>,
    group: Arc<Performance>,
    user: User,
    subject: String,
    region: usize,
    /// Index of its node in the members of the cluster.
    member: usize,
    carrier: Carrier,
    client: Mutex<Option<Client>>,
}

impl Speaker {
    pub(super) fn new(
        replay: &Arc<Replay>,
        group: &Arc<Performance>,
        user: User,
        number: usize,
    ) -> Self {
        Self {
            replay: Arc::clone(replay),
            group: Arc::clone(group),
            user,
            subject: replay.subject(group, user),
            region: replay.region_of(group, user),
            member: replay.member_of(group, user),
            carrier: match number % 2 {
                0 => Carrier::Quic,
                _ => Carrier::WebSocket,
            },
            client: Mutex::default(),
        }
    }

    /// Returns its client. Connects it first if necessary.
    pub(super) async fn client(&self) -> anyhow::Result<Client> {
        let mut held = self.client.lock().await;
        if let Some(client) = &*held {
            return Ok(client.clone());
        }
        let client = self.connect().await?;
        *held = Some(client.clone());
        Ok(client)
    }

    async fn connect(&self) -> anyhow::Result<Client> {
        let end = Instant::now() + CONNECT_TIMEOUT;
        loop {
            // Released during the pause, so that speakers at other nodes can connect.
            let permit = self.replay.connecting.acquire().await?;
            let error = match self.attempt().await {
                Ok(client) => {
                    self.connected(client.user());
                    return Ok(client);
                }
                Err(error) => error,
            };
            drop(permit);
            if Instant::now() > end {
                let edge = &self.replay.cluster.members[self.member].place.name;
                return Err(error.context(format!("{} cannot connect to {edge}", self.subject)));
            }
            sleep(PAUSE).await;
        }
    }

    async fn attempt(&self) -> anyhow::Result<Client> {
        let cluster = &self.replay.cluster;
        let member = &cluster.members[self.member];
        let token = cluster.token(member, &self.subject).await?;
        // The client tries its own node first, then the others in the region.
        let others = cluster.of_region(self.region).iter();
        let others = others.filter(|other| other.id != member.id);
        let builder = self
            .replay
            .dialers
            .builder(self.carrier)
            .edge(member.place.listen.to_string())
            .edges(others.map(|other| other.place.listen.to_string()))
            .backoff(BACKOFF)
            .token(token);
        Ok(builder.connect().await?)
    }

    /// Stores the user's id and counts the client.
    fn connected(&self, id: UserId) {
        let known = self.group.users.lock()[self.user].replace(id);
        if known.is_none() {
            let place = usize::from(self.carrier == Carrier::WebSocket);
            self.replay.clients[place].fetch_add(1, Ordering::Relaxed);
        }
    }

    /// Returns its user id. Connects first if the id is still unknown.
    async fn id(&self) -> anyhow::Result<UserId> {
        let known = self.group.users.lock()[self.user];
        match known {
            Some(id) => Ok(id),
            None => Ok(self.client().await?.user()),
        }
    }

    /// Disconnects its client after its last message.
    pub(super) async fn close(&self) {
        let client = self.client.lock().await.take();
        if let Some(client) = client {
            client.close().await;
        }
    }
}

impl Stage {
    /// Performs one step and waits until it is committed. The measured time starts at `due`,
    /// or with the request if `due` is `None`.
    pub(super) async fn perform(&self, at: usize, due: Option<Instant>) -> anyhow::Result<()> {
        let step = &self.group.script.steps[at];
        let speaker = step.user.map(|user| &self.speakers[user]);
        let client = match speaker {
            Some(speaker) => speaker.client().await?,
            None => self.bridge.clone(),
        };
        let from = speaker.map_or(self.group.home, |speaker| speaker.region);
        let group = client.group(self.group.id);
        let message = match &step.act {
            Act::Join | Act::Leave | Act::Rename { .. } => None,
            Act::Message { text, mention } => {
                let mut message = message(Kind::Message, text);
                if let Some(user) = mention {
                    message.mentions.push(self.speakers[*user].id().await?);
                }
                Some(message)
            }
            Act::Action { text } => Some(message(Kind::Action, text)),
            Act::Notice { text } => Some(message(Kind::Notice, text)),
        };
        let start = due.unwrap_or_else(Instant::now);
        let sent = match (&step.act, message) {
            (_, Some(message)) => group.send_with(message).await,
            (Act::Leave, None) => group.leave().await,
            (Act::Rename { to }, None) => group.rename(step.nick.as_str(), to.as_str()).await,
            (_, None) => group.join(step.nick.as_str()).await,
        };
        self.record_outcome(at, from, start, sent)
    }

    fn record_outcome(
        &self,
        at: usize,
        from: usize,
        start: Instant,
        sent: Result<Sent, ClientError>,
    ) -> anyhow::Result<()> {
        let name = &self.group.name;
        let step = &self.group.script.steps[at];
        let refused = match sent {
            Ok(sent) if sent.seq > 0 => {
                let home = self.group.home;
                self.replay
                    .delays
                    .committed(self.number, sent.seq, from, home, start);
                None
            }
            Ok(_) if !self.group.script.is_entry(step) => None,
            Ok(_) => Some("the request changed nothing".to_owned()),
            Err(ClientError::Closed) => {
                return Err(ClientError::Closed).context(format!("{name}: step {at}"));
            }
            Err(error) => Some(error.to_string()),
        };
        self.group.done.fetch_add(1, Ordering::Relaxed);
        if let Some(why) = refused {
            let mut refusals = self.replay.refused.lock();
            if refusals.len() < REFUSED_MAX {
                let kind = step.kind().as_str_name();
                refusals.push(format!(
                    "{name}: step {at}, {kind} by {}, failed: {why}",
                    step.nick
                ));
            }
        }
        Ok(())
    }
}

/// A line of the log. Nodes refuse new messages that are blank, so such a line counts as forwarded
/// from IRC.
fn message(kind: Kind, text: &str) -> SendOptions {
    let content = Content {
        text: text.to_owned(),
        forwarded: text.trim().is_empty().into(),
        ..Content::default()
    };
    SendOptions::of(kind, content.encode_to_vec())
}
