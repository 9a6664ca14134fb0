//! Counts what a plain message allocates. Unlike a time, this count is the same on every machine
//! and in every run: all nodes share one thread, and their time is virtual.
//!
//! A test fails when a count has grown by a tenth. If it has shrunk by as much, lower the
//! constant. `cargo test --test allocations -- --nocapture` prints the counts.

mod abroad;
mod arrivals;
mod auto_split;
mod follow_people;
mod large_group;
mod nodes;
mod rounds;
mod sender;
mod sync_counter;

use std::time::Duration;

use allocation_counter::{AllocationInfo, measure};
use folkmoot_chat::testing::{self, Got, Home};
use folkmoot_storage::{Batch, Store};
use folkmoot_wire::proto::{Append, Kind};
use folkmoot_wire::{GroupId, RegionId, Slot};
use tokio::runtime::{Builder, RngSeed};
use tokio::time::sleep;

use nodes::Nodes;
use sender::{Sender, message_body};

const GROUPS: usize = 1_000;
/// Each sender writes this often in each group while the test counts.
const PASSES: usize = 2;

/// Allocations, and allocated bytes, for one message.
struct Cost {
    allocations: f64,
    bytes: f64,
}

const APPLY: Cost = Cost {
    allocations: 3.3,
    bytes: 2_480.0,
};
const THREE_VOTERS: Cost = Cost {
    allocations: 58.5,
    bytes: 39_360.0,
};

fn assert_costs(name: &str, counted: AllocationInfo, messages: usize, known: &Cost) {
    let allocations = counted.count_total as f64 / messages as f64;
    let bytes = counted.bytes_total as f64 / messages as f64;
    println!("{name}: {allocations:.1} allocations and {bytes:.0} bytes a message");
    for (what, now, known) in [
        ("allocations", allocations, known.allocations),
        ("bytes", bytes, known.bytes),
    ] {
        assert!(
            (known * 0.9..known * 1.1).contains(&now),
            "{name}: {now:.1} {what} a message instead of {known}"
        );
    }
}

#[test]
fn apply_allocates_as_much_as_before() {
    const IN_PAYLOAD: usize = 50;
    let mut home = Home::new();
    let sender = testing::user(1);
    let group = |number| GroupId::new(RegionId(1), Slot(number as u16), [1; 11]);
    let groups: Vec<_> = (0..GROUPS).map(group).collect();
    for group in &groups {
        home.open_group(*group, sender, &[]);
        assert_eq!(home.say(*group, sender), Got::Seq(2));
    }
    let mut total = AllocationInfo::default();
    for groups in groups.repeat(PASSES).chunks(IN_PAYLOAD) {
        let message = |group: &GroupId| {
            let append = Append {
                body: message_body(),
                ..home.fresh(sender, Kind::Message)
            };
            testing::command(*group, append)
        };
        let commands = groups.iter().map(message).collect();
        let payload = testing::payload(home.ms, commands);
        home.index += 1;
        let (at, mut batch) = (testing::at(home.index), Batch::new());
        total += measure(|| {
            let (outcomes, _) = home.apply.apply(at, &payload, &mut batch).unwrap();
            let is_entry = |outcome| matches!(testing::got(outcome), Got::Seq(_));
            assert!(outcomes.iter().all(is_entry));
        });
        home.store.write(batch).unwrap();
        home.apply.settled();
    }
    assert_costs("apply", total, GROUPS * PASSES, &APPLY);
}

/// The count includes the simulated network in place of QUIC, and a checkpoint. It lacks what
/// RocksDB allocates in C++.
#[test]
fn three_voters_with_an_edge_allocate_as_much_as_before() {
    let mut runtime = Builder::new_current_thread();
    let runtime = runtime.enable_time().start_paused(true);
    let runtime = runtime.rng_seed(RngSeed::from_bytes(b"1")).build().unwrap();
    let (nodes, mut senders) = runtime.block_on(async {
        let nodes = Nodes::start().await;
        let mut senders = Vec::new();
        for number in 0..nodes::COUNT {
            senders.push(Sender::connect(&nodes, number).await);
        }
        let mut groups = senders[0].create_groups(GROUPS).await;
        for sender in &mut senders[1..] {
            sender.join(&groups).await;
        }
        // The first pass fills the caches.
        for sender in &mut senders {
            sender.prepare_messages(&groups);
        }
        send_prepared(&nodes, &mut senders).await;
        for sender in &mut senders {
            sender.assert_all_committed();
            // Messages to the same group would share the work of a batch.
            groups.rotate_left(GROUPS / nodes::COUNT);
            for _ in 0..PASSES {
                sender.prepare_messages(&groups);
            }
        }
        (nodes, senders)
    });
    let counted = measure(|| runtime.block_on(send_prepared(&nodes, &mut senders)));
    senders.iter_mut().for_each(Sender::assert_all_committed);
    runtime.block_on(nodes.halt());
    let messages = nodes::COUNT * GROUPS * PASSES;
    assert_costs(
        "three voters with an edge",
        counted,
        messages,
        &THREE_VOTERS,
    );
}

/// Sends 12,000 messages a second, in the waves in which a busy node reads them.
async fn send_prepared(nodes: &Nodes, senders: &mut [Sender]) {
    const WAVE: usize = 100;
    const BETWEEN_WAVES: Duration = Duration::from_millis(25);
    while senders.iter().any(Sender::has_prepared) {
        for sender in &mut *senders {
            sender.send(WAVE).await;
        }
        sleep(BETWEEN_WAVES).await;
        senders.iter_mut().for_each(Sender::read_arrived);
    }
    sleep(Duration::from_millis(100)).await;
    senders.iter_mut().for_each(Sender::read_arrived);
    nodes.checkpoint();
}
