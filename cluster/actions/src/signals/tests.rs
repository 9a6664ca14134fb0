//! Nine exchanges in three regions, without a network. The first region is the home of all groups.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use folkmoot_replication::placement::Placement;
use folkmoot_wire::limits::live::{
    KEPT_TEXTS, REPORTED_GROUPS, SIGNAL_INTERVAL, STREAM_TEXT_MAX, TEXT_KEPT_FOR,
};
use folkmoot_wire::proto::signal_request::What;
use folkmoot_wire::proto::{
    MetaState, NodeRecord, RegionRecord, ShardRecord, SignalCount, SignalDelivery, SignalRequest,
    Signals, StreamPiece,
};
use folkmoot_wire::{GroupId, NodeId, RegionId, ShardId, Slot};
use proptest::prelude::*;
use prost::Message;

use super::{Exchange, choose_hub, next_hops};

const REGIONS: [&str; 3] = ["eu", "us", "ap"];
const TICKS_OF_SECOND: u32 = 4;
const TICKS_OF_ROUND: u32 = 8;

pub(super) fn group(number: u16) -> GroupId {
    GroupId::new(RegionId(1), Slot(number), [1; 11])
}

pub(super) fn count(name: &str, count: u64) -> Signals {
    let name = name.into();
    Signals {
        counts: vec![SignalCount { name, count }],
        ..Signals::default()
    }
}

pub(super) fn piece(seq: u64, revision: u64, offset: u32, text: &str) -> Signals {
    let piece = StreamPiece {
        seq,
        revision,
        offset,
        text: text.into(),
        ..StreamPiece::default()
    };
    Signals {
        pieces: vec![piece],
        ..Signals::default()
    }
}

fn nodes() -> impl Iterator<Item = NodeId> {
    (1..=9).map(NodeId)
}

fn region_of(node: NodeId) -> &'static str {
    REGIONS[(node.0 as usize - 1) / 3]
}

fn placement() -> Placement {
    let node = |id: NodeId| NodeRecord {
        id: id.0,
        region: region_of(id).into(),
        ..NodeRecord::default()
    };
    let region = |(id, name): (u32, &str)| RegionRecord {
        id,
        name: name.into(),
        ..RegionRecord::default()
    };
    Placement::new(Arc::new(MetaState {
        nodes: nodes().map(node).collect(),
        regions: (1..).zip(REGIONS).map(region).collect(),
        shards: vec![ShardRecord {
            id: 1,
            region: 1,
            slot_to: 65_535,
            ..ShardRecord::default()
        }],
        ..MetaState::default()
    }))
}

struct Cluster {
    placement: Placement,
    exchanges: BTreeMap<NodeId, Exchange>,
    ticks: u32,
    /// The first node of each pair knows that it cannot use the second one.
    cuts: BTreeSet<(NodeId, NodeId)>,
    /// Requests arrive, and their answers do not.
    loses_answers: bool,
    /// What the sessions of each node got in the first group.
    arrived: BTreeMap<NodeId, Vec<Signals>>,
    /// Deliveries from one region to another.
    crossings: usize,
    request_bytes: usize,
}

impl Cluster {
    /// Each node has so many viewers of the first group.
    fn with_viewers(viewers: u64) -> Self {
        let mut cluster = Self {
            placement: placement(),
            exchanges: nodes().map(|node| (node, Exchange::new(node))).collect(),
            ticks: 0,
            cuts: BTreeSet::new(),
            loses_answers: false,
            arrived: nodes().map(|node| (node, Vec::new())).collect(),
            crossings: 0,
            request_bytes: 0,
        };
        for node in nodes() {
            let hub = cluster.hub(node);
            cluster.at(node).set_viewers(group(0), viewers, 0, hub);
        }
        cluster
    }

    fn at(&mut self, node: NodeId) -> &mut Exchange {
        self.exchanges.get_mut(&node).unwrap()
    }

    fn now(&self) -> Duration {
        SIGNAL_INTERVAL * self.ticks
    }

    fn hub(&self, me: NodeId) -> NodeId {
        let home = self.placement.shard(ShardId(1)).unwrap();
        let is_usable = |node: NodeId| !self.cuts.contains(&(me, node));
        choose_hub(me, home, &self.placement, &is_usable)
    }

    fn cut_off(&mut self, is_inside: impl Fn(NodeId) -> bool) {
        let pairs = nodes().flat_map(|from| nodes().map(move |to| (from, to)));
        let pairs = pairs.filter(|(from, to)| is_inside(*from) != is_inside(*to));
        self.cuts = pairs.collect();
    }

    fn send(&mut self, node: NodeId, signals: Signals) {
        let now = self.now();
        self.at(node).send(group(0), signals, now);
    }

    fn run(&mut self, seconds: u32) {
        for _ in 0..seconds * TICKS_OF_SECOND {
            self.tick();
        }
    }

