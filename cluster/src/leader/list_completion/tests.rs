use folkmoot_wire::proto::{MemberAuthority, MemberStatus, MemberValue, Row, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{RegionId, Slot, UserId};

use super::{author, current_member};

#[test]
fn a_member_without_a_nick_belongs_to_a_pair_and_a_banned_id_to_nothing() {
    let user = UserId::new(RegionId(1), Slot(2), [3; 11]);
    let without_nick = |status: MemberStatus| Row {
        key: RowKey::Member(user).to_bytes(),
        value: Some(row::Value::Member(MemberValue {
            authority: Some(MemberAuthority {
                status: status as i32,
                ..MemberAuthority::default()
            }),
            self_: None,
        })),
    };
    assert_eq!(
        current_member(without_nick(MemberStatus::Member)),
        Some(user)
    );
    assert_eq!(current_member(without_nick(MemberStatus::Banned)), None);
    assert_eq!(author(without_nick(MemberStatus::Banned)), None);
}
