//! What the engine tells the handles of the application about active groups.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{Activated, Responses};

use crate::core::open_group::OpenGroup;
use crate::mutex::Mutex;

/// The state of the active groups for which the edge has sent an `Opening`, the data that a client
/// needs to show a group.
#[derive(Debug, Default)]
pub(crate) struct OpenGroups(Mutex<BTreeMap<GroupId, OpenGroup>>);

impl OpenGroups {
    /// Runs `work` on the state of a group. `None` if the group is not open.
    pub(crate) fn with<T>(
        &self,
        group: GroupId,
        work: impl FnOnce(&mut OpenGroup) -> T,
    ) -> Option<T> {
        self.0.lock().get_mut(&group).map(work)
    }

    /// Whether any open group is large, so that the edge pushes its senders' names and pictures
    /// with the entries.
    pub(crate) fn has_large(&self) -> bool {
        self.0.lock().values().any(OpenGroup::is_large)
    }

    /// Replaces what is known of a group.
    pub(crate) fn replace(
        &self,
        group: GroupId,
        next: impl FnOnce(Option<OpenGroup>) -> Option<OpenGroup>,
    ) {
        let mut groups = self.0.lock();
        if let Some(open) = next(groups.remove(&group)) {
            groups.insert(group, open);
        }
    }
}

/// Why the row of a group in the list of conversations may be outdated.
#[derive(Debug, Clone, Copy)]
pub(crate) enum RowChange {
    /// The group has new entries, or the read position has moved. An [`OpenGroup`] may be able to
    /// update the row locally.
    Progress(GroupId),
    /// Any other change: the row must be requested from the edge.
    Other(GroupId),
}

impl RowChange {
    pub(crate) fn group(self) -> GroupId {
        match self {
            Self::Progress(group) | Self::Other(group) => group,
        }
    }
}

/// A notification for views about reactions, votes and replies. Notifications are delivered in the
/// order of their arrival.
#[derive(Debug, Clone)]
pub(crate) enum ResponseNews {
    Pushed(Responses),
    /// The group of a view is now active, so the edge pushes its changes. If the activation had an
    /// `Opening`, this includes a range of seqs and the responses to those entries so far.
    Begun(GroupId, Option<(RangeInclusive<u64>, Responses)>),
}

impl ResponseNews {
    pub(crate) fn begun(group: GroupId, activated: &Activated) -> Self {
        let opening = activated.opening.as_deref();
        let opening = opening.filter(|opening| opening.responses_from > 0);
        let so_far = opening.and_then(|opening| {
            let head = opening.info.as_ref()?.head.as_ref()?;
            let responses = opening.responses.clone().unwrap_or_default();
            Some((opening.responses_from..=head.seq, responses))
        });
        Self::Begun(group, so_far)
    }
}
