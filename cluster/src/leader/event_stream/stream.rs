//! Delivers the entries of a shard, or its changed rows, to one consumer.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_chat::events::{Position, Start, first_missing, home_for, kept_positions};
use folkmoot_chat::{away, home_record, moved_groups};
use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::events::{Consumer, ConsumerId, Event, NotTaken};
use folkmoot_storage::keys::slots::has_slot;
use folkmoot_storage::{Keyspace, StoreError, keys, log};
use folkmoot_wire::hooks::{hook_of, is_delayed, takes_rows};
use folkmoot_wire::proto::EventPlace;
use folkmoot_wire::{Fault, GroupId};
use futures_util::stream::{FuturesUnordered, StreamExt};
use parking_lot::Mutex;
use tokio::sync::broadcast;
use tokio::sync::broadcast::error::RecvError;
use tokio::time::{Instant, interval, sleep_until};

use super::backlog::{Backlog, Failure};
use super::changed_rows::{ChangedRows, Changes};
use super::reached::Reached;
use super::{EventStream, Progress};
use crate::read::local_reads::storage;
use crate::replica::change_feed::NewEntries;

/// Maximum number of entries in one delivery. `PAGE_BYTES` limits their total size, but a single
/// entry may exceed it.
const PAGE: usize = 64;
const PAGE_BYTES: usize = 256 * 1024;
/// Number of heads that a scan reads at once.
const HEADS: usize = 500;
/// Interval at which the progress is published.
const REPORT_EVERY: Duration = Duration::from_secs(1);
/// The pause after an error of the store.
const STORE_PAUSE: Duration = Duration::from_secs(1);
/// Shortest time for which a group is postponed, so that a busy group is read in pages.
const POSTPONE_MIN: Duration = Duration::from_secs(1);
/// Longest text of an error that is kept, in bytes.
const ERROR_MAX: usize = 300;

/// The deliveries to one consumer while this node leads the shard.
pub(super) struct Stream {
    /// The shard whose events are delivered.
    pub(super) of: Arc<EventStream>,
    pub(super) id: ConsumerId,
    pub(super) consumer: Arc<dyn Consumer>,
    pub(super) progress: Arc<Progress>,
    /// The changed rows that the consumer has not received yet. Empty for a consumer of entries.
    pub(super) rows: Mutex<ChangedRows>,
}

/// The result of one delivery.
struct Delivered {
    group: GroupId,
    /// The consumer has all entries before this one.
    next: u64,
    /// `Ok(true)` if the consumer has accepted events, `Ok(false)` if none were meant for it.
    result: Result<bool, Failure>,
    /// When the consumer wants the entry `next`, if not at once.
    postponed: Option<Instant>,
}

fn failure(event: Option<EventPlace>, fault: &Fault) -> Failure {
    let mut error = fault.to_string();
    error.truncate(error.floor_char_boundary(ERROR_MAX));
    let asked = Duration::from_millis(fault.retry_after_ms);
    Failure {
        event,
        error,
        asked,
    }
}

fn place_of(event: &Event) -> EventPlace {
    EventPlace {
        group: event.group.to_bytes(),
        seq: event.header.seq,
        hlc: event.header.hlc,
    }
}

impl Stream {
    /// Runs until it is dropped.
    pub(super) async fn run(self) {
        // Subscribe first: entries that are applied from now on are announced, and the scan finds
        // the earlier ones.
        let news = match takes_rows(self.id) {
            true => self.of.feed.row_news(),
            false => self.of.feed.news(),
        };
        let start = loop {
            match self.start() {
                Ok(start) => break start,
                Err(error) => self.wait_for_store(&error).await,
            }
        };
        // Store a first position before the first event, so that no crash after that event loses
        // a change. If this fails, the periodic attempts store it.
        let first = self.progress.0.lock().keep;
        if let Some(position) = first {
            let positions = BTreeMap::from([(self.id, position)]);
            if let Err(fault) = Box::pin(self.of.store_positions(&positions, &[])).await {
                tracing::debug!(shard = self.of.voter.id.0, consumer = self.id, %fault, "cannot keep the first position of a consumer now: trying again");
            }
        }
        self.work(news, Backlog::new(self.of.region, start)).await;
    }

