//! `backup check`, and the arguments of all commands that open a backup themselves.

use std::fs;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, bail};
use clap::Args;
use folkmoot_backup::archive::{Missing, NamedPart, lacking};
use folkmoot_backup::calendar::format_rfc3339;
use folkmoot_backup::check::{Report, check};
use folkmoot_backup::files::{self, losses};
use folkmoot_backup::keys::RecoveryKey;
use folkmoot_backup::kit::Kit;
use folkmoot_backup::location::Location;
use folkmoot_backup::named_files::NamedFiles;
use folkmoot_backup::repository::Reader;
use folkmoot_backup::restore::{Machine, Plan, Wanted, restore_store};
use folkmoot_cluster::environment::{Clock, SystemClock};
use folkmoot_node_admin::admin::size;
use folkmoot_node_core::config::expand_home;
use folkmoot_ops::api::backup::{BackupCheck, BackupStatus, NotedBackupCheck, RecoveryKeyCheck};
use folkmoot_ops::inspect::Inspected;
use folkmoot_ops::{AdminClient, Reply};
use folkmoot_ports::archive::setting_of;
use folkmoot_replication::placement::{FOUNDER, Placement};
use folkmoot_storage::RocksStore;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::backup_round::save_now;
use super::output::{end_progress, json_lines, note, out, progress};

/// The maximum delay between a message and the backup of its file, which the node's next backup
/// round saves.
const FILES_FOLLOW_MS: u64 = 70_000;

/// What `--deep` may change in the backup, and which cluster it can ask.
#[derive(Clone, Copy)]
struct Deep<'a> {
    /// `None` if the operator has given the backup's URL, in which case there might be no running
    /// node.
    cluster: Option<&'a AdminClient>,
    accepts_loss: bool,
    prunes: bool,
    machine: Machine<'a>,
}

/// The result of a check that has passed.
#[derive(Serialize, Deserialize)]
struct Passed {
    #[serde(flatten)]
    read: BackupCheck,
    /// Only with `--deep`.
    #[serde(flatten)]
    restored: Option<Restored>,
}

/// What a restore of the backup contains.
#[derive(Serialize, Deserialize)]
struct Restored {
    restored_ms: u64,
    groups: u64,
    entries: u64,
    archived_entries: u64,
    compared_shards: usize,
}

/// Read the whole backup, and report what is missing or damaged
#[derive(Args)]
#[group(skip)]
#[command(
    long_about = "Read the whole backup, and report what is missing or damaged. Without --key, a node runs the check. With --key, the check runs on this machine, and also proves that the recovery key is correct."
)]
pub(super) struct Flags {
    /// Location of a backup to check without a running node
    #[arg(value_name = None, requires = "key")]
    url: Option<String>,
    /// File with the recovery key
    #[arg(long, value_name = "FILE")]
    key: Option<String>,
    /// Also restore the backup into a folder in TMPDIR, verify every group and its archive, and
    /// check that every file attached to a message exists
    #[arg(long, requires = "key")]
    deep: bool,
    /// Accept the loss of files that are missing from the backup, so that checks and restores no
    /// longer report them
    #[arg(long, requires = "deep")]
    accept_loss: bool,
    /// Mark unreferenced files that are older than a day, such as those of removed nodes. They are
    /// deleted from the backup after 35 days
    #[arg(long, requires = "deep")]
    prune: bool,
    /// Region of this machine; required if the cluster has a jurisdiction
    #[arg(long, value_name = "NAME", requires = "deep")]
    region: Option<String>,
    /// Restore into TMPDIR even if this machine is outside the jurisdiction of some data
    #[arg(long, requires = "deep")]
    accept_abroad: bool,
}

pub(super) fn recovery_key(file: Option<&str>) -> anyhow::Result<Option<RecoveryKey>> {
    file.map(|file| RecoveryKey::read(&expand_home(file)))
        .transpose()
}

/// Parses the backup location that an operator has typed. For a bucket, takes the access key from
/// the environment.
pub(super) fn location(url: &str) -> anyhow::Result<Location> {
    let path = url.trim_prefix("file://");
    if !path.contains("://") {
        let folder: PathBuf = std::path::absolute(expand_home(path))?
            .components()
            .collect();
        return Ok(Location {
            url: folder.to_string_lossy().into_owned(),
            ..Location::default()
        });
    }
    let variable = |name: &str| std::env::var(name).unwrap_or_default();
    Ok(Location {
        url: url.to_owned(),
        key_id: variable("AWS_ACCESS_KEY_ID"),
        secret: variable("AWS_SECRET_ACCESS_KEY"),
        session_token: Some(variable("AWS_SESSION_TOKEN")).filter(|token| !token.is_empty()),
        ..Location::default()
    })
}

