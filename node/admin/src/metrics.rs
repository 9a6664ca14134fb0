//! Collects the values of all metrics. `catalog.rs` has their names and descriptions.

mod archive;
mod calls;
mod cases;
mod catalog;
mod health;
mod histograms;
mod push;
#[cfg(test)]
mod reference;

use folkmoot_consensus::SnapshotStats;
use folkmoot_edge::EdgeStats;
use folkmoot_gossip::Refused;
use folkmoot_node_core::boot::Running;
use folkmoot_node_core::node::Node;
use folkmoot_transport::NodeTcp;
use folkmoot_wire::ShardId;
use metrics::{counter, gauge};
use metrics_exporter_prometheus::PrometheusBuilder;

use catalog::{
    ACCOUNTS_CREATED, ACTIVE_GROUPS, AUDIT_WAITING, CLOCK_OFF, COPIES_DIVERGED, DELIVERIES,
    ENTRIES_DAMAGED, FOLLOW_STREAMS, GAPS, GOSSIP_PACKETS, GOSSIP_REFUSED, GREETINGS_WAITING,
    GROUPS_MOVED, HANDSHAKES_WAITING, JOURNAL_BYTES, LEASES_ENDED, MEMBERS, MEMORY_ABROAD_BYTES,
    ONLINE, PAGE_BYTES, PAGES_WAITING, PUSHES_LOST, QUEUE_BYTES, REFUSED, REQUESTS, ROW_BYTES,
    ROW_FOUND, ROW_SESSIONS, ROWS_GONE, SEQUENCER_REFUSED, SESSIONS, SHARD_APPLIED,
    SHARD_FOLLOWERS, SHARD_LEADERS, SHARD_LEADS, SHARD_TERM, SHARD_WATERMARK, SIGN_IN_FAILURES,
    SIGNAL_FRAMES, SIGNALS, SLOWED, SNAPSHOT_BYTES, SNAPSHOTS, STALE_APPENDS, STORE_BYTES,
    TCP_BYTES, TCP_STREAMS, TENTATIVE, TENTATIVE_DONE, TUNNEL_BYTES, TUNNEL_STREAMS, TUNNELS,
    UNREADABLE, VOTER_LAG,
};

/// The current metrics of a node, as Prometheus text.
pub async fn render(running: &Running) -> String {
    let findings = crate::findings::for_alerts(running).await;
    let open_cases = cases::count(running).await;
    let stats = running.node.edge.stats();
    let mut text = scrape(|| {
        catalog::describe();
        observe(&running.node);
        observe_edge(&stats);
        observe_tcp(&running.tcp);
        gauge!(AUDIT_WAITING).set(running.audit.waiting() as f64);
        for (reason, count) in running.sign_in.tally.failures() {
            counter!(SIGN_IN_FAILURES, "reason" => reason).absolute(count);
        }
        counter!(ACCOUNTS_CREATED).absolute(running.sign_in.tally.accounts());
        archive::observe(running);
        calls::observe(running);
        push::observe(&running.node);
        cases::observe(open_cases);
        health::observe(running);
        health::observe_findings(&findings);
    });
    histograms::append(&mut text, &stats);
    text
}

/// Renders the metrics that `observe` sets. Each scrape uses a new, empty recorder. Otherwise a
/// removed replica would keep its last values, and the counters of a new replica would not rise
/// until they passed those of its predecessor.
fn scrape(observe: impl FnOnce()) -> String {
    let recorder = PrometheusBuilder::new().build_recorder();
    metrics::with_local_recorder(&recorder, observe);
    recorder.handle().render()
}

