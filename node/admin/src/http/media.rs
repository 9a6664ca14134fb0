//! Identifies the users of the media service: by their client token, or by a key in the address of
//! a file. Browsers load pictures and videos without a token.

use std::sync::Arc;

use axum::Router;
use axum::extract::{Extension, Request, State};
use axum::http::request::Parts;
use axum::http::{Method, header};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use folkmoot_media::{Media, Refusal};
use folkmoot_node_core::address_secrets::KEY_MS;
use folkmoot_node_core::boot::Running;
use folkmoot_node_core::node::Node;
use folkmoot_ports::ClusterPort;
use folkmoot_ports::access::SessionClaim;
use folkmoot_replication::meta::supports;
use folkmoot_wire::{Code, Fault, UserId, version};

use super::own_export;

/// Length of the proof in a key, in hexadecimal digits.
const PROOF: usize = 32;

/// The routes of the media service, if this node has one.
pub(super) fn routes(running: &Running) -> Router {
    let node = &running.node;
    let Some((media, _)) = &node.media else {
        return Router::new();
    };
    let routes = media
        .routes()
        .merge(
            Router::new()
                .route("/key", post(new_key))
                .with_state(Arc::clone(node)),
        )
        .merge(own_export::routes(running))
        .layer(from_fn_with_state(Arc::clone(node), identify))
        .layer(from_fn_with_state(Arc::clone(media), Media::any_origin));
    media.cdn_routes().nest("/v1/media", routes)
}

async fn identify(State(node): State<Arc<Node>>, request: Request, next: Next) -> Response {
    let (mut parts, body) = request.into_parts();
    match user_of(&node, &parts).await {
        Ok((user, session)) => {
            parts.extensions.insert(user);
            parts.extensions.insert(session);
            next.run(Request::from_parts(parts, body)).await
        }
        Err(fault) => Refusal(fault).into_response(),
    }
}

async fn user_of(node: &Node, request: &Parts) -> Result<(UserId, Option<SessionClaim>), Fault> {
    let header = request.headers.get(header::AUTHORIZATION);
    if let Some(header) = header {
        // Routes that refuse keys rely on this: with any such header, only the token counts.
        let header = header.to_str().unwrap_or_default();
        let (scheme, token) = header.split_once(' ').unwrap_or_default();
        return match scheme.eq_ignore_ascii_case("bearer") {
            true => node.edge.authenticate(token.trim()).await,
            false => Err(Code::TokenMissing.into()),
        };
    }
    let reads = matches!(request.method, Method::GET | Method::HEAD);
    let query = request.uri.query().unwrap_or_default();
    let key = query.split('&').find_map(|pair| pair.strip_prefix("key="));
    match key {
        Some(key) if reads => {
            let (holder, issued_ms) = check_key(node, key)?;
            let malformed = || Fault::new(Code::TokenMalformed, "key");
            let (user, session) = parse_holder(holder).ok_or_else(malformed)?;
            node.edge.check_address(user, session, issued_ms).await?;
            Ok((user, session))
        }
        _ => Err(Code::TokenMissing.into()),
    }
}

fn proof(secret: &[u8; 32], user: &str, until: &str) -> String {
    let hash = blake3::keyed_hash(secret, format!("{user} {until}").as_bytes());
    hash.to_hex()[..PROOF].to_owned()
}

/// Makes a key with which browsers can read files as this user.
async fn new_key(
    State(node): State<Arc<Node>>,
    Extension(user): Extension<UserId>,
    Extension(session): Extension<Option<SessionClaim>>,
) -> Result<String, Refusal> {
    // Older nodes would refuse a key with a session.
    let placement = node.cluster.view.placement();
    let session = session.filter(|_| supports(placement.state(), version::APPLY_CREDENTIALS));
    let user = match session {
        Some(SessionClaim { id, seen }) => format!("{user}~{id}~{seen}"),
        None => user.to_string(),
    };
    let until = (node.cluster.cluster_port.wall_ms() + KEY_MS).to_string();
    let (_, secrets) = node.media.as_ref().ok_or(Fault::from(Code::Unavailable))?;
    let proof = proof(secrets.signing(), &user, &until);
    Ok(format!("{user}.{until}.{proof}"))
}

/// Reads the first part of a key: the user, and the session with which the key ends.
fn parse_holder(holder: &str) -> Option<(UserId, Option<SessionClaim>)> {
    let Some((user, session)) = holder.split_once('~') else {
        return Some((holder.parse().ok()?, None));
    };
    let (id, seen) = session.split_once('~')?;
    let (id, seen) = (id.parse().ok()?, seen.parse().ok()?);
    Some((user.parse().ok()?, Some(SessionClaim { id, seen })))
}

/// Returns the first part of a key, and when a node issued it.
fn check_key<'a>(node: &Node, key: &'a str) -> Result<(&'a str, u64), Fault> {
    let mut parts = key.split('.');
    let (Some(user), Some(until), Some(given), None) =
        (parts.next(), parts.next(), parts.next(), parts.next())
    else {
        return Err(Fault::new(Code::TokenMalformed, "key"));
    };
    let (_, secrets) = node.media.as_ref().ok_or(Code::Unavailable)?;
    let now = node.cluster.cluster_port.wall_ms();
    // Comparing the hashes takes the same time for every wrong proof.
    let given = blake3::hash(given.as_bytes());
    let fits = |secret| given == blake3::hash(proof(secret, user, until).as_bytes());
    if !secrets.accepted(now).any(fits) {
        return Err(Fault::new(Code::TokenSignature, "key"));
    }
    let until = until.parse::<u64>().ok().filter(|until| *until > now);
    let issued_ms = until.ok_or(Code::TokenExpired)?.saturating_sub(KEY_MS);
    Ok((user, issued_ms))
}
