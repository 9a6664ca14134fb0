//! Streams of pushes: one from each upstream, with a subscription for each shard that this node
//! follows there. An *upstream* is a node from which this one receives the changes of a shard.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use folkmoot_transport::{FrameRecv, FrameSend, FramedStream};
use folkmoot_wire::proto::{
    FollowClose, FollowLink, FollowOpen, FollowPush, FollowRequest, FollowUpdate, follow_request,
    stream_open,
};
use folkmoot_wire::{Code, Fault, NodeId, limits};
use parking_lot::Mutex;
use prost::Message;
use tokio::sync::{Mutex as AsyncMutex, mpsc};
use tokio::time::timeout;

use crate::peers::rpc_client::RpcClient;

/// Capacity of the queue of requests to write. A request that finds the queue full ends its
/// subscription, and the follower subscribes again.
const REQUESTS: usize = 1_024;
/// Capacity of the queue of pushes for the follower of one shard. A full queue blocks the stream,
/// and with it the other shards of this upstream.
const PUSHES: usize = 256;

/// The queue for the pushes of each subscription, by its id.
type Routes = Arc<Mutex<BTreeMap<u64, mpsc::Sender<FollowPush>>>>;

/// A handle on the stream to one upstream.
#[derive(Clone)]
struct FollowStream {
    requests: mpsc::Sender<FollowRequest>,
    routes: Routes,
}

/// The streams from all upstreams.
pub struct FollowStreams {
    peers: Arc<RpcClient>,
    links: Mutex<BTreeMap<NodeId, Arc<AsyncMutex<Option<FollowStream>>>>>,
    /// The id of the next subscription.
    next: AtomicU64,
}

/// The subscription of one shard on a stream. Dropping it ends the subscription.
pub(crate) struct Subscription {
    id: u64,
    link: FollowStream,
    /// Returns `None` when the upstream has ended the subscription, or the stream has broken.
    pub(crate) pushes: mpsc::Receiver<FollowPush>,
}

impl FollowStreams {
    /// Starts without streams. The first subscription to an upstream opens one.
    #[must_use]
    pub fn new(peers: Arc<RpcClient>) -> Self {
        Self {
            peers,
            links: Mutex::default(),
            next: AtomicU64::new(1),
        }
    }

    /// Subscribes to a shard at the upstream `node`.
    pub(crate) async fn follow(
        &self,
        node: NodeId,
        open: FollowOpen,
    ) -> Result<Subscription, Fault> {
        let slot = Arc::clone(self.links.lock().entry(node).or_default());
        let mut held = slot.lock().await;
        let link = match held.as_ref() {
            Some(link) if !link.requests.is_closed() => link.clone(),
            _ => {
                let what = stream_open::What::Follow(FollowLink {});
                let link = run(self.peers.open(node, what).await?);
                held.insert(link).clone()
            }
        };
        drop(held);
        subscribe(link, self.next.fetch_add(1, Ordering::Relaxed), open)
    }
}

fn subscribe(link: FollowStream, id: u64, mut open: FollowOpen) -> Result<Subscription, Fault> {
    open.subscription = id;
    let (pushes, receiver) = mpsc::channel(PUSHES);
    link.routes.lock().insert(id, pushes);
    let subscription = Subscription {
        id,
        link,
        pushes: receiver,
    };
    subscription.ask(follow_request::What::Open(open))?;
    Ok(subscription)
}

impl Subscription {
    /// Tells the upstream which groups this node wants in full, and which heads.
    pub(crate) fn update(&self, mut update: FollowUpdate) -> Result<(), Fault> {
        update.subscription = self.id;
        self.ask(follow_request::What::Update(update))
    }

    /// Queues a request to the upstream. Fails if the queue is full or the stream has ended.
    fn ask(&self, what: follow_request::What) -> Result<(), Fault> {
        let request = FollowRequest { what: Some(what) };
        self.link
            .requests
            .try_send(request)
            .map_err(|_| Fault::new(Code::Unavailable, "the follow stream is full or has ended"))
    }
}

impl Drop for Subscription {
    fn drop(&mut self) {
        self.link.routes.lock().remove(&self.id);
        // If this request gets lost, the next push for the closed subscription sends it again.
        let _ = self.ask(close(self.id));
    }
}

fn close(subscription: u64) -> follow_request::What {
    follow_request::What::Close(FollowClose { subscription })
}

/// Runs a stream. When it ends, all its subscriptions end.
fn run(stream: FramedStream) -> FollowStream {
    let (requests, queue) = mpsc::channel(REQUESTS);
    let link = FollowStream {
        requests,
        routes: Routes::default(),
    };
    let reader = link.clone();
    let FramedStream { tx, rx } = stream;
    tokio::spawn(async move {
        // When one direction ends, the other ends too. This closes the request queue, and the
        // next subscription opens a new stream.
        tokio::select! {
            () = write(queue, tx) => {}
            () = read(rx, &reader) => {}
        }
        reader.routes.lock().clear();
    });
    link
}

async fn write(mut queue: mpsc::Receiver<FollowRequest>, mut tx: Box<dyn FrameSend>) {
    let mut waiting = Vec::new();
    while queue.recv_many(&mut waiting, REQUESTS).await > 0 {
        let frames: Vec<_> = waiting
            .drain(..)
            .map(|request| request.encode_to_vec().into())
            .collect();
        if tx.send_many(&frames).await.is_err() {
            return;
        }
    }
}

async fn read(mut rx: Box<dyn FrameRecv>, link: &FollowStream) {
    while let Ok(Ok(Some(frame))) = timeout(limits::FOLLOW_SILENCE, rx.recv()).await {
        let Ok(push) = FollowPush::decode(frame) else {
            return;
        };
        let id = push.subscription;
        if push.ended {
            link.routes.lock().remove(&id);
        } else if id != 0 {
            let route = link.routes.lock().get(&id).cloned();
            let gone = match route {
                Some(route) => route.send(push).await.is_err(),
                None => true,
            };
            if gone {
                let what = Some(close(id));
                let _ = link.requests.try_send(FollowRequest { what });
            }
        }
    }
}