pub(super) async fn run(api: &AdminClient, flags: Flags) -> anyhow::Result<()> {
    let url = flags.url.unwrap_or_default();
    let deep = flags.deep.then(|| Deep {
        cluster: url.is_empty().then_some(api),
        accepts_loss: flags.accept_loss,
        prunes: flags.prune,
        machine: Machine {
            region: flags.region.as_deref(),
            accepts_abroad: flags.accept_abroad,
        },
    });
    let result = match recovery_key(flags.key.as_deref())? {
        None => api.submit::<Passed>("/v1/backup/check", &()).await?,
        Some(key) if url.is_empty() => {
            let backup: BackupStatus = api.read("/v1/backup", &[]).await?.body;
            let Some(url) = backup.url else {
                bail!("this cluster has no backup: begin one with `folkmoot backup URL`");
            };
            let result = check_here(&url, key, deep).await?;
            let request = RecoveryKeyCheck {
                deep: Some(deep.is_some()),
            };
            api.submit::<NotedBackupCheck>("/v1/backup/checked", &request)
                .await?;
            result
        }
        Some(key) => check_here(&url, key, deep).await?,
    };
    if url.is_empty() {
        let backup: BackupStatus = api.read("/v1/backup", &[]).await?.body;
        let silent = super::table::text(&backup.silent_nodes);
        if !silent.is_empty() {
            note!("The backup may lack files of these nodes, which do not answer: {silent}");
        }
    }
    if api.json {
        return json_lines(&result.json);
    }
    let Passed { read, restored } = result.body;
    let (objects, bytes) = (read.objects, size(read.bytes));
    out!("The backup is complete: {objects} objects with {bytes}")?;
    let Some(restored) = restored else {
        return out!(
            "Only --deep shows whether it also has every file that a message names, and the whole archive"
        );
    };
    out!(
        "A restore to {} gives {} logs (of groups, direct chats, users and internal records) with {} entries, and all their chains and digests hold",
        format_rfc3339(restored.restored_ms),
        restored.groups,
        restored.entries
    )?;
    if let entries @ 1.. = restored.archived_entries {
        out!("It also has all {entries} archived entries")?;
    }
    if let shards @ 1.. = restored.compared_shards {
        out!("{shards} shards match what the running cluster had")?;
    }
    Ok(())
}

/// Converts a local check's result to the form of a node's response.
fn passed(report: Report, restored: Option<Restored>) -> anyhow::Result<Reply<Passed>> {
    let Report { objects, bytes, .. } = report.passed()?;
    let read = BackupCheck { objects, bytes };
    let body = Passed { read, restored };
    let json = json!(body);
    Ok(Reply { body, json })
}

async fn check_here(
    url: &str,
    key: RecoveryKey,
    deep: Option<Deep<'_>>,
) -> anyhow::Result<Reply<Passed>> {
    let reader = folkmoot_backup::kit::open_backup(&location(url)?, key).await?;
    let report = check(&reader.repository, SystemClock.wall_ms())
        .await?
        .passed()?;
    Kit::read(&reader).await?;
    let Some(deep) = deep else {
        return passed(report, None);
    };
    let name = format!(
        "folkmoot-check-{}-{}",
        std::process::id(),
        SystemClock.wall_ms()
    );
    let folder = std::env::temp_dir().join(name);
    let created = fs::DirBuilder::new().mode(0o700).create(&folder);
    created.with_context(|| format!("cannot create {}", folder.display()))?;
    let result = restore_and_verify(&reader, &folder, report, deep).await;
    fs::remove_dir_all(&folder).with_context(|| format!("cannot delete {}", folder.display()))?;
    result
}

