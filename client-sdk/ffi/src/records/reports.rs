//! Reports and the notices of moderators.

use folkmoot_client::proto::{CaseDecision, ReportReason};
use folkmoot_client::{GroupId, ModeratorNotice, UserId};

use super::plain_name;
use crate::datum::Time;

words! {
    ReportReason {
        Spam = "spam", Harassment = "harassment", Hate = "hate", Violence = "violence",
        Sexual = "sexual", Illegal = "illegal", Other = "other",
    }
    CaseDecision {
        Dismiss = "dismiss", Remove = "remove", Mute = "mute", Ban = "ban", Disable = "disable",
        RemoveAll = "remove_all", Freeze = "freeze", Dissolve = "dissolve", Lift = "lift", Acted = "acted",
    }
}

records! {
    /// A decision about a message (`group` and `seq`), a `group` or a `user`.
    ModeratorNotice(it: ModeratorNotice) {
        /// The words of the moderator. May be empty.
        text: String,
        time: Time = Time(it.sent_ms),
        group: Option<GroupId>,
        seq: Option<u64>,
        user: Option<UserId>,
        /// Of the group or the user. Empty for a direct chat.
        name: String,
        /// This user was reported, or their message or group. Otherwise this user is a reporter.
        is_author: bool,
        /// Reporters learn only `dismiss` or `acted`. For an author, `dismiss` rejects the answer.
        decision: CaseDecision,
        /// Only for the author: the reason of a report, or `rule` for a word list or the check.
        reason: Option<String> = it.reason.map(|reason| plain_name(reason.as_str_name(), "REPORT_REASON_")),
        /// The end of a mute or a ban.
        ends_at: Option<Time> = it.ends_ms.map(Time),
        may_answer: bool,
        is_seen: bool = it.seen,
    }
}
