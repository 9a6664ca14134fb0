//! Answers one DNS query: a pure function of the packet and the known edges, which are the nodes
//! that accept clients.

use std::collections::BTreeSet;
use std::net::IpAddr;

use folkmoot_steering::{Directory, Host, Network, Steering};
use folkmoot_wire::NodeId;
use folkmoot_wire::version::ALPN_CLIENT;
use hickory_proto::op::{Edns, Message, MessageType, OpCode, Query, ResponseCode};
use hickory_proto::rr::rdata::opt::{ClientSubnet, EdnsCode, EdnsOption};
use hickory_proto::rr::rdata::svcb::{Alpn, IpHint, SVCB, SvcParamKey, SvcParamValue};
use hickory_proto::rr::rdata::{A, AAAA, CNAME, HTTPS, NS, SOA};
use hickory_proto::rr::{DNSClass, Name, RData, Record, RecordType};
use hickory_proto::serialize::binary::{BinEncodable, BinEncoder};

/// Longest answer over UDP, in bytes: it fits into one packet on every path.
const UDP_MAX: u16 = 1_232;
/// Longest answer over UDP to a sender that does not know EDNS.
const UDP_MAX_WITHOUT_EDNS: u16 = 512;
/// Length of the header of a DNS message.
const HEADER: usize = 12;
/// Seconds for which resolvers may cache the addresses of edges. It is short, so that clients stop
/// using a dead region soon after gossip notices the failure.
const EDGES_TTL: u32 = 10;
/// Seconds for which resolvers may cache all records other than the addresses of edges.
const ZONE_TTL: u32 = 300;
/// Maximum number of edges in one answer.
const EDGES_MAX: usize = 4;
/// Maximum number of name servers listed for the zone.
const SERVERS_MAX: usize = 4;
/// The label below a name at which a certificate authority looks for a proof (RFC 8555, 8.4).
const ACME_LABEL: &[u8] = b"_acme-challenge";

/// How a query arrived.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Transport {
    Udp,
    Tcp,
}

/// The DNS zone, whose name is the one that clients use for the cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Zone {
    name: Name,
    /// The name, outside this zone, at which the operator publishes the ACME proofs for
    /// certificates.
    acme_alias: Option<Name>,
    /// The console's own host name, which leads to the same nodes as the name of the zone.
    console: Option<Name>,
}

/// The text is not the name of a zone.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0:?} is not a domain name such as `chat.example.org`")]
pub struct ZoneError(String);

impl std::str::FromStr for Zone {
    type Err = ZoneError;

    fn from_str(text: &str) -> Result<Self, ZoneError> {
        Ok(Self {
            name: domain_name(text)?,
            acme_alias: None,
            console: None,
        })
    }
}

impl Zone {
    /// Points the `_acme-challenge` names of the zone and of every host in it to `alias`, by CNAME.
    ///
    /// # Errors
    /// When the text is no domain name, or one in this zone, which has no TXT records.
    pub fn with_acme_alias(mut self, alias: &str) -> Result<Self, ZoneError> {
        let name = domain_name(alias)?;
        if self.name.zone_of(&name) {
            return Err(ZoneError(alias.to_owned()));
        }
        self.acme_alias = Some(name);
        Ok(self)
    }

    /// Sets the console's host name, which is answered too if it is in this zone.
    #[must_use]
    pub fn with_console(mut self, host: Option<&str>) -> Self {
        self.console = host.and_then(|host| domain_name(host).ok());
        self
    }
}

fn domain_name(text: &str) -> Result<Name, ZoneError> {
    let wrong = || ZoneError(text.to_owned());
    let mut name = Name::from_ascii(text).map_err(|_| wrong())?;
    name.set_fqdn(true);
    let has_domain = name.num_labels() > 1 && !name.is_wildcard();
    has_domain.then(|| name.to_lowercase()).ok_or_else(wrong)
}

/// The answer to a packet; `None`: the packet is not a query. `seed` spreads clients over equally
/// good edges.
#[must_use]
pub fn answer(
    packet: &[u8],
    from: IpAddr,
    transport: Transport,
    zone: &Zone,
    steering: &Steering,
    seed: u64,
) -> Option<Vec<u8>> {
    let query = match Message::from_vec(packet) {
        Ok(query) if query.metadata.message_type == MessageType::Query => query,
        Ok(_) => return None,
        Err(_) => return unreadable(packet),
    };

    let mut responder = Responder {
        zone,
        steering,
        client: from,
        seed,
        reply: empty_reply(&query),
    };
    let code = responder.respond(&query);
    let mut reply = responder.reply;
    reply.metadata.response_code = code;
    let udp_max = match &query.edns {
        Some(edns) => edns.max_payload().clamp(UDP_MAX_WITHOUT_EDNS, UDP_MAX),
        None => UDP_MAX_WITHOUT_EDNS,
    };
    let most = match transport {
        Transport::Udp => udp_max,
        Transport::Tcp => u16::MAX,
    };
    encode(&reply, most)
}

