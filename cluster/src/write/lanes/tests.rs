//! A router and the real ends of its lanes on a simulated network. Two scripted nodes share one
//! log, which recognises repeated commands as a shard does.

use std::time::Duration;

use bytes::Bytes;
use folkmoot_gossip::MemberState;
use folkmoot_transport::Listener;
use folkmoot_transport::sim::{SimHost, SimNet, SimOptions};
use folkmoot_wire::proto::{
    Append, Command, CommandBatch, Committed, LaneAnswers, LaneProposal, LaneProposals, NodeReply,
    NodeRequest, Outcome, Outcomes, StreamOpen, command, lane_answer, node_reply, node_request,
    outcome,
};
use folkmoot_wire::{Code, Fault};
use futures_util::future::join_all;
use prost::Message;
use tokio::sync::Notify;
use tokio::time::sleep;

use super::*;
use crate::replica::proposal_batcher::{Caller, not_leader};
use crate::server::lane_server;
use crate::write::router::Router;
use crate::write::router::tests::{LEADER, ME, PORT, REGION, SHARD, SILENT as OTHER};
use crate::write::router::tests::{Same, ip, member, state};

/// Longer than any exchange on the network takes.
const SETTLED: Duration = Duration::from_millis(100);

/// A message: its device, and its number within the device.
type Id = (u64, u64);

/// What a leader does with the proposals of a lane.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
enum Conduct {
    #[default]
    Answers,
    /// Commits them, and keeps the answers in [`Script::held`].
    HoldsAnswers,
    /// Drops them, like a replica that stops.
    Drops,
    Busy,
}

#[derive(Default)]
struct Script {
    leader: u32,
    /// Whether the nodes run a version without lanes.
    is_old: bool,
    conduct: Conduct,
    log: Vec<Id>,
    held: Vec<(Caller, Answer)>,
    lanes_asked: usize,
    /// The proposals that came as calls, and on lanes.
    by_call: usize,
    by_lane: usize,
}

impl Script {
    fn commit(&mut self, node: u32, commands: &[Command]) -> Result<Outcomes, NotDone> {
        if node != self.leader {
            return Err(not_leader(SHARD, Some(NodeId(self.leader)), 0));
        }
        let outcomes = commands.iter().map(|command| {
            let append = command.op.as_ref().and_then(command::Op::append);
            let id = append.map(|append| (append.device, append.reply_to));
            let id = id.expect("an append");
            let known = self.log.iter().position(|other| *other == id);
            if known.is_none() {
                self.log.push(id);
            }
            let committed = Committed {
                seq: known.unwrap_or(self.log.len() - 1) as u64,
                ..Committed::default()
            };
            Outcome {
                result: Some(outcome::Result::Committed(committed)),
            }
        });
        let outcomes = outcomes.collect();
        Ok(Outcomes { outcomes })
    }

    fn submit(&mut self, node: u32, commands: &EncodedCommands, caller: Caller) {
        self.by_lane += 1;
        match self.conduct {
            Conduct::Drops => return,
            Conduct::Busy => return caller.refuse(Fault::from(Code::Busy).retry_after(77)),
            Conduct::Answers | Conduct::HoldsAnswers => {}
        }
        let batch = CommandBatch::decode(commands.to_bytes()).expect("commands");
        let outcomes = self.commit(node, &batch.commands);
        let answer = outcomes.map(|outcomes| outcomes.encode_to_vec().into());
        match self.conduct {
            Conduct::HoldsAnswers => self.held.push((caller, answer)),
            _ => caller.answer(answer),
        }
    }
}

#[derive(Default)]
struct Voters {
    script: Mutex<Script>,
    break_lanes: Notify,
}

impl Voters {
    fn listen(self: Arc<Self>, node: u32, host: SimHost) {
        let listener = host.listen(PORT).expect("the port is free");
        tokio::spawn(async move {
            let _host = host;
            let connection = listener.accept().await.expect("the router connects");
            while let Ok(Some(stream)) = connection.accept().await {
                tokio::spawn(Arc::clone(&self).serve(node, stream));
            }
        });
    }

