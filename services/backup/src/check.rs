//! Checks, with only the public key, that a backup is complete and unchanged.

use futures_util::stream::{self, StreamExt, TryStreamExt};

use crate::catalog::Catalog;
use crate::contents::Point;
use crate::names::{ARCHIVED, FILES, KITS, WEEKS, label_of};
use crate::repository::{AT_ONCE, Damaged, Repository};
use crate::{files, kit};

/// A report names at most this many problems, and only counts the others.
const LISTED_MAX: usize = 100;
/// Grace period for an incomplete file, in milliseconds: if its last part is more recent than this,
/// a node may still be copying it.
const COPYING_MS: u64 = 3_600_000;

/// The result of a check.
#[derive(Debug, Default)]
pub struct Report {
    pub objects: usize,
    pub bytes: u64,
    /// The first problems.
    problems: Vec<String>,
    problem_count: usize,
}

impl Report {
    /// Adds a problem.
    pub fn note(&mut self, problem: String) {
        self.problem_count += 1;
        if self.problems.len() < LISTED_MAX {
            self.problems.push(problem);
        }
    }

    /// Returns this report if it has no problems.
    ///
    /// # Errors
    ///
    /// An error with one line for each of the first problems.
    pub fn passed(self) -> anyhow::Result<Self> {
        let (count, lines) = (self.problem_count, self.problems.join("\n"));
        anyhow::ensure!(count == 0, "the backup has problems ({count}):\n{lines}");
        Ok(self)
    }
}

/// Reads every object, and checks that nothing is missing between them.
///
/// # Errors
/// When the folder or the server fails. Damage is in the report.
pub async fn check(repository: &Repository, now_ms: u64) -> anyhow::Result<Report> {
    let (storage, mut report) = (&repository.storage, Report::default());
    let (weeks, files) = (storage.list(WEEKS).await?, storage.list(FILES).await?);
    let (kits, archived) = (storage.list(KITS).await?, storage.list(ARCHIVED).await?);
    let mut names = Vec::new();
    for object in [&weeks, &files, &kits, &archived].into_iter().flatten() {
        if label_of(&object.name).is_some() {
            report.bytes += object.size;
            names.push(object.name.clone());
        }
    }
    report.objects = names.len();
    let reads = stream::iter(names).map(|name| damage_of(repository.clone(), name));
    let mut reads = reads.buffer_unordered(AT_ONCE).boxed();
    while let Some(damage) = reads.try_next().await? {
        if let Some(damage) = damage {
            report.note(damage);
        }
    }
    // A listing is not atomic, so list again: whatever an object in the first listing needs is sure
    // to be in the second.
    let (earlier, later) = (Catalog::of(weeks), Catalog::read(storage).await?);
    check_points(repository, &earlier, &later, &mut report).await?;
    check_newest_logs(&earlier, &later, &mut report);
    if later.periods().is_empty() {
        report.note("the backup has no time that all shards can be restored to".to_owned());
    }
    if kit::list(storage).await?.is_empty() {
        report.note(kit::NO_KIT.to_owned());
    }
    for (name, copy) in files::copies(files) {
        let is_settled = copy.changed_ms + COPYING_MS < now_ms && !copy.is_deleted_at(now_ms);
        if is_settled && !copy.is_complete() && copy.given_up.is_none() {
            report.note(format!("the backup lacks parts of the file {name}"));
        }
    }
    Ok(report)
}

/// Returns the damage of an object, if any. A missing object does not count as damaged, because
/// nodes delete old ones.
async fn damage_of(repository: Repository, name: String) -> anyhow::Result<Option<String>> {
    match repository.find(&name).await {
        Ok(_) => Ok(None),
        Err(error) => Ok(Some(error.downcast::<Damaged>()?.to_string())),
    }
}

/// Reports each page that a saved state in the `earlier` listing needs and the `later` one lacks.
async fn check_points(
    repository: &Repository,
    earlier: &Catalog,
    later: &Catalog,
    report: &mut Report,
) -> anyhow::Result<()> {
    let shards = earlier.series.values().flat_map(|shards| shards.values());
    let points = Vec::from_iter(shards.flat_map(|objects| &objects.points));
    for point in points {
        let name = &point.name;
        let point: Point = match repository.find(name).await {
            Ok(Some(json)) => serde_json::from_slice(&json)?,
            Err(error) if !error.is::<Damaged>() => return Err(error),
            _ => continue,
        };
        for page in point.pages {
            if !later.pages.contains_key(&page) {
                report.note(format!("{page} is missing, which {name} needs"));
            }
        }
    }
    Ok(())
}

/// Reports gaps in each shard's log after its newest state. Earlier gaps are not reported: they
/// only shorten the restorable periods, and an outage can cause them.
fn check_newest_logs(earlier: &Catalog, later: &Catalog, report: &mut Report) {
    let Some((series, shards)) = earlier.series.last_key_value() else {
        return;
    };
    for (id, objects) in shards {
        let now = later.series.get(series).and_then(|shards| shards.get(id));
        let (Some(now), Some(saved)) = (now, objects.last_index()) else {
            continue;
        };
        let state = now.points.last().map(|point| point.index);
        let reached = now.chain(state.or(now.first_index()).unwrap_or(0)).last;
        if reached < saved {
            report.note(format!(
                "a piece of the log of shard {id} is missing after entry {reached}: `folkmoot backup now --state` makes the backup complete from now on"
            ));
        }
    }
}
