//! The names of survival goals.

use folkmoot_wire::proto::SurvivalGoal;

/// The valid names, as a text for error messages.
pub const EXPECTED: &str = "`topology`, `node` or `region`";

const NAMES: [(SurvivalGoal, &str); 3] = [
    (SurvivalGoal::Topology, "topology"),
    (SurvivalGoal::Node, "node"),
    (SurvivalGoal::Region, "region"),
];

/// The goal with this name.
#[must_use]
pub fn named(name: &str) -> Option<SurvivalGoal> {
    let found = NAMES.iter().find(|(_, known)| *known == name);
    found.map(|(goal, _)| *goal)
}
