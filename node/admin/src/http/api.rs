//! Identifies the applications that use the HTTP API, by their key in the header of a request.

use std::pin::pin;
use std::sync::Arc;

use axum::Router;
use axum::extract::{Extension, Query, Request, State};
use axum::http::Method;
use axum::http::request::Parts;
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use folkmoot_api::{Application, Failure, LiveSignals, PersonExports, Scope};
use folkmoot_edge::Edge;
use folkmoot_node_core::boot::Running;
use folkmoot_node_core::node::{Node, REPLACED};
use folkmoot_ports::call_log::CallLog;
use folkmoot_ports::streamed::StreamPort;
use folkmoot_ports::{ClusterPort, MediaService};
use folkmoot_wire::limits::streamed::JUDGE_INTERVAL;
use folkmoot_wire::proto::send_signal::Signal;
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use futures_util::future::BoxFuture;
use serde::Deserialize;
use tokio::time::timeout;

use super::api_audit::{self, Watcher};
use crate::api_keys;

/// The node, and the issuer of the client tokens.
type Gate = (Arc<Node>, String);

struct EdgeSignals(Arc<Edge>);

impl LiveSignals for EdgeSignals {
    fn start_typing(
        &self,
        group: GroupId,
        user: UserId,
        members: u32,
    ) -> BoxFuture<'_, Result<(), Fault>> {
        Box::pin(self.0.start_typing(group, user, members))
    }

    fn stop_typing(&self, group: GroupId, user: UserId) {
        self.0.stop_typing(group, user);
    }

    fn send_signal(
        &self,
        group: GroupId,
        sender: Option<UserId>,
        name: String,
        signal: Signal,
    ) -> BoxFuture<'_, Result<(), Fault>> {
        Box::pin(self.0.send_signal(group, sender, name, signal))
    }

    fn named_members(&self) -> u32 {
        self.0.named_members()
    }

    fn listed_conversations(&self) -> usize {
        self.0.listed_conversations()
    }

    fn viewers(&self, group: GroupId) -> BoxFuture<'_, Result<u64, Fault>> {
        Box::pin(self.0.viewers(group))
    }

    fn streams(&self) -> &dyn StreamPort {
        &*self.0
    }

    fn mark_read(
        &self,
        group: GroupId,
        user: UserId,
        seq: u64,
        is_hidden: bool,
    ) -> BoxFuture<'_, Result<(), Fault>> {
        Box::pin(self.0.mark_read(group, user, seq, is_hidden))
    }
}

pub(super) fn routes(running: &Running) -> Router {
    let node = Arc::clone(&running.node);
    let cluster_port = Arc::clone(&node.cluster.cluster_port) as Arc<dyn ClusterPort>;
    let media = node.media.as_ref();
    let media = media.map(|(media, _)| Arc::clone(media) as Arc<dyn MediaService>);
    let watcher = Arc::new(Watcher {
        node: Arc::clone(&node),
        audit: Arc::clone(&running.audit),
        proxies: running.proxies.clone(),
    });
    let limits = Arc::clone(&running.key_limits);
    // The audit log sees only the requests that have passed the rate limit.
    let wrap = |routes: Router| {
        routes
            .route_layer(from_fn_with_state(watcher, api_audit::watch))
            .route_layer(from_fn_with_state(limits, folkmoot_api::limit_rate))
    };
    let search = (node.search.as_ref()).map(|search| Arc::clone(&search.service));
    let commands = Arc::clone(&running.commands);
    let signals = Arc::new(EdgeSignals(Arc::clone(&node.edge)));
    let routes = folkmoot_api::routes(
        cluster_port,
        media,
        search,
        commands,
        node.moderation.clone(),
        signals,
        wrap,
    );
    let noted = (Arc::clone(&node), Arc::clone(&running.key_calls));
    let gate: Arc<Gate> = Arc::new((node, running.issuer.clone()));
    let operations = routes.operations;
    operations
        .route_layer(Extension(
            Arc::clone(&running.packs) as Arc<dyn PersonExports>
        ))
        .route_layer(Extension(Arc::clone(&running.key_limits)))
        .route_layer(from_fn_with_state(noted, note_call))
        .route_layer(from_fn_with_state(gate, identify))
        .merge(routes.documentation)
        .merge(routes.webhooks)
        .route_layer(from_fn_with_state(
            Arc::clone(&running.node),
            refuse_changes_if_replaced,
        ))
        .fallback(folkmoot_api::unknown_path)
}

