//! The server side of TLS over TCP. Most clients of an edge are idle most of the time, so an idle
//! stream has no buffer of its own: data passes through thread-local buffers.

#[cfg(test)]
mod tests;

use std::cell::RefCell;
use std::error::Error;
use std::future::poll_fn;
use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use rustls::ServerConfig;
use rustls::server::{ServerConnectionData, UnbufferedServerConnection};
use rustls::unbuffered::{
    ConnectionState, EncodeError, EncodeTlsData, EncryptError, UnbufferedStatus, WriteTraffic,
};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;

/// Maximum length of a record: its header, 16 KiB, and what TLS 1.2 may add (RFC 5246,
/// section 6.2.3).
const RECORD: usize = 5 + 16 * 1024 + 2048;
/// Maximum size of an incomplete message. Only a handshake message can be longer than a
/// record, and Folkmoot's are much shorter than this.
const INCOMPLETE_MAX: usize = 64 * 1024;
/// Maximum number of bytes that are encrypted at once and written together.
const WRITE: usize = 64 * 1024;
/// Maximum number of bytes that encryption adds to one write: 29 bytes for each record, and a key
/// update.
const ENCRYPTION_OVERHEAD: usize = 1024;

thread_local! {
    static INCOMING: RefCell<Vec<u8>> = RefCell::new(vec![0; INCOMPLETE_MAX + RECORD]);
    static OUTGOING: RefCell<Vec<u8>> = RefCell::new(vec![0; WRITE + ENCRYPTION_OVERHEAD]);
}

/// A client's connection.
pub struct TlsStream {
    tcp: TcpStream,
    session: UnbufferedServerConnection,
    /// The received bytes of an incomplete record or handshake message.
    incomplete: Vec<u8>,
    /// Decrypted data, and the number of its bytes that were already read.
    plain: (Vec<u8>, usize),
    /// Encrypted data, and the number of its bytes that were already written.
    sealed: (Vec<u8>, usize),
    /// Whether the client has closed its sending direction.
    ended: bool,
    /// Whether the server has closed its sending direction.
    closed: bool,
    /// Whether the TLS session has failed. It must not be used after that.
    failed: bool,
}

impl TlsStream {
    /// Performs the handshake.
    ///
    /// # Errors
    /// If the client disconnects, or does not use a TLS version of the configuration.
    pub async fn accept(tcp: TcpStream, config: Arc<ServerConfig>) -> io::Result<Self> {
        // Otherwise a write would wait until the client has acknowledged the previous one.
        tcp.set_nodelay(true)?;
        let mut stream = Self {
            tcp,
            session: UnbufferedServerConnection::new(config).map_err(broken)?,
            incomplete: Vec::new(),
            plain: Default::default(),
            sealed: Default::default(),
            ended: false,
            closed: false,
            failed: false,
        };
        poll_fn(|cx| stream.poll_handshake(cx)).await?;
        Ok(stream)
    }

    fn poll_handshake(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        loop {
            ready!(self.poll_sealed(cx))?;
            if !self.session.is_handshaking() {
                return Poll::Ready(Ok(()));
            }
            ready!(self.poll_incoming(cx, &mut empty_read_buffer()))?;
        }
    }

    /// Reads from the socket once and decrypts. `into` receives as much plaintext as fits, and
    /// `plain` keeps the rest.
    fn poll_incoming(
        &mut self,
        cx: &mut Context<'_>,
        into: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        INCOMING.with_borrow_mut(|buffer| {
            let incomplete = self.incomplete.len();
            if incomplete > INCOMPLETE_MAX {
                return Poll::Ready(Err(broken("a handshake message is too long")));
            }
            buffer[..incomplete].copy_from_slice(&self.incomplete);
            let mut read = ReadBuf::new(&mut buffer[incomplete..incomplete + RECORD]);
            ready!(Pin::new(&mut self.tcp).poll_read(cx, &mut read))?;
            let end = incomplete + read.filled().len();
            if end == incomplete {
                // The client ended the connection without closing TLS, so data may be
                // missing.
                return Poll::Ready(Err(io::ErrorKind::UnexpectedEof.into()));
            }
            let (done, _) = self.process(&mut buffer[..end], into, |_| Ok(0))?;
            self.incomplete = buffer[done..end].to_vec();
            Poll::Ready(Ok(()))
        })
    }

