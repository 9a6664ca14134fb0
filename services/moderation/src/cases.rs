//! The moderators' queue of cases. Each region stores the reports of its own users, and this module
//! merges them.

pub mod decisions;
pub mod found;
mod moderator;
mod profile;
pub mod queue;
mod removals;

pub use moderator::Moderator;
pub use removals::take_down;
