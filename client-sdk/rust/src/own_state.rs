//! The local copy of the user's private state for all groups, and the task that keeps it in sync.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, MutexGuard};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{GetOwn, HiddenRange, OwnState, OwnStates, PrivateNotice};
use folkmoot_wire::{Code, GroupId, UserId, limits};
use tokio::runtime::Handle;
use tokio::sync::{Notify, broadcast, mpsc, oneshot, watch};
use tokio::time::{Instant, sleep_until, timeout};

use crate::answer::Answer;
use crate::commands::Command;
use crate::core::own::PrivateState;
use crate::error::{ClientError, Result};
use crate::event::{Event, Events};
use crate::keys::Keys;
use crate::mutex::Mutex;
use crate::open_groups::RowChange;
use crate::store::Archive;

/// How long after the user's last change a draft is uploaded.
const SAVE_AFTER: Duration = Duration::from_secs(3);
/// Delay before the client retries a failed request for changes, or a failed save of drafts.
const RETRY: Duration = Duration::from_secs(5);
/// How long a new view waits to learn which messages the user has deleted.
const PATIENCE: Duration = Duration::from_secs(5);

/// A line in a group that only this user sees.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Notice {
    /// Identifies the notice.
    pub id: Bytes,
    /// The text.
    pub text: String,
    /// The admin who sent it. `None`: a bot or the system.
    pub sender: Option<UserId>,
    /// The bot that sent it. Empty: none.
    pub bot: String,
    /// The seq of the entry after which to show the notice.
    pub behind: u64,
    /// When it was sent, in milliseconds since 1970.
    pub sent_ms: u64,
    /// When it expires, in milliseconds since 1970. Applications no longer show
    /// it then.
    pub until_ms: u64,
}

impl Notice {
    fn new(notice: &PrivateNotice) -> Self {
        Self {
            id: notice.id.clone(),
            text: notice.text.clone(),
            sender: UserId::from_slice(&notice.sender).ok(),
            bot: notice.bot.clone(),
            behind: notice.behind,
            sent_ms: notice.at_ms,
            until_ms: notice.until_ms,
        }
    }
}

/// How far the client has got in loading the user's private state.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    New,
    /// The state from the local store is loaded.
    Restored,
    /// The first request to an edge has finished, whether it succeeded or failed.
    Asked,
}

/// The user's private state for all groups, such as drafts and deleted messages. All handles of a
/// client share it, and a task keeps it in sync from its first use on.
pub(crate) struct Own {
    state: Mutex<PrivateState>,
    /// Notifies subscribers whenever the state changes.
    changes: watch::Sender<()>,
    /// When the task next uploads the drafts. `None` if no upload is planned.
    save_at: watch::Sender<Option<Instant>>,
    stage: watch::Sender<Stage>,
    /// Wakes the task when changes may have been missed.
    missed: Notify,
    /// Whether the home may have lost changes, so that the whole state must be read again.
    is_doubted: AtomicBool,
    /// Prevents a start of the sync task: true once the task was started, and after `stay_empty`.
    is_used: AtomicBool,
    /// The runtime for the task. It is kept here because applications can write drafts from outside
    /// a runtime.
    runtime: Handle,
    archive: Option<Arc<dyn Archive>>,
    /// Announces groups whose row in the list of conversations is outdated.
    groups: broadcast::Sender<RowChange>,
    keys: Option<Arc<dyn Keys>>,
}

impl Own {
    /// Creates an empty state, without starting the sync task. Call this inside a Tokio runtime.
    pub(crate) fn new(
        archive: Option<Arc<dyn Archive>>,
        groups: broadcast::Sender<RowChange>,
        keys: Option<Arc<dyn Keys>>,
    ) -> Self {
        Self {
            state: Mutex::default(),
            changes: watch::Sender::default(),
            save_at: watch::Sender::default(),
            stage: watch::Sender::new(Stage::New),
            missed: Notify::new(),
            is_doubted: AtomicBool::new(false),
            is_used: AtomicBool::new(false),
            runtime: Handle::current(),
            archive,
            groups,
            keys,
        }
    }

    /// Starts the task that keeps the state in sync, if this is the first use.
    pub(crate) fn follow(
        self: &Arc<Self>,
        connect: impl FnOnce() -> (mpsc::WeakSender<Command>, Events),
    ) {
        if !self.is_used.swap(true, Ordering::AcqRel) {
            let (commands, events) = connect();
            let task = Task {
                own: self.clone(),
                commands,
                events,
                ask_at: Some(Instant::now()),
            };
            self.runtime.spawn(task.run());
        }
    }

    /// Keeps the state empty and never starts the task, for a visitor, who has no private state.
    /// Call this before the first use.
    pub(crate) fn stay_empty(&self) {
        self.is_used.store(true, Ordering::Release);
        self.stage.send_replace(Stage::Asked);
    }

