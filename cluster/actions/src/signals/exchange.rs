//! Routes signals (events that are never stored) through one node. Each group has a *hub*: the node
//! that collects its signals and passes them on to the nodes with viewers. A node has three roles:
//! it serves senders, it is the hub of some groups, and it serves viewers.

use std::collections::BTreeMap;
use std::time::Duration;

use folkmoot_wire::proto::signal_request::What;
use folkmoot_wire::proto::{
    GetStreamText, GroupViewers, SignalBatch, SignalDelivery, SignalReply, SignalRequest, Signals,
    StreamPiece,
};
use folkmoot_wire::{Code, Fault, GroupId, NodeId};

use super::buffer::Buffer;
use super::texts::Texts;
use super::viewers::{Audiences, Reporter, Viewers};

/// The signals and viewers that one node knows. Times count from any fixed start.
pub struct Exchange {
    me: NodeId,
    /// Signals from the senders at this node, waiting to be sent to their hubs.
    to_hubs: Buffer,
    /// Signals that this node has collected as a hub, waiting to be sent to the nodes with viewers.
    at_hub: Buffer,
    /// Signals that wait to be delivered to the sessions of this node.
    arrived: Buffer,
    /// New viewer totals from the hubs, waiting to be delivered to the sessions of this node.
    sums: BTreeMap<GroupId, u64>,
    texts: Texts,
    reporter: Reporter,
    audiences: Audiences,
}

/// What a node must send and deliver after a tick.
#[derive(Debug, Default)]
pub struct Due {
    /// Requests to other nodes, in the order in which to send them. Call [`Exchange::answered`]
    /// with the result of each.
    pub requests: Vec<(NodeId, SignalRequest)>,
    /// Signals for the viewers at other nodes.
    pub deliveries: Vec<SignalDelivery>,
    /// Signals for the viewers at this node. The pieces of a group are sorted by seq.
    pub arrived: BTreeMap<GroupId, Signals>,
}

impl Exchange {
    /// Creates an empty exchange for the node `me`.
    #[must_use]
    pub fn new(me: NodeId) -> Self {
        Self {
            me,
            to_hubs: Buffer::default(),
            at_hub: Buffer::default(),
            arrived: Buffer::default(),
            sums: BTreeMap::new(),
            texts: Texts::default(),
            reporter: Reporter::default(),
            audiences: Audiences::default(),
        }
    }

    /// Queues the signals of a sender at this node for the group's hub.
    pub fn send(&mut self, group: GroupId, signals: Signals, now: Duration) {
        for piece in &signals.pieces {
            self.texts.add(group, piece, now);
        }
        self.to_hubs.add(group, signals);
    }

    /// Sets the number of sessions that have a group active at this node (`all`), and how many of
    /// them the total over all nodes must leave out (`hidden`). Unless `all` is 0, the hub soon
    /// sends that total.
    pub fn set_viewers(&mut self, group: GroupId, all: u64, hidden: u64, hub: NodeId) {
        self.reporter.set(group, Viewers { all, hidden }, hub);
    }

    /// Reassigns the viewers of each group whose hub has changed to the new hub. Iterates over
    /// every group with viewers.
    pub fn reroute(&mut self, hub_of: &dyn Fn(&GroupId) -> NodeId) {
        self.reporter.reroute(hub_of);
    }

    /// The text of a streamed message, if this node has it from its beginning.
    #[must_use]
    pub fn text(&self, group: GroupId, seq: u64) -> Option<StreamPiece> {
        self.texts.whole(group, seq)
    }

    /// Whether [`Exchange::tick`] has work to do before the next periodic renewal of the viewer
    /// reports.
    #[must_use]
    pub fn has_work(&self) -> bool {
        let buffers = [&self.to_hubs, &self.at_hub, &self.arrived];
        buffers.iter().any(|buffer| !buffer.is_empty())
            || !self.sums.is_empty()
            || self.reporter.has_news()
    }

    /// Empties the buffers, and returns what must be sent and delivered. With `is_round`, also
    /// renews the reports of viewers.
    pub fn tick(
        &mut self,
        now: Duration,
        is_round: bool,
        hub_of: &dyn Fn(&GroupId) -> NodeId,
    ) -> Due {
        if is_round {
            self.audiences.expire(now);
            self.texts.expire(now);
        }
        let requests = self.route_to_hubs(now, is_round, hub_of);
        let deliveries = self.route_to_edges();
        let mut arrived = self.arrived.take();
        for (group, sum) in std::mem::take(&mut self.sums) {
            arrived.entry(group).or_default().viewers = Some(sum);
        }
        Due {
            requests,
            deliveries,
            arrived,
        }
    }

