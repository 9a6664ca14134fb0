//! Limits of voice and video calls.
//!
//! A seat is one device's place in a call. A forwarder is the service that relays a call's media.

use std::time::Duration;

/// How long devices ring, in milliseconds.
pub const RING_MS: u64 = 45_000;
/// Maximum number of members whom one call can ring. Beyond it: `too_large`.
pub const RUNG: usize = 50;
/// Maximum size of the encrypted message of a call, in bytes. Beyond it: `too_large`.
pub const MESSAGE_BYTES: usize = 1_024;
/// Calls that a user can start in a minute. Beyond it: `too_many_requests`.
pub const STARTS_PER_MINUTE: u32 = 6;
/// Number of consecutive unanswered calls after which the caller must pause in that conversation.
pub const UNANSWERED: u32 = 2;
/// The first pause after [`UNANSWERED`] calls, in milliseconds since the last one started. A call
/// during the pause gets `slow_mode`.
pub const FIRST_PAUSE_MS: u64 = 120_000;
/// Maximum pause after unanswered calls, in milliseconds. Each further one doubles the pause.
pub const LONGEST_PAUSE_MS: u64 = 8 * FIRST_PAUSE_MS;
/// After this time without a call, in milliseconds, the count of unanswered calls is reset.
pub const UNANSWERED_KEPT_MS: u64 = 24 * 3_600_000;
/// Number of times per minute that a user can connect to calls. Beyond it: `too_many_requests`.
pub const JOINS_PER_MINUTE: u32 = 30;
/// Maximum number of seats in one call. Beyond it: `group_full`.
pub const SEATS: usize = 500;
/// Maximum number of seats of one user in one call, at one node. A further one replaces the oldest.
pub const SEATS_OF_USER: usize = 3;
/// Maximum number of seats of one user in all calls of a node. Beyond it: `too_many_requests`.
pub const NODE_SEATS_OF_USER: usize = 8;
/// Maximum number of other nodes with which a node shares one call. It ignores further ones.
pub const NODES: usize = 64;
/// Maximum number of voices that a node sends to each other node of a call.
pub const VOICES_TO_NODES: usize = 4;
/// Maximum number of seats that send at the same time. Further ones only listen.
pub const SENDERS: usize = 50;
/// Maximum number of seats in all calls of a node. Beyond it: `busy`.
pub const NODE_SEATS: usize = 5_000;
/// Maximum number of people listed in a `CallInfo`.
pub const LISTED: usize = 50;
/// Maximum number of people listed in a `CallView`.
pub const VIEWED: usize = 100;
/// Maximum size of an SDP offer, in bytes. Beyond it: `too_large`.
pub const OFFER_BYTES: usize = 64 * 1024;
/// Maximum number of tracks in an SDP offer. Beyond it: `too_large`.
pub const TRACKS: usize = 32;
/// Maximum number of bits per second that a forwarder accepts from one seat. It drops the rest.
pub const SEAT_BITS: u64 = 4_000_000;
/// A seat that sends no packet for this long counts as reconnecting.
pub const RECONNECTING: Duration = Duration::from_secs(3);
/// A seat that sends no packet for this long is released.
pub const SEAT_KEPT: Duration = Duration::from_secs(30);
/// Lifetime of a connection that only tests the network.
pub const TEST_TIME: Duration = Duration::from_secs(20);
/// Interval at which a forwarder checks the rights of a call's seats.
pub const RIGHTS_EVERY: Duration = Duration::from_secs(2);
/// Maximum number of seats in one check of rights. In a larger call the seats take turns.
pub const RIGHTS_SEATS: usize = 100;
/// Interval at which the group's home is asked to confirm a seat's membership. A local replica is
/// not enough, because it may be cut off from updates.
pub const CONFIRM_EVERY: Duration = Duration::from_mins(1);
/// How long a seat is kept while the home does not answer the requests to confirm its membership.
pub const UNCONFIRMED: Duration = Duration::from_mins(5);
/// Interval at which the home asks the forwarder whether a call is still running, in milliseconds.
/// The second request without an answer ends the call.
pub const CHECK_EVERY_MS: u64 = 20_000;
/// Minimum time for which a call stays at a node that has taken it over, in milliseconds. Two nodes
/// that cannot reach each other would otherwise keep taking it from each other.
pub const MOVE_PAUSE_MS: u64 = 15_000;
/// Maximum duration of a call in which nobody may talk, because it keeps its group from starting
/// another one.
pub const ONLY_LISTENERS: Duration = Duration::from_mins(2);
