//! The certificate for clients: the configured one, one from an ACME authority, or a self-signed
//! one in the data folder, which clients can pin. The node switches to a new one while it runs,
//! when the configured file changes or before one of the others expires.
//!
//! [`cluster_ca`] has the CA that signs the certificates of nodes.

mod acme;
mod acme_client;
mod challenges;
pub mod cluster_ca;
mod options;
mod order;
mod ordered;
mod plan;

use std::fs;
use std::time::Duration;

use anyhow::Context;
use folkmoot_data_folder::Folder;
use folkmoot_transport::EdgeCertificate;
use folkmoot_transport::pki::edge_subject;
use rustls::client::verify_server_name;
use rustls::pki_types::ServerName;
use rustls::server::ParsedCertificate;
use x509_parser::parse_x509_certificate;
use zeroize::Zeroizing;

pub use acme::{Acme, OrderProblem};
pub use challenges::Answers;
pub use options::Options;
use ordered::AcmeCertificate;

const DAY: Duration = Duration::from_secs(24 * 3600);
/// How long a self-signed certificate is valid. Together with the day by which it is backdated,
/// this is less than 14 days: browsers accept only such certificates by their hash for
/// WebTransport.
const LIFE: Duration = Duration::from_secs(12 * 24 * 3600);
/// The node replaces a self-signed certificate this long before it expires.
const RENEW: Duration = Duration::from_secs(3 * 24 * 3600);
/// Interval between two checks of the certificate files.
const EVERY: Duration = Duration::from_secs(60);

/// What operators want to know about the certificate for clients.
#[derive(Debug, Clone)]
pub struct CertificateState {
    /// Where it comes from: `file`, `acme` or `self-signed`.
    pub source: &'static str,
    /// When the certificate expires, as time since 1970.
    pub ends: Duration,
    /// Why the node could not get a new certificate from the ACME authority, or got one that lacks
    /// a name.
    pub problem: Option<OrderProblem>,
}

/// The current certificate. Creates a self-signed one if necessary, for loopback, the advertised
/// `host` and the host of `url`.
pub fn current(
    folder: &Folder,
    options: &Options,
    host: &str,
    now: Duration,
) -> anyhow::Result<EdgeCertificate> {
    if let (Some(chain), Some(key)) = (&options.certificate, &options.certificate_key) {
        let chain = fs::read_to_string(chain).with_context(|| chain.to_owned())?;
        let key = Zeroizing::new(fs::read_to_string(key).with_context(|| key.to_owned())?);
        return Ok(EdgeCertificate::from_pem(&chain, &key)?);
    }
    let url_host = plan::url_host(options).map(|(host, _)| host);
    let url_host = url_host.as_deref();
    if let Some(acme_certificate) =
        url_host.and_then(|host| AcmeCertificate::load(folder, host, now))
    {
        return Ok(acme_certificate.certificate);
    }
    let fits_url = |held: &EdgeCertificate| url_host.is_none_or(|host| is_valid_for(held, host));
    if folder.path().join("edge.key").exists() {
        match load(folder).and_then(|held| Ok((held.ends()?, held))) {
            Ok((ends, held)) if ends > now + RENEW && fits_url(&held) => return Ok(held),
            Ok(_) => {}
            Err(error) => {
                let why = format!("{error:#}");
                tracing::warn!(
                    why,
                    "cannot use the self-signed certificate: making a new one"
                );
            }
        }
    }
    let (chain, key) = self_signed(&[host, url_host.unwrap_or(host)], now)?;
    folder.write("edge.crt", chain.as_bytes())?;
    folder.write("edge.key", key.as_bytes())?;
    load(folder)
}

/// Reads the self-signed certificate from the data folder.
fn load(folder: &Folder) -> anyhow::Result<EdgeCertificate> {
    let key = Zeroizing::new(folder.read("edge.key")?);
    Ok(EdgeCertificate::from_pem(&folder.read("edge.crt")?, &key)?)
}

/// Keeps the `served` certificate up to date, for as long as this future runs.
pub async fn keep(
    served: EdgeCertificate,
    folder: Folder,
    options: Options,
    host: String,
    now: fn() -> Duration,
) {
    let mut last_error = None;
    loop {
        tokio::time::sleep(EVERY).await;
        let read = current(&folder, &options, &host, now());
        // A file may be incomplete while it is being replaced, so an error keeps the old
        // certificate.
        if let Some(why) = new_error(&mut last_error, read.as_ref().err()) {
            tracing::warn!(
                why,
                "cannot read the certificate for clients: keeping the old one"
            );
        }
        if let Ok(certificate) = read
            && certificate.fingerprint() != served.fingerprint()
        {
            served.replace(&certificate);
            let fingerprint = certificate.fingerprint();
            tracing::info!(%fingerprint, "using a new certificate for clients");
        }
    }
}

/// Records the result of a check in `last`. Returns the text of its error, unless the previous
/// check failed in the same way.
fn new_error(last: &mut Option<String>, error: Option<&anyhow::Error>) -> Option<String> {
    let why = error.map(|error| format!("{error:#}"));
    if why == *last {
        return None;
    }
    last.clone_from(&why);
    why
}

/// Whether the issuer of the certificate is its subject.
pub fn is_self_signed(certificate: &EdgeCertificate) -> bool {
    let der = certificate.certificate();
    parse_x509_certificate(&der).is_ok_and(|(_, parsed)| parsed.issuer() == parsed.subject())
}

fn is_valid_for(certificate: &EdgeCertificate, host: &str) -> bool {
    let der = certificate.certificate();
    match (
        ParsedCertificate::try_from(&der),
        ServerName::try_from(host),
    ) {
        (Ok(certificate), Ok(name)) => verify_server_name(&certificate, &name).is_ok(),
        _ => false,
    }
}

/// Warns if clients cannot verify this node at the address that `/v1/edges` gives them.
pub fn check_host(certificate: &EdgeCertificate, host: &str) {
    if !is_valid_for(certificate, host) {
        tracing::warn!(
            "the certificate for clients is not valid for {host}: clients that find this node through \
             /v1/edges cannot connect. Set `advertise` to a name in the certificate"
        );
    }
}

/// Creates a self-signed certificate for loopback and `hosts`. Returns it and its key, in PEM.
fn self_signed(hosts: &[&str], now: Duration) -> anyhow::Result<(String, Zeroizing<String>)> {
    let key = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
    let mut names = ["localhost", "127.0.0.1", "::1"]
        .map(str::to_owned)
        .to_vec();
    for host in hosts {
        if !names.iter().any(|name| name == host) {
            names.push((*host).to_owned());
        }
    }
    let mut params = rcgen::CertificateParams::new(names)?;
    params.distinguished_name = edge_subject(&key);
    let epoch = time::OffsetDateTime::UNIX_EPOCH;
    params.not_before = epoch + now.saturating_sub(DAY);
    params.not_after = epoch + now + LIFE;
    let certificate = params.self_signed(&key)?;
    Ok((certificate.pem(), Zeroizing::new(key.serialize_pem())))
}

#[cfg(test)]
mod tests;
