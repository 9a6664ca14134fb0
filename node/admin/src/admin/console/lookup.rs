//! Performs the reads for one response of the console. Each read has a short timeout, and the
//! response names the nodes and regions that did not answer.

use std::collections::BTreeSet;
use std::ops::Deref;
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_cluster::lookup::GroupLookup;
use folkmoot_cluster::questions::{self, WAIT};
use folkmoot_node_core::boot::Running;
use folkmoot_ops::api::common::{GroupName, Unreached};
use folkmoot_replication::placement::Shard;
use folkmoot_wire::proto::GroupValue;
use folkmoot_wire::{Code, Fault, GroupId, NodeId, UserId};
use futures_util::stream::{FuturesUnordered, StreamExt};
use parking_lot::Mutex;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::admin::nodes;
use crate::admin::roles::resolve_person;
use crate::admin::state::Admin;
use crate::report::answers::Wanted;
use crate::survey::Survey;

/// Performs the reads for one response, and remembers which nodes and regions did not answer.
pub(super) struct Lookup<'a> {
    groups: GroupLookup<'a>,
    running: &'a Running,
    silent_nodes: Mutex<BTreeSet<NodeId>>,
}

impl<'a> Deref for Lookup<'a> {
    type Target = GroupLookup<'a>;

    fn deref(&self) -> &Self::Target {
        &self.groups
    }
}

impl<'a> Lookup<'a> {
    pub(super) fn new(admin: &'a Admin) -> Self {
        Self {
            groups: GroupLookup::new(&admin.running.node.cluster),
            running: &admin.running,
            silent_nodes: Mutex::default(),
        }
    }

    /// Records that a node did not answer.
    pub(super) fn missed_node(&self, node: NodeId) {
        self.silent_nodes.lock().insert(node);
    }

    /// Asks all nodes for their status, and records those that do not answer.
    pub(super) async fn survey(&self, wanted: Wanted) -> Survey {
        let survey = Survey::of_all(self.running, Arc::clone(&self.placement), wanted).await;
        for (node, _) in self.placement.nodes() {
            if !survey.reports.contains_key(&node) {
                self.missed_node(node);
            }
        }
        survey
    }

    /// Finds the person with this name. If `name` is a user id, returns it without a lookup.
    pub(super) async fn person(&self, name: &str) -> Result<UserId, Fault> {
        resolve_person(self.running, name).await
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

    /// Returns the name and summary of a group whose id another node has reported. Returns `None`
    /// if `id` is invalid.
    pub(super) async fn named_group(&self, id: &str) -> Option<GroupName> {
        let group: GroupId = id.parse().ok()?;
        let value = self.group(group).await.ok();
        Some(self.group_name(group, value.as_ref()))
    }

    /// Sends `question` to all voters of the shard, and returns the first successful response.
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

    /// Returns the regions and nodes that have not answered. Call this after the last read for a
    /// response.
    pub(super) fn unreached(&self) -> Unreached {
        let silent = self.silent_nodes.lock();
        let all = || self.placement.nodes();
        let (mut regions, mut nodes) = (BTreeSet::new(), Vec::new());
        for (id, record) in all().filter(|(id, _)| silent.contains(id)) {
            nodes.push(nodes::named(id, record));
            if all().all(|(id, other)| other.region != record.region || silent.contains(&id)) {
                regions.insert(record.region.as_str());
            }
        }
        let homes = self.silent_homes();
        regions.extend(homes.iter().map(|region| self.region_name(*region)));
        let regions = regions.into_iter().map(str::to_owned).collect();
        Unreached { regions, nodes }
    }
}

/// Decodes the `page` parameter into the cursor at which the page starts.
pub(super) fn page_start(page: &str) -> Result<Bytes, Fault> {
    hex::decode(page).map(Bytes::from).map_err(|_| bad_page())
}

pub(super) fn bad_page() -> Fault {
    Fault::new(Code::Invalid, "page: must be `next` of the previous answer")
}

/// Encodes a cursor as the `next` field of a response. Returns `None` after the last page.
pub(super) fn next_page(next: &[u8]) -> Option<String> {
    (!next.is_empty()).then(|| hex::encode(next))
}
