//! The names of calls and their participants, which the edge and the forwarder share.

use std::collections::BTreeMap;

use crate::proto::change_call::Change;
use crate::proto::{CallPerson, CallRequest, ChangeCall, DescribeCall, call_request, command};
use crate::{GroupId, NodeId, UserId};

/// Names a call.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct CallId {
    /// Its conversation.
    pub group: GroupId,
    /// The message that began it.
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

    /// A request to its forwarder.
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
    /// The seats at all nodes, in the order of their arrival.
    pub people: Vec<CallPerson>,
    /// The nodes of those that are not here.
    pub elsewhere: BTreeMap<u64, NodeId>,
    /// The other nodes with the call that were heard in the last seconds.
    pub nodes: Vec<NodeId>,
    /// Whether any seat has the right to send.
    pub has_talker: bool,
    /// The users whom admins have removed.
    pub removed: Vec<UserId>,
    /// An admin has ended it, and nobody can join.
    pub is_ended_by_admin: bool,
}