/// Sets the metrics of the cluster.
fn observe(node: &Node) {
    let status = node.cluster.status();
    let figures = node.cluster.figures();
    let journal_bytes = node.cluster.journal.approximate_bytes();
    gauge!(JOURNAL_BYTES).set(journal_bytes as f64);
    gauge!(STORE_BYTES).set((node.cluster.store.approximate_bytes() + journal_bytes) as f64);
    gauge!(MEMORY_ABROAD_BYTES).set(node.cluster.memory.bytes() as f64);
    gauge!(LEASES_ENDED).set(figures.expired_leases as f64);
    gauge!(TENTATIVE).set(figures.tentative as f64);
    for (what, count) in figures.tentative_counts {
        counter!(TENTATIVE_DONE, "what" => what).absolute(count);
    }
    let (found, mended) = node.cluster.reads.damaged.counts();
    counter!(ENTRIES_DAMAGED, "kind" => "found").absolute(found);
    counter!(ENTRIES_DAMAGED, "kind" => "mended").absolute(mended);
    for shard in &status.shards {
        let label = shard.shard.to_string();
        gauge!(SHARD_WATERMARK, "shard" => label.clone()).set(shard.followed as f64);
        gauge!(SHARD_FOLLOWERS, "shard" => label.clone()).set(f64::from(shard.followers));
        if shard.voter {
            let leads = f64::from(u8::from(shard.leader == status.node));
            gauge!(SHARD_APPLIED, "shard" => label.clone()).set(shard.last_applied as f64);
            gauge!(SHARD_LEADS, "shard" => label.clone()).set(leads);
            gauge!(SHARD_TERM, "shard" => label.clone()).set(shard.term as f64);
            observe_voter(node, ShardId(shard.shard), &label);
        }
        observe_feed(node, ShardId(shard.shard), label);
    }
    if let Some(off) = node.cluster.clock_off_ms() {
        gauge!(CLOCK_OFF).set(off as f64 / 1_000.0);
    }
    gauge!(ONLINE).set(figures.online as f64);
    observe_gossip(node);
    observe_tunnels(node);
}

fn observe_voter(node: &Node, shard: ShardId, label: &str) {
    let Some(voter) = node.cluster.replica(shard) else {
        return;
    };
    let label = || label.to_owned();
    counter!(SHARD_LEADERS, "shard" => label()).absolute(voter.leadership.changes());
    counter!(ROWS_GONE, "shard" => label(), "kind" => "collected").absolute(voter.collected());
    for (kind, count) in voter.moves.all() {
        counter!(GROUPS_MOVED, "shard" => label(), "kind" => kind).absolute(count);
    }
    counter!(STALE_APPENDS, "shard" => label()).absolute(voter.raft.stale_appends());
    counter!(SEQUENCER_REFUSED, "shard" => label()).absolute(voter.refused());
    observe_snapshots(&voter.raft.snapshots(), label);
    for (node, behind) in voter.behind() {
        let voter = node.0.to_string();
        gauge!(VOTER_LAG, "shard" => label(), "voter" => voter).set(behind as f64);
    }
}

fn observe_snapshots(of: &SnapshotStats, label: impl Fn() -> String) {
    for (kind, count) in [
        ("sent", of.sent),
        ("installed", of.installed),
        ("refused", of.refused),
    ] {
        counter!(SNAPSHOTS, "shard" => label(), "kind" => kind).absolute(count);
    }
    for (kind, bytes) in [
        ("sent", of.bytes_sent),
        ("received", of.bytes_received),
        ("spared", of.bytes_spared),
    ] {
        counter!(SNAPSHOT_BYTES, "shard" => label(), "kind" => kind).absolute(bytes);
    }
}

fn observe_feed(node: &Node, shard: ShardId, label: String) {
    if let Some(feed) = node.cluster.feed(shard) {
        counter!(PUSHES_LOST, "shard" => label.clone()).absolute(feed.status().borrow().lost);
    }
    // Without a follower, report the counters as 0, because an alert cannot detect an increase in a
    // series that has only just appeared.
    let follower = node.cluster.follower(shard);
    let status = follower
        .map(|follower| follower.status())
        .unwrap_or_default();
    counter!(COPIES_DIVERGED, "shard" => label.clone()).absolute(status.diverged);
    counter!(FOLLOW_STREAMS, "shard" => label.clone()).absolute(status.streams);
    counter!(ROWS_GONE, "shard" => label.clone(), "kind" => "deleted").absolute(status.gone);
    let rows = status.rows;
    counter!(ROW_SESSIONS, "shard" => label.clone()).absolute(rows.sessions);
    counter!(ROW_BYTES, "shard" => label.clone()).absolute(rows.bytes);
    let found = |kind: &'static str| counter!(ROW_FOUND, "shard" => label.clone(), "kind" => kind);
    found("brought").absolute(rows.rows);
    found("wrong").absolute(rows.wrong);
}

