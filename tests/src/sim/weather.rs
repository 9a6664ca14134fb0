//! Delays and losses between regions. The network itself handles cuts, and the machines
//! have the clocks; this only records whether they prevent any request from being
//! served.

use std::collections::BTreeMap;
use std::time::Duration;

use parking_lot::Mutex;
use rand::RngExt;
use rand::rngs::StdRng;
use tokio::time::Instant;

use super::draw;
use super::net::REGIONS;

/// A lost packet is sent again after this time at the earliest (QUIC's probe timeout on
/// an idle connection), and again after each further loss.
const RESENT: Duration = Duration::from_millis(150);
/// Maximum number of losses of one frame in a row.
const IN_A_ROW: u32 = 6;

#[derive(Clone, Copy, Default)]
struct Way {
    slower_ms: u64,
    permille: u32,
}

struct State {
    ways: BTreeMap<(usize, usize), Way>,
    cut: bool,
    /// Until this time, a node waits because its timestamps are ahead.
    ahead: Instant,
    rng: StdRng,
}

/// The weather.
pub struct Weather(Mutex<State>);

impl Weather {
    /// Weather without delays or losses.
    #[must_use]
    pub fn new(seed: u64) -> Self {
        Self(Mutex::new(State {
            ways: BTreeMap::new(),
            cut: false,
            ahead: Instant::now(),
            rng: draw::rng(seed, "weather"),
        }))
    }

    /// Adds this delay to a round trip between two regions.
    pub fn slower(&self, a: usize, b: usize, by_ms: u64) {
        self.change(a, b, |way| way.slower_ms = by_ms);
    }

    /// Loses this many of a thousand packets between two regions, in both directions.
    pub fn lossy(&self, a: usize, b: usize, permille: u32) {
        self.change(a, b, |way| way.permille = permille);
    }

    fn change(&self, a: usize, b: usize, change: impl Fn(&mut Way)) {
        let mut state = self.0.lock();
        for pair in [(a, b), (b, a)] {
            change(state.ways.entry(pair).or_default());
        }
    }

    /// Records whether any connection is cut completely.
    pub fn cut(&self, is_cut: bool) {
        self.0.lock().cut = is_cut;
    }

    /// Records that a fast clock was set back by this much. If its node is the only
    /// possible leader, its timestamps are refused until real time has caught up.
    pub fn ahead(&self, by_ms: i64) {
        let ahead = Duration::from_millis(by_ms.max(0).unsigned_abs());
        let mut state = self.0.lock();
        state.ahead = state.ahead.max(Instant::now() + ahead);
    }

    /// Whether all nodes reach each other, however slowly, and serve requests.
    #[must_use]
    pub fn serves(&self) -> bool {
        let state = self.0.lock();
        !state.cut && state.ahead <= Instant::now()
    }

    /// The additional delay of a frame that is sent now.
    #[must_use]
    pub fn delay(&self, from: usize, to: usize) -> Duration {
        let mut state = self.0.lock();
        let Some(way) = state.ways.get(&(from, to)).copied() else {
            return Duration::ZERO;
        };
        let mut delay = Duration::from_millis(way.slower_ms);
        for _ in 0..IN_A_ROW {
            if !state.rng.random_ratio(way.permille, 1_000) {
                break;
            }
            delay += RESENT;
        }
        delay
    }

    /// Whether a packet that is sent now is lost.
    #[must_use]
    pub fn loses(&self, from: usize, to: usize) -> bool {
        let mut state = self.0.lock();
        let permille = state.ways.get(&(from, to)).map_or(0, |way| way.permille);
        permille > 0 && state.rng.random_ratio(permille, 1_000)
    }
}

/// Every pair of regions, once.
#[must_use]
pub fn pairs() -> Vec<(usize, usize)> {
    let regions = REGIONS.len();
    (0..regions)
        .flat_map(|a| (a + 1..regions).map(move |b| (a, b)))
        .collect()
}
