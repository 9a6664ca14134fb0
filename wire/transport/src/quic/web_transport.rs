//! Accepts browsers over WebTransport, on the QUIC port.

use std::sync::Arc;
use std::time::Duration;

use axum::http::StatusCode;
use bytes::Bytes;
use folkmoot_wire::version::WEB_TRANSPORT_PATH;
use futures_util::stream::{self, BoxStream, StreamExt};
use tokio::time::timeout;
use web_transport_quinn::{Request, SendStream, Session};

use super::options::QuicOptions;
use crate::error::TransportError;
use crate::port::Connection;
use crate::ws::{PING, WsOptions, accept_bytes};

/// Maximum number of bytes that are read from the stream at once.
const CHUNK: usize = 64 * 1024;
/// Time without data after which the edge sends an empty frame. Browsers send no keepalive
/// packets, and end a connection after 30 quiet seconds.
const KEEP_ALIVE: Duration = Duration::from_secs(15);

/// Waits for the session and its stream, which the browser opens at once.
pub(super) async fn accept(
    quic: quinn::Connection,
    options: &QuicOptions,
) -> Result<Arc<dyn Connection>, String> {
    let remote = super::shared::canonical(quic.remote_address());
    let text = |error: &dyn std::fmt::Display| error.to_string();
    let request = Request::accept(quic).await.map_err(|error| text(&error))?;
    if request.url.path() != WEB_TRANSPORT_PATH {
        let _ = request.reject(StatusCode::NOT_FOUND).await;
        return Err("WebTransport to an unknown path".into());
    }
    let session = request.ok().await.map_err(|error| text(&error))?;
    let (tx, rx) = session.accept_bi().await.map_err(|error| text(&error))?;
    let incoming = stream::unfold(rx, |mut rx| async move {
        match rx.read_chunk(CHUNK, true).await {
            Ok(Some(chunk)) => Some((Ok(chunk.bytes), rx)),
            Ok(None) => None,
            Err(error) => Some((Err(TransportError::lost(error)), rx)),
        }
    });
    let carrier = WsOptions {
        frames: options.frames,
        counters: options.counters.clone(),
        ..WsOptions::default()
    };
    let (connection, outgoing) = accept_bytes(incoming, remote, &carrier);
    tokio::spawn(write(session, tx, outgoing));
    Ok(connection)
}

/// Sends everything to the browser, and waits until it has arrived.
async fn write(session: Session, mut tx: SendStream, mut outgoing: BoxStream<'static, Bytes>) {
    while let Some(bytes) = timeout(KEEP_ALIVE, outgoing.next())
        .await
        .unwrap_or(Some(PING))
    {
        if tx.write_chunk(bytes).await.is_err() {
            return;
        }
    }
    if tx.finish().is_ok() {
        let _ = tx.stopped().await;
    }
    session.close(0, b"");
}
