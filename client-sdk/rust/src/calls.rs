//! Signaling for voice and video calls. Audio and video need a WebRTC library, whose SDP offer and
//! answer pass through here as text.

use bytes::Bytes;
use folkmoot_wire::UserId;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{
    AnswerRing, CallInfo, CallSeat, FromForwarder, GetCall, JoinCall, LeaveCall, Sent, StartCall,
    ToForwarder, from_forwarder, to_forwarder,
};
use prost::Message;

use crate::error::{ClientError, Result};
use crate::group::Group;

impl Group {
    /// Starts a call, with video if `camera` is set, and returns the seq of its message, which
    /// identifies the call. Rings up to 50 members in `ring`, or the other member of a direct
    /// conversation. Afterwards, [join](Self::join_call) the call.
    ///
    /// # Errors
    /// `already_exists` when a call is running. Also when this user may not post, or no edge
    /// answered in time.
    pub async fn start_call(&self, camera: bool, ring: &[UserId]) -> Result<u64> {
        let request = Request::StartCall(StartCall {
            group: self.id.to_bytes(),
            client_msg_id: Bytes::new(), // the client assigns it
            camera,
            ring: ring.iter().map(UserId::to_bytes).collect(),
            ..StartCall::default()
        });
        let sent: Sent = self.client.request(request).await?;
        Ok(sent.seq)
    }

    /// The running call, who is in it, and how long it still rings for this user.
    ///
    /// # Errors
    /// When this user is not a member, or no edge answered in time.
    pub async fn running_call(&self) -> Result<CallInfo> {
        let group = self.id.to_bytes();
        self.client
            .request(Request::GetCall(GetCall { group }))
            .await
    }

    /// Accepts or declines the call `seq`, which ends the ringing on all devices of this user.
    /// Declining ends a direct call.
    ///
    /// # Errors
    /// `already_exists` when another device was first, `target_not_found` when the call has ended.
    pub async fn answer_ring(&self, seq: u64, accept: bool) -> Result<()> {
        let group = self.id.to_bytes();
        let request = Request::AnswerRing(AnswerRing {
            group,
            seq,
            accept,
            ..AnswerRing::default()
        });
        self.client.call(request).await.map(drop)
    }

    /// Takes a seat in a call, with an SDP offer. To reconnect after a broken connection, pass its
    /// seat as `seat`.
    ///
    /// After each new session, [renew](Self::renew_seat) the seat.
    ///
    /// # Errors
    /// `target_not_found` when the call has ended, `group_full` when it has 500 seats. Also when the
    /// offer is unusable, or this user may not take part.
    pub async fn join_call(&self, seq: u64, offer: &str, seat: Option<u64>) -> Result<CallSeat> {
        let request = Request::JoinCall(JoinCall {
            group: self.id.to_bytes(),
            seq,
            offer: offer.to_owned(),
            seals: false,
            seat: seat.unwrap_or(0),
        });
        self.client.request(request).await
    }

    /// Renews a seat, which otherwise ends a minute after the application's token expires. Call
    /// this after each [`Event::Connected`](crate::Event::Connected). The call's connection stays
    /// open.
    ///
    /// # Errors
    /// `target_not_found` when the call has ended, `not_found` when the seat has ended.
    pub async fn renew_seat(&self, seq: u64, seat: u64) -> Result<()> {
        self.join_call(seq, "", Some(seat)).await.map(drop)
    }

    /// Hangs up, or gives up a call in which this device has no seat yet.
    ///
    /// # Errors
    /// When the node of the call does not answer. The seat is then free after 30 seconds.
    pub async fn leave_call(&self, seq: u64, seat: Option<u64>) -> Result<()> {
        let request = Request::LeaveCall(LeaveCall {
            group: self.id.to_bytes(),
            seq,
            seat: seat.unwrap_or(0),
        });
        self.client.call(request).await.map(drop)
    }
}

/// Encodes a message to the forwarder, for the data channel of a call.
#[must_use]
pub fn encode_for_forwarder(what: to_forwarder::What) -> Bytes {
    ToForwarder { what: Some(what) }.encode_to_vec().into()
}

/// Decodes a message from the data channel of a call. Returns `None` for a kind that this SDK does
/// not know.
///
/// # Errors
/// When the bytes are not a forwarder's message.
pub fn decode_from_forwarder(message: &[u8]) -> Result<Option<from_forwarder::What>> {
    let decoded = FromForwarder::decode(message);
    let unreadable = |error| ClientError::Protocol(format!("a message of a call: {error}"));
    Ok(decoded.map_err(unreadable)?.what)
}
