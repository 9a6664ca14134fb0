use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use folkmoot_wire::Code;
use serde_json::{Value, json};

use super::{Auth, Grant, Key, SigningKey, issue};

const NOW: u64 = 1_700_000_000_000;

fn secret() -> SigningKey {
    SigningKey::Hs256(vec![7; 32])
}

fn pair() -> SigningKey {
    SigningKey::Ed25519([9; 32])
}

fn auth() -> Auth {
    Auth::new("app", "folkmoot")
        .with_key("hs", secret().verifier().unwrap())
        .with_key("ed", pair().verifier().unwrap())
}

fn grant() -> Grant<'static> {
    Grant {
        subject: "ann",
        issuer: "app",
        audience: "folkmoot",
        expires_ms: NOW + 60_000,
        issued_ms: None,
        not_before_ms: None,
        nick: Some("Ann"),
    }
}

fn refused(token: &str) -> Code {
    auth().check(token, NOW).unwrap_err().code
}

#[test]
fn both_algorithms_are_accepted() {
    for (kid, key) in [("hs", secret()), ("ed", pair())] {
        let token = issue(&key, kid, &grant()).unwrap();
        let who = auth().check(&token, NOW).unwrap();
        assert_eq!(who.subject, "ann");
        assert_eq!(who.realm, "app");
        assert_eq!(who.nick.as_deref(), Some("Ann"));
    }
}

#[test]
fn each_problem_of_a_token_has_its_code() {
    let with = |change: &dyn Fn(&mut Grant<'static>)| {
        let mut grant = grant();
        change(&mut grant);
        issue(&secret(), "hs", &grant).unwrap()
    };
    assert_eq!(refused(""), Code::TokenMissing);
    assert_eq!(refused("a.b"), Code::TokenMalformed);
    assert_eq!(refused("!.!.!"), Code::TokenMalformed);
    assert_eq!(refused(&"x".repeat(9_000)), Code::TokenMalformed);
    assert_eq!(
        refused(&with(&|g| g.expires_ms = NOW - 31_000)),
        Code::TokenExpired
    );
    assert_eq!(
        refused(&with(&|g| g.audience = "other")),
        Code::TokenAudience
    );
    assert_eq!(refused(&with(&|g| g.issuer = "other")), Code::TokenIssuer);
    assert_eq!(refused(&with(&|g| g.subject = "")), Code::TokenMalformed);
    assert_eq!(
        refused(&with(&|g| g.not_before_ms = Some(NOW + 31_000))),
        Code::TokenNotYetValid
    );
}

#[test]
fn clocks_may_differ_by_the_leeway() {
    let mut late = grant();
    late.expires_ms = NOW - 29_000;
    late.not_before_ms = Some(NOW + 29_000);
    let token = issue(&secret(), "hs", &late).unwrap();
    assert!(auth().check(&token, NOW).is_ok());
}

#[test]
fn a_token_cannot_choose_its_algorithm() {
    let forge = |header: &str| {
        let claims = issue(&secret(), "hs", &grant()).unwrap();
        let claims = claims.split('.').nth(1).unwrap().to_owned();
        format!("{}.{claims}.", URL_SAFE_NO_PAD.encode(header))
    };
    for header in [
        r#"{"alg":"none"}"#,
        r#"{"alg":"none","kid":"hs"}"#,
        r#"{"alg":"None"}"#,
        r#"{"alg":"RS256","kid":"hs"}"#,
        r#"{"alg":"HS256","kid":"ed"}"#,
        r#"{"alg":"HS256","kid":"hs","crit":["exp"]}"#,
    ] {
        assert_eq!(refused(&forge(header)), Code::TokenSignature, "{header}");
    }
    // The known attack that uses the public key as an HMAC secret.
    let super::Verifier::Ed25519(public) = pair().verifier().unwrap() else {
        unreachable!("an Ed25519 key")
    };
    let confused = issue(&SigningKey::Hs256(public.to_vec()), "ed", &grant()).unwrap();
    assert_eq!(refused(&confused), Code::TokenSignature);
}

