//! Requests and answers about the state of a node, findings, and tokens.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::Kind;

/// How serious a finding is. `advice`: something still has to be set up. `good`: there is no
/// finding.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum Severity {
    // Findings are sorted in this order.
    Critical,
    Warning,
    Advice,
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

/// A problem that needs an operator's attention.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct Problem {
    /// A stable name, for alerts and translations.
    pub kind: String,
    pub severity: Severity,
    /// The name of the node, region or external system that has the problem.
    pub subject: String,
    #[schema(required)]
    pub node: Option<u32>,
    pub text: String,
    /// The consequence, and what to do.
    pub meaning: String,
    /// The error, as the node or the other system reported it.
    #[schema(required)]
    pub detail: Option<String>,
    /// The command to run next.
    #[schema(required)]
    pub command: Option<String>,
    pub action: ProblemAction,
}

/// The console page on which an operator can deal with a problem.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ProblemAction {
    pub label: String,
    pub page: ConsolePage,
    /// The id of the node or region that the page shows. Empty for other pages.
    pub id: String,
}

/// A page of the console.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum ConsolePage {
    Now,
    Map,
    Region,
    Node,
    Storage,
    Connections,
}

/// Chooses whether the status includes the findings of other nodes.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct StatusQuery {
    /// Also collects the findings of the other nodes, which can take two seconds.
    #[serde(default)]
    pub all_nodes: bool,
}

/// The state of a node, and its view of the cluster.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NodeStatus {
    /// Whether `problems` is empty.
    pub healthy: bool,
    /// The node can serve clients.
    pub ready: bool,
    /// Why the node is not healthy.
    pub problems: Vec<String>,
    /// Problems that need attention, but do not make the node unhealthy.
    pub warnings: Vec<String>,
    /// The setup steps that are still to be done.
    pub advice: Vec<String>,
    /// The id of the cluster.
    pub cluster: String,
    pub kind: Kind,
    pub node: u32,
    pub name: String,
    pub region: String,
    pub version: String,
    pub uptime_ms: u64,
    /// The address for clients.
    pub listen: String,
    #[schema(required)]
    pub local_http: Option<String>,
    /// The fingerprint of the certificate that clients get.
    pub certificate: String,
    pub nodes: usize,
    pub regions: usize,
    pub shards: usize,
    pub shards_voted: usize,
    pub shards_led: usize,
    pub sessions: SessionCounts,
    /// How far this node's clock is ahead of the other nodes' clocks. Null if too few nodes answer.
    #[schema(required)]
    pub clock_off_ms: Option<i64>,
    pub leader_changes: u64,
    /// The number of accepted messages that are not committed yet, because their group's home
    /// region is unreachable.
    pub tentative: usize,
    /// The nodes that this node reaches only through a third region, in words.
    pub reached_through: Vec<String>,
    /// Why this node does not vote yet.
    pub waits_to_vote: Vec<String>,
    /// A counter that increases with each change to the cluster's nodes, shards or settings.
    pub meta_version: u64,
    #[schema(required)]
    pub meta_voters: Option<Vec<u32>>,
    /// Descriptions of the failures that the cluster would not survive.
    pub not_survived: Vec<String>,
}

/// The number of open sessions on each transport.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct SessionCounts {
    pub quic: u64,
    pub websocket: u64,
}

/// The cluster's findings, and the results of this node's self-checks.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct DoctorReport {
    pub checks: Vec<DoctorCheck>,
}

/// The outcome of a check. `critical`: the cluster is at risk, but this node is fine. `bad`: this
/// node has a problem, or there is an outage.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum DoctorVerdict {
    Good,
    Unknown,
    Advice,
    Warning,
    Critical,
    Bad,
}

/// The result of one check.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct DoctorCheck {
    pub name: String,
    pub state: DoctorVerdict,
    pub finding: String,
    /// The effect of the finding on users or operators.
    #[schema(required)]
    pub consequence: Option<String>,
    /// The command to run or the setting to change next.
    #[schema(required)]
    pub next: Option<String>,
}

impl DoctorCheck {
    fn new(name: &str, state: DoctorVerdict, finding: impl Into<String>) -> Self {
        Self {
            name: name.to_owned(),
            state,
            finding: finding.into(),
            consequence: None,
            next: None,
        }
    }

    pub fn good(name: &str, finding: impl Into<String>) -> Self {
        Self::new(name, DoctorVerdict::Good, finding)
    }

    /// A check whose result the node cannot determine.
    pub fn unknown(name: &str, finding: impl Into<String>) -> Self {
        Self::new(name, DoctorVerdict::Unknown, finding)
    }

    /// A check which found that something still has to be set up.
    pub fn advice(name: &str, finding: impl Into<String>) -> Self {
        Self::new(name, DoctorVerdict::Advice, finding)
    }

    /// A check which found that the node works, but with a risk.
    pub fn warning(name: &str, finding: impl Into<String>) -> Self {
        Self::new(name, DoctorVerdict::Warning, finding)
    }

    pub fn critical(name: &str, finding: impl Into<String>) -> Self {
        Self::new(name, DoctorVerdict::Critical, finding)
    }

    pub fn bad(name: &str, finding: impl Into<String>) -> Self {
        Self::new(name, DoctorVerdict::Bad, finding)
    }

    #[must_use]
    pub fn is_bad(&self) -> bool {
        self.state == DoctorVerdict::Bad
    }

    /// Adds the consequence.
    #[must_use]
    pub fn so(mut self, consequence: &str) -> Self {
        self.consequence = Some(consequence.to_owned());
        self
    }

    /// Adds what to do.
    #[must_use]
    pub fn next(mut self, next: impl Into<String>) -> Self {
        self.next = Some(next.into());
        self
    }
}

/// Asks for a join token.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct JoinTokenRequest {
    /// The region that the new node must have; by default any.
    #[serde(default)]
    pub region: String,
    /// How long the token is valid: at most, and by default, an hour.
    pub seconds: Option<u64>,
}

/// A token that lets a node join.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NewJoinToken {
    pub token: String,
    pub expires_in_seconds: u64,
    /// The command that starts the new node.
    pub command: String,
    /// The reason why no node can join at the moment, if there is one.
    #[schema(required)]
    pub warning: Option<String>,
}

/// Asks for a client token, with either `subject` or `watch`.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ClientTokenRequest {
    /// The `sub` of a user.
    pub subject: Option<String>,
    /// The groups that an anonymous visitor may watch.
    pub watch: Option<Vec<String>>,
    /// How long the token is valid; by default a day.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seconds: Option<u64>,
}

/// A client token, signed with the cluster's secret.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NewClientToken {
    pub token: String,
}
