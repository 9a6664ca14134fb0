//! Reads public keys in the forms in which tools and identity providers give them out.

use base64::Engine;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use serde_json::Value;
use x509_parser::oid_registry::{OID_EC_P256, OID_NIST_EC_P384, OID_SIG_ED25519};
use x509_parser::prelude::{FromDer, X509Certificate};
use x509_parser::public_key::{PublicKey, RSAPublicKey};
use x509_parser::x509::SubjectPublicKeyInfo;

use super::{Key, Verifier};

/// Maximum number of keys. A token without a known key id is checked with all of them.
const KEYS_MAX: usize = 32;

const SUPPORTED: &str = "supported are Ed25519, P-256, P-384 and RSA of at least 2,048 bits";

/// Reads keys, separated by commas or white space. Each is one of these:
///
/// - PEM: a public key or a certificate, also on a single line
/// - a JSON Web Key (RFC 7517), or a set of them. Keys that cannot verify tokens are left out,
///   with a warning unless they have another purpose (RFC 7517, 5)
/// - base64 or base64url: an Ed25519 key of 32 bytes, or the content of a PEM file
///
/// # Errors
/// What is wrong. The text does not quote the input, which may be a private key by mistake.
pub fn public_keys(text: &str) -> Result<Vec<Key>, String> {
    // Environment files often write line breaks as `\n`. JSON is left alone, since there it is an
    // escape within a string.
    let text = match serde_json::from_str::<Value>(text) {
        Ok(_) => text.to_owned(),
        Err(_) => text.replace("\\n", "\n"),
    };
    let between = |c: char| c.is_whitespace() || matches!(c, ',' | '\u{feff}');
    let mut rest = text.trim_start_matches(between);
    let (mut keys, mut unusable) = (Vec::new(), Vec::new());
    while !rest.is_empty() {
        rest = if rest.starts_with("-----BEGIN ") {
            let (key, rest) = pem(rest)?;
            keys.push(key);
            rest
        } else if rest.starts_with(['{', '[']) {
            let mut values = serde_json::Deserializer::from_str(rest).into_iter();
            let Some(Ok(value)) = values.next() else {
                return Err("a JSON Web Key is not valid JSON".into());
            };
            let end = values.byte_offset();
            for key in web_keys(&value) {
                match web_key(key) {
                    Ok(key) => keys.extend(key),
                    Err(why) => unusable.push(why),
                }
            }
            &rest[end..]
        } else {
            let (word, rest) = rest.split_at(rest.find(between).unwrap_or(rest.len()));
            keys.push(base64(word)?);
            rest
        };
        rest = rest.trim_start_matches(between);
    }
    if let Some(why) = unusable.first() {
        if keys.is_empty() {
            return Err(why.clone());
        }
        let count = unusable.len();
        tracing::warn!(
            count,
            why,
            "leaving out keys for client tokens: using the others"
        );
    }
    match keys.len() {
        0 => Err(format!(
            "there is no key that can verify tokens; {SUPPORTED}"
        )),
        1..=KEYS_MAX => Ok(keys),
        count => Err(format!("there are {count} keys, at most {KEYS_MAX}")),
    }
}

fn unnamed(verifier: Verifier) -> Key {
    Key {
        kid: None,
        verifier,
    }
}

/// Reads the PEM key at the start of `text`, and returns it with the remaining text.
fn pem(text: &str) -> Result<(Key, &str), String> {
    let incomplete = || "a PEM key is incomplete".to_owned();
    let text = text.trim_start_matches("-----BEGIN ");
    let (label, text) = text.split_once("-----").ok_or_else(incomplete)?;
    if label.contains("PRIVATE") {
        return Err(private());
    }
    let end = format!("-----END {label}-----");
    let (body, rest) = text.split_once(&end).ok_or_else(incomplete)?;
    let body: String = body.split_whitespace().collect();
    let der = decode(&body).ok_or("a PEM key is not base64")?;
    let verifier = match label {
        "PUBLIC KEY" => of_der(&der),
        "RSA PUBLIC KEY" => RSAPublicKey::from_der(&der).ok().map(|(_, key)| rsa(&key)),
        "CERTIFICATE" => X509Certificate::from_der(&der)
            .ok()
            .and_then(|(_, certificate)| of_info(certificate.public_key())),
        _ => None,
    };
    let verifier = verifier.ok_or_else(|| format!("cannot use a PEM key; {SUPPORTED}"))?;
    Ok((unnamed(verifier), rest))
}

/// The error text for a private key.
fn private() -> String {
    "this is a private key, which only the server that signs tokens may know: use the public key"
        .into()
}

