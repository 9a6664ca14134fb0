//! A connection to one broker of Kafka.
//!
//! It uses the protocol of rskafka, but not its client. A broker whose quota is exceeded stores a
//! batch, and names a pause in its answer. That client takes the pause for a failure, and sends the
//! batch again until the topic is full of duplicates.

use std::io::Cursor;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, SystemTime};

use folkmoot_outgoing::CLOUD_EVENT;
use folkmoot_wire::{Code, Fault};
use parking_lot::Mutex;
use rskafka::SaslError;
use rskafka::client::error::ProtocolError;
use rskafka::client::{Credentials, SaslConfig};
use rskafka::messenger::Messenger;
use rskafka::protocol::messages::{
    MetadataRequest, MetadataRequestTopic, MetadataResponseBroker, ProduceRequest,
    ProduceRequestPartitionData, ProduceRequestTopicData, ReadVersionedType, RequestBody,
    WriteVersionedType,
};
use rskafka::protocol::primitives::{Boolean, Int16, Int32, NullableString, Records, String_};
use rskafka::protocol::record::{
    ControlBatchOrRecords, Record, RecordBatch, RecordBatchCompression, RecordBatchTimestampType,
    RecordHeader,
};
use rustls::pki_types::ServerName;
use rustls::{ClientConfig, RootCertStore};
use tokio::io::{AsyncRead, AsyncWrite, BufStream};
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep_until, timeout_at};
use tokio_rustls::TlsConnector;

use crate::event_json::Outgoing;
use crate::server::{ANSWER_WAIT, Login, Mechanism, Server, unavailable};

/// Brokers and load balancers close an idle connection, so one that was idle this long is replaced.
const IDLE_MAX: Duration = Duration::from_mins(2);
/// The longest pause that a broker can ask for.
const PAUSE_MAX: Duration = Duration::from_mins(10);
/// The largest answer, in bytes.
const ANSWER_MAX: usize = 16 * 1024 * 1024;
/// The value of `acks` with which a broker answers when all in-sync replicas have a batch.
const ALL_REPLICAS: Int16 = Int16(-1);
/// How long a broker may wait for the in-sync replicas, in milliseconds.
const REPLICAS_WAIT_MS: Int32 = Int32(30_000);

/// TCP, with or without TLS.
trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}
impl<T: AsyncRead + AsyncWrite + Send + Unpin> Stream for T {}

/// The brokers and the partitions of a topic.
pub(super) struct Listing {
    /// The addresses of all brokers.
    pub brokers: Vec<String>,
    /// At least one partition, in order, each with the address of its leader.
    pub partitions: Vec<(i32, Option<String>)>,
}

pub(super) struct Connection {
    messenger: Messenger<BufStream<Box<dyn Stream>>>,
    /// When the connection may next be used: the time of the last response, or the end of the
    /// throttling pause that it asked for.
    ready_at: Mutex<Instant>,
    has_failed: AtomicBool,
}

impl Connection {
    /// Connects to the broker at `address`, and logs in as the URL of the hook says.
    pub(super) async fn open(server: &Server, address: &str) -> Result<Self, Fault> {
        let failed = |error| unavailable(format!("cannot connect to {address}: {error}"));
        let tcp = TcpStream::connect(address).await.map_err(failed)?;
        if !server.is_encrypted {
            return Self::over(Box::new(tcp), server).await;
        }
        let (host, _) = address.rsplit_once(':').unwrap_or_default();
        let host = ServerName::try_from(host.trim_matches(['[', ']']).to_owned());
        let connector = TlsConnector::from(Arc::new(tls().map_err(unavailable)?));
        let tls = connector.connect(host.map_err(unavailable)?, tcp);
        Self::over(Box::new(tls.await.map_err(failed)?), server).await
    }

    /// Negotiates the protocol versions on a connected stream, and logs in if the URL has a
    /// password.
    async fn over(stream: Box<dyn Stream>, server: &Server) -> Result<Self, Fault> {
        let mut messenger = Messenger::new(BufStream::new(stream), ANSWER_MAX, "folkmoot".into());
        messenger.sync_versions().await.map_err(unavailable)?;
        if let Some(Login::Password(user, password)) = server.login.clone() {
            let credentials = Credentials::new(user, password);
            let config = match server.mechanism {
                Mechanism::Plain => SaslConfig::Plain(credentials),
                Mechanism::ScramSha256 => SaslConfig::ScramSha256(credentials),
                Mechanism::ScramSha512 => SaslConfig::ScramSha512(credentials),
            };
            let logged_in = messenger.do_sasl(config).await;
            logged_in.map_err(|error| refused_login(&error))?;
        }
        Ok(Self {
            messenger,
            ready_at: Mutex::new(Instant::now()),
            has_failed: AtomicBool::new(false),
        })
    }

    pub(super) fn is_usable(&self) -> bool {
        !self.has_failed.load(Ordering::Relaxed) && self.ready_at().elapsed() < IDLE_MAX
    }

    fn ready_at(&self) -> Instant {
        *self.ready_at.lock()
    }

    /// Records that a response has arrived, and the throttling pause that it asks for.
    fn answered(&self, pause_ms: Option<Int32>) {
        let pause_ms = pause_ms.and_then(|ms| u64::try_from(ms.0).ok());
        let pause = Duration::from_millis(pause_ms.unwrap_or(0)).min(PAUSE_MAX);
        let mut ready_at = self.ready_at.lock();
        *ready_at = (Instant::now() + pause).max(*ready_at);
    }