    fn start(&self) -> Result<Start, StoreError> {
        let kept = kept_positions(&*self.of.shared.store, self.of.voter.id)?;
        let mut kept = kept.into_iter();
        Ok(match kept.find(|(id, _)| *id == self.id) {
            Some((_, at)) => Start::After(at),
            None if takes_rows(self.id) => Start::After(self.first_position()),
            None => Start::Since(self.consumer.since_ms()),
        })
    }

    /// Returns the position at which a new consumer of rows starts: the shard's current one,
    /// because a head does not say when its rows have changed. The shard stores this position even
    /// if no delivery succeeds.
    fn first_position(&self) -> Position {
        let status = self.of.feed.status();
        let index = status.borrow().watermark;
        let position = Position {
            index,
            hlc: Hlc::from_parts(self.consumer.since_ms(), 0),
            ..Position::default()
        };
        self.progress.0.lock().keep = Some(position);
        position
    }

    async fn wait_for_store(&self, error: &StoreError) {
        tracing::warn!(shard = self.of.voter.id.0, consumer = self.id, %error, "cannot read the events of the shard: trying again");
        tokio::time::sleep(STORE_PAUSE).await;
    }

    async fn work(&self, mut news: broadcast::Receiver<Arc<NewEntries>>, mut backlog: Backlog) {
        let mut deliveries = FuturesUnordered::new();
        let mut report = interval(REPORT_EVERY);
        let (mut error, mut reached) = (String::new(), Reached::default());
        loop {
            while let Some((group, entries)) = backlog.next(Instant::now()) {
                deliveries.push(self.deliver(group, entries));
            }
            let wakes_at = backlog.wakes_at();
            tokio::select! {
                biased;
                new = news.recv() => match new {
                    Ok(new) => self.add(&mut backlog, &new),
                    Err(RecvError::Lagged(_)) => backlog.record_lost_news(),
                    Err(RecvError::Closed) => return,
                },
                Some(done) = deliveries.next(), if !deliveries.is_empty() => {
                    let group = done.group;
                    error = self.record_result(&mut backlog, done);
                    self.rows.lock().forget_if_done(&backlog, &group);
                }
                _ = report.tick() => {
                    for event in self.skipped(|_| true) {
                        backlog.skipped(&event);
                    }
                    if let Some(position) = backlog.position_to_store() {
                        reached.add(position, Instant::now());
                    }
                    let keep = reached.take_before(self.consumer.unfinished_since());
                    self.progress.set(&backlog, &error, keep);
                }
                () = async {}, if backlog.scan().is_some() => {
                    if let Err(error) = self.scan(&mut backlog) {
                        self.wait_for_store(&error).await;
                    }
                    tokio::task::yield_now().await;
                }
                () = sleep_until(wakes_at.unwrap_or_else(Instant::now)), if wakes_at.is_some() => {}
            }
        }
    }

    fn add(&self, backlog: &mut Backlog, news: &NewEntries) {
        if takes_rows(self.id) {
            let mut rows = self.rows.lock();
            rows.add(backlog, news, |group, key| {
                self.consumer.wants_row(group, key)
            });
            return;
        }
        for arrived in &news.arrived {
            if let Some(entries) = arrived.delayed.filter(|_| is_delayed(self.id)) {
                backlog.found(arrived.group, entries);
            }
        }
        backlog.add(news);
    }

    /// Records the result of a delivery. Returns the error text, which is empty after a success.
    fn record_result(&self, backlog: &mut Backlog, done: Delivered) -> String {
        let Delivered {
            group,
            next,
            result,
            postponed,
        } = done;
        let Err(failure) = result else {
            match result {
                Ok(true) => backlog.delivered(group, next, Instant::now()),
                _ => backlog.passed(group, next),
            }
            if let Some(until) = postponed {
                backlog.postpone(group, until);
            }
            return String::new();
        };
        tracing::debug!(shard = self.of.voter.id.0, consumer = self.id, %group, next, fault = failure.error, "a consumer did not take an event: trying again");
        let (error, random) = (failure.error.clone(), self.of.shared.random.number());
        backlog.failed(group, next, Instant::now(), failure, random);
        error
    }

