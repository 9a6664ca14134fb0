//! Separates the connections of calls from HTTP on the HTTPS port. After the TLS handshake, TURN
//! begins with the byte 0, and HTTP with a letter.

use std::io;
use std::sync::Arc;

use axum_server::accept::Accept;
use folkmoot_node_core::boot::NodeForwarder;
use futures_util::future::{BoxFuture, FutureExt};
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncWrite, BufReader};

use super::connection_gate::Socket;
use super::first_byte_timeout::FirstByteTimeout;

/// An acceptor that hands the connections of calls to the forwarder. It wraps the connection gate,
/// whose limits apply until the first byte has arrived.
#[derive(Clone)]
pub struct RelayAcceptor<A> {
    pub(super) gate: A,
    /// The forwarder (the media server for calls). `None` if all connections are treated as HTTP.
    pub(super) calls: Option<Arc<NodeForwarder>>,
}

impl<A, I, T, S> Accept<I, S> for RelayAcceptor<A>
where
    A: Accept<I, S, Stream = FirstByteTimeout<T>> + Clone + Send + 'static,
    A::Future: Send,
    A::Service: Send,
    I: Socket,
    T: AsyncRead + AsyncWrite + Unpin + Send,
    S: Send + 'static,
{
    type Stream = BufReader<FirstByteTimeout<T>>;
    type Service = A::Service;
    type Future = BoxFuture<'static, io::Result<(Self::Stream, A::Service)>>;

    fn accept(&self, socket: I, service: S) -> Self::Future {
        let Self { gate, calls } = self.clone();
        async move {
            let from = socket.remote()?;
            let (stream, service) = gate.accept(socket, service).await?;
            // The buffer only holds the first byte: later reads bypass it.
            let mut stream = BufReader::with_capacity(1, stream);
            let Some(calls) = calls else {
                return Ok((stream, service));
            };
            let first = stream.fill_buf().await?.first().copied();
            if first.ok_or(io::ErrorKind::UnexpectedEof)? != 0 {
                return Ok((stream, service));
            }
            stream.get_mut().begin_call()?;
            // Box this future, so that it does not enlarge the task of every client.
            Box::pin(calls.forwarder.relay(stream, from)).await;
            // Return an error, so that the HTTP server does not try to serve this connection.
            Err(io::Error::other("the connection belonged to a call"))
        }
        .boxed()
    }
}
