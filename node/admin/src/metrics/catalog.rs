//! The name, type and description of each metric. A description names the labels after "by".

use metrics::{describe_counter, describe_gauge};

#[derive(Clone, Copy)]
pub(super) enum Kind {
    Counter,
    Gauge,
    Histogram,
}

pub(super) struct Metric {
    pub(super) kind: Kind,
    pub(super) name: &'static str,
    pub(super) help: &'static str,
}

/// Defines a constant with the name of each metric, so that none can be set without a description.
macro_rules! catalog {
    ($($title:literal { $($constant:ident = $kind:ident $name:literal, $help:literal;)+ })+) => {
        $($(pub(super) const $constant: &str = $name;)+)+

        /// All metrics, grouped by their section titles in the manual.
        pub(super) const SECTIONS: &[(&str, &[Metric])] =
            &[$(($title, &[$(Metric { kind: Kind::$kind, name: $name, help: $help },)+]),)+];
    };
}

catalog! {
    "Health" {
        READY = Gauge "folkmoot_ready", "1 if this node can serve clients";
        FINDINGS = Gauge "folkmoot_findings", "what needs an operator, by `kind` and `severity`: `critical`, `warning` or `advice`. A kind without findings has no series. `disk_full_soon` and `mixed_versions` are left out: use the metrics of the disk, and `folkmoot_build_info`";
        BUILD_INFO = Gauge "folkmoot_build_info", "always 1, by the `version` of this node";
        UNREACHABLE_NODES = Gauge "folkmoot_unreachable_nodes", "nodes of the cluster that this node does not reach: they are dead or cut off";
        WITHOUT_MAJORITY = Gauge "folkmoot_shards_without_majority", "shards of which this node does not reach a majority of the voters; their groups commit no messages";
        LEASES_ENDED = Gauge "folkmoot_shards_not_served", "shards whose groups this node does not serve, because their home did not answer within `authority_lease`";
        TENTATIVE = Gauge "folkmoot_tentative_messages", "messages that wait on this node for an unreachable home";
        TENTATIVE_DONE = Counter "folkmoot_tentative_messages_total", "messages whose home was unreachable, by `what`: `accepted`, and later `committed` or `refused`";
        CLOCK_OFF = Gauge "folkmoot_clock_off_seconds", "how far the clock is ahead of the median of the other nodes";
        CERTIFICATE_LEFT = Gauge "folkmoot_certificate_left_seconds", "time until the certificate for clients expires, by `source`: `file`, `acme` or `self-signed`";
        RESIDENT_BYTES = Gauge "process_resident_memory_bytes", "memory of this process; only on Linux";
        OPEN_FILES = Gauge "process_open_fds", "open files and connections of this process; each client over TCP takes one; only on Linux";
        OPEN_FILES_MAX = Gauge "process_max_fds", "the limit for open files and connections";
    }
    "Storage and backup" {
        DISK_BYTES = Gauge "folkmoot_disk_bytes", "size of the disk with the data folder";
        DISK_FREE_BYTES = Gauge "folkmoot_disk_free_bytes", "free space on the disk with the data folder";
        STORE_BYTES = Gauge "folkmoot_store_bytes", "approximate size of the store on disk, with its journal. It grows unless messages expire";
        MEMORY_ABROAD_BYTES = Gauge "folkmoot_memory_abroad_bytes", "approximate memory of the copies of groups from other jurisdictions. At `memory_abroad_mb`, the node opens no more of them";
        JOURNAL_BYTES = Gauge "folkmoot_journal_bytes", "size of the Raft logs on disk, which have up to 60,000 entries of each shard";
        ENTRIES_DAMAGED = Counter "folkmoot_damaged_entries_total", "corrupt entries in the store, by `kind`: `found` in a read, or `mended` from another node";
        BACKUP_ON = Gauge "folkmoot_backup_on", "1 if the cluster has a place for its backup";
        BACKUP_AGE = Gauge "folkmoot_backup_age_seconds", "how much a restore would lose of the shards that this node leads, and of its files; 0 without a backup";
        BACKUP_CHECKED_AGE = Gauge "folkmoot_backup_checked_age_seconds", "time since the last successful `folkmoot backup check`, or since the backup began; 0 without a backup";
        BUCKET_FAILING = Gauge "folkmoot_bucket_failing", "1 if this node's last trial of `s3_bucket` has failed. It lists every 30 seconds, and writes every five minutes";
        RETENTION_OVERDUE = Gauge "folkmoot_retention_overdue_seconds", "how long the shards that this node leads have kept something that expired and has no hold, such as for a hook that has not taken it";
        ARCHIVE_OBJECTS = Counter "folkmoot_archive_objects_total", "objects of the archive that this node has transferred, by `what`: `write` or `read`";
        ARCHIVE_FAILURES = Counter "folkmoot_archive_failures_total", "failed transfers of the archive, by `what`: `write` or `read`. A reader for whom the bucket is too slow, or before whom too many wait, counts too";
        ARCHIVE_LOST = Gauge "folkmoot_archive_lost_objects", "objects of the archive that the bucket lacks, of the shards that this node leads. It compares every hour";
        FILES_LOST = Gauge "folkmoot_lost_files", "uploaded files that this node misses, and that no other node has. It compares its folder every hour, and the backup every day";
    }
    "Shards" {
        SHARD_LEADS = Gauge "folkmoot_shard_leads", "1 if this node leads a shard on which it votes, by `shard`";
        SHARD_TERM = Gauge "folkmoot_shard_term", "Raft term of a shard on which this node votes, by `shard`";
        SHARD_APPLIED = Gauge "folkmoot_shard_applied_index", "last applied log index of a shard on which this node votes, by `shard`";
        SHARD_LEADERS = Counter "folkmoot_shard_leader_changes_total", "changes of the leader or of its term in a shard on which this node votes, by `shard`";
        VOTER_LAG = Gauge "folkmoot_shard_voter_lag", "log entries that a voter lacks, by `shard` and `voter`; 0 in shards that this node does not lead";
        STALE_APPENDS = Counter "folkmoot_shard_stale_appends_refused_total", "rejected messages from a former leader that was partitioned or paused, by `shard`; harmless";
        SEQUENCER_REFUSED = Counter "folkmoot_sequencer_refused_total", "commands that an overloaded leader refused with `busy`, by `shard`";
        SNAPSHOTS = Counter "folkmoot_snapshots_total", "snapshots for new or outdated voters, by `shard` and `kind`: `sent`, `installed`, or `refused` because they failed verification";
        SNAPSHOT_BYTES = Counter "folkmoot_snapshot_bytes_total", "bytes of snapshots, by `shard` and `kind`: `sent`, `received`, or `spared` because the voter had them";
        GROUPS_MOVED = Counter "folkmoot_group_moves_total", "moves of groups out of a shard that this node leads, by `shard` and `kind`: `moved`, or `given_up` with the reason in the log";
        ROWS_GONE = Counter "folkmoot_tombstones_total", "deleted tombstones, which mark members who left and groups removed from a list, by `shard` and `kind`: `collected` as leader, or `deleted` as follower";
    }
    "Replication" {
        SHARD_WATERMARK = Gauge "folkmoot_shard_watermark", "version up to which this node has all data of a shard, by `shard`. `folkmoot shard show N` compares all nodes";
        SHARD_FOLLOWERS = Gauge "folkmoot_shard_followers", "nodes that follow a shard through this one, by `shard`";
        FOLLOW_STREAMS = Counter "folkmoot_follow_streams_total", "streams that this node has opened to follow a shard, by `shard`";
        PUSHES_LOST = Counter "folkmoot_follow_pushes_lost_total", "updates that did not fit the queue of a follower, so that it fetched them, by `shard`";
        COPIES_DIVERGED = Counter "folkmoot_copies_diverged_total", "discarded copies whose history differed from their source, by `shard`. A healthy cluster has none, except after you restored an old folder";
        ROW_SESSIONS = Counter "folkmoot_reconcile_sessions_total", "comparisons of the rows of a copy with its source, by `shard`";
        ROW_BYTES = Counter "folkmoot_reconcile_bytes_total", "bytes sent and received to compare copies with their source, by `shard`";
        ROW_FOUND = Counter "folkmoot_reconcile_rows_total", "rows that comparisons have corrected, by `shard` and `kind`: `brought` from the source, or `wrong` in the copy";
    }
    "The network between nodes" {
        MEMBERS = Gauge "folkmoot_gossip_members", "nodes that gossip knows, by `state`: `alive`, `suspect`, `dead`, `left` or `draining`";
        GOSSIP_PACKETS = Counter "folkmoot_gossip_packets_total", "gossip packets, by `direction`: `in` or `out`";
        GOSSIP_REFUSED = Counter "folkmoot_gossip_refused_total", "refused gossip packets, by `reason`: `key` (another gossip key), `cluster` (another cluster), `version`, `short`, `long`, `forged`, `malformed` or `own_id`";
        ROUND_TRIP = Gauge "folkmoot_region_round_trip_seconds", "shortest round trip from this node to another region with which it has a connection, by `from` and `to`";
        TCP_STREAMS = Gauge "folkmoot_tcp_streams", "streams with nodes of this region that use TCP. If a region with several nodes has none, open the TCP port between them";
        TCP_BYTES = Counter "folkmoot_tcp_bytes_total", "bytes of the TCP streams with other nodes, by `direction`: `in` or `out`";
        TUNNELS = Gauge "folkmoot_tunnels", "detours around broken links, by `role`: `reached` (nodes that this node reaches only through a third region), `passed_on` (streams that it forwards for others) or `served` (streams that reach it through another node)";
        TUNNEL_STREAMS = Counter "folkmoot_tunnel_streams_total", "streams forwarded for other nodes";
        TUNNEL_BYTES = Counter "folkmoot_tunnel_bytes_total", "bytes forwarded for other nodes, in both directions";
    }
    "Clients" {
        SESSIONS = Gauge "folkmoot_sessions", "connected clients, by `transport`: `quic` or `websocket`";
        ONLINE = Gauge "folkmoot_online_users", "users connected anywhere, counted for the shards that this node leads";
        ACTIVE_GROUPS = Gauge "folkmoot_active_groups", "groups that clients of this node have open";
        COMMIT_TIMES = Histogram "folkmoot_commit_seconds", "time from the proposal of a client's message to the answer";
        DELIVERY_TIMES = Histogram "folkmoot_delivery_seconds", "time from the arrival of a message at the sender's node until this node queues it for its clients. Each batch of a group counts once, with its oldest message. The error of the two clocks is included";
        REQUESTS = Counter "folkmoot_requests_total", "requests from clients";
        SLOWED = Counter "folkmoot_requests_slowed_total", "requests that waited because their user exceeded `work_ms`";
        REFUSED = Counter "folkmoot_refused_total", "refused requests and ended sessions, by `what`: `token`, `session`, `greeting`, `handshake`, `request`, `history`, `slow_consumer` or `bad_frame`";
        HANDSHAKES_WAITING = Gauge "folkmoot_handshakes_waiting", "TCP connections that wait for their TLS handshake, because many clients connect at once";
        GREETINGS_WAITING = Gauge "folkmoot_greetings_waiting", "sessions that wait for their welcome, because many clients connect at once";
        DELIVERIES = Counter "folkmoot_deliveries_total", "frames with entries sent to clients";
        QUEUE_BYTES = Gauge "folkmoot_session_queue_bytes", "bytes that wait to be sent to clients";
        GAPS = Counter "folkmoot_gaps_total", "gaps reported to clients, because their queue was full or this node had missed entries. If it rises, the clients or their network are too slow";
        SIGNALS = Counter "folkmoot_signals_total", "counts and values that clients and applications have sent through this node";
        SIGNAL_FRAMES = Counter "folkmoot_signal_frames_total", "frames with signals or the number of viewers, by `result`: `sent`, or `dropped` because the client was slow";
        PAGE_BYTES = Gauge "folkmoot_history_page_bytes", "bytes of history on their way to clients";
        PAGES_WAITING = Gauge "folkmoot_history_pages_waiting", "history requests that wait for memory";
        UNREADABLE = Counter "folkmoot_unreadable_messages_total", "encrypted messages that devices should read and cannot, as they report it, by `reason`: `no_key`, `damaged`, `signature` or `other`";
    }
    "People and moderation" {
        SIGN_IN_FAILURES = Counter "folkmoot_sign_in_failures_total", "refused passwords and passkeys, by `reason`: `wrong_password`, `passkey_refused`, `too_many_requests` or `user_disabled`";
        ACCOUNTS_CREATED = Counter "folkmoot_accounts_created_total", "accounts that this node has created";
        OPEN_CASES = Gauge "folkmoot_open_cases", "cases that wait for a moderator, in the shards that this node leads: add up all nodes";
        AUDIT_WAITING = Gauge "folkmoot_audit_waiting_entries", "entries that wait on this node's disk for the audit log of its region";
    }
    "Push notifications" {
        PUSH_SENT = Counter "folkmoot_push_sent_total", "pushes that a push service has taken, by `service`: `web`, `apns`, `fcm`, `other`, or a maker in `push_makers`";
        PUSH_FAILED = Counter "folkmoot_push_failed_total", "attempts that a push service refused, did not answer or had no place for, by `service`. Each repetition counts; a removed app does not";
        PUSH_DROPPED = Counter "folkmoot_push_dropped_total", "notifications that this node gave up, by `reason`: `too_many_groups` counts messages; `too_many_users` and `home_unreachable` count users. After `home_unreachable`, the home notifies them when it answers again";
        PUSH_UNDER_WAY = Gauge "folkmoot_push_under_way", "requests that wait for the answer of a push service";
    }
    "Calls" {
        CALLS = Gauge "folkmoot_calls", "voice and video calls that this node forwards";
        CALL_SEATS = Gauge "folkmoot_call_seats", "devices that are connected to this node for calls";
        CALL_PACKETS = Counter "folkmoot_call_packets_total", "packets of calls, by `what`: `sent`, or `dropped`, which includes noise at the port";
        CALL_BYTES = Counter "folkmoot_call_sent_bytes_total", "bytes that this node has sent for calls, by `to`: `devices` or other `nodes`";
    }
}

pub(super) fn all() -> impl Iterator<Item = &'static Metric> {
    SECTIONS.iter().flat_map(|(_, metrics)| *metrics)
}

/// Registers the descriptions with the recorder, which prints them only for metrics that have a
/// series.
pub(super) fn describe() {
    for &Metric { kind, name, help } in all() {
        match kind {
            Kind::Counter => describe_counter!(name, help),
            Kind::Gauge => describe_gauge!(name, help),
            // `histograms.rs` writes the histograms without the recorder.
            Kind::Histogram => {}
        }
    }
}
