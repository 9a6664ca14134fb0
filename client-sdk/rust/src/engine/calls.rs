//! Calls: requests that are not messages. Repeating them is harmless, so the
//! engine retries them until their deadline.
//!
//! A call that may have created something has no deadline. Its caller would take the error for a
//! refusal, and repeat the call with a new id.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::limits::SECRET_LEN;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::{ClientMsgId, Code, Fault, GroupId};
use tokio::sync::oneshot;

use super::{Engine, Open, actions};
use crate::core::outbox::is_temporary;
use crate::error::{ClientError, Result};

/// The maximum number of open calls. Together with the messages in flight, this
/// is less than `limits::SESSION_REQUESTS`.
const CALLS_MAX: usize = 96;

#[derive(Debug)]
struct Call {
    request: Request,
    reply: oneshot::Sender<Result<Body>>,
    deadline: Duration,
    failures: u32,
    /// The number of attempts that may have created something.
    attempts_in_doubt: u32,
    /// The error of the last attempt, which the caller gets if the deadline passes.
    last: Option<Fault>,
}

/// The open calls.
#[derive(Debug, Default)]
pub(super) struct Calls {
    next: u64,
    open: BTreeMap<u64, Call>,
    /// Calls that are not in flight, by the time of the next attempt.
    waiting: BTreeSet<(Duration, u64)>,
    deadlines: BTreeSet<(Duration, u64)>,
}

impl Calls {
    pub(super) fn is_empty(&self) -> bool {
        self.open.is_empty()
    }

    pub(super) fn deadline(&self) -> Option<Duration> {
        self.deadlines.first().map(|&(at, _)| at)
    }

    pub(super) fn retry_at(&self) -> Option<Duration> {
        self.waiting.first().map(|&(at, _)| at)
    }

    /// Schedules the call `id` to be sent again at the time `at`.
    pub(super) fn again(&mut self, id: u64, at: Duration) {
        if self.open.contains_key(&id) {
            self.waiting.insert((at, id));
        }
    }

    pub(super) fn shut(&mut self, reason: &ClientError) {
        for (_, call) in std::mem::take(self).open {
            let error = match call.attempts_in_doubt {
                0 => reason.clone(),
                _ => ClientError::OutcomeUnknown,
            };
            let _ = call.reply.send(Err(error));
        }
    }

    fn take(&mut self, id: u64) -> Option<Call> {
        let call = self.open.remove(&id)?;
        self.deadlines.remove(&(call.deadline, id));
        self.waiting.retain(|&(_, waiting)| waiting != id);
        Some(call)
    }
}

impl Engine {
    pub(super) fn call(
        &mut self,
        request: Request,
        reply: oneshot::Sender<Result<Body>>,
        now: Duration,
    ) {
        if let Some(group) = actions::group_of(&request) {
            return self.act(group, request, reply, now);
        }
        self.prepared.called(&request);
        let calls = &mut self.calls;
        if calls.open.len() >= CALLS_MAX {
            let _ = reply.send(Err(ClientError::TooManyCalls { limit: CALLS_MAX }));
            return;
        }
        calls.next += 1;
        let id = calls.next;
        let deadline = now + self.options.call_deadline;
        let call = Call {
            request,
            reply,
            deadline,
            failures: 0,
            attempts_in_doubt: 0,
            last: None,
        };
        calls.open.insert(id, call);
        calls.deadlines.insert((deadline, id));
        calls.waiting.insert((now, id));
    }

    pub(super) fn pump_calls(&mut self, now: Duration) {
        while let Some(&(at, id)) = self.calls.waiting.first()
            && at <= now
        {
            self.calls.waiting.pop_first();
            let Some(call) = self.calls.open.get_mut(&id) else {
                continue;
            };
            if call.reply.is_closed() {
                self.calls.take(id);
                continue;
            }
            if let Some(body) = self.prepared.answer(&call.request) {
                self.call_answered(id, body);
                continue;
            }
            if let Request::GetSettings(get) = &call.request
                && let Ok(group) = GroupId::from_slice(&get.group)
            {
                self.shared
                    .open_groups
                    .with(group, |open| open.ask_settings(id));
            }
            if let Some(field) = msg_id(&mut call.request)
                && field.is_empty()
            {
                // A 32-bit value is lower than all ids of the outbox, so it does not disturb their
                // rising order.
                let unique = u64::from(self.rng.next_u32());
                *field = ClientMsgId::new(self.stamp, unique).to_bytes();
            }
            if let Some(field) = secret(&mut call.request)
                && field.is_empty()
            {
                let mut secret = [0; SECRET_LEN];
                self.rng.fill_bytes(&mut secret);
                *field = Bytes::copy_from_slice(&secret);
            }
            // The id of a new group depends on its region. Without this, a retry at an edge of
            // another region would create a second group.
            if let Request::CreateGroup(create) = &mut call.request
                && create.first_region.is_empty()
                && let Some(greeting) = &self.greeting
            {
                create.first_region.clone_from(&greeting.region);
            }
            call.attempts_in_doubt += u32::from(creates(&call.request));
            let request = call.request.clone();
            self.request(request, Open::Call(id), now);
        }
    }

