//! Finds out whether the original of a restored cluster still runs. It leaves traces in its backup,
//! and in the storage for uploaded files.

use std::time::Duration;

use anyhow::{Context, ensure};
use folkmoot_object_store::Fence;
use tokio::time::sleep;

use crate::calendar::format_rfc3339;
use crate::file_owner::last_use_ms;
use crate::live::{Unclaimed, claimed_ms, compete, last_write_ms};
use crate::repository::Repository;
use crate::settings::Settings;

/// Maximum time between two writes of a running cluster to its backup: the interval of the rounds,
/// plus time for one to finish.
pub(super) const SILENCE: Duration = super::ROUND_EVERY.saturating_add(Duration::from_secs(15));

/// Checks that nobody has written the backup since the restore began. If the last write is recent,
/// waits until the next one would have come.
///
/// # Errors
///
/// When somebody has written it, or it cannot be read. A backup that is gone is an error only if
/// the cluster `shares_files`: otherwise, going live can take nothing from the original.
pub async fn check_stopped(
    settings: &Settings,
    shares_files: bool,
    restored_ms: u64,
    now_ms: u64,
) -> anyhow::Result<()> {
    let last_write = || async {
        let read = async { last_write_ms(&settings.open().await?).await };
        let unknown = "cannot read the backup, which shows whether the original cluster still runs";
        read.await.context(unknown)
    };
    match check_silence(last_write, restored_ms, now_ms).await {
        Err(error) if !shares_files && is_gone(&error) => Ok(()),
        checked => checked,
    }
}

/// Checks that no live cluster has used the storage of uploaded files since the restore began. If
/// the last use is recent, waits until the next one would have come. Unlike [`check_stopped`], this
/// detects a running original cluster even if its backup is unreachable, paused or turned off.
///
/// # Errors
/// When a live cluster has used the storage since the restore began, or it cannot be read.
pub async fn check_files_unused(
    fence: &Fence,
    cluster_id: &str,
    restored_ms: u64,
    now_ms: u64,
) -> anyhow::Result<()> {
    check_silence(|| last_use_ms(fence, cluster_id), restored_ms, now_ms).await
}

/// Claims the backup before the cluster goes live at `since_ms`, and waits until the original
/// cluster has noticed. Returns the time of the claim, or `None` if the cluster may go live without
/// one.
///
/// # Errors
/// As [`compete`].
pub async fn take_over(
    settings: &Settings,
    shares_files: bool,
    accepts_loss: bool,
    (restored_ms, since_ms): (u64, u64),
) -> anyhow::Result<Option<u64>> {
    let claim =
        async { compete(&settings.open().await?, restored_ms, since_ms, accepts_loss).await };
    match claim.await {
        Err(error) if needs_no_claim(&error, shares_files, accepts_loss) => {
            tracing::warn!(
                why = format!("{error:#}"),
                "going live without a claim in the backup, so no other cluster learns of it"
            );
            Ok(None)
        }
        claimed => claimed.map(Some),
    }
}

/// Whether the cluster may go live although claiming the backup failed with `error`. A cluster that
/// can write neither the backup nor another cluster's files destroys nothing.
fn needs_no_claim(error: &anyhow::Error, shares_files: bool, accepts_loss: bool) -> bool {
    let read_only = [
        "Read-only file system",
        "Permission denied",
        "403 Forbidden",
    ];
    match error.downcast_ref::<Unclaimed>() {
        Some(Unclaimed::Taken) => false,
        Some(Unclaimed::Unwritten(why)) => {
            read_only.iter().any(|answer| why.contains(answer)) && (accepts_loss || !shares_files)
        }
        // The backup's server may be lost forever.
        None => accepts_loss || is_gone(error),
    }
}

/// Whether the storage has responded that the backup or its access key is gone. Other failures may
/// be temporary.
fn is_gone(error: &anyhow::Error) -> bool {
    let text = format!("{error:#}");
    let answers = ["there is no folder", "has no backup", "403 Forbidden"];
    answers.iter().any(|answer| text.contains(answer))
}

