//! The checks of `folkmoot doctor`: what is wrong with this node and its machine, what follows from
//! it, and what repairs it.

mod check;
mod machine;
mod names;
mod ports;
mod settings;

use folkmoot_node_core::boot::Running;
use folkmoot_node_core::config::Config;
use folkmoot_wire::limits;

use crate::health::Health;
pub(crate) use check::Check;
pub(crate) use ports::answer_probes;

/// Runs all checks. Those that wait for the network run at the same time.
pub(crate) async fn examine(
    running: &Running,
    config: &Config,
    has_admin_login: bool,
) -> Vec<Check> {
    let (ports, names, certificate, disk) = tokio::join!(
        ports::check(running),
        names::resolve(running, config),
        names::certificate(running, config),
        machine::disk(running),
    );
    let mut checks = vec![cluster(running), clock(running)];
    checks.extend(ports);
    checks.extend(names);
    checks.push(certificate);
    checks.extend(disk);
    checks.push(machine::open_files());
    checks.extend(settings::check(running, config, has_admin_login));
    checks
}

fn cluster(running: &Running) -> Check {
    let problems = Health::of(running).problems();
    match problems.is_empty() {
        true => Check::good("cluster", "this node is ready and reaches all others"),
        false => Check::bad("cluster", problems.join("; "))
            .so("groups may wait, or stop with the next loss")
            .next("folkmoot node ls"),
    }
}

fn clock(running: &Running) -> Check {
    let Some(off_ms) = running.node.cluster.clock_off_ms() else {
        return Check::unknown("clock", "too few other nodes answer to compare the clock");
    };
    let finding = format!("the clock is {off_ms} ms ahead of the other nodes");
    match off_ms.unsigned_abs() > limits::CLOCK_OFF_MS {
        false => Check::good("clock", finding),
        true => Check::bad("clock", finding)
            .so("the node serves no clients and leads no shards")
            .next("sudo timedatectl set-ntp true"),
    }
}