/// Returns a truncated answer, which makes the sender repeat its query over TCP. `None` if the
/// packet is not a query.
#[must_use]
pub fn use_tcp(packet: &[u8]) -> Option<Vec<u8>> {
    let query = Message::from_vec(packet).ok()?;
    if query.metadata.message_type != MessageType::Query {
        return None;
    }
    let mut reply = empty_reply(&query);
    reply.metadata.truncation = true;
    // Without an EDNS record, a resolver concludes that this server does not know EDNS (RFC 6891,
    // 7).
    if query.edns.is_some() {
        reply.set_edns(own_edns());
    }

    encode(&reply, UDP_MAX_WITHOUT_EDNS)
}

/// A reply that only repeats the query's question.
fn empty_reply(query: &Message) -> Message {
    let mut reply = Message::response(query.metadata.id, query.metadata.op_code);
    reply.metadata.recursion_desired = query.metadata.recursion_desired;
    reply.add_queries(query.queries.iter().take(1).cloned());
    reply
}

fn own_edns() -> Edns {
    let mut edns = Edns::new();
    edns.set_max_payload(UDP_MAX);
    edns
}

fn encode(reply: &Message, most: u16) -> Option<Vec<u8>> {
    let mut bytes = Vec::with_capacity(512);
    let mut encoder = BinEncoder::new(&mut bytes);
    encoder.set_max_size(most);
    reply.emit(&mut encoder).ok()?;
    Some(bytes)
}

/// Returns a format error for a damaged query, whose id can still be read. `None` if the packet is
/// a response or has no whole header.
fn unreadable(packet: &[u8]) -> Option<Vec<u8>> {
    let header = packet.get(..HEADER)?;
    let is_response = header[2] & 0x80 != 0;
    let id = u16::from_be_bytes([header[0], header[1]]);
    let reply = Message::error_msg(id, OpCode::Query, ResponseCode::FormErr);
    reply.to_vec().ok().filter(|_| !is_response)
}

/// Fills the answer to one query.
struct Responder<'a> {
    zone: &'a Zone,
    steering: &'a Steering,
    /// The address of the client, or that of its resolver.
    client: IpAddr,
    seed: u64,
    reply: Message,
}

