//! Proves to a certificate authority that a name leads to this cluster (TLS-ALPN-01, RFC 8737).
//! The authority checks from several places, and DNS can lead each of them to another node. So
//! the answer is in the meta state, and all living nodes have it before the check begins.

use std::fmt;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_cluster::Cluster;
use folkmoot_cluster::peers::rpc_client::Class;
use folkmoot_wire::proto::{AcmeChallenge, FetchMeta, meta_command, node_reply, node_request};
use folkmoot_wire::{Code, Fault, NodeId, limits};
use futures_util::stream::{self, StreamExt, TryStreamExt};
use rcgen::{CertificateParams, CustomExtension, KeyPair};
use rustls::crypto::ring::sign::any_supported_type;
use rustls::pki_types::PrivateKeyDer;
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use tokio::time::timeout;

/// How long a challenge reserves its name, in milliseconds. It matters if a node stops during a
/// check.
const CHALLENGE_LIFE_MS: u64 = 120_000;
/// Timeout for a node to receive a new meta state.
const SPREAD_WAIT: Duration = Duration::from_secs(3);
/// Maximum number of nodes that are asked concurrently.
const ASKED_AT_ONCE: usize = 16;

/// Gives an authority the certificate that proves the challenge for a name.
pub struct Answers(pub Arc<Cluster>);

impl fmt::Debug for Answers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Answers")
    }
}

impl ResolvesServerCert for Answers {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        let asked = hello.server_name()?;
        let placement = self.0.view.placement();
        let mut challenges = placement.state().challenges.iter();
        let challenge = challenges.find(|challenge| server_name(&challenge.name) == asked)?;
        proof(challenge).ok().map(Arc::new)
    }
}

/// The TLS server name that an authority asks for when it checks `name`. For an IP address, that is
/// its name in reverse DNS (RFC 8738).
fn server_name(name: &str) -> String {
    let (mut labels, domain): (Vec<String>, _) = match name.parse() {
        Ok(IpAddr::V4(address)) => {
            let octets = address.octets().map(|octet| octet.to_string());
            (octets.to_vec(), "in-addr.arpa")
        }
        Ok(IpAddr::V6(address)) => {
            let digits = hex::encode(address.octets());
            (digits.chars().map(String::from).collect(), "ip6.arpa")
        }
        Err(_) => return name.to_owned(),
    };
    labels.reverse();
    format!("{}.{domain}", labels.join("."))
}

fn proof(challenge: &AcmeChallenge) -> anyhow::Result<CertifiedKey> {
    let digest: [u8; 32] = challenge.digest[..].try_into()?;
    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
    let mut params = CertificateParams::new([challenge.name.clone()])?;
    params.custom_extensions = vec![CustomExtension::new_acme_identifier(&digest)];
    let certificate = params.self_signed(&key)?.der().clone();
    let key = any_supported_type(&PrivateKeyDer::Pkcs8(key.serialize_der().into()))?;
    Ok(CertifiedKey::new(vec![certificate], key))
}

/// Stores the challenge for `name`, and waits until all living nodes answer it with `digest`.
///
/// # Errors
/// `already_exists` while another node has a challenge for this name; a temporary code when a
/// node does not answer.
pub(super) async fn publish(cluster: &Cluster, name: &str, digest: Bytes) -> Result<(), Fault> {
    let version = set(cluster, name, digest).await?;
    let placement = cluster.view.placement();
    let living = placement.nodes().map(|(node, _)| node);
    let waits: Vec<_> = living
        .filter(|node| *node == cluster.me() || cluster.view.alive(*node))
        .map(|node| wait_for_version(cluster, node, version))
        .collect();
    let waits = stream::iter(waits).buffer_unordered(ASKED_AT_ONCE);
    waits.try_collect().await
}

/// Withdraws this node's challenge for `name`, so that other nodes can publish theirs. If that
/// fails, the challenge expires.
pub(super) async fn withdraw(cluster: &Cluster, name: &str) {
    if let Err(fault) = set(cluster, name, Bytes::new()).await {
        tracing::debug!(%fault, name, "cannot withdraw a challenge: it expires by itself");
    }
}

/// Stores the challenge for `name` in the meta state. Returns the version of the meta state that
/// has the change.
async fn set(cluster: &Cluster, name: &str, digest: Bytes) -> Result<u64, Fault> {
    let now_ms = cluster.wall_ms();
    let op = meta_command::Op::SetChallenge(AcmeChallenge {
        name: name.to_owned(),
        digest,
        node: cluster.me().0,
        expires_ms: now_ms + CHALLENGE_LIFE_MS,
    });
    Ok(cluster.change_meta(op).await?.version)
}

async fn wait_for_version(cluster: &Cluster, node: NodeId, version: u64) -> Result<(), Fault> {
    let has_it = if node == cluster.me() {
        let arrival = cluster.view.wait_for_version(version);
        timeout(SPREAD_WAIT, arrival).await.is_ok()
    } else {
        let request = node_request::Request::FetchMeta(FetchMeta {
            newer_than: version.saturating_sub(1),
            wait_ms: SPREAD_WAIT.as_millis() as u32,
            only_version: false,
        });
        let deadline = SPREAD_WAIT + limits::ASK_DEADLINE;
        let reply = cluster.peers.call(node, Class::Live, request, deadline);
        matches!(reply.await?, node_reply::Reply::Meta(state) if state.version >= version)
    };
    if has_it {
        return Ok(());
    }
    let detail = format!("node {node} does not know the answer for the authority yet");
    Err(Fault::new(Code::Unavailable, detail))
}

#[cfg(test)]
mod tests;
