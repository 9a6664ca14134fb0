use super::*;

/// How many of these attempts are allowed.
fn allowed(guesses: &Guesses, now: Instant, attempt: impl Fn(u8) -> Attempt) -> usize {
    let is_allowed = |number: &u8| guesses.count(&attempt(*number), now).is_ok();
    (0..200).filter(is_allowed).count()
}

fn from(name: &[u8], address: &str) -> Attempt {
    Attempt::for_account(name, address.parse().ok())
}

#[test]
fn a_guesser_waits_and_the_person_does_not() {
    let (guesses, now) = (Guesses::default(), Instant::now());
    let guess = |number| from(b"ann", &format!("2001:db8::{number}"));
    assert_eq!(allowed(&guesses, now, guess), 5);
    let refused = guesses.count(&guess(0), now).unwrap_err();
    assert_eq!(refused.retry_after_ms, 60_000);
    let own = from(b"ann", "192.0.2.1");
    for _ in 0..100 {
        assert_eq!(guesses.count(&own, now), Ok(()));
        guesses.forgive(&own);
    }
    assert_eq!(allowed(&guesses, now + Duration::from_secs(60), guess), 1);
}

#[test]
fn many_addresses_and_many_names_have_limits_too() {
    let (guesses, now) = (Guesses::default(), Instant::now());
    let many_addresses = |number| from(b"ann", &format!("192.0.2.{number}"));
    assert_eq!(allowed(&guesses, now, many_addresses), 50);
    assert_eq!(allowed(&guesses, now, |n| from(&[n], "198.51.100.1")), 50);
    assert_eq!(allowed(&guesses, now, |n| from(&[n, n], "unknown")), 200);
}
