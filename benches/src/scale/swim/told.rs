//! Creates a cluster in which all nodes already know each other. The start of a
//! thousand nodes would take far longer than the simulation itself. Instead, each node
//! receives the list of all others, as a joining node does, and passes it on as often
//! as it would.

use std::time::Duration;

use anyhow::{Context, bail};
use bytes::{BufMut, Bytes, BytesMut};
use foca::{Codec, Header, Member, Message, PostcardCodec};
use folkmoot_gossip::Identity;
use folkmoot_gossip::membership::{Action, Event, Timer};
use folkmoot_wire::NodeId;
use rand::RngExt;

use super::net::{Due, Net, identity, seal};
use crate::scale::topology::Topology;

/// Members in one message: they fit into a datagram.
const FEED: usize = 20;
/// After this many rounds of gossip, no node passes anything on.
const ROUNDS: usize = 2_000;

/// Lets all nodes know each other, without any news left.
pub(super) fn form(net: &mut Net, mut says: impl FnMut(&Net)) -> anyhow::Result<()> {
    let nodes: Vec<NodeId> = net.topology.ids().collect();
    let all = nodes.iter().map(|node| identity(net.topology, *node));
    let all: Vec<Identity> = all.collect();
    for node in nodes {
        net.make(node);
        tell(net, node, &all)?;
        let phase = Duration::from_micros(net.rng.random_range(0..1_000_000));
        net.push(phase, node, Due::Tick);
        says(net);
    }
    Ok(())
}

fn tell(net: &mut Net, node: NodeId, all: &[Identity]) -> anyhow::Result<()> {
    let me = identity(net.topology, node);
    let others: Vec<&Identity> = all.iter().filter(|one| **one != me).collect();
    let mut gossip = None;
    for some in others.chunks(FEED) {
        let from = Topology::addr(some[0].node());
        let bytes = feed(net, some, &me)?;
        for action in handle(net, node, Event::Packet { from, bytes })? {
            keep(net, node, action, &mut gossip);
        }
    }
    // All nodes know the news, so these packets need not arrive.
    for _ in 0..ROUNDS {
        let Some(timer) = gossip.take() else {
            bail!("node {node} does not pass on news");
        };
        let actions = handle(net, node, Event::Timer(timer))?;
        for action in actions {
            keep(net, node, action, &mut gossip);
        }
        // A node without news starts no further round.
        if gossip.is_none() {
            return Ok(());
        }
    }
    bail!("node {node} passes on news for ever")
}

fn handle(net: &mut Net, node: NodeId, event: Event) -> anyhow::Result<Vec<Action>> {
    let machine = net.nodes.get_mut(&node).context("the node is there")?;
    Ok(machine.handle(event, Duration::ZERO))
}

/// Starts timers and keeps the one of gossip; drops packets.
fn keep(net: &mut Net, node: NodeId, action: Action, gossip: &mut Option<Timer>) {
    let Action::Schedule { after, timer } = action else {
        return;
    };
    // The kind of a timer is visible only in its name.
    if format!("{timer:?}").contains("PeriodicGossip") {
        *gossip = Some(timer);
        return;
    }
    // The nodes do not probe at the same time.
    let phase = Duration::from_micros(net.rng.random_range(0..1_000_000));
    net.push(after + phase, node, Due::Timer(timer));
}

/// The answer of the first of these nodes to an announcement.
fn feed(net: &mut Net, members: &[&Identity], to: &Identity) -> anyhow::Result<Bytes> {
    let mut plain = BytesMut::new();
    let header = Header {
        src: members[0].clone(),
        src_incarnation: 0,
        dst: to.clone(),
        message: Message::Feed,
    };
    PostcardCodec.encode_header(&header, &mut plain)?;
    plain.put_u16(members.len() as u16);
    for member in members {
        PostcardCodec.encode_member(&Member::alive((*member).clone()), &mut plain)?;
    }
    let sealed = seal().seal(&plain, &mut net.rng).context("it is sealed")?;
    Ok(sealed.into())
}
