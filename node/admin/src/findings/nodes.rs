//! Findings about nodes, regions and shards.

use std::collections::BTreeSet;

use folkmoot_ops::api::status::ConsolePage;
use folkmoot_replication::meta::ca_change;
use folkmoot_replication::placement::outage::shard_list;
use folkmoot_wire::proto::NodeRecord;
use folkmoot_wire::{NodeId, ShardId};

use super::finding::{Area, Finding};
use crate::survey::Survey;
use crate::words::{counted, size};

const DAY_MS: u64 = 86_400_000;
/// The time, in milliseconds, within which a disk must be forecast to fill up to cause a finding.
const FULL_SOON_MS: u64 = 7 * DAY_MS;

/// Returns the regions that have several nodes, none of which answers. Such a region gets one
/// finding instead of one for each node.
pub(super) fn silent_regions(survey: &Survey) -> BTreeSet<&str> {
    let nodes = || survey.placement.nodes();
    let is_silent = |region: &&str| {
        let here = || nodes().filter(|(_, node)| node.region == *region);
        here().count() > 1 && !here().any(|(id, _)| survey.has_answered(id))
    };
    let regions: BTreeSet<&str> = nodes().map(|(_, node)| node.region.as_str()).collect();
    regions.into_iter().filter(is_silent).collect()
}

pub(super) fn of_silent_region(region: &str) -> Finding {
    let text = format!("Region {region} does not answer");
    let meaning = "Its nodes are down, or the network between it and this node is. Messages for groups at home there wait until it is back. Check its machines and the network.";
    let finding = Finding::new(Area::Outage, "region_unreachable", &text, meaning);
    let finding = finding
        .about(region)
        .on_page(ConsolePage::Region, region, region);
    finding.critical().next("folkmoot node ls")
}

pub(super) fn of_node(survey: &Survey, id: NodeId, record: &NodeRecord) -> Vec<Finding> {
    let finding = |area, kind, text: &str, meaning: &str| {
        Finding::new(area, kind, text, meaning).at_node(survey, id)
    };
    let mut findings = Vec::new();
    if record.temporary && !survey.has_answered(id) {
        let meaning = "Its users connect to other nodes, and the cluster removes it after a day. Until then, erasures wait for it. If it is lost, you can remove it now.";
        let text = "is temporary and does not answer";
        let gone = finding(Area::Nodes, "temporary_node_gone", text, meaning);
        return vec![gone.next("folkmoot node decommission NODE")];
    }
    if !survey.has_answered(id) {
        let meaning = "Its users connect to other nodes, and its shards have one voter less. Start it again, or check its network. If it is lost, take it out of service.";
        let silent = finding(Area::Outage, "node_unreachable", "does not answer", meaning);
        findings.push(silent.critical().next("folkmoot node ls"));
    }
    if let Some(report) = survey.reports.get(&id) {
        if !report.unready.is_empty() {
            let meaning = "Load balancers send it no new users. After a start or an election this ends by itself; otherwise read its log.";
            let unready = finding(Area::Outage, "node_not_ready", "is not ready", meaning);
            findings.push(unready.because(&report.unready.join("; ")));
        }
        for warning in &report.warnings {
            let meaning = "The node works, but may stop leading shards if this gets worse.";
            let clock = finding(Area::Clock, "node_warning", "has a warning", meaning);
            findings.push(clock.because(warning).in_readyz(warning));
        }
        if report.unrepaired_logs > 0 {
            let logs = counted(report.unrepaired_logs, "damaged log");
            let text = format!("cannot repair {logs}");
            let meaning = "It does not serve the damaged messages, and keeps asking other nodes for them. Its log names the groups. Start the nodes that have a copy, or restore a backup, and check its disk and memory.";
            findings.push(finding(Area::Disk, "logs_damaged", &text, meaning));
        }
    }
    findings.extend(of_disk(survey, id));
    if record.draining && survey.is_empty(id) {
        let meaning = "It has no shards left. Remove it from the cluster, or cancel the drain to use it again.";
        findings.push(finding(Area::Nodes, "node_drained", "is drained", meaning));
    } else if record.draining {
        let meaning = "Its shards move to other nodes. Keep it running until it has none.";
        let text = "is being drained";
        findings.push(finding(Area::Nodes, "node_draining", text, meaning));
    }
    findings
}

