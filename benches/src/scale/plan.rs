//! `scale --plan`: the machines for a number of messages per second, and the limits that they meet
//! when the load grows further. It computes with measured costs and an assumed kind of users.

#[cfg(test)]
mod tests;

use std::path::Path;

use anyhow::Context;
use folkmoot_replication::meta::NODES_MAX;
use folkmoot_wire::limits;
use serde::Serialize;

use crate::costs::{self, Costs};
use crate::table::{align, thousands, titled};

// The users: those of a large messenger, most of them in direct chats, in their busiest minute.
const MESSAGES_PER_USER_S: f64 = 0.018;
const ONLINE_SHARE: f64 = 0.27;
const SESSION_S: f64 = 600.0;
/// Lost connections in a session.
const RETURNS: f64 = 1.0;
const GROUPS_PER_USER: f64 = 23.0;
const MESSAGES_PER_USER_DAY: f64 = 50.0;
const DAYS_KEPT: f64 = 30.0;
// For each message: one receiver reads it at once, and the others learn of it in these ways.
const NOTICES: f64 = 0.6;
const PUSHES: f64 = 0.6;
/// The apps that ask for the row of the chat in their list: reader, sender, and those with a notice.
const ASKERS: f64 = 2.0 + NOTICES;

/// Processor time of a push notification, from `folkmoot-bench push`.
const PUSH_MICROS: f64 = 271.0;
/// Memory of a QUIC session, from `folkmoot-bench connections`.
const SESSION_BYTES: f64 = 43.9 * 1024.0;
/// Memory of a name at the edge, at its relay and at the voter, computed from their maps.
const NAME_BYTES: f64 = 560.0;
/// Memory of a node without sessions: the store's caches, heads, the system.
const BASE_BYTES: f64 = 4e9;
/// A message on a voter's disk, and on the wire.
const STORED_BYTES: f64 = 174.0;
const ENTRY_BYTES: f64 = 407.0;
const HEAD_BYTES: f64 = 115.0;
/// Messages per second for which a node's push notifications can wait, and its calls under way to
/// one push service. Both grow in proportion to its sessions beyond [`SESSIONS`].
const PUSH_QUEUE_MESSAGES: f64 = 12_500.0;
const PUSHES_AT_ONCE: f64 = 512.0;
/// The assumed seconds until a push service answers.
const PUSH_ANSWER_S: f64 = 0.05;
/// The status of a node without shards, and each of its votes there, estimated from their fields.
const STATUS_BYTES: f64 = 50.0;
const VOTE_BYTES: f64 = 36.0;

// The machines.
/// The sessions that a node takes, without `--sessions`.
pub(super) const SESSIONS: u32 = 100_000;
const VOTERS: f64 = 3.0;
pub(super) const NODES_PER_REGION: f64 = 20.0;
const CORES_MAX: f64 = 32.0;
const LINK_BYTES_S: f64 = 125e6;
/// The planned load of cores and shards, and of the places for sessions.
const CORE_LOAD: f64 = 0.5;
const SESSION_LOAD: f64 = 0.8;

#[derive(Debug, Serialize)]
struct Plan {
    messages_per_s: f64,
    users: f64,
    online: f64,
    micros_per_message: f64,
    regions: f64,
    nodes_per_region: f64,
    shards_per_region: f64,
    /// Of each node.
    sessions_max: f64,
    cores: f64,
    memory_gb: f64,
    disk_gb: f64,
    link_mbit_s: f64,
    /// The lowest first.
    limits: Vec<Limit>,
}

/// What ends the growth of the planned cluster.
#[derive(Debug, Serialize)]
struct Limit {
    what: &'static str,
    messages_per_s: f64,
}

fn power_of_two(at_least: f64) -> f64 {
    at_least.max(1.0).log2().ceil().exp2()
}

