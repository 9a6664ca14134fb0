//! Serves the lane of another node, which is its stream of proposals to this node. Puts the
//! proposals into the queues of the shards, and returns the answers. One task does this for the
//! whole lane.

use bytes::Bytes;
use folkmoot_transport::{FrameSend, FramedStream};
use folkmoot_wire::proto::{LaneAnswer, LaneAnswers, LaneProposals, lane_answer};
use folkmoot_wire::{ShardId, limits};
use prost::Message;
use tokio::sync::mpsc;
use tokio::time::sleep;

use crate::replica::encoded_commands::EncodedCommands;
use crate::replica::proposal_batcher::{Answer, Caller, LaneCaller, NotDone};

type Answers = mpsc::UnboundedReceiver<(u64, Answer)>;

/// Serves a lane until it ends. `far`: the other node is in another region. `submit` puts a
/// proposal into the queue of its shard, and must not wait.
pub(crate) async fn serve(
    stream: FramedStream,
    far: bool,
    submit: impl Fn(ShardId, EncodedCommands, Caller),
) {
    let FramedStream { mut tx, mut rx } = stream;
    // An empty `LaneAnswers` accepts the lane.
    if tx.send(Bytes::new()).await.is_err() {
        return;
    }
    // The lane reads no proposals while answers wait. The channel therefore holds at most the
    // answers to one frame, and to the proposals in the bounded queues of the shards.
    let (answer_to, mut answers) = mpsc::unbounded_channel();
    loop {
        tokio::select! {
            biased;
            Some(first) = answers.recv() => {
                if far {
                    sleep(limits::CALL_GATHER).await;
                }
                if write(&mut *tx, first, &mut answers).await.is_err() {
                    return;
                }
            }
            frame = rx.recv() => {
                let Ok(Some(frame)) = frame else { return };
                // Decoding a slice copies the commands. Otherwise one waiting proposal would keep
                // its whole frame in memory, beyond the bound of the queue.
                let Ok(frame) = LaneProposals::decode(&frame[..]) else { return };
                for proposal in frame.proposals {
                    let caller = Caller::Lane(LaneCaller::new(proposal.number, answer_to.clone()));
                    match EncodedCommands::checked(proposal.commands) {
                        Ok(commands) => submit(ShardId(proposal.shard), commands, caller),
                        Err(fault) => caller.refuse(fault),
                    }
                }
            }
        }
    }
}

/// Writes one frame: an answer, and those that wait behind it.
async fn write(
    tx: &mut dyn FrameSend,
    first: (u64, Answer),
    waiting: &mut Answers,
) -> folkmoot_transport::Result<()> {
    let (mut answers, mut bytes) = (Vec::with_capacity(1 + waiting.len()), 0);
    let mut next = Some(first);
    while let Some((number, answer)) = next.take() {
        let answer = Some(match answer {
            Ok(outcomes) => lane_answer::Answer::Outcomes(outcomes),
            Err(NotDone::NotLeader(hint)) => lane_answer::Answer::NotLeader(hint),
            Err(NotDone::Fault(fault)) => lane_answer::Answer::Error(fault.into()),
        });
        let answer = LaneAnswer { number, answer };
        bytes += answer.encoded_len();
        answers.push(answer);
        if bytes < limits::LANE_FRAME {
            next = waiting.try_recv().ok();
        }
    }
    tx.send(LaneAnswers { answers }.encode_to_vec().into())
        .await
}
