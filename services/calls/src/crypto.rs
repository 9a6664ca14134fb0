//! The cryptography that `str0m` needs, built on `ring`, `aes` and `dimpl`. Each of the providers
//! that come with `str0m` would add a second cryptography library.

use std::cell::Cell;
use std::fmt;
use std::sync::{Arc, LazyLock, mpsc};
use std::time::Instant;

use aes::cipher::{BlockCipherEncrypt, KeyInit};
use aes::{Aes128, Aes256};
use ring::{aead, digest, hmac};
use str0m::crypto::dtls::{
    DtlsCert, DtlsImplError, DtlsInstance, DtlsOutput, DtlsProvider, DtlsVersion, ProtocolVersion,
};
use str0m::crypto::{
    AeadAes128GcmCipher, AeadAes256GcmCipher, Aes128CmSha1_80Cipher, CryptoError, CryptoProvider,
    Sha1HmacProvider, Sha1Provider, Sha256Provider, SrtpProvider, SupportedAeadAes128Gcm,
    SupportedAeadAes256Gcm, SupportedAes128CmSha1_80,
};

use crate::srtp::{Srtp, apply_key_stream};

/// The DTLS configuration. All connections share it, because building one tests all ciphers. It
/// uses no cookie, which saves a round trip: ICE has already checked the address.
static DTLS: LazyLock<Result<Arc<dimpl::Config>, dimpl::Error>> = LazyLock::new(|| {
    dimpl::Config::builder()
        .use_server_cookie(false)
        .build()
        .map(Arc::new)
});

thread_local! {
    /// The channel through which the DTLS instance that [`export_keys`] is creating will send its
    /// SRTP keys.
    static KEY_SENDER: Cell<Option<mpsc::SyncSender<Srtp>>> = const { Cell::new(None) };
}

/// Calls `build`, which creates a connection. The returned receiver gets that connection's SRTP
/// keys, once. `str0m` neither exposes the keys nor passes any context of ours to the provider, so
/// the sender is passed in a thread-local.
pub fn export_keys<T>(build: impl FnOnce() -> T) -> (T, mpsc::Receiver<Srtp>) {
    let (sender, keys) = mpsc::sync_channel(1);
    KEY_SENDER.set(Some(sender));
    (build(), keys)
}

pub fn provider() -> Arc<CryptoProvider> {
    Arc::new(CryptoProvider {
        srtp_provider: &Ring,
        sha1_hmac_provider: &Ring,
        sha1_provider: &Ring,
        sha256_provider: &Ring,
        dtls_provider: &Ring,
    })
}

fn failed(what: impl fmt::Display) -> CryptoError {
    CryptoError::Other(what.to_string())
}

fn to_array<const N: usize>(hash: &[u8]) -> [u8; N] {
    std::array::from_fn(|index| hash[index])
}

#[derive(Debug)]
struct Ring;

impl Sha1HmacProvider for Ring {
    fn sha1_hmac(&self, key: &[u8], payloads: &[&[u8]]) -> [u8; 20] {
        let mut context =
            hmac::Context::with_key(&hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, key));
        payloads.iter().for_each(|payload| context.update(payload));
        to_array(context.sign().as_ref())
    }
}

impl Sha1Provider for Ring {
    fn sha1(&self, data: &[u8]) -> [u8; 20] {
        to_array(digest::digest(&digest::SHA1_FOR_LEGACY_USE_ONLY, data).as_ref())
    }
}

impl Sha256Provider for Ring {
    fn sha256(&self, data: &[u8]) -> [u8; 32] {
        to_array(digest::digest(&digest::SHA256, data).as_ref())
    }
}

impl SrtpProvider for Ring {
    fn aes_128_cm_sha1_80(&self) -> &'static dyn SupportedAes128CmSha1_80 {
        &Ring
    }

    fn aead_aes_128_gcm(&self) -> &'static dyn SupportedAeadAes128Gcm {
        &Ring
    }

    fn aead_aes_256_gcm(&self) -> &'static dyn SupportedAeadAes256Gcm {
        &Ring
    }

    fn srtp_aes_128_ecb_round(&self, key: &[u8], input: &[u8], output: &mut [u8]) {
        let mut block = to_array::<16>(input).into();
        Aes128::new(&to_array::<16>(key).into()).encrypt_block(&mut block);
        output[..16].copy_from_slice(&block);
    }

    fn srtp_aes_256_ecb_round(&self, key: &[u8], input: &[u8], output: &mut [u8]) {
        let mut block = to_array::<16>(input).into();
        Aes256::new(&to_array::<32>(key).into()).encrypt_block(&mut block);
        output[..16].copy_from_slice(&block);
    }
}

/// AES in counter mode, for clients without GCM.
#[derive(Debug)]
struct Counter(Aes128);

impl SupportedAes128CmSha1_80 for Ring {
    fn create_cipher(&self, key: [u8; 16], _encrypt: bool) -> Box<dyn Aes128CmSha1_80Cipher> {
        Box::new(Counter(Aes128::new(&key.into())))
    }
}

impl Aes128CmSha1_80Cipher for Counter {
    fn encrypt(
        &mut self,
        iv: &[u8; 16],
        input: &[u8],
        output: &mut [u8],
    ) -> Result<(), CryptoError> {
        let output = output
            .get_mut(..input.len())
            .ok_or_else(|| failed("short buffer"))?;
        output.copy_from_slice(input);
        apply_key_stream(&self.0, u128::from_be_bytes(*iv), output);
        Ok(())
    }

    fn decrypt(
        &mut self,
        iv: &[u8; 16],
        input: &[u8],
        output: &mut [u8],
    ) -> Result<(), CryptoError> {
        self.encrypt(iv, input, output)
    }
}

