use std::net::Ipv4Addr;

use folkmoot_steering::{Edge, Load};
use folkmoot_wire::RegionId;

use super::*;

const FRANKFURT: &str = "50.11,8.68";
const SYDNEY: &str = "-33.87,151.21";
const IN_FRANKFURT: &str = "198.51.100.7";
const IN_SYDNEY: &str = "203.0.113.7";

/// Nodes 1 and 2 in Frankfurt, 3 in Sydney. The networks of both tests know their region.
fn steering() -> Steering {
    let steering = Steering::default();
    let places = [(1, 1, FRANKFURT), (2, 1, FRANKFURT), (3, 2, SYDNEY)];
    let edge = |(node, region, location): (u32, u16, &str)| Edge {
        node: NodeId(node),
        region: RegionId(region),
        location: location.parse().ok(),
        load: Load::default(),
    };
    let host = |(node, ..): (u32, u16, &str)| Host {
        name: format!("node{node}.example.org"),
        port: 7_443,
        addresses: vec![
            Ipv4Addr::new(192, 0, 2, node as u8).into(),
            format!("2001:db8::{node}").parse().unwrap(),
        ],
        region: String::new(),
        serves_dns: node != 2,
    };
    steering.update(Directory {
        edges: places.map(edge).to_vec(),
        hosts: places.map(host).to_vec(),
        here: Some((RegionId(1), FRANKFURT.parse().unwrap())),
    });
    steering.measured(IN_SYDNEY.parse().unwrap(), NodeId(3), 8);
    steering
}

fn zone() -> Zone {
    "Chat.example.org".parse().unwrap()
}

fn question(name: &str, kind: RecordType) -> Message {
    let mut query = Message::query();
    query.metadata.recursion_desired = true;
    query.add_query(Query::query(Name::from_ascii(name).unwrap(), kind));
    query
}

fn ask_from(from: &str, query: &Message) -> Message {
    ask_in(&zone(), &steering(), from, query)
}

fn ask_in(zone: &Zone, steering: &Steering, from: &str, query: &Message) -> Message {
    let packet = query.to_vec().unwrap();
    let reply = answer(
        &packet,
        from.parse().unwrap(),
        Transport::Udp,
        zone,
        steering,
        7,
    );
    let reply = reply.unwrap();
    assert!(reply.len() <= usize::from(UDP_MAX));
    let reply = Message::from_vec(&reply).unwrap();
    assert_eq!(reply.metadata.id, query.metadata.id);
    assert!(!reply.metadata.recursion_available);
    reply
}

fn ask(name: &str, kind: RecordType) -> Message {
    ask_from(IN_FRANKFURT, &question(name, kind))
}

fn texts(records: &[Record]) -> Vec<String> {
    let mut texts: Vec<String> = records
        .iter()
        .map(|record| record.data.to_string())
        .collect();
    texts.sort();
    texts
}

#[test]
fn each_network_gets_its_nearest_edges() {
    let of = |from: &str, kind| {
        let reply = ask_from(from, &question("CHAT.example.org.", kind));
        assert!(reply.metadata.authoritative);
        assert_eq!(reply.answers[0].ttl, EDGES_TTL);
        texts(&reply.answers)
    };
    assert_eq!(of(IN_FRANKFURT, RecordType::A), ["192.0.2.1", "192.0.2.2"]);
    assert_eq!(
        of(IN_FRANKFURT, RecordType::AAAA),
        ["2001:db8::1", "2001:db8::2"]
    );
    assert_eq!(of(IN_SYDNEY, RecordType::A), ["192.0.2.3"]);
    assert_eq!(
        of(IN_FRANKFURT, RecordType::ANY),
        ["192.0.2.1", "192.0.2.2", "2001:db8::1", "2001:db8::2"]
    );
    let of_node = ask("n3.chat.example.org.", RecordType::ANY);
    assert_eq!(texts(&of_node.answers), ["192.0.2.3", "2001:db8::3"]);
}

