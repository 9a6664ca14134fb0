//! `archive check` and `archive purge`.

use clap::Subcommand;
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::backup::{ArchiveCheck, ArchivePurge, PurgedObjects};

use super::output::{json_lines, out};

/// The archive of old messages in the S3 bucket
#[derive(Subcommand)]
pub(super) enum Action {
    /// Read every object of the archive, and list the missing and damaged ones
    #[group(skip)]
    Check {
        /// Permanently give up the messages in missing and damaged objects, even if the backup has
        /// them, so that exports and erasures can continue
        #[arg(long)]
        accept_loss: bool,
    },
    /// Delete the obsolete objects, which still contain deleted messages, without waiting 35 days
    #[group(skip)]
    Purge {
        /// Delete the objects although restores to earlier times may need them
        #[arg(long)]
        accept_loss: bool,
    },
}

pub(super) async fn run(api: &AdminClient, action: Action) -> anyhow::Result<()> {
    match action {
        Action::Check { accept_loss } => print_checked(api, &check(api, accept_loss).await?),
        Action::Purge { accept_loss } => purge(api, accept_loss).await,
    }
}

pub(super) async fn check(api: &AdminClient, accepts_loss: bool) -> anyhow::Result<ArchiveCheck> {
    let path = match accepts_loss {
        true => "/v1/archive/accept-loss",
        false => "/v1/archive/check",
    };
    Ok(api.submit(path, &()).await?.body)
}

fn print_checked(api: &AdminClient, checked: &ArchiveCheck) -> anyhow::Result<()> {
    match checked.given_up_objects {
        _ if api.json => json_lines(checked),
        0 => out!("The archive is complete: {} objects", checked.objects),
        count => out!(
            "Gave up {count} of {} objects, with {} messages and other entries. Exports and erasures go on",
            checked.objects,
            checked.given_up_entries
        ),
    }
}

async fn purge(api: &AdminClient, accept_loss: bool) -> anyhow::Result<()> {
    let request = ArchivePurge { accept_loss };
    let purged: PurgedObjects = api.submit("/v1/archive/purge", &request).await?.body;
    if api.json {
        return json_lines(&purged);
    }
    out!("Deleted {} former objects", purged.deleted)?;
    for (count, why) in [
        (purged.young, "they are less than a day old"),
        (
            purged.claimed,
            "another cluster may need them: the node's log says why",
        ),
        (
            purged.lost,
            "their groups have lost these messages: see the node's log",
        ),
        (purged.unanswered, "the homes of their groups do not answer"),
    ] {
        if count > 0 {
            out!("{count} stay, because {why}")?;
        }
    }
    Ok(())
}
