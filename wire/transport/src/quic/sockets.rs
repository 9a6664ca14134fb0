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

    /// Starts an endpoint on the socket `first`. A node, which passes a `secret`, gets further
    /// sockets and endpoints up to `options.sockets`. The endpoints share the keys in `server`, so
    /// each accepts the tokens and tickets of the others.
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

    /// Selects the endpoint for an outgoing connection, round-robin, because the operating system
    /// does not tell which socket will get the responses.
    pub(super) fn for_dial(&self) -> &Endpoint {
        &self.all[self.dials.fetch_add(1, Relaxed) % self.all.len()]
    }

    pub(super) fn open_connections(&self) -> usize {
        self.all.iter().map(Endpoint::open_connections).sum()
    }
}

impl Drop for Endpoints {
    /// Keeps all endpoints alive until the last connection ends. Otherwise an idle endpoint would
    /// stop reading, while a clone of its socket stays open and still gets the packets of other
    /// endpoints.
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

/// Binds another socket to the address of `first`. `SO_REUSEPORT` is set on `first` only here,
/// after it is bound. So a second node on the same port, which also binds its first socket without
/// the option, finds the address in use.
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

/// Prepares a UDP socket for quinn. A node's socket gets a larger receive buffer. Datagrams of
/// other protocols go to `options.other_datagrams`, if that is set.
fn wrap(
    socket: UdpSocket,
    is_node: bool,
    options: &QuicOptions,
) -> io::Result<Arc<dyn AsyncUdpSocket>> {
    if is_node {
        enlarge_receive_buffer(&socket);
    }
    let mut socket = TokioRuntime.wrap_udp_socket(socket)?;
    if let Some(others) = options.other_datagrams.clone() {
        socket = Arc::new(SharedSocket { socket, others });
    }
    Ok(socket)
}

/// Enlarges the receive buffer to `SOCKET_BYTES`, as far as the operating system allows.
fn enlarge_receive_buffer(socket: &UdpSocket) {
    let socket = SockRef::from(socket);
    let bytes = socket.recv_buffer_size();
    if bytes.is_ok_and(|bytes| bytes < SOCKET_BYTES) {
        let _ = socket.set_recv_buffer_size(SOCKET_BYTES);
    }
}