#[test]
fn a_resolver_can_name_the_network_of_its_client() {
    let with = |subnet: &str| {
        let mut query = question("chat.example.org.", RecordType::A);
        let mut edns = Edns::new();
        edns.set_max_payload(4_096);
        let (address, bits) = subnet.split_once('/').unwrap();
        let subnet = ClientSubnet::new(address.parse().unwrap(), bits.parse().unwrap(), 0);
        edns.options_mut().insert(EdnsOption::Subnet(subnet));
        query.set_edns(edns);
        let reply = ask_from(IN_FRANKFURT, &query);
        let scope = match reply.edns.as_ref().unwrap().option(EdnsCode::Subnet) {
            Some(EdnsOption::Subnet(subnet)) => Some(subnet.scope_prefix()),
            _ => None,
        };
        (reply.metadata.response_code, texts(&reply.answers), scope)
    };
    let near = |addresses: &[&str]| addresses.iter().map(ToString::to_string).collect();
    assert_eq!(
        with("203.0.113.0/24"),
        (ResponseCode::NoError, near(&["192.0.2.3"]), Some(24))
    );
    let frankfurt = near(&["192.0.2.1", "192.0.2.2"]);
    assert_eq!(
        with("0.0.0.0/0"),
        (ResponseCode::NoError, frankfurt.clone(), Some(0))
    );
    assert_eq!(
        with("203.0.0.0/16"),
        (ResponseCode::NoError, frankfurt, Some(16))
    );
    // More address than the prefix says.
    assert_eq!(with("203.0.113.77/25").0, ResponseCode::FormErr);
}

#[test]
fn services_have_ports_and_protocols() {
    let reply = ask("chat.example.org.", RecordType::HTTPS);
    let texts = texts(&reply.answers);
    assert_eq!(texts.len(), 3);
    assert!(
        texts[0].starts_with("1 n1.chat.example.org. ")
            || texts[0].starts_with("1 n2.chat.example.org. ")
    );
    assert!(
        texts[2].starts_with("3 n3.chat.example.org. "),
        "{}",
        texts[2]
    );
    for text in texts {
        assert!(
            text.contains("folkmoot/1") && text.contains("7443") && !text.contains("h3"),
            "{text}"
        );
    }
}

#[test]
fn the_zone_has_servers_and_an_authority() {
    let reply = ask("chat.example.org.", RecordType::NS);
    assert_eq!(
        texts(&reply.answers),
        ["n1.chat.example.org.", "n3.chat.example.org."]
    );
    let glue = ["192.0.2.1", "192.0.2.3", "2001:db8::1", "2001:db8::3"];
    assert_eq!(texts(&reply.additionals), glue);
    assert_eq!(
        texts(&ask("n2.chat.example.org.", RecordType::A).answers),
        ["192.0.2.2"]
    );
    let soa = ask("chat.example.org.", RecordType::SOA).answers;
    assert!(
        soa[0]
            .data
            .to_string()
            .starts_with("n1.chat.example.org. hostmaster.chat.example.org. ")
    );
    // What does not exist comes with the SOA, so that resolvers remember it for a short time.
    for (name, kind, code) in [
        ("chat.example.org.", RecordType::MX, ResponseCode::NoError),
        (
            "n1.chat.example.org.",
            RecordType::TXT,
            ResponseCode::NoError,
        ),
        (
            "n9.chat.example.org.",
            RecordType::A,
            ResponseCode::NXDomain,
        ),
        ("*.chat.example.org.", RecordType::A, ResponseCode::NXDomain),
        (
            "_acme-challenge.chat.example.org.",
            RecordType::TXT,
            ResponseCode::NXDomain,
        ),
        (
            "www.chat.example.org.",
            RecordType::A,
            ResponseCode::NXDomain,
        ),
        (
            "x.n1.chat.example.org.",
            RecordType::A,
            ResponseCode::NXDomain,
        ),
    ] {
        let reply = ask(name, kind);
        assert_eq!(
            (reply.metadata.response_code, reply.answers.len()),
            (code, 0),
            "{name}"
        );
        assert_eq!(reply.authorities[0].record_type(), RecordType::SOA);
    }
}

