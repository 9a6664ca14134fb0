//! Separates the connections of nodes from other connections on the HTTPS port. Nodes get a TLS
//! configuration of their own, because browsers would ask their users for a certificate if the port
//! requested one from every peer.

use std::io;
use std::sync::Arc;

use axum_server::accept::Accept;
use folkmoot_wire::limits;
use folkmoot_wire::version::ALPN_NODE;
use futures_util::future::{BoxFuture, FutureExt};
use rustls::server::Acceptor;
use tokio::net::TcpStream;
use tokio::time::timeout;

use super::NodeTcp;

/// Maximum size of a node's TLS `ClientHello`, in bytes. The message has about 250 bytes, and
/// arrives in one packet.
const HELLO: usize = 512;

/// An acceptor that handles the connections of nodes, and passes all others to `clients`.
#[derive(Clone)]
pub struct NodeAcceptor<A> {
    nodes: Arc<NodeTcp>,
    clients: A,
}

impl<A> NodeAcceptor<A> {
    /// Puts an acceptor for nodes before the one for clients. The caller limits the number of
    /// handshakes, and the wait for the first byte.
    pub fn before(clients: A, nodes: Arc<NodeTcp>) -> Self {
        Self { nodes, clients }
    }
}

impl<A, S> Accept<TcpStream, S> for NodeAcceptor<A>
where
    A: Accept<TcpStream, S> + Clone + Send + 'static,
    A::Future: Send,
    S: Send + 'static,
{
    type Stream = A::Stream;
    type Service = A::Service;
    type Future = BoxFuture<'static, io::Result<(A::Stream, A::Service)>>;

    fn accept(&self, socket: TcpStream, service: S) -> Self::Future {
        let Self { nodes, clients } = self.clone();
        async move {
            if !is_node(&socket).await? {
                return clients.accept(socket, service).await;
            }
            // The future is boxed, so that its size does not add to the task of every client.
            Box::pin(timeout(limits::HANDSHAKE_TIME, nodes.accept(socket))).await??;
            // Return an error, so that the HTTP server leaves the connection alone.
            Err(io::Error::other("the connection belongs to a node"))
        }
        .boxed()
    }
}

/// Whether the peer requests the ALPN protocol of nodes. Only peeks, so the bytes stay in the
/// socket.
async fn is_node(socket: &TcpStream) -> io::Result<bool> {
    let mut first = [0; HELLO];
    let len = socket.peek(&mut first).await?;
    let mut acceptor = Acceptor::default();
    acceptor.read_tls(&mut &first[..len])?;
    let Ok(Some(accepted)) = acceptor.accept() else {
        return Ok(false);
    };
    let hello = accepted.client_hello();
    let mut protocols = hello.alpn().into_iter().flatten();
    Ok(protocols.any(|protocol| protocol == ALPN_NODE))
}
