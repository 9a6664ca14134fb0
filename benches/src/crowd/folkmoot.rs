//! Folkmoot: the real program, and clients that speak its protocol with as little work
//! as possible. Each client is a user of its own, a member of the group, and has it
//! active.

mod busy;
mod client;
mod joins;
mod known;
mod marks;

use std::net::{Ipv4Addr, SocketAddr};
use std::path::PathBuf;
use std::sync::Arc;

use anyhow::{Context, ensure};
use async_trait::async_trait;
use folkmoot_client::{Client, GroupId, NewGroup};
use folkmoot_transport::{Dial, Fingerprint, QuicConfig, QuicEndpoint, Trust, WsDialer, WsOptions};
use folkmoot_wire::limits;
use futures_util::stream::{self, StreamExt, TryStreamExt};
use rustix::process::{Resource, getrlimit};

use super::{AT_ONCE, Floor, Host, Kind, Listener, ON_ONE_SOCKET, Product, Room, Setup, Speaker};
use crate::peer::{self, Cluster, Peer};
pub(crate) use client::Session;
use client::{Ear, Mouth, Parked};
pub(crate) use joins::{Adder, Joins};
pub(crate) use known::Known;
pub(crate) use marks::{Answers, Marker, Marks, Said};

/// The most sockets for QUIC, and the most local addresses for WebSocket.
const SOCKETS_MAX: usize = 2_048;
/// The sockets of a crowd that would need more. Each has megabytes of buffers.
const SOCKETS_SHARED: usize = 512;
/// Room for the sessions that are not those of listeners.
const SPARE: usize = 500;
/// The most open files that a node keeps from its clients.
const FILES_RESERVED: usize = 2_500;

/// Carrier of the clients' connections.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Over {
    Quic,
    WebSocket,
}

/// The host.
pub(crate) struct Folkmoot {
    program: Option<PathBuf>,
    over: Over,
    /// Whether the edge gathers entries before it delivers them.
    gathers: bool,
}

impl Folkmoot {
    pub(crate) fn new(program: Option<PathBuf>, over: Over, gathers: bool) -> Self {
        Self {
            program,
            over,
            gathers,
        }
    }

    fn flags(&self, listeners: usize) -> Vec<String> {
        let window = (!self.gathers).then(|| "--window-ms=0".to_owned());
        // Only if needed, because older versions refuse the flag.
        let sessions = listeners + SPARE;
        let sessions = (sessions > limits::SESSIONS_MAX).then(|| format!("--sessions={sessions}"));
        window.into_iter().chain(sessions).collect()
    }
}

#[async_trait]
impl Product for Folkmoot {
    fn name(&self) -> String {
        let over = match self.over {
            Over::Quic => "quic",
            Over::WebSocket => "websocket",
        };
        match self.gathers {
            true => format!("folkmoot {over}"),
            false => format!("folkmoot {over}, window 0"),
        }
    }

    fn kind(&self) -> Kind {
        Kind::Ours
    }

    fn floor(&self) -> Option<Floor> {
        Some(match self.over {
            Over::Quic => Floor::Quic,
            Over::WebSocket => Floor::Tls,
        })
    }

    fn notes(&self) -> String {
        let carrier = match self.over {
            Over::Quic => "QUIC (TLS 1.3)",
            Over::WebSocket => "WebSocket over TLS 1.3",
        };
        let window = match self.gathers {
            true => "windows of 50 ms at most",
            false => "no windows",
        };
        format!(
            "{carrier}; {window}; one voter, fsync before delivery; every listener is an authenticated member; order, history, exactly once"
        )
    }

    async fn prepare(&mut self) -> anyhow::Result<String> {
        let mut peer = peer::Folkmoot::new(self.program.clone())?;
        let version = peer.prepare().await?;
        self.program = Some(peer.program().to_owned());
        Ok(version)
    }
}

#[async_trait]
impl Host for Folkmoot {
    async fn open(&self, setup: &Setup) -> anyhow::Result<Box<dyn Room>> {
        Ok(Box::new(self.run(setup).await?))
    }
}

