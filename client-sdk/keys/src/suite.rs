//! Connects `mls-rs` to the libraries of cipher suite 1: X25519, AES-128-GCM, SHA-256, Ed25519.
//! Its own provider brings two more curves, and draws random numbers that no simulator can repeat.

use aes_gcm::aead::{Aead, Payload};
use aes_gcm::{Aes128Gcm, KeyInit};
use hkdf::Hkdf;
use mls_rs_core::crypto::{
    CipherSuite, CipherSuiteProvider, CryptoProvider, HpkeCiphertext, HpkePsk, HpkePublicKey,
    HpkeSecretKey, SignaturePublicKey, SignatureSecretKey,
};
use mls_rs_crypto_hpke::context::{ContextR, ContextS};
use mls_rs_crypto_hpke::dhkem::DhKem;
use mls_rs_crypto_hpke::hpke::Hpke;
use mls_rs_crypto_traits::{AeadId, AeadType, DhType, KdfId, KdfType, KemId, SamplingMethod};
use sha2::{Digest, Sha256};
use x25519_dalek::StaticSecret;
use zeroize::Zeroizing;

use crate::codec::Key;
use crate::crypto::{self, Random, Secret};
use crate::error::{Error, Result};

pub(crate) const SUITE: CipherSuite = CipherSuite::CURVE25519_AES128;

type Hidden = Zeroizing<Vec<u8>>;

#[derive(Clone)]
pub(crate) struct Suite(pub Random);

pub(crate) fn array<const N: usize>(bytes: &[u8]) -> Result<[u8; N]> {
    bytes.try_into().map_err(invalid)
}

fn invalid<E>(_: E) -> Error {
    Error::Invalid
}

impl Suite {
    fn hpke(&self) -> Hpke<DhKem<Self, Self>, Self, Self> {
        let kem = DhKem::new(
            self.clone(),
            self.clone(),
            KemId::DhKemX25519Sha256 as u16,
            32,
        );
        Hpke::new(kem, self.clone(), Some(self.clone()))
    }

    /// Encrypts a key for the owner of a public key, into 80 bytes.
    pub fn wrap(&self, receiver: &Key, purpose: &[u8], key: &Secret) -> Result<Vec<u8>> {
        let sealed = self.hpke_seal(&receiver.to_vec().into(), purpose, None, &key.0)?;
        Ok([sealed.kem_output, sealed.ciphertext].concat())
    }

    pub fn open_wrapped(
        &self,
        receiver: &Secret,
        purpose: &[u8],
        wrapped: &[u8],
    ) -> Option<Secret> {
        let (kem_output, ciphertext) = wrapped.split_at_checked(32)?;
        let sealed = HpkeCiphertext {
            kem_output: kem_output.to_vec(),
            ciphertext: ciphertext.to_vec(),
        };
        let (secret, public) = key_pair(receiver);
        let key = self
            .hpke_open(&sealed, &secret, &public, purpose, None)
            .ok()?;
        array(&key).ok().map(Secret)
    }
}

fn key_pair(secret: &Secret) -> (HpkeSecretKey, HpkePublicKey) {
    (
        secret.0.to_vec().into(),
        secret.encryption_key().to_vec().into(),
    )
}

impl DhType for Suite {
    type Error = Error;

    fn dh(&self, secret: &HpkeSecretKey, public: &HpkePublicKey) -> Result<Vec<u8>> {
        let shared = StaticSecret::from(array(secret)?).diffie_hellman(&array(public)?.into());
        // RFC 9180, section 7.1.4.
        if !shared.was_contributory() {
            return Err(Error::Invalid);
        }
        Ok(shared.as_bytes().to_vec())
    }

    fn generate(&self) -> Result<(HpkeSecretKey, HpkePublicKey)> {
        Ok(key_pair(&self.0.secret()))
    }

    fn to_public(&self, secret: &HpkeSecretKey) -> Result<HpkePublicKey> {
        Ok(key_pair(&Secret(array(secret)?)).1)
    }

