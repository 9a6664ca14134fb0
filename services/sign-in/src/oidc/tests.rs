//! Sign-ins at a provider on loopback that each test makes answer as it likes.

use std::future::pending;

use axum::extract::{Form, State};
use axum::http::{HeaderMap, StatusCode};
use axum::routing::{get, post};
use axum::{Json, Router};
use folkmoot_wire::proto::ProviderRole;
use ring::signature::{Ed25519KeyPair, KeyPair};
use serde_json::json;
use tokio::net::TcpListener;
use tokio::task::JoinHandle;

use super::*;

const NOW_MS: u64 = 1_800_000_000_000;
const NOW: u64 = NOW_MS / 1000;
const PATIENCE: Duration = Duration::from_secs(120);
/// The provider answers only the codes that it knows, and waits for ever with this one.
const SLOW_CODE: &str = "slow";

#[derive(Default)]
struct Script {
    document: Value,
    /// The seed of the key that the provider publishes.
    key: u8,
    /// The status and the body of the token endpoint.
    tokens: (u16, String),
    /// `null`: the endpoint fails. A number: it answers with this status, and nothing else.
    userinfo: Value,
    /// The last request to the token endpoint, and its header `Authorization`.
    redeemed: (HashMap<String, String>, String),
}

type Shared = Arc<Mutex<Script>>;

struct World {
    oidc: Oidc,
    provider: Provider,
    addresses: Addresses,
    pending: Pending,
    script: Shared,
    server: JoinHandle<()>,
}

impl Drop for World {
    fn drop(&mut self) {
        self.server.abort();
    }
}

fn pair(seed: u8) -> Ed25519KeyPair {
    Ed25519KeyPair::from_seed_unchecked(&[seed; 32]).unwrap()
}

fn signed(seed: u8, algorithm: &str, claims: &Value) -> String {
    let part = |value: &Value| URL_SAFE_NO_PAD.encode(value.to_string());
    let input = format!("{}.{}", part(&json!({ "alg": algorithm })), part(claims));
    let signature = URL_SAFE_NO_PAD.encode(pair(seed).sign(input.as_bytes()));
    format!("{input}.{signature}")
}

/// `claims` with these changes. `null` removes a claim.
fn changed(mut claims: Value, changes: &Value) -> Value {
    let all = claims.as_object_mut().unwrap();
    all.extend(changes.as_object().unwrap().clone());
    all.retain(|_, value| !value.is_null());
    claims
}

fn routes(script: Shared) -> Router {
    let document = async |State(script): State<Shared>| Json(script.lock().document.clone());
    let keys = async |State(script): State<Shared>| {
        let x = URL_SAFE_NO_PAD.encode(pair(script.lock().key).public_key());
        Json(json!({ "keys": [{ "kty": "OKP", "crv": "Ed25519", "x": x }] }))
    };
    let userinfo = async |State(script): State<Shared>| {
        let claims = script.lock().userinfo.clone();
        let status = u16::try_from(claims.as_u64().unwrap_or(502)).unwrap();
        let answer = claims.is_object().then_some(Json(claims));
        answer.ok_or(StatusCode::from_u16(status).unwrap())
    };
    Router::new()
        .route("/.well-known/openid-configuration", get(document))
        .route("/keys", get(keys))
        .route("/token", post(tokens))
        .route("/userinfo", get(userinfo))
        .route("/picture", get(async || "picture"))
        .with_state(script)
}

async fn tokens(
    State(script): State<Shared>,
    headers: HeaderMap,
    Form(form): Form<HashMap<String, String>>,
) -> (StatusCode, String) {
    if form.get("code").is_some_and(|code| code == SLOW_CODE) {
        pending::<()>().await;
    }
    let basic = headers.get("authorization");
    let basic = basic.map_or("", |value| value.to_str().unwrap());
    let mut script = script.lock();
    script.redeemed = (form, basic.to_owned());
    let (status, body) = script.tokens.clone();
    (StatusCode::from_u16(status).unwrap(), body)
}

