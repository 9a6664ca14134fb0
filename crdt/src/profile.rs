//! The profile of a group: name, topic, announcement and pins, in a small automerge
//! document whose changes are entries.
//!
//! Name and topic are registers: of two concurrent values the same one wins everywhere.
//! The announcement is text and merges by character. If one side of a partition sets a
//! pin and the other removes it, the pin stays.

use std::cmp::Ordering;

use automerge::transaction::{CommitOptions, Transactable};
use automerge::{
    ActorId, Automerge, Change, ChangeHash, ObjType, ROOT, ReadDoc, ScalarValue, Value,
};

mod editor;
mod generation;
pub(crate) mod guard;
mod stored;

pub use editor::Editor;
pub use stored::{Header, StoredProfile};

const NAME: &str = "name";
const TOPIC: &str = "topic";
const ANNOUNCEMENT: &str = "announcement";
const PINS: &str = "pins";
/// The document key that stores the generation number. Only the home of the group writes it.
const GENERATION: &str = "folkmoot_generation";
const GENESIS_ACTOR: &[u8] = b"folkmoot";

/// Length of the hash of a change, in bytes.
const HASH_LEN: usize = 32;

/// Maximum length of an author's id, in bytes.
pub const ACTOR_MAX: usize = 64;

/// Why a document or a change was rejected. The profile stays as it was.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ProfileError {
    /// The profile would be too large with the changes.
    #[error(
        "the profile and its history would need {got} bytes, more than the {max} allowed: \
         shorten the announcement or write less often"
    )]
    TooLarge { got: usize, max: usize },
    /// The data is not an automerge change or document, or is of a kind that is not accepted.
    #[error("not an acceptable automerge {what}: {why}")]
    Malformed { what: &'static str, why: String },
    /// The changes depend on other changes that the profile lacks.
    #[error("the changes depend on changes that this profile does not have: send those first")]
    MissingDependencies,
    /// The document does not begin with the first change that all profiles share.
    #[error(
        "the document does not begin like every profile: start from the group's current profile"
    )]
    Foreign,
    /// The changes contradict existing ones, for example two changes of one author with
    /// the same number.
    #[error("the changes contradict this profile: {0}")]
    Conflict(String),
    /// The id of an author is empty or too long.
    #[error("the id of an author must have 1 to {ACTOR_MAX} bytes, but has {0}")]
    Actor(usize),
}

/// A replica of a group's profile.
///
/// **Merge law**: within a [generation](Profile::generation), the state depends only on the
/// *set* of changes. `apply` and `merge` form unions of sets, so they are commutative,
/// associative and idempotent. Of two generations, `merge` keeps the higher one. Changes must
/// come after those on which they depend: in any order within one call, in causal order
/// across several calls.
///
/// **Size** is the sum of the sizes of all changes, so it depends only on the set too.
/// Replicas with the same changes therefore agree on what still fits. `merge` does not
/// check the size, because it only joins sets that `apply` has already checked at the
/// group's home.
#[derive(Debug, Clone)]
pub struct Profile {
    doc: Automerge,
}

impl Default for Profile {
    fn default() -> Self {
        Self::new()
    }
}

impl Profile {
    /// The initial profile of every group: a single change with the same bytes on every
    /// replica.
    #[must_use]
    pub fn new() -> Self {
        let mut doc = Automerge::new().with_actor(ActorId::from(GENESIS_ACTOR));
        let made = doc.transact_with(
            |()| CommitOptions::default().with_time(0),
            |tx| {
                tx.put_object(ROOT, ANNOUNCEMENT, ObjType::Text)?;
                tx.put_object(ROOT, PINS, ObjType::Map)?;
                Ok::<_, automerge::AutomergeError>(())
            },
        );
        // Two writes to an empty root cannot fail.
        debug_assert!(made.is_ok());
        Self { doc }
    }

    /// Reads the result of [`Profile::save`] or of [`StoredProfile::to_bytes`].
    ///
    /// # Errors
    /// If the document exceeds `max` bytes (see *Size*) or is not a valid profile.
    pub fn load(bytes: &[u8], max: usize) -> Result<Self, ProfileError> {
        match StoredProfile::parse(bytes)? {
            Some(stored) => stored.load(max),
            None => Self::load_document(bytes, max),
        }
    }

    fn load_document(bytes: &[u8], max: usize) -> Result<Self, ProfileError> {
        guard::document(bytes, max)?;
        let profile = guard::guard_call("document", || Self::rebuild(bytes))??;
        guard::guard_call("document", || Ok::<_, ProfileError>(profile.check(max)))??;
        Ok(profile)
    }

