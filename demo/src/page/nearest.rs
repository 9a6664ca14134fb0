//! Simulates the network of a user who knows only the host name of the cluster. This user is near
//! the first region, but not inside any region, so connections to a region that is cut off break.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::ws::WebSocketUpgrade;
use axum::extract::{ConnectInfo, Path, State};
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use folkmoot_transport::{WsOptions, ws};
use folkmoot_wire::Code;
use tokio::time::sleep;

use super::{Shared, edge_of, forward};
use crate::regions;
use crate::wan::Wan;

/// Round trip to the first region.
const NEAR: Duration = Duration::from_millis(12);
/// Round trips until a WebSocket is open: for TCP, for TLS and for the upgrade.
const OPEN_ROUND_TRIPS: u32 = 3;
/// Interval between checks whether a region is cut off.
const CUT_CHECK_INTERVAL: Duration = Duration::from_millis(100);

/// Connects the page's WebSocket to a region. If none is given, it acts like the cluster's host
/// name, and picks the last reachable region, which is not the nearest.
pub(super) async fn connect(
    State(shared): State<Arc<Shared>>,
    region: Option<Path<String>>,
    ConnectInfo(remote): ConnectInfo<SocketAddr>,
    upgrade: WebSocketUpgrade,
) -> Response {
    let mut reachable = (0..shared.replay.cluster.regions).filter(|at| !shared.wan.is_cut(*at));
    let found = match region {
        Some(Path(name)) => reachable.find(|at| regions::NAMES[*at] == name),
        None => reachable.next_back(),
    };
    let member = found.and_then(|region| Some((region, edge_of(&shared.replay, region)?)));
    let Some((region, member)) = member else {
        return StatusCode::BAD_GATEWAY.into_response();
    };
    let addr = member.place.listen;
    // Not scaled like the other delays: the nearest region should be clearly nearer.
    let one_way = NEAR / 2 + regions::one_way(0, region, 1.0);
    sleep(one_way * 2 * OPEN_ROUND_TRIPS).await;
    let dialer = shared.replay.dialers.websocket();
    let options = WsOptions::default();
    ws::configure(upgrade, &options).on_upgrade(move |socket| async move {
        let browser = ws::accept(socket, remote, &options);
        let code = tokio::select! {
            ended = forward(&*browser, &*dialer, addr, one_way) => match ended {
                Ok(()) => return,
                Err(error) => error.code(),
            },
            () = cut(&shared.wan, region) => Code::Unavailable,
        };
        browser.close(code as u32, code.name());
    })
}

/// Waits until a region is cut off.
async fn cut(wan: &Wan, region: usize) {
    while !wan.is_cut(region) {
        sleep(CUT_CHECK_INTERVAL).await;
    }
}
