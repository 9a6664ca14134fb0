//! `folkmoot-bench download`: reads a large file through a node in another region. Measures how
//! much of the link between the regions the first read uses, and the next one from the cache.

use std::io::Write;
use std::path::Path;
use std::time::Instant;

use anyhow::{Context, bail};
use folkmoot_client::{Client, Group, NewGroup, Upload};
use folkmoot_demo::cluster::{Cluster, Member};
use folkmoot_demo::regions::round_trip_ms;
use folkmoot_demo::supervisor::{Plan, Supervisor};
use folkmoot_demo::wan::Wan;
use rand::{Rng, SeedableRng, rngs::SmallRng};
use serde::Serialize;

use crate::flags::Common;
use crate::machine::{Cores, Machine};
use crate::peer::{Folkmoot, Peer};
use crate::run;
use crate::table::titled;

pub(crate) const MB: u64 = 1_000_000;

/// Flags of `folkmoot-bench download`.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Size of the file, in MB
    #[arg(long, default_value_t = 200)]
    mb: u64,
    /// Speed of the link between the regions, in Mbit/s
    #[arg(long, default_value_t = 200)]
    mbit: u64,
    #[command(flatten)]
    common: Common,
}

/// The whole report.
#[derive(Debug, Serialize)]
struct Report {
    machine: Machine,
    mb: u64,
    mbit: u64,
    round_trip_ms: u64,
    first: Read,
    cached: Read,
}

#[derive(Debug, Serialize)]
struct Read {
    first_byte_ms: f64,
    seconds: f64,
}

/// Measures and prints.
pub(crate) fn run(options: &Options) -> anyhow::Result<()> {
    run::printed(
        options.common.json,
        async |cores| measure(options, cores).await,
        print,
    )?;
    Ok(())
}

fn print(report: &Report) {
    println!(
        "a file of {} MB, over a link of {} Mbit/s with a round trip of {} ms",
        report.mb, report.mbit, report.round_trip_ms
    );
    let mut table = titled(&["", "first byte, ms", "Mbit/s", "of the link"]);
    for (name, read) in [
        ("first read", &report.first),
        ("from the cache", &report.cached),
    ] {
        let rate = report.mb as f64 * 8.0 / read.seconds;
        let share = 100.0 * rate / report.mbit as f64;
        table.add_row([
            name.to_owned(),
            format!("{:.0}", read.first_byte_ms),
            format!("{rate:.0}"),
            format!("{share:.0}%"),
        ]);
    }
    println!("{table}");
}

pub(crate) async fn connect(cluster: &Cluster, member: &Member) -> anyhow::Result<Client> {
    let client = Client::builder()
        .edge(member.place.listen.to_string())
        .token(cluster.token(member, "ann").await?)
        .trust_fingerprint(&member.fingerprint.to_string())
        .only_websocket()
        .connect()
        .await?;
    Ok(client)
}

async fn measure(options: &Options, cores: Cores) -> anyhow::Result<Report> {
    let mut product = Folkmoot::new(options.common.folkmoot.clone())?;
    product.prepare().await?;
    let folder = run::folder(options.common.data.as_deref())?;
    let rate = options.mbit as f64 * 125_000.0;
    let wan = Wan::with_rate(2, 1.0, Some(rate));
    let plan = Plan {
        program: product.program().to_owned(),
        regions: 2,
        per_region: 1,
        shards: 1,
        folder: folder.path().to_owned(),
        flags: vec!["--log=warn".to_owned()],
    };
    let (nodes, cluster) = Supervisor::start(&plan, &wan).await?;
    let (near, far) = (&cluster.members[0], &cluster.members[1]);
    let (owner, reader) = (
        connect(&cluster, near).await?,
        connect(&cluster, far).await?,
    );
    let group = NewGroup {
        name: "files".to_owned(),
        nick: "ann".to_owned(),
        ..NewGroup::default()
    };
    let group = owner.create_group(group).await?;
    let path = folder.path().join("file");
    let hash = make_file(&path, options.mb * MB)?;
    let file = group.upload(&mut Upload::open(&path).await?).await?;
    let there = reader.group(group.id());
    let first = read(&there, &file.object, hash).await?;
    let cached = read(&there, &file.object, hash).await?;
    owner.close().await;
    reader.close().await;
    nodes.stop().await?;
    Ok(Report {
        machine: Machine::here(&cores, folder.path()),
        mb: options.mb,
        mbit: options.mbit,
        round_trip_ms: round_trip_ms(0, 1),
        first,
        cached,
    })
}

async fn read(group: &Group, file: &[u8], hash: blake3::Hash) -> anyhow::Result<Read> {
    let (start, mut first_byte) = (Instant::now(), None);
    let mut download = group.download(file).await?;
    let mut hasher = blake3::Hasher::new();
    while let Some(bytes) = download.next().await? {
        first_byte.get_or_insert_with(|| start.elapsed());
        hasher.update(&bytes);
    }
    if hasher.finalize() != hash {
        bail!("the file that arrived is another one");
    }
    Ok(Read {
        first_byte_ms: first_byte.unwrap_or_default().as_secs_f64() * 1_000.0,
        seconds: start.elapsed().as_secs_f64(),
    })
}

/// Writes a file of `size` bytes that do not compress, and returns its hash.
pub(crate) fn make_file(path: &Path, size: u64) -> anyhow::Result<blake3::Hash> {
    let mut file = std::fs::File::create(path).context("the file to send")?;
    let (mut random, mut hasher) = (SmallRng::seed_from_u64(1), blake3::Hasher::new());
    let mut piece = vec![0; MB as usize];
    for _ in 0..size / MB {
        random.fill_bytes(&mut piece);
        hasher.update(&piece);
        file.write_all(&piece)?;
    }
    Ok(hasher.finalize())
}
