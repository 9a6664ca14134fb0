//! A copy is a group key, encrypted for the history key of a member. Anybody can make one, so a
//! key from a copy only reads messages.

use std::collections::BTreeMap;

use crate::codec::{Id, Key, encode, records};
use crate::credential::History;
use crate::crypto::labelled;
use crate::device::Device;
use crate::error::{Error, Result};
use crate::mls::{Epoch, Member};

const COPY_BYTES: usize = 80;

records! {
    #[derive(Debug)]
    pub struct KeyCopy {
        pub user: Id,
        /// The number of the history key.
        pub history: u64,
        pub copy: Vec<u8>,
    }
}

/// The latest history key of each user in a tree.
pub(crate) fn history_keys(members: &[Member]) -> BTreeMap<Id, History> {
    let mut keys = BTreeMap::new();
    for Member { credential, .. } in members {
        let latest = keys.entry(credential.leaf.user).or_default();
        *latest = credential.history.max(*latest);
    }
    keys
}

fn purpose(group: Id, number: u64) -> Vec<u8> {
    labelled("copy", &encode(&(group, number)))
}

impl Device {
    pub(crate) fn copies(&self, group: Id, epoch: &Epoch) -> Result<Vec<KeyCopy>> {
        let mut keys = history_keys(&epoch.members);
        keys.insert(self.leaf().user, self.own()?.list.history);
        let purpose = purpose(group, epoch.number);
        let copies = keys.into_iter().map(|(user, history)| {
            let copy = self.suite.wrap(&history.key, &purpose, &epoch.key);
            // A member who names an unusable key must not stop the others.
            let copy = copy.unwrap_or_else(|_| vec![0; COPY_BYTES]);
            KeyCopy {
                user,
                history: history.number.into(),
                copy,
            }
        });
        Ok(copies.collect())
    }

    /// The group key in this user's copy.
    ///
    /// # Errors
    /// `NoKeys`. `WrongKey`: refresh once; if that does not help, the user has lost its history key.
    pub fn open_copy(&self, group: Id, number: u64, copy: &[u8]) -> Result<Key> {
        let purpose = purpose(group, number);
        let mut keys = self.own_for_reading()?.secrets.history_keys.iter().rev();
        let key = keys.find_map(|key| self.suite.open_wrapped(key, &purpose, copy));
        key.map(|key| key.0).ok_or(Error::WrongKey)
    }
}
