//! Red packets among the messages of a group.

use std::time::Duration;

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{Send, SendPacket};
use folkmoot_wire::{GroupId, RegionId, Slot};
use rand::SeedableRng;
use rand::rngs::StdRng;

use super::{wrap, wrapped};
use crate::core::outbox::{LocalId, Outbox, OutboxOptions};

fn group() -> GroupId {
    GroupId::new(RegionId(1), Slot(1), [1; 11])
}

/// A queue with a wide window: the messages 1 and 2, the packet 3, and the messages 4 and 5.
fn queue() -> Outbox {
    let mut outbox = Outbox::new(OutboxOptions {
        window: 8,
        ..OutboxOptions::default()
    });
    for local in 1..=5 {
        let send = match local {
            3 => wrap(group(), Request::SendPacket(SendPacket::default())),
            _ => Send::default(),
        };
        assert_eq!(outbox.push(group(), send), Ok(local));
    }
    outbox
}

/// The items that can be sent now.
fn sent(outbox: &mut Outbox) -> Vec<LocalId> {
    let mut rng = StdRng::seed_from_u64(1);
    let attempts = std::iter::from_fn(|| outbox.next(Duration::ZERO, Hlc::ZERO, &mut rng));
    attempts.map(|attempt| attempt.local).collect()
}

#[test]
fn a_packet_is_sent_alone_after_committed_and_accepted_messages() {
    let mut outbox = queue();
    assert_eq!(sent(&mut outbox), [1, 2]);
    outbox.committed(1).expect("in flight");
    assert!(sent(&mut outbox).is_empty());
    let id = outbox.accepted(2, Duration::ZERO).expect("in flight");
    assert!(sent(&mut outbox).is_empty());
    outbox.settled(group(), id).expect("accepted");
    assert_eq!(sent(&mut outbox), [3]);
    outbox.committed(3).expect("in flight");
    assert_eq!(sent(&mut outbox), [4, 5]);
}

#[test]
fn all_attempts_of_a_packet_have_one_id() {
    let (mut outbox, mut rng) = (queue(), StdRng::seed_from_u64(2));
    for local in sent(&mut outbox) {
        outbox.committed(local).expect("in flight");
    }
    let ids = [1, 2].map(|stamp| {
        outbox.disconnected();
        let attempt = outbox.next(Duration::ZERO, Hlc::from_u64(stamp), &mut rng);
        let attempt = attempt.expect("an attempt");
        let Some(Request::SendPacket(packet)) = wrapped(&attempt.send) else {
            panic!("not a packet: {attempt:?}");
        };
        assert_eq!(packet.client_msg_id, attempt.id.to_bytes());
        attempt.id
    });
    assert_eq!(ids[0], ids[1]);
}
