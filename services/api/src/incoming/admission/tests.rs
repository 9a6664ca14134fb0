use std::net::Ipv6Addr;

use folkmoot_wire::{RegionId, Slot};

use super::*;

#[test]
fn guesses_have_a_limit_that_spares_known_webhooks() {
    let (admission, now) = (Admission::new(), Instant::now());
    let group = GroupId::new(RegionId(1), Slot(1), [1; 11]);
    let hash = |number: u16| Bytes::copy_from_slice(&number.to_be_bytes());
    let admits = |secret, network, host| {
        let caller = Ipv6Addr::new(0x2001, 0xdb8, 0, network, 0, 0, 0, host).into();
        admission.admit(group, &hash(secret), caller, now).is_ok()
    };
    admission.learn(group, &hash(0), true);
    assert_eq!((1..100).filter(|n| admits(*n, 0, *n)).count(), 60);
    assert_eq!((1..2_000).filter(|n| admits(*n, *n, 1)).count(), 1_000 - 60);
    assert_eq!((0..100).filter(|_| admits(0, 0, 1)).count(), 60);
}
