//! Writes frames straight into the TLS or TCP stream below a WebSocket.
//!
//! - The write buffer of the WebSocket library never shrinks. After one page of history, it would
//!   be the largest part of a connection's memory.
//! - In a large group, the state of a connection has left the processor's caches before the next
//!   message comes. Passing through the session's task and the library would then cost nearly as
//!   much as the system call itself.

use std::io::{self, IoSlice};
use std::pin::Pin;
use std::sync::{Arc, Weak};
use std::task::{Context, Poll, Waker, ready};

use axum::Extension;
use axum::middleware::AddExtension;
use axum_server::accept::Accept;
use bytes::{Buf, BufMut, Bytes};
use futures_util::future::{BoxFuture, FutureExt};
use parking_lot::Mutex;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tower_layer::Layer;

use super::WRITE_BUFFER;

/// The first byte of an unfragmented binary message (RFC 6455, section 5.2).
const BINARY: u8 = 0x82;
/// The longest header of an unmasked frame.
const HEADER_MAX: usize = 10;

/// Wraps an acceptor, and adds a [`DirectWriter`] to the extensions of each HTTP request.
#[derive(Clone)]
pub struct DirectAcceptor<A>(pub A);

impl<A, I, S> Accept<I, S> for DirectAcceptor<A>
where
    A: Accept<I, S>,
    A::Future: Send + 'static,
    A::Stream: AsyncWrite + Unpin + Send + 'static,
{
    type Stream = SharedStream<A::Stream>;
    type Service = AddExtension<A::Service, DirectWriter>;
    type Future = BoxFuture<'static, io::Result<(Self::Stream, Self::Service)>>;

    fn accept(&self, socket: I, service: S) -> Self::Future {
        let accepting = self.0.accept(socket, service);
        async move {
            let (stream, service) = accepting.await?;
            let (stream, writer) = SharedStream::new(stream);
            Ok((stream, Extension(writer).layer(service)))
        }
        .boxed()
    }
}

/// A handle for writing directly to the stream on which a request has arrived. A WebSocket over
/// HTTP/2 must not use it.
#[derive(Clone)]
pub struct DirectWriter(pub(super) Weak<dyn WriteNow>);

/// The result of a write that does not wait.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Written {
    Nothing,
    /// The write is incomplete. The stream buffers the rest until it is flushed.
    Part,
    All,
}

pub(super) trait WriteNow: Send + Sync {
    /// Writes encoded messages without waiting. Writes nothing if an earlier write is not flushed
    /// yet.
    fn write_now(&self, bytes: &[u8]) -> Written;
    /// Buffers frames from the start of `frames`, until their size exceeds [`WRITE_BUFFER`].
    /// Returns how many it took: 0 if an earlier write is not flushed yet. The next flush writes
    /// them, and frees the buffer.
    fn buffer(&self, frames: &[Bytes]) -> usize;
}

/// Encodes the frames as a server's WebSocket messages, which are unmasked.
pub(super) fn messages(frames: &[Bytes]) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(frames.iter().map(|frame| HEADER_MAX + frame.len()).sum());
    for frame in frames {
        match frame.len() {
            len @ 0..126 => bytes.put_slice(&[BINARY, len as u8]),
            len @ 126..65_536 => {
                bytes.put_slice(&[BINARY, 126]);
                bytes.put_u16(len as u16);
            }
            len => {
                bytes.put_slice(&[BINARY, 127]);
                bytes.put_u64(len as u64);
            }
        }
        bytes.put_slice(frame);
    }
    bytes
}

/// A stream that the HTTP server shares with a [`DirectWriter`].
pub struct SharedStream<S>(Arc<Mutex<State<S>>>);

struct State<S> {
    stream: S,
    /// The bytes of the last direct write that the stream has not accepted yet.
    rest: Bytes,
    /// Whether no write has begun since the last flush. Only then is a direct write safe: the
    /// stream is between two messages, and there is no waiting writer whose waker it would replace.
    is_flushed: bool,
}

impl<S: AsyncWrite + Unpin + Send + 'static> SharedStream<S> {
    pub(super) fn new(stream: S) -> (Self, DirectWriter) {
        let state = Arc::new(Mutex::new(State {
            stream,
            rest: Bytes::new(),
            is_flushed: true,
        }));
        let writer: Weak<Mutex<State<S>>> = Arc::downgrade(&state);
        (Self(state), DirectWriter(writer))
    }
}

impl<S: AsyncWrite + Unpin + Send> WriteNow for Mutex<State<S>> {
    fn write_now(&self, bytes: &[u8]) -> Written {
        let state = &mut *self.lock();
        if !state.is_flushed {
            return Written::Nothing;
        }
        let cx = &mut Context::from_waker(Waker::noop());
        let Poll::Ready(Ok(taken)) = Pin::new(&mut state.stream).poll_write(cx, bytes) else {
            return Written::Nothing;
        };
        if taken == bytes.len()
            && let Poll::Ready(Ok(())) = Pin::new(&mut state.stream).poll_flush(cx)
        {
            return Written::All;
        }
        state.rest = Bytes::copy_from_slice(&bytes[taken..]);
        state.is_flushed = false;
        Written::Part
    }

    fn buffer(&self, frames: &[Bytes]) -> usize {
        let state = &mut *self.lock();
        if !state.is_flushed {
            return 0;
        }
        let (mut count, mut bytes) = (0, 0);
        while count < frames.len() && bytes <= WRITE_BUFFER {
            bytes += frames[count].len();
            count += 1;
        }
        state.rest = Bytes::from(messages(&frames[..count]));
        state.is_flushed = false;
        count
    }
}

impl<S: AsyncWrite + Unpin> State<S> {
    /// Writes the rest of the last direct write, and then returns the stream.
    fn poll_stream(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<Pin<&mut S>>> {
        self.is_flushed = false;
        while !self.rest.is_empty() {
            match ready!(Pin::new(&mut self.stream).poll_write(cx, &self.rest))? {
                0 => return Poll::Ready(Err(io::ErrorKind::WriteZero.into())),
                all if all == self.rest.len() => self.rest = Bytes::new(),
                part => self.rest.advance(part),
            }
        }
        Poll::Ready(Ok(Pin::new(&mut self.stream)))
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for SharedStream<S> {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0.lock().stream).poll_read(cx, buf)
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for SharedStream<S> {
    fn poll_write(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &[u8],
    ) -> Poll<io::Result<usize>> {
        ready!(self.0.lock().poll_stream(cx))?.poll_write(cx, buf)
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bufs: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        ready!(self.0.lock().poll_stream(cx))?.poll_write_vectored(cx, bufs)
    }

    fn is_write_vectored(&self) -> bool {
        self.0.lock().stream.is_write_vectored()
    }

    fn poll_flush(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let state = &mut *self.0.lock();
        ready!(ready!(state.poll_stream(cx))?.poll_flush(cx))?;
        state.is_flushed = true;
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        ready!(self.0.lock().poll_stream(cx))?.poll_shutdown(cx)
    }
}

#[cfg(test)]
mod tests;
