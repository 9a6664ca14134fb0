//! An operator who refuses a word, has the messages of one author reported, holds people and groups,
//! removes the messages of one author and erases two. They act during the faults, in the histories
//! without [expiring](super::expiring) groups.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use bytes::Bytes;
use folkmoot_actions::access::By;
use folkmoot_actions::erasure;
use folkmoot_cluster::Cluster;
use folkmoot_ports::PlacementPort;
use folkmoot_ports::moderation::ModerationService;
use folkmoot_wire::proto::change_retention::Change;
use folkmoot_wire::proto::{
    ChangeRetention, Command, FenceCuts, RetentionHold, SetSetting, Setting, command, meta_command,
    outcome,
};
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use futures_util::FutureExt;
use futures_util::future::try_join_all;
use serde_json::json;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};

use super::draw::Draw;
use super::expiring::STEP;
use super::invariants::answers::{Answers, REFUSAL, WORD};
use super::invariants::holds::{Holds, all_copies};
use super::invariants::{End, cases, erased};
use super::oracle::Oracle;
use super::raw::Author;
use super::sometimes::State;
use super::workload::Made;
use super::world::World;

/// The authors. The held one is erased too, which must wait for the end of the hold.
const HELD: usize = 0;
const ERASED: usize = 1;
const SWEPT: usize = 2;
const BYSTANDER: usize = 3;
/// Has groups of their own: a case also copies the messages of others, and no erasure removes those.
const WATCHED: usize = 4;
/// The members of each group, with its owner first. The last groups of the authors, which they try to
/// leave, are the third, the fourth and the sixth.
const GROUPS: [&[usize]; 6] = [
    &[ERASED, HELD, SWEPT, BYSTANDER],
    &[ERASED, SWEPT],
    &[BYSTANDER, HELD, SWEPT],
    &[BYSTANDER, ERASED, SWEPT],
    &[WATCHED],
    &[WATCHED],
];
/// The hold of people, and one of the first two groups, which ends during the faults.
const LONG_HOLD: &str = "people";
const SHORT_HOLD: &str = "groups";
/// How long the authors write.
const WRITING: Duration = Duration::from_secs(25);
/// An attempt must not keep the parts of a crashed node for long.
const ATTEMPT: Duration = Duration::from_secs(4);
/// Without faults, each stage ends within this time.
const WITHIN: Duration = Duration::from_secs(120);

/// What the operator repeats until it succeeds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Order {
    HoldPeople,
    EndShortHold,
    Sweep,
    Erase(usize),
}

/// The people and groups that the orders are about.
struct Cast {
    authors: Vec<UserId>,
    /// An erased author signs in no more: that would make a new user with the same name.
    is_leaving: [AtomicBool; 5],
    long_hold: RetentionHold,
    covered: Vec<GroupId>,
    check: Arc<Holds>,
}

/// The operator and the authors.
pub struct Moderated {
    cast: Arc<Cast>,
    groups: Vec<GroupId>,
    answers: Arc<Answers>,
    authors: Vec<JoinHandle<()>>,
    /// The open orders, with the time of their first attempt, and the running attempt.
    orders: BTreeMap<Order, (Instant, Option<JoinHandle<bool>>)>,
    draw: Draw,
}

