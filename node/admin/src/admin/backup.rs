//! Sets up, shows and checks the backup, and lets a restored cluster go live.

use std::collections::BTreeMap;
use std::time::Duration;

use axum::Json;
use folkmoot_backup::backups::{PROGRESS, Progress, Request, TRY_OUT, original};
use folkmoot_backup::calendar::format_rfc3339;
use folkmoot_backup::catalog::Catalog;
use folkmoot_backup::check::{self, Report};
use folkmoot_backup::keys::PublicKey;
use folkmoot_backup::location::Location;
use folkmoot_backup::repository::Repository;
use folkmoot_backup::restored_folder::is_copy;
use folkmoot_backup::settings::{self, CHECKED, LIVE_SINCE, Settings};
use folkmoot_cluster::Cluster;
use folkmoot_cluster::questions;
use folkmoot_ops::api::backup::{
    BackupCheck, BackupPeriods, BackupPlace, BackupRound, BackupStatus, GoLiveRequest,
    IfBackupKnown, LiveCluster, NewBackup, NotedBackupCheck, RecoveryKeyCheck, StoppedBackup,
};
use folkmoot_ports::restored::{PAUSED, is_paused, live_since_ms, setting, shares_files};
use folkmoot_wire::{Code, Fault};
use futures_util::future::join_all;

use super::contract::OptionalJson;
use super::outside_storage::check_new_place;
use super::state::{Admin, AdminState, Answer};
use crate::access::Caller;

/// Timeout for a node's test write and read of an object in the backup.
const TEST_TIMEOUT: Duration = Duration::from_secs(60);
/// Maximum combined length of a backup's URL and access key, in bytes.
const LOCATION_MAX: usize = 2_048;

/// Lets only one request at a time make the cluster go live. If the same cluster claimed the backup
/// twice, the first claim would look replaced.
static GOING_LIVE: tokio::sync::Mutex<()> = tokio::sync::Mutex::const_new(());

fn conflict(detail: impl Into<String>) -> Fault {
    Fault::new(Code::Conflict, detail)
}

fn refused(error: anyhow::Error) -> Fault {
    conflict(format!("{error:#}"))
}

/// Returns the settings of the cluster's backup, even if it is turned off. Fails if there is none.
fn current(cluster: &Cluster) -> Result<Settings, Fault> {
    let detail = "this cluster has no backup: begin one with `folkmoot backup URL`";
    let settings = Settings::of(cluster.view.placement().state());
    settings.ok_or_else(|| Fault::new(Code::NotFound, detail))
}

fn check_not_paused(cluster: &Cluster) -> Result<(), Fault> {
    match is_paused(cluster.view.placement().state()) {
        true => Err(conflict(
            "a restored cluster writes no backups before `folkmoot restore --go-live`",
        )),
        false => Ok(()),
    }
}

/// Chooses the backup's public key: the one `sent` in the request, or the `known` one. `known` is
/// the key of the cluster's current backup, if the location already holds a backup with that key.
fn chosen_key(
    sent: Option<String>,
    if_known: Option<IfBackupKnown>,
    known: Option<&str>,
) -> Result<Option<String>, Fault> {
    match if_known.zip(known) {
        Some((IfBackupKnown::Refuse, _)) => Err(conflict(
            "this backup has its recovery key already, which stays valid: leave out --new-key to change the access key or to continue the backup",
        )),
        Some((IfBackupKnown::KeepKey, known)) => Ok(Some(known.to_owned())),
        None => Ok(sent),
    }
}

