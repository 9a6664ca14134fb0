use std::sync::atomic::{AtomicU64, Ordering};

use async_trait::async_trait;
use folkmoot_consensus::{ProposeError, Proposed, Status};
use folkmoot_storage::{MemStore, Store};
use folkmoot_wire::NodeId;
use folkmoot_wire::proto::{Append, Command, CommandBatch, Outcome, RaftMessage, command};
use futures_util::future::join_all;
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::sleep;

use super::*;
use crate::environment::Clock;
use crate::environment::tests::stamps;
use crate::replica::fair_queue::{QueueSender, fair};

struct Noon;

impl Clock for Noon {
    fn wall_ms(&self) -> u64 {
        1_700_000_000_000
    }

    fn uptime(&self) -> Duration {
        Duration::ZERO
    }
}

/// A log that takes a payload only with permission.
struct Slow {
    let_in: Semaphore,
    /// How long a commit takes after its permission.
    commit: Duration,
    /// The senders of the commands in each payload.
    payloads: Mutex<Vec<Vec<u8>>>,
    index: AtomicU64,
}

#[async_trait]
impl Sequencer for Slow {
    async fn propose(&self, payload: Bytes) -> Result<Proposed, ProposeError> {
        let batch = CommandBatch::decode(payload).expect("a batch");
        let count = batch.commands.len();
        let sender = |command: Command| match command.op {
            Some(command::Op::Append(append)) => append.sender[0],
            _ => 0,
        };
        let senders = batch.commands.into_iter().map(sender).collect();
        self.payloads.lock().push(senders);
        self.let_in.acquire().await.expect("open").forget();
        if !self.commit.is_zero() {
            sleep(self.commit).await;
        }
        let outcomes = vec![Outcome::default(); count];
        Ok(Proposed {
            index: self.index.fetch_add(1, Ordering::Relaxed),
            term: 1,
            outcome: Outcomes { outcomes }.encode_to_vec().into(),
        })
    }

    fn status(&self) -> Status {
        unreachable!("nobody asks")
    }

    fn watch(&self) -> watch::Receiver<Status> {
        unreachable!("nobody asks")
    }

    async fn handle(&self, _: NodeId, _: RaftMessage) -> RaftMessage {
        unreachable!("nobody asks")
    }

    async fn linearizable(&self) -> Result<u64, ProposeError> {
        Err(ProposeError::Stopped)
    }

    async fn transfer(&self, _: NodeId) -> Result<(), ProposeError> {
        Err(ProposeError::Stopped)
    }

    async fn shutdown(&self) {}
}

struct Shard {
    log: Arc<Slow>,
    queue: QueueSender<Party, Waiting>,
}

impl Shard {
    fn new() -> Self {
        Self::with(0, Duration::ZERO)
    }

    /// A shard whose log takes each payload in a millisecond.
    fn quick() -> Self {
        Self::with(Semaphore::MAX_PERMITS, Duration::from_millis(1))
    }

    fn with(permits: usize, commit: Duration) -> Self {
        let log = Arc::new(Slow {
            let_in: Semaphore::new(permits),
            commit,
            payloads: Mutex::default(),
            index: AtomicU64::new(1),
        });
        let store = Arc::new(MemStore::new()) as Arc<dyn Store>;
        let stamps = Arc::new(stamps(Arc::new(Noon), store));
        stamps.begin();
        let (queue, waiting) = fair(QUEUE);
        let sequencer: Arc<dyn Sequencer> = log.clone();
        tokio::spawn(gather(ShardId(1), sequencer, stamps, waiting));
        Self { log, queue }
    }

    /// Proposes `commands` commands in one call.
    fn call(
        &self,
        (group, sender): (u8, u8),
        commands: usize,
    ) -> (Vec<Waiting>, oneshot::Receiver<Answer>) {
        let append = Append {
            sender: vec![sender; 16].into(),
            ..Append::default()
        };
        let command = Command {
            group: vec![group; 16].into(),
            op: Some(command::Op::Append(append)),
        };
        let commands = EncodedCommands::new(&vec![command; commands]);
        let (flow, size) = (commands.flow(), size_of(&commands));
        let (answer, answered) = oneshot::channel();
        let caller = Caller::Task(answer);
        let refused = self.queue.push(flow, size, Waiting { commands, caller });
        (refused, answered)
    }

    async fn settled(&self) -> usize {
        sleep(Duration::from_millis(1)).await;
        self.log.payloads.lock().len()
    }

    /// Proposes one command, and waits for its answer.
    async fn say(&self, sender: u8) {
        let (_, answered) = self.call((sender, sender), 1);
        assert_eq!(count(answered.await.expect("an answer")), 1);
    }

    /// The number of commands in each payload.
    fn rounds(&self) -> Vec<usize> {
        self.log.payloads.lock().iter().map(Vec::len).collect()
    }
}

/// The number of outcomes in an answer.
fn count(answer: Answer) -> usize {
    let outcomes = Outcomes::decode(answer.expect("done"));
    outcomes.expect("outcomes").outcomes.len()
}