    async fn serve(self: Arc<Self>, node: u32, mut stream: FramedStream) {
        let opening = stream.rx.recv().await.expect("no fault").expect("a frame");
        let opening = StreamOpen::decode(opening).expect("an opening");
        if !matches!(opening.what, Some(stream_open::What::Lane(_))) {
            return self.serve_calls(node, stream).await;
        }
        self.script.lock().lanes_asked += 1;
        if self.script.lock().is_old {
            return;
        }
        let submit = |_, commands, caller| self.script.lock().submit(node, &commands, caller);
        tokio::select! {
            () = self.break_lanes.notified() => {}
            () = lane_server::serve(stream, false, submit) => {}
        }
    }

    async fn serve_calls(&self, node: u32, mut stream: FramedStream) {
        while let Ok(Some(frame)) = stream.rx.recv().await {
            let NodeRequest { id, request, .. } = NodeRequest::decode(frame).expect("a request");
            let Some(node_request::Request::Propose(propose)) = request else {
                panic!("only proposals arrive");
            };
            self.script.lock().by_call += 1;
            let reply = Some(match self.script.lock().commit(node, &propose.commands) {
                Ok(outcomes) => node_reply::Reply::Outcomes(outcomes),
                Err(NotDone::NotLeader(hint)) => node_reply::Reply::NotLeader(hint),
                Err(NotDone::Fault(fault)) => node_reply::Reply::Error(fault.into()),
            });
            let frame = NodeReply { id, reply }.encode_to_vec().into();
            stream.tx.send(frame).await.expect("connected");
        }
    }
}

struct World {
    voters: Arc<Voters>,
    view: Arc<ClusterView>,
    peers: Arc<RpcClient>,
    router: Router,
}

fn message((device, number): Id) -> Command {
    let append = Append {
        device,
        reply_to: number,
        ..Append::default()
    };
    Command {
        op: Some(command::Op::Append(append)),
        ..Command::default()
    }
}

impl World {
    /// Sends a first message, after which the router asks for a lane.
    async fn new(is_old: bool) -> Self {
        let net = SimNet::new(|_, _| Duration::from_millis(1));
        let host = |node| {
            let identity = Some((NodeId(node), REGION));
            net.host(ip(node), identity, SimOptions::default())
        };
        let voters = Arc::new(Voters::default());
        voters.script.lock().leader = LEADER;
        voters.script.lock().is_old = is_old;
        for node in [OTHER, LEADER] {
            Arc::clone(&voters).listen(node, host(node));
        }
        let view = Arc::new(ClusterView::new(state()));
        view.set_leader(SHARD, Some(NodeId(LEADER)));
        let (dial, region) = (Arc::new(host(ME)), REGION.to_owned());
        let peers = Arc::new(RpcClient::new(NodeId(ME), region, dial, Arc::clone(&view)));
        let (replicas, random) = (Arc::default(), Arc::new(Same));
        let router = Router::new(Arc::clone(&peers), replicas, Arc::clone(&view), random);
        let world = Self {
            voters,
            view,
            peers,
            router,
        };
        world.send(&[(0, 0)]).await.expect("it leads");
        sleep(SETTLED).await;
        world
    }

