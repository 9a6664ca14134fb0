//! `start` and `init`.

use std::io::{IsTerminal, Write};
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use clap::ArgMatches;
use clap::parser::ValueSource;
use folkmoot_node_admin::admin::{self, Admin};
use folkmoot_node_admin::app::App;
use folkmoot_node_admin::http;
use folkmoot_node_core::boot;
use folkmoot_node_core::config::{Config, KEYS, Layers, expand_home};
use folkmoot_ports::spans;
use tokio::time::timeout;
use tokio_util::task::AbortOnDropHandle;
use tracing_appender::non_blocking::{NonBlockingBuilder, WorkerGuard};
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;

use super::log_filter;
use super::output::{note, print_without_waiting};
use super::owner;
use super::signals::StopSignals;
use crate::pages;
use crate::traces::{self, Sampler};
use folkmoot_edge::{SigningKey, issue};
use folkmoot_ops::Kind;

/// How long a node keeps running after its removal from the cluster. The command that removed it
/// may still be waiting for its response, which the audit log can delay by up to two seconds.
const LINGER_AFTER_REMOVAL: Duration = Duration::from_secs(4);
/// Maximum number of log lines that are queued for a slow reader. The node drops further lines.
const LOG_LINES: usize = 10_000;
/// How long a temporary node may take to finish starting after a stop signal, so that it can then
/// leave the cluster.
const FINISH_START_TIMEOUT: Duration = Duration::from_secs(10);

/// Reads the configuration from the flags, the environment and the file of a command.
pub(super) fn config(args: &ArgMatches) -> anyhow::Result<Config> {
    Ok(Config::load(layers(args))?)
}

pub(super) fn layers(args: &ArgMatches) -> Layers {
    let flags = KEYS
        .iter()
        .filter(|key| args.value_source(key.name) == Some(ValueSource::CommandLine))
        .filter_map(|key| {
            let text = args.get_one::<String>(key.name)?;
            Some((key.name, text.clone()))
        })
        .collect();
    let file = args.get_one::<String>("config");
    Layers {
        // An empty variable counts as not set.
        file: file
            .filter(|path| !path.is_empty())
            .map(|path| expand_home(path)),
        environment: std::env::vars_os().collect(),
        flags,
    }
}

/// Sets up logging to stderr on a separate thread, so that a full disk, a closed terminal or a
/// stalled reader only loses log lines, and never blocks the node. Dropping the returned guard
/// flushes the remaining lines.
fn init_logging(config: &Config, sampler: Option<Sampler>) -> anyhow::Result<WorkerGuard> {
    let level = if sampler.is_some() { "trace" } else { "off" };
    let filter = log_filter::parse(config.text("log")).context("log: invalid filter")?;
    let filter = filter.add_directive(format!("{}={level}", spans::TARGET).parse()?);
    let stderr = std::io::stderr();
    let has_colors =
        stderr.is_terminal() && std::env::var_os("NO_COLOR").is_none_or(|v| v.is_empty());
    let (writer, guard) = NonBlockingBuilder::default()
        .buffered_lines_limit(LOG_LINES)
        .thread_name("log")
        .finish(stderr);
    let builder = tracing_subscriber::fmt()
        .with_env_filter(filter)
        .with_ansi(has_colors)
        .log_internal_errors(false)
        .with_writer(writer);
    if config.text("log_format") == "json" {
        builder.json().finish().with(sampler).init();
    } else {
        builder.finish().with(sampler).init();
    }
    Ok(guard)
}

pub(super) fn init(args: &ArgMatches) -> anyhow::Result<()> {
    let config = config(args)?;
    for text in config.notes() {
        note!("folkmoot: {text}");
    }
    let identity = boot::init(&config, Kind::Cluster)?;
    // The cluster exists, whether or not this line can be written.
    let _ = writeln!(
        std::io::stdout(),
        "created cluster {} with region {} and the data folder {}\nStart this node with `folkmoot start` and the same configuration. The first start fixes the number of `shards`",
        identity.cluster,
        identity.region,
        config.text("data"),
    );
    Ok(())
}

pub(super) async fn start(args: &ArgMatches, signals: Option<StopSignals>) -> anyhow::Result<()> {
    let signals = signals.map_or_else(StopSignals::listen, Ok)?;
    run_node(config(args)?, args, signals).await
}