#[test]
fn a_changed_token_is_refused() {
    let token = issue(&secret(), "hs", &grant()).unwrap();
    let mut other = grant();
    other.subject = "bob";
    let claims = issue(&secret(), "hs", &other).unwrap();
    let mut parts: Vec<&str> = token.split('.').collect();
    parts[1] = claims.split('.').nth(1).unwrap();
    assert_eq!(refused(&parts.join(".")), Code::TokenSignature);
    let stranger = issue(&SigningKey::Hs256(vec![8; 32]), "hs", &grant()).unwrap();
    assert_eq!(refused(&stranger), Code::TokenSignature);
}

#[test]
fn any_key_id_is_accepted_if_the_signature_fits() {
    for key in [secret(), pair()] {
        for kid in ["hs", "ed", "2026-12", ""] {
            let token = issue(&key, kid, &grant()).unwrap();
            assert!(auth().check(&token, NOW).is_ok(), "{kid}");
        }
    }
    let stranger = issue(&SigningKey::Hs256(vec![8; 32]), "2026-12", &grant()).unwrap();
    let why = auth().check(&stranger, NOW).unwrap_err();
    assert_eq!(why.code, Code::TokenSignature);
    assert!(why.detail.contains("2026-12"), "{why}");
}

/// A token with this header and these claims.
fn signed(key: &SigningKey, header: &Value, claims: &Value) -> String {
    key.token(header, claims).unwrap()
}

#[test]
fn ed25519_has_two_names() {
    let claims = json!({ "iss": "app", "aud": "folkmoot", "sub": "ann", "exp": NOW / 1000 + 60 });
    for (name, fits) in [("EdDSA", true), ("Ed25519", true), ("Ed448", false)] {
        let token = signed(&pair(), &json!({ "alg": name }), &claims);
        assert_eq!(auth().check(&token, NOW).is_ok(), fits, "{name}");
    }
}

#[test]
fn a_region_of_the_wrong_type_is_refused_and_not_ignored() {
    let token = |region: Value| {
        let claims = json!({
            "iss": "app", "aud": "folkmoot", "sub": "ann", "exp": NOW / 1000 + 60,
            "folkmoot_region": region,
        });
        signed(&secret(), &json!({ "alg": "HS256" }), &claims)
    };
    let region = |claim| auth().check(&token(claim), NOW).unwrap().region;
    assert_eq!(region(json!("eu")).as_deref(), Some("eu"));
    assert_eq!(region(Value::Null), None);
    for claim in [json!(1), json!(["eu"])] {
        assert_eq!(refused(&token(claim)), Code::TokenMalformed);
    }
}

#[test]
fn users_can_have_numbers() {
    let token = |sub: Value| {
        let claims = json!({ "iss": "app", "aud": "folkmoot", "sub": sub, "exp": NOW / 1000 + 60 });
        signed(&secret(), &json!({ "alg": "HS256" }), &claims)
    };
    let who = auth().check(&token(42.into()), NOW).unwrap();
    assert_eq!(who.subject, "42");
    for sub in [json!(4.2), json!(true), json!(["ann"]), Value::Null] {
        assert_eq!(refused(&token(sub)), Code::TokenMalformed);
    }
}

/// The name in a valid token with these further claims.
fn name_in(mut claims: Value) -> Option<String> {
    claims["iss"] = "app".into();
    claims["aud"] = "folkmoot".into();
    claims["sub"] = "ann".into();
    claims["exp"] = (NOW / 1000 + 60).into();
    let token = signed(&secret(), &json!({ "alg": "HS256" }), &claims);
    auth().check(&token, NOW).unwrap().nick
}

#[test]
fn the_first_claim_with_a_name_counts() {
    for (claims, name) in [
        (json!({ "nick": "a", "name": "b" }), Some("a")),
        (
            json!({ "nick": " ", "name": "b", "preferred_username": "c" }),
            Some("b"),
        ),
        (json!({ "name": {}, "preferred_username": "c" }), Some("c")),
        (json!({ "name": null, "nbf": null }), None),
    ] {
        assert_eq!(name_in(claims).as_deref(), name);
    }
}

