//! The life of a client. It has a session while the application is in front, or
//! while a call needs one. Otherwise it is paused.

use std::collections::BTreeMap;
use std::pin::pin;
use std::sync::Arc;

use folkmoot_client::{Client, ClientError, Code, Event, Events, GroupId, UserId};
use futures_util::future::{Fuse, FusedFuture, FutureExt};
use tokio::sync::{Mutex, broadcast, watch};

use crate::failure::{Failure, Result};
use crate::mailbox::Mailbox;
use crate::options::{Settings, create_private_folder};
use crate::rows::{Phase, RefusalRow, StatusRow};

/// Maximum number of refusals queued for a slow reader. Beyond this, it loses the oldest.
const REFUSALS_MAX: usize = 1_024;

/// What the application wants of the client.
#[derive(Debug, Clone, Copy, Default)]
struct Wishes {
    is_in_front: bool,
    /// The number of calls that need a session.
    holds: usize,
    is_closing: bool,
    erases_files: bool,
}

impl Wishes {
    fn need_session(self) -> bool {
        self.is_in_front || self.holds > 0
    }
}

/// The state of one client, which its tasks share.
pub(crate) struct Session {
    pub(crate) settings: Settings,
    pub(crate) mailbox: Arc<Mailbox>,
    pub(crate) status: watch::Sender<StatusRow>,
    pub(crate) refusals: broadcast::Sender<RefusalRow>,
    /// A fair lock, which keeps messages in the order of their calls.
    pub(crate) send_order: Mutex<()>,
    /// The groups whose timelines keep only the newest messages, and how many each keeps.
    pub(crate) staying_at_end: parking_lot::Mutex<BTreeMap<GroupId, u32>>,
    /// The running client: `None` until it knows its user, and an error once it has ended.
    client: watch::Sender<Option<Result<Client>>>,
    wishes: watch::Sender<Wishes>,
}

/// A guard that keeps the client from pausing while it exists.
pub(crate) struct Hold(Arc<Session>);

impl Drop for Hold {
    fn drop(&mut self) {
        self.0.wishes.send_if_modified(|wishes| {
            wishes.holds -= 1;
            !wishes.need_session() || is_abandoned(*wishes)
        });
    }
}

impl Session {
    pub(crate) fn new(settings: Settings) -> Self {
        Self {
            wishes: watch::Sender::new(Wishes {
                is_in_front: settings.is_in_front,
                ..Wishes::default()
            }),
            settings,
            mailbox: Arc::default(),
            status: watch::Sender::new(StatusRow {
                phase: Phase::Connecting,
                failure: None,
                user: None,
                store_problem: None,
            }),
            refusals: broadcast::Sender::new(REFUSALS_MAX),
            send_order: Mutex::default(),
            staying_at_end: parking_lot::Mutex::default(),
            client: watch::Sender::new(None),
        }
    }

    pub(crate) fn set_in_front(&self, is_in_front: bool) {
        self.wishes
            .send_modify(|wishes| wishes.is_in_front = is_in_front);
    }

    pub(crate) fn hold(self: &Arc<Self>) -> Hold {
        self.wishes.send_if_modified(|wishes| {
            let is_first = !wishes.need_session();
            wishes.holds += 1;
            is_first
        });
        Hold(self.clone())
    }

    pub(crate) fn close(&self, erases_files: bool) {
        self.wishes.send_modify(|wishes| {
            wishes.is_closing = true;
            wishes.erases_files |= erases_files;
        });
    }

    pub(crate) fn is_online(&self) -> bool {
        self.status.borrow().phase == Phase::Online
    }

    /// Whether the connection is lost, or the last attempt has failed.
    pub(crate) fn is_offline(&self) -> bool {
        self.status.borrow().phase == Phase::Waiting
    }

    /// The user's id. `None` until the first session on this device.
    pub(crate) fn user(&self) -> Option<UserId> {
        self.status.borrow().user.as_ref()?.parse().ok()
    }

    /// The client, if it runs.
    pub(crate) fn running_client(&self) -> Option<Client> {
        self.client.borrow().clone()?.ok()
    }

    /// Waits until the client knows its user: from the local store, or from its first session.
    pub(crate) async fn client(&self) -> Result<Client> {
        let mut client = self.client.subscribe();
        let known = client.wait_for(Option::is_some).await;
        let known = known.ok().and_then(|known| known.clone());
        known.unwrap_or_else(|| Err(Failure::closed()))
    }

    pub(crate) fn report_refusal(&self, refusal: RefusalRow) {
        // An error means that the application does not read them.
        let _ = self.refusals.send(refusal);
    }

    /// Runs the client until the application closes it.
    pub(crate) async fn run(&self) {
        let mut wishes = self.wishes.subscribe();
        let outcome = match self.start(&mut wishes).await {
            Ok(Some((client, events))) => self.serve(&client, events, &mut wishes).await,
            Ok(None) => Ok(()),
            Err(error) => Err(error),
        };
        if let Err(error) = outcome {
            let failure = self.explain(error);
            self.client.send_replace(Some(Err(failure.clone())));
            self.set_phase(Phase::Refused, Some(failure));
            wait_until(&mut wishes, |wishes| wishes.is_closing).await;
        }
        self.client.send_replace(Some(Err(Failure::closed())));
    }

    /// Deletes the files of the user, if the application has asked for it.
    pub(crate) fn erase_if_wanted(&self) {
        let status = self.status.borrow();
        // Another client owns the files then.
        let is_in_use = (status.failure.as_ref()).is_some_and(|why| why.code == "store_in_use");
        if self.wishes.borrow().erases_files && !is_in_use {
            // The system may have deleted them already.
            let _ = std::fs::remove_dir_all(self.settings.user_folder());
        }
    }

