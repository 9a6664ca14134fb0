//! Rows converge: once the network is quiet, a node with the head of a group has
//! exactly the rows of its digest. The reactions to each message are counted correctly.

use folkmoot_chat::rows::{digest_key, digest_of, fingerprint};
use folkmoot_chat::tally::Tally;
use folkmoot_crdt::digest::RowSetDigest;
use folkmoot_storage::{Direction, Read, Table, keys, log, value};
use folkmoot_wire::proto::Row;

use super::End;
use crate::sim::machine::CLUSTER;

pub(super) fn check(end: &End<'_>) {
    let key = digest_key(&CLUSTER);
    for (group, home) in &end.logs {
        for machine in &end.world.machines {
            let keyspace = home.place.keyspace(machine.copies());
            let Ok(Some(head)) = log::read_head(&keyspace, group) else {
                continue;
            };
            // A replica that no client uses may be old.
            if head.version < home.head.version {
                continue;
            }
            let head = head.for_others();
            end.findings.check(head == home.head, || {
                format!("machine {} has another head of {group}", machine.index)
            });
            let (from, to) = keys::rows::group_range(group);
            let rows = keyspace.scan(Table::Rows, &from, &to, usize::MAX, Direction::Forward);
            let (mut digest, mut reactions) = (RowSetDigest::default(), Tally::default());
            for (_, bytes) in rows.unwrap_or_default() {
                let row: Row = value::decode_value(bytes).unwrap_or_default();
                match fingerprint(&key, group, &row) {
                    Ok(print) => digest.insert(&print),
                    Err(error) => end.findings.add(format!("{group}: {error}")),
                }
                // An invalid key has no fingerprint either.
                let _ = reactions.add(&row);
            }
            end.findings.check(digest == digest_of(&head), || {
                format!(
                    "machine {}: the rows of {group} do not match its head",
                    machine.index
                )
            });
            if let Some(wrong) = reactions.wrong() {
                end.findings.add(format!("{group}: {wrong}"));
            }
        }
    }
}
