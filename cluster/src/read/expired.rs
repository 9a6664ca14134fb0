//! Hides entries that have expired, so that readers do not notice the time until the cut, nor a
//! hold.

use folkmoot_storage::Place;
use folkmoot_wire::expiry::{self, Period};
use folkmoot_wire::proto::{EntryHeader, ExpiryCheck, Floor, Head, SealedEntry, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault};

use crate::read::local_reads::LocalReads;
use crate::read::log_proof::Page;

/// The entries of a copy that readers do not get.
#[derive(Debug, Default)]
pub(super) struct Hidden {
    /// The floor that a cut would set now, if it is higher than that of the copy.
    pub(super) floor: Option<Floor>,
    /// The newest entry is an expired message. It stays, without its text.
    pub(super) newest: bool,
}

impl LocalReads {
    fn period(&self, place: &Place, head: &Head, check: &ExpiryCheck) -> Result<Period, Fault> {
        let limits = check.limits.unwrap_or_default();
        Ok(
            match self.row(place, &RowKey::Group)?.and_then(|row| row.value) {
                Some(row::Value::Group(value)) => Period::of(&place.group, &value, head, &limits),
                _ => Period::default(),
            },
        )
    }

    /// Whether entries of the group can expire by its period.
    ///
    /// # Errors
    /// When the store fails.
    pub(crate) fn has_period(&self, place: &Place, check: &ExpiryCheck) -> Result<bool, Fault> {
        let head = self.full_head(place)?.unwrap_or_default();
        Ok(self.period(place, &head, check)?.is_limited())
    }

    /// What has expired in the copy with this head. Without a check, nothing has.
    pub(super) fn hidden(
        &self,
        place: &Place,
        head: &Head,
        check: Option<&ExpiryCheck>,
    ) -> Result<Hidden, Fault> {
        let Some(check) = check else {
            return Ok(Hidden::default());
        };
        let period = self.period(place, head, check)?;
        if !period.is_limited() {
            return Ok(Hidden::default());
        }
        let begins = head.seq_before_first();
        let last = expiry::last_expired(begins, head.seq, |seq| {
            let (header, _) = self.entry(place, head, seq)?;
            Ok::<_, Fault>(period.has_expired(&header, check.now_ms))
        })?;
        let mut hidden = Hidden::default();
        if last == head.seq && last > begins {
            hidden.newest = expiry::message_of(&self.entry(place, head, last)?.0).is_some();
        }
        let floor = last.min(head.seq.saturating_sub(1));
        if floor > begins {
            let (header, sealed) = self.entry(place, head, floor)?;
            hidden.floor = Some(Floor::at(&header, &sealed));
        } else if last > begins {
            // The copy begins late, and everything before it is older still.
            hidden.floor = head.before_first().cloned();
        }
        Ok(hidden)
    }

    /// An entry of the copy, proven by the chain.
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
