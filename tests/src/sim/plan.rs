//! The plan of a seed.

use std::fmt;
use std::time::Duration;

use folkmoot_edge::outbound::Limits;
use folkmoot_edge::{DailyLimits, EdgeOptions, UserLimits, WindowOptions};
use folkmoot_wire::limits;
use folkmoot_wire::proto::SurvivalGoal;

use super::draw::Draw;
use super::faults::{Fault, Planned};
use super::net::REGIONS;
use super::schedule;

/// The limits for waiting data, in clusters with short queues.
const SHORT_QUEUE: Limits = Limits {
    frames: 8,
    bytes: 16 * 1024,
};

/// Entries with which a copy catches up, in clusters with short copies.
const SHORT_COPY: u64 = 6;

/// The shape of a cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Shape {
    /// Nodes in each region.
    pub nodes: [usize; 3],
    /// Voters for each shard of a region.
    pub voters: [u32; 3],
    /// Whether every node follows every group in full, and not only those of its
    /// clients.
    pub follow_all: bool,
    /// Whether replicas shorten their logs so much that an absent one needs a snapshot.
    pub short_logs: bool,
    /// Whether leases are so short that they end during a cut.
    pub short_leases: bool,
    /// Whether a client's queue is so short that a busy group overflows it.
    pub short_queues: bool,
    /// Whether copies catch up with so few entries that they often start with the
    /// newest.
    pub short_copies: bool,
    /// Milliseconds for which new entries of a group wait for others.
    pub window_ms: u64,
    /// Whether the shards survive the loss of a region.
    pub across: bool,
    /// The region whose last node joins while the history runs.
    pub joins: Option<usize>,
}

/// The seeds use these shapes in turn.
const SHAPES: [Shape; 8] = [
    shape([1, 1, 1], [1, 1, 1]).follow_all().window(0),
    shape([3, 1, 1], [3, 1, 1]).short_logs().short_queues(),
    shape([1, 2, 1], [1, 1, 1]).follow_all().short_leases(),
    shape([3, 3, 1], [3, 3, 1]).window(300).short_copies(),
    shape([1, 1, 1], [1, 1, 1])
        .short_logs()
        .short_queues()
        .short_copies(),
    shape([1, 3, 2], [1, 3, 1])
        .short_logs()
        .short_leases()
        .short_queues()
        .window(300),
    shape([4, 1, 1], [3, 1, 1]).joined(0).window(0),
    shape([1, 4, 1], [1, 3, 1]).short_logs().joined(1),
];

const fn shape(nodes: [usize; 3], voters: [u32; 3]) -> Shape {
    Shape {
        nodes,
        voters,
        follow_all: false,
        short_logs: false,
        short_leases: false,
        short_queues: false,
        short_copies: false,
        window_ms: 50,
        across: false,
        joins: None,
    }
}

impl Shape {
    const fn follow_all(mut self) -> Self {
        self.follow_all = true;
        self
    }

    const fn short_logs(mut self) -> Self {
        self.short_logs = true;
        self
    }

    const fn short_leases(mut self) -> Self {
        self.short_leases = true;
        self
    }

    const fn short_queues(mut self) -> Self {
        self.short_queues = true;
        self
    }

    const fn short_copies(mut self) -> Self {
        self.short_copies = true;
        self
    }

    const fn window(mut self, ms: u64) -> Self {
        self.window_ms = ms;
        self
    }

    const fn joined(mut self, region: usize) -> Self {
        self.joins = Some(region);
        self
    }

    /// The options of its edges.
    #[must_use]
    pub fn edge(&self) -> EdgeOptions {
        EdgeOptions {
            window: WindowOptions {
                time: Duration::from_millis(self.window_ms),
                // A few sessions stand for hundreds.
                per_session: Duration::from_millis(20),
                ..WindowOptions::default()
            },
            queue: match self.short_queues {
                true => SHORT_QUEUE,
                false => Limits::default(),
            },
            // A few people do the work of many.
            user_limits: UserLimits {
                sends: (2_000, 4_000),
                daily: DailyLimits {
                    adds: u32::MAX,
                    added: u32::MAX,
                    ..DailyLimits::default()
                },
                ..UserLimits::default()
            },
            ..EdgeOptions::default()
        }
    }