    /// Processes received records, and decrypts their data into `into`. Returns the number of
    /// processed bytes, and the result of `produce`. That callback encrypts outgoing data once all
    /// records are processed; the result is `None` if the session cannot send.
    fn process(
        &mut self,
        incoming: &mut [u8],
        into: &mut ReadBuf<'_>,
        produce: impl FnOnce(&mut Encrypter<'_>) -> Result<usize, EncryptError>,
    ) -> io::Result<(usize, Option<usize>)> {
        if self.failed {
            return Err(io::ErrorKind::BrokenPipe.into());
        }
        let processed = self.process_records(incoming, into, produce);
        if processed.is_err() {
            self.failed = true;
            self.send_alert();
        }
        processed
    }

    /// Sends the client a TLS alert with the reason of the failure, if that is possible without
    /// waiting. The failed session must be used for nothing else: it may refer to bytes that are no
    /// longer in the buffer, and would panic on reading them.
    fn send_alert(&mut self) {
        while self.session.wants_write() {
            let state = self.session.process_tls_records(&mut []).state;
            let Ok(ConnectionState::EncodeTlsData(mut data)) = state else {
                break;
            };
            if encode(&mut data, &mut self.sealed.0).is_err() {
                break;
            }
        }
        let (sealed, written) = &mut self.sealed;
        if let Ok(more) = self.tcp.try_write(&sealed[*written..]) {
            *written += more;
        }
    }

    /// Does the work of `process`, without marking the session as failed after an error.
    fn process_records(
        &mut self,
        incoming: &mut [u8],
        into: &mut ReadBuf<'_>,
        produce: impl FnOnce(&mut Encrypter<'_>) -> Result<usize, EncryptError>,
    ) -> io::Result<(usize, Option<usize>)> {
        let mut done = 0;
        loop {
            let UnbufferedStatus { mut discard, state } =
                self.session.process_tls_records(&mut incoming[done..]);
            match state.map_err(broken)? {
                ConnectionState::ReadTraffic(mut traffic) => {
                    while let Some(record) = traffic.next_record() {
                        let record = record.map_err(broken)?;
                        discard += record.discard;
                        let now = record.payload.len().min(into.remaining());
                        let (now, later) = record.payload.split_at(now);
                        into.put_slice(now);
                        self.plain.0.extend_from_slice(later);
                    }
                }
                ConnectionState::EncodeTlsData(mut data) => encode(&mut data, &mut self.sealed.0)?,
                ConnectionState::TransmitTlsData(data) => data.done(),
                ConnectionState::PeerClosed => self.ended = true,
                ConnectionState::WriteTraffic(mut traffic) => {
                    let produced = produce(&mut traffic).map_err(broken)?;
                    return Ok((done + discard, Some(produced)));
                }
                ConnectionState::BlockedHandshake | ConnectionState::Closed => {
                    return Ok((done + discard, None));
                }
                // For example early data, which the configurations do not allow.
                other => return Err(broken(format!("unexpected state {other:?}"))),
            }
            done += discard;
        }
    }

    /// Lets `produce` encrypt outgoing data, and returns the number of bytes that it has produced.
    fn seal(
        &mut self,
        produce: impl FnOnce(&mut Encrypter<'_>) -> Result<usize, EncryptError>,
    ) -> io::Result<usize> {
        let mut incomplete = std::mem::take(&mut self.incomplete);
        let (done, produced) = self.process(&mut incomplete, &mut empty_read_buffer(), produce)?;
        incomplete.drain(..done);
        self.incomplete = incomplete;
        produced.ok_or_else(|| io::ErrorKind::BrokenPipe.into())
    }

    /// Writes the rest of the encrypted data.
    fn poll_sealed(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let (sealed, written) = &mut self.sealed;
        while *written < sealed.len() {
            let more = ready!(Pin::new(&mut self.tcp).poll_write(cx, &sealed[*written..]))?;
            if more == 0 {
                return Poll::Ready(Err(io::ErrorKind::WriteZero.into()));
            }
            *written += more;
        }
        self.sealed = Default::default();
        Poll::Ready(Ok(()))
    }

    /// Writes as much of `buffer` as possible now, and keeps the rest.
    fn write_now(&mut self, cx: &mut Context<'_>, buffer: &[u8]) -> io::Result<()> {
        let mut written = 0;
        // Write directly only if no earlier data is waiting, to keep the order.
        if self.sealed.0.is_empty()
            && let Poll::Ready(now) = Pin::new(&mut self.tcp).poll_write(cx, buffer)?
        {
            written = now;
        }
        self.sealed.0.extend_from_slice(&buffer[written..]);
        Ok(())
    }
}

/// rustls's handle for encrypting outgoing data.
type Encrypter<'c> = WriteTraffic<'c, ServerConnectionData>;

/// A read buffer without capacity, so that all decrypted data is kept in `TlsStream::plain`.
fn empty_read_buffer() -> ReadBuf<'static> {
    ReadBuf::new(&mut [])
}

fn broken(error: impl Into<Box<dyn Error + Send + Sync>>) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, error)
}

