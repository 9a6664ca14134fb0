//! The direct connections that this node has opened, one for each node.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_transport::{Connection, Dial, FramedStream, TransportError};
use folkmoot_wire::proto::{StreamOpen, stream_open};
use folkmoot_wire::{Code, Fault, NodeId, limits, version};
use futures_util::FutureExt;
use futures_util::stream::{FuturesUnordered, StreamExt};
use parking_lot::Mutex;
use prost::Message;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout_at};

use crate::peers::compression::packed;
use crate::view::ClusterView;

/// Delay before the next address of a node is dialled in parallel.
const NEXT_ADDRESS: Duration = Duration::from_millis(250);
/// Pause between a failed dial and the next one.
pub(crate) const REDIAL_PAUSE: Duration = Duration::from_millis(300);

/// The state of the direct connection to one node.
#[derive(Clone)]
enum State {
    Idle,
    /// A dial is in progress, and began at this time.
    Dialling(Instant),
    Up(Arc<dyn Connection>),
    Failed(Instant, Fault),
}

type Slot = Arc<watch::Sender<State>>;

/// Opens direct connections. A dial continues when its caller gives up, so that the next caller
/// does not start from the beginning.
pub struct Dialer {
    dial: Arc<dyn Dial>,
    view: Arc<ClusterView>,
    slots: Mutex<BTreeMap<NodeId, Slot>>,
}

impl Dialer {
    pub(crate) fn new(dial: Arc<dyn Dial>, view: Arc<ClusterView>) -> Self {
        Self {
            dial,
            view,
            slots: Mutex::default(),
        }
    }

    /// Returns the connection to a node, and opens one if there is none.
    ///
    /// # Errors
    /// `unavailable` when the node cannot be reached.
    pub async fn get(&self, to: NodeId) -> Result<Arc<dyn Connection>, Fault> {
        let slot = self.dialled(to);
        dialled(to, &slot).await
    }

    /// As [`Dialer::get`], for a caller that can also use a tunnel: gives up when the dial has
    /// taken [`limits::VIA_AFTER`].
    ///
    /// # Errors
    /// `unavailable` when the node cannot be reached by then.
    pub async fn get_soon(&self, to: NodeId) -> Result<Arc<dyn Connection>, Fault> {
        let slot = self.dialled(to);
        let since = match &*slot.borrow() {
            State::Dialling(since) => *since,
            _ => Instant::now(),
        };
        timeout_at(since + limits::VIA_AFTER, dialled(to, &slot))
            .await
            .unwrap_or_else(|_| Err(unreachable(to, "no answer to the dial")))
    }

    /// Whether a direct connection is open.
    #[must_use]
    pub fn is_up(&self, to: NodeId) -> bool {
        let slot = self.slots.lock().get(&to).cloned();
        slot.is_some_and(|slot| matches!(&*slot.borrow(), State::Up(held) if is_open(held)))
    }

    /// Closes every connection.
    pub fn close(&self) {
        for slot in self.slots.lock().values() {
            if let State::Up(connection) = &*slot.borrow() {
                connection.close(Code::Draining as u32, "the node is stopping");
            }
        }
    }

    /// Returns the slot with the state of the connection to a node, and starts a dial if one is
    /// necessary.
    fn dialled(&self, to: NodeId) -> Slot {
        let idle = || Arc::new(watch::Sender::new(State::Idle));
        let slot = Arc::clone(self.slots.lock().entry(to).or_insert_with(idle));
        let begins = slot.send_if_modified(|state| {
            let stays = match state {
                State::Idle => false,
                State::Dialling(_) => true,
                State::Up(connection) => is_open(connection),
                State::Failed(at, _) => at.elapsed() < REDIAL_PAUSE,
            };
            if !stays {
                *state = State::Dialling(Instant::now());
            }
            !stays
        });
        if begins {
            self.begin(to, Arc::clone(&slot));
        }
        slot
    }

