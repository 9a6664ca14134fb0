//! `backup URL`, `backup ls`, `backup now` and `backup off`.

use anyhow::{Context, anyhow, bail, ensure};
use clap::{Args, Subcommand};
use folkmoot_backup::calendar::format_rfc3339;
use folkmoot_backup::catalog::{Catalog, Period};
use folkmoot_backup::keys::RecoveryKey;
use folkmoot_backup::location::Location;
use folkmoot_backup::repository::open_storage;
use folkmoot_node_admin::admin::{check_new_place, size};
use folkmoot_node_core::config::expand_home;
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::backup::{
    BackupPeriods, BackupPlace, BackupStatus, IfBackupKnown, NewBackup, StoppedBackup,
};
use folkmoot_ops::api::nodes::RegionList;
use serde_json::json;

use super::backup_check::{self, location, recovery_key};
use super::backup_round::save_now;
use super::output::{json_lines, json_or_text, note, out};
use super::table::{self, Column};

const PERIODS: &[Column<Period>] = &[
    ("every second from", |(from, until)| {
        format_rfc3339(from.next_multiple_of(1_000).min(*until))
    }),
    ("to", |(_, until)| format_rfc3339(*until)),
];
const KEEP_SAFE: &str = "in a safe place outside the cluster. Nobody can restore the backup without the recovery key, and Folkmoot does not show it again";

/// Back the cluster up into a folder or a bucket, every minute from now on
#[derive(Args)]
#[group(skip)]
#[command(arg_required_else_help = true)]
#[command(
    long_about = "Back the cluster up into a folder that all nodes share, or into an S3 bucket. \
        The command writes or prints the recovery key once, and waits for the first backup. From \
        then on the nodes save what is new every minute. `folkmoot restore` can restore the state \
        at any second of the last four weeks. For a bucket, set AWS_ACCESS_KEY_ID and \
        AWS_SECRET_ACCESS_KEY."
)]
pub(super) struct Flags {
    /// An absolute path, or s3://BUCKET/PREFIX with ?region=NAME&endpoint=https://HOST or
    /// credentials=role if needed
    #[arg(value_name = None)]
    url: Option<String>,
    /// Write the recovery key into this new file instead of printing it
    #[arg(long, value_name = "FILE", conflicts_with = "key")]
    new_key: Option<String>,
    /// Use the recovery key in this file instead of a new one
    #[arg(long, value_name = "FILE")]
    key: Option<String>,
    /// State that the backup's location is in this jurisdiction; required if the cluster has a
    /// jurisdiction
    #[arg(long, value_name = "NAME")]
    jurisdiction: Option<String>,
    #[command(subcommand)]
    command: Option<Action>,
}

#[derive(Subcommand)]
enum Action {
    /// Show which times the backup can restore
    #[group(skip)]
    Ls {
        /// Location of a backup to read without a running node
        #[arg(value_name = None)]
        url: Option<String>,
    },
    /// Back up the latest changes, and wait until they are saved
    #[group(skip)]
    Now {
        /// Also save a full snapshot, which the nodes otherwise do once a week
        #[arg(long)]
        state: bool,
        /// Accept the loss of uploaded files that are missing on the nodes. Their copies in the
        /// backup are deleted after 35 days
        #[arg(long)]
        accept_loss: bool,
    },
    Check(backup_check::Flags),
    /// Stop the backups, and keep the data already saved
    Off,
}

pub(super) async fn run(api: &AdminClient, flags: Flags) -> anyhow::Result<()> {
    match flags.command {
        None => begin(api, &flags).await,
        Some(Action::Ls { url }) => list(api, &url.unwrap_or_default()).await,
        Some(Action::Now { state, accept_loss }) => {
            if accept_loss {
                let reply = api
                    .submit::<BackupStatus>("/v1/backup/accept-loss", &())
                    .await?;
                if !reply.body.on {
                    return match api.json {
                        true => json_lines(&json!({ "saved_ms": null })),
                        false => out!(
                            "The nodes that answer have given up the files that they miss. No backup is running, so nothing was saved"
                        ),
                    };
                }
            }
            let saved_ms = save_now(api, state).await?;
            let line = format!(
                "The backup has everything up to {}",
                format_rfc3339(saved_ms)
            );
            json_or_text(api.json, &json!({ "saved_ms": saved_ms }), &line)
        }
        Some(Action::Check(flags)) => backup_check::run(api, flags).await,
        Some(Action::Off) => {
            let reply = api.submit::<StoppedBackup>("/v1/backup/off", &()).await?;
            let line = format!(
                "The cluster writes no more backups, and deletes none in {}",
                table::text(&reply.body.url)
            );
            json_or_text(api.json, &reply.json, &line)
        }
    }
}

