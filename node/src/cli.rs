//! The command line.

mod adopt;
mod archive;
mod audit;
mod backup;
mod backup_check;
mod backup_round;
mod ca;
mod chat;
mod check;
mod completions;
mod data_copies;
mod disk;
mod doctor;
mod dry_run;
mod erase;
mod erasure_status;
mod export;
mod groups;
mod help;
mod hooks;
mod import;
mod keys;
mod leave;
mod log;
mod log_filter;
mod login;
mod offline;
mod output;
mod owner;
mod providers;
mod push_templates;
#[cfg(test)]
mod reference;
mod regions;
mod restore;
mod retention;
mod roles;
mod search;
mod shards;
mod shared_config;
mod signals;
mod start;
mod status;
mod table;
mod team;
#[cfg(test)]
mod tests;
mod users;
mod views;
mod words;

use std::net::{Ipv4Addr, SocketAddr};
use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Context, bail};
use clap::parser::ValueSource;
use clap::{Arg, ArgAction, ArgMatches, Args, Command, FromArgMatches, Subcommand};
use folkmoot_node_core::node::Removed;
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::keys::Adoption;
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::{allocator, pages, processor};
use help::{Section, configured};
use output::{ReaderGone, note, print_without_waiting};
use signals::StopSignals;

/// The default admin address.
const DEFAULT_ADMIN_ADDRESS: &str = "127.0.0.1:7445";
/// Timeout for connecting to each address of the admin API.
const CONNECT_WAIT: Duration = Duration::from_secs(2);
/// How long an exiting command waits for threads that are still working.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(2);

/// The exit code of a node that an operator removed. The systemd unit does not restart it.
const EXIT_REMOVED: u8 = 3;

/// Runs the command of this process.
pub fn main() -> ExitCode {
    if let Some(missing) = processor::missing() {
        note!(
            "folkmoot: this processor lacks {missing}, which this build needs: delete .cargo/rocksdb.toml in the checkout and build it again with `cargo build --release`"
        );
        return ExitCode::FAILURE;
    }
    let is_node = std::env::args_os().any(|word| word == "start");
    if is_node {
        allocator::set_options();
    }
    // Before the threads of the runtime start, because each takes its own part of the heap.
    #[cfg(target_os = "linux")]
    let huge_pages = is_node.then(folkmoot_node_core::huge_pages::postpone);
    folkmoot_outgoing::install_crypto_provider();
    let runtime = match tokio::runtime::Builder::new_multi_thread()
        .enable_all()
        .build()
    {
        Ok(runtime) => runtime,
        Err(error) => {
            note!("folkmoot: cannot start the runtime: {error}");
            return ExitCode::FAILURE;
        }
    };
    #[cfg(target_os = "linux")]
    if let Some(turn_on) = huge_pages.flatten() {
        runtime.spawn(turn_on);
    }
    let ended = runtime.block_on(async {
        // Install the handlers first: process 1 of a container misses any signal that arrives
        // earlier.
        let signals = StopSignals::of_first_process()?;
        run(&command().get_matches(), signals).await
    });
    // Limit the wait, because a name that does not resolve can occupy a thread for many seconds.
    runtime.shutdown_timeout(SHUTDOWN_TIMEOUT);
    match ended {
        Ok(()) => ExitCode::SUCCESS,
        // The reader of the output has closed the pipe, as `head` does.
        Err(error) if error.is::<ReaderGone>() => ExitCode::SUCCESS,
        Err(error) if error.is::<status::Unhealthy>() => ExitCode::FAILURE,
        Err(error) => {
            print_without_waiting(std::io::stderr(), &format!("folkmoot: {error:#}"));
            match error.is::<Removed>() {
                true => ExitCode::from(EXIT_REMOVED),
                false => ExitCode::FAILURE,
            }
        }
    }
}

fn command() -> Command {
    let program = Command::new("folkmoot")
        .version(env!("CARGO_PKG_VERSION"))
        .about("Self-hosted group chat with nodes in several regions")
        .long_about(
            "Folkmoot is a self-hosted backend for group chat. `folkmoot start` runs a complete \
             one-node cluster for development; with `--url`, it runs a server for a team. \
             `folkmoot init` creates a production cluster, and `folkmoot start --join` adds nodes \
             to it. Most other commands call a running node at its admin address.",
        )
        .subcommand_required(true)
        .arg_required_else_help(true)
        .args(connection_flags())
        .arg(
            Arg::new("json")
                .long("json")
                .global(true)
                .action(ArgAction::SetTrue)
                .help("Print JSON instead of tables"),
        );
    help::with_sections(program, sections())
}

