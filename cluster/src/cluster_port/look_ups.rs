//! Counts a user's look-ups of other users at a single node of the user's home, so that the daily
//! limit does not depend on the size of the cluster.

use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_ports::EdgePort;
use folkmoot_wire::{Code, Fault, UserId};
use futures_util::FutureExt;
use prost::Message;

use super::NodePort;
use crate::answerers::Questions;

/// The topic of the requests between nodes that count a look-up.
const TOPIC: &str = "look_ups";
/// How long a look-up waits for the node that counts it.
const WAIT: Duration = Duration::from_secs(1);

#[derive(Message)]
struct Reply {
    /// Milliseconds until the user may look somebody up again, or 0 if the look-up is allowed.
    #[prost(uint64, tag = "1")]
    wait_ms: u64,
}

impl NodePort {
    /// Counts one look-up by `user`. `Err` has the time to wait if the limit is reached. `None`: no
    /// node of the user's home has answered.
    pub(super) async fn count_at_home(&self, user: UserId) -> Option<Result<(), Duration>> {
        let home = self.view.home_of(&user.self_group())?;
        // Count at the first live voter. At the leader, each election would reset the daily count.
        let counter = *home.voters.iter().find(|node| self.view.alive(**node))?;
        let reply = self.ask(counter, TOPIC, user.to_bytes(), WAIT).await;
        Some(match Reply::decode(reply.ok()?).ok()?.wait_ms {
            0 => Ok(()),
            wait_ms => Err(Duration::from_millis(wait_ms)),
        })
    }
}

/// Registers the handler that counts look-ups on behalf of any node.
pub(super) fn serve(questions: &Questions, edge_port: Weak<dyn EdgePort>) {
    let answerer = move |user: Bytes| std::future::ready(answer(&edge_port, &user)).boxed();
    questions.serve(TOPIC, Arc::new(answerer));
}

fn answer(edge_port: &Weak<dyn EdgePort>, user: &[u8]) -> Result<Bytes, Fault> {
    let user = UserId::from_slice(user).map_err(|_| Code::Invalid)?;
    let edge_port = edge_port.upgrade().ok_or(Code::Unavailable)?;
    let wait = edge_port.may_find(user).err();
    let wait_ms = wait.map_or(0, |wait| wait.as_millis() as u64 + 1);
    Ok(Reply { wait_ms }.encode_to_vec().into())
}
