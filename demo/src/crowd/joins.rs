//! Adds the members of the large group. The owner adds them with several clients, each of
//! which keeps many requests open.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use anyhow::Context;
use folkmoot_client::{Carrier, Client, SendOptions};
use folkmoot_wire::proto::{JoinBody, Kind};
use futures_util::stream::{FuturesUnordered, StreamExt};
use prost::Message;
use tokio::task::JoinSet;
use tokio::time::sleep;

use super::{Crowd, HOME, nick, user};
use crate::replay::BRIDGE_SUBJECT;

/// Number of clients with which the owner adds members.
const CLIENTS: u32 = 8;
/// Maximum number of requests in flight for each client.
const OPEN_REQUESTS: usize = 256;
/// Pause between the first joins. See [`Crowd::join_slowly`].
const PAUSE: Duration = Duration::from_millis(250);
/// Maximum number of joins in [`Crowd::join_slowly`].
const SLOW_JOINS: u32 = 100;

impl Crowd {
    pub(super) async fn join_all(self: Arc<Self>) -> anyhow::Result<()> {
        let first = self.join_slowly().await?;
        let mut clients = JoinSet::new();
        for number in 0..CLIENTS {
            let client = self.owner().await?;
            let users = (first..self.members).filter(move |user| user % CLIENTS == number);
            clients.spawn(Arc::clone(&self).join_with(client, users));
        }
        while let Some(ended) = clients.join_next().await {
            ended.context("a client that adds members stopped early")??;
        }
        Ok(())
    }

    async fn owner(&self) -> anyhow::Result<Client> {
        let builder = self
            .dialers
            .builder_in(&self.cluster, HOME, Carrier::Quic, BRIDGE_SUBJECT);
        let client = builder.await?.pipeline(OPEN_REQUESTS).connect().await;
        client.context("connecting the owner of the large group")
    }

    /// Adds members slowly until a join no longer writes a log entry. A new cluster needs a few
    /// seconds to switch to the rules for large groups, and a million entries would slow down the
    /// demo. Returns the number of the next user.
    async fn join_slowly(&self) -> anyhow::Result<u32> {
        let client = self.owner().await?;
        let group = client.group(self.group);
        let most = self.members.min(SLOW_JOINS);
        for number in 0..most {
            let sent = group.send_with(join(self.group, number)).await?;
            self.joined.fetch_add(1, Ordering::Relaxed);
            if sent.seq == 0 {
                client.close().await;
                return Ok(number + 1);
            }
            sleep(PAUSE).await;
        }
        client.close().await;
        Ok(most)
    }

    async fn join_with(
        self: Arc<Self>,
        client: Client,
        users: impl Iterator<Item = u32>,
    ) -> anyhow::Result<()> {
        let group = client.group(self.group);
        let (mut users, mut open) = (users.fuse(), FuturesUnordered::new());
        loop {
            for user in users.by_ref().take(OPEN_REQUESTS - open.len()) {
                open.push(group.submit(join(self.group, user)).await?);
            }
            let Some(done) = open.next().await else {
                break;
            };
            done.context("a user could not join the large group")?;
            self.joined.fetch_add(1, Ordering::Relaxed);
        }
        client.close().await;
        Ok(())
    }
}

fn join(group: folkmoot_client::GroupId, number: u32) -> SendOptions {
    let body = JoinBody {
        nick: nick(number),
        role: 0,
    };
    SendOptions {
        subject: Some(user(group, number)),
        ..SendOptions::of(Kind::Join, body.encode_to_vec())
    }
}
