//! Finds the groups of a user that have the newest messages. No order is stored for a user: the
//! time of a group's head bounds that of its newest message, so only the groups with the highest
//! bounds are examined further.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BinaryHeap};

use folkmoot_wire::hiding::is_hidden;
use folkmoot_wire::limits::conversations::EVENTS_AFTER_IMPORT;
use folkmoot_wire::paging::can_be_last_message;
use folkmoot_wire::proto::{
    Activity, ActivityQuery, EntryHeader, GroupValue, Head, HiddenRange, MemberStatus, MemberValue,
    Row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, UserId, limits};

use crate::value::decode_value;
use crate::{Read, StoreError, Table, keys, log};

/// The source of the estimated time of a group's newest message. Each later variant is more exact,
/// and can only lower the estimate.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Basis {
    Head,
    LastEntry,
    /// The time is exact: it is that of the message with this seq.
    Message(u64),
}

/// Returns the activity of each of `groups`, which is 0 unless `query` selects the group. `read` is
/// the keyspace of their shard. `accepts` can reject a group: it gets the group's data if the query
/// has a filter for it.
///
/// # Errors
/// If the store fails.
pub fn activities(
    read: &dyn Read,
    user: UserId,
    groups: &[GroupId],
    query: &ActivityQuery,
    accepts: &dyn Fn(&GroupId, &str) -> bool,
) -> Result<Vec<Activity>, StoreError> {
    let head_keys: Vec<_> = groups.iter().map(keys::heads::key).collect();
    let (mut heads, mut candidates) = (Vec::with_capacity(groups.len()), BinaryHeap::new());
    for (at, stored) in (read.get_many(Table::Heads, &head_keys).into_iter()).enumerate() {
        let head = stored?.map(decode_value::<Head>).transpose()?;
        let head = head.unwrap_or_default();
        if head.seq > 0 {
            candidates.push((head.time_ms(), groups[at], at, Basis::Head));
        }
        heads.push(head);
    }
    let hidden: BTreeMap<&[u8], &[HiddenRange]> = (query.hidden.iter())
        .map(|one| (&one.group[..], &one.ranges[..]))
        .collect();
    let (mut found, mut selected) = (vec![Activity::default(); groups.len()], 0);
    while selected < query.limit
        && let Some((ms, group, at, basis)) = candidates.pop()
        && ms >= query.floor_ms
    {
        let log = Log {
            read,
            group,
            head: &heads[at],
            hidden: (hidden.get(&group.as_bytes()[..]).copied()).unwrap_or_default(),
        };
        match basis {
            // The head of a migrated conversation has the time of the migration.
            Basis::Head if log.head.count == 0 && ms <= moment_ms(query) => {
                let last = log.header(log.head.seq)?.filter(can_be_last_message);
                let ms = last.map_or(ms, |last| last.time_ms().min(ms));
                candidates.push((ms, group, at, Basis::LastEntry));
            }
            Basis::Head | Basis::LastEntry => {
                if let Some(exact) = log.select(user, query, ms, accepts)? {
                    candidates.push((exact.ms, group, at, Basis::Message(exact.seq)));
                }
            }
            Basis::Message(seq) => {
                found[at] = Activity { ms, seq };
                selected += 1;
            }
        }
    }
    Ok(found)
}

fn moment_ms(query: &ActivityQuery) -> u64 {
    (query.start.as_ref()).map_or(u64::MAX, |start| start.moment_ms)
}

/// The log of one group.
struct Log<'a> {
    read: &'a dyn Read,
    group: GroupId,
    head: &'a Head,
    /// The entries that the user has deleted.
    hidden: &'a [HiddenRange],
}

