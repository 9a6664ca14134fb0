//! Calls to other nodes: one connection to each node, and one stream for each class of calls.
//!
//! Classes keep large transfers from delaying consensus: a heartbeat never waits behind a page
//! of history. Callers do not need to know whether a connection is direct or a tunnel.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_transport::{Connection, Dial, FrameRecv, FrameSend, FramedStream, PeerKind};
use folkmoot_wire::proto::{
    NodeReply, NodeRequest, NodeStatus, NodeStatusRequest, RpcOpen, node_reply, node_request,
    stream_open,
};
use folkmoot_wire::{Code, Fault, NodeId, limits};
use parking_lot::Mutex;
use prost::Message;
use tokio::sync::{Mutex as AsyncMutex, OwnedMutexGuard, mpsc, oneshot};
use tokio::task::yield_now;
use tokio::time::{Instant, sleep, timeout};

use crate::opaque::Opaque;
use crate::peers::dialer::{REDIAL_PAUSE, open_on, unreachable};
use crate::peers::path::{Path, PathFinder, direct};
use crate::peers::tunnel_stats::TunnelStats;
use crate::view::ClusterView;

/// Interval between checks whether the calls over a replaced tunnel have ended.
const CHECK_INTERVAL: Duration = Duration::from_millis(50);

/// The class of a call. Each class has its own stream.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Class {
    /// Consensus.
    Raft,
    /// Proposals and other small, urgent calls.
    Live,
    /// Large transfers.
    Bulk,
    /// Uploaded files.
    Media,
    /// Forwarded requests of clients whose HTTP session is on another node. These requests can stay
    /// open for a long time.
    HttpSessions,
    /// The audio of voice and video calls, and their participants.
    Voices,
    /// The video of video calls.
    Pictures,
    /// Signals and the numbers of viewers.
    Signals,
}

#[derive(Default)]
struct Peer {
    connection: Option<Arc<dyn Connection>>,
    calls: BTreeMap<Class, Calls>,
    failed_at: Option<Instant>,
}

impl Peer {
    fn uses(&self, connection: &Arc<dyn Connection>) -> bool {
        let held = self.connection.as_ref();
        held.is_some_and(|held| Arc::ptr_eq(held, connection))
    }
}

type Slot = Arc<AsyncMutex<Peer>>;

/// Calls other nodes.
pub struct RpcClient {
    me: NodeId,
    region: String,
    paths: Opaque<Arc<PathFinder>>,
    view: Arc<ClusterView>,
    peers: Opaque<Mutex<BTreeMap<NodeId, Slot>>>,
}

impl RpcClient {
    /// Starts without connections. The first call to a node opens one.
    pub fn new(me: NodeId, region: String, dial: Arc<dyn Dial>, view: Arc<ClusterView>) -> Self {
        Self {
            me,
            region,
            paths: Opaque::new(Arc::new(PathFinder::new(me, dial, Arc::clone(&view)))),
            view,
            peers: Opaque::default(),
        }
    }

    /// The id of this node.
    #[must_use]
    pub fn me(&self) -> NodeId {
        self.me
    }

    /// Finds the paths to other nodes.
    #[must_use]
    pub fn paths(&self) -> &PathFinder {
        &self.paths
    }

    /// Statistics of the tunnels of this node.
    #[must_use]
    pub fn tunnels(&self) -> &TunnelStats {
        &self.paths.counts
    }

    /// The round-trip time to a node, or `None` if there is no direct connection right now.
    #[must_use]
    pub fn round_trip(&self, to: NodeId) -> Option<Duration> {
        let slot = self.peers.lock().get(&to).cloned()?;
        let peer = slot.try_lock().ok()?;
        peer.connection.as_ref()?.round_trip()
    }