impl World {
    async fn new(wait: Duration) -> Self {
        folkmoot_outgoing::install_crypto_provider();
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let issuer = format!("http://{}", listener.local_addr().unwrap());
        let script = Arc::new(Mutex::new(Script {
            document: json!({
                "issuer": issuer,
                "authorization_endpoint": format!("{issuer}/authorize?tenant=1"),
                "token_endpoint": format!("{issuer}/token"),
                "userinfo_endpoint": format!("{issuer}/userinfo"),
                "end_session_endpoint": format!("{issuer}/end"),
                "jwks_uri": format!("{issuer}/keys"),
            }),
            ..Script::default()
        }));
        let routes = routes(Arc::clone(&script));
        let networks = "127.0.0.1".parse().unwrap();
        Self {
            oidc: Oidc::new(networks, Networks::default(), wait).unwrap(),
            provider: Provider {
                name: "company".into(),
                issuer,
                client_id: "chat".into(),
                client_secret: "a:b".into(),
                scopes: vec!["openid".into(), "profile".into()],
                name_claim: "name".into(),
                roles_claim: "groups".into(),
                ..Provider::default()
            },
            addresses: Addresses::new("https://chat.test", "company"),
            pending: Pending::new("company", false, &std::array::from_fn(|i| i as u8), NOW_MS),
            script,
            server: tokio::spawn(async { axum::serve(listener, routes).await.unwrap() }),
        }
    }

    fn claims(&self, changes: &Value) -> Value {
        let claims = json!({
            "iss": self.provider.issuer, "aud": "chat", "sub": "17", "name": "Ada",
            "iat": NOW, "exp": NOW + 300, "nonce": self.pending.nonce, "sid": "first",
        });
        changed(claims, changes)
    }

    fn callback(&self) -> Callback {
        Callback {
            provider: "company".into(),
            state: self.pending.state.clone(),
            code: "code".into(),
            ..Callback::default()
        }
    }

    async fn finish(&self, callback: &Callback) -> Result<Finished, OidcError> {
        let sign_in = (&self.pending, callback);
        let finished = self
            .oidc
            .finish(&self.provider, &self.addresses, sign_in, NOW_MS);
        finished.await
    }

    async fn with_token(&self, token: &str) -> Result<Finished, OidcError> {
        let tokens = json!({ "id_token": token, "access_token": "access" });
        self.script.lock().tokens = (200, tokens.to_string());
        self.finish(&self.callback()).await
    }

    async fn with_claims(&self, changes: &Value) -> Result<Finished, OidcError> {
        let token = signed(0, "EdDSA", &self.claims(changes));
        self.with_token(&token).await
    }
}

#[track_caller]
fn assert_fails<T>(result: Result<T, OidcError>, expected: &str) {
    let error = result.err().expect("a refusal").to_string();
    assert!(error.contains(expected), "{error}");
}

#[tokio::test]
async fn the_code_is_redeemed_with_the_verifier_of_its_challenge() {
    let mut world = World::new(PATIENCE).await;
    // The example of RFC 7636, appendix B.
    world.pending.verifier = "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk".into();
    let url = world
        .oidc
        .sign_in_url(&world.provider, &world.addresses, &world.pending);
    let url: Url = url.await.unwrap().parse().unwrap();
    let query: HashMap<_, _> = url.query_pairs().into_owned().collect();
    assert_eq!(
        query["code_challenge"],
        "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM"
    );
    assert_eq!(
        (&*query["tenant"], &*query["scope"]),
        ("1", "openid profile")
    );

    let finished = world.with_claims(&json!({})).await.unwrap();
    assert_eq!(finished.person.subject, "17");
    assert_eq!(finished.person.name.as_deref(), Some("Ada"));
    assert!(finished.sign_out_url.unwrap().contains("id_token_hint="));
    let (form, basic) = world.script.lock().redeemed.clone();
    assert_eq!(form["code_verifier"], world.pending.verifier);
    assert_eq!(basic, "Basic Y2hhdDphJTNBYg==", "chat:a%3Ab");
}

