//! The checks of `folkmoot doctor`: the findings of the cluster, and probes of this node and its
//! machine. Each result states its consequence and how to fix it.

mod machine;
mod names;
mod ports;
mod settings;

use folkmoot_node_core::boot::{AWAITS_OWNER, Running};
use folkmoot_ops::api::status::DoctorCheck as Check;
use folkmoot_wire::limits;

use crate::findings::{self, Area, Finding, Severity};
pub(crate) use ports::answer_probes;

/// Runs all checks. Those that wait for the network run at the same time.
pub(crate) async fn examine(running: &Running, has_admin_login: bool) -> Vec<Check> {
    let config = &running.config;
    let (findings, ports, names, certificate, disk) = tokio::join!(
        findings::known_anywhere(running),
        ports::check(running),
        names::resolve(running, config),
        names::certificate(running, config),
        machine::disk(running),
    );
    let me = Some(running.identity.node);
    let mut checks = Vec::new();
    if running.awaits_owner() {
        checks.push(Check::bad("cluster", AWAITS_OWNER));
    } else if !findings.iter().any(|finding| finding.area == Area::Outage) {
        checks.push(Check::good(
            "cluster",
            "this node is ready and reaches all others",
        ));
    }
    checks.extend(findings.iter().map(|finding| of_finding(finding, me)));
    checks.push(clock(running));
    checks.extend(ports);
    checks.extend(names);
    let is_known = |finding: &Finding| finding.area == Area::Certificate && finding.node == me;
    if certificate.is_bad() || !findings.iter().any(is_known) {
        checks.push(certificate);
    }
    checks.extend(disk);
    if running.bucket.last() == Some(Ok(())) {
        checks.push(Check::good("bucket", "`s3_bucket` works on this node"));
    }
    checks.push(machine::open_files(config.sessions().unwrap_or(0)));
    checks.extend(settings::check(running, config, has_admin_login));
    checks
}

/// Converts a finding to a check of `doctor`. `me` is the id of the examined node.
pub(crate) fn of_finding(finding: &Finding, me: Option<u32>) -> Check {
    let name = match finding.area {
        Area::Outage | Area::Nodes => "cluster",
        Area::Clock => "clock",
        Area::Disk => "disk",
        Area::Certificate => "certificate",
        Area::Bucket => "bucket",
        Area::Backup => "backup",
        Area::Archive => "archive",
        Area::Connections => "connections",
        Area::Setup => "setup",
    };
    let mut text = finding.phrase();
    text.extend(finding.detail.iter().map(|detail| format!(": {detail}")));
    let check = match finding.severity {
        // Use `bad` only for a fault of this node or an outage, because that is how scripts
        // interpret it.
        Severity::Critical if finding.area == Area::Outage || finding.node == me => {
            Check::bad(name, text)
        }
        Severity::Critical => Check::critical(name, text),
        // An outage finding about this node means that it is not ready.
        _ if finding.area == Area::Outage && finding.node == me => Check::bad(name, text),
        Severity::Warning => Check::warning(name, text),
        Severity::Advice | Severity::Good => Check::advice(name, text),
    };
    match finding.command.as_deref() {
        Some(command) => check.so(&finding.meaning).next(command),
        None => check.so(&finding.meaning),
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
