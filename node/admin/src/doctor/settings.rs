//! Finds settings that are fine on a laptop but risky on a server.

use std::net::SocketAddr;

use folkmoot_node_core::boot::Running;
use folkmoot_node_core::config::Config;
use folkmoot_ops::Kind;

use super::Check;

const NAME: &str = "settings";

pub(super) fn check(running: &Running, config: &Config, has_login: bool) -> Vec<Check> {
    let is_cluster = running.identity.kind == Kind::Cluster;
    let mut checks = Vec::new();
    if !has_login && is_cluster {
        let check = Check::warning(NAME, "the admin API has no login");
        let check = check.so("every program on this machine operates the cluster");
        checks.push(check.next("set admin_login = \"on\""));
    }
    if config.text("sign_in_by_name") == "anywhere" {
        let check = Check::bad(NAME, "the app signs users in by their name alone");
        let check = check.so("whoever reaches this node signs in as anybody");
        checks.push(check.next("remove `sign_in_by_name`, and set `url` or `login_url`"));
    }
    if running.calls.is_some() && has_only_local_calls(config, running.at.advertise.addr) {
        let check = Check::warning(NAME, "this node offers calls at a loopback address");
        let check = check.so("calls from other machines ring, and then do not connect");
        checks.push(check.next("set `listen` and `calls_address` to a public UDP port"));
    }
    if checks.is_empty() {
        checks.push(Check::good(NAME, "no risky setting"));
    }
    checks
}

/// Whether people open the app from other machines while all addresses for calls are loopback
/// addresses, which they cannot reach.
fn has_only_local_calls(config: &Config, advertised: SocketAddr) -> bool {
    let mut addresses = config.calls_addresses().unwrap_or_default();
    if addresses.is_empty() {
        addresses.push(advertised);
    }
    let is_public = matches!(config.url(), Ok(Some(url)) if !url.is_loopback());
    is_public && addresses.iter().all(|address| address.ip().is_loopback())
}

#[cfg(test)]
mod tests;
