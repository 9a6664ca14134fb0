//! Handles frames of the edge.

use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Contacts, ServerFrame};
use folkmoot_wire::{Code, Fault, GroupId, deflate, proto};
use prost::Message;

use super::{AwayReport, Engine, Open};
use crate::core::open_group::OpenGroup;
use crate::error::{ClientError, fault_of};
use crate::event::Event;
use crate::keys::KeyNews;
use crate::open_groups::{ResponseNews, RowChange};

impl Engine {
    /// Handles one frame. If it is a barrier, returns the stream that it names. An error means that
    /// the session has to end.
    pub(crate) fn frame(
        &mut self,
        frame: Bytes,
        now: Duration,
    ) -> Result<Option<u32>, ClientError> {
        let frame = deflate::inflate(frame).map_err(|fault| ClientError::protocol(fault.detail))?;
        let frame = ServerFrame::decode(frame).map_err(ClientError::protocol)?;
        let Some(session) = &mut self.session else {
            return Ok(None);
        };
        session.heard(now);
        match frame.body {
            Some(Body::Barrier(barrier)) => Ok(Some(barrier.stream)),
            _ => self.take(frame, now).map(|()| None),
        }
    }

    /// Handles a frame that is not a barrier: a push, or the response to an open request.
    fn take(&mut self, frame: ServerFrame, now: Duration) -> Result<(), ClientError> {
        if frame.id == 0 {
            return frame.body.map_or(Ok(()), |body| self.push(body, now));
        }
        let session = self.session.as_mut();
        let open = session.and_then(|session| session.answered(frame.id, now));
        match (open, frame.body) {
            (Some(open), Some(body)) => self.answer(open, body, now),
            // This version does not know the body: a newer edge sent it.
            (Some(open), None) => self.failed(open, Code::Deadline.into(), now),
            // Ignore late answers to requests that were given up.
            (None, _) => Ok(()),
        }
    }

    fn answer(&mut self, open: Open, body: Body, now: Duration) -> Result<(), ClientError> {
        match (open, body) {
            (Open::Hello, Body::Welcome(welcome)) => self.welcome(welcome, now)?,
            (Open::Ping, Body::Pong(pong)) => self.note_stamp(pong.stamp),
            (Open::Edges, Body::Edges(edges)) => self.output.edges = Some(edges),
            (Open::Away, Body::Error(error)) if error.temporary => {
                self.away = AwayReport::failed(now);
            }
            (Open::Abandoned, Body::Activated(activated)) => {
                self.deactivate_unwanted(&[activated], now);
            }
            (Open::Ping | Open::Deactivate | Open::Abandoned | Open::Edges | Open::Away, _) => {}
            // Counts are best effort, so their responses are ignored.
            (Open::Count, _) => {}
            (open, Body::Error(error)) => self.failed(open, fault_of(&error), now)?,
            (Open::Send(local), Body::Sent(sent)) => self.sent(local, &sent, now)?,
            (Open::Action(local), body) => self.action_answered(local, body),
            (Open::Call(id), body) => self.call_answered(id, body),
            (Open::Activate(group), Body::Activated(activated)) => {
                self.activated(group, &activated, now);
            }
            (Open::Fetch(group), Body::Log(slice)) => self.fetched(group, &slice, now),
            (Open::Watch(group), Body::Presences(answer)) => self.watched(group, &answer),
            (Open::Mark(group, seq), Body::Marked(marked)) => {
                let pause = Duration::from_millis(marked.pause_ms.into());
                self.marked(group, seq, now + pause);
            }
            (Open::Mark(group, seq), Body::Ok(_)) => self.marked(group, seq, now),
            (open, _) => {
                let what = format!("the answer does not match the request {open:?}");
                return Err(ClientError::Protocol(what));
            }
        }
        Ok(())
    }

