//! Sends traces of a sample of the messages to a collector, as OTLP over HTTP with JSON.
//!
//! A hash of the message's id decides whether the message is traced, and yields the ids of the
//! trace and its spans. All nodes therefore sample the same messages without exchanging any trace
//! context.

use std::fmt::Debug;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use folkmoot_node_core::config::Config;
use folkmoot_ops::Identity;
use folkmoot_ports::spans;
use percent_encoding::percent_decode_str;
use reqwest::header::{HeaderMap, HeaderName, HeaderValue};
use reqwest::redirect::Policy;
use serde_json::{Value, json};
use tokio::sync::mpsc;
use tracing::field::{Field, Visit};
use tracing::{Event, Subscriber};
use tracing_subscriber::layer::{Context, Layer};

/// Maximum number of spans that are queued for the collector. The node drops further ones.
const WAITING_MAX: usize = 4_096;
/// Maximum number of spans in one request.
const REQUEST_SPANS: usize = 512;
/// Pause after a request that had fewer than `REQUEST_SPANS` spans.
const PAUSE: Duration = Duration::from_secs(1);
/// Timeout of a request to the collector.
const ANSWER_WAIT: Duration = Duration::from_secs(10);
/// The kind `SPAN_KIND_SERVER` of OTLP.
const KIND_SERVER: u8 = 2;
/// OpenTelemetry's environment variables for the headers of requests to the collector. The first
/// one that is set is used.
const HEADER_VARIABLES: [&str; 2] = [
    "OTEL_EXPORTER_OTLP_TRACES_HEADERS",
    "OTEL_EXPORTER_OTLP_HEADERS",
];

/// One stage of a message at this node.
#[derive(Default)]
struct Span {
    stage: String,
    /// The hash of the message's id. The first 16 bytes are the trace id, the next 8 the id of the
    /// root span.
    hash: [u8; 32],
    began_ms: u64,
    ended: Duration,
    /// Whether the trace has a `send` span. If not, the `commit` span is its root.
    has_send: bool,
}

impl Visit for Span {
    fn record_str(&mut self, _: &Field, stage: &str) {
        stage.clone_into(&mut self.stage);
    }

    fn record_bytes(&mut self, _: &Field, id: &[u8]) {
        self.hash = blake3::hash(id).into();
    }

    fn record_u64(&mut self, _: &Field, began_ms: u64) {
        self.began_ms = began_ms;
    }

    fn record_bool(&mut self, _: &Field, has_send: bool) {
        self.has_send = has_send;
    }

    fn record_debug(&mut self, _: &Field, _: &dyn Debug) {}
}

impl Span {
    fn is_sampled(&self, one_in: u32) -> bool {
        let [.., a, b, c, d] = self.hash;
        u32::from_be_bytes([a, b, c, d]).is_multiple_of(one_in)
    }

    fn to_otlp(&self, node: u32) -> Value {
        let root = hex::encode(&self.hash[16..24]);
        let (id, parent) = match self.stage.as_str() {
            spans::SEND => (root, String::new()),
            spans::COMMIT if !self.has_send => (root, String::new()),
            stage => {
                let hash = blake3::hash(format!("{root} {stage} {node}").as_bytes());
                (hex::encode(&hash.as_bytes()[..8]), root)
            }
        };
        // The start time may come from another node, whose clock can be ahead.
        let began = Duration::from_millis(self.began_ms).min(self.ended);
        json!({
            "traceId": hex::encode(&self.hash[..16]),
            "spanId": id,
            "parentSpanId": parent,
            "name": self.stage,
            "kind": KIND_SERVER,
            "startTimeUnixNano": began.as_nanos().to_string(),
            "endTimeUnixNano": self.ended.as_nanos().to_string(),
        })
    }
}

/// A `tracing` layer that intercepts the events of [`spans`], and queues the sampled ones for
/// export.
pub(crate) struct Sampler {
    one_in: u32,
    sampled: mpsc::Sender<Span>,
}

impl<S: Subscriber> Layer<S> for Sampler {
    /// Reads the events of [`spans`] and then disables them, so that they do not appear in the log.
    fn event_enabled(&self, event: &Event<'_>, _: Context<'_, S>) -> bool {
        if event.metadata().target() != spans::TARGET {
            return true;
        }
        let mut span = Span::default();
        event.record(&mut span);
        if span.is_sampled(self.one_in) {
            let now = SystemTime::now().duration_since(UNIX_EPOCH);
            span.ended = now.unwrap_or_default();
            // Drop the span if the queue is full: a slow collector must never delay a message.
            let _ = self.sampled.try_send(span);
        }
        false
    }
}

