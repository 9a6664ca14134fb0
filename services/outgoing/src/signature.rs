//! Signatures by the rules of Standard Webhooks.

use std::fmt;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use ring::hmac;

/// The lengths of a secret that Standard Webhooks allows, in bytes.
const SECRET_LEN: std::ops::RangeInclusive<usize> = 24..=64;
const PREFIX: &str = "whsec_";

/// The text is not a valid webhook secret.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the secret must be `whsec_` and the base64 form of 24 to 64 bytes")]
pub struct InvalidSecret;

/// Signs calls with a secret that the receiver knows.
#[derive(Clone)]
pub struct SigningKey(hmac::Key);

impl fmt::Debug for SigningKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("SigningKey")
    }
}

impl SigningKey {
    /// Reads a secret: `whsec_` and base64.
    ///
    /// # Errors
    /// When it has another form or length.
    pub fn parse(secret: &str) -> Result<Self, InvalidSecret> {
        let encoded = secret.strip_prefix(PREFIX);
        let bytes = encoded.and_then(|encoded| BASE64_STANDARD.decode(encoded).ok());
        let bytes = bytes.filter(|bytes| SECRET_LEN.contains(&bytes.len()));
        let bytes = bytes.ok_or(InvalidSecret)?;
        Ok(Self(hmac::Key::new(hmac::HMAC_SHA256, &bytes)))
    }

    /// Formats random bytes as a new secret.
    #[must_use]
    pub fn secret(random: &[u8; 32]) -> String {
        format!("{PREFIX}{}", BASE64_STANDARD.encode(random))
    }

    /// Returns the value of the header `webhook-signature`. `seconds` is the time since 1970.
    #[must_use]
    pub fn sign(&self, id: &str, seconds: u64, body: &str) -> String {
        let signed = hmac::sign(&self.0, format!("{id}.{seconds}.{body}").as_bytes());
        format!("v1,{}", BASE64_STANDARD.encode(signed))
    }
}

#[cfg(test)]
mod tests;
