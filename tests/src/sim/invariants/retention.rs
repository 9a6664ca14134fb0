//! No node deletes or erases anything before its time, under a hold, or before a hook has it. What
//! has expired leaves every disk, no copy brings it back, and nobody reads it or counts it as unread.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::{ClusterPort, LogRange};
use folkmoot_storage::{Batch, Op, Place, Read, Table, log, value};
use folkmoot_wire::proto::{EntryHeader, Head, Kind, SealedEntry};
use folkmoot_wire::{GroupId, RegionId, Slot, UserId, expiry, limits};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};

use crate::sim::clock::EPOCH_MS;
use crate::sim::findings::Findings;
use crate::sim::quiet::{self, Home};
use crate::sim::sometimes::{Sometimes, State};
use crate::sim::world::World;

/// The limits of the operator, in milliseconds.
pub const AT_LEAST_MS: u64 = 8_000;
pub const DISSOLVED_MS: u64 = 20_000;
/// The timer of a message, in milliseconds.
pub const TIMER_MS: u64 = 9_000;
/// The number of messages that one group keeps.
pub const KEPT_MESSAGES: u64 = 3;
/// After the faults, everything that has expired is gone within this time. A clock that was a minute
/// ahead has made entries that expire as much later.
const WITHIN: Duration = Duration::from_secs(180);
/// The unique part of the ids of these groups. Its last byte is the purpose.
const MARK: [u8; 10] = *b"expiring..";

/// Why messages leave a group, or do not.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    Period,
    /// Its period is shorter than the operator allows.
    TooShort,
    Held,
    Timers,
    Number,
    Dissolved,
}

impl Purpose {
    pub const ALL: [Self; 6] = [
        Self::Period,
        Self::TooShort,
        Self::Held,
        Self::Timers,
        Self::Number,
        Self::Dissolved,
    ];

    /// The id of the group with this purpose.
    #[must_use]
    pub fn group(self, region: RegionId, slot: Slot) -> GroupId {
        let mut unique = [self as u8; 11];
        unique[..MARK.len()].copy_from_slice(&MARK);
        GroupId::new(region, slot, unique)
    }

    /// `None` for the groups of people.
    #[must_use]
    pub fn of(group: &GroupId) -> Option<Self> {
        let mut all = Self::ALL.into_iter();
        all.find(|purpose| purpose.group(group.region(), group.slot()) == *group)
    }

    /// The group's own period, in milliseconds; 0: none.
    #[must_use]
    pub fn keep_ms(self) -> u64 {
        match self {
            Self::Period | Self::Held => 15_000,
            Self::TooShort => 1_000,
            Self::Timers | Self::Number | Self::Dissolved => 0,
        }
    }
}

/// Watches the writes of all machines.
pub struct Retention {
    findings: Findings,
    sometimes: Sometimes,
    start: Instant,
    /// How far a clock has been ahead, in milliseconds. The only node of a region must trust it.
    ahead_ms: AtomicU64,
    /// All entries that these groups ever had.
    headers: Mutex<BTreeMap<(GroupId, u64), EntryHeader>>,
}

impl Retention {
    /// A new check.
    #[must_use]
    pub fn new(findings: Findings, sometimes: Sometimes) -> Self {
        Self {
            findings,
            sometimes,
            start: Instant::now(),
            ahead_ms: AtomicU64::new(0),
            headers: Mutex::default(),
        }
    }

    fn real_ms(&self) -> u64 {
        EPOCH_MS + self.start.elapsed().as_millis() as u64
    }

    /// Notes the time of a machine's clock.
    pub fn see_clock(&self, wall_ms: u64) {
        let ahead_ms = wall_ms.saturating_sub(self.real_ms());
        self.ahead_ms.fetch_max(ahead_ms, Ordering::Relaxed);
    }

    /// The greatest age that a node can have seen for an entry by now, in milliseconds.
    fn age_ms(&self, header: &EntryHeader) -> u64 {
        let now_ms = self.real_ms() + self.ahead_ms.load(Ordering::Relaxed) + limits::HLC_DRIFT_MS;
        now_ms.saturating_sub(Hlc::from_u64(header.hlc).millis())
    }