/// Begins a backup, or changes its location or its access key, after checking that all live nodes
/// can use it. The caller is recorded as the backup's creator.
pub(super) async fn set(
    admin: AdminState,
    caller: Caller,
    Json(request): Json<NewBackup>,
) -> Answer<BackupPlace> {
    let cluster = &admin.running.node.cluster;
    let mut location = Location {
        url: request.url,
        key_id: request.key_id,
        secret: request.secret,
        ..Location::default()
    };
    check_not_paused(cluster)?;
    let (placement, stated) = (cluster.view.placement(), request.jurisdiction.as_deref());
    check_new_place("the backup", &placement.jurisdictions(), stated)?;
    if location.url.len() + location.key_id.len() + location.secret.len() > LOCATION_MAX {
        let detail = format!("the URL and the access key can have {LOCATION_MAX} bytes together");
        return Err(Fault::new(Code::TooLarge, detail).into());
    }
    let id = &admin.running.identity.cluster;
    let known = known_at(cluster, &location, id).await;
    let known_key = known.as_ref().map(|former| former.public_key.as_str());
    let public_key = match chosen_key(request.public_key, request.if_known, known_key)? {
        Some(text) => text,
        None => current(cluster)?.public_key,
    };
    let key = PublicKey::parse(&public_key).map_err(refused)?;
    let created = create(&mut location, key, id).await;
    let repository = created.map_err(refused)?;
    let since_ms = live_since_ms(cluster.view.placement().state());
    let unclaimed = original::check_unclaimed(&repository, since_ms, cluster.wall_ms());
    unclaimed.await.map_err(refused)?;
    let keeps_versions = repository.keeps_versions().await.map_err(refused)?;
    let known = known.filter(|former| former.public_key == public_key);
    // A matching key does not prove that this is the same backup: a copy of it has the key too, but
    // may lack the end of the log.
    let is_same = match &known {
        Some(former) if former.location.url == location.url => true,
        Some(former) => repository
            .is_also_at(&former.location)
            .await
            .map_err(refused)?,
        None => false,
    };
    let series = known
        .as_ref()
        .filter(|_| is_same)
        .and_then(|former| former.series);
    let mut settings = Settings {
        location,
        public_key,
        series,
    };
    try_out_everywhere(cluster, &settings).await?;
    if series.is_none() {
        settings = settings.with_new_series(cluster);
    }
    let was_checked = !setting(cluster.view.placement().state(), CHECKED).is_empty();
    if was_checked && !is_same {
        settings::set(cluster, CHECKED, String::new()).await?;
    }
    let creator = caller.as_creator(&admin.running).unwrap_or_default();
    settings.store_as(cluster, &creator).await?;
    let in_data_folder = is_inside(&settings.location.url, admin.running.data_folder());
    Ok(Json(BackupPlace {
        url: settings.location.url,
        keeps_versions,
        known: known.is_some(),
        in_data_folder,
    }))
}

/// Whether the backup location `url` is inside `folder`. Always false for a bucket.
fn is_inside(url: &str, folder: &std::path::Path) -> bool {
    let both = std::fs::canonicalize(url)
        .ok()
        .zip(folder.canonicalize().ok());
    both.is_some_and(|(place, folder)| place.starts_with(folder))
}

/// Returns the settings of the cluster's current backup, if `location` holds a backup of cluster
/// `id` with the same public key.
async fn known_at(cluster: &Cluster, location: &Location, id: &str) -> Option<Settings> {
    let former = current(cluster).ok()?;
    let key = PublicKey::parse(&former.public_key).ok()?;
    let found = Repository::open(location, key).await.ok()?;
    (found.cluster == id).then_some(former)
}

/// Creates the backup repository. Also records in `location` whether a bucket accepts checksums:
/// Object Lock demands them, and some servers refuse them.
async fn create(
    location: &mut Location,
    key: PublicKey,
    cluster: &str,
) -> anyhow::Result<Repository> {
    location.sends_checksums = location.url.starts_with("s3://");
    let mut created = Repository::create(location, key.clone(), cluster).await;
    if created.is_err() && location.sends_checksums {
        location.sends_checksums = false;
        created = Repository::create(location, key, cluster).await.or(created);
    }
    created
}

/// Checks that every live node can write and read the backup with these settings.
async fn try_out_everywhere(cluster: &Cluster, settings: &Settings) -> Result<(), Fault> {
    let placement = cluster.view.placement();
    let mut nodes: Vec<_> = placement.nodes().map(|(id, _)| id).collect();
    nodes.retain(|id| cluster.view.alive(*id) || *id == cluster.me());
    let mut trials = Vec::new();
    for node in &nodes {
        let trial =
            questions::ask::<Option<String>>(cluster, *node, TRY_OUT, settings, TEST_TIMEOUT);
        trials.push(trial);
    }
    for (node, answer) in nodes.iter().zip(join_all(trials).await) {
        let why = match answer {
            Ok(None) => continue,
            Ok(Some(why)) => format!("{why}. All nodes must reach the same folder or bucket"),
            Err(fault) => fault.to_string(),
        };
        return Err(conflict(format!(
            "node {node} cannot write the backup: {why}"
        )));
    }
    Ok(())
}

/// Turns the backup off. Its location and key stay in the settings, so that setting the same URL
/// continues the backup.
pub(super) async fn turn_off(admin: AdminState) -> Answer<StoppedBackup> {
    let cluster = &admin.running.node.cluster;
    let settings = Settings {
        series: None,
        ..current(cluster)?
    };
    settings.store(cluster).await?;
    Ok(Json(StoppedBackup {
        url: settings.location.url,
        on: false,
    }))
}

pub(super) async fn show(admin: AdminState) -> Json<BackupStatus> {
    Json(progress(&admin.running.node.cluster, None).await)
}

/// Starts a backup round on all nodes, and does not wait for it.
pub(super) async fn now(
    admin: AdminState,
    Json(BackupRound { state }): Json<BackupRound>,
) -> Answer<BackupStatus> {
    start_round(&admin.running.node.cluster, state, false).await
}

