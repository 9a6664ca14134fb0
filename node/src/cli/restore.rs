//! `restore`: makes a data folder from a backup, for a new cluster or as a copy beside the real one.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, anyhow, ensure};
use clap::{ArgMatches, Args, Command};
use folkmoot_archive::restore as restored_archive;
use folkmoot_backup::calendar::{format_rfc3339, parse_time};
use folkmoot_backup::ended_access::EndedAccess;
use folkmoot_backup::kit::Kit;
use folkmoot_backup::named_files::NamedFiles;
use folkmoot_backup::repository::{Damaged, Reader};
use folkmoot_backup::restore::{Machine, Plan, Wanted};
use folkmoot_backup::restored_folder::{self, CONFIGURATION, PlaceForFiles, Restore};
use folkmoot_node_admin::admin::size;
use folkmoot_node_core::boot::{for_restore, shared_config};
use folkmoot_node_core::config::{Config, KEYS, Layers, expand_home};
use folkmoot_ops::api::backup::{GoLiveRequest, LiveCluster};
use folkmoot_ops::{AdminClient, Folder};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use super::backup_check::{location, recovery_key};
use super::help::configured;
use super::output::{end_progress, json_lines, note, out, progress, shell_word};
use super::signals::StopSignals;
use super::{start, table};

const SERVICE_HINT: &str =
    "With the package, make that file /etc/folkmoot/folkmoot.toml, and start the service instead";

/// The whole configuration of a copy that runs beside the real cluster, apart from its folder and
/// its token issuer. Such a copy only reads and claims the archive, and reaches no other system of
/// the real cluster.
const COPY_CONFIG: [(&str, &str); 8] = [
    ("listen", "127.0.0.1:0"),
    ("gossip", "127.0.0.1:0"),
    ("admin", "127.0.0.1:0"),
    ("admin_login", "on"),
    ("local_http", "off"),
    ("app", "off"),
    ("console", "off"),
    ("log", "error"),
];

const MEDIA_LOCATION_HINT: &str = "This is about `media` or `s3_bucket` of the restored node, not about the backup. Choose a folder with --media DIR --s3-bucket '', the data folder with --media '' --s3-bucket '', or a bucket with --s3-bucket, --s3-endpoint, --s3-key-id and --s3-secret";

/// Bring a cluster back from its backup, as it was at any second
#[derive(Args)]
#[group(skip)]
#[command(
    long_about = "Bring a cluster back from its backup into an empty data folder. The result is \
        one node with all shards and files, which other nodes can join. Configuration keys that \
        you set override the former node's values in the backup. For a bucket, set \
        AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and AWS_SESSION_TOKEN if the key is \
        temporary."
)]
pub(super) struct Flags {
    /// The folder or s3:// URL of the backup
    #[arg(value_name = "URL", required_unless_present_any = ["go_live", "from"])]
    backup: Option<String>,
    /// File with the recovery key
    #[arg(long, value_name = "FILE", required_unless_present_any = ["go_live", "from"])]
    key: Option<String>,
    /// Restore the cluster's state at this time, such as 2026-03-01T02:59:30Z [default: the latest]
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    at: Option<u64>,
    /// Instead of a backup, use the data folder of a stopped node whose cluster has permanently
    /// lost its majority. Pass that node's configuration, and an empty folder as --data
    #[arg(long, value_name = "DIR", conflicts_with_all = ["backup", "key", "at", "beside"])]
    #[arg(conflicts_with_all = ["files_of", "archive", "go_live", "require_files"])]
    from: Option<String>,
    /// Restore even if the backup of some shards ends before the wanted time. With --go-live:
    /// replace the original cluster even if it still runs. With --from: accept the loss of the
    /// other nodes
    #[arg(long)]
    accept_loss: bool,
    /// Restore even if this machine is outside the jurisdiction of some data. Use --region to state
    /// where the machine is
    #[arg(long, conflicts_with_all = ["go_live", "from", "archive"])]
    accept_abroad: bool,
    /// End with exit code 1 if an uploaded file is damaged or missing. All else is restored
    /// anyway
    #[arg(long, conflicts_with = "go_live")]
    require_files: bool,
    /// Run the restored cluster as a copy on loopback, for `group export`, while the real cluster
    /// runs
    #[arg(long, requires = "data")]
    beside: bool,
    /// Only bring back lost files that were uploaded to these nodes, such as 1,3. Pass the
    /// configuration of the node that lacks the files; that node may be running
    #[arg(long, value_name = "NODES", value_delimiter = ',')]
    #[arg(conflicts_with_all = ["beside", "accept_loss", "go_live"])]
    files_of: Option<Vec<u32>>,
    /// Only bring back lost objects of the archive; with --at, also objects that were in use since
    /// that time. Pass the configuration of a node, which may be running
    #[arg(long, conflicts_with_all = ["beside", "accept_loss", "go_live", "files_of"])]
    archive: bool,
    /// Let the running, restored cluster send pushes, call hooks and bots, make payments, and write
    /// backups
    #[arg(long, conflicts_with_all = ["backup", "key", "at", "beside"])]
    pub go_live: bool,
    #[arg(from_global)]
    json: bool,
    /// The keys of the configuration, which [`run`] fills in.
    #[arg(skip)]
    layers: Layers,
}

