//! The copy of what the user keeps about all groups, and the task that keeps it
//! up to date.

use std::fmt;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{GetOwn, HiddenRange, OwnState, OwnStates, PrivateNotice};
use folkmoot_wire::{Code, GroupId, UserId, limits};
use tokio::runtime::Handle;
use tokio::sync::{Notify, broadcast, mpsc, oneshot, watch};
use tokio::time::{Instant, sleep_until, timeout};

use crate::commands::Command;
use crate::core::own::Owned;
use crate::error::{ClientError, Result, unexpected_answer};
use crate::event::{Event, Events};
use crate::keys::Keys;
use crate::open_groups::RowChange;
use crate::store::Archive;

/// A draft is saved when its user has not written for this time.
const SAVE_AFTER: Duration = Duration::from_secs(3);
/// The time until the client asks or saves again after a failure.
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
    /// The seq of the entry after which it belongs.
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

/// How much the client knows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    New,
    /// What the local store has.
    Restored,
    /// Everything, or there is no answer now.
    Asked,
}

/// What the user keeps about all groups. All handles of a client share it, and a
/// task keeps it up to date from its first use on.
pub(crate) struct Own {
    state: Mutex<Owned>,
    /// Changes whenever the state does.
    changes: watch::Sender<()>,
    save_at: watch::Sender<Option<Instant>>,
    stage: watch::Sender<Stage>,
    /// Changes may have been missed.
    missed: Notify,
    /// The home may have lost changes.
    is_doubted: AtomicBool,
    is_used: AtomicBool,
    /// Applications can write drafts outside of it.
    runtime: Handle,
    archive: Option<Arc<dyn Archive>>,
    /// Groups whose list entry is outdated.
    groups: broadcast::Sender<RowChange>,
    keys: Option<Arc<dyn Keys>>,
}

impl fmt::Debug for Own {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Own").finish_non_exhaustive()
    }
}

impl Own {
    /// Call this in a runtime.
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

    /// Starts the task if this is the first use.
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

    /// For a visitor, who keeps nothing. Call this before the first use.
    pub(crate) fn stay_empty(&self) {
        self.is_used.store(true, Ordering::Release);
        self.stage.send_replace(Stage::Asked);
    }

    pub(crate) fn lock(&self) -> MutexGuard<'_, Owned> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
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

    /// Waits for what the local store has.
    pub(crate) async fn restored(&self) {
        self.reached(Stage::Restored).await;
    }

    /// Waits a short time for the first answer of an edge.
    pub(crate) async fn asked(&self) {
        let _ = timeout(PATIENCE, self.reached(Stage::Asked)).await;
    }

    async fn reached(&self, stage: Stage) {
        // The sender lives as long as this value.
        let _ = self.stage.subscribe().wait_for(|now| *now >= stage).await;
    }

    /// Asks the edge again, because changes may have been missed.
    pub(crate) fn missed(&self) {
        self.missed.notify_one();
    }

    /// Replaces everything with what the home has. Deleted seqs that it has lost would hide new
    /// messages.
    pub(crate) fn read_again(&self) {
        self.is_doubted.store(true, Ordering::Release);
        self.missed();
        // Without the task, the store would keep the lost states for the next client.
        if let Some(archive) = &self.archive
            && !self.is_used.load(Ordering::Acquire)
        {
            archive.keep_own(OwnStates::default());
        }
    }

    /// Takes states from an edge. Before anybody uses them, they are ignored: the first request
    /// asks for all.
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
            // The drafts come first: without them, the store would take the text of another
            // device for the one on which this draft is based.
            for (group, text) in changed.iter().filter_map(|one| one.unsaved.clone()) {
                archive.keep_draft(group, text);
            }
            archive.keep_own(state.states());
        }
        drop(state);
        for group in changed.iter().filter_map(|one| one.hidden) {
            // An error means that nobody has a list of conversations.
            let _ = self.groups.send(RowChange::Other(group));
        }
        self.changes.send_replace(());
    }

    /// The state with its plain draft. One that does not open counts as none.
    fn opened(&self, mut state: OwnState) -> OwnState {
        if let (Ok(group), Some(value)) = (GroupId::from_slice(&state.group), &mut state.value)
            && group.is_encrypted()
        {
            let draft = self
                .keys
                .as_ref()
                .and_then(|keys| keys.open_draft(group, &value.draft));
            value.draft = draft.unwrap_or_default();
            // Only a node can have written these.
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
    /// Does not keep the client alive.
    commands: mpsc::WeakSender<Command>,
    events: Events,
    /// When to ask for changes. `None`: all are known.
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
                    // The user may have written more meanwhile.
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

    async fn call(&self, request: Request, is_encrypted: bool) -> Result<OwnStates> {
        let (reply, answer) = oneshot::channel();
        let request = Box::new(request);
        let command = match is_encrypted {
            true => Command::EncryptedCall { request, reply },
            false => Command::Call { request, reply },
        };
        let sent = match self.commands.upgrade() {
            Some(commands) => commands.send(command).await.is_ok(),
            None => return Err(ClientError::Closed),
        };
        match answer.await {
            Ok(answer) => match answer? {
                Body::Own(states) if sent => Ok(states),
                other => Err(unexpected_answer(&other)),
            },
            Err(_) => Err(ClientError::Closed),
        }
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

/// An older version has kept only the texts of moderators' notices.
fn lacks_decisions(kept: &OwnState) -> bool {
    let mut notices = kept.value.iter().flat_map(|own| &own.notices);
    GroupId::from_slice(&kept.group).is_ok_and(|group| group.self_user().is_some())
        && notices.any(|notice| notice.about.is_none())
}

fn is_temporary(error: &ClientError) -> bool {
    matches!(error, ClientError::Fault(fault) if fault.code.temporary())
}