    fn bitmask_for_rejection_sampling(&self) -> SamplingMethod {
        SamplingMethod::HpkeWithoutBitmask
    }

    fn secret_key_size(&self) -> usize {
        32
    }

    fn public_key_size(&self) -> usize {
        32
    }

    fn public_key_validate(&self, key: &HpkePublicKey) -> Result<()> {
        array::<32>(key).map(drop)
    }
}

impl KdfType for Suite {
    type Error = Error;

    fn kdf_id(&self) -> u16 {
        KdfId::HkdfSha256 as u16
    }

    fn expand(&self, prk: &[u8], info: &[u8], len: usize) -> Result<Vec<u8>> {
        let mut expanded = vec![0; len];
        let hkdf = Hkdf::<Sha256>::from_prk(prk).map_err(invalid)?;
        hkdf.expand(info, &mut expanded).map_err(invalid)?;
        Ok(expanded)
    }

    fn extract(&self, salt: &[u8], ikm: &[u8]) -> Result<Vec<u8>> {
        Ok(crypto::hmac(salt, ikm).to_vec())
    }

    fn extract_size(&self) -> usize {
        32
    }
}

impl AeadType for Suite {
    type Error = Error;

    fn aead_id(&self) -> u16 {
        AeadId::Aes128Gcm as u16
    }

    fn seal(&self, key: &[u8], msg: &[u8], aad: Option<&[u8]>, nonce: &[u8]) -> Result<Vec<u8>> {
        let aad = aad.unwrap_or_default();
        let cipher = Aes128Gcm::new_from_slice(key).map_err(invalid)?;
        cipher
            .encrypt(&array::<12>(nonce)?.into(), Payload { msg, aad })
            .map_err(invalid)
    }

    fn open(&self, key: &[u8], msg: &[u8], aad: Option<&[u8]>, nonce: &[u8]) -> Result<Vec<u8>> {
        let aad = aad.unwrap_or_default();
        let cipher = Aes128Gcm::new_from_slice(key).map_err(invalid)?;
        cipher
            .decrypt(&array::<12>(nonce)?.into(), Payload { msg, aad })
            .map_err(invalid)
    }

    fn key_size(&self) -> usize {
        16
    }

    fn nonce_size(&self) -> usize {
        12
    }
}

impl CryptoProvider for Suite {
    type CipherSuiteProvider = Self;

    fn supported_cipher_suites(&self) -> Vec<CipherSuite> {
        vec![SUITE]
    }

    fn cipher_suite_provider(&self, suite: CipherSuite) -> Option<Self> {
        (suite == SUITE).then(|| self.clone())
    }
}

impl CipherSuiteProvider for Suite {
    type Error = Error;
    type HpkeContextS = ContextS<Self, Self>;
    type HpkeContextR = ContextR<Self, Self>;

    fn cipher_suite(&self) -> CipherSuite {
        SUITE
    }

    fn hash(&self, data: &[u8]) -> Result<Vec<u8>> {
        Ok(Sha256::digest(data).to_vec())
    }

    fn mac(&self, key: &[u8], data: &[u8]) -> Result<Vec<u8>> {
        Ok(crypto::hmac(key, data).to_vec())
    }

    fn aead_seal(
        &self,
        key: &[u8],
        data: &[u8],
        aad: Option<&[u8]>,
        nonce: &[u8],
    ) -> Result<Vec<u8>> {
        self.seal(key, data, aad, nonce)
    }

    fn aead_open(
        &self,
        key: &[u8],
        data: &[u8],
        aad: Option<&[u8]>,
        nonce: &[u8],
    ) -> Result<Hidden> {
        self.open(key, data, aad, nonce).map(Hidden::new)
    }

    fn aead_key_size(&self) -> usize {
        self.key_size()
    }

    fn aead_nonce_size(&self) -> usize {
        self.nonce_size()
    }

    fn kdf_extract(&self, salt: &[u8], ikm: &[u8]) -> Result<Hidden> {
        self.extract(salt, ikm).map(Hidden::new)
    }

