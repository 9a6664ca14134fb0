//! What moderators tell the author and the reporters about a decision.

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{AnswerNotice, CaseDecision, PrivateNotice, ReportReason};
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use tokio::sync::watch;

use crate::client::Client;
use crate::error::Result;
use crate::event::Events;
use crate::reports::check_length;

/// A moderator's decision on a report that is about this user, or that this user has made.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct ModeratorNotice {
    /// Identifies the notice.
    pub id: Bytes,
    /// The words of the moderator. May be empty.
    pub text: String,
    /// When it was sent, in milliseconds since 1970.
    pub sent_ms: u64,
    /// The reported group, or that of the reported message.
    pub group: Option<GroupId>,
    /// The reported message.
    pub seq: Option<u64>,
    /// The reported person.
    pub user: Option<UserId>,
    /// The name of the group or the person. Empty for a direct chat.
    pub name: String,
    /// Whether this user, their message or their group was reported. Otherwise this user made the
    /// report.
    pub is_author: bool,
    /// The decision. Reporters learn only `Dismiss` or `Acted`. For an author, `Dismiss` means that
    /// the decision stands despite their objection. An unknown decision from a newer version
    /// becomes `Acted`.
    pub decision: CaseDecision,
    /// The reason for the decision. Only the author gets it.
    pub reason: Option<ReportReason>,
    /// The end of a mute or a ban, in milliseconds since 1970.
    pub ends_ms: Option<u64>,
    /// Whether [`Client::answer_notice`] is allowed.
    pub may_answer: bool,
    /// Whether the user has seen it, on any device.
    pub seen: bool,
}

impl ModeratorNotice {
    fn new(notice: &PrivateNotice) -> Option<Self> {
        let about = notice.about.as_ref()?;
        let group = GroupId::from_slice(&about.group).ok()?;
        let user = group.self_user();
        let reason = ReportReason::try_from(about.reason).unwrap_or(ReportReason::Other);
        Some(Self {
            id: notice.id.clone(),
            text: notice.text.clone(),
            sent_ms: notice.at_ms,
            group: user.is_none().then_some(group),
            seq: (about.seq > 0).then_some(about.seq),
            user,
            name: about.name.clone(),
            is_author: about.is_author,
            decision: CaseDecision::try_from(about.decision).unwrap_or(CaseDecision::Acted),
            reason: (reason != ReportReason::Unspecified).then_some(reason),
            ends_ms: (about.until_ms > 0).then_some(about.until_ms),
            may_answer: about.may_answer,
            seen: about.seen,
        })
    }
}

/// The latest notices of moderators, kept up to date.
#[derive(Debug)]
pub struct ModeratorNotices {
    client: Client,
    list: Vec<ModeratorNotice>,
    changes: watch::Receiver<()>,
    /// Used only to notice that the client was closed.
    events: Events,
}

impl ModeratorNotices {
    /// The notices, the oldest one first.
    #[must_use]
    pub fn list(&self) -> &[ModeratorNotice] {
        &self.list
    }

    /// Waits until the list has changed. `None` if the client has ended. If you drop the future, no
    /// change is lost.
    pub async fn next(&mut self) -> Option<()> {
        loop {
            self.events.wait_for(&mut self.changes).await?;
            let list = current(&self.client);
            if list != self.list {
                self.list = list;
                return Some(());
            }
        }
    }
}

fn current(client: &Client) -> Vec<ModeratorNotice> {
    let now_ms = client.expiry().now_ms();
    let state = client.own().lock();
    let own = state.get(&client.user().self_group());
    own.into_iter()
        .flat_map(|own| &own.notices)
        .filter(|notice| notice.until_ms > now_ms)
        .filter_map(ModeratorNotice::new)
        .collect()
}

impl Client {
    /// The notices of moderators. They also arrive after a ban. If no edge answers within 5 seconds,
    /// the list begins with those of the local store.
    pub async fn moderator_notices(&self) -> ModeratorNotices {
        self.own().asked().await;
        // Subscribe before reading the list, so that no change is lost.
        let changes = self.own().changes();
        ModeratorNotices {
            client: self.clone(),
            list: current(self),
            changes,
            events: self.events(),
        }
    }

    /// Sets [`ModeratorNotice::seen`], on all devices.
    ///
    /// # Errors
    /// When no edge answered in time.
    pub async fn mark_notice_seen(&self, id: &[u8]) -> Result<()> {
        self.send_answer(id, String::new()).await
    }

    /// Objects to a decision with at most 300 characters, so that moderators look again.
    ///
    /// # Errors
    /// When the text is empty, the notice lacks [`ModeratorNotice::may_answer`], or no edge answered
    /// in time.
    pub async fn answer_notice(&self, id: &[u8], text: impl Into<String>) -> Result<()> {
        let text = text.into();
        if text.trim().is_empty() {
            return Err(Fault::new(Code::Invalid, "an answer needs a text").into());
        }
        check_length(&text)?;
        self.send_answer(id, text).await
    }

    async fn send_answer(&self, id: &[u8], text: String) -> Result<()> {
        let id = Bytes::copy_from_slice(id);
        let request = Request::AnswerNotice(AnswerNotice { id, text });
        self.request(request).await
    }
}