    /// Searches the next groups for entries that the consumer does not have.
    fn scan(&self, backlog: &mut Backlog) -> Result<(), StoreError> {
        let Some(scan) = backlog.scan() else {
            return Ok(());
        };
        let (shard, region, start) = (self.of.voter.id, self.of.region, scan.start);
        let slots = self.of.voter.extent.slots();
        let (first, to) = keys::slots::range(region, slots.0, slots.1);
        let from = first.max(scan.next.clone());
        let keyspace = Keyspace::new(&*self.of.shared.store, region);
        let page = log::heads_in(&keyspace, &from, &to, HEADS)?;
        let moves = self.of.voter.extent.kept().moves;
        if moves
            && takes_rows(self.id)
            && scan.next.is_empty()
            && let Start::After(at) = start
        {
            let moved = moved_groups(&*self.of.shared.store, shard)?;
            self.rows.lock().found_moved(backlog, &moved, at);
        }
        let last = page.last().map(|(group, _)| *group);
        let is_last = page.len() < HEADS;
        for (group, head) in page {
            // A consumer of rows reads them wherever the group is, so also after a move.
            if takes_rows(self.id) {
                if let Start::After(at) = start
                    && head.version > at.index
                {
                    self.rows.lock().found(backlog, group, at.hlc.millis());
                }
                continue;
            }
            if group.self_user().is_some() {
                continue;
            }
            let home = match moves {
                true => home_record(&*self.of.shared.store, shard, &group)?,
                false => None,
            };
            if home.as_ref().and_then(away).is_some() {
                continue;
            }
            let home = home.map(|home| home_for(self.id, home));
            let missing = first_missing(&keyspace, &group, &head, home.as_ref(), start)?;
            if let Some(first) = missing {
                backlog.found(group, (first, head.seq));
            }
        }
        let place = |group| folkmoot_storage::Place { region, group }.key();
        let next = last.map(|group| keys::successor(&place(group)));
        backlog.scanned(next.filter(|_| !is_last));
        Ok(())
    }

    /// Delivers entries of a group, as many as fit into one delivery.
    async fn deliver(&self, group: GroupId, (first, last): (u64, u64)) -> Delivered {
        let (mut next, mut postponed) = (first, None);
        let result = match takes_rows(self.id) {
            true => self.deliver_rows(&group, &mut next, last).await,
            false => {
                self.deliver_page(&group, &mut next, last, &mut postponed)
                    .await
            }
        };
        Delivered {
            group,
            next,
            result,
            postponed,
        }
    }

    /// Offers the consumer the changed rows of a group, and moves `next` past the change `last` if
    /// it takes them all. Operators see these changes as one event with the seq 0. Returns whether
    /// any change made an event.
    async fn deliver_rows(
        &self,
        group: &GroupId,
        next: &mut u64,
        last: u64,
    ) -> Result<bool, Failure> {
        let mut changes = self.rows.lock().take(group);
        let event = EventPlace {
            group: group.to_bytes(),
            seq: 0,
            // Later changes must not match a skipped event.
            hlc: Hlc::from_parts(changes.since_ms, 0).as_u64() + *next,
        };
        let offered = match self.skipped(|skipped| *skipped == event).is_empty() {
            true => self.offer_rows(group, &mut changes).await,
            false => Ok(false),
        };
        match offered {
            Ok(_) => *next = last + 1,
            Err(_) => self.rows.lock().put_back(group, changes),
        }
        offered.map_err(|fault| failure(Some(event), &fault))
    }

    /// Offers the consumer the keys of a group's changed rows, after searching for them if
    /// `changes` needs that. Returns whether any row made an event. After a failure, `changes`
    /// keeps only the keys that the consumer did not take.
    async fn offer_rows(&self, group: &GroupId, changes: &mut Changes) -> Result<bool, Fault> {
        if changes.needs_search {
            let found = self.consumer.find_rows(group, changes.since_ms).await?;
            changes.keys.extend(found);
            changes.needs_search = false;
        }
        let keys: Vec<_> = changes.keys.iter().copied().collect();
        let result = self
            .consumer
            .take_rows(group, &keys, changes.since_ms)
            .await;
        result.map_err(|NotTaken { taken, why }| {
            changes.keys = keys.iter().skip(taken).copied().collect();
            why
        })
    }

