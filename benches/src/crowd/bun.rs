//! Bun's WebSocket topics (uWebSockets) over TLS. It stores nothing, and sends messages of the
//! floor's size.

use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;

use anyhow::Context;
use async_trait::async_trait;
use folkmoot_demo::ports;
use folkmoot_transport::{Connection, Dial, FramedStream, WsDialer, WsOptions};
use folkmoot_wire::limits;
use futures_util::stream::{self, StreamExt, TryStreamExt};
use tokio::net::TcpStream;

use super::floor::{Frames, SEAL};
use super::tls::Certificate;
use super::{AT_ONCE, Host, Listener, Product, Room, Setup, Speaker, over};
use crate::load::payload::Payloads;
use crate::peer::Tag;
use crate::process::{self, Server};

const PROGRAM: &str = "bun";

/// The host.
pub(super) struct Bun;

#[async_trait]
impl Product for Bun {
    fn name(&self) -> String {
        over("bun websocket", true)
    }

    fn notes(&self) -> String {
        "WebSocket over TLS 1.3; one topic, no compression; no history, no receipts, no accounts"
            .to_owned()
    }

    async fn prepare(&mut self) -> anyhow::Result<String> {
        let said = process::output(Path::new(PROGRAM), &["--version".to_owned()])
            .await
            .context(
                "bun is missing: install it with `npm install --global bun`, or leave it out with --only",
            )?;
        Ok(said.trim().to_owned())
    }
}

#[async_trait]
impl Host for Bun {
    async fn open(&self, setup: &Setup) -> anyhow::Result<Box<dyn Room>> {
        let script = setup.folder.join("server.mjs");
        std::fs::write(&script, include_str!("bun.mjs"))?;
        let Certificate { chain, key } = Certificate::make(&setup.folder)?;
        let addr = ports::free()?;
        let args = [
            script.display().to_string(),
            addr.port().to_string(),
            chain.display().to_string(),
            key.display().to_string(),
        ];
        let program = Path::new(PROGRAM);
        let mut server = process::start(PROGRAM, program, &args, &setup.folder, setup.core)?;
        process::until(std::slice::from_mut(&mut server), || async move {
            TcpStream::connect(addr).await?;
            Ok(None)
        })
        .await?;
        let options = WsOptions {
            keep_alive: limits::PHONE_KEEP_ALIVE,
            ..WsOptions::default()
        };
        Ok(Box::new(Running {
            server,
            addr,
            dial: WsDialer::new(&Certificate::trust(&setup.folder)?, options)?,
            listeners: setup.listeners,
        }))
    }
}

struct Running {
    server: Server,
    addr: SocketAddr,
    dial: WsDialer,
    listeners: usize,
}

impl Running {
    async fn ear(&self) -> anyhow::Result<Box<dyn Listener>> {
        let connection = self.dial.dial_client(self.addr, "127.0.0.1").await?;
        let stream = connection.open().await?;
        Ok(Box::new(Frames::over(connection, stream)))
    }
}

#[async_trait]
impl Room for Running {
    fn pids(&self) -> Vec<u32> {
        self.server.pid().into_iter().collect()
    }

    async fn listeners(&mut self) -> anyhow::Result<Vec<Box<dyn Listener>>> {
        let this = &*self;
        stream::iter(0..this.listeners)
            .map(|_| this.ear())
            .buffered(AT_ONCE)
            .try_collect()
            .await
    }

    /// The server has one topic.
    async fn idlers(&mut self, _: usize) -> anyhow::Result<Vec<Box<dyn Listener>>> {
        self.listeners().await
    }

    async fn speaker(&mut self) -> anyhow::Result<Box<dyn Speaker>> {
        let connection = self.dial.dial_client(self.addr, "127.0.0.1").await?;
        let stream = connection.open().await?;
        Ok(Box::new(Mouth {
            _connection: connection,
            stream,
            payloads: Payloads::new(),
        }))
    }

    fn must_run(&mut self) -> anyhow::Result<()> {
        self.server.must_run()
    }

    async fn stop(self: Box<Self>) -> anyhow::Result<()> {
        self.server.stop().await
    }
}

/// The speaker. It receives nothing.
struct Mouth {
    _connection: Arc<dyn Connection>,
    stream: FramedStream,
    payloads: Payloads,
}

#[async_trait]
impl Speaker for Mouth {
    async fn say(&mut self, tag: Tag) -> anyhow::Result<()> {
        let message = [self.payloads.of(tag).as_bytes(), SEAL].concat();
        Ok(self.stream.tx.send(message.into()).await?)
    }
}
