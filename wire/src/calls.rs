//! Types that identify a call and list its participants, shared by the edge and the forwarder.

use std::collections::BTreeMap;

use crate::proto::change_call::Change;
use crate::proto::{CallPerson, CallRequest, ChangeCall, DescribeCall, call_request, command};
use crate::{GroupId, NodeId, UserId};

/// Identifies a call.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct CallId {
    /// Its conversation.
    pub group: GroupId,
    /// The seq of the message that started the call.
    pub seq: u64,
}

impl CallId {
    /// The command that changes this call.
    #[must_use]
    pub fn change(self, change: Change) -> command::Op {
        command::Op::ChangeCall(ChangeCall {
            seq: self.seq,
            change: Some(change),
        })
    }

    /// Builds a request about this call for a forwarder, the service that relays its media.
    #[must_use]
    pub fn request(self, what: call_request::What) -> CallRequest {
        CallRequest {
            group: self.group.to_bytes(),
            seq: self.seq,
            what: Some(what),
        }
    }

    /// The request that asks who is in this call.
    #[must_use]
    pub fn describe(self) -> CallRequest {
        self.request(call_request::What::Describe(DescribeCall::default()))
    }
}

/// The participants of a call.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Roster {
    /// The participants at all nodes, one for each seat (place in the call), in the order of their
    /// arrival.
    pub people: Vec<CallPerson>,
    /// The node of each seat that is not on this node, by seat id.
    pub elsewhere: BTreeMap<u64, NodeId>,
    /// The call's other nodes that this node has heard from in the last few seconds.
    pub nodes: Vec<NodeId>,
    /// Whether any seat has the right to send.
    pub has_talker: bool,
    /// The users whom admins have removed.
    pub removed: Vec<UserId>,
    /// Whether an admin has ended the call, so that nobody can join.
    pub is_ended_by_admin: bool,
}
