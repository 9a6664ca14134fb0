//! The names, descriptions and sources of all metrics.

mod archive;
mod calls;
mod cases;
mod health;
mod histograms;
mod push;

use folkmoot_consensus::SnapshotStats;
use folkmoot_gossip::Refused;
use folkmoot_node_core::boot::Running;
use folkmoot_node_core::node::Node;
use folkmoot_transport::NodeTcp;
use folkmoot_wire::ShardId;
use metrics::{counter, describe_counter, describe_gauge, gauge};
use metrics_exporter_prometheus::PrometheusBuilder;

use folkmoot_edge::EdgeStats;

const SESSIONS: &str = "folkmoot_sessions";
const ACTIVE_GROUPS: &str = "folkmoot_active_groups";
const QUEUE_BYTES: &str = "folkmoot_session_queue_bytes";
const DELIVERIES: &str = "folkmoot_deliveries_total";
const GAPS: &str = "folkmoot_gaps_total";
const PAGE_BYTES: &str = "folkmoot_history_page_bytes";
const PAGES_WAITING: &str = "folkmoot_history_pages_waiting";
const ONLINE: &str = "folkmoot_online_users";
const GREETINGS_WAITING: &str = "folkmoot_greetings_waiting";
const HANDSHAKES_WAITING: &str = "folkmoot_handshakes_waiting";
const REQUESTS: &str = "folkmoot_requests_total";
const SLOWED: &str = "folkmoot_requests_slowed_total";
const REFUSED: &str = "folkmoot_refused_total";
const UNREADABLE: &str = "folkmoot_unreadable_messages_total";
const SHARD_APPLIED: &str = "folkmoot_shard_applied_index";
const SHARD_WATERMARK: &str = "folkmoot_shard_watermark";
const SHARD_FOLLOWERS: &str = "folkmoot_shard_followers";
const SHARD_LEADS: &str = "folkmoot_shard_leads";
const SHARD_TERM: &str = "folkmoot_shard_term";
const SHARD_LEADERS: &str = "folkmoot_shard_leader_changes_total";
const STALE_APPENDS: &str = "folkmoot_shard_stale_appends_refused_total";
const SEQUENCER_REFUSED: &str = "folkmoot_sequencer_refused_total";
const VOTER_LAG: &str = "folkmoot_shard_voter_lag";
const PUSHES_LOST: &str = "folkmoot_follow_pushes_lost_total";
const COPIES_DIVERGED: &str = "folkmoot_copies_diverged_total";
const ENTRIES_DAMAGED: &str = "folkmoot_damaged_entries_total";
const FOLLOW_STREAMS: &str = "folkmoot_follow_streams_total";
const ROW_SESSIONS: &str = "folkmoot_reconcile_sessions_total";
const ROW_BYTES: &str = "folkmoot_reconcile_bytes_total";
const ROW_FOUND: &str = "folkmoot_reconcile_rows_total";
const ROWS_GONE: &str = "folkmoot_tombstones_total";
const GROUPS_MOVED: &str = "folkmoot_group_moves_total";
const MEMBERS: &str = "folkmoot_gossip_members";
const GOSSIP_PACKETS: &str = "folkmoot_gossip_packets_total";
const GOSSIP_REFUSED: &str = "folkmoot_gossip_refused_total";
const CLOCK_OFF: &str = "folkmoot_clock_off_seconds";
const LEASES_ENDED: &str = "folkmoot_shards_not_served";
const SNAPSHOTS: &str = "folkmoot_snapshots_total";
const SNAPSHOT_BYTES: &str = "folkmoot_snapshot_bytes_total";
const AUDIT_WAITING: &str = "folkmoot_audit_waiting_entries";
const SIGN_IN_FAILURES: &str = "folkmoot_sign_in_failures_total";
const ACCOUNTS_CREATED: &str = "folkmoot_accounts_created_total";
const TENTATIVE: &str = "folkmoot_tentative_messages";
const TENTATIVE_DONE: &str = "folkmoot_tentative_messages_total";
const TUNNELS: &str = "folkmoot_tunnels";
const TUNNEL_STREAMS: &str = "folkmoot_tunnel_streams_total";
const TUNNEL_BYTES: &str = "folkmoot_tunnel_bytes_total";
const TCP_STREAMS: &str = "folkmoot_tcp_streams";
const TCP_BYTES: &str = "folkmoot_tcp_bytes_total";
const JOURNAL_BYTES: &str = "folkmoot_journal_bytes";
const STORE_BYTES: &str = "folkmoot_store_bytes";

