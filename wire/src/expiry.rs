//! Decides when entries expire. Readers, the leader and the applying of commands all use this
//! module, so that they agree.
//!
//! A cut deletes expired entries from the start of a log. A head is a group's summary record, with
//! the seq of its last entry and the digest of its rows.

use folkmoot_crdt::hlc::Hlc;
use prost::Message;

use crate::entry::{APPEND_EXPIRING, APPEND_LIVE_SETTINGS, APPEND_NEW_SETTINGS, APPEND_SETTINGS};
use crate::id::Class;
use crate::limits::retention::KEEP_MS;
use crate::proto::{
    EntryHeader, Floor, FormerLimits, GroupValue, Head, Kind, Retention, RetentionLimits,
    SealedEntry, SettingsChange,
};
use crate::{Code, Fault, GroupId, without};

/// Maximum delay with which a cut (the deletion of a log's oldest entries) may delete an expired
/// imported message, in milliseconds. Readers still hide it on time.
const LATE_IMPORT_MS: u64 = 60_000;

/// The retention period of one group: its own settings within the operator's limits.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Period {
    /// The age at which entries expire, in milliseconds.
    keep_ms: Option<u64>,
    /// Entries with at most this running count have expired, because enough messages follow.
    count: Option<u64>,
    /// The operator's minimum age, in milliseconds, before which no entry expires by age or count.
    at_least_ms: u64,
    /// When the whole group expires, in milliseconds since 1970.
    ends_ms: Option<u64>,
    /// The entries that earlier periods and limits have already expired.
    past: Past,
    /// Minimum age at which the entries in `past` expire, in milliseconds. 0 for readers;
    /// `for_deletion` sets it to the operator's minimum.
    stored_ms: u64,
}

/// The entries that stay expired, whatever the period is now. Times are in milliseconds since 1970.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
struct Past {
    /// Entries up to this seq have expired. `None` if a cut has already deleted them all.
    seq: Option<u64>,
    /// Entries up to this time have expired.
    until_ms: Option<u64>,
    /// Imported messages that were originally sent up to this time have expired.
    said_ms: Option<u64>,
    /// Entries up to this time can expire by `keep_messages`, regardless of the operator's minimum
    /// age.
    minimum_until_ms: Option<u64>,
}

impl Past {
    fn of(value: &GroupValue, head: &Head, former: &FormerLimits) -> Self {
        let mark = value.expired.unwrap_or_default();
        let above = |number: u64, known: u64| (number > known).then_some(number);
        let minimum_until_ms = above(former.minimum_until_ms, mark.minimum_until_ms);
        let by_group = minimum_until_ms.filter(|_| value.keep_ms > 0);
        let by_group = by_group.map(|ms| ms.min(former.changed_ms.saturating_sub(value.keep_ms)));
        let until_ms = above(former.expired_until_ms, mark.expired_until_ms).max(by_group);
        Self {
            seq: above(mark.seq, head.floor_seq()),
            until_ms,
            said_ms: until_ms.max(above(mark.said_ms, 0)),
            minimum_until_ms,
        }
    }
}

fn is_up_to(number: u64, last: Option<u64>) -> bool {
    last.is_some_and(|last| number <= last)
}

impl Period {
    /// The period of a group with this row and this head, as readers see it.
    #[must_use]
    pub fn of(group: &GroupId, value: &GroupValue, head: &Head, limits: &RetentionLimits) -> Self {
        if !can_expire(group) {
            return Self::default();
        }
        let (at_least_ms, former) = (at_least_ms(limits), limits.former.unwrap_or_default());
        let keep_ms = [value.keep_ms, limits.keep_ms].into_iter();
        let keep_ms = keep_ms.filter(|ms| *ms > 0).min();
        let count = head.count.checked_sub(value.keep_messages);
        let last_ms = Hlc::from_u64(head.hlc).millis();
        let stays_ms = if (1..=former.dissolved_until_ms).contains(&last_ms) {
            Some(0)
        } else {
            (limits.dissolved_ms > 0).then_some(limits.dissolved_ms.max(at_least_ms))
        };
        let stays_ms = stays_ms.filter(|_| value.dissolved);
        Self {
            keep_ms: keep_ms.map(|ms| ms.max(at_least_ms)),
            count: count.filter(|_| value.keep_messages > 0),
            at_least_ms,
            ends_ms: match value.deleted {
                // No reader may see a deleted group, even if its clock is behind.
                true => Some(0),
                false => stays_ms.map(|ms| last_ms.saturating_add(ms)),
            },
            past: Past::of(value, head, &former),
            stored_ms: 0,
        }
    }

