//! The kinds of requests, and those that a viewer sends in each new session.

use std::collections::BTreeMap;

use anyhow::Context;
use folkmoot_wire::limits;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// A kind of request, with its name in the protocol.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) enum Ask {
    Hello,
    Ping,
    Activate,
    History,
    MarkRead,
    ListGroups,
    GetOwn,
    GetOwnKeys,
    GetContacts,
    GetDetails,
    GetGroup,
    GetSettings,
    GetMembers,
    GetCursors,
    GetResponses,
    GetInbox,
    GetScheduled,
    WatchPresence,
    /// `WatchPresence` for the user's private group.
    WatchFriends,
    Send,
    ReactTo,
    VoteIn,
    TakeShare,
}

/// Numbers of requests.
pub(super) type Counts = BTreeMap<Ask, usize>;

/// What the app's own tests allow it among about this many members: at its `arrival`, for 20
/// `messages`, or at its `return`.
pub(super) fn allowed(members: u32, step: &str) -> anyhow::Result<Counts> {
    let size = if members <= limits::SMALL_GROUP {
        "10"
    } else if members <= limits::LARGE_GROUP {
        "300"
    } else {
        "2500"
    };
    let file: Value = serde_json::from_str(include_str!("../../../tests/room_requests.json"))?;
    serde_json::from_value(file["app"][size][step].clone())
        .with_context(|| format!("the viewers cannot send the {step} of tests/room_requests.json"))
}

/// The requests of a new session, apart from those that follow from the frames of the node.
pub(super) struct Script {
    /// In a small group, the app reads all members, and asks for its row after each message.
    pub(super) is_small: bool,
    at_arrival: Vec<Ask>,
    at_return: Vec<Ask>,
}

impl Script {
    pub(super) fn of(members: u32) -> anyhow::Result<Self> {
        Ok(Self {
            is_small: members <= limits::SMALL_GROUP,
            at_arrival: scripted(allowed(members, "arrival")?),
            at_return: scripted(allowed(members, "return")?),
        })
    }

    /// Without `Activate` among them, `Hello` names the group.
    pub(super) fn requests(&self, is_return: bool) -> &[Ask] {
        match is_return {
            true => &self.at_return,
            false => &self.at_arrival,
        }
    }
}

fn scripted(counts: Counts) -> Vec<Ask> {
    let all = counts.into_iter();
    // The app watches people in the group, and the same people as possible friends.
    let nth = |ask: Ask, number: usize| match (ask, number % 2) {
        (Ask::WatchPresence, 1) => Ask::WatchFriends,
        _ => ask,
    };
    all.flat_map(|(ask, count)| (0..count).map(move |number| nth(ask, number)))
        .filter(|ask| !matches!(ask, Ask::Hello | Ask::History | Ask::MarkRead))
        .collect()
}
