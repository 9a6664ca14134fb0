//! User actions that create no entry: reactions, votes and thread marks. They are stored in the
//! outbox with the messages, but sent from a separate queue. A region accepts messages while their
//! home is unreachable, and an action ahead of them in the same queue would block them.

use std::collections::BTreeMap;
use std::time::Duration;

use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{self, Kind, Send as SendRequest};
use folkmoot_wire::{Code, Fault, GroupId, limits};
use tokio::sync::oneshot;

use super::{Engine, Open};
use crate::core::outbox::{Full, Item, LocalId, Outbox, OutboxOptions, Verdict, wrap, wrapped};
use crate::error::{ClientError, Result};
use crate::event::Event;
use crate::store::{Record, SavedMessage};

/// Maximum number of actions in flight, over all groups. Together with messages and calls, this
/// stays below `limits::SESSION_REQUESTS`.
const IN_FLIGHT: usize = 16;

type Reply = oneshot::Sender<Result<Body>>;

/// The queued reactions, votes and thread marks, with the callers that wait for them.
#[derive(Debug)]
pub(super) struct Actions {
    pub(super) queue: Outbox,
    /// The callers that wait for an answer, with their deadlines, the earliest first.
    callers: BTreeMap<LocalId, (Reply, Duration)>,
}

impl Actions {
    pub(super) fn new(options: OutboxOptions) -> Self {
        Self {
            queue: Outbox::new(OutboxOptions {
                window: 1,
                in_flight: IN_FLIGHT,
                ..options
            }),
            callers: BTreeMap::new(),
        }
    }

    pub(super) fn deadline(&self) -> Option<Duration> {
        self.callers.values().next().map(|(_, deadline)| *deadline)
    }

    /// Reports success to callers whose deadline has passed. It is not an error, because their
    /// actions stay queued and will still take effect.
    pub(super) fn expire_callers(&mut self, now: Duration) {
        while self.deadline().is_some_and(|at| at <= now)
            && let Some((_, (reply, _))) = self.callers.pop_first()
        {
            let _ = reply.send(Ok(Body::Ok(proto::Ok {})));
        }
    }

    pub(super) fn shut(&mut self, reason: &ClientError) {
        for (reply, _) in std::mem::take(&mut self.callers).into_values() {
            let _ = reply.send(Err(reason.clone()));
        }
    }
}

/// Returns the request's group if the request is an action, and otherwise `None`.
pub(super) fn group_of(request: &Request) -> Option<GroupId> {
    match request {
        Request::ReactTo(react) => GroupId::from_slice(&react.group).ok(),
        Request::VoteIn(vote) => GroupId::from_slice(&vote.group).ok(),
        Request::MarkThread(mark) => GroupId::from_slice(&mark.group).ok(),
        Request::MarkMentions(mark) => GroupId::from_slice(&mark.group).ok(),
        _ => None,
    }
}

impl Engine {
    /// Restores a message, red packet, action or read mark from the stored outbox after a restart.
    /// Call this in the order of `local`.
    pub(super) fn restore(&mut self, local: LocalId, saved: SavedMessage) {
        let SavedMessage { group, id, send } = saved;
        self.outbox.reserve_from(local);
        match wrapped(&send) {
            Some(Request::MarkRead(mark)) => self.restore_mark(group, local, mark.seq),
            Some(Request::SendPacket(_)) | None => {
                self.shared.unsents.queued(group, local, &send);
                if let Some(id) = id {
                    self.shared.unsents.assigned(group, local, id);
                }
                self.outbox.restore(local, group, id, send);
            }
            Some(_) => self.actions.queue.restore(local, group, None, send),
        }
    }

    /// Adds a wrapped request to the stored outbox.
    pub(super) fn store_request(&mut self, group: GroupId, send: SendRequest) -> LocalId {
        let (local, send) = (self.outbox.reserve_from(0), Box::new(send));
        let record = Record::Queued { local, group, send };
        self.output.records.push(record);
        local
    }

    /// Stores an action and queues it for sending, unless it is too large or the queue is full.
    pub(super) fn act(&mut self, group: GroupId, request: Request, reply: Reply, now: Duration) {
        let (send, limit) = (wrap(group, request), self.options.outbox.capacity);
        // The edge would end every session that gets such a frame.
        if send.body.len() > limits::BODY_MAX {
            let detail = "the emoji or the list of choices is too long";
            let _ = reply.send(Err(Fault::new(Code::TooLarge, detail).into()));
        } else if self.actions.queue.len() >= limit {
            let _ = reply.send(Err(Full { limit }.into()));
        } else {
            let local = self.store_request(group, send.clone());
            self.actions.queue.restore(local, group, None, send);
            let deadline = now + self.options.call_deadline;
            self.actions.callers.insert(local, (reply, deadline));
        }
    }

    pub(super) fn pump_actions(&mut self, now: Duration) {
        while let Some(attempt) = self.actions.queue.next(now, self.stamp, &mut *self.rng) {
            let (local, group) = (attempt.local, self.actions.queue.turn());
            // Wait for the user's own earlier join, because the home refuses actions from
            // non-members.
            let is_earlier_join = |item: &Item| {
                let is_own_join = item.send.kind() == Kind::Join && item.send.subject.is_empty();
                is_own_join && Some(item.group) == group && item.local < local
            };
            let follows_join = self.outbox.items().any(is_earlier_join);
            match wrapped(&attempt.send).filter(|_| !follows_join) {
                Some(request) => self.request(request, Open::Action(local), now),
                // Retry after a delay. Without one, this loop would never end.
                None => {
                    let later = Fault::from(Code::Unavailable).retry_after(1);
                    self.action_failed(local, later, now);
                }
            }
        }
    }

    pub(super) fn action_answered(&mut self, local: LocalId, body: Body) {
        if self.actions.queue.committed(local).is_some() {
            self.output.records.push(Record::Settled { local });
            if let Some((reply, _)) = self.actions.callers.remove(&local) {
                let _ = reply.send(Ok(body));
            }
        }
    }

    pub(super) fn action_failed(&mut self, local: LocalId, fault: Fault, now: Duration) {
        let queue = &mut self.actions.queue;
        // Give up if the edge asks for a long delay, as at a daily limit: the action would take
        // effect hours later.
        let refused = if Duration::from_millis(fault.retry_after_ms) > self.options.call_deadline {
            queue.committed(local)
        } else if let Verdict::Settled(item) = queue.failed(local, &fault, now, &mut *self.rng) {
            Some(*item)
        } else {
            None
        };
        let Some(item) = refused else {
            return;
        };
        self.output.records.push(Record::Refused { local });
        let caller = self.actions.callers.remove(&local);
        let is_told =
            caller.is_some_and(|(reply, _)| reply.send(Err(fault.clone().into())).is_ok());
        // Report the failure as an event if no caller got it. Users would miss a reaction or a
        // vote, but not a read mark.
        if !is_told
            && !matches!(
                wrapped(&item.send),
                Some(Request::MarkThread(_) | Request::MarkMentions(_))
            )
        {
            self.output.events.push(Event::Settled {
                group: item.group,
                local,
                result: Err(fault),
            });
        }
    }
}
