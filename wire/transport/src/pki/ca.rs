//! Creates certificate authorities and signs certificates.

use std::time::Duration;

use folkmoot_wire::NodeId;
use rcgen::{
    BasicConstraints, CertificateParams, CertificateSigningRequestParams, DistinguishedName,
    DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair, KeyUsagePurpose, PublicKeyData,
    SanType,
};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, CertificateSigningRequestDer};
use x509_parser::prelude::{FromDer, X509Certificate};
use zeroize::Zeroizing;

use super::{ClusterId, Fingerprint, NodeName, PkiError, cannot_create};

const DAY: Duration = Duration::from_secs(24 * 3600);
/// The validity of a CA.
const CA_LIFE: Duration = Duration::from_secs(30 * 365 * 24 * 3600);
/// The validity of a node's certificate. It is long, because a node is excluded through the list of
/// members, not through the expiry of its certificate.
pub const NODE_CERTIFICATE_LIFE: Duration = Duration::from_secs(10 * 365 * 24 * 3600);
/// Certificates are valid from this long before their creation, because clocks differ.
const BACKDATE: Duration = DAY;
/// Maximum size of a signing request, in bytes.
const REQUEST_MAX: usize = 8 * 1024;

const CN_PREFIX: &str = "folkmoot cluster ";

/// The certificate authority of a cluster with its key. Store the key in a file that only
/// its owner can read (mode 0600).
pub struct ClusterCa {
    cluster: ClusterId,
    certificate: CertificateDer<'static>,
    certificate_pem: String,
    key: Zeroizing<KeyPair>,
}

impl std::fmt::Debug for ClusterCa {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("ClusterCa")
            .field("cluster", &self.cluster)
            .field("fingerprint", &self.fingerprint())
            .finish_non_exhaustive()
    }
}

impl ClusterCa {
    /// Creates the CA of a new cluster (ECDSA P-256). `now` is the time since 1970.
    ///
    /// # Errors
    /// If the system provides no random numbers.
    pub fn generate(cluster: ClusterId, now: Duration) -> Result<Self, PkiError> {
        let key = generate_key()?;
        let mut params = CertificateParams::default();
        params.distinguished_name = common_name(format!("{CN_PREFIX}{cluster}"));
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
        set_validity(&mut params, now, CA_LIFE);
        let certificate = params.self_signed(&*key).map_err(cannot_create)?;
        Ok(Self {
            cluster,
            certificate_pem: certificate.pem(),
            certificate: certificate.der().clone(),
            key,
        })
    }

    /// Loads a CA from its certificate and key in PEM.
    ///
    /// # Errors
    /// If one of them cannot be read, or they do not belong together.
    pub fn from_pem(certificate_pem: &str, key_pem: &str) -> Result<Self, PkiError> {
        let key = KeyPair::from_pem(key_pem).map_err(|error| PkiError::pem("CA key", error))?;
        let key = Zeroizing::new(key);
        let certificate = CertificateDer::from_pem_slice(certificate_pem.as_bytes())
            .map_err(|error| PkiError::pem("CA certificate", error))?;
        let (_, parsed) = X509Certificate::from_der(&certificate)
            .map_err(|error| PkiError::Certificate(error.to_string()))?;
        if parsed.public_key().raw != key.subject_public_key_info() {
            return Err(PkiError::KeyMismatch);
        }
        let cluster = parsed
            .subject()
            .iter_common_name()
            .next()
            .and_then(|name| name.as_str().ok())
            .and_then(|name| name.strip_prefix(CN_PREFIX))
            .ok_or_else(|| {
                PkiError::Name("the common name of the CA contains no cluster id".into())
            })?
            .parse()?;
        Ok(Self {
            cluster,
            certificate: certificate.clone(),
            certificate_pem: certificate_pem.to_owned(),
            key,
        })
    }

    /// The certificate as PEM.
    #[must_use]
    pub fn certificate_pem(&self) -> &str {
        &self.certificate_pem
    }

    /// The private key as PEM; erased from memory when dropped.
    #[must_use]
    pub fn key_pem(&self) -> Zeroizing<String> {
        Zeroizing::new(self.key.serialize_pem())
    }