impl Folkmoot {
    /// Starts a node with one group.
    async fn run(&self, setup: &Setup) -> anyhow::Result<Running> {
        if self.over == Over::WebSocket {
            check_open_files(setup.listeners)?;
        }
        let product = peer::Folkmoot::new(self.program.clone())?;
        let servers = peer::Setup::of_one(setup.folder.clone(), setup.core);
        let cluster = Cluster::start(&product, &servers, self.flags(setup.listeners)).await?;
        let founder = peer::publisher(&[&cluster.nodes[0]], 0).await?;
        let group = make_group(&founder).await?;
        let fingerprint: Fingerprint = cluster.nodes[0].fingerprint.parse()?;
        Ok(Running {
            cluster,
            founder,
            group,
            dial: Dialer {
                over: self.over,
                trust: Trust::Pinned(fingerprint),
            },
            listeners: setup.listeners,
        })
    }
}

/// Fails if a process cannot have this many WebSocket connections.
pub(crate) fn check_open_files(connections: usize) -> anyhow::Result<()> {
    let limit = getrlimit(Resource::Nofile).current.unwrap_or(u64::MAX);
    let needed = (connections + SPARE + FILES_RESERVED) as u64;
    ensure!(
        needed <= limit,
        "{connections} WebSocket connections need {needed} open files, and the limit is {limit}: raise it (`ulimit -Hn`), or measure QUIC"
    );
    Ok(())
}

/// Creates an open group that may have any number of members.
pub(crate) async fn make_group(founder: &Client) -> anyhow::Result<GroupId> {
    let group = NewGroup {
        name: "bench".to_owned(),
        nick: "founder".to_owned(),
        open: true,
        member_cap: limits::MEMBER_CAP_MAX,
        ..NewGroup::default()
    };
    Ok(founder.create_group(group).await?.id())
}

/// Connects clients.
pub(crate) struct Dialer {
    pub(crate) over: Over,
    pub(crate) trust: Trust,
}

impl Dialer {
    /// A socket for a few connections.
    fn socket(&self) -> anyhow::Result<Arc<dyn Dial>> {
        Ok(match self.over {
            Over::Quic => {
                let any = SocketAddr::from((Ipv4Addr::LOCALHOST, 0));
                QuicEndpoint::bind(QuicConfig::client(self.trust.clone(), any))?
            }
            Over::WebSocket => Arc::new(WsDialer::new(&self.trust, WsOptions::default())?),
        })
    }

    /// One of the sockets of a large crowd. It has its own local address if each connection takes
    /// a port.
    fn shared_socket(&self, number: usize) -> anyhow::Result<Arc<dyn Dial>> {
        Ok(match self.over {
            Over::Quic => {
                let any = SocketAddr::from((Ipv4Addr::LOCALHOST, 0));
                let mut config = QuicConfig::client(self.trust.clone(), any);
                config.options.is_device = true;
                // Only heartbeats keep it alive, so it costs the same with and without messages.
                config.options.keep_alive = limits::EDGE_IDLE - limits::KEEP_ALIVE_ANSWER;
                // One slow handshake must not end a run of minutes.
                config.options.dial_deadline = limits::HEARTBEAT;
                QuicEndpoint::bind(config)?
            }
            Over::WebSocket => {
                let options = WsOptions {
                    keep_alive: limits::PHONE_KEEP_ALIVE,
                    ..WsOptions::default()
                };
                let source = Ipv4Addr::LOCALHOST.to_bits() + u32::try_from(number)?;
                Arc::new(WsDialer::new(&self.trust, options)?.with_source(source.into()))
            }
        })
    }

    /// Sockets for this many connections; [`ON_ONE_SOCKET`] consecutive ones share a
    /// socket. In a large crowd, the sockets repeat.
    pub(crate) fn sockets(&self, connections: usize) -> anyhow::Result<Vec<Arc<dyn Dial>>> {
        let count = connections.div_ceil(ON_ONE_SOCKET);
        if count <= SOCKETS_MAX {
            return (0..count).map(|_| self.socket()).collect();
        }
        let shared = (0..SOCKETS_SHARED).map(|number| self.shared_socket(number));
        let shared = shared.collect::<anyhow::Result<Vec<_>>>()?;
        Ok(shared.into_iter().cycle().take(count).collect())
    }
}

fn idler(number: usize) -> String {
    format!("idler-{number}")
}

struct Running {
    cluster: Cluster,
    founder: Client,
    group: GroupId,
    dial: Dialer,
    listeners: usize,
}

impl Running {
    async fn session(&self, dial: &dyn Dial, subject: &str) -> anyhow::Result<Session> {
        self.session_on(dial, subject, 1).await
    }

