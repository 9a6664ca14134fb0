//! Finds what needs an operator, and says what it means and where to act.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use folkmoot_replication::placement::outage::shard_list;
use folkmoot_wire::proto::NodeRecord;
use folkmoot_wire::{NodeId, ShardId};
use serde::Serialize;

use super::survey::Survey;
use super::words::{counted, size};

const DAY_MS: u64 = 86_400_000;
/// A disk that is full within this time is a problem.
const FULL_SOON_MS: u64 = 7 * DAY_MS;

/// The worst first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Severity {
    Critical,
    Warning,
    Good,
}

#[derive(Debug, Clone, Serialize)]
pub(super) struct Problem {
    pub kind: &'static str,
    pub severity: Severity,
    /// The name of the node, the region or the other system.
    pub subject: String,
    /// The node that has the problem.
    pub node: Option<u32>,
    pub text: String,
    /// The consequence, and what to do.
    pub meaning: String,
    /// The reason or the error, as the node or the other system has given it.
    pub detail: Option<String>,
    pub action: Action,
}

/// The page of the console on which an operator continues.
#[derive(Debug, Clone, Serialize)]
pub(super) struct Action {
    label: String,
    page: &'static str,
    id: String,
}

impl Problem {
    fn new(kind: &'static str, subject: &str, text: String, meaning: &str, action: Action) -> Self {
        Self {
            kind,
            severity: Severity::Warning,
            subject: subject.to_owned(),
            node: None,
            text,
            meaning: meaning.to_owned(),
            detail: None,
            action,
        }
    }

    fn critical(self) -> Self {
        let severity = Severity::Critical;
        Self { severity, ..self }
    }

    fn because(self, detail: &str) -> Self {
        let detail = Some(detail.to_owned());
        Self { detail, ..self }
    }
}

fn open(page: &'static str, id: &str, name: &str) -> Action {
    Action {
        label: format!("Look at {name}"),
        page,
        id: id.to_owned(),
    }
}

/// The problems of the cluster, the worst first. A region that does not answer is one problem.
pub(super) fn of_cluster(survey: &Survey) -> Vec<Problem> {
    let nodes = || survey.placement.nodes();
    let answering = nodes().filter(|(id, _)| survey.has_answered(*id));
    let answering: BTreeSet<&str> = answering.map(|(_, node)| node.region.as_str()).collect();
    let mut silent = BTreeSet::new();
    let mut problems = Vec::new();
    for (id, record) in nodes() {
        let region = record.region.as_str();
        let is_alone = nodes().filter(|(_, node)| node.region == region).count() == 1;
        if answering.contains(region) || is_alone {
            problems.extend(of_node(survey, id, record));
        } else if silent.insert(region) {
            let text = format!("Region {region} does not answer");
            let meaning = "Its nodes are down, or the network between it and this node is. Messages for groups at home there wait until it is back. Check its machines and the network.";
            let action = open("region", region, region);
            let problem = Problem::new("region_unreachable", region, text, meaning, action);
            problems.push(problem.critical());
        }
    }
    problems.extend(of_shards(survey));
    problems.extend(of_versions(survey));
    problems.extend(of_hooks(survey));
    problems.extend(of_services(survey));
    problems.sort_by_key(|problem| problem.severity);
    problems
}

/// The problems of one node.
pub(super) fn of_node(survey: &Survey, id: NodeId, record: &NodeRecord) -> Vec<Problem> {
    let name = survey.name(id);
    let problem = |kind, text: &str, meaning: &str| {
        let action = open("node", &id.to_string(), &name);
        Problem {
            node: Some(id.0),
            ..Problem::new(kind, &name, format!("Node {name} {text}"), meaning, action)
        }
    };
    let mut problems = Vec::new();
    if !survey.has_answered(id) {
        let meaning = "Its users connect to other nodes, and its shards have one voter less. Start it again, or check its network. If it is lost, take it out of service.";
        problems.push(problem("node_unreachable", "does not answer", meaning).critical());
    }
    if let Some(report) = survey.reports.get(&id) {
        if !report.unready.is_empty() {
            let meaning = "Load balancers send it no new users. After a start or an election this ends by itself; otherwise read its log.";
            let problem = problem("node_not_ready", "is not ready", meaning);
            problems.push(problem.because(&report.unready.join("; ")));
        }
        for warning in &report.warnings {
            let meaning = "The node works, but may stop leading shards if this gets worse.";
            problems.push(problem("node_warning", "has a warning", meaning).because(warning));
        }
    }
    if let Some(disk) = survey.disk(id) {
        let free = format!("{} are free", size(disk.free));
        if disk.room() == 0 {
            let meaning = "Its shards refuse new messages and groups. Free some space, or take the node out of service.";
            let problem = problem("disk_short", "is short of disk space", meaning);
            problems.push(problem.because(&free).critical());
        } else if let Some(ms) = disk.full_in_ms().filter(|ms| *ms < FULL_SOON_MS) {
            let days = counted(ms.div_ceil(DAY_MS) as usize, "day");
            let text = format!("has a full disk within {days}");
            let meaning =
                "Its shards will then refuse new messages. Enlarge the disk, or add a node.";
            problems.push(Problem {
                action: open("storage", "", "the storage"),
                ..problem("disk_full_soon", &text, meaning).because(&free)
            });
        }
    }
    if record.draining && survey.is_empty(id) {
        let meaning = "It has no shards left. Remove it from the cluster, or cancel the drain to use it again.";
        problems.push(problem("node_drained", "is drained", meaning));
    } else if record.draining {
        let meaning = "Its shards move to other nodes. Keep it running until it has none.";
        problems.push(problem("node_draining", "is being drained", meaning));
    }
    problems
}

