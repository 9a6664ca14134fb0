//! Builds one rekey, with the lists that the home reads.

use std::cmp::Reverse;

use super::leaves;
use crate::codec::Id;
use crate::copies::{KeyCopy, history_keys};
use crate::credential::Leaf;
use crate::crypto::{hash, key_check};
use crate::error::Result;
use crate::list::{Entry, List};
use crate::mls::{Committed, Epoch, Member, Mls};
use crate::steps::{Rekey, View};

/// Leaves of one tree.
pub(super) const LEAVES: usize = 400;
/// Members of one conversation. A leaf is kept free for each.
const MEMBERS: usize = 200;
/// Bytes of a body that fits into a frame beside the largest tree and its copies.
const BODY: usize = 48_000;
/// Bytes that each leaf can add to a renewed path, or to the lists if it is removed.
const PATH_BYTES: usize = 84;
/// Bytes of a key package. Ours have about 430; larger ones could make the tree outgrow its row.
const PACKAGE_MAX: usize = 480;
/// Bytes that an added device takes in commit, welcome and list.
const ADDED_BYTES: usize = PACKAGE_MAX + 190;
/// Users whose leaves one rekey replaces. They always fit, so none is without a key in between.
pub(super) const RENEWED: usize = (BODY - LEAVES * PATH_BYTES) / ADDED_BYTES;

#[derive(Default)]
pub(super) struct Plan {
    pub restart: bool,
    /// It is an external commit.
    pub enters: bool,
    pub renews_path: bool,
    pub removed: Vec<Member>,
    pub packages: Vec<Vec<u8>>,
    /// Users for the next rekey.
    pub left_over: Vec<Id>,
    pub without_keys: Vec<Id>,
    pub no_room: Vec<Id>,
}

impl Plan {
    /// Adds as many users as fit. One device of each is enough: the others read with the copy, and
    /// enter when they write.
    pub fn add(&mut self, mls: &Mls, lists: &[List], leaves: usize, view: &View) {
        let path = if self.renews_path {
            leaves.min(LEAVES) * PATH_BYTES
        } else {
            0
        };
        // A restart sends no key packages: see `describe`.
        let fitting = match self.restart {
            true => MEMBERS,
            false => (BODY - path) / ADDED_BYTES,
        };
        let mut further = Vec::new();
        let kept = leaves - self.removed.len();
        for list in lists {
            if kept + self.packages.len() >= LEAVES {
                self.no_room.push(list.user);
            } else if self.packages.len() >= fitting {
                self.left_over.push(list.user);
            } else if let Some((first, others)) = usable(mls, list, view).split_first() {
                self.packages.push(first.package.clone());
                further.extend(
                    others
                        .iter()
                        .filter(|entry| !entry.is_silent(view.now_ms))
                        .map(|entry| entry.package.clone()),
                );
            } else {
                self.without_keys.push(list.user);
            }
        }
        let spare = (LEAVES - MEMBERS).saturating_sub(kept).min(fitting);
        further.truncate(spare.saturating_sub(self.packages.len()));
        self.packages.append(&mut further);
    }
}

/// The devices whose key packages name the current history key, the latest first. Without any, a
/// device that has signed out keeps the place of a user who has leaves, and brings that key.
fn usable<'a>(mls: &Mls, list: &'a List, view: &View) -> Vec<&'a Entry> {
    let is_usable = |entry: &&Entry| {
        entry.package.len() <= PACKAGE_MAX
            && mls.examine(&entry.package).is_ok_and(|credential| {
                credential.owner() == (list.user, list.identity)
                    && credential.leaf.device == entry.device
                    && credential.history == list.history
            })
    };
    let mut entries: Vec<_> = list.devices.iter().filter(is_usable).collect();
    let has_leaves = view.leaves.iter().any(|leaf| leaf.user == list.user);
    if entries.is_empty() && has_leaves && view.stays(list.user) {
        entries.extend(list.signed_out.iter().filter(is_usable));
    }
    entries.sort_unstable_by_key(|entry| (Reverse(entry.renewed_ms), entry.device));
    entries
}

/// The lists are the difference between the home's leaves and the new tree, so they also repair
/// what an earlier rekey has declared wrongly.
pub(super) fn describe(
    committed: Committed,
    epoch: &Epoch,
    before: &[Member],
    plan: &Plan,
    view: &View,
    copies: Vec<KeyCopy>,
) -> Result<Rekey> {
    let (after, replaced) = (leaves(&epoch.members), leaves(&plan.removed));
    let at_home = if plan.restart { &[][..] } else { &view.leaves };
    let (kept, removed): (Vec<_>, Vec<_>) = at_home
        .iter()
        .partition(|leaf| after.contains(leaf) && !replaced.contains(leaf));
    // An external commit cannot remove the leaves of strangers, and the home would refuse them.
    let inherited = leaves(before);
    let is_stray = |leaf: &Leaf| {
        inherited.contains(leaf) && !replaced.contains(leaf) && !view.stays(leaf.user)
    };
    let earlier = history_keys(before);
    Ok(Rekey {
        number: epoch.number,
        check: key_check(&epoch.key.0),
        // Nobody applies the commit of a restart. Without it, all members fit into one rekey.
        commit: match plan.restart {
            true => hash("restart", &committed.commit).to_vec(),
            false => committed.commit,
        },
        welcome: committed.welcome,
        added: after
            .into_iter()
            .filter(|leaf| !kept.contains(leaf) && !is_stray(leaf))
            .collect(),
        removed,
        new_history_key: history_keys(&epoch.members)
            .iter()
            .any(|(user, key)| earlier.get(user).is_some_and(|old| old != key)),
        restart: plan.restart,
        info: committed
            .group
            .group_info_message_allowing_ext_commit(false)?
            .to_bytes()?,
        tree: committed.group.export_tree().to_bytes()?,
        copies,
    })
}
