//! Finds the files of messages. Element names a file `STEM-DATE at TIME (COPY).ENDING`, with the
//! time of its message in the language and the time zone of the person who exports.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use chrono::NaiveDate;

use crate::archive::Archive;

/// Time zones differ by multiples of this many seconds.
const ZONE_STEP_SECONDS: i64 = 15 * 60;

/// A file that a message names.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Wanted {
    pub(super) time_ms: i64,
    /// The file's URL, or else the id of its event. Messages with the same address have the same
    /// file.
    pub(super) address: String,
    /// The possible prefixes of the file's path in the archive.
    pub(super) prefixes: BTreeSet<String>,
    pub(super) size: Option<u64>,
}

/// Parses the end of a file name. Returns the local times, in seconds since 1970, that its
/// ambiguous date can mean, and the number in `(COPY)`, which is 0 if the name has none.
fn times(end: &str) -> (Vec<i64>, u32) {
    let end = match end.rsplit_once('.') {
        Some((start, extension)) if !extension.contains(' ') => start,
        _ => end,
    };
    let (end, copy) = end.rsplit_once(" (").unwrap_or((end, ""));
    let copy = copy.trim_end_matches(')').parse().unwrap_or(0);
    let parts = end.split(|c: char| !c.is_ascii_digit());
    let numbers: Vec<u32> = parts.filter_map(|part| part.parse().ok()).collect();
    let [a, b, c, hour, minute, second] = numbers[..] else {
        return (Vec::new(), copy);
    };
    let hour = match end.to_lowercase().replace('.', "") {
        end if end.ends_with("pm") => hour % 12 + 12,
        end if end.ends_with("am") => hour % 12,
        _ => hour,
    };
    let dates = BTreeSet::from([(c, a, b), (c, b, a), (a, b, c)]).into_iter();
    let times = dates.filter_map(|(year, month, day)| {
        let date = NaiveDate::from_ymd_opt(year.try_into().ok()?, month, day)?;
        Some(
            date.and_hms_opt(hour, minute, second)?
                .and_utc()
                .timestamp(),
        )
    });
    (times.collect(), copy)
}

/// The files with the same prefix and size, and the messages that refer to such a file.
#[derive(Default)]
struct Candidates<'a> {
    wanted: Vec<&'a Wanted>,
    paths: Vec<String>,
    by_time: BTreeMap<i64, BTreeSet<(u32, String)>>,
}

fn index<'a>(archive: &Archive, wanted: &'a BTreeSet<Wanted>) -> Vec<Candidates<'a>> {
    let mut all: BTreeMap<&str, BTreeMap<Option<u64>, Candidates>> = BTreeMap::new();
    for file in wanted {
        for prefix in &file.prefixes {
            let sizes = all.entry(prefix).or_default();
            sizes.entry(file.size).or_default().wanted.push(file);
        }
    }
    for (prefix, sizes) in &mut all {
        for path in archive.paths(prefix) {
            // The archive normalizes paths, so the length of the prefix can differ.
            let end = path.splitn(prefix.matches('-').count() + 1, '-').last();
            let (times, copy) = times(end.unwrap_or_default());
            for size in [None, archive.size(&path)] {
                let Some(alike) = sizes.get_mut(&size) else {
                    continue;
                };
                alike.paths.push(path.clone());
                for time in &times {
                    alike
                        .by_time
                        .entry(*time)
                        .or_default()
                        .insert((copy, path.clone()));
                }
            }
        }
    }
    all.into_values().flat_map(BTreeMap::into_values).collect()
}

/// Returns the path of each file by its address. No two addresses get the same path.
pub(super) fn find(archive: &Archive, wanted: &BTreeSet<Wanted>) -> BTreeMap<String, String> {
    let all = index(archive, wanted);
    let fitting = |zone: i64| {
        all.iter().flat_map(move |alike| {
            alike.wanted.iter().filter_map(move |file| {
                let local_seconds = file.time_ms / 1000 + zone * ZONE_STEP_SECONDS;
                Some((*file, alike.by_time.get(&local_seconds)?))
            })
        })
    };
    // Try first the time zone that matches most names. Daylight saving time can add a second zone.
    let mut zones: Vec<i64> = (-12 * 4..=14 * 4).collect();
    zones.sort_by_cached_key(|zone| (Reverse(fitting(*zone).count()), zone.abs()));
    let (mut found, mut used) = (BTreeMap::new(), BTreeSet::new());
    for (file, paths) in zones.into_iter().flat_map(fitting) {
        if !found.contains_key(&file.address)
            && let Some((_, path)) = paths.iter().find(|(_, path)| !used.contains(path))
        {
            used.insert(path);
            found.insert(file.address.clone(), path.clone());
        }
    }
    // If no time matches, assign a file only if its name and size fit just one message.
    for alike in &all {
        let addresses = alike.wanted.iter().map(|file| &file.address);
        let mut open = addresses.filter(|address| !found.contains_key(*address));
        let mut free = alike.paths.iter().filter(|path| !used.contains(path));
        if let (Some(address), Some(path)) = (open.next(), free.next())
            && open.all(|other| other == address)
            && free.count()
                < alike
                    .wanted
                    .iter()
                    .filter(|file| file.address == *address)
                    .count()
        {
            used.insert(path);
            found.insert(address.clone(), path.clone());
        }
    }
    found
}
