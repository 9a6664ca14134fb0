//! `check`: the server that judges each message before its delivery.

use anyhow::bail;
use clap::{Arg, ArgAction, ArgMatches, Command, value_parser};
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::connections::{CheckConnection, Connections, TestResult};
use folkmoot_ops::api::words::{ChangedCheck, CheckChange, CheckSettings, RuleRemoved};
use serde_json::Value;

use super::output::{json_lines, out};
use super::table::{self, Column, text};
use super::words::choice;

const SETTINGS: &[Column<CheckSettings>] = &[
    ("url", |row| text(&row.url)),
    ("deadline in ms", |row| text(&row.deadline_ms)),
    ("on failure", |row| text(&row.on_failure)),
];
const WITH_REQUESTS: &[Column<CheckConnection>] = &[
    ("url", |row| text(&row.settings.url)),
    ("deadline in ms", |row| text(&row.settings.deadline_ms)),
    ("on failure", |row| text(&row.settings.on_failure)),
    ("failing", |row| text(&row.requests.failing)),
    ("last error", |row| text(&row.requests.last_error)),
    ("unanswered messages", |row| text(&row.unanswered)),
];
const OFF: &str = "The check is off.";

pub(super) fn command() -> Command {
    let flag = |name: &'static str, help: &'static str| Arg::new(name).long(name).help(help);
    let set = Command::new("set").about("Turn the check on, or change it").args([
        flag("url", "Gets all messages, also those of direct chats"),
        flag("deadline-ms", "How long a message waits: 200 to 3000 [at first: 1000]").value_parser(value_parser!(u64)),
        flag("on-failure", "Without an answer: deliver the message, or leave it in its app [at first: deliver]").value_parser(["deliver", "refuse"]),
        flag("new-secret", "Replace the secret that signs the calls").action(ArgAction::SetTrue),
    ]);
    Command::new("check")
        .about("Your server that judges each message before its delivery")
        .subcommand_required(true)
        .subcommands([
            Command::new("show").about("Show the check, and how its last calls have ended"),
            set,
            Command::new("test").about("Send it a test message"),
            Command::new("off").about("Turn the check off"),
        ])
}

pub(super) async fn run(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    match args.subcommand() {
        Some(("show", _)) => {
            let reply = api.read::<Connections>("/v1/connections", &[]).await?;
            match &reply.body.check {
                _ if api.json => json_lines(&reply.json["check"]),
                Some(check) => table::print_one(WITH_REQUESTS, check),
                None => out!("{OFF}"),
            }
        }
        Some(("set", args)) => set(api, args).await,
        Some(("test", _)) => {
            let reply = api.submit::<TestResult>("/v1/check/test", &()).await?;
            match &reply.body.error {
                Some(error) => bail!("the check fails: {error}"),
                None if api.json => json_lines(&reply.json),
                None => out!("The check answers."),
            }
        }
        Some(("off", _)) => {
            api.submit::<RuleRemoved>("/v1/check/off", &()).await?;
            match api.json {
                true => json_lines(&Value::Null),
                false => out!("{OFF}"),
            }
        }
        _ => bail!("unknown command"),
    }
}

async fn set(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let change = CheckChange {
        url: args.get_one::<String>("url").cloned(),
        deadline_ms: args.get_one::<u64>("deadline-ms").copied(),
        on_failure: choice(args, "on-failure")?,
        new_secret: args.get_flag("new-secret"),
    };
    let reply = api.submit::<ChangedCheck>("/v1/check", &change).await?;
    if api.json {
        return json_lines(&reply.json);
    }
    table::print_one(SETTINGS, &reply.body.settings)?;
    match reply.body.secret {
        Some(secret) => out!("This secret signs the calls, and is shown only once: {secret}"),
        None => Ok(()),
    }
}