pub(super) fn command() -> Command {
    let command = Flags::augment_args(Command::new("restore"));
    configured(command.next_help_heading("Configuration"))
}

pub(super) async fn go_live(api: &AdminClient, flags: &Flags) -> anyhow::Result<()> {
    let accepts_loss = flags.accept_loss;
    match accepts_loss {
        true => note!("Giving the original cluster 10 seconds to send its users away"),
        false => note!("Checking that the original cluster has stopped. This can take 90 seconds"),
    }
    let request = GoLiveRequest {
        accept_loss: accepts_loss,
    };
    let reply = api
        .submit::<LiveCluster>("/v1/restore/go-live", &request)
        .await?;
    if api.json {
        return json_lines(&reply.json);
    }
    out!("The cluster is live: it sends pushes, calls hooks and bots, and pays again")?;
    if let Some(until) = reply.body.original_until.filter(|_| accepts_loss) {
        out!(
            "If the original still runs, it now saves its last messages. In a minute, you can export their groups from `folkmoot restore URL --key FILE --data DIR --beside --at {until}`"
        )?;
    }
    match reply.body.backup {
        None => out!("It has no backup: begin one with `folkmoot backup URL`"),
        Some(url) => out!("Its backup goes to {} again", table::text(&url)),
    }
}

pub(super) async fn run(args: &ArgMatches, mut signals: Option<StopSignals>) -> anyhow::Result<()> {
    let flags = &Flags {
        layers: start::layers(args),
        ..super::parse(args)?
    };
    // Do not check the keys yet: they are checked after they are merged with those from the backup.
    let given = Config::unchecked(flags.layers.clone())?;
    let folder = Folder::new(std::path::absolute(given.text("data")).context("--data")?);
    let work = async {
        if let Some(from) = &flags.from {
            return restore_from_node(flags, &expand_home(from), &folder).await;
        }
        match &flags.files_of {
            Some(nodes) => restore_files(flags, &folder, nodes.clone()).await,
            None if flags.archive => restore_archive(flags, &folder).await,
            None => {
                let region = given.is_set("region").then(|| given.text("region"));
                restore(flags, &folder, region).await
            }
        }
    };
    let stopped = async {
        match &mut signals {
            Some(signals) => signals.received().await,
            None => std::future::pending().await,
        }
    };
    let config = tokio::select! {
        config = work => config.map_err(with_advice)?,
        () = stopped => anyhow::bail!("the restore was interrupted: repeat the command"),
    };
    if !flags.beside {
        return Ok(());
    }
    let signals = signals.map_or_else(StopSignals::listen, Ok)?;
    let _hint = tokio::spawn(print_address(folder.path().to_owned()));
    start::run_node(config, args, signals).await
}

fn with_advice(error: anyhow::Error) -> anyhow::Error {
    match error.is::<Damaged>() {
        true => anyhow!(
            "{error:#}. Move this object out of the backup and repeat the command: it then restores without it, or says what it can restore"
        ),
        false => error,
    }
}

async fn open_backup(flags: &Flags) -> anyhow::Result<Reader> {
    let key = recovery_key(flags.key.as_deref())?.context("--key")?;
    let url = flags.backup.as_deref().unwrap_or_default();
    folkmoot_backup::kit::open_backup(&location(url)?, key).await
}

