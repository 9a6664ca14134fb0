//! The moderators' queue. Each region keeps the cases of its reporters, and this module joins them.

pub mod decisions;
pub mod found;
mod moderator;
mod profile;
pub mod queue;
mod removals;

pub use moderator::Moderator;
pub use removals::take_down;
