//! What the message of a call says about it.

use folkmoot_wire::entry::holds;
use folkmoot_wire::proto::{CallValue, RingAnswer};

use crate::entry::Entry;

/// The call that a message has begun. Only a [`View`](crate::View) has its state. Times are in
/// milliseconds since 1970.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct CallSummary {
    /// A video call.
    pub camera: bool,
    /// When the first other member accepted.
    pub answered_ms: Option<u64>,
    /// `None`: it is running, or its state is unknown.
    pub ended_ms: Option<u64>,
    /// The caller, and all who have accepted. 0: no node has told the state of this call yet.
    pub people: u32,
    /// A direct call that the other person has declined.
    pub declined: bool,
    /// What this user has done, on any device. The caller has accepted.
    pub own: RingAnswer,
}

impl CallSummary {
    /// The call of a message, of which nothing is known yet.
    pub(super) fn of(entry: &Entry) -> Option<Self> {
        (entry.header.holds & holds::CALL != 0 && !entry.erased).then(Self::default)
    }

    pub(super) fn told(value: CallValue, own: RingAnswer) -> Self {
        Self {
            camera: value.camera,
            answered_ms: Some(value.answered_ms).filter(|ms| *ms > 0),
            ended_ms: Some(value.ended_ms).filter(|ms| *ms > 0),
            people: value.people,
            declined: value.declined,
            own,
        }
    }
}
