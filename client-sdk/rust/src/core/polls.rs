//! Polls with their votes.

use folkmoot_wire::proto::{self, PollValue};

/// The poll of a message.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Poll {
    /// The question.
    pub question: String,
    /// The options. Votes name them by their position, from 0 on.
    pub options: Vec<PollOption>,
    /// Whether a member may choose several options.
    pub several: bool,
    /// Whether the names of the voters are hidden from everybody.
    pub anonymous: bool,
    /// When the poll closes by itself, in milliseconds since 1970.
    pub closes_at_ms: Option<u64>,
    /// The number of members who voted.
    pub voters: u64,
    /// Whether the author or an admin has closed the poll.
    pub closed: bool,
}

/// An option of a poll.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct PollOption {
    /// The text.
    pub text: String,
    /// The number of members who chose it.
    pub votes: u64,
    /// Whether this user chose the option.
    pub own: bool,
}

impl Poll {
    /// The poll of a message, without votes.
    pub(super) fn of(poll: &proto::Poll) -> Self {
        let option = |text: &String| PollOption {
            text: text.clone(),
            ..PollOption::default()
        };
        Self {
            question: poll.question.clone(),
            options: poll.options.iter().map(option).collect(),
            several: poll.several,
            anonymous: poll.anonymous,
            closes_at_ms: Some(poll.closes_at_ms).filter(|time| *time > 0),
            ..Self::default()
        }
    }

    /// Sets the vote counts from `value`, and marks the options in `own` as chosen by this user.
    pub(super) fn count(&mut self, value: &PollValue, own: &[u32]) {
        for (at, option) in (0..).zip(&mut self.options) {
            option.votes = value.votes.get(at as usize).copied().unwrap_or_default();
            option.own = own.contains(&at);
        }
        (self.voters, self.closed) = (value.voters, value.closed);
    }

    /// Like [`Poll::count`], for a poll whose options the nodes count in a shuffled order. `order`
    /// gives the option for each counted position.
    pub(super) fn count_shuffled(&mut self, value: &PollValue, own: &[u32], order: &[u32]) {
        let mut votes: Vec<(&u32, &u64)> = order
            .iter()
            .zip(value.votes.iter().chain(std::iter::repeat(&0)))
            .collect();
        votes.sort_unstable();
        let votes = votes.into_iter().map(|(_, votes)| *votes).collect();
        self.count(
            &PollValue {
                votes,
                ..value.clone()
            },
            &options_at(order, own),
        );
    }

    /// Copies the poll for another group, without its votes and closing time.
    pub(crate) fn for_forwarding(self) -> proto::Poll {
        proto::Poll {
            question: self.question,
            options: self.options.into_iter().map(|option| option.text).collect(),
            several: self.several,
            anonymous: self.anonymous,
            closes_at_ms: 0,
        }
    }
}

/// Maps positions in a shuffled poll back to the indexes of its options, sorted.
pub(crate) fn options_at(order: &[u32], positions: &[u32]) -> Vec<u32> {
    let options = positions.iter().filter_map(|at| order.get(*at as usize));
    let mut options: Vec<u32> = options.copied().collect();
    options.sort_unstable();
    options
}
