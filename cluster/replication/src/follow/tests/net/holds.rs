//! Checks the data of the tails.

use bytes::Bytes;
use folkmoot_storage::{MemStore, Table, log};
use folkmoot_wire::GroupId;

use super::Net;
use folkmoot_chat::testing::{check_laws, dump, head};

impl Net {
    /// Tail `n` has everything up to its watermark.
    pub(crate) fn assert_watermark(&self, n: usize) {
        let tail = &self.tails[n];
        let claimed = tail.follower.watermark();
        for (group, versions) in self.versions.iter().filter(|_| tail.all_groups) {
            let due = versions.iter().rev().find(|version| **version <= claimed);
            let held = head(&*tail.store, *group).version;
            assert!(
                held >= due.copied().unwrap_or(0),
                "tail {n}: {group} at {held}"
            );
        }
    }

    /// Tail `n` has the same data of `group` as the home.
    pub(crate) fn assert_copy(&self, n: usize, group: GroupId) {
        let (home, copy) = (&self.home.store, &self.tails[n].store);
        assert_eq!(
            head(&**home, group),
            head(&**copy, group),
            "tail {n}: {group}"
        );
        let of = |store: &MemStore| -> Vec<_> {
            let all = dump(store).into_iter();
            let mine = |(table, key): &(usize, Bytes)| {
                [Table::Log as usize, Table::Rows as usize].contains(table)
                    && key.starts_with(group.as_bytes())
            };
            all.filter(|(key, _)| mine(key)).collect()
        };
        assert_eq!(of(home), of(copy), "tail {n}: {group}");
    }

    /// Every tail that follows all groups has the same data as the home.
    pub(crate) fn assert_copies(&self) {
        let heads = log::read_heads(&*self.home.store, None, usize::MAX).expect("heads");
        for n in 0..self.tails.len() {
            if self.tails[n].all_groups {
                check_laws(&*self.tails[n].store);
                for (place, _) in &heads {
                    self.assert_copy(n, place.group);
                }
            }
            assert_eq!(
                self.tails[n].follower.watermark(),
                self.home.index,
                "tail {n}"
            );
        }
    }
}
