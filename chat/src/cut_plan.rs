//! Plans the next cut of a group, for the leader of its shard. Reads the store, but no clock.
//!
//! A cut deletes expired entries from the start of the group's log. The floor is the seq of the
//! last deleted entry. A part is a run of consecutive entries that is archived as one object.

use std::ops::RangeInclusive;

use folkmoot_crdt::hlc::Hlc;
use folkmoot_storage::{Direction, Read, StoreError, Table, archive, keys, log};
use folkmoot_wire::archive::Part;
use folkmoot_wire::expiry::{self, Period};
use folkmoot_wire::limits::retention::{
    CUT_ENTRIES, CUT_ROWS, CUT_TIMERS, HOOK_WAIT_MS, SCAN_EVERY_MS, SHORT_PERIOD_MS,
};
use folkmoot_wire::proto::cut_log::Step;
use folkmoot_wire::proto::{EntryHeader, GroupValue, Head, RetentionLimits, Row, row};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{GroupId, safeguard};

use crate::rules::cut::has_open_packet;
use crate::state::dedup::may_have_record;

/// Maximum bytes of entries that apply may read for one proposed cut. New messages wait meanwhile.
pub const CUT_BYTES: usize = 4 << 20;
/// Number of entries that are read at once to add up their sizes.
const SIZES: usize = 16;

/// Maximum number of entries, and of bytes, in one read that counts imported messages.
const PAGE: (usize, usize) = (1_000, 1 << 20);

/// The leader's next action on a group's expired data. Times are in milliseconds since 1970.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Plan {
    /// Propose this step, then plan again.
    Cut(Step),
    /// Something expired at this time, but a hook or a red packet still needs it.
    Blocked(u64),
    /// Nothing expires before this time.
    Wait(u64),
    /// Nothing expires until the group or the limits change.
    Rest,
}

/// The expired data that a group still has.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Expired {
    /// Number of entries that a cut deletes, plus the later ones that a recall erases.
    pub entries: u64,
    /// Number of messages among `entries`, including imported ones.
    pub messages: u64,
    /// Whether the group was dissolved and is due to be deleted as a whole.
    pub is_whole_group: bool,
}

/// Shortens a step so that apply reads at most [`CUT_BYTES`]. Returns the step and the number of
/// bytes that apply will read. Apply reads each recent entry that it deletes, to erase its hash,
/// and this function reads those entries too.
///
/// # Errors
/// When the store fails.
pub fn shorten(
    read: &dyn Read,
    group: &GroupId,
    head: &Head,
    step: Step,
) -> Result<(Step, usize), StoreError> {
    let Step::Floor(last) = step else {
        return Ok((step, 0));
    };
    let header = log::read_entry(read, group, last)?.and_then(|entry| entry.decode_header().ok());
    if !header.is_some_and(|header| may_have_record(&header, Hlc::from_u64(head.hlc))) {
        return Ok((step, 0));
    }
    let (mut seq, mut bytes) = (head.seq_before_stored(), 0);
    while seq < last {
        let (from, to) = keys::log::range(group, seq + 1, last + 1);
        let page = read.scan(Table::Log, &from, &to, SIZES, Direction::Forward)?;
        if page.is_empty() {
            break;
        }
        for (_, entry) in page {
            if bytes > 0 && bytes + entry.len() > CUT_BYTES {
                return Ok((Step::Floor(seq), bytes));
            }
            (seq, bytes) = (seq + 1, bytes + entry.len());
        }
    }
    Ok((step, bytes))
}

/// Plans cuts and archiving for one group at one point in time.
pub struct Planner<'a> {
    read: &'a dyn Read,
    group: GroupId,
    head: &'a Head,
    value: GroupValue,
    limits: RetentionLimits,
    period: Period,
    now_ms: u64,
    is_held_for_hook: bool,
}