    fn kdf_expand(&self, prk: &[u8], info: &[u8], len: usize) -> Result<Hidden> {
        self.expand(prk, info, len).map(Hidden::new)
    }

    fn kdf_extract_size(&self) -> usize {
        self.extract_size()
    }

    fn hpke_seal(
        &self,
        receiver: &HpkePublicKey,
        info: &[u8],
        aad: Option<&[u8]>,
        data: &[u8],
    ) -> Result<HpkeCiphertext> {
        self.hpke()
            .seal(receiver, info, None, aad, data)
            .map_err(invalid)
    }

    fn hpke_seal_psk(
        &self,
        receiver: &HpkePublicKey,
        info: &[u8],
        aad: Option<&[u8]>,
        data: &[u8],
        psk: HpkePsk<'_>,
    ) -> Result<HpkeCiphertext> {
        self.hpke()
            .seal(receiver, info, Some(psk), aad, data)
            .map_err(invalid)
    }

    fn hpke_open(
        &self,
        sealed: &HpkeCiphertext,
        secret: &HpkeSecretKey,
        public: &HpkePublicKey,
        info: &[u8],
        aad: Option<&[u8]>,
    ) -> Result<Hidden> {
        self.hpke()
            .open(sealed, secret, public, info, None, aad)
            .map_err(invalid)
    }

    fn hpke_open_psk(
        &self,
        sealed: &HpkeCiphertext,
        secret: &HpkeSecretKey,
        public: &HpkePublicKey,
        info: &[u8],
        aad: Option<&[u8]>,
        psk: HpkePsk<'_>,
    ) -> Result<Hidden> {
        self.hpke()
            .open(sealed, secret, public, info, Some(psk), aad)
            .map_err(invalid)
    }

    fn hpke_setup_s(
        &self,
        receiver: &HpkePublicKey,
        info: &[u8],
    ) -> Result<(Vec<u8>, Self::HpkeContextS)> {
        self.hpke()
            .setup_sender(receiver, info, None)
            .map_err(invalid)
    }

    fn hpke_setup_r(
        &self,
        kem_output: &[u8],
        secret: &HpkeSecretKey,
        public: &HpkePublicKey,
        info: &[u8],
    ) -> Result<Self::HpkeContextR> {
        self.hpke()
            .setup_receiver(kem_output, secret, public, info, None)
            .map_err(invalid)
    }

    fn kem_derive(&self, ikm: &[u8]) -> Result<(HpkeSecretKey, HpkePublicKey)> {
        self.hpke().derive(ikm).map_err(invalid)
    }

    fn kem_generate(&self) -> Result<(HpkeSecretKey, HpkePublicKey)> {
        self.generate()
    }

    fn kem_public_key_validate(&self, key: &HpkePublicKey) -> Result<()> {
        self.public_key_validate(key)
    }

    fn random_bytes(&self, out: &mut [u8]) -> Result<()> {
        for chunk in out.chunks_mut(32) {
            chunk.copy_from_slice(&self.0.secret().0[..chunk.len()]);
        }
        Ok(())
    }

    fn signature_key_generate(&self) -> Result<(SignatureSecretKey, SignaturePublicKey)> {
        let secret = self.0.secret();
        Ok((
            secret.0.to_vec().into(),
            secret.verifying_key().to_vec().into(),
        ))
    }

    fn signature_key_derive_public(
        &self,
        secret: &SignatureSecretKey,
    ) -> Result<SignaturePublicKey> {
        Ok(Secret(array(secret)?).verifying_key().to_vec().into())
    }

    fn sign(&self, secret: &SignatureSecretKey, data: &[u8]) -> Result<Vec<u8>> {
        Ok(Secret(array(secret)?).sign(data).to_vec())
    }

    fn verify(&self, key: &SignaturePublicKey, signature: &[u8], data: &[u8]) -> Result<()> {
        crypto::verify(&array(key)?, data, &array(signature)?)
    }
}
