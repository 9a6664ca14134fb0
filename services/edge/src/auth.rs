//! Authenticates clients with JSON Web Tokens (RFC 7519), signed with HS256, RSA, ES256 or
//! ES384 (RFC 7518), or with Ed25519 (RFC 8037 and RFC 9864).
//!
//! This module parses tokens itself instead of using a JWT library: the key determines the
//! algorithm, so that a token cannot choose a weaker one. It checks the signature before it
//! reads any claim.

pub mod accounts;
mod creators;
mod issue;
mod key_source;
mod public_keys;
#[cfg(test)]
mod tests;
mod verifier;
mod visitors;

use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use folkmoot_actions::access::SessionClaim;
use folkmoot_actions::watching::Visitor;
use folkmoot_wire::limits::SUBJECT_MAX;
use folkmoot_wire::{Code, Fault, limits, text};
use serde_json::{Value, json};

pub(crate) use creators::{check_creator, creator_of, may_hold_secrets};
pub use issue::{Grant, SigningKey, issue, issue_with_creator};
use key_source::ChangingKeys;
pub use key_source::KeySource;
pub use public_keys::public_keys;
pub use verifier::Verifier;

/// The tolerated difference between the clocks of the issuer and of the node.
pub const LEEWAY: Duration = Duration::from_secs(30);
/// Length of the longest token, in bytes. Longer ones get `token_malformed`.
pub const TOKEN_MAX: usize = 8 * 1024;

/// The claims that can hold the user's name. The first one that has a name is used.
const NAME_CLAIMS: [&str; 3] = ["nick", "name", "preferred_username"];
/// Maximum number of characters of a token's value that an error quotes.
const SHOWN_MAX: usize = 100;
/// A date of at least this value is read as milliseconds since 1970. As seconds, it would be in the
/// year 5138 or later.
const MILLISECONDS_FROM: f64 = 1e11;

/// A key that verifies tokens.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Key {
    /// The `kid` in the header of a token, if the key has one.
    pub kid: Option<String>,
    /// The key itself.
    pub verifier: Verifier,
}

impl Key {
    /// A hash of the key without its id. It stays the same when the key gets another id, as a
    /// secret does during a rotation.
    fn fingerprint(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        self.verifier.hash(&mut hasher);
        hasher.finish()
    }
}

/// A token whose signature nobody has checked yet.
pub struct Jwt<'a> {
    algorithm: String,
    kid: Option<String>,
    /// The part that the signature covers: the encoded header and claims.
    signed: &'a str,
    claims: &'a str,
    signature: Vec<u8>,
}

impl<'a> Jwt<'a> {
    /// Reads the header and the signature.
    ///
    /// # Errors
    /// `token_malformed`; `token_signature` if the header has critical fields.
    pub fn parse(token: &'a str) -> Result<Self, Fault> {
        let parts: Vec<&str> = token.split('.').collect();
        let [header, claims, signature] = parts[..] else {
            return malformed("a token needs three parts");
        };
        let signed = &token[..header.len() + 1 + claims.len()];
        let (signature, header) = (decode(signature, "signature")?, object(header, "header")?);
        if header.get("crit").is_some() {
            let detail = "crit: critical header fields are not supported";
            return Err(Fault::new(Code::TokenSignature, detail));
        }
        let Some(algorithm) = header["alg"].as_str() else {
            return malformed("alg: missing in the header");
        };
        Ok(Self {
            algorithm: algorithm.to_owned(),
            kid: header["kid"].as_str().map(str::to_owned),
            signed,
            claims,
            signature,
        })
    }

    /// Whether this key has signed the token. The key determines the algorithm, so a token cannot
    /// choose a weaker one.
    #[must_use]
    pub fn is_signed_by(&self, Key { verifier, .. }: &Key) -> bool {
        verifier.accepts(&self.algorithm)
            && verifier.verify(&self.algorithm, self.signed.as_bytes(), &self.signature)
    }

    /// Returns the claims. Trust them only after [`Jwt::is_signed_by`] has accepted a key.
    ///
    /// # Errors
    /// `token_malformed` if they are no JSON object.
    pub fn claims(&self) -> Result<Value, Fault> {
        object(self.claims, "claims")
    }
}

