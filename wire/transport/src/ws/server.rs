//! The server side: adapts axum's WebSocket.

use std::net::SocketAddr;
use std::sync::Arc;

use axum::extract::ws::{CloseFrame, Message, WebSocket, WebSocketUpgrade};
use bytes::Bytes;
use futures_util::{SinkExt, StreamExt, future::ready};
use tokio_tungstenite::tungstenite;

use super::client::io_error;
use super::connection::WsConnection;
use super::direct::DirectWriter;
use super::shared::{In, InStream, Out, OutSink};
use super::{WRITE_BUFFER, WsOptions};
use crate::error::TransportError;
use crate::port::{Connection, PeerKind};

/// Number of bytes that are taken at once from the TLS session, which has already read
/// them. Each connection has one such buffer, which grows with the received messages.
const READ_BUFFER: usize = 512;

/// Sets the limits of a WebSocket before it is upgraded. Call it for every WebSocket,
/// because axum's own limits are much higher.
pub fn configure<F>(upgrade: WebSocketUpgrade<F>, options: &WsOptions) -> WebSocketUpgrade<F> {
    upgrade
        .read_buffer_size(READ_BUFFER)
        .write_buffer_size(WRITE_BUFFER)
        .max_message_size(options.frames.client)
        .max_frame_size(options.frames.client)
}

/// Creates a connection from an upgraded WebSocket. The task of the upgrade may end: the
/// socket lives as long as the connection and its stream.
#[must_use]
pub fn accept(socket: WebSocket, remote: SocketAddr, options: &WsOptions) -> Arc<dyn Connection> {
    accept_direct(socket, None, remote, options)
}

/// Like [`accept`]. With the `writer` of its request, the connection supports [`Connection::try_send`].
#[must_use]
pub fn accept_direct(
    socket: WebSocket,
    writer: Option<DirectWriter>,
    remote: SocketAddr,
    options: &WsOptions,
) -> Arc<dyn Connection> {
    let connection = WsConnection::new(
        PeerKind::Client,
        remote,
        options.frames.client,
        options.counters.clone(),
        halves(socket),
    );
    Arc::new(connection.with_direct(writer))
}

fn halves(socket: WebSocket) -> (OutSink, InStream) {
    let (sink, stream) = socket.split();
    let sink = sink.with(|out| ready(Ok::<_, TransportError>(message(out))));
    let stream = stream.map(|item| match item {
        Ok(Message::Binary(frame)) => Ok(In::Frame(frame)),
        Ok(Message::Text(_)) => Ok(In::Text),
        Ok(Message::Close(frame)) => Ok(In::Close(
            frame.map(|frame| (frame.code, frame.reason.to_string())),
        )),
        Ok(Message::Ping(_) | Message::Pong(_)) => Ok(In::Control),
        Err(cause) => Err(cause.into()),
    });
    (Box::pin(sink), Box::pin(stream))
}

fn message(out: Out) -> Message {
    match out {
        Out::Frame(frame) => Message::Binary(frame),
        Out::Ping => Message::Ping(Bytes::new()),
        Out::Close(code, reason) => Message::Close(Some(CloseFrame {
            code,
            reason: reason.into(),
        })),
    }
}

impl From<axum::Error> for TransportError {
    fn from(error: axum::Error) -> Self {
        match error.into_inner().downcast::<tungstenite::Error>() {
            Ok(error) => io_error(&error),
            Err(error) => Self::lost(error),
        }
    }
}
