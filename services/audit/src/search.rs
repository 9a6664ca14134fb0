//! Lists the actions in the audit logs of all regions, the newest first.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::LogRange;
use folkmoot_wire::proto::LogSlice;
use folkmoot_wire::{Code, Fault, GroupId, RegionId, limits};
use futures_util::future::join_all;
use tokio::time::timeout;

use super::{AuditLog, Entry, Outcome};
use crate::api::{AuditAction, AuditFilter, AuditPage};
use crate::export;

/// How long a page waits for a region.
const REGION_WAIT: Duration = Duration::from_secs(3);
/// The source number of this node's backlog. The other sources are numbered by their region ids.
const BACKLOG: u16 = 0;
/// Number of actions on a page if the filter sets no limit.
const LIMIT: usize = 50;

/// Whether the entry matches the filter. `pseudonym` is what the log contains in place of the
/// filter's target, if that is a name.
fn selects(filter: &AuditFilter, pseudonym: &str, entry: &Entry) -> bool {
    let is = |wanted: &str, value: Option<&str>| wanted.is_empty() || value == Some(wanted);
    let is_part = |part: &str| part == filter.target || part == pseudonym;
    let is_target = filter.target.is_empty()
        || entry.target.split(' ').any(is_part)
        || (entry.target.strip_prefix(filter.target.as_str()))
            .is_some_and(|rest| rest.is_empty() || rest.starts_with(' '))
        || entry.new.get(&filter.target).is_some();
    is(&filter.person, entry.person.as_deref())
        && is(&filter.key, entry.key.as_deref())
        && is_target
        && entry.action.starts_with(&filter.action)
        && entry.time_ms >= filter.since_ms
        && (filter.until_ms == 0 || entry.time_ms < filter.until_ms)
}

/// A part of one region's record, or of the backlog.
#[derive(Debug, Default)]
struct Source {
    /// The entries with their positions (a seq, or a number in the backlog), the newest first.
    entries: VecDeque<(u64, Entry)>,
    /// The position of the oldest entry that was read, if there are earlier ones to search.
    earlier: Option<u64>,
    /// The ids of the actions whose result entry is newer than this part.
    finished: BTreeSet<String>,
}

impl AuditLog {
    /// Reads a page of matching actions, and leaves `names` empty. The page is short if few of the
    /// examined entries match.
    pub async fn search(&self, filter: &AuditFilter) -> Result<AuditPage, Fault> {
        let placement = self.cluster_port.placement();
        let regions = placement.state().regions.iter();
        let regions = regions.filter(|region| region.made);
        let names: BTreeMap<u16, &str> = regions
            .map(|region| (region.id as u16, region.name.as_str()))
            .collect();
        let places = match filter.from.as_str() {
            "" => {
                let sources = names.keys().copied().chain([BACKLOG]);
                sources.map(|source| (source, u64::MAX)).collect()
            }
            from => parse_places(from)?,
        };
        let mut reads = Vec::new();
        for (&source, &before) in &places {
            if source == BACKLOG || names.contains_key(&source) {
                let read = timeout(REGION_WAIT, self.source(source, before, filter.since_ms));
                reads.push(async move { (source, read.await) });
            }
        }
        let (mut sources, mut unreachable) = (BTreeMap::new(), Vec::new());
        for (source, read) in join_all(reads).await {
            match read {
                Ok(Ok(read)) => drop(sources.insert(source, read)),
                _ => unreachable.extend(names.get(&source).map(|name| (*name).to_owned())),
            }
        }
        Ok(AuditPage {
            unreachable,
            ..merge(sources, filter, &self.pseudonym(&filter.target))
        })
    }

    /// Reads entries of a record, as they are stored.
    pub async fn read(&self, record: GroupId, range: LogRange) -> Result<LogSlice, Fault> {
        match self.cluster_port.log(record, range).await {
            Ok(page) => Ok(page.into()),
            // Nothing has happened in the region yet.
            Err(fault) if fault.code == Code::NotFound => Ok(LogSlice::default()),
            // A node without a replica gets this error for a record that does not exist yet too, so
            // ask the home.
            Err(fault) if fault.code == Code::NotHere => {
                match self.cluster_port.home_head(record).await? {
                    None => Ok(LogSlice::default()),
                    Some(_) => Err(fault),
                }
            }
            Err(fault) => Err(fault),
        }
    }