#[tokio::test]
async fn the_secret_goes_into_the_form_if_the_provider_wants_it_there() {
    let world = World::new(PATIENCE).await;
    let methods = json!(["client_secret_post"]);
    world.script.lock().document["token_endpoint_auth_methods_supported"] = methods;
    world.with_claims(&json!({})).await.unwrap();
    let (form, basic) = world.script.lock().redeemed.clone();
    assert_eq!((&*form["client_secret"], &*basic), ("a:b", ""));

    let mut world = World::new(PATIENCE).await;
    world.provider.secret_in_form = true;
    world.with_claims(&json!({})).await.unwrap();
    assert_eq!(world.script.lock().redeemed.0["client_secret"], "a:b");
}

#[tokio::test]
async fn wrong_tokens_sign_nobody_in() {
    let world = World::new(PATIENCE).await;
    for (changes, expected) in [
        (json!({ "iss": "https://other.test" }), "another issuer"),
        (json!({ "aud": "wiki" }), "another client"),
        (
            json!({ "aud": ["chat", "wiki"], "azp": "wiki" }),
            "another client",
        ),
        (json!({ "exp": NOW - 61 }), "not valid now"),
        (json!({ "exp": null }), "not valid now"),
        (json!({ "nbf": NOW + 61 }), "not valid now"),
        (json!({ "nonce": "other" }), "another sign-in"),
        (json!({ "nonce": null }), "another sign-in"),
        (json!({ "sub": null }), "no person"),
        (json!({ "sub": "s".repeat(256) }), "no person"),
    ] {
        assert_fails(world.with_claims(&changes).await, expected);
    }
    let claims = world.claims(&json!({}));
    for token in [signed(0, "none", &claims), signed(9, "EdDSA", &claims)] {
        assert_fails(world.with_token(&token).await, "no key");
    }
    assert_fails(world.with_token("nonsense").await, "not a signed");

    world.script.lock().key = 9;
    let with_new_key = world.with_token(&signed(9, "EdDSA", &claims)).await;
    assert!(with_new_key.is_ok());
}

#[tokio::test]
async fn an_answer_counts_only_for_the_sign_in_that_asked_for_it() {
    let mut world = World::new(PATIENCE).await;
    world.with_claims(&json!({})).await.unwrap();
    for (changes, expected) in [
        (json!({ "state": "other" }), "another window"),
        (json!({ "provider": "other" }), "another window"),
        (json!({ "iss": "https://other.test" }), "another provider"),
        (json!({ "error": "access_denied" }), "was cancelled"),
        (json!({ "code": "" }), "no code"),
    ] {
        let callback = changed(json!(world.callback()), &changes);
        let callback = serde_json::from_value(callback).unwrap();
        assert_fails(world.finish(&callback).await, expected);
    }
    world.pending.began_ms -= PENDING_LIFE_MS + 1;
    assert_fails(world.finish(&world.callback()).await, "too old");
}

#[tokio::test]
async fn the_console_needs_a_person_whom_the_provider_has_just_checked() {
    let mut world = World::new(PATIENCE).await;
    world.pending.is_for_console = true;
    let url = (world.oidc).sign_in_url(&world.provider, &world.addresses, &world.pending);
    assert!(url.await.unwrap().ends_with("&prompt=login&max_age=60"));
    for changes in [json!({}), json!({ "auth_time": NOW - 3600 })] {
        assert_fails(world.with_claims(&changes).await, "auth_time");
    }
    world
        .with_claims(&json!({ "auth_time": NOW }))
        .await
        .unwrap();
}

