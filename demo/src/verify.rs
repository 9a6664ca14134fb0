//! Checks that all regions have the same logs. First it asks the running nodes; after they
//! have stopped, it reads the data folder of one node per region.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::{BufWriter, Write};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, bail};
use folkmoot_storage::{Read, log};
use folkmoot_wire::entry::{Chain, genesis};
use folkmoot_wire::{GroupId, UserId, limits};
use prost::Message;
use tokio::time::{Instant, sleep};

use super::cluster::Cluster;
use super::compare::{Cast, differences};
use super::regions;
use super::replay::Replay;
use super::report::{GroupReport, HeadReport};
use folkmoot_ops::entry_line::EntryLine;
use folkmoot_ops::open_offline;

const POLL: Duration = Duration::from_millis(200);

/// Waits until all nodes report the same chain for every group.
///
/// # Errors
/// When they differ for longer than `within`. The error names the first difference.
pub async fn agree(cluster: &Cluster, replay: &Replay, within: Duration) -> anyhow::Result<()> {
    for group in &replay.groups {
        let agreed = agree_on(cluster, group.id, group.entries(), within).await;
        agreed.with_context(|| group.name.clone())?;
    }
    Ok(())
}

/// Waits until all nodes report the same chain for a group with at least `entries` entries.
/// Returns the number of its last entry.
///
/// # Errors
/// When they differ for longer than `within`. The error names a difference.
pub async fn agree_on(
    cluster: &Cluster,
    group: GroupId,
    entries: u64,
    within: Duration,
) -> anyhow::Result<u64> {
    let deadline = Instant::now() + within;
    loop {
        match heads(cluster, group, entries).await {
            Ok(seq) => return Ok(seq),
            Err(difference) if Instant::now() > deadline => bail!(difference),
            Err(_) => sleep(POLL).await,
        }
    }
}

/// Returns the seq of the last entry if all nodes agree on the group's head, otherwise the
/// description of a difference.
async fn heads(cluster: &Cluster, group: GroupId, entries: u64) -> Result<u64, String> {
    let mut first: Option<(u64, String)> = None;
    for member in &cluster.members {
        let name = &member.place.name;
        let head = member.place.api.get(&format!("/v1/groups/{group}")).await;
        let head = head.map_err(|error| format!("{name}: {error:#}"))?;
        let seq = head["seq"].as_u64().unwrap_or(0);
        let chain = head["chain"].as_str().unwrap_or_default().to_owned();
        if seq < entries {
            return Err(format!("{name} has {seq} of {entries} entries"));
        }
        match &first {
            None => first = Some((seq, chain)),
            Some(other) if *other == (seq, chain.clone()) => {}
            Some((other, _)) => {
                return Err(format!(
                    "{name} has another chain at entry {seq} (other nodes are at {other})"
                ));
            }
        }
    }
    Ok(first.map_or(0, |(seq, _)| seq))
}

/// A group's log whose chain was verified.
pub struct ProvenLog {
    pub lines: Vec<EntryLine>,
    pub chain: String,
    /// Size of the encoded entries.
    pub bytes: u64,
}

/// Reads a log from a store. Checks that no entry is missing and that the chain begins with
/// the value for this cluster and this group.
pub fn read_proven(
    store: &dyn Read,
    cluster: &[u8; 16],
    group: &GroupId,
) -> anyhow::Result<ProvenLog> {
    let head = log::read_head(store, group)?.context("the folder has no copy of this group")?;
    let mut chain: Chain = genesis(cluster, group);
    let mut proven = ProvenLog {
        lines: Vec::new(),
        chain: String::new(),
        bytes: 0,
    };
    let mut after = 0;
    while after < head.seq {
        let limit = limits::PAGE_ENTRIES as usize;
        let page = log::read_entries(store, group, after, 0, limit, limits::PAGE_BYTES)?;
        if page.is_empty() {
            bail!(
                "the log ends at entry {after}, but its head names entry {}",
                head.seq
            );
        }
        for (seq, entry) in page {
            let (_, next) = entry.verify(&chain, after + 1)?;
            if seq != after + 1 {
                bail!("entry {seq} follows entry {after}");
            }
            chain = next;
            after = seq;
            proven.bytes += entry.encoded_len() as u64;
            let line = EntryLine::of(&entry).context("an entry has no valid header")?;
            proven.lines.push(line);
        }
    }
    if after != head.seq || chain[..] != head.chain[..] {
        bail!(
            "the log ends at entry {after} and does not match its head, which names entry {}",
            head.seq
        );
    }
    proven.chain = hex::encode(chain);
    Ok(proven)
}

/// The result of the check.
pub struct Verified {
    pub groups: Vec<GroupReport>,
    /// Size of the encoded entries of all groups that were not replayed. These are the
    /// private groups of the users; every region of the demo follows them.
    pub other_entry_bytes: u64,
    pub problems: Vec<String>,
}

/// A data folder to check.
pub struct Witness<'a> {
    /// Name of its region or node. The exported logs use this name.
    pub name: &'a str,
    /// Data folder of a stopped node.
    pub folder: &'a Path,
}

