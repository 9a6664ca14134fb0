//! Sends messages, and reports their results.

use std::time::Duration;

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{
    EntryHeader, Kind, SealedEntry, Send as SendRequest, Sent as SentReply, Settled, Tentative,
};
use folkmoot_wire::{ClientMsgId, Code, Fault, GroupId, MessageId, limits};
use prost::Message;
use tokio::sync::oneshot;

use super::{Engine, Open};
use crate::core::encrypted_send::is_about_the_key;
use crate::core::guard;
use crate::core::outbox::{Item, LocalId, Verdict, wrapped};
use crate::error::{ClientError, fault_of};
use crate::event::{Event, TentativeEntry};
use crate::keys::KeyNews;
use crate::receipt::{Outcome, Sent};
use crate::store::Record;

impl Engine {
    pub(super) fn submit(
        &mut self,
        group: GroupId,
        mut send: SendRequest,
        reply: oneshot::Sender<Outcome>,
    ) {
        // Refuse the message here. The edge would end the session because of
        // the large frame, and the client would send it again in the next
        // session.
        if send.body.len() > limits::BODY_MAX || send.mentions.len() > limits::MENTIONS_MAX {
            let what = format!(
                "the message has {} bytes of at most {}, and {} mentions of at most {}",
                send.body.len(),
                limits::BODY_MAX,
                send.mentions.len(),
                limits::MENTIONS_MAX
            );
            let _ = reply.send(Outcome::new(Err(Fault::new(Code::TooLarge, what).into())));
            return;
        }
        let admitted = match group.is_encrypted() {
            true => self.admit_encrypted(group, &mut send),
            false => guard::check_files(&send.body),
        };
        if let Err(fault) = admitted {
            let _ = reply.send(Outcome::new(Err(fault.into())));
            return;
        }
        match self.outbox.push(group, send.clone()) {
            Ok(local) => {
                self.shared.unsents.queued(group, local, &send);
                self.output.records.push(Record::Queued {
                    local,
                    group,
                    send: Box::new(send),
                });
                self.receipts.insert(local, reply);
            }
            Err(full) => drop(reply.send(Outcome::new(Err(full.into())))),
        }
    }

    /// Stops sending a message. It counts as cancelled only if no attempt can have left the device.
    pub(super) fn cancel(&mut self, group: GroupId, local: LocalId) -> Result<bool, ClientError> {
        let Some(item) = self.outbox.cancel(group, local) else {
            return Ok(false);
        };
        self.forget_message(&item, None);
        // The id is set by the first attempt, or by a bot, which may have used it before a restart.
        let result = match item.send.client_msg_id.is_empty() && item.id.is_none() {
            true => Ok(true),
            false => Err(ClientError::OutcomeUnknown),
        };
        if let Some(reply) = self.receipts.remove(&local) {
            let error = result.clone().err().unwrap_or(ClientError::Cancelled);
            self.output.receipts.push((reply, Outcome::new(Err(error))));
        }
        result
    }

    pub(super) fn pump_sends(&mut self, now: Duration) {
        while let Some(attempt) = self.outbox.next(now, self.stamp, &mut *self.rng) {
            if attempt.first {
                if let Some(group) = self.outbox.group(attempt.local) {
                    self.shared
                        .unsents
                        .assigned(group, attempt.local, attempt.id);
                }
                self.output.records.push(Record::Assigned {
                    local: attempt.local,
                    id: attempt.id,
                });
            }
            match self.outbox.turn().filter(GroupId::is_encrypted) {
                Some(group) => self.send_encrypted(group, attempt, now),
                None => {
                    let request = wrapped(&attempt.send).unwrap_or(Request::Send(attempt.send));
                    self.request(request, Open::Send(attempt.local), now);
                }
            }
        }
    }

    /// Handles the edge's response to a message, which is now committed or only accepted.
    pub(super) fn sent(
        &mut self,
        local: LocalId,
        reply: &SentReply,
        now: Duration,
    ) -> Result<(), ClientError> {
        if reply.accepted {
            self.accepted(local, reply, now);
            return Ok(());
        }
        let Some(item) = self.outbox.committed(local) else {
            return Ok(());
        };
        let Some(client_msg_id) = item.id else {
            return Err(ClientError::protocol(
                "the edge answered a message that was not sent",
            ));
        };
        let sent = Sent {
            seq: reply.seq,
            hlc: Hlc::from_u64(reply.hlc),
            id: MessageId::from_slice(&reply.id).ok(),
            client_msg_id,
            duplicate: reply.duplicate,
        };
        self.settled(&item, Ok(sent));
        Ok(())
    }

