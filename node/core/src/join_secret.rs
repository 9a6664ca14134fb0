//! Admits nodes that know the permanent `join_secret`, such as the pods of a `StatefulSet`.
//!
//! The new node does not know the cluster's CA yet, so it cannot trust TLS. It proves that it knows
//! the secret, and the cluster registers an ordinary join token, which both sides derive from the
//! secret and the request. The response names the CA, with a proof of its own. Neither the secret
//! nor the token is sent, and a repeated request creates no second token.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use axum::extract::{DefaultBodyLimit, State};
use axum::http::StatusCode;
use axum::routing::post;
use axum::{Json, Router};
use folkmoot_cluster::environment::{Clock, Random, SystemClock, SystemRandom};
use folkmoot_cluster::join::JoinToken;
use folkmoot_ops::Folder;
use folkmoot_transport::Fingerprint;
use serde::{Deserialize, Serialize};

use crate::config::Config;
use crate::node::Node;

const PATH: &str = "/v1/join";
/// Minimum length of the secret, because a fake server at a `join` address could try guesses
/// offline.
const SECRET_MIN: usize = 32;
/// The maximum difference between a request's time and the cluster's, and also the lifetime of the
/// token.
const LIFE: Duration = Duration::from_secs(300);
/// Largest request or answer, in bytes.
const BODY_MAX: usize = 1_024;
/// Maximum number of attempts by a new node. It retries because the cluster's first node may still
/// be starting.
const ATTEMPTS: u32 = 60;
const RETRY_DELAY: Duration = Duration::from_secs(2);
const ANSWER_WAIT: Duration = Duration::from_secs(10);

#[derive(Serialize, Deserialize)]
struct Request {
    nonce: String,
    time_ms: u64,
    proof: String,
}

#[derive(Serialize, Deserialize)]
struct Answer {
    ca: [u8; 32],
    proof: String,
}

/// The signing key that is derived from `join_secret`.
#[derive(Clone)]
pub struct JoinSecret([u8; 32]);

impl JoinSecret {
    /// The configured secret, if there is one.
    pub(crate) fn of(config: &Config) -> anyhow::Result<Option<Self>> {
        let Some(secret) = config.optional("join_secret") else {
            return Ok(None);
        };
        ensure!(
            secret.len() >= SECRET_MIN,
            "`join_secret` must have at least {SECRET_MIN} characters: make one with `openssl rand -hex 32`"
        );
        let key = blake3::derive_key("folkmoot 2026 join secret", secret.as_bytes());
        Ok(Some(Self(key)))
    }

    fn sign(&self, purpose: &str, request: &Request, ca: &[u8]) -> blake3::Hash {
        let signed = (purpose, &request.nonce, request.time_ms, ca);
        blake3::keyed_hash(&self.0, serde_json::json!(signed).to_string().as_bytes())
    }

    /// Checks a proof. `blake3::Hash` compares in constant time.
    fn verify(&self, purpose: &str, request: &Request, ca: &[u8], proof: &str) -> bool {
        blake3::Hash::from_hex(proof).is_ok_and(|proof| proof == self.sign(purpose, request, ca))
    }

    fn token(&self, request: &Request, ca: Fingerprint) -> JoinToken {
        let mut secret = [0; 16];
        secret.copy_from_slice(&self.sign("token", request, &ca.0).as_bytes()[..16]);
        JoinToken::new(ca, secret)
    }

    /// Gets a join token from one of the nodes `through`.
    pub(crate) async fn fetch_token(&self, through: &[String]) -> anyhow::Result<JoinToken> {
        let http = reqwest::Client::builder()
            .no_proxy()
            .redirect(reqwest::redirect::Policy::none())
            .danger_accept_invalid_certs(true)
            .timeout(ANSWER_WAIT)
            .build()?;
        for _ in 0..ATTEMPTS {
            let mut refusal = None;
            for name in through {
                let addrs = tokio::net::lookup_host(name).await;
                let addrs: Vec<SocketAddr> = addrs.into_iter().flatten().collect();
                for addr in addrs {
                    match self.ask(&http, addr).await {
                        Ok(Some(token)) => return Ok(token),
                        Ok(None) => {}
                        // Try the other nodes too: one of them may already have the secret.
                        Err(error) => refusal = Some(error),
                    }
                }
            }
            refusal.map_or(Ok(()), Err)?;
            tracing::info!("no node in `join` can admit this one yet: asking again");
            tokio::time::sleep(RETRY_DELAY).await;
        }
        bail!(
            "no node in `join` answers: with `join_secret`, this node must also reach their TCP port"
        )
    }

    /// Requests a join token from the node at `addr`. Returns `None` if it does not answer, or
    /// cannot create a token now.
    async fn ask(
        &self,
        http: &reqwest::Client,
        addr: SocketAddr,
    ) -> anyhow::Result<Option<JoinToken>> {
        let mut nonce = [0; 16];
        SystemRandom.fill(&mut nonce);
        let mut request = Request {
            nonce: hex::encode(nonce),
            time_ms: SystemClock.wall_ms(),
            proof: String::new(),
        };
        request.proof = self.sign("request", &request, &[]).to_string();
        let sent = http.post(format!("https://{addr}{PATH}")).json(&request);
        let Ok(response) = sent.send().await else {
            return Ok(None);
        };
        match response.status() {
            StatusCode::OK => {}
            StatusCode::FORBIDDEN => bail!("the node at {addr} has another `join_secret`"),
            StatusCode::CONFLICT => bail!("the clocks of this machine and of {addr} differ"),
            status if status.is_client_error() => bail!("the node at {addr} has no `join_secret`"),
            _ => return Ok(None),
        }
        let not_a_node = || format!("the server at {addr} does not know the `join_secret`");
        let length = response.content_length();
        ensure!(
            length.is_some_and(|length| length <= BODY_MAX as u64),
            not_a_node()
        );
        let answer: Answer = response.json().await.with_context(not_a_node)?;
        ensure!(
            self.verify("answer", &request, &answer.ca, &answer.proof),
            not_a_node()
        );
        Ok(Some(self.token(&request, Fingerprint(answer.ca))))
    }

    /// The HTTP route at which new nodes request a token.
    pub fn routes(self, node: Arc<Node>, folder: Folder) -> Router {
        Router::new()
            .route(PATH, post(admit))
            .layer(DefaultBodyLimit::max(BODY_MAX))
            .with_state((self, node, folder))
    }
}

async fn admit(
    State((secret, node, folder)): State<(JoinSecret, Arc<Node>, Folder)>,
    Json(request): Json<Request>,
) -> Result<Json<Answer>, StatusCode> {
    if !secret.verify("request", &request, &[], &request.proof) {
        return Err(StatusCode::FORBIDDEN);
    }
    let cluster = &node.cluster;
    let now_ms = cluster.wall_ms();
    if Duration::from_millis(now_ms.abs_diff(request.time_ms)) > LIFE {
        return Err(StatusCode::CONFLICT);
    }
    // The CA can change while the node runs.
    let ca = folder
        .ca_fingerprint()
        .map_err(|_| StatusCode::SERVICE_UNAVAILABLE)?;
    let token = secret.token(&request, ca);
    let registered = cluster.admit(&token, "", LIFE, None);
    registered
        .await
        .map_err(|_| StatusCode::SERVICE_UNAVAILABLE)?;
    tracing::info!("a new node got a join token with the `join_secret`");
    Ok(Json(Answer {
        ca: ca.0,
        proof: secret.sign("answer", &request, &ca.0).to_string(),
    }))
}