    /// Entries with which a copy catches up.
    #[must_use]
    pub fn catch_up(&self) -> u64 {
        match self.short_copies {
            true => SHORT_COPY,
            false => limits::CATCH_UP_ENTRIES,
        }
    }

    /// The survival goal of its regions.
    #[must_use]
    pub fn goal(&self) -> SurvivalGoal {
        match self.across {
            true => SurvivalGoal::Region,
            false => SurvivalGoal::Node,
        }
    }

    /// The machine that joins while the history runs.
    #[must_use]
    pub fn late(&self) -> Option<usize> {
        let region = self.joins?;
        Some(self.nodes.iter().take(region + 1).sum::<usize>() - 1)
    }
}

/// Number of groups: two in each region.
pub const GROUPS: usize = 2 * REGIONS.len();
/// Default number of steps for each person.
const STEPS: usize = 44;

/// The first seed whose conversations are encrypted, and the distance to the next one. These seeds
/// meet all shapes.
pub const FIRST_ENCRYPTED: u64 = 8;
const ENCRYPTED_EVERY: u64 = 13;
/// The people of such a history. Each has an address in every region.
pub const ENCRYPTING_PEOPLE: usize = 6;
const ENCRYPTING_STEPS: usize = 30;

/// A billion seeds from this one on have calls, and nothing else.
pub const FIRST_WITH_CALLS: u64 = 1_000_000_000;
/// The most calls of one conversation during the faults.
const CALLING_STEPS: usize = 4;

/// A billion seeds from this one on are like the first ones, and their old entries move into a bucket.
pub const FIRST_WITH_ARCHIVE: u64 = 2_000_000_000;

/// The seeds from this one on are like the first ones, and the operator sets a jurisdiction.
pub const FIRST_WITH_JURISDICTION: u64 = 3_000_000_000;

fn has_calls(seed: u64) -> bool {
    (FIRST_WITH_CALLS..FIRST_WITH_ARCHIVE).contains(&seed)
}

fn is_encrypted(seed: u64) -> bool {
    seed < FIRST_WITH_CALLS && seed % ENCRYPTED_EVERY == FIRST_ENCRYPTED
}

/// The seeds from this one on: all, or those with encrypted conversations.
pub fn seeds(from: u64, only_encrypted: bool) -> impl Iterator<Item = u64> {
    let end = match only_encrypted {
        true => FIRST_WITH_CALLS,
        false => u64::MAX,
    };
    (from..end).filter(move |seed| !only_encrypted || is_encrypted(*seed))
}

/// The plan for a group.
#[derive(Debug, Clone)]
pub struct GroupPlan {
    /// Its home.
    pub home: usize,
    /// The person who creates it.
    pub owner: usize,
    /// Whether anyone may join.
    pub open: bool,
    /// Whether members see only what comes after they joined.
    pub history_from_join: bool,
    /// Whether it may have so many members that joins write no entries.
    pub large: bool,
    /// Its first members, without the owner.
    pub members: Vec<usize>,
}

/// Everything that a seed decides before the first event. Later random numbers come
/// from the seed too.
#[derive(Debug, Clone)]
pub struct Plan {
    pub seed: u64,
    /// The kept part of the plan.
    pub cut: Cut,
    pub shape: Shape,
    /// People in each region.
    pub people: usize,
    /// Steps of each person.
    pub steps: usize,
    pub groups: Vec<GroupPlan>,
    pub faults: Vec<Planned>,
}

/// The part of a seed's plan that is kept while it is shrunk; without values, all of
/// it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Cut {
    /// Indices of the faults to keep.
    pub faults: Option<Vec<usize>>,
    /// Steps of each person.
    pub steps: Option<usize>,
}