#[tokio::test]
async fn a_broken_provider_gives_a_reason() {
    let world = World::new(PATIENCE).await;
    for (status, body, expected) in [
        (500, "down".to_owned(), "answers 500"),
        (200, "<html>".to_owned(), "not JSON"),
        (200, "{}".to_owned(), "no ID token"),
        (200, " ".repeat(600_000), "more than"),
        (
            401,
            r#"{"error":"invalid_client"}"#.to_owned(),
            "client id and secret",
        ),
    ] {
        world.script.lock().tokens = (status, body);
        assert_fails(world.finish(&world.callback()).await, expected);
    }
    let document = world.script.lock().document.clone();
    for (changes, expected) in [
        (json!({ "issuer": "https://other.test" }), "calls itself"),
        (json!({ "token_endpoint": null }), "no token_endpoint"),
        (
            json!({ "authorization_endpoint": "javascript:alert(1)" }),
            "https://",
        ),
    ] {
        world.script.lock().document = changed(document.clone(), &changes);
        assert_fails(world.oidc.check(&world.provider.issuer).await, expected);
    }
}

#[tokio::test]
async fn a_slow_provider_is_given_up_and_few_requests_wait_for_it() {
    let world = World::new(Duration::from_millis(500)).await;
    let mut callback = world.callback();
    callback.code = SLOW_CODE.into();
    assert_fails(world.finish(&callback).await, "timed out");

    let issuer = world.oidc.issuer(&world.provider);
    let _turns: Vec<_> = std::iter::from_fn(|| issuer.sign_ins.try_acquire().ok()).collect();
    assert_fails(world.finish(&callback).await, "too many requests");
}

#[tokio::test]
async fn three_hundred_groups_give_their_role_and_missing_ones_are_explained() {
    let mut world = World::new(PATIENCE).await;
    let group = |number| format!("cn=team-{number},ou=groups,ou=europe,dc=corporation,dc=test");
    world.provider.roles = vec![ProviderRole {
        group: group(299),
        role: "operator".into(),
    }];
    let groups: Vec<_> = (0..300).map(group).collect();
    let finished = world
        .with_claims(&json!({ "groups": groups }))
        .await
        .unwrap();
    assert!(finished.person.roles(&world.provider).eq(["operator"]));
    assert!(!finished.sign_out_url.unwrap().contains("id_token_hint"));

    let left_out = json!({ "_claim_names": { "groups": "src1" } });
    let person = world.with_claims(&left_out).await.unwrap().person;
    assert_eq!(person.roles(&world.provider).count(), 0);
    assert!(
        person
            .unknown_groups(&world.provider)
            .unwrap()
            .contains("too many")
    );

    world.provider.allow = vec![group(0)];
    assert_fails(world.with_claims(&left_out).await, "too many");
    let outsider = json!({ "groups": ["guests"] });
    assert_fails(world.with_claims(&outsider).await, "none of the groups");
    assert_fails(world.with_claims(&json!({})).await, "answers 502");
    for (userinfo, expected) in [
        (json!({ "sub": "17" }), "did not send the claim `groups`"),
        (
            json!({ "sub": "18", "groups": [group(0)] }),
            "another person",
        ),
    ] {
        world.script.lock().userinfo = userinfo;
        assert_fails(world.with_claims(&json!({})).await, expected);
    }
    world.script.lock().userinfo = json!({ "sub": "17", "groups": group(0) });
    world.with_claims(&json!({})).await.unwrap();
}

#[tokio::test]
async fn a_refusal_names_the_person_and_says_whether_they_have_left() {
    let mut world = World::new(PATIENCE).await;
    world.provider.allow = vec!["staff".into()];
    world.script.lock().userinfo = json!({ "sub": "17" });
    for (claims, has_left) in [
        (json!({ "groups": ["alumni"] }), true),
        (json!({ "groups": [] }), true),
        (json!({ "hasgroups": true }), false),
        (json!({}), false),
    ] {
        let Err(OidcError::Outside(outsider)) = world.with_claims(&claims).await else {
            panic!("{claims} names no outsider");
        };
        assert_eq!(outsider.person.subject, "17");
        assert_eq!(outsider.has_left(), has_left, "{claims}");
    }
}

#[test]
fn of_a_list_of_names_or_addresses_the_first_counts() {
    let claims = json!({
        "sub": "17", "name": ["Ada Lovelace", "Ada King"], "preferred_username": [],
        "upn": [null, "ada"], "email": ["ada@corporation.test", "king@corporation.test"],
    });
    let person = Person::of(&claims, &Provider::default());
    assert_eq!(person.name.as_deref(), Some("Ada Lovelace"));
    assert_eq!(person.user_name, "ada");
    assert_eq!(person.email, "ada@corporation.test");
}

