use folkmoot_wire::NodeId;
use folkmoot_wire::proto::{
    Append, CommandBatch, Committed, OutboxAck, Outcome, Outcomes, outcome,
};
use folkmoot_wire::{RegionId, Slot};
use prost::Message;

use super::*;

fn ack(up_to: u64) -> Command {
    Command {
        op: Some(command::Op::OutboxAck(OutboxAck { up_to })),
        ..Command::default()
    }
}

fn append(millis: u64) -> Command {
    let id = MessageId {
        hlc: Hlc::from_parts(millis, 3),
        node: NodeId(1),
    };
    Command {
        group: Bytes::from_static(&[1; 16]),
        op: Some(command::Op::Append(Append {
            id: id.to_bytes(),
            ..Append::default()
        })),
    }
}

#[test]
fn a_payload_is_the_batch_of_all_commands_in_order() {
    let callers = [vec![ack(1), append(5)], vec![], vec![ack(2)]];
    let encoded: Vec<EncodedCommands> = callers.iter().map(|of| EncodedCommands::new(of)).collect();
    let stamp = Hlc::from_parts(1_000, 7);
    let whole = CommandBatch {
        proposed_hlc: stamp.as_u64(),
        commands: callers.concat(),
    };
    let made = payload(stamp, encoded.iter());
    assert_eq!(made, whole.encode_to_vec());
    assert_eq!(CommandBatch::decode(made).expect("a batch"), whole);
    assert_eq!(encoded[0].count(), 2);
}

#[test]
fn commands_to_one_group_are_encoded_like_others() {
    let group = GroupId::new(RegionId(1), Slot(2), [3; 11]);
    let long = command::Op::Append(Append {
        body: vec![7; 20_000].into(),
        ..Append::default()
    });
    let ops = [append(9).op.unwrap(), long, ack(1).op.unwrap()];
    let commands = ops.clone().map(|op| Command {
        group: group.to_bytes(),
        op: Some(op),
    });
    let encoded = EncodedCommands::for_group(&group, &ops);
    assert_eq!(encoded, EncodedCommands::new(&commands));
    assert_eq!(encoded.decode(), commands);
}

#[test]
fn the_latest_stamp_tells_how_far_ahead_an_edge_is() {
    let commands = EncodedCommands::new(&[append(900), append(1_700), append(800), ack(1)]);
    assert_eq!(commands.ahead_of(1_000), 700);
    assert_eq!(commands.ahead_of(2_000), 0);
    assert_eq!(EncodedCommands::new(&[ack(9)]).ahead_of(0), 0);
}

#[test]
fn commands_of_one_sender_in_one_group_are_one_flow() {
    let of = |sender: &'static [u8], group: &'static [u8]| {
        let op = command::Op::Append(Append {
            sender: Bytes::from_static(sender),
            ..Append::default()
        });
        EncodedCommands::new(&[Command {
            group: Bytes::from_static(group),
            op: Some(op),
        }])
        .flow()
    };
    let ann = of(&[7; 16], &[1; 16]);
    assert_eq!(ann, of(&[7; 16], &[1; 16]));
    let (bob, elsewhere) = (of(&[8; 16], &[1; 16]), of(&[7; 16], &[2; 16]));
    assert!(ann.0 == bob.0 && ann.1 != bob.1);
    assert!(ann.0 != elsewhere.0 && ann.1 == elsewhere.1);
    // Appends without a sender in two groups, and commands without a group.
    assert_ne!(of(&[], &[1; 16]), of(&[], &[2; 16]));
    assert_eq!(of(&[], &[]), EncodedCommands::new(&[ack(1)]).flow());
}

#[test]
fn commands_from_another_node_are_the_same_as_local_ones() {
    let local = EncodedCommands::new(&[append(900), ack(1), append(1_700)]);
    let received = EncodedCommands::checked(local.to_bytes()).expect("valid");
    assert_eq!((received.count(), received.flow()), (3, local.flow()));
    assert_eq!(received.ahead_of(1_000), 700);
    assert_eq!(received.to_bytes(), local.to_bytes());
}

#[test]
fn bytes_that_would_damage_a_payload_are_refused() {
    let code = |bytes: &[u8]| {
        let checked = EncodedCommands::checked(Bytes::copy_from_slice(bytes));
        checked.expect_err("not valid").code
    };
    let valid = EncodedCommands::new(&[append(5)]).to_bytes();
    for len in 0..valid.len() {
        assert_eq!(code(&valid[..len]), Code::Invalid, "{len} bytes");
    }
    let zero_stamp = [9, 0, 0, 0, 0, 0, 0, 0, 0];
    assert_eq!(code(&[&valid[..], &zero_stamp].concat()), Code::Invalid);
    let malformed_command = [0x12, 1, 0xff];
    assert_eq!(code(&malformed_command), Code::Invalid);
    let many = EncodedCommands::new(&vec![ack(1); limits::BATCH_COMMANDS + 1]);
    assert_eq!(code(&many.to_bytes()), Code::TooLarge);
}

#[test]
fn each_caller_gets_its_part_of_the_outcomes() {
    let outcome = |seq| Outcome {
        // An empty outcome has a place too.
        result: (seq != 2).then(|| {
            outcome::Result::Committed(Committed {
                seq,
                ..Committed::default()
            })
        }),
    };
    let outcomes: Vec<_> = (1..=5).map(outcome).collect();
    let all = Outcomes {
        outcomes: outcomes.clone(),
    };
    let mut encoded = Bytes::from(all.encode_to_vec());
    for (count, part) in [(2, 0..2), (1, 2..3), (4, 3..5), (1, 5..5)] {
        let taken = Outcomes::decode(split_outcomes(&mut encoded, count)).expect("outcomes");
        assert_eq!(taken.outcomes, outcomes[part]);
    }
}
