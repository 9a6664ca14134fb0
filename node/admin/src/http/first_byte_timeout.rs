//! A stream that fails if the client does not send the head of its first request in time.
//! It counts as an idle connection until it becomes a WebSocket.

use std::future::Future;
use std::io::{self, IoSlice};
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Sleep, sleep};

use super::file_permits::FilePermit;
use super::idle_connections::IdleConnection;

/// Number of consecutive line ends that end the head of a request. After the head, the timeouts of
/// the HTTP server apply.
const HEAD_END: usize = 2;

/// First bytes of an HTTP/2 connection. This server does not offer HTTP/2, because the
/// HTTP library does not limit how long such a connection may send no request. A client
/// that negotiates no protocol can still try it.
const HTTP2: [u8; 4] = *b"PRI ";

/// First bytes of the response that turns the connection into a WebSocket. From then on
/// the edge counts it as a session.
const WEBSOCKET: &[u8] = b"HTTP/1.1 101";

/// A stream whose reads fail if the head of the first request does not arrive in time. Reads and
/// writes also fail once a newer connection has evicted this one from the idle connections.
pub struct FirstByteTimeout<S> {
    inner: S,
    /// The first bytes that the client sent.
    first_bytes: [u8; HTTP2.len()],
    /// Number of bytes that the client sent.
    read: usize,
    /// Number of consecutive line ends at the end of the bytes read so far, up to [`HEAD_END`].
    line_ends: usize,
    /// The deadline for the head of the first request; `None` once that has arrived.
    deadline: Option<Pin<Box<Sleep>>>,
    /// This connection's entry among the idle connections; `None` once it is a WebSocket.
    idle: Option<IdleConnection>,
    /// The permit for the connection's file descriptor; `None` if it uses none.
    file: Option<FilePermit>,
}

impl<S> FirstByteTimeout<S> {
    pub(super) fn new(inner: S, within: Duration, idle: IdleConnection) -> Self {
        Self {
            inner,
            first_bytes: [0; HTTP2.len()],
            read: 0,
            line_ends: 0,
            deadline: Some(Box::pin(sleep(within))),
            idle: Some(idle),
            file: None,
        }
    }

    pub(super) fn holding(mut self, file: Option<FilePermit>) -> Self {
        self.file = file;
        self
    }

    /// Counts this connection as a session instead of an idle one. Fails if sessions have used up
    /// their file descriptors.
    fn begin_session(&mut self) -> io::Result<()> {
        if let Some(file) = &mut self.file {
            file.begin_session()?;
        }
        self.idle = None;
        Ok(())
    }

    /// Counts the connection as a session, and lifts the deadline, because a call has its own.
    pub(super) fn begin_call(&mut self) -> io::Result<()> {
        self.deadline = None;
        self.begin_session()
    }

    /// Notices the response that turns this connection into a WebSocket.
    fn watch_response(&mut self, response: &[u8]) -> io::Result<()> {
        if self.idle.is_some() && response.starts_with(WEBSOCKET) {
            self.begin_session()?;
        }
        Ok(())
    }

    /// Fails if a newer connection has evicted this one. Writes check this too, because the server
    /// stops reading while a client does not read its response.
    fn check_replaced(&mut self, cx: &mut Context<'_>) -> io::Result<()> {
        let replaced = |idle: &mut IdleConnection| idle.poll_replaced(cx).is_ready();
        if self.idle.as_mut().is_some_and(replaced) {
            self.idle = None;
            return Err(io::ErrorKind::ConnectionAborted.into());
        }
        Ok(())
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for FirstByteTimeout<S> {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let this = self.get_mut();
        this.check_replaced(cx)?;
        let before = buf.filled().len();
        let polled = Pin::new(&mut this.inner).poll_read(cx, buf);
        let Some(deadline) = &mut this.deadline else {
            return polled;
        };
        for byte in &buf.filled()[before..] {
            if let Some(place) = this.first_bytes.get_mut(this.read) {
                *place = *byte;
            }
            this.read += 1;
            match byte {
                b'\n' => this.line_ends += 1,
                b'\r' => {}
                _ => this.line_ends = 0,
            }
            if this.line_ends == HEAD_END {
                break;
            }
        }
        if this.first_bytes == HTTP2 {
            return Poll::Ready(Err(io::ErrorKind::InvalidData.into()));
        }
        if this.line_ends == HEAD_END {
            this.deadline = None;
        } else if polled.is_pending() && deadline.as_mut().poll(cx).is_ready() {
            return Poll::Ready(Err(io::ErrorKind::TimedOut.into()));
        }
        polled
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for FirstByteTimeout<S> {
    fn poll_write(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &[u8],
    ) -> Poll<io::Result<usize>> {
        let this = self.get_mut();
        this.watch_response(buf)?;
        this.check_replaced(cx)?;
        Pin::new(&mut this.inner).poll_write(cx, buf)
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bufs: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let this = self.get_mut();
        if let Some(first) = bufs.first() {
            this.watch_response(first)?;
        }
        this.check_replaced(cx)?;
        Pin::new(&mut this.inner).poll_write_vectored(cx, bufs)
    }

    fn is_write_vectored(&self) -> bool {
        self.inner.is_write_vectored()
    }

    fn poll_flush(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let this = self.get_mut();
        this.check_replaced(cx)?;
        Pin::new(&mut this.inner).poll_flush(cx)
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.get_mut().inner).poll_shutdown(cx)
    }
}
