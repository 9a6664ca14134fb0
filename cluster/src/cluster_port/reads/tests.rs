use std::future::ready;

use folkmoot_wire::{RegionId, Slot, UserId};

use super::*;

fn member(n: u8) -> Row {
    Row {
        key: RowKey::Member(UserId::new(RegionId(0), Slot(1), [n; 11])).to_bytes(),
        value: None,
    }
}

/// Requests the two members after the first one from a home that refuses with `code`.
async fn page_after_refusal(sorted: Sorted, code: Code) -> Result<FoundMembers, Code> {
    let wanted = MembersWanted {
        sorted,
        after: member(1).key,
        limit: 2,
    };
    let read = |all: RowsWanted| {
        assert_eq!(all.kind, Some(RowKind::Member));
        let later = (1..=5).map(member).filter(|row| row.key > all.after);
        let rows: Vec<Row> = later.take(all.limit as usize).collect();
        let next = rows.last().unwrap().key.clone();
        ready(Ok((rows, next)))
    };
    let page = fall_back_to_rows(&wanted, code.into(), read).await;
    page.map_err(|fault| fault.code)
}

#[tokio::test]
async fn only_bans_fall_back_to_the_rows_of_a_home_without_their_index() {
    // A node of release 58b039a answers `invalid` to an order that it does not know.
    let page = page_after_refusal(Sorted::Banned, Code::Invalid).await;
    let page = page.unwrap();
    assert_eq!(page.rows, [member(2), member(3)]);
    assert_eq!(page.next, member(3).key);

    for (sorted, code) in [
        (Sorted::Banned, Code::Unavailable),
        (Sorted::Banned, Code::Moved),
        (Sorted::Role(1), Code::Invalid),
        (Sorted::Nick("ann".into()), Code::Invalid),
    ] {
        assert_eq!(page_after_refusal(sorted, code).await, Err(code));
    }
}
