//! Voice and video calls.

use std::time::UNIX_EPOCH;

use folkmoot_client::proto::from_forwarder::What;
use folkmoot_client::proto::{
    CallActionKind, CallInfo, CallPerson, CallPlace, CallPlaces, CallSeat, CallView, RingAnswer,
    RunningCall, SeatEnd,
};
use folkmoot_client::{CallSummary, Group, GroupId, Ring, UserId};

use super::{required, user_id};
use crate::datum::Time;

pub(crate) struct Seat {
    pub(crate) group: Group,
    pub(crate) seq: u64,
    pub(crate) told: CallSeat,
}

words! {
    RingAnswer { None = "none", Accepted = "accepted", Declined = "declined" }
    SeatEnd { CallEnded = "call_ended", Removed = "removed", Moved = "moved" }
    CallActionKind { Leave = "leave", Mute = "mute", Remove = "remove", End = "end" }
}

records! {
    /// A call that rings for this user.
    Ring(it: Ring) {
        group: GroupId,
        /// That of its message, which names the call.
        seq: u64,
        is_video: bool = it.camera,
        caller: UserId,
        caller_name: String,
        /// The latest end, by the clock of this device.
        until: Time = Time(it.until.duration_since(UNIX_EPOCH).unwrap_or_default().as_millis() as u64),
    }
    RunningCall(it: (RunningCall, CallInfo)) {
        /// That of its message, which names the call.
        seq: u64 = it.0.seq,
        is_video: bool = it.0.camera,
        started_at: Time = Time(it.0.started_ms),
        /// Whether it still rings for this user.
        is_ringing: bool = it.1.ring_ms > 0,
        /// The first 50.
        people: Vec<CallPerson> = it.1.people,
        /// How many devices are in it.
        seats: u32 = it.1.seats,
    }
    /// What the message of a call says about it.
    CallSummary(it: CallSummary) {
        is_video: bool = it.camera,
        /// When the first other member accepted.
        answered_at: Option<Time> = it.answered_ms.map(Time),
        ended_at: Option<Time> = it.ended_ms.map(Time),
        /// The caller, and all who have accepted. 0: the state of this call is not known yet.
        people: u32,
        /// A direct call that the other person has declined.
        is_declined: bool = it.declined,
        /// What this user has done, on any device. The caller has accepted.
        own_answer: RingAnswer = it.own,
    }
    /// The place of this device in a call. It has secrets: do not log it.
    CallSeat(it: Seat) {
        id: u64 = it.told.seat,
        /// The remote description, in SDP.
        answer: String = it.told.answer,
        /// A TURN server that leads only to this call, for networks without UDP.
        relay_url: String = it.told.relay_url,
        relay_user: String = it.told.relay_user,
        relay_password: String = it.told.relay_password,
    }
    /// One device in a call.
    CallPerson(it: CallPerson) {
        seat: u64,
        user: String = required(user_id(&it.user)),
        name: String,
        sends_microphone: bool = it.microphone,
        sends_camera: bool = it.camera,
        sends_screen: bool = it.screen,
        raises_hand: bool = it.hand,
        is_reconnecting: bool = it.reconnecting,
    }
    /// A message of the data channel. It has one of the three, which replaces the earlier one.
    CallNews(it: What) {
        view: Option<CallView> = match it { What::View(view) => Some(view.clone()), _ => None },
        places: Option<CallPlaces> = match it { What::Places(places) => Some(places.clone()), _ => None },
        /// The last message. After `moved`, join again.
        end: Option<SeatEnd> = match it { What::End(end) => Some(seat_end(*end)), _ => None },
    }
    /// The people in a call, and the rights of this seat.
    CallView(it: CallView) {
        /// At most 100: this seat, all who send, those with a raised hand, and then others.
        people: Vec<CallPerson>,
        seats: u32,
        /// If not, this seat only listens.
        may_send: bool,
        is_admin: bool,
        /// When it rises, an admin has turned the microphone off: signal that before you turn it on.
        times_muted: u32 = it.muted,
    }
    CallPlaces(it: CallPlaces) {
        /// The receiving tracks that have a source.
        places: Vec<CallPlace>,
        /// Seats, the loudest first.
        speaking: Vec<u64>,
        /// A wanted picture has stopped, so that the voices stay.
        lacks_bandwidth: bool,
    }
    /// Who is in the receiving track with this `mid`.
    CallPlace(it: CallPlace) { mid: String, seat: u64, is_screen: bool = it.screen }
}

/// A reason that this version does not know ends the call for this device.
fn seat_end(number: i32) -> SeatEnd {
    let known = SeatEnd::try_from(number).ok();
    known
        .filter(|end| *end != SeatEnd::Unspecified)
        .unwrap_or(SeatEnd::CallEnded)
}
