//! HLCs rise in each log and on each node, also across restarts, whatever the clocks of
//! the machines do. Timestamps beyond the drift limit are refused.

use std::collections::BTreeMap;
use std::net::IpAddr;

use folkmoot_cluster::environment::{Clock, Stamps};
use folkmoot_crdt::hlc::Hlc;
use folkmoot_storage::{Batch, Op, Read, Table};
use folkmoot_wire::{MessageId, limits};
use parking_lot::Mutex;

use super::End;
use crate::sim::findings::Findings;
use crate::sim::machine::Machine;

/// The key in [`Table::Node`] of the upper limit for a node's timestamps.
const BOUND: &[u8] = b"hlc_bound";

/// The highest stamp that each node has given to a client.
#[derive(Default)]
pub struct GivenStamps(Mutex<BTreeMap<IpAddr, u64>>);

impl GivenStamps {
    /// Notes a stamp of the node with this address.
    pub fn note(&self, node: IpAddr, stamp: u64) {
        let mut all = self.0.lock();
        let highest = all.entry(node).or_default();
        *highest = stamp.max(*highest);
    }

    /// Checks that the limit which has survived a crash covers these stamps. Otherwise only a restart
    /// with a clock that went back would show its loss, and few histories have one.
    pub fn check_bound(&self, machine: &Machine, findings: &Findings) {
        let given = self.0.lock().get(&machine.ip).copied().unwrap_or(0);
        let bound = Stamps::bound(&machine.disk.below_checkpoints());
        let (index, bound) = (machine.index, bound.map_or(0, |bound| bound.as_u64()));
        findings.check(given <= bound, || {
            format!("machine {index} gave {given:016x}, and restarts after {bound:016x}")
        });
    }
}

/// Checks a batch before it is written: the upper limit for a machine's timestamps
/// never decreases.
pub fn never_go_back(machine: usize, batch: &Batch, disk: &dyn Read, findings: &Findings) {
    for op in batch {
        if let Op::Put { table, key, value } = op
            && *table == Table::Node
            && &key[..] == BOUND
            && let Ok(Some(before)) = disk.get(Table::Node, BOUND)
        {
            findings.check(before <= *value, || {
                format!("machine {machine}: the limit for its timestamps decreases")
            });
        }
    }
}

/// Once all system clocks agree again, no node has stayed behind them.
fn check_followed(end: &End<'_>) {
    for machine in &end.world.machines {
        let Some(node) = &machine.node else { continue };
        let behind = (machine.clock.wall_ms()).saturating_sub(node.cluster.wall_ms());
        end.findings.check(behind <= 2 * limits::HLC_DRIFT_MS, || {
            format!("machine {} is {behind} ms behind its clock", machine.index)
        });
    }
}

pub(super) fn check(end: &End<'_>) {
    check_followed(end);
    let mut ids = BTreeMap::new();
    for (group, log) in &end.logs {
        let pairs = log.headers.iter().zip(log.headers.iter().skip(1));
        for (before, after) in pairs {
            end.findings.check(before.hlc < after.hlc, || {
                format!("{group}: the HLC of entry {} is not later", after.seq)
            });
        }
        for header in &log.headers {
            // The ids of entries from an edge are unique in the cluster; those of
            // entries that apply creates are unique in their log.
            let by_edge = !header.client_msg_id.is_empty();
            let scope = (!by_edge).then_some(group);
            if let Some((other, seq)) = ids.insert((scope, &header.id), (group, header.seq)) {
                end.findings.add(format!(
                    "one id: entry {seq} of {other} and entry {} of {group}",
                    header.seq
                ));
            }
            let stamped = MessageId::from_slice(&header.id).map_or(0, |id| id.hlc.millis());
            let log_ms = Hlc::from_u64(header.hlc).millis();
            end.findings
                .check(stamped <= log_ms + limits::HLC_DRIFT_MS, || {
                    format!(
                        "{group}: entry {} was stamped {} ms ahead of the log",
                        header.seq,
                        stamped - log_ms
                    )
                });
        }
    }
}