/// Reads and compares the logs in these folders. Writes each log to
/// `export/<witness>/<group>.jsonl`. With `in_order`, the entries must have the order of the
/// script.
///
/// # Errors
/// When it cannot read a folder or write a file. A wrong log is not an error: the result
/// lists it as a problem.
pub fn offline(
    replay: &Replay,
    witnesses: &[Witness<'_>],
    export: Option<&Path>,
    in_order: bool,
) -> anyhow::Result<Verified> {
    let cluster = &replay.cluster;
    let first = witnesses.first().context("nothing to read")?;
    let id = hex::decode(&cluster.id).context("the cluster's id")?;
    let id = <[u8; 16]>::try_from(id.as_slice()).context("the cluster's id")?;
    let mut problems = Vec::new();
    let mut groups: Vec<GroupReport> = replay
        .groups
        .iter()
        .map(|group| GroupReport {
            name: group.name.clone(),
            id: group.id.to_string(),
            home: regions::NAMES[group.home].to_owned(),
            lines: group.lines,
            unchanged: group.script.unchanged,
            kinds: BTreeMap::new(),
            heads: BTreeMap::new(),
            entry_bytes: 0,
        })
        .collect();
    for witness in witnesses {
        let name = witness.name;
        let folder = export.map(|export| export.join(name));
        let store = open_offline(witness.folder)?;
        for (group, report) in replay.groups.iter().zip(&mut groups) {
            let proven = match read_proven(&store, &id, &group.id) {
                Ok(proven) => proven,
                Err(error) => {
                    problems.push(format!("{} in {name}: {error:#}", group.name));
                    continue;
                }
            };
            if let Some(folder) = &folder {
                write_lines(folder, &group.name, &proven.lines)?;
            }
            let head = HeadReport {
                seq: proven.lines.len() as u64,
                chain: proven.chain.clone(),
            };
            // Compare the first region's log with the script, and all other logs with the
            // first one: logs with equal chains are equal.
            match report.heads.values().next() {
                Some(first) if *first == head => {}
                Some(first) => problems.push(format!(
                    "{} in {name} ends at entry {} with the chain {}, in other regions at entry {} with the chain {}",
                    group.name, head.seq, head.chain, first.seq, first.chain
                )),
                None => {
                    for line in &proven.lines {
                        *report.kinds.entry(line.kind.clone()).or_default() += 1;
                    }
                    report.entry_bytes = proven.bytes;
                    let users = group.users.lock();
                    let cast = Cast {
                        users: &users,
                        bridge: replay.bridge,
                    };
                    let guests = replay.guests.lock();
                    let guests: BTreeSet<String> = guests.iter().map(UserId::to_string).collect();
                    let mut lines = proven.lines;
                    lines.retain(|line| !guests.contains(&line.sender));
                    let wrong = differences(&group.script, &cast, &lines, in_order);
                    problems.extend(
                        wrong
                            .into_iter()
                            .map(|w| format!("{} in {name}: {w}", group.name)),
                    );
                }
            }
            report.heads.insert(name.to_owned(), head);
        }
    }
    let replayed: BTreeSet<GroupId> = replay.groups.iter().map(|group| group.id).collect();
    let store = open_offline(first.folder)?;
    Ok(Verified {
        groups,
        other_entry_bytes: bytes_of_others(&store, &replayed)?,
        problems,
    })
}

/// Size of the encoded entries of all groups except `these`.
fn bytes_of_others(store: &dyn Read, these: &BTreeSet<GroupId>) -> anyhow::Result<u64> {
    let page = limits::PAGE_ENTRIES as usize;
    let mut bytes = 0;
    let mut last = None;
    loop {
        let heads = log::read_heads(store, last.as_ref(), page)?;
        let Some((end, _)) = heads.last() else {
            return Ok(bytes);
        };
        last = Some(*end);
        let others = heads.iter().filter(|(at, _)| !these.contains(&at.group));
        for (place, head) in others {
            let (keyspace, group) = (place.keyspace(store), &place.group);
            let mut after = 0;
            while after < head.seq {
                let entries =
                    log::read_entries(&keyspace, group, after, 0, page, limits::PAGE_BYTES)?;
                let Some((seq, _)) = entries.last() else {
                    break;
                };
                after = *seq;
                bytes += entries
                    .iter()
                    .map(|(_, entry)| entry.encoded_len() as u64)
                    .sum::<u64>();
            }
        }
    }
}

/// Writes a log to `folder/<group>.jsonl`.
///
/// # Errors
/// When it cannot write the file.
pub fn write_lines(folder: &Path, group: &str, lines: &[EntryLine]) -> anyhow::Result<()> {
    fs::create_dir_all(folder).with_context(|| format!("creating {}", folder.display()))?;
    let path: PathBuf = folder.join(format!("{group}.jsonl"));
    let file = fs::File::create(&path).with_context(|| path.display().to_string())?;
    let mut out = BufWriter::new(file);
    for line in lines {
        serde_json::to_writer(&mut out, line)?;
        out.write_all(b"\n")?;
    }
    out.flush().with_context(|| path.display().to_string())
}