    /// Starts the client. `None`: the application has closed it first.
    async fn start(
        &self,
        wishes: &mut watch::Receiver<Wishes>,
    ) -> folkmoot_client::Result<Option<(Client, Events)>> {
        loop {
            if !wishes.borrow().need_session() {
                self.set_phase(Phase::Paused, None);
            }
            wait_until(wishes, |wishes| wishes.need_session() || wishes.is_closing).await;
            let Wishes { is_in_front, .. } = *wishes.borrow();
            // A call before the closing, such as a last message, still needs the client.
            if is_abandoned(*wishes.borrow()) {
                return Ok(None);
            }
            self.set_phase(Phase::Connecting, None);
            let builder = self.settings.builder().in_front(is_in_front);
            let builder = if let Some(token) = &self.settings.token {
                builder.token(token.as_str())
            } else {
                let mailbox = self.mailbox.clone();
                builder.token_with(move || {
                    let mailbox = mailbox.clone();
                    async move { mailbox.token().await }
                })
            };
            let mut events = builder.events();
            let mut connecting = Box::pin(builder.connect());
            let outcome = loop {
                tokio::select! {
                    biased;
                    client = &mut connecting => break Some(client),
                    Some(event) = events.next() => self.note(event),
                    () = wait_until(wishes, |w| !w.need_session() || is_abandoned(w)) => break None,
                }
            };
            if let Some(Ok(client)) = outcome {
                return Ok(Some((client, events)));
            }
            // A client without a user cannot pause, so it ends. Its events end when it has closed
            // its file.
            drop(connecting);
            while events.next().await.is_some() {}
            if let Some(Err(error)) = outcome {
                return Err(error);
            }
        }
    }

    /// Follows the wishes of the application until it closes the client, or the client ends.
    async fn serve(
        &self,
        client: &Client,
        mut events: Events,
        wishes: &mut watch::Receiver<Wishes>,
    ) -> folkmoot_client::Result<()> {
        // Only a killed process leaves something there.
        let _ = std::fs::remove_dir_all(self.settings.scratch_folder());
        self.client.send_replace(Some(Ok(client.clone())));
        self.status
            .send_modify(|status| status.user = Some(client.user().to_string()));
        self.check_store();
        let mut pausing = pin!(Fuse::terminated());
        wishes.mark_changed();
        loop {
            tokio::select! {
                biased;
                event = events.next() => match event {
                    Some(event) => self.note(event),
                    // This fails with the reason of the end.
                    None => return client.stored().await,
                },
                () = &mut pausing, if !pausing.is_terminated() => self.set_phase(Phase::Paused, None),
                _ = wishes.changed() => {
                    let wanted = *wishes.borrow_and_update();
                    if wanted.is_closing {
                        break;
                    }
                    client.set_in_front(wanted.is_in_front).await;
                    if wanted.need_session() {
                        pausing.set(Fuse::terminated());
                        // The system may have deleted the folder. The store reports other errors.
                        let _ = create_private_folder(&self.settings.user_folder());
                        client.resume().await;
                        if self.status.borrow().phase == Phase::Paused {
                            self.set_phase(Phase::Connecting, None);
                        }
                    } else {
                        pausing.set(client.pause().fuse());
                    }
                }
            }
        }
        // Earlier calls store their messages first, and a pause sends them.
        let _order = self.send_order.lock().await;
        if self.status.borrow().phase != Phase::Waiting {
            client.pause().await;
        }
        client.close().await;
        Ok(())
    }

    fn note(&self, event: Event) {
        match event {
            Event::Connected { .. } => self.set_phase(Phase::Online, None),
            Event::Disconnected { reason, .. } => {
                self.set_phase(Phase::Waiting, Some(reason.into()));
            }
            Event::Settled {
                group,
                result: Err(fault),
                ..
            } => self.report_refusal(RefusalRow {
                group: group.to_string(),
                text: None,
                // The cluster has forgotten the id, so an earlier attempt may have succeeded.
                failure: match fault.code {
                    Code::Expired => ClientError::OutcomeUnknown.into(),
                    _ => fault.into(),
                },
            }),
            _ => {}
        }
        self.check_store();
    }

    /// Copies the problem of the local store into the status.
    pub(crate) fn check_store(&self) {
        let Some(client) = self.running_client() else {
            return;
        };
        let problem = client.store_problem().map(|problem| problem.to_string());
        self.status.send_if_modified(|status| {
            std::mem::replace(&mut status.store_problem, problem) != status.store_problem
        });
    }

    fn set_phase(&self, phase: Phase, failure: Option<Failure>) {
        self.status.send_if_modified(|status| {
            let is_new = status.phase != phase || status.failure != failure;
            (status.phase, status.failure) = (phase, failure);
            is_new
        });
    }

    fn explain(&self, error: ClientError) -> Failure {
        let is_wrong_store = matches!(error, ClientError::WrongStore { .. });
        let mut failure = Failure::from(error);
        if is_wrong_store {
            failure.reason = format!(
                "the files in {} belong to another user, or to an earlier cluster at this address: pass another `user`, or delete them",
                self.settings.user_folder().display()
            );
        }
        failure
    }
}

/// Whether the application has closed the client, and no call waits for it.
fn is_abandoned(wishes: Wishes) -> bool {
    wishes.is_closing && wishes.holds == 0
}

async fn wait_until(wishes: &mut watch::Receiver<Wishes>, condition: impl Fn(Wishes) -> bool) {
    // The session has the sender, so this cannot fail.
    let _ = wishes.wait_for(|wishes| condition(*wishes)).await;
}