    fn begin(&self, to: NodeId, slot: Slot) {
        let addrs = self.view.addresses(to);
        let (dial, view) = (Arc::clone(&self.dial), Arc::clone(&self.view));
        tokio::spawn(async move {
            let refused = |error: &TransportError| view.handle_close(to, error);
            let connection = match dial_any(&*dial, to, &addrs, &refused)
                .await
                .and_then(|connection| with_recorded_key(&view, to, connection))
            {
                Ok(connection) => connection,
                Err(why) => {
                    let fault = unreachable(to, &why);
                    slot.send_replace(State::Failed(Instant::now(), fault));
                    return;
                }
            };
            slot.send_replace(State::Up(Arc::clone(&connection)));
            let reason = connection.closed().await;
            view.handle_close(to, &reason);
            tracing::debug!(node = to.0, %reason, "the connection to a node ended");
            slot.send_if_modified(|state| {
                let mine = matches!(state, State::Up(held) if Arc::ptr_eq(held, &connection));
                if mine {
                    *state = State::Idle;
                }
                mine
            });
        });
    }
}

/// Dials the addresses of a node. Each dial begins when the previous one has failed or has been
/// running for [`NEXT_ADDRESS`], and the first connection wins (RFC 8305). `refused` is called with
/// each error.
async fn dial_any(
    dial: &dyn Dial,
    to: NodeId,
    addrs: &[SocketAddr],
    refused: &(dyn Fn(&TransportError) + Sync),
) -> Result<Arc<dyn Connection>, String> {
    let mut left = addrs.iter();
    let mut dials = FuturesUnordered::new();
    let mut why = "its address is unknown".to_owned();
    loop {
        dials.extend(left.next().map(|addr| dial.dial_node(to, *addr)));
        let is_last = left.len() == 0;
        let result = tokio::select! {
            biased;
            result = dials.next() => result,
            () = sleep(NEXT_ADDRESS), if !is_last => continue,
        };
        match result {
            Some(Ok(connection)) => return Ok(connection),
            Some(Err(error)) => {
                refused(&error);
                why = error.to_string();
            }
            None => return Err(why),
        }
    }
}

/// Returns the connection, or closes it if the peer's key differs from the key that the node `to`
/// has announced.
fn with_recorded_key(
    view: &ClusterView,
    to: NodeId,
    connection: Arc<dyn Connection>,
) -> Result<Arc<dyn Connection>, String> {
    if !connection
        .peer_key()
        .is_some_and(|key| view.has_other_key(to, key))
    {
        return Ok(connection);
    }
    let why = "the cluster knows another key for this node";
    connection.close(Code::WrongCluster as u32, why);
    Err(format!("{} answered, but {why}", connection.remote()))
}

/// Waits until the slot has no dial in progress, and returns its connection or its error.
async fn dialled(to: NodeId, slot: &Slot) -> Result<Arc<dyn Connection>, Fault> {
    let mut state = slot.subscribe();
    let state = state
        .wait_for(|state| !matches!(state, State::Dialling(_)))
        .await
        .map(|state| state.clone());
    match state {
        Ok(State::Up(connection)) => Ok(connection),
        Ok(State::Failed(_, fault)) => Err(fault),
        _ => Err(unreachable(to, "the connection ended")),
    }
}

/// Opens a stream and sends its opening frame. With `far`, the rest of the stream is compressed.
/// With `is_busy`, it is opened with [`Connection::open_busy`].
pub(crate) async fn open_on(
    connection: &dyn Connection,
    what: stream_open::What,
    far: bool,
    is_busy: bool,
) -> Result<FramedStream, TransportError> {
    let mut stream = match is_busy {
        true => connection.open_busy().await?,
        false => connection.open().await?,
    };
    let open = StreamOpen {
        version: version::NODE,
        what: Some(what),
        packed: far,
    };
    stream.tx.send(open.encode_to_vec().into()).await?;
    if far { packed(stream) } else { Ok(stream) }
}

fn is_open(connection: &Arc<dyn Connection>) -> bool {
    connection.closed().now_or_never().is_none()
}

pub(crate) fn unreachable(node: NodeId, why: &str) -> Fault {
    Fault::new(Code::Unavailable, format!("node {node}: {why}"))
}
