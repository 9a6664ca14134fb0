//! Limits new connections, so that a flood of them cannot slow down connected clients.
//!
//! Each TLS handshake costs a signature with the edge's key, so only a few run at the
//! same time. The gate closes connections that send nothing, before or after the
//! handshake, and limits the number of connections that never become a session.

#[cfg(test)]
mod tests;

use std::future::poll_fn;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::task::{Context, Poll};

use axum_server::accept::Accept;
use folkmoot_node_core::file_budget::FileBudget;
use folkmoot_transport::Origins;
use folkmoot_wire::limits;
use futures_util::future::{BoxFuture, FutureExt};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio::sync::Semaphore;
use tokio::time::timeout;

use super::file_permits::{self, FilePermits};
use super::first_byte_timeout::FirstByteTimeout;
use super::idle_connections::IdleConnections;
use folkmoot_edge::Admission;

/// What the gate needs to know about a new connection.
pub trait Socket: Send + 'static {
    /// Whether the socket counts against the limit of open files.
    const TAKES_FILE: bool = false;

    /// The address of the client.
    ///
    /// # Errors
    /// When the client has disconnected.
    fn remote(&self) -> io::Result<SocketAddr>;

    /// Ready when a byte has arrived or the connection has ended. The byte stays unread.
    fn poll_first_byte(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<()>>;
}

impl Socket for TcpStream {
    const TAKES_FILE: bool = true;

    fn remote(&self) -> io::Result<SocketAddr> {
        self.peer_addr()
    }

    fn poll_first_byte(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        // Use a peek, because `readable` can report data that is not there.
        self.poll_peek(cx, &mut ReadBuf::new(&mut [0])).map_ok(drop)
    }
}

/// An acceptor that limits how many connections reach the acceptor `inner`.
#[derive(Clone)]
pub struct ConnectionGate<A> {
    inner: A,
    handshakes: Arc<Admission>,
    /// Permits for connections that have not sent a byte yet.
    silent: Arc<Semaphore>,
    /// Counts the silent connections of each IP address.
    silent_origins: Arc<Origins>,
    /// Counts, for each IP address, the connections that are in a TLS handshake or wait for one.
    handshake_origins: Arc<Origins>,
    /// Connections that have finished their handshake, but are not sessions yet.
    idle: Arc<IdleConnections>,
    files: Arc<FilePermits>,
}

/// One IP address may have at most `1 / SILENT_PART` of the connections that have not sent a byte
/// yet.
const SILENT_PART: usize = 8;

impl<A> ConnectionGate<A> {
    /// Creates a gate in front of `inner`. `handshakes` limits the concurrent TLS handshakes.
    pub(super) fn before(inner: A, handshakes: Arc<Admission>) -> Self {
        Self {
            inner,
            handshakes,
            silent: Arc::new(Semaphore::new(limits::SILENT_SOCKETS)),
            silent_origins: Arc::default(),
            handshake_origins: Arc::default(),
            idle: Arc::new(IdleConnections::new(limits::HTTP_SOCKETS)),
            files: Arc::clone(&*file_permits::OF_CLIENTS),
        }
    }

    /// Gives this gate its own small budget of file descriptors, which clients cannot use up.
    pub(super) fn use_reserved_files(&mut self) {
        self.files = FilePermits::new(FileBudget::MONITORING);
    }
}

impl<A, I, S> Accept<I, S> for ConnectionGate<A>
where
    A: Accept<I, S> + Clone + Send + 'static,
    A::Future: Send,
    A::Stream: AsyncRead + AsyncWrite + Unpin + Send,
    A::Service: Send,
    I: Socket,
    S: Send + 'static,
{
    type Stream = FirstByteTimeout<A::Stream>;
    type Service = A::Service;
    type Future = BoxFuture<'static, io::Result<(Self::Stream, A::Service)>>;

    fn accept(&self, mut stream: I, service: S) -> Self::Future {
        let Self {
            inner,
            handshakes,
            silent,
            silent_origins,
            handshake_origins,
            idle,
            files,
        } = self.clone();
        async move {
            let from = stream.remote()?.ip();
            // `inner` takes over connections from other nodes, so these hold this permit only
            // during the handshake.
            let file = I::TAKES_FILE.then(|| files.take()).transpose()?;
            let most = files.for_one_address(limits::SILENT_SOCKETS / SILENT_PART);
            let (Ok(permit), Some(silent_origin)) =
                (silent.try_acquire_owned(), silent_origins.enter(from, most))
            else {
                return Err(refused("too many connections that send nothing"));
            };
            // Wait for the first byte, so that a silent connection takes no handshake slot.
            let first_byte = poll_fn(|cx| stream.poll_first_byte(cx));
            timeout(limits::HANDSHAKE_WAIT, first_byte).await??;
            drop((permit, silent_origin));
            // Derive an address's limit from the number of running handshakes, without the waiting
            // ones. Otherwise an address that stalls in the middle of its handshakes could block
            // all others.
            let most = handshake_origins.most(limits::HANDSHAKES_AT_ONCE, handshakes.waiting() > 0);
            let most = files.for_one_address(most);
            let Some(handshake_origin) = handshake_origins.enter(from, most) else {
                return Err(refused("too many connections from one address"));
            };
            let Some(place) = handshakes.enter().await else {
                return Err(refused("too many new connections"));
            };
            let accepted = inner.accept(stream, service).await;
            drop((place, handshake_origin));
            let (stream, service) = accepted?;
            if file.is_some() && files.are_scarce() {
                idle.close_oldest();
            }
            let stream = FirstByteTimeout::new(stream, limits::HANDSHAKE_WAIT, idle.add());
            Ok((stream.holding(file), service))
        }
        .boxed()
    }
}

fn refused(why: &str) -> io::Error {
    io::Error::new(io::ErrorKind::ConnectionRefused, why)
}
