//! Checks the names by which clients find this node, and the certificate for those names.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::Duration;

use folkmoot_cluster::environment::{Clock, SystemClock};
use folkmoot_node_core::boot::Running;
use folkmoot_node_core::config::Config;
use folkmoot_ops::Kind;
use tokio::net::lookup_host;
use tokio::time::timeout;

use super::Check;

const WAIT: Duration = Duration::from_secs(5);
const DAY: Duration = Duration::from_secs(24 * 3_600);

/// Returns the host of the `url` setting, or else the host that the node advertises.
fn public_host(running: &Running, config: &Config) -> String {
    let url = config.optional("url").and_then(|url| url.parse().ok());
    let host = url.and_then(|url: reqwest::Url| url.host_str().map(str::to_owned));
    let host = host.unwrap_or_else(|| running.at.advertise.host());
    host.trim_matches(['[', ']']).to_owned()
}

async fn addresses_of(host: &str) -> Vec<IpAddr> {
    let found = timeout(WAIT, lookup_host((host, 0))).await;
    let found = found.into_iter().flatten().flatten();
    found.map(|addr| addr.ip()).collect()
}

/// Checks that this node's host names resolve, and that `dns_zone`, if set, is delegated.
pub(super) async fn resolve(running: &Running, config: &Config) -> Vec<Check> {
    let mut hosts = vec![public_host(running, config), running.at.advertise.host()];
    hosts.dedup();
    hosts.retain(|host| host.parse::<IpAddr>().is_err());
    let mut checks = Vec::new();
    for host in hosts {
        checks.push(match addresses_of(&host).await.first() {
            Some(ip) => Check::good("names", format!("{host} leads to {ip}")),
            None => Check::bad("names", format!("{host} has no address"))
                .so("nobody finds this node by that name")
                .next(format!("add an A or AAAA record for {host}")),
        });
    }
    if let Some(zone) = config.optional("dns_zone") {
        checks.push(delegation(running, zone).await);
    }
    checks
}

/// Checks that the DNS zone is delegated to the cluster: only then does this machine's resolver
/// return addresses of nodes for it.
async fn delegation(running: &Running, zone: &str) -> Check {
    let found = addresses_of(zone).await;
    let view = &running.node.cluster.view;
    let placement = view.placement();
    let mut of_nodes = placement.nodes().flat_map(|(id, _)| view.addresses(id));
    match of_nodes.any(|addr| found.contains(&addr.ip())) {
        true => Check::good("names", format!("{zone} leads to nodes of this cluster")),
        false => Check::bad("names", format!("{zone} leads to no node of this cluster"))
            .so("clients do not find their nearest node")
            .next(format!("dig +trace {zone} NS")),
    }
}

pub(super) async fn certificate(running: &Running, config: &Config) -> Check {
    const NAME: &str = "certificate";
    const REFUSED: &str = "browsers warn, and apps refuse to connect";
    let state = running.certificate_state();
    if running.identity.kind == Kind::Development && state.source == "self-signed" {
        return Check::good(NAME, "self-signed, which suits a development cluster");
    }
    let is_behind_proxy = config.optional("proxies").is_some() || config.is_set("local_http");
    if state.source == "self-signed" && is_behind_proxy && config.optional("url").is_some() {
        let finding = "self-signed, which browsers do not see: they come through a proxy or over `local_http`";
        return Check::good(NAME, finding);
    }
    if state.source == "self-signed" {
        let check = Check::warning(NAME, "the node has signed its certificate itself");
        return check
            .so(REFUSED)
            .next("give `url` a public name and leave `acme` on, or set `certificate`");
    }
    let host = public_host(running, config);
    if let Err(error) = connect_as_client(&host, running.at.listen).await {
        let why = error.root_cause();
        let check = Check::bad(NAME, format!("a client for {host} refuses it: {why}"));
        let next =
            format!("get a valid certificate for {host}, and put its whole chain into the file");
        return check.so(REFUSED).next(next);
    }
    let left = state
        .ends
        .saturating_sub(Duration::from_millis(SystemClock.wall_ms()));
    let days = left.as_secs() / DAY.as_secs();
    Check::good(NAME, format!("valid for {host}, for {days} more days"))
}

/// Connects to the node's own socket as a client of `host`, which checks the certificate's name,
/// chain and validity against this machine's root certificates.
async fn connect_as_client(host: &str, mut listen: SocketAddr) -> anyhow::Result<()> {
    if listen.ip().is_unspecified() {
        listen.set_ip(Ipv4Addr::LOCALHOST.into());
    }
    let authority = match host.parse() {
        Ok(ip) => SocketAddr::new(ip, listen.port()).to_string(),
        Err(_) => format!("{host}:{}", listen.port()),
    };
    let http = reqwest::Client::builder().no_proxy().timeout(WAIT);
    let http = http.resolve(host, listen).build()?;
    http.get(format!("https://{authority}/livez"))
        .send()
        .await?;
    Ok(())
}
