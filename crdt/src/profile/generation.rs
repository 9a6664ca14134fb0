//! Generations of a profile.
//!
//! A document keeps its whole history, so it would reach its size limit one day. Before that, the
//! home of the group replaces it with a document of the next *generation*, which has only the
//! current content. Replicas keep the document of the highest generation.

use std::collections::VecDeque;

use automerge::transaction::{CommitOptions, Transactable, Transaction};
use automerge::{ActorId, Automerge, AutomergeError, ObjId, ObjType, ROOT, ReadDoc, Value};

use super::{GENERATION, GENESIS_ACTOR, Profile, ProfileError, get, guard};
use crate::without;

impl Profile {
    /// The generation of the document; 0 for the first one.
    #[must_use]
    pub fn generation(&self) -> u64 {
        match get(&self.doc, GENERATION) {
            Some((Value::Scalar(value), _)) => value.as_u64().unwrap_or_default(),
            _ => 0,
        }
    }

    /// Finalizes `self`, the result of a change to the profile `before`. If its history is larger
    /// than `most` bytes, returns a new generation with only the current content.
    ///
    /// # Errors
    /// If the current content alone is larger than `most` bytes, unless the change makes it
    /// smaller and it has at most `max` bytes. Also if the change touched the generation.
    pub fn settle(self, before: &Self, most: usize, max: usize) -> Result<Self, ProfileError> {
        if self.generation() != before.generation() {
            return Err(ProfileError::Malformed {
                what: "change",
                why: format!("only the server writes the key {GENERATION}"),
            });
        }
        if self.check(most).is_ok() {
            return Ok(self);
        }
        without!(NewGeneration => { return self.check(max).map(|()| self); });
        let next = self.renewed()?;
        if let Err(error) = next.check(most) {
            let is_smaller = next.size() < before.renewed()?.size();
            if !is_smaller || next.check(max).is_err() {
                return Err(error);
            }
        }
        Ok(next)
    }

    /// A document of the next generation with the same content, but without the formatting of
    /// texts. All replicas make the same bytes.
    fn renewed(&self) -> Result<Self, ProfileError> {
        let generation = self.generation().saturating_add(1);
        let author = [GENESIS_ACTOR, &generation.to_be_bytes()].concat();
        let mut next = Self::new();
        next.doc.set_actor(ActorId::from(author));
        guard::guard_call("document", || {
            let made = next.doc.transact_with(
                |()| CommitOptions::default().with_time(0),
                |tx| {
                    copy(&self.doc, tx)?;
                    tx.put(ROOT, GENERATION, generation)
                },
            );
            made.map(drop).map_err(|failure| failure.error)
        })?;
        Ok(next)
    }
}

/// Copies the content of a document into one that has only its first change.
fn copy(from: &Automerge, tx: &mut Transaction<'_>) -> Result<(), AutomergeError> {
    // A queue instead of recursion, because objects can be nested deeply.
    let mut objects = VecDeque::from([(ROOT, ROOT)]);
    while let Some((source, target)) = objects.pop_front() {
        match from.object_type(&source)? {
            ObjType::Text => tx.splice_text(&target, 0, 0, &from.text(&source)?)?,
            ObjType::List => {
                for index in 0..from.length(&source) {
                    match from.get(&source, index)? {
                        Some((Value::Object(kind), id)) => {
                            objects.push_back((id, tx.insert_object(&target, index, kind)?));
                        }
                        Some((Value::Scalar(value), _)) => {
                            tx.insert(&target, index, value.into_owned())?;
                        }
                        None => {}
                    }
                }
            }
            ObjType::Map | ObjType::Table => {
                for key in from.keys(&source) {
                    match from.get(&source, key.as_str())? {
                        Some((Value::Object(kind), id)) => {
                            let made = object(tx, &target, &key, kind)?;
                            objects.push_back((id, made));
                        }
                        Some((Value::Scalar(value), _)) => {
                            tx.put(&target, key.as_str(), value.into_owned())?;
                        }
                        None => {}
                    }
                }
            }
        }
    }
    Ok(())
}

/// Returns the object of this kind at `key`, and creates it if necessary. Some already exist from
/// the first change that all profiles share.
fn object(
    tx: &mut Transaction<'_>,
    map: &ObjId,
    key: &str,
    kind: ObjType,
) -> Result<ObjId, AutomergeError> {
    match tx.get(map, key)? {
        Some((Value::Object(known), id)) if known == kind => Ok(id),
        _ => tx.put_object(map, key, kind),
    }
}
