//! Reactions to messages, threads, and single messages.

use std::ops::RangeInclusive;

use bytes::Bytes;
use folkmoot_wire::hiding::is_hidden;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    GetMessages, GetReactors, GetResponses, Messages, ReactTo, Reactors, Responses,
};
use folkmoot_wire::{Code, GroupId, limits, text};
use tokio::sync::broadcast::error::RecvError;
use tokio::sync::{broadcast, mpsc};

use crate::answer::Answer;
use crate::client::Client;
use crate::core::messages::Message;
use crate::core::responses::Asked;
use crate::entry::Entry;
use crate::error::{ClientError, Result};
use crate::group::Group;
use crate::keys::{Patience, Showing, require_trusted_key};
use crate::open_groups::ResponseNews;

/// A part of a thread.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct Replies {
    /// The replies, the oldest one first.
    pub messages: Vec<Message>,
    /// Whether the thread has earlier replies.
    pub more: bool,
}

/// The answer to `GetMessages`.
#[derive(Default)]
pub(crate) struct Found {
    pub(crate) entries: Vec<Entry>,
    /// The latest edit or the recall of each message in `entries`.
    pub(crate) changes: Vec<Entry>,
    /// Whether the answer leaves out earlier messages that match the request.
    pub(crate) more: bool,
}

impl Group {
    /// Adds a reaction to a message, or removes it if `on` is false. A user can have up to 5
    /// reactions to a message.
    ///
    /// The change goes through the stored outbox. If no edge has confirmed it by the deadline for
    /// calls, this returns `Ok`: the client keeps sending it, and
    /// [`Event::Settled`](crate::Event::Settled) reports a refusal.
    ///
    /// # Errors
    /// When this user is not allowed to, or the client is closed. In an encrypted
    /// conversation also without a connection, because it reads the message first.
    pub async fn react(&self, seq: u64, emoji: impl Into<String>, on: bool) -> Result<()> {
        let emoji = emoji.into();
        let request = |emoji| {
            Request::ReactTo(ReactTo {
                group: self.id.to_bytes(),
                seq,
                emoji,
                remove: !on,
            })
        };
        let answer = match self.keys()? {
            Some(keys) => {
                text::check_reaction(&emoji)?;
                let encrypted = self
                    .with_key_of(seq, &*keys, |message| {
                        require_trusted_key(message)?;
                        keys.encrypt_reaction(message, &emoji)
                    })
                    .await??;
                self.client.call_encrypted(request(encrypted)).await
            }
            None => self.client.call(request(emoji)).await,
        };
        Answer::from_body(answer?)
    }

    /// One page of the members who reacted to a message. Pass `next` of the
    /// previous page as `after`; empty for the first page. A page can be empty
    /// although more follow.
    ///
    /// # Errors
    /// When the group does not exist for this user.
    pub async fn reactors(&self, seq: u64, after: Bytes) -> Result<Reactors> {
        let request = Request::GetReactors(GetReactors {
            group: self.id.to_bytes(),
            seq,
            emoji: String::new(),
            page: after,
        });
        let reactors: Reactors = self.client.request(request).await?;
        self.open_reactors(seq, reactors).await
    }

    /// The latest replies in the thread that begins with the message `root`, or
    /// those before the reply `before`. Begin a thread with
    /// [`SendOptions::thread`](crate::SendOptions).
    ///
    /// # Errors
    /// When the group does not exist for this user.
    pub async fn thread(&self, root: u64, before: Option<u64>) -> Result<Replies> {
        let wanted = GetMessages {
            thread: root,
            before: before.unwrap_or_default(),
            ..GetMessages::default()
        };
        Ok(self.current(self.look_up(wanted).await?))
    }

    /// A single message with its current text, such as a quoted one. `None` if
    /// this user cannot see it, or has deleted it.
    ///
    /// # Errors
    /// When the group does not exist for this user.
    pub async fn message(&self, seq: u64) -> Result<Option<Message>> {
        let found = self.look_up(by_seqs(vec![seq])).await?;
        Ok(self.current(found).messages.pop())
    }

    /// The seq of the first entry at or after a time, in milliseconds since 1970, or else of the
    /// newest entry. `None` if this user can see none.
    ///
    /// # Errors
    /// When the group does not exist for this user.
    pub async fn seq_at(&self, time_ms: u64) -> Result<Option<u64>> {
        let request = Request::GetMessages(GetMessages {
            group: self.id.to_bytes(),
            at_ms: time_ms.max(1),
            ..GetMessages::default()
        });
        let found: Messages = self.client.request(request).await?;
        Ok(Some(found.seq_at_time).filter(|seq| *seq > 0))
    }

    /// Fetches messages from the edge, and makes one attempt to decrypt them.
    pub(crate) async fn look_up(&self, wanted: GetMessages) -> Result<Found> {
        let found = self.look_up_unopened(wanted).await?;
        self.open_found(found, Patience::OneAttempt).await
    }

