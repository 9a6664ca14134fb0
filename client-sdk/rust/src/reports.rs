//! Reports to the moderators of the cluster.

use folkmoot_wire::limits::reports::{QUOTE_MAX, REPORT_TEXT_MAX};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{ReportReason, SendReport};
use folkmoot_wire::{Code, Fault, GroupId, UserId};

use crate::client::Client;
use crate::error::Result;

/// What [`Client::report`] sends.
#[derive(Debug, Clone, PartialEq)]
#[must_use]
pub struct Report {
    request: SendReport,
    is_of_message: bool,
}

impl Report {
    /// Reports a message. Moderators get a copy, which stays even if the author recalls the
    /// message. If the storage of an attached file is slow or unreachable, the file is copied
    /// later, provided that it still exists. In an encrypted conversation, the report has the
    /// version that this client last returned to you, with the author's signature: read the message
    /// first, or add a [quote](Report::quote).
    pub fn message(group: GroupId, seq: u64, reason: ReportReason) -> Self {
        let mut report = Self::group(group, reason);
        (report.request.seq, report.is_of_message) = (seq, true);
        report
    }

    /// Reports a whole group.
    pub fn group(group: GroupId, reason: ReportReason) -> Self {
        let mut report = Self::new(reason);
        report.request.group = group.to_bytes();
        report
    }

    /// Reports a person, with their name, picture and status.
    pub fn person(user: UserId, reason: ReportReason) -> Self {
        let mut report = Self::new(reason);
        report.request.user = user.to_bytes();
        report
    }

    /// Adds the reporting user's comment: at most 300 characters.
    pub fn text(mut self, text: impl Into<String>) -> Self {
        self.request.text = text.into();
        self
    }

    /// Adds the first 4,000 characters of the message as the user saw it. Moderators get them only
    /// if the message is encrypted, or was recalled meanwhile.
    pub fn quote(mut self, shown: &str) -> Self {
        self.request.quote = shown.chars().take(QUOTE_MAX).collect();
        self
    }

    /// Lets moderators see the five entries before and after the reported message in a direct chat.
    /// In other groups, they always get these.
    pub fn with_context(mut self) -> Self {
        self.request.with_context = true;
        self
    }

    fn new(reason: ReportReason) -> Self {
        Self {
            request: SendReport {
                reason: reason.into(),
                ..SendReport::default()
            },
            is_of_message: false,
        }
    }
}

impl Client {
    /// Sends a report. Repeating it changes nothing. [`Client::moderator_notices`] has the decision.
    ///
    /// # Errors
    /// `already_exists` for a second report with another reason or text.
    /// When this user cannot see what is reported or is its author, has sent 20 reports in a day
    /// (`TooManyRequests`), or no edge answered in time.
    pub async fn report(&self, mut report: Report) -> Result<()> {
        // A seq of 0 would report the whole group.
        if report.is_of_message && report.request.seq == 0 {
            return Err(Fault::new(Code::Invalid, "no message has the seq 0").into());
        }
        check_length(&report.request.text)?;
        let (seq, has_quote) = (report.request.seq, !report.request.quote.is_empty());
        if report.is_of_message
            && let Ok(group) = GroupId::from_slice(&report.request.group)
            && let Some((text, proof)) = self.group(group).evidence(seq, has_quote).await?
            && text.contains(&report.request.quote)
        {
            report.request.proof = proof;
            if report.request.quote.is_empty() {
                report = report.quote(&text);
            }
        }
        self.request(Request::SendReport(report.request)).await
    }
}

/// Fails if the text is too long. The client checks this itself, because the edge would close the
/// session instead of reading a very large request.
pub(crate) fn check_length(text: &str) -> Result<()> {
    if text.chars().count() > REPORT_TEXT_MAX {
        let detail = format!("the text can have {REPORT_TEXT_MAX} characters");
        return Err(Fault::new(Code::TooLarge, detail).into());
    }
    Ok(())
}
