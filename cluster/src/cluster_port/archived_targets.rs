//! Adds the headers of archived messages to the commands that reply to, edit or close them. Apply
//! must know their authors, but never reads the archive's bucket.
//!
//! Unlike for a recall, this happens before the proposal, so the messages of a device keep their
//! order. If the archive does not answer, a reply is still committed, but does not name the author.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_ports::ReadPort;
use folkmoot_wire::limits::retention::HEADERS_WAIT_MS;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{Append, EntryHeader, Kind};
use folkmoot_wire::{Fault, GroupId};
use prost::Message;
use tokio::time::timeout;

use super::NodePort;

/// The seqs of up to two messages whose authors are needed to apply a command. An unused element is
/// 0.
fn targets(op: &Op) -> [u64; 2] {
    match (op, op.append()) {
        (Op::ClosePoll(close), _) => [close.seq, 0],
        (_, Some(append)) if append.kind == Kind::Edit as i32 => [append.target, 0],
        (_, Some(append)) if append.kind != Kind::Recall as i32 => [append.thread, append.reply_to],
        _ => [0, 0],
    }
}

pub(super) fn append_of(op: &mut Op) -> Option<&mut Append> {
    match op {
        Op::Append(append) => Some(append),
        Op::ForApplication(asked) => asked.append.as_mut(),
        Op::Reported(reported) => match &mut reported.for_application {
            Some(asked) => asked.append.as_mut(),
            None => reported.append.as_mut(),
        },
        _ => None,
    }
}

/// Gives a command the encoded headers of its [`targets`], as far as they are in `found`.
fn attach(op: &mut Op, found: &BTreeMap<u64, Bytes>) {
    let seqs = BTreeSet::from(targets(op));
    let headers = seqs.iter().filter_map(|seq| found.get(seq).cloned());
    let headers: Vec<Bytes> = headers.collect();
    if headers.is_empty() {
        return;
    }
    if let Op::ClosePoll(close) = op {
        close.archived_headers = headers;
    } else if let Some(append) = append_of(op) {
        append.hold_check.get_or_insert_default().archived_headers = headers;
    }
}

impl NodePort {
    /// Whether a command may refer to an archived message. Always false in a cluster that never had
    /// an archive. Otherwise the local replica decides, so a reply to a message that is not
    /// archived waits for no other node, even while its home is unreachable.
    pub(super) fn may_name_archived(&self, group: &GroupId, ops: &[Op]) -> bool {
        if ops.iter().all(|op| targets(op) == [0, 0]) {
            return false;
        }
        let placement = self.view.placement();
        let retention = placement.state().retention.as_ref();
        if retention.is_none_or(|retention| retention.archive.is_none()) {
            return false;
        }
        let home = self.view.home_in(group, &placement);
        let head = home.and_then(|shard| self.read_router.followed_head(shard, group));
        head.is_none_or(|head| {
            ops.iter()
                .flat_map(targets)
                .any(|seq| head.is_archived(seq))
        })
    }

    pub(super) async fn add_archived_headers(&self, group: GroupId, ops: &mut [Op]) {
        let seqs: BTreeSet<u64> = ops.iter().flat_map(targets).collect();
        let wait = Duration::from_millis(HEADERS_WAIT_MS);
        if let Ok(Ok(found)) = timeout(wait, self.archived_headers(group, seqs)).await {
            for op in ops {
                attach(op, &found);
            }
        }
    }

    /// The encoded headers of those entries that are archived, by seq.
    async fn archived_headers(
        &self,
        group: GroupId,
        mut seqs: BTreeSet<u64>,
    ) -> Result<BTreeMap<u64, Bytes>, Fault> {
        let head = self.head(group).await?.unwrap_or_default();
        seqs.retain(|seq| head.is_archived(*seq));
        let (seqs, mut found) = (Vec::from_iter(seqs), BTreeMap::new());
        for header in self.headers(group, &head, &seqs).await? {
            let header = EntryHeader {
                nick: String::new(),
                ..header
            };
            found.insert(header.seq, Bytes::from(header.encode_to_vec()));
        }
        Ok(found)
    }
}
