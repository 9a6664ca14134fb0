//! What a history with an archive adds to the usual ones: an application that edits, answers and
//! recalls old messages in groups of its own, and members who scroll back.

use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use folkmoot_ports::{ClusterPort, FollowPort, PlacementPort, ReadPort};
use folkmoot_storage::log;
use folkmoot_wire::proto::change_retention::Change;
use folkmoot_wire::proto::{
    Append, ArchiveSetting, ChangeRetention, Content, CreateBody, GetMessages, GroupKind, Kind,
    meta_command,
};
use folkmoot_wire::{GroupId, RegionId, Slot, UserId};
use futures_util::future::try_join_all;
use tokio::time::timeout;

use super::draw::Draw;
use super::expiring::{entry, insist, propose};
use super::invariants::archive::{Archive, page_before};
use super::machine::Machine;
use super::moderated;
use super::net::REGIONS;
use super::oracle::Oracle;
use super::workload::Made;
use super::world::World;

/// The messages of each group before the faults.
const FIRST_MESSAGES: usize = 12;
/// The range of the age at which entries move, in milliseconds.
const AGE_MS: (u64, u64) = (3_000, 6_000);
/// A command ends before its entry is that old.
const WRITING: Duration = Duration::from_millis(AGE_MS.0);
/// A reader must not keep the parts of a crashed node for long.
const READING: Duration = Duration::from_secs(5);
/// The pages that a reader scrolls back.
const PAGES: usize = 4;

/// The application and the readers.
pub struct Archiving {
    groups: Vec<GroupId>,
    /// The groups of the people, with their owners.
    owned: Vec<(GroupId, Option<UserId>)>,
    check: Arc<Archive>,
    draw: Draw,
}

impl Archiving {
    /// Fills a group in each region and turns the archive on, if this history has one.
    pub(super) async fn start(
        world: &World,
        oracle: &Oracle,
        of_people: &[Made],
    ) -> anyhow::Result<Option<Self>> {
        let Some(check) = oracle.archive.clone() else {
            return Ok(None);
        };
        moderated::wait_for_newest_rules(world).await?;
        let mut draw = Draw::of(world.plan.seed, "archiving");
        let group = |region| {
            GroupId::new(
                RegionId(region),
                Slot(draw.number() as u16),
                *b"old entries",
            )
        };
        let groups: Vec<GroupId> = (1..=REGIONS.len() as u16).map(group).collect();
        let (_, node) = world.nodes().next().context("a node")?;
        let port = &*node.cluster.cluster_port;
        try_join_all(groups.iter().map(|group| fill(port, *group))).await?;
        let after_ms = draw.between(AGE_MS.0, AGE_MS.1).as_millis() as u64;
        let change = Some(Change::Archive(ArchiveSetting {
            after_ms,
            marker: 1,
        }));
        let op = meta_command::Op::ChangeRetention(ChangeRetention { change });
        port.change_cluster(op).await?;
        let users = oracle.book.pages().users.clone();
        let with_owner = |made: &Made| (made.id, users.get(&made.plan.owner).copied());
        Ok(Some(Self {
            groups,
            owned: of_people.iter().map(with_owner).collect(),
            check,
            draw,
        }))
    }

    /// The groups for the moves and splits of the plan: every other one is of the application.
    pub(super) fn moving(&self) -> Vec<GroupId> {
        let mut groups: Vec<_> = self.owned.iter().map(|(group, _)| *group).collect();
        for (place, own) in groups.iter_mut().step_by(2).zip(&self.groups) {
            *place = *own;
        }
        groups
    }

    /// Begins the next actions at some of the living nodes. They may fail.
    pub(super) fn step(&mut self, world: &World) {
        for group in self.groups.clone() {
            self.write(world, group);
            self.read(world, group, None);
        }
        if let Some(&(group, owner)) = self.draw.pick(&self.owned) {
            self.read(world, group, owner);
        }
    }

