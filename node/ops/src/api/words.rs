//! Requests and answers about word lists and the moderation check.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::common::Unreached;

/// The word lists, the moderation check, and how long new users have stricter limits.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ModerationRules {
    pub lists: Vec<CountedWordList>,
    /// The moderation check. Null: it is off.
    #[schema(required)]
    pub check: Option<CheckSettings>,
    pub new_user_hours: u32,
    /// The total size of the moderation rules, in bytes.
    pub bytes: usize,
    pub bytes_max: usize,
    pub unreached: Unreached,
}

/// A word list (blocklist), with the action for texts that match it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(default)]
pub struct WordList {
    #[schema(required)]
    pub name: String,
    #[schema(required)]
    pub action: WordAction,
    /// Whole words and phrases. A `*` at the start or end of a word is a wildcard for the rest of
    /// that word.
    #[schema(required)]
    pub words: Vec<String>,
    /// Strings that match anywhere, even inside a longer word.
    #[schema(required)]
    pub parts: Vec<String>,
    /// Words and phrases that never count as a match.
    #[schema(required)]
    pub exceptions: Vec<String>,
    /// The ids of the groups in which the list applies. Empty: everywhere.
    #[schema(required)]
    pub groups: Vec<String>,
    /// The error text that the sender of a refused message sees. Empty: a default text that quotes
    /// the matching word.
    #[schema(required)]
    pub message: String,
}

/// A word list, with the number of texts that have matched it.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CountedWordList {
    #[serde(flatten)]
    pub list: WordList,
    pub matches: u64,
}

/// What happens to a text that matches a word list.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum WordAction {
    Count,
    Report,
    #[default]
    Refuse,
}

/// Adds or changes a word list. Omitted fields keep their values.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct WordListChange {
    pub name: String,
    pub action: Option<WordAction>,
    pub words: Option<Vec<String>>,
    pub parts: Option<Vec<String>>,
    pub exceptions: Option<Vec<String>>,
    pub groups: Option<Vec<String>>,
    pub message: Option<String>,
    /// Adds to the list's words, parts and exceptions, instead of replacing them.
    #[serde(default)]
    pub add: bool,
    /// The `WordList` as the caller last read it, or `{}` if there was none. The request fails if
    /// the list has changed since.
    #[schema(value_type = Option<std::collections::BTreeMap<String, serde_json::Value>>)]
    pub before: Option<WordList>,
}

/// A text or CSV file with words.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct WordFile {
    /// The content of the file, in base64.
    pub file: String,
    /// The CSV column to read: its title, its number starting at 1, or `all`.
    #[serde(default)]
    pub column: String,
    /// The file's encoding if it is not Unicode, such as `windows-1252`.
    #[serde(default)]
    pub encoding: String,
}

/// The words that were extracted from a file.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct WordsOfFile {
    pub words: Vec<String>,
    /// The titles and comments that were skipped.
    pub skipped: Vec<String>,
}

/// A text to try against the word lists.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct SampleText {
    pub text: String,
    /// Tests only the lists that apply in the group with this id. Default: all lists.
    pub group: Option<String>,
}

/// The result of testing a text against the word lists.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct WordTest {
    pub action: WordVerdict,
    pub matches: Vec<WordMatch>,
}

/// The strictest action among the word lists that match, or `allow` if none matches.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum WordVerdict {
    Allow,
    Count,
    Report,
    Refuse,
}

/// A match between a text and a word list.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct WordMatch {
    pub list: String,
    pub action: WordAction,
    /// The word as it is written in the list.
    pub word: String,
}

/// Sets how long new users have stricter limits.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewPeopleChange {
    /// The duration in hours. 0 turns the stricter limits off.
    pub hours: u32,
}

/// How long new users have stricter limits, such as on messages per minute.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct NewPeopleRule {
    pub new_user_hours: u32,
}

/// The settings of the moderation check, a webhook that approves or refuses each message before
/// delivery.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct CheckSettings {
    pub url: String,
    pub deadline_ms: u64,
    pub on_failure: OnCheckFailure,
}

/// What happens to a message if the moderation check does not return a valid answer in time.
#[derive(Debug, Clone, Copy, Serialize, Deserialize, ToSchema, clap::ValueEnum)]
#[serde(rename_all = "lowercase")]
pub enum OnCheckFailure {
    Deliver,
    Refuse,
}

/// Turns the check on, or changes it. Omitted fields keep their values.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema, clap::Args)]
#[serde(deny_unknown_fields)]
#[group(skip)]
pub struct CheckChange {
    #[arg(long, value_name = None, help = "URL of your webhook, which receives all messages, including direct chats")]
    pub url: Option<String>,
    #[arg(long, value_name = "deadline-ms")]
    #[arg(help = "Milliseconds to wait for the webhook's answer: 200 to 3000 [initially: 1000]")]
    pub deadline_ms: Option<u64>,
    #[arg(long, value_name = "on-failure")]
    #[arg(
        help = "If the webhook does not answer: deliver the message, or refuse it so that the sender's app retries [initially: deliver]"
    )]
    pub on_failure: Option<OnCheckFailure>,
    /// Replaces the secret, as a new `url` does.
    #[serde(default)]
    #[arg(long, help = "Replace the secret that signs the calls")]
    pub new_secret: bool,
}

/// The settings of the moderation check after a change.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct ChangedCheck {
    #[serde(flatten)]
    pub settings: CheckSettings,
    /// The secret that signs the check's requests. Null unless this request has generated a new
    /// secret.
    #[schema(required)]
    pub secret: Option<String>,
}

/// Confirms that a word list was removed, or that the moderation check was turned off.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub struct RuleRemoved {}
