//! Sends the events of one hook, or a test event, and notes the result of the last delivery.

use std::sync::Arc;

use folkmoot_ports::ClusterPort;
use folkmoot_ports::call_log::CallLog;
use folkmoot_ports::events::{ConsumerId, NotTaken, check_hook};
use folkmoot_wire::{Fault, GroupId, RegionId, Slot};

use crate::event_json::{Outgoing, test_event};
use crate::group::Group;
use crate::subs::Subs;
use crate::target::Target;
use crate::wanted::Wanted;

/// Delivers the events of one hook, and logs the outcome of each delivery.
pub(crate) struct Sender {
    pub wanted: Wanted,
    pub subs: Arc<Subs>,
    pub target: Arc<dyn Target>,
    pub calls: Arc<CallLog<ConsumerId>>,
    pub cluster_port: Arc<dyn ClusterPort>,
}

impl Sender {
    /// Fails if the hook is paused. A paused hook remains a consumer and refuses its events, so the
    /// shards keep its position and delete no entry that it lacks.
    pub(crate) fn check_not_paused(&self) -> Result<(), Fault> {
        let placement = self.cluster_port.placement();
        check_hook(
            placement.state(),
            self.wanted.hook,
            self.cluster_port.wall_ms(),
        )
    }

    pub(crate) async fn test(&self) -> Result<(), Fault> {
        self.check_not_paused()?;
        let id = format!("test-{}", self.cluster_port.stamp()?.as_u64());
        let no_group = GroupId::new(RegionId(0), Slot(0), [0; 11]);
        let sent = self.target.send(&no_group, &id, test_event(&id)).await;
        self.note(sent.as_ref().err());
        sent
    }

    /// Reads what the hook's events say about a group.
    pub(crate) async fn group(&self, id: GroupId) -> Result<Group, Fault> {
        Group::read(&*self.cluster_port, &self.subs, id, self.wanted.small_group).await
    }

    /// Sends events of one group, unless the hook is paused.
    pub(crate) async fn send(
        &self,
        group: &GroupId,
        events: Vec<Outgoing>,
    ) -> Result<(), NotTaken> {
        self.check_not_paused()?;
        let taken = self.target.send_all(group, events).await;
        self.note(taken.as_ref().err().map(|failure| &failure.why));
        taken
    }

    /// Records the outcome of a delivery for operators. `None` means success.
    fn note(&self, fault: Option<&Fault>) {
        let error = fault.map(|fault| fault.detail.as_str());
        let now_ms = self.cluster_port.wall_ms();
        self.calls.note(self.wanted.hook, now_ms, error);
    }
}
