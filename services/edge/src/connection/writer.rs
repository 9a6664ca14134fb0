//! Writes the queued frames to the client, on all streams of the session at the same time.

#[cfg(test)]
mod tests;

use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_transport::{Connection, FrameSend, Result};
use folkmoot_wire::Code;
use futures_util::future::{BoxFuture, Either, select};
use futures_util::poll;
use tokio::time::{Instant, timeout_at};

use crate::outbound::{Batch, Outbound};

type Stream = Box<dyn FrameSend>;
/// A write in progress. It yields the stream, unless the write has ended that stream.
type Writing = BoxFuture<'static, Result<Option<Stream>>>;

/// Writes until the queue is closed and empty. Returns the main stream if it still works.
///
/// The session fails if none of its writes finishes within `stall`. A single stream may take
/// longer, because the streams share the bandwidth of the client.
pub(super) async fn write(
    outbound: Arc<Outbound>,
    connection: Arc<dyn Connection>,
    main: Stream,
    stall: Duration,
) -> Option<Stream> {
    let mut idle = vec![(0, main)];
    let mut busy: Vec<(u32, Writing)> = Vec::new();
    let mut stalled_since = None;
    loop {
        let free = |number| busy.iter().all(|(other, _)| *other != number);
        let (number, written) = if let Some(Batch { stream, frames }) = outbound.take(free) {
            let at = idle.iter().position(|(number, _)| *number == stream);
            let mut writing: Writing = match at.map(|at| idle.swap_remove(at).1) {
                Some(tx) => Box::pin(send(tx, frames)),
                None => Box::pin(open(Arc::clone(&connection), frames)),
            };
            // Most writes finish at once.
            match poll!(&mut writing) {
                Poll::Ready(written) => (stream, written),
                Poll::Pending => {
                    busy.push((stream, writing));
                    continue;
                }
            }
        } else if busy.is_empty() {
            if outbound.is_done() {
                break;
            }
            // Frees the memory of the list while the session is idle.
            busy = Vec::new();
            outbound.filled().await;
            continue;
        } else {
            let until = *stalled_since.get_or_insert_with(Instant::now) + stall;
            match Box::pin(timeout_at(until, next_written(&mut busy, &outbound))).await {
                Ok(Some(written)) => written,
                Ok(None) => continue,
                Err(_) => {
                    outbound.fail(Code::SlowConsumer);
                    return None;
                }
            }
        };
        stalled_since = None;
        match written {
            Ok(tx) => idle.extend(tx.map(|tx| (number, tx))),
            Err(error) => {
                outbound.fail(error.code());
                return None;
            }
        }
    }
    let main = idle.into_iter().find(|(number, _)| *number == 0);
    main.map(|(_, tx)| tx)
}

/// Waits for the next finished write, and returns the number of its stream with the result. Returns
/// `None` earlier if the queue may have new frames.
async fn next_written(
    busy: &mut Vec<(u32, Writing)>,
    outbound: &Outbound,
) -> Option<(u32, Result<Option<Stream>>)> {
    let written = poll_fn(|context| {
        for at in 0..busy.len() {
            if let Poll::Ready(written) = busy[at].1.as_mut().poll(context) {
                return Poll::Ready((busy.swap_remove(at).0, written));
            }
        }
        Poll::Pending
    });
    match select(written, pin!(outbound.filled())).await {
        Either::Left((written, _)) => Some(written),
        Either::Right(_) => None,
    }
}

/// Writes frames to a stream, or ends the stream if there are none.
async fn send(mut tx: Stream, frames: Vec<Bytes>) -> Result<Option<Stream>> {
    if frames.is_empty() {
        // An error here does not matter: the client may have ended the connection already.
        let _ = tx.finish().await;
        return Ok(None);
    }
    tx.send_many(&frames).await?;
    Ok(Some(tx))
}

/// Opens a stream and writes its first frames.
async fn open(connection: Arc<dyn Connection>, frames: Vec<Bytes>) -> Result<Option<Stream>> {
    let tx = connection.open_one_way().await?;
    send(tx, frames).await
}
