use bytes::Bytes;
use openraft::EntryPayload;
use openraft::raft::{AppendEntriesRequest, AppendError, VoteRequest, VoteResponse};

use super::{AppendAnswer, decode, decode_append, decode_vote, encode, encode_append, encode_vote};
use crate::types::{Command, Entry, LogId, Types, Vote};

fn request() -> AppendEntriesRequest<Types> {
    let entry = |index, payload| Entry {
        log_id: LogId::new_term_index(4, index),
        payload,
    };
    let command = Command {
        proposer: 2,
        data: Bytes::from_static(b"one"),
    };
    AppendEntriesRequest {
        vote: Vote::new_committed(4, 2),
        prev_log_id: Some(LogId::new_term_index(3, 9)),
        leader_commit: Some(LogId::new_term_index(3, 8)),
        entries: vec![
            entry(10, EntryPayload::Blank),
            entry(11, EntryPayload::Normal(command)),
        ],
    }
}

#[test]
fn appends_survive_a_round_trip() {
    let mut request = request();
    for entries in [request.entries.clone(), Vec::new()] {
        request.entries = entries;
        let read = decode_append(encode_append(&request).unwrap()).unwrap();
        assert_eq!(read.vote, request.vote);
        assert_eq!(read.prev_log_id, request.prev_log_id);
        assert_eq!(read.leader_commit, request.leader_commit);
        assert_eq!(read.entries, request.entries);
    }
}

#[test]
fn answers_to_appends_have_the_bytes_of_released_versions() {
    let mut request = request();
    let conflict = AppendError::Conflict {
        log_id: LogId::new_term_index(3, 9),
        hint: None,
    };
    let higher = AppendError::HigherVote(Vote::new_committed(5, 3));
    for (result, bytes) in [
        (Ok(Some(LogId::new_term_index(4, 11))), vec![0_u8]),
        (Err(conflict), vec![2]),
        (Err(higher), vec![3, 5, 1, 3, 1]),
    ] {
        assert_eq!(encode(&AppendAnswer::of(&result)).unwrap(), bytes);
        let answer: AppendAnswer = decode(&bytes).unwrap();
        assert_eq!(answer.result_of(&request).unwrap(), result);
    }
    request.prev_log_id = None;
    assert!(AppendAnswer::Conflict.result_of(&request).is_err());
}

#[test]
fn votes_have_the_bytes_of_released_versions() {
    let (leader, last) = (Vote::new_committed(4, 1), Some(LogId::new_term_index(3, 9)));
    let mut request = VoteRequest::<Types>::new(Vote::new(5, 2), last);
    for (from, flag) in [(None, 0_u8), (Some(leader), 1)] {
        request.leadership_transfer_from = from;
        let bytes = vec![5, 1, 2, 0, 1, 3, 9, flag];
        assert_eq!(encode_vote(&request).unwrap(), bytes);
        assert_eq!(decode_vote(&bytes, leader).unwrap(), request);
    }
    let granted = VoteResponse::<Types>::new(request.vote, last, true);
    assert_eq!(encode(&granted).unwrap(), vec![5_u8, 1, 2, 0, 1, 1, 3, 9]);
}

#[test]
fn truncated_or_reordered_appends_are_errors() {
    let whole = encode_append(&request()).unwrap();
    let ends = [12 + 14, 12 + 14 + 3].map(|len| whole.len() - len);
    for cut in 0..whole.len() {
        // A message that ends after the header or after an entry is complete.
        if !ends.contains(&cut) && cut != whole.len() - (12 + 14 + 12 + 14 + 3) {
            assert!(
                decode_append(whole.slice(..cut)).is_err() || ends.contains(&cut),
                "{cut}"
            );
        }
    }
    let mut request = request();
    request.entries.swap(0, 1);
    assert!(decode_append(encode_append(&request).unwrap()).is_err());
}