    /// Checks a batch that a machine has written.
    pub fn look(&self, machine: usize, batch: &Batch) {
        for op in batch {
            let Op::Put {
                table: table @ (Table::Log | Table::Heads),
                key,
                value,
            } = op
            else {
                continue;
            };
            let group = Place::split(key).ok().map(|(place, _)| place.group);
            let Some((group, purpose)) =
                group.and_then(|group| Some((group, Purpose::of(&group)?)))
            else {
                continue;
            };
            let wrong = match table {
                Table::Log => value::decode_value(value.clone())
                    .ok()
                    .and_then(|sealed| self.entry(group, purpose, &sealed)),
                _ => value::decode_value(value.clone())
                    .ok()
                    .and_then(|head| self.floor(group, purpose, &head)),
            };
            if let Some(wrong) = wrong {
                self.findings
                    .add(format!("machine {machine}, {group} ({purpose:?}): {wrong}"));
            }
        }
    }

    /// Remembers an entry. Returns what is wrong with a recall.
    fn entry(&self, group: GroupId, purpose: Purpose, sealed: &SealedEntry) -> Option<String> {
        let header = sealed.decode_header().ok()?;
        let mut headers = self.headers.lock();
        headers
            .entry((group, header.seq))
            .or_insert_with(|| header.clone());
        let message = headers
            .get(&(group, header.target))
            .filter(|_| header.kind() == Kind::Recall)?;
        let due_ms = match purpose {
            Purpose::Timers if message.erase_at_ms > 0 => {
                self.sometimes.saw(State::TimerEnded);
                TIMER_MS + AT_LEAST_MS
            }
            Purpose::Period | Purpose::TooShort => purpose.keep_ms().max(AT_LEAST_MS),
            _ => u64::MAX,
        };
        let (seq, age_ms) = (message.seq, self.age_ms(message));
        (age_ms < due_ms).then(|| format!("message {seq} was recalled after {age_ms} ms"))
    }

    /// What is wrong with the floor in a head.
    fn floor(&self, group: GroupId, purpose: Purpose, head: &Head) -> Option<String> {
        let floor = head.floor.as_ref()?;
        self.sometimes.saw(State::LogCut);
        let headers = self.headers.lock();
        let all = headers
            .range((group, 0)..=(group, u64::MAX))
            .map(|(_, header)| header);
        let (newest, last) = (all.clone().next_back()?, headers.get(&(group, floor.seq))?);
        let age_ms = self.age_ms(last);
        let may_go = match purpose {
            Purpose::Period | Purpose::TooShort => age_ms >= purpose.keep_ms(),
            Purpose::Number => newest.count >= last.count + KEPT_MESSAGES,
            Purpose::Dissolved => {
                newest.kind() == Kind::Dissolve && self.age_ms(newest) >= DISSOLVED_MS
            }
            Purpose::Held | Purpose::Timers => false,
        };
        let is_right = may_go && age_ms >= AT_LEAST_MS && floor.seq < newest.seq;
        (!is_right).then(|| {
            format!(
                "entry {} of {} was deleted after {age_ms} ms",
                floor.seq, newest.seq
            )
        })
    }

    /// Waits until everything that has expired is gone, when nothing else happens any more.
    pub async fn all_expire(&self, world: &World) {
        let end = Instant::now() + WITHIN;
        while let Some(what) = self.left(world).await {
            if Instant::now() > end {
                return self.findings.add(what);
            }
            sleep(Duration::from_secs(2)).await;
        }
    }

