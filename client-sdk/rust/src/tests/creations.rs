//! Calls that create something, when their answers are lost.

use std::assert_matches;
use std::mem::{Discriminant, discriminant};
use std::sync::Arc;
use std::time::Duration;

use folkmoot_transport::ClusterId;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    self, ChangeInvite, ClientFrame, CreateGroup, CreateWebhook, GetBalance, Schedule, ServerFrame,
    TellMember, Welcome,
};
use folkmoot_wire::{Code, Fault};
use prost::Message as _;
use tokio::sync::oneshot;

use super::log::CLUSTER;
use super::session::{engine, user};
use crate::commands::Command;
use crate::engine::Engine;
use crate::error::{ClientError, Result};

const HOUR_MS: u64 = 3_600_000;

/// An engine with one call, whose edge is the test.
struct Call {
    engine: Engine,
    now: Duration,
    kind: Discriminant<Request>,
    answer: oneshot::Receiver<Result<Body>>,
}

impl Call {
    fn new(request: Request) -> Self {
        let (mut engine, now) = (engine(&Arc::default()), Duration::ZERO);
        let (kind, request) = (discriminant(&request), Box::new(request));
        let (reply, answer) = oneshot::channel();
        engine.command(Command::Call { request, reply }, now);
        Self {
            engine,
            now,
            kind,
            answer,
        }
    }

    fn notice() -> Self {
        Self::new(Request::TellMember(TellMember::default()))
    }

    /// Begins a session in `region`, and returns the attempt that follows.
    fn connect(&mut self, region: &str) -> ClientFrame {
        self.engine.connected(String::new(), self.now);
        let hello = self.frames().pop().expect("a Hello");
        let welcome = Welcome {
            user: user(),
            cluster: ClusterId(CLUSTER).to_string(),
            region: region.into(),
            ..Welcome::default()
        };
        self.reply(&hello, Body::Welcome(welcome));
        let mut frames = self.frames().into_iter();
        let attempt = frames.find(|it| it.request.as_ref().map(discriminant) == Some(self.kind));
        attempt.expect("an attempt")
    }

    fn frames(&mut self) -> Vec<ClientFrame> {
        let frames = self.engine.take_output(self.now).frames.into_iter();
        frames.map(|it| ClientFrame::decode(it).unwrap()).collect()
    }

    fn reply(&mut self, request: &ClientFrame, body: Body) {
        let (id, body) = (request.id, Some(body));
        let frame = ServerFrame { id, body }.encode_to_vec();
        self.engine.frame(frame.into(), self.now).unwrap();
    }

    fn refuse(&mut self, request: &ClientFrame, code: Code, retry_after_ms: u64) {
        let fault = Fault::from(code).retry_after(retry_after_ms);
        self.reply(request, Body::Error(fault.into()));
    }

    fn stay_offline_for_an_hour(&mut self) {
        self.engine.disconnected(self.now);
        self.now += Duration::from_millis(HOUR_MS);
        self.engine.tick(self.now).unwrap();
    }

    /// `None` while the call waits.
    fn result(&mut self) -> Option<Result<Body>> {
        self.answer.try_recv().ok()
    }

    fn code(&mut self) -> Option<Code> {
        self.result()?.err()?.code()
    }
}

#[tokio::test]
async fn a_lost_answer_is_asked_for_with_the_same_request_in_any_region() {
    for request in [
        Request::CreateGroup(CreateGroup::default()),
        Request::ChangeInvite(ChangeInvite::default()),
        Request::CreateWebhook(CreateWebhook::default()),
        Request::Schedule(Schedule::default()),
        Request::TellMember(TellMember::default()),
    ] {
        let mut call = Call::new(request);
        let first = call.connect("eu");
        call.stay_offline_for_an_hour();
        assert_matches!(call.result(), None, "{first:?}");
        let second = call.connect("us");
        assert_eq!(second.request, first.request);
        if let Some(Request::CreateGroup(create)) = &second.request {
            assert_eq!((&*create.region, &*create.first_region), ("", "eu"));
        }
        call.reply(&second, Body::Ok(proto::Ok {}));
        assert_matches!(call.result(), Some(Ok(_)));
    }
}

#[tokio::test]
async fn only_a_final_refusal_ends_a_call_that_may_have_succeeded() {
    for refusal in [Code::TooLarge, Code::Muted] {
        let mut call = Call::notice();
        for code in [
            Code::Unavailable,
            Code::Busy,
            Code::StorageFailed,
            Code::TooManyRequests,
        ] {
            let attempt = call.connect("eu");
            call.refuse(&attempt, code, HOUR_MS / 2);
            call.stay_offline_for_an_hour();
            assert_matches!(call.result(), None, "{code:?}");
        }
        let attempt = call.connect("eu");
        call.refuse(&attempt, refusal, 0);
        assert_eq!(call.code(), Some(refusal));
    }
}

#[tokio::test]
async fn a_repetition_that_is_too_old_to_recognise_has_an_unknown_outcome() {
    let mut call = Call::notice();
    call.connect("eu");
    call.stay_offline_for_an_hour();
    let attempt = call.connect("eu");
    call.refuse(&attempt, Code::Expired, 0);
    assert_matches!(call.result(), Some(Err(ClientError::OutcomeUnknown)));
}

#[tokio::test]
async fn a_call_that_has_created_nothing_fails_in_time() {
    let mut never_sent = Call::notice();
    never_sent.stay_offline_for_an_hour();
    assert_eq!(never_sent.code(), Some(Code::Deadline));

    let mut at_a_daily_limit = Call::notice();
    let attempt = at_a_daily_limit.connect("eu");
    at_a_daily_limit.refuse(&attempt, Code::TooManyRequests, HOUR_MS);
    assert_eq!(at_a_daily_limit.code(), Some(Code::TooManyRequests));

    let mut reading = Call::new(Request::GetBalance(GetBalance {}));
    reading.connect("eu");
    reading.stay_offline_for_an_hour();
    assert_eq!(reading.code(), Some(Code::Deadline));
}

#[tokio::test]
async fn a_client_that_ends_says_whether_the_call_may_have_succeeded() {
    let (mut sent, mut never_sent) = (Call::notice(), Call::notice());
    sent.connect("eu");
    sent.engine.shut(&ClientError::Closed);
    never_sent.engine.shut(&ClientError::Closed);
    assert_matches!(sent.result(), Some(Err(ClientError::OutcomeUnknown)));
    assert_matches!(never_sent.result(), Some(Err(ClientError::Closed)));
}
