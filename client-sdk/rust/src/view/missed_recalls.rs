//! Deletes the stored texts that were recalled by entries that this device has skipped.

use std::time::Duration;

use folkmoot_wire::limits;
use folkmoot_wire::proto::Kind;
use tokio::task::JoinSet;
use tokio::time::sleep;

use crate::entry::Entry;
use crate::error::Result;
use crate::group::Group;

/// The pause between two requests, which leaves the user's rate limit to the application.
const PAUSE: Duration = Duration::from_millis(500);
/// The pause after a temporary failure.
const RETRY: Duration = Duration::from_secs(30);

/// Starts a task that checks the stored messages before a gap for missed recalls. Dropping the
/// result stops the task, and the group's next check resumes where it stopped.
pub(super) fn check(group: &Group) -> JoinSet<()> {
    let mut task = JoinSet::new();
    let Some(archive) = group.client.archive().cloned() else {
        return task;
    };
    let group = group.clone();
    task.spawn(async move {
        loop {
            let seqs = archive.unchecked(group.id, limits::MESSAGES).await;
            if seqs.is_empty() {
                return;
            }
            match recalled_among(&group, seqs.clone()).await {
                Ok(recalled) => archive.checked(group.id, seqs, recalled),
                Err(error) if error.is_temporary() => sleep(RETRY).await,
                Err(_) => return,
            }
            sleep(PAUSE).await;
        }
    });
    task
}

/// Asks the edge for the messages `seqs`, and returns those that were recalled or erased.
async fn recalled_among(group: &Group, seqs: Vec<u64>) -> Result<Vec<Entry>> {
    let mut recalled = Vec::new();
    let found = group.look_up_all(seqs).await?;
    for mut entry in found.entries {
        let mut changes = found.changes.iter();
        let seq = entry.seq();
        let recall = changes.find(|by| by.header.target == seq && by.kind() == Kind::Recall);
        if recall.is_some_and(|recall| recall.header.forgets) {
            entry.blank();
        }
        if entry.erased || recall.is_some() {
            recalled.push(entry);
        }
    }
    Ok(recalled)
}
