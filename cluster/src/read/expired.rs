//! Hides expired entries from readers. They are still stored until the next cut deletes them, or
//! during a legal hold, and readers must notice neither. The floor of a log is the point up to
//! which its entries are deleted.

use std::collections::BTreeSet;

use folkmoot_storage::{Place, archive, log};
use folkmoot_wire::archive::Part;
use folkmoot_wire::expiry::{self, Period};
use folkmoot_wire::page::LogPage;
use folkmoot_wire::proto::{
    EntryHeader, ExpiryCheck, Floor, GroupPush, GroupValue, Head, Row, SealedEntry,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId};

use crate::read::local_reads::{LocalReads, storage};
use crate::read::log_proof::Page;

/// Maximum number of `LateImport` rows that are read for one page. If all of those have expired,
/// the page hides every edit of an archived message.
const IMPORTS: usize = 1_000;

/// Describes which entries of the local log have expired and are hidden from readers.
#[derive(Debug, Default)]
pub(super) struct Hidden {
    /// The floor that a cut would set now, if it is higher than the floor of the local log.
    pub(super) floor: Option<Floor>,
    /// The seq of the last expired entry in the archive. If that entry is in the middle of a part,
    /// it is above `floor`: a floor needs the entry's chain, which only the archived object has.
    in_archive: u64,
    /// Whether the newest entry is an expired message. That entry stays visible, but without its
    /// text.
    pub(super) newest: bool,
    /// Whether entries of the group can expire at all.
    is_limited: bool,
    /// The retention period and the current time in ms. Set only if the group can have imported
    /// messages that expire earlier than the entries that precede them.
    imports: Option<(Period, u64)>,
}

impl Hidden {
    /// The seq of the last hidden entry, or 0 if none is hidden.
    pub(super) fn last(&self) -> u64 {
        self.floor
            .as_ref()
            .map_or(0, |floor| floor.seq)
            .max(self.in_archive)
    }

    /// Whether an entry above the floor is an imported message that has expired by its original
    /// time (`said_ms`).
    pub(super) fn has_import(&self, entry: &SealedEntry) -> bool {
        self.imports.is_some()
            && (entry.decode_header()).is_ok_and(|header| self.has_import_with(&header))
    }

    fn has_import_with(&self, header: &EntryHeader) -> bool {
        let is_imported = header.said_ms > 0 && expiry::message_of(header) == Some(header.seq);
        let has_expired = |(period, now_ms): (Period, u64)| {
            (period.text_expires_at(header)).is_some_and(|ms| ms <= now_ms)
        };
        is_imported && self.imports.is_some_and(has_expired)
    }
}

impl LocalReads {
    fn value(&self, place: &Place) -> Result<Option<GroupValue>, Fault> {
        let row = self.row(place, &RowKey::Group)?;
        Ok(row.and_then(Row::content))
    }

    /// Returns the retention period of a group, and whether the group can contain imported
    /// messages.
    fn period(
        &self,
        place: &Place,
        head: &Head,
        check: &ExpiryCheck,
    ) -> Result<(Period, bool), Fault> {
        let Some(value) = self.value(place)? else {
            return Ok((Period::default(), false));
        };
        let period = Period::of(
            &place.group,
            &value,
            head,
            &check.limits.unwrap_or_default(),
        );
        Ok((period, expiry::may_have_imports(&place.group, &value)))
    }

    /// Whether the group has a retention period, so that its entries can expire.
    ///
    /// # Errors
    /// When the store fails.
    pub(crate) fn has_period(&self, place: &Place, check: &ExpiryCheck) -> Result<bool, Fault> {
        let head = self.full_head(place)?.unwrap_or_default();
        Ok(self.period(place, &head, check)?.0.is_limited())
    }

