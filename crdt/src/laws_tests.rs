//! The merge laws of cursors, counts, members and registers, as properties. Small value
//! ranges often produce equal keys with different content.

use proptest::prelude::{any, prop_assert, prop_assert_eq, proptest};
use proptest::strategy::Strategy;

use crate::counts::Running;
use crate::cursor::Cursor;
use crate::hlc::Hlc;
use crate::member::{Authority, Member, Role, SelfPart, Status};

fn cursor() -> impl Strategy<Value = Cursor> {
    (0u64..4, 0u64..4, 0u64..3).prop_map(|(seq, count, at_all)| Cursor { seq, count, at_all })
}

fn member() -> impl Strategy<Value = Member> {
    let authority = (
        0u64..3,
        0u64..3,
        0i32..4,
        0i32..5,
        proptest::array::uniform7(0u64..3),
        any::<bool>(),
    )
        .prop_map(|(seq, quiet, status, role, rest, only_added)| {
            let [
                muted_until_ms,
                visible_from,
                cursor_base,
                posted_ms,
                changed_seq,
                banned_until_ms,
                removed_from_call,
            ] = rest;
            Authority {
                seq,
                quiet,
                status: Status::from_number(status).unwrap_or_default(),
                role: Role::from_number(role).unwrap_or_default(),
                muted_until_ms,
                visible_from,
                cursor_base,
                posted_ms,
                changed_seq,
                only_added,
                banned_until_ms,
                removed_from_call,
                banned_as_member: banned_until_ms == 1,
                added_by_team: posted_ms == 1,
                removed_by_team: cursor_base == 1,
            }
        });
    let own = (0u64..3, 0u32..3, "[ab]{0,2}", any::<[bool; 3]>(), 0..4i32).prop_map(
        |(hlc, node, nick, [muted, pinned, hidden], notify)| SelfPart {
            hlc: Hlc::from_u64(hlc),
            node,
            nick,
            muted,
            pinned,
            hidden,
            notify,
        },
    );
    (authority, own).prop_map(|(authority, own)| Member { authority, own })
}

macro_rules! merge_laws {
    ($name:ident, $strategy:expr, $merge:expr) => {
        proptest! {
            #[test]
            fn $name(a in $strategy, b in $strategy, c in $strategy) {
                let merge = $merge;
                prop_assert_eq!(merge(&a, &b), merge(&b, &a), "commutative");
                prop_assert_eq!(
                    merge(&merge(&a, &b), &c),
                    merge(&a, &merge(&b, &c)),
                    "associative"
                );
                prop_assert_eq!(merge(&a, &a), a.clone(), "idempotent");
                prop_assert_eq!(merge(&merge(&a, &b), &b), merge(&a, &b), "absorbs");
            }
        }
    };
}

merge_laws!(cursors_merge, cursor(), Cursor::merge);
merge_laws!(members_merge, member(), Member::merge);

proptest! {
    #[test]
    fn a_cursor_never_moves_back(a in cursor(), b in cursor()) {
        let merged = a.merge(&b);
        prop_assert_eq!(merged.seq, a.seq.max(b.seq));
        prop_assert!(merged == a || merged == b);
    }

    #[test]
    fn the_parts_of_a_member_merge_independently(a in member(), b in member()) {
        let merged = a.merge(&b);
        prop_assert_eq!(merged.authority.seq, a.authority.seq.max(b.authority.seq));
        prop_assert_eq!(
            (merged.own.hlc, merged.own.node),
            (a.own.hlc, a.own.node).max((b.own.hlc, b.own.node))
        );
        if a.authority.seq > b.authority.seq {
            prop_assert_eq!(merged.authority, a.authority);
        }
        if (a.own.hlc, a.own.node) > (b.own.hlc, b.own.node) {
            prop_assert_eq!(merged.own, a.own);
        }
    }

    #[test]
    fn unread_counts_the_countable_entries_after_the_cursor(
        log in proptest::collection::vec(any::<(bool, bool)>(), 1..50),
        at in any::<proptest::sample::Index>(),
    ) {
        let mut counts = vec![Running::default()];
        for (countable, all) in &log {
            counts.push(counts[counts.len() - 1].advance(*countable, *all));
        }
        let read = at.index(log.len() + 1);
        let cursor = counts[read].cursor(read as u64);
        let head = counts[log.len()];
        let after = &log[read..];
        prop_assert_eq!(head.count - cursor.count, after.iter().filter(|e| e.0).count() as u64);
        prop_assert_eq!(
            head.at_all - cursor.at_all,
            after.iter().filter(|e| e.1).count() as u64
        );
    }
}

#[test]
fn numbers_of_statuses_and_roles_round_trip() {
    for number in -2..8 {
        if let Some(status) = Status::from_number(number) {
            assert_eq!(status as i32, number);
        }
        if let Some(role) = Role::from_number(number) {
            assert_eq!(role as i32, number);
        }
    }
    assert_eq!(Status::from_number(4), None);
    assert_eq!(Role::from_number(5), None);
    assert!(Role::Owner > Role::Admin && Role::Admin > Role::Member);
}
