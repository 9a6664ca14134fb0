//! The node, its groups with the viewers as members, and what the founder writes there.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

use anyhow::Context;
use bytes::Bytes;
use folkmoot_edge::{Grant, SigningKey, issue};
use folkmoot_transport::{Dial, Fingerprint, Trust, WsDialer, WsOptions};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{self, ChangeSettings, Content, Kind, Poll, SendPacket, SettingsChange};
use folkmoot_wire::{GroupId, limits};
use futures_util::stream::{self, StreamExt, TryStreamExt};
use prost::Message;
use rand::distr::{Alphanumeric, SampleString};

use super::seat::CONNECT_DEADLINE;
use super::timeline::{FIRST_PAGE, WORDS};
use crate::crowd::{AT_ONCE, Session, make_group};
use crate::peer::{self, Cluster};

/// The node calls nothing outside this machine. No device registers for push notifications.
const FLAGS: [&str; 5] = [
    "--link-previews=off",
    "--acme=off",
    "--calls=off",
    "--local-http=off",
    // No other node could take the viewers. The default would add a second for each 1,000 of them.
    "--leave-seconds=0",
];
/// The user of the first publisher.
const FOUNDER: &str = "publisher-0";
const TOKEN_MS: u64 = 24 * 3_600_000;
/// The first viewers have written the page that all see at their arrival.
pub(super) const EARLY_WRITERS: usize = FIRST_PAGE as usize;
pub(super) const POLL_OPTIONS: u32 = 3;
pub(super) const SHARES: u32 = 100;

/// The `sub` of a viewer.
pub(super) fn subject(number: usize) -> String {
    format!("viewer-{number}")
}

/// The request that sends a message.
pub(super) fn message(
    group: GroupId,
    client_msg_id: Bytes,
    text: String,
    poll: Option<Poll>,
) -> Request {
    let content = Content {
        text,
        poll,
        ..Content::default()
    };
    Request::Send(proto::Send {
        group: group.to_bytes(),
        client_msg_id,
        kind: Kind::Message as i32,
        body: content.encode_to_vec().into(),
        ..proto::Send::default()
    })
}

/// A running cluster. The viewers connect to its last node.
pub(super) struct Venue {
    pub(super) cluster: Cluster,
    /// The viewers join them in turns. Polls, packets and announcements are in the first.
    pub(super) groups: Vec<GroupId>,
    pub(super) dial: Arc<dyn Dial>,
    pub(super) addr: SocketAddr,
    /// Signs the tokens, as an application does. Those of the admin API have no names.
    key: SigningKey,
}

impl Venue {
    /// Starts the node, and lets the viewers join. None of them stays connected.
    /// Their number must be a multiple of that of the groups.
    pub(super) async fn open(
        product: &peer::Folkmoot,
        setup: &peer::Setup,
        viewers: usize,
        group_count: usize,
    ) -> anyhow::Result<Self> {
        let secret = Alphanumeric.sample_string(&mut rand::rng(), 64);
        let mut flags = Vec::from(FLAGS.map(str::to_owned));
        flags.push(format!("--jwt-secret={secret}"));
        let cluster = Cluster::start(product, setup, flags).await?;
        let founder = peer::publisher(&[&cluster.nodes[0]], 0).await?;
        let mut groups = Vec::new();
        for _ in 0..group_count {
            groups.push(make_group(&founder).await?);
        }
        founder.close().await;
        let node = cluster.nodes.last().context("the cluster has no node")?;
        let (addr, fingerprint) = (node.listen, node.fingerprint.parse::<Fingerprint>()?);
        let options = WsOptions {
            dial_deadline: CONNECT_DEADLINE,
            keep_alive: limits::PHONE_KEEP_ALIVE,
            ..WsOptions::default()
        };
        let venue = Self {
            cluster,
            groups,
            dial: Arc::new(WsDialer::new(&Trust::Pinned(fingerprint), options)?),
            addr,
            key: SigningKey::Hs256(secret.into_bytes()),
        };
        stream::iter(0..viewers)
            .map(|number| venue.join(number))
            .buffer_unordered(AT_ONCE)
            .try_collect::<()>()
            .await?;
        stream::iter(0..group_count)
            .map(|place| venue.write_first_page(place, viewers))
            .buffer_unordered(AT_ONCE)
            .try_collect::<()>()
            .await?;
        Ok(venue)
    }

