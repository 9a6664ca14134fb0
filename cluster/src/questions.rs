//! Asks other nodes what only they know, and answers them. Questions and answers are JSON: a type
//! may gain fields with defaults, and never loses one, because old and new nodes ask each other.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::{Code, Fault, NodeId};
use futures_util::future::{FutureExt, join_all};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::cluster::Cluster;

/// How long a web page or a CLI command waits for the answer of a node. Gossip needs longer than
/// this to notice an outage.
pub const WAIT: Duration = Duration::from_secs(2);

/// Registers `answer` as the handler for the questions of a topic. The cluster keeps the handler,
/// so the handler must hold only a weak reference to the node.
pub fn serve<Q, A, F>(
    cluster: &Cluster,
    topic: &'static str,
    answer: impl Fn(Q) -> F + Send + Sync + 'static,
) where
    Q: DeserializeOwned + 'static,
    A: Serialize + 'static,
    F: Future<Output = Result<A, Fault>> + Send + 'static,
{
    let answerer = move |json: Bytes| {
        let work = decode(&json).map(&answer);
        async move {
            let answer = work?.await?;
            encode(&answer)
        }
        .boxed()
    };
    cluster.questions.serve(topic, Arc::new(answerer));
}

/// Asks one node, which may be this one. Waits at most `wait` for another node, and not at all for
/// one that gossip reports as dead.
///
/// # Errors
/// `unavailable` or `deadline` without an answer, `unknown_request` from an older node, or the
/// error of the answer.
pub async fn ask<A: DeserializeOwned>(
    cluster: &Cluster,
    node: NodeId,
    topic: &str,
    question: &(impl Serialize + Sync),
    wait: Duration,
) -> Result<A, Fault> {
    decode(&cluster.ask(node, topic, encode(question)?, wait).await?)
}

/// Asks all nodes at the same time, this one too, and waits at most [`WAIT`].
pub async fn ask_all<A: DeserializeOwned>(
    cluster: &Cluster,
    topic: &str,
    question: &(impl Serialize + Sync),
) -> BTreeMap<NodeId, Result<A, Fault>> {
    let placement = cluster.view.placement();
    let nodes: Vec<NodeId> = placement.nodes().map(|(id, _)| id).collect();
    let mut calls = Vec::new();
    for node in &nodes {
        calls.push(ask(cluster, *node, topic, question, WAIT));
    }
    let answers = join_all(calls).await;
    nodes.into_iter().zip(answers).collect()
}

fn encode(value: &impl Serialize) -> Result<Bytes, Fault> {
    let json = serde_json::to_vec(value).map(Bytes::from);
    json.map_err(|error| Fault::new(Code::Internal, error.to_string()))
}

fn decode<T: DeserializeOwned>(json: &[u8]) -> Result<T, Fault> {
    serde_json::from_slice(json).map_err(|error| Fault::new(Code::Invalid, error.to_string()))
}