#[test]
fn claims_are_found_by_their_whole_name_or_within_objects() {
    let claims = json!({
        "sub": "17", "name": " ", "preferred_username": "ada@corporation.test",
        "https://corporation.test/roles": ["a"], "realm_access": { "roles": { "b": {} } },
        "resource_access": { "chat": { "id": 1 }, "chat.acme.org": { "roles": ["c"], "id": 7 } },
    });
    for (claim, group) in [
        ("https://corporation.test/roles", "a"),
        ("realm_access.roles", "b"),
        ("resource_access.chat.acme.org.roles", "c"),
    ] {
        let provider = Provider {
            subject_claim: "resource_access.chat.acme.org.id".into(),
            roles_claim: claim.into(),
            ..Provider::default()
        };
        let person = Person::of(&claims, &provider);
        assert_eq!(person.groups, Groups::Listed(vec![group.into()]));
        assert_eq!(person.name.as_deref(), Some("ada"));
        assert_eq!(person.subject, "7");
    }
}

#[tokio::test]
async fn a_logout_token_ends_the_sessions_that_it_names() {
    let world = World::new(PATIENCE).await;
    let first = world.with_claims(&json!({})).await.unwrap().person.session;
    let second = world.with_claims(&json!({ "sid": "second" })).await;
    let second = second.unwrap().person.session;
    let event = json!({ "http://schemas.openid.net/event/backchannel-logout": {} });
    let claims = world.claims(&json!({ "events": event, "nonce": null }));
    let logout = async |changes: Value| {
        let token = signed(0, "EdDSA", &changed(claims.clone(), &changes));
        world.oidc.logout(&world.provider, &token, NOW_MS).await
    };
    let of_first = logout(json!({})).await.unwrap();
    assert!(of_first.ends(&first, NOW_MS) && !of_first.ends(&second, NOW_MS));
    let by_sid = logout(json!({ "sub": null })).await.unwrap();
    assert!(by_sid.subject.is_none() && by_sid.ends(&first, NOW_MS));
    assert!(!by_sid.ends(&second, NOW_MS) && !by_sid.ends("", NOW_MS));
    let of_all = logout(json!({ "sid": null, "exp": null })).await.unwrap();
    assert!(of_all.ends(&second, NOW_MS) && !of_all.ends(&second, NOW_MS + 61_000));
    for (changes, expected) in [
        (json!({ "events": null }), "not a logout token"),
        (json!({ "nonce": "n" }), "not a logout token"),
        (json!({ "aud": "wiki" }), "another client"),
        (
            json!({ "sub": null, "sid": null }),
            "neither `sub` nor `sid`",
        ),
        (json!({ "exp": null, "iat": NOW - 3600 }), "not valid now"),
    ] {
        assert_fails(logout(changes).await, expected);
    }
}

#[tokio::test]
async fn a_picture_in_a_private_network_must_belong_to_the_provider() {
    let mut world = World::new(PATIENCE).await;
    let url = format!("{}/picture", world.provider.issuer);
    let picture = world.oidc.picture(&world.provider, &url).await;
    assert_eq!(picture.unwrap(), "picture");
    world.provider.issuer = "https://id.test".into();
    let picture = world.oidc.picture(&world.provider, &url).await;
    assert_fails(picture, "not a public address");
}

#[tokio::test]
async fn the_settings_choose_the_id_and_the_page_for_signing_out() {
    let mut world = World::new(PATIENCE).await;
    world.provider.subject_claim = "oid".into();
    assert_fails(world.with_claims(&json!({})).await, "claim `oid`");
    let claims = json!({ "oid": 4711, "preferred_username": "ada", "email": "ada@id.test" });
    for (setting, expected) in [
        ("off", None),
        ("https://id.test/bye", Some("https://id.test/bye")),
    ] {
        world.provider.sign_out_url = setting.into();
        let finished = world.with_claims(&claims).await.unwrap();
        assert_eq!(finished.sign_out_url.as_deref(), expected);
        let person = finished.person;
        let names = [person.subject, person.sub, person.user_name, person.email];
        assert_eq!(names, ["4711", "17", "ada", "ada@id.test"]);
    }
}

