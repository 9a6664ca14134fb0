//! Cancelling a red packet that holds back a message.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_transport::ClusterId;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{self, ClientFrame, SendPacket, ServerFrame, Welcome};
use folkmoot_wire::{Code, Fault, GroupId, RegionId, Slot};
use prost::Message as _;
use tokio::sync::oneshot;

use super::log::CLUSTER;
use super::session::{engine, user};
use crate::commands::Command;
use crate::core::outbox::{LocalId, wrap};
use crate::engine::Engine;
use crate::error::{ClientError, Result};
use crate::receipt::Outcome;
use crate::store::Record;

const NOW: Duration = Duration::ZERO;
const PACKET: LocalId = 1;
const MESSAGE: LocalId = 2;

fn group(slot: u16) -> GroupId {
    GroupId::new(RegionId(1), Slot(slot), [1; 11])
}

/// An offline engine with a packet and then a message in group 1, and the receipt of the packet.
fn waiting() -> (Engine, oneshot::Receiver<Outcome>) {
    let (mut engine, group) = (engine(&Arc::default()), group(1));
    let packet = wrap(group, Request::SendPacket(SendPacket::default()));
    let [receipt, _] = [packet, proto::Send::default()].map(|send| {
        let (send, (reply, receipt)) = (Box::new(send), oneshot::channel());
        engine.command(Command::Submit { group, send, reply }, NOW);
        receipt
    });
    (engine, receipt)
}

fn cancel(engine: &mut Engine, group: GroupId, local: LocalId) -> Result<bool> {
    let (reply, mut answer) = oneshot::channel();
    engine.command(
        Command::Cancel {
            group,
            local,
            reply,
        },
        NOW,
    );
    answer.try_recv().expect("an answer")
}

fn reply(engine: &mut Engine, id: u64, body: Body) {
    let frame = ServerFrame {
        id,
        body: Some(body),
    };
    engine.frame(frame.encode_to_vec().into(), NOW).unwrap();
}

fn connect(engine: &mut Engine) {
    engine.connected(String::new(), NOW);
    let hello = engine.take_output(NOW).frames.pop().expect("a Hello");
    let welcome = Welcome {
        user: user(),
        cluster: ClusterId(CLUSTER).to_string(),
        ..Welcome::default()
    };
    let id = ClientFrame::decode(hello).unwrap().id;
    reply(engine, id, Body::Welcome(welcome));
}

/// What the engine does next.
#[derive(Default)]
struct Done {
    /// The request ids of the packets and the messages that it sends.
    packets: Vec<u64>,
    messages: Vec<u64>,
    /// What it removes from the stored outbox.
    removed: Vec<LocalId>,
}

fn run(engine: &mut Engine) -> Done {
    let (output, mut done) = (engine.take_output(NOW), Done::default());
    for record in output.records {
        if let Record::Refused { local } = record {
            done.removed.push(local);
        }
    }
    for (reply, outcome) in output.receipts {
        let _ = reply.send(outcome);
    }
    for frame in output.frames {
        let frame = ClientFrame::decode(frame).unwrap();
        match frame.request {
            Some(Request::SendPacket(_)) => done.packets.push(frame.id),
            Some(Request::Send(_)) => done.messages.push(frame.id),
            _ => {}
        }
    }
    done
}

#[tokio::test]
async fn a_packet_that_was_never_sent_is_cancelled() {
    let (mut engine, mut receipt) = waiting();
    assert_eq!(cancel(&mut engine, group(2), PACKET), Ok(false));
    assert_eq!(cancel(&mut engine, group(1), PACKET), Ok(true));
    assert_eq!(cancel(&mut engine, group(1), PACKET), Ok(false));
    assert_eq!(run(&mut engine).removed, [PACKET]);
    let outcome = receipt.try_recv().unwrap();
    assert_eq!(outcome.read(), Err(ClientError::Cancelled));
    connect(&mut engine);
    let done = run(&mut engine);
    assert_eq!((done.packets.len(), done.messages.len()), (0, 1));
}

#[tokio::test]
async fn a_packet_that_may_be_paid_makes_way_but_is_not_reported_as_cancelled() {
    for is_in_flight in [false, true] {
        let (mut engine, mut receipt) = waiting();
        connect(&mut engine);
        let attempt = run(&mut engine).packets[0];
        if !is_in_flight {
            let outage = Fault::from(Code::Unavailable).retry_after(60_000);
            reply(&mut engine, attempt, Body::Error(outage.into()));
        }
        assert!(run(&mut engine).messages.is_empty());
        let unknown = ClientError::OutcomeUnknown;
        assert_eq!(cancel(&mut engine, group(1), PACKET), Err(unknown.clone()));
        let done = run(&mut engine);
        assert_eq!((done.packets.len(), done.messages.len()), (0, 1));
        assert_eq!(done.removed, [PACKET]);
        assert_eq!(receipt.try_recv().unwrap().read(), Err(unknown));
        if is_in_flight {
            // A late answer does not end the session.
            reply(&mut engine, attempt, Body::Sent(proto::Sent::default()));
        }
    }
}

#[tokio::test]
async fn an_accepted_message_cannot_be_cancelled() {
    let (mut engine, _) = waiting();
    assert_eq!(cancel(&mut engine, group(1), PACKET), Ok(true));
    connect(&mut engine);
    let attempt = run(&mut engine).messages[0];
    let accepted = proto::Sent {
        accepted: true,
        ..proto::Sent::default()
    };
    reply(&mut engine, attempt, Body::Sent(accepted));
    assert_eq!(cancel(&mut engine, group(1), MESSAGE), Ok(false));
    assert!(run(&mut engine).removed.is_empty());
}
