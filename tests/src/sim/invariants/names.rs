//! Once the network is quiet, the name server of each node leads clients to living nodes.

use std::collections::BTreeSet;
use std::net::IpAddr;

use folkmoot_dns::{Transport, Zone, answer};
use folkmoot_node_core::edge_directory::directory;
use folkmoot_steering::{Load, Steering};
use hickory_proto::op::{Message, Query};
use hickory_proto::rr::{Name, RData, RecordType};

use super::End;

const ZONE: &str = "chat.example.org.";
/// An address in a network about which no node knows anything.
const CLIENT: IpAddr = IpAddr::V4(std::net::Ipv4Addr::new(198, 51, 100, 7));

pub(super) fn check(end: &End<'_>) {
    let living: BTreeSet<IpAddr> = end.world.nodes().map(|(machine, _)| machine.ip).collect();
    for (machine, node) in end.world.nodes() {
        let Some(id) = machine.id() else { continue };
        let steering = Steering::default();
        steering.update(directory(node, id, Load::default()));
        let found = addresses(&steering, u64::from(id.0));
        let is_right = found.as_ref().is_some_and(|found| {
            !found.is_empty() && found.iter().all(|address| living.contains(address))
        });
        end.findings.check(is_right, || {
            let index = machine.index;
            format!(
                "the name server of machine {index} answers {found:?}, and these live: {living:?}"
            )
        });
    }
}

/// The addresses in the answer to a client; `None`: there is no answer.
fn addresses(steering: &Steering, seed: u64) -> Option<Vec<IpAddr>> {
    let zone: Zone = ZONE.parse().ok()?;
    let mut query = Message::query();
    query.add_query(Query::query(Name::from_ascii(ZONE).ok()?, RecordType::A));
    let query = query.to_vec().ok()?;
    let reply = answer(&query, CLIENT, Transport::Udp, &zone, steering, seed)?;
    let answers = Message::from_vec(&reply).ok()?.answers.into_iter();
    let addresses = answers.filter_map(|record| match record.data {
        RData::A(address) => Some(IpAddr::V4(address.0)),
        _ => None,
    });
    Some(addresses.collect())
}
