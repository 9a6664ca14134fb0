//! Each row of a part names an object with its entries. Readers get what was committed, whatever the
//! bucket returns, and no text that was recalled. This file has the checks of a running history.

mod healed;
mod usage;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use anyhow::{Context, ensure};
use bytes::Bytes;
use folkmoot_ports::LogRange;
use folkmoot_storage::{Batch, Op, Place, Table, value};
use folkmoot_wire::archive::Part;
use folkmoot_wire::proto::{Kind, LogSlice, Messages, Row, SealedEntry, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, NodeId, UserId, entry, limits};
use parking_lot::Mutex;

use super::retention::Purpose;
use crate::sim::bucket::Bucket;
use crate::sim::findings::Findings;
use crate::sim::sometimes::{Sometimes, State};

/// The names of the invariants.
const PARTS: &str = "parts";
const READERS: &str = "old pages";

/// Watches the writes of all machines, and the answers to readers.
pub struct Archive {
    pub bucket: Arc<Bucket>,
    findings: Findings,
    sometimes: Sometimes,
    groups: Mutex<BTreeMap<GroupId, Written>>,
}

/// All that any machine has written of a group.
#[derive(Default)]
struct Written {
    /// As they were committed.
    entries: BTreeMap<u64, SealedEntry>,
    /// The seq of the first recall of each entry.
    recalls: BTreeMap<u64, u64>,
    /// The entries that must become blank.
    forgotten: BTreeSet<u64>,
    /// The objects that each part has had.
    parts: BTreeMap<u64, BTreeSet<Bytes>>,
}

impl Written {
    fn is_archived(&self, seq: u64) -> bool {
        self.parts.range(seq..).next().is_some()
    }

    /// The first recall that takes the text of an entry.
    fn recall_of(&self, seq: u64, sealed: &SealedEntry) -> Option<u64> {
        let of_message = sealed.edited_message().and_then(|it| self.recalls.get(&it));
        of_message.or(self.recalls.get(&seq)).copied()
    }

    /// Checks an entry from somebody who knows the log up to `known`.
    fn check_recall(&self, seq: u64, sealed: &SealedEntry, known: u64) -> anyhow::Result<()> {
        if let Some(recall) = self
            .recall_of(seq, sealed)
            .filter(|recall| *recall <= known)
        {
            ensure!(
                sealed.is_erased(),
                "entry {seq} has its text after the recall {recall}"
            );
        }
        Ok(())
    }

    /// Checks that an entry is the committed one, and is erased only if it was recalled or can
    /// expire. It must be erased if the log up to `known` has its recall.
    fn check(
        &self,
        group: GroupId,
        seq: u64,
        sealed: &SealedEntry,
        known: u64,
    ) -> anyhow::Result<()> {
        let committed = self.entries.get(&seq);
        let is_same = committed.is_some_and(|committed| match sealed.is_erased() {
            true => committed.blanked() == sealed.blanked(),
            false => committed == sealed,
        });
        ensure!(is_same, "entry {seq} is not the committed one");
        let expires = Purpose::of(&group).is_some() || group.is_record();
        let may_be_erased = expires || self.recall_of(seq, sealed).is_some();
        ensure!(
            may_be_erased || !sealed.is_erased(),
            "entry {seq} is erased without a recall"
        );
        self.check_recall(seq, sealed, known)
    }
}

impl Archive {
    /// A new check.
    #[must_use]
    pub fn new(bucket: Bucket, findings: Findings, sometimes: Sometimes) -> Self {
        Self {
            bucket: Arc::new(bucket),
            findings,
            sometimes,
            groups: Mutex::default(),
        }
    }

    /// Whether one of these checks has failed.
    #[must_use]
    pub fn has_findings(&self) -> bool {
        let all = self.findings.all();
        all.iter()
            .any(|it| [PARTS, READERS].contains(&it.invariant))
    }

    /// The messages of a group that nobody has recalled, in order.
    #[must_use]
    pub fn standing_messages(&self, group: GroupId) -> Vec<u64> {
        let mut groups = self.groups.lock();
        let written = &*groups.entry(group).or_default();
        let messages = written
            .entries
            .iter()
            .filter(|(_, sealed)| sealed.kind() == Kind::Message);
        let seqs = messages.map(|(seq, _)| *seq);
        seqs.filter(|seq| !written.recalls.contains_key(seq))
            .collect()
    }

