use std::assert_matches;

use folkmoot_wire::Code;
use serde_json::{Value, json};

use super::super::{Auth, Grant, Key, SigningKey, Verifier, issue};
use super::public_keys;

const NOW: u64 = 1_800_000_000_000;

/// The public keys of an issuer, and a token for each. Node.js has made them.
fn issuer() -> Value {
    serde_json::from_str(include_str!("issuer.json")).unwrap()
}

fn auth(keys: Vec<Key>) -> Auth {
    let auth = Auth::new("app", "folkmoot");
    auth.key_source().set(keys);
    auth
}

#[test]
fn tokens_of_another_library_fit_each_form_of_their_key() {
    for (kind, key) in issuer().as_object().unwrap() {
        let (pem, token) = (key["pem"].as_str().unwrap(), key["token"].as_str().unwrap());
        let lines: Vec<&str> = pem.trim().lines().collect();
        let body = lines[1..lines.len() - 1].concat();
        let forms = [
            pem.to_owned(),
            pem.replace('\n', "\\n"),
            pem.replace('\n', " "),
            pem.replace('\n', "\r\n"),
            body.trim_end_matches('=').to_owned(),
            body,
            key["jwk"].to_string(),
            json!({ "keys": [key["jwk"]] }).to_string(),
            format!("{:#}\n", json!([key["jwk"]])),
        ];
        for form in forms {
            let keys = public_keys(&form).unwrap_or_else(|why| panic!("{form}: {why}"));
            assert_eq!(keys.len(), 1, "{form}");
            let who = auth(keys).check(token, NOW);
            assert_eq!(who.unwrap().subject, "ann", "{kind}: {form}");
        }
    }
}

#[test]
fn further_algorithms_fit_unless_the_key_names_another_one() {
    // Node.js has made these too.
    let keys: Value = serde_json::from_str(include_str!("algorithms.json")).unwrap();
    for key in keys.as_object().unwrap().values() {
        for (algorithm, token) in key["tokens"].as_object().unwrap() {
            let fits = |key: &str| {
                let auth = auth(public_keys(key).unwrap());
                auth.check(token.as_str().unwrap(), NOW).is_ok()
            };
            assert!(fits(key["pem"].as_str().unwrap()), "{algorithm}");
            let mut named = key["jwk"].clone();
            named["alg"] = algorithm.as_str().into();
            assert!(fits(&named.to_string()), "{algorithm}");
            let mut other = keys["rsa"]["jwk"].clone();
            other["alg"] = "RS256".into();
            assert!(!fits(&other.to_string()), "{algorithm}");
        }
    }
}

#[test]
fn an_ed25519_key_can_be_32_bytes_in_any_base64() {
    let issuer = issuer();
    let text = issuer["ed25519"]["jwk"]["x"].as_str().unwrap();
    let plain = text.replace('-', "+").replace('_', "/");
    let expected = public_keys(text).unwrap();
    for form in [format!("{text}="), format!("{plain}=\n"), plain] {
        assert_eq!(public_keys(&form).unwrap(), expected, "{form}");
    }
}

#[test]
fn several_keys_are_accepted_at_once() {
    let issuer = issuer();
    let all = [
        issuer["ed25519"]["jwk"]["x"].as_str().unwrap(),
        issuer["p256"]["pem"].as_str().unwrap(),
        &issuer["rsa"]["jwk"].to_string(),
        issuer["rsa"]["pkcs1"].as_str().unwrap(),
    ];
    for between in [",", "\n", " , "] {
        let keys = public_keys(&all.join(between)).unwrap();
        assert_eq!(keys.len(), 4);
        assert_eq!(keys[2].verifier, keys[3].verifier);
        let auth = auth(keys);
        for key in issuer.as_object().unwrap().values() {
            assert!(auth.check(key["token"].as_str().unwrap(), NOW).is_ok());
        }
    }
}

#[test]
fn keys_of_a_set_that_cannot_verify_tokens_are_left_out() {
    let mut rsa = issuer()["rsa"]["jwk"].clone();
    rsa["kid"] = "a".into();
    let with = |name: &str, value: &str| {
        let mut other = rsa.clone();
        other[name] = value.into();
        other
    };
    let others = [
        with("use", "enc"),
        with("alg", "RSA-OAEP"),
        with("kty", "X"),
        with("n", "no base64!"),
        with("d", "private"),
        json!({ "kty": "oct", "k": "secret" }),
        json!({ "kty": "EC", "crv": "P-256", "x5c": ["two\nlines"] }),
        json!(null),
    ];
    let all = [&others[..], &[rsa]].concat();
    let set = json!({ "keys": all });
    let keys = public_keys(&set.to_string()).unwrap();
    assert_eq!(keys.len(), 1);
    assert_eq!(keys[0].kid.as_deref(), Some("a"));
    assert_matches!(keys[0].verifier, Verifier::Rsa { .. });
    let why = public_keys(&json!({ "keys": others }).to_string()).unwrap_err();
    assert!(why.contains("Ed25519"), "{why}");
}

#[test]
fn errors_say_what_is_wrong_and_do_not_quote_the_text() {
    let issuer = issuer();
    let mut private = issuer["ed25519"]["jwk"].clone();
    private["d"] = "SECRET".into();
    let pem = issuer["ed25519"]["pem"].as_str().unwrap();
    for (text, part) in [
        ("", "no key"),
        ("SECRET!", "neither PEM nor JSON nor base64"),
        ("SECRETSECRET", "32"),
        ("{\"kty\": SECRET", "not valid JSON"),
        ("{\"kty\":\"oct\",\"k\":\"SECRET\"}", "jwt_secret"),
        ("{\"kty\":\"OKP\",\"crv\":\"Ed25519\"}", "incomplete"),
        (&private.to_string(), "private"),
        (&pem.replace("PUBLIC", "PRIVATE"), "private"),
        (&pem[..60], "incomplete"),
        (&pem.replace("PUBLIC KEY", "EC PARAMETERS"), "supported"),
        (&format!("{} ", "A".repeat(43)).repeat(33), "at most 32"),
    ] {
        let why = public_keys(text).unwrap_err();
        assert!(why.contains(part) && !why.contains("SECRET"), "{why}");
    }
}

#[test]
fn the_public_key_is_no_secret_for_hs256() {
    let issuer = issuer();
    let pem = issuer["rsa"]["pem"].as_str().unwrap();
    let auth = auth(public_keys(pem).unwrap());
    let forger = SigningKey::Hs256(pem.as_bytes().to_vec());
    let grant = Grant {
        subject: "ann",
        issuer: "app",
        audience: "folkmoot",
        expires_ms: NOW + 60_000,
        ..Grant::default()
    };
    let forged = issue(&forger, "2026-12", &grant).unwrap();
    let refused = auth.check(&forged, NOW).unwrap_err();
    assert_eq!(refused.code, Code::TokenSignature);
}
