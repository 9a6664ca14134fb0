use super::*;

type Limiter = RateLimiter<u32, Duration>;

fn ms(ms: u64) -> Duration {
    Duration::from_millis(ms)
}

fn ten_a_second() -> Limiter {
    Limiter::new(10, ms(1_000), Keys::ForgetBeyond(8))
}

fn take_all(limiter: &mut Limiter, key: u32, now: Duration) -> usize {
    (0..100)
        .filter(|_| limiter.take(key, 1, now).is_ok())
        .count()
}

#[test]
fn each_key_has_a_burst_and_then_a_rate() {
    let mut limiter = ten_a_second();
    assert_eq!(take_all(&mut limiter, 1, ms(0)), 10);
    assert_eq!(take_all(&mut limiter, 2, ms(0)), 10);
    assert_eq!(limiter.used(&1, ms(350)), 7);
    assert_eq!(take_all(&mut limiter, 1, ms(350)), 3);
    assert_eq!(take_all(&mut limiter, 1, ms(9_000)), 10);
}

#[test]
fn the_wait_is_exact_even_if_the_amount_does_not_divide_the_period() {
    let mut limiter = Limiter::new(7, ms(1_000), Keys::ForgetBeyond(8));
    assert_eq!(take_all(&mut limiter, 1, ms(0)), 7);
    let (wait, moment) = (limiter.wait(&1, 3, ms(0)), Duration::from_nanos(1));
    assert_eq!(limiter.take(1, 3, wait - moment), Err(moment));
    assert_eq!(limiter.take(1, 3, wait), Ok(()));
}

#[test]
fn a_cost_above_the_amount_is_refused_and_not_counted() {
    let mut limiter = ten_a_second();
    assert_eq!(limiter.take(1, 11, ms(0)), Err(ms(100)));
    assert_eq!(limiter.take(1, u64::MAX, ms(0)), Err(ms(1_000)));
    assert!(limiter.counters.is_empty());
}

#[test]
fn a_key_gets_back_no_more_than_it_took() {
    let mut limiter = ten_a_second();
    take_all(&mut limiter, 1, ms(0));
    limiter.give_back(&1, 2);
    assert_eq!(take_all(&mut limiter, 1, ms(0)), 2);
    limiter.give_back(&1, 50);
    assert_eq!(take_all(&mut limiter, 1, ms(0)), 10);
}

#[test]
fn a_time_that_goes_back_gains_nothing() {
    let mut limiter = ten_a_second();
    assert_eq!(limiter.take(1, 5, ms(900)), Ok(()));
    assert_eq!(take_all(&mut limiter, 1, ms(0)), 5);
    assert_eq!(take_all(&mut limiter, 1, ms(900)), 0);
}

#[test]
fn a_full_limiter_that_refuses_serves_known_keys_and_makes_room_later() {
    let mut limiter = Limiter::new(10, 10 * SWEEP, Keys::RefuseBeyond(2));
    assert_eq!(limiter.take(1, 1, ms(0)), Ok(()));
    assert_eq!(limiter.take(2, 1, ms(0)), Ok(()));
    assert_eq!(limiter.take(3, 1, ms(0)), Err(SWEEP));
    assert_eq!(take_all(&mut limiter, 1, ms(0)), 9);
    assert_eq!(limiter.take(3, 1, SWEEP), Ok(()));
    assert_eq!(take_all(&mut limiter, 1, SWEEP), 1);
}

#[test]
fn a_full_limiter_that_forgets_keeps_the_keys_that_used_most() {
    let mut limiter = ten_a_second();
    take_all(&mut limiter, 0, ms(0));
    for key in 1..100 {
        assert_eq!(limiter.take(key, 1, ms(0)), Ok(()));
        assert!(limiter.counters.len() <= 8);
    }
    assert_eq!(take_all(&mut limiter, 0, ms(0)), 0);
}

#[test]
fn the_addresses_of_one_subscriber_are_one_key() {
    let key = |address: &str| subscriber(address.parse().unwrap());
    assert_eq!(key("2001:db8::1"), key("2001:db8::ffff:0:0:2"));
    assert_ne!(key("2001:db8::1"), key("2001:db8:0:1::1"));
    assert_eq!(key("::ffff:192.0.2.1"), key("192.0.2.1"));
    assert_ne!(key("192.0.2.1"), key("192.0.2.2"));
}
