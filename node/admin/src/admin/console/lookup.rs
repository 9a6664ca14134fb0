//! Reads for one answer of the console. No read waits long, and the answer names what is missing.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::people::{Asker, find_person};
use folkmoot_cluster::Cluster;
use folkmoot_cluster::questions::{self, WAIT};
use folkmoot_node_core::boot::Running;
use folkmoot_ops::api::common::{GroupName, NodeName, Unreached};
use folkmoot_ports::{ReadPort, WritePort};
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_wire::proto::{GroupValue, command, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, NodeId, RegionId, UserId};
use futures_util::stream::{FuturesUnordered, StreamExt};
use parking_lot::Mutex;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::time::timeout;

use crate::admin::nodes;
use crate::admin::state::Admin;
use crate::report::answers::Wanted;
use crate::survey::Survey;

/// How long to wait for a region that has already missed a read of this answer. A local copy needs
/// no longer.
const WAIT_AGAIN: Duration = Duration::from_millis(100);

pub(super) struct Lookup<'a> {
    running: &'a Running,
    pub cluster: &'a Cluster,
    /// The realm of the application's users.
    realm: &'a str,
    pub placement: Arc<Placement>,
    silent_homes: Mutex<BTreeSet<RegionId>>,
    silent_nodes: Mutex<BTreeSet<NodeId>>,
}

impl<'a> Lookup<'a> {
    pub(super) fn new(admin: &'a Admin) -> Self {
        let cluster = &admin.running.node.cluster;
        Self {
            running: &admin.running,
            cluster,
            realm: &admin.running.issuer,
            placement: cluster.view.placement(),
            silent_homes: Mutex::default(),
            silent_nodes: Mutex::default(),
        }
    }

    pub(super) fn region_name(&self, region: RegionId) -> &str {
        self.placement.region_name(region).unwrap_or_default()
    }

    pub(super) fn home_region(&self, group: &GroupId) -> RegionId {
        let home = self.cluster.view.home_in(group, &self.placement);
        home.map_or(group.region(), |home| home.region)
    }

    pub(super) fn missed_node(&self, node: NodeId) {
        self.silent_nodes.lock().insert(node);
    }

    /// Asks all nodes how they are.
    pub(super) async fn survey(&self, wanted: Wanted) -> Survey {
        let survey = Survey::of_all(self.running, Arc::clone(&self.placement), wanted).await;
        for (node, _) in self.placement.nodes() {
            if !survey.reports.contains_key(&node) {
                self.missed_node(node);
            }
        }
        survey
    }

    /// Waits for a read in a shard of this region.
    pub(super) async fn in_region<T>(
        &self,
        region: RegionId,
        read: impl Future<Output = Result<T, Fault>>,
    ) -> Result<T, Fault> {
        let has_missed = self.silent_homes.lock().contains(&region);
        match timeout(if has_missed { WAIT_AGAIN } else { WAIT }, read).await {
            Ok(Ok(value)) => return Ok(value),
            Ok(Err(fault)) if !fault.code.temporary() => return Err(fault),
            _ => {}
        }
        self.silent_homes.lock().insert(region);
        let name = self.region_name(region);
        let detail = format!("this is at home in region {name}, which does not answer");
        Err(Fault::new(Code::Unavailable, detail))
    }

    /// Waits for a read in a group.
    pub(super) async fn in_group<T>(
        &self,
        group: GroupId,
        read: impl Future<Output = Result<T, Fault>>,
    ) -> Result<T, Fault> {
        let read = self.in_region(self.home_region(&group), read).await?;
        // A copy has answered, which may be old.
        if let Some(home) = self.cluster.view.home_in(&group, &self.placement)
            && !home.voters.iter().any(|node| self.cluster.reaches(*node))
        {
            self.silent_homes.lock().insert(home.region);
        }
        Ok(read)
    }

    /// Changes a group. Refuses at once if its home is known to be unreachable, because a command
    /// would wait for it.
    pub(super) async fn change(&self, group: GroupId, op: command::Op) -> Result<(), Fault> {
        let name = self.region_name(self.home_region(&group));
        let home = self.cluster.view.home_in(&group, &self.placement);
        if home.is_some_and(|home| self.cluster.outage().stopped_shards().contains(&home.id)) {
            let detail = format!(
                "nothing has changed: this is at home in region {name}, which does not answer"
            );
            return Err(Fault::new(Code::Unavailable, detail));
        }
        match self.cluster.cluster_port.propose(group, op).await {
            Err(fault) if fault.code.temporary() => {
                let detail =
                    format!("region {name} has not confirmed the change ({fault}): try again");
                Err(Fault::new(Code::Unavailable, detail))
            }
            outcome => outcome.map(drop),
        }
    }