#[derive(Debug)]
struct Gcm(aead::LessSafeKey);

impl Gcm {
    fn new(algorithm: &'static aead::Algorithm, key: &[u8]) -> Self {
        // Only a wrong key length can fail, and both callers pass an array of the right length.
        let key = aead::UnboundKey::new(algorithm, key).expect("the key has the right length");
        Self(aead::LessSafeKey::new(key))
    }

    fn seal(
        &self,
        iv: &[u8; 12],
        aad: &[u8],
        input: &[u8],
        output: &mut [u8],
    ) -> Result<(), CryptoError> {
        let output = output
            .get_mut(..input.len() + aead::MAX_TAG_LEN)
            .ok_or_else(|| failed("short buffer"))?;
        let (text, end) = output.split_at_mut(input.len());
        text.copy_from_slice(input);
        let nonce = aead::Nonce::assume_unique_for_key(*iv);
        let tag = self
            .0
            .seal_in_place_separate_tag(nonce, aead::Aad::from(aad), text)
            .map_err(failed)?;
        end.copy_from_slice(tag.as_ref());
        Ok(())
    }

    fn open(
        &self,
        iv: &[u8; 12],
        aads: &[&[u8]],
        input: &[u8],
        output: &mut [u8],
    ) -> Result<usize, CryptoError> {
        let (sealed, tag) = input
            .split_last_chunk::<{ aead::MAX_TAG_LEN }>()
            .ok_or_else(|| failed("short packet"))?;
        let text = output
            .get_mut(..sealed.len())
            .ok_or_else(|| failed("short buffer"))?;
        text.copy_from_slice(sealed);
        let nonce = aead::Nonce::assume_unique_for_key(*iv);
        let aad = aead::Aad::from(aads.concat());
        self.0
            .open_in_place_separate_tag(nonce, aad, (*tag).into(), text, 0..)
            .map_err(failed)?;
        Ok(sealed.len())
    }
}

/// Implements AES-GCM for one key length. `str0m` has an identical pair of traits for each.
macro_rules! gcm {
    ($supported:ident, $cipher:ident, $algorithm:ident, $key_bytes:literal) => {
        impl $supported for Ring {
            fn create_cipher(&self, key: [u8; $key_bytes], _encrypt: bool) -> Box<dyn $cipher> {
                Box::new(Gcm::new(&aead::$algorithm, &key))
            }
        }

        impl $cipher for Gcm {
            fn encrypt(
                &mut self,
                iv: &[u8; 12],
                aad: &[u8],
                input: &[u8],
                output: &mut [u8],
            ) -> Result<(), CryptoError> {
                self.seal(iv, aad, input, output)
            }

            fn decrypt(
                &mut self,
                iv: &[u8; 12],
                aads: &[&[u8]],
                input: &[u8],
                output: &mut [u8],
            ) -> Result<usize, CryptoError> {
                self.open(iv, aads, input, output)
            }
        }
    };
}
gcm!(SupportedAeadAes128Gcm, AeadAes128GcmCipher, AES_128_GCM, 16);
gcm!(SupportedAeadAes256Gcm, AeadAes256GcmCipher, AES_256_GCM, 32);

impl DtlsProvider for Ring {
    fn generate_certificate(&self) -> Option<DtlsCert> {
        let key = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).ok()?;
        let certificate = rcgen::CertificateParams::default().self_signed(&key).ok()?;
        Some(DtlsCert {
            certificate: certificate.der().to_vec(),
            private_key: key.serialize_der(),
        })
    }

    /// Creates a DTLS instance. It always uses DTLS 1.2, which every client supports, and `dimpl`'s
    /// packet size of 1,150 bytes.
    fn new_dtls(
        &self,
        cert: &DtlsCert,
        now: Instant,
        _version: DtlsVersion,
        _mtu: Option<usize>,
    ) -> Result<Box<dyn DtlsInstance>, CryptoError> {
        let config = DTLS.as_ref().map_err(failed)?;
        Ok(Box::new(Dtls {
            inner: dimpl::Dtls::new_12(config.clone(), cert.clone(), now),
            key_sender: KEY_SENDER.take(),
        }))
    }
}

#[derive(Debug)]
struct Dtls {
    inner: dimpl::Dtls,
    key_sender: Option<mpsc::SyncSender<Srtp>>,
}

impl DtlsInstance for Dtls {
    fn set_active(&mut self, active: bool) {
        self.inner.set_active(active);
    }

    fn handle_packet(&mut self, packet: &[u8]) -> Result<(), DtlsImplError> {
        self.inner.handle_packet(packet)
    }

    fn poll_output<'a>(&mut self, buffer: &'a mut [u8]) -> DtlsOutput<'a> {
        let output = self.inner.poll_output(buffer);
        if let DtlsOutput::KeyingMaterial(material, profile) = &output
            && let Some(sender) = self.key_sender.take()
            && let Some(keys) = Srtp::new(*profile, material, self.inner.is_active())
        {
            _ = sender.try_send(keys);
        }
        output
    }

    fn handle_timeout(&mut self, now: Instant) -> Result<(), DtlsImplError> {
        self.inner.handle_timeout(now)
    }

    fn send_application_data(&mut self, data: &[u8]) -> Result<usize, DtlsImplError> {
        self.inner.send_application_data(data)
    }

    fn is_active(&self) -> bool {
        self.inner.is_active()
    }

    fn protocol_version(&self) -> Option<ProtocolVersion> {
        self.inner.protocol_version()
    }

    fn is_closing(&self) -> bool {
        self.inner.is_closing()
    }

    fn is_closed(&self) -> bool {
        self.inner.is_closed()
    }

    fn close(&mut self) -> Result<(), DtlsImplError> {
        self.inner.close()
    }
}

#[cfg(test)]
mod tests;
