//! Publishes events in NATS JetStream. The server drops a message whose id it has seen in the
//! stream, whatever the subject. So the id names the hook as well as the event.

use async_nats::connection::State;
use async_nats::jetstream::context::PublishErrorKind;
use async_nats::jetstream::message::PublishMessage;
use async_nats::jetstream::{self, Context};
use async_nats::{Client, ConnectOptions};
use async_trait::async_trait;
use folkmoot_outgoing::CLOUD_EVENT;
use folkmoot_ports::events::ConsumerId;
use folkmoot_wire::{Fault, GroupId};
use serde_json::Value;
use tokio::sync::Mutex;

use crate::server::{Login, Server, in_time, unavailable};
use crate::target::Target;

/// The port of a NATS server.
pub(crate) const PORT: u16 = 4222;
/// The header with the id of the group.
const GROUP: &str = "Folkmoot-Group";

/// A subject on a NATS server, from which a stream takes the events.
pub(crate) struct Nats {
    hook: ConsumerId,
    server: Server,
    connection: Mutex<Option<(Client, Context)>>,
}

impl Nats {
    pub(crate) fn new(hook: ConsumerId, server: Server) -> Self {
        Self {
            hook,
            server,
            connection: Mutex::default(),
        }
    }

    /// Returns the JetStream context, and connects first if there is no connection.
    async fn context(&self) -> Result<Context, Fault> {
        let mut connection = self.connection.lock().await;
        if let Some((client, context)) = &*connection
            && client.connection_state() != State::Disconnected
        {
            return Ok(context.clone());
        }
        *connection = None;
        let server = &self.server;
        server.check().await?;
        let options = ConnectOptions::new()
            .name("folkmoot")
            .require_tls(server.is_encrypted);
        let options = match server.login.clone() {
            Some(Login::Password(user, password)) => options.user_and_password(user, password),
            Some(Login::Token(token)) => options.token(token),
            None => options,
        };
        let client = options.connect(&server.address).await;
        let client = client.map_err(unavailable)?;
        let context = jetstream::new(client.clone());
        *connection = Some((client, context.clone()));
        Ok(context)
    }
}

#[async_trait]
impl Target for Nats {
    async fn send(&self, group: &GroupId, id: &str, event: Value) -> Result<(), Fault> {
        let context = in_time(self.context()).await?;
        let message = PublishMessage::build()
            .message_id(format!("{id}-hook-{}", self.hook))
            .header("Content-Type", CLOUD_EVENT)
            .header(GROUP, group.to_string())
            .payload(event.to_string().into());
        let published = async {
            let sent = context.send_publish(self.server.name.clone(), message);
            // The server has stored the event only when it says so.
            sent.await?.await
        };
        published.await.map(drop).map_err(|error| {
            unavailable(match error.kind() {
                PublishErrorKind::StreamNotFound => {
                    let subject = &self.server.name;
                    format!("no stream takes the subject {subject}: create one")
                }
                _ => error.to_string(),
            })
        })
    }
}

#[cfg(test)]
mod tests;