    /// Returns the period to use for deleting rather than hiding. Deletions respect the operator's
    /// minimum age even for entries that were hidden before it was set.
    #[must_use]
    pub fn for_deletion(self, head: &Head) -> Self {
        let last_ms = Hlc::from_u64(head.hlc).millis();
        let earliest_end_ms = last_ms.saturating_add(self.at_least_ms);
        Self {
            ends_ms: self.ends_ms.map(|ms| ms.max(earliest_end_ms)),
            stored_ms: self.at_least_ms,
            ..self
        }
    }

    /// The period of a record of reports.
    #[must_use]
    pub fn of_reports() -> Self {
        Self {
            keep_ms: Some(crate::limits::reports::CASE_KEEP_MS),
            ..Self::default()
        }
    }

    /// Whether any entry of the group can expire under this period.
    #[must_use]
    pub fn is_limited(&self) -> bool {
        self.limits_age()
            || self.count.is_some()
            || self.ends_ms.is_some()
            || self.past.seq.is_some()
    }

    /// Whether messages can expire by the time at which they were originally sent.
    #[must_use]
    pub fn limits_age(&self) -> bool {
        self.keep_ms.is_some() || self.past.said_ms.is_some()
    }

    /// Returns a cutoff time, in milliseconds since 1970: the messages that were originally sent up
    /// to then have expired at `now_ms`. It is 0 if none has.
    #[must_use]
    pub fn said_expired_until(&self, now_ms: u64) -> u64 {
        let by_age = self.keep_ms.map(|ms| now_ms.saturating_sub(ms));
        by_age.max(self.past.said_ms).unwrap_or(0)
    }

    /// The age at which entries expire, in milliseconds; 0 if there is no age limit.
    #[must_use]
    pub fn keep_ms(&self) -> u64 {
        self.keep_ms.unwrap_or(0)
    }

    /// When a dissolved group expires with all its rows, in milliseconds since 1970.
    #[must_use]
    pub fn ends_ms(&self) -> Option<u64> {
        self.ends_ms
    }

    /// When an entry expires, in milliseconds since 1970; `None` if nothing makes it expire so far.
    /// No later entry expires before it.
    #[must_use]
    pub fn expires_at(&self, header: &EntryHeader) -> Option<u64> {
        let made_ms = Hlc::from_u64(header.hlc).millis();
        without!(PeriodKept => { return self.is_limited().then_some(made_ms); });
        let by_age = self.keep_ms.map(|ms| made_ms.saturating_add(ms));
        let by_count = self.count.filter(|count| header.count <= *count);
        let is_past = is_up_to(header.seq, self.past.seq)
            || is_up_to(made_ms, self.past.until_ms)
            || (by_count.is_some() && is_up_to(made_ms, self.past.minimum_until_ms));
        let by_past = is_past.then_some(made_ms.saturating_add(self.stored_ms));
        let by_count = by_count.map(|_| made_ms.saturating_add(self.at_least_ms));
        let times = [by_age, by_count, by_past, self.ends_ms];
        times.into_iter().flatten().min()
    }

    /// Whether an entry has expired at this time.
    #[must_use]
    pub fn has_expired(&self, header: &EntryHeader, now_ms: u64) -> bool {
        self.expires_at(header).is_some_and(|at| at <= now_ms)
    }

    /// When a message that was originally sent at `said_ms` expires. Both times are in milliseconds
    /// since 1970.
    #[must_use]
    pub fn said_expires_at(&self, said_ms: u64) -> Option<u64> {
        let by_past = is_up_to(said_ms, self.past.said_ms).then_some(self.stored_ms);
        by_past
            .or(self.keep_ms)
            .map(|ms| said_ms.saturating_add(ms))
    }

