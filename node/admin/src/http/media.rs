//! Identifies the users and visitors of the media service: by their client token, or by a key in
//! the URL of a file, because browsers load pictures and videos without a token.

use std::sync::Arc;

use axum::Router;
use axum::extract::{Extension, Request, State};
use axum::http::request::Parts;
use axum::http::{Method, header};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use folkmoot_actions::access::SessionClaim;
use folkmoot_actions::watching::{TokenHolder, Visitor};
use folkmoot_media::address_secrets::KEY_MS;
use folkmoot_media::{Media, Refusal};
use folkmoot_node_core::boot::Running;
use folkmoot_node_core::node::Node;
use folkmoot_ports::{ClockPort, DirectoryPort, PlacementPort};
use folkmoot_replication::meta::supports;
use folkmoot_wire::{Code, Fault, GroupId, UserId, version};

use super::own_export;
use crate::api_keys::bearer;

/// Length of the signature in a URL key, in hexadecimal digits.
const SIGNATURE_DIGITS: usize = 32;
/// The prefix of a visitor's key, by which SDKs recognise it. The visitor's id follows as a
/// number, and then the ids of their groups, each after a `~`.
const VISITOR: &str = "visitor";
/// Separates the holder of a key from the creator of their token.
const BEFORE_CREATOR: &str = "~~";

/// The claim `folkmoot_creator` of the request's token; empty if the token lacks it.
#[derive(Clone)]
struct Creator(String);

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
    let (holder, session, creator) = match holder_of(&node, &parts).await {
        Ok(found) => found,
        Err(fault) => return Refusal(fault).into_response(),
    };
    if let TokenHolder::User(user) = holder {
        parts.extensions.insert(user);
    } else if !is_for_visitors(&parts) {
        let detail = "this token only lets a visitor read the files of the groups that it names";
        return Refusal(Fault::new(Code::Forbidden, detail)).into_response();
    }
    parts.extensions.insert(holder);
    parts.extensions.insert(session);
    parts.extensions.insert(Creator(creator));
    next.run(Request::from_parts(parts, body)).await
}

/// Whether a visitor may make this request: it asks for a file, or for the key for file URLs.
fn is_for_visitors(request: &Parts) -> bool {
    let path = request.uri.path();
    match request.method {
        Method::POST => path == "/key",
        Method::GET | Method::HEAD => {
            let group = path.split('/').nth(1).unwrap_or_default();
            group.parse::<GroupId>().is_ok()
        }
        _ => false,
    }
}

/// Authenticates a request by its bearer token or, for a read, by the key in its URL. Returns the
/// user or visitor, the user's session if one is named, and the token's [`Creator`].
async fn holder_of(
    node: &Node,
    request: &Parts,
) -> Result<(TokenHolder, Option<SessionClaim>, String), Fault> {
    if request.headers.contains_key(header::AUTHORIZATION) {
        // With any `Authorization` header, only the token counts and a key in the URL is ignored.
        // Routes that refuse URL keys rely on this.
        let token = bearer(&request.headers).ok_or(Code::TokenMissing)?;
        return node.edge.authenticate(token).await;
    }
    let reads = matches!(request.method, Method::GET | Method::HEAD);
    let query = request.uri.query().unwrap_or_default();
    let key = query.split('&').find_map(|pair| pair.strip_prefix("key="));
    match key {
        Some(key) if reads => {
            let (holder, ends_ms) = check_key(node, key)?;
            let (holder, creator) = holder.split_once(BEFORE_CREATOR).unwrap_or((holder, ""));
            node.edge.check_creator(creator)?;
            if let Some(ids) = holder.strip_prefix(VISITOR) {
                let (id, groups) = ids.split_once('~').unwrap_or((ids, ""));
                let visitor = Visitor {
                    id: id.parse().map(u128::to_be_bytes).unwrap_or_default(),
                    groups: groups.split('~').filter_map(|id| id.parse().ok()).collect(),
                    keys: Vec::new(),
                    ends_ms,
                };
                visitor.check(&*node.cluster.cluster_port)?;
                return Ok((TokenHolder::Visitor(visitor), None, creator.to_owned()));
            }
            let issued_ms = ends_ms.saturating_sub(KEY_MS);
            let malformed = || Fault::new(Code::TokenMalformed, "key");
            let (user, session) = parse_holder(holder).ok_or_else(malformed)?;
            node.edge.check_address(user, session, issued_ms).await?;
            Ok((TokenHolder::User(user), session, creator.to_owned()))
        }
        _ => Err(Code::TokenMissing.into()),
    }
}

/// Computes the signature of a URL key over its holder (`user`) and its expiry time (`until`).
fn proof(secret: &[u8; 32], user: &str, until: &str) -> String {
    let hash = blake3::keyed_hash(secret, format!("{user} {until}").as_bytes());
    hash.to_hex()[..SIGNATURE_DIGITS].to_owned()
}

/// Creates a key for file URLs, with which browsers can read files as this user or visitor. A
/// visitor's key expires no later than their token. Every key becomes invalid when the creator of
/// the token leaves.
async fn new_key(
    State(node): State<Arc<Node>>,
    Extension(holder): Extension<TokenHolder>,
    Extension(session): Extension<Option<SessionClaim>>,
    Extension(Creator(creator)): Extension<Creator>,
) -> Result<String, Refusal> {
    let cluster_port = &node.cluster.cluster_port;
    let mut until = cluster_port.wall_ms() + KEY_MS;
    let mut holder = match (holder, session) {
        (TokenHolder::User(user), Some(SessionClaim { id, seen })) => format!("{user}~{id}~{seen}"),
        (TokenHolder::User(user), None) => user.to_string(),
        (TokenHolder::Visitor(visitor), _) => {
            until = until.min(visitor.ends_ms);
            let mut parts = vec![format!("{VISITOR}{}", u128::from_be_bytes(visitor.id))];
            parts.extend(visitor.groups.iter().map(GroupId::to_string));
            for key in &visitor.keys {
                let group = cluster_port.group_by_key(key).await?;
                parts.extend(group.map(|group| group.to_string()));
            }
            parts.join("~")
        }
    };
    // Nodes before apply version 18 would refuse a key with a creator.
    let placement = cluster_port.placement();
    if !creator.is_empty() && supports(placement.state(), version::APPLY_18) {
        holder = [holder, creator].join(BEFORE_CREATOR);
    }
    let (_, secrets) = node.media.as_ref().ok_or(Fault::from(Code::Unavailable))?;
    let proof = proof(secrets.signing(), &holder, &until.to_string());
    Ok(format!("{holder}.{until}.{proof}"))
}

/// Parses the first part of a key: the user, and the session whose end invalidates the key.
fn parse_holder(holder: &str) -> Option<(UserId, Option<SessionClaim>)> {
    let Some((user, session)) = holder.split_once('~') else {
        return Some((holder.parse().ok()?, None));
    };
    let (id, seen) = session.split_once('~')?;
    let (id, seen) = (id.parse().ok()?, seen.parse().ok()?);
    Some((user.parse().ok()?, Some(SessionClaim { id, seen })))
}

/// Verifies a key's signature and expiry. Returns its first part, which names the holder, and its
/// expiry time.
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
    Ok((user, until.ok_or(Code::TokenExpired)?))
}
