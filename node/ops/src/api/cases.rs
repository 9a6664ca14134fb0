//! Requests and answers about reported content.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::common::Unreached;
use super::people::PersonName;

/// Which cases to list.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CaseQuery {
    /// To get the next page, pass the value of `next` from the previous answer.
    #[serde(default)]
    pub page: String,
    /// Lists the decided cases about this person, instead of the open cases.
    #[serde(default)]
    pub author: String,
}

/// A page of cases. If the query has `author`, the fields `open` and `records` are missing.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CaseList {
    pub cases: Vec<CaseSummary>,
    /// The number of open cases.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub open: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub records: Option<Vec<CaseRecord>>,
    #[schema(required)]
    pub next: Option<String>,
    pub unreached: Unreached,
}

/// The internal log in which a region keeps its cases.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CaseRecord {
    pub region: String,
    pub id: String,
    /// The number of open cases. Null: the region does not answer.
    #[schema(required)]
    pub open: Option<u32>,
}

/// A case in a list.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CaseSummary {
    #[serde(flatten)]
    pub facts: CaseFacts,
    pub author: CaseAuthor,
}

/// What a case is about, and its state.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CaseFacts {
    /// The id of the case, in the form `GROUP/SEQ`.
    pub id: String,
    pub kind: CaseKind,
    /// Null if the case is about a person.
    #[schema(required)]
    pub group: Option<CaseGroup>,
    /// The seq of the reported message; 0 if the case is about a person or a group.
    pub seq: u64,
    pub open: bool,
    pub opened_ms: u64,
    pub reports: u64,
    /// The number of reports for each reason, such as `spam`.
    pub reasons: BTreeMap<String, u64>,
    pub answered: bool,
    /// The latest decision.
    #[schema(required)]
    pub decision: Option<Decision>,
    pub regions: Vec<String>,
    /// A counter that increases whenever the case receives evidence, an appeal or a decision.
    pub version: u64,
}

/// What was reported.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum CaseKind {
    Message,
    Person,
    Group,
}

/// The group of a case.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CaseGroup {
    pub id: String,
    pub name: String,
    pub direct: bool,
}

/// The author of the reported content.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CaseAuthor {
    #[schema(required)]
    pub id: Option<String>,
    pub name: String,
}

/// The author of reported content, with their current state. A field is null if its value is
/// unknown.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CurrentAuthor {
    #[serde(flatten)]
    pub author: CaseAuthor,
    #[schema(required)]
    pub disabled: Option<bool>,
    #[schema(required)]
    pub erased: Option<bool>,
}

/// What a moderator decides.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Decision {
    Dismiss,
    Remove,
    Mute,
    Ban,
    Disable,
    RemoveAll,
    Freeze,
    Dissolve,
    Lift,
    /// Only in responses: a decision that this release does not know.
    Unspecified,
}

/// A case with its history and its evidence.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CaseDetails {
    #[serde(flatten)]
    pub facts: CaseFacts,
    pub author: CurrentAuthor,
    #[serde(flatten)]
    pub history: CaseHistory,
    #[serde(flatten)]
    pub evidence: CaseEvidence,
    /// The decisions that the caller may make.
    pub allowed: Vec<Decision>,
    pub unreached: Unreached,
}

/// What reporters, moderators and the author have said.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CaseHistory {
    pub comments: Vec<CaseComment>,
    #[schema(required)]
    pub answer: Option<AuthorAnswer>,
    /// The decisions so far, the oldest first.
    pub decisions: Vec<Verdict>,
    /// Other cases about the same author.
    pub earlier: Vec<EarlierCase>,
}

/// One person's report in a case.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CaseComment {
    #[schema(required)]
    pub reporter: Option<PersonName>,
    /// The reason for the report, such as `spam`.
    pub reason: String,
    pub text: String,
    pub at_ms: u64,
}

/// The author's appeal against a moderator's decision.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct AuthorAnswer {
    pub text: String,
    pub at_ms: u64,
}

/// A decision that was made.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct Verdict {
    pub decision: Decision,
    pub reason: String,
    /// Who decided: the id of a person, or the name of a key.
    pub by: String,
    #[schema(required)]
    pub by_name: Option<String>,
    pub at_ms: u64,
    /// When the mute or ban ends.
    #[schema(required)]
    pub until_ms: Option<u64>,
}

/// Another case about the same author, with the latest measure that a moderator took.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct EarlierCase {
    pub id: String,
    /// The name of the case's group.
    pub name: String,
    #[serde(flatten)]
    pub verdict: Verdict,
}

/// The evidence of a case: copies of the reported content.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CaseEvidence {
    /// The reported message, followed by its edits.
    pub versions: Vec<CaseMessage>,
    pub context: Vec<CaseMessage>,
    /// The text of an encrypted message, as quoted by the reporters.
    #[schema(required)]
    pub quote: Option<String>,
    /// For an encrypted message: the signed content that reporters' devices decrypted, in base64.
    /// Nodes do not verify it.
    pub proofs: Vec<String>,
    #[schema(required)]
    pub profile: Option<CaseProfile>,
    pub items: Vec<CaseItem>,
}

/// A copy of a message, kept as evidence.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CaseMessage {
    pub seq: u64,
    pub at_ms: u64,
    #[schema(required)]
    pub sender: Option<String>,
    pub name: String,
    pub text: String,
    pub deleted: bool,
    pub encrypted: bool,
    pub files: Vec<CaseAttachment>,
    /// The message's other texts, such as those of a poll.
    pub extras: Vec<String>,
}

/// A file of a case.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct CaseFile {
    pub name: String,
    pub r#type: String,
    /// In bytes.
    pub size: u64,
    #[schema(required)]
    pub path: Option<String>,
    /// Whether the case has its own copy of the file. If not, `path` leads to the original, which
    /// is deleted with its message.
    pub copied: bool,
}

/// A file of a message.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CaseAttachment {
    #[serde(flatten)]
    pub file: CaseFile,
    /// The path of the thumbnail. The sender can supply a thumbnail that does not match the file.
    #[schema(required)]
    pub preview: Option<String>,
}

/// A copy of the profile of a person or a group.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CaseProfile {
    pub name: String,
    pub text: String,
    #[schema(required)]
    pub picture: Option<CaseFile>,
}

/// A shared note, sticker or custom emoji in the reported message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct CaseItem {
    pub text: String,
    #[schema(required)]
    pub picture: Option<CaseFile>,
}

/// A decision to carry out.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewDecision {
    // A string, not the enum, so that an error can list only the decisions that this case allows.
    #[schema(value_type = Decision)]
    pub decision: String,
    /// The reason, which is shown to the author.
    pub reason: Option<String>,
    /// The duration of a mute or ban. With `remove_all`: the maximum age of the messages to delete.
    pub seconds: Option<u64>,
    /// With `remove_all`: also disables the author.
    #[serde(default)]
    pub disable: bool,
    /// With `remove_all`: also dissolves the groups that the author owns.
    #[serde(default)]
    pub dissolve: bool,
    /// With a decision that removes a message: also deletes the shared note, sticker and custom
    /// emoji in that message.
    #[serde(default)]
    pub items: bool,
    /// The `version` of the case that the moderator has seen.
    pub version: Option<u64>,
}

/// A case after a decision.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct DecidedCase {
    pub id: String,
    pub decision: Decision,
    /// Whether the case stays open, because an appeal or evidence has arrived that is newer than
    /// the decision.
    pub open: bool,
    pub unreached: Unreached,
}
