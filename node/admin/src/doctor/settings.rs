//! Finds settings that suit a laptop and endanger a server.

use folkmoot_node_core::boot::Running;
use folkmoot_node_core::config::Config;
use folkmoot_ops::Kind;

use super::check::Check;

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
    let nodes = running.node.cluster.view.placement().nodes().count();
    if nodes > 1 && config.optional("s3_bucket").is_none() {
        let check = Check::warning(NAME, "each uploaded file has one copy");
        let check = check.so("the files of a node are lost with its disk");
        checks.push(check.next("set `s3_bucket` on all nodes"));
    }
    if checks.is_empty() {
        checks.push(Check::good(NAME, "no risky setting"));
    }
    checks
}