impl<'a> Planner<'a> {
    /// Creates a planner. `read` is the store as the group's shard sees it.
    ///
    /// # Errors
    /// When the store fails.
    pub fn new(
        read: &'a dyn Read,
        group: GroupId,
        head: &'a Head,
        limits: RetentionLimits,
        now_ms: u64,
    ) -> Result<Self, StoreError> {
        let row = log::read_row(read, &group, &RowKey::Group)?;
        let value: GroupValue = row.and_then(Row::content).unwrap_or_default();
        Ok(Self {
            read,
            group,
            head,
            period: match group.is_reports() {
                true => Period::of_reports(),
                false => Period::of(&group, &value, head, &limits).for_deletion(head),
            },
            value,
            limits,
            now_ms,
            is_held_for_hook: false,
        })
    }

    /// With `is_held`, entries that a hook has not received are kept until it has them. Otherwise
    /// they wait for at most [`HOOK_WAIT_MS`].
    #[must_use]
    pub fn held_for_hook(mut self, is_held: bool) -> Self {
        self.is_held_for_hook = is_held;
        self
    }

    /// Counts what the retention limits and the group's retention period would delete now.
    ///
    /// # Errors
    /// When the store fails.
    pub fn expired(&self) -> Result<Expired, StoreError> {
        let floor = self.head.floor.clone().unwrap_or_default();
        let mut last = self.last_expired(self.head.seq, self.now_ms)?;
        if last == self.head.seq && !self.newest_has_text()? {
            last = last.saturating_sub(1);
        }
        let count = self.header(last)?.map_or(0, |header| header.count);
        let (imported, late) = self.imports(last)?;
        Ok(Expired {
            entries: last.saturating_sub(floor.seq) + late,
            messages: count.saturating_sub(floor.count) + imported,
            is_whole_group: self.has_rows_to_remove(),
        })
    }

    /// Counts expired imported data, given that the log has expired up to `last`. Returns the
    /// number of imported messages, which the running count in the headers omits, and the number of
    /// entries after `last` that have expired by their original time.
    fn imports(&self, last: u64) -> Result<(u64, u64), StoreError> {
        if !expiry::may_have_imports(&self.group, &self.value) {
            return Ok((0, 0));
        }
        let (late_messages, late) = self.late_imports(last)?;
        Ok((self.imported_up_to(last)? + late_messages, late))
    }

    /// Counts the imported messages after the floor and up to `last`, archived or not.
    fn imported_up_to(&self, last: u64) -> Result<u64, StoreError> {
        let (mut after, mut messages) = (self.head.floor_seq(), 0);
        while after < last
            && let Some(part) = self.part_with(after + 1)?
        {
            let seqs = after + 1..=part.last.min(last);
            messages += seqs.filter(|seq| part.is_imported_message(*seq)).count() as u64;
            after = part.last;
        }
        after = self.head.seq_before_stored();
        while after < last {
            let page = log::read_entries(self.read, &self.group, after, last + 1, PAGE.0, PAGE.1)?;
            after = page.last().map_or(last, |(seq, _)| *seq);
            let headers = page.iter().filter_map(|(_, it)| it.decode_header().ok());
            messages += headers.filter(EntryHeader::is_imported_message).count() as u64;
        }
        Ok(messages)
    }

    /// Counts what `Step::LateImports` would recall after `last`: old entries that were imported
    /// after newer ones, and have expired. Returns `(messages, all such entries)`.
    fn late_imports(&self, last: u64) -> Result<(u64, u64), StoreError> {
        let is_past = |ms: Option<u64>| ms.is_some_and(|ms| ms <= self.now_ms);
        let (mut messages, mut entries) = (0, 0);
        let (mut after, mut part) = (RowKey::LateImport(0, 0), Part::default());
        loop {
            let from = after.to_bytes();
            let rows =
                log::read_rows_of(self.read, &self.group, RowKind::LateImport, &from, PAGE.0)?;
            if rows.is_empty() {
                return Ok((messages, entries));
            }
            for (key, _) in rows {
                after = key;
                let seq = match key {
                    RowKey::LateImport(ms, seq) if is_past(self.period.said_expires_at(ms)) => seq,
                    _ => return Ok((messages, entries)),
                };
                if seq <= last || self.is_recalled(seq)? {
                    continue;
                }
                if !(part.after() + 1..=part.last).contains(&seq) {
                    part = self.part_with(seq)?.unwrap_or_default();
                }
                entries += 1;
                messages += u64::from(match self.head.is_archived(seq) {
                    true => part.is_imported_message(seq),
                    false => self.header(seq)?.is_some_and(|it| it.is_imported_message()),
                });
            }
        }
    }