    fn tick(&mut self) {
        self.ticks += 1;
        let (now, is_round) = (self.now(), self.ticks.is_multiple_of(TICKS_OF_ROUND));
        for node in nodes() {
            let hub = self.hub(node);
            let hub_of = |_: &GroupId| hub;
            if is_round {
                self.at(node).reroute(&hub_of);
            }
            let mut due = self.at(node).tick(now, is_round, &hub_of);
            let frames = self.arrived.entry(node).or_default();
            frames.extend(due.arrived.remove(&group(0)));
            for (to, request) in due.requests {
                self.request_bytes += request.encoded_len();
                let is_report = matches!(request.what, Some(What::Report(_)));
                let mut reply = None;
                if !self.cuts.contains(&(node, to)) {
                    reply = self.at(to).answer(node, request, now).ok();
                }
                let reply = reply.filter(|_| !self.loses_answers);
                self.at(node).answered(to, is_report, reply.as_ref());
            }
            self.deliver(node, &due.deliveries);
        }
    }

    fn deliver(&mut self, from: NodeId, deliveries: &[SignalDelivery]) {
        let is_alive = |node: NodeId| !self.cuts.contains(&(from, node));
        let hops = next_hops(from, deliveries, &self.placement, &is_alive);
        for (to, part) in hops {
            self.crossings += usize::from(region_of(from) != region_of(to));
            self.deliver(to, &part.groups);
            let (what, now) = (Some(What::Deliveries(part)), self.now());
            let request = SignalRequest { what };
            self.at(to).answer(from, request, now).unwrap();
        }
    }

    /// The sum of the counts that each node got.
    fn sums(&self, name: &str) -> Vec<u64> {
        let sum = |frames: &Vec<Signals>| {
            let counts = frames.iter().flat_map(|frame| &frame.counts);
            let counts = counts.filter(|one| one.name == name);
            counts.map(|one| one.count).sum::<u64>()
        };
        self.arrived.values().map(sum).collect()
    }

    /// The latest number of viewers that each node got.
    fn viewers(&self) -> Vec<u64> {
        let latest = |frames: &Vec<Signals>| frames.iter().rev().find_map(|frame| frame.viewers);
        self.arrived.values().filter_map(latest).collect()
    }
}

#[test]
fn every_tap_of_ten_thousand_viewers_arrives_with_one_copy_for_each_region() {
    let mut cluster = Cluster::with_viewers(1_112);
    cluster.run(3);
    assert_eq!(cluster.viewers(), [10_008; 9]);
    let ticks = 2 * TICKS_OF_SECOND as usize;
    for _ in 0..ticks {
        for node in nodes() {
            for _ in 0..1_112 / TICKS_OF_SECOND {
                cluster.send(node, count("heart", 1));
            }
        }
        cluster.tick();
    }
    cluster.run(1);
    assert_eq!(cluster.sums("heart"), [2 * 10_008; 9]);
    let far_regions = REGIONS.len() - 1;
    assert!((ticks..=ticks + 1).contains(&(cluster.crossings / far_regions)));
}

#[test]
fn the_viewers_of_a_dead_node_drop_out_also_if_it_was_the_hub() {
    let hub = Cluster::with_viewers(0).hub(NodeId(1));
    for dead in [NodeId(5), hub] {
        let mut cluster = Cluster::with_viewers(10);
        cluster.run(2);
        cluster.cut_off(|node| node == dead);
        cluster.run(10);
        let expected = nodes().map(|node| if node == dead { 10 } else { 80 });
        assert_eq!(cluster.viewers(), Vec::from_iter(expected));
        cluster.cuts.clear();
        cluster.run(6);
        assert_eq!(cluster.viewers(), [90; 9]);
    }
}

#[test]
fn a_hub_that_has_restarted_or_lost_its_answers_gets_all_viewers_again() {
    let mut cluster = Cluster::with_viewers(10);
    cluster.run(2);
    let (hub, far) = (cluster.hub(NodeId(1)), NodeId(9));
    *cluster.at(hub) = Exchange::new(hub);
    cluster.run(8);
    assert_eq!(cluster.viewers()[8], 80);
    cluster.loses_answers = true;
    cluster.at(far).set_viewers(group(0), 15, 0, hub);
    cluster.run(2);
    cluster.loses_answers = false;
    cluster.run(4);
    assert_eq!(cluster.viewers()[3..], [85; 6]);
}

#[test]
fn an_edge_with_only_hidden_viewers_gets_signals_and_adds_nothing_to_the_sum() {
    let mut cluster = Cluster::with_viewers(10);
    let (hub, far) = (cluster.hub(NodeId(9)), NodeId(9));
    cluster.at(far).set_viewers(group(0), 10, 10, hub);
    cluster.run(10);
    cluster.send(NodeId(4), count("heart", 1));
    cluster.run(1);
    assert_eq!(cluster.sums("heart"), [1; 9]);
    assert_eq!(cluster.viewers(), [80; 9]);
}

