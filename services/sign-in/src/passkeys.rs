//! Checks what a browser sends when it makes or uses a passkey (Web Authentication, level 3).
//!
//! A passkey replaces name and password, so the authenticator must verify its user. Nodes ask for
//! no attestation: they accept every kind of authenticator. They ignore the counter of signatures,
//! which passkeys that are copied between devices do not have.

mod cbor;
mod public_key;
#[cfg(test)]
mod tests;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use folkmoot_wire::UserId;
use ring::digest::{SHA256, digest};
use serde_json::{Value, json};

use cbor::Item;
use public_key::{ALGORITHMS, PublicKey};

/// How long a challenge is valid, in milliseconds.
pub const CHALLENGE_LIFE_MS: u64 = 5 * 60_000;

/// Maximum length of a passkey's id, in bytes. Devices that store their passkeys make much shorter
/// ones.
const ID_MAX: usize = 512;
/// Length of the longest public key, in bytes: RSA with 4,096 bits fits.
const KEY_MAX: usize = 600;

/// Bits in the flags of the authenticator's data.
const USER_PRESENT: u8 = 0x01;
const USER_VERIFIED: u8 = 0x04;
const HAS_CREDENTIAL: u8 = 0x40;

/// Why a passkey is refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum PasskeyError {
    #[error("the browser's answer is not a passkey")]
    Malformed,
    #[error("the passkey belongs to another address")]
    OtherSite,
    #[error("the device did not check its user: it needs a PIN, a fingerprint or a face")]
    Unverified,
    #[error("the passkey uses an unsupported algorithm")]
    Algorithm,
    #[error("the request for the passkey is too old, or was used already: try again")]
    Stale,
    #[error("this passkey does not work here: it may have been removed")]
    Unknown,
}

/// The site that passkeys belong to.
#[derive(Debug, Clone, Copy)]
pub struct Site<'a> {
    /// The host of the node's configured `url`.
    pub domain: &'a str,
    /// The origin of the page that asks.
    pub origin: &'a str,
}

/// The account that a new passkey is for.
#[derive(Debug, Clone, Copy)]
pub struct Holder<'a> {
    pub user: UserId,
    pub name: &'a str,
    /// The ids of the account's existing passkeys. A device that has one of them does not create
    /// another.
    pub passkeys: &'a [&'a [u8]],
}

/// The options for `navigator.credentials.create`, in their JSON form.
#[must_use]
pub fn creation_options(domain: &str, title: &str, holder: Holder<'_>, challenge: &[u8]) -> Value {
    let algorithms = ALGORITHMS.map(|alg| json!({ "type": "public-key", "alg": alg }));
    let known = |id: &&[u8]| json!({ "type": "public-key", "id": URL_SAFE_NO_PAD.encode(id) });
    json!({
        "challenge": URL_SAFE_NO_PAD.encode(challenge),
        "rp": { "id": domain, "name": title },
        "user": {
            "id": URL_SAFE_NO_PAD.encode(holder.user.as_bytes()),
            "name": holder.name,
            "displayName": holder.name,
        },
        "pubKeyCredParams": algorithms,
        "excludeCredentials": holder.passkeys.iter().map(known).collect::<Vec<_>>(),
        "authenticatorSelection": {
            "residentKey": "required",
            "requireResidentKey": true,
            "userVerification": "required",
        },
        "attestation": "none",
        "timeout": CHALLENGE_LIFE_MS,
    })
}

/// The options for `navigator.credentials.get`, in their JSON form.
#[must_use]
pub fn request_options(domain: &str, challenge: &[u8]) -> Value {
    json!({
        "challenge": URL_SAFE_NO_PAD.encode(challenge),
        "rpId": domain,
        "allowCredentials": [],
        "userVerification": "required",
        "timeout": CHALLENGE_LIFE_MS,
    })
}

/// A new passkey. The caller checks the challenge.
#[derive(Debug)]
pub struct Created {
    pub challenge: Vec<u8>,
    pub id: Vec<u8>,
    /// The public key, in the COSE format.
    pub public_key: Vec<u8>,
}

