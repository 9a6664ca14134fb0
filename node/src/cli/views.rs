//! Commands that print the response of a node.

use anyhow::bail;
use clap::{Arg, ArgMatches};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde::de::DeserializeOwned;
use serde_json::json;

use super::output::{json_lines, note, out};
use super::table::{self, Column};
use folkmoot_ops::AdminClient;

const NODES: &[Column] = &[
    ("node", "node"),
    ("name", "name"),
    ("region", "region"),
    ("site", "site"),
    ("address", "address"),
    ("state", "state"),
    ("draining", "draining"),
    ("votes", "votes"),
    ("temporary", "temporary"),
    ("replicas", "replicas"),
    ("sessions", "sessions"),
    ("processor (%)", "cpu_percent"),
    ("free disk (%)", "disk_free_percent"),
    ("version", "version"),
    ("started", "started"),
];

/// Prints the list that an answer has in the field `key`.
pub(super) async fn list<A: DeserializeOwned, T>(
    api: &AdminClient,
    path: &str,
    key: &str,
    rows: fn(A) -> Vec<T>,
    columns: &[Column<T>],
) -> anyhow::Result<()> {
    let reply = api.read::<A>(path, &[]).await?;
    match api.json {
        true => json_lines(&reply.json[key]),
        false => table::print(columns, &rows(reply.body)),
    }
}

pub(super) async fn nodes(api: &AdminClient) -> anyhow::Result<()> {
    list(api, "/v1/nodes", "nodes", NODES).await
}

pub(super) async fn token(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let Some(("create", args)) = args.subcommand() else {
        bail!("unknown command");
    };
    let seconds = args.get_one::<u64>("seconds");
    let body = json!({ "region": text(args, "region"), "seconds": seconds });
    let answer = api.post("/v1/tokens", &body).await?;
    if let Some(warning) = answer["warning"].as_str() {
        note!("{warning}");
    }
    if api.json {
        return json_lines(&answer);
    }
    out!("{}", answer["command"].as_str().unwrap_or_default())?;
    note!(
        "On the new machine, add --data, --listen, --advertise, --gossip and --advertise-gossip, or --config with a file that sets them"
    );
    Ok(())
}

/// Reads a duration such as `90s`, `30m`, `12h`, `7d` or `1y`, in seconds.
pub(super) fn seconds(text: &str) -> Result<u64, String> {
    let units = [
        ("s", 1),
        ("m", 60),
        ("h", 3600),
        ("d", 24 * 3600),
        ("y", 365 * 24 * 3600),
    ];
    let seconds = units.into_iter().find_map(|(unit, seconds)| {
        let number: u32 = text.strip_suffix(unit)?.parse().ok()?;
        Some(u64::from(number) * seconds)
    });
    seconds.ok_or_else(|| "use a number and a unit: 90s, 30m, 12h, 7d or 1y".to_owned())
}

/// The person to whom a command applies.
pub(super) fn person() -> Arg {
    let help = "The id or sign-in name of the person, mail:ADDRESS, sub:SUB or provider:NAME:SUB";
    Arg::new("person").required(true).help(help)
}

/// The route of the admin API for that person.
pub(super) fn person_path(args: &ArgMatches) -> String {
    let person = utf8_percent_encode(text(args, "person"), NON_ALPHANUMERIC);
    format!("/v1/people/{person}")
}

pub(super) fn text<'a>(args: &'a ArgMatches, name: &str) -> &'a str {
    args.get_one::<String>(name).map_or("", String::as_str)
}
