//! Serves the followers of another node: one stream carries the subscriptions to all shards
//! that the node follows here.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::task::Poll;

use bytes::Bytes;
use folkmoot_transport::{FrameSend, FramedStream};
use folkmoot_wire::proto::{FollowPush, FollowRequest, follow_request};
use folkmoot_wire::{ShardId, limits};
use futures_util::FutureExt;
use prost::Message;
use tokio::time::{MissedTickBehavior, interval, sleep};

use crate::replica::change_feed::{ChangeFeeds, Subscription};

/// Maximum number of bytes of pushes in one write.
const WRITE_BYTES: usize = 1024 * 1024;

type Subscriptions = BTreeMap<u64, Subscription>;

/// The id of a subscription and its next push. `None` means that the feed has restarted, so the
/// follower must subscribe again.
type NextPush = (u64, Option<FollowPush>);

/// Serves a stream until it ends. `far`: the follower is in another region.
pub(crate) async fn serve(feeds: Arc<ChangeFeeds>, stream: FramedStream, far: bool) {
    let FramedStream { mut tx, mut rx } = stream;
    let mut subscriptions = Subscriptions::new();
    let mut silence = interval(limits::FOLLOW_WATERMARK);
    silence.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            biased;
            frame = rx.recv() => {
                let Ok(Some(frame)) = frame else { break };
                let Ok(FollowRequest { what: Some(what) }) = FollowRequest::decode(frame) else {
                    break;
                };
                if let Some(refused) = request(&feeds, &mut subscriptions, what).await
                    && tx.send(ended(refused).encode_to_vec().into()).await.is_err()
                {
                    break;
                }
            }
            news = next(&mut subscriptions) => {
                silence.reset();
                if write(&mut *tx, &mut subscriptions, news, far).await.is_none() {
                    break;
                }
            }
            _ = silence.tick(), if !subscriptions.is_empty() => {
                if tx.send(Bytes::new()).await.is_err() {
                    break;
                }
            }
        }
    }
    for (_, subscription) in subscriptions {
        subscription.close().await;
    }
}

/// Handles a request of the follower. Returns the id of a subscription that is refused because this
/// node has no feed of the shard, or the stream has too many subscriptions.
async fn request(
    feeds: &ChangeFeeds,
    subscriptions: &mut Subscriptions,
    what: follow_request::What,
) -> Option<u64> {
    match what {
        follow_request::What::Open(open) => {
            let id = open.subscription;
            let room = subscriptions.len() < limits::FOLLOW_SUBSCRIPTIONS;
            let feed = feeds.get(ShardId(open.shard)).filter(|_| room);
            let subscription = match feed {
                Some(feed) => feed.open(open).await,
                None => None,
            };
            let Some(subscription) = subscription else {
                return Some(id);
            };
            if let Some(before) = subscriptions.insert(id, subscription) {
                before.close().await;
            }
        }
        follow_request::What::Update(update) => {
            if let Some(subscription) = subscriptions.get(&update.subscription) {
                subscription.update(update).await;
            }
        }
        follow_request::What::Close(close) => {
            if let Some(subscription) = subscriptions.remove(&close.subscription) {
                subscription.close().await;
            }
        }
    }
    None
}

/// The push that tells a follower that its subscription has ended or was refused.
fn ended(subscription: u64) -> FollowPush {
    FollowPush {
        subscription,
        ended: true,
        ..FollowPush::default()
    }
}

/// Waits for the next push of any subscription. Lower ids have priority: a subscription is served
/// only when the queues of all lower ids are empty.
async fn next(subscriptions: &mut Subscriptions) -> NextPush {
    std::future::poll_fn(|context| {
        for (id, subscription) in subscriptions.iter_mut() {
            if let Poll::Ready(push) = subscription.pushes.poll_recv(context) {
                return Poll::Ready((*id, push));
            }
        }
        Poll::Pending
    })
    .await
}

/// Writes the push `first`, and the pushes that have arrived since. Returns `None` if the stream
/// has ended.
async fn write(
    tx: &mut dyn FrameSend,
    subscriptions: &mut Subscriptions,
    first: NextPush,
    far: bool,
) -> Option<()> {
    if far {
        sleep(limits::FOLLOW_GATHER).await;
    }
    let (mut frames, mut taken, mut bytes) = (Vec::new(), Vec::new(), 0);
    let mut news = Some(first);
    while let Some((id, push)) = news.take() {
        let push = match push {
            Some(push) => {
                taken.push(id);
                FollowPush {
                    subscription: id,
                    ..push
                }
            }
            None => {
                subscriptions.remove(&id);
                ended(id)
            }
        };
        let frame = Bytes::from(push.encode_to_vec());
        bytes += frame.len();
        frames.push(frame);
        if bytes < WRITE_BYTES {
            news = next(subscriptions).now_or_never();
        }
    }
    tx.send_many(&frames).await.ok()?;
    for id in taken {
        if let Some(subscription) = subscriptions.get(&id) {
            subscription.taken().await;
        }
    }
    Some(())
}
