//! `words` and `new-people`.

use std::fs::File;
use std::io::Read;

use anyhow::Context;
use base64::prelude::{BASE64_STANDARD, Engine};
use clap::{Args, Subcommand};
use folkmoot_ops::api::words::{
    CountedWordList, ModerationRules, NewPeopleChange, NewPeopleRule, RuleRemoved, SampleText,
    WordFile, WordList, WordListChange, WordMatch, WordTest, WordsOfFile,
};
use folkmoot_ops::{AdminClient, find_group};
use folkmoot_wire::limits::words as limits;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};

use super::output::{json_lines, note, out};
use super::table::{self, Column};

const LIST: &[Column<WordList>] = &[
    ("list", |row| table::text(&row.name)),
    ("action", |row| table::text(&row.action)),
    ("words", |row| table::text(&row.words)),
    ("parts", |row| table::text(&row.parts)),
    ("exceptions", |row| table::text(&row.exceptions)),
    ("groups", |row| table::text(&row.groups)),
    ("message", |row| table::text(&row.message)),
];
/// Columns of the overview, which shows the number of words, parts and exceptions instead of
/// listing them.
const SUMMARY: &[Column<CountedWordList>] = &[
    ("list", |row| table::text(&row.list.name)),
    ("action", |row| table::text(&row.list.action)),
    ("words", |row| row.list.words.len().to_string()),
    ("parts", |row| row.list.parts.len().to_string()),
    ("exceptions", |row| row.list.exceptions.len().to_string()),
    ("groups", |row| match row.list.groups.is_empty() {
        true => "all".to_owned(),
        false => table::text(&row.list.groups),
    }),
    ("message", |row| table::text(&row.list.message)),
    ("matches", |row| row.matches.to_string()),
];
const MATCHES: &[Column<WordMatch>] = &[
    ("list", |row| table::text(&row.list)),
    ("action", |row| table::text(&row.action)),
    ("word", |row| table::text(&row.word)),
];

/// Word lists, which refuse or report messages
#[derive(Subcommand)]
pub(super) enum Action {
    /// List all word lists, and how often each has matched
    Ls,
    /// Show a list with its words
    #[group(skip)]
    Show {
        /// Name of the list
        #[arg(value_name = None)]
        name: String,
    },
    /// Add a list, or replace the given fields of one
    Set(Box<SetFlags>),
    /// Show what the lists do with a text
    #[group(skip)]
    Test {
        /// The text to try
        #[arg(value_name = None)]
        text: String,
        /// Use only the lists that apply in this group
        #[arg(long, value_name = None)]
        group: Option<String>,
    },
    /// Remove a list
    #[group(skip)]
    Rm {
        /// Name of the list
        #[arg(value_name = None)]
        name: String,
    },
}

#[derive(Args)]
#[group(skip)]
pub(super) struct SetFlags {
    /// Name of the list
    #[arg(value_name = None)]
    name: String,
    /// What happens to a text that matches [default for a new list: refuse]
    #[arg(long, value_name = None, value_parser = ["refuse", "report", "count"])]
    action: Option<String>,
    /// Whole words and phrases, separated by commas. `spam*` also finds `spammer`
    #[arg(long, value_name = None)]
    words: Option<String>,
    /// Take the words from a text or CSV file
    #[arg(long, value_name = None, conflicts_with = "words")]
    file: Option<String>,
    /// CSV column to read: a column title, a column number, or `all`
    #[arg(long, value_name = None, requires = "file")]
    column: Option<String>,
    /// The encoding of a file that is not Unicode, such as windows-1252
    #[arg(long, value_name = None, requires = "file")]
    encoding: Option<String>,
    /// Texts that also match inside a word, separated by commas
    #[arg(long, value_name = None)]
    parts: Option<String>,
    /// Words and phrases that always pass, separated by commas
    #[arg(long, value_name = None)]
    exceptions: Option<String>,
    /// Add to the list's words, parts and exceptions instead of replacing them
    #[arg(long)]
    add: bool,
    /// The groups in which the list applies: ids or names, separated by commas. Empty: everywhere
    #[arg(long, value_name = None)]
    groups: Option<String>,
    /// The text that a sender sees when the list refuses their message
    #[arg(long, value_name = None)]
    message: Option<String>,
}

pub(super) async fn run(api: &AdminClient, action: Action) -> anyhow::Result<()> {
    match action {
        Action::Ls => list_all(api).await,
        Action::Show { name } => show(api, &name).await,
        Action::Set(flags) => set(api, &flags).await,
        Action::Test { text, group } => test(api, text, group).await,
        Action::Rm { name } => {
            let name = utf8_percent_encode(&name, NON_ALPHANUMERIC);
            let path = format!("/v1/word-lists/{name}/remove");
            api.submit::<RuleRemoved>(&path, &()).await?;
            list_all(api).await
        }
    }
}

