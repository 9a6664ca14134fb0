//! The one list of what needs an operator. `status`, `doctor`, `/readyz`, the console and the metric
//! `folkmoot_findings` all show it. The rules are functions of a [`Survey`].

mod archive;
mod backup;
mod bucket;
mod certificates;
mod connections;
mod finding;
mod keys;
mod losses;
mod nodes;
mod setup;
#[cfg(test)]
mod tests;

use folkmoot_node_core::boot::Running;
use folkmoot_wire::NodeId;
use folkmoot_wire::proto::NodeRecord;

use crate::health::Health;
use crate::report::answers::Wanted;
use crate::survey::Survey;
pub(crate) use finding::{Area, Finding};
pub(crate) use folkmoot_ops::api::status::Severity;
pub(crate) use keys::{all_credentials, backup_in_doubt, credential_names, paused_credentials};

/// All findings, the worst first.
pub(crate) fn of_cluster(survey: &Survey) -> Vec<Finding> {
    let mut findings = Vec::new();
    let silent = nodes::silent_regions(survey);
    for (id, record) in survey.placement.nodes() {
        if !silent.contains(record.region.as_str()) {
            findings.extend(of_node(survey, id, record));
        }
    }
    findings.extend(silent.into_iter().map(nodes::of_silent_region));
    findings.extend(nodes::of_shards(survey));
    findings.extend(nodes::of_versions(survey));
    findings.extend(nodes::of_ca_key(survey));
    findings.extend(nodes::of_ca_change(survey));
    findings.extend(bucket::of(survey));
    findings.extend(bucket::of_copy(survey));
    findings.extend(backup::of(survey));
    findings.extend(archive::of(survey));
    findings.extend(losses::of_archive(survey));
    findings.extend(losses::of_files(survey));
    findings.extend(connections::of(survey));
    findings.extend(keys::of(survey));
    findings.extend(keys::of_backup(survey));
    findings.extend(keys::of_settings(survey));
    findings.extend(setup::of(survey));
    findings.sort_by_key(|finding| finding.severity);
    findings
}

/// The findings about one node.
pub(crate) fn of_node(survey: &Survey, id: NodeId, record: &NodeRecord) -> Vec<Finding> {
    let mut findings = nodes::of_node(survey, id, record);
    findings.extend(certificates::of_node(survey, id));
    findings
}

/// Returns the lines of `status`: problems, warnings and advice, in this order. A cluster without
/// problems is healthy.
pub(crate) fn status_lines(health: &Health, mut findings: Vec<Finding>) -> [Vec<String>; 3] {
    let (mut problems, mut warnings, mut advice) = (health.problems(), Vec::new(), Vec::new());
    // Skip outage findings if `health` already describes the outage as a problem.
    findings.retain(|finding| finding.area != Area::Outage || problems.is_empty());
    for finding in findings {
        match finding.severity {
            Severity::Critical => problems.push(finding.line()),
            Severity::Warning => warnings.push(finding.line()),
            Severity::Advice | Severity::Good => advice.push(finding.line()),
        }
    }
    [problems, warnings, advice]
}

/// Returns the findings that this node can determine without asking other nodes.
pub(crate) fn known_here(running: &Running) -> Vec<Finding> {
    of_cluster(&Survey::of_this_node(running))
}

/// Returns the findings based on the reports of all nodes.
pub(crate) async fn known_anywhere(running: &Running) -> Vec<Finding> {
    let placement = running.placement();
    of_cluster(&Survey::of_all(running, placement, Wanted::default()).await)
}

/// Returns the findings for the metric `folkmoot_findings`. Each node reports its own. It asks the
/// other nodes only if one of its requests to another system has failed, because they may have made
/// a later request that succeeded.
pub(crate) async fn for_alerts(running: &Running) -> Vec<Finding> {
    let mut survey = Survey::of_this_node(running);
    if survey.reports.values().any(|own| own.has_failed_call()) {
        survey.add_later_calls(&running.node.cluster).await;
    }
    of_cluster(&survey)
}
