//! The web page of the demo. It uses HTTP without TLS on loopback, because a browser does
//! not trust self-signed certificates. This server forwards the page's WebSockets to the
//! nodes, and verifies the certificates of the nodes.

mod nearest;

use std::net::{Ipv4Addr, SocketAddr};
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use anyhow::Context;
use axum::Router;
use axum::extract::ws::WebSocketUpgrade;
use axum::extract::{ConnectInfo, Path, Request, State};
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::middleware::{self, Next};
use axum::response::{IntoResponse, Response};
use axum::routing::{MethodRouter, any, get, post};
use folkmoot_client::{Carrier, GroupId};
use folkmoot_ops::data_folder::{APP_KEY, Folder};
use folkmoot_transport::{Connection, Dial, FrameRecv, FrameSend, TransportError, WsOptions, ws};
use serde_json::{Value, json};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};
use tokio_util::task::AbortOnDropHandle;

use super::cluster::Member;
use super::conversations::Conversations;
use super::crowd::{self, Crowd};
use super::options::Options;
use super::regions;
use super::replay::Replay;
use super::report::round_trips;
use super::wan::Wan;

const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:; \
    connect-src 'self' ws:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/// Maximum number of queued WebSocket frames in one direction.
const FRAMES: usize = 256;

/// The built files of the page.
#[derive(Clone, Copy)]
pub struct PageFiles {
    /// `index.html`
    pub index: &'static [u8],
    /// `demo.css`
    pub style: &'static [u8],
    /// `demo.js`
    pub script: &'static [u8],
}

/// The user of one region's pane on the web page.
struct Visitor {
    user: String,
    nick: String,
    token: String,
    /// A link that opens the chat app in this region, signed in as another user.
    app: Option<String>,
}

struct Shared {
    replay: Arc<Replay>,
    crowd: Option<Arc<Crowd>>,
    visitors: Vec<Visitor>,
    scale: f64,
    wan: Arc<Wan>,
}

