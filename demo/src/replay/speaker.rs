//! A speaker: one user and its client.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use folkmoot_client::{Backoff, Carrier, Client, UserId};
use tokio::sync::Mutex;
use tokio::time::{Instant, sleep};

use super::{Performance, Replay};
use crate::script::User;

/// Time after which a speaker stops trying to connect. The node may be down and start again.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(120);
/// Time between two attempts to connect.
const PAUSE: Duration = Duration::from_millis(500);
/// The backoff for reconnects. It is short, because the demo restarts a killed node within seconds.
const BACKOFF: Backoff = Backoff {
    base: Duration::from_millis(50),
    cap: Duration::from_secs(2),
};

/// A user of one group.
pub(super) struct Speaker {
    replay: Arc<Replay>,
    group: Arc<Performance>,
    user: User,
    subject: String,
    pub(super) region: usize,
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

    /// Returns the speaker's client, and connects it first if necessary.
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

    /// Returns the speaker's user id, and connects first if the id is still unknown.
    pub(super) async fn id(&self) -> anyhow::Result<UserId> {
        let known = self.group.users.lock()[self.user];
        match known {
            Some(id) => Ok(id),
            None => Ok(self.client().await?.user()),
        }
    }

    /// Disconnects the speaker's client. Called after the speaker's last message.
    pub(super) async fn close(&self) {
        let client = self.client.lock().await.take();
        if let Some(client) = client {
            client.close().await;
        }
    }
}
