//! Infrequent requests ("questions") to other nodes, such as for their free disk space. Each topic
//! has its own encoding, and most topics are defined outside this crate.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::{Question, node_reply, node_request};
use folkmoot_wire::{Code, Fault, NodeId};
use futures_util::future::BoxFuture;
use parking_lot::RwLock;

use crate::peers::rpc_client::{Class, RpcClient};
use crate::view::ClusterView;

/// Answers the questions of one topic.
pub type Answerer = Arc<dyn Fn(Bytes) -> BoxFuture<'static, Result<Bytes, Fault>> + Send + Sync>;

/// The handlers for the topics that this node answers.
#[derive(Default)]
pub struct Questions(RwLock<BTreeMap<&'static str, Answerer>>);

impl Questions {
    /// Registers the handler for a topic.
    pub fn serve(&self, topic: &'static str, answerer: Answerer) {
        self.0.write().insert(topic, answerer);
    }

    /// Asks a node, which may be this one.
    pub(crate) async fn ask(
        &self,
        (peers, view): (&RpcClient, &ClusterView),
        node: NodeId,
        topic: &str,
        question: Bytes,
        wait: Duration,
    ) -> Result<Bytes, Fault> {
        let question = Question {
            topic: topic.to_owned(),
            json: question,
        };
        if node == peers.me() {
            return self.answer(question).await;
        }
        if !view.alive(node) {
            let detail = format!("node {node} is unreachable");
            return Err(Fault::new(Code::Unavailable, detail));
        }
        let request = node_request::Request::Question(question);
        let call = peers.call_living(node, Class::Bulk, request, wait);
        match call.await? {
            node_reply::Reply::Answer(answer) => Ok(answer),
            _ => Err(Code::Internal.into()),
        }
    }

    /// Answers a question from this node or another one.
    ///
    /// # Errors
    /// `unknown_request` for an unknown topic, which is also the answer of a node that does not
    /// support questions at all.
    pub async fn answer(&self, question: Question) -> Result<Bytes, Fault> {
        let answerer = self.0.read().get(question.topic.as_str()).cloned();
        answerer.ok_or(Code::UnknownRequest)?(question.json).await
    }
}
