//! The traits through which the edge and the HTTP API use word lists and the check (the
//! application's moderation webhook).

use std::fmt::Debug;
use std::sync::Arc;

use async_trait::async_trait;
use folkmoot_replication::meta::creators::Credential;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{Append, MetaState, Outcome, RuleReport};
use folkmoot_wire::{Code, Fault, GroupId, UserId};

use crate::WritePort;

/// The key of the setting with the word lists and the check, as JSON.
pub const SETTING: &str = "moderation";

/// Decides whether this node may send messages to the URL of the check.
///
/// # Errors
/// `unavailable` until a restored cluster goes live, and `forbidden` while the check is paused because
/// its creator could no longer set it.
pub fn may_call_check(state: &MetaState, now_ms: u64) -> Result<(), Fault> {
    crate::restored::check_live(state)?;
    Credential::Check(state.check_by.as_ref()).check(state, now_ms)
}

/// The moderation verdict on a streamed text that is still being written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Screened {
    /// Number of bytes at the beginning of the text that the word lists allow. The remaining bytes
    /// can be judged only when more text has arrived.
    pub passed: usize,
    /// Whether the application's check must approve the passed bytes before anybody may see them.
    pub needs_check: bool,
}

impl Screened {
    /// The verdict for a text to which no rule applies: all of it passes.
    #[must_use]
    pub fn whole(text: &str) -> Self {
        Self {
            passed: text.len(),
            needs_check: false,
        }
    }
}

/// Judges what people write. `sub` is the id of the sender in the application; empty: unknown.
#[async_trait]
pub trait ModerationService: Debug + Send + Sync + 'static {
    /// Whether any word list, check or limit is configured. Takes no lock.
    fn is_on(&self) -> bool;

    /// The time for which a user counts as new, in milliseconds. 0: nobody counts as new.
    fn new_user_ms(&self) -> u64;

    /// Whether the operator has switched all word lists that made this report to the action
    /// `count`, which files no reports. `false` while this node may not have the current lists yet.
    fn has_dropped_rules_of(&self, report: &RuleReport) -> bool;

    /// Checks a text that others receive without its author's name, against the word lists alone. A
    /// list that would report the text refuses it instead, so this never causes a commit. The
    /// default suits a service without lists.
    ///
    /// # Errors
    /// `forbidden`.
    fn admit_anonymous(&self, _: GroupId, _: &str) -> Result<(), Fault> {
        Ok(())
    }

    /// Whether these commands must go through [`ModerationService::propose_many`].
    fn must_review(&self, group: GroupId, ops: &[Op]) -> bool;

    /// Like [`WritePort::propose_many`], but moderates the commands, which all have one sender. A
    /// refused command gets `forbidden`, unless an earlier attempt of it had another result. A
    /// command that must wait gets `busy`, and so do all later ones.
    async fn propose_many(
        &self,
        group: GroupId,
        sub: &str,
        ops: Vec<Op>,
        tentative: bool,
    ) -> Vec<Result<Outcome, Fault>>;

    /// Judges a message that the home will post later.
    ///
    /// # Errors
    /// `forbidden` or `busy`.
    async fn admit_scheduled(
        &self,
        group: GroupId,
        sub: &str,
        message: &Append,
    ) -> Result<(), Fault>;

    /// Judges texts that make no entry, by the word lists alone. Without a group, only the lists
    /// for all groups count.
    ///
    /// # Errors
    /// `forbidden` or `busy`.
    async fn admit_texts(
        &self,
        author: UserId,
        group: Option<GroupId>,
        texts: &[&str],
    ) -> Result<(), Fault>;

    /// Checks the text that a streamed message has so far. Counts and reports nothing: that happens
    /// for the edits that store the text. The default suits a service without lists and without a
    /// check.
    ///
    /// # Errors
    /// `forbidden` if no further text could make it acceptable.
    fn screen_unfinished(&self, _: GroupId, text: &str) -> Result<Screened, Fault> {
        Ok(Screened::whole(text))
    }
}

/// Proposes one command: through the moderation service if that must review it, and otherwise
/// directly.
///
/// # Errors
/// As [`WritePort::propose`] and [`ModerationService::propose_many`].
pub async fn propose(
    cluster_port: &dyn WritePort,
    moderation: Option<&Arc<dyn ModerationService>>,
    group: GroupId,
    sub: &str,
    op: Op,
) -> Result<Outcome, Fault> {
    match moderation.filter(|service| service.must_review(group, std::slice::from_ref(&op))) {
        Some(service) => {
            let mut results = service.propose_many(group, sub, vec![op], false).await;
            results.pop().unwrap_or_else(|| Err(Code::Internal.into()))
        }
        None => cluster_port.propose(group, op).await,
    }
}
