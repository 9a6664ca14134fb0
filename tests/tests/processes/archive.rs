//! Old messages move into a bucket, and people still have them. With `FULL_SIZE` there are 100,000,
//! and the store must shrink to half.

mod losses;

use std::fs;
use std::ops::RangeInclusive;
use std::time::Duration;

use folkmoot_client::{Carrier, Group, Post, Range, Settings, Upload};
use folkmoot_object_store::Objects;
use folkmoot_wire::proto::SealedEntry;
use futures_util::TryStreamExt;
use tokio::sync::watch;
use tokio::time::timeout;

use super::api::App;
use super::backups::{Backup, moment};
use super::full_size;
use super::media::{has, photo, small_s3};
use super::node::{Cluster, Node, Running, json, until};
use super::packs::unzip;
use super::people::{self, builder, connect, make_group, runtime};
use super::s3::{S3, Way, stand_before};

const QUIET: [&str; 3] = ["--shards=1", "--link-previews=off", "--acme=off"];
const BUSY: [&str; 4] = [
    "--voters=3",
    "--purge-every=2",
    "--sends-per-second=100000",
    "--sends-burst=100000",
];
const TURN_ON: [&str; 2] = ["retention", "--archive=1s"];
/// These three are in the first part.
const FIRST: &str = "the view from here";
const RECALLED: &str = "said in anger";
const ERASED: &str = "what Zoe thinks";

/// Returns the last seq.
async fn fill(group: &Group, numbers: RangeInclusive<usize>) -> u64 {
    let (numbers, mut last) = (Vec::from_iter(numbers), 0);
    for batch in numbers.chunks(100) {
        let mut receipts = Vec::new();
        for number in batch {
            let noise = blake3::hash(&number.to_be_bytes());
            let post = Post::text(format!("number {number}: {noise}"));
            receipts.push(group.submit(post).await.expect("queued"));
        }
        for receipt in receipts {
            last = receipt.await.expect("said").seq;
        }
    }
    last
}

fn page_before(before: u64) -> Range {
    Range {
        before,
        backward: true,
        ..Range::default()
    }
}

/// Scrolls back from `last` to the first entry. Returns all, the oldest first.
async fn scroll(group: &Group, last: u64) -> Vec<SealedEntry> {
    let (mut entries, mut before) = (Vec::new(), last + 1);
    while before > 1 {
        let read = || async move {
            let page = group.history(page_before(before)).await.ok()?;
            (page.covers?.to == before - 1).then_some(page)
        };
        let page = people::until("a page", read).await;
        assert!(!page.gone && !page.entries.is_empty(), "before {before}");
        before -= page.entries.len() as u64;
        entries.extend(page.entries.into_iter().rev());
    }
    entries.reverse();
    entries
}

fn count(entries: &[SealedEntry], text: &str) -> usize {
    entries.iter().filter(|one| has(&one.body, text)).count()
}

/// Only a message in the store does.
async fn takes_reactions(group: &Group, seq: u64) -> bool {
    group.react(seq, "☕", true).await.is_ok() && group.react(seq, "☕", false).await.is_ok()
}

/// Whether an object of the first part lacks all these texts.
async fn has_object_without(bucket: &Objects, texts: &[&str]) -> bool {
    let (mut listed, mut plain) = (bucket.list("archive"), vec![0_u8; 8 << 20]);
    while let Some(object) = listed.try_next().await.expect("a list") {
        if object.name.contains("/parts/") {
            let packed = bucket.get(&object.name).await.expect("an object");
            let size = zstd_safe::decompress(&mut plain[..], &packed).expect("zstd");
            let part = &plain[..size];
            if has(part, FIRST) && !texts.iter().any(|text| has(part, text)) {
                return true;
            }
        }
    }
    false
}

fn sum(nodes: &[Node], metric: &str, labels: &[&str]) -> f64 {
    let of_node = |node: &Node| node.at.metric(metric, labels).expect("a metric");
    nodes.iter().map(of_node).sum()
}

fn store_bytes(voters: &[Node]) -> f64 {
    sum(voters, "folkmoot_store_bytes", &[]) - sum(voters, "folkmoot_journal_bytes", &[])
}

