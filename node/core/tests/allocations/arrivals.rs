//! What the arrival of a new user commits. It is here because these tests have a whole cluster in
//! virtual time.

use std::time::Duration;

use tokio::time::sleep;

use crate::nodes::Nodes;
use crate::sender::Sender;

const ARRIVALS: u64 = 100;
/// Long enough for delayed work, such as the acknowledgements of the outboxes.
const SETTLE: Duration = Duration::from_secs(3);

/// An arrival needs six commands in five rounds: for the user, the self group, the name together
/// with the `sub`, the join, and the user's list of groups. Each shard adds at most one
/// acknowledgement a second. Each of three voters syncs a round at most once.
#[tokio::test(start_paused = true)]
async fn the_arrival_of_a_new_user_costs_six_commands_in_five_raft_rounds() {
    let nodes = Nodes::start().await;
    let mut host = Sender::connect(&nodes, 0).await;
    let room = host.create_groups(1).await;
    sleep(SETTLE).await;
    let before = nodes.totals();
    let mut guests = Vec::new();
    for number in 1..=ARRIVALS as usize {
        let mut guest = Sender::connect(&nodes, number).await;
        guest.join(&room).await;
        guests.push(guest);
    }
    sleep(SETTLE).await;
    let after = nodes.totals();
    nodes.halt().await;
    let [rounds, syncs, commands] = [0, 1, 2].map(|at| after[at] - before[at]);
    let counted = format!("{rounds} rounds, {syncs} syncs and {commands} commands");
    println!("{ARRIVALS} arrivals: {counted}");
    assert!((2 * ARRIVALS..6 * ARRIVALS).contains(&rounds), "{counted}");
    assert!((2 * ARRIVALS..=3 * rounds).contains(&syncs), "{counted}");
    assert!(
        (6 * ARRIVALS..7 * ARRIVALS).contains(&commands),
        "{counted}"
    );
}
