//! The key and the certificate of a node.

use rcgen::{CertificateParams, KeyPair};
use ring::hmac;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer, UnixTime};
use rustls::sign::CertifiedKey;
use std::sync::Arc;
use zeroize::Zeroizing;

use super::chain;
use super::credentials::Credentials;
use super::{ClusterId, Fingerprint, NodeName, PkiError, cannot_create};

/// The private key of a node. It is created on the node and never sent.
pub struct NodeKey {
    key: Zeroizing<KeyPair>,
}

impl std::fmt::Debug for NodeKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("NodeKey")
    }
}

impl NodeKey {
    /// Creates a key (ECDSA P-256).
    ///
    /// # Errors
    /// If the system provides no random numbers.
    pub fn generate() -> Result<Self, PkiError> {
        super::ca::generate_key().map(|key| Self { key })
    }

    /// Loads a key.
    ///
    /// # Errors
    /// If the PEM contains no key.
    pub fn from_pem(pem: &str) -> Result<Self, PkiError> {
        let key = KeyPair::from_pem(pem).map_err(|error| PkiError::pem("node key", error))?;
        Ok(Self {
            key: Zeroizing::new(key),
        })
    }

    /// The key as PEM, for a file with mode 0600; erased from memory when dropped.
    #[must_use]
    pub fn to_pem(&self) -> Zeroizing<String> {
        Zeroizing::new(self.key.serialize_pem())
    }

    /// Creates a certificate signing request for this key (PKCS#10, DER).
    ///
    /// # Errors
    /// If the key cannot sign.
    pub fn request(&self) -> Result<Vec<u8>, PkiError> {
        let request = CertificateParams::default()
            .serialize_request(&*self.key)
            .map_err(cannot_create)?;
        Ok(request.der().to_vec())
    }
}

/// A node's private key, its certificate and the CA's certificate. The node uses them both as a
/// server and when it connects to other nodes.
pub struct NodeIdentity {
    name: NodeName,
    key_fingerprint: Fingerprint,
    ca: CertificateDer<'static>,
    credentials: Arc<Credentials>,
    reset_secret: Zeroizing<[u8; 32]>,
    token_seed: Zeroizing<[u8; 32]>,
}

impl std::fmt::Debug for NodeIdentity {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "NodeIdentity({})", self.name)
    }
}

impl NodeIdentity {
    /// Creates an identity and checks that its parts belong together and are valid at
    /// `now`.
    ///
    /// # Errors
    /// If the CA did not sign the certificate, the certificate has expired, or the key
    /// does not match.
    pub fn new(
        key: &NodeKey,
        certificate: CertificateDer<'static>,
        ca: CertificateDer<'static>,
        now: UnixTime,
    ) -> Result<Self, PkiError> {
        let name = NodeName::of(&certificate)?;
        let key_fingerprint = Fingerprint::of_key(&certificate)?;
        chain::check_signed_by(&ca, &certificate, now)?;
        let der = PrivateKeyDer::Pkcs8(PrivatePkcs8KeyDer::from(key.key.serialize_der()));
        let reset_secret = derive(der.secret_der(), b"folkmoot v1 quic stateless reset");
        let token_seed = derive(der.secret_der(), b"folkmoot v1 tokens of accounts");
        let certified = chain::certified(vec![certificate, ca.clone()], der)?;
        let credentials = Credentials::new(certified, chain::roots([ca.clone()])?);
        Ok(Self {
            name,
            key_fingerprint,
            ca,
            credentials: Arc::new(credentials),
            reset_secret,
            token_seed,
        })
    }

    /// Makes endpoints with this identity present the certificate of `renewed`, and trust only the
    /// CA of `renewed` and `other_cas`. Existing connections continue.
    ///
    /// # Errors
    /// If `renewed` has another key or name, or a certificate cannot be read.
    pub fn renew(
        &self,
        renewed: &Self,
        other_cas: Vec<CertificateDer<'static>>,
    ) -> Result<(), PkiError> {
        if renewed.key_fingerprint != self.key_fingerprint || renewed.name != self.name {
            return Err(PkiError::KeyMismatch);
        }
        let roots = chain::roots(other_cas.into_iter().chain([renewed.ca.clone()]))?;
        self.credentials.replace(renewed.certified(), roots);
        Ok(())
    }

    /// The name in the certificate.
    #[must_use]
    pub fn name(&self) -> &NodeName {
        &self.name
    }

    /// The fingerprint of the node's public key.
    #[must_use]
    pub fn key_fingerprint(&self) -> Fingerprint {
        self.key_fingerprint
    }

    /// The id of the node's cluster.
    #[must_use]
    pub fn cluster(&self) -> ClusterId {
        self.name.cluster
    }

    /// The certificate of the CA with which this identity was created.
    #[must_use]
    pub fn ca(&self) -> &CertificateDer<'static> {
        &self.ca
    }

    /// The secret for QUIC stateless resets, with which a restarted node tells its peers that their
    /// connections are gone. It is derived from the private key, so it survives a restart.
    pub(crate) fn reset_secret(&self) -> &[u8; 32] {
        &self.reset_secret
    }

    /// The seed of the Ed25519 key with which this node signs the tokens of accounts. It is derived
    /// from the node's private key, so it needs no file of its own.
    #[must_use]
    pub fn token_seed(&self) -> &[u8; 32] {
        &self.token_seed
    }

    pub(crate) fn certified(&self) -> Arc<CertifiedKey> {
        self.credentials.certified()
    }

    pub(crate) fn credentials(&self) -> Arc<Credentials> {
        Arc::clone(&self.credentials)
    }
}

fn derive(key: &[u8], purpose: &[u8]) -> Zeroizing<[u8; 32]> {
    let key = hmac::Key::new(hmac::HMAC_SHA256, key);
    let tag = hmac::sign(&key, purpose);
    let mut secret = Zeroizing::new([0; 32]);
    secret.copy_from_slice(tag.as_ref());
    secret
}
