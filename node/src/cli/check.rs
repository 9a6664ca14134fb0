//! `check`: the server that judges each message before its delivery.

use anyhow::bail;
use clap::{Arg, ArgAction, ArgMatches, Command, value_parser};
use folkmoot_ops::AdminClient;
use serde_json::{Value, json};

use super::output::{json_lines, out};
use super::table::{self, Column};

const SETTINGS: &[Column] = &[
    ("url", "url"),
    ("deadline in ms", "deadline_ms"),
    ("on failure", "on_failure"),
];
const CALLS: &[Column] = &[
    ("failing", "failing"),
    ("last error", "last_error"),
    ("unanswered messages", "unanswered"),
];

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
        Some(("show", _)) => print(
            api,
            &[SETTINGS, CALLS].concat(),
            &api.get("/v1/connections").await?["check"],
        ),
        Some(("set", args)) => {
            let body = json!({
                "url": args.get_one::<String>("url"),
                "deadline_ms": args.get_one::<u64>("deadline-ms"),
                "on_failure": args.get_one::<String>("on-failure"),
                "new_secret": args.get_flag("new-secret"),
            });
            print(api, SETTINGS, &api.post("/v1/check", &body).await?)
        }
        Some(("test", _)) => {
            let answer = api.post("/v1/check/test", &json!({})).await?;
            match answer["error"].as_str() {
                Some(error) => bail!("the check fails: {error}"),
                None if api.json => json_lines(&answer),
                None => out!("The check answers."),
            }
        }
        Some(("off", _)) => {
            api.post("/v1/check/off", &json!({})).await?;
            print(api, SETTINGS, &Value::Null)
        }
        _ => bail!("unknown command"),
    }
}

fn print(api: &AdminClient, columns: &[Column], check: &Value) -> anyhow::Result<()> {
    if api.json {
        return json_lines(check);
    }
    if check.is_null() {
        return out!("The check is off.");
    }
    table::print_one(columns, check)?;
    match check["secret"].as_str() {
        Some(secret) => out!("This secret signs the calls, and is shown only once: {secret}"),
        None => Ok(()),
    }
}
