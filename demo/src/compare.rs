//! Compares a log with the script of its replay.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use folkmoot_wire::UserId;

use super::script::{Act, Script, Step};
use folkmoot_ops::entry_line::{EntryLine, kind_name};

/// The report lists at most this many differences per group and only counts the others.
const LISTED_DIFFERENCES_MAX: usize = 10;

/// The user ids of the script's users and of the bridge.
pub(super) struct Cast<'a> {
    pub(super) users: &'a [Option<UserId>],
    pub(super) bridge: UserId,
}

impl Cast<'_> {
    fn id(&self, user: Option<usize>) -> String {
        let id = match user {
            None => Some(self.bridge),
            Some(user) => self.users.get(user).copied().flatten(),
        };
        id.map(|id| id.to_string()).unwrap_or_default()
    }

    /// The entry that a step must create.
    fn expected(&self, step: &Step) -> ComparedEntry {
        let mention = match &step.act {
            Act::Message { mention, .. } => *mention,
            _ => None,
        };
        ComparedEntry {
            sender: self.id(step.user),
            kind: kind_name(step.kind()).to_owned(),
            nick: step.nick.clone(),
            body: step.body().to_owned(),
            mentions: mention
                .map(|user| self.id(Some(user)))
                .into_iter()
                .collect(),
        }
    }
}

/// The fields of an entry that the script determines.
#[derive(Debug, Clone, PartialEq, Eq)]
struct ComparedEntry {
    sender: String,
    kind: String,
    nick: String,
    body: String,
    mentions: Vec<String>,
}

impl ComparedEntry {
    fn of(line: &EntryLine) -> Self {
        Self {
            sender: line.sender.clone(),
            kind: line.kind.clone(),
            nick: line.nick.clone(),
            body: line.body.clone(),
            mentions: line.mentions.clone(),
        }
    }
}

/// Lists the differences between a log and its script. The log must begin with the creation
/// of the group and have exactly the entries of the script: with `in_order` in the order of
/// the script, otherwise in the order of each user.
pub(super) fn differences(
    script: &Script,
    cast: &Cast<'_>,
    log: &[EntryLine],
    in_order: bool,
) -> Vec<String> {
    let mut wrong = Vec::new();
    let entries = match log.split_first() {
        Some((first, rest)) if first.kind == "create" => rest,
        _ => {
            wrong.push("the log does not begin with the creation of the group".to_owned());
            log
        }
    };
    if in_order {
        let expected = script.entries().map(|step| cast.expected(step)).collect();
        let found = entries
            .iter()
            .map(|line| (line.seq, ComparedEntry::of(line)))
            .collect();
        compare(String::new(), expected, found, &mut wrong);
    } else {
        by_sender(script, cast, entries, &mut wrong);
    }
    if wrong.len() > LISTED_DIFFERENCES_MAX {
        let more = wrong.len() - LISTED_DIFFERENCES_MAX;
        wrong.truncate(LISTED_DIFFERENCES_MAX);
        wrong.push(format!("and {more} more"));
    }
    wrong
}

/// The expected entries of a user, and the entries in the log with their numbers.
type EntriesOfUser = (Vec<ComparedEntry>, Vec<(u64, ComparedEntry)>);

fn by_sender(script: &Script, cast: &Cast<'_>, log: &[EntryLine], wrong: &mut Vec<String>) {
    let mut senders: BTreeMap<String, EntriesOfUser> = BTreeMap::new();
    for step in script.entries() {
        let entry = cast.expected(step);
        let (expected, _) = senders.entry(entry.sender.clone()).or_default();
        expected.push(entry);
    }
    for line in log {
        let entry = ComparedEntry::of(line);
        let (_, found) = senders.entry(entry.sender.clone()).or_default();
        found.push((line.seq, entry));
    }
    for (sender, (expected, found)) in senders {
        compare(format!("user {sender}: "), expected, found, wrong);
    }
}

fn compare(
    whose: String,
    expected: Vec<ComparedEntry>,
    found: Vec<(u64, ComparedEntry)>,
    wrong: &mut Vec<String>,
) {
    if expected.len() != found.len() {
        wrong.push(format!(
            "{whose}expected {} entries, found {}",
            expected.len(),
            found.len()
        ));
    }
    for (expected, (seq, found)) in expected.into_iter().zip(found) {
        if expected != found {
            wrong.push(format!(
                "{whose}expected {expected:?} at entry {seq}, found {found:?}"
            ));
            // Report only the first difference: later entries are probably shifted, and would all
            // differ too.
            return;
        }
    }
}