impl Responder<'_> {
    fn respond(&mut self, query: &Message) -> ResponseCode {
        if let Some(edns) = &query.edns
            && let Err(code) = self.edns(edns)
        {
            return code;
        }
        if query.metadata.op_code != OpCode::Query {
            return ResponseCode::NotImp;
        }
        let [question] = &query.queries[..] else {
            return ResponseCode::FormErr;
        };
        let is_ours = self.zone.name.zone_of(question.name());
        let is_transfer = matches!(question.query_type(), RecordType::AXFR | RecordType::IXFR);
        if !is_ours || is_transfer || question.query_class() != DNSClass::IN {
            return ResponseCode::Refused;
        }
        self.reply.metadata.authoritative = true;
        let code = self.records(question);
        if self.reply.answers.is_empty() {
            let soa = self.soa();
            self.reply.add_authority(soa);
        }
        code
    }

    /// Takes the client's network from the query, if its resolver names it (RFC 7871).
    fn edns(&mut self, edns: &Edns) -> Result<(), ResponseCode> {
        let mut own = own_edns();
        let subnet = match edns.option(EdnsCode::Subnet) {
            Some(EdnsOption::Subnet(subnet)) => Some(*subnet),
            _ => None,
        };
        if let Some(subnet) = subnet {
            let is_valid = subnet.scope_prefix() == 0 && is_network(&subnet);
            if !is_valid {
                self.reply.set_edns(own);
                return Err(ResponseCode::FormErr);
            }
            let mut scope = 0;
            if subnet.source_prefix() > 0 {
                self.client = subnet.addr();
                scope = Network::of(subnet.addr())
                    .prefix_length()
                    .min(subnet.source_prefix());
            }
            let used = ClientSubnet::new(subnet.addr(), subnet.source_prefix(), scope);
            own.options_mut().insert(EdnsOption::Subnet(used));
        }
        self.reply.set_edns(own);
        (edns.version() == 0).ok_or(ResponseCode::BADVERS)
    }

    /// Adds the records that the question asks for.
    fn records(&mut self, question: &Query) -> ResponseCode {
        let name = question.name().clone();
        let directory = self.steering.directory();
        // The addresses are a complete answer to ANY (RFC 8482).
        let kinds = match question.query_type() {
            RecordType::ANY => vec![RecordType::A, RecordType::AAAA],
            kind => vec![kind],
        };
        if let Some(alias) = self.acme_alias_of(&name, &directory) {
            let alias = RData::CNAME(CNAME(alias));
            self.reply
                .add_answer(Record::from_rdata(name, ZONE_TTL, alias));
            return ResponseCode::NoError;
        }
        if name != self.zone.name {
            let hosts = nodes(&directory, &self.zone.name, &name);
            let is_console = self.zone.console.as_ref() == Some(&name);
            for kind in kinds {
                if is_console {
                    self.edges(&name, kind);
                } else {
                    let records = addresses(&name, hosts.iter().copied(), kind);
                    self.reply.add_answers(records);
                }
            }
            // A name also exists if a known name lies below it, because NXDOMAIN would deny those
            // names too (RFC 8020).
            let advertised = directory.hosts.iter().filter_map(advertised_name);
            let mut known = advertised.chain(self.zone.console.clone());
            let exists = !hosts.is_empty() || known.any(|known| name.zone_of(&known));
            return if exists {
                ResponseCode::NoError
            } else {
                ResponseCode::NXDomain
            };
        }
        match question.query_type() {
            RecordType::SOA => {
                let soa = self.soa();
                self.reply.add_answer(soa);
            }
            RecordType::NS => self.name_servers(&directory),
            RecordType::HTTPS => self.services(&name),
            _ => {
                for kind in kinds {
                    self.edges(&name, kind);
                }
            }
        }
        ResponseCode::NoError
    }

    /// Returns the CNAME target for `name`, if it is the `_acme-challenge` name of the zone, the
    /// console or a node.
    fn acme_alias_of(&self, name: &Name, directory: &Directory) -> Option<Name> {
        let alias = self.zone.acme_alias.as_ref()?;
        if !name.iter().next()?.eq_ignore_ascii_case(ACME_LABEL) {
            return None;
        }
        let proved = name.base_name();
        let exists = proved == self.zone.name
            || self.zone.console.as_ref() == Some(&proved)
            || !nodes(directory, &self.zone.name, &proved).is_empty();
        exists.then(|| alias.clone())
    }

    /// Adds the addresses of the best edges among those that have an address of this `kind`. Edges
    /// that are further away are left out, because resolvers reorder the records.
    fn edges(&mut self, name: &Name, kind: RecordType) {
        let has_kind = |host: &Host| host.addresses.iter().any(|ip| kind_of(ip) == kind);
        let chosen = self
            .steering
            .choose_among(has_kind, self.client, EDGES_MAX, self.seed);
        let best = chosen.iter().filter(|(.., choice)| choice.is_best);
        let records = addresses(name, best.map(|(_, host, _)| host), kind);
        self.reply.add_answers(records);
    }

    /// Adds HTTPS records (RFC 9460): the edges with their ports and protocols, the best one first.
    fn services(&mut self, name: &Name) {
        let chosen = self
            .steering
            .choose(self.client, None, EDGES_MAX, self.seed);
        for (place, (edge, host, _)) in chosen.iter().enumerate() {
            let Some(target) = node_name(edge.node, &self.zone.name) else {
                continue;
            };
            let service = SVCB::new(place as u16 + 1, target, parameters(host));
            let service = RData::HTTPS(HTTPS(service));
            self.reply
                .add_answer(Record::from_rdata(name.clone(), EDGES_TTL, service));
        }
    }

    fn name_servers(&mut self, directory: &Directory) {
        for (server, host) in servers(directory, &self.zone.name) {
            let record = RData::NS(NS(server.clone()));
            let record = Record::from_rdata(self.zone.name.clone(), ZONE_TTL, record);
            self.reply.add_answer(record);
            for kind in [RecordType::A, RecordType::AAAA] {
                self.reply.add_additionals(addresses(&server, [host], kind));
            }
        }
    }

    fn soa(&self) -> Record {
        let directory = self.steering.directory();
        let first = servers(&directory, &self.zone.name).next();
        let server = first.map_or_else(|| self.zone.name.clone(), |(server, _)| server);
        let contact = self.zone.name.prepend_label("hostmaster");
        let contact = contact.unwrap_or_else(|_| self.zone.name.clone());
        // No secondary server copies this zone, so the serial and the timers for secondaries are
        // constant.
        let soa = SOA::new(server, contact, 1, 3_600, 600, 86_400, EDGES_TTL);
        Record::from_rdata(self.zone.name.clone(), EDGES_TTL, RData::SOA(soa))
    }
}

