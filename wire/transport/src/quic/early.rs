//! Early data (0-RTT): a client with a TLS ticket opens its stream before the handshake is
//! complete.
//!
//! An attacker can hold these packets back, and deliver them after the client has retried. The edge
//! therefore gets only the first frame early: `Hello`, which is safe to process twice.

#[cfg(test)]
mod tests;

use async_trait::async_trait;
use bytes::Bytes;
use tokio::sync::watch;

use crate::error::{Result, TransportError};
use crate::port::FrameRecv;

/// The receiving half of a stream that began as early data.
pub(super) struct EarlyRecv {
    rx: Box<dyn FrameRecv>,
    has_first_frame: bool,
    /// Becomes true when the handshake is complete. The sender is dropped if the handshake fails.
    is_established: watch::Receiver<bool>,
}

impl EarlyRecv {
    pub(super) fn new(rx: Box<dyn FrameRecv>, is_established: watch::Receiver<bool>) -> Self {
        Self {
            rx,
            has_first_frame: false,
            is_established,
        }
    }
}

#[async_trait]
impl FrameRecv for EarlyRecv {
    async fn recv(&mut self) -> Result<Option<Bytes>> {
        if self.has_first_frame && self.is_established.wait_for(|is| *is).await.is_err() {
            return Err(TransportError::lost("the handshake failed"));
        }
        let frame = self.rx.recv().await?;
        self.has_first_frame = true;
        Ok(frame)
    }
}