/// Loads the configuration of an existing node, and opens the backup of its cluster.
async fn open_for_node(flags: &Flags, folder: &Folder) -> anyhow::Result<(Config, Reader)> {
    let (config, reader) = (
        Config::load(flags.layers.clone())?,
        open_backup(flags).await?,
    );
    ensure!(
        folder.exists()? && folder.identity()?.cluster == reader.repository.cluster,
        "{} has no node of this backup's cluster: give --config or the flags with which the node runs",
        folder.path().display()
    );
    folder.check_owner()?;
    Ok((shared_config::with_bucket(&config, folder)?, reader))
}

/// Restores lost archive objects into the bucket of an existing node. Returns the node's
/// configuration.
async fn restore_archive(flags: &Flags, folder: &Folder) -> anyhow::Result<Config> {
    ensure!(
        !restored_folder::is_copy(folder.path()),
        "this is a copy from `restore --beside`, which never writes into the archive"
    );
    let (config, reader) = open_for_node(flags, folder).await?;
    let at_ms = flags.at.unwrap_or(u64::MAX);
    let bucket = for_restore::bucket(&config, folder);
    let count = restored_archive::bring_back(&reader, bucket, folder, at_ms).await?;
    match flags.json {
        true => json_lines(&json!({ "objects_of_archive": count }))?,
        false => out!(
            "Brought {count} objects back to the archive. `folkmoot archive check` says whether more are missing"
        )?,
    }
    Ok(config)
}

/// Restores the uploaded files that an existing node has lost. Returns the node's configuration.
async fn restore_files(flags: &Flags, folder: &Folder, owners: Vec<u32>) -> anyhow::Result<Config> {
    // Refuse while the storage is shared, because files that the original cluster has deleted would
    // become readable there again.
    ensure!(
        !restored_folder::shares_files(folder),
        "the original cluster may still use this place for files: repeat the command after `folkmoot restore --go-live`, or run it on a node of the original"
    );
    let (config, reader) = open_for_node(flags, folder).await?;
    let wanted = Wanted {
        accepts_loss: true,
        ..Wanted::default()
    };
    // A backup that cannot restore any time still gives its files.
    if let Ok(plan) = Plan::make(&reader, wanted).await {
        let identity = folder.identity()?;
        let machine = Machine {
            region: Some(&identity.region),
            accepts_abroad: flags.accept_abroad,
        };
        machine.check(&plan.meta)?;
    }
    let place = for_restore::place_for_files(&config, folder).await?;
    let at_ms = flags.at.unwrap_or(u64::MAX);
    let files = place
        .fill(&reader, owners, &NamedFiles::default(), at_ms)
        .await;
    // Also after a failure, which may have left some files.
    let marked = std::fs::write(folder.path().join(folkmoot_ports::media::RESTORE_MARK), "");
    let files = files?;
    marked.context("cannot tell the node that its files are back: restart it")?;
    match flags.json {
        true => {
            json_lines(&json!({ "objects_of_files": files.count, "lost_files": files.problems }))?
        }
        false => out!(
            "Brought {} objects back to {}. Run `folkmoot backup now`, which says whether more are missing",
            files.count,
            place.name
        )?,
    }
    ensure!(
        files.problems.is_empty(),
        "not restored:\n{}",
        files.problems.join("\n")
    );
    Ok(config)
}

