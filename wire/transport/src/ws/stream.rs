//! The stream of a WebSocket.

use std::sync::Arc;
use std::sync::atomic::Ordering::SeqCst;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_wire::limits;
use futures_util::{SinkExt, StreamExt};
use tokio::time::timeout;

use super::direct::WriteNow;
use super::shared::{CLOSE_WAIT, In, Out, Shared};
use super::{PING_AFTER, close};
use crate::error::{Result, TransportError, within};
use crate::port::{FrameRecv, FrameSend};

pub(super) struct WsSend {
    shared: Arc<Shared>,
    /// The stream below the WebSocket, if frames may bypass the library.
    direct: Option<Arc<dyn WriteNow>>,
    finished: bool,
}

impl WsSend {
    pub(super) fn new(shared: Arc<Shared>, direct: Option<Arc<dyn WriteNow>>) -> Self {
        Self {
            shared,
            direct,
            finished: false,
        }
    }

    async fn write(&mut self, frames: &[Bytes]) -> Result<()> {
        if self.finished {
            return Err(TransportError::StreamFinished);
        }
        let shared = &self.shared;
        if let Some(frame) = frames.iter().find(|frame| frame.len() > shared.max) {
            return Err(TransportError::FrameTooLarge {
                len: frame.len(),
                max: shared.max,
            });
        }
        let direct = self.direct.as_ref();
        let write = async {
            let mut sink = shared.sink.lock().await;
            // Checked under the lock, so that no frame follows the close frame.
            if let Some(why) = shared.ended.get().cloned() {
                return Err(why);
            }
            let mut left = frames;
            while !left.is_empty() {
                let mut count = 0;
                if let Some(direct) = direct {
                    sink.flush().await?;
                    // Takes nothing if the reader has just begun to answer a ping.
                    count = direct.buffer(left);
                }
                if count == 0 {
                    sink.feed(Out::Frame(left[0].clone())).await?;
                    count = 1;
                }
                for frame in &left[..count] {
                    let header = Shared::header(frame.len(), shared.dialled);
                    shared.meter.sent(frame.len(), header);
                }
                left = &left[count..];
            }
            sink.flush().await
        };
        // Usually the buffer has room, and the write completes at once.
        let written = tokio::select! {
            biased;
            written = write => written,
            why = shared.ended() => return Err(why),
        };
        // If the peer's close frame caused the error, the reader has the better reason.
        written.map_err(|error| shared.ended.get().cloned().unwrap_or(error))
    }
}

#[async_trait]
impl FrameSend for WsSend {
    async fn send(&mut self, frame: Bytes) -> Result<()> {
        self.write(std::slice::from_ref(&frame)).await
    }

    async fn send_many(&mut self, frames: &[Bytes]) -> Result<()> {
        self.write(frames).await
    }

    async fn finish(&mut self) -> Result<()> {
        if self.finished {
            return Err(TransportError::StreamFinished);
        }
        let shared = &self.shared;
        let goodbye = async {
            let mut sink = shared.sink.lock().await;
            sink.send(Out::Close(close::NORMAL, String::new())).await
        };
        let done = tokio::select! {
            biased;
            why = shared.ended() => Err(why),
            done = within(CLOSE_WAIT, "writing the rest of a finished stream", goodbye) => done,
        };
        self.finished = true;
        done
    }
}

impl Drop for WsSend {
    fn drop(&mut self) {
        if !self.finished && self.shared.ended.get().is_none() {
            self.shared.wind_down(Some((close::NORMAL, String::new())));
        }
    }
}

pub(super) struct WsRecv {
    shared: Arc<Shared>,
    finished: bool,
}

impl WsRecv {
    pub(super) fn new(shared: Arc<Shared>) -> Self {
        Self {
            shared,
            finished: false,
        }
    }

    async fn next(&self) -> Result<Option<Bytes>> {
        let shared = &self.shared;
        let mut stream = shared.stream.lock().await;
        let mut controls = 0;
        loop {
            let next = stream.next();
            let received = match shared.dialled {
                true => next.await,
                false => match timeout(PING_AFTER, next).await {
                    Ok(received) => received,
                    Err(_) => {
                        shared.ping();
                        continue;
                    }
                },
            };
            match received {
                // The library answers each ping, but pings do not count as frames, so they need a
                // limit of their own.
                Some(Ok(In::Control)) if controls == limits::WS_CONTROLS => {
                    return Err(TransportError::Protocol {
                        reason: format!("received more than {controls} pings between two frames"),
                    });
                }
                Some(Ok(In::Control)) => controls += 1,
                Some(Ok(In::Frame(frame))) if frame.len() > shared.max => {
                    return Err(TransportError::FrameTooLarge {
                        len: frame.len(),
                        max: shared.max,
                    });
                }
                Some(Ok(In::Frame(frame))) => {
                    let header = Shared::header(frame.len(), !shared.dialled);
                    shared.meter.received(frame.len(), header);
                    return Ok(Some(frame));
                }
                Some(Ok(In::Text)) => return Err(TransportError::NotBinary),
                Some(Ok(In::Close(frame))) => {
                    let frame = frame.as_ref().map(|(code, text)| (*code, text.as_str()));
                    return close::decode(frame).map_or(Ok(None), Err);
                }
                Some(Err(error)) => return Err(error),
                None => return Err(TransportError::lost("the TCP connection was closed")),
            }
        }
    }
}

#[async_trait]
impl FrameRecv for WsRecv {
    async fn recv(&mut self) -> Result<Option<Bytes>> {
        if self.finished {
            return Ok(None);
        }
        let got = tokio::select! {
            biased;
            why = self.shared.ended() => return Err(why),
            got = self.next() => got,
        };
        match &got {
            Ok(Some(_)) => {}
            Ok(None) => {
                self.finished = true;
                let over = TransportError::Closed {
                    code: 0,
                    reason: "finished".into(),
                };
                if self.shared.end(over) {
                    self.shared.wind_down(None);
                }
            }
            // The caller answers with an error and closes. The rest of the message cannot
            // be read.
            Err(TransportError::FrameTooLarge { .. }) => self.shared.unread.store(true, SeqCst),
            Err(TransportError::NotBinary) => {}
            Err(error) => {
                if self.shared.end(error.clone()) {
                    self.shared.wind_down(None);
                }
            }
        }
        got
    }
}

impl Drop for WsRecv {
    fn drop(&mut self) {
        self.shared.reading.store(false, SeqCst);
    }
}
