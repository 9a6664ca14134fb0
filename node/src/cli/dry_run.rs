//! `--dry-run`: shows what a command would do.

use anyhow::bail;
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::plans::{PlannedChange, Preview};

use super::output::{json_lines, out, printable};

pub(super) const HELP: &str = "Only show what would move, and whether the disks have room";

/// Prints the preview of a command. Fails if the cluster would refuse the command.
pub(super) async fn show(api: &AdminClient, command: &PlannedChange) -> anyhow::Result<()> {
    let reply = api.submit::<Preview>("/v1/preview", command).await?;
    let plan = reply.body;
    if api.json {
        json_lines(&reply.json)?;
    } else {
        for sentence in &plan.summary {
            out!("{}", printable(sentence))?;
        }
        for sentence in &plan.warnings {
            out!("warning: {}", printable(sentence))?;
        }
    }
    let refusals: Vec<_> = plan.refusals.iter().map(|why| printable(why)).collect();
    if !refusals.is_empty() {
        bail!(
            "the cluster would refuse this:\n  {}",
            refusals.join("\n  ")
        );
    }
    Ok(())
}