/// Makes the nodes accept the loss of uploaded files that they cannot find. Also starts a backup
/// round if there is a backup.
pub(super) async fn accept_loss(admin: AdminState) -> Answer<BackupStatus> {
    start_round(&admin.running.node.cluster, false, true).await
}

/// Asks all nodes to start a backup round. With `state`, they also save the shards' states, even if
/// those are not due. With `accepts_loss`, they give up the uploaded files that are missing.
async fn start_round(cluster: &Cluster, state: bool, accepts_loss: bool) -> Answer<BackupStatus> {
    check_not_paused(cluster)?;
    if !accepts_loss && current(cluster)?.series.is_none() {
        return Err(conflict("backups are off: turn them on with `folkmoot backup URL`").into());
    }
    let request = Request {
        version: cluster.view.placement().state().version,
        state,
        accepts_loss,
    };
    Ok(Json(progress(cluster, Some(request)).await))
}

/// Collects the status of the backup from all nodes. With a `request`, they also start a round.
async fn progress(cluster: &Cluster, request: Option<Request>) -> BackupStatus {
    let now_ms = cluster.wall_ms();
    let answers = questions::ask_all::<Progress>(cluster, PROGRESS, &request).await;
    let (mut is_busy, mut saved, mut from_ms) = (false, BTreeMap::new(), 0);
    let (mut errors, mut silent_nodes) = (Vec::new(), Vec::new());
    for (node, answer) in answers {
        let Ok(progress) = answer else {
            silent_nodes.push(node.0);
            continue;
        };
        is_busy |= progress.is_busy;
        errors.extend(progress.error.map(|why| format!("node {node}: {why}")));
        saved.extend(progress.shards);
        from_ms = progress.from_ms.max(from_ms);
    }
    let placement = cluster.view.placement();
    let shards = placement.all_shards().map(|shard| shard.id.0);
    let unsaved: Vec<u32> = shards.filter(|id| !saved.contains_key(id)).collect();
    let settings = Settings::of(placement.state());
    BackupStatus {
        on: settings
            .as_ref()
            .is_some_and(|settings| settings.series.is_some()),
        url: settings.map(|settings| settings.location.url),
        paused: is_paused(placement.state()),
        now_ms,
        saved_ms: saved.into_values().min().filter(|_| unsaved.is_empty()),
        from_ms,
        checked_ms: setting(placement.state(), CHECKED).parse().ok(),
        busy: is_busy,
        unsaved_shards: unsaved,
        silent_nodes,
        errors,
    }
}

pub(super) async fn periods(admin: AdminState) -> Answer<BackupPeriods> {
    let settings = current(&admin.running.node.cluster)?;
    let repository = settings.open().await.map_err(refused)?;
    let storage = &repository.storage;
    let mut catalog = Catalog::read(storage).await.map_err(refused)?;
    let problems = catalog.drop_incomplete(storage).await.map_err(refused)?;
    Ok(Json(BackupPeriods {
        periods: catalog.periods(),
        bytes: catalog.bytes,
        problems,
    }))
}

/// Checks the backup for damage. Damage is returned as an error, so that the audit log shows it.
pub(super) async fn check(admin: AdminState) -> Answer<BackupCheck> {
    let cluster = &admin.running.node.cluster;
    let repository = current(cluster)?.open().await.map_err(refused)?;
    let report = check::check(&repository, cluster.wall_ms()).await;
    let report = report.and_then(Report::passed).map_err(refused)?;
    note_check(cluster).await?;
    Ok(Json(BackupCheck {
        objects: report.objects,
        bytes: report.bytes,
    }))
}

pub(super) async fn checked(
    admin: AdminState,
    _: OptionalJson<RecoveryKeyCheck>,
) -> Answer<NotedBackupCheck> {
    note_check(&admin.running.node.cluster).await?;
    Ok(Json(NotedBackupCheck { checked: true }))
}

/// Records the time of a successful check. Fails while a node reports that it cannot save its part
/// of the backup.
async fn note_check(cluster: &Cluster) -> Result<(), Fault> {
    if let Some(error) = progress(cluster, None).await.errors.first() {
        return Err(conflict(format!(
            "what is saved has no damage, but the backup fails on {error}"
        )));
    }
    settings::set(cluster, CHECKED, cluster.wall_ms().to_string()).await
}

