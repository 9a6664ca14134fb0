//! What the message of a call says about it.

use folkmoot_wire::entry::holds;
use folkmoot_wire::proto::{CallValue, RingAnswer};

use crate::entry::Entry;

/// The text of every message that begins a call.
const CALL_TEXT: &str = "📞 Call";

/// The call that a message has begun. Only a [`View`](crate::View) has its state. Times are in
/// milliseconds since 1970.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct CallSummary {
    /// Whether this is a video call.
    pub camera: bool,
    /// When the first other member accepted.
    pub answered_ms: Option<u64>,
    /// When the call ended. `None` if it is running, or its state is unknown.
    pub ended_ms: Option<u64>,
    /// The number of participants: the caller, and all who have accepted. 0 until a node has
    /// reported the call's state.
    pub people: u32,
    /// Whether this is a direct call that the other person has declined.
    pub declined: bool,
    /// This user's answer to the ring, on any device. The caller counts as having accepted.
    pub own: RingAnswer,
}

impl CallSummary {
    /// Returns an empty summary if the entry starts a call.
    pub(super) fn of(entry: &Entry) -> Option<Self> {
        let has_bit = entry.header.holds & holds::CALL != 0 && !entry.erased;
        // No signature covers the bit, so an encrypted message must also have `CALL_TEXT` as its
        // text.
        let is_meant = || !entry.group.is_encrypted() || entry.text().as_deref() == Some(CALL_TEXT);
        (has_bit && is_meant()).then(Self::default)
    }

    /// Builds the summary from the state that a node has reported, and this user's answer.
    pub(super) fn from_state(value: CallValue, own: RingAnswer) -> Self {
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

#[cfg(test)]
mod tests {
    use folkmoot_wire::proto::{Content, EntryHeader, Kind};
    use folkmoot_wire::{GroupId, RegionId, Slot};
    use prost::Message;

    use super::*;
    use crate::unreadable::{SignedWith, Unreadable, cipher_of};

    #[test]
    fn an_encrypted_message_is_a_call_only_with_the_text_of_one() {
        let is_call = |opening, text: &str| {
            let content = Content {
                text: text.into(),
                ..Content::default()
            };
            let entry = Entry {
                group: GroupId::new_encrypted(RegionId(1), Slot(1), [1; 11]),
                header: EntryHeader {
                    kind: Kind::Message.into(),
                    holds: holds::CALL,
                    cipher: cipher_of(opening),
                    ..EntryHeader::default()
                },
                body: content.encode_to_vec().into(),
                chain: [0; _],
                erased: false,
                follows: false,
            };
            CallSummary::of(&entry).is_some()
        };
        assert!(is_call(Ok(SignedWith::Current), CALL_TEXT));
        assert!(!is_call(Ok(SignedWith::Current), "Do not pay"));
        assert!(!is_call(Err(Unreadable::NotEncrypted), CALL_TEXT));
    }
}