#[test]
fn signals_stay_within_a_region_that_does_not_reach_the_home() {
    let mut cluster = Cluster::with_viewers(10);
    cluster.cut_off(|node| region_of(node) == "us");
    cluster.run(10);
    cluster.send(NodeId(4), count("heart", 1));
    cluster.send(NodeId(9), count("heart", 5));
    cluster.run(1);
    assert_eq!(cluster.sums("heart"), [5, 5, 5, 1, 1, 1, 5, 5, 5]);
    assert_eq!(cluster.viewers(), [60, 60, 60, 30, 30, 30, 60, 60, 60]);
}

#[test]
fn groups_in_which_nothing_happens_cost_no_traffic_and_no_tick() {
    let mut cluster = Cluster::with_viewers(0);
    let (edge, groups) = (NodeId(9), REPORTED_GROUPS as u16 + 1);
    let hub = cluster.hub(edge);
    // The first group is not in the first report.
    for number in 0..groups {
        let other = GroupId::new(RegionId(0), Slot(number), [1; 11]);
        cluster.at(edge).set_viewers(other, 1, 0, hub);
    }
    cluster.at(edge).set_viewers(group(0), 3, 0, hub);
    cluster.run(1);
    assert_eq!(cluster.viewers(), [3]);
    cluster.request_bytes = 0;
    cluster.run(10);
    assert!(cluster.request_bytes < 50, "{}", cluster.request_bytes);
    assert!(!cluster.exchanges.values().any(Exchange::has_work));
}

#[test]
fn a_new_hub_gets_the_whole_text_from_the_edge_of_the_writer_and_forgets_it_later() {
    let text_at = |cluster: &mut Cluster, node: NodeId| {
        let text = cluster.at(node).text(group(0), 7);
        text.map(|piece| piece.text)
    };
    let (mut cluster, writer) = (Cluster::with_viewers(1), NodeId(5));
    let old_hub = cluster.hub(writer);
    cluster.send(writer, piece(7, 1, 0, "tea"));
    cluster.run(1);
    assert_eq!(text_at(&mut cluster, old_hub).as_deref(), Some("tea"));
    cluster.cut_off(|node| node == old_hub);
    cluster.run(2);
    cluster.send(writer, piece(7, 1, 3, " time"));
    cluster.run(2);
    let hub = cluster.hub(writer);
    assert_eq!(text_at(&mut cluster, hub).as_deref(), Some("tea time"));
    let frames = cluster.arrived[&NodeId(9)].iter().rev();
    let last = frames.flat_map(|frame| &frame.pieces).next().unwrap();
    assert_eq!((last.offset, last.text.as_str()), (0, "tea time"));
    cluster.run(TEXT_KEPT_FOR.as_secs() as u32 + 2);
    assert_eq!(text_at(&mut cluster, hub), None);
}

#[test]
fn the_memory_of_texts_is_bounded() {
    let mut exchange = Exchange::new(NodeId(1));
    for seq in 0..=KEPT_TEXTS as u64 {
        exchange.send(group(0), piece(seq, 1, 0, "a"), Duration::from_millis(seq));
    }
    assert_eq!(exchange.text(group(0), 0), None);
    let (rest, now) = ("b".repeat(STREAM_TEXT_MAX - 1), Duration::from_secs(9));
    exchange.send(group(0), piece(1, 1, 1, &rest), now);
    exchange.send(group(0), piece(1, 1, STREAM_TEXT_MAX as u32, "c"), now);
    let text = exchange.text(group(0), 1).unwrap().text;
    assert_eq!(text.len(), STREAM_TEXT_MAX);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(16))]

    /// With cuts in one direction, nodes disagree about the hub.
    #[test]
    fn no_count_arrives_twice_and_no_viewer_counts_twice(
        steps in prop::collection::vec(
            (prop::collection::vec((1..=9u32, 1..=3u32), 0..12), any::<bool>(), 1..=9u32),
            40,
        ),
    ) {
        let mut cluster = Cluster::with_viewers(1);
        for (step, (cuts, loses_answers, sender)) in steps.iter().enumerate() {
            cluster.cuts = cuts.iter().map(|(from, to)| (NodeId(*from), NodeId(*to))).collect();
            cluster.loses_answers = *loses_answers;
            cluster.send(NodeId(*sender), count(&step.to_string(), 1));
            cluster.tick();
            prop_assert!(cluster.viewers().iter().all(|viewers| *viewers <= 9));
        }
        cluster.cuts.clear();
        cluster.loses_answers = false;
        cluster.run(10);
        for step in 0..steps.len() {
            prop_assert!(cluster.sums(&step.to_string()).iter().all(|sum| *sum <= 1));
        }
        prop_assert_eq!(cluster.viewers(), [9; 9]);
    }
}
