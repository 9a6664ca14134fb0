//! Shares a page of members among all who ask for it at about the same time.

use std::collections::BTreeMap;
use std::sync::Arc;

use folkmoot_wire::proto::{GetMembers, Head, Members};
use folkmoot_wire::{Fault, limits};
use parking_lot::Mutex;
use prost::Message;
use tokio::sync::OnceCell;
use tokio::time::Instant;

/// A page of members that is read once for several requests. It still contains the members' private
/// settings.
pub(crate) struct SharedPage {
    created: Instant,
    /// The group's seq and version before the read.
    seq: u64,
    version: u64,
    pub(crate) members: OnceCell<Result<Members, Fault>>,
}

impl SharedPage {
    fn is_recent(&self) -> bool {
        self.created.elapsed() < limits::room::MEMBER_PAGE_AGE
    }
}

/// The shared pages, keyed by their encoded request.
#[derive(Default)]
pub(crate) struct MemberPages(Mutex<BTreeMap<Vec<u8>, Arc<SharedPage>>>);

impl MemberPages {
    /// Returns the shared page for a request to a group with this head and number of members. Any
    /// new entry, such as a ban, invalidates the page. So does any changed row, unless the group is
    /// large: a wave of joins changes its rows all the time.
    pub(crate) fn page(&self, request: &GetMembers, head: &Head, members: u32) -> Arc<SharedPage> {
        let key = request.encode_to_vec();
        let mut pages = self.0.lock();
        if let Some(page) = pages.get(&key)
            && page.is_recent()
            && page.seq == head.seq
            && (page.version == head.version || members > limits::LARGE_GROUP)
        {
            return Arc::clone(page);
        }
        let page = Arc::new(SharedPage {
            created: Instant::now(),
            seq: head.seq,
            version: head.version,
            members: OnceCell::new(),
        });
        pages.retain(|other, page| *other != key && page.is_recent());
        if pages.len() < limits::room::MEMBER_PAGES {
            pages.insert(key, Arc::clone(&page));
        }
        page
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_page_is_shared_until_an_entry_and_in_a_large_group_despite_joins() {
        let (pages, request) = (MemberPages::default(), GetMembers::default());
        let page = |seq, version, members| {
            let head = Head {
                seq,
                version,
                ..Head::default()
            };
            pages.page(&request, &head, members)
        };
        let large = limits::LARGE_GROUP + 1;
        let first = page(1, 1, 300);
        assert!(Arc::ptr_eq(&first, &page(1, 1, 300)));
        let joined = page(1, 2, 301);
        assert!(!Arc::ptr_eq(&first, &joined));
        assert!(Arc::ptr_eq(&joined, &page(1, 3, large)));
        let banned = page(2, 4, large);
        assert!(!Arc::ptr_eq(&joined, &banned));
        tokio::time::advance(limits::room::MEMBER_PAGE_AGE).await;
        assert!(!Arc::ptr_eq(&banned, &page(2, 4, large)));
    }

    #[tokio::test(start_paused = true)]
    async fn the_number_of_pages_is_bounded() {
        let pages = MemberPages::default();
        for limit in 0..500 {
            let request = GetMembers {
                limit,
                ..GetMembers::default()
            };
            pages.page(&request, &Head::default(), 300);
        }
        assert_eq!(pages.0.lock().len(), limits::room::MEMBER_PAGES);
    }
}