impl Plan {
    /// The plan of a seed.
    #[must_use]
    pub fn of(seed: u64) -> Self {
        let shape = Shape {
            across: Draw::of(seed, "survival goal").one_in(4),
            ..SHAPES[(seed % SHAPES.len() as u64) as usize]
        };
        let (people, steps) = match is_encrypted(seed) {
            true => (ENCRYPTING_PEOPLE, ENCRYPTING_STEPS),
            false if has_calls(seed) => (3, CALLING_STEPS),
            false => (3, STEPS),
        };
        let mut faults = schedule::draw(seed, &shape);
        if seed >= FIRST_WITH_JURISDICTION {
            schedule::add_jurisdiction(seed, &mut faults);
        }
        Self {
            seed,
            cut: Cut::default(),
            shape,
            people,
            steps,
            groups: groups(seed, people),
            faults,
        }
    }

    /// The plan with only these faults of [`Plan::of`], and with this many steps.
    #[must_use]
    pub fn cut_down(seed: u64, cut: &Cut) -> Self {
        let mut plan = Self::of(seed);
        if let Some(kept) = &cut.faults {
            let all = std::mem::take(&mut plan.faults);
            let kept = kept.iter().filter_map(|at| all.get(*at).copied());
            plan.faults = kept.collect();
        }
        plan.steps = cut.steps.unwrap_or(plan.steps);
        plan.cut = cut.clone();
        plan
    }

    /// Whether its people talk in encrypted conversations, and not in `groups`.
    #[must_use]
    pub fn is_encrypted(&self) -> bool {
        is_encrypted(self.seed)
    }

    /// Whether its people make calls in conversations of their own, and do not talk in `groups`.
    #[must_use]
    pub fn has_calls(&self) -> bool {
        has_calls(self.seed)
    }

    /// Whether its nodes have a bucket.
    #[must_use]
    pub fn has_archive(&self) -> bool {
        (FIRST_WITH_ARCHIVE..FIRST_WITH_JURISDICTION).contains(&self.seed)
    }

    /// Whether the operator sets a jurisdiction.
    #[must_use]
    pub fn has_jurisdiction(&self) -> bool {
        let sets = |planned: &Planned| matches!(planned.fault, Fault::Jurisdiction { .. });
        self.faults.iter().any(sets)
    }

    /// Number of people.
    #[must_use]
    pub fn everybody(&self) -> usize {
        self.people * REGIONS.len()
    }

    /// Whether a group moves to another region.
    #[must_use]
    pub fn moves(&self, number: usize) -> bool {
        let moves = |planned: &Planned| matches!(planned.fault, Fault::Rehome { group, .. } if group == number);
        self.faults.iter().any(moves)
    }

    /// The maximum length of the history; if it takes longer, something hangs.
    #[must_use]
    pub fn longest(&self) -> Duration {
        Duration::from_mins(match (self.has_calls(), self.is_encrypted()) {
            (true, _) => 40,
            (_, true) => 15,
            _ if self.has_archive() => 20,
            _ => 10,
        })
    }
}

impl fmt::Display for Plan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "    {:?}, {} steps", self.shape, self.steps)?;
        for fault in &self.faults {
            write!(f, "\n    {fault}")?;
        }
        Ok(())
    }
}

/// Two groups in each region, one open and one closed. Some owners are in other
/// regions.
fn groups(seed: u64, people: usize) -> Vec<GroupPlan> {
    let mut draw = Draw::of(seed, "groups");
    let everybody = people * REGIONS.len();
    let mut groups = Vec::new();
    for home in 0..REGIONS.len() {
        for open in [true, false] {
            let owner = draw.below(everybody);
            let others = if open { 4 } else { 2 };
            let mut members = Vec::new();
            while members.len() < others {
                let person = draw.below(everybody);
                if person != owner && !members.contains(&person) {
                    members.push(person);
                }
            }
            groups.push(GroupPlan {
                home,
                owner,
                open,
                history_from_join: draw.one_in(3),
                large: draw.one_in(2),
                members,
            });
        }
    }
    groups
}