    fn is_recalled(&self, seq: u64) -> Result<bool, StoreError> {
        let found = log::read_row(self.read, &self.group, &RowKey::Reactions(seq))?;
        let value = found.and_then(|row| row.value);
        Ok(matches!(value, Some(row::Value::Reactions(message)) if message.closed))
    }

    fn part_with(&self, seq: u64) -> Result<Option<Part>, StoreError> {
        match self.head.is_archived(seq) {
            true => archive::part_with(self.read, &self.group, seq),
            false => Ok(None),
        }
    }

    /// The step that removes further members of a deleted group, if it has any. That step destroys
    /// nothing, so it also runs under a legal hold.
    #[must_use]
    pub fn member_removal(&self) -> Option<Step> {
        (!self.value.next_removed.is_empty()).then_some(Step::Members(CUT_ROWS))
    }

    /// Plans the next step. `first_owed` returns the first entry that a consumer of events lacks.
    ///
    /// # Errors
    /// When the store fails.
    pub fn plan(
        &self,
        first_owed: impl FnOnce() -> Result<Option<u64>, StoreError>,
    ) -> Result<Plan, StoreError> {
        let timer_ms = match self.first_key(RowKind::Timer)? {
            Some(RowKey::Timer(at_ms, _)) => Some(expiry::timer_due_ms(at_ms, &self.limits)),
            _ => None,
        };
        if timer_ms.is_some_and(|ms| ms <= self.now_ms) {
            return Ok(Plan::Cut(Step::Timers(CUT_TIMERS)));
        }
        let floor = self.head.floor_seq();
        if floor > 0
            && matches!(self.first_key(RowKind::Reaction)?, Some(RowKey::Reaction(seq, _)) if seq <= floor)
        {
            return Ok(Plan::Cut(Step::Floor(floor)));
        }
        // The log comes first: a message that a cut deletes needs no recall.
        let (plan, late_ms) = (self.plan_log(first_owed)?, self.late_import_expires_at()?);
        if !matches!(plan, Plan::Cut(_)) && late_ms.is_some_and(|ms| ms <= self.now_ms) {
            return Ok(Plan::Cut(Step::LateImports(CUT_TIMERS)));
        }
        Ok(match (plan, timer_ms.into_iter().chain(late_ms).min()) {
            (Plan::Wait(ms), Some(next_ms)) => Plan::Wait(ms.min(next_ms)),
            (Plan::Rest, Some(next_ms)) => Plan::Wait(next_ms),
            (plan, _) => plan,
        })
    }

    /// Chooses the last entry of the next archive part from the seqs in `ends`. Returns `None` if
    /// not even the first of them is `age_ms` old and may be archived. `first_owed` returns the
    /// first entry that a consumer of events lacks.
    ///
    /// # Errors
    /// When the store fails.
    pub fn end_of_next_part(
        &self,
        ends: RangeInclusive<u64>,
        age_ms: u64,
        first_owed: impl FnOnce() -> Result<Option<u64>, StoreError>,
    ) -> Result<Option<u64>, StoreError> {
        let last_older_than = |ms: u64| {
            expiry::last_expired(ends.start().saturating_sub(1), *ends.end(), |seq| {
                let is_old = |it: EntryHeader| it.hlc_ms().saturating_add(ms) <= self.now_ms;
                Ok::<_, StoreError>(self.header(seq)?.is_some_and(is_old))
            })
        };
        let mut last = last_older_than(age_ms)?;
        // Expired entries are not archived, because they would live longer in the bucket.
        if !ends.contains(&last)
            || self.has_expired(self.head.seq_before_stored() + 1, self.now_ms)?
        {
            return Ok(None);
        }
        if let Some(owed) = first_owed()? {
            let waited_enough = match self.is_held_for_hook {
                true => self.head.seq_before_stored(),
                false => last_older_than(age_ms.saturating_add(HOOK_WAIT_MS))?,
            };
            last = last.min(owed.saturating_sub(2).max(waited_enough));
        }
        Ok(Some(self.before_open_packet(last)?).filter(|last| ends.contains(last)))
    }

