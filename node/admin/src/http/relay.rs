//! Separates the connections of calls from HTTP on the HTTPS port. After the TLS handshake, TURN
//! begins with the byte 0, and HTTP with a letter.

use std::io::{self, IoSlice};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use axum_server::accept::Accept;
use folkmoot_node_core::boot::NodeForwarder;
use futures_util::future::{BoxFuture, FutureExt};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, ReadBuf};

use super::connection_gate::Socket;
use super::first_byte_timeout::FirstByteTimeout;

/// An acceptor that hands the connections of calls to the forwarder. It wraps the connection gate,
/// whose limits apply until the first byte has arrived.
#[derive(Clone)]
pub struct RelayAcceptor<A> {
    pub(super) gate: A,
    /// `None`: all connections are HTTP.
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
    type Stream = PeekedStream<FirstByteTimeout<T>>;
    type Service = A::Service;
    type Future = BoxFuture<'static, io::Result<(Self::Stream, A::Service)>>;

    fn accept(&self, socket: I, service: S) -> Self::Future {
        let Self { gate, calls } = self.clone();
        async move {
            let from = socket.remote()?;
            let (mut stream, service) = gate.accept(socket, service).await?;
            let Some(calls) = calls else {
                return Ok((
                    PeekedStream {
                        first: None,
                        stream,
                    },
                    service,
                ));
            };
            let first = Some(stream.read_u8().await?);
            if first != Some(0) {
                return Ok((PeekedStream { first, stream }, service));
            }
            let (stream, _file) = stream.into_inner()?;
            // Box this future, so that it does not enlarge the task of every client.
            Box::pin(calls.forwarder.relay(PeekedStream { first, stream }, from)).await;
            // Return an error, so that the HTTP server does not try to serve this connection.
            Err(io::Error::other("the connection belonged to a call"))
        }
        .boxed()
    }
}

/// A stream that replays its first byte, which has already been read.
pub struct PeekedStream<S> {
    first: Option<u8>,
    stream: S,
}

impl<S: AsyncRead + Unpin> AsyncRead for PeekedStream<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        match self.first.take_if(|_| buf.remaining() > 0) {
            Some(first) => {
                buf.put_slice(&[first]);
                Poll::Ready(Ok(()))
            }
            None => Pin::new(&mut self.stream).poll_read(cx, buf),
        }
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for PeekedStream<S> {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &[u8],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(cx, buf)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bufs: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write_vectored(cx, bufs)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}