    /// Calls a node and waits for its answer.
    ///
    /// # Errors
    /// `unavailable` when the node cannot be reached, or the connection ends before the answer.
    /// `deadline` when the answer is late. With either, the node may have handled the call.
    /// Otherwise the error that the node returned.
    pub async fn call(
        &self,
        to: NodeId,
        class: Class,
        request: node_request::Request,
        deadline: Duration,
    ) -> Reply {
        let work = async {
            let calls = self.calls(to, class).await?;
            let id = calls.next.fetch_add(1, Ordering::Relaxed);
            let (tx, rx) = oneshot::channel();
            calls.pending.lock().insert(id, tx);
            let _forget = PendingGuard(&calls.pending, id);
            let frame = NodeRequest {
                id,
                deadline_ms: deadline.as_millis() as u32,
                request: Some(request),
            };
            let ended = || unreachable(to, "the connection ended");
            let sent = calls.frames.send(frame.encode_to_vec().into()).await;
            sent.map_err(|_| ended())?;
            rx.await.map_err(|_| ended())?
        };
        match timeout(deadline, work).await {
            Ok(reply) => reply,
            Err(_) => Err(Fault::new(Code::Deadline, format!("node {to}"))),
        }
    }

    /// As [`RpcClient::call`], but gives up as soon as gossip reports the node as dead, because
    /// its connection breaks only seconds later. A node that was already reported as dead gets
    /// the full deadline: the caller has no better node to ask, and gossip may be wrong.
    ///
    /// # Errors
    /// As for [`RpcClient::call`].
    pub async fn call_living(
        &self,
        to: NodeId,
        class: Class,
        request: node_request::Request,
        deadline: Duration,
    ) -> Reply {
        let died = async {
            match self.view.alive(to) {
                true => self.view.wait_until(|| !self.view.alive(to)).await,
                false => std::future::pending().await,
            }
        };
        tokio::select! {
            biased;
            reply = self.call(to, class, request, deadline) => reply,
            () = died => Err(unreachable(to, "it died")),
        }
    }

    /// Opens a separate stream to a node. Within a region, every stream except gossip moves to TCP,
    /// and can then break while the connection stays open: see [`Connection::open_busy`].
    ///
    /// # Errors
    /// `unavailable` when the node cannot be reached.
    pub async fn open(&self, to: NodeId, what: stream_open::What) -> Result<FramedStream, Fault> {
        let (_, connection) = self.connect(to, self.lock(to).await).await?;
        let is_busy = !matches!(what, stream_open::What::Gossip(_));
        open_on(&*connection, what, self.is_far(&*connection), is_busy)
            .await
            .map_err(|error| unreachable(to, &error.to_string()))
    }

    /// Whether the connection leads to another region. There, saving bytes is worth a delay of
    /// a few milliseconds.
    fn is_far(&self, connection: &dyn Connection) -> bool {
        matches!(connection.peer(), PeerKind::Node { region, .. } if *region != self.region)
    }

    /// Returns the stream for calls of this class to a node, and opens it if necessary.
    async fn calls(&self, to: NodeId, class: Class) -> Result<Calls, Fault> {
        let peer = self.lock(to).await;
        if let Some(calls) = peer.calls.get(&class)
            && !calls.frames.is_closed()
        {
            return Ok(calls.clone());
        }
        let (mut peer, connection) = self.connect(to, peer).await?;
        // Do not compress uploaded files: most are compressed already, and compressing them again
        // costs more than their transfer.
        let far = self.is_far(&*connection) && class != Class::Media;
        let what = stream_open::What::Rpc(RpcOpen {});
        let opened = open_on(&*connection, what, far, class == Class::Raft).await;
        let stream = match opened {
            Ok(stream) => stream,
            Err(error) => {
                peer.connection = None;
                return Err(unreachable(to, &error.to_string()));
            }
        };
        let calls = run(stream, far);
        peer.calls.insert(class, calls.clone());
        Ok(calls)
    }

    async fn lock(&self, to: NodeId) -> OwnedMutexGuard<Peer> {
        let slot = Arc::clone(self.peers.lock().entry(to).or_default());
        slot.lock_owned().await
    }