    /// Determines which entries of the local log with this `head` have expired. If `check` is
    /// `None`, nothing is hidden.
    pub(super) fn hidden(
        &self,
        place: &Place,
        head: &Head,
        check: Option<&ExpiryCheck>,
    ) -> Result<Hidden, Fault> {
        let Some(check) = check else {
            return Ok(Hidden::default());
        };
        let (period, takes_imports) = self.period(place, head, check)?;
        if !period.is_limited() {
            return Ok(Hidden::default());
        }
        let begins = head.seq_before_first();
        let last = expiry::last_expired(begins, head.seq, |seq| {
            let (header, _) = self.entry(place, head, seq)?;
            Ok::<_, Fault>(period.has_expired(&header, check.now_ms))
        })?;
        let mut hidden = Hidden {
            is_limited: true,
            imports: (takes_imports && period.limits_age()).then_some((period, check.now_ms)),
            ..Hidden::default()
        };
        if last == head.seq && last > begins {
            hidden.newest = expiry::message_of(&self.entry(place, head, last)?.0).is_some();
        }
        let floor = last.min(head.seq.saturating_sub(1));
        if floor > begins {
            let (header, sealed) = self.entry(place, head, floor)?;
            hidden.floor = Some(Floor::at(&header, &sealed));
        } else if last > begins {
            // The local log lacks the oldest entries. They are older than its first entry, so they
            // have expired too.
            hidden.floor = head.before_first().cloned();
        } else if head.has_archive() {
            let (after, last) = (head.floor_seq(), head.seq_before_stored());
            hidden.in_archive = expiry::last_expired(after, last, |seq| {
                Ok::<_, Fault>(
                    period.has_expired(&self.archived_position(place, seq)?, check.now_ms),
                )
            })?;
            let border = match hidden.in_archive {
                seq if seq == after || seq == last => seq,
                seq => self.part_with(place, seq + 1)?.after(),
            };
            if border > after {
                hidden.floor = Some(self.part_with(place, border)?.end());
            }
        }
        Ok(hidden)
    }

    fn part_with(&self, place: &Place, seq: u64) -> Result<Part, Fault> {
        let part = archive::part_with(&place.keyspace(&*self.store), &place.group, seq);
        Ok(part.map_err(storage)?.ok_or(Code::NotHere)?)
    }

    /// The position of the archived entry `seq`, as a partial header. It comes from the row of the
    /// entry's part, so the bucket is not read.
    fn archived_position(&self, place: &Place, seq: u64) -> Result<EntryHeader, Fault> {
        Ok(self
            .part_with(place, seq)?
            .position(seq)
            .ok_or(Code::NotHere)?)
    }

    /// Erases the texts in a page that belong to messages before `first`, or to expired imports.
    ///
    /// # Errors
    /// `not_here` if only a longer replica knows whether an edited message has expired.
    pub(super) fn erase_hidden(
        &self,
        place: &Place,
        head: &Head,
        (hidden, first): (&Hidden, u64),
        page: &mut LogPage,
    ) -> Result<(), Fault> {
        let mut expired = BTreeSet::new();
        if hidden.is_limited {
            let mut archived = BTreeSet::new();
            let edited = page.entries().filter_map(SealedEntry::edited_message);
            for message in edited.filter(|seq| *seq >= first).collect::<BTreeSet<_>>() {
                if head.is_archived(message) {
                    archived.insert(message);
                    continue;
                }
                if message <= head.seq_before_first() {
                    let detail = format!("the copy on this node starts after entry {message}");
                    return Err(Fault::new(Code::NotHere, detail));
                }
                if hidden.imports.is_some()
                    && hidden.has_import_with(&self.entry(place, head, message)?.0)
                {
                    expired.insert(message);
                }
            }
            expired.extend(self.expired_imports(place, hidden, archived)?);
        }
        let edits_expired = |entry: &SealedEntry| {
            !expired.is_empty()
                && (entry.edited_message()).is_some_and(|seq| expired.contains(&seq))
        };
        page.erase_where(|entry| {
            entry.edits_before(first) || hidden.has_import(entry) || edits_expired(entry)
        });
        Ok(())
    }

