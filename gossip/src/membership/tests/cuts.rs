//! The members reconnect soon after every kind of partition.

use super::secs;
use super::sim::Net;
use crate::membership::MemberState;

#[test]
fn an_isolated_node_reconnects_by_itself() {
    for seed in 0..10 {
        // Node 1 is the seed of all nodes. Isolating it tests the search for lost
        // members, isolating another node tests the seeds.
        for alone in [1, 3] {
            let mut net = Net::started(seed, 5);
            net.until(secs(15), "whole", Net::whole);
            net.cut([alone]);
            net.until(secs(60), "alone", |net| {
                net.all_see(alone, MemberState::Dead) && !net.machine(alone).connected()
            });
            net.run(secs(60));
            net.heal();
            net.until(secs(30), "all nodes see each other again", Net::whole);
        }
    }
}

#[test]
fn every_partition_of_any_length_heals_soon() {
    type Fault = fn(&mut Net);
    let faults: [(&str, Fault); 4] = [
        ("one", |net| net.cut([5])),
        ("region", |net| net.cut([4, 5, 6])),
        ("mute", |net| net.mute([5])),
        ("deaf", |net| net.deafen([5])),
    ];
    for (name, fault) in faults {
        // After 8 seconds some nodes are considered dead, and others will be soon.
        for away in [8, 20, 60] {
            for seed in 0..10 {
                let mut net = Net::started(seed, 9);
                net.until(secs(15), "whole", Net::whole);
                fault(&mut net);
                net.run(secs(away));
                net.heal();
                let what = format!("{name}, {away} s, seed {seed}");
                net.until(secs(12), &what, Net::whole);
            }
        }
    }
}

#[test]
fn lost_members_are_found_when_no_seed_is_left() {
    let mut net = Net::started(1, 4);
    net.until(secs(15), "whole", Net::whole);
    net.kill(1);
    net.cut([2]);
    net.run(secs(1_000));
    assert_eq!(net.sees(2, 3), None, "dead nodes are forgotten by now");
    net.heal();
    net.until(
        secs(60),
        "all nodes see each other without the seed",
        Net::whole,
    );
}

#[test]
fn halves_that_forgot_each_other_reconnect() {
    let mut net = Net::started(3, 6);
    net.until(secs(15), "whole", Net::whole);
    net.cut([1, 2, 3]);
    net.run(secs(1_000));
    assert_eq!(net.sees(5, 1), None, "dead nodes are forgotten by now");
    net.heal();
    net.until(secs(60), "all nodes see each other again", Net::whole);
}

#[test]
fn a_node_that_others_reach_is_not_considered_dead() {
    let sides: [(u32, [&[u32]; 2]); 2] = [(3, [&[1], &[3]]), (9, [&[1, 2, 3], &[7, 8, 9]])];
    for (nodes, sides) in sides {
        for seed in 0..10 {
            let mut net = Net::started(seed, nodes);
            net.until(secs(15), "whole", Net::whole);
            let began = net.now;
            net.part(sides);
            net.run(secs(300));
            let dead = net
                .seen
                .iter()
                .find(|(at, _, _, state)| *at >= began && *state == MemberState::Dead);
            assert_eq!(dead, None, "{nodes} nodes, seed {seed}");
            net.heal();
            net.until(secs(12), "all nodes see each other again", Net::whole);
        }
    }
}

#[test]
fn without_a_node_between_them_they_consider_each_other_dead() {
    let mut net = Net::started(5, 3);
    net.until(secs(15), "whole", Net::whole);
    net.part([&[1], &[3]]);
    net.kill(2);
    let dead = Some(MemberState::Dead);
    net.until(secs(60), "dead to each other", |net| {
        net.sees(1, 3) == dead && net.sees(3, 1) == dead
    });
}
