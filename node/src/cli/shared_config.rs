//! `config set`, `config unset` and `config ls`.

use std::collections::BTreeMap;

use anyhow::{Context, bail};
use clap::{Arg, ArgAction, ArgMatches, Command};
use folkmoot_node_core::config::{expand_home, shared};
use folkmoot_ops::api::shared_config::{SharedConfig, SharedConfigChange, SharedConfigKey};
use folkmoot_ops::{AdminClient, Reply};
use serde_json::Value;

use super::output::{json_lines, note};
use super::table::{self, Column};

const PATH: &str = "/v1/config";
const COLUMNS: &[Column<SharedConfigKey>] = &[
    ("key", |row| table::text(&row.key)),
    ("value", |row| table::text(&row.value)),
    ("nodes with their own value", |row| {
        table::text(&row.overridden_on)
    }),
    ("nodes to restart", |row| table::text(&row.needs_restart)),
    ("nodes that cannot use it", |row| {
        table::text(&row.unusable_on)
    }),
];

fn yes() -> Arg {
    Arg::new("yes")
        .long("yes")
        .visible_alias("accept-loss")
        .action(ArgAction::SetTrue)
        .help("Change `issuer` although the users then start again without their groups")
}

pub(super) fn commands(config: Command) -> Command {
    let words = || Arg::new("words").required(true);
    let no_trial = Arg::new("no-trial")
        .long("no-trial")
        .action(ArgAction::SetTrue)
        .help(
            "Change `s3_*` keys without trying their bucket, such as one that does not exist yet",
        );
    let keys = shared::names().collect::<Vec<_>>().join(", ");
    let help = "Keys that need each other go into one command. For a secret, KEY_file PATH reads the value from a file";
    config
        .subcommand(
            Command::new("set")
                .arg(yes())
                .about("Set keys for all nodes that do not set them themselves")
                .after_help(format!("Keys: {keys}"))
                .arg(no_trial.clone())
                .arg(
                    words()
                        .num_args(2..)
                        .value_names(["KEY", "VALUE"])
                        .help(help),
                ),
        )
        .subcommand(
            Command::new("unset")
                .about("Remove shared keys")
                .arg(no_trial)
                .arg(yes())
                .arg(words().num_args(1..).value_name("KEY").help("The keys")),
        )
}

fn words(args: &ArgMatches) -> Vec<&str> {
    let words = args.get_many::<String>("words").into_iter().flatten();
    words.map(String::as_str).collect()
}

fn key_and_value(pair: &[&str]) -> anyhow::Result<(String, Value)> {
    let &[name, value] = pair else {
        bail!("give a value after each key, in quotes if it has spaces");
    };
    let name = name.replace('-', "_");
    let is_secret = |name: &&str| shared::key(name).is_ok_and(|key| key.secret);
    if let Some(secret) = name.strip_suffix("_file").filter(is_secret) {
        let text = std::fs::read_to_string(expand_home(value));
        let text = text.with_context(|| format!("cannot read {value}"))?;
        return Ok((secret.to_owned(), text.trim().into()));
    }
    // With a word missing, a secret stands in the place of a key. It must not reach the audit log.
    shared::key(&name)?;
    Ok((name, value.into()))
}

pub(super) async fn run(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let values: BTreeMap<String, Value> = match args.subcommand() {
        Some(("ls", _)) => return print(api, &api.read(PATH, &[]).await?),
        Some(("set", args)) => words(args)
            .chunks(2)
            .map(key_and_value)
            .collect::<Result<_, _>>()?,
        Some(("unset", args)) => {
            let removal = |name: &str| (name.replace('-', "_"), Value::Null);
            words(args).into_iter().map(removal).collect()
        }
        _ => bail!("unknown command"),
    };
    let has = |flag: &str| (args.subcommand()).is_some_and(|(_, args)| args.get_flag(flag));
    let change = SharedConfigChange {
        accept_loss: has("yes"),
        values,
        no_trial: has("no-trial"),
    };
    let reply = api.submit::<SharedConfig>(PATH, &change).await?;
    if change.values.contains_key("s3_bucket") {
        note!(
            "Uploaded files do not move by themselves. Copy them to the new place while each node is stopped, or nobody can read them: see \"Uploaded files\" in the manual"
        );
    }
    if let Some(warning) = &reply.body.warning {
        note!("{warning}");
    }
    print(api, &reply)
}

fn print(api: &AdminClient, reply: &Reply<SharedConfig>) -> anyhow::Result<()> {
    if api.json {
        return json_lines(&reply.json);
    }
    table::print(COLUMNS, &reply.body.keys)?;
    let unanswered = table::text(&reply.body.unanswered);
    if !unanswered.is_empty() {
        note!("These nodes did not answer, and may have other values: {unanswered}");
    }
    Ok(())
}
