//! `user sweep` and `user erase`.

use std::time::Duration;

use anyhow::{Context, bail};
use clap::{ArgGroup, Args};
use folkmoot_ops::api::people::{
    NewErasure, NewSweep, Person, PersonSweep, Sweep, SweepObstacle, SweepState,
};
use folkmoot_ops::{AdminClient, Reply};
use tokio::time::sleep;

use super::output::{json_lines, out};
use super::views::{self, PERSON_HELP, WithReason};
use super::{erasure_status, table};

/// Interval between two progress requests with `--wait`.
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// Number of consecutive failed requests after which `--wait` gives up.
const FAILURES_MAX: u32 = 10;

// The flags that both commands have.
#[derive(Args)]
#[group(skip)]
struct Common {
    #[arg(value_name = None, help = PERSON_HELP)]
    person: String,
    /// The reason, for the audit log, which keeps it permanently
    #[arg(long, value_name = None)]
    reason: Option<String>,
    /// Return only when the messages are gone
    #[arg(long)]
    wait: bool,
    /// Only show the progress
    #[arg(long, conflicts_with_all = ["wait", "reason"])]
    status: bool,
}

/// Recall the messages of a person in all groups. The account stays
#[derive(Args)]
#[group(skip)]
#[command(group = ArgGroup::new("what").args(["last", "all", "status"]).required(true))]
pub(super) struct SweepFlags {
    #[command(flatten)]
    common: Common,
    /// Only the messages of this most recent period, such as 1h or 7d
    #[arg(long, value_name = "TIME", value_parser = views::seconds)]
    last: Option<u64>,
    /// Recall all messages of the person
    #[arg(long = "all", id = "all")]
    _all: bool,
}

/// Permanently delete a person, including their messages and their name
#[derive(Args)]
#[group(skip)]
pub(super) struct EraseFlags {
    #[command(flatten)]
    common: Common,
    /// Erase the person. Without this flag, the command only shows who would be erased
    #[arg(long, conflicts_with = "status")]
    yes: bool,
    /// Keep the person's messages and files for the other members, without the person's name
    #[arg(long, conflicts_with = "status")]
    keep_messages: bool,
    /// Has no effect
    #[arg(long = "all-groups", hide = true)]
    _all_groups: bool,
}

pub(super) async fn sweep(api: &AdminClient, flags: SweepFlags) -> anyhow::Result<()> {
    let common = flags.common;
    let path = format!("{}/sweep", views::person_path(&common.person));
    let body = WithReason {
        request: NewSweep {
            seconds: flags.last,
        },
        reason: common.reason.unwrap_or_default(),
    };
    let answer = match common.status {
        true => api.read::<PersonSweep>(&path, &[]).await?,
        false => api.submit::<PersonSweep>(&path, &body).await?,
    };
    report(api, common.wait, answer).await
}

pub(super) async fn erase(api: &AdminClient, flags: EraseFlags) -> anyhow::Result<()> {
    let common = flags.common;
    let path = views::person_path(&common.person);
    if common.status {
        return erasure_status::run(api, path.trim_start_matches("/v1/people/")).await;
    }
    if !flags.yes {
        let person = api.read::<Person>(&path, &[]).await?.body;
        let (name, id) = (table::text(&person.name), table::text(&person.id));
        let messages = match flags.keep_messages {
            true => "but keep their messages",
            false => "with all their messages",
        };
        bail!(
            "this would erase {name} ({id}) {messages}, and nobody can undo it: repeat it with --yes"
        );
    }
    let body = WithReason {
        request: NewErasure::default(),
        reason: common.reason.unwrap_or_default(),
    };
    let path = match flags.keep_messages {
        true => format!("{path}/anonymize"),
        false => format!("{path}/erase"),
    };
    let answer = api.submit::<PersonSweep>(&path, &body).await?;
    if !api.json {
        let id = table::text(&answer.body.id);
        out!("the erasure has begun. For its certificate: folkmoot user erase {id} --status")?;
    }
    report(api, common.wait, answer).await
}

/// Prints the progress, and with `--wait` each change of it.
async fn report(
    api: &AdminClient,
    waits: bool,
    mut answer: Reply<PersonSweep>,
) -> anyhow::Result<()> {
    let path = format!("/v1/people/{}/sweep", table::text(&answer.body.id));
    let (mut shown, mut failures) = (String::new(), 0);
    loop {
        let sweep = answer.body.sweep.as_ref();
        let is_done = sweep.is_some_and(|sweep| sweep.state == SweepState::Done);
        let line = sweep.map_or_else(|| "this person has had no sweep".to_owned(), describe);
        if !api.json && line != shown {
            out!("{line}")?;
            shown = line;
        }
        if !waits || is_done {
            return if api.json {
                json_lines(&answer.json)
            } else {
                Ok(())
            };
        }
        sleep(POLL_INTERVAL).await;
        match api.read::<PersonSweep>(&path, &[]).await {
            Err(_) if failures < FAILURES_MAX => failures += 1,
            newer => {
                (answer, failures) = (newer.context("it goes on, but its progress is unknown")?, 0)
            }
        }
    }
}

fn describe(sweep: &Sweep) -> String {
    let state = match (sweep.state, sweep.waits_for) {
        (SweepState::Running, _) if sweep.groups == 0 => return "running".to_owned(),
        (_, Some(SweepObstacle::Hold)) => return "waiting for the end of a hold".to_owned(),
        (_, Some(SweepObstacle::RedPackets)) => "waiting for the end of red packets".to_owned(),
        (_, Some(SweepObstacle::Region)) => format!("waiting ({})", table::text(&sweep.detail)),
        (state, None) => table::text(&state),
    };
    let (done, all, recalled) = (sweep.groups_done, sweep.groups, sweep.recalled);
    format!("{state}: {done} of {all} groups, {recalled} messages recalled")
}
