//! An application with groups whose messages expire, and an operator with limits and a hold. They act
//! in half of the histories. Only [`retention`](super::invariants::retention) and [`backup`] check
//! these groups, because the other invariants need whole logs.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, bail};
use bytes::Bytes;
use folkmoot_cluster::environment::Clock;
use folkmoot_ports::{ClusterPort, FollowPort, PlacementPort};
use folkmoot_wire::expiry::kind_with_timer;
use folkmoot_wire::proto::change_retention::Change;
use folkmoot_wire::proto::{
    Append, ChangeRetention, Content, CreateBody, ForApplication, GroupKind, Kind, ProfileBody,
    RetentionHold, RetentionLimits, SettingsChange, command, meta_command,
};
use folkmoot_wire::{ClientMsgId, Fault, GroupId, MessageId, RegionId, Slot};
use prost::Message;
use tokio::time::{sleep, timeout};

use super::draw::Draw;
use super::invariants::backup;
use super::invariants::retention::{
    AT_LEAST_MS, DISSOLVED_MS, KEPT_MESSAGES, Purpose, Retention, TIMER_MS,
};
use super::net::REGIONS;
use super::world::World;

/// Time between two actions.
pub const STEP: Duration = Duration::from_millis(700);
/// The action that dissolves a group, the one that moves a group, and the one that sets a number.
const DISSOLVES: u64 = 12;
const MOVES: u64 = 30;
const COUNTS: u64 = 40;
/// Attempts of a command before the faults: the shards may still have older rules.
const ATTEMPTS: usize = 60;

/// The application and the operator.
pub struct Expiring {
    groups: Vec<(GroupId, Purpose)>,
    draw: Draw,
    steps: u64,
    check: Arc<Retention>,
}

impl Expiring {
    /// Sets the limits and creates the groups, if this history has them.
    ///
    /// # Errors
    /// If something is refused, although there is no fault yet.
    pub async fn start(
        seed: u64,
        world: &World,
        check: &Arc<Retention>,
    ) -> anyhow::Result<Option<Self>> {
        // Eight seeds in a row have the eight shapes, so each shape gets both kinds of history.
        if !(seed + seed / 8).is_multiple_of(2) {
            return Ok(None);
        }
        let mut draw = Draw::of(seed, "expiring");
        let groups = Purpose::ALL.map(|purpose| {
            let region = RegionId(1 + draw.below(REGIONS.len()) as u16);
            (purpose.group(region, Slot(draw.number() as u16)), purpose)
        });
        let (_, node) = world.nodes().next().context("a node")?;
        let port = &*node.cluster.cluster_port;
        let limits = RetentionLimits {
            keep_ms: 0,
            at_least_ms: AT_LEAST_MS,
            dissolved_ms: DISSOLVED_MS,
            former: None,
        };
        let held = groups
            .iter()
            .filter(|(_, purpose)| *purpose == Purpose::Held);
        let hold = RetentionHold {
            name: "case".into(),
            groups: held.map(|(group, _)| group.to_bytes()).collect(),
            ..RetentionHold::default()
        };
        let mut version = 0;
        for change in [
            Change::Propose(limits),
            Change::Enforce(limits),
            Change::AddHold(hold),
        ] {
            let change = Some(change);
            let op = meta_command::Op::ChangeRetention(ChangeRetention { change });
            version = port.change_cluster(op).await?.version;
        }
        for (_, node) in world.nodes() {
            node.cluster.view.wait_for_version(version).await;
        }
        for (group, purpose) in groups {
            let body = CreateBody {
                kind: GroupKind::Group as i32,
                name: "expiring".into(),
                ..CreateBody::default()
            };
            insist(port, group, entry(Kind::Create, &body)).await?;
            if purpose.keep_ms() > 0 {
                insist(port, group, period(purpose.keep_ms(), 0)).await?;
            }
        }
        Ok(Some(Self {
            groups: groups.into(),
            draw,
            steps: 0,
            check: Arc::clone(check),
        }))
    }