    /// Returns the last expired entry if it lies within the first part of the archive, and that
    /// part either was written at least `pause_ms` ago or must be rewritten anyway.
    ///
    /// # Errors
    /// When the store fails.
    pub fn floor_within_part(&self, pause_ms: u64) -> Result<Option<u64>, StoreError> {
        let floor = self.head.floor_seq();
        if !self.period.is_limited() {
            return Ok(None);
        }
        let part = archive::part_with(self.read, &self.group, floor + 1)?;
        let Some(part) = part else {
            return Ok(None);
        };
        let due_ms = Hlc::from_u64(part.value.changed)
            .millis()
            .saturating_add(pause_ms);
        if due_ms > self.now_ms
            && self.first_key(RowKind::StalePart)? != Some(RowKey::StalePart(part.last))
        {
            return Ok(None);
        }
        let last = self.last_expired(part.last, self.now_ms)?;
        Ok((floor < last && last < part.last).then_some(last))
    }

    /// Returns the expiry time of the oldest message that was imported after newer entries.
    fn late_import_expires_at(&self) -> Result<Option<u64>, StoreError> {
        if !self.period.limits_age() {
            return Ok(None);
        }
        Ok(match self.first_key(RowKind::LateImport)? {
            Some(RowKey::LateImport(said_ms, _)) => self.period.said_expires_at(said_ms),
            _ => None,
        })
    }

    /// Plans the next step by the retention period alone, without timers and late imports.
    fn plan_log(
        &self,
        first_owed: impl FnOnce() -> Result<Option<u64>, StoreError>,
    ) -> Result<Plan, StoreError> {
        let (floor, newest) = (self.head.floor_seq(), self.head.seq);
        let expired = self.last_expired(newest.min(floor + CUT_ENTRIES), self.now_ms)?;
        let only_newest_is_left = floor + 1 >= newest;
        if only_newest_is_left && self.has_rows_to_remove() {
            // These rows keep the files of reports that still wait for their cases.
            let awaited = log::read_rows_of(self.read, &self.group, RowKind::AwaitedFile, &[], 1)?;
            return Ok(match awaited.is_empty() {
                true => Plan::Cut(Step::Rows(CUT_ROWS)),
                false => Plan::Wait(self.now_ms + SCAN_EVERY_MS),
            });
        }
        let is_bare = expired > floor && only_newest_is_left && !self.newest_has_text()?;
        if expired == floor || is_bare {
            return self.wait(is_bare);
        }
        let mut last = self.before_open_packet(expired)?;
        if let Some(owed) = first_owed()?
            && safeguard!(CutWaitsForHooks, owed <= last + 1)
        {
            // Also keep one delivered entry, which shows a new leader that the consumer lost
            // nothing.
            let waited_enough = match self.is_held_for_hook {
                true => floor,
                false => self.last_expired(last, self.now_ms.saturating_sub(HOOK_WAIT_MS))?,
            };
            last = owed.saturating_sub(2).max(waited_enough);
        }
        if safeguard!(NewestStays, last == newest) {
            if self.newest_has_text()? {
                return Ok(Plan::Cut(Step::Newest(newest)));
            }
            last -= 1;
        }
        if let Some(part) = self.part_with(last)?
            && part.last > last
        {
            // Cutting within a part needs a new object, and cuts and timers must not wait for that.
            last = part.after();
            if last == floor {
                let end = part
                    .position(part.last)
                    .and_then(|end| self.period.expires_at(&end));
                let next_scan_ms = self.now_ms.saturating_add(SCAN_EVERY_MS);
                return Ok(Plan::Wait(
                    end.map_or(next_scan_ms, |ms| ms.min(next_scan_ms)),
                ));
            }
        }
        Ok(match last > floor {
            true => Plan::Cut(Step::Floor(last)),
            false => Plan::Blocked(self.oldest_expires_at()?.unwrap_or(self.now_ms)),
        })
    }

