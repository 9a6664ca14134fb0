//! One order of a certificate at an ACME authority (RFC 8555).

use std::time::Duration;

use anyhow::{Context, anyhow};
use bytes::Bytes;
use folkmoot_cluster::Cluster;
use folkmoot_cluster::environment::{Random, SystemRandom};
use folkmoot_wire::Code;
use instant_acme::{
    Account, AuthorizationStatus, CertificateIdentifier, ChallengeType, Error, Identifier,
    NewOrder, Order, OrderStatus, RetryPolicy,
};
use rcgen::{CertificateParams, DistinguishedName, KeyPair};
use tokio::time::{Instant, sleep};
use zeroize::Zeroizing;

use super::challenges;

/// The backoff and the timeout for polling whether the authority has finished a step.
const POLLING: RetryPolicy = RetryPolicy::new()
    .backoff(1.5)
    .timeout(Duration::from_secs(90));
/// Maximum wait for the orders of other nodes to finish, or for the cluster to start.
const TURN_WAIT: Duration = Duration::from_secs(600);
/// Let's Encrypt issues certificates for IP addresses only under this profile.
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

/// Orders a certificate for these names, with a new key. An order that names the certificate which
/// it `replaces` is exempt from the rate limits of Let's Encrypt.
pub(super) async fn order(
    cluster: &Cluster,
    account: &Account,
    names: &[String],
    replaces: Option<CertificateIdentifier<'static>>,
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
    let new = || match has_address && has_profile {
        true => NewOrder::new(&identifiers).profile(PROFILE_FOR_ADDRESSES),
        false => NewOrder::new(&identifiers),
    };
    let mut replacing = None;
    if let Some(id) = replaces {
        replacing = Some(account.new_order(&new().replaces(id)).await);
    }
    let mut order = match replacing {
        Some(Ok(order)) => order,
        Some(Err(Error::Api(busy))) if matches!(busy.status, Some(429 | 503)) => {
            return Err(busy.into());
        }
        // Order without `replaces`. The authority may not support it (ARI), or another order may
        // have replaced the certificate already.
        _ => account.new_order(&new()).await?,
    };

    let mut open = open_challenges(&mut order).await?;
    // All nodes reserve the names that they share in the same sequence, so no two of them deadlock.
    open.sort_by_key(|(open, _)| names.iter().position(|name| name == open));
    let checked = pass_checks(cluster, &mut order, &open).await;
    for (name, _) in &open {
        challenges::withdraw(cluster, name).await;
    }
    checked?;

    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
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

/// Publishes the answers to the `open` challenges, and waits until the authority has checked them.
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

/// Publishes the answer for `name` on all nodes. Retries for up to [`TURN_WAIT`] while another node
/// has a challenge for that name, or the failure is temporary.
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