    /// Returns the seqs among the archived `messages` that were imported and have expired by their
    /// original time. Until it is recalled, each such message has a `LateImport` row with that
    /// time.
    fn expired_imports(
        &self,
        place: &Place,
        hidden: &Hidden,
        mut messages: BTreeSet<u64>,
    ) -> Result<BTreeSet<u64>, Fault> {
        let mut expired = BTreeSet::new();
        let Some((period, now_ms)) = hidden.imports.filter(|_| !messages.is_empty()) else {
            return Ok(expired);
        };
        let read = place.keyspace(&*self.store);
        let rows = log::read_rows_of(&read, &place.group, RowKind::LateImport, &[], IMPORTS);
        let rows = rows.map_err(storage)?;
        let has_expired = |said_ms| {
            period
                .said_expires_at(said_ms)
                .is_some_and(|ms| ms <= now_ms)
        };
        for (key, _) in &rows {
            match key {
                RowKey::LateImport(said_ms, seq) if has_expired(*said_ms) => {
                    expired.extend(messages.take(seq))
                }
                _ => return Ok(expired),
            }
        }
        if rows.len() == IMPORTS {
            expired.append(&mut messages);
        }
        Ok(expired)
    }

    /// Erases the text of each edit in `pushes` whose message has expired, before the sessions of
    /// this node get it. Such edits exist because apply accepts them until the message is cut.
    /// Returns `None` if there is nothing to erase. `find` returns a group's place in the store,
    /// and its current expiry check.
    pub(crate) fn without_expired_edits(
        &self,
        pushes: &[GroupPush],
        find: impl Fn(&GroupId) -> (Place, ExpiryCheck),
    ) -> Option<Vec<GroupPush>> {
        let mut changed: Option<Vec<GroupPush>> = None;
        for (at, push) in pushes.iter().enumerate() {
            for (n, entry) in push.entries.iter().enumerate() {
                let Some(message) = entry.edited_message() else {
                    continue;
                };
                let Ok(group) = GroupId::from_slice(&push.group) else {
                    break;
                };
                let (place, check) = find(&group);
                let is_due = entry.erase_at_ms().is_some_and(|ms| ms <= check.now_ms);
                // If the local log lacks the message, keep the edit: it may be valid, and members
                // must not lose it.
                if is_due || self.has_expired(&place, message, &check).unwrap_or(false) {
                    changed.get_or_insert_with(|| pushes.to_vec())[at].entries[n] = entry.erased();
                }
            }
        }
        changed
    }

    fn has_expired(&self, place: &Place, message: u64, check: &ExpiryCheck) -> Result<bool, Fault> {
        let head = self.full_head(place)?.unwrap_or_default();
        if message <= head.floor_seq() {
            return Ok(true);
        }
        let (period, _) = self.period(place, &head, check)?;
        if !period.is_limited() || message > head.seq {
            return Ok(false);
        }
        if head.is_archived(message) {
            return Ok(period.has_expired(&self.archived_position(place, message)?, check.now_ms));
        }
        // If the local log lacks the message, check its first entry: the message is even older.
        let seq = message.max(head.seq_before_first() + 1);
        let (header, _) = self.entry(place, &head, seq)?;
        let at_ms = match seq == message {
            true => period.text_expires_at(&header),
            false => period.expires_at(&header),
        };
        Ok(at_ms.is_some_and(|ms| ms <= check.now_ms))
    }

    /// Reads the entry `seq` from the local log, and verifies it against the hash chain.
    fn entry(
        &self,
        place: &Place,
        head: &Head,
        seq: u64,
    ) -> Result<(EntryHeader, SealedEntry), Fault> {
        let page = Page {
            after: seq - 1,
            before: seq + 1,
            limit: 1,
            max_bytes: 1,
            backward: false,
        };
        let found = self.proven(place, head, &page)?;
        let sealed = found.runs.iter().find_map(|run| run.get(seq));
        let entry = sealed.and_then(|sealed| Some((sealed.decode_header().ok()?, sealed.clone())));
        entry.ok_or_else(|| Code::NotHere.into())
    }
}

#[cfg(test)]
mod tests;
