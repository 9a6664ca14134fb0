//! Findings about the certificate that a node shows to clients.

use folkmoot_wire::NodeId;

use super::finding::{Area, Finding};
use crate::survey::Survey;
use crate::words::{counted, listed};

const DAY_MS: u64 = 86_400_000;
/// Number of days before expiry at which a certificate from a file becomes a finding, because an
/// operator must renew it. The node renews all other certificates itself before their last day.
const FILE_DAYS_MIN: u64 = 7;

pub(super) fn of_node(survey: &Survey, id: NodeId) -> Option<Finding> {
    let certificate = survey.reports.get(&id)?.certificate.as_ref()?;
    let days_min = match certificate.source.as_str() {
        "file" => FILE_DAYS_MIN,
        _ => 1,
    };
    let is_ending = certificate.left_ms < days_min * DAY_MS;
    let days = counted(certificate.left_ms.div_ceil(DAY_MS) as usize, "day");
    let (kind, text, meaning) = if is_ending {
        let text = match certificate.left_ms {
            0 => "has an expired certificate".to_owned(),
            _ => format!("has a certificate that ends within {days}"),
        };
        let meaning = "Without a valid one, browsers warn and apps refuse to connect. If it comes from the file in `certificate`, renew that file: the node switches within a minute.";
        ("certificate_ends", text, meaning)
    } else if certificate.problem.is_none() {
        return None;
    } else if certificate.source == "self-signed" {
        let text = "gets no certificate from its authority".to_owned();
        let meaning = "Browsers warn, and apps refuse to connect. The authority must reach the host in `url` over TCP; a restart tries again at once. Behind a proxy that has the certificate, set `acme` to \"off\".";
        ("certificate_missing", text, meaning)
    } else if !certificate.missing_names.is_empty() {
        let names = listed(&certificate.missing_names);
        let text = format!("has a certificate that lacks {names}");
        let meaning = "Clients do not trust the node under a missing name. Let the name lead to the cluster; a restart tries again at once.";
        ("certificate_lacks_name", text, meaning)
    } else {
        let text = format!("cannot renew its certificate, which ends within {days}");
        let meaning = "Afterwards browsers warn, and apps refuse to connect. The authority must reach all names of the node over TCP; a restart tries again at once.";
        ("certificate_not_renewed", text, meaning)
    };
    let mut finding = Finding::new(Area::Certificate, kind, &text, meaning).at_node(survey, id);
    finding.detail.clone_from(&certificate.problem);
    let line = format!("{}: `folkmoot doctor` says more", finding.phrase());
    let finding = finding.critical_if(certificate.left_ms == 0);
    Some(finding.in_readyz(&line))
}