    pub(crate) fn lock(&self) -> MutexGuard<'_, PrivateState> {
        self.state.lock()
    }

    /// Keeps a draft in the local store, and has the task save it soon.
    pub(crate) fn set_draft(&self, group: GroupId, text: String) {
        let after = if text.is_empty() {
            Duration::ZERO
        } else {
            SAVE_AFTER
        };
        if let Some(archive) = &self.archive {
            archive.keep_draft(group, Some(text.clone()));
        }
        self.lock().write(group, text);
        self.changes.send_replace(());
        self.save_at.send_replace(Some(Instant::now() + after));
    }

    /// The ranges of seqs that the user has deleted for themselves in this group.
    pub(crate) fn hidden(&self, group: &GroupId) -> Vec<HiddenRange> {
        self.lock().hidden(group).to_vec()
    }

    pub(crate) fn notices(&self, group: &GroupId) -> Vec<Notice> {
        let state = self.lock();
        let notices = state.get(group).map_or(&[][..], |own| &own.notices);
        notices.iter().map(Notice::new).collect()
    }

    /// Reports each change of the state.
    pub(crate) fn changes(&self) -> watch::Receiver<()> {
        self.changes.subscribe()
    }

    /// Waits until the state from the local store is loaded.
    pub(crate) async fn restored(&self) {
        self.reached(Stage::Restored).await;
    }

    /// Waits until the first request for the state has finished, at most for `PATIENCE`.
    pub(crate) async fn asked(&self) {
        let _ = timeout(PATIENCE, self.reached(Stage::Asked)).await;
    }

    async fn reached(&self, stage: Stage) {
        // This cannot fail, because the sender lives as long as `self`.
        let _ = self.stage.subscribe().wait_for(|now| *now >= stage).await;
    }

    /// Makes the sync task ask the edge for changes, because pushes may have been missed.
    pub(crate) fn missed(&self) {
        self.missed.notify_one();
    }

    /// Has the task replace the whole state with the home's. If the home has lost changes, seqs
    /// that are marked as deleted only here would hide new messages.
    pub(crate) fn read_again(&self) {
        self.is_doubted.store(true, Ordering::Release);
        self.missed();
        // The task is not running, so clear the store here. Otherwise the next client would load
        // the lost states.
        if let Some(archive) = &self.archive
            && !self.is_used.load(Ordering::Acquire)
        {
            archive.keep_own(OwnStates::default());
        }
    }

    /// Applies states from an edge. Before the first use they are ignored, because the first
    /// request asks for all of them.
    pub(crate) fn take(&self, states: OwnStates) {
        if *self.stage.borrow() == Stage::New {
            return;
        }
        let mut state = self.lock();
        let states = states.groups.into_iter().map(|one| self.opened(one));
        let changed: Vec<_> = states.filter_map(|one| state.take(one)).collect();
        if changed.is_empty() {
            return;
        }
        if let Some(archive) = &self.archive {
            // Store the drafts first. Otherwise the store could hold another device's text as if
            // this device's draft were based on it.
            for (group, text) in changed.iter().filter_map(|one| one.unsaved.clone()) {
                archive.keep_draft(group, text);
            }
            archive.keep_own(state.states());
        }
        drop(state);
        for group in changed.iter().filter_map(|one| one.hidden) {
            // A send error means that no list of conversations is subscribed.
            let _ = self.groups.send(RowChange::Other(group));
        }
        self.changes.send_replace(());
    }

    /// Decrypts the draft in the state of an encrypted conversation. A draft that cannot be
    /// decrypted becomes empty.
    fn opened(&self, mut state: OwnState) -> OwnState {
        if let (Ok(group), Some(value)) = (GroupId::from_slice(&state.group), &mut state.value)
            && group.is_encrypted()
        {
            let draft = self
                .keys
                .as_ref()
                .and_then(|keys| keys.open_draft(group, &value.draft));
            value.draft = draft.unwrap_or_default();
            // Discard the notices: in an encrypted conversation, only a node can have written them.
            value.notices.clear();
        }
        state
    }

    async fn restore(&self) {
        if let Some(archive) = &self.archive {
            let (kept, drafts) = (archive.own().await, archive.drafts().await);
            if kept.groups.iter().any(lacks_decisions) {
                self.is_doubted.store(true, Ordering::Release);
            }
            let mut state = self.lock();
            state.knows(kept.since);
            for one in kept.groups {
                state.take(one);
            }
            for (group, text) in drafts {
                state.restore(group, text);
            }
        }
        self.save_at.send_replace(Some(Instant::now() + SAVE_AFTER));
        self.stage.send_replace(Stage::Restored);
        self.changes.send_replace(());
    }
}

/// Asks for changes and saves drafts, as long as the client lives.
struct Task {
    own: Arc<Own>,
    /// Sends commands to the client. It is weak, so that it does not keep the client alive.
    commands: mpsc::WeakSender<Command>,
    events: Events,
    /// When to ask for changes next. `None` if no request is needed.
    ask_at: Option<Instant>,
}