    /// Fetches messages from the edge without decrypting them.
    pub(crate) async fn look_up_unopened(&self, wanted: GetMessages) -> Result<Found> {
        let request = Request::GetMessages(GetMessages {
            group: self.id.to_bytes(),
            ..wanted
        });
        let found: Messages = self.client.request(request).await?;
        let entries = |sealed: &[_]| {
            let entries = sealed.iter().map(|sealed| Entry::unproven(self.id, sealed));
            let entries: std::result::Result<Vec<_>, _> = entries.collect();
            entries.map_err(ClientError::protocol)
        };
        Ok(Found {
            entries: entries(&found.entries)?,
            changes: entries(&found.changes)?,
            more: found.more,
        })
    }

    /// Turns found entries into messages as this user sees them now: with edits and recalls
    /// applied, and without those that the user has deleted.
    pub(crate) fn current(&self, found: Found) -> Replies {
        let hidden = self.client.own().hidden(&self.id);
        let messages: Vec<Message> = found
            .entries
            .into_iter()
            .filter(|entry| !is_hidden(&hidden, entry.seq()))
            .map(|entry| Message::with_changes(entry, &found.changes))
            .collect();
        self.note_shown(messages.iter().map(Showing::LookedUp));
        let more = found.more;
        Replies { messages, more }
    }
}

/// The request for the messages with these seqs.
pub(crate) fn by_seqs(seqs: Vec<u64>) -> GetMessages {
    GetMessages {
        seqs,
        ..GetMessages::default()
    }
}

/// An update of the reactions, votes and reply counts in a view.
pub(crate) enum News {
    Push(Responses),
    Answer(Asked, Responses),
    /// The responses to this range of entries, which came with the activation of the group.
    Opened(RangeInclusive<u64>, Responses),
    /// Pushes may have been missed: ask again.
    Missed,
}

/// Receives the pushed reactions, votes and reply counts of one group, and requests them when
/// needed.
#[derive(Debug)]
pub(crate) struct ResponseFeed {
    client: Client,
    group: GroupId,
    pushes: broadcast::Receiver<ResponseNews>,
    answers: mpsc::UnboundedReceiver<(Asked, Responses)>,
    /// The sending end of `answers`, for the tasks that `ask` starts.
    asked: mpsc::UnboundedSender<(Asked, Responses)>,
}

impl ResponseFeed {
    pub(crate) fn new(client: &Client, group: GroupId) -> Self {
        let (asked, answers) = mpsc::unbounded_channel();
        Self {
            pushes: client.shared().responses.subscribe(),
            client: client.clone(),
            group,
            answers,
            asked,
        }
    }

    /// Requests the reactions, votes and reply counts of the messages from `first` to `last` in the
    /// background. `since` is the view's logical clock now, and comes back with the answer.
    /// Offline, no answer arrives, and the next session asks again.
    pub(crate) fn ask(&self, first: u64, last: u64, since: u64) {
        let from = first
            .max((last + 1).saturating_sub(limits::RESPONSES))
            .max(1);
        let (client, asked, group) = (self.client.clone(), self.asked.clone(), self.group);
        tokio::spawn(async move {
            let mut ranges = vec![(from, last)];
            while let Some((from, to)) = ranges.pop() {
                let (group, seqs) = (group.to_bytes(), from..=to);
                match client
                    .call(Request::GetResponses(GetResponses { group, from, to }))
                    .await
                {
                    Ok(Body::Responses(answer)) => {
                        drop(asked.send((Asked { seqs, since }, answer)))
                    }
                    // Encrypted reactions are long, so the response may not fit. Split the range.
                    Err(ClientError::Fault(fault)) if fault.code == Code::TooLarge && from < to => {
                        let middle = from.midpoint(to);
                        ranges.extend([(from, middle), (middle + 1, to)]);
                    }
                    other => tracing::debug!(?other, "no reactions for a view"),
                }
            }
        });
    }

    /// Waits for the next update. If you drop the future, none is lost.
    pub(crate) async fn next(&mut self) -> News {
        loop {
            tokio::select! {
                push = self.pushes.recv() => match push {
                    Ok(ResponseNews::Pushed(push)) if push.group == self.group.to_bytes() => {
                        return News::Push(push);
                    }
                    Ok(ResponseNews::Begun(group, so_far)) if group == self.group => {
                        return match so_far {
                            Some((seqs, responses)) => News::Opened(seqs, responses),
                            None => News::Missed,
                        };
                    }
                    Ok(_) => {}
                    Err(RecvError::Lagged(_)) => return News::Missed,
                    Err(RecvError::Closed) => std::future::pending().await,
                },
                Some((asked, answer)) = self.answers.recv() => return News::Answer(asked, answer),
            }
        }
    }
}