/// Returns the configuration of the restored node. `region` is the region that the operator has
/// configured for this machine.
async fn restore(flags: &Flags, folder: &Folder, region: Option<&str>) -> anyhow::Result<Config> {
    let is_copy = flags.beside;
    if is_copy {
        check_flags_of_copy(&flags.layers.flags)?;
    }
    restored_folder::check_empty(folder)?;
    let reader = open_backup(flags).await?;
    let wanted = Wanted {
        at_ms: flags.at,
        accepts_loss: flags.accept_loss,
        is_copy,
        compares_states: false,
    };
    let plan = Plan::make(&reader, wanted).await?;
    let kit = Kit::read(&reader).await?;
    let machine = Machine {
        region,
        // A node abroad must not take a region at home, where it would keep the data for ever.
        accepts_abroad: flags.accept_abroad && (is_copy || region.is_some()),
    };
    machine.check(&plan.meta)?;
    let replaced = machine.replaced_node(&plan.meta, kit.node()?)?;
    let (at, total) = (format_rfc3339(plan.at_ms), size(plan.bytes()));
    note!("Restoring the cluster as it was at {at}: {total} of messages, then the uploaded files");
    for (shard, until_ms) in &plan.short_shards {
        match *until_ms {
            0 => note!(
                "Shard {shard} may lose everything: its groups, its users, and who of them was disabled or banned"
            ),
            ms => note!(
                "Shard {shard} loses everything after {}",
                format_rfc3339(ms)
            ),
        }
    }
    note_lost_users(&plan);
    if plan.may_lack_jurisdiction {
        note!(
            "A later part of the backup is damaged or missing. If it has set a jurisdiction, the restored cluster lacks it: keep the data on a machine at home, and set the jurisdiction again before nodes abroad join"
        );
    }
    let began_ms = restored_folder::begin(folder)?;
    let (config, place) = configure(flags, folder, &kit.configuration).await?;
    note!("Uploaded files go to {}", place.name);
    let began = Instant::now();
    let mut show = |done: u64| {
        let left = plan.bytes().saturating_sub(done) as f64 / done.max(1) as f64;
        let minutes = (began.elapsed().as_secs_f64() * left / 60.0).ceil();
        progress(&format!(
            "{} of {total}, about {minutes} min left",
            size(done)
        ));
    };
    let restore = Restore {
        reader: &reader,
        plan: &plan,
        kit: &kit,
        replaced,
        folder,
        place: &place,
        is_copy,
        began_ms,
    };
    let archive_claim = claim_archive(&restore, &config).await;
    let (files, ended, meta) = restore.run(&mut show).await.map_err(unfinished)?;
    end_progress();
    note_ended_access(&ended);
    if flags.at.is_some() && !is_copy {
        note!(
            "All other changes after {at} are undone: recalled messages are back, and so are members who were banned or removed from groups, with their webhooks and invitation links. Settings are as they were then. Repeat the changes that must stay"
        );
    }
    if restored_folder::shares_files(folder) {
        note!(
            "The original may still use {}. Uploads, and {} objects that are missing there, wait for --go-live",
            place.name,
            files.count
        );
    }
    for problem in &files.problems {
        note!("Not restored: {problem}");
    }
    let archive = restored_archive::fill(&restore, for_restore::bucket(&config, folder)).await;
    restore.finish(&meta).map_err(unfinished)?;
    let archive_problem = archive.err().map(|error| format!("{error:#}"));
    if let Some(problem) = &archive_problem {
        note!(
            "Archived messages are not restored: {problem}. Give the node a bucket with the flags --s3-*, and run `folkmoot restore URL --key FILE --config FILE --archive --at {at}`"
        );
    }
    if flags.json {
        json_lines(&json!({
            "restored_ms": plan.at_ms,
            "data": folder.path(),
            "config": folder.path().join(CONFIGURATION),
            "objects_of_files": files.count,
            "lost_files": files.problems,
            "archive_problem": archive_problem,
            "archive_claim": archive_claim,
            "ended_access": ended.kept,
            "ended_access_problems": ended.problems,
        }))?;
    } else if !is_copy {
        print_next_steps(folder, &format!("the cluster as it was at {at}"))?;
    }
    ensure!(
        files.problems.is_empty() || !flags.require_files,
        "uploaded files are not restored ({}). Everything else is: you can start the node without them",
        files.problems.len()
    );
    Ok(config)
}

/// Says that the restored `folder` has this `content`, and how to start it.
fn print_next_steps(folder: &Folder, content: &str) -> anyhow::Result<()> {
    let file = folder.path().join(CONFIGURATION);
    out!("{} has {content}. Next:", folder.path().display())?;
    out!("  folkmoot start --config {}", shell_word(&file))?;
    out!("  folkmoot restore --go-live")?;
    note!("{SERVICE_HINT}");
    Ok(())
}

fn note_ended_access(ended: &EndedAccess) {
    if !ended.kept.is_empty() {
        note!(
            "This access has ended after that time. To give it back, use `folkmoot user enable`, `role set`, `key create` or `adopt`, or make a password link in the console. If no owner can sign in, run `folkmoot owner`:"
        );
    }
    for line in &ended.kept {
        note!("  {}", table::text(line));
    }
    for problem in &ended.problems {
        note!(
            "A later part of the backup is unreadable, so check who has access, and which passwords, keys, hooks, bots and providers work: {problem}"
        );
    }
}

