//! Builds the commands that report what word lists and the check have found. The home stores a
//! report together with the reported text, and opens the case.

use std::collections::BTreeSet;

use folkmoot_ports::media::files;
use folkmoot_wire::limits::reports::REPORT_TEXT_MAX;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{Append, Content, Kind, Reported, RuleReport};
use folkmoot_wire::{GroupId, ObjectId, UserId, text};

use crate::settings::Action;
use crate::texts;
use crate::verdict::Reason;

/// Builds a report from its reasons; the caller adds what it is about. `meta_version` is a version
/// of the cluster's state that includes the rules that matched.
pub(crate) fn of_reasons(reasons: &BTreeSet<Reason>, meta_version: u64) -> RuleReport {
    let texts: Vec<&str> = reasons.iter().map(|reason| reason.text.as_str()).collect();
    RuleReport {
        text: text::cut(&texts.join("; "), REPORT_TEXT_MAX).to_owned(),
        lists: reasons
            .iter()
            .filter_map(|reason| reason.list.clone())
            .collect(),
        by_check: reasons.iter().any(|reason| reason.list.is_none()),
        meta_version,
        ..RuleReport::default()
    }
}

/// Whether the operator has since set all lists that caused this report to `count`, for example
/// because a list was far too broad. Removing a list or the check does not withdraw its reports.
pub(crate) fn is_withdrawn(
    report: &RuleReport,
    action_of: impl Fn(&str) -> Option<Action>,
) -> bool {
    let only_counts = |name: &String| action_of(name) == Some(Action::Count);
    !report.by_check && !report.lists.is_empty() && report.lists.iter().all(only_counts)
}

/// Builds the command that reports a user for a text that creates no entry in a log.
pub(crate) fn about_person(report: RuleReport, user: UserId, written: &str) -> Op {
    Op::Reported(Box::new(Reported {
        report: Some(with_quote(report, user.self_group(), written)),
        ..Reported::default()
    }))
}

/// Wraps a reported command together with its report. The result is proposed in its place.
pub(crate) fn with_command(report: RuleReport, group: GroupId, op: Op) -> Op {
    let report = op.append().map(|append| about_entry(report, group, append));
    let (append, for_application) = match op {
        Op::Append(append) => (Some(append), None),
        Op::ForApplication(asked) => (None, Some(asked)),
        other => return other,
    };
    Op::Reported(Box::new(Reported {
        report,
        append,
        for_application,
    }))
}

/// Sets what a report is about: the message if the append is one, the group if it creates the group
/// or changes its settings, and otherwise the sender.
fn about_entry(mut report: RuleReport, group: GroupId, append: &Append) -> RuleReport {
    if texts::has_content(append) {
        let attachments = texts::body::<Content>(append).attachments;
        report.files = files(&attachments).iter().map(ObjectId::to_bytes).collect();
        return report;
    }
    let about = match (texts::kind_of(append), UserId::from_slice(&append.sender)) {
        (Kind::Create | Kind::Profile, _) | (_, Err(_)) => group,
        (_, Ok(sender)) => sender.self_group(),
    };
    with_quote(report, about, &texts::of(append).join(" "))
}

fn with_quote(report: RuleReport, about: GroupId, written: &str) -> RuleReport {
    let text = format!("{}, in: {written}", report.text);
    RuleReport {
        text: text::cut(&text, REPORT_TEXT_MAX).to_owned(),
        about: about.to_bytes(),
        ..report
    }
}

#[cfg(test)]
mod tests;
