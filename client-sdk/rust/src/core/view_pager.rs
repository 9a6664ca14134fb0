//! Decides how many entries a view fetches.

use folkmoot_wire::limits::PAGE_ENTRIES;
use folkmoot_wire::paging::{Pager, is_in_timeline};
use folkmoot_wire::proto::EntryHeader;

use super::messages::{HIDDEN_RUN_MAX, count_page};

/// Chooses the sizes of the fetches that fill a page of a view. Unlike a plain [`Pager`], it keeps
/// fetching beyond the pager's budget while a new view has no message to show.
#[derive(Debug)]
pub(crate) struct ViewPager {
    pager: Pager,
    /// Number of entries that may still be fetched to find something to show.
    reserve: usize,
}

impl ViewPager {
    /// Creates a pager for the newest messages of a group that is being opened.
    pub(crate) fn opening() -> Self {
        Self {
            pager: Pager::opening(),
            reserve: HIDDEN_RUN_MAX,
        }
    }

    /// Creates a pager for an application that asks for `limit` older entries.
    pub(crate) fn older(limit: u32) -> Self {
        Self {
            pager: Pager::older(limit),
            reserve: 0,
        }
    }

    /// The size of the next fetch. `None`: the page is complete.
    pub(crate) fn next_fetch(&self) -> Option<u32> {
        let beyond_budget = (self.reserve > 0).then_some(PAGE_ENTRIES);
        self.pager.next_fetch().or(beyond_budget)
    }

    /// Records the entries that a fetch has returned.
    pub(crate) fn fetched<'a>(
        &mut self,
        headers: impl ExactSizeIterator<Item = &'a EntryHeader> + Clone,
    ) {
        self.reserve = match headers.len() == 0 || headers.clone().any(is_in_timeline) {
            true => 0,
            false => self.reserve.saturating_sub(headers.len()),
        };
        count_page(&mut self.pager, headers);
    }
}
