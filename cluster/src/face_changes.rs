//! Notifies the edges of all nodes when a user's name or picture (their "face") has changed. The
//! node that proposed the change makes only one attempt, because clients read a face again after a
//! few minutes anyway.

use std::collections::BTreeSet;
use std::sync::{Arc, Weak};

use bytes::Bytes;
use folkmoot_actions::people::faces::read_change;
use folkmoot_ports::{ClusterPort, EdgePort, FaceChange};
use folkmoot_wire::limits::faces::{CHANGE_WAIT, CHANGES_AT_ONCE, WAITING_CHANGES};
use folkmoot_wire::proto::{Question, node_request};
use folkmoot_wire::{Code, Fault, UserId};
use futures_util::FutureExt;
use futures_util::future::join_all;
use parking_lot::Mutex;
use prost::Message;
use tokio::sync::Notify;

use crate::answerers::Questions;
use crate::peers::rpc_client::{Class, RpcClient};
use crate::view::ClusterView;

const TOPIC: &str = "faces";

#[derive(Message)]
struct Request {
    #[prost(message, repeated, tag = "1")]
    changes: Vec<FaceChange>,
}

/// A queue of the users whose changed name or picture the edges do not know yet.
#[derive(Default)]
pub(crate) struct FaceChanges {
    waiting: Mutex<BTreeSet<UserId>>,
    added: Notify,
}

impl FaceChanges {
    /// Queues a user whose name or picture has changed. Drops the change if the queue is full.
    pub(crate) fn note(&self, user: UserId) {
        let mut waiting = self.waiting.lock();
        if waiting.len() < WAITING_CHANGES {
            waiting.insert(user);
            self.added.notify_one();
        }
    }

    fn take(&self) -> Vec<UserId> {
        let mut waiting = self.waiting.lock();
        let users = std::iter::from_fn(|| waiting.pop_first());
        users.take(CHANGES_AT_ONCE).collect()
    }

    /// Sends the queued changes to the edges of all nodes. Never returns.
    pub(crate) async fn run(
        self: Arc<Self>,
        port: Arc<dyn ClusterPort>,
        peers: Arc<RpcClient>,
        view: Arc<ClusterView>,
        edge_port: Weak<dyn EdgePort>,
    ) {
        loop {
            let mut reads = Vec::new();
            for user in self.take() {
                reads.push(read_change(&*port, user));
            }
            if reads.is_empty() {
                self.added.notified().await;
                continue;
            }
            let found = join_all(reads).await;
            let request = Request {
                changes: found.into_iter().flatten().collect(),
            };
            if !request.changes.is_empty() {
                show_at_own_edge(&edge_port, &request);
                send_to_other_nodes(&peers, &view, request.encode_to_vec().into()).await;
            }
        }
    }
}

/// Sends `request` to all other live nodes. Ignores their responses, such as `unknown_request` from
/// an older node.
async fn send_to_other_nodes(peers: &RpcClient, view: &ClusterView, request: Bytes) {
    let (placement, mut calls) = (view.placement(), Vec::new());
    for (node, _) in placement.nodes() {
        if node != peers.me() && view.alive(node) {
            let question = node_request::Request::Question(Question {
                topic: TOPIC.to_owned(),
                json: request.clone(),
            });
            calls.push(peers.call(node, Class::Bulk, question, CHANGE_WAIT));
        }
    }
    join_all(calls).await;
}

fn show_at_own_edge(edge_port: &Weak<dyn EdgePort>, request: &Request) {
    if let Some(edge_port) = edge_port.upgrade() {
        for change in &request.changes {
            edge_port.face_changed(change);
        }
    }
}

/// Registers the handler that receives the changes from other nodes.
pub(crate) fn serve(questions: &Questions, edge_port: Weak<dyn EdgePort>) {
    let answerer = move |request: Bytes| std::future::ready(answer(&edge_port, request)).boxed();
    questions.serve(TOPIC, Arc::new(answerer));
}

fn answer(edge_port: &Weak<dyn EdgePort>, request: Bytes) -> Result<Bytes, Fault> {
    let request = Request::decode(request).map_err(|_| Code::Invalid)?;
    show_at_own_edge(edge_port, &request);
    Ok(Bytes::new())
}
