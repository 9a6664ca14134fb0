//! Decides whether a client may show its store before an edge has said who the user is.
//!
//! It may if its token names the store's owner, and never if the token names somebody else. If
//! there is no token, or it does not tell, an edge decides. If the token provider fails or no
//! edge can be reached, the user is taken to be the one who was last seen with this store.

use std::time::Duration;

use tokio::sync::watch;
use tokio::time::timeout;

use super::{Claim, Record, Subject};
use crate::core::outbox::LocalId;
use crate::token::claims_of;

/// How long the client waits for a token before it checks whether it is offline.
const TOKEN_PATIENCE: Duration = Duration::from_secs(1);
/// Maximum delay between two checks of whether the client is offline.
const CHECK_PAUSE_MAX: Duration = Duration::from_mins(1);
/// The client is offline if no edge accepts a connection within this time.
const REACH_DEADLINE: Duration = Duration::from_secs(2);

/// How much the client knows about whether its user owns the store.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Stage {
    /// The token provider has not answered yet.
    Asking,
    /// The token provider has failed, so no edge can confirm the user.
    Tokenless,
    /// The provider gave a token, which is not known to be the owner's.
    Unproven,
    /// The store is shown without proof, because there is no token or no edge to ask.
    Assumed,
    /// A token or an edge has shown that the user is the owner.
    Proven,
}

#[derive(Debug)]
struct State {
    stage: Stage,
    claim: Claim,
    /// The claim as the store has it.
    stored: Claim,
    /// The subject of the latest token.
    presented: Option<Subject>,
    /// The messages that were queued while the user was only assumed to be the owner.
    unproven: Vec<LocalId>,
}

/// What the client knows about whether its user owns the store.
#[derive(Debug)]
pub(crate) struct Ownership(watch::Sender<State>);

impl Ownership {
    pub(crate) fn new(claim: Claim) -> Self {
        Self(watch::Sender::new(State {
            stage: Stage::Asking,
            claim,
            stored: claim,
            presented: None,
            unproven: Vec::new(),
        }))
    }

    /// Takes the answer of the token provider. Returns false if the client must end, because it
    /// already shows the store and the token names somebody else.
    pub(crate) fn accepts(&self, token: Option<&str>) -> bool {
        let mut is_accepted = true;
        self.0.send_modify(|state| {
            state.presented = token.map(subject_of).or(state.presented);
            if !matches!(state.stage, Stage::Assumed | Stage::Proven) {
                state.stage = token.map_or(Stage::Tokenless, |_| Stage::Unproven);
            }
            match (state.claim.subject, state.presented) {
                _ if state.stage == Stage::Proven => {}
                (Some(owner), Some(user)) if owner == user => {
                    state.stage = Stage::Proven;
                    state.claim.is_contested = false;
                }
                (Some(Subject::Named(_)), Some(Subject::Named(_))) => {
                    state.claim.is_contested = true;
                    is_accepted = state.stage != Stage::Assumed;
                }
                _ => {}
            }
        });
        is_accepted
    }

    /// Records that an edge has confirmed the latest token as that of the store's owner.
    pub(crate) fn confirm(&self) {
        self.0.send_modify(|state| {
            state.stage = Stage::Proven;
            state.claim = Claim {
                subject: state.presented,
                is_contested: false,
            };
        });
    }

    /// Records that an edge has identified the latest token as another user's.
    pub(crate) fn contest(&self) {
        self.0.send_modify(|state| state.claim.is_contested = true);
    }

    /// Adds to the records that the client is about to store: the [`Claim`] if it has changed, and,
    /// if the user has turned out not to be the owner, a `Record::Refused` for each message that
    /// this user queued. The owner's next client would otherwise send those messages in the owner's
    /// name.
    pub(crate) fn complete(&self, records: &mut Vec<Record>) {
        // Nobody waits for these changes, so wake nobody.
        self.0.send_if_modified(|state| {
            if state.stage == Stage::Assumed {
                for record in records.iter() {
                    if let Record::Queued { local, .. } = record {
                        state.unproven.push(*local);
                    }
                }
                if state.claim.is_contested {
                    let unproven = state.unproven.drain(..);
                    records.extend(unproven.map(|local| Record::Refused { local }));
                }
            }
            if std::mem::replace(&mut state.stored, state.claim) != state.claim {
                records.push(Record::Claim(state.claim));
            }
            false
        });
    }

    /// Waits until the store may be shown, and returns true. Returns false if that is not so after
    /// `deadline`. `reaches_edge` tries to connect to any edge.
    pub(crate) async fn may_show<R: Future<Output = bool>>(
        &self,
        deadline: Duration,
        reaches_edge: impl Fn() -> R,
    ) -> bool {
        let decide = async {
            let answered = self.wait_for(|stage| stage != Stage::Asking);
            let _ = timeout(TOKEN_PATIENCE, answered).await;
            let (mut pause, mut left) = (TOKEN_PATIENCE, deadline);
            loop {
                let is_tokenless = self.0.borrow().stage == Stage::Tokenless;
                let is_offline = !self.is_contested()
                    && (is_tokenless
                        || !timeout(REACH_DEADLINE, reaches_edge())
                            .await
                            .unwrap_or(false));
                if is_offline && self.assume() {
                    return true;
                }
                if left.is_zero() {
                    return false;
                }
                tokio::time::sleep(pause.min(left)).await;
                left = left.saturating_sub(pause);
                pause = CHECK_PAUSE_MAX.min(pause * 2);
            }
        };
        tokio::select! {
            biased;
            () = self.wait_for(|stage| stage == Stage::Proven) => true,
            is_assumed = decide => is_assumed,
        }
    }

    fn is_contested(&self) -> bool {
        self.0.borrow().claim.is_contested
    }

    /// Assumes that the user is the owner, and returns true, unless the last user was somebody
    /// else.
    fn assume(&self) -> bool {
        self.0.send_if_modified(|state| {
            if !state.claim.is_contested && state.stage != Stage::Proven {
                state.stage = Stage::Assumed;
            }
            !state.claim.is_contested
        })
    }

    async fn wait_for(&self, is_reached: impl Fn(Stage) -> bool) {
        let mut states = self.0.subscribe();
        // This cannot fail, because `self` has the sender.
        let _ = states.wait_for(|state| is_reached(state.stage)).await;
    }
}

/// Returns whom a token names.
fn subject_of(token: &str) -> Subject {
    let hash = |text: &str| *blake3::hash(text.as_bytes()).as_bytes();
    match claims_of(token).filter(|claims| !claims["sub"].is_null()) {
        Some(claims) => Subject::Named(hash(&format!("{} {}", claims["iss"], claims["sub"]))),
        None => Subject::Opaque(hash(token)),
    }
}
