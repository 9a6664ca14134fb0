//! The port for servers with many connections: a room with one speaker and many
//! listeners.

mod bun;
mod floor;
mod folkmoot;
mod hosts;
mod nats;
mod plain;
mod records;
mod redis;
mod tls;

use std::path::PathBuf;
use std::time::Duration;

use anyhow::Context;
use async_trait::async_trait;
use serde::Serialize;
use tokio::time::timeout;

pub(crate) use floor::{Floor, ServeOptions as FloorOptions, serve as serve_floor};
pub(crate) use folkmoot::{
    Adder, Answers, Dialer, Folkmoot, Joins, Known, Marker, Marks, Over, Said, Session,
    check_open_files, make_group,
};
pub(crate) use hosts::{Hosts, Which};

use crate::peer::Tag;

/// If the clients are not all connected by then, the measurement of this host fails.
const GATHER: Duration = Duration::from_mins(20);

/// Waits until all clients are connected, at most for [`GATHER`].
pub(crate) async fn gathered<T>(all: impl Future<Output = anyhow::Result<T>>) -> anyhow::Result<T> {
    let all = timeout(GATHER, all).await;
    all.with_context(|| {
        format!(
            "not all clients were connected after {} s",
            GATHER.as_secs()
        )
    })?
}

/// Settings for a server.
#[derive(Debug, Clone)]
pub(crate) struct Setup {
    pub(crate) listeners: usize,
    /// A new folder for its data.
    pub(crate) folder: PathBuf,
    /// The core for the server, if it is pinned.
    pub(crate) core: Option<usize>,
}

/// The role of a host in the comparison.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Kind {
    Ours,
    Peer,
    /// A bare loop: the minimum cost.
    Floor,
}

/// A program to measure, in the configuration for the measurement.
#[async_trait]
pub(crate) trait Product: Send + Sync {
    fn name(&self) -> String;

    fn kind(&self) -> Kind {
        Kind::Peer
    }

    /// The bare loop that writes the same bytes, if there is one.
    fn floor(&self) -> Option<Floor> {
        None
    }

    /// The configuration and the missing features, for the notes.
    fn notes(&self) -> String;

    /// Finds or installs the program; returns the version.
    async fn prepare(&mut self) -> anyhow::Result<String>;
}

/// A product that sends messages to many listeners.
#[async_trait]
pub(crate) trait Host: Product {
    /// Starts a server with one room.
    async fn open(&self, setup: &Setup) -> anyhow::Result<Box<dyn Room>>;
}

/// A running server with its room. Dropping it kills it.
#[async_trait]
pub(crate) trait Room: Send {
    fn pids(&self) -> Vec<u32>;

    /// Connects all listeners: from now on each receives every message.
    async fn listeners(&mut self) -> anyhow::Result<Vec<Box<dyn Listener>>>;

    /// Adds the users that will idle to `rooms` rooms, if membership outlives a
    /// connection: its memory is not part of the connection.
    async fn enter(&mut self, _rooms: usize) -> anyhow::Result<()> {
        Ok(())
    }

    /// Connects the same number of clients as there are listeners. Each is in `rooms`
    /// other rooms, and does only what keeps it connected. Call [`Room::enter`] first.
    async fn idlers(&mut self, rooms: usize) -> anyhow::Result<Vec<Box<dyn Listener>>>;

    /// Connects the speaker.
    async fn speaker(&mut self) -> anyhow::Result<Box<dyn Speaker>>;

    /// Fails if the server has ended.
    fn must_run(&mut self) -> anyhow::Result<()>;

    async fn stop(self: Box<Self>) -> anyhow::Result<()>;
}

/// Sends messages. The answers of the server are handled elsewhere.
#[async_trait]
pub(crate) trait Speaker: Send {
    async fn say(&mut self, tag: Tag) -> anyhow::Result<()>;
}

/// Receives messages.
#[async_trait]
pub(crate) trait Listener: Send {
    /// Waits for at least one message, and appends all that have arrived.
    async fn hear(&mut self, heard: &mut Vec<Tag>) -> anyhow::Result<()>;
}

/// The name of a peer with its carrier.
fn over(name: &str, tls: bool) -> String {
    match tls {
        true => format!("{name}{OVER_TLS}"),
        false => name.to_owned(),
    }
}

/// The carrier, for the notes of a peer.
fn carrier(tls: bool) -> &'static str {
    match tls {
        true => "TLS 1.3 over TCP",
        false => "TCP without TLS",
    }
}

/// The end of a peer's name if it uses TLS.
pub(crate) const OVER_TLS: &str = ", tls";

/// QUIC connections per socket. With all of them on one socket, its buffer would drop
/// packets that the sockets of real devices would receive.
pub(crate) const ON_ONE_SOCKET: usize = 8;
/// Connections that are opened in parallel.
pub(crate) const AT_ONCE: usize = 32;