#[test]
fn other_questions_are_refused() {
    let code = |query: &Message| {
        let reply = ask_from(IN_FRANKFURT, query);
        assert!(reply.answers.is_empty() && reply.authorities.is_empty());
        reply.metadata.response_code
    };
    for name in [
        "example.org.",
        "example.com.",
        ".",
        "xchat.example.org.",
        "chat.example.org.com.",
    ] {
        assert_eq!(
            code(&question(name, RecordType::A)),
            ResponseCode::Refused,
            "{name}"
        );
    }
    let mut query = question("chat.example.org.", RecordType::AXFR);
    assert_eq!(code(&query), ResponseCode::Refused);
    query = question("chat.example.org.", RecordType::A);
    query.queries[0].set_query_class(DNSClass::CH);
    assert_eq!(code(&query), ResponseCode::Refused);
    query = question("chat.example.org.", RecordType::A);
    query.add_query(query.queries[0].clone());
    assert_eq!(code(&query), ResponseCode::FormErr);
    query.queries.clear();
    assert_eq!(code(&query), ResponseCode::FormErr);
    query = question("chat.example.org.", RecordType::A);
    query.metadata.op_code = OpCode::Notify;
    assert_eq!(code(&query), ResponseCode::NotImp);
    query = question("chat.example.org.", RecordType::A);
    let mut edns = Edns::new();
    edns.set_version(1);
    query.set_edns(edns);
    // The same number has two names.
    assert_eq!(u16::from(code(&query)), u16::from(ResponseCode::BADVERS));
}

#[test]
fn damaged_packets_get_an_error_or_silence() {
    let raw = |packet: &[u8]| {
        let from = IN_FRANKFURT.parse().unwrap();
        answer(packet, from, Transport::Udp, &zone(), &steering(), 7)
    };
    let good = question("chat.example.org.", RecordType::A)
        .to_vec()
        .unwrap();
    for end in 0..good.len() {
        let reply = raw(&good[..end]);
        assert_eq!(reply.is_some(), end >= HEADER, "{end}");
        if let Some(reply) = reply {
            let reply = Message::from_vec(&reply).unwrap();
            assert_eq!(reply.metadata.response_code, ResponseCode::FormErr);
        }
    }
    // A name that points to itself.
    let mut endless = good[..HEADER].to_vec();
    endless.extend([0xc0, HEADER as u8, 0, 1, 0, 1]);
    let reply = Message::from_vec(&raw(&endless).unwrap()).unwrap();
    assert_eq!(reply.metadata.response_code, ResponseCode::FormErr);
    // Answers are never answered: two servers could go on for ever.
    let mut response = good.clone();
    response[2] |= 0x80;
    assert_eq!(raw(&response), None);
    assert_eq!(raw(&response[..20]), None);
    assert_eq!(use_tcp(&response), None);
    let short = Message::from_vec(&use_tcp(&good).unwrap()).unwrap();
    assert!(short.metadata.truncation && short.answers.is_empty());
}

#[test]
fn long_answers_are_cut_over_udp_only() {
    let steering = steering();
    let mut directory = (*steering.directory()).clone();
    directory.hosts[0].addresses = (0..200)
        .map(|n| Ipv4Addr::new(192, 0, 2, n).into())
        .collect();
    steering.update(directory);
    let packet = question("n1.chat.example.org.", RecordType::A)
        .to_vec()
        .unwrap();
    let ask = |transport| {
        let from = IN_FRANKFURT.parse().unwrap();
        let reply = answer(&packet, from, transport, &zone(), &steering, 7).unwrap();
        (reply.len(), Message::from_vec(&reply).unwrap())
    };
    let (length, reply) = ask(Transport::Udp);
    assert!(length <= 512 && reply.metadata.truncation);
    let (_, reply) = ask(Transport::Tcp);
    assert!(!reply.metadata.truncation && reply.answers.len() == 200);
}

#[test]
fn only_domain_names_are_a_zone() {
    assert_eq!("chat.example.org.".parse::<Zone>(), Ok(zone()));
    for wrong in [
        "",
        ".",
        "localhost",
        "*.example.org",
        "chat..example.org",
        "chat example.org",
    ] {
        assert!(wrong.parse::<Zone>().is_err(), "{wrong}");
    }
}

