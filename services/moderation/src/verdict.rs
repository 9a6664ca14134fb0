//! What happens to a text.

/// The later variants are the stricter ones.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Verdict {
    Allow,
    /// Deliver it, and give the moderators this reason.
    Report(String),
    /// The sender has to try again.
    Wait,
    /// With the reason for the sender.
    Refuse(String),
}
