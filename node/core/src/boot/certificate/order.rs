//! One order of a certificate at an ACME authority (RFC 8555).

use std::future::Future;
use std::pin::Pin;
use std::time::Duration;

use anyhow::{Context, anyhow, bail};
use axum::body::{Body, to_bytes};
use axum::http::{Request, Response};
use bytes::Bytes;
use folkmoot_cluster::Cluster;
use folkmoot_cluster::environment::{Random, SystemRandom};
use folkmoot_ops::Folder;
use folkmoot_outgoing::{ANSWER_MAX, Answer};
use folkmoot_wire::Code;
use instant_acme::{
    Account, AuthorizationStatus, BodyWrapper, BytesResponse, ChallengeType, HttpClient,
    Identifier, Key, NewOrder, Order, OrderStatus, RetryPolicy,
};
use rcgen::{CertificateParams, DistinguishedName, KeyPair};
use rustls::pki_types::{PrivateKeyDer, PrivatePkcs8KeyDer};
use tokio::time::{Instant, sleep};
use zeroize::Zeroizing;

use super::challenges;

/// The file in the data folder with the key by which authorities know this node.
const ACCOUNT_KEY: &str = "acme-account.key";
/// How long the authority may take for one answer.
const ANSWER_WAIT: Duration = Duration::from_secs(20);
/// How often and how long to ask whether the authority has finished a step.
const POLLING: RetryPolicy = RetryPolicy::new()
    .backoff(1.5)
    .timeout(Duration::from_secs(90));
/// How long to wait for the orders of other nodes, or for a cluster that starts.
const TURN_WAIT: Duration = Duration::from_secs(600);
/// Let's Encrypt names IP addresses only in certificates of this profile.
const PROFILE_FOR_ADDRESSES: &str = "shortlived";

/// The authority could not confirm that a name leads to this cluster.
#[derive(Debug, thiserror::Error)]
#[error("the authority cannot check {name}: {why}")]
pub(super) struct CheckFailed {
    pub(super) name: String,
    why: String,
}

/// A certificate and its key, both in PEM.
pub(super) struct Issued {
    pub(super) chain: String,
    pub(super) key: Zeroizing<String>,
}

/// The connection to an authority, with limits for the time and the size of its answers.
#[derive(Clone)]
pub(super) struct Http(reqwest::Client);

impl Http {
    /// Trusts the certificates in the file `ca`, or else the public authorities.
    pub(super) fn new(ca: Option<&str>) -> anyhow::Result<Self> {
        let mut builder = reqwest::Client::builder()
            .https_only(true)
            .timeout(ANSWER_WAIT)
            .redirect(reqwest::redirect::Policy::none());
        if let Some(path) = ca {
            let pem = std::fs::read(path).with_context(|| format!("acme_ca: {path}"))?;
            let roots = reqwest::Certificate::from_pem_bundle(&pem).unwrap_or_default();
            if roots.is_empty() {
                bail!("acme_ca: {path} contains no certificate in PEM");
            }
            builder = builder.tls_certs_only(roots);
        }
        Ok(Self(builder.build()?))
    }

    async fn send(self, request: Request<BodyWrapper<Bytes>>) -> anyhow::Result<BytesResponse> {
        let (head, body) = request.into_parts();
        let body = to_bytes(Body::new(body), ANSWER_MAX).await?;
        let request = self.0.request(head.method, head.uri.to_string());
        let answer = Answer::from(request.headers(head.headers).body(body).send().await?);
        let (mut parts, ()) = Response::new(()).into_parts();
        parts.status = answer.status();
        parts.headers = answer.headers().clone();
        let body = Box::new(answer.whole_body(ANSWER_MAX).await?);
        Ok(BytesResponse { parts, body })
    }
}

impl HttpClient for Http {
    fn request(
        &self,
        request: Request<BodyWrapper<Bytes>>,
    ) -> Pin<Box<dyn Future<Output = Result<BytesResponse, instant_acme::Error>> + Send>> {
        let answer = self.clone().send(request);
        let failed = |error: anyhow::Error| instant_acme::Error::Other(format!("{error:#}").into());
        Box::pin(async move { answer.await.map_err(failed) })
    }
}

/// Finds or creates the account of this node at an authority, and so accepts its terms.
pub(super) async fn account(
    folder: &Folder,
    http: &Http,
    directory: &str,
) -> anyhow::Result<Account> {
    let kept = folder.read(ACCOUNT_KEY).ok().map(Zeroizing::new);
    let pair = if let Some(pair) = kept.and_then(|pem| KeyPair::from_pem(&pem).ok()) {
        pair
    } else {
        let pair = KeyPair::generate()?;
        folder.write(ACCOUNT_KEY, Zeroizing::new(pair.serialize_pem()).as_bytes())?;
        pair
    };
    let der = PrivatePkcs8KeyDer::from(pair.serialize_der());
    let key = Key::from_pkcs8_der(der.clone_key())?;
    let builder = Account::builder_with_http(Box::new(http.clone()));
    let created = builder.create_from_key((key, PrivateKeyDer::Pkcs8(der)), directory.to_owned());
    match created.await {
        Ok((account, _)) => Ok(account),
        Err(instant_acme::Error::Json(_)) => {
            bail!("{directory} does not answer as an ACME directory does")
        }
        Err(error) => Err(error.into()),
    }
}

