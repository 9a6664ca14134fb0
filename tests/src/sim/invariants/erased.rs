//! No store has a text, the name or the `sub` of an erased person, once their sweep and all holds have
//! ended. A sweep removes all earlier messages of its person, and none of anybody else.

use folkmoot_storage::{Direction, Table};
use folkmoot_wire::proto::Kind;
use folkmoot_wire::{GroupId, UserId};

use super::End;
use crate::sim::quiet;
use crate::sim::world::World;

/// What the name, the `sub` and each text of the author with this number contain.
#[must_use]
pub fn trace_of(author: usize) -> String {
    format!("trace-of-author-{author}")
}

/// Where a running node, or an object that a row names, still has something of this author. Raft logs
/// are left to the tests with real files.
#[must_use]
pub fn remains(world: &World, author: usize) -> Option<String> {
    let trace = trace_of(author);
    let has_trace = |bytes: &[u8]| {
        bytes
            .windows(trace.len())
            .any(|part| part == trace.as_bytes())
    };
    for (machine, _) in world.nodes() {
        for table in Table::ALL.into_iter().filter(|table| *table != Table::Raft) {
            let pairs = match machine.copies().scan(
                table,
                &[],
                &[u8::MAX; 64],
                usize::MAX,
                Direction::Forward,
            ) {
                Ok(pairs) => pairs,
                Err(error) => return Some(error.to_string()),
            };
            if let Some((key, value)) = pairs
                .iter()
                .find(|(key, value)| has_trace(key) || has_trace(value))
            {
                let index = machine.index;
                return Some(format!(
                    "machine {index} has author {author} in {table:?}: {key:x} = {value:?}"
                ));
            }
        }
    }
    let bucket = world.bucket.as_ref()?;
    quiet::home_disks(world)
        .into_iter()
        .find_map(|(home, disk)| {
            let mut archived = bucket.archived(disk, &home.place).ok()?.into_iter();
            let found =
                archived.find(|it| has_trace(&it.stored.header) || has_trace(&it.stored.body))?;
            let (seq, group) = (found.seq, home.place.group);
            Some(format!(
                "an object has author {author} in entry {seq} of {group}"
            ))
        })
}

/// Checks the sweep of `swept`, who wrote the first message in each of their groups before it, and that
/// no sweep has touched the `spared`.
pub fn check_sweep(end: &End<'_>, groups: &[GroupId], swept: UserId, spared: &[UserId]) {
    let findings = end.findings.under("erased");
    for (group, log) in end.logs.iter().filter(|(group, _)| groups.contains(group)) {
        let is_of =
            |user: UserId, seq: u64| log.headers[seq as usize - 1].sender == user.to_bytes();
        let recalls = log
            .headers
            .iter()
            .filter(|header| header.kind() == Kind::Recall && header.sender.is_empty());
        let mut last_swept = 0;
        for seq in recalls.map(|recall| recall.target) {
            findings.check(!spared.iter().any(|user| is_of(*user, seq)), || {
                format!("a sweep took entry {seq} of {group} from the wrong person")
            });
            if is_of(swept, seq) {
                last_swept = last_swept.max(seq);
            }
        }
        let entries = log.headers.iter().zip(&log.entries);
        let messages = entries
            .filter(|(header, _)| header.kind() == Kind::Message && is_of(swept, header.seq));
        for (position, (header, entry)) in messages.enumerate() {
            let may_be_later = position > 0 && header.seq > last_swept;
            findings.check(entry.is_erased() || may_be_later, || {
                format!("a sweep has left message {} of {group}", header.seq)
            });
        }
    }
}