/// Whether all bits of the address after its prefix are zero.
fn is_network(subnet: &ClientSubnet) -> bool {
    let (bits, address) = match subnet.addr() {
        IpAddr::V4(v4) => (32, u128::from(v4.to_bits()) << 96),
        IpAddr::V6(v6) => (128, v6.to_bits()),
    };
    let rest = address
        .checked_shl(subnet.source_prefix().into())
        .unwrap_or(0);
    subnet.source_prefix() <= bits && rest == 0
}

/// The host name of a node in the zone, such as `n7.chat.example.org` for node 7.
fn node_name(node: NodeId, zone: &Name) -> Option<Name> {
    zone.prepend_label(format!("n{node}")).ok()
}

/// The host name in a node's `advertise`.
fn advertised_name(host: &Host) -> Option<Name> {
    domain_name(&host.name).ok()
}

/// The nodes that `name` refers to: the one whose [`node_name`] it is, or those that advertise it.
fn nodes<'a>(directory: &'a Directory, zone: &Name, name: &Name) -> Vec<&'a Host> {
    let nodes = directory.edges.iter().zip(&directory.hosts);
    let named = nodes.filter(|(edge, host)| {
        node_name(edge.node, zone).as_ref() == Some(name)
            || advertised_name(host).as_ref() == Some(name)
    });
    named.map(|(_, host)| host).take(EDGES_MAX).collect()
}

/// The name servers of the zone: first one node from each region, then the others.
fn servers<'a>(directory: &'a Directory, zone: &Name) -> impl Iterator<Item = (Name, &'a Host)> {
    let nodes = directory.edges.iter().zip(&directory.hosts);
    let serving: Vec<_> = nodes.filter(|(_, host)| host.serves_dns).collect();
    let is_first = |at: usize| {
        let region = serving[at].0.region;
        serving[..at].iter().all(|(edge, _)| edge.region != region)
    };
    let (firsts, others): (Vec<usize>, Vec<usize>) =
        (0..serving.len()).partition(|at| is_first(*at));
    let order = firsts.into_iter().chain(others).map(|at| serving[at]);
    let named = order.filter_map(|(edge, host)| Some((node_name(edge.node, zone)?, host)));
    named.take(SERVERS_MAX).collect::<Vec<_>>().into_iter()
}

fn kind_of(address: &IpAddr) -> RecordType {
    match address {
        IpAddr::V4(_) => RecordType::A,
        IpAddr::V6(_) => RecordType::AAAA,
    }
}

/// The addresses of edges as records of one kind. Edges can share an address, but an answer has no
/// record twice (RFC 2181, 5).
fn addresses<'a>(
    name: &Name,
    hosts: impl IntoIterator<Item = &'a Host>,
    kind: RecordType,
) -> Vec<Record> {
    let mut seen = BTreeSet::new();
    let all = hosts.into_iter().flat_map(|host| &host.addresses);
    all.filter(|address| kind_of(address) == kind && seen.insert(**address))
        .map(|address| match *address {
            IpAddr::V4(v4) => RData::A(A(v4)),
            IpAddr::V6(v6) => RData::AAAA(AAAA(v6)),
        })
        .map(|data| Record::from_rdata(name.clone(), EDGES_TTL, data))
        .collect()
}

/// The parameters of an edge's HTTPS record: its protocols, port and addresses, ordered by the
/// numbers of their keys.
fn parameters(host: &Host) -> Vec<(SvcParamKey, SvcParamValue)> {
    let protocols = Alpn(vec![String::from_utf8_lossy(ALPN_CLIENT).into_owned()]);
    let (mut v4, mut v6) = (Vec::new(), Vec::new());
    for address in &host.addresses {
        match *address {
            IpAddr::V4(address) => v4.push(A(address)),
            IpAddr::V6(address) => v6.push(AAAA(address)),
        }
    }
    let mut parameters = vec![
        (SvcParamKey::Alpn, SvcParamValue::Alpn(protocols)),
        (SvcParamKey::Port, SvcParamValue::Port(host.port)),
    ];
    if !v4.is_empty() {
        parameters.push((SvcParamKey::Ipv4Hint, SvcParamValue::Ipv4Hint(IpHint(v4))));
    }
    if !v6.is_empty() {
        parameters.push((SvcParamKey::Ipv6Hint, SvcParamValue::Ipv6Hint(IpHint(v6))));
    }
    parameters
}

#[cfg(test)]
mod tests;
