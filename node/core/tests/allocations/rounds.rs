//! Counts the Raft rounds, journal syncs and commands of a plain message, on one shard with three
//! voters.

use std::time::Duration;

use tokio::time::sleep;

use crate::nodes::Nodes;
use crate::sender::Sender;

/// Long enough for delayed work, such as the acknowledgements of the outboxes.
const SETTLE: Duration = Duration::from_secs(3);
/// With this sync, a commit is quicker than the pace of the rounds, so the counts show the pace.
const SYNC: Duration = Duration::from_millis(1);

/// The counts for one message.
#[derive(Debug)]
struct Counts {
    rounds: f64,
    /// The sum over all three voters.
    syncs: f64,
    commands: f64,
}

const LONE: Counts = Counts {
    rounds: 1.0,
    syncs: 3.0,
    commands: 1.0,
};
/// Four messages share a round. On this network, no follower answers quickly enough for the other one
/// to become the spare follower, so all three voters sync each round.
const STEADY: Counts = Counts {
    rounds: 0.25,
    syncs: 0.75,
    commands: 1.0,
};

/// Sends one message to each of `groups` groups, with a pause after each.
async fn assert_counts(name: &str, groups: usize, pause: Duration, known: &Counts) {
    let nodes = Nodes::with_shards(1).await;
    nodes.set_journal_latency(SYNC);
    let mut sender = Sender::connect(&nodes, 0).await;
    let ids = sender.create_groups(groups).await;
    // The first message of a group is not counted.
    sender.prepare_messages(&ids);
    send_prepared(&mut sender, pause).await;

    let before = nodes.totals();
    sender.prepare_messages(&ids);
    send_prepared(&mut sender, pause).await;
    let after = nodes.totals();
    nodes.halt().await;

    let [rounds, syncs, commands] =
        [0, 1, 2].map(|at| (after[at] - before[at]) as f64 / groups as f64);
    let counted = Counts {
        rounds,
        syncs,
        commands,
    };
    println!("{name}: {counted:?}");
    let is_near = |now: f64, known: f64| (known * 0.9..known * 1.1).contains(&now);
    assert!(
        is_near(counted.rounds, known.rounds)
            && is_near(counted.syncs, known.syncs)
            && is_near(counted.commands, known.commands),
        "{name}: {counted:?} instead of {known:?}"
    );
}

async fn send_prepared(sender: &mut Sender, pause: Duration) {
    while sender.has_prepared() {
        sender.send(1).await;
        sleep(pause).await;
        sender.read_arrived();
    }
    sleep(SETTLE).await;
    sender.read_arrived();
    sender.assert_all_committed();
}

#[tokio::test(start_paused = true)]
async fn a_lone_message_costs_one_round_and_one_sync_on_each_voter() {
    assert_counts("a lone message", 20, Duration::from_millis(500), &LONE).await;
}

#[tokio::test(start_paused = true)]
async fn the_messages_of_a_steady_stream_share_rounds_and_syncs() {
    assert_counts("a steady stream", 1_000, Duration::from_millis(1), &STEADY).await;
}