/// Checks that a cluster which went live at `since_ms` can begin to write this backup, without
/// forcing itself or another cluster to stop serving.
///
/// # Errors
///
/// When one of them would have to stop, or the repository fails.
pub async fn check_unclaimed(
    repository: &Repository,
    since_ms: u64,
    now_ms: u64,
) -> anyhow::Result<()> {
    let found_ms = claimed_ms(repository).await?;
    ensure!(
        found_ms <= since_ms,
        "a restored cluster took this backup at {}: choose an empty place",
        format_rfc3339(found_ms)
    );
    if found_ms < since_ms {
        let last_ms = last_write_ms(repository).await?;
        ensure!(
            Duration::from_millis(now_ms.saturating_sub(last_ms)) >= SILENCE,
            "the original cluster wrote this backup at {}, and would send its users away: choose an empty place, or stop it and repeat the command two minutes later",
            format_rfc3339(last_ms)
        );
    }
    Ok(())
}

async fn check_silence<F: Future<Output = anyhow::Result<u64>>>(
    last_write: impl Fn() -> F,
    restored_ms: u64,
    now_ms: u64,
) -> anyhow::Result<()> {
    let first_ms = last_write().await?;
    let silent_for = Duration::from_millis(now_ms.saturating_sub(first_ms));
    let mut last_ms = first_ms;
    if first_ms <= restored_ms && silent_for < SILENCE {
        sleep(SILENCE - silent_for).await;
        last_ms = last_write().await?;
    }
    // The clock of the original may be behind, so any new write counts.
    ensure!(
        last_ms <= restored_ms && last_ms <= first_ms,
        "another cluster used the backup or the uploaded files at {}, after this restore began, and may still run",
        format_rfc3339(last_ms)
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;
    use std::future::ready;

    use crate::keys::RecoveryKey;

    use super::*;

    #[tokio::test]
    async fn a_backup_that_is_gone_hinders_only_a_cluster_that_shares_files() {
        let folder = tempfile::tempdir().unwrap();
        for place in [folder.path().to_owned(), folder.path().join("gone")] {
            let settings = Settings {
                location: serde_json::from_value(serde_json::json!({ "url": place })).unwrap(),
                public_key: RecoveryKey::generate().public().text(),
                series: None,
            };
            check_stopped(&settings, false, 0, 0).await.unwrap();
            check_stopped(&settings, true, 0, 0).await.unwrap_err();
        }
    }

    #[test]
    fn of_the_places_that_answer_only_a_read_only_one_needs_no_claim() {
        let unwritten = |why: &str| anyhow::Error::new(Unclaimed::Unwritten(why.to_owned()));
        // Without shared files; with them; with them and the flag.
        for (error, expected) in [
            (unwritten("Read-only file system"), [true, false, true]),
            (unwritten("503 Service Unavailable"), [false; 3]),
            (Unclaimed::Taken.into(), [false; 3]),
            (anyhow::anyhow!("connection refused"), [false, false, true]),
        ] {
            let cases = [(false, false), (true, false), (true, true)];
            let found = cases.map(|(shares, accepts)| needs_no_claim(&error, shares, accepts));
            assert_eq!(found, expected, "{error}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn an_original_counts_as_stopped_only_after_it_has_missed_a_round() {
        for (writes, is_stopped) in [
            (vec![100_000], true),
            (vec![499_000, 499_000], true),
            (vec![501_000], false),
            (vec![499_000, 559_000], false),
            (vec![439_000, 499_000], false),
        ] {
            let left = RefCell::new(writes.clone());
            let last_write = || ready(anyhow::Ok(left.borrow_mut().remove(0)));
            let checked = check_silence(last_write, 500_000, 502_000).await;
            assert_eq!(checked.is_ok(), is_stopped, "{writes:?}");
            assert!(left.borrow().is_empty(), "{writes:?}");
        }
    }
}