impl Log<'_> {
    /// The group's activity, with a time of at most `bound_ms`. `None` if the user is no member, if
    /// the filter rejects the group, or if it does not belong after the earlier pages.
    fn select(
        &self,
        user: UserId,
        query: &ActivityQuery,
        bound_ms: u64,
        accepts: &dyn Fn(&GroupId, &str) -> bool,
    ) -> Result<Option<Activity>, StoreError> {
        let filter = query.filter.as_ref();
        let value: Option<GroupValue> = match filter.is_some_and(|it| !it.data.is_empty()) {
            true => self.row(RowKey::Group)?.and_then(Row::content),
            false => None,
        };
        if !accepts(&self.group, &value.unwrap_or_default().data) {
            return Ok(None);
        }
        let member: Option<MemberValue> = self.row(RowKey::Member(user))?.and_then(Row::content);
        let member = member.unwrap_or_default();
        let authority = member.authority.unwrap_or_default();
        let own = member.self_.clone().unwrap_or_default();
        if authority.status() != MemberStatus::Member
            || filter.is_some_and(|it| it.muted == Some(!own.muted))
            || filter.is_some_and(|it| it.hidden == Some(!own.hidden))
            || filter.is_some_and(|it| it.pinned == Some(!own.pinned))
        {
            return Ok(None);
        }
        let mut activity = self.activity(&member, moment_ms(query))?;
        activity.ms = activity.ms.min(bound_ms).max(1);
        let Some(start) = &query.start else {
            return Ok(Some(activity));
        };
        if activity.ms > start.moment_ms {
            // The user has joined since the first page.
            return Ok(None);
        }
        let mut settled_ms = activity.ms;
        if settled_ms > start.settled_ms {
            let before_ms = self.activity(&member, start.settled_ms)?.ms;
            settled_ms = if before_ms > start.settled_ms {
                0
            } else {
                before_ms
            };
        }
        let follows = start.after_group.is_empty()
            || (settled_ms, &self.group.as_bytes()[..]) < (start.after_ms, &start.after_group[..]);
        Ok(follows.then_some(activity))
    }

    /// The newest message that the member could see at `moment_ms`, or else the member's joining.
    fn activity(&self, member: &MemberValue, moment_ms: u64) -> Result<Activity, StoreError> {
        let authority = member.authority.unwrap_or_default();
        let first = (self.head.seq_before_first() + 1).min(self.head.seq);
        let end = match self.head.time_ms() <= moment_ms {
            true => self.head.seq,
            false => self.last_with(first, self.head.seq, |it| it.hlc_ms() <= moment_ms)?,
        };
        if let Some(message) = self.newest_message(first.max(authority.visible_from), end)? {
            return Ok(Activity {
                ms: message.time_ms(),
                seq: message.seq,
            });
        }
        let joined = self.header(authority.cursor_base.clamp(first, self.head.seq))?;
        let ms = match (joined, &member.self_) {
            (None, _) => self.head.time_ms(),
            // The join is cut off or archived, and the first entry that is left can be an event of
            // today. The member's settings have the time of the join, unless they were changed.
            (Some(event), Some(own)) if first > authority.cursor_base.max(1) && own.hlc > 0 => {
                event.time_ms().min(own.changed_ms())
            }
            (Some(joined), _) => joined.time_ms(),
        };
        Ok(Activity { ms, seq: 0 })
    }

    /// Walks back from the entry `seq` to the entry `from`, in at most `steps` steps. Returns the
    /// first message, or the entry at which it gave up. `None`: there is no message.
    fn walk_back(
        &self,
        from: u64,
        mut seq: u64,
        steps: u32,
    ) -> Result<Option<EntryHeader>, StoreError> {
        let mut last = None;
        for _ in 0..steps {
            if seq < from {
                return Ok(None);
            }
            let mut ranges = self.hidden.iter();
            if let Some(range) = ranges.find(|range| (range.from..=range.to()).contains(&seq)) {
                seq = range.from.saturating_sub(1);
                continue;
            }
            let Some(header) = self.header(seq)? else {
                break;
            };
            seq = seq.saturating_sub(1 + header.skippable_edits);
            last = Some(header);
            if last.as_ref().is_some_and(can_be_last_message) {
                break;
            }
        }
        Ok(last)
    }

    /// The newest message from the entry `from`, which is not 0, to the entry `seq`.
    fn newest_message(&self, from: u64, seq: u64) -> Result<Option<EntryHeader>, StoreError> {
        let Some(last) = self.walk_back(from, seq, limits::PAGE_ENTRIES)? else {
            return Ok(None);
        };
        if last.count == 0 && !can_be_last_message(&last) {
            // The running count omits imported messages, so only a longer walk finds one.
            let value: Option<GroupValue> = self.row(RowKey::Group)?.and_then(Row::content);
            if value.is_some_and(|value| value.imported_messages > 0) {
                let found = self.walk_back(from, last.seq, EVENTS_AFTER_IMPORT)?;
                return Ok(found.filter(can_be_last_message));
            }
        }
        let (count, end) = (last.count, last.seq);
        let found = Some(last).filter(can_be_last_message);
        if count == 0 || found.as_ref().is_some_and(|found| found.said_ms == 0) {
            return Ok(found);
        }
        // Any number of events or imported messages can follow the newest live message. It is the
        // first entry with their running count.
        let live = self.header(self.last_with(from, end, |it| it.count < count)? + 1)?;
        let live = live.filter(|it| can_be_last_message(it) && !is_hidden(self.hidden, it.seq));
        let both = live.into_iter().chain(found);
        Ok(both.max_by_key(EntryHeader::time_ms))
    }

    /// Finds the last seq in `from..=to` for which `holds` is true, by binary search. Returns
    /// `from - 1` if there is none.
    fn last_with(
        &self,
        from: u64,
        to: u64,
        holds: impl Fn(&EntryHeader) -> bool,
    ) -> Result<u64, StoreError> {
        let (mut low, mut high) = (from - 1, to);
        while low < high {
            let middle = low + (high - low).div_ceil(2);
            // An entry that a cut has just deleted is older than all others.
            match self.header(middle)?.is_none_or(|header| holds(&header)) {
                true => low = middle,
                false => high = middle - 1,
            }
        }
        Ok(low)
    }

    fn header(&self, seq: u64) -> Result<Option<EntryHeader>, StoreError> {
        let entry = log::read_entry(self.read, &self.group, seq)?;
        Ok(entry.and_then(|entry| entry.decode_header().ok()))
    }

    fn row(&self, key: RowKey) -> Result<Option<Row>, StoreError> {
        log::read_row(self.read, &self.group, &key)
    }
}
