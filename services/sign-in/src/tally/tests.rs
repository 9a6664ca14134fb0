use super::*;
use crate::passkeys::PasskeyError;

#[test]
fn each_failure_of_a_person_counts_and_an_outage_does_not() {
    let tally = Tally::default();
    let codes = [Code::TooManyRequests, Code::UserDisabled, Code::Unavailable];
    let own = [Refusal::WrongPassword, PasskeyError::Unknown.into()];
    for refusal in own.into_iter().chain(codes.map(Refusal::from)) {
        tally.refused(&refusal, None);
    }
    assert!(tally.failures().eq(REASONS.map(|reason| (reason, 1))));
    assert!(tally.takes_entry(Code::TooManyRequests, None));
    assert!(!tally.takes_entry(Code::Unavailable, None));
}

#[test]
fn one_address_does_not_use_up_the_entries_of_all() {
    let (budget, now) = (Budget::new((2, 5), Duration::from_hours(1)), Instant::now());
    let taken = |number| {
        let client = Some(IpAddr::from([192, 0, 2, number]));
        (0..10).filter(|_| budget.lock().take(client, now)).count()
    };
    assert_eq!([1, 2, 3, 4].map(taken), [2, 2, 1, 0]);
}
