//! The kinds of requests, and those that a viewer sends in each new session.

use std::collections::BTreeMap;

use anyhow::Context;
use clap::ValueEnum;
use folkmoot_wire::limits;
use folkmoot_wire::version::{FACES, MARK_PAUSES, SIGNALS};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The features of the TypeScript SDK in the release 351b374.
const RELEASED_FEATURES: [&str; 10] = [
    "rows",
    "bumps",
    "bump_lists",
    "tentative",
    "chat",
    "threads",
    "blanks",
    "edges",
    "deflate",
    "encrypted",
];
/// What its app asks for in each session.
const RELEASED_REQUESTS: [Ask; 9] = [
    Ask::ListGroups,
    Ask::GetOwn,
    Ask::GetOwnKeys,
    Ask::GetContacts,
    Ask::GetGroup,
    Ask::GetSettings,
    Ask::GetMembers,
    Ask::GetCursors,
    Ask::GetResponses,
];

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

/// A client to imitate.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum, Serialize)]
pub(super) enum Mix {
    /// The web app
    #[serde(rename = "app")]
    App,
    /// The web app of that release
    #[value(name = "351b374")]
    #[serde(rename = "351b374")]
    Released,
}

impl Mix {
    pub(super) fn features(self) -> Vec<String> {
        let newer: &[&str] = match self {
            Self::App => &[FACES, MARK_PAUSES, SIGNALS],
            Self::Released => &[],
        };
        let all = RELEASED_FEATURES.iter().chain(newer);
        all.map(|feature| (*feature).to_owned()).collect()
    }
}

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
    pub(super) mix: Mix,
    /// In a small group, the app reads all members, and asks for its row after each message.
    pub(super) is_small: bool,
    at_arrival: Vec<Ask>,
    at_return: Vec<Ask>,
}

impl Script {
    pub(super) fn of(mix: Mix, members: u32) -> anyhow::Result<Self> {
        let released = |more: &[Ask]| [&RELEASED_REQUESTS[..], more].concat();
        let (at_arrival, at_return) = match mix {
            Mix::App => (
                scripted(allowed(members, "arrival")?),
                scripted(allowed(members, "return")?),
            ),
            Mix::Released => (
                released(&[Ask::Activate, Ask::GetScheduled]),
                released(&[Ask::WatchPresence, Ask::WatchFriends]),
            ),
        };
        Ok(Self {
            mix,
            is_small: members <= limits::SMALL_GROUP,
            at_arrival,
            at_return,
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
