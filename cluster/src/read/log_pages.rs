//! Reads pages of a log: the entries of the local replica and, if it lacks the oldest entries,
//! those that were fetched from the home or loaded from the archive. A *cut* deletes the expired
//! entries at the start of a log. The *chain* is the log's running hash.

use folkmoot_ports::{LogRange, refusal};
use folkmoot_storage::{Place, archive, log};
use folkmoot_wire::page::{LogPage, Run};
use folkmoot_wire::proto::{
    Covers, ExpiryCheck, FetchLog, Floor, Head, LogSlice, MemberAuthority, MemberStatus,
    MemberValue, Row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, UserId, limits};

use crate::read::archived_entries::{ArchivedEntries, not_loaded};
use crate::read::entry_cache::{Found, MissingBlock, Source};
use crate::read::expired::Hidden;
use crate::read::local_reads::{LocalReads, storage};
use crate::read::log_proof::{self, Page, ProofError};

/// How to treat the part of a range that precedes the first entry of the local log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum OlderPart {
    /// The older entries are unavailable: a read that needs them fails with `not_here`.
    Missing,
    /// Like `Missing`, but archived entries are skipped. Used to replicate to another node, which
    /// does not get archived entries.
    Unarchived,
    /// This node is a voter, and loads the older entries from the archive.
    Archived,
    /// The older entries are skipped, because the requesting node's replica need not have the
    /// oldest entries either.
    Optional,
    /// The older entries were fetched from the home, and are in the cache.
    Fetched,
}

/// The entries to read.
struct Wanted {
    head: Head,
    page: Page,
    /// Whether entries before the page were deleted.
    gone: bool,
    hidden: Hidden,
    /// The first entry that the reader may see, and that has not expired.
    first: u64,
}

impl LocalReads {
    /// Reads entries of the local replica. The range of seqs in the response ends with the newest
    /// local entry at the latest.
    ///
    /// # Errors
    /// `not_here` when there is no replica, when it ends before the range or starts after its
    /// beginning, or when an entry is corrupt. When the reader is not a member according to this
    /// replica, the error for users with this status.
    pub fn log(&self, place: &Place, range: LogRange) -> Result<LogPage, Fault> {
        self.unexpired_log(place, range, None)
    }

    /// As [`LocalReads::log`], without the entries that have expired according to `check`.
    ///
    /// # Errors
    /// As [`LocalReads::log`].
    pub(crate) fn unexpired_log(
        &self,
        place: &Place,
        range: LogRange,
        check: Option<&ExpiryCheck>,
    ) -> Result<LogPage, Fault> {
        self.page(place, &range, OlderPart::Missing, check)
    }

    /// Like [`LocalReads::unexpired_log`], but also reads archived entries. Only for voters.
    pub(crate) fn whole_log(
        &self,
        place: &Place,
        range: &LogRange,
        check: Option<&ExpiryCheck>,
        archived: &mut ArchivedEntries,
    ) -> Result<LogPage, Fault> {
        again_after_cut(|| {
            let mut wanted = self.wanted(place, range, OlderPart::Archived, check)?;
            let found = match wanted.head.is_archived(wanted.page.after + 1) {
                true => self.archived(place, &mut wanted, archived)?,
                false => self.proven(place, &wanted.head, &wanted.page)?,
            };
            self.shown(place, wanted, found)
        })
    }

    /// Reads an archived page. It is limited to the entries of one part of the archive.
    fn archived(
        &self,
        place: &Place,
        wanted: &mut Wanted,
        archived: &mut ArchivedEntries,
    ) -> Result<Found, Fault> {
        let (page, snapshot) = (&wanted.page, self.store.snapshot());
        let (first, last) = page.wanted();
        // An empty page needs an entry too, for the chain before it.
        let nearest = if page.backward {
            last.max(first)
        } else {
            first
        };
        let rows = archive::part_and_recalls(&place.keyspace(&*snapshot), &place.group, nearest);
        let rows = rows.map_err(storage)?.ok_or(Code::NotHere)?;
        let (part, _) = &rows;
        let (from, to) = (first.max(part.after() + 1), last.min(part.last));
        let loaded = (from..=to.max(from)).filter_map(|seq| archived.get(&rows, seq));
        let (chains, entries): (Vec<_>, Vec<_>) = loaded.unzip();
        if !archived.missing.is_empty() {
            return Err(not_loaded());
        }
        let all = Run::new(from, &entries);
        let run = match all.fitting(page.max_bytes, page.backward) {
            _ if first > last => Run::new(from, &[]),
            run if run.is_empty() => all.part(nearest, nearest + 1),
            run => run,
        };
        let chain_before = chains.into_iter().nth((run.first() - from) as usize);
        let chain_before = chain_before.ok_or(Code::Internal)?;
        wanted.gone &= run.first() == page.after + 1;
        if let Some(last) = part.position(wanted.hidden.last())
            && last.seq + 1 == run.first()
        {
            wanted.hidden.floor = Some(Floor {
                seq: last.seq,
                count: last.count,
                at_all: last.at_all,
                chain: chain_before.clone(),
            });
        }
        Ok(Found {
            from: run.first(),
            chain_before,
            runs: vec![run],
        })
    }

