//! Writes events to a topic of Kafka. The group is the key, so all events of a group are in one
//! partition. A repeated write adds a record with the same id.

mod connection;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use async_trait::async_trait;
use folkmoot_ports::events::NotTaken;
use folkmoot_wire::{Code, Fault, GroupId};
use serde_json::Value;
use tokio::sync::Mutex;

use crate::event_json::Outgoing;
use crate::server::{Server, in_time, unavailable};
use crate::target::Target;
use connection::Connection;

/// The port of a Kafka broker.
pub(crate) const PORT: u16 = 9092;
/// How long the list of partitions is cached. A new partition changes where the events of a group
/// belong, and all nodes must soon agree about that.
const PARTITIONS_LIFE: Duration = Duration::from_secs(10);
/// The fields that an event loses if it is too large for the topic.
const LARGE_FIELDS: [&str; 10] = [
    "text",
    "data",
    "files",
    "mentions",
    "mention_subs",
    "topic",
    "announcement",
    "group_data",
    "recipients",
    "message",
];

/// The producer for one Kafka topic.
pub(crate) struct Kafka {
    server: Server,
    metadata: Mutex<Metadata>,
    /// The connections that carry events, by the address of their broker.
    writers: Mutex<BTreeMap<String, Arc<Connection>>>,
}

/// What this node knows about the brokers of a topic.
#[derive(Default)]
struct Metadata {
    /// The connection for metadata requests. It carries no events, so a broker's throttling does
    /// not delay it.
    connection: Option<Connection>,
    /// The addresses to try when the metadata connection fails, before the address in the URL.
    brokers: Vec<String>,
    /// The partitions with the addresses of their leaders.
    partitions: Vec<(i32, Option<String>)>,
    /// When a broker listed the partitions. `None`: they must be listed again.
    listed_at: Option<Instant>,
}

impl Kafka {
    pub(crate) fn new(server: Server) -> Self {
        Self {
            server,
            metadata: Mutex::default(),
            writers: Mutex::default(),
        }
    }

    /// The partition for a key, and the address of its leader.
    async fn leader_of(&self, key: &[u8]) -> Result<(i32, String), Fault> {
        let mut metadata = self.metadata.lock().await;
        if (metadata.listed_at).is_none_or(|at| at.elapsed() >= PARTITIONS_LIFE) {
            let usable = metadata.connection.take().filter(Connection::is_usable);
            let connection = if let Some(connection) = usable {
                connection
            } else {
                self.server.check().await?;
                let broker = metadata.brokers.pop();
                let address = broker.as_ref().unwrap_or(&self.server.address);
                Connection::open(&self.server, address).await?
            };
            let listing = connection.list(&self.server.name).await?;
            *metadata = Metadata {
                connection: Some(connection),
                brokers: listing.brokers,
                partitions: listing.partitions,
                listed_at: Some(Instant::now()),
            };
        }
        let (index, leader) = partition(key, &metadata.partitions);
        let leader = leader.clone();
        let leader = leader.ok_or_else(|| unavailable(format!("partition {index} has no leader")));
        Ok((*index, leader?))
    }

    /// Returns the connection that carries events to the broker at `address`, and opens one if none
    /// is usable.
    async fn writer(&self, address: String) -> Result<Arc<Connection>, Fault> {
        let mut writers = self.writers.lock().await;
        writers.retain(|_, writer| writer.is_usable());
        if let Some(writer) = writers.get(&address) {
            return Ok(Arc::clone(writer));
        }
        let writer = Arc::new(Connection::open(&self.server, &address).await?);
        writers.insert(address, Arc::clone(&writer));
        Ok(writer)
    }

    /// Makes one attempt to write events of a group. After a failure, the event stream retries.
    async fn write(&self, group: &GroupId, events: Vec<Outgoing>) -> Result<(), Fault> {
        let key = group.to_string().into_bytes();
        let (partition, leader) = in_time(self.leader_of(&key)).await?;
        let written = match in_time(self.writer(leader)).await {
            Ok(writer) => (writer.produce(&self.server.name, partition, &key, events)).await,
            Err(fault) => Err(fault),
        };
        if matches!(&written, Err(fault) if fault.code != Code::TooLarge) {
            // The partition may have another leader now.
            self.metadata.lock().await.listed_at = None;
        }
        written
    }
}

/// Writes events in order, and halves the batch as long as `write` fails with `too_large`. A single
/// event that is too large is sent without its content, because it would otherwise block its group
/// for ever.
async fn write_in_batches<Written: Future<Output = Result<(), Fault>>>(
    mut events: Vec<Outgoing>,
    write: impl Fn(Vec<Outgoing>) -> Written,
) -> Result<(), NotTaken> {
    let (mut taken, mut batch) = (0, events.len());
    while taken < events.len() {
        batch = batch.min(events.len() - taken);
        match write(events[taken..taken + batch].to_vec()).await {
            Ok(()) => taken += batch,
            Err(why) if why.code != Code::TooLarge => return Err(NotTaken { taken, why }),
            Err(_) if batch > 1 => batch /= 2,
            Err(why) => {
                let (id, event) = &mut events[taken];
                if !remove_content(event) {
                    return Err(NotTaken { taken, why });
                }
                tracing::warn!(event = %id, "an event is too large for the topic and goes without its content: raise `max.message.bytes`");
            }
        }
    }
    Ok(())
}

/// Removes the large fields of an event, and marks it. Returns whether it had any.
fn remove_content(event: &mut Value) -> bool {
    let Some(data) = event.get_mut("data").and_then(Value::as_object_mut) else {
        return false;
    };
    let before = data.len();
    data.retain(|field, _| !LARGE_FIELDS.contains(&field.as_str()));
    let had_content = data.len() < before;
    if had_content {
        data.insert("too_large".to_owned(), true.into());
    }
    had_content
}

/// The partition for a key, as Kafka's own clients choose it.
fn partition<'a, T>(key: &[u8], partitions: &'a [T]) -> &'a T {
    let hash = (murmur2(key) & 0x7fff_ffff) as usize;
    // There is at least one partition.
    &partitions[hash % partitions.len()]
}

fn murmur2(bytes: &[u8]) -> u32 {
    const M: u32 = 0x5bd1_e995;
    let mut hash = 0x9747_b28c ^ bytes.len() as u32;
    let (chunks, rest) = bytes.as_chunks();
    for &chunk in chunks {
        let mut part = u32::from_le_bytes(chunk).wrapping_mul(M);
        part ^= part >> 24;
        hash = hash.wrapping_mul(M) ^ part.wrapping_mul(M);
    }
    for (at, byte) in rest.iter().enumerate() {
        hash ^= u32::from(*byte) << (8 * at);
    }
    if !rest.is_empty() {
        hash = hash.wrapping_mul(M);
    }
    hash ^= hash >> 13;
    hash = hash.wrapping_mul(M);
    hash ^ (hash >> 15)
}

#[async_trait]
impl Target for Kafka {
    async fn send(&self, group: &GroupId, id: &str, event: Value) -> Result<(), Fault> {
        self.write(group, vec![(id.to_owned(), event)]).await
    }

    async fn send_all(&self, group: &GroupId, events: Vec<Outgoing>) -> Result<(), NotTaken> {
        write_in_batches(events, |batch| self.write(group, batch)).await
    }
}

#[cfg(test)]
mod tests;