/// What a client in Frankfurt gets if both nodes there have only this address.
fn with_frankfurt_at(address: &str, kind: RecordType) -> Vec<String> {
    let steering = steering();
    let mut directory = (*steering.directory()).clone();
    for host in &mut directory.hosts[..2] {
        host.addresses = vec![address.parse().unwrap()];
    }
    steering.update(directory);
    let query = question("chat.example.org.", kind);
    texts(&ask_in(&zone(), &steering, IN_FRANKFURT, &query).answers)
}

#[test]
fn a_client_gets_the_nearest_edges_that_have_its_kind_of_address() {
    assert_eq!(
        with_frankfurt_at("2001:db8::1", RecordType::A),
        ["192.0.2.3"]
    );
    assert_eq!(
        with_frankfurt_at("192.0.2.1", RecordType::AAAA),
        ["2001:db8::3"]
    );
}

#[test]
fn nodes_on_one_address_give_one_record() {
    assert_eq!(with_frankfurt_at("192.0.2.1", RecordType::A), ["192.0.2.1"]);
}

#[test]
fn certificate_authorities_are_led_to_the_alias() {
    assert!(zone().with_acme_alias("proof.chat.example.org").is_err());
    let zone = zone()
        .with_acme_alias("_acme-challenge.example.org")
        .unwrap();
    let ask = |name: &str| {
        let query = question(name, RecordType::TXT);
        ask_in(&zone, &steering(), IN_FRANKFURT, &query)
    };
    for name in [
        "_acme-challenge.chat.example.org.",
        "_ACME-challenge.N2.chat.example.org.",
    ] {
        let answers = ask(name).answers;
        assert_eq!(texts(&answers), ["_acme-challenge.example.org."], "{name}");
        assert_eq!(answers[0].record_type(), RecordType::CNAME);
    }
    for name in [
        "_acme-challenge.n9.chat.example.org.",
        "_other.chat.example.org.",
    ] {
        assert_eq!(ask(name).metadata.response_code, ResponseCode::NXDomain);
    }
}

#[test]
fn the_answer_to_use_tcp_has_edns_if_the_query_has() {
    let has_edns = |query: &Message| {
        let reply = use_tcp(&query.to_vec().unwrap()).unwrap();
        Message::from_vec(&reply).unwrap().edns.is_some()
    };
    let mut query = question("chat.example.org.", RecordType::A);
    assert!(!has_edns(&query));
    query.set_edns(Edns::new());
    assert!(has_edns(&query));
}

#[test]
fn the_console_and_advertised_names_in_the_zone_resolve_and_get_certificates() {
    // The nodes advertise `node1.example.org` and so on.
    let zone: Zone = "example.org".parse().unwrap();
    let zone = zone.with_console(Some("Console.staff.example.org"));
    let zone = zone.with_acme_alias("proof.example.net").unwrap();
    let ask = |name: &str, kind| {
        let reply = ask_in(&zone, &steering(), IN_FRANKFURT, &question(name, kind));
        (
            reply.metadata.response_code,
            texts(&reply.answers).join(" "),
        )
    };
    for (name, addresses) in [
        ("console.staff.example.org.", "192.0.2.1 192.0.2.2"),
        ("NODE3.example.org.", "192.0.2.3"),
    ] {
        let found = |text: &str| (ResponseCode::NoError, text.to_owned());
        assert_eq!(ask(name, RecordType::A), found(addresses));
        let proof = ask(&format!("_acme-challenge.{name}"), RecordType::TXT);
        assert_eq!(proof, found("proof.example.net."));
    }
    for (name, code) in [
        ("staff.example.org.", ResponseCode::NoError),
        ("other.staff.example.org.", ResponseCode::NXDomain),
        ("node4.example.org.", ResponseCode::NXDomain),
    ] {
        assert_eq!(ask(name, RecordType::A), (code, String::new()), "{name}");
    }
}