    fn script(&self) -> parking_lot::MutexGuard<'_, Script> {
        self.voters.script.lock()
    }

    /// Proposes messages, and checks that each outcome is that of its message.
    async fn send(&self, ids: &[Id]) -> Result<(), Fault> {
        let shard = self.view.placement().shard(SHARD).cloned().expect("placed");
        let commands = ids.iter().copied().map(message).collect();
        let outcomes = self.router.propose(&shard, commands).await?;
        let entry = |outcome: Outcome| match outcome.result {
            Some(outcome::Result::Committed(committed)) => {
                self.script().log[committed.seq as usize]
            }
            other => panic!("{other:?}"),
        };
        assert_eq!(outcomes.into_iter().map(entry).collect::<Vec<_>>(), ids);
        Ok(())
    }

    /// Five devices send 20 messages each, two at a time, while `faults` runs. Checks that each
    /// message makes one entry, in the order of its device.
    async fn chat_during(&self, faults: impl Future<Output = ()>) {
        let device = |device| async move {
            for first in (0..20).step_by(2) {
                let pair = [(device, first), (device, first + 1)];
                self.send(&pair).await.expect("a leader commits them");
                sleep(SETTLED / 4).await;
            }
        };
        tokio::join!(join_all((1..=5).map(device)), faults);
        for device in 1..=5 {
            let log = self.script().log.clone();
            let numbers = log.iter().filter(|id| id.0 == device).map(|id| id.1);
            assert!(numbers.eq(0..20), "device {device} in {log:?}");
        }
    }

    /// From a moment in the middle of a chat on, the leader commits without answering. Returns
    /// when every device waits.
    async fn lose_answers(&self) {
        sleep(SETTLED).await;
        self.script().conduct = Conduct::HoldsAnswers;
        sleep(SETTLED).await;
        assert_eq!(self.script().held.len(), 5);
        self.script().conduct = Conduct::Answers;
    }
}

#[tokio::test(start_paused = true)]
async fn proposals_take_the_lane_and_their_answers_come_in_any_order() {
    let world = World::new(false).await;
    world
        .chat_during(async {
            world.lose_answers().await;
            let held = std::mem::take(&mut world.script().held);
            for (caller, answer) in held.into_iter().rev() {
                caller.answer(answer);
            }
        })
        .await;
    let script = world.script();
    assert_eq!((script.by_call, script.by_lane), (1, 50));
    assert_eq!(script.lanes_asked, 1);
}

#[tokio::test(start_paused = true)]
async fn a_lane_that_breaks_with_its_answers_is_replaced() {
    let world = World::new(false).await;
    world
        .chat_during(async {
            world.lose_answers().await;
            world.voters.break_lanes.notify_waiters();
        })
        .await;
    let script = world.script();
    assert_eq!(script.lanes_asked, 2);
    assert_eq!((script.by_call, script.by_lane), (1 + 5, 50));
}

#[tokio::test(start_paused = true)]
async fn a_former_leader_names_the_new_one() {
    let world = World::new(false).await;
    world
        .chat_during(async {
            sleep(SETTLED).await;
            world.script().leader = OTHER;
        })
        .await;
    assert_eq!(world.view.leader(SHARD), Some(NodeId(OTHER)));
    assert_eq!(world.script().lanes_asked, 2);
}

#[tokio::test(start_paused = true)]
async fn a_leader_that_dies_with_its_answers_is_passed_over() {
    let world = World::new(false).await;
    world
        .chat_during(async {
            world.lose_answers().await;
            world.script().leader = OTHER;
            world.view.set_members(&[member(LEADER, MemberState::Dead)]);
        })
        .await;
    assert_eq!(world.view.leader(SHARD), Some(NodeId(OTHER)));
}

#[tokio::test(start_paused = true)]
async fn a_replica_that_stops_answers_what_it_drops() {
    let world = World::new(false).await;
    world
        .chat_during(async {
            world.script().conduct = Conduct::Drops;
            sleep(SETTLED).await;
            world.script().conduct = Conduct::Answers;
        })
        .await;
    assert!(world.script().by_lane > 50);
}