    /// Begins the next action at one of the living nodes. It may fail.
    pub fn step(&mut self, world: &World) {
        for machine in &world.machines {
            self.check.see_clock(machine.clock.wall_ms());
        }
        let nodes: Vec<_> = world.nodes().map(|(_, node)| &node.cluster).collect();
        let Some(cluster) = self.draw.pick(&nodes) else {
            return;
        };
        self.steps += 1;
        let of = |wanted| self.groups.iter().find(|(_, purpose)| *purpose == wanted);
        let planned = match self.steps {
            DISSOLVES => of(Purpose::Dissolved),
            MOVES => of(Purpose::Period),
            COUNTS => of(Purpose::Number),
            _ => None,
        };
        let Some(&(group, purpose)) = planned.or(self.draw.pick(&self.groups)) else {
            return;
        };
        let text = Content {
            text: format!("expiring {}", self.steps),
            attachments: vec![backup::attachment(self.steps)],
            ..Content::default()
        };
        let append = match self.steps {
            DISSOLVES => entry(Kind::Dissolve, &()),
            COUNTS => period(0, KEPT_MESSAGES),
            _ if purpose == Purpose::Timers && self.draw.one_in(2) => Append {
                kind: kind_with_timer(Kind::Message as i32, TIMER_MS),
                keep_ms: TIMER_MS,
                ..entry(Kind::Message, &text)
            },
            _ => entry(Kind::Message, &text),
        };
        let moves_to = (self.steps == MOVES).then(|| REGIONS[self.draw.below(REGIONS.len())]);
        // Some copies follow the group all the time, and others become stale.
        let follows = self.draw.one_in(3);
        let (port, requests) = (
            Arc::clone(&cluster.cluster_port),
            Arc::clone(&cluster.rehome_requests),
        );
        // The task must not keep the parts of a crashed node for long.
        tokio::spawn(timeout(4 * STEP, async move {
            let _ = propose(&*port, group, append).await;
            match follows {
                true => drop(port.want(group).await),
                false => port.unwant(group),
            }
            if let Some(region) = moves_to {
                let _ = requests.start(group, region).await;
            }
        }));
    }
}

pub(super) fn entry(kind: Kind, body: &impl Message) -> Append {
    Append {
        kind: kind as i32,
        body: body.encode_to_vec().into(),
        ..Append::default()
    }
}

fn period(keep_ms: u64, keep_messages: u64) -> Append {
    let change = SettingsChange {
        keep_ms: Some(keep_ms),
        keep_messages: Some(keep_messages),
        ..SettingsChange::default()
    };
    let kind = change.append_kind();
    let body = ProfileBody {
        changes: Vec::new(),
        settings: Some(change),
    };
    Append {
        kind,
        ..entry(Kind::Profile, &body)
    }
}

/// Proposes an entry as the application.
pub(super) async fn propose(
    port: &dyn ClusterPort,
    group: GroupId,
    append: Append,
) -> Result<(), Fault> {
    let (hlc, node) = (port.stamp()?, port.node());
    let append = Append {
        id: MessageId { hlc, node }.to_bytes(),
        client_msg_id: ClientMsgId::new(hlc, node.0.into()).to_bytes(),
        salt: Bytes::from_static(&[1; 16]),
        ..append
    };
    let op = command::Op::ForApplication(ForApplication {
        append: Some(append),
        ..ForApplication::default()
    });
    port.propose(group, op).await.map(drop)
}

pub(super) async fn insist(
    port: &dyn ClusterPort,
    group: GroupId,
    append: Append,
) -> anyhow::Result<()> {
    let mut result = Ok(());
    for _ in 0..ATTEMPTS {
        result = propose(port, group, append.clone()).await;
        if result.is_ok() {
            return Ok(());
        }
        sleep(STEP).await;
    }
    bail!("{group}: {result:?}")
}
