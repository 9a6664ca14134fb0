//! Each `(group, seq)` is the same entry everywhere. Seqs have no holes, which the
//! chain proves. Epochs never decrease.

use folkmoot_storage::Place;
use folkmoot_wire::proto::EntryHeader;
use folkmoot_wire::{RegionId, entry, expiry};

use super::{End, Log};
use crate::sim::machine::CLUSTER;
use crate::sim::net::REGIONS;
use crate::sim::quiet;

pub(super) fn check(end: &End<'_>) {
    for (group, log) in &end.logs {
        if let Err(wrong) = whole(group, log) {
            end.findings.add(format!("{group} at its home: {wrong}"));
        }
        for machine in &end.world.machines {
            let entries = places(group)
                .into_iter()
                .flat_map(|place| quiet::entries(machine.copies(), &place));
            for (seq, entry) in entries {
                // A replica that no client has open may not know a recall yet.
                let home = log.entries.get(seq as usize - 1);
                let same = home.is_some_and(|home| match home.is_blank() {
                    true => *home == entry.blanked(),
                    false => home.erased() == entry.erased(),
                });
                end.findings.check(same, || {
                    format!(
                        "machine {} has another entry {seq} of {group} than its home",
                        machine.index
                    )
                });
            }
        }
    }
}

/// All places where a node may store a group, now or before a move.
fn places(group: &folkmoot_client::GroupId) -> Vec<Place> {
    let regions = (0..=REGIONS.len() as u16).map(RegionId);
    let place = |region| Place {
        region,
        group: *group,
    };
    regions.map(place).collect()
}

fn is_forgotten(log: &Log, header: &EntryHeader) -> bool {
    let seq = expiry::message_of(header).unwrap_or(header.seq);
    log.headers
        .iter()
        .any(|recall| recall.forgets && recall.target == seq)
}

fn whole(group: &folkmoot_client::GroupId, log: &Log) -> Result<(), String> {
    let mut chain = entry::genesis(&CLUSTER, group);
    let mut epoch = (0, 0);
    for (at, (sealed, header)) in log.entries.iter().zip(&log.headers).enumerate() {
        let seq = at as u64 + 1;
        let (_, next) = sealed
            .verify(&chain, seq)
            .map_err(|error| format!("entry {seq}: {error}"))?;
        chain = next;
        // The chain does not prove such an entry.
        if sealed.is_blank() && !is_forgotten(log, header) {
            return Err(format!("entry {seq} is blank, and no recall asks for that"));
        }
        let now = header.epoch.map_or((0, 0), |e| (e.generation, e.term));
        if now < epoch {
            return Err(format!("epoch {now:?} of entry {seq} follows {epoch:?}"));
        }
        epoch = now;
    }
    if log.head.seq != log.entries.len() as u64 || log.head.chain[..] != chain {
        return Err(format!(
            "the head is at {}, the log at {}",
            log.head.seq,
            log.entries.len()
        ));
    }
    Ok(())
}