/// Checks the tokens of clients.
#[derive(Debug, Clone)]
pub struct Auth {
    keys: Vec<Key>,
    /// Further keys, which can change while the edge runs. Clones share them.
    changing: Arc<ChangingKeys>,
    /// The name of a setting whose keys are left out, because it is paused.
    paused: Option<&'static str>,
    issuer: String,
    audience: String,
    leeway_ms: u64,
}

/// The user whom a valid token names.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Identity {
    /// The issuer of the token. Subjects are unique for each issuer.
    pub realm: String,
    /// The id of the user in the application.
    pub subject: String,
    /// The nick that the token proposes.
    pub nick: Option<String>,
    /// When the token expires, including the leeway, in milliseconds since 1970.
    pub ends_ms: u64,
    /// The end of the second in which the token was issued, if the token names it, in
    /// milliseconds since 1970.
    pub issued_ms: Option<u64>,
    /// The claim `folkmoot_user`, which saves the node a lookup in the user directory. It has not
    /// been validated.
    pub user_claim: Option<String>,
    /// The claim `folkmoot_region`: the region in which the user is created, if they are new.
    pub region: Option<String>,
    /// The session of the account. Set only for the token of an account.
    pub session: Option<SessionClaim>,
    /// The groups that a visitor may watch. Set only for the token of a visitor, whose `subject` is
    /// empty.
    pub visitor: Option<Visitor>,
    /// The claim `folkmoot_creator`, which says who created a token through the admin API; empty
    /// for other tokens. It has not been validated.
    pub creator: String,
    /// The fingerprint of the key that has verified the token.
    pub(crate) key: u64,
}

impl Auth {
    /// Accepts tokens that `issuer` has signed for `audience`. Add at least one key: without
    /// keys, no token is valid.
    pub fn new(issuer: impl Into<String>, audience: impl Into<String>) -> Self {
        Self {
            keys: Vec::new(),
            changing: Arc::default(),
            paused: None,
            issuer: issuer.into(),
            audience: audience.into(),
            leeway_ms: LEEWAY.as_millis() as u64,
        }
    }

    /// Adds a shared secret. A secret of less than 32 bytes works, but is too weak (RFC 7518,
    /// 3.2): the caller should warn the operator.
    #[must_use]
    pub fn with_hs256(self, kid: &str, secret: &[u8]) -> Self {
        self.with_key(kid, Verifier::Hs256(secret.to_vec()))
    }

    /// Adds a key. Replaces a key with the same id.
    #[must_use]
    pub fn with_key(mut self, kid: &str, verifier: Verifier) -> Self {
        let kid = Some(kid.to_owned());
        self.keys.retain(|key| key.kid != kid);
        self.keys.push(Key { kid, verifier });
        self
    }

    /// Adds keys. Unlike [`Auth::with_key`], it replaces no key with the same id.
    #[must_use]
    pub fn with_keys(mut self, keys: Vec<Key>) -> Self {
        self.keys.extend(keys);
        self
    }

    /// Records that the caller has left out the keys of this setting, which is paused because the
    /// owner who set it has left. The refusal of a token that matches no key then names the
    /// setting.
    #[must_use]
    pub fn with_paused(self, paused: Option<&'static str>) -> Self {
        Self { paused, ..self }
    }

    /// Returns a handle that sets further keys, even while the edge runs.
    #[must_use]
    pub fn key_source(&self) -> KeySource {
        KeySource::of(Arc::clone(&self.changing))
    }

