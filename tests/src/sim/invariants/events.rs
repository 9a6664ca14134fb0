//! Another system receives every entry of every group: in order, with one id, and however often
//! leaders, nodes and itself fail.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use async_trait::async_trait;
use folkmoot_client::GroupId;
use folkmoot_ports::events::{Consumer, Event, NotTaken};
use folkmoot_wire::proto::EntryHeader;
use folkmoot_wire::{Code, Fault};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};

use super::retention::{AT_LEAST_MS, Purpose};
use super::secrets::Secrets;
use crate::sim::draw::Draw;
use crate::sim::findings::Findings;
use crate::sim::quiet;
use crate::sim::sometimes::{Sometimes, State};
use crate::sim::world::World;

/// The number of this system.
pub const CONSUMER: u32 = 1;
/// After the end of everything else, the last events arrive within this time.
const WITHIN: Duration = Duration::from_secs(90);
/// An outage lasts longer than the messages of the refused group stay.
const OUTAGE: Duration = Duration::from_millis(2 * AT_LEAST_MS + 4_000);
/// An outage begins at this event, which is one of the group's first messages.
const OUTAGE_FROM_SEQ: u64 = 4;

/// The system. It outlives all nodes, which share it.
pub struct Events {
    findings: Findings,
    sometimes: Sometimes,
    secrets: Option<Arc<Secrets>>,
    draw: Mutex<Draw>,
    /// Whether it refuses the events of one expiring group for a while, and since when.
    has_outage: bool,
    outage_start: OnceLock<Instant>,
    /// The ids of the events of each group, in order.
    heard: Mutex<BTreeMap<GroupId, Vec<String>>>,
}

impl Events {
    /// Has received nothing yet.
    #[must_use]
    pub fn new(
        seed: u64,
        findings: Findings,
        sometimes: Sometimes,
        secrets: Option<Arc<Secrets>>,
    ) -> Self {
        Self {
            findings,
            sometimes,
            secrets,
            draw: Mutex::new(Draw::of(seed, "events")),
            has_outage: Draw::of(seed, "outage of events").one_in(3),
            outage_start: OnceLock::new(),
            heard: Mutex::default(),
        }
    }

    fn refuses(&self, event: &Event) -> bool {
        self.has_outage
            && Purpose::of(&event.group) == Some(Purpose::TooShort)
            && event.header.seq >= OUTAGE_FROM_SEQ
            && self.outage_start.get_or_init(Instant::now).elapsed() < OUTAGE
    }

    fn hear(&self, event: &Event) {
        if let Some(secrets) = &self.secrets {
            secrets.event(event);
        }
        let (group, seq, id) = (event.group, event.header.seq, event.id());
        let mut heard = self.heard.lock();
        let ids = heard.entry(group).or_default();
        match ids.get(seq.saturating_sub(1) as usize) {
            Some(before) if *before == id => self.sometimes.saw(State::EventRepeated),
            Some(before) => {
                let what = format!("event {seq} of {group} is {before}, and then {id}");
                self.findings.add(what);
            }
            None if ids.len() as u64 + 1 == seq => ids.push(id),
            None => {
                let what = format!("event {seq} of {group} came after event {}", ids.len());
                self.findings.add(what);
            }
        }
    }

    /// Waits until every entry has arrived, when nothing else happens any more.
    pub async fn all_arrive(&self, world: &World) {
        let end = Instant::now() + WITHIN;
        while let Some(what) = self.missing(world) {
            if Instant::now() > end {
                self.findings.add(what);
                return;
            }
            sleep(Duration::from_secs(1)).await;
        }
    }

    fn missing(&self, world: &World) -> Option<String> {
        let heard = self.heard.lock();
        let groups = quiet::homes(world).into_iter();
        let mut groups = groups.filter(|(group, _)| group.self_user().is_none());
        groups.find_map(|(group, home)| {
            let count = heard.get(&group).map_or(0, Vec::len);
            let seq = home.head.seq;
            (count as u64 != seq).then(|| format!("{count} of {seq} events of {group} arrived"))
        })
    }
}

#[async_trait]
impl Consumer for Events {
    fn since_ms(&self) -> u64 {
        0
    }

    fn wants(&self, group: &GroupId, _: &EntryHeader) -> bool {
        !group.is_record()
    }

    async fn lost(&self, group: &GroupId, up_to: u64) -> Result<(), Fault> {
        // No history lasts as long as a cut waits for a consumer.
        let heard = self.heard.lock().get(group).map_or(0, Vec::len);
        let what =
            || format!("events of {group} up to {up_to} were deleted, after {heard} arrived");
        self.findings
            .check(group.is_record() || heard as u64 >= up_to, what);
        Ok(())
    }

    async fn take(&self, events: &[Event]) -> Result<(), NotTaken> {
        let (wait, fails_at) = {
            let mut draw = self.draw.lock();
            let fails = draw.one_in(8);
            (
                draw.between(1, 200),
                fails.then(|| draw.below(events.len())),
            )
        };
        sleep(wait).await;
        for (taken, event) in events.iter().enumerate() {
            if fails_at == Some(taken) || self.refuses(event) {
                let why = Fault::from(Code::Unavailable);
                return Err(NotTaken { taken, why });
            }
            self.hear(event);
        }
        Ok(())
    }
}
