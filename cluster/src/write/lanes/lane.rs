//! One open lane, and the proposals on it that have no answer yet.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_transport::{FrameRecv, FrameSend, FramedStream};
use folkmoot_wire::proto::{LaneAnswers, LaneProposal, LaneProposals, lane_answer};
use folkmoot_wire::{Code, Fault, NodeId, ShardId, limits};
use parking_lot::Mutex;
use prost::Message;
use tokio::sync::{Notify, oneshot};
use tokio::task::yield_now;
use tokio::time::{Instant, sleep};

use crate::peers::dialer::unreachable;
use crate::replica::proposal_batcher::{Answer, NotDone, not_leader};
use crate::view::ClusterView;

/// Returns the leader of a shard, if a replica on this node knows it.
pub(crate) type LeaderOf = Arc<dyn Fn(ShardId) -> Option<NodeId> + Send + Sync>;

struct Proposal {
    shard: ShardId,
    /// The encoded commands. Empty once they have been written to the lane.
    commands: Bytes,
    deadline: Instant,
    /// Whether gossip reported the other node as alive when the proposal was submitted. If not, the
    /// proposal gets its full deadline: the router had no better node to ask, and gossip may be
    /// wrong.
    was_alive: bool,
    caller: oneshot::Sender<Answer>,
}

/// The unanswered proposals. The callers' own limits bound their number, because a proposal whose
/// caller has stopped waiting is removed at the next check.
#[derive(Default)]
struct Proposals {
    by_number: BTreeMap<u64, Proposal>,
    /// The number of the next proposal.
    next: u64,
    /// The proposals from this number on are not written yet.
    unwritten: u64,
}

impl Proposals {
    /// Takes the commands for the next frame.
    fn take_unwritten(&mut self) -> Vec<LaneProposal> {
        let (mut taken, mut bytes) = (Vec::new(), 0);
        for (&number, proposal) in self.by_number.range_mut(self.unwritten..) {
            bytes += proposal.commands.len();
            if bytes > limits::LANE_FRAME && !taken.is_empty() {
                break;
            }
            self.unwritten = number + 1;
            if !proposal.caller.is_closed() {
                taken.push(LaneProposal {
                    number,
                    shard: proposal.shard.0,
                    commands: std::mem::take(&mut proposal.commands),
                });
            }
        }
        taken
    }
}

/// The lane to one node.
pub(super) struct Lane {
    to: NodeId,
    /// Whether the node is in another region.
    far: bool,
    view: Arc<ClusterView>,
    leader_of: LeaderOf,
    proposals: Mutex<Proposals>,
    /// Wakes the writer.
    added: Notify,
    /// Wakes the periodic check when the lane stops being idle, so that an idle lane needs no
    /// timer.
    in_use: Notify,
}

impl Lane {
    pub(super) fn new(to: NodeId, far: bool, view: Arc<ClusterView>, leader_of: LeaderOf) -> Self {
        Self {
            to,
            far,
            view,
            leader_of,
            proposals: Mutex::default(),
            added: Notify::new(),
            in_use: Notify::new(),
        }
    }

    /// Adds a proposal after all earlier ones.
    pub(super) fn submit(
        &self,
        shard: ShardId,
        commands: Bytes,
        deadline: Instant,
        was_alive: bool,
    ) -> oneshot::Receiver<Answer> {
        let (caller, answer) = oneshot::channel();
        let proposal = Proposal {
            shard,
            commands,
            deadline,
            was_alive,
            caller,
        };
        let mut proposals = self.proposals.lock();
        let (number, was_idle) = (proposals.next, proposals.by_number.is_empty());
        proposals.next += 1;
        proposals.by_number.insert(number, proposal);
        drop(proposals);
        self.added.notify_one();
        if was_idle {
            self.in_use.notify_one();
        }
        answer
    }

    /// The number of open proposals.
    pub(super) fn unanswered(&self) -> usize {
        self.proposals.lock().by_number.len()
    }

    /// Runs until the stream ends.
    pub(super) async fn run(&self, stream: FramedStream) {
        let FramedStream { mut tx, mut rx } = stream;
        tokio::select! {
            biased;
            () = self.check_regularly() => {}
            () = self.write(&mut *tx) => {}
            () = self.read(&mut *rx) => {}
        }
    }

    async fn write(&self, tx: &mut dyn FrameSend) {
        loop {
            self.added.notified().await;
            // Waits a moment for the proposals of other sessions.
            match self.far {
                true => sleep(limits::CALL_GATHER).await,
                false => yield_now().await,
            }
            loop {
                let proposals = self.proposals.lock().take_unwritten();
                if proposals.is_empty() {
                    break;
                }
                let frame = LaneProposals { proposals }.encode_to_vec();
                if tx.send(frame.into()).await.is_err() {
                    return;
                }
            }
        }
    }

    async fn read(&self, rx: &mut dyn FrameRecv) {
        while let Ok(Some(frame)) = rx.recv().await {
            let Ok(frame) = LaneAnswers::decode(frame) else {
                return;
            };
            for answer in frame.answers {
                // The proposal may have failed at a check, or its caller may have given up.
                let proposal = self.proposals.lock().by_number.remove(&answer.number);
                if let Some(proposal) = proposal {
                    let _ = proposal.caller.send(answer_of(answer.answer));
                }
            }
        }
    }

    async fn check_regularly(&self) {
        loop {
            while self.unanswered() == 0 {
                self.in_use.notified().await;
            }
            sleep(limits::LANE_CHECK).await;
            self.check();
        }
    }

    /// Fails the proposals whose deadline has passed, whose shard has another leader, or whose node
    /// has died. The connection to a dead node breaks only seconds after gossip or an election has
    /// reported its death.
    fn check(&self) {
        let (now, is_alive) = (Instant::now(), self.view.alive(self.to));
        let mut leaders = BTreeMap::new();
        let mut failure = |proposal: &Proposal| {
            let shard = proposal.shard;
            let leader = leaders.entry(shard);
            let leader = *leader.or_insert_with(|| (self.leader_of)(shard));
            if let Some(leader) = leader.filter(|leader| *leader != self.to) {
                Some(not_leader(shard, Some(leader), 0))
            } else if proposal.was_alive && !is_alive {
                Some(NotDone::Fault(unreachable(self.to, "it died")))
            } else if now >= proposal.deadline || proposal.caller.is_closed() {
                let fault = Fault::new(Code::Deadline, format!("node {}", self.to));
                Some(NotDone::Fault(fault))
            } else {
                None
            }
        };
        let open = &mut self.proposals.lock().by_number;
        let failed = open
            .iter()
            .filter_map(|(number, proposal)| Some((*number, failure(proposal)?)));
        for (number, why) in failed.collect::<Vec<_>>() {
            if let Some(proposal) = open.remove(&number) {
                let _ = proposal.caller.send(Err(why));
            }
        }
    }
}

fn answer_of(answer: Option<lane_answer::Answer>) -> Answer {
    match answer {
        Some(lane_answer::Answer::Outcomes(outcomes)) => Ok(outcomes),
        Some(lane_answer::Answer::NotLeader(hint)) => Err(NotDone::NotLeader(hint)),
        Some(lane_answer::Answer::Error(error)) => Err(NotDone::Fault(Fault::from(&error))),
        None => Err(NotDone::Fault(Fault::new(
            Code::Internal,
            "unexpected kind of answer",
        ))),
    }
}
