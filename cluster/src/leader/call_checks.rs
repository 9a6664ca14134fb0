//! Asks the forwarder (media server) of a voice or video call whether it still has the call, and
//! proposes the result. When that command is applied, it ends a call that no forwarder has.

use folkmoot_chat::running_call;
use folkmoot_ports::calls::{CallId, group_of};
use folkmoot_ports::{PeerPort, ReadPort, WritePort};
use folkmoot_wire::proto::CheckCall;
use folkmoot_wire::proto::change_call::Change;
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, NodeId};

use crate::cluster_port::NodePort;
use crate::write::outcome::judged;

pub(super) async fn check(
    port: &NodePort,
    group: &[u8],
    seq: u64,
    task: CheckCall,
) -> Result<(), Fault> {
    let damaged = |_| Fault::new(Code::Internal, "the task is damaged");
    let group = GroupId::from_slice(group).map_err(damaged)?;
    let call = CallId { group, seq };
    let value = group_of(port.row_at_home(group, RowKey::Group).await?);
    let mut check = task;
    // Propose the check even if the row shows no running call: the row may be stale, so only apply
    // may conclude that the call has ended.
    if let Ok(running) = running_call(&value, seq) {
        check.forwarder = running.forwarder;
        let answer = port.call(NodeId(running.forwarder), call.describe());
        check.has_call = answer.await.is_ok();
    }
    let outcome = port.propose(group, call.change(Change::Check(check)));
    judged(outcome.await?).map(drop)
}
