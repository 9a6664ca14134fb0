//! The rules of the chat, as the deterministic state machine of a shard.
//!
//! Apply reads only what apply wrote, and no clock. Replicas that apply the
//! same commands at the same log positions therefore write the same bytes.
//! Apply also decides whether a command is allowed, so every replica gives the
//! same answer.
//!
//! The folder of a file says what its code may touch:
//!
//! | where | may touch |
//! |---|---|
//! | `state/` | the store |
//! | `rules/` | one group, through `Group`; other groups only through effects |
//! | `shard/` | the whole shard, through `State` |
//! | `commands.rs`, `deliveries.rs`, `machine.rs` | all of these |
//!
//! Start with the table in `commands.rs`: it names the rule of each command.

mod answer;
mod commands;
pub mod cut_plan;
mod deliveries;
pub mod events;
mod machine;
pub mod rows;
mod rules;
mod shard;
mod state;

#[cfg(any(test, feature = "testing"))]
#[path = "../tests/support/tally.rs"]
pub mod tally;
#[cfg(any(test, feature = "testing"))]
#[path = "../tests/support/testing.rs"]
pub mod testing;

pub use answer::{ApplyError, encode_outcomes};
pub use machine::ChatMachine;
pub use rules::calls::{may_talk, running_call};
pub use rules::cases::{OPEN_PLACES, check_room, needs_evidence};
pub use rules::encrypted::check_encrypted;
pub use rules::encrypted_proposals::{empty_if_key_has_ended, has_profile_text, refuse_plain};
pub use rules::erasure::is_swept;
pub use rules::holds::has_held_member;
pub use rules::invites::{invitation, is_valid, may_invite};
pub use rules::members::departure;
pub use rules::packets::settlement;
pub use rules::posting::{may_post, may_set, needs_home};
pub use rules::signals::may_signal;
pub use rules::slow::must_wait;
pub use rules::tombstones::{Collectable, tombstones};
pub use shard::directory::{
    GROUP_KEY_REALM, PUSH_TOKEN_REALM, check_token_age, directory_place, hash_name,
};
pub use state::dues::{Due, REPORTS_MS, SWEEPS_MS, dues};
pub use state::home_records::{
    HomeRecord, away, away_groups, home_record, home_records, moved_groups,
};
pub use state::outbox::{Pending, pending};
pub use state::request::{sender_name, unplaced};
pub use state::sequence::implied_cursor;
pub use state::{At, Owed, ShardConfig, applied, slots_held};