impl Task {
    async fn run(mut self) {
        self.own.restore().await;
        let mut save_at = self.own.save_at.subscribe();
        loop {
            let save = *save_at.borrow_and_update();
            let later = Instant::now() + RETRY;
            tokio::select! {
                event = self.events.next() => match event {
                    Some(Event::Connected { .. }) => {
                        self.ask_at = Some(Instant::now());
                        self.own.save_at.send_replace(Some(Instant::now()));
                    }
                    Some(Event::Missed(_)) => self.ask_at = Some(Instant::now()),
                    Some(_) => {}
                    None => return,
                },
                () = self.own.missed.notified() => self.ask_at = Some(Instant::now()),
                _ = save_at.changed() => {}
                () = sleep_until(self.ask_at.unwrap_or(later)), if self.ask_at.is_some() => {
                    self.ask_at = match self.ask().await {
                        Ok(()) => None,
                        Err(ClientError::Closed) => return,
                        Err(error) => is_temporary(&error).then(|| Instant::now() + RETRY),
                    };
                    self.own.stage.send_replace(Stage::Asked);
                }
                () = sleep_until(save.unwrap_or(later)), if save.is_some() => {
                    let again = match self.save().await {
                        Ok(true) => None,
                        Ok(false) => Some(RETRY),
                        Err(ClientError::Closed) => return,
                        Err(error) if is_temporary(&error) => Some(RETRY),
                        // A new cluster supports drafts after some seconds, an older one never.
                        Err(_) => Some(6 * RETRY),
                    };
                    // Keep a newer `save_at`, because the user may have typed more in the meantime.
                    self.own.save_at.send_if_modified(|at| {
                        let is_same = *at == save;
                        if is_same {
                            *at = again.map(|pause| Instant::now() + pause);
                        }
                        is_same
                    });
                }
            }
        }
    }

    /// Sends a request about the user's state. `is_encrypted` means that its draft is already
    /// encrypted, so that it bypasses the guard against plain text.
    async fn call(&self, request: Request, is_encrypted: bool) -> Result<OwnStates> {
        let (reply, answer) = oneshot::channel();
        let request = Box::new(request);
        let command = match is_encrypted {
            true => Command::EncryptedCall { request, reply },
            false => Command::Call { request, reply },
        };
        if let Some(commands) = self.commands.upgrade()
            && commands.send(command).await.is_ok()
        {
            // Do not keep the client alive while waiting.
            drop(commands);
            return OwnStates::from_body(answer.await.unwrap_or(Err(ClientError::Closed))?);
        }
        Err(ClientError::Closed)
    }

    async fn ask(&self) -> Result<()> {
        if self.own.is_doubted.swap(false, Ordering::AcqRel) {
            self.own.lock().doubt();
        }
        // 0 means that nothing is known.
        let since = self.own.lock().since();
        let (mut page, mut latest) = (Bytes::new(), since.max(1));
        for _ in 0..limits::CONTACT_ROWS {
            let answer = self
                .call(Request::GetOwn(GetOwn { since, page }), false)
                .await?;
            latest = latest.max(answer.since);
            page = answer.next.clone();
            self.own.take(answer);
            if page.is_empty() {
                break;
            }
        }
        let lost = self.own.lock().unconfirmed();
        self.own.take(lost);
        let mut state = self.own.lock();
        state.knows(latest);
        if let Some(archive) = &self.own.archive {
            archive.keep_own(state.states());
        }
        Ok(())
    }

    /// Saves the drafts. Returns whether the home has all of them.
    async fn save(&self) -> Result<bool> {
        let updates = self.own.lock().begin_saving();
        for (group, mut update) in updates {
            let secret = update
                .draft
                .as_mut()
                .filter(|draft| group.is_encrypted() && !draft.is_empty());
            let is_encrypted = secret.is_some();
            if let Some(draft) = secret {
                let encrypted = self
                    .own
                    .keys
                    .as_ref()
                    .map(|keys| keys.encrypt_draft(group, draft));
                // Without keys, the draft stays on this device.
                let Some(Ok(encrypted)) = encrypted else {
                    continue;
                };
                *draft = encrypted;
            }
            match self.call(Request::UpdateOwn(update), is_encrypted).await {
                Ok(states) => self.own.take(states),
                // The user is no longer a member.
                Err(ClientError::Fault(fault)) if fault.code == Code::NotFound => {
                    self.own.lock().forget(&group);
                    if let Some(archive) = &self.own.archive {
                        archive.keep_draft(group, None);
                    }
                }
                Err(error) => return Err(error),
            }
        }
        Ok(self.own.lock().is_saved())
    }
}

/// Whether the stored notices of moderators lack their decisions, because an older version stored
/// only their texts.
fn lacks_decisions(kept: &OwnState) -> bool {
    let mut notices = kept.value.iter().flat_map(|own| &own.notices);
    GroupId::from_slice(&kept.group).is_ok_and(|group| group.self_user().is_some())
        && notices.any(|notice| notice.about.is_none())
}

fn is_temporary(error: &ClientError) -> bool {
    matches!(error, ClientError::Fault(fault) if fault.code.temporary())
}
