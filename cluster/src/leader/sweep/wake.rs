//! Lets an erasure wake the archiver at a group's home, whose next scan could otherwise be an hour
//! away.

use std::sync::Arc;

use bytes::Bytes;
use folkmoot_replication::placement::Shard;
use folkmoot_wire::proto::{Question, node_request};
use folkmoot_wire::{Fault, limits};
use futures_util::FutureExt;

use crate::answerers::Questions;
use crate::peers::rpc_client::Class;
use crate::read::archive::Archive;
use crate::shared::Shared;

const TOPIC: &str = "archive wake";

/// Wakes the archiver at the leader of `home`. Ignores failures, such as `unknown_request` from an
/// older node, because the erasure's next pass asks again.
pub(super) async fn archiver_of(shared: &Shared, home: &Shard) {
    let Ok(leader) = shared.router.confirm_leader(home).await else {
        return;
    };
    if leader == shared.me {
        shared.archive.wakes.send_replace(());
        return;
    }
    let question = node_request::Request::Question(Question {
        topic: TOPIC.to_owned(),
        json: Bytes::new(),
    });
    let peers = &shared.peers;
    let call = peers.call(leader, Class::Bulk, question, limits::RPC_DEADLINE);
    let _ = call.await;
}

/// Registers the handler with which other nodes wake this node's archivers.
pub(crate) fn serve(questions: &Questions, archive: Arc<Archive>) {
    let answerer = move |_: Bytes| {
        archive.wakes.send_replace(());
        std::future::ready(Ok::<Bytes, Fault>(Bytes::new())).boxed()
    };
    questions.serve(TOPIC, Arc::new(answerer));
}
