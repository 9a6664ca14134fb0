//! The cryptography of all TLS and QUIC connections: that of `ring`, and a post-quantum key exchange.
//!
//! A rustls server ranks post-quantum groups first and P-384 second, whatever the client prefers.
//! Browsers send key shares only for X25519MLKEM768 and X25519. Without the first, each of their
//! handshakes would take one more round trip, and several times the processor time.

#[cfg(test)]
mod tests;

use ml_kem::{
    Ciphertext, Decapsulate, DecapsulationKey, EncapsulationKey, KeyExport, MlKem768, TryKeyInit,
};
use ring::rand::{SecureRandom, SystemRandom};
use rustls::crypto::ring::kx_group::{SECP256R1, SECP384R1, X25519};
use rustls::crypto::{
    ActiveKeyExchange, CompletedKeyExchange, CryptoProvider, SharedSecret, SupportedKxGroup,
};
use rustls::{Error, NamedGroup, PeerMisbehaved, ProtocolVersion};
use zeroize::Zeroizing;

/// Length of an X25519 public key, in bytes.
const X25519_LEN: usize = 32;

/// The cryptography for TLS.
#[expect(
    deprecated,
    reason = "this adds the post-quantum key exchange that ring lacks"
)]
#[must_use]
pub fn crypto_provider() -> CryptoProvider {
    CryptoProvider {
        // A client sends key shares for the first two, which have one X25519 key in common.
        kx_groups: vec![&X25519MlKem768, X25519, SECP256R1, SECP384R1],
        ..rustls::crypto::ring::default_provider()
    }
}

/// The hybrid key exchange of draft-ietf-tls-ecdhe-mlkem. It is secure as long as one of its two
/// parts is. In both key shares and in the secret, the part of ML-KEM comes first.
#[derive(Debug)]
struct X25519MlKem768;

impl SupportedKxGroup for X25519MlKem768 {
    fn start(&self) -> Result<Box<dyn ActiveKeyExchange>, Error> {
        let post_quantum = DecapsulationKey::<MlKem768>::from_seed((*random::<64>()?).into());
        let classical = X25519.start()?;
        let public = post_quantum.encapsulation_key().to_bytes();
        Ok(Box::new(ClientKeys {
            share: [&public[..], classical.pub_key()].concat(),
            post_quantum,
            classical,
        }))
    }

    fn start_and_complete(&self, client_share: &[u8]) -> Result<CompletedKeyExchange, Error> {
        let (public, classical) = split(client_share)?;
        let public = EncapsulationKey::<MlKem768>::new_from_slice(public).map_err(|_| invalid())?;
        let classical = X25519.start_and_complete(classical)?;
        let (ciphertext, secret) = public.encapsulate_deterministic((&*random::<32>()?).into());
        Ok(CompletedKeyExchange {
            group: self.name(),
            pub_key: [&ciphertext[..], &classical.pub_key].concat(),
            secret: combined(&Zeroizing::new(secret), &classical.secret),
        })
    }

    fn name(&self) -> NamedGroup {
        NamedGroup::X25519MLKEM768
    }

    fn usable_for_version(&self, version: ProtocolVersion) -> bool {
        version == ProtocolVersion::TLSv1_3
    }
}

/// The keys of a client that waits for the server's key share.
struct ClientKeys {
    post_quantum: DecapsulationKey<MlKem768>,
    classical: Box<dyn ActiveKeyExchange>,
    share: Vec<u8>,
}

impl ActiveKeyExchange for ClientKeys {
    fn complete(self: Box<Self>, server_share: &[u8]) -> Result<SharedSecret, Error> {
        let (ciphertext, classical) = split(server_share)?;
        let ciphertext = Ciphertext::<MlKem768>::try_from(ciphertext).map_err(|_| invalid())?;
        let secret = Zeroizing::new(self.post_quantum.decapsulate(&ciphertext));
        Ok(combined(&secret, &self.classical.complete(classical)?))
    }

    fn hybrid_component(&self) -> Option<(NamedGroup, &[u8])> {
        Some((self.classical.group(), self.classical.pub_key()))
    }

    fn complete_hybrid_component(self: Box<Self>, share: &[u8]) -> Result<SharedSecret, Error> {
        self.classical.complete(share)
    }

    fn pub_key(&self) -> &[u8] {
        &self.share
    }

    fn group(&self) -> NamedGroup {
        NamedGroup::X25519MLKEM768
    }
}

/// Splits a key share into the parts of ML-KEM and of X25519.
fn split(share: &[u8]) -> Result<(&[u8], &[u8; X25519_LEN]), Error> {
    share.split_last_chunk().ok_or_else(invalid)
}

fn combined(post_quantum: &[u8], classical: &SharedSecret) -> SharedSecret {
    [post_quantum, classical.secret_bytes()].concat().into()
}

fn invalid() -> Error {
    PeerMisbehaved::InvalidKeyShare.into()
}

fn random<const N: usize>() -> Result<Zeroizing<[u8; N]>, Error> {
    let mut bytes = Zeroizing::new([0; N]);
    let filled = SystemRandom::new().fill(&mut *bytes);
    filled.map_err(|_| Error::FailedToGetRandomBytes)?;
    Ok(bytes)
}
