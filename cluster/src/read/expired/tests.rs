use std::sync::Arc;

use bytes::Bytes;
use folkmoot_chat::rows::digest_key;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_replication::reconcile::RowSums;
use folkmoot_storage::{Batch, Indexed, MemStore, Table, keys, value};
use folkmoot_wire::proto::{FetchLog, FetchMessages, GetMessages, Kind, RetentionLimits, Row, row};
use folkmoot_wire::{RegionId, Slot, entry};

use super::*;

const CLUSTER: [u8; 16] = *b"sixteen bytes ok";
/// What is from the first 50 ms has expired.
const CHECK: ExpiryCheck = ExpiryCheck {
    now_ms: 1_050,
    limits: Some(RetentionLimits {
        keep_ms: 1_000,
        at_least_ms: 0,
        dissolved_ms: 0,
        former: None,
    }),
};

/// An expired message, a young one and an old import, and then an edit of each.
fn copy() -> (Place, LocalReads, Vec<SealedEntry>) {
    let group = GroupId::new(RegionId(0), Slot(1), [9; 11]);
    let (mut batch, mut entries) = (Batch::new(), Vec::new());
    let mut chain = entry::genesis(&CLUSTER, &group);
    let times = [(10, 0), (60, 0), (61, 5), (70, 0), (71, 0), (72, 0)];
    for (seq, (ms, said_ms)) in (1_u64..).zip(times) {
        let kind = if seq > 3 { Kind::Edit } else { Kind::Message };
        let header = EntryHeader {
            seq,
            hlc: Hlc::from_parts(ms, 0).as_u64(),
            said_ms,
            kind: kind as i32,
            target: seq.saturating_sub(3),
            ..EntryHeader::default()
        };
        let salt = Bytes::from_static(&[0; entry::SALT_LEN]);
        let sealed = entry::seal(&chain, &header, salt, "text".into());
        chain = entry::chain_from(&sealed.chain).unwrap();
        let key = keys::log::key(&group, seq);
        batch.put(Table::Log, key, value::encode_value(&sealed));
        entries.push(sealed);
    }
    let head = Head {
        seq: 6,
        chain: Bytes::copy_from_slice(&chain),
        ..Head::default()
    };
    let key = keys::heads::key(&group);
    batch.put(Table::Heads, key, value::encode_value(&head));
    let row = Row {
        key: RowKey::Group.to_bytes(),
        value: Some(row::Value::Group(GroupValue {
            imported: true,
            ..GroupValue::default()
        })),
    };
    let key = keys::rows::key(&group, &RowKey::Group);
    batch.put(Table::Rows, key, value::encode_value(&row));
    let store = Indexed::over(Arc::new(MemStore::new())).unwrap();
    let (store, sums) = RowSums::over(store, digest_key(&CLUSTER));
    store.write(batch).unwrap();
    let reads = LocalReads::new(store, sums, CLUSTER);
    (Place::of_origin(group), reads, entries)
}

fn with_text(entries: &[SealedEntry]) -> Vec<u64> {
    let entries = entries.iter().filter(|entry| !entry.is_erased());
    entries.map(|it| it.decode_header().unwrap().seq).collect()
}

#[test]
fn expired_messages_and_their_edits_have_no_text_in_any_answer() {
    let (place, reads, entries) = copy();
    let page = |expiry| {
        let fetch = FetchLog {
            limit: 10,
            max_bytes: 1_000_000,
            expiry,
            ..FetchLog::default()
        };
        with_text(&reads.fetch_log(&place, &fetch).unwrap().entries)
    };
    assert_eq!(page(Some(CHECK)), [2, 5]);
    // A hold keeps all of them for the operator.
    assert_eq!(page(None), [1, 2, 3, 4, 5, 6]);

    let fetch = FetchMessages {
        wanted: Some(GetMessages {
            seqs: vec![1, 2, 3],
            ..GetMessages::default()
        }),
        expiry: Some(CHECK),
        ..FetchMessages::default()
    };
    let found = reads.messages(&place, &fetch).unwrap();
    assert_eq!(with_text(&found.entries), [2]);
    assert_eq!(with_text(&found.changes), [5]);

    let push = GroupPush {
        group: place.group.to_bytes(),
        entries: entries[3..].to_vec(),
        ..GroupPush::default()
    };
    let shown = reads.without_expired_edits(&[push], |_| (place, CHECK));
    assert_eq!(with_text(&shown.unwrap()[0].entries), [5]);
}