    async fn connect(
        &self,
        to: NodeId,
        mut peer: OwnedMutexGuard<Peer>,
    ) -> Result<(OwnedMutexGuard<Peer>, Arc<dyn Connection>), Fault> {
        if let Some(connection) = &peer.connection {
            let connection = Arc::clone(connection);
            return Ok((peer, connection));
        }
        if let Some(at) = peer.failed_at
            && at.elapsed() < REDIAL_PAUSE
        {
            return Err(unreachable(to, "the last dial failed"));
        }
        // The search runs in its own task. Otherwise a call with a short deadline would abort
        // it, and calls with short deadlines would never succeed.
        let paths = Arc::clone(&self.paths);
        let search = tokio::spawn(async move {
            let way = paths.find(to).await;
            let connection = way.map(|way| adopt_path(way, to, &mut peer, &paths));
            if connection.is_err() {
                peer.failed_at = Some(Instant::now());
            }
            connection.map(|connection| (peer, connection))
        });
        search
            .await
            .unwrap_or_else(|_| Err(unreachable(to, "the search for a path was aborted")))
    }

    /// The status that another node reports.
    ///
    /// # Errors
    /// As for [`RpcClient::call_living`].
    pub async fn status_of(&self, node: NodeId, class: Class) -> Result<NodeStatus, Fault> {
        self.ask_status(node, class, false).await
    }

    /// Like [`RpcClient::status_of`], but the node may leave out the shards of which it has no
    /// replica.
    ///
    /// # Errors
    /// As for [`RpcClient::call_living`].
    pub async fn votes_of(&self, node: NodeId, class: Class) -> Result<NodeStatus, Fault> {
        self.ask_status(node, class, true).await
    }

    async fn ask_status(
        &self,
        node: NodeId,
        class: Class,
        only_votes: bool,
    ) -> Result<NodeStatus, Fault> {
        let request = node_request::Request::Status(NodeStatusRequest { only_votes });
        let call = self.call_living(node, class, request, limits::RPC_DEADLINE);
        match call.await? {
            node_reply::Reply::Status(status) if status.node == node.0 => Ok(status),
            _ => Err(Code::Internal.into()),
        }
    }

    /// Closes every connection.
    pub async fn close(&self) {
        let slots: Vec<Slot> = self.peers.lock().values().cloned().collect();
        for slot in slots {
            // A connection that is still being opened ends by itself.
            if let Ok(peer) = slot.try_lock()
                && let Some(connection) = &peer.connection
            {
                connection.close(Code::Draining as u32, "the node is stopping");
            }
        }
        self.paths.direct.close();
    }
}

/// Makes `way` the peer's current path, and returns its connection. If it is a tunnel, starts a
/// task that replaces it with a direct connection.
fn adopt_path(
    way: Path,
    to: NodeId,
    peer: &mut OwnedMutexGuard<Peer>,
    paths: &Arc<PathFinder>,
) -> Arc<dyn Connection> {
    let slot = Arc::clone(OwnedMutexGuard::mutex(peer));
    let connection = way.connection;
    peer.failed_at = None;
    peer.calls.clear();
    peer.connection = Some(Arc::clone(&connection));
    forget_when_closed(Arc::clone(&slot), Arc::clone(&connection));
    if way.through.is_some() {
        tokio::spawn(return_to_direct(
            to,
            slot,
            Arc::clone(&connection),
            Arc::clone(paths),
        ));
    }
    connection
}

/// Forgets the connection when it ends, so that the next call searches for a path.
fn forget_when_closed(slot: Slot, connection: Arc<dyn Connection>) {
    tokio::spawn(async move {
        connection.closed().await;
        let mut peer = slot.lock().await;
        if peer.uses(&connection) {
            *peer = Peer::default();
        }
    });
}

/// Replaces the tunnel as soon as a direct connection is open. The tunnel closes when its calls
/// have ended. Other streams over it break, and their owners open new ones on the direct
/// connection.
async fn return_to_direct(
    to: NodeId,
    slot: Slot,
    tunnel: Arc<dyn Connection>,
    paths: Arc<PathFinder>,
) {
    let back = async {
        loop {
            if let Ok(connection) = paths.direct.get(to).await {
                return connection;
            }
            sleep(limits::VIA_AGAIN).await;
        }
    };
    let connection = tokio::select! {
        biased;
        _ = tunnel.closed() => return,
        connection = back => connection,
    };
    let mut peer = slot.lock_owned().await;
    if !peer.uses(&tunnel) {
        return;
    }
    let calls = std::mem::take(&mut peer.calls);
    adopt_path(direct(connection), to, &mut peer, &paths);
    drop(peer);
    tracing::info!(
        node = to.0,
        "a node is directly reachable again: no longer using a tunnel"
    );
    let done = async {
        while calls.values().any(|calls| !calls.pending.lock().is_empty()) {
            sleep(CHECK_INTERVAL).await;
        }
    };
    let _ = timeout(limits::VIA_LINGER, done).await;
    tunnel.close(0, "a direct connection replaces this tunnel");
}

