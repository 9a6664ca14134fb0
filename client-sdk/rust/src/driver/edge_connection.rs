//! A connection to an edge, with its streams and the frames that wait to be
//! written.

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_transport::{Carrier, Connection, FrameRecv, FrameSend, Result, TransportError};
use folkmoot_wire::Code;
use futures_util::future::{BoxFuture, select};
use tokio::time::{Instant, timeout_at};

use super::dial::Dialed;
use super::last_edge::LastEdge;
use super::streams::{GroupStreams, broken};

/// Maximum number of frames in one write.
const FRAMES_AT_ONCE: usize = 128;

type Receiving<'a> = Pin<&'a mut (dyn Future<Output = (bool, Result<Option<Bytes>>)> + Send)>;
type Writing = BoxFuture<'static, (Box<dyn FrameSend>, Result<()>)>;

/// The state of the sending half of the stream. A write in progress is kept here because it must
/// not be cancelled: that could leave half a frame on the stream.
enum Writer {
    Idle(Box<dyn FrameSend>),
    Busy(Writing),
    Broken,
}

pub(super) struct EdgeConnection {
    edge: String,
    host: String,
    /// Whether the Hello was early data, and no frame has arrived since.
    is_early: bool,
    /// The round trip when the connection was opened.
    first_round_trip: Duration,
    connection: Arc<dyn Connection>,
    rx: Box<dyn FrameRecv>,
    groups: GroupStreams,
    /// Whether the last frame came from the first stream, and not from a
    /// group's stream.
    from_first: bool,
    writer: Writer,
    /// Frames that wait to be written. The limit on open requests bounds their number.
    queue: VecDeque<Bytes>,
}

impl EdgeConnection {
    pub(super) fn new(dialed: Dialed) -> Self {
        Self {
            edge: dialed.edge,
            host: dialed.host,
            is_early: dialed.is_early,
            first_round_trip: dialed.round_trip,
            groups: GroupStreams::new(Arc::clone(&dialed.connection)),
            connection: dialed.connection,
            rx: dialed.stream.rx,
            from_first: false,
            writer: Writer::Idle(dialed.stream.tx),
            queue: VecDeque::new(),
        }
    }

    pub(super) fn edge(&self) -> &str {
        &self.edge
    }

    /// Sets the address under which the client knows this edge.
    pub(super) fn rename(&mut self, edge: &str) {
        edge.clone_into(&mut self.edge);
    }

    pub(super) fn remote(&self) -> SocketAddr {
        self.connection.remote()
    }

    pub(super) fn round_trip(&self) -> Duration {
        let now = self.connection.round_trip();
        now.unwrap_or(self.first_round_trip)
    }

    /// The addresses and the round trip time with which the client can reconnect to this edge.
    pub(super) fn last_edge(&self) -> LastEdge {
        LastEdge {
            edge: self.edge.clone(),
            host: self.host.clone(),
            address: self.remote(),
            round_trip: self.round_trip(),
            connection: self.is_early.then(|| Arc::clone(&self.connection)),
        }
    }

    pub(super) fn is_early(&self) -> bool {
        self.is_early
    }

    pub(super) fn carrier(&self) -> Carrier {
        self.connection.kind()
    }

    pub(super) fn queue(&mut self, frames: Vec<Bytes>) {
        self.queue.extend(frames);
    }

    pub(super) fn close(&self, code: u32, reason: &str) {
        self.connection.close(code, reason);
    }

    /// Handles a barrier frame, which pauses the first stream until `stream` has ended. Fails if
    /// the frame did not arrive on the first stream.
    pub(super) fn barrier(&mut self, stream: u32) -> Result<()> {
        if !self.from_first {
            return Err(broken("a barrier that is not on the first stream"));
        }
        self.groups.barrier(stream);
        Ok(())
    }

    /// Writes waiting frames and receives the next frame. Returns `None` if there was progress but
    /// no frame: call it again. Can be cancelled at any time.
    pub(super) async fn advance(&mut self) -> Result<Option<Bytes>> {
        self.start_writing();
        tokio::select! {
            biased;
            written = write(&mut self.writer) => written.map(|()| None),
            (from_first, frame) = receive(&mut *self.rx, &mut self.groups, self.from_first) => {
                self.from_first = from_first;
                self.is_early &= !matches!(frame, Ok(Some(_)));
                frame
            }
        }
    }

    /// Whether the edge sends anything before `until`. Closes the connection in
    /// any case.
    pub(super) async fn sends_before(mut self, until: Instant) -> bool {
        let heard = timeout_at(until, self.rx.recv()).await;
        self.close(Code::IdleTimeout as u32, Code::IdleTimeout.name());
        matches!(heard, Ok(Ok(Some(_))))
    }

    /// Writes all waiting frames and ends the stream.
    pub(super) async fn finish(&mut self) -> Result<()> {
        loop {
            self.start_writing();
            match &mut self.writer {
                Writer::Idle(tx) => return tx.finish().await,
                Writer::Busy(_) => write(&mut self.writer).await?,
                Writer::Broken => return Err(TransportError::StreamFinished),
            }
        }
    }

    fn start_writing(&mut self) {
        if self.queue.is_empty() || !matches!(self.writer, Writer::Idle(_)) {
            return;
        }
        if let Writer::Idle(mut tx) = std::mem::replace(&mut self.writer, Writer::Broken) {
            let count = self.queue.len().min(FRAMES_AT_ONCE);
            let frames: Vec<Bytes> = self.queue.drain(..count).collect();
            self.writer = Writer::Busy(Box::pin(async move {
                let written = tx.send_many(&frames).await;
                (tx, written)
            }));
        }
    }
}

/// Returns whether the next frame comes from the first stream, and that frame. The first stream and
/// the groups' streams take turns, so that neither starves the other.
async fn receive(
    rx: &mut dyn FrameRecv,
    groups: &mut GroupStreams,
    was_first: bool,
) -> (bool, Result<Option<Bytes>>) {
    let goes_on = groups.first_goes_on();
    let first = pin!(async {
        if !goes_on {
            std::future::pending::<()>().await;
        }
        let frame = rx.recv().await;
        let frame = frame.and_then(|frame| frame.ok_or(TransportError::StreamFinished));
        (true, frame.map(Some))
    });
    let groups = pin!(async { (false, groups.next().await) });
    let (first, groups): (Receiving<'_>, Receiving<'_>) = (first, groups);
    let (one, other) = if was_first {
        (groups, first)
    } else {
        (first, groups)
    };
    select(one, other).await.factor_first().0
}

/// Completes the current write. Waits forever if there is none.
async fn write(writer: &mut Writer) -> Result<()> {
    match writer {
        Writer::Busy(writing) => {
            let (tx, written) = writing.await;
            *writer = Writer::Idle(tx);
            written
        }
        Writer::Idle(_) | Writer::Broken => std::future::pending().await,
    }
}
