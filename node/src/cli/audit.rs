//! `audit`, `audit export` and `audit verify`.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{BufRead, BufReader};

use anyhow::{Context, bail, ensure};
use clap::{Args, Subcommand};
use folkmoot_audit::export::{Line, Verifier};
use folkmoot_audit::without_path;
use folkmoot_cluster::environment::{Clock, SystemClock};
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::audit::{AuditEntry, AuditExport, AuditPage};
use folkmoot_ops::api::nodes::RegionList;
use serde_json::Value;
use time::OffsetDateTime;

use super::output::{json_line, json_lines, note, out};
use super::table::{self, Column};
use super::views;

/// An entry as people read it.
struct Row {
    time: String,
    who: String,
    action: String,
    target: String,
    details: String,
    result: String,
}

const ACTIONS: &[Column<Row>] = &[
    ("time (UTC)", |row| table::text(&row.time)),
    ("who", |row| table::text(&row.who)),
    ("action", |row| table::text(&row.action)),
    ("target", |row| table::text(&row.target)),
    ("details", |row| table::text(&row.details)),
    ("result", |row| table::text(&row.result)),
];

/// List who did what, the newest first; export the audit log, or verify it
#[derive(Args)]
#[group(skip)]
pub(super) struct Flags {
    /// Only actions of this person: a sign-in name or an id
    #[arg(long, value_name = None)]
    person: Option<String>,
    /// Only actions with the key of this name
    #[arg(long, value_name = None)]
    key: Option<String>,
    /// Only actions that begin with this text, such as `node.` or `role.set`
    #[arg(long, value_name = None)]
    action: Option<String>,
    /// Only actions that concern this node, group, person or key
    #[arg(long, value_name = None)]
    target: Option<String>,
    /// Only actions of the last minutes, hours or days, such as 30m, 12h or 7d
    #[arg(long, value_name = None, value_parser = views::seconds)]
    since: Option<u64>,
    /// Only actions that are older than this, such as 1d
    #[arg(long, value_name = None, value_parser = views::seconds)]
    until: Option<u64>,
    /// Maximum number of actions to list
    #[arg(long, value_name = None, default_value = "50", value_parser = clap::value_parser!(u32).range(1..))]
    limit: u32,
    #[command(subcommand)]
    command: Option<Action>,
}

#[derive(Subcommand)]
enum Action {
    /// Print the whole log as lines of JSON, with the hashes needed to verify it
    #[group(skip)]
    Export {
        /// Only the log of this region [default: all]
        #[arg(long, value_name = None)]
        region: Option<String>,
    },
    /// Verify the hash chain of the audit log, in an export or in the cluster
    Verify(VerifyFlags),
}

#[derive(Args)]
#[group(skip)]
struct VerifyFlags {
    /// File of `audit export` [default: the cluster's log]
    #[arg(value_name = None)]
    file: Option<String>,
    /// Only the log of this region [default: all]
    #[arg(long, value_name = None, conflicts_with = "file")]
    region: Option<String>,
    /// A hash from an earlier day, which the log must still contain
    #[arg(long, value_name = None)]
    hash: Vec<String>,
}

pub(super) async fn run(api: &AdminClient, flags: Flags) -> anyhow::Result<()> {
    match flags.command {
        None => list(api, &flags).await,
        Some(Action::Export { region }) => export(api, region).await,
        Some(Action::Verify(flags)) => verify(api, flags).await,
    }
}

async fn list(api: &AdminClient, flags: &Flags) -> anyhow::Result<()> {
    let limit = flags.limit as usize;
    let time = |seconds: Option<u64>| {
        let ms = seconds.map(|seconds| SystemClock.wall_ms().saturating_sub(seconds * 1_000));
        ms.map(|ms| ms.max(1).to_string()).unwrap_or_default()
    };
    let (since, until) = (time(flags.since), time(flags.until));
    let filters = [
        ("person", &flags.person),
        ("key", &flags.key),
        ("action", &flags.action),
        ("target", &flags.target),
    ];
    let (mut rows, mut from, mut listed) = (Vec::new(), String::new(), BTreeSet::new());
    let mut sent = Vec::new();
    while rows.len() < limit {
        let wanted = (limit - rows.len()).to_string();
        let mut query = vec![("since_ms", &*since), ("until_ms", &*until)];
        query.extend([("limit", &*wanted), ("from", &*from)]);
        query.extend(filters.map(|(name, text)| (name, text.as_deref().unwrap_or_default())));
        let reply = api.read::<AuditPage>("/v1/audit", &query).await?;
        let page = reply.body;
        for (index, action) in page.entries.iter().enumerate() {
            if listed.insert(action.entry.id.clone()) {
                rows.push(row(&action.entry, &page.names));
                sent.push(reply.json["entries"][index].clone());
            }
        }
        let unreachable = table::text(&page.unreachable);
        if !unreachable.is_empty() {
            note!(
                "The actions in these regions are missing, because they do not answer: {unreachable}"
            );
        }
        from = page.next;
        if from.is_empty() {
            break;
        }
    }
    match api.json {
        true => json_lines(&sent),
        false => table::print(ACTIONS, &rows),
    }
}

