//! Names for the specific cases of an error code, which applications can show in their own words.
//!
//! The log and the answers of other nodes carry only a code and a detail text. So each case builds
//! its detail text from its [`Reason`], and the edge recognizes the reason by that text.

use std::fmt::Display;

use crate::proto::ErrorReason;

/// One case of an error code.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Reason {
    /// A stable name for programs.
    pub name: &'static str,
    /// The template of the error's detail text. `{}` stands for a value.
    pub detail: &'static str,
}

macro_rules! reasons {
    ($($constant:ident = $name:literal, $detail:literal;)+) => {
        impl Reason {
            $(#[doc = $detail] pub const $constant: Self = Self { name: $name, detail: $detail };)+
            /// All reasons. If several match a text, the first one wins.
            pub const ALL: &[Self] = &[$(Self::$constant,)+];
        }
    };
}

reasons! {
    FROZEN = "frozen", "a moderator has frozen this group";
    ARCHIVED = "archived", "the message is archived: it takes no reaction or pin, and changes only while the archive answers";
    NEW_USER_MESSAGES = "new_user_messages", "new accounts can send {} messages a minute";
    NEW_USER_GROUPS = "new_user_groups", "new accounts can begin {} groups or direct chats a day";
    NEW_USER_ADDITIONS = "new_user_additions", "new accounts can add only their friends: invite this user";
    REFUSED_WORD = "refused_word", "this contains a word that is not allowed here: {}";
    REFUSED_MESSAGE = "refused_message", "this message is not allowed here";
    UNCHECKED = "unchecked", "the message cannot be checked now";
    DISK_SHORT = "disk_short", "the server is short of disk space on node {}";
    CLOCK_JUMPED = "clock_jumped", "the server's clock has jumped, and this message waits until the time is certain";
    REFUSED_WORD_IN_NAME = "refused_word_in_name", "name: this contains a word that is not allowed here: {}";
    INVALID_NAME = "invalid_name", "name: {}";
}

impl Reason {
    /// Returns the detail text, with `value` in place of `{}`.
    #[must_use]
    pub fn with(self, value: impl Display) -> String {
        self.detail.replace("{}", &value.to_string())
    }

    /// Finds the reason whose template matches `detail`, and extracts its value.
    #[must_use]
    pub fn find(detail: &str) -> Option<ErrorReason> {
        Self::ALL.iter().find_map(|reason| {
            let value = match reason.detail.split_once("{}") {
                Some((before, after)) => detail.strip_prefix(before)?.strip_suffix(after)?,
                None => (detail == reason.detail).then_some("")?,
            };
            Some(ErrorReason {
                name: reason.name.to_owned(),
                value: value.to_owned(),
            })
        })
    }
}
