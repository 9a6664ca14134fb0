//! The names of the objects in a backup. They alone say what can be restored. Each ends with a dot
//! and a hash.
//!
//! | name | content |
//! |---|---|
//! | `weeks/WEEK/state/HASH` | a page of the state of a shard |
//! | `weeks/WEEK/points/SHARD/INDEX-TIME` | the pages that make up the state after a log entry |
//! | `weeks/WEEK/log/SHARD/AFTER-LAST` | committed batches |
//! | `weeks/WEEK/log/SHARD/INDEX-at-TIME` | nothing: at this time, the log ended with this entry |
//! | `weeks/WEEK/lost/SHARD/TIME` | nothing: from this time on, the cluster does without the shard |
//! | `kits/TIME` | keys and configuration |
//! | `erased/USER` | nothing: a restore erases this person again |
//! | `files/…` | uploaded files |
//! | `archived/…` | the objects of the archive |

use folkmoot_wire::ShardId;
use serde::{Deserialize, Serialize};

use crate::calendar::{WEEK_MS, day, monday_of, parse_day};

pub(crate) const WEEKS: &str = "weeks";
pub(crate) const KITS: &str = "kits";
pub(crate) const FILES: &str = "files";
/// The folder for the copies of archived objects. It is not called `archive`, because a backup can
/// share its bucket with the originals.
pub(crate) const ARCHIVED: &str = "archived";

/// A continuous sequence of backups, within which each log index refers to only one entry. A
/// restored cluster begins a new series.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Series {
    pub began_ms: u64,
    /// Shards from this number on were created after the series began, so it has their logs from
    /// the start.
    pub first_new_shard: u32,
}

/// The objects of one series from one week, which are deleted together.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Week {
    pub(crate) series: Series,
    pub(crate) monday_ms: u64,
}

impl Week {
    pub(crate) fn of(series: Series, ms: u64) -> Self {
        let monday_ms = monday_of(ms);
        Self { series, monday_ms }
    }

    pub(crate) fn previous(self) -> Self {
        Self::of(self.series, self.monday_ms.saturating_sub(WEEK_MS))
    }

    fn folder(self) -> String {
        let (began_ms, first_new_shard) = (self.series.began_ms, self.series.first_new_shard);
        let monday = day(self.monday_ms);
        format!("{WEEKS}/{monday}_{began_ms}_{first_new_shard}")
    }

    fn parse(text: &str) -> Option<Self> {
        let (monday, series) = text.split_once('_')?;
        let (began_ms, first_new_shard) = series.split_once('_')?;
        let series = Series {
            began_ms: began_ms.parse().ok()?,
            first_new_shard: first_new_shard.parse().ok()?,
        };
        Some(Self::of(series, parse_day(monday)?))
    }

    pub(crate) fn state_folder(self) -> String {
        format!("{}/state", self.folder())
    }

    pub(crate) fn points_folder(self, shard: ShardId) -> String {
        format!("{}/points/{}", self.folder(), shard.0)
    }

    pub(crate) fn log_folder(self, shard: ShardId) -> String {
        format!("{}/log/{}", self.folder(), shard.0)
    }

    /// The name, without its hash, of a [`Kind::Point`].
    pub(crate) fn point(self, shard: ShardId, index: u64, ms: u64) -> String {
        format!("{}/{index}-{ms}", self.points_folder(shard))
    }

    pub(crate) fn log_piece(self, shard: ShardId, after: u64, last: u64) -> String {
        format!("{}/{after}-{last}", self.log_folder(shard))
    }

    /// The name, without its hash, of a [`Kind::Lost`].
    pub(crate) fn lost(self, shard: ShardId, ms: u64) -> String {
        format!("{}/lost/{}/{ms}", self.folder(), shard.0)
    }

    /// The name, without its hash, of a [`Kind::Mark`].
    pub(crate) fn mark(self, shard: ShardId, index: u64, ms: u64) -> String {
        format!("{}/{index}-at-{ms}", self.log_folder(shard))
    }
}

/// The kind of an object in a week, with the fields in its name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    Page,
    /// A saved state of a shard, with its log index and its time.
    Point(ShardId, u64, u64),
    /// A piece of a shard's log, with the index before its first entry and the index of its last
    /// one.
    LogPiece(ShardId, u64, u64),
    /// Records how far a shard's log was saved: the index of its last entry, and the time.
    Mark(ShardId, u64, u64),
    /// Records that a shard was given up, with the time.
    Lost(ShardId, u64),
}

