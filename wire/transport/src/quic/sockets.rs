//! The UDP sockets on one port. Each has its own quinn endpoint, and so its own receiving task.

mod route;
#[cfg(test)]
#[cfg(target_os = "linux")]
mod tests;

use std::io;
use std::net::UdpSocket;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use folkmoot_wire::limits;
use quinn::{AsyncUdpSocket, Endpoint, Runtime, ServerConfig, TokioRuntime};
use socket2::{Domain, SockRef, Socket, Type};
use tokio::runtime::Handle;

use super::demux::SharedSocket;
use super::options::{self, QuicOptions};

/// Size of a socket's receive buffer. The system drops datagrams that do not fit, which
/// slows the sender down. Systems start with a buffer of about 200 KB.
const SOCKET_BYTES: usize = 4 * 1024 * 1024;

/// The number of sockets to use. Only Linux spreads datagrams over them.
pub(super) fn count(wanted: usize, is_node: bool) -> usize {
    match is_node && cfg!(target_os = "linux") {
        true => wanted.clamp(1, limits::QUIC_SOCKETS_MAX),
        false => 1,
    }
}

/// The endpoints on one port, at least one.
pub(super) struct Endpoints {
    all: Vec<Endpoint>,
    dials: AtomicUsize,
}

impl Endpoints {
    pub(super) fn new(all: Vec<Endpoint>) -> Arc<Self> {
        let dials = AtomicUsize::new(0);
        Arc::new(Self { all, dials })
    }

    /// Starts an endpoint on `first`. A node, which has a `secret`, may get further ones. They share
    /// the keys in `server`, so each accepts the tokens and tickets of the others.
    pub(super) fn on(
        first: UdpSocket,
        secret: Option<&[u8; 32]>,
        server: Option<ServerConfig>,
        options: &QuicOptions,
    ) -> io::Result<Arc<Self>> {
        let mut config = options::endpoint(secret, options);
        let wrap = |socket| wrap(socket, secret.is_some(), options);
        let start = |config, socket: Arc<dyn AsyncUdpSocket>| {
            let runtime = Arc::new(TokioRuntime);
            Endpoint::new_with_abstract_socket(config, server.clone(), socket, runtime)
        };
        let Some(secret) = secret.filter(|_| options.sockets > 1) else {
            return Ok(Self::new(vec![start(config, wrap(first)?)?]));
        };
        let mut sockets = Vec::new();
        for _ in 1..options.sockets {
            sockets.push(wrap(bind_beside(&first)?)?);
        }
        sockets.push(wrap(first)?);
        let mut all = Vec::new();
        for socket in route::link(sockets, options::id_key(secret)) {
            let ids = socket.ids;
            config.cid_generator(move || Box::new(ids));
            all.push(start(config.clone(), Arc::new(socket))?);
        }
        Ok(Self::new(all))
    }

    pub(super) fn all(&self) -> &[Endpoint] {
        &self.all
    }

    /// The endpoints take turns: the system does not tell which socket will get the answers.
    pub(super) fn for_dial(&self) -> &Endpoint {
        &self.all[self.dials.fetch_add(1, Relaxed) % self.all.len()]
    }

    pub(super) fn open_connections(&self) -> usize {
        self.all.iter().map(Endpoint::open_connections).sum()
    }
}

impl Drop for Endpoints {
    /// Keeps all endpoints until the last connection ends. An idle one would stop reading, while a
    /// clone of its socket stays open and still gets the packets of other endpoints.
    fn drop(&mut self) {
        if let (2.., Ok(runtime)) = (self.all.len(), Handle::try_current()) {
            let all = std::mem::take(&mut self.all);
            runtime.spawn(async move { wait_idle(&all).await });
        }
    }
}

/// Waits until all connections have ended.
pub(super) async fn wait_idle(endpoints: &[Endpoint]) {
    for endpoint in endpoints {
        endpoint.wait_idle().await;
    }
}

/// Binds another socket to the address of `first`. That one shares its port only from now on: a
/// second node also binds its first socket without the option, and so finds the address in use.
fn bind_beside(first: &UdpSocket) -> io::Result<UdpSocket> {
    let (address, first) = (first.local_addr()?, SockRef::from(first));
    let socket = Socket::new(Domain::for_address(address), Type::DGRAM, None)?;
    if address.is_ipv6() {
        socket.set_only_v6(first.only_v6()?)?;
    }
    #[cfg(target_os = "linux")]
    {
        first.set_reuse_port(true)?;
        socket.set_reuse_port(true)?;
    }
    socket.bind(&address.into())?;
    Ok(socket.into())
}

fn wrap(
    socket: UdpSocket,
    is_node: bool,
    options: &QuicOptions,
) -> io::Result<Arc<dyn AsyncUdpSocket>> {
    if is_node {
        make_room(&socket);
    }
    let mut socket = TokioRuntime.wrap_udp_socket(socket)?;
    if let Some(others) = options.other_datagrams.clone() {
        socket = Arc::new(SharedSocket { socket, others });
    }
    Ok(socket)
}

/// Enlarges the receive buffer as far as the system allows.
fn make_room(socket: &UdpSocket) {
    let socket = SockRef::from(socket);
    let bytes = socket.recv_buffer_size();
    if bytes.is_ok_and(|bytes| bytes < SOCKET_BYTES) {
        let _ = socket.set_recv_buffer_size(SOCKET_BYTES);
    }
}
