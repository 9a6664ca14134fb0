//! One thing that needs an operator: what it is, what it means, and where to act.

use folkmoot_ops::api::status::{ConsolePage, Problem, ProblemAction, Severity};
use folkmoot_wire::NodeId;

use crate::survey::Survey;

/// What a finding is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Area {
    /// A node is not ready, or nodes do not answer.
    Outage,
    Nodes,
    Clock,
    Disk,
    Certificate,
    Bucket,
    Backup,
    Archive,
    Connections,
    Setup,
}

#[derive(Debug, Clone)]
pub(crate) struct Finding {
    /// The stable identifier of this kind of finding. Alerts and translations rely on it.
    pub kind: &'static str,
    pub severity: Severity,
    pub area: Area,
    /// The name of the node, region or external system that the finding is about.
    pub subject: String,
    /// The id of the node that the finding is about, if any.
    pub node: Option<u32>,
    /// The headline, such as "The backup fails".
    pub text: String,
    /// The consequence, and what to do.
    pub meaning: String,
    /// The reason or the error, as the node or the external system has given it. It may name a
    /// bucket or an address, so only authenticated callers see it.
    pub detail: Option<String>,
    /// The command that the operator should run next.
    pub command: Option<String>,
    /// The link to the page of the console where the operator can act.
    pub action: ProblemAction,
    /// The finding's line in `/readyz`, if it appears there.
    pub readyz: Option<String>,
}

impl From<&Finding> for Problem {
    fn from(finding: &Finding) -> Self {
        Self {
            kind: finding.kind.to_owned(),
            severity: finding.severity,
            subject: finding.subject.clone(),
            node: finding.node,
            text: finding.text.clone(),
            meaning: finding.meaning.clone(),
            detail: finding.detail.clone(),
            command: finding.command.clone(),
            action: finding.action.clone(),
        }
    }
}

fn look_at(page: ConsolePage, id: &str, name: &str) -> ProblemAction {
    ProblemAction {
        label: format!("Look at {name}"),
        page,
        id: id.to_owned(),
    }
}

impl Finding {
    /// Creates a finding with the severity `Warning`.
    pub(super) fn new(area: Area, kind: &'static str, text: &str, meaning: &str) -> Self {
        Self {
            kind,
            severity: Severity::Warning,
            area,
            subject: String::new(),
            node: None,
            text: text.to_owned(),
            meaning: meaning.to_owned(),
            detail: None,
            command: None,
            action: look_at(ConsolePage::Now, "", "the findings"),
            readyz: None,
        }
    }

    /// Makes this a finding about one node: puts the node's name before the text, and links to its
    /// page in the console.
    pub(super) fn at_node(mut self, survey: &Survey, id: NodeId) -> Self {
        let name = survey.name(id);
        self.node = Some(id.0);
        self.text = format!("Node {name} {}", self.text);
        self.about(&name)
            .on_page(ConsolePage::Node, &id.to_string(), &name)
    }

    pub(super) fn about(mut self, subject: &str) -> Self {
        subject.clone_into(&mut self.subject);
        self
    }

    pub(super) fn on_page(mut self, page: ConsolePage, id: &str, name: &str) -> Self {
        self.action = look_at(page, id, name);
        self
    }

    pub(super) fn critical_if(mut self, is_critical: bool) -> Self {
        if is_critical {
            self.severity = Severity::Critical;
        }
        self
    }

    pub(super) fn critical(self) -> Self {
        self.critical_if(true)
    }

    pub(super) fn advice(mut self) -> Self {
        self.severity = Severity::Advice;
        self
    }

    pub(super) fn because(mut self, detail: &str) -> Self {
        self.detail = Some(detail.to_owned());
        self
    }

    pub(super) fn next(mut self, command: &str) -> Self {
        self.command = Some(command.to_owned());
        self
    }

    pub(super) fn in_readyz(mut self, line: &str) -> Self {
        self.readyz = Some(line.to_owned());
        self
    }

    /// Returns the text with a lower-case first letter, for use inside a line.
    pub(crate) fn phrase(&self) -> String {
        let mut phrase = self.text.clone();
        if let Some(first) = phrase.get_mut(..1) {
            first.make_ascii_lowercase();
        }
        phrase
    }

    /// Returns the finding as one line for `status`. The line omits `detail`, because anybody on
    /// the node's machine can run `status` without authenticating.
    pub(crate) fn line(&self) -> String {
        match (&self.readyz, &self.command) {
            (Some(line), _) if self.area == Area::Clock => format!("{}: {line}", self.phrase()),
            (Some(line), _) => line.clone(),
            (None, Some(command)) => format!("{}: `{command}`", self.phrase()),
            (None, None) => self.phrase(),
        }
    }
}