    /// The blocks that have to be fetched before [`LocalReads::older`] can answer.
    ///
    /// # Errors
    /// As [`LocalReads::log`].
    pub fn missing(&self, place: &Place, range: &LogRange) -> Result<Vec<MissingBlock>, Fault> {
        let wanted = self.wanted(place, range, OlderPart::Fetched, None)?;
        let missing = self.cache.missing(&place.group, &wanted.head, &wanted.page);
        missing.ok_or_else(|| Code::TooLarge.into())
    }

    /// Caches a block that is older than the local replica, or the fact that the block is too large
    /// for the cache. Returns false when entries are missing or do not follow from each other.
    pub fn learn(&self, place: &Place, piece: &MissingBlock, slice: &LogSlice) -> bool {
        self.cache.learn(&place.group, piece, slice)
    }

    /// As [`LocalReads::log`], for entries that are older than the local replica and were fetched.
    ///
    /// # Errors
    /// `not_here` when not all of them are in the cache.
    pub fn older(&self, place: &Place, range: &LogRange) -> Result<LogPage, Fault> {
        self.page(place, range, OlderPart::Fetched, None)
    }

    fn page(
        &self,
        place: &Place,
        range: &LogRange,
        before: OlderPart,
        check: Option<&ExpiryCheck>,
    ) -> Result<LogPage, Fault> {
        again_after_cut(|| {
            let wanted = self.wanted(place, range, before, check)?;
            let found = match before {
                OlderPart::Fetched => self.cache.cached_page(&place.group, &wanted.page),
                _ => Some(self.proven(place, &wanted.head, &wanted.page)?),
            };
            self.shown(place, wanted, found.ok_or(Code::NotHere)?)
        })
    }

    /// Builds the page that the reader gets from the entries in `found`, with hidden texts erased.
    fn shown(&self, place: &Place, wanted: Wanted, found: Found) -> Result<LogPage, Fault> {
        let Wanted {
            head,
            page,
            gone,
            hidden,
            first,
        } = wanted;
        let is_missing = found.end() == found.from && page.after + 1 < page.before;
        if is_missing && self.was_replaced(place, &head) {
            return Err(Code::NotHere.into());
        }
        let erases_newest = hidden.newest && found.end() > head.seq;
        let shown = Head {
            floor: hidden.floor.clone().or(head.floor.clone()),
            ..head.clone()
        };
        let slice = LogSlice {
            group: place.group.to_bytes(),
            covers: Some(Covers {
                from: found.from,
                to: found.end() - 1,
            }),
            chain_before: found.chain_before,
            entries: Vec::new(),
            head: Some(shown.for_others()),
            gone,
        };
        let runs = found.runs;
        let mut page = LogPage { slice, runs };
        self.erase_hidden(place, &head, (&hidden, first), &mut page)?;
        if !erases_newest {
            return Ok(page);
        }
        let mut slice = LogSlice::from(page);
        if let Some(newest) = slice.entries.last_mut() {
            *newest = newest.erased();
        }
        Ok(slice.into())
    }

    /// Determines which entries of `range` to read, given the reader's rights, expiry, and the
    /// entries that the local replica has.
    fn wanted(
        &self,
        place: &Place,
        range: &LogRange,
        before: OlderPart,
        check: Option<&ExpiryCheck>,
    ) -> Result<Wanted, Fault> {
        // The head is read before the member row: a user who is removed in the meantime sees no
        // later entries.
        let head = self.full_head(place)?;
        let authority = match &range.reader {
            Some(reader) => self.authority(place, reader)?,
            None => MemberAuthority::default(),
        };
        let head = head.ok_or(Code::NotHere)?;
        let hidden = self.hidden(place, &head, check)?;
        let floor = hidden.last().max(head.floor_seq());
        let (page, gone) = bounded(&head, floor, range, authority.visible_from, before)?;
        if page.after > head.seq {
            // Another replica may have this entry.
            let detail = format!("the copy on this node ends at {}", head.seq);
            return Err(Fault::new(Code::NotHere, detail));
        }
        Ok(Wanted {
            head,
            page,
            gone,
            hidden,
            first: authority.visible_from.max(floor + 1),
        })
    }

    /// The rights of a member, according to the local replica.
    fn authority(&self, place: &Place, reader: &UserId) -> Result<MemberAuthority, Fault> {
        let row = self.row(place, &RowKey::Member(*reader))?;
        let member: MemberValue = row.and_then(Row::content).unwrap_or_default();
        let authority = member.authority.unwrap_or_default();
        match authority.status() {
            MemberStatus::Member => Ok(authority),
            status => Err(refusal(status).into()),
        }
    }

    /// Reads entries and proves them with the chain. Entries that fail the proof never leave
    /// this node.
    pub(super) fn proven(&self, place: &Place, head: &Head, page: &Page) -> Result<Found, Fault> {
        let source = Source {
            store: &place.keyspace(&*self.store),
            cluster: &self.cluster,
            group: &place.group,
            head,
        };
        (self.cache.read(&source, page)).map_err(|why| self.unproven(place, head, why))
    }

