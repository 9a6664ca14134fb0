//! The time and random numbers, which the simulator controls.

use std::time::Duration;

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::Fault;
use tokio::time::Instant;

/// The clocks and the random numbers of this node.
pub trait ClockPort: Send + Sync + 'static {
    /// Gives a stamp of this node's hybrid logical clock.
    ///
    /// # Errors
    /// `storage_failed` when the bound of the clock cannot be persisted: after a restart the
    /// node could give the same stamp again.
    fn stamp(&self) -> Result<Hlc, Fault>;

    /// The best known real time in milliseconds since 1970.
    fn wall_ms(&self) -> u64;

    /// The time against which the expiry of tokens is checked, in milliseconds since 1970. While a
    /// jump of the system clock is unconfirmed, this is the later of the two possible times.
    fn latest_ms(&self) -> u64 {
        self.wall_ms()
    }

    /// Fills `out` with random bytes, for salts and ids.
    fn random(&self, out: &mut [u8]);

    /// The next time for work that repeats with this interval. A node chooses the times so that all
    /// such work shares few wake-ups.
    fn next_beat(&self, interval: Duration) -> Instant {
        Instant::now() + interval
    }
}