    /// Loads a document and rebuilds it from its changes, because automerge trusts some parts of a
    /// saved document that it verifies in a change. The inner error means that changes are missing.
    fn rebuild(bytes: &[u8]) -> Result<Result<Self, ProfileError>, automerge::AutomergeError> {
        let loaded = Automerge::load(bytes)?;
        let mut doc = Automerge::new();
        doc.apply_changes(loaded.get_changes(&[]))?;
        let whole = loaded.get_missing_deps(&[]).is_empty() && doc.get_missing_deps(&[]).is_empty();
        if whole && doc.get_heads() == loaded.get_heads() {
            Ok(Ok(Self { doc }))
        } else {
            Ok(Err(ProfileError::MissingDependencies))
        }
    }

    /// The document as bytes, with uncompressed columns. **Not canonical**: equal
    /// profiles may have different bytes. Compare [`Profile::fingerprint_input`] instead.
    #[must_use]
    pub fn save(&self) -> Vec<u8> {
        self.doc.save_nocompress()
    }

    /// Adds changes (one uncompressed automerge change chunk each), either all or none.
    /// Returns whether any was new.
    ///
    /// # Errors
    /// If one of them is invalid, depends on a missing change or contradicts an existing
    /// one, or if the profile would exceed `max` bytes (see *Size*).
    pub fn apply(
        &mut self,
        changes: &[impl AsRef<[u8]>],
        max: usize,
    ) -> Result<bool, ProfileError> {
        let total: usize = changes.iter().map(|c| c.as_ref().len()).sum();
        if total > max {
            return Err(ProfileError::TooLarge { got: total, max });
        }
        let mut parsed = Vec::with_capacity(changes.len());
        for change in changes {
            guard::change(change.as_ref(), max)?;
            parsed.push(guard::guard_call("change", || {
                Change::try_from(change.as_ref())
            })?);
        }
        self.extend(parsed, Some(max))
    }

    /// Adds all changes of `other`, or takes its document if that has a higher generation.
    /// Returns whether anything was new.
    ///
    /// # Errors
    /// If the two contradict each other, which requires an author with two different
    /// changes of the same number.
    pub fn merge(&mut self, other: &Self) -> Result<bool, ProfileError> {
        match self.generation().cmp(&other.generation()) {
            Ordering::Less => {
                *self = other.clone();
                return Ok(true);
            }
            Ordering::Greater => return Ok(false),
            Ordering::Equal => {}
        }
        let added = self.doc.get_changes_added(&other.doc);
        self.extend(added, None)
    }

    /// Adds changes, either all or none, and returns whether any was new. With `max`, also checks
    /// that the result is within that size limit and can be loaded again.
    fn extend(&mut self, changes: Vec<Change>, max: Option<usize>) -> Result<bool, ProfileError> {
        // On a copy, so that a rejected change has no effect.
        let mut next = Self {
            doc: self.doc.clone(),
        };
        guard::guard_call("change", || next.doc.apply_changes(changes)).map_err(conflict)?;
        if !next.doc.get_missing_deps(&[]).is_empty() {
            return Err(ProfileError::MissingDependencies);
        }
        let changed = next.doc.get_heads() != self.doc.get_heads();
        if changed {
            if let Some(max) = max {
                guard::guard_call("change", || Ok::<_, ProfileError>(next.check(max)))??;
                // The library accepts some damaged changes, and then cannot load what it saves.
                let saved = guard::guard_call("change", || Ok::<_, ProfileError>(next.save()))?;
                Self::load(&saved, max)?;
            }
            *self = next;
        }
        Ok(changed)
    }

    /// Checks that the profile has the first change that all profiles share, and is within the size
    /// limit `max`. The result depends only on the set of changes.
    fn check(&self, max: usize) -> Result<(), ProfileError> {
        let changes = self.doc.get_changes(&[]);
        let genesis = Self::new().doc.get_heads();
        if !genesis
            .iter()
            .all(|hash| changes.iter().any(|c| c.hash() == *hash))
        {
            return Err(ProfileError::Foreign);
        }
        let got = changes.iter().map(|c| c.raw_bytes().len()).sum();
        if got > max {
            return Err(ProfileError::TooLarge { got, max });
        }
        guard::weigh(&changes, max)
    }

    /// Size of all changes, in bytes. The limits apply to this size.
    #[must_use]
    pub fn size(&self) -> usize {
        let changes = self.doc.get_changes(&[]);
        changes.iter().map(|c| c.raw_bytes().len()).sum()
    }

