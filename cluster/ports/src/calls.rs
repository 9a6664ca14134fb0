//! Voice and video calls, as the edge and the cluster see them.

use std::fmt::Debug;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
pub use folkmoot_wire::calls::{CallId, Roster};
use folkmoot_wire::proto::{
    CallReply, CallRequest, CallSeat, CallTraffic, GroupValue, Row, SeatEnd, call_request,
};
use folkmoot_wire::{Fault, NodeId, UserId};

/// Timeout for a forwarder to give a device a seat, for which it must read the user's rights.
const SEAT_DEADLINE: Duration = Duration::from_secs(8);
/// Timeout for requests that a forwarder answers from its memory.
const ANSWER_DEADLINE: Duration = Duration::from_secs(2);
/// Timeout for passing call traffic to another node. Until it is answered, the traffic counts as
/// pending, and holds later traffic back.
const TRAFFIC_DEADLINE: Duration = Duration::from_secs(10);

/// What a *seat*, the connection of one device to a call, may do.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct SeatRights {
    /// Whether the seat may send media. If not, it only listens.
    pub may_send: bool,
    /// The role of the member. Admins can mute and remove those with a lower one.
    pub role: i32,
}

/// A device that connects to a call.
pub struct Joining {
    pub user: UserId,
    pub name: String,
    /// The device's WebRTC offer, in SDP.
    pub offer: String,
    /// The id of the device's seat from an earlier connection, or 0 if it has none.
    pub seat: u64,
    pub rights: SeatRights,
}

/// Forwards the audio and video of the calls of this node. It knows nothing about groups: the edge
/// tells it who may take part.
#[async_trait]
pub trait Forwarder: Debug + Send + Sync + 'static {
    /// Gives a device a seat. The first one creates the call.
    ///
    /// # Errors
    /// When the offer is unusable, there is no room, or an admin has removed the user. `not_found`:
    /// the user does not have the seat that they name.
    async fn join(&self, call: CallId, joining: Joining) -> Result<CallSeat, Fault>;

    /// Frees a seat, if it is one of this user.
    fn leave(&self, call: CallId, user: UserId, seat: u64);

    /// Replaces the rights of a seat.
    fn set_rights(&self, call: CallId, seat: u64, rights: SeatRights);

    /// Ends a seat whose user may no longer take part.
    fn remove(&self, call: CallId, seat: u64);

    /// Ends all seats, and removes the call. This is the only way in which a call is removed.
    fn end(&self, call: CallId, why: SeatEnd);

    /// Returns who is in a call. `None`: nobody has joined the call at this node.
    async fn roster(&self, call: CallId) -> Option<Roster>;

    /// Shares a call with another node, for as long as that node answers. Creates the call if it
    /// does not exist.
    fn link(&self, call: CallId, node: NodeId);

    /// Handles the traffic that another node sends for a call, and links that node. Creates the
    /// call if it does not exist.
    fn receive_traffic(&self, call: CallId, traffic: CallTraffic);

    /// Waits for traffic to send, and returns it with its call and the node that must receive it.
    /// The caller fills in the field `CallTraffic::node`.
    async fn next_traffic(&self) -> Option<(CallId, NodeId, CallTraffic)>;
}

/// The side of a forwarder that other nodes call.
#[async_trait]
pub trait CallService: Send + Sync + 'static {
    /// Answers a request about a call of this node.
    ///
    /// # Errors
    /// The refusal. A temporary code if this node cannot forward calls now.
    async fn answer(self: Arc<Self>, request: CallRequest) -> Result<CallReply, Fault>;
}

/// How long a forwarder may take to answer this request.
#[must_use]
pub fn deadline(request: &CallRequest) -> Duration {
    match request.what {
        Some(call_request::What::TakeSeat(_)) => SEAT_DEADLINE,
        Some(call_request::What::Traffic(_)) => TRAFFIC_DEADLINE,
        _ => ANSWER_DEADLINE,
    }
}

/// The value in the row of a group. A group that does not exist has no call.
#[must_use]
pub fn group_of(row: Option<Row>) -> GroupValue {
    row.and_then(Row::content).unwrap_or_default()
}