fn of_disk(survey: &Survey, id: NodeId) -> Option<Finding> {
    let disk = survey.disk(id);
    let is_short = survey.short_of_disk.contains(&id) || disk.is_some_and(|disk| disk.room() == 0);
    let mut finding = if is_short {
        let meaning = "It stops when its disk is full. A shard refuses new messages unless most of its voters have room. Free some space, or take the node out of service.";
        let line = format!(
            "short of disk space: node {id}. Less than `reserve_mb` is free. A shard refuses new messages unless most of its voters have room"
        );
        let finding = Finding::new(Area::Disk, "disk_short", "is short of disk space", meaning);
        finding.at_node(survey, id).critical().in_readyz(&line)
    } else {
        let ms = disk?.full_in_ms().filter(|ms| *ms < FULL_SOON_MS)?;
        let days = counted(ms.div_ceil(DAY_MS) as usize, "day");
        let text = format!("has a full disk within {days}");
        let meaning = "A shard refuses new messages unless most of its voters have room. Enlarge the disk, or add a node.";
        let finding = Finding::new(Area::Disk, "disk_full_soon", &text, meaning);
        let finding = finding.at_node(survey, id);
        finding.on_page(ConsolePage::Storage, "", "the storage")
    };
    finding.detail = disk.map(|disk| format!("{} are free", size(disk.free)));
    Some(finding.next("folkmoot disk"))
}

pub(super) fn of_shards(survey: &Survey) -> Vec<Finding> {
    let mut stopped = survey.outage().stopped_shards().clone();
    let is_meta_stopped = stopped.remove(&ShardId::META);
    let finding = |kind, text: &str, meaning: &str| {
        let finding = Finding::new(Area::Outage, kind, text, meaning);
        finding.on_page(ConsolePage::Map, "", "the map").critical()
    };
    let mut findings = Vec::new();
    if !stopped.is_empty() {
        let shards = shard_list(&stopped);
        let text = format!("Too few voters answer for {shards}");
        let meaning = "From here, the groups there get no new messages: they wait. Bring back the nodes that do not answer.";
        findings.push(finding("no_majority", &text, meaning).about(&shards));
    }
    if is_meta_stopped {
        let text = "The settings of the cluster cannot change";
        let meaning = "Too few voters of the meta shard answer. No node can join or leave, and roles, keys and hooks stay as they are. Bring back the nodes that do not answer.";
        findings.push(finding("no_meta_majority", text, meaning));
    }
    findings
}

pub(super) fn of_versions(survey: &Survey) -> Option<Finding> {
    let statuses = survey.statuses.values();
    let newest = statuses.map(|status| status.apply_version).max()?;
    let mut older = survey.statuses.iter();
    let (node, _) = older.find(|(_, status)| status.apply_version < newest)?;
    let text = "runs an older version";
    let meaning = "New features wait until all nodes have the new version. Finish the upgrade.";
    Some(Finding::new(Area::Nodes, "mixed_versions", text, meaning).at_node(survey, *node))
}

pub(super) fn of_ca_change(survey: &Survey) -> Option<Finding> {
    ca_change::unfinished(survey.placement.state())?;
    let text = "The change of the CA is unfinished";
    let meaning = "Nodes may still trust the old CA. The change waits for every node: start or remove those that do not answer.";
    Some(Finding::new(Area::Nodes, "ca_changing", text, meaning).next("folkmoot ca show"))
}

pub(super) fn of_ca_key(survey: &Survey) -> Option<Finding> {
    let holders = survey.placement.ca_holders();
    // A node that does not know its cluster yet has a finding of its own.
    let knows_cluster = survey.placement.nodes().next().is_some();
    let is_lost = knows_cluster && !holders.iter().any(|id| survey.has_answered(*id));
    let text = "No node that answers has the key of the CA";
    let meaning = "No node can join. Start a node that has it, or put ca.key from the backup into the data folder of a node and restart that. If all nodes answer, `folkmoot ca rotate` makes a new one.";
    let finding = Finding::new(Area::Nodes, "no_ca_key", text, meaning);
    is_lost.then(|| finding.on_page(ConsolePage::Map, "", "the map"))
}
