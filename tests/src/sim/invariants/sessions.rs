//! A person who is disabled or signed out keeps no session at any node, and gets no new one. This ends
//! the history. It uses the devices that have stayed connected through the faults, because their
//! nodes must still follow the person's rows.

use std::time::Duration;

use folkmoot_actions::access::{By, Change, change};
use folkmoot_wire::UserId;
use tokio::time::{Instant, sleep};

use crate::sim::oracle::Oracle;
use crate::sim::person::Person;
use crate::sim::raw::Watchers;
use crate::sim::sometimes::State;
use crate::sim::world::World;

/// Time for a change to be confirmed, and for the sessions to end.
const WITHIN: Duration = Duration::from_secs(30);
/// In this time, each device tries to connect again.
const RETURN: Duration = Duration::from_secs(7);
const PAUSE: Duration = Duration::from_millis(500);

pub(in crate::sim) async fn check(
    world: &World,
    people: &[Person],
    watchers: &Watchers,
    oracle: &Oracle,
) {
    let findings = oracle.findings.under("sessions");
    let mut ended = Vec::new();
    let changes = [Change::Disable, Change::SignOut].into_iter().cycle();
    for ((person, _), wanted) in watchers.connected().into_iter().zip(changes) {
        let Some(user) = people[person].client().map(|client| client.user()) else {
            continue;
        };
        if !end_access(world, user, wanted).await {
            return findings.add(format!("no node confirms {wanted:?} for person {person}"));
        }
        ended.push(person);
    }
    for (pause, what) in [(Duration::ZERO, "keeps a"), (RETURN, "has a new")] {
        sleep(pause).await;
        let deadline = Instant::now() + WITHIN;
        let has_ended = |(person, _): &(usize, usize)| ended.contains(person);
        while let Some((person, machine)) = watchers.connected().into_iter().find(has_ended) {
            if Instant::now() > deadline {
                return findings.add(format!(
                    "person {person} {what} session at machine {machine} after their access has ended"
                ));
            }
            sleep(PAUSE).await;
        }
    }
    if !ended.is_empty() {
        oracle.sometimes.saw(State::AccessEnded);
    }
}

/// Asks one node after the other, until one confirms the change.
async fn end_access(world: &World, user: UserId, wanted: Change) -> bool {
    let deadline = Instant::now() + WITHIN;
    while Instant::now() < deadline {
        for (_, node) in world.nodes() {
            let port = &*node.cluster.cluster_port;
            if change(port, user, wanted, By::Application).await.is_ok() {
                return true;
            }
        }
        sleep(PAUSE).await;
    }
    false
}