#[test]
fn history_stays_whole_through_faults_of_the_bucket_recalls_and_restores() {
    let is_full = full_size();
    let messages = if is_full { 100_000 } else { 3_000 };
    runtime().block_on(async {
        let folder = tempfile::tempdir().expect("a folder");
        let s3 = S3::start(folder.path()).await;
        let (way, seen) = watch::channel(Way::Slow);
        let keys = s3.flags(&stand_before(&s3, seen).await);
        let mut flags: Vec<&str> = keys.iter().map(String::as_str).collect();
        flags.extend(QUIET.into_iter().chain(BUSY));
        let mut cluster = Cluster::start(&["eu"; 3], &flags);
        let (id, name) = make_group(&cluster.nodes[0], "lounge", "eu");
        flags.push("--votes=off");
        cluster.join("eu", &flags);
        let (voters, node, edge) = (&cluster.nodes[..3], &cluster.nodes[0], &cluster.nodes[3]);
        let backup = Backup::begin(node);

        let ann = builder(node, "ann", Carrier::Quic).pipeline(32);
        let anns = ann.connect().await.expect("a session").group(id);
        let path = folder.path().join("view.jpg");
        fs::write(&path, photo()).expect("a file");
        let mut upload = Upload::open(&path).await.expect("a file");
        let file = anns.upload(&mut upload).await.expect("uploaded");
        let post = Post::text(FIRST).attach(file.clone());
        let first = anns.post(post).await.expect("said").seq;
        let root = anns.send("tee?").await.expect("said").seq;
        let angry = anns.send(RECALLED).await.expect("said").seq;
        let zoe = connect(node, "zoe", Carrier::Quic).await;
        zoe.group(id).join("Zoe").await.expect("an open group");
        zoe.group(id).send(ERASED).await.expect("said");
        zoe.close().await;
        anns.set(Settings::new().pin(first)).await.expect("pinned");
        anns.react(first, "👍", true).await.expect("a member");
        let reply = |text: &str| Post::text(text).thread(root);
        anns.post(reply("green")).await.expect("said");
        fill(&anns, 1..=1_200).await;
        anns.edit(root, "tea?").await.expect("her own");
        anns.post(reply("black")).await.expect("said");
        fill(&anns, 1_201..=messages).await;
        let last = anns.post(reply("white")).await.expect("said").seq;
        let whole = scroll(&anns, last).await;
        let (before, bytes_before) = (moment(), store_bytes(voters));

        // The marker is plain text, so only the parts come back wrong.
        way.send_replace(Way::Garbles);
        assert_eq!(node.json(&TURN_ON)["archive_seconds"], 1);
        for fault in [Way::Garbles, Way::Refuses] {
            way.send_replace(fault);
            let failures = || sum(voters, "folkmoot_archive_failures_total", &["write"]);
            let earlier = failures();
            until("a failed write", || (failures() > earlier).then_some(()));
            let warns = || has(&node.ask(&["status"]).stdout, "the archive fails");
            until("a warning", || warns().then_some(()));
            anns.send("still here").await.expect("said");
            assert!(takes_reactions(&anns, root).await, "{fault:?}");
        }
        way.send_replace(Way::Slow);
        // In steps, so that a busy machine has time for any number of parts.
        let steps = (5_000..last - 400).step_by(5_000);
        for seq in steps.chain([last - 400]) {
            people::until("the next parts", || async {
                (!takes_reactions(&anns, seq).await).then_some(())
            })
            .await;
        }
        assert!(sum(voters, "folkmoot_archive_objects_total", &["write"]) >= 3.0);
        if is_full {
            println!("the three stores before: {bytes_before} bytes");
            let halved = || Some(store_bytes(voters)).filter(|now| *now < bytes_before / 2.0);
            println!("after: {} bytes", until("half of the store", halved));
        }

        // A reader gets the right page from a cache, or none.
        way.send_replace(Way::Garbles);
        let read = timeout(Duration::from_secs(1), anns.history(page_before(6))).await;
        if let Ok(Ok(page)) = read {
            assert_eq!(page.entries, whole[..5]);
        }
        anns.send("still here").await.expect("said");
        way.send_replace(Way::Slow);

        let phone = connect(edge, "ann", Carrier::WebSocket).await.group(id);
        for group in [&phone, &anns] {
            assert!(scroll(group, last).await == whole);
            group.download(&file.object).await.expect("the photo");
            let edited = group.message(root).await.expect("an answer");
            assert_eq!(edited.expect("a message").text.as_deref(), Some("tea?"));
            let stored = group.thread(root, None).await.expect("a page");
            let archived = group.thread(root, Some(last)).await.expect("a page");
            assert!(stored.more && !archived.more);
            let thread = archived.messages.into_iter().chain(stored.messages);
            let texts: Vec<_> = thread.filter_map(|one| one.text).collect();
            assert_eq!(texts, ["green", "black", "white"]);
            assert_eq!(group.settings().await.expect("a member").pins, [first]);
            let reactors = group.reactors(first, Default::default()).await;
            assert_eq!(reactors.expect("a page").reactors[0].emoji, ["👍"]);
        }
        for at in ["--at=1", "--at=2"] {
            let log = node.ask(&["log", &name, at]);
            assert!(has(&log.stdout, "white") && !has(&log.stdout, FIRST));
            assert!(log.status.success() && has(&log.stderr, "in the archive"));
        }
        people::until("an edit of an archived message", || async {
            anns.edit(root, "coffee?").await.is_ok().then_some(())
        })
        .await;
        let app = App::new(node, "finder", "messages");
        people::until("a search that names the archive", || async {
            let (_, found) = app.get(&format!("/v1/search?q=number&group={id}")).await;
            (found["archived"] == true).then_some(())
        })
        .await;
        assert!(anns.set(Settings::new().pin(root)).await.is_err());

        let bucket = s3.objects();
        assert!(!has_object_without(&bucket, &[RECALLED]).await);
        anns.recall(angry).await.expect("her own");
        let page = phone.history(page_before(angry + 1)).await.expect("a page");
        let counts = [FIRST, RECALLED].map(|text| count(&page.entries, text));
        assert_eq!(counts, [1, 0]);
        node.json(&["user", "erase", "sub:zoe", "--yes", "--wait"]);
        people::until("an object without both texts", || async {
            (has_object_without(&bucket, &[RECALLED, ERASED]).await).then_some(())
        })
        .await;

        let pack = folder.path().join("lounge.zip").display().to_string();
        edge.json(&["group", "export", &name, &pack]);
        let files = unzip(&fs::read(&pack).expect("a pack"));
        let is_exported = |text: &str| files.values().any(|file| has(file, text));
        let texts = [FIRST, "number 1500:", RECALLED, ERASED];
        assert_eq!(texts.map(is_exported), [true, true, false, false]);

        node.json(&["backup", "now"]);
        cluster.nodes.clear();
        let without = json(&backup.restore("without", &["--s3-bucket="]));
        assert!(without["archive_problem"].is_string(), "{without}");
        let early = [before.as_str(), "--s3-bucket="];
        for (data, flags, recalled) in [("before", &early[..], 1), ("after", &[][..], 0)] {
            let restored = json(&backup.restore(data, flags));
            assert!(restored["archive_problem"].is_null(), "{restored}");
            let claim = restored["archive_claim"].as_str();
            assert_eq!(claim.is_some(), data == "after", "{restored}");
            if let Some(claim) = claim {
                bucket.get(claim).await.expect("a claim");
                bucket.delete(claim).await.expect("deleted");
            }
            let node = backup.start(data, Running::anywhere(), &[]);
            if let Some(claim) = claim {
                people::until("a renewed claim", || async { bucket.get(claim).await.ok() }).await;
            }
            let group = connect(&node, "ann", Carrier::Quic).await.group(id);
            let entries = scroll(&group, last).await;
            let counts = ["number ", RECALLED, ERASED].map(|text| count(&entries, text));
            assert_eq!(counts, [messages, recalled, 0], "{data}");
            group.download(&file.object).await.expect("the photo");
            cluster.nodes = vec![node];
        }

        // A new node has no keys of its own, and gets the bucket that the last restore has used.
        let keys = fs::read(cluster.join("us", &QUIET).data.join("bucket.json"));
        assert!(has(&keys.expect("a file"), "s3_bucket"));
    });
}