/// Fails if the original cluster may still be running. `backup` is the backup that it would write.
async fn check_original_stopped(
    admin: &Admin,
    backup: Option<&Settings>,
    (restored_ms, shares_files): (u64, bool),
) -> Result<(), Fault> {
    let node = &admin.running.node;
    let (id, now_ms) = (&admin.running.identity.cluster, node.cluster.wall_ms());
    let in_backup = async {
        let Some(backup) = backup else { return Ok(()) };
        original::check_stopped(backup, shares_files, restored_ms, now_ms).await
    };
    let in_files = async {
        let Some((media, _)) = &node.media else {
            return Ok(());
        };
        original::check_files_unused(media.objects().fence(), id, restored_ms, now_ms).await
    };
    tokio::try_join!(in_backup, in_files).map(drop).map_err(|error| {
        conflict(format!(
            "{error:#}. Going live replaces that cluster: it loses its backup and sends its users away, what they have written since the restore is missing here, and this one deletes files in their common `media` or `s3_bucket`. A drill ends here. Otherwise stop that cluster and restore again, or repeat the command with --accept-loss"
        ))
    })
}

/// Takes the backup and the file storage from the original cluster. Fails if that cluster may still
/// be running, unless `accepts_loss` is set. Returns this cluster's fencing token, which is the time
/// of going live. If the backup was claimed, also returns the time up to which it has the original.
async fn take_over(admin: &Admin, accepts_loss: bool) -> Result<(u64, Option<u64>), Fault> {
    let node = &admin.running.node;
    let placement = node.cluster.view.placement();
    let state = placement.state();
    let backup = Settings::of(state).filter(|settings| settings.series.is_some());
    let fence = node
        .media
        .as_ref()
        .map(|(media, _)| media.objects().fence());
    let (restored_ms, shares_files) = (setting(state, PAUSED).parse(), shares_files(state));
    let restored_ms = restored_ms.unwrap_or(0);
    if !accepts_loss {
        check_original_stopped(admin, backup.as_ref(), (restored_ms, shares_files)).await?;
    }
    // The check is slow, so a request to another node may have succeeded meanwhile.
    if !is_paused(node.cluster.view.placement().state()) {
        return Err(conflict("this cluster is live already"));
    }
    // Even `accepts_loss` does not skip the file storage: a token that is not the highest there
    // would make this cluster stop as soon as the storage answers.
    let unusable = |error| {
        conflict(format!(
            "cannot take over `media` or `s3_bucket`: {error}. Repair it, or restart this node with another one, and repeat the command"
        ))
    };
    let mut former_ms = live_since_ms(state);
    if let Some(fence) = fence {
        former_ms = former_ms.max(fence.highest_token().await.map_err(unusable)?);
    }
    let since_ms = node.cluster.wall_ms().max(former_ms.saturating_add(1));
    let mut claimed_ms = None;
    if let Some(backup) = &backup {
        let claim =
            original::take_over(backup, shares_files, accepts_loss, (restored_ms, since_ms));
        claimed_ms = claim.await.map_err(refused)?;
    }
    // The original's leases on the backup have ended now, and it saves its logs a little later. Read
    // the clock before the wait for the file storage, which may outlast that last save.
    let original_until_ms = claimed_ms.map(|_| node.cluster.wall_ms().saturating_sub(1));
    // Write to the file storage last: of two restores, only the one that has won the backup may.
    let since_ms = claimed_ms.unwrap_or(since_ms);
    if let Some(fence) = fence {
        fence.take_over(since_ms).await.map_err(unusable)?;
        if fence.highest_token().await.map_err(unusable)? != since_ms {
            return Err(conflict(
                "another node or another restored cluster is going live with the same `media` or `s3_bucket`",
            ));
        }
    }
    Ok((since_ms, original_until_ms))
}

pub(super) async fn go_live(
    admin: AdminState,
    OptionalJson(request): OptionalJson<GoLiveRequest>,
) -> Answer<LiveCluster> {
    let cluster = &admin.running.node.cluster;
    let _alone =
        (GOING_LIVE.try_lock()).map_err(|_| conflict("this cluster is going live already"))?;
    if !is_paused(cluster.view.placement().state()) {
        return Err(conflict("this cluster is live already").into());
    }
    if is_copy(admin.running.data_folder()) {
        let detail = "this node is a copy from `restore --beside`, and cannot go live";
        return Err(conflict(detail).into());
    }
    let (since_ms, original_until_ms) = take_over(&admin, request.accept_loss).await?;
    let settings = current(cluster)
        .ok()
        .filter(|settings| settings.series.is_some());
    if let Some(settings) = settings.clone() {
        settings.with_new_series(cluster).store(cluster).await?;
    }
    // If the backup was not claimed above, the first successful round writes this time into it.
    settings::set(cluster, LIVE_SINCE, since_ms.to_string()).await?;
    settings::set(cluster, PAUSED, String::new()).await?;
    Ok(Json(LiveCluster {
        live: true,
        backup: settings.map(|settings| settings.location.url),
        original_until: original_until_ms.map(format_rfc3339),
    }))
}

#[cfg(test)]
mod tests;
