//! Limits the answers over UDP to each network. The sender of a UDP packet can be forged:
//! without a limit, others could use this server to flood a victim.

use std::collections::hash_map::RandomState;
use std::hash::BuildHasher;
use std::net::IpAddr;

use folkmoot_steering::Network;

/// Answers per second to one network. A large public resolver asks for thousands of networks of
/// clients from one network of its own.
const ANSWERS: u16 = 2_000;
/// Networks share counters if there are more of them than this.
const COUNTERS: usize = 1 << 16;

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

/// Counts answers in the current second.
pub struct RateLimiter {
    second: u64,
    counters: Vec<u16>,
    hasher: RandomState,
}

impl Default for RateLimiter {
    fn default() -> Self {
        Self {
            second: 0,
            counters: vec![0; COUNTERS],
            hasher: RandomState::new(),
        }
    }
}

impl RateLimiter {
    /// Decides about a query. Above the limit, every second sender has to repeat the query over TCP.
    pub fn query(&mut self, from: IpAddr, second: u64) -> Verdict {
        if second != self.second {
            self.second = second;
            self.counters.fill(0);
        }
        let hash = self.hasher.hash_one(Network::of(from)) as usize;
        let counter = &mut self.counters[hash % COUNTERS];
        *counter = counter.saturating_add(1);
        match *counter {
            0..=ANSWERS => Verdict::Answer,
            // The counter stops at its maximum, which is odd.
            more if more % 2 == 0 => Verdict::UseTcp,
            _ => Verdict::Drop,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flood_from_one_network_gets_few_answers_and_stops_no_other() {
        let mut limiter = RateLimiter::default();
        let mut count = |address: &str, second, wanted| {
            let address = address.parse().unwrap();
            let verdicts = (0..ANSWERS + 800).map(|_| limiter.query(address, second));
            verdicts.filter(|verdict| *verdict == wanted).count()
        };
        assert_eq!(count("198.51.100.7", 1, Verdict::Answer), ANSWERS.into());
        assert_eq!(count("198.51.100.8", 1, Verdict::Answer), 0);
        assert_eq!(count("203.0.113.1", 1, Verdict::UseTcp), 400);
        assert_eq!(count("198.51.100.7", 2, Verdict::Answer), ANSWERS.into());
    }
}