/// The flags that say which node a command asks.
fn connection_flags() -> [Arg; 2] {
    [
        Arg::new("at_admin")
            .long("at-admin")
            .global(true)
            .env("FOLKMOOT_AT_ADMIN")
            .default_value(DEFAULT_ADMIN_ADDRESS)
            .help("Admin address of a node (HOST:PORT), or the app's https:// address, which needs an API key in FOLKMOOT_KEY. `folkmoot login` changes the default to its cluster"),
        Arg::new("fingerprint")
            .long("fingerprint")
            .global(true)
            .env("FOLKMOOT_FINGERPRINT")
            .help("Trust the certificate with this fingerprint at an https:// address"),
    ]
}

/// All commands, in the order of the help and of the manual.
#[rustfmt::skip]
fn sections() -> Vec<Section> {
    let start = Command::new("start")
        .about("Start the node in the data folder. A new node joins a cluster, or creates a development cluster");
    // Hide the connection flags, because a node never calls another node's admin address.
    let start = configured(start).args(connection_flags().map(|flag| flag.hide_short_help(true)));
    let init = Command::new("init").about("Create a new cluster with its first region and this node; run this once");
    let logout = Command::new("logout").about("Revoke the key of `folkmoot login`, and delete it from this machine");
    let console = Command::new("console").about("Print a link that opens the console of a development cluster");
    vec![
        ("Start and try", vec![start, configured(init), folkmoot_demo::command(), with_flags::<chat::Flags>("chat"), console]),
        ("Health", vec![
            with_flags::<status::Flags>("status"),
            with_flags::<doctor::Flags>("doctor"),
            disk::command(),
            with_flags::<search::Flags>("search"),
        ]),
        ("The cluster", vec![
            with_subcommands::<leave::Action>("node"),
            with_subcommands::<views::TokenAction>("token"),
            with_subcommands::<ca::Action>("ca"),
            with_subcommands::<regions::Action>("region"),
            with_subcommands::<shards::Action>("shard"),
            with_subcommands::<shared_config::Action>("config"),
        ]),
        ("Backup and retention", vec![
            with_flags::<backup::Flags>("backup"),
            restore::command(),
            with_flags::<retention::Flags>("retention"),
            with_subcommands::<archive::Action>("archive"),
            with_subcommands::<retention::HoldAction>("hold"),
        ]),
        ("People and groups", vec![
            with_subcommands::<users::Action>("user"),
            with_subcommands::<groups::Action>("group"),
            with_flags::<log::Flags>("log"),
            with_flags::<data_copies::Flags>("where"),
            with_subcommands::<team::Action>("team"),
            with_subcommands::<team::KindAction>("kind"),
            with_subcommands::<import::Action>("import"),
        ]),
        ("Moderation", vec![
            with_subcommands::<words::Action>("words"),
            with_subcommands::<check::Action>("check"),
            with_flags::<words::NewPeopleFlags>("new-people"),
        ]),
        ("Access", vec![
            owner::command(),
            with_subcommands::<roles::Action>("role"),
            with_subcommands::<providers::Action>("provider"),
            with_flags::<login::Flags>("login"),
            logout,
            with_flags::<audit::Flags>("audit"),
        ]),
        ("Other systems", vec![
            with_subcommands::<keys::Action>("key"),
            with_subcommands::<hooks::Action>("hook"),
            with_subcommands::<push_templates::Action>("push-templates"),
            with_flags::<Adoption>("adopt"),
        ]),
        ("Help in the shell", vec![with_flags::<completions::Flags>("completions"), with_flags::<completions::ManFlags>("man")]),
    ]
}

/// A command whose subcommands are the variants of `S`. Their doc comments are the help.
///
/// `#[group(skip)]` keeps clap's implicit group out of the usage in errors, and
/// `value_name = None` shows a value under the name of its field, in small letters.
fn with_subcommands<S: Subcommand>(name: &'static str) -> Command {
    S::augment_subcommands(Command::new(name)).subcommand_required(true)
}

/// A command whose flags are the fields of `A`.
fn with_flags<A: Args>(name: &'static str) -> Command {
    A::augment_args(Command::new(name))
}

fn parse<T: FromArgMatches>(args: &ArgMatches) -> Result<T, clap::Error> {
    T::from_arg_matches(args)
}

