//! Lists the team's colleagues and open groups. There is no index for them, so a node scans
//! ("walks") all shards, and caches the result for a while.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_actions::access::{Credential, judge, with_mark};
use folkmoot_actions::{kinds, team};
use folkmoot_ports::{ClusterPort, GroupsWanted};
use folkmoot_wire::limits::team::DIRECTORY;
use folkmoot_wire::proto::{DirectoryEntry, MetaState, ScannedGroup};
use folkmoot_wire::words::search_form;
use folkmoot_wire::{Code, Fault, GroupId};
use tokio::sync::Mutex;
use tokio::time::Instant;

/// A list is cached this long for each user or group that its scan has read, within the bounds
/// `CACHE_TIME`. A small team thus sees a newcomer at once.
const TIME_PER_ITEM: Duration = Duration::from_millis(6);
/// The shortest and the longest time for which a list is cached.
const CACHE_TIME: (Duration, Duration) = (Duration::from_secs(1), Duration::from_secs(60));
/// Maximum number of users or groups that a scan reads, including those that it leaves out.
const SCANNED_MAX: usize = 20 * DIRECTORY;

/// A colleague or an open group.
pub(crate) struct Item {
    /// The name, normalized for searches. Lists are ordered by it, and then by id.
    pub(crate) key: String,
    /// The kind of a user, such as `guest`. Empty for a group.
    pub(crate) kind: String,
    pub(crate) entry: DirectoryEntry,
}

type List = Result<Arc<[Item]>, Fault>;

/// Caches the lists of colleagues and of open groups, each with the time at which it expires.
#[derive(Default)]
pub(crate) struct Directory {
    people: Mutex<Option<(Instant, List)>>,
    groups: Mutex<Option<(Instant, List)>>,
}

impl Directory {
    /// Lists the open groups if `of_groups`, or else the colleagues. Requests that arrive during a
    /// scan wait for it.
    ///
    /// # Errors
    /// `too_large` beyond the limit, or when a shard does not answer.
    pub(crate) async fn list(&self, cluster_port: &dyn ClusterPort, of_groups: bool) -> List {
        let kept = if of_groups {
            &self.groups
        } else {
            &self.people
        };
        let mut kept = kept.lock().await;
        if let Some((until, list)) = &*kept
            && Instant::now() < *until
        {
            return list.clone();
        }
        let mut scanned = 0;
        let list = scan(cluster_port, of_groups, &mut scanned).await;
        let time = match &list {
            Err(fault) if fault.code.temporary() => CACHE_TIME.0,
            _ => (TIME_PER_ITEM * scanned as u32).clamp(CACHE_TIME.0, CACHE_TIME.1),
        };
        *kept = Some((Instant::now() + time, list.clone()));
        list
    }
}

/// Scans all shards for the open groups if `of_groups`, or else for the colleagues. Adds the number
/// of items read to `scanned`, even if it fails.
async fn scan(cluster_port: &dyn ClusterPort, of_groups: bool, scanned: &mut usize) -> List {
    let (placement, now_ms) = (cluster_port.placement(), cluster_port.wall_ms());
    let mut wanted = GroupsWanted::first_page(!of_groups);
    let mut items = Vec::new();
    loop {
        let page = cluster_port.scan_groups(&wanted).await?;
        *scanned += page.groups.len().max(1);
        items.extend(page.groups.into_iter().filter_map(|found| match of_groups {
            true => open_group(found),
            false => colleague(placement.state(), found, now_ms),
        }));
        if items.len() > DIRECTORY || *scanned > SCANNED_MAX {
            let what = if of_groups { "open groups" } else { "people" };
            let detail =
                format!("the team is too large for a directory, which has {DIRECTORY} {what}");
            return Err(Fault::new(Code::TooLarge, detail));
        }
        if page.next.is_empty() {
            items.sort_by(|a: &Item, b| (&a.key, &a.entry.id).cmp(&(&b.key, &b.entry.id)));
            return Ok(items.into());
        }
        wanted.from = page.next;
        // A local scan never waits, so yield to let the node's other tasks run.
        tokio::task::yield_now().await;
    }
}

fn open_group(found: ScannedGroup) -> Option<Item> {
    let value = found.value.filter(|value| value.open && !value.dissolved)?;
    Some(Item {
        key: search_form(&value.name),
        kind: String::new(),
        entry: DirectoryEntry {
            id: found.group,
            name: value.name,
            picture: value.picture,
            members: value.member_count,
            ..DirectoryEntry::default()
        },
    })
}

/// The item for the user whose self group was found. `None` unless the user is a colleague with
/// access and a name, and is not unlisted.
fn colleague(state: &MetaState, found: ScannedGroup, now_ms: u64) -> Option<Item> {
    let user = GroupId::from_slice(&found.group).ok()?.self_user()?;
    let person = with_mark(state, user, found.person?);
    judge(Credential::Standing, &person, now_ms).ok()?;
    let is_shown =
        team::is_colleague(state, &person) && !person.unlisted && !person.name.is_empty();
    is_shown.then(|| Item {
        key: search_form(&person.name),
        kind: kinds::kind_of(state, &person).to_owned(),
        entry: DirectoryEntry {
            id: user.to_bytes(),
            name: person.name,
            picture: person.picture,
            status: person.status,
            ..DirectoryEntry::default()
        },
    })
}
