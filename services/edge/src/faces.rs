//! The faces of users, cached for a short time. A face is a name and a picture.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_actions::access::person_of;
use folkmoot_ports::ClusterPort;
use folkmoot_wire::limits::faces::{CACHED, FRAME_BYTES, KEPT, KEPT_BRIEFLY, SHOWN, SHOWN_FOR};
use folkmoot_wire::proto::{People, Person, PersonValue, server_frame};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, UserId};
use parking_lot::Mutex;
use prost::Message;
use prost::encoding::{DecodeContext, decode_key, decode_varint, skip_field};
use tokio::sync::OnceCell;
use tokio::time::Instant;

use crate::frames::push;

/// The number of the field `EntryHeader.sender`.
const SENDER: u32 = 6;

/// A user's name and picture: a `Person` with only `user`, `name`, `picture` and `erased`.
pub(crate) type Face = Arc<Person>;

/// What the edge knows about one user.
#[derive(Default)]
struct Slot {
    /// The cached face. `None` if the last read has failed, or there has been no read.
    face: Option<Face>,
    /// The HLC of the row from which this face comes. It grows with each change.
    hlc: u64,
    fresh_until: Option<Instant>,
    /// The cell in which concurrent callers wait for the running read of this face.
    reading: Option<Arc<OnceCell<Option<Face>>>>,
}

impl Slot {
    fn is_fresh(&self) -> bool {
        self.fresh_until.is_some_and(|until| Instant::now() < until)
    }

    /// Whether the user has a name, or will never have one.
    fn is_complete(&self) -> bool {
        let face = self.face.as_ref();
        face.is_some_and(|face| face.erased || !face.name.is_empty())
    }

    fn set(&mut self, user: UserId, person: &PersonValue) {
        // Ignore the result of a read if a newer change has arrived in the meantime.
        if self.is_fresh() && self.hlc > person.hlc {
            return;
        }
        let mut face = Person {
            user: user.to_bytes(),
            erased: person.erased_ms > 0,
            ..Person::default()
        };
        // A legal hold keeps the name of an erased user, but other users must not see it.
        if !face.erased {
            face.name.clone_from(&person.name);
            // Copied, because a slice would keep the whole received message in memory.
            face.picture = Bytes::copy_from_slice(&person.picture);
        }
        (self.face, self.hlc) = (Some(Arc::new(face)), person.hlc);
        self.renew();
    }

    /// Restarts the time for which the slot is fresh. It is shorter if the name is missing.
    fn renew(&mut self) {
        let kept = match self.is_complete() {
            true => KEPT,
            false => KEPT_BRIEFLY,
        };
        self.fresh_until = Some(Instant::now() + kept);
    }
}

/// Finds or adds the slot of a user.
fn slot_of(slots: &mut HashMap<UserId, Slot>, user: UserId) -> &mut Slot {
    if slots.len() >= CACHED && !slots.contains_key(&user) {
        // Requests for invented ids must not displace real users.
        slots.retain(|_, slot| slot.is_complete() && slot.is_fresh());
        if slots.len() > CACHED - CACHED / 10 {
            // Keep the newer half, which includes the changed faces that are still to be pushed.
            let mut ends: Vec<_> = slots.values().map(|slot| slot.fresh_until).collect();
            let middle = *ends.select_nth_unstable(slots.len() / 2).1;
            slots.retain(|_, slot| slot.fresh_until > middle);
        }
    }
    slots.entry(user).or_default()
}

/// The users whose faces were sent to clients along with their entries. Clients keep a face longer
/// than the cache does.
#[derive(Default)]
struct Shown {
    /// When each user's face was last sent.
    users: HashMap<UserId, Instant>,
    /// When recent users were last dropped for lack of room.
    overflow: Option<Instant>,
}

impl Shown {
    fn add(&mut self, user: UserId, max: usize) {
        if self.users.len() >= max && !self.users.contains_key(&user) {
            self.users.retain(|_, at| at.elapsed() < SHOWN_FOR);
            if self.users.len() >= max - max / 10 {
                self.users.clear();
                self.overflow = Some(Instant::now());
            }
        }
        self.users.insert(user, Instant::now());
    }

    /// Whether clients may still have this user's face. After a recent overflow, true for every
    /// user.
    fn may_have(&self, user: UserId) -> bool {
        let last = self.users.get(&user).copied().max(self.overflow);
        last.is_some_and(|at| at.elapsed() < SHOWN_FOR)
    }
}

/// The cache of faces. No other lock is taken while one of its locks is held.
pub(crate) struct Faces {
    cluster_port: Arc<dyn ClusterPort>,
    slots: Mutex<HashMap<UserId, Slot>>,
    shown: Mutex<Shown>,
}