fn row(entry: &AuditEntry, names: &BTreeMap<String, String>) -> Row {
    let named = |id: &str| names.get(id).map_or(id, String::as_str).to_owned();
    let labelled = |label: &str, text: String| match text.is_empty() {
        true => text,
        false => format!("{label}{text}"),
    };
    let joined = |parts: &[String], between: &str| {
        let parts = parts.iter().filter(|part| !part.is_empty());
        parts.cloned().collect::<Vec<_>>().join(between)
    };
    let way = match &entry.key {
        None => table::text(&entry.way),
        Some(key) => labelled("key ", table::text(key)),
    };
    let person = named(&table::text(&entry.person));
    let target: Vec<String> = table::text(&entry.target).split(' ').map(named).collect();
    let details = [
        table::text(&entry.new),
        labelled("before: ", table::text(&entry.old)),
        labelled("reason: ", table::text(&entry.reason)),
    ];
    let result = [table::text(&entry.result), table::text(&entry.error)];
    let seconds = i64::try_from(entry.time_ms).unwrap_or_default() / 1_000;
    let time = OffsetDateTime::from_unix_timestamp(seconds).unwrap_or(OffsetDateTime::UNIX_EPOCH);
    let (hour, minute, second) = time.to_hms();
    Row {
        time: format!("{} {hour:02}:{minute:02}:{second:02}", time.date()),
        who: joined(&[person, way, table::text(&entry.address)], ", "),
        action: entry.action.clone(),
        target: target.join(" "),
        details: joined(&details, "; "),
        result: joined(&result, ": "),
    }
}

async fn export(api: &AdminClient, region: Option<String>) -> anyhow::Result<()> {
    let mut with_path = BTreeSet::new();
    let print = |line: &Line| {
        with_path.extend(url_with_path(&line.entry));
        json_line(line)
    };
    each_line(api, region, print).await?;
    for url in with_path {
        note!(
            "The export has the path of {}, which an earlier release has recorded. If it is a secret, change it at that system",
            table::text(&url)
        );
    }
    Ok(())
}

/// If this entry contains the full URL of a hook or a bot, returns that URL without its path. The
/// hash chain covers every byte of an entry, so an export cannot hide the path.
fn url_with_path(entry: &str) -> Option<String> {
    let entry: Value = serde_json::from_str(entry).ok()?;
    let is_called = entry["action"] == "hook.add" || entry["action"] == "bot.set";
    let url = entry["new"]["url"].as_str().filter(|_| is_called)?;
    Some(without_path(url)).filter(|hidden| hidden != url)
}

/// Calls `each` with every line of the audit log of `region`, or of all regions, from the
/// beginning.
async fn each_line(
    api: &AdminClient,
    region: Option<String>,
    mut each: impl FnMut(&Line) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    let regions: Vec<String> = match region {
        Some(region) => vec![region],
        None => {
            let list = api.read::<RegionList>("/v1/regions", &[]).await?.body;
            list.regions.into_iter().map(|row| row.region).collect()
        }
    };
    let mut waiting = 0;
    for region in &regions {
        let mut after = 0;
        loop {
            let position = after.to_string();
            let query = [("region", region.as_str()), ("after", position.as_str())];
            let page = api.read::<AuditExport>("/v1/audit/export", &query).await;
            let page = page.with_context(|| {
                format!("cannot read the log of region {region}; --region reads another one alone")
            })?;
            let (head, lines) = (page.body.head, page.body.lines);
            waiting = page.body.waiting;
            lines.iter().try_for_each(&mut each)?;
            after = lines.last().map_or(after, |last| last.seq);
            if after >= head {
                break;
            }
            ensure!(
                !lines.is_empty(),
                "the log of region {region} lacks the entries after {after}"
            );
        }
    }
    if waiting > 0 {
        note!(
            "{waiting} entries still wait on the disk of the node that answered, and are not in the log yet"
        );
    }
    Ok(())
}

async fn verify(api: &AdminClient, flags: VerifyFlags) -> anyhow::Result<()> {
    let hashes = flags.hash.iter();
    let mut missing: BTreeSet<String> = hashes.map(|hash| hash.to_lowercase()).collect();
    let mut verifier = Verifier::default();
    let mut check = |line: &Line| {
        verifier.check(line)?;
        missing.remove(&line.hash);
        anyhow::Ok(())
    };
    match &flags.file {
        None => each_line(api, flags.region, check).await?,
        Some(path) => {
            let file = File::open(path).with_context(|| format!("cannot open {path}"))?;
            for (index, text) in BufReader::new(file).split(b'\n').enumerate() {
                let text = text.with_context(|| format!("cannot read {path}"))?;
                let line = serde_json::from_slice::<Line>(&text).map_err(anyhow::Error::from);
                line.and_then(|line| check(&line)).with_context(|| {
                    format!(
                        "line {} of {path} was changed, or a line before it is missing",
                        index + 1
                    )
                })?;
            }
        }
    }
    ensure!(!verifier.records.is_empty(), "the log has no entries");
    if let Some(hash) = missing.first() {
        bail!(
            "the log does not contain the hash {hash}: somebody has rewritten it, or its end is missing"
        );
    }
    if api.json {
        return json_lines(&verifier.records);
    }
    for proven in &verifier.records {
        let region = table::text(&proven.region);
        out!(
            "region {region}: {} entries are unchanged, up to the hash {}",
            proven.entries,
            proven.hash
        )?;
    }
    Ok(())
}

#[cfg(test)]
mod tests;
