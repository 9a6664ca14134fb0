//! The logs of the encrypted conversations: their keys follow each other, each message is
//! encrypted, and the entries alone say who may read it.

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_crdt::hlc::Hlc;
use folkmoot_storage::log;
use folkmoot_wire::proto::{Cipher, EntryHeader, KeyCopy, Kind, Leaf, RekeyBody, SealedEntry, row};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{GroupId, UserId};
use prost::Message;

use super::stage::{Notes, Stage};
use crate::sim::clock::EPOCH_MS;
use crate::sim::invariants::members::{self, Standing};
use crate::sim::invariants::{End, Log};
use crate::sim::quiet;
use crate::sim::sometimes::State;

/// A message or an edit that was not recalled.
pub struct Text {
    pub header: EntryHeader,
    pub entry: SealedEntry,
    /// The users who had been let in, and had not gone since.
    pub readers: BTreeSet<UserId>,
    /// Those of them who have lost the own keys of that time.
    pub lost_by: BTreeSet<UserId>,
}

/// What the nodes have of a conversation.
#[derive(Default)]
pub struct KeyLog {
    pub texts: Vec<Text>,
    pub rekeys: Vec<RekeyBody>,
    /// By the number of their key.
    pub copies: BTreeMap<u64, Vec<KeyCopy>>,
    /// Of each present member.
    pub visible_from: BTreeMap<UserId, u64>,
}

/// Reads and checks the logs, and writes them into the diary.
pub fn read(stage: &Stage, end: &End<'_>) -> BTreeMap<GroupId, KeyLog> {
    let homes = quiet::homes(end.world).into_iter().collect();
    let mut all = BTreeMap::new();
    for (group, log) in end.logs.iter().filter(|(group, _)| group.is_encrypted()) {
        let mut keys = walk(stage, *group, log);
        for &user in log.members.keys() {
            let from = quiet::sees_from(end.world, Some(user), group, &homes);
            keys.visible_from.extend(from.map(|from| (user, from)));
        }
        for machine in &end.world.machines {
            let keyspace = log.place.keyspace(&*machine.disk);
            let rows = log::read_rows_of(&keyspace, group, RowKind::KeyCopies, &[], usize::MAX);
            for (key, row) in rows.unwrap_or_default() {
                if let (RowKey::KeyCopies(number), Some(row::Value::KeyCopies(value))) =
                    (key, row.value)
                {
                    keys.copies.insert(number, value.copies);
                }
            }
        }
        stage.note(format!("{group} is visible from {:?}", keys.visible_from));
        check_answers(stage, *group, log);
        all.insert(*group, keys);
    }
    all
}

fn walk(stage: &Stage, group: GroupId, log: &Log) -> KeyLog {
    let (notes, findings) = (stage.notes.lock(), stage.oracle.findings.under("rekeys"));
    let (mut keys, mut readers, mut lost_by) =
        (KeyLog::default(), BTreeSet::new(), BTreeSet::new());
    for (header, entry) in log.headers.iter().zip(&log.entries) {
        let mut line = format!("{group} {}", describe(&notes, header));
        if header.kind() == Kind::Rekey {
            let rekey = RekeyBody::decode(entry.body.clone()).unwrap_or_default();
            line += &describe_rekey(&notes, &rekey);
            let before = keys
                .rekeys
                .last()
                .map_or((0, 0), |last| (last.number, last.check));
            let follows =
                rekey.number == before.0 + 1 && (rekey.restart || rekey.previous_check == before.1);
            findings.check(follows, || {
                format!("not made from key {}: {line}", before.0)
            });
            if !rekey.restart && rekey.added.iter().any(|leaf| leaf.device == header.device) {
                stage.oracle.sometimes.saw(State::EnteredTree);
            }
            for leaf in &rekey.added {
                let Ok(user) = UserId::from_slice(&leaf.user) else {
                    continue;
                };
                readers.insert(user);
                match notes.of_lost_keys.contains(&leaf.device) {
                    true => lost_by.insert(user),
                    false => lost_by.remove(&user),
                };
            }
            keys.rekeys.push(rekey);
        } else if matches!(header.kind(), Kind::Message | Kind::Edit) && !entry.is_erased() {
            findings.check(header.cipher() == Cipher::Mls, || {
                format!("not encrypted: {line}")
            });
            keys.texts.push(Text {
                header: header.clone(),
                entry: entry.clone(),
                readers: readers.clone(),
                lost_by: lost_by.clone(),
            });
        } else if let (Some(user), Some(Standing::Left | Standing::Banned)) =
            (members::subject(header), members::change(header))
        {
            readers.remove(&user);
        }
        stage.note(line);
    }
    keys
}

/// An acknowledged message has its entry. The SDK handles all refusals that are about keys.
fn check_answers(stage: &Stage, group: GroupId, log: &Log) {
    use folkmoot_wire::Code::{Conflict, Invalid, OldKey, RekeyFirst};
    let notes = stage.notes.lock();
    let mut all = notes
        .said
        .iter()
        .enumerate()
        .filter(|(_, said)| said.group == group);
    let wrong = all.find(|(_, said)| match said.outcome {
        None => false,
        Some(Ok(sent)) => !log.headers.iter().any(|header| {
            header.seq == sent.seq && header.client_msg_id == sent.client_msg_id.to_bytes()
        }),
        Some(Err(Conflict | Invalid | OldKey | RekeyFirst)) => true,
        Some(Err(_)) => notes.permanent.contains(&(group, said.person)),
    });
    if let Some((message, said)) = wrong {
        let findings = stage.oracle.findings.under("committed");
        findings.add(format!("message {message} is lost: {said:?}"));
    }
}

/// One line for an entry.
pub fn describe(notes: &Notes, header: &EntryHeader) -> String {
    let (seq, kind, key) = (header.seq, header.kind(), header.key);
    let ms = Hlc::from_u64(header.hlc).millis().saturating_sub(EPOCH_MS);
    let by = name_of(notes, header.device);
    let subject = notes
        .users
        .iter()
        .find(|(_, user)| user.to_bytes() == header.subject);
    let subject = subject
        .map(|(person, _)| format!(" of p{person}"))
        .unwrap_or_default();
    format!("entry {seq} ({kind:?}{subject} by {by} at {ms} ms, key {key})")
}

fn describe_rekey(notes: &Notes, rekey: &RekeyBody) -> String {
    let names = |leaves: &[Leaf]| {
        Vec::from_iter(leaves.iter().map(|leaf| name_of(notes, leaf.device))).join(" ")
    };
    format!(
        " adds [{}], removes [{}], restart {}, new history key {}",
        names(&rekey.added),
        names(&rekey.removed),
        rekey.restart,
        rekey.new_history_key
    )
}

fn name_of(notes: &Notes, device: u64) -> &str {
    notes
        .devices
        .get(&device)
        .map_or("no device", String::as_str)
}