async fn list_all(api: &AdminClient) -> anyhow::Result<()> {
    let reply = api.read::<ModerationRules>("/v1/moderation", &[]).await?;
    match reply.body.lists.as_slice() {
        _ if api.json => json_lines(&reply.json),
        [] => out!("There are no word lists."),
        lists => table::print(SUMMARY, lists),
    }
}

async fn show(api: &AdminClient, name: &str) -> anyhow::Result<()> {
    let reply = api.read::<ModerationRules>("/v1/moderation", &[]).await?;
    let lists = reply.body.lists;
    let place = lists.iter().position(|one| one.list.name == name);
    let place = place.context("there is no such word list: see `folkmoot words ls`")?;
    match api.json {
        true => json_lines(&reply.json["lists"][place]),
        false => table::print_one(LIST, &lists[place].list),
    }
}

/// Splits the value of a flag at commas and line breaks, and drops empty items.
fn separated(text: &str) -> Vec<String> {
    let items = text.split([',', '，', '\n']).map(str::trim);
    items
        .filter(|item| !item.is_empty())
        .map(str::to_owned)
        .collect()
}

async fn set(api: &AdminClient, flags: &SetFlags) -> anyhow::Result<()> {
    let mut change = WordListChange {
        name: flags.name.clone(),
        action: serde_json::from_value(flags.action.clone().into())?,
        words: flags.words.as_deref().map(separated),
        parts: flags.parts.as_deref().map(separated),
        exceptions: flags.exceptions.as_deref().map(separated),
        groups: flags.groups.as_deref().map(separated),
        message: flags.message.clone(),
        add: flags.add,
        before: None,
    };
    if let Some(path) = &flags.file {
        let words = read_file(api, path, flags).await;
        change.words = Some(words.with_context(|| format!("cannot read {path}"))?);
    }
    for group in change.groups.iter_mut().flatten() {
        let id = find_group(api, group).await?;
        *group = id.to_string();
    }
    let reply = api.submit::<WordList>("/v1/word-lists", &change).await?;
    if api.json {
        return json_lines(&reply.json);
    }
    // The response has no count of matches, so leave out the last column.
    let (list, matches) = (reply.body, 0);
    table::print_one(
        &SUMMARY[..SUMMARY.len() - 1],
        &CountedWordList { list, matches },
    )
}

async fn read_file(api: &AdminClient, path: &str, flags: &SetFlags) -> anyhow::Result<Vec<String>> {
    let mut file = Vec::new();
    // Read one byte more than the limit, so that the node refuses a file that is too large.
    File::open(path)?
        .take(limits::FILE_BYTES as u64 + 1)
        .read_to_end(&mut file)?;
    let file = WordFile {
        file: BASE64_STANDARD.encode(file),
        column: flags.column.clone().unwrap_or_default(),
        encoding: flags.encoding.clone().unwrap_or_default(),
    };
    let read: WordsOfFile = api.submit("/v1/word-lists/read", &file).await?.body;
    for row in &read.skipped {
        note!("Left out as a title or comment: {}", table::text(row));
    }
    Ok(read.words)
}

async fn test(api: &AdminClient, text: String, group: Option<String>) -> anyhow::Result<()> {
    let sample = SampleText {
        text,
        group: match &group {
            Some(name) => Some(find_group(api, name).await?.to_string()),
            None => None,
        },
    };
    let reply = api
        .submit::<WordTest>("/v1/word-lists/test", &sample)
        .await?;
    match reply.body.matches.as_slice() {
        _ if api.json => json_lines(&reply.json),
        [] => out!("No list matches."),
        matches => table::print(MATCHES, matches),
    }
}

/// Show or set how long stricter rate limits apply to new users
#[derive(Args)]
#[group(skip)]
pub(super) struct NewPeopleFlags {
    /// Number of hours, at most 720; 0 turns the stricter limits off
    #[arg(long, value_name = None)]
    hours: Option<u32>,
}

pub(super) async fn new_people(api: &AdminClient, flags: NewPeopleFlags) -> anyhow::Result<()> {
    // The responses of both routes contain `new_user_hours`.
    let rule: NewPeopleRule = match flags.hours {
        Some(hours) => {
            api.submit("/v1/new-people", &NewPeopleChange { hours })
                .await?
                .body
        }
        None => api.read("/v1/moderation", &[]).await?.body,
    };
    let (messages, groups) = (limits::NEW_USER_MESSAGES, limits::NEW_USER_GROUPS);
    match rule.new_user_hours {
        _ if api.json => json_lines(&rule),
        0 => out!("New people have the same limits as all others."),
        hours => out!(
            "For {hours} h, new people can send {messages} messages a minute, begin {groups} groups or direct chats a day, and add only their friends."
        ),
    }
}