    /// Checks a batch that a machine has written.
    pub fn look(&self, batch: &Batch) {
        for op in batch {
            if let Op::Put { table, key, value } = op
                && let Ok((place, rest)) = Place::split(key)
            {
                match table {
                    Table::Log => self.see_entry(place.group, value),
                    Table::Rows => self.see_row(place.group, rest, value),
                    _ => None,
                };
            }
        }
    }

    fn see_entry(&self, group: GroupId, stored: &Bytes) -> Option<()> {
        let sealed: SealedEntry = value::decode_value(stored.clone()).ok()?;
        let header = sealed.decode_header().ok()?;
        let mut groups = self.groups.lock();
        let written = groups.entry(group).or_default();
        // A voter may apply a message together with its recall, and another one may not.
        if let Some(known) = written.entries.get_mut(&header.seq) {
            if known.is_erased() && !sealed.is_erased() {
                *known = sealed;
            }
            return None;
        }
        written.entries.insert(header.seq, sealed);
        if header.kind() == Kind::Recall {
            written.recalls.entry(header.target).or_insert(header.seq);
            written
                .forgotten
                .extend(header.forgets.then_some(header.target));
            if written.is_archived(header.target) {
                self.sometimes.saw(State::ArchivedRecalled);
            }
        }
        Some(())
    }

    fn see_row(&self, group: GroupId, key: &[u8], stored: &Bytes) -> Option<()> {
        let RowKey::Part(last) = RowKey::from_slice(key).ok()? else {
            return None;
        };
        let row::Value::Part(value) = value::decode_value::<Row>(stored.clone()).ok()?.value?
        else {
            return None;
        };
        let mut groups = self.groups.lock();
        let objects = groups
            .entry(group)
            .or_default()
            .parts
            .entry(last)
            .or_default();
        if objects.insert(value.object.clone()) {
            self.sometimes.saw(match objects.len() {
                1 => State::PartAdded,
                _ => State::PartReplaced,
            });
            if let Err(error) = self.bucket.entries(group, &Part { last, value }) {
                self.findings
                    .under(PARTS)
                    .add(format!("part {last} of {group}: {error:#}"));
            }
        }
        Some(())
    }

    /// Checks a page. It must obey the recalls up to `reached`, and up to its own head.
    pub fn see_page(&self, node: NodeId, group: GroupId, page: &LogSlice, reached: u64) {
        let known = reached.max(page.head.as_ref().map_or(0, |head| head.seq));
        let covers = page.covers.unwrap_or_default();
        self.judge(node, group, |written| {
            if page.entries.is_empty() || !written.is_archived(covers.from) {
                return Ok(());
            }
            self.sometimes.saw(State::ArchiveRead);
            let count = page.entries.len() as u64;
            ensure!(
                covers.from + count == covers.to + 1,
                "{covers:?} has {count} entries"
            );
            let mut chain = entry::chain_from(&page.chain_before)?;
            for (seq, sealed) in (covers.from..).zip(&page.entries) {
                chain = sealed.verify(&chain, seq)?.1;
                written.check(group, seq, sealed, known)?;
            }
            Ok(())
        });
    }

    /// Checks only the recalls in single messages: no chain protects them from a disk that lies.
    pub fn see_messages(&self, node: NodeId, group: GroupId, found: &Messages, reached: u64) {
        self.judge(node, group, |written| {
            for sealed in found.entries.iter().chain(&found.changes) {
                if let Ok(header) = sealed.decode_header()
                    && written.is_archived(header.seq)
                {
                    written.check_recall(header.seq, sealed, reached)?;
                }
            }
            Ok(())
        });
    }

    fn judge(
        &self,
        node: NodeId,
        group: GroupId,
        check: impl FnOnce(&Written) -> anyhow::Result<()>,
    ) {
        let groups = self.groups.lock();
        let written = groups.get(&group).context("nobody has written it");
        if let Err(error) = written.and_then(check) {
            self.findings
                .under(READERS)
                .add(format!("{group} at node {node}: {error:#}"));
        }
    }
}

/// The page that ends before this entry. It is shorter than some parts, and longer than others.
#[must_use]
pub fn page_before(before: u64, reader: Option<UserId>) -> LogRange {
    LogRange {
        after: 0,
        before,
        limit: 6,
        max_bytes: limits::PAGE_BYTES,
        backward: true,
        reader,
    }
}