/// The current metrics of a node, as Prometheus text.
pub async fn render(running: &Running) -> String {
    let findings = crate::findings::for_alerts(running).await;
    let open_cases = cases::count(running).await;
    let stats = running.node.edge.stats();
    let mut text = scrape(|| {
        describe();
        observe(&running.node);
        observe_edge(&stats);
        observe_tcp(&running.tcp);
        gauge!(AUDIT_WAITING).set(running.audit.waiting() as f64);
        for (reason, count) in running.sign_in.tally.failures() {
            counter!(SIGN_IN_FAILURES, "reason" => reason).absolute(count);
        }
        counter!(ACCOUNTS_CREATED).absolute(running.sign_in.tally.accounts());
        archive::observe(&running.node);
        calls::observe(running);
        push::observe(&running.node);
        cases::observe(open_cases);
        health::observe(running);
        health::observe_findings(&findings);
    });
    histograms::append(&mut text, &stats);
    text
}

/// Renders what `observe` sets. Each scrape starts without series: otherwise a replica that left
/// would keep its last values, and the counters of a new one would not rise before they pass those
/// of its predecessor.
fn scrape(observe: impl FnOnce()) -> String {
    let recorder = PrometheusBuilder::new().build_recorder();
    metrics::with_local_recorder(&recorder, observe);
    recorder.handle().render()
}