impl Moderated {
    /// Creates the authors and their groups. The hold also names the owner of one ordinary group.
    ///
    /// # Errors
    /// If something is refused, although there is no fault yet.
    pub(super) async fn start(
        seed: u64,
        world: &World,
        oracle: &Oracle,
        ordinary: &Made,
    ) -> anyhow::Result<Self> {
        // Before the shards have today's rules, they do not note who leaves a group.
        wait_for_newest_rules(world).await?;
        let answers = Arc::default();
        let authors = (HELD..=WATCHED).map(|number| Author::new(seed, number, world, &answers));
        let (mut authors, mut groups) = (try_join_all(authors).await?, Vec::new());
        for members in GROUPS {
            let group = authors[members[0]].create().await?;
            let joining = authors
                .iter_mut()
                .enumerate()
                .filter(|(number, _)| members[1..].contains(number));
            try_join_all(joining.map(|(_, author)| author.join(group))).await?;
            groups.push(group);
        }
        // The first messages have the word, and their authors will repeat them.
        wait(world, async |cluster| {
            Ok(cluster.change_meta(word_list(true)).await?)
        })
        .await?;
        // A node judges by the lists that it knows.
        wait(world, async |_| {
            let have_lists = world.nodes().all(|(_, node)| node.moderation.is_on());
            ensure!(have_lists, "a node lacks the lists");
            Ok(())
        })
        .await?;
        let short_hold = RetentionHold {
            name: SHORT_HOLD.into(),
            groups: vec![groups[0].to_bytes(), groups[1].to_bytes()],
            ..RetentionHold::default()
        };
        wait(world, async |cluster| {
            Ok(add_hold(cluster, &short_hold).await?)
        })
        .await?;
        let owner = oracle.book.pages().users.get(&ordinary.plan.owner).copied();
        let cast = Arc::new(Cast {
            authors: authors.iter().map(|author| author.user).collect(),
            is_leaving: Default::default(),
            long_hold: RetentionHold {
                name: LONG_HOLD.into(),
                users: vec![
                    authors[HELD].user.to_bytes(),
                    owner.context("an owner")?.to_bytes(),
                ],
                ..RetentionHold::default()
            },
            covered: vec![groups[0], groups[2], ordinary.id],
            check: Arc::clone(&oracle.holds),
        });
        // The short hold ends only after the long one has begun, which must then keep its copies.
        oracle.holds.cover(&groups[..1]);
        let mut draw = Draw::of(seed, "moderated");
        let mut orders = vec![
            Order::EndShortHold,
            Order::Sweep,
            Order::Erase(HELD),
            Order::Erase(ERASED),
        ];
        match draw.one_in(2) {
            true => orders.push(Order::HoldPeople),
            false => {
                wait(world, async |cluster| {
                    Ok(cast.attempt(cluster, Order::HoldPeople).await?)
                })
                .await?
            }
        }
        let now = Instant::now();
        let live = |(number, author): (usize, Author)| {
            let cast = Arc::clone(&cast);
            tokio::spawn(author.live(now + WRITING, move || {
                !cast.is_leaving[number].load(Ordering::Relaxed)
            }))
        };
        Ok(Self {
            authors: authors.into_iter().enumerate().map(live).collect(),
            orders: orders
                .into_iter()
                .map(|order| (order, (now + draw.between(2_000, 20_000), None)))
                .collect(),
            cast,
            groups,
            answers,
            draw,
        })
    }

    /// Begins the orders that are due at one of the living nodes, and may change the word list.
    pub(super) fn step(&mut self, world: &World) {
        let nodes: Vec<_> = world.nodes().map(|(_, node)| &node.cluster).collect();
        let Some(&cluster) = self.draw.pick(&nodes) else {
            return;
        };
        self.orders.retain(|_, (_, attempt)| {
            let ended = attempt.take_if(|task| task.is_finished());
            !matches!(ended.and_then(FutureExt::now_or_never), Some(Ok(true)))
        });
        let lacks_hold = self.orders.contains_key(&Order::HoldPeople);
        for (&order, (due, attempt)) in &mut self.orders {
            let waits = lacks_hold && matches!(order, Order::EndShortHold | Order::Erase(HELD));
            if attempt.is_none() && !waits && *due <= Instant::now() {
                let (cast, cluster) = (Arc::clone(&self.cast), Arc::clone(cluster));
                *attempt = Some(tokio::spawn(async move {
                    matches!(
                        timeout(ATTEMPT, cast.attempt(&cluster, order)).await,
                        Ok(Ok(()))
                    )
                }));
            }
        }
        if self.are_writing() && self.draw.one_in(3) {
            let (port, op) = (
                Arc::clone(&cluster.cluster_port),
                word_list(self.draw.one_in(2)),
            );
            tokio::spawn(timeout(
                ATTEMPT,
                async move { port.change_cluster(op).await },
            ));
        }
    }

    fn are_writing(&self) -> bool {
        !self.authors.iter().all(JoinHandle::is_finished)
    }

    /// After the faults: waits for the orders, the cases, and the sweeps that no hold stops.
    pub(super) async fn finish(&mut self, world: &World) -> anyhow::Result<()> {
        let end = Instant::now() + WITHIN;
        while self.are_writing() || !self.orders.is_empty() {
            ensure!(
                Instant::now() < end,
                "these orders fail: {:?}",
                self.orders.keys()
            );
            self.step(world);
            sleep(STEP).await;
        }
        for group in &self.groups[4..] {
            wait(world, async |cluster| {
                cases::check(&*cluster.cluster_port, *group).await
            })
            .await?;
        }
        self.wait_for_sweep(world, SWEPT).await?;
        self.wait_for_sweep(world, ERASED).await
    }

    async fn wait_for_sweep(&self, world: &World, author: usize) -> anyhow::Result<()> {
        wait(world, async |cluster| {
            match erasure::progress(&*cluster.cluster_port, self.cast.authors[author]).await? {
                Some(sweep) if sweep.ended_ms > 0 => Ok(()),
                other => bail!("the sweep of author {author} does not end: {other:?}"),
            }
        })
        .await
    }

    /// Checks the logs of a quiet cluster.
    pub(super) fn check(&self, end: &End<'_>) {
        self.answers.check(end);
        let authors = &self.cast.authors;
        erased::check_sweep(
            end,
            &self.groups,
            authors[SWEPT],
            &[authors[BYSTANDER], authors[HELD]],
        );
    }

