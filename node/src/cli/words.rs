//! `words` and `new-people`.

use std::fs::File;
use std::io::Read;

use anyhow::{Context, bail};
use base64::prelude::{BASE64_STANDARD, Engine};
use clap::{Arg, ArgAction, ArgMatches, Command, value_parser};
use folkmoot_ops::{AdminClient, find_group};
use folkmoot_wire::limits::words as limits;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::{Value, json};

use super::output::{json_lines, note, out};
use super::table::{self, Column};
use super::views::text;

const LIST: &[Column] = &[
    ("list", "name"),
    ("action", "action"),
    ("words", "words"),
    ("parts", "parts"),
    ("exceptions", "exceptions"),
    ("groups", "groups"),
    ("message", "message"),
];
const MATCHES: &[Column] = &[("list", "list"), ("action", "action"), ("word", "word")];
/// The fields of a list that have its entries.
const ENTRIES: [&str; 3] = ["words", "parts", "exceptions"];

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
        Some(("show", args)) => {
            let list = find(api, text(args, "name")).await?;
            let list = list.context("there is no such word list: see `folkmoot words ls`")?;
            if api.json {
                json_lines(&list)
            } else {
                table::print_one(LIST, &list)
            }
        }
        Some(("set", args)) => set(api, args).await,
        Some(("test", args)) => test(api, args).await,
        Some(("rm", args)) => {
            let name = utf8_percent_encode(text(args, "name"), NON_ALPHANUMERIC);
            api.post(&format!("/v1/word-lists/{name}/remove"), &json!({}))
                .await?;
            list_all(api).await
        }
        _ => bail!("unknown command"),
    }
}

fn items(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

/// A list with the numbers of its entries in their place.
fn summary(list: &Value) -> Value {
    let mut summary = list.clone();
    for field in ENTRIES {
        summary[field] = items(&list[field]).len().into();
    }
    if items(&list["groups"]).is_empty() {
        summary["groups"] = "all".into();
    }
    summary
}

async fn list_all(api: &AdminClient) -> anyhow::Result<()> {
    let all = api.get("/v1/moderation").await?;
    let rows: Vec<Value> = items(&all["lists"]).iter().map(summary).collect();
    match rows.is_empty() {
        _ if api.json => json_lines(&all),
        true => out!("There are no word lists."),
        false => table::print(&[LIST, &[("matches", "matches")]].concat(), &rows),
    }
}

async fn find(api: &AdminClient, name: &str) -> anyhow::Result<Option<Value>> {
    let all = api.get("/v1/moderation").await?;
    Ok(items(&all["lists"])
        .iter()
        .find(|list| list["name"] == name)
        .cloned())
}

/// The items of a flag with commas. `None`: it is not given.
fn separated<'a>(args: &'a ArgMatches, name: &str) -> Option<Vec<&'a str>> {
    let given = args
        .get_one::<String>(name)?
        .split([',', '，', '\n'])
        .map(str::trim);
    Some(given.filter(|item| !item.is_empty()).collect())
}

async fn set(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let mut body = json!({ "add": args.get_flag("add") });
    for field in ["name", "action", "message"] {
        body[field] = json!(args.get_one::<String>(field));
    }
    for field in ENTRIES {
        body[field] = json!(separated(args, field));
    }
    if let Some(path) = args.get_one::<String>("file") {
        body["words"] = read_file(api, path, args)
            .await
            .with_context(|| format!("cannot read {path}"))?;
    }
    if let Some(names) = separated(args, "groups") {
        let mut groups = Vec::new();
        for name in names {
            groups.push(find_group(api, name).await?.to_string());
        }
        body["groups"] = groups.into();
    }
    let list = api.post("/v1/word-lists", &body).await?;
    if api.json {
        json_lines(&list)
    } else {
        table::print_one(LIST, &summary(&list))
    }
}

async fn read_file(api: &AdminClient, path: &str, args: &ArgMatches) -> anyhow::Result<Value> {
    let mut file = Vec::new();
    // The node refuses the byte beyond the limit.
    File::open(path)?
        .take(limits::FILE_BYTES as u64 + 1)
        .read_to_end(&mut file)?;
    let body = json!({
        "file": BASE64_STANDARD.encode(file),
        "column": text(args, "column"),
        "encoding": text(args, "encoding"),
    });
    let mut read = api.post("/v1/word-lists/read", &body).await?;
    for row in items(&read["skipped"]) {
        note!("Left out as a title or comment: {}", table::text(row));
    }
    Ok(read["words"].take())
}

async fn test(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let mut body = json!({ "text": text(args, "text") });
    if let Some(name) = args.get_one::<String>("group") {
        body["group"] = find_group(api, name).await?.to_string().into();
    }
    let answer = api.post("/v1/word-lists/test", &body).await?;
    match items(&answer["matches"]) {
        _ if api.json => json_lines(&answer),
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
    let answer = match args.get_one::<u32>("hours") {
        Some(hours) => {
            api.post("/v1/new-people", &json!({ "hours": hours }))
                .await?
        }
        None => api.get("/v1/moderation").await?,
    };
    let (messages, groups) = (limits::NEW_USER_MESSAGES, limits::NEW_USER_GROUPS);
    match answer["new_user_hours"].as_u64().unwrap_or(0) {
        hours if api.json => json_lines(&json!({ "new_user_hours": hours })),
        0 => out!("New people have the same limits as all others."),
        hours => out!(
            "For {hours} h, new people can send {messages} messages a minute, begin {groups} groups or direct chats a day, and add only their friends."
        ),
    }
}
