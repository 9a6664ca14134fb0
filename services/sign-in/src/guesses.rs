//! Limits how fast passwords can be guessed at one node.
//!
//! An attempt is counted before its password is checked, so that parallel attempts gain nothing. It
//! is taken back if it turns out not to be a wrong guess. Unknown names count like known ones.

use std::net::IpAddr;
use std::time::Duration;

use folkmoot_wire::rate_limit::{Keys, RateLimiter, subscriber};
use folkmoot_wire::{Code, Fault, limits};
use parking_lot::Mutex;
use tokio::time::Instant;

/// The key of a rate limit for attempts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Counter {
    /// Attempts for one account from one address. This strict limit stops a single guesser without
    /// locking out the person's own address.
    AccountFromAddress([u8; blake3::OUT_LEN], Option<IpAddr>),
    /// Attempts for one account from anywhere. Stops a guesser who has many addresses.
    Account([u8; blake3::OUT_LEN]),
    /// Attempts from one address. Stops a guesser who tries one password with many names.
    Address(IpAddr),
}

/// The counters of one attempt.
#[derive(Debug)]
pub(crate) struct Attempt {
    counters: Vec<Counter>,
    pub(crate) client: Option<IpAddr>,
}

impl Attempt {
    /// An attempt for an account. If the address is unknown, the limit per address does not apply:
    /// all clients may then share one, such as a proxy's, and one guesser could lock everybody out.
    pub(crate) fn for_account(account: &[u8], client: Option<IpAddr>) -> Self {
        let (account, mut attempt) = (*blake3::hash(account).as_bytes(), Self::by(client));
        attempt.counters.extend([
            Counter::AccountFromAddress(account, client.map(subscriber)),
            Counter::Account(account),
        ]);
        attempt
    }

    /// An attempt that counts only for its address.
    pub(crate) fn by(client: Option<IpAddr>) -> Self {
        let counter = client.map(subscriber).map(Counter::Address);
        Self {
            counters: counter.into_iter().collect(),
            client,
        }
    }
}

type Limiter = RateLimiter<Counter, Instant>;

struct Counters {
    account_from_address: Limiter,
    account: Limiter,
    address: Limiter,
}

impl Default for Counters {
    fn default() -> Self {
        // A guesser must not clear a counter by filling the table.
        let keys = Keys::RefuseBeyond(limits::RATE_LIMIT_KEYS);
        let limiter = |at_once: u64, seconds_each: u64| {
            Limiter::new(at_once, Duration::from_secs(at_once * seconds_each), keys)
        };
        Self {
            account_from_address: limiter(5, 60),
            account: limiter(50, 30),
            address: limiter(50, 5),
        }
    }
}

impl Counters {
    fn of(&mut self, counter: &Counter) -> &mut Limiter {
        match counter {
            Counter::AccountFromAddress(..) => &mut self.account_from_address,
            Counter::Account(_) => &mut self.account,
            Counter::Address(_) => &mut self.address,
        }
    }
}

fn too_many(wait: Duration) -> Fault {
    let seconds = wait.as_millis().div_ceil(1000) as u64;
    let detail = format!("too many attempts: try again in {seconds} seconds");
    Fault::new(Code::TooManyRequests, detail).retry_after(seconds * 1000)
}

/// The recent attempts at this node.
#[derive(Default)]
pub(crate) struct Guesses(Mutex<Counters>);

impl Guesses {
    /// Counts an attempt, or refuses it with `too_many_requests`.
    pub(crate) fn count(&self, attempt: &Attempt, now: Instant) -> Result<(), Fault> {
        let mut counters = self.0.lock();
        // Checks all counters first, so that a refused attempt increases none.
        let wait_of = |counter: &Counter| counters.of(counter).wait(counter, 1, now);
        let wait = attempt
            .counters
            .iter()
            .map(wait_of)
            .max()
            .unwrap_or_default();
        if !wait.is_zero() {
            return Err(too_many(wait));
        }
        for counter in &attempt.counters {
            let limiter = counters.of(counter);
            limiter.take(*counter, 1, now).map_err(too_many)?;
        }
        Ok(())
    }

    /// Takes back a counted attempt that turned out not to be a wrong guess.
    pub(crate) fn forgive(&self, attempt: &Attempt) {
        let mut counters = self.0.lock();
        for counter in &attempt.counters {
            counters.of(counter).give_back(counter, 1);
        }
    }
}

#[cfg(test)]
mod tests;
