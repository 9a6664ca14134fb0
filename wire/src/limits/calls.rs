//! Limits of voice and video calls.

use std::time::Duration;

/// How long devices ring, in milliseconds.
pub const RING_MS: u64 = 45_000;
/// Members whom one call can ring. Beyond it: `too_large`.
pub const RUNG: usize = 50;
/// Size of the encrypted message of a call, in bytes. Beyond it: `too_large`.
pub const MESSAGE_BYTES: usize = 1_024;
/// Calls that a user can start in a minute. Beyond it: `too_many_requests`.
pub const STARTS_PER_MINUTE: u32 = 6;
/// Calls in a row that ring in vain, after which their caller has to wait in that conversation...
pub const UNANSWERED: u32 = 2;
/// ...for this time after the last start, in milliseconds. Before that: `slow_mode`.
pub const FIRST_PAUSE_MS: u64 = 120_000;
/// Each further call doubles the pause, up to this.
pub const LONGEST_PAUSE_MS: u64 = 8 * FIRST_PAUSE_MS;
/// After this time without a call, apply resets the count.
pub const UNANSWERED_KEPT_MS: u64 = 24 * 3_600_000;
/// Connections to calls that a user can make in a minute, with the same answer beyond it.
pub const JOINS_PER_MINUTE: u32 = 30;
/// Seats in one call. Beyond it: `group_full`.
pub const SEATS: usize = 500;
/// Seats of one user in one call, at one node. A further one replaces the oldest.
pub const SEATS_OF_USER: usize = 3;
/// Seats of one user in all calls of a node. Beyond it: `too_many_requests`.
pub const NODE_SEATS_OF_USER: usize = 8;
/// Other nodes with which a node shares one call. It ignores further ones.
pub const NODES: usize = 64;
/// Voices that a node sends to each of them.
pub const VOICES_TO_NODES: usize = 4;
/// Seats that send at the same time. Further ones only listen.
pub const SENDERS: usize = 50;
/// Seats of all calls of a node. Beyond it: `busy`.
pub const NODE_SEATS: usize = 5_000;
/// People in a `CallInfo`.
pub const LISTED: usize = 50;
/// People in a `CallView`.
pub const VIEWED: usize = 100;
/// Size of an offer, in bytes. Beyond it: `too_large`.
pub const OFFER_BYTES: usize = 64 * 1024;
/// Tracks in an offer. Beyond it: `too_large`.
pub const TRACKS: usize = 32;
/// Bits a second that a forwarder takes from one seat. It drops the rest.
pub const SEAT_BITS: u64 = 4_000_000;
/// A seat without a packet for this long is reconnecting...
pub const RECONNECTING: Duration = Duration::from_secs(3);
/// ...and after this time it is free.
pub const SEAT_KEPT: Duration = Duration::from_secs(30);
/// How long a connection lasts that only tests the network.
pub const TEST_TIME: Duration = Duration::from_secs(20);
/// Time between two checks of a call by its forwarder...
pub const RIGHTS_EVERY: Duration = Duration::from_secs(2);
/// ...and the seats whose rights one check reads. In a larger call they take turns.
pub const RIGHTS_SEATS: usize = 100;
/// Time between two questions to the home about the member of a seat. A copy may be cut off.
pub const CONFIRM_EVERY: Duration = Duration::from_mins(1);
/// How long a seat lasts while the home does not answer them.
pub const UNCONFIRMED: Duration = Duration::from_mins(5);
/// Time between two questions of the home to the forwarder, in milliseconds. The second one without
/// an answer ends the call.
pub const CHECK_EVERY_MS: u64 = 20_000;
/// How long a call stays at a node that has taken it over, in milliseconds. Two nodes that cannot
/// reach each other would otherwise take it from each other without a pause.
pub const MOVE_PAUSE_MS: u64 = 15_000;
/// How long a call lasts in which nobody may talk. It keeps its group from starting another one.
pub const ONLY_LISTENERS: Duration = Duration::from_mins(2);
