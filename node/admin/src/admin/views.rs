//! Shows the state and the metrics of the node, and creates tokens.

use std::time::Duration;

use axum::extract::Query;
use axum::http::StatusCode;
use axum::response::IntoResponse;
use axum::{Extension, Json};
use folkmoot_audit::Notes;
use folkmoot_cluster::environment::SystemRandom;
use folkmoot_cluster::join::JoinToken;
use folkmoot_edge::{SigningKey, issue_with_creator};
use folkmoot_node_core::boot::CLUSTER_KEY;
use folkmoot_ops::Kind;
use folkmoot_ops::api::status::{
    ClientTokenRequest, JoinTokenRequest, NewClientToken, NewJoinToken, NodeStatus, SessionCounts,
    StatusQuery,
};
use folkmoot_ports::DirectoryPort;
use folkmoot_wire::{Code, Fault, NodeId, ShardId};

use super::regions;
use super::state::{AdminState, Answer};
use crate::access::Caller;
use crate::findings;
use crate::health::Health;

/// How long a client token is valid by default.
const CLIENT_TOKEN_SECONDS: u64 = 24 * 3600;
/// Timeout for looking up the id of a token's user.
const FIND_WAIT: Duration = Duration::from_millis(500);

pub(super) async fn ready(admin: AdminState) -> impl IntoResponse {
    let health = Health::of(&admin.running);
    let (status, mut lines) = match health.is_ready() {
        true => (StatusCode::OK, vec!["ready".to_owned()]),
        false => (StatusCode::SERVICE_UNAVAILABLE, health.unready),
    };
    let findings = findings::known_here(&admin.running).into_iter();
    let warnings = findings.filter_map(|finding| finding.readyz);
    lines.extend(warnings.map(|line| format!("warning: {line}")));
    (status, lines.join("\n"))
}

pub(super) async fn metrics(admin: AdminState) -> String {
    crate::metrics::render(&admin.running).await
}

pub(super) async fn status(
    admin: AdminState,
    Query(query): Query<StatusQuery>,
) -> Json<NodeStatus> {
    let running = &admin.running;
    let findings = match query.all_nodes {
        true => findings::known_anywhere(running).await,
        false => findings::known_here(running),
    };
    let not_survived = regions::not_survived(running, query.all_nodes).await;
    let status = running.node.cluster.status();
    let placement = running.placement();
    let led = status
        .shards
        .iter()
        .filter(|s| s.leader == status.node)
        .count();
    let voted = status.shards.iter().filter(|s| s.voter).count();
    let health = Health::of(running);
    let [problems, warnings, advice] = findings::status_lines(&health, findings);
    let replicas = running.node.cluster.replicas();
    Json(NodeStatus {
        healthy: problems.is_empty(),
        ready: health.is_ready(),
        problems,
        warnings,
        advice,
        cluster: running.identity.cluster.clone(),
        kind: running.identity.kind,
        node: status.node,
        name: running.identity.name.clone(),
        region: running.identity.region.clone(),
        version: status.version,
        uptime_ms: status.uptime_ms,
        listen: running.at.listen.to_string(),
        local_http: running.at.local_http.map(|addr| addr.to_string()),
        certificate: running.certificate.fingerprint().to_string(),
        nodes: placement.nodes().count(),
        regions: placement.regions().count(),
        shards: placement.shards().count(),
        shards_voted: voted,
        shards_led: led,
        sessions: SessionCounts {
            quic: status.sessions_quic,
            websocket: status.sessions_ws,
        },
        clock_off_ms: running.node.cluster.clock_off_ms(),
        leader_changes: replicas
            .iter()
            .map(|voter| voter.leadership.changes())
            .sum(),
        tentative: running.node.cluster.figures().tentative,
        reached_through: reached_through(&running.node.cluster.peers.tunnels().reached()),
        waits_to_vote: running.node.cluster.waits_to_vote(),
        meta_version: placement.state().version,
        meta_voters: placement
            .shard(ShardId::META)
            .map(|meta| meta.voters.iter().map(|node| node.0).collect()),
        not_survived,
    })
}