#[tokio::test(start_paused = true)]
async fn one_who_sends_without_end_keeps_nobody_waiting() {
    let shard = Shard::new();
    let mut greedy = Vec::new();
    // Fills the queue, with as many payloads in flight as possible.
    loop {
        let (refused, answered) = shard.call((1, 1), 256);
        if !refused.is_empty() {
            break;
        }
        greedy.push(answered);
        shard.settled().await;
    }
    let under_way = shard.settled().await;
    assert_eq!(under_way, IN_FLIGHT);
    let waiting = limits::SEQUENCER_QUEUE / 256;
    assert!(greedy.len() >= waiting, "{} calls", greedy.len());
    let (refused, modest) = shard.call((1, 2), 1);
    assert_eq!(
        refused.len(),
        1,
        "the sender with the most waiting commands gives way"
    );
    assert_eq!(refused[0].commands.count(), 256);
    shard.log.let_in.add_permits(1);
    assert_eq!(shard.settled().await, under_way + 1);
    assert!(shard.log.payloads.lock()[under_way].contains(&2));
    shard.log.let_in.add_permits(1_000);
    assert_eq!(count(modest.await.expect("an answer")), 1);
    // All other calls succeed, except the one that gave way.
    drop(refused);
    let mut done = 0;
    for answered in greedy {
        done += answered.await.map_or(0, count);
    }
    let payloads = shard.log.payloads.lock();
    assert_eq!(done, payloads.iter().flatten().filter(|s| **s == 1).count());
    assert!(payloads.iter().all(|p| p.len() <= limits::BATCH_COMMANDS));
}

#[tokio::test(start_paused = true)]
async fn a_round_waits_until_it_is_full_or_alone() {
    let shard = Shard::new();
    for (commands, payloads) in [(1, 1), (limits::BATCH_COMMANDS - 1, 1), (1, 2), (1, 2)] {
        drop(shard.call((1, 1), commands));
        assert_eq!(shard.settled().await, payloads);
    }
    sleep(PACE).await;
    assert_eq!(shard.settled().await, 2);
    shard.log.let_in.add_permits(2);
    assert_eq!(shard.settled().await, 3);
}

/// Time is virtual in these tests, so it counts the commits and the waits of the batcher.
#[tokio::test(start_paused = true)]
async fn a_lone_caller_waits_only_for_the_commit() {
    let shard = Shard::quick();
    let start = Instant::now();
    for sender in 0..100 {
        shard.say(sender).await;
    }
    assert_eq!(start.elapsed(), shard.log.commit * 100);
}

#[tokio::test(start_paused = true)]
async fn a_message_after_a_silence_leaves_at_once() {
    let shard = Shard::quick();
    join_all((0..10).map(|sender| shard.say(sender))).await;
    sleep(PACE).await;
    let start = Instant::now();
    shard.say(1).await;
    assert_eq!(start.elapsed(), shard.log.commit);
}

#[tokio::test(start_paused = true)]
async fn callers_who_wait_for_their_answers_share_a_round_and_are_not_paced() {
    let shard = &Shard::quick();
    let start = Instant::now();
    // Half of the callers are a millisecond further away.
    let converse = |sender: u8| async move {
        for _ in 0..100 {
            if sender >= 8 {
                sleep(Duration::from_millis(1)).await;
            }
            shard.say(sender).await;
        }
    };
    join_all((0..16).map(converse)).await;
    let rounds = shard.rounds();
    assert!(rounds.len() <= 103, "{rounds:?}");
    assert!(start.elapsed() < PACE * 60, "{:?}", start.elapsed());
}

#[tokio::test(start_paused = true)]
async fn a_steady_stream_leaves_in_rounds_at_the_pace() {
    let shard = Shard::with(Semaphore::MAX_PERMITS, Duration::from_millis(2));
    for number in 0..1_000 {
        drop(shard.call((1, (number % 200) as u8), 1));
        sleep(Duration::from_millis(1)).await;
    }
    sleep(PACE * 2).await;
    let rounds = shard.rounds();
    assert_eq!(rounds.iter().sum::<usize>(), 1_000);
    assert!((245..=260).contains(&rounds.len()), "{rounds:?}");
}

/// A group with many senders, none of which sends much.
#[tokio::test(start_paused = true)]
async fn a_group_of_many_keeps_no_other_waiting() {
    let shard = Shard::new();
    let mut room = Vec::new();
    let busy = loop {
        let sender = (room.len() % 200) as u8 + 10;
        let (refused, answered) = shard.call((1, sender), 1);
        if !refused.is_empty() {
            break refused.len();
        }
        room.push(answered);
    };
    assert_eq!((busy, room.len()), (1, limits::SEQUENCER_QUEUE));
    let (refused, other) = shard.call((2, 1), 1);
    assert_eq!(refused.len(), 1, "one sender of the large group gives way");
    // Lets the first payload in.
    shard.log.let_in.add_permits(1);
    assert_eq!(shard.settled().await, IN_FLIGHT + 1);
    assert!(shard.log.payloads.lock()[0].contains(&1));
    assert_eq!(count(other.await.expect("an answer")), 1);
}

#[tokio::test(start_paused = true)]
async fn large_commands_take_more_of_a_turn() {
    let small = EncodedCommands::new(&vec![Command::default(); 3]);
    assert_eq!(size_of(&small).cost, 3);
    let append = Append {
        body: vec![0; 16 * 1_024].into(),
        ..Append::default()
    };
    let command = Command {
        op: Some(command::Op::Append(append)),
        ..Command::default()
    };
    let large = EncodedCommands::new(&[command]);
    assert_eq!(size_of(&large).cost, 16);
}