/// Refuses all but `GET` requests once a restored cluster has replaced this one. Reading stays
/// possible, so that an operator can rescue the last messages.
async fn refuse_changes_if_replaced(
    State(node): State<Arc<Node>>,
    request: Request,
    next: Next,
) -> Response {
    if request.method() != Method::GET {
        node.edge.leased().await;
        if node.is_replaced() {
            return Failure::from(Fault::new(Code::Unavailable, REPLACED)).into_response();
        }
    }
    next.run(request).await
}

/// Identifies the application by its API key. A request can last for minutes, so the key is checked
/// again at intervals, and the request is aborted once the key is no longer valid.
async fn identify(
    State(gate): State<Arc<Gate>>,
    request: Request,
    next: Next,
) -> Result<Response, Failure> {
    let (mut parts, body) = request.into_parts();
    let mut variables = api_audit::variables(&mut parts).await.into_iter();
    let group = variables.find(|(name, _)| name == "group");
    let group = group.map(|(_, group)| group);
    let group = group.or_else(|| searched_group(&parts));
    let group = group.and_then(|group| group.parse().ok());
    let secret = secret_of(&parts)?.to_owned();
    parts.extensions.insert(application(&gate, &secret, group)?);
    let mut answer = pin!(next.run(Request::from_parts(parts, body)));
    loop {
        if let Ok(response) = timeout(JUDGE_INTERVAL, answer.as_mut()).await {
            return Ok(response);
        }
        application(&gate, &secret, group)?;
    }
}

/// Returns the group that a search request names in its query.
fn searched_group(request: &Parts) -> Option<String> {
    #[derive(Deserialize)]
    struct Searched {
        group: String,
    }
    let query = Query::<Searched>::try_from_uri(&request.uri).ok();
    let query = query.filter(|_| request.uri.path() == "/v1/search")?;
    Some(query.0.group)
}

/// Records the outcome of the last request with each API key. Only the statuses 403, 429 and 5xx
/// count as failures of the key.
async fn note_call(
    State((node, calls)): State<(Arc<Node>, Arc<CallLog<String>>)>,
    Extension(application): Extension<Application>,
    request: Request,
    next: Next,
) -> Response {
    let response = next.run(request).await;
    let status = response.status();
    let has_failed = matches!(status.as_u16(), 403 | 429 | 500..);
    let error = has_failed.then(|| format!("a request was answered with {status}"));
    let now_ms = node.cluster.wall_ms();
    calls.note(application.name, now_ms, error.as_deref());
    response
}

fn secret_of(request: &Parts) -> Result<&str, Failure> {
    let query = request.uri.query().unwrap_or_default();
    if query.contains(api_keys::PREFIX) {
        let message = "the key is in the URL, where proxies and logs keep it: revoke it, create a \
                       new one, and send it in the header `Authorization: Bearer fmk_…`";
        return Err(Failure::new(Code::TokenMalformed, message));
    }
    api_keys::bearer(&request.headers).ok_or_else(|| {
        let message = "the key is missing: create one with `folkmoot key create`, and send it in \
                       the header `Authorization: Bearer fmk_…`";
        Failure::new(Code::TokenMissing, message)
    })
}

/// Returns the application whose API key has this secret, if the key may be used for `group`, the
/// group that the request names.
fn application(
    (node, realm): &Gate,
    secret: &str,
    group: Option<GroupId>,
) -> Result<Application, Failure> {
    let placement = node.cluster.view.placement();
    let now_ms = node.cluster.wall_ms();
    let key = api_keys::valid(placement.state(), secret, now_ms);
    let key = key.map_err(|fault| Failure::new(fault.code, fault.detail))?;
    if key.scopes.is_empty() {
        let message = "this key has a role for the admin API, below /admin/v1: this API needs a key with scopes";
        return Err(Failure::new(Code::Forbidden, message));
    }
    let is_named = group.is_some_and(|group| key.groups.contains(&group.to_bytes()));
    if !key.groups.is_empty() && !is_named {
        let message = "this key works only in the groups that it names: see `folkmoot key ls`";
        return Err(Failure::new(Code::Forbidden, message));
    }
    Ok(Application {
        name: key.name.clone(),
        scopes: key
            .scopes
            .iter()
            .filter_map(|one| Scope::named(one))
            .collect(),
        realm: realm.clone(),
    })
}