    /// Returns when to check a group again that has nothing to cut now. `is_bare` means that the
    /// log has only its newest entry, which has expired but has no text to recall.
    fn wait(&self, is_bare: bool) -> Result<Plan, StoreError> {
        let keep_ms = self.period.keep_ms();
        let oldest = match is_bare {
            // Messages that arrive from now on expire after this time.
            true => (keep_ms > 0).then(|| self.now_ms.saturating_add(keep_ms)),
            false => self.oldest_expires_at()?,
        };
        let next_scan_ms = self.now_ms.saturating_add(SCAN_EVERY_MS);
        let oldest = oldest.map(|ms| match keep_ms > SHORT_PERIOD_MS {
            true => ms.max(next_scan_ms),
            false => ms,
        });
        let by_count = (self.value.keep_messages > 0).then_some(next_scan_ms);
        let ends = self.period.ends_ms().filter(|ms| *ms > self.now_ms);
        let next = [oldest, by_count, ends].into_iter().flatten().min();
        Ok(next.map_or(Plan::Rest, Plan::Wait))
    }

    /// Whether the group is dissolved and has expired, but still has rows besides its own.
    fn has_rows_to_remove(&self) -> bool {
        self.head.rows_count > 1 && self.period.ends_ms().is_some_and(|ms| ms <= self.now_ms)
    }

    /// Returns the last entry up to `last` that has expired by `at_ms`, or the floor if there is
    /// none.
    fn last_expired(&self, last: u64, at_ms: u64) -> Result<u64, StoreError> {
        let floor = self.head.floor_seq();
        if !self.period.is_limited() {
            return Ok(floor);
        }
        expiry::last_expired(floor, last, |seq| self.has_expired(seq, at_ms))
    }

    fn has_expired(&self, seq: u64, at_ms: u64) -> Result<bool, StoreError> {
        let header = self.header(seq)?;
        Ok(header.is_some_and(|header| self.period.has_expired(&header, at_ms)))
    }

    /// Returns `last`, or a lower seq: the one before the first red packet that has not ended.
    fn before_open_packet(&self, last: u64) -> Result<u64, StoreError> {
        let after = self.head.seq_before_stored();
        let (key, limit) = (
            RowKey::Reactions(after).to_bytes(),
            last.saturating_sub(after) as usize,
        );
        let rows = log::read_rows_of(self.read, &self.group, RowKind::Reactions, &key, limit)?;
        let open = rows.iter().find_map(|(key, row)| match (key, &row.value) {
            (RowKey::Reactions(seq), Some(row::Value::Reactions(message))) => {
                has_open_packet(message).then_some(*seq)
            }
            _ => None,
        });
        Ok(open.map_or(last, |seq| last.min(seq.saturating_sub(1))))
    }

    fn oldest_expires_at(&self) -> Result<Option<u64>, StoreError> {
        if !self.period.is_limited() {
            return Ok(None);
        }
        let oldest = self.header(self.head.floor_seq() + 1)?;
        Ok(oldest.and_then(|header| self.period.expires_at(&header)))
    }

    /// Whether the newest entry is a message, an action, a notice or an edit.
    fn newest_has_text(&self) -> Result<bool, StoreError> {
        let newest = self.header(self.head.seq)?;
        Ok(newest.as_ref().and_then(expiry::message_of).is_some())
    }

    /// Reads an entry's header. Returns `None` if it is missing or damaged: a cut must not rely on
    /// a damaged one.
    fn header(&self, seq: u64) -> Result<Option<EntryHeader>, StoreError> {
        archive::position(self.read, &self.group, self.head, seq)
    }

    fn first_key(&self, kind: RowKind) -> Result<Option<RowKey>, StoreError> {
        let rows = log::read_rows_of(self.read, &self.group, kind, &[], 1)?;
        Ok(rows.first().map(|(key, _)| *key))
    }
}

#[cfg(test)]
mod tests;