/// Describes the nodes that this node reaches only through a third region.
fn reached_through(reached: &[(NodeId, NodeId)]) -> Vec<String> {
    let words = |(to, by): &(NodeId, NodeId)| format!("node {to} through node {by}");
    reached.iter().map(words).collect()
}

pub(super) async fn join_token(
    admin: AdminState,
    caller: Caller,
    Json(request): Json<JoinTokenRequest>,
) -> Answer<NewJoinToken> {
    let running = &admin.running;
    if running.identity.kind == Kind::Development {
        return Err(Code::JoinRefused.into());
    }
    let ca = running
        .ca_fingerprint()
        .map_err(|error| Fault::new(Code::Internal, error.to_string()))?;
    let limit = folkmoot_wire::limits::JOIN_TOKEN_TTL;
    let life = request
        .seconds
        .map_or(limit, |seconds| limit.min(Duration::from_secs(seconds)));
    let token = JoinToken::generate(ca, &SystemRandom);
    let cluster = &running.node.cluster;
    let known = cluster.view.region_in_other_case(&request.region);
    let region = known.unwrap_or(request.region);
    cluster
        .admit(&token, &region, life, caller.as_creator(running))
        .await?;
    let addr = &running.at.advertise;
    let region = match region.as_str() {
        "" => "REGION",
        region => region,
    };
    let holders = cluster.view.placement().ca_holders();
    let can_sign = running.data_folder().join("ca.key").exists()
        || holders.iter().any(|node| cluster.reaches(*node));
    let warning = "No live node has the key of the cluster's CA, so no node can join now. Start one that has it, or put ca.key from a backup into the data folder of a node, and restart that node";
    Ok(Json(NewJoinToken {
        warning: (!can_sign).then(|| warning.to_owned()),
        token: token.to_string(),
        expires_in_seconds: life.as_secs(),
        command: format!("folkmoot start --region {region} --join {addr} --token {token}"),
    }))
}

/// Creates a client token, signed with the cluster's secret. The token is valid only while the
/// caller remains an owner.
pub(super) async fn client_token(
    admin: AdminState,
    caller: Caller,
    Extension(notes): Extension<Notes>,
    Json(request): Json<ClientTokenRequest>,
) -> Answer<NewClientToken> {
    let running = &admin.running;
    let Some(secret) = running.jwt_secret() else {
        return Err(Fault::new(
            Code::Forbidden,
            "this node cannot sign client tokens, because jwt_public_key is set",
        )
        .into());
    };
    let seconds = match request.seconds {
        None | Some(0) => CLIENT_TOKEN_SECONDS,
        Some(seconds) => seconds,
    };
    let subject = request.subject.as_deref().unwrap_or_default();
    let grant = running.grant(subject, seconds.saturating_mul(1_000));
    let key = SigningKey::Hs256(secret.as_bytes().to_vec());
    if request.subject.is_some() == request.watch.is_some() {
        return Err(Fault::new(Code::Invalid, "use either `subject` or `watch`").into());
    }
    let (groups, creator) = (request.watch.as_deref(), caller.as_creator(running));
    let token = issue_with_creator(&key, CLUSTER_KEY, &grant, groups, creator.as_ref())?;
    let Some(sub) = request.subject.as_deref() else {
        tracing::info!(seconds, "an operator created a token for visitors");
        notes.target("visitors");
        return Ok(Json(NewClientToken { token }));
    };
    // Log a pseudonym if the lookup finds no id: a new user has none yet, and issuing tokens must
    // not depend on the user directory, which may be unreachable.
    let found = running
        .node
        .cluster
        .cluster_port
        .find_user(&running.issuer, sub);
    let person = match tokio::time::timeout(FIND_WAIT, found).await {
        Ok(Ok(Some(user))) => user.to_string(),
        _ => running.audit.pseudonym(&format!("sub:{sub}")),
    };
    tracing::info!(person, seconds, "an operator created a client token");
    notes.target(person);
    Ok(Json(NewClientToken { token }))
}
