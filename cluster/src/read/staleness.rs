//! Rejects outdated answers about members. If the leader is unreachable, the answer may come from a
//! lagging voter that does not know yet that a user was removed.

use folkmoot_wire::proto::{Head, Row, RowPage, row};

/// The minimum state that an answer about a member must have to be accepted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct StalenessBound {
    /// The seq of the last local entry or the seq in the local member row, whichever is higher.
    seq: u64,
    /// The version of the local member row, as `member_version` gives it.
    at: (u64, u64, u64),
}

impl StalenessBound {
    pub(crate) fn of(head: Option<&Head>, row: Option<&Row>) -> Self {
        let (seq, at) = (head.map_or(0, |head| head.seq), member_version(row));
        Self {
            seq: seq.max(at.0),
            at,
        }
    }

    /// Whether the answer is new enough. It compares seqs, which keep counting when a group moves
    /// to another shard, and not the versions of heads, which do not.
    pub(crate) fn is_met_by(&self, answer: &RowPage) -> bool {
        let row = answer.rows.first();
        let seq = answer.head.as_ref().map_or(0, |head| head.seq);
        seq >= self.seq && (row.is_none() || member_version(row) >= self.at)
    }
}

/// The version of a member row: its `(seq, quiet, removed_from_call)`, of which the higher wins a
/// merge. All zeros if there is no such row.
fn member_version(row: Option<&Row>) -> (u64, u64, u64) {
    match row.and_then(|row| row.value.as_ref()) {
        Some(row::Value::Member(value)) => {
            let authority = value.authority.as_ref();
            authority.map_or((0, 0, 0), |row| (row.seq, row.quiet, row.removed_from_call))
        }
        _ => (0, 0, 0),
    }
}
