//! How long a user waits for the conversations and a timeline from the client's local
//! store, without a connection.

use std::path::{Path, PathBuf};
use std::time::Instant;

use anyhow::{Context, ensure};
use folkmoot_client::proto::{Content, EntryHeader, GroupSummary, Kind, LastMessage};
use folkmoot_client::{
    Client, DeviceId, Entry, GroupId, Identity, LocalStore, Record, SqliteStore, UserId,
};
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::{RegionId, Slot};
use hdrhistogram::Histogram;
use prost::Message;
use serde::Serialize;

use crate::machine::Machine;
use crate::run;
use crate::stats::Percentiles;
use crate::table::{align, titled};

const CONVERSATIONS: usize = 1_000;
/// The groups of which the store has messages...
const READ: usize = 100;
/// ...and their number in each.
const MESSAGES: u64 = 300;
/// Clients that open the store, one after the other.
const RUNS: usize = 50;
/// Longest delay in the histograms, in microseconds.
const LONGEST: u64 = 60_000_000;
const TEXT: &str =
    "the ferry leaves at noon, and the next one only in the evening. Who else wants to take it?";

/// Flags of `folkmoot-bench local-store`.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Print JSON instead of a table
    #[arg(long)]
    json: bool,
    /// Folder on a real disk for the store
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
}

/// The whole report.
#[derive(Debug, Serialize)]
struct Report {
    machine: Machine,
    rows: Vec<Row>,
}

/// What the user opens.
#[derive(Debug, Serialize)]
struct Row {
    what: &'static str,
    delay_ms: Percentiles,
    wanted_ms: f64,
}

/// Measures and prints.
pub(crate) fn run(options: &Options) -> anyhow::Result<()> {
    run::printed(
        options.json,
        async |cores| {
            let folder = run::folder(options.data.as_deref())?;
            Ok(Report {
                machine: Machine::here(&cores, folder.path()),
                rows: measure(&folder.path().join("store")).await?,
            })
        },
        print,
    )?;
    Ok(())
}

fn print(report: &Report) {
    let mut table = titled(&["from the local store", "p50 ms", "p99 ms", "wanted ms"]);
    for row in &report.rows {
        table.add_row([
            row.what.to_owned(),
            format!("{:.1}", row.delay_ms.p50),
            format!("{:.1}", row.delay_ms.p99),
            format!("{:.0}", row.wanted_ms),
        ]);
    }
    align(&mut table);
    println!("{table}");
}

fn group(n: usize) -> GroupId {
    let mut random = [0; 11];
    random[..8].copy_from_slice(&(n as u64).to_be_bytes());
    GroupId::new(RegionId(1), Slot(2), random)
}

fn hlc(n: u64) -> u64 {
    Hlc::from_parts(1_790_000_000_000 + 1_000 * n, 0).as_u64()
}

fn message(group: GroupId, seq: u64) -> Entry {
    let text = format!("{seq}: {TEXT}");
    Entry {
        group,
        header: EntryHeader {
            seq,
            hlc: hlc(seq),
            kind: Kind::Message as i32,
            nick: format!("user {}", seq % 20),
            countable: true,
            count: seq,
            ..EntryHeader::default()
        },
        body: Content {
            text,
            ..Content::default()
        }
        .encode_to_vec()
        .into(),
        chain: [seq as u8; 32],
        erased: false,
        follows: true,
    }
}

fn summary(n: usize) -> GroupSummary {
    GroupSummary {
        group: group(n).to_bytes(),
        name: format!("conversation {n}"),
        unread: n as u64 % 7,
        listed: true,
        last: Some(LastMessage {
            seq: MESSAGES,
            hlc: hlc(n as u64),
            nick: format!("user {}", n % 20),
            text: TEXT.to_owned(),
            ..LastMessage::default()
        }),
        ..GroupSummary::default()
    }
}

/// Keeps a user's conversations and messages, as earlier sessions did.
async fn fill(path: &Path) -> anyhow::Result<()> {
    let mut store = SqliteStore::new(path);
    store.load().await?;
    let identity = Identity {
        cluster: [1; 16],
        user: UserId::new(RegionId(1), Slot(2), [1; 11]),
    };
    let owner = vec![Record::Device(DeviceId(1)), Record::Identity(identity)];
    store.append(owner).await?;
    let archive = store.archive().context("the store keeps no messages")?;
    for n in 0..READ {
        archive.keep((1..=MESSAGES).map(|seq| message(group(n), seq)).collect());
    }
    archive.keep_groups((0..CONVERSATIONS).map(summary).collect());
    ensure!(archive.groups().await.len() == CONVERSATIONS);
    Ok(())
}

async fn measure(path: &Path) -> anyhow::Result<Vec<Row>> {
    fill(path).await?;
    let mut lists = Histogram::<u64>::new_with_max(LONGEST, 3)?;
    let mut timelines = lists.clone();
    let past = |begin: Instant| begin.elapsed().as_micros() as u64;
    for run in 0..RUNS {
        let begin = Instant::now();
        let client = Client::builder()
            .edge("127.0.0.1:9") // nobody listens there
            .token("none")
            .store(SqliteStore::new(path))
            .connect()
            .await?;
        let conversations = client.conversations().await?;
        lists.saturating_record(past(begin));
        ensure!(conversations.list().len() == CONVERSATIONS);
        for n in [run * 2, run * 2 + 1] {
            let begin = Instant::now();
            let view = client.group(group(n % READ)).view().await?;
            timelines.saturating_record(past(begin));
            ensure!(
                view.messages()
                    .next_back()
                    .map(folkmoot_client::Message::seq)
                    == Some(MESSAGES)
            );
        }
        client.close().await;
    }
    let row = |what, delays, wanted_ms| Row {
        what,
        delay_ms: Percentiles::of(delays),
        wanted_ms,
    };
    Ok(vec![
        row("1,000 conversations", &lists, 50.0),
        row("a timeline", &timelines, 10.0),
    ])
}