/// Sends the sampled spans to the collector.
pub(crate) struct Exporter {
    url: String,
    http: reqwest::Client,
    sampled: mpsc::Receiver<Span>,
}

/// Creates the sampler and its exporter, or returns `None` if `traces_url` is not set.
pub(crate) fn of(config: &Config) -> anyhow::Result<Option<(Sampler, Exporter)>> {
    let Some(url) = config.optional("traces_url") else {
        return Ok(None);
    };
    let is_http = |url: reqwest::Url| matches!(url.scheme(), "http" | "https");
    anyhow::ensure!(
        url.parse().is_ok_and(is_http),
        "`traces_url` must be a URL such as http://collector:4318/v1/traces"
    );
    let (sender, receiver) = mpsc::channel(WAITING_MAX);
    let sampler = Sampler {
        one_in: config.number("traces_one_in")?,
        sampled: sender,
    };
    let mut http = reqwest::Client::builder().timeout(ANSWER_WAIT);
    let value = |name: &'static str| Some((name, std::env::var(name).ok()?));
    let mut set = HEADER_VARIABLES.into_iter().filter_map(value);
    if let Some((name, text)) = set.find(|(_, text)| !text.is_empty()) {
        // The value contains a secret, so the error must not quote it.
        let headers = headers(&text).ok_or_else(|| {
            anyhow::anyhow!("{name} must be pairs such as `api-key=VALUE`, separated by commas")
        })?;
        // A redirect would hand the secret to another host.
        http = http.default_headers(headers).redirect(Policy::none());
    }
    let exporter = Exporter {
        url: url.to_owned(),
        http: http.user_agent(folkmoot_outgoing::USER_AGENT).build()?,
        sampled: receiver,
    };
    Ok(Some((sampler, exporter)))
}

/// Reads `name=value,name=value`. The values are percent-encoded.
fn headers(text: &str) -> Option<HeaderMap> {
    let pairs = text.split(',').filter(|pair| !pair.trim().is_empty());
    let header = |pair: &str| {
        let (name, value) = pair.split_once('=')?;
        let value = Vec::from_iter(percent_decode_str(value.trim()));
        let mut value = HeaderValue::from_bytes(&value).ok()?;
        value.set_sensitive(true);
        Some((name.trim().parse::<HeaderName>().ok()?, value))
    };
    pairs.map(header).collect()
}

impl Exporter {
    /// Sends the queued spans in batches, until the future is dropped.
    pub(crate) async fn run(mut self, identity: Identity) {
        let mut has_failed = false;
        let mut spans = Vec::new();
        while self.sampled.recv_many(&mut spans, REQUEST_SPANS).await > 0 {
            let request = self.http.post(&self.url).json(&body(&identity, &spans));
            let answer = request.send().await;
            // Keep the URL out of the error, because it can contain a password.
            let status = answer.map(|answer| answer.status());
            let result = match status.map_err(|error| error.without_url().to_string()) {
                Ok(status) if !status.is_success() => Err(format!("it answers {status}")),
                result => result,
            };
            match result {
                Ok(_) => has_failed = false,
                Err(_) if has_failed => {}
                Err(error) => {
                    has_failed = true;
                    tracing::warn!(%error, "the collector at `traces_url` takes no traces: dropping them until it does");
                }
            }
            if spans.len() < REQUEST_SPANS {
                tokio::time::sleep(PAUSE).await;
            }
            spans.clear();
        }
    }
}

fn body(identity: &Identity, spans: &[Span]) -> Value {
    let attributes = [
        ("service.name", "folkmoot"),
        ("service.version", env!("CARGO_PKG_VERSION")),
        ("service.instance.id", &identity.name),
        ("cloud.region", &identity.region),
    ];
    let attributes =
        attributes.map(|(key, text)| json!({ "key": key, "value": { "stringValue": text } }));
    let spans: Vec<Value> = spans
        .iter()
        .map(|span| span.to_otlp(identity.node))
        .collect();
    json!({ "resourceSpans": [{
        "resource": { "attributes": attributes },
        "scopeSpans": [{ "scope": { "name": "folkmoot" }, "spans": spans }],
    }] })
}

#[cfg(test)]
mod tests;
