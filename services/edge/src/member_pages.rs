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
mod tests;