async fn begin(api: &AdminClient, flags: &Flags) -> anyhow::Result<()> {
    let url = flags.url.as_deref().unwrap_or_default();
    // A mistyped subcommand must not become a folder.
    if !url.contains('/') {
        bail!(
            "{url:?} is neither a command nor a place: give a folder such as /mnt/backups/chat, or s3://BUCKET/PREFIX"
        );
    }
    let mut location = location(url)?;
    if location.uses_role() {
        // The nodes have their own role, and must not store a key that the operator happens to have.
        location = Location {
            url: location.url,
            ..Location::default()
        };
    }
    ensure!(
        location.session_token.is_none(),
        "AWS_SESSION_TOKEN is set, so the access key is temporary, and the backup would stop when it expires: use a permanent key, and unset AWS_SESSION_TOKEN. Or add credentials=role to the URL"
    );
    let url = &location.url;
    let status: BackupStatus = api.read("/v1/backup", &[]).await?.body;
    let is_known = status.url.as_ref() == Some(url);
    let given = recovery_key(flags.key.as_deref())?;
    let new = (given.is_none() && !is_known).then(RecoveryKey::generate);
    let file = flags.new_key.as_ref();
    let if_known = file.map_or(IfBackupKnown::KeepKey, |_| IfBackupKnown::Refuse);
    let key = given.as_ref().or(new.as_ref());
    let request = NewBackup {
        url: url.clone(),
        key_id: location.key_id,
        secret: location.secret,
        public_key: key.map(|key| key.public().text()),
        // Only a node can tell whether this is another URL for the cluster's backup.
        if_known: new.is_some().then_some(if_known),
        jurisdiction: flags.jurisdiction.clone(),
    };
    // Write the key file first, so that no backup begins whose key nobody has.
    if let Some(file) = file {
        let key = new.as_ref().context(
            "this backup has its recovery key already, which stays valid: leave out --new-key to change the access key or to continue the backup",
        )?;
        check_jurisdiction(api, flags.jurisdiction.as_deref()).await?;
        key.write(&expand_home(file), url)?;
    }
    let begun = api.submit::<BackupPlace>("/v1/backup", &request).await;
    // Keep the key file after an error: if only the response was lost, the backup may have begun.
    if let (Err(_), Some(file)) = (&begun, file) {
        note!(
            "{file} has a new recovery key, which opens no earlier backup. Delete it, unless `folkmoot backup ls` shows that this backup has begun"
        );
    }
    let begun = begun?.body;
    let is_known = is_known || begun.known;
    if begun.keeps_versions {
        note!(
            "This bucket keeps versions, so deleting only hides an object. Without a lifecycle rule that removes old versions and their markers, recalled texts and files stay for ever"
        );
    }
    if begun.in_data_folder {
        note!(
            "Warning: {url} is inside the node's data folder, so the backup is lost together with the data. Choose a folder on another disk, or a bucket"
        );
    }
    // Show the key before waiting for the first backup, which can take hours.
    let shown = new.filter(|_| file.is_none() && !is_known);
    if api.json {
        json_lines(&json!({ "url": url, "recovery_key": shown.map(|key| key.reveal()) }))?;
    } else if let Some(key) = shown {
        out!("{}", key.with_comment(url))?;
        note!("Keep these two lines {KEEP_SAFE}");
    }
    if let Some(file) = file {
        note!("Keep {file} {KEEP_SAFE}");
    }
    if is_known && given.is_none() {
        note!(
            "The former recovery key stays valid, and is not shown again. If `>` has just overwritten your only copy, nobody can restore this backup: begin a new one at another URL"
        );
    }
    let what = if is_known {
        "what is new"
    } else {
        "the first backup"
    };
    note!("The nodes write {what}. They continue if you end this command");
    let saved_ms = save_now(api, false).await?;
    note!(
        "The backup has everything up to {}. The nodes add what is new every minute",
        format_rfc3339(saved_ms)
    );
    Ok(())
}

/// Makes the node's check of `--jurisdiction` early, so that its refusal leaves no key file in the
/// way of the corrected command.
async fn check_jurisdiction(api: &AdminClient, stated: Option<&str>) -> anyhow::Result<()> {
    let RegionList { regions } = api.read("/v1/regions", &[]).await?.body;
    let names = regions.iter().filter_map(|row| row.jurisdiction.as_deref());
    let checked = check_new_place("the backup", &names.collect(), stated);
    checked.map_err(|fault| anyhow!("{}", fault.detail))
}

async fn list(api: &AdminClient, url: &str) -> anyhow::Result<()> {
    let (url, status, contents, json) = if url.is_empty() {
        let mut status = api.read::<BackupStatus>("/v1/backup", &[]).await?;
        let mut contents = api.read::<BackupPeriods>("/v1/backup/periods", &[]).await?;
        for key in ["periods", "bytes", "problems"] {
            status.json[key] = contents.json[key].take();
        }
        let url = status.body.url.clone().unwrap_or_default();
        (url, Some(status.body), contents.body, status.json)
    } else {
        let location = location(url)?;
        let storage = open_storage(&location).await?;
        let mut catalog = Catalog::read(&storage).await?;
        let problems = catalog.drop_incomplete(&storage).await?;
        let contents = BackupPeriods {
            periods: catalog.periods(),
            bytes: catalog.bytes,
            problems,
        };
        let mut json = json!(contents);
        json["url"] = json!(location.url);
        (location.url, None, contents, json)
    };
    match api.json {
        true => json_lines(&json)?,
        false => print_list(&url, &contents, status.as_ref())?,
    }
    ensure!(
        !contents.periods.is_empty() || contents.problems.is_empty(),
        "no time of this backup can be restored. If the cluster still runs, `folkmoot backup now --state` saves a new state"
    );
    Ok(())
}

fn print_list(
    url: &str,
    contents: &BackupPeriods,
    status: Option<&BackupStatus>,
) -> anyhow::Result<()> {
    let (url, bytes) = (table::text(url), size(contents.bytes));
    out!("{url} has {bytes} without uploaded files")?;
    match contents.periods.is_empty() {
        true => out!("It has no time of all shards yet")?,
        false => table::print(PERIODS, &contents.periods)?,
    }
    for problem in &contents.problems {
        out!("Not usable: {}", table::text(problem))?;
    }
    let Some(status) = status else {
        return Ok(());
    };
    if let Some(checked_ms) = status.checked_ms {
        out!(
            "The last successful check was at {}",
            format_rfc3339(checked_ms)
        )?;
    }
    if !status.on {
        out!("Backups are off")?;
    } else if status.paused {
        out!("Backups wait for `folkmoot restore --go-live`")?;
    }
    for error in &status.errors {
        out!("The backup fails on {}", table::text(error))?;
    }
    Ok(())
}
