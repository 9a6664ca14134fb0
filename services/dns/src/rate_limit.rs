//! Limits the answers over UDP to each network. The sender of a UDP packet can be forged:
//! without a limit, others could use this server to flood a victim.

use std::net::IpAddr;
use std::time::Duration;

use folkmoot_steering::Network;
use folkmoot_wire::limits;
use folkmoot_wire::rate_limit::{Keys, RateLimiter};

/// Maximum number of answers per second to one network. It is high, because a large public resolver
/// asks on behalf of thousands of client networks from one network of its own.
const ANSWERS: u64 = 2_000;
/// Queries per second from one network beyond which the server stays silent.
const QUERIES: u64 = 65_535;

/// What to do with a query.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    /// Answer it.
    Answer,
    /// Tell the sender to ask again over TCP, where nobody can forge an address.
    UseTcp,
    /// Stay silent.
    Drop,
}

/// Counts the queries from each network in the current second.
pub struct AnswerLimit(RateLimiter<Network, Duration>);

impl Default for AnswerLimit {
    fn default() -> Self {
        // Forged senders can fill the table, which must not lock real ones out.
        let keys = Keys::ForgetBeyond(limits::RATE_LIMIT_KEYS);
        Self(RateLimiter::new(QUERIES, Duration::from_secs(1), keys))
    }
}

impl AnswerLimit {
    /// Decides what to do with a query. Above the limit, every other query is told to use TCP, and
    /// the rest are dropped.
    pub fn query(&mut self, from: IpAddr, second: u64) -> Verdict {
        // `now` advances in whole seconds, so the count starts from zero in each second.
        let (network, now) = (Network::of(from), Duration::from_secs(second));
        if self.0.take(network, 1, now).is_err() {
            return Verdict::Drop;
        }
        match self.0.used(&network, now) {
            0..=ANSWERS => Verdict::Answer,
            more if more % 2 == 0 => Verdict::UseTcp,
            _ => Verdict::Drop,
        }
    }
}

#[cfg(test)]
mod tests;
