//! Decides from the clock, the disk and the leases whether this node may vote, lead and
//! serve.

pub mod clock_sync;
pub(crate) mod lease_renewal;
pub(crate) mod log_scrubber;
mod log_walk;
pub(crate) mod outage_log;
pub(crate) mod peer_progress;
pub(crate) mod rollback_detector;
pub(crate) mod snapshot_verifier;
pub(crate) mod text_purge;
pub mod vote_eligibility;
