//! Compares the placement before and after an operator's command: what moves, whether the disks have
//! room for it, and what the regions survive.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_ops::api::plans::{DiskGain, PlannedMove, SurvivalChange};
use folkmoot_replication::placement::plan::{Survives, survives};
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_wire::{NodeId, ShardId};

use crate::survey::Survey;
use crate::words::{counted, listed, size};

/// What a command would do.
#[derive(Debug, Default)]
pub(super) struct Plan {
    /// Why the cluster would refuse the command.
    pub refusals: Vec<String>,
    pub summary: Vec<String>,
    pub warnings: Vec<String>,
    pub moves: Vec<PlannedMove>,
    pub disks: Vec<DiskGain>,
    pub survival: Vec<SurvivalChange>,
}

impl Plan {
    pub(super) fn refused(refusals: Vec<String>) -> Self {
        Self {
            refusals,
            ..Self::default()
        }
    }

    /// Returns the plan that leads from the current placement to `after`.
    pub(super) fn towards(survey: &Survey, after: &Placement) -> Self {
        let mut plan = Self::default();
        let mut gains = BTreeMap::new();
        for shard in after.all_shards() {
            // A new shard starts on the voters of its parent.
            let before = survey.placement.shard(shard.id);
            let Some(before) = before.or_else(|| survey.placement.shard(shard.parent?)) else {
                continue;
            };
            let bytes = match shard.id {
                ShardId::META => Some(0),
                _ => survey.shard_bytes(before.id),
            };
            let bytes = bytes.map(|bytes| estimated_bytes(bytes, shard, before));
            plan.add_move(survey, (before, shard), bytes, &mut gains);
        }
        plan.count_disks(survey, gains);
        plan.summary.push(plan.moves_in_words());
        if !after.jurisdictions().is_empty() {
            plan.name_regions_of_moves(after);
        }
        plan.compare_survival(survey, after);
        plan
    }

    /// Adds to the summary one sentence for each region, naming the nodes to which its data moves.
    /// A plan includes the pending moves of other regions, which could otherwise seem to take data
    /// out of its jurisdiction.
    fn name_regions_of_moves(&mut self, after: &Placement) {
        let mut targets: BTreeMap<&str, BTreeSet<String>> = BTreeMap::new();
        for change in &self.moves {
            if change.shard != 0
                && !change.to.is_empty()
                && let Some(shard) = after.shard(ShardId(change.shard))
                && let Some(region) = after.region_name(shard.region)
            {
                let nodes = targets.entry(region).or_default();
                nodes.extend(change.to.iter().cloned());
            }
        }
        for (region, nodes) in targets {
            let nodes: Vec<String> = nodes.into_iter().collect();
            let sentence = format!("The data of region {region} goes to {}.", listed(&nodes));
            self.summary.push(sentence);
        }
    }

    /// The plan that moves a group of this size between two shards.
    pub(super) fn of_group(survey: &Survey, from: &Shard, to: &Shard, bytes: Option<u64>) -> Self {
        let mut plan = Self::default();
        let names = |shard: &Shard| shard.voters.iter().map(|node| survey.name(*node)).collect();
        plan.moves.push(PlannedMove {
            shard: from.id.0,
            bytes,
            from: names(from),
            to: names(to),
        });
        // A node that votes on both shards stores the group twice for a while.
        let gains = to.voters.iter().map(|node| (*node, bytes)).collect();
        plan.count_disks(survey, gains);
        let region = survey.placement.region_name(to.region).unwrap_or_default();
        let (size, targets) = (in_brackets(bytes), plan.targets());
        plan.summary = vec![
            format!("The group{size} goes to region {region}: to {targets}."),
            "People keep chatting. At the end, their messages wait for a moment.".to_owned(),
        ];
        let survived = |shard| survives(&survey.placement, shard, |id| survey.has_answered(id));
        if survived(to) < survived(from) {
            let words = in_words(survived(to));
            plan.warnings.push(format!("There, the group {words}."));
        }
        plan
    }

    /// Adds a shard's move to the plan if its voters change, and adds its `bytes` to the `gains` of
    /// each new voter. A size of `None` is unknown.
    fn add_move(
        &mut self,
        survey: &Survey,
        (before, after): (&Shard, &Shard),
        bytes: Option<u64>,
        gains: &mut BTreeMap<NodeId, Option<u64>>,
    ) {
        let voters = |shard: &Shard| shard.voters.iter().copied().collect::<BTreeSet<_>>();
        let (old, new) = (voters(before), voters(after));
        if old == new {
            return;
        }
        for node in new.difference(&old) {
            let gain = gains.entry(*node).or_insert(Some(0));
            *gain = gain.zip(bytes).map(|(gain, bytes)| gain + bytes);
        }
        let name = |node: &NodeId| survey.name(*node);
        self.moves.push(PlannedMove {
            shard: after.id.0,
            bytes,
            from: old.difference(&new).map(name).collect(),
            to: new.difference(&old).map(name).collect(),
        });
    }

