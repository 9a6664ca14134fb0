//! Sessions of browsers that cannot use a WebSocket: the same messages as frames on two streams of
//! bytes, over WebTransport or HTTP.
//!
//! Each frame has its length as 4 bytes before it. An empty one is a ping. A length with the highest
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

/// Messages that wait to be written to the client. Beyond it, the edge waits.
const OUT_QUEUE: usize = 8;
/// Marks the length of the close frame.
const CLOSE: u32 = 1 << 31;
/// A ping.
pub const PING: Bytes = Bytes::from_static(&[0; 4]);

/// Creates the connection of a client that sends the bytes `incoming`. The caller sends the returned
/// bytes to the client. Dropping them ends the connection.
pub fn accept_bytes(
    incoming: impl Stream<Item = Result<Bytes>> + Send + 'static,
    remote: SocketAddr,
    options: &WsOptions,
) -> (Arc<dyn Connection>, BoxStream<'static, Bytes>) {
    let max = options.frames.client;
    let (queue, waiting) = mpsc::channel(OUT_QUEUE);
    // Not `sink_map_err`, which panics at the second error.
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

/// One frame, as the client receives it.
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

/// The messages in the bytes of a client. The end of the bytes closes the connection.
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
    // Each step of closing reads to the end, and `unfold` panics if it is read after that.
    Box::pin(messages.fuse())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn the_messages_can_be_read_again_after_their_end() {
        let mut messages = messages(stream::empty(), 100);
        assert!(matches!(messages.next().await, Some(Ok(In::Close(None)))));
        for _ in 0..2 {
            assert!(messages.next().await.is_none());
        }
    }
}
