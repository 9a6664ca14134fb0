//! What webhooks, NATS and Kafka have in common.

use async_trait::async_trait;
use folkmoot_ports::events::NotTaken;
use folkmoot_wire::{Fault, GroupId};
use serde_json::Value;

use crate::event_json::Outgoing;

/// The external system to which a hook delivers events.
#[async_trait]
pub(crate) trait Target: Send + Sync {
    /// Sends one event. Brokers use `group` to sort it, for example into a partition.
    async fn send(&self, group: &GroupId, id: &str, event: Value) -> Result<(), Fault>;

    /// Sends events of one group in order. The error says how many were delivered before the
    /// failure.
    async fn send_all(&self, group: &GroupId, events: Vec<Outgoing>) -> Result<(), NotTaken> {
        // One after the other: otherwise a later event could be stored without an earlier one.
        for (taken, (id, event)) in events.into_iter().enumerate() {
            let sent = self.send(group, &id, event).await;
            sent.map_err(|why| NotTaken { taken, why })?;
        }
        Ok(())
    }
}