    /// As [`Auth::check`]. If no key fits the signature, first asks the [`KeySource`] for newer
    /// keys: the issuer may have changed its key a moment ago.
    ///
    /// # Errors
    /// As [`Auth::check`].
    pub async fn check_with_new_keys(&self, token: &str, now_ms: u64) -> Result<Identity, Fault> {
        let checked = match self.check(token, now_ms) {
            Err(fault) if fault.code == Code::TokenSignature && self.changing.renew().await => {
                self.check(token, now_ms)
            }
            checked => checked,
        };
        match (checked, self.paused) {
            // Clients retry after `token_expired`, so they get back in once an owner has adopted
            // the setting.
            (Err(fault), Some(name)) if fault.code == Code::TokenSignature => {
                let detail = format!(
                    "`{name}` is paused, because the owner who set it has left. An owner can replace it, or run `folkmoot adopt --setting {name}`"
                );
                Err(Fault::new(Code::TokenExpired, detail))
            }
            (checked, _) => checked,
        }
    }

    /// Checks a token at the time `now_ms`, in milliseconds since 1970.
    ///
    /// # Errors
    /// A code from 200 to 299 that names the problem.
    pub fn check(&self, token: &str, now_ms: u64) -> Result<Identity, Fault> {
        if token.is_empty() {
            return Err(Code::TokenMissing.into());
        }
        if token.len() > TOKEN_MAX {
            return malformed(format!("longer than {TOKEN_MAX} bytes"));
        }
        let jwt = Jwt::parse(token)?;
        let key = self.check_signature(&jwt)?;
        let mut identity = self.check_claims(&jwt.claims()?, key, now_ms)?;
        if let Some(visitor) = &mut identity.visitor {
            let mut hash = blake3::Hasher::new();
            let mut hash = hash.update(token.as_bytes()).finalize_xof();
            hash.fill(&mut visitor.id);
        }
        if identity.creator.is_empty() && jwt.kid.as_deref() == Some(creators::FORMER_KEY_ID) {
            identity.creator = creators::unknown_claim(identity.issued_ms);
        }
        Ok(identity)
    }

    /// Whether the key with this fingerprint is still among those that verify tokens.
    pub(crate) fn has_key(&self, fingerprint: u64) -> bool {
        let changing = self.changing.current();
        let mut keys = self.keys.iter().chain(changing.iter());
        keys.any(|key| key.fingerprint() == fingerprint)
    }

    /// Returns the fingerprint of the key that has signed the token.
    fn check_signature(&self, token: &Jwt<'_>) -> Result<u64, Fault> {
        let refuse = |detail: String| Err(Fault::new(Code::TokenSignature, detail));
        let algorithm = token.algorithm.as_str();
        // The id only says which key to try first: an issuer may give its key another id than
        // the configuration of this node.
        let kid = token.kid.as_deref();
        let changing = self.changing.current();
        let keys = self.keys.iter().chain(changing.iter());
        let (named, others): (Vec<&Key>, Vec<&Key>) = keys
            .filter(|key| key.verifier.accepts(algorithm))
            .partition(|key| kid.is_some() && key.kid.as_deref() == kid);
        if named.is_empty() && others.is_empty() {
            return refuse(format!(
                "this node has no key for {}",
                shown(&json!(algorithm))
            ));
        }
        let mut candidates = named.iter().chain(&others);
        if let Some(key) = candidates.find(|key| token.is_signed_by(key)) {
            return Ok(key.fingerprint());
        }
        refuse(match kid {
            Some(kid) => format!(
                "no {algorithm} key fits; the token names {}",
                shown(&json!(kid))
            ),
            None => format!("no {algorithm} key fits"),
        })
    }

