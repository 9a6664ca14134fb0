use folkmoot_wire::{RegionId, Slot};

use super::*;

#[test]
fn a_group_whose_row_cannot_be_read_may_have_a_period() {
    let group = GroupId::new(RegionId(1), Slot(5), [1; 11]);
    let may_expire = |row| may_have_period(&group, row, &RetentionLimits::default());
    assert!(may_expire(Err(Code::Unavailable.into())));
    assert!(!may_expire(Err(Code::NotFound.into())));
    assert!(!may_expire(Ok(None)));
}
