//! Connections of browsers that cannot use a WebSocket. The WebSocket messages travel as frames on
//! two byte streams, over WebTransport or HTTP.
//!
//! Each frame has a length prefix of 4 bytes. An empty frame is a ping. A length with the highest
//! bit set begins the close frame: a code (2 bytes) and a reason, as in a WebSocket.

use std::future::ready;
use std::net::SocketAddr;
use std::sync::Arc;

use bytes::{BufMut, Bytes, BytesMut};
use futures_util::SinkExt;
use futures_util::stream::{self, BoxStream, Stream, StreamExt};
use tokio::sync::mpsc;
use tokio_util::sync::{PollSendError, PollSender};

use super::WsOptions;
use super::connection::WsConnection;
use super::shared::{In, InStream, Out};
use crate::deframe::Deframer;
use crate::error::{Result, TransportError};
use crate::port::{Connection, PeerKind};

/// Maximum number of messages that are queued for the client. When the queue is full, the edge
/// waits.
const OUT_QUEUE: usize = 8;
/// The bit in a length prefix that marks the close frame.
const CLOSE: u32 = 1 << 31;
/// An encoded ping: a frame of length 0.
pub const PING: Bytes = Bytes::from_static(&[0; 4]);

/// Creates the connection of a client that sends the bytes `incoming`. Also returns the stream of
/// bytes that the caller must send to the client. Dropping that stream ends the connection.
pub fn accept_bytes(
    incoming: impl Stream<Item = Result<Bytes>> + Send + 'static,
    remote: SocketAddr,
    options: &WsOptions,
) -> (Arc<dyn Connection>, BoxStream<'static, Bytes>) {
    let max = options.frames.client;
    let (queue, waiting) = mpsc::channel(OUT_QUEUE);
    // Convert errors with `with`, because `sink_map_err` panics at the second error.
    let sink = PollSender::new(queue).with(|out| ready(Ok::<Out, TransportError>(out)));
    let connection = WsConnection::new(
        PeerKind::Client,
        remote,
        max,
        options.counters.clone(),
        (Box::pin(sink), messages(incoming, max)),
    );
    let outgoing = stream::unfold(waiting, |mut waiting| async move {
        let out = waiting.recv().await?;
        Some((encode(&out), waiting))
    });
    (Arc::new(connection), outgoing.fuse().boxed())
}

impl<T> From<PollSendError<T>> for TransportError {
    fn from(_: PollSendError<T>) -> Self {
        Self::lost("the client no longer receives")
    }
}

/// Encodes one frame for the client by adding its length prefix.
#[must_use]
pub fn frame(bytes: &[u8]) -> Bytes {
    let mut out = BytesMut::with_capacity(4 + bytes.len());
    out.put_u32(bytes.len() as u32);
    out.put_slice(bytes);
    out.freeze()
}

fn encode(out: &Out) -> Bytes {
    match out {
        Out::Frame(bytes) => frame(bytes),
        Out::Ping => PING,
        Out::Close(code, reason) => {
            let len = 2 + reason.len();
            let mut out = BytesMut::with_capacity(4 + len);
            out.put_u32(CLOSE | len as u32);
            out.put_u16(*code);
            out.put_slice(reason.as_bytes());
            out.freeze()
        }
    }
}

/// Decodes the messages in a client's byte stream. The end of that stream closes the connection.
fn messages(chunks: impl Stream<Item = Result<Bytes>> + Send + 'static, max: usize) -> InStream {
    let state = Some((chunks.boxed(), Deframer::new(max)));
    let messages = stream::unfold(state, |state| async move {
        let (mut chunks, mut deframer) = state?;
        let message = loop {
            match deframer.next() {
                Ok(Some(frame)) if frame.is_empty() => break Ok(In::Control),
                Ok(Some(frame)) => break Ok(In::Frame(frame)),
                Ok(None) => {}
                Err(error) => return Some((Err(error), None)),
            }
            match chunks.next().await {
                Some(Ok(chunk)) => deframer.push(chunk),
                Some(Err(error)) => return Some((Err(error), None)),
                None if deframer.between_frames() => return Some((Ok(In::Close(None)), None)),
                None => return Some((Err(TransportError::Truncated), None)),
            }
        };
        Some((message, Some((chunks, deframer))))
    });
    // Closing reads to the end of the stream several times, and without `fuse`, `unfold` would
    // panic when it is polled after its end.
    Box::pin(messages.fuse())
}

#[cfg(test)]
mod tests;
