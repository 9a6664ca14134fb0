//! Observes the traffic between clients and edges: checks that stamps rise, and counts
//! interesting states.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::Arc;

use folkmoot_client::Code;
use folkmoot_transport::sim::{Delivered, Delivery};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{ClientFrame, EntryHeader, Kind, ServerFrame, Tentative};
use parking_lot::Mutex;
use prost::Message;

use super::findings::Findings;
use super::invariants::clocks::GivenStamps;
use super::sometimes::{Sometimes, State};
use super::workload::PAGE;

/// Listens.
pub struct Talk {
    findings: Findings,
    sometimes: Sometimes,
    /// The last stamp that each node gave to each device.
    stamps: Mutex<BTreeMap<(IpAddr, IpAddr), u64>>,
    given: Arc<GivenStamps>,
}

impl Talk {
    /// A new observer.
    #[must_use]
    pub fn new(findings: Findings, sometimes: Sometimes, given: Arc<GivenStamps>) -> Self {
        Self {
            findings,
            sometimes,
            stamps: Mutex::default(),
            given,
        }
    }

    /// Observes a frame from a client to an edge.
    pub fn said(&self, delivery: &Delivery<'_>) {
        if delivery.what != Delivered::Frame {
            return;
        }
        let Ok(frame) = ClientFrame::decode(delivery.bytes) else {
            return;
        };
        let resumes = match frame.request {
            Some(Request::History(history)) if history.limit != PAGE => {
                return self.sometimes.saw(State::GapFetched);
            }
            Some(Request::Hello(hello)) => hello.active,
            Some(Request::Activate(activate)) => activate.groups,
            _ => return,
        };
        if resumes.iter().any(|resume| resume.seq > 0) {
            self.sometimes.saw(State::Resumed);
        }
    }

    /// Observes a frame from an edge to a client.
    pub fn heard(&self, delivery: &Delivery<'_>) {
        if delivery.what != Delivered::Frame {
            return;
        }
        let Ok(frame) = ServerFrame::decode(super::book::inflated(delivery)) else {
            return;
        };
        match frame.body {
            Some(Body::Welcome(welcome)) => self.stamp(delivery, welcome.stamp),
            Some(Body::Pong(pong)) => self.stamp(delivery, pong.stamp),
            Some(Body::Error(error)) => match Code::from_u32(error.code) {
                Some(Code::RekeyFirst) => self.sometimes.saw(State::RekeyFirst),
                Some(Code::OldKey) => self.sometimes.saw(State::OldKey),
                Some(Code::Muted) => self.sometimes.saw(State::MutedRefused),
                Some(Code::SlowMode) => self.sometimes.saw(State::SlowRefused),
                Some(Code::ClockDrift) => self.sometimes.saw(State::DriftRefused),
                _ => {}
            },
            Some(Body::Sent(sent)) if sent.accepted => self.sometimes.saw(State::Accepted),
            Some(Body::Tentative(push)) => self.tentative(&push),
            Some(Body::Deliver(push)) if push.entries.len() > 1 => {
                self.sometimes.saw(State::Gathered);
            }
            Some(Body::Bump(_) | Body::Bumps(_)) => self.sometimes.saw(State::Bumped),
            Some(Body::Gap(_)) => self.sometimes.saw(State::GapTold),
            Some(Body::AccessLost(_)) => self.sometimes.saw(State::AccessLost),
            Some(Body::Activated(activated)) if activated.error.is_none() && !activated.resumed => {
                self.sometimes.saw(State::NotResumed);
            }
            _ => {}
        }
    }

    fn tentative(&self, push: &Tentative) {
        if push.settled.iter().any(|settled| settled.error.is_some()) {
            self.sometimes.saw(State::AcceptedRefused);
        }
        let mut kinds = push
            .entries
            .iter()
            .filter_map(|entry| entry.decode_header().ok());
        let comes =
            |header: EntryHeader| matches!(header.kind(), Kind::Join | Kind::Leave | Kind::Rename);
        if kinds.any(comes) {
            self.sometimes.saw(State::CameTentative);
        }
    }

    /// Checks that the stamps of a node rise, also across restarts.
    fn stamp(&self, delivery: &Delivery<'_>, stamp: u64) {
        let way = (delivery.from.ip(), delivery.to.ip());
        self.given.note(way.0, stamp);
        if let Some(before) = self.stamps.lock().insert(way, stamp) {
            self.findings.check(before < stamp, || {
                format!("{} gives {stamp:016x} after {before:016x}", way.0)
            });
        }
    }
}
