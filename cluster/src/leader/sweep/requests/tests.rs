use folkmoot_wire::proto::ContactHalf;

use super::{ContactValue, Hlc, open_request};

#[test]
fn friends_and_requests_of_other_times_stay() {
    for (ms, mine, theirs, goes) in [
        (15, true, false, true),
        (15, true, true, false),
        (15, false, true, false),
        (9, true, false, false),
        (21, true, false, false),
    ] {
        let half = |wants| ContactHalf {
            hlc: Hlc::from_parts(ms, 0).as_u64(),
            wants,
            ..ContactHalf::default()
        };
        let contact = ContactValue {
            mine: Some(half(mine)),
            theirs: Some(half(theirs)),
            ..ContactValue::default()
        };
        assert_eq!(open_request(&contact, &(10..=20)).is_some(), goes);
    }
}