    async fn session_on(
        &self,
        dial: &dyn Dial,
        subject: &str,
        device: u64,
    ) -> anyhow::Result<Session> {
        let node = &self.cluster.nodes[0];
        let token = node.user(subject).await?;
        Session::hello(dial, node.listen, token, device)
            .await
            .with_context(|| format!("{subject} at {}", node.listen))
    }

    async fn member(&self, dial: &dyn Dial, number: usize) -> anyhow::Result<Parked> {
        let mut session = self.session(dial, &format!("listener-{number}")).await?;
        session.join(self.group, &format!("l{number}")).await?;
        Ok(Ear::of(session).park())
    }

    /// Adds a user to all groups, and disconnects.
    async fn enter_all(
        &self,
        dial: &dyn Dial,
        number: usize,
        groups: &[GroupId],
    ) -> anyhow::Result<()> {
        let subject = idler(number);
        let mut session = self.session(dial, &subject).await?;
        for group in groups {
            session.join(*group, &subject).await?;
        }
        Ok(())
    }

    async fn idle(&self, dial: &dyn Dial, number: usize) -> anyhow::Result<Parked> {
        let session = self.session(dial, &idler(number)).await?;
        Ok(Ear::of(session).park())
    }

    /// All listeners, each a member.
    async fn members(&self) -> anyhow::Result<Vec<Parked>> {
        let sockets = self.dial.sockets(self.listeners)?;
        let sockets = &sockets;
        stream::iter(0..self.listeners)
            .map(|number| self.member(&*sockets[number / ON_ONE_SOCKET], number))
            .buffer_unordered(AT_ONCE)
            .try_collect()
            .await
    }

    /// Makes the group active for all members, after all have joined: so nobody
    /// receives the other joins.
    async fn activate(&self, members: Vec<Parked>) -> anyhow::Result<Vec<Ear>> {
        let activate = |member: Parked| async move {
            let mut ear = member.resume().await?;
            ear.session.activate(self.group).await?;
            anyhow::Ok(ear.park())
        };
        let all = stream::iter(members).map(activate);
        Parked::resume_all(all.buffer_unordered(AT_ONCE).try_collect().await?).await
    }
}

#[async_trait]
impl Room for Running {
    fn pids(&self) -> Vec<u32> {
        self.cluster.pids()
    }

    async fn listeners(&mut self) -> anyhow::Result<Vec<Box<dyn Listener>>> {
        let active = self.activate(self.members().await?).await?;
        Ok(active.into_iter().map(Ear::boxed).collect())
    }

    async fn enter(&mut self, rooms: usize) -> anyhow::Result<()> {
        if rooms == 0 {
            return Ok(());
        }
        let mut groups = Vec::new();
        for _ in 0..rooms {
            groups.push(make_group(&self.founder).await?);
        }
        let sockets = self.dial.sockets(self.listeners)?;
        let (this, groups, sockets) = (&*self, &groups, &sockets);
        stream::iter(0..this.listeners)
            .map(|number| this.enter_all(&*sockets[number / ON_ONE_SOCKET], number, groups))
            .buffered(AT_ONCE)
            .try_collect()
            .await
    }

    async fn idlers(&mut self, _rooms: usize) -> anyhow::Result<Vec<Box<dyn Listener>>> {
        let sockets = self.dial.sockets(self.listeners)?;
        let (this, sockets) = (&*self, &sockets);
        let idlers = stream::iter(0..this.listeners)
            .map(|number| this.idle(&*sockets[number / ON_ONE_SOCKET], number))
            .buffer_unordered(AT_ONCE);
        let idlers = Parked::resume_all(idlers.try_collect().await?).await?;
        Ok(idlers.into_iter().map(Ear::boxed).collect())
    }

    async fn speaker(&mut self) -> anyhow::Result<Box<dyn Speaker>> {
        let mut session = self.session(&*self.dial.socket()?, "speaker").await?;
        session.join(self.group, "speaker").await?;
        Ok(Box::new(Mouth::of(session, self.group)))
    }

    fn must_run(&mut self) -> anyhow::Result<()> {
        self.cluster.must_run()
    }

    async fn stop(self: Box<Self>) -> anyhow::Result<()> {
        self.founder.close().await;
        self.cluster.stop().await
    }
}
