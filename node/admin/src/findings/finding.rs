//! One thing that needs an operator: what it is, what it means, and where to act.

use folkmoot_wire::NodeId;
use serde::Serialize;

use crate::survey::Survey;

/// The worst first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(into = "&'static str")]
pub(crate) enum Severity {
    Critical,
    Warning,
    /// Nothing fails, but something is still to set up.
    Advice,
    /// No finding.
    Good,
}

impl From<Severity> for &'static str {
    fn from(severity: Severity) -> Self {
        match severity {
            Severity::Critical => "critical",
            Severity::Warning => "warning",
            Severity::Advice => "advice",
            Severity::Good => "good",
        }
    }
}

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

#[derive(Debug, Clone, Serialize)]
pub(crate) struct Finding {
    /// Alerts and translations rely on it.
    pub kind: &'static str,
    pub severity: Severity,
    #[serde(skip)]
    pub area: Area,
    /// The name of the node, the region or the other system.
    pub subject: String,
    /// The node that it is about.
    pub node: Option<u32>,
    pub text: String,
    /// The consequence, and what to do.
    pub meaning: String,
    /// The reason or the error, as the node or the other system has given it. It may name a bucket
    /// or an address, so only callers with a key get it.
    pub detail: Option<String>,
    /// The command that comes next.
    pub command: Option<&'static str>,
    pub action: Action,
    /// Its line in `/readyz`, if it has one.
    #[serde(skip)]
    pub readyz: Option<String>,
}

/// The page of the console on which an operator continues.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct Action {
    label: String,
    page: &'static str,
    id: String,
}

impl Action {
    fn open(page: &'static str, id: &str, name: &str) -> Self {
        Self {
            label: format!("Look at {name}"),
            page,
            id: id.to_owned(),
        }
    }
}

impl Finding {
    /// A warning.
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
            action: Action::open("now", "", "the findings"),
            readyz: None,
        }
    }

    /// Puts the name of a node before the text, and leads to its page.
    pub(super) fn at_node(mut self, survey: &Survey, id: NodeId) -> Self {
        let name = survey.name(id);
        self.node = Some(id.0);
        self.text = format!("Node {name} {}", self.text);
        self.about(&name).on_page("node", &id.to_string(), &name)
    }

    pub(super) fn about(mut self, subject: &str) -> Self {
        subject.clone_into(&mut self.subject);
        self
    }

    pub(super) fn on_page(mut self, page: &'static str, id: &str, name: &str) -> Self {
        self.action = Action::open(page, id, name);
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

    pub(super) fn next(mut self, command: &'static str) -> Self {
        self.command = Some(command);
        self
    }

    pub(super) fn in_readyz(mut self, line: &str) -> Self {
        self.readyz = Some(line.to_owned());
        self
    }

    /// The text as a part of a line.
    pub(crate) fn phrase(&self) -> String {
        let mut phrase = self.text.clone();
        if let Some(first) = phrase.get_mut(..1) {
            first.make_ascii_lowercase();
        }
        phrase
    }

    /// One line without the detail, for `status`, which needs no key on the node's machine.
    pub(crate) fn line(&self) -> String {
        match (&self.readyz, self.command) {
            (Some(line), _) if self.area == Area::Clock => format!("{}: {line}", self.phrase()),
            (Some(line), _) => line.clone(),
            (None, Some(command)) => format!("{}: `{command}`", self.phrase()),
            (None, None) => self.phrase(),
        }
    }
}
