//! The routes with which people add passkeys, remove them, and sign in with them.

use std::net::SocketAddr;
use std::sync::Arc;

use axum::Router;
use axum::extract::{ConnectInfo, DefaultBodyLimit, State};
use axum::http::HeaderMap;
use folkmoot_sign_in::{Proof, PublicUrl, Refusal, SignedInUser};
use folkmoot_wire::proto::Passkey;
use folkmoot_wire::proto::change_sign_in::Change;
use serde::Deserialize;
use serde_json::{Value, json};

use super::App;
use super::accounts::{
    Answer, Body, Refused, answer, begin, check_origin, client_address, signed_in_user,
};
use crate::routing::{get, post};

/// Maximum size of a request, in bytes. Some devices send certificates even though none are
/// requested.
const REQUEST_MAX: usize = 32 * 1024;

pub(super) fn routes(app: &Arc<App>) -> Router {
    Router::new()
        .route("/v1/sign-in/passkeys", get(list).post(add))
        .route("/v1/sign-in/passkeys/new", post(options_for_new))
        .route("/v1/sign-in/passkeys/remove", post(remove))
        .route("/v1/sign-in/passkeys/challenge", post(challenge))
        .route("/v1/sign-in/passkeys/finish", post(finish))
        .route_layer(DefaultBodyLimit::max(REQUEST_MAX))
        .with_state(Arc::clone(app))
}

fn origin(app: &App) -> &str {
    app.running.sign_in.url().map_or("", PublicUrl::origin)
}

async fn person(app: &App, headers: &HeaderMap) -> Result<SignedInUser, Refused> {
    check_origin(&app.running, headers)?;
    Ok(signed_in_user(&app.running, headers).await?)
}

fn describe(passkey: &Passkey) -> Value {
    json!({
        "id": hex::encode(&passkey.id),
        "label": passkey.label,
        "createdAt": passkey.created_ms,
        "usedAt": (passkey.used_ms > 0).then_some(passkey.used_ms),
    })
}

async fn list(State(app): State<Arc<App>>, headers: HeaderMap) -> Answer {
    let user = person(&app, &headers).await?.user;
    let passkeys = app.running.sign_in.passkeys(user).await?;
    let passkeys: Vec<_> = passkeys.iter().map(describe).collect();
    Ok(answer(json!({ "passkeys": passkeys })))
}

async fn options_for_new(State(app): State<Arc<App>>, headers: HeaderMap) -> Answer {
    let (sign_in, person) = (&app.running.sign_in, person(&app, &headers).await?);
    let options = sign_in.options_for_new_passkey(&person, &app.title).await?;
    Ok(answer(json!({ "publicKey": options })))
}

#[derive(Deserialize)]
struct Credential {
    credential: Value,
    #[serde(default)]
    label: String,
}

async fn add(
    State(app): State<Arc<App>>,
    headers: HeaderMap,
    Body(new): Body<Credential>,
) -> Answer {
    let (sign_in, person) = (&app.running.sign_in, person(&app, &headers).await?);
    let added = sign_in.add_passkey(&person, origin(&app), &new.credential, &new.label);
    Ok(answer(describe(&added.await?)))
}

#[derive(Deserialize)]
struct Named {
    id: String,
}

async fn remove(
    State(app): State<Arc<App>>,
    headers: HeaderMap,
    Body(named): Body<Named>,
) -> Answer {
    let (sign_in, user) = (&app.running.sign_in, person(&app, &headers).await?.user);
    let mut passkeys = sign_in.passkeys(user).await?.into_iter();
    if let Some(passkey) = passkeys.find(|passkey| hex::encode(&passkey.id) == named.id) {
        let removal = Change::RemovePasskey(passkey.id);
        sign_in.change(user, removal).await?;
    }
    Ok(answer(json!({})))
}

/// Returns a challenge for signing in with a passkey. It changes nothing, so it skips the origin
/// check and also serves a console on another origin.
async fn challenge(State(app): State<Arc<App>>) -> Answer {
    let options = app.running.sign_in.options_for_passkey()?;
    Ok(answer(json!({ "publicKey": options })))
}

async fn finish(
    State(app): State<Arc<App>>,
    ConnectInfo(peer): ConnectInfo<SocketAddr>,
    headers: HeaderMap,
    Body(used): Body<Credential>,
) -> Answer {
    let running = &app.running;
    check_origin(running, &headers)?;
    let proven = running
        .sign_in
        .prove_by_passkey(origin(&app), &used.credential);
    let client = client_address(running, peer, &headers);
    let note = |refusal: &Refusal| running.sign_in.tally.refused(refusal, client);
    let (user, id) = proven.await.inspect_err(note)?;
    begin(running, &headers, user, Proof::Passkey(id), Value::Null).await
}