/// Orders a certificate for these names, with a new key.
pub(super) async fn order(
    cluster: &Cluster,
    account: &Account,
    names: &[String],
) -> anyhow::Result<Issued> {
    let identifier = |name: &String| match name.parse() {
        Ok(address) => Identifier::Ip(address),
        Err(_) => Identifier::Dns(name.clone()),
    };
    let identifiers: Vec<_> = names.iter().map(identifier).collect();
    let has_address = identifiers.iter().any(|id| matches!(id, Identifier::Ip(_)));
    let has_profile = account
        .profiles()
        .any(|profile| profile.name == PROFILE_FOR_ADDRESSES);
    let mut new = NewOrder::new(&identifiers);
    if has_address && has_profile {
        new = new.profile(PROFILE_FOR_ADDRESSES);
    }
    let mut order = account.new_order(&new).await?;

    let mut open = open_challenges(&mut order).await?;
    // All nodes take the names that they share in the same order, so no two block each other.
    open.sort_by_key(|(open, _)| names.iter().position(|name| name == open));
    let checked = pass_checks(cluster, &mut order, &open).await;
    for (name, _) in &open {
        challenges::withdraw(cluster, name).await;
    }
    checked?;

    let key = KeyPair::generate()?;
    let mut params = CertificateParams::new(names)?;
    params.distinguished_name = DistinguishedName::new();
    let request = params.serialize_request(&key)?;
    order.finalize_csr(request.der()).await?;
    Ok(Issued {
        chain: order.poll_certificate(&POLLING).await?,
        key: Zeroizing::new(key.serialize_pem()),
    })
}

/// The names that the authority has not checked yet, each with the answer that it expects.
async fn open_challenges(order: &mut Order) -> anyhow::Result<Vec<(String, Bytes)>> {
    let mut open = Vec::new();
    let mut authorizations = order.authorizations();
    while let Some(authorization) = authorizations.next().await {
        let mut authorization = authorization?;
        if authorization.status == AuthorizationStatus::Pending {
            let challenge = authorization.challenge(ChallengeType::TlsAlpn01);
            let challenge = challenge.context("the authority does not offer tls-alpn-01")?;
            let digest = Bytes::copy_from_slice(challenge.key_authorization().digest().as_ref());
            open.push((challenge.identifier().to_string(), digest));
        }
    }
    Ok(open)
}

async fn pass_checks(
    cluster: &Cluster,
    order: &mut Order,
    open: &[(String, Bytes)],
) -> anyhow::Result<()> {
    for (name, digest) in open {
        publish_in_turn(cluster, name, digest).await?;
    }
    let mut authorizations = order.authorizations();
    while let Some(authorization) = authorizations.next().await {
        let mut authorization = authorization?;
        if authorization.status == AuthorizationStatus::Pending
            && let Some(mut challenge) = authorization.challenge(ChallengeType::TlsAlpn01)
        {
            challenge.set_ready().await?;
        }
    }
    let error = match order.poll_ready(&POLLING).await {
        Ok(OrderStatus::Ready) => return Ok(()),
        Ok(_) => anyhow!("the authority refused the order"),
        Err(error) => error.into(),
    };
    Err(failed_check(order).await.map_or(error, Into::into))
}

async fn publish_in_turn(cluster: &Cluster, name: &str, digest: &Bytes) -> anyhow::Result<()> {
    let deadline = Instant::now() + TURN_WAIT;
    loop {
        let Err(fault) = challenges::publish(cluster, name, digest.clone()).await else {
            return Ok(());
        };
        let can_pass = fault.code == Code::AlreadyExists || fault.code.temporary();
        if !can_pass || Instant::now() >= deadline {
            return Err(fault).context("cannot give all nodes the answer for the authority");
        }
        sleep(Duration::from_millis(500 + SystemRandom.number() % 1500)).await;
    }
}

/// The first check of an order that failed. The order itself does not say why.
async fn failed_check(order: &mut Order) -> Option<CheckFailed> {
    let mut authorizations = order.authorizations();
    while let Some(authorization) = authorizations.next().await {
        let mut authorization = authorization.ok()?;
        let state = authorization.refresh().await.ok()?;
        let mut challenges = state.challenges.iter();
        if let Some(problem) = challenges.find_map(|challenge| challenge.error.as_ref()) {
            return Some(CheckFailed {
                name: state.identifier().to_string(),
                why: problem.detail.clone().unwrap_or_default(),
            });
        }
    }
    None
}