/// The client that `--at-admin` and `--json` describe.
async fn admin_client(matches: &ArgMatches) -> anyhow::Result<AdminClient> {
    let given = matches.get_one::<String>("at_admin");
    let given = given.filter(|text| !text.is_empty());
    let is_default = matches.value_source("at_admin") == Some(ValueSource::DefaultValue);
    let at = match given.filter(|_| !is_default) {
        Some(url) if url.contains("://") => return login::client_of_url(url, matches),
        Some(text) => text.clone(),
        None => match own_admin() {
            Some(own) => own,
            // A script with a key must not act with the login of a person.
            None if login::key_of_script().is_some() => DEFAULT_ADMIN_ADDRESS.to_owned(),
            None => match login::saved_client(matches)? {
                Some(api) => return Ok(api),
                None => DEFAULT_ADMIN_ADDRESS.to_owned(),
            },
        },
    };
    let found = tokio::net::lookup_host(&at).await.with_context(|| {
        format!("--at-admin must be a host and a port, such as {DEFAULT_ADMIN_ADDRESS}, not {at}")
    })?;
    let found: Vec<SocketAddr> = found.collect();
    let mut addr = *found
        .first()
        .context("--at-admin: the host has no address")?;
    // `localhost` is often both ::1 and 127.0.0.1, and the node listens on one of them.
    if found.len() > 1 {
        for other in found {
            let connected = timeout(CONNECT_WAIT, TcpStream::connect(other)).await;
            if matches!(connected, Ok(Ok(_))) {
                addr = other;
                break;
            }
        }
    }
    if addr.ip().is_unspecified() {
        addr.set_ip(Ipv4Addr::LOCALHOST.into());
    }
    // Ignore `FOLKMOOT_KEY` here, because older scripts keep their application's API key in that
    // variable.
    AdminClient::at(addr, matches.get_flag("json"))
}

/// The admin address of the node that shares the environment of this command, as in a container.
fn own_admin() -> Option<String> {
    std::env::var("FOLKMOOT_ADMIN")
        .ok()
        .filter(|text| text.parse::<SocketAddr>().is_ok())
}

async fn run(matches: &ArgMatches, signals: Option<StopSignals>) -> anyhow::Result<()> {
    let signals = match matches.subcommand() {
        Some(("start", args)) => return start::start(args, signals).await,
        Some(("restore", args)) if !parse::<restore::Flags>(args)?.go_live => {
            return restore::run(args, signals).await;
        }
        // The demo handles the signals itself.
        Some(("demo", _)) => None,
        _ => signals,
    };
    if let Some(signals) = signals {
        signals.end_process();
    }
    // These commands need no admin address.
    match matches.subcommand() {
        Some(("init", args)) => return start::init(args),
        Some(("completions", args)) => return completions::print(command(), &parse(args)?),
        Some(("man", args)) => return completions::write_man_pages(command(), &parse(args)?),
        Some(("login", args)) => return login::login(parse(args)?).await,
        Some(("logout", args)) => return login::logout(args).await,
        _ => {}
    }
    let api = admin_client(matches).await?;
    match matches.subcommand() {
        Some(("status", args)) => status::run(&api, parse(args)?).await,
        Some(("doctor", args)) => doctor::run(&api, parse(args)?).await,
        Some(("disk", _)) => disk::run(&api).await,
        Some(("backup", args)) => backup::run(&api, parse(args)?).await,
        Some(("restore", args)) => restore::go_live(&api, &parse(args)?).await,
        Some(("node", args)) => leave::run(&api, parse(args)?).await,
        Some(("ca", args)) => ca::run(&api, parse(args)?).await,
        Some(("config", args)) => shared_config::run(&api, parse(args)?).await,
        Some(("region", args)) => regions::run(&api, parse(args)?).await,
        Some(("shard", args)) => shards::run(&api, parse(args)?).await,
        Some(("search", args)) => search::run(&api, parse(args)?).await,
        Some(("group", args)) => groups::run(&api, parse(args)?).await,
        Some(("import", args)) => import::run(&api, parse(args)?).await,
        Some(("user", args)) => users::run(&api, parse(args)?).await,
        Some(("words", args)) => words::run(&api, parse(args)?).await,
        Some(("check", args)) => check::run(&api, parse(args)?).await,
        Some(("new-people", args)) => words::new_people(&api, parse(args)?).await,
        Some(("team", args)) => team::run(&api, parse(args)?).await,
        Some(("kind", args)) => team::run_kind(&api, parse(args)?).await,
        Some(("hook", args)) => hooks::run(&api, parse(args)?).await,
        Some(("push-templates", args)) => push_templates::run(&api, parse(args)?).await,
        Some(("retention", args)) => retention::run(&api, parse(args)?).await,
        Some(("archive", args)) => archive::run(&api, parse(args)?).await,
        Some(("hold", args)) => retention::run_hold(&api, parse(args)?).await,
        Some(("token", args)) => views::token(&api, parse(args)?).await,
        Some(("provider", args)) => providers::run(&api, parse(args)?).await,
        Some(("key", args)) => keys::run(&api, parse(args)?).await,
        Some(("adopt", args)) => adopt::run(&api, parse(args)?).await,
        Some(("owner", _)) => owner::run(&api).await,
        Some(("role", args)) => roles::run(&api, parse(args)?).await,
        Some(("audit", args)) => audit::run(&api, parse(args)?).await,
        Some(("console", _)) => login::console(&api).await,
        Some(("log", args)) => log::run(&api, parse(args)?).await,
        Some(("where", args)) => data_copies::run(&api, parse(args)?).await,
        Some(("chat", args)) => chat::run(&api, parse(args)?).await,
        Some(("demo", args)) => folkmoot_demo::run(args, api.json, pages::DEMO).await,
        _ => bail!("unknown command"),
    }
}