#[tokio::test]
async fn each_provider_is_asked_for_a_refresh_token_in_its_way() {
    for (document, expected) in [
        (json!({}), ["openid profile offline_access", "consent", ""]),
        (
            json!({ "scopes_supported": ["openid"] }),
            ["openid profile", "consent", "offline"],
        ),
        (
            json!({ "msgraph_host": "graph.test" }),
            ["openid profile offline_access", "", ""],
        ),
    ] {
        let mut world = World::new(PATIENCE).await;
        world.provider.recheck_seconds = 3600;
        let usual = world.script.lock().document.clone();
        world.script.lock().document = changed(usual, &document);
        let url = (world.oidc).sign_in_url(&world.provider, &world.addresses, &world.pending);
        let url: Url = url.await.unwrap().parse().unwrap();
        let query: HashMap<_, _> = url.query_pairs().into_owned().collect();
        let value = |name: &str| query.get(name).cloned().unwrap_or_default();
        assert_eq!(["scope", "prompt", "access_type"].map(value), expected);
    }
}

#[tokio::test]
async fn a_recheck_that_nobody_chose_asks_for_nothing_risky_and_keeps_only_lasting_tokens() {
    for (document, scope) in [
        (json!({}), "openid profile"),
        (
            json!({ "msgraph_host": "graph.test" }),
            "openid profile offline_access",
        ),
    ] {
        let mut world = World::new(PATIENCE).await;
        world.provider.recheck_by_default = true;
        let usual = world.script.lock().document.clone();
        world.script.lock().document = changed(usual, &document);
        let url = (world.oidc).sign_in_url(&world.provider, &world.addresses, &world.pending);
        let url: Url = url.await.unwrap().parse().unwrap();
        let query: HashMap<_, _> = url.query_pairs().into_owned().collect();
        assert_eq!(query["scope"], scope);
        assert!(!query.contains_key("prompt"));

        for (mut tokens, is_kept) in [
            (json!({}), false),
            (json!({ "refresh_token": "r" }), true),
            (
                json!({ "refresh_token": "r", "refresh_expires_in": 0 }),
                true,
            ),
            (
                json!({ "refresh_token": "r", "refresh_expires_in": 1800 }),
                false,
            ),
        ] {
            tokens["id_token"] = json!(signed(0, "EdDSA", &world.claims(&json!({}))));
            tokens["access_token"] = json!("access");
            world.script.lock().tokens = (200, tokens.to_string());
            let finished = world.finish(&world.callback()).await.unwrap();
            assert_eq!(finished.grant.is_some(), is_kept);
        }
    }
}

