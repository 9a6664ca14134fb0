//! Commands that print the response of a node.

use anyhow::bail;
use clap::{Arg, ArgMatches};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::output::{json_lines, note, out};
use super::table::{self, Column};
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::nodes::{ListedNode, NodeList};
use folkmoot_ops::api::status::{JoinTokenRequest, NewJoinToken};

const NODES: &[Column<ListedNode>] = &[
    ("node", |row| table::text(&row.named.node)),
    ("name", |row| table::text(&row.named.name)),
    ("region", |row| table::text(&row.named.region)),
    ("site", |row| table::text(&row.site)),
    ("address", |row| table::text(&row.address)),
    ("state", |row| table::text(&row.state)),
    ("draining", |row| table::text(&row.draining)),
    ("votes", |row| table::text(&row.votes)),
    ("temporary", |row| table::text(&row.temporary)),
    ("replicas", |row| table::text(&row.replicas)),
    ("sessions", |row| table::text(&row.sessions)),
    ("processor (%)", |row| table::text(&row.cpu_percent)),
    ("free disk (%)", |row| table::text(&row.disk_free_percent)),
    ("version", |row| table::text(&row.version)),
    ("started", |row| table::text(&row.started)),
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
    list(api, "/v1/nodes", "nodes", |all: NodeList| all.nodes, NODES).await
}

pub(super) async fn token(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let Some(("create", args)) = args.subcommand() else {
        bail!("unknown command");
    };
    let request = JoinTokenRequest {
        region: text(args, "region").to_owned(),
        seconds: args.get_one::<u64>("seconds").copied(),
    };
    let reply = api.submit::<NewJoinToken>("/v1/tokens", &request).await?;
    if let Some(warning) = &reply.body.warning {
        note!("{warning}");
    }
    if api.json {
        return json_lines(&reply.json);
    }
    out!("{}", reply.body.command)?;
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

/// A request with the reason that the audit log keeps.
#[derive(Serialize)]
pub(super) struct WithReason<'a, T> {
    #[serde(flatten)]
    pub request: T,
    pub reason: &'a str,
}

/// The help of the argument that names a person.
pub(super) const PERSON_HELP: &str =
    "The id or sign-in name of the person, mail:ADDRESS, sub:SUB or provider:NAME:SUB";

/// The person to whom a command applies.
pub(super) fn person() -> Arg {
    Arg::new("person").required(true).help(PERSON_HELP)
}

/// The route of the admin API for that person.
pub(super) fn person_path(args: &ArgMatches) -> String {
    let person = utf8_percent_encode(text(args, "person"), NON_ALPHANUMERIC);
    format!("/v1/people/{person}")
}

pub(super) fn text<'a>(args: &'a ArgMatches, name: &str) -> &'a str {
    args.get_one::<String>(name).map_or("", String::as_str)
}