    /// Sends a request, without retries. A broker responds in order and reads nothing during a
    /// throttling pause, so the timeout restarts after each earlier response and its pause.
    async fn request<R>(&self, request: R) -> Result<R::ResponseBody, Fault>
    where
        R: RequestBody + Send + WriteVersionedType<Vec<u8>>,
        R::ResponseBody: ReadVersionedType<Cursor<Vec<u8>>>,
    {
        sleep_until(self.ready_at()).await;
        let mut since = Instant::now();
        let mut answer = pin!(self.messenger.request(request));
        let fault = loop {
            match timeout_at(since + ANSWER_WAIT, &mut answer).await {
                Ok(Ok(answer)) => return Ok(answer),
                Ok(Err(error)) => break unavailable(error),
                Err(_) if self.ready_at() > since => since = self.ready_at(),
                Err(_) => break unavailable("it did not answer in time"),
            }
        };
        self.has_failed.store(true, Ordering::Relaxed);
        Err(fault)
    }

    /// Asks for the partitions of a topic.
    pub(super) async fn list(&self, topic: &str) -> Result<Listing, Fault> {
        let name = String_(topic.to_owned());
        let request = MetadataRequest {
            topics: Some(vec![MetadataRequestTopic { name }]),
            allow_auto_topic_creation: Some(Boolean(false)),
        };
        let answer = self.request(request).await?;
        self.answered(answer.throttle_time_ms);
        let address =
            |broker: &MetadataResponseBroker| format!("{}:{}", broker.host.0, broker.port.0);
        let found = answer.topics.iter().find(|found| found.name.0 == topic);
        let mut partitions = Vec::new();
        for partition in found.iter().flat_map(|found| &found.partitions) {
            let mut brokers = answer.brokers.iter();
            let leader = brokers.find(|broker| broker.node_id == partition.leader_id);
            partitions.push((partition.partition_index.0, leader.map(address)));
        }
        partitions.sort();
        if partitions.is_empty() {
            return Err(unavailable(match found.and_then(|found| found.error) {
                None | Some(ProtocolError::UnknownTopicOrPartition) => {
                    format!("there is no topic {topic}: create it")
                }
                Some(error) => format!("the broker refuses the topic {topic}: {error}"),
            }));
        }
        Ok(Listing {
            brokers: answer.brokers.iter().map(address).collect(),
            partitions,
        })
    }

    /// Writes events with this key. The broker stores all of them or none.
    pub(super) async fn produce(
        &self,
        topic: &str,
        partition: i32,
        key: &[u8],
        events: Vec<Outgoing>,
    ) -> Result<(), Fault> {
        let request = ProduceRequest {
            transactional_id: NullableString(None),
            acks: ALL_REPLICAS,
            timeout_ms: REPLICAS_WAIT_MS,
            topic_data: vec![ProduceRequestTopicData {
                name: String_(topic.to_owned()),
                partition_data: vec![ProduceRequestPartitionData {
                    index: Int32(partition),
                    records: Records(vec![batch(key, events)]),
                }],
            }],
        };
        let answer = self.request(request).await?;
        self.answered(answer.throttle_time_ms);
        let topics = answer.responses.iter();
        let result = topics.flat_map(|topic| &topic.partition_responses).next();
        let result = result.ok_or_else(|| unavailable("the broker's answer names no partition"))?;
        match result.error {
            None => Ok(()),
            Some(ProtocolError::MessageTooLarge | ProtocolError::RecordListTooLarge) => {
                let why = "the topic takes no event of this size: raise `max.message.bytes`";
                Err(Fault::new(Code::TooLarge, why))
            }
            Some(error) => Err(unavailable(format!("the broker refuses events: {error}"))),
        }
    }
}

fn batch(key: &[u8], events: Vec<Outgoing>) -> RecordBatch {
    let header = |key: &str, value: &str| RecordHeader {
        key: key.to_owned(),
        value: value.into(),
    };
    let record = |((id, event), offset_delta): (Outgoing, i32)| Record {
        timestamp_delta: 0,
        offset_delta,
        key: Some(key.to_vec()),
        value: Some(event.to_string().into_bytes()),
        headers: vec![header("content-type", CLOUD_EVENT), header("id", &id)],
    };
    let records: Vec<Record> = events.into_iter().zip(0..).map(record).collect();
    let now = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default();
    let now_ms = i64::try_from(now.as_millis()).unwrap_or(i64::MAX);
    RecordBatch {
        base_offset: 0,
        partition_leader_epoch: 0,
        last_offset_delta: records.last().map_or(0, |last| last.offset_delta),
        first_timestamp: now_ms,
        max_timestamp: now_ms,
        timestamp_type: RecordBatchTimestampType::CreateTime,
        // The producer is neither idempotent nor transactional.
        producer_id: -1,
        producer_epoch: -1,
        base_sequence: -1,
        is_transactional: false,
        // Not every broker knows Zstandard. With `compression.type`, a topic compresses by itself.
        compression: RecordBatchCompression::NoCompression,
        records: ControlBatchOrRecords::Records(records),
    }
}

fn refused_login(error: &SaslError) -> Fault {
    unavailable(format!(
        "cannot log in ({error}): check the user and the password. If the broker uses SCRAM, end the URL with `?mechanism=scram-sha-512` or `?mechanism=scram-sha-256`"
    ))
}

/// Trusts the certificate authorities of this machine.
fn tls() -> Result<ClientConfig, rustls::Error> {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    let provider = Arc::new(folkmoot_outgoing::crypto_provider());
    Ok(ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()?
        .with_root_certificates(roots)
        .with_no_client_auth())
}

#[cfg(test)]
mod tests;
