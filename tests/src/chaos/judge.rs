//! Compares the data of all nodes at the end with the messages that were sent.

use std::collections::{BTreeMap, HashMap};
use std::path::Path;
use std::time::Duration;

use anyhow::Context;
use folkmoot_client::GroupId;
use folkmoot_demo::cluster::Cluster;
use folkmoot_demo::replay::Replay;
use folkmoot_demo::verify::{self, Witness, agree_on, read_proven, write_lines};
use folkmoot_ops::entry_line::EntryLine;
use folkmoot_ops::open_offline;

use super::field::Field;
use super::ledger::{Lane, Ledger, Outcome};
use super::listeners::Listeners;

/// When all faults are over, all nodes have the same data within this time.
const AGREE: Duration = Duration::from_secs(90);
const LISTED: usize = 20;

/// While the nodes run: checks that all reach the same state, and that all listeners
/// have read everything.
pub async fn online(
    cluster: &Cluster,
    replays: &[std::sync::Arc<Replay>],
    groups: &[GroupId],
    listeners: &Listeners,
) -> Vec<String> {
    let mut wrong = Vec::new();
    for replay in replays {
        for group in &replay.groups {
            // Refused messages are checked elsewhere.
            let entries = group
                .entries()
                .saturating_sub(replay.refused.lock().len() as u64);
            if let Err(error) = agree_on(cluster, group.id, entries, AGREE).await {
                wrong.push(format!("{}: {error:#}", group.name));
            }
        }
    }
    for group in groups {
        match agree_on(cluster, *group, 1, AGREE).await {
            Ok(seq) => wrong.extend(read_up_to(listeners, *group, seq).await),
            Err(error) => wrong.push(format!("the publishers' {group}: {error:#}")),
        }
    }
    wrong
}

/// Listeners that have not read all of a group after a while.
async fn read_up_to(listeners: &Listeners, group: GroupId, seq: u64) -> Vec<String> {
    let end = tokio::time::Instant::now() + AGREE;
    loop {
        let behind = listeners.behind(group, seq);
        if behind.is_empty() || tokio::time::Instant::now() > end {
            return behind;
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

/// After all nodes have stopped: checks the data in each folder.
///
/// # Errors
/// If a folder cannot be read.
pub fn offline(
    field: &Field,
    replays: &[std::sync::Arc<Replay>],
    groups: &[GroupId],
    ledger: &Ledger,
    cluster: &str,
    export: &Path,
) -> anyhow::Result<Vec<String>> {
    let folders: Vec<_> = (field.machines.iter())
        .map(|machine| (machine.name(), machine.disk.data()))
        .collect();
    let witnesses: Vec<Witness<'_>> = (folders.iter())
        .map(|(name, folder)| Witness { name, folder })
        .collect();
    let mut wrong = Vec::new();
    for replay in replays {
        wrong.extend(verify::offline(replay, &witnesses, Some(export), false)?.problems);
    }
    let id = hex::decode(cluster).context("the cluster's id")?;
    let id = <[u8; 16]>::try_from(id.as_slice()).context("the cluster's id")?;
    // For each group, the first node that was read, and its chain.
    let mut firsts: Vec<Option<(String, String)>> = vec![None; groups.len()];
    // Opening a store takes long, so each is opened once.
    for (name, folder) in &folders {
        let store = open_offline(folder)?;
        for (number, (group, first)) in groups.iter().zip(&mut firsts).enumerate() {
            let held = match read_proven(&store, &id, group) {
                Ok(held) => held,
                Err(error) => {
                    wrong.push(format!("{group} on {name}: {error:#}"));
                    continue;
                }
            };
            let name_of_group = format!("publishers-{}", number + 1);
            write_lines(&export.join(name), &name_of_group, &held.lines)?;
            match &*first {
                None => {
                    wrong.extend(of_ledger(ledger, number, &held.lines));
                    *first = Some(((*name).to_owned(), held.chain));
                }
                Some((other, chain)) if *chain != held.chain => {
                    wrong.push(format!("{group} differs between {name} and {other}"));
                }
                Some(_) => {}
            }
        }
    }
    Ok(wrong)
}

/// Checks the log of a group: acknowledged messages are there once, at the promised
/// place; refused ones are not; nothing is duplicated; each publisher's messages are in
/// order.
fn of_ledger(ledger: &Ledger, group: usize, lines: &[EntryLine]) -> Vec<String> {
    let mut wrong = Vec::new();
    let mut found: HashMap<&str, Vec<u64>> = HashMap::new();
    for line in lines.iter().filter(|line| line.kind == "message") {
        found.entry(&line.body).or_default().push(line.seq);
    }
    let mut last: BTreeMap<Lane, u64> = BTreeMap::new();
    let messages = ledger.messages();
    for message in messages.iter().filter(|m| m.lane.group == group) {
        let seqs = found.remove(message.text.as_str()).unwrap_or_default();
        let said = &message.text;
        match (&message.outcome, seqs.as_slice()) {
            (_, [_, _, ..]) => wrong.push(format!("{said} is duplicated: {seqs:?}")),
            (Outcome::Acknowledged { seq, .. }, [one]) if seq == one => {}
            (Outcome::Acknowledged { seq, .. }, _) => {
                wrong.push(format!("{said}: acknowledged as {seq}, found at {seqs:?}"));
            }
            (Outcome::Refused(why), [one]) => {
                wrong.push(format!("{said}: refused ({why}), found at {one}"));
            }
            (Outcome::Open, _) => wrong.push(format!("{said} never had an outcome")),
            (Outcome::Refused(_) | Outcome::Unknown(_), _) => {}
        }
        if let [one] = seqs.as_slice() {
            let before = last.insert(message.lane, *one);
            if before.is_some_and(|before| before > *one) {
                let before = before.unwrap_or_default();
                wrong.push(format!(
                    "{said}, at {one}, overtook an earlier message of the same publisher, at {before}"
                ));
            }
        }
    }
    wrong.extend(
        found
            .keys()
            .map(|text| format!("no publisher sent {text:?}")),
    );
    if wrong.len() > LISTED {
        let more = wrong.len() - LISTED;
        wrong.truncate(LISTED);
        wrong.push(format!("and {more} more"));
    }
    wrong
}

#[cfg(test)]
mod tests;
