//! HTTP calls to addresses that somebody configured. A call goes only where its address says, and
//! neither its answer nor its duration grows without limit.
//!
//! - [`Reach::Public`]: private, loopback, link-local and other special addresses are refused,
//!   unless the operator allows their networks. Use it for addresses that the operator did not
//!   choose alone. The node's own sockets are always refused.
//! - [`Reach::PublicOrProxy`]: the same, but calls to the internet may use a proxy.
//! - [`Caller::signed`]: a CloudEvent, signed by the rules of Standard Webhooks.

mod networks;
mod proxy;
mod signature;
mod tls;

use std::collections::BTreeMap;
use std::error::Error;
use std::fmt::Write;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use bytes::Bytes;
use hyper_util::client::proxy::matcher::Matcher;
use reqwest::header::{CONTENT_TYPE, DATE, HeaderMap, RETRY_AFTER};
use reqwest::redirect::Policy;
use reqwest::{Client, Method, RequestBuilder, Response, StatusCode, Url};
use serde_json::{Value, json};

pub use networks::{InvalidNetwork, Networks, is_public};
use proxy::Proxy;
pub use reqwest;
pub use signature::{InvalidSecret, SigningKey};
pub use tls::{crypto_provider, install_crypto_provider};

/// Maximum number of bytes of a response body that [`Answer::body`] reads.
pub const ANSWER_MAX: usize = 64 * 1024;
/// The `User-Agent` of all calls. Web application firewalls refuse calls without one.
pub const USER_AGENT: &str = concat!("folkmoot/", env!("CARGO_PKG_VERSION"));
/// The content type of a CloudEvent in JSON. Libraries recognise events by it.
pub const CLOUD_EVENT: &str = "application/cloudevents+json";

/// The addresses that a caller may reach.
#[derive(Debug, Clone)]
pub enum Reach {
    /// Any address, because the operator configured it. Calls may use a proxy.
    Anywhere,
    /// Public addresses, and those in these networks. Ignores the proxies of the environment,
    /// which would resolve names themselves.
    Public(Networks),
    /// Like `Public`, but calls to the internet go through the proxy of the environment. The
    /// address check cannot see how the proxy resolves a name, so use this only for addresses that
    /// an owner has configured.
    PublicOrProxy(Networks),
}

impl Reach {
    /// The allowed private networks; `None` if addresses are not restricted.
    fn networks(&self) -> Option<&Networks> {
        match self {
            Self::Anywhere => None,
            Self::Public(allowed) | Self::PublicOrProxy(allowed) => Some(allowed),
        }
    }
}

/// Why a call got no response. The text never includes the URL, which can contain a password.
#[derive(Debug, Clone, thiserror::Error)]
pub enum CallError {
    #[error("the address must begin with https:// or http://")]
    Url,
    #[error(
        "{0} is not a public address. If this is intended, add its network to `outgoing_networks`"
    )]
    Refused(String),
    #[error("{0} is this node itself, which never calls its own ports")]
    OwnSocket(String),
    #[error("{0}")]
    Http(String),
}

/// The answer to a call. Its body is read only on demand.
#[derive(Debug)]
pub struct Answer(Response);

impl From<Response> for Answer {
    fn from(response: Response) -> Self {
        Self(response)
    }
}

impl Answer {
    #[must_use]
    pub fn status(&self) -> StatusCode {
        self.0.status()
    }

    #[must_use]
    pub fn headers(&self) -> &HeaderMap {
        self.0.headers()
    }

    /// Reads the body: at most [`ANSWER_MAX`] bytes, and only what arrives in time.
    pub async fn body(self) -> Bytes {
        self.beginning(ANSWER_MAX).await
    }

    /// Reads at most `max` bytes of the body, and only what arrives in time.
    pub async fn beginning(mut self, max: usize) -> Bytes {
        let mut body = Vec::new();
        while let Ok(Some(part)) = self.0.chunk().await {
            let room = max - body.len();
            body.extend_from_slice(&part[..part.len().min(room)]);
            if body.len() >= max {
                break;
            }
        }
        body.into()
    }

    /// Reads the whole body, for callers that cannot use a truncated one.
    ///
    /// # Errors
    /// When it has more than `max` bytes, or does not arrive in time.
    pub async fn whole_body(mut self, max: usize) -> Result<Bytes, CallError> {
        let mut body = Vec::new();
        while let Some(part) = self.0.chunk().await.map_err(http)? {
            if body.len() + part.len() > max {
                let why = format!("the answer has more than {max} bytes");
                return Err(CallError::Http(why));
            }
            body.extend_from_slice(&part);
        }
        Ok(body.into())
    }

    /// Reads the next chunk of a long body, or returns `None` at its end.
    ///
    /// # Errors
    /// When the connection breaks, or the call times out.
    pub async fn piece(&mut self) -> Result<Option<Bytes>, CallError> {
        self.0.chunk().await.map_err(http)
    }

    /// How long to wait before the next call, if the answer says so.
    #[must_use]
    pub fn retry_after(&self) -> Option<Duration> {
        retry_after(self.headers(), SystemTime::now())
    }
}

/// Reads `Retry-After`: seconds, or a date (RFC 9110, 10.2.3).
fn retry_after(headers: &HeaderMap, now: SystemTime) -> Option<Duration> {
    let text = headers.get(RETRY_AFTER)?.to_str().ok()?.trim();
    if let Ok(seconds) = text.parse() {
        return Some(Duration::from_secs(seconds));
    }
    let until = httpdate::parse_http_date(text).ok()?;
    // Measure from the response's `Date`, because the server's clock may differ from ours.
    let sent = headers.get(DATE).and_then(|date| date.to_str().ok());
    let sent = sent.and_then(|date| httpdate::parse_http_date(date).ok());
    let wait = until.duration_since(sent.unwrap_or(now));
    Some(wait.unwrap_or_default())
}

