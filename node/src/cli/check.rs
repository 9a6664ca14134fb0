//! `check`: the server that judges each message before its delivery.

use anyhow::bail;
use clap::Subcommand;
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::connections::{CheckConnection, Connections, TestResult};
use folkmoot_ops::api::words::{ChangedCheck, CheckChange, CheckSettings, RuleRemoved};
use serde_json::Value;

use super::output::{json_lines, json_or_text, out};
use super::table::{self, Column, text};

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

/// The check: your webhook that allows or refuses each message before delivery
#[derive(Subcommand)]
pub(super) enum Action {
    /// Show the check, and the results of its last calls
    Show,
    /// Turn the check on, or change it
    Set(CheckChange),
    /// Send a test message to the check
    Test,
    /// Turn the check off
    Off,
}

pub(super) async fn run(api: &AdminClient, action: Action) -> anyhow::Result<()> {
    match action {
        Action::Show => {
            let reply = api.read::<Connections>("/v1/connections", &[]).await?;
            match &reply.body.check {
                _ if api.json => json_lines(&reply.json["check"]),
                Some(check) => table::print_one(WITH_REQUESTS, check),
                None => out!("{OFF}"),
            }
        }
        Action::Set(change) => set(api, &change).await,
        Action::Test => {
            let reply = api.submit::<TestResult>("/v1/check/test", &()).await?;
            match &reply.body.error {
                Some(error) => bail!("the check fails: {error}"),
                None if api.json => json_lines(&reply.json),
                None => out!("The check answers."),
            }
        }
        Action::Off => {
            api.submit::<RuleRemoved>("/v1/check/off", &()).await?;
            json_or_text(api.json, &Value::Null, OFF)
        }
    }
}

async fn set(api: &AdminClient, change: &CheckChange) -> anyhow::Result<()> {
    let reply = api.submit::<ChangedCheck>("/v1/check", change).await?;
    if api.json {
        return json_lines(&reply.json);
    }
    table::print_one(SETTINGS, &reply.body.settings)?;
    match reply.body.secret {
        Some(secret) => out!("This secret signs the calls, and is shown only once: {secret}"),
        None => Ok(()),
    }
}