/// Describes each metric.
fn describe() {
    describe_gauge!(SESSIONS, "connected clients, by transport");
    describe_gauge!(ACTIVE_GROUPS, "groups that clients of this node have open");
    describe_gauge!(QUEUE_BYTES, "bytes that wait to be sent to clients");
    describe_counter!(DELIVERIES, "frames with entries sent to clients");
    describe_counter!(
        GAPS,
        "gaps reported to clients, because their queue was full or this node had missed entries"
    );
    describe_gauge!(PAGE_BYTES, "bytes of history on their way to clients");
    describe_gauge!(PAGES_WAITING, "history requests that wait for memory");
    describe_gauge!(
        HANDSHAKES_WAITING,
        "TCP connections that wait for their TLS handshake, because many clients connect at once"
    );
    describe_gauge!(
        GREETINGS_WAITING,
        "sessions that wait for their welcome, because many clients connect at once"
    );
    describe_gauge!(
        ONLINE,
        "users connected anywhere, counted for the shards that this node leads"
    );
    describe_counter!(
        SIGN_IN_FAILURES,
        "refused passwords and passkeys, by reason"
    );
    describe_counter!(ACCOUNTS_CREATED, "accounts that this node has created");
    describe_counter!(REQUESTS, "requests from clients");
    describe_counter!(
        SLOWED,
        "requests that waited because their user exceeded work_ms"
    );
    describe_counter!(
        REFUSED,
        "refused requests and ended sessions, by what was refused or why"
    );
    describe_counter!(
        UNREADABLE,
        "encrypted messages that devices should read and cannot, as they report it"
    );
    describe_gauge!(
        SHARD_APPLIED,
        "last applied log index of a shard on which this node votes"
    );
    describe_gauge!(
        SHARD_WATERMARK,
        "version up to which this node has all data of the shard"
    );
    describe_gauge!(
        SHARD_FOLLOWERS,
        "nodes that follow the shard through this one"
    );
    describe_gauge!(SHARD_LEADS, "1 if this node leads the shard");
    describe_gauge!(SHARD_TERM, "Raft term of a shard on which this node votes");
    describe_counter!(
        SHARD_LEADERS,
        "changes of the leader or of its term, in a shard on which this node votes"
    );
    describe_counter!(
        STALE_APPENDS,
        "messages rejected because they came from a former leader"
    );
    describe_gauge!(
        VOTER_LAG,
        "log entries that a voter lacks, in a shard that this node leads; 0 in other shards"
    );
    describe_counter!(
        PUSHES_LOST,
        "updates that did not fit the queue of a follower, so that it fetched them"
    );
    describe_counter!(
        COPIES_DIVERGED,
        "copies discarded because their history differed from their source"
    );
    describe_counter!(
        ENTRIES_DAMAGED,
        "corrupt entries in the store, by kind: found by a read, or mended from another node"
    );
    describe_counter!(FOLLOW_STREAMS, "streams opened to follow a shard");
    describe_counter!(
        ROW_SESSIONS,
        "comparisons of the rows of a copy with its source"
    );
    describe_counter!(ROW_BYTES, "bytes sent and received for these comparisons");
    describe_counter!(
        ROW_FOUND,
        "rows corrected by these comparisons, by kind: brought from the source, or wrong in the copy"
    );
    describe_counter!(
        SEQUENCER_REFUSED,
        "commands refused with `busy` because the shard leader was overloaded"
    );
    describe_counter!(
        ROWS_GONE,
        "tombstones deleted by this node, by kind: collected as shard leader, or deleted as follower"
    );
    describe_counter!(
        GROUPS_MOVED,
        "groups that moved from a shard that this node leads to another one, and moves that failed, by kind"
    );
    describe_counter!(
        SNAPSHOTS,
        "snapshots of a shard on which this node votes, by kind: sent, installed, or refused because they failed verification"
    );
    describe_counter!(
        SNAPSHOT_BYTES,
        "bytes of snapshots, by kind: sent, received, or spared because the voter had them"
    );
    describe_gauge!(MEMBERS, "nodes known by gossip, by state");
    describe_counter!(GOSSIP_PACKETS, "gossip packets, by direction");
    describe_counter!(GOSSIP_REFUSED, "refused gossip packets, by reason");
    describe_gauge!(
        CLOCK_OFF,
        "seconds by which the clock is ahead of the median of the other nodes"
    );
    describe_gauge!(
        LEASES_ENDED,
        "shards that this node does not serve, because their home did not answer within authority_lease"
    );
    describe_gauge!(
        AUDIT_WAITING,
        "entries that wait on this node's disk for the audit log of its region"
    );
    describe_gauge!(
        TENTATIVE,
        "messages that wait on this node for an unreachable home"
    );
    describe_counter!(
        TENTATIVE_DONE,
        "messages accepted while their home was unreachable, and their outcomes, by what happened"
    );
    describe_gauge!(
        TUNNELS,
        "by role: nodes that this node reaches through a third region, streams that it forwards for other nodes, and streams that reach it through another node"
    );
    describe_gauge!(
        TCP_STREAMS,
        "streams with nodes of this region that use TCP"
    );
    describe_counter!(TCP_BYTES, "bytes of these streams, by direction");
    describe_counter!(TUNNEL_STREAMS, "streams forwarded for other nodes");
    describe_counter!(
        TUNNEL_BYTES,
        "bytes forwarded for other nodes, in both directions"
    );
    describe_gauge!(
        STORE_BYTES,
        "approximate size of the store on disk with its journal, in bytes"
    );
    describe_gauge!(JOURNAL_BYTES, "size of the Raft logs on disk, in bytes");
}

/// Sets the metrics of the cluster.
fn observe(node: &Node) {
    let status = node.cluster.status();
    let figures = node.cluster.figures();
    let journal_bytes = node.cluster.journal.approximate_bytes();
    gauge!(JOURNAL_BYTES).set(journal_bytes as f64);
    gauge!(STORE_BYTES).set((node.cluster.store.approximate_bytes() + journal_bytes) as f64);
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
    // Without a follower the counters are 0: an alert cannot see a series begin.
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
mod tests {
    use super::*;

    #[test]
    fn series_of_a_replica_that_left_disappear_and_a_new_one_counts_from_zero() {
        let first = scrape(|| {
            gauge!(SHARD_LEADS, "shard" => "1").set(1.0);
            counter!(SHARD_LEADERS, "shard" => "2").absolute(900);
        });
        assert!(
            first.contains(r#"folkmoot_shard_leads{shard="1"} 1"#),
            "{first}"
        );
        let later = scrape(|| counter!(SHARD_LEADERS, "shard" => "2").absolute(3));
        assert!(!later.contains(SHARD_LEADS), "{later}");
        let counted = r#"folkmoot_shard_leader_changes_total{shard="2"} 3"#;
        assert!(later.contains(counted), "{later}");
    }
}
