//! `config set`, `config unset` and `config ls`.

use anyhow::{Context, bail};
use clap::Subcommand;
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

const LOSS_HELP: &str =
    "Change `issuer` although every user then becomes a new user without groups";
const NO_TRIAL_HELP: &str =
    "Change `s3_*` keys without testing the bucket, for example if it does not exist yet";

/// The configuration that all nodes share
#[derive(Subcommand)]
pub(super) enum Action {
    /// List all shared keys
    Ls,
    /// Set configuration keys for all nodes. A node's own value overrides the shared one
    #[command(after_help = format!("Keys: {}", Vec::from_iter(shared::names()).join(", ")))]
    #[group(skip)]
    Set {
        #[arg(long, alias = "yes", help = LOSS_HELP)]
        accept_loss: bool,
        #[arg(long, help = NO_TRIAL_HELP)]
        no_trial: bool,
        /// State that a new `s3_bucket` is in this jurisdiction; required if the cluster has a
        /// jurisdiction
        #[arg(long, value_name = "NAME")]
        jurisdiction: Option<String>,
        /// Pairs of key and value. Set keys that depend on each other in one command. For a secret,
        /// KEY_file PATH reads the value from a file
        #[arg(required = true, num_args = 2.., value_names = ["KEY", "VALUE"])]
        words: Vec<String>,
    },
    /// Remove shared keys
    #[group(skip)]
    Unset {
        #[arg(long, help = NO_TRIAL_HELP)]
        no_trial: bool,
        #[arg(long, alias = "yes", help = LOSS_HELP)]
        accept_loss: bool,
        /// The keys
        #[arg(required = true, value_name = "KEY")]
        words: Vec<String>,
    },
}

fn key_and_value(pair: &[String]) -> anyhow::Result<(String, Value)> {
    let [name, value] = pair else {
        bail!("give a value after each key, in quotes if it has spaces");
    };
    let name = name.replace('-', "_");
    let is_secret = |name: &&str| shared::key(name).is_ok_and(|key| key.secret);
    if let Some(secret) = name.strip_suffix("_file").filter(is_secret) {
        let text = std::fs::read_to_string(expand_home(value));
        let text = text.with_context(|| format!("cannot read {value}"))?;
        return Ok((secret.to_owned(), text.trim().into()));
    }
    // Check the key before sending it: if the user left out a word, a secret may be in the key's
    // position, and must not reach the audit log.
    shared::key(&name)?;
    Ok((name, value.as_str().into()))
}

pub(super) async fn run(api: &AdminClient, action: Action) -> anyhow::Result<()> {
    let change = match action {
        Action::Ls => return print(api, &api.read(PATH, &[]).await?),
        Action::Set {
            accept_loss,
            no_trial,
            jurisdiction,
            words,
        } => {
            let values = words.chunks(2).map(key_and_value);
            SharedConfigChange {
                accept_loss,
                values: values.collect::<Result<_, _>>()?,
                no_trial,
                jurisdiction,
            }
        }
        Action::Unset {
            no_trial,
            accept_loss,
            words,
        } => {
            let removal = |name: &String| (name.replace('-', "_"), Value::Null);
            SharedConfigChange {
                accept_loss,
                values: words.iter().map(removal).collect(),
                no_trial,
                jurisdiction: None,
            }
        }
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