/// Reads a key in base64: the 32 bytes of an Ed25519 key, or a public key in DER.
fn base64(text: &str) -> Result<Key, String> {
    let bytes = decode(text).ok_or("a key is neither PEM nor JSON nor base64")?;
    let verifier = match bytes.as_slice().try_into() {
        Ok(key) => Some(Verifier::Ed25519(key)),
        Err(_) => of_der(&bytes),
    };
    let count = bytes.len();
    verifier.map(unnamed).ok_or_else(|| {
        format!("a key has {count} bytes, but an Ed25519 key in base64url has 32; {SUPPORTED}")
    })
}

/// Decodes base64 and base64url, with or without padding.
fn decode(text: &str) -> Option<Vec<u8>> {
    let text = text
        .trim_end_matches('=')
        .replace('-', "+")
        .replace('_', "/");
    STANDARD_NO_PAD.decode(text).ok()
}

/// Reads a `SubjectPublicKeyInfo` (RFC 5280) in DER, which is the content of a `PUBLIC KEY` in PEM.
fn of_der(der: &[u8]) -> Option<Verifier> {
    let (_, info) = SubjectPublicKeyInfo::from_der(der).ok()?;
    of_info(&info)
}

fn of_info(info: &SubjectPublicKeyInfo<'_>) -> Option<Verifier> {
    if info.algorithm.algorithm == OID_SIG_ED25519 {
        let key = info.subject_public_key.data.as_ref().try_into().ok()?;
        return Some(Verifier::Ed25519(key));
    }
    match info.parsed().ok()? {
        PublicKey::RSA(key) => Some(rsa(&key)),
        PublicKey::EC(point) => {
            let curve = info.algorithm.parameters.as_ref()?.as_oid().ok()?;
            let point = point.data().to_vec();
            match curve == OID_EC_P256 {
                true => Some(Verifier::Es256(point)),
                false => (curve == OID_NIST_EC_P384).then_some(Verifier::Es384(point)),
            }
        }
        _ => None,
    }
}

fn rsa(key: &RSAPublicKey<'_>) -> Verifier {
    Verifier::Rsa {
        n: without_zeros(key.modulus),
        e: without_zeros(key.exponent),
        only: None,
    }
}

fn without_zeros(number: &[u8]) -> Vec<u8> {
    let zeros = number.iter().take_while(|byte| **byte == 0).count();
    number[zeros..].to_vec()
}

/// Returns the JSON Web Keys in `value`, which is a single key, a key set, or an array.
fn web_keys(value: &Value) -> &[Value] {
    match value.get("keys").unwrap_or(value) {
        Value::Array(keys) => keys,
        _ => std::slice::from_ref(value),
    }
}

/// Reads a JSON Web Key. `None`: it has another purpose than signatures.
fn web_key(key: &Value) -> Result<Option<Key>, String> {
    let text = |name: &str| key.get(name).and_then(Value::as_str);
    if text("kty") == Some("oct") {
        return Err("a JSON Web Key is a shared secret: use `jwt_secret`".into());
    }
    if key.get("d").is_some_and(|secret| !secret.is_null()) {
        return Err(private());
    }
    if text("use").is_some_and(|purpose| purpose != "sig") {
        return Ok(None);
    }
    let unsupported = || format!("a JSON Web Key has an unsupported algorithm; {SUPPORTED}");
    let number = |name: &str| text(name).and_then(decode);
    let point = |bytes: usize| {
        let (x, y) = (number("x")?, number("y")?);
        (x.len() == bytes && y.len() == bytes).then(|| [&[4], &x[..], &y[..]].concat())
    };
    let verifier = match (text("kty"), text("crv")) {
        (Some("OKP"), Some("Ed25519")) => number("x")
            .and_then(|x| x.try_into().ok())
            .map(Verifier::Ed25519),
        (Some("EC"), Some("P-256")) => point(32).map(Verifier::Es256),
        (Some("EC"), Some("P-384")) => point(48).map(Verifier::Es384),
        (Some("RSA"), _) => number("n").zip(number("e")).map(|(n, e)| Verifier::Rsa {
            n: without_zeros(&n),
            e: without_zeros(&e),
            only: text("alg").map(str::to_owned),
        }),
        _ => return Err(unsupported()),
    };
    let verifier = verifier.ok_or("a JSON Web Key is incomplete")?;
    if text("alg").is_some_and(|algorithm| !verifier.accepts(algorithm)) {
        return Err(unsupported());
    }
    Ok(Some(Key {
        kid: text("kid").map(str::to_owned),
        verifier,
    }))
}

#[cfg(test)]
mod tests;
