//! The routes with which people sign in at OpenID Connect providers, and providers sign them out.

use std::sync::Arc;

use anyhow::Context;
use axum::extract::rejection::{FormRejection, QueryRejection};
use axum::extract::{DefaultBodyLimit, Path, Query, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::{get, post};
use axum::{Form, Json, Router};
use folkmoot_node_core::boot::Running;
use folkmoot_ports::ClusterPort;
use folkmoot_ports::media::{MediaService, NewFile, picture_id};
use folkmoot_sign_in::oidc::{Callback, OidcError, Pending};
use folkmoot_sign_in::{Arrival, Refusal, Vouched};
use folkmoot_wire::proto::{SetDetails, command, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault};
use futures_util::{StreamExt, stream};
use serde::Deserialize;
use serde_json::json;

use super::accounts::{Body, NO_STORE, Refused, begin, check_origin};

/// Largest request, in bytes. Some providers have codes of several kilobytes.
const REQUEST_MAX: usize = 32 * 1024;

type Node = State<Arc<Running>>;
type Answer = Result<Response, Refused>;

pub(super) fn routes(running: &Arc<Running>) -> Router {
    Router::new()
        .route("/v1/sign-in/methods", get(methods))
        .route("/v1/sign-in/providers/{name}/start", post(start))
        .route("/v1/sign-in/providers/{name}/callback", get(callback))
        .route("/v1/sign-in/providers/{name}/logout", post(logout))
        .route("/v1/sign-in/providers/finish", post(finish))
        .route_layer(DefaultBodyLimit::max(REQUEST_MAX))
        .with_state(Arc::clone(running))
}

/// The ways to sign in besides a password.
async fn methods(State(running): Node) -> impl IntoResponse {
    let placement = running.node.cluster.view.placement();
    let providers = placement.state().providers.iter();
    let providers: Vec<_> = providers
        .filter(|_| running.sign_in.url().is_some())
        .map(|provider| json!({ "name": provider.name, "label": provider.label }))
        .collect();
    let passkeys = running.sign_in.passkey_domain().is_some();
    let methods = json!({ "providers": providers, "passkeys": passkeys });
    ([NO_STORE], Json(methods))
}

#[derive(Deserialize, PartialEq, Eq)]
#[serde(rename_all = "lowercase")]
enum Page {
    App,
    Console,
}

#[derive(Deserialize)]
struct Start {
    page: Page,
}

async fn start(
    State(running): Node,
    Path(name): Path<String>,
    headers: HeaderMap,
    Body(start): Body<Start>,
) -> Answer {
    let is_for_console = start.page == Page::Console;
    let origin = headers.get(header::ORIGIN);
    // The person would return to a page that does not have the sign-in.
    if !(is_for_console && origin.is_some_and(|origin| *origin == running.console_origin)) {
        check_origin(&running, &headers)?;
    }
    let departure = running.sign_in.depart(&running.oidc, &name, is_for_console);
    let departure = departure.await.inspect_err(log_outage)?;
    Ok(([NO_STORE], Json(departure)).into_response())
}

/// Operators should learn of it before people complain.
fn log_outage(refusal: &Refusal) {
    if let Refusal::Provider(OidcError::Unavailable(why)) = refusal {
        tracing::warn!(why, "a provider does not work: people cannot sign in there");
    }
}

/// Hands the provider's answer to the page that began the sign-in. Behind `#`, it reaches no
/// other server.
async fn callback(
    State(running): Node,
    Path(name): Path<String>,
    callback: Result<Query<Callback>, QueryRejection>,
) -> Answer {
    let invalid = |rejection: QueryRejection| Fault::new(Code::Invalid, rejection.body_text());
    let Query(mut callback) = callback.map_err(invalid)?;
    callback.provider = name;
    let page = if callback.state.starts_with(Pending::CONSOLE_STATE) {
        format!("{}/console/", running.console_origin)
    } else {
        "/".to_owned()
    };
    let answer = Arrival::answer_of(&callback);
    let onward = Redirect::to(&format!("{page}#provider_answer={answer}"));
    Ok(([NO_STORE], onward).into_response())
}

async fn finish(State(running): Node, headers: HeaderMap, Body(arrival): Body<Arrival>) -> Answer {
    check_origin(&running, &headers)?;
    let vouched = running.sign_in.arrive(&running.oidc, &arrival, false);
    let vouched = vouched.await.inspect_err(log_outage)?;
    let extra = json!({ "signOutUrl": vouched.sign_out_url });
    let answer = begin(&running, &headers, vouched.user, vouched.proof(), extra).await?;
    tokio::spawn(async move {
        if let Err(error) = copy_picture(&running, &vouched).await {
            let (user, why) = (vouched.user, format!("{error:#}"));
            tracing::info!(%user, why, "cannot copy a person's picture from the provider");
        }
    });
    Ok(answer)
}

/// Gives a person who never had a picture the one at the provider.
async fn copy_picture(running: &Running, vouched: &Vouched) -> anyhow::Result<()> {
    let Some(url) = &vouched.person.picture else {
        return Ok(());
    };
    let (cluster_port, group) = (
        &running.node.cluster.cluster_port,
        vouched.user.self_group(),
    );
    let row = cluster_port.row_at_home(group, RowKey::Person).await?;
    let person = row.and_then(|row| row.value);
    if matches!(person, Some(row::Value::Person(person)) if person.picture_hlc != 0) {
        return Ok(());
    }
    let (media, _) = running.node.media.as_ref().context("no files here")?;
    let picture = running.oidc.picture(&vouched.provider, url).await?;
    let file = NewFile {
        name: "picture".to_owned(),
        media_type: String::new(),
        size: picture.len() as u64,
        bytes: stream::iter([Ok(picture)]).boxed(),
    };
    let stored = MediaService::store(&**media, group, file).await?;
    let details = command::Op::SetDetails(SetDetails {
        hlc: cluster_port.stamp()?.as_u64(),
        picture: Some(picture_id(&stored)?),
        ..SetDetails::default()
    });
    cluster_port.propose(group, details).await?;
    Ok(())
}

#[derive(Deserialize)]
struct LogoutForm {
    logout_token: String,
}

/// Back-channel logout. Errors have the form of OAuth 2.0, which providers expect.
async fn logout(
    State(running): Node,
    Path(name): Path<String>,
    form: Result<Form<LogoutForm>, FormRejection>,
) -> Response {
    let ended = match form {
        Ok(Form(form)) => {
            let name = name.clone();
            // Providers wait only for seconds, and few repeat the request. The task ends the
            // sessions also if the provider hangs up.
            let ending = tokio::spawn(async move {
                let (sign_in, token) = (&running.sign_in, &form.logout_token);
                sign_in.end_for_provider(&running.oidc, &name, token).await
            });
            ending.await.unwrap_or_else(|_| Err(Code::Internal.into()))
        }
        Err(rejection) => Err(Fault::new(Code::Invalid, rejection.body_text()).into()),
    };
    let Err(refusal) = ended else {
        return [NO_STORE].into_response();
    };
    let (status, error) = if refusal.code().temporary() {
        tracing::warn!(%refusal, provider = name, "cannot end the sessions that a provider names");
        (StatusCode::SERVICE_UNAVAILABLE, "temporarily_unavailable")
    } else {
        (StatusCode::BAD_REQUEST, "invalid_request")
    };
    let error = json!({ "error": error, "error_description": refusal.to_string() });
    (status, [NO_STORE], Json(error)).into_response()
}
