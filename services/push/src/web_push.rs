//! Notifications for browsers (Web Push). They are encrypted for the browser as in RFC 8291, and
//! identify their sender to the push service as in RFC 8292 (VAPID).

use std::collections::HashMap;
use std::time::Duration;

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use folkmoot_wire::proto::WebPush;
use parking_lot::Mutex;
use ring::aead::{AES_128_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use ring::agreement::{ECDH_P256, EphemeralPrivateKey, UnparsedPublicKey, agree_ephemeral};
use ring::error::Unspecified;
use ring::hkdf::{HKDF_SHA256, KeyType, Prk, Salt};
use ring::rand::{SecureRandom, SystemRandom};
use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair};
use serde_json::json;

use crate::token::signed;

/// Length of a browser's public key, in bytes.
pub(crate) const PUBLIC_KEY: usize = 65;
/// Length of a browser's authentication secret, in bytes.
pub(crate) const SECRET: usize = 16;
/// The record size of the content encoding, in bytes. A notification is a single record.
const RECORD: u32 = 4_096;
/// How long a token is valid. Push services refuse tokens for more than a day.
const TOKEN_LIFE: Duration = Duration::from_hours(12);
/// Maximum number of push services whose tokens are cached.
const SERVICES: usize = 100;

/// The inputs of the key derivation, which the sender and the browser both know.
pub(crate) struct KeyInputs<'a> {
    /// The result of the key agreement.
    pub shared: &'a [u8],
    /// The secret of the subscription.
    pub secret: &'a [u8],
    /// The public key of the browser.
    pub browser: &'a [u8],
    /// The public key of the sender.
    pub sender: &'a [u8],
}

struct Length(usize);

impl KeyType for Length {
    fn len(&self) -> usize {
        self.0
    }
}

fn expand<const N: usize>(key: &Prk, info: &[&[u8]]) -> Result<[u8; N], Unspecified> {
    let mut out = [0; N];
    key.expand(info, Length(N))?.fill(&mut out)?;
    Ok(out)
}

/// Encrypts a text as RFC 8291 says, with the content encoding `aes128gcm` of RFC 8188.
pub(crate) fn seal(
    agreed: &KeyInputs<'_>,
    salt: &[u8; 16],
    text: &[u8],
) -> Result<Vec<u8>, Unspecified> {
    let secret = Salt::new(HKDF_SHA256, agreed.secret).extract(agreed.shared);
    let input: [u8; 32] = expand(
        &secret,
        &[b"WebPush: info\0", agreed.browser, agreed.sender],
    )?;
    let key = Salt::new(HKDF_SHA256, salt).extract(&input);
    let content_key: [u8; 16] = expand(&key, &[b"Content-Encoding: aes128gcm\0"])?;
    let nonce = expand(&key, &[b"Content-Encoding: nonce\0"])?;
    let mut sealed = text.to_vec();
    // The delimiter of the last record.
    sealed.push(2);
    let content_key = LessSafeKey::new(UnboundKey::new(&AES_128_GCM, &content_key)?);
    let nonce = Nonce::assume_unique_for_key(nonce);
    content_key.seal_in_place_append_tag(nonce, Aad::empty(), &mut sealed)?;
    let mut body = salt.to_vec();
    body.extend_from_slice(&RECORD.to_be_bytes());
    body.push(agreed.sender.len() as u8);
    body.extend_from_slice(agreed.sender);
    body.extend_from_slice(&sealed);
    Ok(body)
}

/// Encrypts a text for a browser, with a new key.
pub(crate) fn seal_for(browser: &WebPush, text: &[u8]) -> Result<Vec<u8>, Unspecified> {
    let random = SystemRandom::new();
    let mut salt = [0; 16];
    random.fill(&mut salt)?;
    let key = EphemeralPrivateKey::generate(&ECDH_P256, &random)?;
    let sender = key.compute_public_key()?;
    let peer = UnparsedPublicKey::new(&ECDH_P256, &browser.key);
    agree_ephemeral(key, &peer, |shared| {
        let agreed = KeyInputs {
            shared,
            secret: &browser.secret,
            browser: &browser.key,
            sender: sender.as_ref(),
        };
        seal(&agreed, &salt, text)
    })?
}

/// The key with which the cluster identifies itself at push services.
pub(crate) struct ClusterKey {
    pair: EcdsaKeyPair,
    /// For each push service, the cached header with its token, and the time at which to replace
    /// it, in seconds since 1970.
    tokens: Mutex<HashMap<String, (String, u64)>>,
}

impl ClusterKey {
    /// A new key, as text for the settings of the cluster.
    pub fn create() -> Result<String, Unspecified> {
        let random = SystemRandom::new();
        let key = EcdsaKeyPair::generate_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, &random)?;
        Ok(BASE64_URL_SAFE_NO_PAD.encode(key))
    }

    /// Parses a key that `create` has made.
    pub fn read(text: &str) -> Option<Self> {
        let key = BASE64_URL_SAFE_NO_PAD.decode(text).ok()?;
        let random = SystemRandom::new();
        let pair = EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, &key, &random);
        Some(Self {
            pair: pair.ok()?,
            tokens: Mutex::default(),
        })
    }

    /// The public key, which browsers need for a subscription.
    pub fn public(&self) -> &[u8] {
        self.pair.public_key().as_ref()
    }

    /// Returns the `Authorization` header for a push service. `service` is the origin of the
    /// service's URL, `contact` an address at which the service's operator can reach this cluster's
    /// operator, and `now` the time in seconds since 1970.
    pub fn authorization(
        &self,
        service: &str,
        contact: &str,
        now: u64,
    ) -> Result<String, Unspecified> {
        let mut tokens = self.tokens.lock();
        if let Some((token, until)) = tokens.get(service)
            && *until > now
        {
            return Ok(token.clone());
        }
        let life = TOKEN_LIFE.as_secs();
        let claims = json!({ "aud": service, "exp": now + life, "sub": contact });
        let token = signed(&json!({ "typ": "JWT", "alg": "ES256" }), &claims, |text| {
            let signature = self.pair.sign(&SystemRandom::new(), text)?;
            Ok(signature.as_ref().to_vec())
        })?;
        let key = BASE64_URL_SAFE_NO_PAD.encode(self.public());
        let header = format!("vapid t={token}, k={key}");
        if tokens.len() >= SERVICES {
            tokens.clear();
        }
        tokens.insert(service.to_owned(), (header.clone(), now + life / 2));
        Ok(header)
    }
}

#[cfg(test)]
mod tests;