    /// When the text of a message expires, in milliseconds since 1970. The text of an imported
    /// message expires before its entry if the log already had later entries.
    #[must_use]
    pub fn text_expires_at(&self, message: &EntryHeader) -> Option<u64> {
        let said = self.said_expires_at(message.time_ms());
        said.into_iter().chain(self.expires_at(message)).min()
    }
}

fn at_least_ms(limits: &RetentionLimits) -> u64 {
    without!(KeptAtLeast => { return 0; });
    limits.at_least_ms
}

/// Whether the entries of this group can expire. They never do in a user's self group, or in a
/// record (a log that only nodes write, such as the audit log).
#[must_use]
pub fn can_expire(group: &GroupId) -> bool {
    group.self_user().is_none() && !group.is_record()
}

/// Whether a group with this row can contain imported or migrated messages.
#[must_use]
pub fn may_have_imports(group: &GroupId, value: &GroupValue) -> bool {
    // Before apply version 16, an import left no sign in a direct chat that it did not create.
    value.imported || value.imported_messages > 0 || group.class() == Class::Direct
}

/// When nodes erase a message whose timer ends at `erase_at_ms`. Until then they only hide it.
#[must_use]
pub fn timer_due_ms(erase_at_ms: u64, limits: &RetentionLimits) -> u64 {
    without!(TimerKept => { return 0; });
    erase_at_ms.saturating_add(at_least_ms(limits))
}

/// The seq of the message whose text an entry contains: its own, or the target of an edit. `None`
/// for other kinds of entries.
#[must_use]
pub fn message_of(header: &EntryHeader) -> Option<u64> {
    match header.kind() {
        Kind::Message | Kind::Action | Kind::Notice => Some(header.seq),
        Kind::Edit => Some(header.target),
        _ => None,
    }
}

/// Whether this is an imported message that is much older than the time of its entry. A cut would
/// delete it too late, so it gets a row with its original time.
#[must_use]
pub fn is_late_import(header: &EntryHeader) -> bool {
    let late_ms = (Hlc::from_u64(header.hlc).millis()).saturating_sub(header.time_ms());
    late_ms > LATE_IMPORT_MS && message_of(header) == Some(header.seq)
}

/// Returns the last seq in `after + 1..=last` for which `has_expired` is true, or else `after`. If
/// it is true for one seq, it must be true for all earlier ones. The search begins at the low end,
/// where the answer usually is.
///
/// # Errors
/// Those of `has_expired`.
pub fn last_expired<E>(
    after: u64,
    last: u64,
    mut has_expired: impl FnMut(u64) -> Result<bool, E>,
) -> Result<u64, E> {
    let (mut expired, mut young, mut step) = (after, last.saturating_add(1), 1);
    while young.saturating_sub(expired) > 1 {
        let seq = expired + step.min((young - expired) / 2);
        match has_expired(seq)? {
            true => (expired, step) = (seq, step.saturating_mul(2)),
            false => young = seq,
        }
    }
    Ok(expired)
}

/// Checks the length of a period or a timer, in milliseconds. 0 means none.
///
/// # Errors
/// `invalid` if it is too short or too long.
pub fn check_length(what: &str, ms: u64) -> Result<(), Fault> {
    if ms == 0 || KEEP_MS.contains(&ms) {
        return Ok(());
    }
    let detail = format!("{what} must be between 1 second and 100 years");
    Err(Fault::new(Code::Invalid, detail))
}

/// Returns the kind for an `Append`: `kind`, plus `APPEND_EXPIRING` if `keep_ms` sets a timer.
#[must_use]
pub fn kind_with_timer(kind: i32, keep_ms: u64) -> i32 {
    match keep_ms {
        0 => kind,
        _ => kind | APPEND_EXPIRING,
    }
}