fn encode(
    data: &mut EncodeTlsData<'_, ServerConnectionData>,
    sealed: &mut Vec<u8>,
) -> io::Result<()> {
    let before = sealed.len();
    match data.encode(&mut []) {
        Err(EncodeError::InsufficientSize(size)) => {
            sealed.resize(before + size.required_size, 0);
            data.encode(&mut sealed[before..]).map_err(broken)?;
            Ok(())
        }
        Ok(_) => Ok(()),
        Err(error) => Err(broken(error)),
    }
}

impl AsyncRead for TlsStream {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let this = self.get_mut();
        let before = buf.filled().len();
        loop {
            let (plain, taken) = &mut this.plain;
            if *taken < plain.len() {
                let more = buf.remaining().min(plain.len() - *taken);
                buf.put_slice(&plain[*taken..*taken + more]);
                *taken += more;
                if *taken == plain.len() {
                    this.plain = Default::default();
                }
            }
            if buf.filled().len() > before || buf.remaining() == 0 || this.ended {
                return Poll::Ready(Ok(()));
            }
            ready!(this.poll_incoming(cx, buf))?;
        }
    }
}

impl AsyncWrite for TlsStream {
    fn poll_write(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &[u8],
    ) -> Poll<io::Result<usize>> {
        let this = self.get_mut();
        ready!(this.poll_sealed(cx))?;
        let now = &buf[..buf.len().min(WRITE)];
        OUTGOING.with_borrow_mut(|buffer| {
            let sealed = this.seal(|encrypter| encrypter.encrypt(now, buffer))?;
            this.write_now(cx, &buffer[..sealed])?;
            Poll::Ready(Ok(now.len()))
        })
    }

    fn poll_flush(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.get_mut().poll_sealed(cx)
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let this = self.get_mut();
        if !this.closed {
            this.closed = true;
            OUTGOING.with_borrow_mut(|buffer| {
                let sealed = this.seal(|encrypter| encrypter.queue_close_notify(buffer))?;
                this.write_now(cx, &buffer[..sealed])
            })?;
        }
        ready!(this.poll_sealed(cx))?;
        Pin::new(&mut this.tcp).poll_shutdown(cx)
    }
}
