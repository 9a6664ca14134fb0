//! The power of all nodes fails at once, under load: every acknowledged message keeps its place.

mod disk;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::thread::sleep;
use std::time::Duration;

use folkmoot_client::{Carrier, Client, Group, GroupId, Start};
use folkmoot_wire::proto::Kind;
use parking_lot::Mutex;
use tokio::time::timeout;

use super::full_size;
use super::node::{Cluster, Node, Running, command, until};
use super::people::{connect, make_group, runtime};
use super::tentative::PATIENCE;
use disk::Disk;

const GROUPS: usize = 6;
/// Senders for each node and group. Each waits for the answer before it sends again.
const SENDERS: usize = 4;
/// The power fails only after this many new acknowledgements.
const MESSAGES: usize = 500;
/// At full size, the load continues this long before each cut. In the longer time, the nodes also do
/// their periodic work.
const LOADS: [Duration; 3] = [Duration::ZERO, Duration::from_secs(4), Duration::ZERO];
/// The nodes run this long while no sync ends. A node that answers before its sync does it now.
const STALL: Duration = Duration::from_millis(300);

/// A message at its place: group, seq and text.
type Placed = (GroupId, u64, String);

/// A cluster on a disk that can lose its power.
struct Site {
    cluster: Cluster,
    disk: Disk,
    groups: Vec<GroupId>,
    acknowledged: Arc<Mutex<Vec<Placed>>>,
    cuts: usize,
}

impl Site {
    fn start(voters: usize) -> Self {
        let disk = Disk::new();
        let cluster = Cluster::start_through(
            || disk.record(command()),
            &vec!["eu"; voters],
            |_| (Running::anywhere(), vec![format!("--voters={voters}")]),
        );
        let first = &cluster.nodes[0];
        until("all voters in every shard", || {
            let shards = first.at.get("/v1/shards")?;
            let mut shards = shards["shards"].as_array()?.iter();
            let has_all =
                shards.all(|shard| shard["voters"].as_array().map(Vec::len) == Some(voters));
            has_all.then_some(())
        });
        let group = |number| make_group(first, &format!("group {number}"), "eu").0;
        Self {
            groups: (0..GROUPS).map(group).collect(),
            cluster,
            disk,
            acknowledged: Arc::default(),
            cuts: 0,
        }
    }

    /// Sends through all nodes, cuts the power meanwhile, and starts the nodes again.
    fn cut_under_load(&mut self, load: Duration) {
        self.cuts += 1;
        let enough = self.acknowledged.lock().len() + MESSAGES;
        let runtime = runtime();
        for (at, node) in self.cluster.nodes.iter().enumerate() {
            let client = runtime.block_on(connect(node, "ann", Carrier::Quic));
            for group in &self.groups {
                for sender in 0..SENDERS {
                    let name = format!("cut {}, node {at}, sender {sender}", self.cuts);
                    let acknowledged = Arc::clone(&self.acknowledged);
                    runtime.spawn(keep_sending(client.clone(), *group, name, acknowledged));
                }
            }
        }
        sleep(load);
        until("enough acknowledged messages", || {
            (self.acknowledged.lock().len() >= enough).then_some(())
        });
        self.disk.stall_syncs();
        sleep(STALL);
        self.cluster.nodes.iter_mut().for_each(Node::kill);
        runtime.shutdown_background();

        let nodes = &mut self.cluster.nodes;
        let folders: Vec<_> = nodes.iter().map(|node| node.data.as_path()).collect();
        let lost = self.disk.lose_unsynced(&folders);
        assert!(lost > 0, "the cut has hit no write");
        for node in &mut *nodes {
            node.again_through(self.disk.record(command()));
        }
        for node in nodes {
            until("the node to be ready", || node.at.ready().then_some(()));
        }
    }

    /// The acknowledged messages that some node lacks, or has at another place.
    fn lost(&self) -> BTreeSet<Placed> {
        let acknowledged = self.acknowledged.lock().clone();
        let mut lost = BTreeSet::new();
        let runtime = runtime();
        for node in &self.cluster.nodes {
            let client = runtime.block_on(connect(node, "ann", Carrier::Quic));
            for id in &self.groups {
                let reading = async { timeout(PATIENCE, places(client.group(*id))).await };
                let places = runtime.block_on(reading).expect("the whole log");
                let is_lost =
                    |(group, seq, text): &&Placed| group == id && places.get(text) != Some(seq);
                lost.extend(acknowledged.iter().filter(is_lost).cloned());
            }
        }
        lost
    }
}

async fn keep_sending(
    client: Client,
    group: GroupId,
    name: String,
    acknowledged: Arc<Mutex<Vec<Placed>>>,
) {
    for number in 0..usize::MAX {
        // Different lengths, so that records end at any place of a disk's page.
        let text = format!("{name}, message {number} {}", "x".repeat(number * 37 % 700));
        match client.group(group).send(text.clone()).await {
            Ok(sent) => acknowledged.lock().push((group, sent.seq, text)),
            // A refusal promises nothing.
            Err(_) => tokio::time::sleep(Duration::from_millis(50)).await,
        }
    }
}

/// The seq of each text in the log. Also checks that the group accepts a new message, and that no
/// text is there twice.
async fn places(group: Group) -> BTreeMap<String, u64> {
    const END: &str = "the end";
    let end = group.send(END).await.expect("committed").seq;
    let mut entries = group
        .entries_from(Start::Beginning)
        .await
        .expect("a member");
    let mut places = BTreeMap::new();
    loop {
        let entry = entries.next().await.expect("an entry");
        if entry.seq() == end {
            return places;
        }
        let text = entry.text().unwrap_or_default();
        if entry.kind() == Kind::Message && text != END {
            let earlier = places.insert(text.to_owned(), entry.seq());
            assert_eq!(earlier, None, "twice in the log: {text}");
        }
    }
}

/// `short`: the loads of an everyday run.
fn loses_nothing(voters: usize, short: &[Duration]) {
    let mut site = Site::start(voters);
    let loads = if full_size() { &LOADS[..] } else { short };
    for load in loads {
        site.cut_under_load(*load);
    }
    let lost = site.lost();
    assert!(
        lost.is_empty(),
        "{} are lost, such as {:?}",
        lost.len(),
        lost.first()
    );
}

#[test]
fn one_node_keeps_what_it_acknowledged() {
    // The second cut hits a node that has recovered from one.
    loses_nothing(1, &[Duration::ZERO; 2]);
}

#[test]
fn three_voters_keep_what_they_acknowledged() {
    loses_nothing(3, &[Duration::ZERO]);
}

/// Shows that the tests above can fail.
#[test]
fn a_disk_that_ignores_syncs_loses_acknowledged_messages() {
    let mut site = Site::start(1);
    site.disk.ignore_syncs();
    site.cut_under_load(Duration::ZERO);
    assert!(site.lost().len() >= MESSAGES);
}