    pub(super) async fn row(
        &self,
        group: GroupId,
        key: RowKey,
    ) -> Result<Option<row::Value>, Fault> {
        let read = self.cluster.cluster_port.row_at_home(group, key);
        match self.in_group(group, read).await {
            Ok(row) => Ok(row.and_then(|row| row.value)),
            Err(fault) if fault.code == Code::NotFound => Ok(None),
            Err(fault) => Err(fault),
        }
    }

    /// The person with this name. An id is taken as it is.
    pub(super) async fn person(&self, name: &str) -> Result<UserId, Fault> {
        match name.parse() {
            Ok(user) => Ok(user),
            Err(_) => {
                find_person(
                    &*self.cluster.cluster_port,
                    Asker::Operator(self.realm),
                    name,
                )
                .await
            }
        }
    }

    pub(super) async fn group(&self, group: GroupId) -> Result<GroupValue, Fault> {
        match self.row(group, RowKey::Group).await? {
            Some(row::Value::Group(value)) => Ok(value),
            _ => Err(Fault::new(Code::NotFound, "there is no such group")),
        }
    }

    pub(super) fn group_name(&self, group: GroupId, value: Option<&GroupValue>) -> GroupName {
        let direct = group.is_direct();
        GroupName {
            id: group.to_string(),
            name: value.filter(|_| !direct).map(|value| value.name.clone()),
            direct,
            encrypted: group.is_encrypted(),
            members: value.map(|value| value.member_count),
            open: value.map(|value| value.open),
            dissolved: value.map(|value| value.dissolved),
            frozen: value.is_some_and(|value| value.frozen),
            home: self.region_name(self.home_region(&group)).to_owned(),
        }
    }

    /// A group that another node has named.
    pub(super) async fn named_group(&self, id: &str) -> Option<GroupName> {
        let group: GroupId = id.parse().ok()?;
        let value = self.group(group).await.ok();
        Some(self.group_name(group, value.as_ref()))
    }

    /// The first answer of a voter of the shard.
    pub(super) async fn ask_voters<A: DeserializeOwned>(
        &self,
        shard: &Shard,
        topic: &str,
        question: &(impl Serialize + Sync),
    ) -> Result<A, Fault> {
        let mut calls = FuturesUnordered::new();
        for voter in &shard.voters {
            calls.push(questions::ask(self.cluster, *voter, topic, question, WAIT));
        }
        let first = async move {
            let mut last = Err(Code::Unavailable.into());
            while last.is_err()
                && let Some(answer) = calls.next().await
            {
                last = answer;
            }
            last
        };
        self.in_region(shard.region, first).await
    }

    /// The regions and nodes that have not answered. Call it after the last read of an answer.
    pub(super) fn unreached(&self) -> Unreached {
        let silent = self.silent_nodes.lock();
        let all = || self.placement.nodes();
        let (mut regions, mut nodes) = (BTreeSet::new(), Vec::new());
        for (id, record) in all().filter(|(id, _)| silent.contains(id)) {
            nodes.push(NodeName {
                node: id.0,
                name: nodes::name(id, record),
                region: record.region.clone(),
            });
            if all().all(|(id, other)| other.region != record.region || silent.contains(&id)) {
                regions.insert(record.region.as_str());
            }
        }
        let homes = self.silent_homes.lock();
        regions.extend(homes.iter().map(|region| self.region_name(*region)));
        let regions = regions.into_iter().map(str::to_owned).collect();
        Unreached { regions, nodes }
    }
}

/// Reads the parameter `page`.
pub(super) fn page_start(page: &str) -> Result<Bytes, Fault> {
    hex::decode(page).map(Bytes::from).map_err(|_| bad_page())
}

pub(super) fn bad_page() -> Fault {
    Fault::new(Code::Invalid, "page: must be `next` of the previous answer")
}

/// The field `next` of an answer.
pub(super) fn next_page(next: &[u8]) -> Option<String> {
    (!next.is_empty()).then(|| hex::encode(next))
}
