//! `words` and `new-people`.

use std::fs::File;
use std::io::Read;

use anyhow::{Context, bail};
use base64::prelude::{BASE64_STANDARD, Engine};
use clap::{Arg, ArgAction, ArgMatches, Command, value_parser};
use folkmoot_ops::api::words::{
    CountedWordList, ModerationRules, NewPeopleChange, NewPeopleRule, RuleRemoved, SampleText,
    WordFile, WordList, WordListChange, WordMatch, WordTest, WordsOfFile,
};
use folkmoot_ops::{AdminClient, find_group};
use folkmoot_wire::limits::words as limits;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde::de::DeserializeOwned;

use super::output::{json_lines, note, out};
use super::table::{self, Column};
use super::views::text;

const LIST: &[Column<WordList>] = &[
    ("list", |row| table::text(&row.name)),
    ("action", |row| table::text(&row.action)),
    ("words", |row| table::text(&row.words)),
    ("parts", |row| table::text(&row.parts)),
    ("exceptions", |row| table::text(&row.exceptions)),
    ("groups", |row| table::text(&row.groups)),
    ("message", |row| table::text(&row.message)),
];
/// With the numbers of the entries in their place.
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

fn flag(name: &'static str, help: &'static str) -> Arg {
    Arg::new(name).long(name).help(help)
}

pub(super) fn command() -> Command {
    let name = Arg::new("name").required(true).help("Name of the list");
    let set = Command::new("set")
        .about("Add a list, or replace the given fields of one")
        .args([
            name.clone(),
            flag(
                "action",
                "What happens to a text with a match [at first: refuse]",
            )
            .value_parser(["refuse", "report", "count"]),
            flag(
                "words",
                "Whole words and phrases, with commas. `spam*` also finds `spammer`",
            ),
            flag("file", "Take the words from a text or CSV file").conflicts_with("words"),
            flag(
                "column",
                "The column of the file: its title, its number, or `all`",
            )
            .requires("file"),
            flag(
                "encoding",
                "Of a file that is not Unicode, such as windows-1252",
            )
            .requires("file"),
            flag("parts", "These also match within words; with commas"),
            flag(
                "exceptions",
                "Words and phrases that always pass, with commas",
            ),
            flag(
                "add",
                "Keep the words, parts and exceptions that the list has",
            )
            .action(ArgAction::SetTrue),
            flag("groups", "Ids or names, with commas. Empty: everywhere"),
            flag("message", "What a refused sender reads"),
        ]);
    let test = Command::new("test")
        .about("Show what the lists do with a text")
        .args([
            Arg::new("text").required(true).help("The text to try"),
            flag("group", "Only the lists that hold in this group"),
        ]);
    Command::new("words")
        .about("Word lists, which refuse or report messages")
        .subcommand_required(true)
        .subcommands([
            Command::new("ls").about("List all, and how often each has matched"),
            Command::new("show")
                .about("Show a list with its words")
                .arg(name.clone()),
            set,
            test,
            Command::new("rm").about("Remove a list").arg(name),
        ])
}

pub(super) async fn run(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    match args.subcommand() {
        Some(("ls", _)) => list_all(api).await,
        Some(("show", args)) => show(api, text(args, "name")).await,
        Some(("set", args)) => set(api, args).await,
        Some(("test", args)) => test(api, args).await,
        Some(("rm", args)) => {
            let name = utf8_percent_encode(text(args, "name"), NON_ALPHANUMERIC);
            let path = format!("/v1/word-lists/{name}/remove");
            api.submit::<RuleRemoved>(&path, &()).await?;
            list_all(api).await
        }
        _ => bail!("unknown command"),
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

/// The items of a flag with commas. `None`: it is not given.
fn separated(args: &ArgMatches, name: &str) -> Option<Vec<String>> {
    let given = args
        .get_one::<String>(name)?
        .split([',', '，', '\n'])
        .map(str::trim);
    Some(
        given
            .filter(|item| !item.is_empty())
            .map(str::to_owned)
            .collect(),
    )
}

/// The variant that a flag names. `None`: it is not given.
pub(super) fn choice<T: DeserializeOwned>(
    args: &ArgMatches,
    name: &str,
) -> serde_json::Result<Option<T>> {
    serde_json::from_value(args.get_one::<String>(name).cloned().into())
}

async fn set(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let mut change = WordListChange {
        name: text(args, "name").to_owned(),
        action: choice(args, "action")?,
        words: separated(args, "words"),
        parts: separated(args, "parts"),
        exceptions: separated(args, "exceptions"),
        groups: separated(args, "groups"),
        message: args.get_one::<String>("message").cloned(),
        add: args.get_flag("add"),
        before: None,
    };
    if let Some(path) = args.get_one::<String>("file") {
        let words = read_file(api, path, args).await;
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
    // This answer lacks the last column, the matches.
    let (list, matches) = (reply.body, 0);
    table::print_one(
        &SUMMARY[..SUMMARY.len() - 1],
        &CountedWordList { list, matches },
    )
}

async fn read_file(
    api: &AdminClient,
    path: &str,
    args: &ArgMatches,
) -> anyhow::Result<Vec<String>> {
    let mut file = Vec::new();
    // The node refuses the byte beyond the limit.
    File::open(path)?
        .take(limits::FILE_BYTES as u64 + 1)
        .read_to_end(&mut file)?;
    let file = WordFile {
        file: BASE64_STANDARD.encode(file),
        column: text(args, "column").to_owned(),
        encoding: text(args, "encoding").to_owned(),
    };
    let read: WordsOfFile = api.submit("/v1/word-lists/read", &file).await?.body;
    for row in &read.skipped {
        note!("Left out as a title or comment: {}", table::text(row));
    }
    Ok(read.words)
}

async fn test(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let sample = SampleText {
        text: text(args, "text").to_owned(),
        group: match args.get_one::<String>("group") {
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

pub(super) fn new_people_command() -> Command {
    Command::new("new-people")
        .about("Show or set for how long new people have smaller limits")
        .arg(flag("hours", "At most 720; 0: not at all").value_parser(value_parser!(u32)))
}

pub(super) async fn new_people(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    // Both answers have this field.
    let rule: NewPeopleRule = match args.get_one::<u32>("hours") {
        Some(&hours) => {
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
