//! The routes with which people sign in at OpenID Connect providers, and providers sign them out.

use std::net::SocketAddr;
use std::sync::Arc;

use axum::extract::rejection::{FormRejection, QueryRejection};
use axum::extract::{ConnectInfo, DefaultBodyLimit, Path, Query, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{Html, IntoResponse, Redirect, Response};
use axum::{Form, Json, Router};
use folkmoot_audit::Entry;
use folkmoot_node_core::boot::Running;
use folkmoot_ports::media::MediaService;
use folkmoot_sign_in::oidc::{Callback, Pending};
use folkmoot_sign_in::{Arrival, identity_at};
use folkmoot_wire::{Code, Fault, providers};
use serde::Deserialize;
use serde_json::json;

use super::accounts::{
    Answer, Body, NO_STORE, answer, begin, check_origin, client_address, signed_in_user,
};
use crate::routing::{get, post};

/// Maximum size of a request, in bytes. Some providers have authorisation codes of several
/// kilobytes.
const REQUEST_MAX: usize = 32 * 1024;
/// Maximum length of the URL in a redirect, in bytes. nginx accepts 4 KiB for all headers of a
/// response.
const LOCATION_MAX: usize = 3 * 1024;

type Node = State<Arc<Running>>;

pub(super) fn routes(running: &Arc<Running>) -> Router {
    Router::new()
        .route("/v1/sign-in/methods", get(methods))
        .route("/v1/sign-in/providers/{name}/start", post(start))
        .route("/v1/sign-in/providers/{name}/callback", get(callback))
        .route("/v1/sign-in/providers/{name}/logout", post(logout))
        .route("/v1/sign-in/providers/finish", post(finish))
        .route("/v1/sign-in/providers/attach", post(attach))
        .route("/v1/sign-in/providers", get(attached))
        .route_layer(DefaultBodyLimit::max(REQUEST_MAX))
        .with_state(Arc::clone(running))
}

/// Lists the available sign-in methods. The field `passwords` says whether everybody may use a
/// password.
async fn methods(State(running): Node) -> impl IntoResponse {
    let placement = running.placement();
    let all = placement.state().providers.iter();
    let all: Vec<_> = all
        .filter(|_| running.sign_in.url().is_some())
        .map(|provider| json!({ "name": provider.name, "label": provider.label }))
        .collect();
    let methods = json!({
        "providers": all,
        "passkeys": running.sign_in.passkey_domain().is_some(),
        "passwords": providers::passwords_are_open(placement.state()),
    });
    ([NO_STORE], Json(methods))
}

#[derive(Deserialize, PartialEq, Eq)]
#[serde(rename_all = "lowercase")]
enum Page {
    App,
    Console,
    /// The app, where a person who is already signed in links the provider to their account.
    Attach,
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
    // Refuse other origins, because the provider would send the person back to a page that does not
    // know the pending sign-in.
    if !(is_for_console && origin.is_some_and(|origin| *origin == running.console_origin)) {
        check_origin(&running, &headers)?;
    }
    let (sign_in, oidc) = (&running.sign_in, &running.oidc);
    let departure = match start.page {
        Page::Attach => {
            let own = signed_in_user(&running, &headers).await?;
            sign_in.depart_to_attach(oidc, &name, &own).await?
        }
        Page::App | Page::Console => sign_in.depart(oidc, &name, is_for_console).await?,
    };
    Ok(([NO_STORE], Json(departure)).into_response())
}

/// Redirects the browser, with the provider's response, to the page that began the sign-in. The
/// response is in the URL's fragment, so it reaches no other server.
async fn callback(
    State(running): Node,
    Path(name): Path<String>,
    callback: Result<Query<Callback>, QueryRejection>,
) -> Answer {
    let invalid = |rejection: QueryRejection| Fault::new(Code::Invalid, rejection.body_text());
    let Query(mut callback) = callback.map_err(invalid)?;
    callback.provider = name;
    let headers = [NO_STORE, (header::REFERRER_POLICY, "no-referrer")];
    if let Some(url) = running.sign_in.second_step(&mut callback) {
        return Ok((headers, Redirect::to(&url)).into_response());
    }
    let page = if callback.state.starts_with(Pending::CONSOLE_STATE) {
        format!("{}/console/", running.console_origin)
    } else {
        "/".to_owned()
    };
    let onward = format!("{page}#provider_answer={}", Arrival::answer_of(&callback));
    if onward.len() <= LOCATION_MAX {
        return Ok((headers, Redirect::to(&onward)).into_response());
    }
    // `onward` needs no HTML escaping, because its variable parts are an origin and Base64.
    let page = format!(r#"<!doctype html><meta http-equiv="refresh" content="0;url={onward}">"#);
    Ok((headers, Html(page)).into_response())
}

/// Lists the providers, each with the name under which it knows the signed-in person, if it is
/// attached.
async fn attached(State(running): Node, headers: HeaderMap) -> Answer {
    check_origin(&running, &headers)?;
    let own = signed_in_user(&running, &headers).await?;
    let credentials = running.sign_in.credentials(own.user).await?;
    let credentials = credentials.unwrap_or_default();
    let placement = running.placement();
    let all = placement.state().providers.iter().map(|provider| {
        let identity = identity_at(&credentials, provider);
        let known_as = identity.map(|held| {
            let names = [held.email, held.user_name, held.name];
            names
                .into_iter()
                .find(|name| !name.is_empty())
                .unwrap_or_default()
        });
        json!({ "name": provider.name, "label": provider.label, "attachedAs": known_as })
    });
    let all: Vec<_> = all.collect();
    Ok(answer(json!({ "providers": all })))
}

async fn attach(
    State(running): Node,
    ConnectInfo(peer): ConnectInfo<SocketAddr>,
    headers: HeaderMap,
    Body(arrival): Body<Arrival>,
) -> Answer {
    check_origin(&running, &headers)?;
    let own = signed_in_user(&running, &headers).await?;
    let name = (running.sign_in).arrive_to_attach(&running.oidc, &arrival, &own);
    let name = running.providers.revoke_if_refused(name.await).await?;
    let mut entry = Entry::by_person(own.user, "provider.attach").target(own.user.to_string());
    entry.new = json!({ "provider": name });
    let client = client_address(&running, peer, &headers);
    running.providers.record(entry.from(client)).await;
    Ok(answer(json!({ "provider": name })))
}

async fn finish(
    State(running): Node,
    ConnectInfo(peer): ConnectInfo<SocketAddr>,
    headers: HeaderMap,
    Body(arrival): Body<Arrival>,
) -> Answer {
    check_origin(&running, &headers)?;
    let vouched = running.sign_in.arrive(&running.oidc, &arrival, false);
    let vouched = running.providers.revoke_if_refused(vouched.await).await?;
    let (user, provider) = (vouched.user, &vouched.provider);
    if vouched.is_new {
        let entry = Entry::by_person(user, "account.create").target(provider.name.as_str());
        let client = client_address(&running, peer, &headers);
        running.providers.record(entry.from(client)).await;
    }
    let groups = vouched.person.groups_with_roles(provider);
    let has_fewer = running
        .providers
        .has_lost_a_group(user, &provider.name, &groups);
    match running
        .providers
        .store_groups(user, &provider.name, groups)
        .await
    {
        // Fail if the loss of a group could not be stored: this sign-in would otherwise confirm a
        // role that the person has lost.
        Err(fault) if has_fewer => return Err(fault.into()),
        Err(fault) => {
            tracing::warn!(%fault, %user, "a person signs in without the role of their group")
        }
        Ok(()) => {}
    }
    // Leave team groups before the session begins, which could otherwise read their messages for a
    // moment.
    if let Some(groups) = vouched.person.groups.known() {
        running.providers.leave_team_groups(user, groups).await;
    }
    let mut extra = json!({ "signOutUrl": vouched.sign_out_url });
    if let Some(joined) = vouched.joined {
        extra["group"] = joined.group.to_string().into();
        extra["asked"] = joined.asked.into();
    }
    let response = begin(&running, &headers, user, vouched.proof(), extra).await?;
    tokio::spawn(async move {
        if let Some(groups) = vouched.person.groups.known().filter(|all| !all.is_empty()) {
            running.providers.join_team_groups(user, groups).await;
        }
        let media = running.node.media.as_ref();
        let media = media.map(|(media, _)| &**media as &dyn MediaService);
        let copied = running.sign_in.copy_picture(&running.oidc, media, &vouched);
        if let Err(error) = copied.await {
            let (user, why) = (vouched.user, format!("{error:#}"));
            tracing::info!(%user, why, "cannot copy a person's picture from the provider");
        }
    });
    Ok(response)
}

#[derive(Deserialize)]
struct LogoutForm {
    logout_token: String,
}

/// Handles an OpenID Connect back-channel logout: ends the sessions that the provider's logout
/// token names. Errors have the form of OAuth 2.0, which providers expect.
async fn logout(
    State(running): Node,
    Path(name): Path<String>,
    form: Result<Form<LogoutForm>, FormRejection>,
) -> Response {
    let ended = match form {
        Ok(Form(form)) => {
            let name = name.clone();
            // End the sessions in a separate task, which finishes even if the provider disconnects.
            // Providers wait only for seconds, and few retry.
            let ending =
                tokio::spawn(
                    async move { running.providers.log_out(&name, &form.logout_token).await },
                );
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