    pub(super) fn call_answered(&mut self, id: u64, body: Body) {
        if let Some(call) = self.calls.take(id) {
            self.note_answer(id, &call.request, &body);
            let _ = call.reply.send(Ok(body));
        }
    }

    /// Updates the engine's own state from the response to a call, which saves later requests.
    fn note_answer(&mut self, id: u64, request: &Request, body: &Body) {
        match (request, body) {
            (Request::MarkRead(mark), _) => {
                if let Ok(group) = GroupId::from_slice(&mark.group) {
                    self.report_read(group, mark.seq, mark.mentions_to.unwrap_or(mark.seq));
                }
            }
            (Request::GetSettings(get), Body::Settings(settings)) => {
                if let Ok(group) = GroupId::from_slice(&get.group) {
                    self.with_open(group, |open| open.take_settings(id, settings));
                }
            }
            (Request::JoinBy(join), Body::Joined(_)) => {
                if let Ok(group) = GroupId::from_slice(&join.group) {
                    self.joined(group);
                }
            }
            _ => self.prepared.answered(request, body),
        }
    }

    pub(super) fn call_failed(&mut self, id: u64, fault: Fault, now: Duration) {
        let Some(call) = self.calls.open.get_mut(&id) else {
            return;
        };
        let asked = Duration::from_millis(fault.retry_after_ms);
        // Of the temporary errors, only this one always comes before the edge has proposed anything.
        if fault.code == Code::TooManyRequests {
            call.attempts_in_doubt = call.attempts_in_doubt.saturating_sub(1);
        }
        // Fail at once if the edge asks for a long delay, as at a daily limit: the caller would
        // only wait until the deadline for the same error.
        let is_too_late = asked > self.options.call_deadline || now >= call.deadline;
        let is_final = match call.attempts_in_doubt {
            0 => !fault.code.temporary() || is_too_late,
            _ => !is_temporary(&fault),
        };
        if is_final {
            if let Some(call) = self.calls.take(id) {
                // The home has forgotten what became of the earlier attempts, and this error would
                // advise the caller to use a new id.
                let error = match fault.code {
                    Code::Expired if call.attempts_in_doubt > 1 => ClientError::OutcomeUnknown,
                    _ => fault.into(),
                };
                let _ = call.reply.send(Err(error));
            }
            return;
        }
        call.failures += 1;
        let delay = self
            .options
            .backoff
            .delay(call.failures, asked, &mut *self.rng);
        call.last = Some(fault);
        self.calls.again(id, now + delay);
    }

    pub(super) fn expire_calls(&mut self, now: Duration) {
        while let Some(&(at, id)) = self.calls.deadlines.first()
            && at <= now
        {
            self.calls.deadlines.pop_first();
            let open = self.calls.open.get(&id);
            if open.is_some_and(|call| call.attempts_in_doubt == 0)
                && let Some(call) = self.calls.take(id)
            {
                let fault = call.last.unwrap_or_else(|| Code::Deadline.into());
                let _ = call.reply.send(Err(fault.into()));
            }
        }
    }
}

/// Whether a new call with the same arguments would create a second object.
fn creates(request: &Request) -> bool {
    match request {
        Request::ChangeInvite(change) => change.user.is_empty() && !change.withdraw,
        Request::CreateGroup(_)
        | Request::CreateWebhook(_)
        | Request::Schedule(_)
        | Request::TellMember(_) => true,
        _ => false,
    }
}

/// Returns the secret field of a request that creates an invite link or a webhook. Retries keep the
/// secret, so that they do not create a second one.
fn secret(request: &mut Request) -> Option<&mut Bytes> {
    match request {
        Request::ChangeInvite(change) if change.user.is_empty() => Some(&mut change.secret),
        Request::CreateWebhook(create) => Some(&mut create.secret),
        _ => None,
    }
}

/// Returns the request's idempotency key, if it has one.
fn msg_id(request: &mut Request) -> Option<&mut Bytes> {
    match request {
        Request::CreateGroup(create) => Some(&mut create.client_msg_id),
        Request::OpenDirect(open) => Some(&mut open.client_msg_id),
        Request::UpdateProfile(update) => Some(&mut update.client_msg_id),
        Request::ChangeSettings(change) => Some(&mut change.client_msg_id),
        Request::SetGroupData(set) => Some(&mut set.client_msg_id),
        Request::StartCall(start) => Some(&mut start.client_msg_id),
        Request::Rekey(rekey) => Some(&mut rekey.client_msg_id),
        Request::TellMember(tell) => Some(&mut tell.client_msg_id),
        _ => None,
    }
}