#[test]
fn the_archive_needs_one_bucket_on_all_nodes_and_keeps_it() {
    let runtime = runtime();
    let s3 = runtime.block_on(small_s3());
    let mut cluster = Cluster::start(&["eu"; 2], &[&QUIET[..], &["--voters=1"]].concat());
    let nodes = &mut cluster.nodes;
    let is_refused = |node: &Node, why: &str| {
        until(why, || {
            let output = node.ask(&TURN_ON);
            assert!(!output.status.success(), "{why}");
            has(&output.stderr, why).then_some(())
        });
    };
    // Restarts one node with this bucket. Returns whether the command has warned.
    let give = |nodes: &mut [Node], place: usize, bucket: &str| {
        let set = format!(
            "config set s3_bucket {bucket} s3_endpoint {s3} s3_key_id key s3_secret secret"
        );
        let output = nodes[place].ask(&set.split(' ').collect::<Vec<_>>());
        assert!(output.status.success() && nodes[place].stop().success());
        nodes[place].again();
        for node in &*nodes {
            until("both nodes", || {
                let answer = node.at.get("/v1/config")?;
                (answer["unanswered"][0].is_null() && node.at.ready()).then_some(())
            });
        }
        has(&output.stderr, "has an archive")
    };
    is_refused(&nodes[0], "without `s3_bucket`");
    let off = ["retention", "--archive=off"];
    assert!(nodes[0].json(&off)["archive_seconds"].is_null());
    assert!(!give(nodes, 0, "one"));
    is_refused(&nodes[0], "node 2 does not: the node runs without");
    give(nodes, 1, "two");
    is_refused(&nodes[1], "node 1 does not: `s3_bucket` is another bucket");
    give(nodes, 1, "one");
    nodes[0].json(&TURN_ON);
    assert_eq!(nodes[0].json(&["retention"])["archive_seconds"], 1);

    assert!(give(nodes, 0, "two") && give(nodes, 1, "two"));
    assert_eq!(nodes[0].json(&off)["archive_seconds"], 0);
    is_refused(&nodes[0], "another bucket");
    until("the entry in the audit log", || {
        has(&nodes[0].ask(&["audit"]).stdout, "retention.archive").then_some(())
    });
}
