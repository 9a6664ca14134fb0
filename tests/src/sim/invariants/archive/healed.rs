//! After the faults, old entries leave the stores, objects lose what was recalled, and each node
//! gives its readers all of a log.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Context, ensure};
use folkmoot_ports::{ClusterPort, LogRange};
use folkmoot_storage::log;
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{GetMessages, Kind, LogSlice, SealedEntry};
use futures_util::future::try_join_all;
use tokio::time::{Instant, sleep};

use super::{Archive, PARTS, READERS, page_before};
use crate::sim::bucket::PART_SIZES;
use crate::sim::quiet;
use crate::sim::world::World;

/// A clock that was a minute ahead has made entries that become old as much later.
const WITHIN: Duration = Duration::from_secs(150);
const AGAIN: Duration = Duration::from_secs(3);
/// A cut may overtake a reader, and a copy may be behind for a moment.
const READ_ATTEMPTS: usize = 4;
/// The messages in one request.
const MESSAGES: usize = 10;

/// The entries of a group above its floor.
type Entries = BTreeMap<u64, SealedEntry>;

impl Archive {
    /// Checks that the parts of each group cover its archive.
    pub fn check_parts(&self, world: &World) {
        for (home, disk) in quiet::home_disks(world) {
            if let Err(error) = self.bucket.archived(disk, &home.place) {
                self.findings.under(PARTS).add(format!("{error:#}"));
            }
        }
    }

    /// Checks a cluster in which nobody writes. Nothing holds the entries of `unhindered` back.
    pub async fn check_healed(&self, world: &World, unhindered: &[GroupId]) {
        let end = Instant::now() + WITHIN;
        while let Err(error) = self.check_stored(world, unhindered) {
            if Instant::now() > end {
                return self.findings.under(PARTS).add(format!("{error:#}"));
            }
            sleep(AGAIN).await;
        }
        let mut attempts = 1;
        while let Err(error) = self.read_everywhere(world).await {
            if attempts == READ_ATTEMPTS {
                return self.findings.under(READERS).add(format!("{error:#}"));
            }
            attempts += 1;
            sleep(AGAIN).await;
        }
        if let Err(error) = self.check_usage(world).await {
            self.findings.under(PARTS).add(format!("{error:#}"));
        }
    }

    fn check_stored(&self, world: &World, unhindered: &[GroupId]) -> anyhow::Result<()> {
        let mut groups = self.groups.lock();
        for (home, disk) in quiet::home_disks(world) {
            let (group, head) = (home.place.group, &home.head);
            let left = head.seq - head.seq_before_stored();
            let is_late = unhindered.contains(&group) && left > PART_SIZES.most + PART_SIZES.newest;
            ensure!(!is_late, "{left} old entries of {group} are not archived");
            let written = groups.entry(group).or_default();
            for archived in self.bucket.archived(disk, &home.place)? {
                let (seq, sealed) = (archived.seq, &archived.stored);
                let checked = written.check(group, seq, sealed, head.seq);
                checked.with_context(|| format!("an object of {group}"))?;
                let message = sealed.edited_message().unwrap_or(seq);
                let has_nick = written.forgotten.contains(&message) && !sealed.is_blank();
                ensure!(
                    !has_nick,
                    "entry {seq} of {group} is not blank in its object"
                );
                let has_timer = sealed.erase_at_ms().is_some() && !sealed.is_erased();
                ensure!(
                    !has_timer,
                    "entry {seq} of {group} outlasts its timer in an object"
                );
            }
            for machine in &world.machines {
                for (place, head) in log::copies_of(&*machine.disk, &group)? {
                    let entries = quiet::entries(&*machine.disk, &place);
                    let keeps = entries.iter().any(|(seq, _)| head.is_archived(*seq));
                    ensure!(
                        !keeps,
                        "machine {} keeps archived entries of {group}",
                        machine.index
                    );
                }
            }
        }
        Ok(())
    }

    async fn read_everywhere(&self, world: &World) -> anyhow::Result<()> {
        let mut logs = Vec::new();
        for (home, disk) in quiet::home_disks(world) {
            if home.head.has_archive() {
                let entries = Entries::from_iter(quiet::whole_log(world, disk, &home.place));
                logs.push((home.place.group, entries));
            }
        }
        let mut readers = Vec::new();
        for (machine, node) in world.nodes() {
            for (group, entries) in &logs {
                readers.push(async move {
                    let (port, index) = (&*node.cluster.cluster_port, machine.index);
                    let read = self.read_all(port, *group, entries, index.is_multiple_of(2));
                    read.await
                        .with_context(|| format!("{group} at machine {index}"))
                });
            }
        }
        try_join_all(readers).await.map(drop)
    }