fn of_shards(survey: &Survey) -> Vec<Problem> {
    let mut stopped = survey.outage().stopped_shards().clone();
    let is_meta_stopped = stopped.remove(&ShardId::META);
    let map = || open("map", "", "the map");
    let mut problems = Vec::new();
    if !stopped.is_empty() {
        let shards = shard_list(&stopped);
        let text = format!("Too few voters answer for {shards}");
        let meaning = "From here, the groups there get no new messages: they wait. Bring back the nodes that do not answer.";
        problems.push(Problem::new("no_majority", &shards, text, meaning, map()).critical());
    }
    if is_meta_stopped {
        let text = "The settings of the cluster cannot change".to_owned();
        let meaning = "Too few voters of the meta shard answer. No node can join or leave, and roles, keys and hooks stay as they are. Bring back the nodes that do not answer.";
        problems.push(Problem::new("no_meta_majority", "", text, meaning, map()).critical());
    }
    problems
}

fn of_versions(survey: &Survey) -> Option<Problem> {
    let statuses = survey.statuses.values();
    let newest = statuses.map(|status| status.apply_version).max()?;
    let mut older = survey.statuses.iter();
    let (node, _) = older.find(|(_, status)| status.apply_version < newest)?;
    let name = survey.name(*node);
    let text = format!("Node {name} runs an older version");
    let meaning = "New features wait until all nodes have the new version. Finish the upgrade.";
    let action = open("node", &node.to_string(), &name);
    Some(Problem::new("mixed_versions", &name, text, meaning, action))
}

fn connections() -> Action {
    open("connections", "", "the connections")
}

fn of_hooks(survey: &Survey) -> Vec<Problem> {
    let mut problems = Vec::new();
    let hooks = survey.placement.state().hooks.iter();
    for hook in hooks.flat_map(|hooks| &hooks.hooks) {
        let id = hook.id.to_string();
        let calls = survey.calls(|report| &report.hook_calls, &id);
        if !hook.off.is_empty() {
            let text = format!("Hook {id} is switched off");
            let meaning = "It gets no events. Remove it, and add it again if you still need it.";
            let problem = Problem::new("hook_off", &id, text, meaning, connections());
            problems.push(problem.because(&hook.off));
        } else if let Some(error) = calls.failure() {
            let text = format!("Hook {id} fails");
            let meaning = "Its events wait, and the nodes keep trying. Repair the system behind it, and send a test.";
            let problem = Problem::new("hook_failing", &id, text, meaning, connections());
            problems.push(problem.because(error));
        }
    }
    problems
}

fn of_services(survey: &Survey) -> Vec<Problem> {
    let mut problems = Vec::new();
    for service in folkmoot_push::SERVICES {
        if let Some(error) = survey.calls(|report| &report.push_calls, service).failure() {
            let text = format!("The last notification through `{service}` has failed");
            let meaning = "People may miss notifications. Check the settings of this push service, and send a test.";
            let problem = Problem::new("push_failing", service, text, meaning, connections());
            problems.push(problem.because(error));
        }
    }
    let bots = survey.placement.state().bots.iter();
    for bot in bots.filter_map(|record| record.bot.as_ref()) {
        if let Some(error) = survey
            .calls(|report| &report.bot_calls, &bot.name)
            .failure()
        {
            let text = format!("Bot {} fails", bot.name);
            let meaning = "Its commands get no answer. Repair its server, and send a test.";
            let problem = Problem::new("bot_failing", &bot.name, text, meaning, connections());
            problems.push(problem.because(error));
        }
    }
    problems
}