    fn check_claims(&self, claims: &Value, key: u64, now_ms: u64) -> Result<Identity, Fault> {
        if claims.get("iss").and_then(Value::as_str) != Some(self.issuer.as_str()) {
            return Err(differs(Code::TokenIssuer, claims, "iss", &self.issuer));
        }
        let is_for_us = match claims.get("aud") {
            Some(Value::String(audience)) => *audience == self.audience,
            Some(Value::Array(all)) => all
                .iter()
                .any(|a| a.as_str() == Some(self.audience.as_str())),
            _ => false,
        };
        if !is_for_us {
            return Err(differs(Code::TokenAudience, claims, "aud", &self.audience));
        }
        let Some(expires) = date_ms(claims, "exp")? else {
            return malformed("exp: missing");
        };
        let ends_ms = expires.saturating_add(self.leeway_ms);
        if ends_ms <= now_ms {
            return Err(Code::TokenExpired.into());
        }
        if date_ms(claims, "nbf")?.is_some_and(|from| from > now_ms + self.leeway_ms) {
            return Err(Code::TokenNotYetValid.into());
        }
        let subject = match claims.get("sub") {
            Some(Value::String(subject)) => subject.clone(),
            // Many applications have numeric user ids, and not every JWT library converts them to a
            // string.
            Some(Value::Number(number)) if !number.is_f64() => number.to_string(),
            _ => String::new(),
        };
        let visitor = visitors::of_claims(claims, ends_ms)?;
        if visitor.is_none() && !(1..=SUBJECT_MAX).contains(&subject.len()) {
            return malformed(format!("sub: must be text of 1 to {SUBJECT_MAX} bytes"));
        }
        // Ignoring a claim of the wrong type could create the user outside their jurisdiction.
        let region = match &claims["folkmoot_region"] {
            Value::Null => None,
            Value::String(name) => Some(name.clone()),
            _ => return malformed("folkmoot_region: must be the name of a region"),
        };
        Ok(Identity {
            realm: self.issuer.clone(),
            subject,
            nick: name(claims),
            ends_ms,
            // For compatibility, a token with an invalid `iat` is accepted.
            issued_ms: date_ms(claims, "iat")
                .ok()
                .flatten()
                .map(|issued| issued.saturating_add(999)),
            user_claim: claims["folkmoot_user"].as_str().map(str::to_owned),
            region,
            session: None,
            visitor,
            creator: claims[creators::CLAIM].as_str().unwrap_or("").to_owned(),
            key,
        })
    }
}

/// The name of the user. It is cleaned and shortened, because the user cannot change the token.
fn name(claims: &Value) -> Option<String> {
    NAME_CLAIMS.iter().find_map(|claim| {
        let name = text::clean_name(claims.get(claim)?.as_str()?);
        let name = text::cut(&name, limits::NICK_MAX).trim_end();
        (!name.is_empty()).then(|| name.to_owned())
    })
}

/// The error for a claim that does not have the expected value. It can safely show both values,
/// because only the holder of a token with a valid signature gets it.
fn differs(code: Code, claims: &Value, name: &str, expected: &str) -> Fault {
    let found = claims.get(name).map_or("nothing".into(), shown);
    let detail = format!("{name}: {found}, but this node expects {expected}");
    Fault::new(code, detail)
}

/// Shortens a value from a token for an error message.
fn shown(value: &Value) -> String {
    value.to_string().chars().take(SHOWN_MAX).collect()
}

fn malformed<T>(detail: impl Into<String>) -> Result<T, Fault> {
    Err(Fault::new(Code::TokenMalformed, detail))
}

fn decode(part: &str, what: &str) -> Result<Vec<u8>, Fault> {
    URL_SAFE_NO_PAD
        .decode(part)
        .or_else(|_| malformed(format!("the {what} is not base64url")))
}

/// Decodes a part of a token as a JSON object. `what` names the part in the error.
fn object(part: &str, what: &str) -> Result<Value, Fault> {
    match serde_json::from_slice(&decode(part, what)?) {
        Ok(value @ Value::Object(_)) => Ok(value),
        _ => malformed(format!("the {what} is not a JSON object")),
    }
}

/// Converts a NumericDate, in seconds with an optional fraction, to milliseconds. Also accepts
/// milliseconds, as JavaScript's `Date.now()` returns them: read as seconds, the token would
/// never expire.
fn date_ms(claims: &Value, name: &str) -> Result<Option<u64>, Fault> {
    match claims.get(name) {
        None | Some(Value::Null) => Ok(None),
        Some(value) => match value.as_f64() {
            // `as` saturates, so that a date that is too large becomes the latest one.
            Some(date) if date >= MILLISECONDS_FROM => Ok(Some(date as u64)),
            Some(seconds) if seconds >= 0.0 => Ok(Some((seconds * 1000.0) as u64)),
            _ => malformed(format!("{name}: must be a number of seconds")),
        },
    }
}
