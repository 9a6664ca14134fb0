use super::*;

fn address(text: &str) -> IpAddr {
    text.parse().expect("an address")
}

#[test]
fn no_address_takes_more_than_its_share() {
    let origins = Arc::new(Origins::default());
    let enter = |from, most| origins.enter(address(from), most);
    let held: Vec<_> = (0..3).map(|_| enter("192.0.2.1", 3).unwrap()).collect();
    assert!(enter("192.0.2.1", 3).is_none());
    assert!(enter("::ffff:192.0.2.1", 3).is_none(), "the same address");
    assert!(enter("192.0.2.2", 3).is_some());
    assert!(enter("192.0.2.1", 4).is_some(), "the limit is higher");
    drop(held);
    assert!(origins.pending.lock().is_empty());
}

/// Otherwise the next address would be rejected before it is counted, and the first
/// address would have no limit.
#[test]
fn a_single_address_leaves_room_for_others() {
    let origins = Arc::new(Origins::default());
    let enter = |from, crowded| origins.enter(address(from), origins.most(16, crowded));
    let mut held: Vec<_> = std::iter::from_fn(|| enter("192.0.2.1", true)).collect();
    assert_eq!(held.len(), 14);
    held.extend(std::iter::from_fn(|| enter("192.0.2.2", true)));
    assert_eq!(held.len(), 16);
    held.truncate(13);
    assert!(
        enter("192.0.2.1", false).is_some(),
        "no other connection waits"
    );
}

#[test]
fn an_ipv6_network_counts_as_one_and_this_machine_not_at_all() {
    let origins = Arc::new(Origins::default());
    let _one = origins.enter(address("2001:db8::1"), 1).unwrap();
    assert!(origins.enter(address("2001:db8::2"), 1).is_none());
    assert!(origins.enter(address("2001:db8:0:1::2"), 1).is_some());
    for here in ["127.0.0.1", "::1"] {
        let all: Vec<_> = (0..9).map(|_| origins.enter(address(here), 1)).collect();
        assert!(all.iter().all(Option::is_some));
    }
}