/// A guard that removes the call with this id from the pending calls when it is dropped.
struct PendingGuard<'a>(&'a Pending, u64);

impl Drop for PendingGuard<'_> {
    fn drop(&mut self) {
        self.0.lock().remove(&self.1);
    }
}

/// Maximum number of frames in the write queue of one stream. When the queue is full, callers wait.
const CALL_QUEUE: usize = 1_024;

pub(crate) type Reply = Result<node_reply::Reply, Fault>;
pub(crate) type Pending = Arc<Mutex<BTreeMap<u64, oneshot::Sender<Reply>>>>;

/// One stream of calls.
#[derive(Clone)]
pub(crate) struct Calls {
    pub(crate) frames: mpsc::Sender<Bytes>,
    pub(crate) pending: Pending,
    pub(crate) next: Arc<AtomicU64>,
}

/// Writes the frames of `queue` in batches, until the queue is closed or the stream breaks.
pub(crate) async fn write_frames(
    mut queue: mpsc::Receiver<Bytes>,
    mut tx: Box<dyn FrameSend>,
    far: bool,
) {
    let mut waiting = Vec::new();
    while gather(&mut queue, far, &mut waiting).await && tx.send_many(&waiting).await.is_ok() {
        waiting.clear();
    }
}

/// Collects a batch of frames from `queue` into `waiting`. After the first frame it waits briefly
/// for frames of other callers, longer between regions (`far`), because a packet costs more than a
/// frame. Returns false when the queue is closed.
async fn gather(queue: &mut mpsc::Receiver<Bytes>, far: bool, waiting: &mut Vec<Bytes>) -> bool {
    if queue.recv_many(waiting, CALL_QUEUE).await == 0 {
        return false;
    }
    match far {
        true => sleep(limits::CALL_GATHER).await,
        false => yield_now().await,
    }
    while waiting.len() < CALL_QUEUE
        && let Ok(frame) = queue.try_recv()
    {
        waiting.push(frame);
    }
    true
}

/// Runs a stream of calls. When the stream ends, all open calls fail, and the next call opens
/// another stream.
pub(crate) fn run(stream: FramedStream, far: bool) -> Calls {
    let (frames, queue) = mpsc::channel::<Bytes>(CALL_QUEUE);
    let pending: Pending = Arc::default();
    let FramedStream { tx, rx } = stream;
    let mut writer = tokio::spawn(write_frames(queue, tx, far));
    let answers = Arc::clone(&pending);
    let closer = frames.clone();
    tokio::spawn(async move {
        tokio::select! {
            biased;
            () = receive(rx, &answers) => writer.abort(),
            _ = &mut writer => {}
        }
        // From now on no call enters the queue. Dropping the senders fails all open calls.
        closer.closed().await;
        answers.lock().clear();
    });
    Calls {
        frames,
        pending,
        next: Arc::new(AtomicU64::new(1)),
    }
}

async fn receive(mut rx: Box<dyn FrameRecv>, pending: &Pending) {
    while let Ok(Some(frame)) = rx.recv().await {
        let Ok(reply) = NodeReply::decode(frame) else {
            return;
        };
        let waiting = pending.lock().remove(&reply.id);
        if let Some(waiting) = waiting {
            let answer = match reply.reply {
                Some(node_reply::Reply::Error(error)) => Err(Fault::from(&error)),
                Some(answer) => Ok(answer),
                None => Err(Fault::new(Code::MalformedFrame, "an empty reply")),
            };
            // The caller may have given up in the meantime.
            let _ = waiting.send(answer);
        }
    }
}