/// Runs a node until it ends.
pub(super) async fn run_node(
    config: Config,
    args: &ArgMatches,
    mut signals: StopSignals,
) -> anyhow::Result<()> {
    let (sampler, exporter) = traces::of(&config)?.unzip();
    let _log = init_logging(&config, sampler)?;
    for note in config.notes() {
        tracing::warn!("{note}");
    }
    if let Err(error) = folkmoot_ops::open_files::raise() {
        tracing::warn!(%error, "cannot raise the limit for open files: only few clients can connect at the same time");
    }
    let Some((running, sockets)) = boot_unless_stopped(&config, &mut signals).await? else {
        tracing::info!("stopped before the node was ready");
        return Ok(());
    };
    let running = Arc::new(running);
    folkmoot_node_admin::development_key::store(&running)
        .await
        .context("cannot store `development_api_key`")?;
    let config = running.config.clone();
    let _reports = folkmoot_node_admin::report::start(&running);
    let marks = folkmoot_node_admin::access::keep_marks(Arc::clone(&running));
    let _marks = AbortOnDropHandle::new(tokio::spawn(marks));
    let exports = exporter.map(|exporter| exporter.run(running.identity.clone()));
    let _exports = exports.map(|exports| AbortOnDropHandle::new(tokio::spawn(exports)));
    let app = App::of(&config, &running)?;
    let shared = Admin::of(&config, &running)?;
    // Write the file that commands need to use the admin key, before any port reports that the node
    // is ready.
    let file = running.file()?;
    let mut servers = http::serve(
        sockets.https,
        sockets.local,
        &running,
        app.as_ref(),
        &shared,
        pages::NODE,
    )?;
    if let Some(listener) = sockets.metrics {
        let routes = admin::monitoring().with_state(Arc::clone(&shared));
        servers.add_monitoring(listener, &running, routes)?;
    }
    let admin_task = admin::serve(sockets.admin, Arc::clone(&shared))?;
    tracing::info!(
        node = running.identity.node,
        region = running.identity.region,
        listen = %running.at.listen,
        gossip = %running.at.gossip,
        admin = %running.at.admin,
        local_http = running.at.local_http.map(tracing::field::display),
        "node started"
    );
    describe_cluster(&running);
    let first_link = app
        .is_some()
        .then(|| owner::print_first_link(Arc::clone(&running)));
    let _first_link = first_link.map(|print| AbortOnDropHandle::new(tokio::spawn(print)));
    if let Some(link) = app.and_then(|app| app.link())
        && !args.get_flag("json")
    {
        print_without_waiting(std::io::stdout(), &format!("the app: {link}"));
    }
    let prints_link = (!args.get_flag("json")).then(|| tokio::spawn(print_console_link(shared)));
    let _prints_link = prints_link.map(AbortOnDropHandle::new);
    let outcome = tokio::select! {
        outcome = until_end(&running, &mut signals) => outcome,
        () = running.keep_certificate(config) => Ok(()),
    };
    if outcome.is_ok() {
        running.audit.write_reads().await;
        running.node.cluster.hand_over().await;
        tokio::select! {
            () = running.move_clients() => {}
            () = signals.received() => {}
        }
        // Write the audit log's records of reads again: applications may have read more in the
        // meantime.
        running.audit.write_reads().await;
    }
    drop(file);
    servers.stop().await;
    admin_task.abort();
    if outcome.is_ok() {
        return running.stop().await;
    }
    running.stop_checkpoints();
    // Report the first error: after a disk failure, closing the store fails too.
    let _ = running.node.shutdown(false).await;
    outcome
}

/// Starts the node, or returns `None` if a stop signal arrives first. A temporary node may have
/// joined the cluster by then, so it finishes starting in order to leave again.
async fn boot_unless_stopped(
    config: &Config,
    signals: &mut StopSignals,
) -> anyhow::Result<Option<(boot::Running, boot::HttpSockets)>> {
    let mut starting = Box::pin(boot::start(config));
    tokio::select! {
        biased;
        () = signals.received() => {}
        started = &mut starting => return started.map(Some),
    }
    if config.is_on("temporary") {
        tokio::select! {
            () = signals.received() => {}
            started = timeout(FINISH_START_TIMEOUT, starting) => match started {
                Ok(started) => started?.0.stop().await?,
                Err(_) => tracing::warn!("the start takes too long: if this node has joined, the cluster removes it after a day"),
            },
        }
    }
    Ok(None)
}

/// Waits for a signal, for the removal of the node, or for a failure that stops it.
async fn until_end(running: &boot::Running, signals: &mut StopSignals) -> anyhow::Result<()> {
    tokio::select! {
        biased;
        reason = running.failed() => {
            tracing::error!(reason, "stopping: this node can no longer store what it acknowledges");
            anyhow::bail!("the node stopped: {reason}")
        }
        removed = running.node.removed() => {
            running.give_up_ca_key();
            tokio::time::sleep(LINGER_AFTER_REMOVAL).await;
            return Err(removed.into());
        }
        () = signals.received() => {}
    }
    tracing::info!("stopping");
    Ok(())
}

/// Logs a warning if the cluster still awaits its owner or is a development cluster. For the
/// latter, also prints a development token.
fn describe_cluster(running: &boot::Running) {
    if running.awaits_owner() {
        tracing::warn!("{}", boot::AWAITS_OWNER);
    }
    if running.identity.kind == Kind::Development {
        tracing::warn!(
            "this is a development cluster: it has one node on loopback, and no other node can join. \
             To create a production cluster, run `folkmoot init`"
        );
        development_token(running);
    }
}

/// Prints the link to the console of a development cluster. Other clusters have no such link.
async fn print_console_link(admin: Arc<Admin>) {
    if let Ok(link) = admin::development_link(&admin).await {
        print_without_waiting(std::io::stderr(), &format!("the console: {link}"));
    }
}

fn development_token(running: &boot::Running) {
    let Some(secret) = running.jwt_secret() else {
        return;
    };
    let grant = running.grant("developer", 24 * 3_600_000);
    let key = SigningKey::Hs256(secret.as_bytes().to_vec());
    if let Ok(token) = issue(&key, boot::CLUSTER_KEY, &grant) {
        print_without_waiting(
            std::io::stderr(),
            &format!(
                "\nWARNING: this is a development token for the user `developer`, valid for a day:\n{token}\n"
            ),
        );
    }
}
