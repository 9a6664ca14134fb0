//! The common part of the peers with a plain TCP protocol.

use std::net::SocketAddr;
use std::sync::Arc;

use anyhow::{Context, bail};
use async_trait::async_trait;
use folkmoot_transport::Trust;
use futures_util::stream::{self, StreamExt, TryStreamExt};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, WriteHalf};
use tokio::net::TcpStream;

use super::records::{Aside, Form, Records};
use super::tls;
use super::{AT_ONCE, Listener, Room, Setup, Speaker};
use crate::load::payload::Payloads;
use crate::peer::Tag;
use crate::process::{self, Server};

/// The protocol of a server. The room is called `room`.
pub(super) struct Language {
    /// The subscription of a listener.
    pub(super) listen: fn() -> Vec<u8>,
    /// The subscriptions of an idle client: to this many rooms, none of which is
    /// `room`.
    pub(super) idle: fn(usize) -> Vec<u8>,
    /// The messages that a listener receives.
    pub(super) form: fn() -> Form,
    /// The first line of the speaker.
    pub(super) greet: fn() -> Vec<u8>,
    /// The bytes before and after a payload.
    pub(super) before: fn() -> Vec<u8>,
    pub(super) after: &'static [u8],
}

/// A running server.
pub(super) struct Plain {
    server: Server,
    addr: SocketAddr,
    /// For TLS: the certificate to trust.
    trust: Option<Trust>,
    listeners: usize,
    language: &'static Language,
}

impl Plain {
    /// Waits until a server accepts connections.
    pub(super) async fn room(
        server: Server,
        addr: SocketAddr,
        trust: Option<Trust>,
        setup: &Setup,
        language: &'static Language,
    ) -> anyhow::Result<Box<dyn Room>> {
        let mut servers = [server];
        process::until(&mut servers, || async move {
            TcpStream::connect(addr).await?;
            Ok(None)
        })
        .await?;
        let [server] = servers;
        Ok(Box::new(Self {
            server,
            addr,
            trust,
            listeners: setup.listeners,
            language,
        }))
    }

    async fn line(&self) -> anyhow::Result<Line> {
        dial(self.addr, self.trust.as_ref()).await
    }
}

/// A connection over any carrier.
pub(super) trait Duplex: AsyncRead + AsyncWrite + Unpin + Send {}
impl<S: AsyncRead + AsyncWrite + Unpin + Send> Duplex for S {}
pub(super) type Line = Box<dyn Duplex>;

/// Connects, over TLS if there is a certificate to trust.
pub(super) async fn dial(addr: SocketAddr, trust: Option<&Trust>) -> anyhow::Result<Line> {
    let stream = TcpStream::connect(addr)
        .await
        .with_context(|| addr.to_string())?;
    stream.set_nodelay(true)?;
    Ok(match trust {
        None => Box::new(stream),
        Some(trust) => Box::new(tls::client(stream, trust).await?),
    })
}

#[async_trait]
impl Room for Plain {
    fn pids(&self) -> Vec<u32> {
        self.server.pid().into_iter().collect()
    }

    async fn listeners(&mut self) -> anyhow::Result<Vec<Box<dyn Listener>>> {
        let form = Arc::new((self.language.form)());
        let this = &*self;
        let connect = |_| {
            let form = Arc::clone(&form);
            async move {
                let mut line = this.line().await?;
                line.write_all(&(this.language.listen)()).await?;
                line.flush().await?;
                Ok(Box::new(Records::over(line, form)) as Box<dyn Listener>)
            }
        };
        stream::iter(0..this.listeners)
            .map(connect)
            .buffered(AT_ONCE)
            .try_collect()
            .await
    }

    async fn idlers(&mut self, rooms: usize) -> anyhow::Result<Vec<Box<dyn Listener>>> {
        let this = &*self;
        let connect = |_| async move {
            let mut line = this.line().await?;
            line.write_all(&(this.language.idle)(rooms)).await?;
            line.flush().await?;
            Ok(Box::new(Idler(line)) as Box<dyn Listener>)
        };
        stream::iter(0..this.listeners)
            .map(connect)
            .buffered(AT_ONCE)
            .try_collect()
            .await
    }

    async fn speaker(&mut self) -> anyhow::Result<Box<dyn Speaker>> {
        let Language {
            greet,
            before,
            after,
            ..
        } = self.language;
        let line = self.line().await?;
        let greeting = greet();
        let mouth = Mouth::over(line, &greeting, before(), after);
        Ok(Box::new(mouth.await?))
    }

    fn must_run(&mut self) -> anyhow::Result<()> {
        self.server.must_run()
    }

    async fn stop(self: Box<Self>) -> anyhow::Result<()> {
        self.server.stop().await
    }
}

/// The speaker.
pub(super) struct Mouth {
    lines: Lines,
    payloads: Payloads,
    before: Vec<u8>,
    after: &'static [u8],
}

impl Mouth {
    /// Sends `before` and `after` around each payload.
    pub(super) async fn over(
        line: Line,
        greeting: &[u8],
        before: Vec<u8>,
        after: &'static [u8],
    ) -> anyhow::Result<Self> {
        Ok(Self {
            lines: Lines::over(line, greeting).await?,
            payloads: Payloads::new(),
            before,
            after,
        })
    }
}

#[async_trait]
impl Speaker for Mouth {
    async fn say(&mut self, tag: Tag) -> anyhow::Result<()> {
        let payload = self.payloads.of(tag).as_bytes();
        self.lines.write(&[&self.before, payload, self.after]).await
    }
}

/// The first of these texts with which the input begins, and its answer.
pub(super) fn known(
    input: &[u8],
    things: &[(&'static [u8], &'static [u8])],
) -> anyhow::Result<Aside> {
    for (thing, answer) in things {
        if input.starts_with(thing) {
            return Ok(match answer.is_empty() {
                true => Aside::Skip(thing.len()),
                false => Aside::Answer(thing.len(), answer),
            });
        }
        if thing.starts_with(input) {
            return Ok(Aside::Part);
        }
    }
    let begin = &input[..input.len().min(80)];
    bail!(
        "unexpected message from the server: {:?}",
        String::from_utf8_lossy(begin)
    )
}

/// An idle connection: it discards all input, and answers the pings of a NATS server.
struct Idler(Line);

#[async_trait]
impl Listener for Idler {
    async fn hear(&mut self, _: &mut Vec<Tag>) -> anyhow::Result<()> {
        let mut said = [0; 4_096];
        match self.0.read(&mut said).await? {
            0 => bail!("the server has closed the connection"),
            len if said[..len].ends_with(b"PING\r\n") => {
                self.0.write_all(b"PONG\r\n").await?;
                Ok(self.0.flush().await?)
            }
            _ => Ok(()),
        }
    }
}

/// A connection for writing; it discards all input.
struct Lines {
    line: WriteHalf<Line>,
    output: Vec<u8>,
}

impl Lines {
    async fn over(mut line: Line, greeting: &[u8]) -> anyhow::Result<Self> {
        line.write_all(greeting).await?;
        line.flush().await?;
        let (mut read, line) = tokio::io::split(line);
        tokio::spawn(async move {
            let mut answers = vec![0; 16 * 1024];
            while read.read(&mut answers).await.is_ok_and(|len| len > 0) {}
        });
        Ok(Self {
            line,
            output: Vec::new(),
        })
    }

    async fn write(&mut self, parts: &[&[u8]]) -> anyhow::Result<()> {
        self.output.clear();
        for part in parts {
            self.output.extend_from_slice(part);
        }
        self.line.write_all(&self.output).await?;
        Ok(self.line.flush().await?)
    }
}