    /// Like `proven`, but bypasses the cache, which may not reflect a recent recall yet. Also
    /// returns the seq up to which all recalls are applied to the entries.
    pub(crate) fn uncached(&self, place: &Place, page: &Page) -> Result<(LogSlice, u64), Fault> {
        let snapshot = self.store.snapshot();
        let (read, group) = (place.keyspace(&*snapshot), &place.group);
        let head = log::read_head(&read, group).map_err(storage)?;
        let head = head.filter(|head| head.seq_before_first() <= page.after);
        let head = head.ok_or(Code::NotHere)?;
        let proven = log_proof::read(&read, &self.cluster, group, &head, page);
        let proven = proven.map_err(|why| self.unproven(place, &head, why))?;
        let slice = LogSlice {
            group: group.to_bytes(),
            chain_before: proven.chain_before,
            entries: proven.entries,
            ..LogSlice::default()
        };
        Ok((slice, head.seq))
    }

    /// Converts a failed proof into the reader's error, and queues a damaged log for repair.
    fn unproven(&self, place: &Place, head: &Head, why: ProofError) -> Fault {
        match why {
            ProofError::Store(error) => storage(error),
            ProofError::Damaged { .. } if self.was_replaced(place, head) => Code::NotHere.into(),
            ProofError::Damaged { seq } => {
                self.damaged.add(*place, seq);
                let detail = format!(
                    "entry {seq} is corrupt on this node, which fetches a correct copy from another node"
                );
                Fault::new(Code::NotHere, detail)
            }
        }
    }

    /// Whether the replica was discarded, or replaced by a newer one, since its head was read.
    pub(super) fn was_replaced(&self, place: &Place, head: &Head) -> bool {
        let now = self.full_head(place).ok().flatten().unwrap_or_default();
        now.seq < head.seq || now.seq_before_first() != head.seq_before_first()
    }

    /// Answers a request of another node for stored entries.
    ///
    /// # Errors
    /// As [`LocalReads::log`].
    pub fn fetch_log(&self, place: &Place, fetch: &FetchLog) -> Result<LogSlice, Fault> {
        let before = match fetch.late {
            true => OlderPart::Optional,
            false => OlderPart::Unarchived,
        };
        let page = self.page(place, &range_of(fetch)?, before, fetch.expiry.as_ref());
        page.map(LogSlice::from)
    }
}

/// Converts another node's `FetchLog` request into the range to read.
pub(crate) fn range_of(fetch: &FetchLog) -> Result<LogRange, Fault> {
    let reader = (!fetch.reader.is_empty()).then(|| UserId::from_slice(&fetch.reader));
    Ok(LogRange {
        after: fetch.after,
        before: fetch.before,
        limit: fetch.limit,
        max_bytes: fetch.max_bytes as usize,
        backward: fetch.backward,
        reader: (reader.transpose())
            .map_err(|error| Fault::new(Code::Invalid, error.to_string()))?,
    })
}

/// Runs `read`, and retries it once after `not_here`, which a concurrent cut can cause.
pub(super) fn again_after_cut<T>(mut read: impl FnMut() -> Result<T, Fault>) -> Result<T, Fault> {
    match read() {
        Err(fault) if fault.code == Code::NotHere => read(),
        result => result,
    }
}

/// Clamps a range to the entries that the reader may see and that the local log has. Also returns
/// whether requested entries before the result were deleted.
fn bounded(
    head: &Head,
    floor: u64,
    range: &LogRange,
    visible_from: u64,
    before: OlderPart,
) -> Result<(Page, bool), Fault> {
    let end = match range.before {
        0 => head.seq,
        before => (before - 1).min(head.seq),
    };
    let mut page = Page {
        after: range.after.max(visible_from.saturating_sub(1)),
        before: end.saturating_add(1),
        limit: range.limit.clamp(1, limits::PAGE_ENTRIES) as usize,
        max_bytes: range.max_bytes.clamp(1, limits::PAGE_BYTES),
        backward: range.backward,
    };
    let begins = head.seq_before_first();
    let floor = match before {
        OlderPart::Unarchived | OlderPart::Optional => floor.max(head.seq_before_stored()),
        _ => floor,
    };
    if before == OlderPart::Archived && begins == head.seq_before_stored() {
        // Stop at the archive's boundary: reading the newest entries must not depend on the bucket.
        if begins > floor && range.backward && end > begins {
            page.after = page.after.max(begins);
        }
    } else if begins > floor && before != OlderPart::Fetched {
        let left_out = before == OlderPart::Optional;
        if left_out || range.backward {
            page.after = page.after.max(begins);
        }
        // The home of the group has the remaining entries.
        if !left_out && (page.after < begins || end <= begins) {
            let detail = format!("the copy on this node starts after entry {begins}");
            return Err(Fault::new(Code::NotHere, detail));
        }
    }
    let gone = page.wanted().0 <= floor;
    page.after = page.after.max(floor);
    Ok((page, gone))
}