    /// Offers the consumer the events in one page of the entries from `next` to `last`, and moves
    /// `next` past the entries that are done. Returns `true` if the consumer has accepted events,
    /// and `false` if there were none to offer: the entries are gone, unwanted, skipped or
    /// `postponed`.
    async fn deliver_page(
        &self,
        group: &GroupId,
        next: &mut u64,
        last: u64,
        postponed: &mut Option<Instant>,
    ) -> Result<bool, Failure> {
        let of_store = |error| failure(None, &storage(error));
        let keyspace = Keyspace::new(&*self.of.shared.store, self.of.region);
        let page = log::read_entries(&keyspace, group, *next - 1, last + 1, PAGE, PAGE_BYTES);
        let page = page.map_err(of_store)?;
        let Some(first) = page.first().map(|(seq, _)| *seq) else {
            let head = log::read_head(&keyspace, group).map_err(of_store)?;
            let is_cut = head.is_some_and(|head| head.seq_before_stored() >= last);
            if is_cut && has_slot(self.of.voter.extent.slots(), group) {
                self.report_lost(group, last).await?;
            }
            // The entries are gone. Unless they were cut, another shard delivers them: the group's
            // next home after a move, or the shard that got the group's slot in a split.
            *next = last + 1;
            return Ok(false);
        };
        if first > *next && has_slot(self.of.voter.extent.slots(), group) {
            self.report_lost(group, first - 1).await?;
        }
        *next = first;
        let mut after = page.last().map_or(*next, |(seq, _)| seq + 1);
        let mut events: Vec<Event> = Vec::new();
        for (_, entry) in page {
            let event = Event::of(*group, entry, |seq| log::read_entry(&keyspace, group, seq));
            let event = event.map_err(of_store)?;
            events.extend(event.filter(|event| self.consumer.wants(group, &event.header)));
        }
        for skipped in self.skipped(|event| event.group[..] == group.as_bytes()[..]) {
            events.retain(|event| place_of(event) != skipped);
        }
        let early = events.iter().find_map(|event| {
            let wait = self.consumer.wait_for(event);
            (!wait.is_zero()).then_some((event.header.seq, wait))
        });
        if let Some((seq, wait)) = early {
            events.retain(|event| event.header.seq < seq);
            after = seq;
            *postponed = Some(Instant::now() + wait.max(POSTPONE_MIN));
        }
        if !events.is_empty()
            && let Err(NotTaken { taken, why }) = self.consumer.take(&events).await
        {
            *next = events.get(taken).map_or(after, |event| event.header.seq);
            return Err(failure(events.get(taken).map(place_of), &why));
        }
        *next = after;
        Ok(!events.is_empty())
    }

    /// Tells the consumer that undelivered entries up to the seq `up_to` were deleted, unless an
    /// operator has skipped this notice.
    async fn report_lost(&self, group: &GroupId, up_to: u64) -> Result<(), Failure> {
        let event = EventPlace {
            group: group.to_bytes(),
            seq: up_to,
            hlc: 0,
        };
        if !self.skipped(|skipped| *skipped == event).is_empty() {
            return Ok(());
        }
        let reported = self.consumer.lost(group, up_to).await;
        reported.map_err(|fault| failure(Some(event), &fault))
    }

    /// Events that an operator has skipped for this consumer.
    fn skipped(&self, is_wanted: impl Fn(&EventPlace) -> bool) -> Vec<EventPlace> {
        let placement = self.of.shared.view.placement();
        let hooks = placement.state().hooks.iter().flat_map(|all| &all.hooks);
        let events = hooks
            .filter(|hook| hook.id == hook_of(self.id))
            .flat_map(|hook| &hook.skipped);
        events.filter(|event| is_wanted(event)).cloned().collect()
    }
}