    /// Handles a frame that the edge has sent without a request.
    fn push(&mut self, body: Body, now: Duration) -> Result<(), ClientError> {
        let group = |bytes: &[u8]| GroupId::from_slice(bytes).map_err(ClientError::protocol);
        match body {
            Body::Deliver(deliver) => {
                let group = group(&deliver.group)?;
                self.delivered(group, deliver);
            }
            Body::Gap(gap) => {
                let id = group(&gap.group)?;
                if Some(id) == self.own_group() {
                    self.prepared.own.answer = None;
                    self.prepared.contacts.answer = None;
                    self.prepared.keys = None;
                    let _ = self.shared.contacts.send(Contacts::default());
                    self.shared.own.missed();
                    self.notify_keys(KeyNews::Changed(id));
                }
                self.gap(id, &gap.head.unwrap_or_default());
            }
            Body::Activated(activated) => {
                let id = group(&activated.group)?;
                self.activated_by_hello(id, &activated, now);
                self.deactivate_unwanted(std::slice::from_ref(&activated), now);
            }
            Body::Bump(bump) => self.bumped(group(&bump.group)?, bump),
            Body::Bumps(list) => {
                for bump in list.bumps {
                    self.push(Body::Bump(bump), now)?;
                }
            }
            Body::RowsChanged(changed) => {
                let (group, rows) = (group(&changed.group)?, changed.rows);
                if self.with_open(group, |open| open.take_rows(&rows)) == Some(true) {
                    self.shared.row_changed(RowChange::Other(group));
                }
                self.emit(Event::RowsChanged { group, rows });
            }
            Body::Faces(push) => self.shared.faces.take(push.people),
            Body::Signals(push) => {
                let group = group(&push.group)?;
                self.shared
                    .rooms
                    .take(group, push, self.follows.has(&group));
            }
            Body::ResponsesChanged(push) => {
                // A send error means that no view is subscribed.
                let _ = self.shared.responses.send(ResponseNews::Pushed(push));
            }
            Body::NotesChanged(push) => {
                // A send error means that no note is open.
                let _ = self.shared.notes.send(push);
            }
            Body::ContactsChanged(push) => {
                self.prepared.contacts.answer = None;
                // A send error means that no contact list is subscribed.
                let _ = self.shared.contacts.send(push);
            }
            Body::ThreadsChanged(push) => {
                let group = group(&push.group)?;
                self.with_open(group, OpenGroup::threads_changed);
                self.shared.row_changed(RowChange::Other(group));
            }
            Body::ProfileChanged(profile) => {
                let group = group(&profile.group)?;
                self.with_open(group, |open| open.profile_changed(&profile));
            }
            Body::KeysChanged(push) => {
                let group = group(&push.group)?;
                if Some(group) == self.own_group() {
                    self.prepared.keys = None;
                }
                self.follows.ask_if_waiting(group);
                self.notify_keys(KeyNews::Changed(group));
            }
            Body::OwnChanged(push) => {
                self.prepared.own.answer = None;
                self.shared.own.take(push);
            }
            Body::Tentative(push) => {
                let group = group(&push.group)?;
                self.tentative(group, push);
            }
            Body::PresenceChanged(push) => {
                let group = group(&push.group)?;
                self.presence_changed(group, &push);
            }
            Body::AccessLost(lost) => {
                let code = Code::from_u32(lost.code).unwrap_or(Code::NotFound);
                self.access_lost(group(&lost.group)?, code.into());
            }
            Body::Closing(closing) => {
                self.output.edges = closing.edges;
                let code = Code::from_u32(closing.code).unwrap_or(Code::Unavailable);
                // Convert through `proto::Error`, because the reason may already begin with the
                // code's standard message.
                let fault = Fault::from(&proto::Error {
                    code: code as u32,
                    message: closing.reason,
                    retry_after_ms: closing.retry_after_ms,
                    ..proto::Error::default()
                });
                return Err(fault.into());
            }
            // An error without a request ends the session.
            Body::Error(error) => return Err(Fault::from(&error).into()),
            _ => {}
        }
        Ok(())
    }
}
