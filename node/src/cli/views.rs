//! Commands that print the response of a node.

use clap::Subcommand;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::output::{json_lines, note, out};
use super::table::{self, Column};
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::nodes::{ListedNode, NodeList};
use folkmoot_ops::api::status::{JoinTokenRequest, NewJoinToken};
use folkmoot_wire::limits;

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

/// Fetches a list from `path` and prints it: as a table, or with `--json` the field `key` of the
/// response.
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

/// Join tokens
#[derive(Subcommand)]
pub(super) enum TokenAction {
    /// Create a join token for one new node, and print the command that uses it
    #[group(skip)]
    Create {
        /// How long the token is valid, at most an hour
        #[arg(long, value_name = None, default_value = "3600")]
        #[arg(value_parser = clap::value_parser!(u64).range(1..=limits::JOIN_TOKEN_TTL.as_secs()))]
        seconds: Option<u64>,
        /// Region that the new node must join; the region need not exist yet [default: any]
        #[arg(long, value_name = None, default_value = "")]
        region: String,
    },
}

pub(super) async fn token(api: &AdminClient, action: TokenAction) -> anyhow::Result<()> {
    let TokenAction::Create { seconds, region } = action;
    let request = JoinTokenRequest { region, seconds };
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

/// The units of durations, each with its length in seconds.
pub(super) const UNITS: [(&str, u64); 5] = [
    ("s", 1),
    ("m", 60),
    ("h", 3600),
    ("d", 24 * 3600),
    ("y", 365 * 24 * 3600),
];

/// Reads a duration such as `90s`, `30m`, `12h`, `7d` or `1y`, in seconds.
pub(super) fn seconds(text: &str) -> Result<u64, String> {
    let seconds = UNITS.into_iter().find_map(|(unit, seconds)| {
        let number: u32 = text.strip_suffix(unit)?.parse().ok()?;
        Some(u64::from(number) * seconds)
    });
    seconds.ok_or_else(|| "use a number and a unit: 90s, 30m, 12h, 7d or 1y".to_owned())
}

/// A request with the reason that the audit log keeps.
#[derive(Serialize)]
pub(super) struct WithReason<T> {
    #[serde(flatten)]
    pub request: T,
    pub reason: String,
}

/// The help of the argument that names a person.
pub(super) const PERSON_HELP: &str =
    "The id or sign-in name of the person, mail:ADDRESS, sub:SUB or provider:NAME:SUB";

/// The route of the admin API for a person.
pub(super) fn person_path(person: &str) -> String {
    let person = utf8_percent_encode(person, NON_ALPHANUMERIC);
    format!("/v1/people/{person}")
}