impl Faces {
    pub(crate) fn new(cluster_port: Arc<dyn ClusterPort>) -> Self {
        Self {
            cluster_port,
            slots: Mutex::default(),
            shown: Mutex::default(),
        }
    }

    /// Whether the user's face was read a short time ago, even if the read failed.
    pub(crate) fn is_fresh(&self, user: UserId) -> bool {
        self.slots.lock().get(&user).is_some_and(Slot::is_fresh)
    }

    /// The cached face, of any age.
    pub(crate) fn get(&self, user: UserId) -> Option<Face> {
        self.slots.lock().get(&user)?.face.clone()
    }

    /// Like [`Faces::get`], but also records that the face is sent along with entries of the user.
    pub(crate) fn show(&self, user: UserId) -> Option<Face> {
        self.shown.lock().add(user, SHOWN);
        self.get(user)
    }

    /// Whether clients may still have a face from [`Faces::show`].
    pub(crate) fn was_shown(&self, user: UserId) -> bool {
        self.shown.lock().may_have(user)
    }

    /// Reads the face unless it is fresh.
    pub(crate) async fn load(&self, user: UserId) {
        self.find(user, false).await;
    }

    /// The name of a user. `None`: the home cannot be reached.
    pub(crate) async fn name(&self, user: UserId) -> Option<String> {
        let face = self.find(user, true).await?;
        Some(face.name.clone())
    }

    /// Returns the cached face, or reads it. Concurrent misses share one read. With `needs_name`, a
    /// fresh face without a name is a miss too.
    async fn find(&self, user: UserId, needs_name: bool) -> Option<Face> {
        let reading = {
            let mut slots = self.slots.lock();
            let slot = slot_of(&mut slots, user);
            if slot.is_fresh() && (slot.is_complete() || !needs_name) {
                return slot.face.clone();
            }
            Arc::clone(slot.reading.get_or_insert_default())
        };
        let face = reading.get_or_init(|| self.read(user)).await;
        face.clone()
    }

    async fn read(&self, user: UserId) -> Option<Face> {
        let read = self.cluster_port.row(user.self_group(), RowKey::Person);
        let read = read.await;
        let mut slots = self.slots.lock();
        let slot = slot_of(&mut slots, user);
        slot.reading = None;
        match read {
            Ok(row) => slot.set(user, &person_of(row)),
            Err(fault) if fault.code == Code::NotFound => slot.set(user, &PersonValue::default()),
            Err(_) if slot.is_fresh() => {}
            Err(_) => {
                (slot.face, slot.hlc) = (None, 0);
                slot.renew();
            }
        }
        slot.face.clone()
    }

    /// Caches a changed face, which the local replica of the row may not have yet.
    pub(crate) fn put(&self, user: UserId, person: &PersonValue) {
        slot_of(&mut self.slots.lock(), user).set(user, person);
    }

    /// Like [`Faces::put`], but only if the user is already in the cache.
    pub(crate) fn update(&self, user: UserId, person: &PersonValue) {
        if let Some(slot) = self.slots.lock().get_mut(&user) {
            slot.set(user, person);
        }
    }

    /// Makes the next use read the face again.
    pub(crate) fn expire(&self, user: UserId) {
        if let Some(slot) = self.slots.lock().get_mut(&user) {
            slot.fresh_until = None;
        }
    }
}

/// Reads the sender from an encoded `EntryHeader`, without decoding the fields after it.
pub(crate) fn sender_of(mut header: &[u8]) -> Option<UserId> {
    loop {
        let (field, wire_type) = decode_key(&mut header).ok()?;
        if field == SENDER {
            let len = usize::try_from(decode_varint(&mut header).ok()?).ok()?;
            return UserId::from_slice(header.get(..len)?).ok();
        }
        skip_field(wire_type, field, &mut header, DecodeContext::default()).ok()?;
    }
}

/// Encodes a push with as many of these faces as fit into [`FRAME_BYTES`], without duplicates.
/// `None` if there are no faces.
pub(crate) fn faces_frame(faces: impl IntoIterator<Item = Face>) -> Option<Bytes> {
    let (mut users, mut people, mut bytes) = (BTreeSet::new(), Vec::new(), 0);
    for face in faces {
        if users.insert(face.user.clone()) {
            bytes += face.encoded_len();
            if bytes > FRAME_BYTES {
                break;
            }
            people.push(Person::clone(&face));
        }
    }
    if people.is_empty() {
        return None;
    }
    Some(push(server_frame::Body::Faces(People { people })))
}

#[cfg(test)]
mod tests;
