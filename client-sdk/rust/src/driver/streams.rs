//! Reads the streams that an edge opens for groups, in addition to the first
//! stream. [`crate::core::streams`] decides which stream may be read.

#[cfg(test)]
mod tests;

use std::sync::Arc;

use bytes::Bytes;
use folkmoot_transport::{Connection, FrameRecv, Result, TransportError};
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{ServerFrame, StreamHeader};
use futures_util::future::BoxFuture;
use futures_util::stream::{FuturesUnordered, StreamExt};
use prost::Message;

use crate::core::streams::Streams;

/// A stream. It has no header until the first frame arrives.
struct Stream {
    header: Option<StreamHeader>,
    rx: Box<dyn FrameRecv>,
}

type Accepting = BoxFuture<'static, Result<Option<Box<dyn FrameRecv>>>>;
type Reading = BoxFuture<'static, (Stream, Result<Option<Bytes>>)>;

pub(super) struct GroupStreams {
    connection: Arc<dyn Connection>,
    order: Streams,
    accepting: Accepting,
    reading: FuturesUnordered<Reading>,
    /// Streams that must not be read before a barrier.
    held: Vec<Stream>,
}

impl GroupStreams {
    pub(super) fn new(connection: Arc<dyn Connection>) -> Self {
        Self {
            accepting: accept(&connection),
            connection,
            order: Streams::default(),
            reading: FuturesUnordered::new(),
            held: Vec::new(),
        }
    }

    /// Whether the first stream may be read now.
    pub(super) fn first_goes_on(&self) -> bool {
        self.order.first_goes_on()
    }

    /// Notes a barrier on the first stream.
    pub(super) fn barrier(&mut self, stream: u32) {
        self.order.barrier(stream);
        self.release();
    }

    /// The next frame of a group. `None`: a stream has ended, so the first
    /// stream may continue. Can be cancelled at any time.
    pub(super) async fn next(&mut self) -> Result<Option<Bytes>> {
        loop {
            tokio::select! {
                biased;
                accepted = &mut self.accepting => match accepted? {
                    Some(rx) => {
                        self.accepting = accept(&self.connection);
                        self.read(Stream { header: None, rx });
                    }
                    // The first stream reports why the connection ended.
                    None => self.accepting = Box::pin(std::future::pending()),
                },
                Some((stream, frame)) = self.reading.next() => {
                    let Some(header) = stream.header else {
                        self.begin(stream, frame?)?;
                        continue;
                    };
                    let frame = frame?;
                    if frame.is_some() {
                        self.read(stream);
                    } else {
                        self.order.ended(header.stream);
                        self.release();
                    }
                    return Ok(frame);
                }
            }
        }
    }

    /// Registers a new stream from its first frame, which must be its header.
    fn begin(&mut self, stream: Stream, first: Option<Bytes>) -> Result<()> {
        let frame = first.and_then(|frame| ServerFrame::decode(frame).ok());
        let Some(Body::StreamHeader(header)) = frame.and_then(|frame| frame.body) else {
            return Err(broken("a stream does not start with its header"));
        };
        self.order.began(&header).map_err(broken)?;
        self.held.push(Stream {
            header: Some(header),
            ..stream
        });
        self.release();
        Ok(())
    }

    /// Continues to read the streams that no longer have to wait.
    fn release(&mut self) {
        let order = &self.order;
        let goes_on = |stream: &mut Stream| stream.header.is_none_or(|h| order.goes_on(&h));
        let released: Vec<Stream> = self.held.extract_if(.., goes_on).collect();
        for stream in released {
            self.read(stream);
        }
    }

    fn read(&self, mut stream: Stream) {
        self.reading.push(Box::pin(async move {
            let frame = stream.rx.recv().await;
            (stream, frame)
        }));
    }
}

fn accept(connection: &Arc<dyn Connection>) -> Accepting {
    let connection = Arc::clone(connection);
    Box::pin(async move { connection.accept_one_way().await })
}

/// Creates the error for a protocol violation by the edge.
pub(super) fn broken(reason: impl ToString) -> TransportError {
    TransportError::Protocol {
        reason: reason.to_string(),
    }
}