/// Whether another program has left this file among ours: `._NAME` from macOS, `@eaDir` from a NAS,
/// or `~NAME`, `NAME (1)` and `NAME.sync-conflict-…` from a sync tool.
pub(crate) fn is_foreign(name: &str) -> bool {
    let is_marked = |part: &str| part.starts_with(['.', '~', '@', '#']);
    name.split('/').any(is_marked) || name.contains([' ', '(']) || name.contains(".sync-conflict")
}

fn is_hash(text: &str) -> bool {
    text.len() == 32 && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Returns an object's name without its hash, or `None` for a name that no cluster would write.
/// Such files are ignored everywhere.
pub(crate) fn label_of(name: &str) -> Option<&str> {
    let (label, hash) = name.rsplit_once('.')?;
    let ends_in_number = |before: char| {
        let end = label.rsplit_once(before);
        end.is_some_and(|(_, number)| number.parse::<u64>().is_ok())
    };
    let has_form = match label.split_once('/')?.0 {
        WEEKS => parse_label(label).is_some(),
        KITS => ends_in_number('/'),
        FILES | ARCHIVED => ends_in_number('_'),
        _ => false,
    };
    (has_form && is_hash(hash) && !is_foreign(label)).then_some(label)
}

/// Parses the name of an object in a week. Returns `None` for any other name.
pub(crate) fn parse(name: &str) -> Option<(Week, Kind)> {
    parse_label(label_of(name)?)
}

fn parse_label(label: &str) -> Option<(Week, Kind)> {
    let parts: Vec<&str> = label.split('/').collect();
    let (week, folder, shard, numbers) = match parts[..] {
        [WEEKS, week, "state", page] if is_hash(page) => {
            return Some((Week::parse(week)?, Kind::Page));
        }
        [WEEKS, week, "lost", shard, ms] => {
            let kind = Kind::Lost(ShardId(shard.parse().ok()?), ms.parse().ok()?);
            return Some((Week::parse(week)?, kind));
        }
        [WEEKS, week, folder, shard, numbers] => (week, folder, shard, numbers),
        _ => return None,
    };
    let shard = ShardId(shard.parse().ok()?);
    let (first, second) = numbers.split_once('-')?;
    let first = first.parse().ok()?;
    let kind = match (folder, second.strip_prefix("at-")) {
        ("points", None) => Kind::Point(shard, first, second.parse().ok()?),
        ("log", None) => Kind::LogPiece(shard, first, second.parse().ok()?),
        ("log", Some(ms)) => Kind::Mark(shard, first, ms.parse().ok()?),
        _ => return None,
    };
    Some((Week::parse(week)?, kind))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_other_programs_leave_beside_an_object_is_no_object() {
        let series = Series {
            began_ms: 1_772_333_970_000,
            first_new_shard: 1,
        };
        let (week, hash) = (Week::of(series, series.began_ms), "0f".repeat(16));
        for label in [
            format!("{}/{hash}", week.state_folder()),
            week.point(ShardId(1), 2, 3),
            week.log_piece(ShardId(1), 2, 3),
            week.mark(ShardId(1), 2, 3),
            week.lost(ShardId(1), 3),
            format!("{KITS}/5"),
            format!("{FILES}/1/7c/f07c.about_0_1"),
            format!("{FILES}/1/7c/f07c_deleted_5"),
        ] {
            assert_eq!(label_of(&format!("{label}.{hash}")), Some(label.as_str()));
            let (folder, last) = label.rsplit_once('/').unwrap();
            for other in [
                format!("{folder}/._{last}.{hash}"),
                format!("{folder}/~{last}.{hash}"),
                format!("{folder}/@eaDir/{last}.{hash}"),
                format!("{folder} (1)/{last}.{hash}"),
                format!("{label} (1).{hash}"),
                format!("{label}-LAPTOP.{hash}"),
                format!("{label}.sync-conflict-20260301-025930-ABCDEFG.{hash}"),
                format!("{label}.{hash} (1)"),
                format!("{label}.{hash}.partial"),
                format!("{label}.{hash}~"),
            ] {
                assert_eq!(label_of(&other), None, "{other}");
            }
        }
    }
}