fn plan(messages_per_s: f64, sessions: u32, costs: &Costs) -> Plan {
    let users = messages_per_s / MESSAGES_PER_USER_S;
    let online = users * ONLINE_SHARE;
    let sign_ins = online / SESSION_S / messages_per_s;
    let app = costs.app.unwrap_or_default().small;
    // The app's requests include only a share of a read mark: an edge gathers those of one group,
    // which it cannot in direct chats.
    let requests = ASKERS * app.requests + costs.read_mark;
    // The sign-in has the list of 20 groups, and the arrival opens one. Both have a handshake.
    let session = costs.sign_in + app.arrival + RETURNS * app.reconnect;
    let micros_per_message = costs.commit
        + costs.hop
        + costs.delivery
        + requests
        + NOTICES * costs.notice
        + PUSHES * PUSH_MICROS
        + sign_ins * session;
    let all_cores = messages_per_s * micros_per_message / 1e6 / CORE_LOAD;
    let sessions_max = f64::from(sessions);

    let wanted = (online / sessions_max / SESSION_LOAD).max(all_cores / CORES_MAX);
    let wanted = wanted.clamp(VOTERS, NODES_MAX as f64).ceil();
    let regions = (wanted / NODES_PER_REGION).ceil();
    let nodes_per_region = (wanted / regions).ceil();
    let nodes = regions * nodes_per_region;
    let cores = power_of_two(all_cores / nodes).max(2.0);
    // One thread of each voter applies the commands of a shard.
    let shard_messages = 1e6 / (costs.commit / VOTERS);
    let shards_per_region = power_of_two(messages_per_s / regions / shard_messages / CORE_LOAD)
        .max(power_of_two(nodes_per_region))
        .min(f64::from(limits::SHARDS_PER_REGION_MAX));
    let shards = regions * shards_per_region;

    // To the leader, to two voters, through a relay to a reader's edge, and to the reader.
    let sent_bytes = 6.0 * ENTRY_BYTES + NOTICES * 3.0 * HEAD_BYTES;
    let session_bytes = SESSION_BYTES + GROUPS_PER_USER * NAME_BYTES;
    let stored_bytes = users * MESSAGES_PER_USER_DAY * DAYS_KEPT * STORED_BYTES * VOTERS;
    let status_bytes = nodes * STATUS_BYTES + shards * VOTERS * VOTE_BYTES;
    let status_bytes_s = status_bytes / limits::PLACEMENT_EVERY.as_secs_f64();
    let push_scale = (sessions_max / f64::from(SESSIONS)).max(1.0);
    let mut limits = [
        ("sessions", nodes * sessions_max / online * messages_per_s),
        ("processors", nodes * cores * 1e6 / micros_per_message),
        (
            "queues of push notifications",
            nodes * push_scale * PUSH_QUEUE_MESSAGES,
        ),
        (
            "notifications under way to one service, at 50 ms",
            nodes * push_scale * PUSHES_AT_ONCE / PUSH_ANSWER_S / PUSHES,
        ),
        ("shards: one core each", shards * shard_messages),
        ("links of 1 Gbit/s", nodes * LINK_BYTES_S / sent_bytes),
        (
            "reports of all nodes to the meta leader",
            messages_per_s * LINK_BYTES_S / status_bytes_s,
        ),
    ]
    .map(|(what, messages_per_s)| Limit {
        what,
        messages_per_s,
    });
    limits.sort_by(|first, second| first.messages_per_s.total_cmp(&second.messages_per_s));
    Plan {
        messages_per_s,
        users,
        online,
        micros_per_message,
        regions,
        nodes_per_region,
        shards_per_region,
        sessions_max,
        cores,
        memory_gb: power_of_two((BASE_BYTES + online / nodes * session_bytes) / 1e9),
        disk_gb: (stored_bytes / nodes / 1e9).ceil(),
        link_mbit_s: (messages_per_s * sent_bytes / nodes * 8.0 / 1e6).ceil(),
        limits: limits.into(),
    }
}

pub(super) fn read_costs(file: Option<&Path>) -> anyhow::Result<Costs> {
    let text = match file {
        Some(file) => std::fs::read_to_string(file).with_context(|| file.display().to_string())?,
        None => include_str!("../../costs.json").to_owned(),
    };
    let report: costs::Report = serde_json::from_str(&text)
        .context("--costs needs the output of `folkmoot-bench costs --json`")?;
    if report.micros.app.is_none() {
        eprintln!("These costs lack the app's requests: run `folkmoot-bench costs` again.");
    }
    Ok(report.micros)
}

/// Computes and prints.
pub(super) fn run(
    messages_per_s: f64,
    sessions: u32,
    costs: Option<&Path>,
    json: bool,
) -> anyhow::Result<()> {
    let plan = plan(messages_per_s, sessions, &read_costs(costs)?);
    if json {
        println!("{}", serde_json::to_string_pretty(&plan)?);
        return Ok(());
    }
    let mut machines = titled(&["plan", ""]);
    for (what, figure) in [
        ("messages per second", plan.messages_per_s),
        ("users", plan.users),
        ("users online", plan.online),
        (
            "µs of processor time for a message",
            plan.micros_per_message,
        ),
        ("regions", plan.regions),
        ("nodes in a region", plan.nodes_per_region),
        ("shards in a region", plan.shards_per_region),
        ("sessions that a node takes", plan.sessions_max),
        ("cores of a node", plan.cores),
        ("memory of a node, GB", plan.memory_gb),
        ("disk of a node for 30 days of text, GB", plan.disk_gb),
        ("traffic of a node, Mbit/s", plan.link_mbit_s),
    ] {
        machines.add_row([what.to_owned(), thousands(figure)]);
    }
    let mut limits = titled(&["limit", "at messages per second"]);
    for limit in &plan.limits {
        let mark = match limit.messages_per_s < plan.messages_per_s {
            true => "✗ below the plan: ",
            false => "",
        };
        let at = format!("{mark}{}", thousands(limit.messages_per_s));
        limits.add_row([limit.what.to_owned(), at]);
    }
    for mut table in [machines, limits] {
        align(&mut table);
        println!("{table}");
    }
    Ok(())
}
