//! Signs tokens. In production, the server of the application signs them; the demo, the tests
//! and `folkmoot chat` use this module.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use folkmoot_wire::proto::Creator;
use folkmoot_wire::{Code, Fault};
use ring::hmac;
use ring::signature::{Ed25519KeyPair, KeyPair};
use serde_json::{Map, Value, json};

use super::{Verifier, creators, visitors};

/// A key that signs tokens.
pub enum SigningKey {
    /// A shared secret.
    Hs256(Vec<u8>),
    /// The seed of an Ed25519 key pair.
    Ed25519([u8; 32]),
}

impl SigningKey {
    fn pair(seed: &[u8; 32]) -> Result<Ed25519KeyPair, Fault> {
        Ed25519KeyPair::from_seed_unchecked(seed)
            .map_err(|error| Fault::new(Code::Invalid, format!("Ed25519 seed: {error}")))
    }

    /// The key that verifies the signatures of this key.
    ///
    /// # Errors
    /// If the seed is invalid.
    pub fn verifier(&self) -> Result<Verifier, Fault> {
        Ok(match self {
            Self::Hs256(secret) => Verifier::Hs256(secret.clone()),
            Self::Ed25519(seed) => {
                let mut public = [0; 32];
                public.copy_from_slice(Self::pair(seed)?.public_key().as_ref());
                Verifier::Ed25519(public)
            }
        })
    }

    /// Creates a token.
    pub(super) fn token(&self, header: &Value, claims: &Value) -> Result<String, Fault> {
        let part = |value: &Value| URL_SAFE_NO_PAD.encode(value.to_string());
        let input = format!("{}.{}", part(header), part(claims));
        let signature = URL_SAFE_NO_PAD.encode(self.sign(input.as_bytes())?);
        Ok(format!("{input}.{signature}"))
    }

    fn sign(&self, input: &[u8]) -> Result<Vec<u8>, Fault> {
        Ok(match self {
            Self::Hs256(secret) => {
                let key = hmac::Key::new(hmac::HMAC_SHA256, secret);
                hmac::sign(&key, input).as_ref().to_vec()
            }
            Self::Ed25519(seed) => Self::pair(seed)?.sign(input).as_ref().to_vec(),
        })
    }

    fn algorithm(&self) -> &'static str {
        match self {
            Self::Hs256(_) => "HS256",
            Self::Ed25519(_) => "EdDSA",
        }
    }
}

/// The contents of a token.
#[derive(Debug, Clone, Default)]
pub struct Grant<'a> {
    /// The id of the user in the application.
    pub subject: &'a str,
    /// The `iss` claim.
    pub issuer: &'a str,
    /// The `aud` claim.
    pub audience: &'a str,
    /// When the token expires, in milliseconds since 1970.
    pub expires_ms: u64,
    /// The current time, in milliseconds since 1970, for the `iat` claim. With `None`, nodes refuse
    /// the token once the application has ended the sessions of the user.
    pub issued_ms: Option<u64>,
    /// When the token becomes valid, in milliseconds since 1970. `None` means at once.
    pub not_before_ms: Option<u64>,
    /// The proposed nick of the user.
    pub nick: Option<&'a str>,
}

/// Creates a token.
///
/// # Errors
/// If the key is invalid.
pub fn issue(key: &SigningKey, kid: &str, grant: &Grant<'_>) -> Result<String, Fault> {
    issue_with_creator(key, kid, grant, None, None)
}

/// Like [`issue`], with two options. With `groups`, it creates a visitor's token, without the
/// subject of `grant`. Each element is the id of a group, or `key:` followed by the application's
/// key for a group. With `creator`, the token works only while that person or API key is an owner.
///
/// # Errors
/// If the key is invalid; `invalid` if nodes would refuse `groups`.
pub fn issue_with_creator(
    key: &SigningKey,
    kid: &str,
    grant: &Grant<'_>,
    groups: Option<&[String]>,
    creator: Option<&Creator>,
) -> Result<String, Fault> {
    let mut claims = Map::new();
    if let Some(groups) = groups {
        let claim = visitors::CLAIM;
        let checked = visitors::of_claims(&json!({ claim: groups }), grant.expires_ms);
        checked.map_err(|fault| Fault::new(Code::Invalid, fault.detail))?;
        claims.insert(claim.into(), json!(groups));
    } else {
        claims.insert("sub".into(), grant.subject.into());
    }
    if let Some(creator) = creator {
        claims.insert(creators::CLAIM.into(), creators::claim_of(creator).into());
    }
    claims.insert("iss".into(), grant.issuer.into());
    claims.insert("aud".into(), grant.audience.into());
    claims.insert("exp".into(), (grant.expires_ms / 1000).into());
    if let Some(issued) = grant.issued_ms {
        claims.insert("iat".into(), (issued / 1000).into());
    }
    if let Some(from) = grant.not_before_ms {
        claims.insert("nbf".into(), (from / 1000).into());
    }
    if let Some(nick) = grant.nick {
        claims.insert("nick".into(), nick.into());
    }
    let header = json!({ "alg": key.algorithm(), "typ": "JWT", "kid": kid });
    key.token(&header, &Value::Object(claims))
}