    fn write(&mut self, world: &World, group: GroupId) -> Option<()> {
        let nodes = Vec::from_iter(world.nodes());
        let port = Arc::clone(&self.draw.pick(&nodes)?.1.cluster.cluster_port);
        let append = self.next_entry(group);
        // Some copies follow the group, and others become stale.
        let follows = self.draw.one_in(3);
        tokio::spawn(timeout(WRITING, async move {
            let _ = propose(&*port, group, append).await;
            match follows {
                true => drop(port.want(group).await),
                false => port.unwant(group),
            }
        }));
        Some(())
    }

    fn next_entry(&mut self, group: GroupId) -> Append {
        let standing = self.check.standing_messages(group);
        let recall = |target| Append {
            target,
            ..entry(Kind::Recall, &())
        };
        if let Some(last) = self.check.bucket.take_slow_put(&group)
            && let Some(uploaded) = standing.iter().rfind(|seq| **seq <= last)
        {
            return recall(*uploaded);
        }
        let (any, number) = (self.draw.pick(&standing).copied(), self.draw.number());
        match (self.draw.below(10), any.zip(standing.last().copied())) {
            (0 | 1, Some((any, _))) => recall(any),
            (2, Some((target, _))) | (3 | 4, Some((_, target))) => Append {
                target,
                ..text(Kind::Edit, number)
            },
            // The threads begin with the first three messages.
            (5 | 6, _) => Append {
                thread: 2 + number % 3,
                ..text(Kind::Message, number)
            },
            _ => text(Kind::Message, number),
        }
    }

    /// Jumps to a message, and scrolls back from it.
    fn read(&mut self, world: &World, group: GroupId, reader: Option<UserId>) -> Option<()> {
        let nodes = Vec::from_iter(world.nodes());
        let (machine, node) = *self.draw.pick(&nodes)?;
        let seq = *self.draw.pick(&self.check.standing_messages(group))?;
        let reached = reached(world, machine, group).unwrap_or(0);
        let (port, check) = (
            Arc::clone(&node.cluster.cluster_port),
            Arc::clone(&self.check),
        );
        tokio::spawn(timeout(READING, async move {
            let wanted = GetMessages {
                seqs: vec![seq - 1, seq],
                ..GetMessages::default()
            };
            if let Ok(found) = port.messages(group, wanted, 1).await {
                check.see_messages(port.node(), group, &found, reached);
            }
            let mut before = seq + 1;
            for _ in 0..PAGES {
                let Ok(page) = port.log(group, page_before(before, reader)).await else {
                    return;
                };
                before = page.slice.covers.unwrap_or_default().from;
                check.see_page(port.node(), group, &page.into(), reached);
                if before <= 1 {
                    return;
                }
            }
        }));
        Some(())
    }
}

/// The last entry that has reached a machine, and all replicas that it may ask.
fn reached(world: &World, machine: &Machine, group: GroupId) -> Option<u64> {
    let shard = machine.node.as_ref()?.cluster.view.home_of(&group)?;
    let may_answer = |other: &&Machine| {
        other.index == machine.index || other.id().is_some_and(|id| shard.replicas.contains(&id))
    };
    let newest = |other: &Machine| {
        let head = log::read_head(&shard.place(group).keyspace(&*other.disk), &group);
        head.ok().flatten().map_or(0, |head| head.seq)
    };
    world.machines.iter().filter(may_answer).map(newest).min()
}

async fn fill(port: &dyn ClusterPort, group: GroupId) -> anyhow::Result<()> {
    let body = CreateBody {
        kind: GroupKind::Group as i32,
        name: "old entries".into(),
        ..CreateBody::default()
    };
    insist(port, group, entry(Kind::Create, &body)).await?;
    for number in 0..FIRST_MESSAGES {
        insist(port, group, text(Kind::Message, number as u64)).await?;
    }
    Ok(())
}

fn text(kind: Kind, number: u64) -> Append {
    let content = Content {
        text: format!("old {number}"),
        ..Content::default()
    };
    entry(kind, &content)
}
