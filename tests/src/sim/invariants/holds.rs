//! All that a hold covers can be exported: each message that was recalled under it has a copy, and so
//! has each of its edits. Without holds, no copy stays.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use folkmoot_actions::holds;
use folkmoot_ports::ClusterPort;
use folkmoot_storage::{Batch, Op, Place, Table, value};
use folkmoot_wire::proto::{Kind, SealedEntry};
use folkmoot_wire::{Fault, GroupId, expiry};
use parking_lot::Mutex;

use crate::sim::sometimes::{Sometimes, State};

/// Bodies by their group and seq.
type Bodies = BTreeMap<(GroupId, u64), Bytes>;

/// Watches the writes of all machines.
#[derive(Default)]
pub struct Holds(Mutex<Seen>);

#[derive(Default)]
struct Seen {
    /// The groups that the hold must cover, once all shards have confirmed it.
    covered: BTreeSet<GroupId>,
    /// All versions that each message ever had.
    versions: BTreeMap<(GroupId, u64), Bodies>,
    /// The recalled messages, and whether the hold covered their first recall.
    recalled: BTreeMap<(GroupId, u64), bool>,
}

impl Holds {
    /// The hold covers these groups from now on.
    pub fn cover(&self, groups: &[GroupId]) {
        self.0.lock().covered.extend(groups);
    }

    /// Remembers the texts and the recalls in a batch.
    pub fn look(&self, batch: &Batch) {
        for op in batch {
            if let Op::Put {
                table: Table::Log,
                key,
                value,
            } = op
                && let Ok((Place { group, .. }, _)) = Place::split(key)
                && let Ok(sealed) = value::decode_value::<SealedEntry>(value.clone())
                && let Ok(header) = sealed.decode_header()
            {
                let seen = &mut *self.0.lock();
                if header.kind() == Kind::Recall {
                    let is_covered = seen.covered.contains(&group);
                    seen.recalled
                        .entry((group, header.target))
                        .or_insert(is_covered);
                } else if let Some(message) =
                    expiry::message_of(&header).filter(|_| !sealed.is_erased())
                {
                    let versions = seen.versions.entry((group, message)).or_default();
                    versions.entry((group, header.seq)).or_insert(sealed.body);
                }
            }
        }
    }

    /// What an export of the hold with this name would lack at this node.
    ///
    /// # Errors
    /// When a home does not answer.
    pub async fn missing(
        &self,
        port: &dyn ClusterPort,
        name: &str,
        sometimes: &Sometimes,
    ) -> Result<Option<String>, Fault> {
        let retention = port
            .placement()
            .state()
            .retention
            .clone()
            .unwrap_or_default();
        let Some(hold) = retention.holds.iter().find(|hold| hold.name == name) else {
            return Ok(Some("the hold is gone".into()));
        };
        let (groups, copies) = (
            holds::groups_of_hold(port, hold).await?,
            all_copies(port).await?,
        );
        let seen = self.0.lock();
        if let Some(group) = seen.covered.difference(&groups).next() {
            return Ok(Some(format!("the export leaves out {group}")));
        }
        let held = seen.recalled.iter().filter(|(_, is_covered)| **is_covered);
        for (place @ (group, seq), body) in held
            .filter_map(|(message, _)| seen.versions.get(message))
            .flatten()
        {
            if copies.get(place) != Some(body) {
                return Ok(Some(format!(
                    "entry {seq} of {group} was recalled under a hold, and has no copy"
                )));
            }
            sometimes.saw(State::HeldCopy);
        }
        Ok(None)
    }
}

/// The copies in the records of all regions.
///
/// # Errors
/// When a home does not answer.
pub async fn all_copies(port: &dyn ClusterPort) -> Result<Bodies, Fault> {
    let mut all = Bodies::new();
    for record in holds::records(&port.placement()) {
        let (mut after, head) = (0, port.confirmed_head(record).await?.unwrap_or_default());
        while after < head.seq {
            let (copies, end) = holds::copies(port, record, after, head.seq).await?;
            all.extend(
                copies
                    .into_iter()
                    .map(|copy| ((copy.group, copy.header.seq), copy.original.body)),
            );
            after = end;
        }
    }
    Ok(all)
}
