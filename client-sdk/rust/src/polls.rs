//! New polls, and votes.

use folkmoot_wire::proto;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{EndPoll, VoteIn};
use folkmoot_wire::{Code, Fault};

use crate::error::Result;
use crate::group::Group;
use crate::keys::require_trusted_key;

/// A question to the members of a group, for [`Post::poll`](crate::Post::poll).
#[derive(Debug, Clone, Default, PartialEq)]
#[must_use]
#[non_exhaustive]
pub struct NewPoll {
    pub(crate) poll: proto::Poll,
}

impl NewPoll {
    /// A poll with 2 to 12 options, of which each member chooses one.
    pub fn new<T: Into<String>>(
        question: impl Into<String>,
        options: impl IntoIterator<Item = T>,
    ) -> Self {
        let poll = proto::Poll {
            question: question.into(),
            options: options.into_iter().map(Into::into).collect(),
            ..proto::Poll::default()
        };
        Self { poll }
    }

    /// Lets each member choose several options.
    pub fn several(mut self) -> Self {
        self.poll.several = true;
        self
    }

    /// Hides the names of the voters from everybody.
    pub fn anonymous(mut self) -> Self {
        self.poll.anonymous = true;
        self
    }

    /// Closes the poll at this time, in milliseconds since 1970.
    pub fn closes_at_ms(mut self, time: u64) -> Self {
        self.poll.closes_at_ms = time;
        self
    }
}

/// Returns the poll as plain text, for clients that do not support polls.
pub(crate) fn fallback_text(poll: &proto::Poll) -> String {
    let options = poll.options.iter().map(|option| format!("\n• {option}"));
    format!("📊 {}{}", poll.question, options.collect::<String>())
}

impl Group {
    /// Votes in the poll of a message, and replaces the earlier vote of this user. `choices` are
    /// positions of options, from 0 on. Without any, the vote is withdrawn. It goes through the stored
    /// outbox like a [reaction](Group::react).
    ///
    /// # Errors
    /// When the message has no such option, the poll is closed, or as [`Group::react`].
    pub async fn vote(&self, seq: u64, choices: &[u32]) -> Result<()> {
        let request = |choices| {
            Request::VoteIn(VoteIn {
                group: self.id.to_bytes(),
                seq,
                choices,
            })
        };
        let Some(keys) = self.keys()? else {
            return self.client.request(request(choices.to_vec())).await;
        };
        let order = self
            .with_key_of(seq, &*keys, |message| {
                require_trusted_key(message).map(|()| keys.poll_order(message))
            })
            .await??;
        if !choices.iter().all(|choice| order.contains(choice)) {
            return Err(Fault::new(Code::Invalid, "the message has no such option").into());
        }
        let positions: Vec<u32> = (0..)
            .zip(&order)
            .filter(|(_, option)| choices.contains(option))
            .map(|(at, _)| at)
            .collect();
        self.client
            .call_encrypted(request(positions))
            .await
            .map(drop)
    }

    /// Closes a poll, so that nobody can vote anymore. The author of the message and
    /// admins can do this.
    ///
    /// # Errors
    /// When this user is not allowed to, or no edge answered in time.
    pub async fn close_poll(&self, seq: u64) -> Result<()> {
        let group = self.id.to_bytes();
        let request = Request::EndPoll(EndPoll { group, seq });
        self.client.request(request).await
    }
}