/// The running web server. Dropping this stops it.
pub(super) struct Page {
    pub(super) addr: SocketAddr,
    /// The addresses of the app, with the names of their regions.
    pub(super) apps: Vec<(&'static str, String)>,
    _task: AbortOnDropHandle<()>,
}

/// Creates a visitor in each region, joins them to all groups, and serves the page.
pub(super) async fn serve(
    replay: &Arc<Replay>,
    crowd: Option<&Arc<Crowd>>,
    wan: &Arc<Wan>,
    conversations: &Conversations,
    options: &Options,
    files: PageFiles,
) -> anyhow::Result<Page> {
    let port = options.port;
    let large = crowd.map(|crowd| crowd.group);
    let groups: Vec<GroupId> = replay
        .groups
        .iter()
        .map(|group| group.id)
        .chain(large)
        .collect();
    let mut visitors = Vec::new();
    for region in 0..replay.cluster.regions {
        let mut visitor = visitor(replay, &groups, region).await?;
        visitor.app = app(replay, conversations, region);
        visitors.push(visitor);
    }
    let apps = visitors.iter().enumerate();
    let apps =
        apps.filter_map(|(region, visitor)| Some((regions::NAMES[region], visitor.app.clone()?)));
    let apps = apps.collect();
    let listener = tokio::net::TcpListener::bind((Ipv4Addr::LOCALHOST, port))
        .await
        .with_context(|| {
            format!("the web page cannot use port {port}: choose another one with --port")
        })?;
    let addr = listener.local_addr()?;
    let shared = Arc::new(Shared {
        replay: Arc::clone(replay),
        crowd: crowd.cloned(),
        visitors,
        scale: options.wan,
        wan: Arc::clone(wan),
    });
    let index = asset("text/html; charset=utf-8", files.index);
    let app = Router::new()
        .route("/", index.clone())
        .route("/index.html", index)
        .route("/demo.css", asset("text/css; charset=utf-8", files.style))
        .route(
            "/demo.js",
            asset("text/javascript; charset=utf-8", files.script),
        )
        .route("/demo.json", get(settings))
        .route("/regions/{number}/cut", post(cut))
        .route("/regions/{number}/heal", post(heal))
        .route("/edge/{number}/v1/ws", any(edge))
        .route("/nearest/v1/ws", any(nearest::connect))
        .route("/nearest/{region}/v1/ws", any(nearest::connect))
        .layer(middleware::from_fn(guard))
        .with_state(shared)
        .into_make_service_with_connect_info::<SocketAddr>();
    let task = tokio::spawn(async move {
        if let Err(error) = axum::serve(listener, app).await {
            eprintln!("the web page stopped: {error}");
        }
    });
    Ok(Page {
        addr,
        apps,
        _task: AbortOnDropHandle::new(task),
    })
}

async fn visitor(replay: &Replay, groups: &[GroupId], region: usize) -> anyhow::Result<Visitor> {
    let name = regions::NAMES[region];
    let member = edge_of(replay, region).context("a region has nodes")?;
    let token = replay
        .cluster
        .token(member, &format!("* visitor in {name}"))
        .await?;
    let nick = format!("you-in-{name}");
    let client = replay
        .dialers
        .builder(Carrier::WebSocket)
        .edge(member.place.listen.to_string())
        .token(token.clone())
        .connect()
        .await
        .with_context(|| format!("connecting the visitor in {name}"))?;
    let mut joining = JoinSet::new();
    for group in groups {
        let group = client.group(*group);
        let nick = nick.clone();
        joining.spawn(async move { group.join(nick).await });
    }
    while let Some(joined) = joining.join_next().await {
        joined?.with_context(|| format!("the visitor in {name} could not join a group"))?;
    }
    replay.guests.lock().insert(client.user());
    let user = client.user().to_string();
    client.close().await;
    Ok(Visitor {
        user,
        nick,
        token,
        app: None,
    })
}

/// The link that opens the app at a node of a region, signed in as a user of the replayed log.
fn app(replay: &Replay, conversations: &Conversations, region: usize) -> Option<String> {
    let edge = edge_of(replay, region)?;
    let port = edge.local_http?.port();
    let key = Folder::new(&edge.place.folder).read(APP_KEY).ok()?;
    let name = conversations.name(region)?;
    Some(format!("http://localhost:{port}/#key={key}&name={name}"))
}

/// The node to which a region's pane connects: the last one, because the observers use the
/// others.
fn edge_of(replay: &Replay, region: usize) -> Option<&Member> {
    replay.cluster.of_region(region).last()
}

/// The route that serves a built file with the content type `kind`.
fn asset(kind: &'static str, bytes: &'static [u8]) -> MethodRouter<Arc<Shared>> {
    get(move || async move { ([(header::CONTENT_TYPE, kind)], bytes) })
}

/// Answers only requests that name this machine, so that other websites cannot use the page
/// through a domain that resolves to loopback. Also adds the security headers.
async fn guard(request: Request, next: Next) -> Response {
    let host = text(request.headers(), header::HOST).unwrap_or_default();
    let origin = text(request.headers(), header::ORIGIN);
    let foreign = origin.is_some_and(|origin| origin.strip_prefix("http://") != Some(host));
    if !is_loopback(host) || foreign {
        return (
            StatusCode::FORBIDDEN,
            "open this page on the machine of the demo, at the address that the demo printed\n",
        )
            .into_response();
    }
    let mut response = next.run(request).await;
    let headers = response.headers_mut();
    for (name, value) in [
        (header::CONTENT_SECURITY_POLICY, POLICY),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (header::REFERRER_POLICY, "no-referrer"),
        (header::CACHE_CONTROL, "no-store"),
    ] {
        headers.insert(name, HeaderValue::from_static(value));
    }
    response
}

fn text(headers: &HeaderMap, name: header::HeaderName) -> Option<&str> {
    headers.get(name).and_then(|value| value.to_str().ok())
}

fn is_loopback(host: &str) -> bool {
    let name = match host.rsplit_once(':') {
        Some((name, port)) if port.bytes().all(|b| b.is_ascii_digit()) => name,
        _ => host,
    };
    matches!(name, "localhost" | "127.0.0.1" | "[::1]")
}

async fn settings(State(shared): State<Arc<Shared>>, headers: HeaderMap) -> axum::Json<Value> {
    let replay = &shared.replay;
    let host = text(&headers, header::HOST).unwrap_or_default();
    let home = match (&shared.crowd, replay.groups.first()) {
        (Some(_), _) => Some(crowd::HOME),
        (None, first) => first.map(|group| group.home),
    };
    let panes: Vec<Value> = shared
        .visitors
        .iter()
        .enumerate()
        .map(|(region, visitor)| {
            json!({
                "region": regions::NAMES[region],
                "node": edge_of(replay, region).map(|member| member.place.name.clone()),
                "ws": format!("ws://{host}/edge/{region}/v1/ws"),
                "token": visitor.token,
                "user": visitor.user,
                "nick": visitor.nick,
                "app": visitor.app,
                "home": home == Some(region),
            })
        })
        .collect();
    let (done, total) = replay.progress();
    let each = replay.groups.iter().map(|group| {
        let done = group.done.load(Ordering::Relaxed);
        json!({ "name": group.name, "total": group.script.steps.len(), "done": done })
    });
    let groups = replay.groups.iter().map(|group| {
        json!({ "id": group.id.to_string(), "name": group.name, "home": regions::NAMES[group.home] })
    });
    // The large group comes first, because the user asked for it with --members.
    let large = shared.crowd.iter().map(|crowd| {
        json!({ "id": crowd.group.to_string(), "name": crowd::NAME, "home": regions::NAMES[crowd::HOME] })
    });
    let groups: Vec<Value> = large.chain(groups).collect();
    let shown = groups.first().cloned().unwrap_or_default();
    let cut = (0..replay.cluster.regions).filter(|region| shared.wan.is_cut(*region));
    axum::Json(json!({
        "cut": cut.map(|region| regions::NAMES[region]).collect::<Vec<_>>(),
        "cluster": replay.cluster.id,
        "group": shown["id"],
        "name": shown["name"],
        "panes": panes,
        "nearest": {
            "ws": format!("ws://{host}/nearest"),
            "token": shared.visitors.first().map(|visitor| &visitor.token),
        },
        "rtt": round_trips(replay.cluster.regions, shared.scale),
        "replay": { "total": total, "done": done, "groups": each.collect::<Vec<_>>() },
        "groups": groups,
    }))
}

/// Cuts a region off from all others. Its users can continue to chat.
async fn cut(State(shared): State<Arc<Shared>>, Path(region): Path<usize>) -> StatusCode {
    set_cut(&shared, region, true)
}

async fn heal(State(shared): State<Arc<Shared>>, Path(region): Path<usize>) -> StatusCode {
    set_cut(&shared, region, false)
}

fn set_cut(shared: &Shared, region: usize, cut: bool) -> StatusCode {
    match shared.wan.set_cut(region, cut) {
        true => StatusCode::NO_CONTENT,
        false => StatusCode::NOT_FOUND,
    }
}

async fn edge(
    State(shared): State<Arc<Shared>>,
    Path(region): Path<usize>,
    ConnectInfo(remote): ConnectInfo<SocketAddr>,
    upgrade: WebSocketUpgrade,
) -> Response {
    if region >= shared.replay.cluster.regions {
        return StatusCode::NOT_FOUND.into_response();
    }
    let Some(member) = edge_of(&shared.replay, region) else {
        return StatusCode::NOT_FOUND.into_response();
    };
    let addr = member.place.listen;
    let dialer = shared.replay.dialers.websocket();
    let options = WsOptions::default();
    ws::configure(upgrade, &options).on_upgrade(move |socket| async move {
        let browser = ws::accept(socket, remote, &options);
        let ended = forward(&*browser, &*dialer, addr, Duration::ZERO).await;
        if let Err(error) = ended {
            browser.close(error.code() as u32, &error.to_string());
        }
    })
}

/// Forwards frames in both directions until one side closes. `delay`: the time that each frame
/// takes.
async fn forward(
    browser: &dyn Connection,
    dialer: &dyn Dial,
    addr: SocketAddr,
    delay: Duration,
) -> Result<(), TransportError> {
    let Some(near) = browser.accept().await? else {
        return Ok(());
    };
    let node = dialer.dial_client(addr, "localhost").await?;
    let far = node.open().await?;
    tokio::select! {
        ended = pump(near.rx, far.tx, delay) => {
            // The browser disconnected. Dropping the stream tells the node.
            ended.or(Ok(()))
        }
        ended = pump(far.rx, near.tx, delay) => ended,
    }
}

async fn pump(
    mut rx: Box<dyn FrameRecv>,
    mut tx: Box<dyn FrameSend>,
    delay: Duration,
) -> Result<(), TransportError> {
    let (queue, mut frames) = mpsc::channel(FRAMES);
    let mut receive = pin!(async move {
        while let Some(frame) = rx.recv().await? {
            // This fails only if the other side no longer receives.
            let _ = queue.send((Instant::now() + delay, frame)).await;
        }
        Ok(())
    });
    let mut send = pin!(async move {
        while let Some((at, frame)) = frames.recv().await {
            sleep_until(at).await;
            tx.send(frame).await?;
        }
        tx.finish().await
    });
    tokio::select! {
        biased;
        sent = &mut send => sent,
        received = &mut receive => {
            send.await?;
            received
        }
    }
}

#[cfg(test)]
mod tests;
