//! Caches "faces": the names and pictures that the edge pushes for the senders in large groups.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::UserId;
use folkmoot_wire::proto::Person;
use tokio::sync::watch;
use tokio::time::{Instant, timeout};

use crate::event::Events;

/// Maximum number of cached faces. Beyond it, the client evicts the older half.
const FACES_MAX: usize = 4_096;
/// How long a cached face stays valid. An edge pushes changes only for recent senders.
const FACE_AGE: Duration = Duration::from_secs(300);
/// How long a lookup waits for a face to be pushed. A face that the edge must first read can arrive
/// after its message.
const LATE_FACE: Duration = Duration::from_millis(500);

/// A user's name and picture, which a screen shows beside their messages.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Face {
    /// The name. May be empty.
    pub name: String,
    /// The picture, for [`People::download_picture`](crate::People::download_picture). Empty: none.
    pub picture: Bytes,
    /// The account was deleted, and has no name.
    pub erased: bool,
}

#[derive(Debug)]
struct CachedFace {
    face: Face,
    at: Instant,
    /// `pushed` is the number of the last push of this face, and `changed` that of the last push
    /// that changed it.
    pushed: u64,
    changed: u64,
}

#[derive(Debug, Default)]
struct State {
    /// The number of the last push.
    pushes: u64,
    faces: BTreeMap<UserId, CachedFace>,
}

impl State {
    /// Caches a user's face. Returns whether it is new or has changed.
    fn keep(&mut self, user: UserId, face: Face) -> bool {
        self.pushes += 1;
        let pushed = self.pushes;
        let same = self.faces.get(&user).filter(|kept| kept.face == face);
        let changed = same.map_or(pushed, |kept| kept.changed);
        let kept = CachedFace {
            face,
            at: Instant::now(),
            pushed,
            changed,
        };
        self.faces.insert(user, kept);
        if self.faces.len() > FACES_MAX {
            let half = FACES_MAX as u64 / 2;
            self.faces.retain(|_, kept| pushed - kept.pushed < half);
        }
        changed == pushed
    }
}

/// The cache of users' names and pictures. The engine writes it, and the application's handles read
/// it.
#[derive(Debug, Default)]
pub(crate) struct Faces(watch::Sender<State>);

impl Faces {
    /// Caches the faces that the edge has pushed, and notifies readers if any has changed.
    pub(crate) fn take(&self, people: Vec<Person>) {
        self.0.send_if_modified(|state| {
            let mut has_changed = false;
            for person in people {
                let face = Face {
                    name: person.name,
                    // Copy the bytes, because a slice would keep the whole frame in memory.
                    picture: Bytes::copy_from_slice(&person.picture),
                    erased: person.erased,
                };
                if let Ok(user) = UserId::from_slice(&person.user) {
                    has_changed |= state.keep(user, face);
                }
            }
            has_changed
        });
    }

    /// Returns the cached faces of these users, and the users for whom none is cached.
    pub(crate) fn find(&self, users: &[UserId]) -> (BTreeMap<UserId, Face>, Vec<UserId>) {
        let state = self.0.borrow();
        let (mut known, mut others) = (BTreeMap::new(), Vec::new());
        for user in users {
            let kept = state.faces.get(user);
            match kept.filter(|kept| kept.at.elapsed() < FACE_AGE) {
                Some(kept) => drop(known.insert(*user, kept.face.clone())),
                None => others.push(*user),
            }
        }
        (known, others)
    }

    /// Waits up to `LATE_FACE` for the faces of these users. Returns at once if this client has
    /// never received a face.
    pub(crate) async fn wait_for(&self, users: &[UserId]) {
        let mut state = self.0.subscribe();
        let is_over = |state: &State| {
            state.pushes == 0 || users.iter().all(|user| state.faces.contains_key(user))
        };
        let _ = timeout(LATE_FACE, state.wait_for(is_over)).await;
    }

    pub(crate) fn forget(&self, user: UserId) {
        self.0.send_if_modified(|state| {
            state.faces.remove(&user);
            false
        });
    }

    pub(crate) fn changes(&self, events: Events) -> FaceChanges {
        let state = self.0.subscribe();
        let seen = state.borrow().pushes;
        FaceChanges {
            state,
            seen,
            events,
        }
    }
}

/// The faces that the edge pushes, from [`People::face_changes`](crate::People::face_changes).
#[derive(Debug)]
pub struct FaceChanges {
    state: watch::Receiver<State>,
    /// The number of the last push that this reader has seen.
    seen: u64,
    /// Used only to notice that the client was closed.
    events: Events,
}

impl FaceChanges {
    /// Waits for faces that are new or have changed. `None` if the client was closed. If you drop
    /// the future, no change is lost.
    pub async fn next(&mut self) -> Option<BTreeMap<UserId, Face>> {
        loop {
            self.events.wait_for(&mut self.state).await?;
            let faces = self.unseen();
            if !faces.is_empty() {
                return Some(faces);
            }
        }
    }

    fn unseen(&mut self) -> BTreeMap<UserId, Face> {
        let state = self.state.borrow_and_update();
        let seen = std::mem::replace(&mut self.seen, state.pushes);
        let unseen = state.faces.iter().filter(|(_, kept)| kept.changed > seen);
        unseen
            .map(|(user, kept)| (*user, kept.face.clone()))
            .collect()
    }
}