    pub(super) fn group_of(&self, viewer: usize) -> GroupId {
        self.groups[viewer % self.groups.len()]
    }

    async fn write_first_page(&self, place: usize, viewers: usize) -> anyhow::Result<()> {
        let members = (place..viewers).step_by(self.groups.len());
        for number in members.cycle().take(EARLY_WRITERS) {
            self.post(&subject(number), self.groups[place], None)
                .await?;
        }
        Ok(())
    }

    pub(super) fn token(&self, subject: &str) -> anyhow::Result<String> {
        let now_ms = SystemTime::now().duration_since(UNIX_EPOCH)?.as_millis() as u64;
        let name = format!("Name of {subject}");
        let grant = Grant {
            subject,
            issuer: "folkmoot",
            audience: "folkmoot",
            expires_ms: now_ms + TOKEN_MS,
            issued_ms: Some(now_ms),
            not_before_ms: None,
            nick: Some(name.as_str()),
        };
        Ok(issue(&self.key, "bench", &grant)?)
    }

    async fn session(&self, subject: &str) -> anyhow::Result<Session> {
        let session = Session::hello(&*self.dial, self.addr, self.token(subject)?, 1).await;
        session.with_context(|| format!("{subject} at {}", self.addr))
    }

    async fn join(&self, number: usize) -> anyhow::Result<()> {
        let subject = subject(number);
        let mut session = self.session(&subject).await?;
        session.join(self.group_of(number), &subject).await?;
        Ok(())
    }

    async fn post(&self, subject: &str, group: GroupId, poll: Option<Poll>) -> anyhow::Result<u64> {
        let request = |id| message(group, id, WORDS.to_owned(), poll);
        self.session(subject).await?.write(request).await
    }

    /// This and the next two return the seq of the founder's message.
    pub(super) async fn post_text(&self) -> anyhow::Result<u64> {
        self.post(FOUNDER, self.groups[0], None).await
    }

    pub(super) async fn post_poll(&self) -> anyhow::Result<u64> {
        let poll = Poll {
            question: "Which one?".to_owned(),
            options: (0..POLL_OPTIONS).map(|it| format!("option {it}")).collect(),
            ..Poll::default()
        };
        self.post(FOUNDER, self.groups[0], Some(poll)).await
    }

    pub(super) async fn post_packet(&self) -> anyhow::Result<u64> {
        let request = |client_msg_id| {
            Request::SendPacket(SendPacket {
                group: self.groups[0].to_bytes(),
                client_msg_id,
                cents: limits::OPENING_CENTS / 2,
                shares: SHARES,
                ..SendPacket::default()
            })
        };
        self.session(FOUNDER).await?.write(request).await
    }

    /// Replaces an announcement of the largest size this many times. Returns the last seq.
    pub(super) async fn rewrite_announcement(&self, times: u32) -> anyhow::Result<u64> {
        let mut session = self.session(FOUNDER).await?;
        let mut seq = 0;
        for _ in 0..times {
            let text = Alphanumeric.sample_string(&mut rand::rng(), limits::ANNOUNCEMENT_MAX);
            let request = |client_msg_id| {
                Request::ChangeSettings(ChangeSettings {
                    group: self.groups[0].to_bytes(),
                    client_msg_id,
                    change: Some(SettingsChange {
                        announcement: Some(text),
                        ..SettingsChange::default()
                    }),
                })
            };
            seq = session.write(request).await?;
        }
        Ok(seq)
    }

    /// The founder sends this many messages to each group.
    pub(super) async fn post_everywhere(&self, messages: u32) -> anyhow::Result<()> {
        let mut session = self.session(FOUNDER).await?;
        for group in &self.groups {
            for _ in 0..messages {
                let request = |id| message(*group, id, WORDS.to_owned(), None);
                session.write(request).await?;
            }
        }
        Ok(())
    }
}
