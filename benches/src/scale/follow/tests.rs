use std::collections::BTreeSet;

use folkmoot_wire::NodeId;

use super::{Room, measure};
use crate::progress::Progress;
use crate::scale::topology::Topology;

fn topology() -> Topology {
    Topology::new(24, 5)
}

#[test]
fn relays_make_it_two_hops() {
    let topology = topology();
    let measured = measure(&topology, &Progress::show(1)).expect("runs");
    for figures in &measured.figures {
        assert_eq!(figures.hops, 2);
        // One relay in each other region; in the home region, one voter serves all.
        assert_eq!(figures.leader_followers.1, 2);
        // Each node that does not vote receives the message once; between regions, fast
        // messages share frames.
        let frames = figures.inside.frames + figures.between.frames;
        assert!(figures.per_s > 100 || frames >= 20.0, "{figures:?}");
        assert!(figures.leader.bytes <= figures.inside.bytes + figures.between.bytes);
        // Each copy has at least the bytes of the message.
        let bytes = figures.inside.bytes + figures.between.bytes;
        assert!(bytes > 21.0 * super::super::home::BODY_BYTES as f64);
    }
}

#[test]
fn one_seed_is_one_run() {
    let run = || {
        let measured = measure(&topology(), &Progress::show(1)).expect("runs");
        (measured.figures, measured.cursors)
    };
    assert_eq!(run(), run());
}

#[test]
fn nodes_without_a_viewer_receive_heads() {
    let topology = topology();
    let everybody: BTreeSet<NodeId> = topology.ids().collect();
    let few: BTreeSet<NodeId> = [NodeId(24)].into();
    let bytes = |wanting| {
        let mut room = Room::open(&topology, wanting).expect("opens");
        let said = room.say(100, 50).expect("runs");
        said.inside.bytes + said.between.bytes
    };
    assert!(bytes(&few) * 2.0 < bytes(&everybody));
}

#[test]
fn names_keep_the_heads_of_a_small_chat_from_other_nodes() {
    let chat = super::small_chat(&Topology::new(100, 1)).expect("a simulation");
    assert!(chat.named_bytes * 5.0 < chat.unnamed_bytes, "{chat:?}");
}