    /// Handles a message that the edge's region keeps until the group's home is reachable.
    fn accepted(&mut self, local: LocalId, reply: &SentReply, now: Duration) {
        let group = self.outbox.group(local);
        if let (Some(group), Some(client_msg_id)) = (group, self.outbox.accepted(local, now)) {
            self.emit(Event::Accepted {
                group,
                local,
                client_msg_id,
                hlc: Hlc::from_u64(reply.hlc),
            });
            if let Some(settled) = self.settled_early.remove(&local) {
                self.accepted_settled(group, client_msg_id, &settled);
            }
        }
    }

    /// Handles the edge's report on accepted messages.
    pub(super) fn tentative(&mut self, group: GroupId, push: Tentative) {
        let me = self.identity.map(|identity| identity.user);
        for settled in &push.settled {
            let ours = me.is_some_and(|me| settled.sender == me.as_bytes()[..]);
            let Ok(id) = ClientMsgId::from_slice(&settled.client_msg_id) else {
                continue;
            };
            if !ours || settled.device != self.device.0 {
                continue;
            }
            // Pushes and answers use different streams, so the result can
            // arrive before the answer that the message was accepted.
            match self.outbox.waiting(group, id) {
                Some(local) => drop(self.settled_early.insert(local, settled.clone())),
                None => self.accepted_settled(group, id, settled),
            }
        }
        let entries = push
            .entries
            .into_iter()
            .filter_map(|entry| match group.is_encrypted() {
                true => self.open_tentative(group, &entry),
                false => tentative(entry),
            });
        self.emit(Event::Tentative {
            group,
            entries: entries.collect(),
            settled: push.settled,
        });
    }

    /// Handles the result of an accepted message.
    fn accepted_settled(&mut self, group: GroupId, client_msg_id: ClientMsgId, settled: &Settled) {
        if settled
            .error
            .as_ref()
            .is_some_and(|error| is_about_the_key(&fault_of(error)))
        {
            self.notify_keys(KeyNews::Ended(group));
            return self.outbox.ask_again(group);
        }
        let Some(item) = self.outbox.settled(group, client_msg_id) else {
            return;
        };
        let result = match &settled.error {
            Some(error) => Err(fault_of(error)),
            None => Ok(Sent {
                seq: settled.seq,
                hlc: Hlc::from_u64(settled.hlc),
                id: MessageId::from_slice(&settled.id).ok(),
                client_msg_id,
                duplicate: false,
            }),
        };
        self.settled(&item, result);
    }

    pub(super) fn send_failed(&mut self, local: LocalId, mut fault: Fault, now: Duration) {
        if is_about_the_key(&fault) {
            fault = self.key_refused(local, fault);
        }
        if let Verdict::Settled(item) = self.outbox.failed(local, &fault, now, &mut *self.rng) {
            self.settled(&item, Err(fault));
        }
    }

    /// Removes what remains of a message that has left the queue. `seq` is set if it was committed.
    fn forget_message(&mut self, item: &Item, seq: Option<u64>) {
        let local = item.local;
        if item.group.is_encrypted() {
            self.encrypted_settled(item);
        }
        self.settled_early.remove(&local);
        self.shared
            .unsents
            .settled(item.group, local, seq.filter(|seq| *seq > 0));
        self.output.records.push(match seq {
            Some(_) => Record::Settled { local },
            None => Record::Refused { local },
        });
    }

    /// Records the final result of a message, and reports it to its receipt or as an event.
    fn settled(&mut self, item: &Item, result: Result<Sent, Fault>) {
        let local = item.local;
        if result.is_ok() && item.send.kind() == Kind::Join {
            self.joined(item.group);
        }
        self.forget_message(item, result.as_ref().ok().map(|sent| sent.seq));
        let event = Event::Settled {
            group: item.group,
            local,
            result: result.clone(),
        };
        let Some(reply) = self.receipts.remove(&local) else {
            self.output.events.push(event);
            return;
        };
        let outcome = match result {
            Ok(sent) => Outcome::new(Ok(sent)),
            Err(fault) => {
                // Hold the sender weakly, so that a receipt does not keep the event readers of a
                // closed client waiting.
                let events = self.events.downgrade();
                Outcome::refusal(ClientError::Fault(fault), move || {
                    if let Some(events) = events.upgrade() {
                        let _ = events.send(event);
                    }
                })
            }
        };
        self.output.receipts.push((reply, outcome));
    }
}

/// Decodes a message that has no place in the log yet. `None` if its header is invalid.
fn tentative(entry: SealedEntry) -> Option<TentativeEntry> {
    Some(TentativeEntry {
        header: EntryHeader::decode(entry.header).ok()?,
        body: entry.body,
    })
}