    async fn read_all(
        &self,
        port: &dyn ClusterPort,
        group: GroupId,
        entries: &Entries,
        backward: bool,
    ) -> anyhow::Result<()> {
        let (first, last) = entries
            .keys()
            .next()
            .zip(entries.keys().next_back())
            .context("no entry")?;
        let (mut after, mut before) = (first - 1, last + 1);
        while after + 1 < before {
            let range = LogRange {
                after,
                backward,
                ..page_before(before, None)
            };
            let page = LogSlice::from(port.stored_log(group, range).await?);
            self.see_page(port.node(), group, &page, 0);
            let covers = page.covers.unwrap_or_default();
            let follows = match backward {
                true => covers.to + 1 == before,
                false => covers.from == after + 1,
            };
            ensure!(
                follows && covers.from <= covers.to,
                "the page between {after} and {before} has {covers:?}"
            );
            let at_home = entries
                .range(covers.from..=covers.to)
                .map(|(_, sealed)| sealed);
            let is_same = at_home.eq(&page.entries);
            ensure!(is_same, "the page with {covers:?} differs from the home");
            match backward {
                true => before = covers.from,
                false => after = covers.to,
            }
        }
        read_messages(port, group, entries).await?;
        read_threads(port, group, entries).await
    }
}

/// Each message comes with its recall, or else with its latest edit.
async fn read_messages(
    port: &dyn ClusterPort,
    group: GroupId,
    entries: &Entries,
) -> anyhow::Result<()> {
    let mut changes = BTreeMap::new();
    for kind in [Kind::Edit, Kind::Recall] {
        for sealed in entries.values().filter(|sealed| sealed.kind() == kind) {
            changes.insert(sealed.decode_header()?.target, sealed);
        }
    }
    let messages = entries
        .iter()
        .filter(|(_, sealed)| sealed.kind() == Kind::Message);
    let mut left: Vec<u64> = messages.map(|(seq, _)| *seq).collect();
    while !left.is_empty() {
        let seqs: Vec<u64> = left.iter().copied().take(MESSAGES).collect();
        let wanted = GetMessages {
            seqs: seqs.clone(),
            ..GetMessages::default()
        };
        let found = port.stored_messages(group, wanted).await?;
        let count = found.entries.len();
        let is_enough = count == seqs.len() || (found.more && count > 0);
        ensure!(is_enough, "only {count} of the messages {seqs:?} come");
        for sealed in &found.entries {
            let seq = sealed.decode_header()?.seq;
            let is_same = seqs.contains(&seq) && entries.get(&seq) == Some(sealed);
            ensure!(is_same, "message {seq} differs from the home");
            let is_about = |it: &&SealedEntry| it.decode_header().is_ok_and(|it| it.target == seq);
            let is_latest = found.changes.iter().find(is_about) == changes.get(&seq).copied();
            ensure!(
                is_latest,
                "message {seq} does not come with its latest change"
            );
            left.retain(|other| *other != seq);
        }
    }
    Ok(())
}

/// Each thread has the replies that nobody has recalled, and counts them.
async fn read_threads(
    port: &dyn ClusterPort,
    group: GroupId,
    entries: &Entries,
) -> anyhow::Result<()> {
    let mut threads: BTreeMap<u64, Vec<u64>> = BTreeMap::new();
    for (seq, sealed) in entries {
        if let Some(root) = sealed.decode_header()?.thread_root() {
            threads
                .entry(root)
                .or_default()
                .extend((!sealed.is_erased()).then_some(*seq));
        }
    }
    for (thread, replies) in threads {
        let counted = port.threads(group, thread, thread).await?.threads;
        let count = counted.first().map_or(0, |it| it.replies) as usize;
        ensure!(
            count == replies.len(),
            "thread {thread} counts {count} of {replies:?}"
        );
        // The newest first.
        let mut read: Vec<u64> = Vec::new();
        while read.len() <= count {
            let before = read.last().copied().unwrap_or(0);
            let wanted = GetMessages {
                thread,
                before,
                limit: 3,
                ..GetMessages::default()
            };
            let found = port.stored_messages(group, wanted).await?;
            for sealed in found.entries.iter().rev() {
                read.push(sealed.decode_header()?.seq);
            }
            if !found.more || found.entries.is_empty() {
                break;
            }
        }
        read.reverse();
        ensure!(
            read == replies,
            "thread {thread} has {read:?} instead of {replies:?}"
        );
    }
    Ok(())
}
