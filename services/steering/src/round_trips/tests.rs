use super::*;

const HERE: RegionId = RegionId(1);
const THERE: RegionId = RegionId(2);

fn network(number: u64) -> Network {
    Network::from_number(number).unwrap()
}

#[test]
fn a_liar_among_honest_clients_changes_nothing() {
    let mut trips = RoundTrips::default();
    for ms in [21, 19, 1, 20, 2_000] {
        assert!(trips.measured(network(7), HERE, ms));
    }
    assert_eq!(trips.ms(network(7), HERE), Some(20));
    assert_eq!(trips.ms(network(7), THERE), None);
    assert_eq!(trips.ms(network(8), HERE), None);
    for impossible in [2_001, 65_537, u32::MAX] {
        assert!(!trips.measured(network(7), HERE, impossible));
    }
    assert!(trips.measured(network(9), HERE, 0));
    assert_eq!(trips.ms(network(9), HERE), Some(1));
}

#[test]
fn medians_travel_once_to_other_nodes() {
    let (mut here, mut there) = (RoundTrips::default(), RoundTrips::default());
    for ms in [30, 32, 31] {
        here.measured(network(7), HERE, ms);
    }
    here.measured(network(8), THERE, 90);
    let mut sent = here.take_changed(1);
    sent.extend(here.take_changed(9));
    assert_eq!((sent.len(), here.take_changed(9)), (2, Vec::new()));
    for median in sent {
        assert!(there.told(median));
    }
    assert_eq!(there.ms(network(7), HERE), Some(31));
    assert_eq!(there.take_changed(9), Vec::new());
    // Its own clients know better once there are three of them.
    there.measured(network(7), HERE, 50);
    assert_eq!(there.ms(network(7), HERE), Some(31));
    there.measured(network(7), HERE, 52);
    there.measured(network(7), HERE, 51);
    assert_eq!(there.ms(network(7), HERE), Some(51));
}

#[test]
fn one_wrong_measurement_does_not_last() {
    let (mut here, mut there) = (RoundTrips::default(), RoundTrips::default());
    // The device was busy when it measured the first time.
    here.measured(network(7), HERE, 900);
    here.take_changed(9).into_iter().for_each(|median| {
        there.told(median);
    });
    assert_eq!(there.ms(network(7), HERE), Some(900));
    // The next client measures again, and its measurement counts at once.
    assert!(!there.is_certain(network(7), HERE));
    there.measured(network(7), HERE, 12);
    assert_eq!(there.ms(network(7), HERE), Some(12));
    here.measured(network(7), HERE, 12);
    assert_eq!(here.ms(network(7), HERE), Some(12));
}

#[test]
fn memory_is_bounded_and_keeps_what_is_in_use() {
    let mut trips = RoundTrips::with_networks(100);
    for number in 0..10_000 {
        trips.measured(network(number), HERE, 10);
        trips.measured(network(3), THERE, 20);
    }
    assert!(trips.new.len() + trips.old.len() <= 100);
    assert_eq!(trips.ms(network(3), THERE), Some(20));
    assert_eq!(trips.ms(network(9_999), HERE), Some(10));
    assert_eq!(trips.ms(network(5_000), HERE), None);
    for region in 0..100 {
        trips.measured(network(3), RegionId(region), 10);
        trips.measured(network(3), THERE, 20);
    }
    assert_eq!(trips.new[&network(3)].len(), REGIONS_MAX);
    assert_eq!(trips.ms(network(3), THERE), Some(20));
}