#[tokio::test(start_paused = true)]
async fn a_proposal_without_an_answer_fails_and_delays_no_other() {
    let world = World::new(false).await;
    world.script().conduct = Conduct::HoldsAnswers;
    let others = async {
        sleep(SETTLED).await;
        world.script().conduct = Conduct::Answers;
        world.send(&[(2, 0)]).await
    };
    let (lost, other) = tokio::join!(world.send(&[(1, 0)]), others);
    assert_eq!(lost.expect_err("no answer").code, Code::Unavailable);
    other.expect("it has an answer");
    // The late answer belongs to no other proposal.
    let (caller, answer) = world.script().held.remove(0);
    caller.answer(answer);
    world.send(&[(3, 0)]).await.expect("the lane still works");
    assert_eq!(world.script().by_lane, 3);
}

#[tokio::test(start_paused = true)]
async fn a_full_leader_says_when_to_try_again() {
    let world = World::new(false).await;
    world.script().conduct = Conduct::Busy;
    let fault = world.send(&[(1, 0)]).await.expect_err("it is full");
    assert_eq!((fault.code, fault.retry_after_ms), (Code::Busy, 77));
    assert_eq!(world.script().by_lane, 1);
}

#[tokio::test(start_paused = true)]
async fn an_old_leader_gets_calls_until_it_is_upgraded() {
    let world = World::new(true).await;
    world.chat_during(async {}).await;
    assert_eq!(world.script().by_call, 51);
    assert_eq!(world.script().lanes_asked, 1);

    world.script().is_old = false;
    sleep(limits::LANE_AGAIN).await;
    world.send(&[(6, 0)]).await.expect("a call");
    sleep(SETTLED).await;
    world.send(&[(6, 1)]).await.expect("on the lane");
    assert_eq!(world.script().by_lane, 1);
}

#[tokio::test(start_paused = true)]
async fn an_election_that_a_local_replica_sees_ends_the_wait_for_that_shard_only() {
    let world = World::new(false).await;
    world.script().conduct = Conduct::HoldsAnswers;
    let (to, second) = (NodeId(LEADER), ShardId(2));
    let leader_of = Arc::new(move |shard| Some(if shard == SHARD { NodeId(OTHER) } else { to }));
    let lanes = Lanes::new(Arc::clone(&world.peers), Arc::clone(&world.view), leader_of);
    lanes.open(to);
    sleep(SETTLED).await;
    let commands = EncodedCommands::new(&[message((1, 0))]);
    let deadline = Instant::now() + limits::PROPOSE_DEADLINE;
    let submit = |shard| lanes.submit(to, shard, &commands, deadline).expect("open");
    match tokio::join!(submit(SHARD), submit(second)) {
        (Err(NotDone::NotLeader(hint)), Err(NotDone::Fault(fault))) => {
            assert_eq!((hint.leader, fault.code), (OTHER, Code::Deadline));
        }
        other => panic!("{other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn a_leader_refuses_malformed_commands_and_answers_a_frame_in_one_frame() {
    let world = World::new(false).await;
    let stream = accepted(Arc::clone(&world.peers), NodeId(LEADER)).await;
    let mut stream = stream.expect("it knows lanes");
    let valid = EncodedCommands::new(&[message((1, 0))]).to_bytes();
    let proposal = |(commands, number): (Bytes, u64)| LaneProposal {
        number,
        shard: SHARD.0,
        commands,
    };
    let commands = [valid.slice(1..), valid].into_iter();
    let proposals = commands.zip(7..).map(proposal).collect();
    let frame = LaneProposals { proposals }.encode_to_vec();
    stream.tx.send(frame.into()).await.expect("connected");
    let frame = stream.rx.recv().await.expect("no fault").expect("a frame");
    let answers = LaneAnswers::decode(frame).expect("answers").answers;
    let answers: Vec<_> = answers.into_iter().map(|a| (a.number, a.answer)).collect();
    let [
        (7, Some(lane_answer::Answer::Error(error))),
        (8, Some(lane_answer::Answer::Outcomes(_))),
    ] = &answers[..]
    else {
        panic!("{answers:?}");
    };
    assert_eq!(error.code, Code::Invalid as u32);
    assert_eq!(world.script().log, [(0, 0), (1, 0)]);
}