    /// Takes the viewer reports that are due and the queued signals. Handles those whose hub is
    /// this node, and returns the others as requests for the caller to send. `is_round` marks the
    /// periodic renewal, in which a report is due even if no number of viewers has changed.
    fn route_to_hubs(
        &mut self,
        now: Duration,
        is_round: bool,
        hub_of: &dyn Fn(&GroupId) -> NodeId,
    ) -> Vec<(NodeId, SignalRequest)> {
        let mut batches: BTreeMap<NodeId, SignalBatch> = BTreeMap::new();
        for (group, signals) in self.to_hubs.take() {
            let batch = batches.entry(hub_of(&group)).or_default();
            batch.groups.push(signals);
        }
        // The reports go first, so that new viewers get these signals.
        let reports = self.reporter.due(is_round).into_iter();
        let reports = reports.map(|(hub, report)| (hub, What::Report(report)));
        let batches = batches.into_iter();
        let batches = batches.map(|(hub, batch)| (hub, What::Batch(batch)));
        let mut requests = Vec::new();
        for (hub, what) in reports.chain(batches) {
            let is_report = matches!(what, What::Report(_));
            let request = SignalRequest { what: Some(what) };
            if hub == self.me {
                let reply = self.answer(hub, request, now).ok();
                self.answered(hub, is_report, reply.as_ref());
            } else {
                requests.push((hub, request));
            }
        }
        requests
    }

    /// Takes the signals that this node has collected as a hub. Keeps those for its own viewers,
    /// and returns the deliveries that the caller must send to other edges.
    fn route_to_edges(&mut self) -> Vec<SignalDelivery> {
        let mut deliveries = Vec::new();
        for (group, signals) in self.at_hub.take() {
            let mut edges = Vec::new();
            for (edge, _) in self.audiences.edges_of(group) {
                match edge == self.me {
                    true => self.arrived.add(group, signals.clone()),
                    false => edges.push(edge.0),
                }
            }
            if !edges.is_empty() {
                let signals = Some(signals);
                deliveries.push(SignalDelivery { signals, edges });
            }
        }
        deliveries
    }

    /// Handles a request from a node, which may be this one. This node acts as the hub of any group
    /// that it is asked about.
    ///
    /// # Errors
    /// `conflict` for a report that does not follow the previous one, `invalid` for a wrong id, and
    /// `unknown_request`.
    pub fn answer(
        &mut self,
        from: NodeId,
        request: SignalRequest,
        now: Duration,
    ) -> Result<SignalReply, Fault> {
        let mut reply = SignalReply::default();
        match request.what.ok_or(Code::UnknownRequest)? {
            What::Batch(batch) => {
                for signals in batch.groups {
                    let group = group_id(&signals.group)?;
                    for piece in &signals.pieces {
                        if !self.texts.add(group, piece, now) {
                            let (group, seq) = (group.to_bytes(), piece.seq);
                            reply.incomplete.push(GetStreamText { group, seq });
                        }
                    }
                    self.at_hub.add(group, signals);
                }
            }
            What::Deliveries(deliveries) => {
                for SignalDelivery { signals, edges } in deliveries.groups {
                    if let Some(signals) = signals.filter(|_| edges.contains(&self.me.0)) {
                        self.arrived.add(group_id(&signals.group)?, signals);
                    }
                }
            }
            What::Report(report) => {
                reply.viewers = self.audiences.handle_report(from, &report, now)?
            }
            What::TextOf(wanted) => reply.text = self.text(group_id(&wanted.group)?, wanted.seq),
            What::ViewersOf(group) => {
                let viewers = self.audiences.sum(group_id(&group)?);
                reply.viewers.push(GroupViewers {
                    group,
                    viewers,
                    hidden: 0,
                });
            }
        }
        Ok(reply)
    }

    /// Handles the response to one of [`Due::requests`]. `is_report` is whether the request was a
    /// report of viewers. `reply` is `None` if the request has failed.
    pub fn answered(&mut self, hub: NodeId, is_report: bool, reply: Option<&SignalReply>) {
        if is_report {
            let sums = reply.map(|reply| reply.viewers.as_slice());
            self.sums.extend(self.reporter.answered(hub, sums));
        }
        // Send the whole text again if the hub is new or has missed a piece, because the viewers
        // then lack that piece too.
        for wanted in reply.into_iter().flat_map(|reply| &reply.incomplete) {
            if let Ok(group) = group_id(&wanted.group)
                && let Some(text) = self.text(group, wanted.seq)
            {
                let signals = Signals {
                    pieces: vec![text],
                    ..Signals::default()
                };
                self.to_hubs.add(group, signals);
            }
        }
    }
}

fn group_id(bytes: &[u8]) -> Result<GroupId, Fault> {
    GroupId::from_slice(bytes).map_err(|error| Fault::new(Code::Invalid, error.to_string()))
}
