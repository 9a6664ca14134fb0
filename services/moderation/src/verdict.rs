//! What happens to a text.

use std::collections::BTreeSet;

/// The result of moderating a text. The variants are ordered from the mildest to the strictest.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Verdict {
    Allow,
    /// Deliver it, and give the moderators these reasons.
    Report(BTreeSet<Reason>),
    /// The text cannot be judged now, and the sender has to try again.
    Wait,
    /// Refuse the text, and give the sender this reason.
    Refuse(String),
}

/// Why one rule reports a text.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Reason {
    /// The name of the word list that matched; `None` if the application's moderation webhook
    /// reported the text.
    pub(crate) list: Option<String>,
    pub(crate) text: String,
}

impl Verdict {
    pub(crate) fn report(list: Option<&str>, text: String) -> Self {
        let list = list.map(str::to_owned);
        Self::Report(BTreeSet::from([Reason { list, text }]))
    }

    /// The stricter of the two. Two reports become one.
    pub(crate) fn and(self, other: Self) -> Self {
        match (self, other) {
            (Self::Report(ours), Self::Report(theirs)) => Self::Report(&ours | &theirs),
            (ours, theirs) => ours.max(theirs),
        }
    }
}
