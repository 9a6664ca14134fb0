//! The event stream's consumer for the entries and rows of a hook.

use async_trait::async_trait;
use folkmoot_ports::events::{Consumer, Event, NotTaken, shown_seq};
use folkmoot_wire::proto::EntryHeader;
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, GroupId, UserId};

use crate::event_json::lost_event;
use crate::sender::Sender;

#[async_trait]
impl Consumer for Sender {
    fn since_ms(&self) -> u64 {
        self.wanted.since_ms
    }

    fn wants(&self, group: &GroupId, header: &EntryHeader) -> bool {
        self.wanted.has(group, header)
    }

    async fn take(&self, events: &[Event]) -> Result<(), NotTaken> {
        let Some(id) = events.first().map(|event| event.group) else {
            return Ok(());
        };
        self.check_not_paused()?;
        let group = self.group(id).await?;
        let mut outgoing = Vec::with_capacity(events.len());
        for event in events {
            let mut json = self.subs.cloud_event(event).await;
            let sender = UserId::from_slice(&event.header.sender).ok();
            group.address(&mut json["data"], sender, shown_seq(&event.header));
            outgoing.push((event.id(), json));
        }
        self.send(&id, outgoing).await
    }

    fn wants_row(&self, group: &GroupId, key: &RowKey) -> bool {
        self.wanted.has_rows(group, key.kind())
    }

    async fn find_rows(&self, group: &GroupId, since_ms: u64) -> Result<Vec<RowKey>, Fault> {
        self.search_rows(*group, since_ms).await
    }

    async fn take_rows(
        &self,
        group: &GroupId,
        keys: &[RowKey],
        since_ms: u64,
    ) -> Result<bool, NotTaken> {
        self.send_rows(*group, keys, since_ms).await
    }

    async fn lost(&self, group: &GroupId, up_to: u64) -> Result<(), Fault> {
        self.check_not_paused()?;
        if !self.wanted.has_group(group) {
            return Ok(());
        }
        let (id, mut event) = lost_event(group, up_to);
        self.group(*group).await?.describe(&mut event["data"]);
        self.target.send(group, &id, event).await
    }
}