    async fn left(&self, world: &World) -> Option<String> {
        for (group, home) in quiet::all_homes(world) {
            let Some(purpose) = Purpose::of(&group) else {
                continue;
            };
            let mut wrong = self.at_home(group, purpose, &home.head);
            for machine in &world.machines {
                let on_disk = || self.on_disk(machine.copies(), group, &home);
                wrong = wrong
                    .or_else(|| on_disk().map(|what| format!("machine {} {what}", machine.index)));
            }
            for (_, node) in world.nodes() {
                if wrong.is_none() {
                    wrong = shown(&*node.cluster.cluster_port, group, purpose, &home.head).await;
                }
            }
            if let Some(wrong) = wrong {
                return Some(format!("{group} ({purpose:?}): {wrong}"));
            }
        }
        None
    }

    /// What the home should have deleted by now.
    fn at_home(&self, group: GroupId, purpose: Purpose, head: &Head) -> Option<String> {
        let headers = self.headers.lock();
        let newest = headers.get(&(group, head.seq))?;
        let is_empty = head.floor_seq() + 1 == head.seq && expiry::message_of(newest).is_none();
        let is_done = match purpose {
            Purpose::Period | Purpose::TooShort => is_empty,
            Purpose::Dissolved => {
                newest.kind() != Kind::Dissolve || (is_empty && head.rows_count == 1)
            }
            Purpose::Held | Purpose::Timers | Purpose::Number => true,
        };
        (!is_done).then(|| {
            format!(
                "the home has the entries after {} up to {}",
                head.floor_seq(),
                head.seq
            )
        })
    }

    /// What a disk has too much, or too little, in all its copies of a group.
    fn on_disk(&self, disk: &dyn Read, group: GroupId, home: &Home) -> Option<String> {
        for (place, head) in log::copies_of(disk, &group).unwrap_or_default() {
            let entries = quiet::entries(disk, &place);
            if entries.len() as u64 != head.seq - head.seq_before_first() {
                return Some(format!(
                    "has {} entries with the head {head:?}",
                    entries.len()
                ));
            }
            for (seq, sealed) in entries {
                let has_timer = self.headers.lock().get(&(group, seq))?.erase_at_ms > 0;
                if seq <= home.head.floor_seq() || (has_timer && !sealed.is_erased()) {
                    return Some(format!(
                        "still has entry {seq} in region {}",
                        place.region.0
                    ));
                }
            }
        }
        None
    }
}

/// What is wrong with the log and the number of unread messages that a node gives its clients.
async fn shown(
    port: &dyn ClusterPort,
    group: GroupId,
    purpose: Purpose,
    head: &Head,
) -> Option<String> {
    let range = LogRange {
        after: 0,
        before: 0,
        limit: limits::PAGE_ENTRIES,
        max_bytes: limits::PAGE_BYTES,
        backward: false,
        reader: None,
    };
    let node = port.node();
    let page = match port.log(group, range).await {
        Ok(page) => page,
        Err(fault) => return Some(format!("node {node} cannot read it: {fault}")),
    };
    let has_text = |sealed: &&SealedEntry| sealed.kind() == Kind::Message && !sealed.is_erased();
    let texts = page.entries().filter(has_text).count();
    if purpose.keep_ms() > 0 && texts > 0 {
        return Some(format!("node {node} shows {texts} expired messages"));
    }
    let stranger = UserId::new(group.region(), group.slot(), [0; 11]);
    let unread = port
        .counts(stranger, &[group])
        .await
        .pop()
        .flatten()
        .map(|state| state.unread());
    // Under a hold, an expired message only looks erased.
    let is_recalled = |sealed: &&SealedEntry| {
        purpose != Purpose::Held
            && sealed.is_erased()
            && sealed
                .decode_header()
                .is_ok_and(|header| header.countable && header.hlc_in_event_id)
    };
    let recalled = page.entries().filter(is_recalled).count() as u64;
    let kept = head.count - head.floor.as_ref().map_or(0, |floor| floor.count) - recalled;
    // A page ends with its part, and archived messages may count although they were recalled.
    let is_right = match head.has_archive() {
        true => unread.is_some_and(|unread| unread <= kept + recalled),
        false => unread == Some(kept),
    };
    (!is_right).then(|| format!("node {node} counts {unread:?} of {kept} messages as unread"))
}
