//! How large the search index of real chat logs is, and how fast one core builds it.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_demo::irc::{self, Event};
use folkmoot_search::{Area, IndexOptions, IndexState, Indexer};
use folkmoot_storage::value::encode_value;
use folkmoot_storage::{Batch, RocksOptions, RocksStore, Store, Table, keys};
use folkmoot_wire::entry::{chain_from, seal};
use folkmoot_wire::proto::{Content, EntryHeader, Head, Kind};
use folkmoot_wire::{GroupId, RegionId, Slot, UserId, limits};
use prost::Message;
use serde::Serialize;

use crate::machine::Machine;
use crate::run;
use crate::table::{align, thousands, titled};

const REGION: RegionId = RegionId(1);

/// Flags of `folkmoot-bench search-index`.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Folder with logs of IRC channels. Each file becomes a group
    #[arg(value_name = "DIR")]
    logs: PathBuf,
    /// Use each log for this many groups. Copies add no new words, so the index looks smaller
    #[arg(long, default_value_t = 1)]
    copies: usize,
    /// Print JSON instead of a table
    #[arg(long)]
    json: bool,
    /// Folder on a real disk for the store and the index
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
}

/// The whole report.
#[derive(Debug, Serialize)]
struct Report {
    machine: Machine,
    messages: u64,
    text_bytes_per_message: f64,
    index_bytes_per_message: f64,
    messages_per_second: f64,
}

/// The nicks and the texts of a log.
type Log = Vec<(String, String)>;

/// Measures and prints.
pub(crate) fn run(options: &Options) -> anyhow::Result<()> {
    run::printed(
        options.json,
        async |cores| {
            let folder = run::folder(options.data.as_deref())?;
            measure(options, folder.path(), Machine::here(&cores, folder.path())).await
        },
        print,
    )?;
    Ok(())
}

fn print(report: &Report) {
    let mut table = titled(&["messages", "bytes of text", "bytes of index", "a second"]);
    table.add_row([
        thousands(report.messages as f64),
        format!("{:.0}", report.text_bytes_per_message),
        format!("{:.0}", report.index_bytes_per_message),
        thousands(report.messages_per_second),
    ]);
    align(&mut table);
    println!("{table}");
}

async fn measure(options: &Options, folder: &Path, machine: Machine) -> anyhow::Result<Report> {
    let logs = read_logs(&options.logs).with_context(|| options.logs.display().to_string())?;
    let store = Arc::new(RocksStore::open(
        folder.join("db"),
        &RocksOptions::default(),
    )?);
    let (mut messages, mut text_bytes) = (0, 0);
    let copies = logs.iter().cycle().take(logs.len() * options.copies);
    for (number, log) in copies.enumerate() {
        store.write(group_with(number, log)?)?;
        messages += log.len() as u64;
        text_bytes += log.iter().map(|(_, text)| text.len()).sum::<usize>();
    }
    ensure!(messages > 0, "the logs have no messages");
    let index = IndexOptions {
        folder: folder.join("search"),
        purge_every: Duration::from_secs(86_400),
        index_every: limits::search::INDEX_EVERY,
        commit_after: limits::search::COMMIT_AFTER,
        changes: Arc::default(),
        free_bytes: |_| u64::MAX,
    };
    let everything = Area {
        region: REGION,
        slots: (Slot(0), Slot(u16::MAX)),
    };
    let indexer = Indexer::start(index, store)?;
    let began = Instant::now();
    indexer.set_areas(vec![everything], false);
    let status = loop {
        let status = indexer.status();
        ensure!(status.state != IndexState::Failed, "cannot write the index");
        if status.state == IndexState::Ready {
            break status;
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    };
    let seconds = began.elapsed().as_secs_f64();
    ensure!(status.messages == messages, "the index lacks messages");
    Ok(Report {
        machine,
        messages,
        text_bytes_per_message: text_bytes as f64 / messages as f64,
        index_bytes_per_message: status.bytes as f64 / messages as f64,
        messages_per_second: messages as f64 / seconds,
    })
}

fn read_logs(folder: &Path) -> anyhow::Result<Vec<Log>> {
    let said = |event| match event {
        Event::Message { nick, text } | Event::Action { nick, text } => Some((nick, text)),
        _ => None,
    };
    let mut logs = Vec::new();
    for file in std::fs::read_dir(folder)? {
        let path = file?.path();
        if path.is_file() {
            let bytes = std::fs::read(path)?;
            logs.push(irc::events(&bytes).filter_map(said).collect());
        }
    }
    Ok(logs)
}

fn unique(of: &[u8]) -> [u8; 11] {
    let mut unique = [0; 11];
    unique.copy_from_slice(&blake3::hash(of).as_bytes()[..11]);
    unique
}

/// The entries and the head of a group with the messages of a log, one day after the group before.
fn group_with(number: usize, log: &Log) -> anyhow::Result<Batch> {
    let group = GroupId::new(REGION, Slot(number as u16), unique(&number.to_be_bytes()));
    let (mut batch, mut chain) = (Batch::new(), [0; 32]);
    for (seq, (nick, text)) in (1..).zip(log) {
        let time_ms = 1_790_000_000_000 + number as u64 * 86_400_000 + seq * 7_919;
        let header = EntryHeader {
            seq,
            hlc: Hlc::from_parts(time_ms, 0).as_u64(),
            kind: Kind::Message.into(),
            sender: UserId::new(REGION, Slot(1), unique(nick.as_bytes())).to_bytes(),
            nick: nick.clone(),
            ..EntryHeader::default()
        };
        let content = Content {
            text: text.clone(),
            ..Content::default()
        };
        let salt = Bytes::from_static(&[0; 16]);
        let entry = seal(&chain, &header, salt, content.encode_to_vec().into());
        chain = chain_from(&entry.chain)?;
        batch.put(
            Table::Log,
            keys::log::key(&group, seq),
            encode_value(&entry),
        );
    }
    let head = Head {
        seq: log.len() as u64,
        chain: Bytes::copy_from_slice(&chain),
        ..Head::default()
    };
    batch.put(Table::Heads, keys::heads::key(&group), encode_value(&head));
    Ok(batch)
}