    /// The certificate.
    #[must_use]
    pub fn certificate(&self) -> &CertificateDer<'static> {
        &self.certificate
    }

    /// The fingerprint that a joining node checks.
    #[must_use]
    pub fn fingerprint(&self) -> Fingerprint {
        Fingerprint::of(&self.certificate)
    }

    /// The cluster.
    #[must_use]
    pub fn cluster(&self) -> ClusterId {
        self.cluster
    }

    /// Signs the key of a request (PKCS#10, DER) as `node` in `region`. Uses only the key
    /// of the request: a joining node cannot choose its names or permissions.
    ///
    /// # Errors
    /// If the request is invalid, or the region's name contains forbidden characters.
    pub fn issue(
        &self,
        request: &[u8],
        node: NodeId,
        region: &str,
        now: Duration,
        life: Duration,
    ) -> Result<CertificateDer<'static>, PkiError> {
        if request.len() > REQUEST_MAX {
            return Err(PkiError::Request(format!(
                "it has more than {REQUEST_MAX} bytes"
            )));
        }
        let name = NodeName::new(self.cluster, node, region)?;
        let mut request =
            CertificateSigningRequestParams::from_der(&CertificateSigningRequestDer::from(request))
                .map_err(|error| PkiError::Request(error.to_string()))?;
        let mut params = CertificateParams::default();
        params.distinguished_name = common_name(format!("folkmoot node {node}"));
        params.subject_alt_names = vec![SanType::URI(
            name.to_string().try_into().map_err(cannot_create)?,
        )];
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = vec![
            ExtendedKeyUsagePurpose::ServerAuth,
            ExtendedKeyUsagePurpose::ClientAuth,
        ];
        params.use_authority_key_identifier_extension = true;
        set_validity(&mut params, now, life);
        request.params = params;
        let issuer =
            Issuer::from_ca_cert_der(&self.certificate, &*self.key).map_err(cannot_create)?;
        let certificate = request.signed_by(&issuer).map_err(cannot_create)?;
        Ok(certificate.der().clone())
    }
}

/// Creates a self-signed certificate for an edge; see `tls::EdgeCertificate`.
pub(crate) fn self_signed(
    names: &[String],
    now: Duration,
    life: Duration,
) -> Result<(CertificateDer<'static>, Zeroizing<KeyPair>), PkiError> {
    let key = generate_key()?;
    let mut params = CertificateParams::new(names).map_err(cannot_create)?;
    params.distinguished_name = edge_subject(&key);
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
    set_validity(&mut params, now, life);
    let certificate = params.self_signed(&*key).map_err(cannot_create)?;
    Ok((certificate.der().clone(), key))
}

/// The subject of a self-signed certificate with this key. Each key gets a different subject,
/// because OpenSSL tries only the first trusted certificate that has a given subject.
#[must_use]
pub fn edge_subject(key: &KeyPair) -> DistinguishedName {
    let fingerprint = Fingerprint::of_der(&key.subject_public_key_info()).to_string();
    common_name(format!("folkmoot edge {}", &fingerprint[..16]))
}

/// The end of a certificate's validity, as time since 1970.
pub(crate) fn ends(certificate: &CertificateDer<'_>) -> Result<Duration, PkiError> {
    let (_, parsed) = X509Certificate::from_der(certificate)
        .map_err(|error| PkiError::Certificate(error.to_string()))?;
    let seconds = parsed.validity().not_after.timestamp();
    Ok(Duration::from_secs(u64::try_from(seconds).unwrap_or(0)))
}

/// Creates an ECDSA P-256 key.
pub(super) fn generate_key() -> Result<Zeroizing<KeyPair>, PkiError> {
    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256);
    key.map(Zeroizing::new).map_err(cannot_create)
}

fn common_name(text: String) -> DistinguishedName {
    let mut name = DistinguishedName::new();
    name.push(DnType::CommonName, text);
    name
}

/// Sets the validity period: from `BACKDATE` before `now` until `life` after it.
fn set_validity(params: &mut CertificateParams, now: Duration, life: Duration) {
    let epoch = rcgen::date_time_ymd(1970, 1, 1);
    params.not_before = epoch + now.saturating_sub(BACKDATE);
    params.not_after = epoch + now + life;
}
