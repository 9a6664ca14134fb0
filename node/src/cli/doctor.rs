//! `doctor`: prints the checks of a node, each with its consequence and the next step.

use clap::Args;
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::status::{DoctorReport, DoctorVerdict};

use super::output::{json_lines, out};
use super::status::Unhealthy;
use super::table::text;

/// Show what is wrong in the cluster, and check the ports, clock, names, certificate, disk
/// and settings of a node
#[derive(Args)]
#[group(skip)]
#[command(
    long_about = "Show the cluster's problems and how to repair them. Also check a node's ports, clock, names, certificate, disk and settings. The exit code is 1 if a check fails; with --json it is 0."
)]
pub(super) struct Flags {
    /// Also exit with 1 for a critical problem with the backup or another node
    #[arg(long)]
    strict: bool,
}

pub(super) async fn run(api: &AdminClient, flags: Flags) -> anyhow::Result<()> {
    let reply = api.read::<DoctorReport>("/v1/doctor", &[]).await?;
    if api.json {
        return json_lines(&reply.json);
    }
    let checks = &reply.body.checks;
    for check in checks {
        let (state, name) = (text(&check.state), text(&check.name));
        out!("{state:8} {name:12} {}", text(&check.finding))?;
        for (label, sentence) in [("so", &check.consequence), ("next", &check.next)] {
            if let Some(sentence) = sentence {
                out!("{:21} {label}: {}", "", text(sentence))?;
            }
        }
    }
    let has = |state: DoctorVerdict| checks.iter().any(|check| check.state == state);
    match has(DoctorVerdict::Bad) || (flags.strict && has(DoctorVerdict::Critical)) {
        true => Err(Unhealthy.into()),
        false => Ok(()),
    }
}