impl SettingsChange {
    /// Whether this changes how long the group keeps its messages.
    #[must_use]
    pub fn sets_period(&self) -> bool {
        self.keep_ms.is_some() || self.keep_messages.is_some()
    }

    /// Returns the kind for the `Append` that carries this change, with the bits that make older
    /// nodes refuse it.
    #[must_use]
    pub fn append_kind(&self) -> i32 {
        let bit = |is_set, bit| if is_set { bit } else { 0 };
        let is_new = self.threads_apart || self.members_pin.is_some() || self.callers.is_some();
        APPEND_SETTINGS
            | bit(self.sets_period(), APPEND_EXPIRING)
            | bit(is_new, APPEND_NEW_SETTINGS)
            | bit(self.has_live_settings(), APPEND_LIVE_SETTINGS)
    }
}

impl RetentionLimits {
    /// Returns the times up to which these limits and all earlier ones have hidden entries, if
    /// these are replaced at `now_ms`.
    #[must_use]
    pub fn ending_at(&self, now_ms: u64) -> FormerLimits {
        let former = self.former.unwrap_or_default();
        let until = |limit_ms: u64| match limit_ms {
            0 => 0,
            _ => now_ms.saturating_sub(limit_ms.max(self.at_least_ms)),
        };
        let minimum_until_ms = now_ms.saturating_sub(self.at_least_ms);
        FormerLimits {
            changed_ms: former.changed_ms.max(now_ms),
            expired_until_ms: former.expired_until_ms.max(until(self.keep_ms)),
            minimum_until_ms: former.minimum_until_ms.max(minimum_until_ms),
            dissolved_until_ms: former.dissolved_until_ms.max(until(self.dissolved_ms)),
        }
    }
}

impl Retention {
    /// Whether a legal hold stops the deletions in this group, regardless of who its members are.
    #[must_use]
    pub fn is_held(&self, group: &GroupId) -> bool {
        without!(HoldStopsCuts => { return false; });
        self.holds.iter().any(|hold| hold.names(group))
    }
}

impl Head {
    /// The seq of the last deleted entry; 0 if there is none.
    #[must_use]
    pub fn floor_seq(&self) -> u64 {
        self.floor.as_ref().map_or(0, |floor| floor.seq)
    }
}

impl Floor {
    /// The position after this entry, as a `Floor`: its seq, its running counts and its chain
    /// value.
    #[must_use]
    pub fn at(header: &EntryHeader, sealed: &SealedEntry) -> Self {
        Self {
            seq: header.seq,
            count: header.count,
            at_all: header.at_all,
            // Copy the chain, because a shared slice would keep the entry's text in memory.
            chain: bytes::Bytes::copy_from_slice(&sealed.chain),
        }
    }
}

/// The timer in an `EntryHeader`. The other fields are not decoded.
#[derive(Clone, PartialEq, Message)]
struct TimerHeader {
    #[prost(uint64, tag = "110")]
    erase_at_ms: u64,
}

impl SealedEntry {
    /// If this entry is an edit, returns the seq of the edited message. An edit contains the whole
    /// text, so only users who may read that message may get it.
    #[must_use]
    pub fn edited_message(&self) -> Option<u64> {
        let edit = (self.kind() == Kind::Edit).then(|| self.decode_header());
        Some(edit?.ok()?.target)
    }

    /// Whether this is an edit of a message before the entry `seq`.
    #[must_use]
    pub fn edits_before(&self, seq: u64) -> bool {
        seq > 1 && self.edited_message().is_some_and(|message| message < seq)
    }

    /// When the timer of this entry ends, in milliseconds since 1970; `None` if it has no timer.
    #[must_use]
    pub fn erase_at_ms(&self) -> Option<u64> {
        let header = TimerHeader::decode(&self.header[..]).ok()?;
        Some(header.erase_at_ms).filter(|ms| *ms > 0)
    }

    /// Erases this entry if its timer has ended.
    pub fn erase_if_due(&mut self, now_ms: u64) {
        if self.erase_at_ms().is_some_and(|at| at <= now_ms) {
            *self = self.erased();
        }
    }
}

#[cfg(test)]
mod tests;