#[test]
fn a_name_in_a_token_is_cleaned_and_cut() {
    assert_eq!(name_in(json!({ "nick": "A\n\u{202e}B" })).unwrap(), "A B");
    let long = json!({ "nick": "த".repeat(100) });
    assert_eq!(name_in(long).unwrap(), "த".repeat(64));
}

#[test]
fn dates_in_milliseconds_are_read_as_such() {
    let token = |exp: u64, nbf: u64| {
        let claims =
            json!({ "iss": "app", "aud": "folkmoot", "sub": "ann", "exp": exp, "nbf": nbf });
        signed(&secret(), &json!({ "alg": "HS256" }), &claims)
    };
    let who = auth().check(&token(NOW + 60_000, NOW), NOW).unwrap();
    assert_eq!(who.ends_ms, NOW + 90_000);
    assert_eq!(refused(&token(NOW - 60_000, 0)), Code::TokenExpired);
}

#[test]
fn the_error_about_a_claim_names_both_values() {
    let mut other = grant();
    other.issuer = "https://id.example.org/";
    let token = issue(&secret(), "hs", &other).unwrap();
    let why = auth().check(&token, NOW).unwrap_err().to_string();
    assert!(
        why.contains(other.issuer) && why.contains("expects app"),
        "{why}"
    );
}

#[tokio::test(start_paused = true)]
async fn a_client_with_a_new_key_waits_until_the_source_has_read_it() {
    let auth = Auth::new("app", "folkmoot");
    let token = issue(&pair(), "new", &grant()).unwrap();
    let refused = auth.check_with_new_keys(&token, NOW).await.unwrap_err();
    assert_eq!(refused.code, Code::TokenSignature, "there is no source");
    let mut source = auth.key_source();
    let reads = tokio::spawn(async move {
        source.requested().await;
        let key = Key {
            kid: None,
            verifier: pair().verifier().unwrap(),
        };
        assert!(source.set(vec![key]));
        source.answer();
        source
    });
    assert!(auth.check_with_new_keys(&token, NOW).await.is_ok());
    drop(reads.await.unwrap());
}

#[test]
fn without_a_key_no_token_is_valid() {
    let token = issue(&secret(), "hs", &grant()).unwrap();
    let stranger = Auth::new("app", "folkmoot");
    assert_eq!(
        stranger.check(&token, NOW).unwrap_err().code,
        Code::TokenSignature
    );
}

#[test]
fn a_new_key_replaces_the_one_with_the_same_id() {
    let token = issue(&secret(), "hs", &grant()).unwrap();
    let rotated = auth().with_hs256("hs", &[8; 32]);
    assert_eq!(
        rotated.check(&token, NOW).unwrap_err().code,
        Code::TokenSignature
    );
}

#[test]
fn the_token_of_a_visitor_names_groups_and_no_user() {
    let token = |sub: Value, watch: Value| {
        let exp = NOW / 1000 + 60;
        let claims = json!({ "iss": "app", "aud": "folkmoot", "exp": exp, "sub": sub, "folkmoot_watch": watch });
        signed(&secret(), &json!({ "alg": "HS256" }), &claims)
    };
    let id = "g000000000000000000000001";
    let who = auth().check(&token(Value::Null, json!([id, "key:a:b"])), NOW);
    let visitor = who.unwrap().visitor.unwrap();
    assert_eq!(visitor.groups[0].to_string(), id);
    assert_eq!(visitor.keys, ["a:b"]);
    assert_eq!(
        refused(&token(json!("ann"), json!([id]))),
        Code::TokenMalformed
    );
    let (long, many) = (format!("key:{}", "k".repeat(257)), vec![id; 33]);
    for watch in [
        json!([]),
        json!(id),
        json!([7]),
        json!(["tea"]),
        json!(["key:"]),
        json!([long]),
        json!(many),
    ] {
        assert_eq!(refused(&token(Value::Null, watch)), Code::TokenMalformed);
    }
}
