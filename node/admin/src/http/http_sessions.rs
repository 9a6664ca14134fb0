//! Sessions over plain HTTP, for browsers in networks that block WebSockets and UDP.
//!
//! A POST opens a session. Its response lasts as long as the session and carries the frames to the
//! client; the first one is the key of the session. The client sends frames in further POSTs, one
//! after the other. Some proxies hold back a response that has not ended: there, the client opens
//! the session with `?poll` and fetches the frames with GETs.
//!
//! One name can lead to several nodes, so a request can arrive at another node than its session.
//! The key therefore begins with the number of the session's node, and other nodes forward to it.

use std::collections::HashMap;
use std::convert::Infallible;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use axum::Router;
use axum::body::{Body, to_bytes};
use axum::extract::{ConnectInfo, Path, RawQuery, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use bytes::{Bytes, BytesMut};
use folkmoot_cluster::deps::HttpSessions;
use folkmoot_cluster::environment::{Random, SystemRandom};
use folkmoot_cluster::peers::rpc_client::Class;
use folkmoot_node_core::node::Node;
use folkmoot_ports::PlacementPort;
use folkmoot_transport::{WsOptions, ws};
use folkmoot_wire::proto::http_session_request::What;
use folkmoot_wire::proto::{HttpSessionRequest, node_reply, node_request};
use folkmoot_wire::version::HTTP_PATH;
use folkmoot_wire::{Code, Fault, NodeId, limits};
use futures_util::future::FutureExt;
use futures_util::stream::{self, BoxStream, StreamExt};
use parking_lot::Mutex;
use tokio::sync::{Mutex as AsyncMutex, Semaphore, mpsc};
use tokio::time::{Instant, sleep, timeout};

/// Capacity of the queue of a client's requests for the edge. While it is full, the response to a
/// further request is delayed.
const IN_QUEUE: usize = 1;
/// Maximum size of a request body, in bytes: the largest frame with its length prefix.
const BODY_MAX: usize = limits::CLIENT_FRAME_MAX + 4;
/// Time without data after which a response gets a ping, so that no proxy ends it.
const PING_AFTER: Duration = Duration::from_secs(15);
/// How long a poll waits for data.
const POLL_WAIT: Duration = Duration::from_secs(25);
/// Delay before a poll is forwarded when there is no permit to let it wait at the node of its
/// session.
const POLL_PAUSE: Duration = Duration::from_secs(1);
/// Number of hexadecimal digits of the node id with which a session key begins.
const NODE_DIGITS: usize = 8;

type Key = String;

/// The open sessions by their keys.
struct Sessions {
    open: Mutex<HashMap<Key, Arc<Session>>>,
    options: WsOptions,
    /// Permits for polls that wait at other nodes.
    forwarded_polls: Semaphore,
}

struct Session {
    incoming: mpsc::Sender<folkmoot_transport::Result<Bytes>>,
    /// The frames for a client that polls.
    outgoing: AsyncMutex<BoxStream<'static, Bytes>>,
    /// When the client last polled.
    polled: Mutex<Instant>,
}

/// A guard that removes a session when its streamed response ends.
struct Open {
    sessions: Arc<Sessions>,
    key: Key,
}

impl Drop for Open {
    fn drop(&mut self) {
        self.sessions.open.lock().remove(&self.key);
    }
}

type Shared = (Arc<Node>, Arc<Sessions>);

pub(super) fn routes(node: Arc<Node>) -> Router {
    let sessions = Arc::new(Sessions {
        open: Mutex::default(),
        options: WsOptions::default(),
        forwarded_polls: Semaphore::new(limits::FORWARDED_POLLS),
    });
    let service = Arc::clone(&sessions) as Arc<dyn HttpSessions>;
    // This registration happens only once, because a node creates its routes once.
    node.cluster.serve_http_sessions(Arc::downgrade(&service));
    let shared: Shared = (node, sessions);
    Router::new()
        .route(HTTP_PATH, post(open))
        .route(&format!("{HTTP_PATH}/{{key}}"), post(receive).get(poll))
        .with_state(shared)
}

/// Opens a session.
async fn open(
    State((node, sessions)): State<Shared>,
    ConnectInfo(remote): ConnectInfo<SocketAddr>,
    RawQuery(query): RawQuery,
) -> Response {
    let mut random = [0; 12];
    SystemRandom.fill(&mut random);
    let me = node.cluster.cluster_port.node().0;
    let key: Key = format!("{me:0NODE_DIGITS$x}{}", hex::encode(random));
    let (incoming, requests) = mpsc::channel(IN_QUEUE);
    let requests = stream::unfold(requests, |mut requests| async move {
        Some((requests.recv().await?, requests))
    });
    let (connection, outgoing) = ws::accept_bytes(requests, remote, &sessions.options);
    node.edge.serve(connection);
    let first = ws::frame(key.as_bytes());
    let (kept, streamed) = match query.as_deref() {
        Some("poll") => (outgoing, None),
        _ => (stream::empty().boxed(), Some(outgoing)),
    };
    let session = Session {
        incoming,
        outgoing: AsyncMutex::new(kept),
        polled: Mutex::new(Instant::now()),
    };
    sessions.add(key.clone(), session);
    let Some(outgoing) = streamed else {
        return answer(Body::from(first));
    };
    let open = Open { sessions, key };
    let rest = stream::unfold((outgoing, open), |(mut outgoing, open)| async move {
        let next = timeout(PING_AFTER, outgoing.next()).await;
        Some((next.unwrap_or(Some(ws::PING))?, (outgoing, open)))
    });
    let all = stream::once(async { first }).chain(rest);
    answer(Body::from_stream(all.map(Ok::<_, Infallible>)))
}

/// Receives frames from a client. Does not read the body if the key cannot belong to a session.
async fn receive(
    State((node, sessions)): State<Shared>,
    Path(key): Path<Key>,
    body: Body,
) -> Response {
    let elsewhere = other_node(&node, &key);
    if elsewhere.is_none() && sessions.find(&key).is_err() {
        return gone();
    }
    let Ok(frames) = to_bytes(body, BODY_MAX).await else {
        return StatusCode::PAYLOAD_TOO_LARGE.into_response();
    };
    respond(match elsewhere {
        Some(owner) => forward(&node, owner, key, What::Frames(frames)).await,
        None => sessions.receive(&key, frames).await,
    })
}

/// Returns the queued frames, or waits for the next one.
async fn poll(State((node, sessions)): State<Shared>, Path(key): Path<Key>) -> Response {
    let Some(owner) = other_node(&node, &key) else {
        return respond(sessions.poll(&key, POLL_WAIT).await);
    };
    // A node handles only a limited number of requests from other nodes at once, so waiting polls
    // must leave capacity for frames.
    let permit = sessions.forwarded_polls.try_acquire();
    let wait_ms = if permit.is_ok() {
        POLL_WAIT.as_millis() as u32
    } else {
        sleep(POLL_PAUSE).await;
        0
    };
    respond(forward(&node, owner, key, What::PollMs(wait_ms)).await)
}

/// Returns the node that holds the session with this key, if it is another member of the cluster.
fn other_node(node: &Node, key: &str) -> Option<NodeId> {
    let owner = NodeId(u32::from_str_radix(key.get(..NODE_DIGITS)?, 16).ok()?);
    let placement = node.cluster.view.placement();
    let is_member = placement.node(owner).is_some_and(|record| !record.left);
    (is_member && owner != node.cluster.cluster_port.node()).then_some(owner)
}

/// Passes a request on to the node of its session.
async fn forward(node: &Node, owner: NodeId, key: Key, what: What) -> Result<Bytes, Fault> {
    let what = Some(what);
    let request = node_request::Request::HttpSession(HttpSessionRequest { key, what });
    let deadline = POLL_WAIT + limits::RPC_DEADLINE;
    let peers = &node.cluster.peers;
    match peers
        .call_living(owner, Class::HttpSessions, request, deadline)
        .await?
    {
        node_reply::Reply::HttpSession(frames) => Ok(frames),
        _ => Err(Code::Internal.into()),
    }
}

#[async_trait]
impl HttpSessions for Sessions {
    async fn answer(&self, request: HttpSessionRequest) -> Result<Bytes, Fault> {
        let key = &request.key;
        let work = async {
            match request.what.ok_or(Code::UnknownRequest)? {
                What::Frames(frames) => self.receive(key, frames).await,
                What::PollMs(ms) => {
                    self.poll(key, POLL_WAIT.min(Duration::from_millis(ms.into())))
                        .await
                }
            }
        };
        // Stop at the deadline of the node that has forwarded the request.
        let answered = timeout(POLL_WAIT + limits::RPC_DEADLINE, work).await;
        answered.unwrap_or_else(|_| Err(Code::Deadline.into()))
    }
}

impl Sessions {
    fn find(&self, key: &str) -> Result<Arc<Session>, Fault> {
        Ok(self.open.lock().get(key).cloned().ok_or(Code::Gone)?)
    }

    /// Gives frames to the edge. The response is empty.
    async fn receive(&self, key: &str, frames: Bytes) -> Result<Bytes, Fault> {
        let session = self.find(key)?;
        let taken = session.incoming.send(Ok(frames)).await;
        taken.map(|()| Bytes::new()).map_err(|_| Code::Gone.into())
    }

    /// Returns the queued frames, or the next one that arrives within `wait`.
    async fn poll(&self, key: &str, wait: Duration) -> Result<Bytes, Fault> {
        let session = self.find(key)?;
        *session.polled.lock() = Instant::now();
        let mut outgoing = session.outgoing.lock().await;
        let mut frames = BytesMut::new();
        match timeout(wait, outgoing.next()).await {
            Ok(Some(first)) => frames.extend_from_slice(&first),
            Ok(None) => {
                self.open.lock().remove(key);
                return Err(Code::Gone.into());
            }
            Err(_) => {}
        }
        while frames.len() < limits::CLIENT_FRAME_MAX
            && let Some(Some(next)) = outgoing.next().now_or_never()
        {
            frames.extend_from_slice(&next);
        }
        Ok(frames.freeze())
    }

    /// Adds a session, and removes the closed ones whose clients no longer poll.
    fn add(&self, key: Key, session: Session) {
        let is_polled = |session: &Session| session.polled.lock().elapsed() < limits::SESSION_IDLE;
        let mut open = self.open.lock();
        open.retain(|_, session| !session.incoming.is_closed() || is_polled(session));
        open.insert(key, Arc::new(session));
    }
}

/// Responds with the frames. Any error becomes 410 Gone, which ends the session, because frames may
/// have been lost.
fn respond(frames: Result<Bytes, Fault>) -> Response {
    frames.map_or_else(|_| gone(), |frames| answer(Body::from(frames)))
}

/// Builds a response that web pages of any origin may read. That is safe because the token in
/// `Hello` identifies the user.
fn answer(body: Body) -> Response {
    let headers = [
        (header::CONTENT_TYPE, "application/octet-stream"),
        (header::CACHE_CONTROL, "no-store, no-transform"),
        (header::ACCESS_CONTROL_ALLOW_ORIGIN, "*"),
        // Asks proxies not to buffer the response.
        (header::HeaderName::from_static("x-accel-buffering"), "no"),
    ];
    (headers, body).into_response()
}

fn gone() -> Response {
    let any_origin = [(header::ACCESS_CONTROL_ALLOW_ORIGIN, "*")];
    (StatusCode::GONE, any_origin).into_response()
}
