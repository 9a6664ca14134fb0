//! All disks take 200 ms for a sync, which is longer than a candidate usually waits for votes.

use std::fs;
use std::process::Command;

use folkmoot_client::Carrier;
use tokio::time::timeout;

use super::node::{Cluster, Running, command, until};
use super::people::{connect, make_group, runtime};
use super::tentative::PATIENCE;

#[test]
fn voters_with_slow_disks_replace_their_leader() {
    let folder = tempfile::tempdir().expect("a folder");
    let path = |name: &str| folder.path().join(name);
    fs::write(path("slow.c"), include_str!("slow_disk.c")).expect("written");
    let mut compiler = Command::new("cc");
    compiler.args(["-shared", "-fPIC", "-o", "slow.so", "slow.c"]);
    let compiled = compiler.current_dir(&folder).output().expect("cc runs");
    assert!(compiled.status.success(), "{compiled:?}");
    let on_disk = || {
        let mut node = command();
        node.env("LD_PRELOAD", path("slow.so"))
            .env("SLOW_DISK", path("is-slow"));
        node
    };
    let flags = ["--shards=1", "--voters=3"].map(str::to_owned);
    let mut cluster = Cluster::start_through(on_disk, &["eu"; 3], |_| {
        (Running::anywhere(), flags.to_vec())
    });
    let (group, _) = make_group(&cluster.nodes[0], "lounge", "eu");
    let leader = until("a leader", || {
        let shards = cluster.nodes[0].at.get("/v1/shards")?;
        shards["shards"][0]["leader"].as_u64()?.checked_sub(1)
    }) as usize;
    let runtime = runtime();
    let ann = runtime.block_on(connect(
        &cluster.nodes[(leader + 1) % 3],
        "ann",
        Carrier::Quic,
    ));
    let commit = |text: &'static str| {
        let sent = runtime.block_on(async { timeout(PATIENCE, ann.group(group).send(text)).await });
        sent.expect("an answer").expect("committed").seq
    };

    fs::write(path("is-slow"), "").expect("written");
    let first = commit("with the old leader");
    cluster.nodes[leader].kill();
    assert_eq!(commit("with the new one"), first + 1);
}
