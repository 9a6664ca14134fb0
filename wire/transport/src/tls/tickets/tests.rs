use super::*;

#[test]
fn a_ticket_works_once_and_the_oldest_go() {
    let tickets = Tickets::new(4);
    for ticket in 0..5 {
        assert!(tickets.put(vec![ticket], ALPN_CLIENT.to_vec()));
    }
    let take_all = || [0, 1, 2, 3, 4].map(|ticket| tickets.take(&[ticket]).is_some());
    assert_eq!(take_all(), [false, false, true, true, true]);
    assert_eq!(take_all(), [false; 5]);
}