fn observe_edge(stats: &EdgeStats) {
    gauge!(SESSIONS, "transport" => "quic").set(stats.sessions_quic as f64);
    gauge!(SESSIONS, "transport" => "websocket").set(stats.sessions_websocket as f64);
    gauge!(ACTIVE_GROUPS).set(stats.active_groups as f64);
    gauge!(QUEUE_BYTES).set(stats.queue_bytes as f64);
    counter!(DELIVERIES).absolute(stats.delivered);
    counter!(GAPS).absolute(stats.gaps);
    counter!(SIGNALS).absolute(stats.signals);
    counter!(SIGNAL_FRAMES, "result" => "sent").absolute(stats.signal_frames);
    counter!(SIGNAL_FRAMES, "result" => "dropped").absolute(stats.dropped_signal_frames);
    gauge!(PAGE_BYTES).set(stats.page_bytes as f64);
    gauge!(PAGES_WAITING).set(stats.pages_waiting as f64);
    gauge!(GREETINGS_WAITING).set(stats.greetings_waiting as f64);
    gauge!(HANDSHAKES_WAITING).set(stats.handshakes_waiting as f64);
    counter!(REQUESTS).absolute(stats.requests);
    counter!(SLOWED).absolute(stats.slowed_requests);
    for (what, count) in [
        ("token", stats.refused_tokens),
        ("session", stats.refused_sessions),
        ("greeting", stats.refused_greetings),
        ("handshake", stats.refused_handshakes),
        ("request", stats.too_many_requests),
        ("history", stats.refused_pages),
        ("slow_consumer", stats.slow_consumers),
        ("bad_frame", stats.bad_frames),
    ] {
        counter!(REFUSED, "what" => what).absolute(count);
    }
    let reasons = ["other", "no_key", "damaged", "signature"];
    for (reason, count) in reasons.into_iter().zip(stats.unreadable_messages) {
        counter!(UNREADABLE, "reason" => reason).absolute(count);
    }
}

fn observe_tcp(tcp: &NodeTcp) {
    let traffic = tcp.traffic();
    gauge!(TCP_STREAMS).set(tcp.streams() as f64);
    counter!(TCP_BYTES, "direction" => "in").absolute(traffic.wire_received);
    counter!(TCP_BYTES, "direction" => "out").absolute(traffic.wire_sent);
}

fn observe_tunnels(node: &Node) {
    let tunnels = node.cluster.peers.tunnels();
    let reached = tunnels.reached().len() as u64;
    for (role, count) in [
        ("reached", reached),
        ("passed_on", tunnels.passing()),
        ("served", tunnels.serving()),
    ] {
        gauge!(TUNNELS, "role" => role).set(count as f64);
    }
    let (streams, bytes) = tunnels.passed();
    counter!(TUNNEL_STREAMS).absolute(streams);
    counter!(TUNNEL_BYTES).absolute(bytes);
}

fn observe_gossip(node: &Node) {
    let members = node.cluster.view.members();
    for (name, state) in [
        ("alive", folkmoot_gossip::MemberState::Alive),
        ("suspect", folkmoot_gossip::MemberState::Suspect),
        ("dead", folkmoot_gossip::MemberState::Dead),
        ("left", folkmoot_gossip::MemberState::Left),
        ("draining", folkmoot_gossip::MemberState::Draining),
    ] {
        let count = members
            .iter()
            .filter(|member| member.state == state)
            .count();
        gauge!(MEMBERS, "state" => name).set(count as f64);
    }
    if let Some(gossip) = &node.cluster.gossip {
        let stats = gossip.stats();
        counter!(GOSSIP_PACKETS, "direction" => "in").absolute(stats.packets_in);
        counter!(GOSSIP_PACKETS, "direction" => "out").absolute(stats.packets_out);
        for reason in Refused::ALL {
            let count = stats.refused.get(&reason).copied().unwrap_or(0);
            counter!(GOSSIP_REFUSED, "reason" => reason.name()).absolute(count);
        }
    }
}

#[cfg(test)]
mod tests;