    /// Reads one page of the backlog or of a region's record, backward from the position `before`.
    async fn source(&self, source: u16, before: u64, since_ms: u64) -> Result<Source, Fault> {
        let most = limits::PAGE_ENTRIES as usize;
        if source == BACKLOG {
            let backlog = Arc::clone(&self.backlog);
            let read = tokio::task::spawn_blocking(move || {
                let later = backlog.newest(before.saturating_add(most as u64), most);
                (backlog.newest(before, most), later)
            });
            let (entries, mut later) = read.await.map_err(|_| Code::Internal)?;
            later.retain(|(number, _)| *number >= before);
            let oldest = entries.last().map(|(number, _)| *number);
            return Ok(Source {
                earlier: oldest.filter(|_| entries.len() == most),
                entries: entries.into(),
                finished: finished(later),
            });
        }
        let record = GroupId::audit_log(RegionId(source));
        let range = |after, before, backward| LogRange {
            backward,
            ..LogRange::between(after, before)
        };
        let is_first_page = before == u64::MAX;
        let end = if is_first_page { 0 } else { before };
        let slice = self.read(record, range(0, end, true)).await?;
        let later = match is_first_page {
            true => LogSlice::default(),
            false => self.read(record, range(before - 1, 0, false)).await?,
        };
        let oldest = slice.entries.first().and_then(|e| e.decode_header().ok());
        // Stop once entries were committed before `since_ms`: their actions began even earlier.
        let oldest = oldest.filter(|header| Hlc::from_u64(header.hlc).millis() >= since_ms);
        Ok(Source {
            earlier: oldest.map(|header| header.seq).filter(|seq| *seq > 1),
            entries: decode(&slice).into_iter().rev().collect(),
            finished: finished(decode(&later)),
        })
    }
}

fn decode(slice: &LogSlice) -> Vec<(u64, Entry)> {
    let entries = slice.entries.iter().filter_map(|sealed| {
        let entry = serde_json::from_str(&export::json_of(sealed)?).ok()?;
        Some((sealed.decode_header().ok()?.seq, entry))
    });
    entries.collect()
}

/// Returns the ids of the actions whose result is among these entries.
fn finished(entries: Vec<(u64, Entry)>) -> BTreeSet<String> {
    let entries = entries.into_iter().map(|(_, entry)| entry);
    let results = entries.filter(|entry| entry.result != Outcome::Unknown);
    results.map(|entry| entry.id).collect()
}

/// Merges the sources into a page, newest entry first, until the page is full or a source has to be
/// read further. Each action appears once, with its result if it has one.
fn merge(mut sources: BTreeMap<u16, Source>, filter: &AuditFilter, pseudonym: &str) -> AuditPage {
    let limit = match filter.limit {
        0 => LIMIT,
        limit => limit.min(limits::PAGE_ENTRIES as usize),
    };
    let mut listed = BTreeSet::new();
    for source in sources.values_mut() {
        listed.append(&mut source.finished);
    }
    let mut entries = Vec::new();
    let is_used_up = |source: &Source| source.entries.is_empty() && source.earlier.is_some();
    while entries.len() < limit && !sources.values().any(is_used_up) {
        // On equal times, prefer the backlog: it can hold an action's result while the record has
        // only its beginning.
        let newest = sources.iter_mut().max_by_key(|(number, source)| {
            let front = source.entries.front();
            front.map(|(_, entry)| (entry.time_ms, **number == BACKLOG))
        });
        let taken =
            newest.and_then(|(number, source)| Some((*number, source.entries.pop_front()?)));
        let Some((number, (place, entry))) = taken else {
            break;
        };
        if listed.insert(entry.id.clone()) && selects(filter, pseudonym, &entry) {
            let seq = (number != BACKLOG).then_some(place);
            entries.push(AuditAction { seq, entry });
        }
    }
    let places = sources.iter().filter_map(|(number, source)| {
        let unlisted = source.entries.iter().find(|(_, e)| !listed.contains(&e.id));
        let before = unlisted.map(|(place, _)| place + 1).or(source.earlier)?;
        Some(format!("{number}-{before}"))
    });
    AuditPage {
        entries,
        next: places.collect::<Vec<_>>().join("_"),
        ..AuditPage::default()
    }
}

/// Parses the cursor of a page: the sources that have more entries, each with the position before
/// which it continues.
fn parse_places(text: &str) -> Result<BTreeMap<u16, u64>, Fault> {
    let place = |part: &str| {
        let (source, before) = part.split_once('-')?;
        let before: u64 = before.parse().ok().filter(|before| *before > 0)?;
        Some((source.parse().ok()?, before))
    };
    let places: Option<_> = text.split('_').map(place).collect();
    places.ok_or_else(|| Fault::new(Code::Invalid, "from: use `next` of the previous page"))
}

#[cfg(test)]
mod tests;