    /// Checks what the hold has kept, ends it, and checks that the erased authors are gone then.
    pub(super) async fn end_hold(&self, world: &World, oracle: &Oracle) -> anyhow::Result<()> {
        let missing = wait(world, async |cluster| {
            Ok(oracle
                .holds
                .missing(&*cluster.cluster_port, LONG_HOLD, &oracle.sometimes)
                .await?)
        });
        if let Some(what) = missing.await? {
            oracle.findings.under("holds").add(what);
        }
        wait(world, async |cluster| {
            Ok(change(cluster, Change::EndHold(LONG_HOLD.into())).await?)
        })
        .await?;
        self.wait_for_sweep(world, HELD).await?;
        ensure!(
            erased::remains(world, BYSTANDER).is_some(),
            "the search of the stores finds nobody"
        );
        let gone = wait(world, async |cluster| {
            let copies = all_copies(&*cluster.cluster_port).await?.len();
            ensure!(copies == 0, "{copies} copies outlast the holds");
            // As before a certificate. Only this updates the rows of copies that no client has open.
            let nodes = world.nodes();
            try_join_all(nodes.map(|(_, node)| node.cluster.purges.purge_store())).await?;
            match [HELD, ERASED]
                .into_iter()
                .find_map(|author| erased::remains(world, author))
            {
                Some(what) => bail!(what),
                None => Ok(()),
            }
        });
        match gone.await {
            Ok(()) => oracle.sometimes.saw(State::PersonErased),
            Err(error) => oracle.findings.under("erased").add(error.to_string()),
        }
        Ok(())
    }
}

impl Cast {
    async fn attempt(&self, cluster: &Cluster, order: Order) -> Result<(), Fault> {
        let port = &*cluster.cluster_port;
        match order {
            Order::HoldPeople => {
                let mut hold = self.long_hold.clone();
                add_hold(cluster, &hold).await?;
                port.add_left_groups(&mut hold).await?;
                add_hold(cluster, &hold).await?;
                self.check.cover(&self.covered);
                Ok(())
            }
            Order::EndShortHold => change(cluster, Change::EndHold(SHORT_HOLD.into()))
                .await
                .map(drop),
            Order::Sweep => erasure::begin_sweep(port, self.authors[SWEPT], 0).await,
            Order::Erase(author) => {
                self.is_leaving[author].store(true, Ordering::Relaxed);
                erasure::erase(port, self.authors[author], By::Application, false).await
            }
        }
    }
}

/// Waits until all shards of a new cluster have the newest apply version.
pub(super) async fn wait_for_newest_rules(world: &World) -> anyhow::Result<()> {
    wait(world, async |cluster| Ok(fence(cluster, 0).await?)).await
}

/// Repeats an attempt at one node after the other, until it succeeds.
async fn wait<T>(
    world: &World,
    attempt: impl AsyncFn(&Cluster) -> anyhow::Result<T>,
) -> anyhow::Result<T> {
    let (nodes, end) = (Vec::from_iter(world.nodes()), Instant::now() + WITHIN);
    for (_, node) in nodes.iter().cycle() {
        match attempt(&node.cluster).await {
            Err(_) if Instant::now() < end => sleep(2 * STEP).await,
            result => return result,
        }
    }
    bail!("no node runs")
}

/// Returns the version of the state with this change.
async fn change(cluster: &Cluster, change: Change) -> Result<u64, Fault> {
    let op = meta_command::Op::ChangeRetention(ChangeRetention {
        change: Some(change),
    });
    Ok(cluster.cluster_port.change_cluster(op).await?.version)
}

async fn add_hold(cluster: &Cluster, hold: &RetentionHold) -> Result<(), Fault> {
    let version = change(cluster, Change::AddHold(hold.clone())).await?;
    cluster.view.wait_for_version(version).await;
    fence(cluster, version).await
}

async fn fence(cluster: &Cluster, meta_version: u64) -> Result<(), Fault> {
    let placement = cluster.view.placement();
    let mut fences = Vec::new();
    for shard in placement.shards() {
        let op = Some(command::Op::FenceRecalls(FenceCuts { meta_version }));
        fences.push(cluster.propose(
            shard,
            vec![Command {
                group: Bytes::new(),
                op,
            }],
        ));
    }
    let mut outcomes = try_join_all(fences).await?.into_iter().flatten();
    match outcomes.all(|outcome| matches!(outcome.result, Some(outcome::Result::Done(_)))) {
        true => Ok(()),
        false => Err(Code::Unavailable.into()),
    }
}

fn word_list(refuses: bool) -> meta_command::Op {
    let watched = erased::trace_of(WATCHED);
    let mut lists = vec![json!({ "name": "watch", "action": "report", "parts": [watched] })];
    lists.extend(refuses.then(|| json!({ "name": "ads", "words": [WORD], "message": REFUSAL })));
    let setting = Setting {
        key: "moderation".into(),
        value: json!({ "lists": lists }).to_string(),
    };
    meta_command::Op::SetSetting(SetSetting {
        setting: Some(setting),
    })
}