    /// Adds to the plan whether each node has room for the bytes that it gains. Space freed by
    /// shards that leave a node does not count, because they may leave last.
    fn count_disks(&mut self, survey: &Survey, gains: BTreeMap<NodeId, Option<u64>>) {
        for (node, gain) in gains {
            let (name, disk) = (survey.name(node), survey.disk(node));
            let has_room = gain.zip(disk).map(|(gain, disk)| gain < disk.room());
            let gains_bytes = gain.unwrap_or(0);
            match (has_room, disk) {
                (Some(false), Some(disk)) => self.warnings.push(format!(
                    "{name} has no room for {}: {} are left above its reserve. Its disk could fill up.",
                    size(gains_bytes),
                    size(disk.room())
                )),
                (None, _) => self.warnings.push(format!(
                    "Whether {name} has room is not known, because a node does not answer."
                )),
                _ => {}
            }
            self.disks.push(DiskGain {
                node: node.0,
                name,
                gains_bytes,
                free_bytes: disk.map(|disk| disk.free),
                has_room,
            });
        }
    }

    /// The nodes that gain data, such as "eu-1 and eu-3, which have room".
    fn targets(&self) -> String {
        let names: Vec<String> = self.disks.iter().map(|disk| disk.name.clone()).collect();
        let have_room = self.disks.iter().all(|disk| disk.has_room == Some(true));
        match (have_room, names.len()) {
            (false, _) => listed(&names),
            (true, 1) => format!("{}, which has room", listed(&names)),
            (true, _) => format!("{}, which have room", listed(&names)),
        }
    }

    fn moves_in_words(&self) -> String {
        let copied = || self.moves.iter().filter(|change| !change.to.is_empty());
        let count = copied().filter(|change| change.shard != 0).count();
        let bytes = in_brackets(copied().map(|change| change.bytes).sum());
        match (count, self.moves.len()) {
            (_, 0) => "No shard moves.".to_owned(),
            (0, _) if self.disks.is_empty() => {
                let shards = counted(self.moves.len(), "shard");
                format!("Nothing is copied: {shards} only lose voters.")
            }
            (0, _) => format!("The meta shard goes to {}.", self.targets()),
            (1, _) => format!("1 shard{bytes} goes to {}.", self.targets()),
            _ => format!("{count} shards{bytes} go to {}.", self.targets()),
        }
    }

    fn compare_survival(&mut self, survey: &Survey, after: &Placement) {
        for region in &after.state().regions {
            let is_here = |shard: &&Shard| u32::from(shard.region.0) == region.id;
            let survived = |placement: &Placement| {
                let shards = placement.shards().filter(is_here);
                shards
                    .map(|shard| survives(placement, shard, |id| survey.has_answered(id)))
                    .min()
            };
            let (Some(before), Some(after)) = (survived(&survey.placement), survived(after)) else {
                continue;
            };
            let moves = |change: &PlannedMove| {
                let shard = survey.placement.shard(ShardId(change.shard));
                change.shard != 0 && shard.as_ref().is_some_and(is_here)
            };
            if before == after && !self.moves.iter().any(moves) {
                continue;
            }
            let sentence = format!("Afterwards {} {}.", region.name, in_words(after));
            match after < before {
                true => self.warnings.push(sentence),
                false => self.summary.push(sentence),
            }
            self.survival.push(SurvivalChange {
                region: region.name.clone(),
                before: before.into(),
                after: after.into(),
            });
        }
    }

    /// Returns a hash of the plan, which identifies what an operator has agreed to. Sizes change
    /// all the time, so the hash covers only whether the data fits on the disks.
    pub(super) fn digest(&self, command: &str) -> String {
        let moves = self.moves.iter();
        let moves: Vec<_> = moves.map(|to| (to.shard, &to.from, &to.to)).collect();
        let room: Vec<_> = self.disks.iter().map(|disk| disk.has_room).collect();
        let agreed = serde_json::json!([command, self.refusals, moves, room, self.survival]);
        hex::encode(&blake3::hash(agreed.to_string().as_bytes()).as_bytes()[..12])
    }
}

/// Estimates the size of `part` from its share of the slots of `whole`, whose size is `bytes`.
fn estimated_bytes(bytes: u64, part: &Shard, whole: &Shard) -> u64 {
    let slots = |shard: &Shard| u128::from(shard.slots.1.0.saturating_sub(shard.slots.0.0)) + 1;
    (u128::from(bytes) * slots(part) / slots(whole)) as u64
}

fn in_brackets(bytes: Option<u64>) -> String {
    bytes.map_or_else(String::new, |bytes| format!(" ({})", size(bytes)))
}

fn in_words(survives: Survives) -> &'static str {
    match survives {
        Survives::Nothing => "does not survive the loss of a node",
        Survives::Node => "survives the loss of a node, but not of a region",
        Survives::Region => "survives the loss of a region",
    }
}