impl Created {
    /// Reads the JSON form of a new `PublicKeyCredential`.
    ///
    /// # Errors
    /// See [`PasskeyError`].
    pub fn parse(credential: &Value, site: Site<'_>) -> Result<Self, PasskeyError> {
        let response = &credential["response"];
        let client_data = binary(&response["clientDataJSON"])?;
        let challenge = challenge_in(&client_data, "webauthn.create", site)?;
        let attestation = binary(&response["attestationObject"])?;
        let (attestation, _) = Item::read(&attestation).ok_or(PasskeyError::Malformed)?;
        let data = attestation.get(&Item::Text(b"authData"));
        let data = data.and_then(Item::bytes).ok_or(PasskeyError::Malformed)?;
        let (flags, rest) = check_authenticator(data, site)?;
        let credential = credential_in(rest).filter(|_| flags & HAS_CREDENTIAL != 0);
        let (id, public_key) = credential.ok_or(PasskeyError::Malformed)?;
        PublicKey::parse(public_key)?;
        Ok(Self {
            challenge,
            id: id.to_vec(),
            public_key: public_key.to_vec(),
        })
    }
}

/// The id and the public key in the attested credential data.
fn credential_in(data: &[u8]) -> Option<(&[u8], &[u8])> {
    let (_model, data) = data.split_first_chunk::<16>()?;
    let (length, data) = data.split_first_chunk()?;
    let (id, data) = data.split_at_checked(u16::from_be_bytes(*length).into())?;
    let (_, extensions) = Item::read(data)?;
    let key = &data[..data.len() - extensions.len()];
    ((1..=ID_MAX).contains(&id.len()) && key.len() <= KEY_MAX).then_some((id, key))
}

/// A browser's signed response to a sign-in with a passkey. The caller checks the challenge, and
/// calls [`Assertion::verify`].
#[derive(Debug)]
pub struct Assertion {
    pub challenge: Vec<u8>,
    /// The account that the passkey claims to belong to.
    pub user: UserId,
    pub id: Vec<u8>,
    /// The bytes that the signature covers: the authenticator's data and the hash of the client
    /// data.
    signed: Vec<u8>,
    signature: Vec<u8>,
}

impl Assertion {
    /// Reads the JSON form of a `PublicKeyCredential` with a signature.
    ///
    /// # Errors
    /// See [`PasskeyError`].
    pub fn parse(credential: &Value, site: Site<'_>) -> Result<Self, PasskeyError> {
        let response = &credential["response"];
        let client_data = binary(&response["clientDataJSON"])?;
        let challenge = challenge_in(&client_data, "webauthn.get", site)?;
        let mut signed = binary(&response["authenticatorData"])?;
        check_authenticator(&signed, site)?;
        signed.extend_from_slice(digest(&SHA256, &client_data).as_ref());
        let user = UserId::from_slice(&binary(&response["userHandle"])?);
        Ok(Self {
            challenge,
            user: user.map_err(|_| PasskeyError::Unknown)?,
            id: binary(&credential["id"])?,
            signed,
            signature: binary(&response["signature"])?,
        })
    }

    /// Checks the signature with the stored [`Created::public_key`].
    ///
    /// # Errors
    /// [`PasskeyError::Unknown`] if it does not fit.
    pub fn verify(&self, public_key: &[u8]) -> Result<(), PasskeyError> {
        let fits = PublicKey::parse(public_key)?.verifies(&self.signed, &self.signature);
        fits.ok_or(PasskeyError::Unknown)
    }
}

/// Decodes a JSON string in base64url.
fn binary(value: &Value) -> Result<Vec<u8>, PasskeyError> {
    let text = value.as_str().ok_or(PasskeyError::Malformed)?;
    let bytes = URL_SAFE_NO_PAD.decode(text.trim_end_matches('='));
    bytes.map_err(|_| PasskeyError::Malformed)
}

/// Checks the type and the origin in the browser's client data, and returns the challenge from it.
fn challenge_in(client_data: &[u8], kind: &str, site: Site<'_>) -> Result<Vec<u8>, PasskeyError> {
    let data: Value = serde_json::from_slice(client_data).unwrap_or_default();
    if data["type"] != kind {
        return Err(PasskeyError::Malformed);
    }
    if data["origin"] != site.origin || data["crossOrigin"] == true {
        return Err(PasskeyError::OtherSite);
    }
    binary(&data["challenge"])
}

/// Checks the authenticator's data. Returns its flags, and what follows its fixed part.
fn check_authenticator<'a>(data: &'a [u8], site: Site<'_>) -> Result<(u8, &'a [u8]), PasskeyError> {
    let (fixed, rest) = data
        .split_first_chunk::<37>()
        .ok_or(PasskeyError::Malformed)?;
    if fixed[..32] != *digest(&SHA256, site.domain.as_bytes()).as_ref() {
        return Err(PasskeyError::OtherSite);
    }
    let (flags, needed) = (fixed[32], USER_PRESENT | USER_VERIFIED);
    if flags & needed != needed {
        return Err(PasskeyError::Unverified);
    }
    Ok((flags, rest))
}
