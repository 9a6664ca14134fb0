//! What an import has done, and what it has left out. The *pack* is the imported ZIP archive. A
//! *trial* is a dry run, which changes nothing.

use std::collections::BTreeMap;

use folkmoot_wire::text::{clean_name, cut};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Maximum number of examples that a report keeps for each reason.
const EXAMPLES: usize = 5;
/// Maximum number of distinct reasons, some of which come from the archive. Further ones are
/// counted together.
const REASONS: usize = 200;
/// Maximum length of a reason or an example, in characters.
const TEXT_MAX: usize = 200;
/// Maximum number of notes in a report, and of its lost rights.
const NOTES: usize = 10_000;

/// What an import has left out, grouped by reason.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[schema(as = ImportCasesByReason)]
pub struct Skipped(BTreeMap<String, Cases>);

/// How often one problem occurred during an import, with examples.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, ToSchema)]
#[schema(as = ImportCases)]
struct Cases {
    count: u64,
    examples: Vec<String>,
}

impl Skipped {
    /// Counts one case. `example` may be empty.
    pub(crate) fn add(&mut self, reason: &str, example: &str) {
        self.add_cases(reason, 1, &[example.to_owned()]);
    }

    /// Counts any number of cases.
    pub(crate) fn add_many(&mut self, reason: &str, count: u64, example: &str) {
        if count > 0 {
            self.add_cases(reason, count, &[example.to_owned()]);
        }
    }

    /// Adds the counts and examples of `other`.
    pub fn merge(&mut self, other: &Self) {
        for (reason, cases) in &other.0 {
            self.add_cases(reason, cases.count, &cases.examples);
        }
    }

    fn add_cases(&mut self, reason: &str, count: u64, examples: &[String]) {
        let short = |text: &str| text.chars().take(TEXT_MAX).collect::<String>();
        let mut reason = short(reason);
        if self.0.len() >= REASONS && !self.0.contains_key(&reason) {
            reason = "for other reasons".to_owned();
        }
        let cases = self.0.entry(reason).or_default();
        cases.count = cases.count.saturating_add(count);
        for example in examples.iter().map(|example| short(example)) {
            let is_new = !example.is_empty() && !cases.examples.contains(&example);
            if is_new && cases.examples.len() < EXAMPLES {
                cases.examples.push(example);
            }
        }
    }

    /// One line for each reason.
    #[must_use]
    pub fn lines(&self) -> Vec<String> {
        let line = |(reason, cases): (&String, &Cases)| match cases.examples.join(", ") {
            examples if examples.is_empty() => format!("{} × {reason}", cases.count),
            examples => format!("{} × {reason} ({examples})", cases.count),
        };
        self.0.iter().map(line).collect()
    }
}

/// The result of an import, or of a trial (a dry run of an import).
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
#[schema(as = ImportReport)]
pub struct Report {
    pub people: Vec<PersonReport>,
    pub groups: Vec<GroupReport>,
    pub skipped: Skipped,
    /// The import's decisions about people's rights, which the operator should review.
    pub notes: Vec<String>,
    /// Filled only in a trial: the changes, such as removing a member, that would revoke the rights
    /// which people have in the cluster but not in the pack.
    pub lost_rights: Vec<String>,
    /// The groups into which no messages were imported, because the group's owner has lost access
    /// according to the pack and could not be replaced.
    pub held_back: Vec<String>,
    /// The zero-based positions in the pack of all groups into which no messages are imported.
    pub left_out: Vec<usize>,
    /// Files that were imported but may be damaged, grouped by reason.
    pub doubtful: Skipped,
}

impl Report {
    pub(crate) fn leave_out(&mut self, position: usize, reason: &str, example: &str) {
        self.skipped.add(reason, example);
        self.left_out.push(position);
    }

    pub(crate) fn lose(&mut self, about: &str, what: &str) {
        match self.lost_rights.len() < NOTES {
            true => self
                .lost_rights
                .push(format!("{}: {what}", cut(about, TEXT_MAX))),
            false => self
                .skipped
                .add("lost right beyond the limit of a report", about),
        }
    }

    /// Checks that nobody would lose rights. For an import without `--lost-rights`.
    ///
    /// # Errors
    /// If somebody would. The error lists the rights.
    pub fn require_no_lost_rights(&self) -> anyhow::Result<()> {
        anyhow::ensure!(
            self.lost_rights.is_empty(),
            "nothing has changed: people have rights here that this archive does not give them. If it is \
             the newest one, and --map is as before, `--lost-rights revoke` does the following, which no \
             import undoes. With `--lost-rights keep`, they can read its messages.\n{}",
            self.lost_rights
                .iter()
                .map(|line| clean_name(line))
                .collect::<Vec<_>>()
                .join("\n")
        );
        Ok(())
    }

    /// Adds a note about a person or a group. Notes beyond the limit are only counted.
    pub(crate) fn note(&mut self, about: &str, what: &str) {
        match self.notes.len() < NOTES {
            true => self.notes.push(format!("{}: {what}", cut(about, TEXT_MAX))),
            false => self.skipped.add("note beyond the limit of a report", about),
        }
    }
}

/// A person in the pack, and the cluster's user to whom that person is mapped.
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
#[schema(as = ImportedPerson)]
pub struct PersonReport {
    /// The id in the pack.
    pub source: String,
    pub name: String,
    pub email: String,
    /// The id of the user. Null in a trial if the user does not exist yet.
    #[schema(required)]
    pub user: Option<String>,
    /// How the person signs in: `account:NAME`, `sub:SUB`, `provider:ISSUER:SUB` or `nobody`. Empty
    /// if this is the same as before the import.
    pub signs_in_as: String,
    pub is_new: bool,
    pub is_guest: bool,
    /// An import has created the account, and it has no password yet.
    pub needs_password: bool,
}

impl Report {
    /// Returns one person for each account that needs a password link. `--map` can map several
    /// people to one account, and a second link would invalidate the first.
    #[must_use]
    pub fn without_password(&self) -> Vec<&PersonReport> {
        let mut users = std::collections::BTreeSet::new();
        let waiting = self.people.iter().filter(|person| person.needs_password);
        waiting
            .filter(|person| users.insert(person.user.clone()))
            .collect()
    }
}

/// What an import has added to one group.
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
#[schema(as = ImportedGroup)]
pub struct GroupReport {
    /// The id in the pack.
    pub source: String,
    pub id: String,
    pub name: String,
    /// Messages that this import has added.
    pub added: u64,
    /// Messages that the group already had.
    pub existing: u64,
}