fn note_lost_users(plan: &Plan) {
    for lost in plan.lost_shards() {
        let (shard, mut regions) = (lost.id, plan.meta.regions.iter());
        let region = regions.find(|region| region.id == lost.region);
        note!(
            "Shard {shard} begins empty. Its users are refused until `folkmoot user enable` or `folkmoot region admit {}`",
            region.map_or("REGION", |region| region.name.as_str())
        );
        if plan.meta.directory.iter().any(|range| range.shard == shard) {
            note!(
                "Shard {shard} had entries of the user directory. Those people return as new users, and are refused in the same way, like newcomers who could be one of them. Before `region admit`, block those who were disabled in your application or provider"
            );
        }
    }
}

/// Turns the last surviving node of a cluster into a cluster of its own. Returns its configuration.
async fn restore_from_node(flags: &Flags, from: &Path, folder: &Folder) -> anyhow::Result<Config> {
    restored_folder::check_empty(folder)?;
    let node = for_restore::last_node(from)?;
    let others = node.other_nodes();
    ensure!(
        flags.accept_loss,
        "this gives up the nodes {others:?} for ever: the messages and uploaded files that this node lacks are lost, unless a backup has them. If one of them can still start, start it instead. Otherwise repeat the command with --accept-loss"
    );
    let began_ms = restored_folder::begin(folder)?;
    let (config, place) = configure(flags, folder, &node.kit.configuration).await?;
    note!("Copying the node. Its uploaded files are in {}", place.name);
    node.restore(folder, &place, began_ms)
        .await
        .map_err(unfinished)?;
    let archive = restored_archive::check(&node, for_restore::bucket(&config, folder)).await;
    let archive_problem = archive.err().map(|error| format!("{error:#}"));
    if let Some(problem) = &archive_problem {
        note!(
            "Nobody can read archived messages: {problem}. Give the node that bucket with the flags --s3-*"
        );
    }
    if !others.is_empty() {
        note!(
            "The nodes {others:?} may keep the key of the cluster's CA. Unless you wipe their disks, run `folkmoot ca rotate` after --go-live, also if a change of the CA was under way"
        );
    }
    if flags.json {
        json_lines(&json!({
            "data": folder.path(),
            "config": folder.path().join(CONFIGURATION),
            "nodes_given_up": others,
            "archive_problem": archive_problem,
        }))?;
    } else {
        print_next_steps(folder, "all that the node had")?;
    }
    Ok(config)
}

/// Writes a claim into the archive, so that the former cluster keeps the messages that this restore
/// needs. Returns the claim's name. A failure does not stop the restore, because the bucket may be
/// a read-only replica.
async fn claim_archive(restore: &Restore<'_>, config: &Config) -> Option<String> {
    let bucket = for_restore::bucket(config, restore.folder);
    match restored_archive::claim(restore, bucket).await {
        Ok(name) => {
            let name = name?;
            note!(
                "The archive keeps the messages of that time while the restored node runs, and for 35 more days. To end this sooner after a trial, stop the node, and delete {name} in `s3_bucket`"
            );
            Some(name)
        }
        Err(error) => {
            note!(
                "Cannot write a claim into the archive: {error:#}. If the former cluster still runs, it can delete archived messages that this one needs. Stop it, or let this access key write in `s3_bucket`"
            );
            None
        }
    }
}

/// Adds to an error that the restore must be run again. A damaged object has [its own
/// advice](with_advice).
fn unfinished(error: anyhow::Error) -> anyhow::Error {
    if error.is::<Damaged>() {
        return error;
    }
    anyhow!("{error:#}. The restore is unfinished and must be run again")
}

/// Checks the configuration flags for `--beside`. A copy accepts only its folder, its region, its
/// ports on loopback and the bucket of the archive.
fn check_flags_of_copy(flags: &[(&str, String)]) -> anyhow::Result<()> {
    for (name, value) in flags {
        match *name {
            "data" | "region" => {}
            name if name.starts_with("s3_") => {}
            "listen" if is_loopback(value) => {}
            "listen" => note!("A copy listens only on loopback, so --listen {value} has no effect"),
            "admin" => ensure!(
                is_loopback(value),
                "a copy listens only on loopback: give --admin an address such as 127.0.0.1:7446, or leave it out"
            ),
            _ => note!("--{} has no effect on a copy", name.replace('_', "-")),
        }
    }
    Ok(())
}

