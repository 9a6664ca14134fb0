//! Finds the person whom a record of a pack names.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::bail;

use crate::format::Person;

/// The people in `people.jsonl`.
#[derive(Default)]
pub(super) struct People {
    ids: BTreeSet<String>,
    /// The ids of the application's users, by `sub:SUB`.
    by_sub: BTreeMap<String, String>,
    /// The ids by everything that a writer could mistake for them, in a loose spelling.
    by_lookalike: BTreeMap<String, String>,
}

fn loose(name: &str) -> String {
    name.trim().to_lowercase()
}

impl People {
    pub(super) fn add(&mut self, person: &Person) {
        let id = &person.id;
        if id.is_empty() {
            return;
        }
        self.ids.insert(id.clone());
        if !person.sub.is_empty() && person.issuer.is_empty() {
            self.by_sub
                .insert(format!("sub:{}", person.sub), id.clone());
        }
        for name in [id, &person.sub, &person.login, &person.email] {
            if !name.is_empty() {
                self.by_lookalike.insert(loose(name), id.clone());
            }
        }
    }

    /// Replaces `sub:SUB` with the person's id. Returns false for somebody who is not listed, such
    /// as a user whom the source has deleted.
    ///
    /// # Errors
    /// If the reference is probably meant for somebody who is listed, or for a user of the
    /// application. No later import could give that person their messages.
    pub(super) fn resolve(&self, field: &str, person: &mut String) -> anyhow::Result<bool> {
        if self.ids.contains(person.as_str()) {
            return Ok(true);
        }
        if let Some(id) = self.by_sub.get(person.as_str()) {
            person.clone_from(id);
            return Ok(true);
        }
        if let Some(id) = self.by_lookalike.get(&loose(person)) {
            bail!(
                "{field}: people.jsonl has no id {person:?}. Write {id:?} if that is the same \
                 person, or else add a line there"
            );
        }
        if let Some(sub) = person.strip_prefix("sub:") {
            bail!("{field}: nobody in people.jsonl has the sub {sub:?}: add a line there");
        }
        Ok(false)
    }
}