#[tokio::test]
async fn only_an_answer_about_the_person_ends_a_session() {
    let mut world = World::new(PATIENCE).await;
    world.provider.allow = vec!["staff".into()];
    world.script.lock().userinfo = json!({ "sub": "17" });
    let recheck = async |status: u16, body: Value| {
        world.script.lock().tokens = (status, body.to_string());
        world
            .oidc
            .recheck(&world.provider, "old-secret", NOW_MS)
            .await
    };
    let tokens = |groups: Value| {
        let claims = world.claims(&json!({ "groups": groups, "nonce": null }));
        json!({ "access_token": "a", "refresh_token": "new", "id_token": signed(0, "EdDSA", &claims) })
    };
    let confirmed = recheck(200, tokens(json!(["staff"]))).await;
    assert_eq!(
        confirmed.standing,
        Ok(Standing::Confirmed(Groups::Listed(vec!["staff".into()])))
    );
    assert_eq!(
        world.script.lock().redeemed.0["refresh_token"],
        "old-secret"
    );
    for (claim, groups) in [
        (json!(["alumni"]), Groups::Listed(vec!["alumni".into()])),
        (Value::Null, Groups::Missing),
    ] {
        assert_eq!(
            recheck(200, tokens(claim)).await.standing,
            Ok(Standing::NotAllowed(groups))
        );
    }
    for status in [400, 403] {
        let gone = recheck(status, json!({ "error": "invalid_grant" })).await;
        assert_eq!(gone.standing, Ok(Standing::TokenEnded));
    }

    let quoting = json!({ "error": "invalid_client", "error_description": "for old-secret" });
    let maintenance = json!({ "error": "invalid_grant" });
    for (status, body) in [(401, quoting), (503, maintenance), (200, json!({}))] {
        let why = recheck(status, body).await.standing.unwrap_err();
        assert!(!why.to_string().contains("old-secret"), "{why}");
    }
    world.script.lock().userinfo = Value::Null;
    let half = recheck(200, tokens(Value::Null)).await;
    assert!(half.standing.is_err());
    assert_eq!(half.refresh_token.as_deref(), Some("new"));
    world.script.lock().userinfo =
        json!({ "error": "invalid_token", "error_description": "access-secret" });
    let why = recheck(200, tokens(Value::Null)).await.standing;
    let why = why.unwrap_err().to_string();
    assert!(why.ends_with("invalid_token"), "{why}");
}

#[tokio::test]
async fn operators_learn_of_broken_settings_but_not_of_wrong_codes() {
    let world = World::new(PATIENCE).await;
    for (error, noted) in [("invalid_grant", 0), ("invalid_client", 1)] {
        world.script.lock().tokens = (400, json!({ "error": error }).to_string());
        assert_fails(world.finish(&world.callback()).await, error);
        assert_eq!(world.oidc.log.last_calls().len(), noted);
    }
}

#[tokio::test]
async fn dex_and_gitlab_never_confirm_a_leaver() {
    let world = World::new(PATIENCE).await;
    let recheck = async |status: u16, body: &Value| {
        world.script.lock().tokens = (status, body.to_string());
        let rechecked = world.oidc.recheck(&world.provider, "old", NOW_MS).await;
        rechecked.standing
    };
    let of_dex = json!({ "error": "invalid_request", "error_description": "Token (old) is gone" });
    assert_eq!(recheck(400, &of_dex).await, Ok(Standing::TokenRefused));
    assert!(world.oidc.log.last_calls().is_empty());
    assert_fails(recheck(500, &of_dex).await, "answers 500");

    let of_gitlab = json!({ "access_token": "a" });
    world.script.lock().userinfo = json!(401);
    assert_fails(recheck(200, &of_gitlab).await, "answers 401");
    world.script.lock().userinfo = json!({ "sub": "17" });
    let confirmed = Standing::Confirmed(Groups::Missing);
    assert_eq!(recheck(200, &of_gitlab).await, Ok(confirmed));
}

#[tokio::test]
async fn a_failure_of_userinfo_is_not_the_loss_of_all_groups() {
    let world = World::new(PATIENCE).await;
    let person = world.with_claims(&json!({})).await.unwrap().person;
    assert_eq!(person.groups.known(), None);
    world.script.lock().userinfo = json!({ "sub": "17" });
    let person = world.with_claims(&json!({})).await.unwrap().person;
    assert_eq!(person.groups.known(), Some(&[][..]));
}

#[tokio::test]
async fn a_newcomer_needs_an_invitation_unless_the_settings_name_them() {
    let mut world = World::new(PATIENCE).await;
    world.provider.roles = vec![ProviderRole {
        group: "admins".into(),
        role: "operator".into(),
    }];
    for (allow, group, needs_invitation) in [
        (None, "staff", true),
        (None, "admins", false),
        (Some("staff"), "staff", false),
        (Some(EVERYBODY), "others", false),
    ] {
        world.provider.allow = allow.into_iter().map(str::to_owned).collect();
        let finished = world.with_claims(&json!({ "groups": [group] })).await;
        let person = finished.unwrap().person;
        assert_eq!(person.needs_invitation(&world.provider), needs_invitation);
    }
}
