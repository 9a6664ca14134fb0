//! The states of a streamed message.

use crate::entry::APPEND_STREAMED;
use crate::proto::Streaming;

impl Streaming {
    /// Whether the writer can still add text.
    #[must_use]
    pub fn is_open(self) -> bool {
        matches!(self, Self::Writing | Self::Interrupted)
    }

    /// Whether an entry with this state has ended the writing, perhaps only for now.
    #[must_use]
    pub fn is_end(self) -> bool {
        !matches!(self, Self::None | Self::Writing)
    }

    /// The name in JSON. `None` for an ordinary message.
    #[must_use]
    pub fn name(self) -> Option<&'static str> {
        match self {
            Self::None => None,
            Self::Writing => Some("writing"),
            Self::Finished => Some("finished"),
            Self::Stopped => Some("stopped"),
            Self::Interrupted => Some("interrupted"),
        }
    }

    /// Returns the kind for an `Append` with this state: `kind`, plus `APPEND_STREAMED` unless the
    /// state is `None`.
    #[must_use]
    pub fn append_kind(self, kind: i32) -> i32 {
        match self {
            Self::None => kind,
            _ => kind | APPEND_STREAMED,
        }
    }
}
