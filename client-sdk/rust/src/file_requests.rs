//! HTTPS requests for files, to the edge of the current session.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use folkmoot_transport::{TransportError, Trust, tls};
use folkmoot_wire::proto::Error;
use folkmoot_wire::{Code, Fault};
use reqwest::{Method, RequestBuilder, Response, StatusCode};
use serde::Deserialize;
use tokio::sync::watch;

use crate::cdn::Cdn;
use crate::error::{ClientError, Result};
use crate::token::TokenProvider;

/// How long the edge may take to accept a connection.
const CONNECT_WAIT: Duration = Duration::from_secs(10);
/// Timeout for a read during which the edge sends nothing.
const READ_TIMEOUT: Duration = Duration::from_secs(60);

/// The edge of a session.
#[derive(Clone)]
pub(crate) struct CurrentEdge {
    pub(crate) address: String,
    /// The token of the session, if it is a visitor's. Nodes recognise a visitor only by this token,
    /// so a newer one would not open the files of the messages that the session has read.
    pub(crate) visitor_token: Option<String>,
}

/// Sends HTTP requests for files to the current edge.
#[derive(Clone)]
pub(crate) struct FileRequests {
    /// The current session's edge. The channel closes with the client.
    edge: watch::Receiver<Option<CurrentEdge>>,
    token: Arc<dyn TokenProvider>,
    trust: Result<Trust>,
    /// Whether to use HTTP without TLS.
    plain: bool,
    http: OnceLock<reqwest::Client>,
    pub(crate) cdn: Arc<Cdn>,
}

/// An error as the edge sends it.
#[derive(Deserialize)]
struct Refused {
    code: u32,
    message: String,
    retry_after_ms: u64,
}

impl FileRequests {
    pub(crate) fn new(
        edge: watch::Receiver<Option<CurrentEdge>>,
        token: Arc<dyn TokenProvider>,
        trust: Result<Trust>,
        plain: bool,
    ) -> Self {
        Self {
            cdn: Arc::new(Cdn::new(trust.as_ref().ok())),
            edge,
            token,
            trust,
            plain,
            http: OnceLock::new(),
        }
    }

    fn http(&self) -> Result<&reqwest::Client> {
        if let Some(http) = self.http.get() {
            return Ok(http);
        }
        let tls = tls::web_client(&self.trust.clone()?);
        let tls = tls.map_err(|error| ClientError::Config(error.to_string()))?;
        let http = reqwest::Client::builder()
            .tls_backend_preconfigured(tls)
            .connect_timeout(CONNECT_WAIT)
            .read_timeout(READ_TIMEOUT)
            .build()
            .map_err(|error| ClientError::Config(error.to_string()))?;
        Ok(self.http.get_or_init(|| http))
    }

    /// Whether the client has a session with an edge.
    pub(crate) fn has_edge(&self) -> bool {
        self.edge.borrow().is_some()
    }

    /// Waits until the client has a session, or has ended.
    pub(crate) async fn wait_for_edge(&self) {
        let _ = self.edge.clone().wait_for(Option::is_some).await;
    }

    /// Waits for a session.
    async fn current_edge(&self) -> Result<CurrentEdge> {
        let mut edge = self.edge.clone();
        let edge = edge.wait_for(Option::is_some).await;
        let edge = edge.ok().and_then(|edge| edge.clone());
        edge.ok_or(ClientError::Closed)
    }

    /// The URL of a path at the current edge. Waits for a session.
    pub(crate) async fn url(&self, path: &str) -> Result<String> {
        let edge = self.current_edge().await?.address;
        let scheme = if self.plain { "http" } else { "https" };
        Ok(format!("{scheme}://{edge}{path}"))
    }

    /// A request for a file to the current edge. Waits for a session.
    pub(crate) async fn request(&self, method: Method, path: &str) -> Result<RequestBuilder> {
        let url = self.url(&format!("/v1/media{path}")).await?;
        let token = match self.current_edge().await?.visitor_token {
            Some(token) => token,
            None => self.token.token().await.map_err(ClientError::Token)?,
        };
        Ok(self.http()?.request(method, url).bearer_auth(token))
    }

    /// Sends a request.
    ///
    /// # Errors
    /// The refusal of the edge. A transport error when the connection broke.
    pub(crate) async fn send(&self, request: RequestBuilder) -> Result<Response> {
        let response = request.send().await.map_err(|error| broken(&error))?;
        let status = response.status();
        if status.is_success() {
            return Ok(response);
        }
        Err(match response.json::<Refused>().await.ok() {
            Some(refused) => Fault::from(&Error {
                code: refused.code,
                message: refused.message,
                retry_after_ms: refused.retry_after_ms,
                ..Error::default()
            })
            .into(),
            // A response to `HEAD` has no body.
            None if status == StatusCode::NOT_FOUND => Fault::from(Code::TargetNotFound).into(),
            None if status == StatusCode::PAYLOAD_TOO_LARGE => {
                Fault::new(Code::TooLarge, format!("a proxy answered {status}")).into()
            }
            None => Fault::new(Code::Unavailable, format!("the edge answered {status}")).into(),
        })
    }
}

/// Reports a failed HTTP exchange as a lost connection.
pub(crate) fn broken(error: &reqwest::Error) -> ClientError {
    let reason = error.to_string();
    TransportError::Lost { reason }.into()
}

#[cfg(test)]
mod tests;
