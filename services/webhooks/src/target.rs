//! The parts that all kinds of hooks share: the choice of events, a test event, and the result of
//! the last delivery.

use std::sync::Arc;

use async_trait::async_trait;
use folkmoot_ports::ClusterPort;
use folkmoot_ports::call_log::CallLog;
use folkmoot_ports::events::{Consumer, ConsumerId, Event, NotTaken, check_hook};
use folkmoot_wire::proto::EntryHeader;
use folkmoot_wire::{Fault, GroupId, RegionId, Slot};
use serde_json::Value;

use crate::Wanted;
use crate::event_json::{lost_event, test_event};
use crate::subs::Subs;

/// The external system to which a hook delivers events.
#[async_trait]
pub(crate) trait Target: Send + Sync {
    /// Sends one event. Brokers use `group` to sort it, for example into a partition.
    async fn send(&self, group: &GroupId, id: &str, event: Value) -> Result<(), Fault>;

    /// Sends events of one group in order. The error says how many were delivered before the
    /// failure.
    async fn send_all(&self, events: &[Event], subs: &Subs) -> Result<(), NotTaken> {
        // One after the other: otherwise a later event could be stored without an earlier one.
        for (taken, event) in events.iter().enumerate() {
            let json = subs.cloud_event(event).await;
            let sent = self.send(&event.group, &event.id(), json).await;
            sent.map_err(|why| NotTaken { taken, why })?;
        }
        Ok(())
    }
}

/// The event stream's consumer for one hook. It delivers the events, and logs the outcome of each
/// delivery.
pub(crate) struct Logged {
    pub wanted: Wanted,
    pub subs: Arc<Subs>,
    pub target: Arc<dyn Target>,
    pub calls: Arc<CallLog<ConsumerId>>,
    pub cluster_port: Arc<dyn ClusterPort>,
}

impl Logged {
    /// Fails if the hook is paused. A paused hook remains a consumer and refuses its events, so the
    /// shards keep its position and delete no entry that it lacks.
    fn check_not_paused(&self) -> Result<(), Fault> {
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

    /// Records the outcome of a delivery for operators. `None` means success.
    fn note(&self, fault: Option<&Fault>) {
        let error = fault.map(|fault| fault.detail.as_str());
        let now_ms = self.cluster_port.wall_ms();
        self.calls.note(self.wanted.hook, now_ms, error);
    }
}

#[async_trait]
impl Consumer for Logged {
    fn since_ms(&self) -> u64 {
        self.wanted.since_ms
    }

    fn wants(&self, group: &GroupId, header: &EntryHeader) -> bool {
        self.wanted.has(group, header)
    }

    async fn take(&self, events: &[Event]) -> Result<(), NotTaken> {
        self.check_not_paused()
            .map_err(|why| NotTaken { taken: 0, why })?;
        let taken = self.target.send_all(events, &self.subs).await;
        self.note(taken.as_ref().err().map(|failure| &failure.why));
        taken
    }

    async fn lost(&self, group: &GroupId, up_to: u64) -> Result<(), Fault> {
        self.check_not_paused()?;
        if !self.wanted.has_group(group) {
            return Ok(());
        }
        let (id, event) = lost_event(group, up_to);
        self.target.send(group, &id, event).await
    }
}