async fn restore_and_verify(
    reader: &Reader,
    folder: &Path,
    mut report: Report,
    deep: Deep<'_>,
) -> anyhow::Result<Reply<Passed>> {
    let wanted = Wanted {
        compares_states: true,
        ..Wanted::default()
    };
    let mut plan = Plan::make(reader, wanted).await?;
    let with_archive = deep.cluster.filter(|_| setting_of(&plan.meta).is_some());
    if with_archive.is_some() {
        // Save and plan again, because an earlier time may refer to archive objects that have been
        // given up since.
        let_nodes_save(with_archive, plan.at_ms).await;
        plan = Plan::make(reader, wanted).await?;
    }
    deep.machine.check(&plan.meta)?;
    let mut show = |done: u64| {
        progress(&format!(
            "restored {} of {}",
            size(done),
            size(plan.bytes())
        ))
    };
    let now_ms = SystemClock.wall_ms();
    let restored = restore_store(reader, &plan, folder, FOUNDER, now_ms, &mut show).await?;
    let store = RocksStore::open_read_only(folder)?;
    let inspected = Inspected {
        store: &store,
        journal: &store,
        me: FOUNDER,
        cluster: restored.meta.cluster[..].try_into()?,
        placement: &Placement::new(Arc::new(restored.meta.clone())),
    };
    let shards =
        inspected.all(&mut |found, _| progress(&format!("verified shard {}", found.shard)));
    end_progress();
    for found in &shards {
        for problem in &found.problems {
            report.note(format!("shard {}: {problem}", found.shard));
        }
    }
    let parts = NamedPart::all_in(&store)?;
    drop(store);
    // Stop here if anything is damaged, because the files of a damaged entry would look
    // unreferenced.
    let mut report = report.passed()?;
    let (mut named, repository) = (restored.named_files, &reader.repository);
    if deep.prunes {
        let count = losses::prune(repository, &named, plan.at_ms, SystemClock.wall_ms()).await?;
        note!("Files that nothing names, and that the backup erases after 35 days: {count}");
    }
    let problems = lacking_files(reader, folder, &mut named, plan.at_ms, deep.cluster).await?;
    if deep.accepts_loss && !problems.is_empty() {
        losses::accept_lacking_copies(repository, &named, plan.at_ms).await?;
        note!("These losses are now accepted:\n{}", problems.join("\n"));
    } else {
        for problem in problems {
            report.note(problem);
        }
    }
    let archived_entries: u64 = parts.iter().map(|part| part.entries).sum();
    let missing = lacking_parts(reader, parts, plan.at_ms, deep.cluster).await?;
    if missing.objects > 0 {
        report.note(format!("the backup lacks {missing}"));
    }
    if let Some(api) = with_archive
        && let Err(error) = super::archive::check(api, false).await
    {
        report.note(format!("{error:#}"));
    }
    let restored = Restored {
        restored_ms: plan.at_ms,
        groups: shards.iter().map(|found| found.groups).sum(),
        entries: shards.iter().map(|found| found.entries).sum(),
        archived_entries,
        compared_shards: restored.compared_states,
    };
    passed(report, Some(restored))
}

/// Describes the files that the backup lacks. A running cluster may still be saving a file, or may
/// have deleted it before it was saved. So a file counts only if a second, later restore refers to
/// it too. That restore replaces the content of `folder`, and `named` is reduced to the files of
/// both restores.
async fn lacking_files(
    reader: &Reader,
    folder: &Path,
    named: &mut NamedFiles,
    at_ms: u64,
    cluster: Option<&AdminClient>,
) -> anyhow::Result<Vec<String>> {
    let count = files::compare(&reader.repository, named, at_ms)
        .await?
        .len();
    if count == 0 {
        return Ok(Vec::new());
    }
    note!("The backup lacks files ({count}). Waiting, in case the nodes are saving them");
    let_nodes_save(cluster, at_ms).await;
    let problems = files::compare(&reader.repository, named, at_ms).await?;
    let later = Plan::make(reader, Wanted::default()).await?;
    if problems.is_empty() || later.at_ms <= at_ms {
        return Ok(problems);
    }
    note!("Restoring again, in case their messages have been recalled since");
    fs::remove_dir_all(folder)?;
    fs::DirBuilder::new().mode(0o700).create(folder)?;
    let now_ms = SystemClock.wall_ms();
    let restored = restore_store(reader, &later, folder, FOUNDER, now_ms, &mut |_| {}).await?;
    named.keep_those_in(&restored.named_files);
    files::compare(&reader.repository, named, at_ms).await
}

/// Counts the archive objects of which the backup has no correct copy. Checks twice, because a
/// running cluster may still be saving some.
async fn lacking_parts(
    reader: &Reader,
    named: Vec<NamedPart>,
    at_ms: u64,
    cluster: Option<&AdminClient>,
) -> anyhow::Result<Missing> {
    let (parts, mut missing) = (lacking(reader, named).await?, Missing::default());
    if !parts.is_empty() {
        note!("The backup lacks archived messages. Waiting, in case the nodes are saving them");
        let_nodes_save(cluster, at_ms).await;
        for part in lacking(reader, parts).await? {
            missing.add(&part);
        }
    }
    Ok(missing)
}

/// Waits until the nodes have completed a backup round after `at_ms`.
async fn let_nodes_save(cluster: Option<&AdminClient>, at_ms: u64) {
    match cluster {
        Some(api) => {
            if let Err(error) = save_now(api, false).await {
                note!("{error:#}");
            }
        }
        None => {
            let age_ms = SystemClock.wall_ms().saturating_sub(at_ms);
            let wait = Duration::from_millis(FILES_FOLLOW_MS.saturating_sub(age_ms));
            tokio::time::sleep(wait).await;
        }
    }
}