fn is_loopback(address: &str) -> bool {
    (address.parse::<SocketAddr>()).is_ok_and(|address| address.ip().is_loopback())
}

/// Writes and loads the configuration of the restored node: the kit's, overridden by what this
/// command was given. Also tests the file storage, before the long part of the restore.
async fn configure(
    flags: &Flags,
    folder: &Folder,
    former: &BTreeMap<String, String>,
) -> anyhow::Result<(Config, PlaceForFiles)> {
    let layers = flags.layers.clone();
    let typed: BTreeMap<&str, String> = layers.flags.iter().cloned().collect();
    let is_cleared = |name: &str| typed.get(name).is_some_and(String::is_empty);
    let is_of_bucket = |name: &str| name.starts_with("s3_");
    let given = Config::unchecked(layers)?.portable();
    let may_leave_bucket =
        typed.contains_key("media") && !given.keys().any(|name| is_of_bucket(name));
    let mut keys = former.clone();
    // A newer version may have dropped a key.
    keys.retain(|name, _| KEYS.iter().any(|key| key.name == name));
    if flags.beside {
        let mut bucket = keys.clone();
        bucket.extend(given);
        bucket.retain(|name, _| is_of_bucket(name) && !is_cleared(name));
        restored_folder::lend_archive(folder, &bucket)?;
        keys.retain(|name, _| name == "issuer");
        keys.extend(COPY_CONFIG.map(|(name, value)| (name.to_owned(), value.to_owned())));
        for name in ["admin", "listen"] {
            let address = typed.get(name).filter(|address| is_loopback(address));
            keys.extend(address.map(|address| (name.to_owned(), address.clone())));
        }
    } else {
        keys.extend(given);
        keys.retain(|name, _| match is_of_bucket(name) {
            true => !is_cleared(name) && !is_cleared("s3_bucket"),
            false => name != "media" || !is_cleared(name),
        });
    }
    keys.insert(
        "data".to_owned(),
        folder.path().to_string_lossy().into_owned(),
    );
    let mut config = write_and_load(folder, &keys)?;
    let mut place = for_restore::place_for_files(&config, folder).await;
    // Drop the former bucket only if it refuses access. With a working bucket, `media` is only for
    // the cache and for unfinished uploads.
    if let Err(error) = &place
        && may_leave_bucket
        && is_refusal(error)
        && keys.contains_key("s3_bucket")
    {
        note!("--media replaces the former `s3_bucket`: {error:#}");
        keys.retain(|name, _| !is_of_bucket(name));
        config = write_and_load(folder, &keys)?;
        place = for_restore::place_for_files(&config, folder).await;
    }
    let place = place.map_err(|error| anyhow!("{error:#}\n{MEDIA_LOCATION_HINT}"))?;
    Ok((config, place))
}

/// Whether the bucket has answered that it, or the access key, is gone. Other failures may be
/// temporary. Matches the error's text, because the S3 library reports the status of a failed list
/// only there.
fn is_refusal(error: &anyhow::Error) -> bool {
    let text = format!("{error:#}");
    text.contains("403 Forbidden") || text.contains("404 Not Found")
}

fn write_and_load(folder: &Folder, keys: &BTreeMap<String, String>) -> anyhow::Result<Config> {
    restored_folder::write_configuration(folder, keys)?;
    let layers = Layers {
        file: Some(folder.path().join(CONFIGURATION)),
        ..Layers::default()
    };
    Ok(Config::load(layers)?)
}

/// Waits until the restored copy runs, and then prints how to use it.
async fn print_address(data: std::path::PathBuf) {
    let admin_of = |data: &Path| {
        let running = std::fs::read(data.join("running.json")).ok()?;
        let running: Value = serde_json::from_slice(&running).ok()?;
        running["admin"].as_str().map(str::to_owned)
    };
    let admin = loop {
        match admin_of(&data) {
            Some(admin) => break admin,
            None => sleep(Duration::from_millis(100)).await,
        }
    };
    note!(
        "The copy runs until you press Ctrl-C. Then delete {}. In another terminal:\n  folkmoot --at-admin {admin} group ls\n  folkmoot --at-admin {admin} group export GROUP group.zip\n  folkmoot group import group.zip",
        data.display()
    );
}