/// An HTTP client that calls only the addresses that its [`Reach`] allows.
#[derive(Debug, Clone)]
pub struct Caller {
    http: Client,
    /// One client for each port on which this node listens, whose resolver leaves out the node's
    /// own addresses. Separate clients are needed because a resolver is not told the port of a
    /// call.
    for_own_ports: BTreeMap<u16, Client>,
    proxy: Option<Proxy>,
    reach: Reach,
}

impl Caller {
    /// Creates a caller. `wait` is the timeout for each call, including the response body.
    ///
    /// # Errors
    /// When TLS cannot be set up.
    pub fn new(reach: Reach, wait: Duration) -> Result<Self, reqwest::Error> {
        let builder = || {
            let http = tls::builder().timeout(wait).user_agent(USER_AGENT);
            // Follow no redirects, so that only the configured address is called.
            http.redirect(Policy::none())
        };
        let client = |port: u16| match reach.networks().cloned() {
            None => builder().build(),
            Some(allowed) => {
                let resolver = Arc::new(networks::Resolver { allowed, port });
                builder().no_proxy().dns_resolver(resolver).build()
            }
        };
        let mut for_own_ports = BTreeMap::new();
        for port in reach.networks().into_iter().flat_map(Networks::own_ports) {
            for_own_ports.insert(port, client(port)?);
        }
        let proxy = match reach {
            // `rules` predicts what `client` does: both read the proxy settings from the
            // environment in the same way.
            Reach::PublicOrProxy(_) => Some(Proxy {
                rules: Arc::new(Matcher::from_system()),
                client: builder().build()?,
            }),
            _ => None,
        };
        Ok(Self {
            http: client(0)?,
            for_own_ports,
            proxy,
            reach,
        })
    }

    /// Parses a URL, and checks everything that needs no DNS lookup.
    ///
    /// # Errors
    /// When it is not an HTTP URL, or names an IP address that may not be called.
    pub fn check(&self, url: &str) -> Result<Url, CallError> {
        let url: Url = url.parse().map_err(|_| CallError::Url)?;
        self.check_url(&url).map(|()| url)
    }

    fn check_url(&self, url: &Url) -> Result<(), CallError> {
        let host = url.host_str().unwrap_or_default();
        if !matches!(url.scheme(), "https" | "http") || host.is_empty() {
            return Err(CallError::Url);
        }
        match self.reach.networks() {
            None => Ok(()),
            // Check IP literals here, because the resolver never sees them.
            Some(allowed) => allowed.check_host(host, port_of(url)),
        }
    }

    /// Starts a request. Send it with [`Caller::send`].
    pub fn request(&self, method: Method, url: Url) -> RequestBuilder {
        self.http.request(method, url)
    }

    /// Sends a request.
    ///
    /// # Errors
    /// When the address may not be called, or does not answer.
    pub async fn send(&self, request: RequestBuilder) -> Result<Answer, CallError> {
        let request = request.build().map_err(http)?;
        self.check_url(request.url())?;
        let mut client = self.for_own_ports.get(&port_of(request.url()));
        if let Some((proxy, networks)) = self.proxy.as_ref().zip(self.reach.networks())
            && proxy.takes(request.url(), networks).await
        {
            client = Some(&proxy.client);
        }
        let answer = client.unwrap_or(&self.http).execute(request).await;
        answer.map(Answer).map_err(http)
    }

    /// Posts a signed CloudEvent in JSON. A retry must pass the same `id`.
    ///
    /// # Errors
    /// As [`Caller::send`].
    pub async fn signed(
        &self,
        url: &Url,
        key: &SigningKey,
        id: &str,
        body: String,
    ) -> Result<Answer, CallError> {
        let seconds = SystemTime::now().duration_since(UNIX_EPOCH);
        let seconds = seconds.map_or(0, |since| since.as_secs());
        let request = self
            .request(Method::POST, url.clone())
            .header(CONTENT_TYPE, CLOUD_EVENT)
            .header("webhook-id", id)
            .header("webhook-timestamp", seconds)
            .header("webhook-signature", key.sign(id, seconds, &body))
            .body(body);
        self.send(request).await
    }
}

/// A CloudEvent of the type `folkmoot.NAME`.
#[must_use]
pub fn cloud_event(id: &str, name: &str, data: Value) -> Value {
    let mut event = json!({
        "specversion": "1.0",
        "id": id,
        "source": "folkmoot",
        "type": format!("folkmoot.{name}"),
        "datacontenttype": "application/json",
    });
    event["data"] = data;
    event
}

fn port_of(url: &Url) -> u16 {
    url.port_or_known_default().unwrap_or_default()
}

/// Converts an error to a text with its causes and without the URL. If the resolver has refused the
/// address, returns that refusal instead.
fn http(error: reqwest::Error) -> CallError {
    let error = error.without_url();
    let mut text = error.to_string();
    let mut cause = error.source();
    while let Some(one) = cause {
        if let Some(refused) = one.downcast_ref::<CallError>() {
            return refused.clone();
        }
        // Writing to a `String` cannot fail.
        let _ = write!(text, ": {one}");
        cause = one.source();
    }
    CallError::Http(text)
}

#[cfg(test)]
mod tests;