    /// Edits the profile as the author `actor`. Returns the changes to send, at most one.
    ///
    /// An author must never create two changes from the same state: use an id that is
    /// used only once, such as that of the message.
    ///
    /// # Errors
    /// If `write` fails, or `actor` is empty or too long.
    pub fn edit(
        &mut self,
        actor: &[u8],
        write: impl FnOnce(&mut Editor<'_, '_>) -> Result<(), ProfileError>,
    ) -> Result<Vec<Vec<u8>>, ProfileError> {
        if actor.is_empty() || actor.len() > ACTOR_MAX {
            return Err(ProfileError::Actor(actor.len()));
        }
        let before = self.doc.get_heads();
        self.doc.set_actor(ActorId::from(actor));
        self.doc
            .transact_with(
                // Not the current time: this crate reads no clock.
                |()| CommitOptions::default().with_time(0),
                |tx| write(&mut Editor::new(tx)),
            )
            .map_err(|failure| failure.error)?;
        Ok(self
            .doc
            .get_changes(&before)
            .iter()
            .map(|change| change.raw_bytes().to_vec())
            .collect())
    }

    /// Like [`Profile::edit`], but edits the earlier state `version`, and then merges the edit with
    /// everything that has changed since. If that state is unknown, for example because it belongs
    /// to an earlier generation, edits the current profile.
    ///
    /// # Errors
    /// As [`Profile::edit`].
    pub fn edit_since(
        &mut self,
        version: &[u8],
        actor: &[u8],
        write: impl FnOnce(&mut Editor<'_, '_>) -> Result<(), ProfileError>,
    ) -> Result<(), ProfileError> {
        let heads: Vec<ChangeHash> = version
            .chunks(HASH_LEN)
            .filter_map(|hash| hash.try_into().ok().map(ChangeHash))
            .collect();
        let then = match heads.is_empty() {
            true => None,
            false => self.doc.fork_at(&heads).ok(),
        };
        let Some(doc) = then else {
            return self.edit(actor, write).map(drop);
        };
        let mut then = Self { doc };
        then.edit(actor, write)?;
        let added = self.doc.get_changes_added(&then.doc);
        self.extend(added, None).map(drop)
    }

    /// The group's name.
    #[must_use]
    pub fn name(&self) -> String {
        text(&self.doc, NAME)
    }

    /// The topic.
    #[must_use]
    pub fn topic(&self) -> String {
        text(&self.doc, TOPIC)
    }

    /// The announcement.
    #[must_use]
    pub fn announcement(&self) -> String {
        text(&self.doc, ANNOUNCEMENT)
    }

    /// Seqs of the pinned entries, ascending.
    #[must_use]
    pub fn pins(&self) -> Vec<u64> {
        let Some((Value::Object(ObjType::Map), pins)) = get(&self.doc, PINS) else {
            return Vec::new();
        };
        let mut seqs: Vec<u64> = self
            .doc
            .keys(&pins)
            .filter_map(|key| pinned(&self.doc, &pins, &key))
            .collect();
        seqs.sort_unstable();
        seqs
    }

    /// Identifies the profile's state: two results are equal if and only if the sets of changes
    /// are. The bytes are the sorted hashes of the latest changes, which cover their dependencies.
    /// They also serve as `version` for [`Profile::edit_since`].
    #[must_use]
    pub fn fingerprint_input(&self) -> Vec<u8> {
        let mut heads: Vec<ChangeHash> = self.doc.get_heads();
        heads.sort_unstable();
        heads.iter().flat_map(|head| head.0).collect()
    }
}

fn conflict(error: ProfileError) -> ProfileError {
    match error {
        ProfileError::Malformed { why, .. } => ProfileError::Conflict(why),
        other => other,
    }
}

fn get<'a>(doc: &'a impl ReadDoc, field: &str) -> Option<(Value<'a>, automerge::ObjId)> {
    doc.get(ROOT, field).ok().flatten()
}

/// The value of a field, which an author may have stored as a string or as text. Empty if
/// it is neither.
fn text(doc: &impl ReadDoc, field: &str) -> String {
    match get(doc, field) {
        Some((Value::Scalar(value), _)) => value.as_str().unwrap_or_default().to_owned(),
        Some((Value::Object(ObjType::Text), id)) => doc.text(&id).unwrap_or_default(),
        _ => String::new(),
    }
}

/// The seq that `key` names, if that entry is pinned in the map `pins`.
fn pinned(doc: &impl ReadDoc, pins: &automerge::ObjId, key: &str) -> Option<u64> {
    let seq: u64 = key.parse().ok()?;
    let (value, _) = doc.get(pins, key).ok()??;
    let set = matches!(value, Value::Scalar(v) if *v == ScalarValue::Boolean(true));
    // Accept only the canonical form: "007" would be a second key for entry 7.
    (set && seq.to_string() == key).then_some(seq)
}

#[cfg(test)]
mod tests;
