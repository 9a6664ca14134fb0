//! The nodes answer DNS queries: one name leads to the nearest of them.

use std::net::{Ipv4Addr, UdpSocket};
use std::time::Duration;

use folkmoot_demo::ports;
use hickory_proto::op::{Edns, Message, Query};
use hickory_proto::rr::rdata::opt::{ClientSubnet, EdnsOption};
use hickory_proto::rr::{Name, RecordType};

use super::node::{Cluster, Running, until};

pub const ZONE: &str = "chat.example.org.";
const REGIONS: [&str; 3] = ["eu", "us", "ap"];
pub const LOCATIONS: [&str; 3] = ["50.11,8.68", "39.04,-77.49", "1.35,103.82"];
const EU: usize = 0;
const US: usize = 1;
const AP: usize = 2;

/// The address of a node: each has its own one on loopback.
fn host(place: usize) -> String {
    format!("127.0.0.{}", place + 1)
}

/// What the server at this address answers, sorted; `None`: nothing. `client`: an address in the
/// network of the client, as a resolver names it.
pub fn answers(server: &str, kind: RecordType, client: Option<Ipv4Addr>) -> Option<Vec<String>> {
    let socket = UdpSocket::bind("0.0.0.0:0").expect("a socket");
    let timeout = Some(Duration::from_secs(1));
    socket.set_read_timeout(timeout).expect("a timeout");
    let mut query = Message::query();
    query.add_query(Query::query(Name::from_ascii(ZONE).expect("a name"), kind));
    if let Some(client) = client {
        let subnet = ClientSubnet::new(client.into(), 24, 0);
        let edns = query.edns.get_or_insert_with(Edns::new);
        edns.options_mut().insert(EdnsOption::Subnet(subnet));
    }
    let query = query.to_vec().expect("a query");
    socket.send_to(&query, server).ok()?;
    let mut reply = [0; 1_500];
    let length = socket.recv(&mut reply).ok()?;
    let reply = Message::from_vec(&reply[..length]).expect("an answer");
    let records = reply.answers.iter().map(|record| record.data.to_string());
    let mut records: Vec<String> = records.collect();
    records.sort();
    Some(records)
}

#[test]
fn one_name_leads_to_the_nearest_node_that_runs() {
    let free = |place| format!("{}:{}", host(place), ports::free().expect("a port").port());
    let servers: Vec<String> = (0..REGIONS.len()).map(free).collect();
    let mut cluster = Cluster::start_at(&REGIONS, |place| {
        let at = Running {
            listen: format!("{}:0", host(place)),
            gossip: format!("{}:0", host(place)),
            ..Running::anywhere()
        };
        let flags = [
            ["--dns", &servers[place]],
            ["--dns-zone", ZONE],
            ["--location", LOCATIONS[place]],
        ];
        (at, flags.concat().into_iter().map(str::to_owned).collect())
    });
    let leads_to = |server: usize, place: usize| {
        until("the nearest node", || {
            let found = answers(&servers[server], RecordType::A, None)?;
            (found == [host(place)]).then_some(())
        });
    };
    for place in [EU, US, AP] {
        leads_to(place, place);
    }
    let services = answers(&servers[US], RecordType::HTTPS, None).expect("an answer");
    assert!(
        services[0].starts_with("1 n2.chat.example.org. "),
        "{services:?}"
    );
    until("the load of another node", || {
        let nodes = cluster.nodes[EU].at.get("/v1/nodes")?;
        (nodes["nodes"][AP]["sessions"] == 0).then_some(())
    });

    // A region without living nodes leaves the answers, and comes back with its node.
    cluster.nodes[EU].kill();
    until("an answer without the dead node", || {
        let found = answers(&servers[US], RecordType::HTTPS, None)?;
        (found.len() == 2).then_some(())
    });
    leads_to(US, US);
    cluster.nodes[EU].again();
    until("the node is back", || {
        let found = answers(&servers[US], RecordType::HTTPS, None)?;
        (found.len() == 3).then_some(())
    });
}
