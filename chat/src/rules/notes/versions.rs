//! The earlier texts of a note. They have a row of their own, which most writes do not change.

use std::collections::BTreeSet;

use folkmoot_crdt::note::Accepted;
use folkmoot_wire::limits;
use folkmoot_wire::proto::{NoteMoment, NoteVersion, NoteVersionsValue};
use folkmoot_wire::row::RowKey;

use crate::answer::ApplyError;
use crate::state::group::Group;

/// A write that replaces at least this many bytes counts as more than the correction of a word.
const LARGE_DELETION: usize = 10;
/// Deletions below `LARGE_DELETION` create at most one version in this interval.
const CORRECTIONS_MS: u64 = 60_000;
/// `retention_score` treats a younger version as if it had this age, so that a burst of writes
/// displaces only its own versions.
const RECENT_MS: u64 = 3_600_000;

/// Stores the text from before a write as a version, if the write deletes some of it. Returns the
/// total bytes of the stored versions, or 0 if it added none.
pub(super) fn keep(
    group: &mut Group,
    id: u64,
    write: &Accepted,
    moment: NoteMoment,
) -> Result<usize, ApplyError> {
    let replaced = replaced_bytes(write.before.as_bytes(), write.text.as_bytes());
    if replaced == 0 || write.before.trim_ascii().is_empty() {
        return Ok(0);
    }
    let (key, now_ms) = (RowKey::NoteVersions(id), group.now()?.millis());
    let mut value: NoteVersionsValue = group.row_or_default(key)?;
    let versions = &mut value.versions;
    let is_fresh = |last: &NoteVersion| now_ms < last.replaced_ms + CORRECTIONS_MS;
    if replaced < LARGE_DELETION && versions.first().is_some_and(is_fresh) {
        return Ok(0);
    }
    let version = NoteVersion {
        text: write.before.clone(),
        replaced_ms: now_ms,
        replaced: Some(moment),
    };
    versions.insert(0, version);
    while versions.len() > limits::NOTE_VERSIONS || bytes(versions) > limits::NOTE_VERSIONS_BYTES {
        let oldest_first = (1..versions.len()).rev();
        let least = oldest_first.min_by_key(|at| retention_score(versions, *at, now_ms));
        versions.remove(least.unwrap_or(0));
    }
    let stored = bytes(versions);
    value.change += 1;
    group.put(key, value)?;
    Ok(stored)
}

/// Empties the row of a note's versions. Deleting the row would not reach the new home of a group
/// that is moving.
pub(super) fn erase(group: &mut Group, id: u64) -> Result<(), ApplyError> {
    let key = RowKey::NoteVersions(id);
    let Some(mut value) = group.row::<NoteVersionsValue>(key)? else {
        return Ok(());
    };
    value.versions.clear();
    value.change += 1;
    group.put(key, value)
}

fn bytes(versions: &[NoteVersion]) -> usize {
    versions.iter().map(|version| version.text.len()).sum()
}

/// The length of the part of `before` from the first to the last difference.
fn replaced_bytes(before: &[u8], after: &[u8]) -> usize {
    let start = before.iter().zip(after).take_while(|(a, b)| a == b).count();
    let backwards = before[start..]
        .iter()
        .rev()
        .zip(after[start..].iter().rev());
    before.len() - start - backwards.take_while(|(a, b)| a == b).count()
}

/// Rates how valuable the version at index `at` is. That version must not be the newest. The rating
/// rises with the bytes of its lines that the next newer version lacks, and with the time since the
/// next older version, relative to its own age.
fn retention_score(versions: &[NoteVersion], at: usize, now_ms: u64) -> u64 {
    let (next, version) = (&versions[at - 1], &versions[at]);
    let kept: BTreeSet<&str> = next.text.lines().collect();
    let lost = version.text.lines().filter(|line| !kept.contains(line));
    let previous_ms = versions.get(at + 1).map_or(0, |older| older.replaced_ms);
    let age_ms = now_ms.saturating_sub(version.replaced_ms).max(RECENT_MS);
    let distance_ms = version.replaced_ms.saturating_sub(previous_ms).min(age_ms);
    lost.map(str::len).sum::<usize>() as u64 * (distance_ms.saturating_mul(1_000_000) / age_ms)
}
