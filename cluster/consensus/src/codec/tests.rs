use bytes::Bytes;
use openraft::EntryPayload;

use super::{decode_entry, decode_record, encode_entry, encode_record};
use crate::types::{Command, Entry, LogId, Membership, SnapshotMeta, StoredMembership, Vote};

fn entry(payload: crate::types::Payload) -> Entry {
    Entry {
        log_id: LogId::new_term_index(7, 42),
        payload,
    }
}

#[test]
fn entries_survive_a_round_trip() {
    let membership = Membership::new_with_defaults(vec![[1, 2, 3].into()], [4]);
    for payload in [
        EntryPayload::Blank,
        EntryPayload::Normal(Command {
            proposer: 9,
            data: Bytes::from_static(b"payload"),
        }),
        EntryPayload::Normal(Command {
            proposer: 0,
            data: Bytes::new(),
        }),
        EntryPayload::Membership(membership),
    ] {
        let entry = entry(payload);
        let bytes = encode_entry(&entry).unwrap();
        assert_eq!(decode_entry(42, bytes).unwrap(), entry);
    }
}

#[test]
fn a_decoded_payload_shares_memory() {
    let bytes = encode_entry(&entry(EntryPayload::Normal(Command {
        proposer: 1,
        data: Bytes::from(vec![5; 100]),
    })))
    .unwrap();
    let within = bytes.as_ptr_range();
    let EntryPayload::Normal(command) = decode_entry(42, bytes).unwrap().payload else {
        panic!("a command was encoded");
    };
    assert!(within.contains(&command.data.as_ptr()));
}

#[test]
fn damaged_bytes_are_errors() {
    let good = encode_entry(&entry(EntryPayload::Blank)).unwrap();
    for cut in 0..good.len() {
        assert!(decode_entry(42, good.slice(..cut)).is_err());
    }
    let mut wrong = good.to_vec();
    wrong[0] = 9;
    assert!(decode_entry(42, wrong.clone().into()).is_err());
    wrong[0] = 1;
    wrong[1] = 9;
    assert!(decode_entry(42, wrong.into()).is_err());
}

#[test]
fn records_have_the_bytes_of_released_versions() {
    let voters = Membership::new_with_defaults(vec![[1, 2].into()], [4]);
    let applied = SnapshotMeta {
        last_log_id: Some(LogId::new_term_index(7, 42)),
        last_membership: StoredMembership::new(Some(LogId::new_term_index(3, 9)), voters),
    };
    // Version, last entry, entry of the members, sets of voters, nodes, empty id of the snapshot.
    let bytes = vec![1_u8, 1, 7, 42, 1, 3, 9, 1, 2, 1, 2, 3, 1, 2, 4, 0];
    assert_eq!(encode_record(&applied).unwrap(), bytes);
    let read: SnapshotMeta = decode_record("the position", &bytes).unwrap();
    assert_eq!(read, applied);
    let vote = encode_record(&Vote::new_committed(3, 2)).unwrap();
    assert_eq!(vote, vec![1_u8, 3, 1, 2, 1]);
}

#[test]
fn records_carry_a_version() {
    let vote = Vote::new_committed(3, 2);
    let bytes = encode_record(&vote).unwrap();
    assert_eq!(decode_record::<Vote>("vote", &bytes).unwrap(), vote);
    assert!(decode_record::<Vote>("vote", &[]).is_err());
    assert!(decode_record::<Vote>("vote", &[2, 0]).is_err());
    let error = decode_record::<Vote>("vote", &bytes[..1]).unwrap_err();
    assert_eq!(error.to_string(), "vote: the data is truncated");
}
