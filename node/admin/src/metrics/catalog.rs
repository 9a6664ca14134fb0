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
        FINDINGS = Gauge "folkmoot_findings", "problems that need an operator, by `kind` and `severity`: `critical`, `warning` or `advice`. A kind without findings has no series. `disk_full_soon` and `mixed_versions` are left out: use the disk metrics and `folkmoot_build_info`";
        BUILD_INFO = Gauge "folkmoot_build_info", "always 1, by the `version` of this node";
        UNREACHABLE_NODES = Gauge "folkmoot_unreachable_nodes", "nodes of the cluster that this node does not reach: they are dead or cut off";
        WITHOUT_MAJORITY = Gauge "folkmoot_shards_without_majority", "shards of which this node does not reach a majority of the voters; their groups commit no messages";
        LEASES_ENDED = Gauge "folkmoot_shards_not_served", "shards whose groups this node does not serve, because the shard's home region did not answer within `authority_lease`";
        TENTATIVE = Gauge "folkmoot_tentative_messages", "messages that wait on this node because their group's home region is unreachable";
        TENTATIVE_DONE = Counter "folkmoot_tentative_messages_total", "messages sent while their group's home region was unreachable, by `what`: `accepted`, and later `committed` or `refused`";
        CLOCK_OFF = Gauge "folkmoot_clock_off_seconds", "how far this node's clock is ahead of the median of the other nodes' clocks";
        CERTIFICATE_LEFT = Gauge "folkmoot_certificate_left_seconds", "time until the certificate for clients expires, by `source`: `file`, `acme` or `self-signed`";
        RESIDENT_BYTES = Gauge "process_resident_memory_bytes", "memory of this process; only on Linux";
        OPEN_FILES = Gauge "process_open_fds", "open files and connections of this process; each TCP client counts as one; only on Linux";
        OPEN_FILES_MAX = Gauge "process_max_fds", "the limit for open files and connections";
    }
    "Storage and backup" {
        DISK_BYTES = Gauge "folkmoot_disk_bytes", "size of the disk with the data folder";
        DISK_FREE_BYTES = Gauge "folkmoot_disk_free_bytes", "free space on the disk with the data folder";
        STORE_BYTES = Gauge "folkmoot_store_bytes", "approximate size of the database on disk, including the Raft logs. The size grows unless messages expire";
        MEMORY_ABROAD_BYTES = Gauge "folkmoot_memory_abroad_bytes", "approximate memory used for groups from other jurisdictions (data residency zones). At the limit `memory_abroad_mb`, the node opens no more such groups";
        JOURNAL_BYTES = Gauge "folkmoot_journal_bytes", "size of the Raft logs on disk, which have up to 60,000 entries of each shard";
        ENTRIES_DAMAGED = Counter "folkmoot_damaged_entries_total", "corrupt entries in the store, by `kind`: `found` in a read, or `mended` from another node";
        BACKUP_ON = Gauge "folkmoot_backup_on", "1 if a backup location is configured";
        BACKUP_AGE = Gauge "folkmoot_backup_age_seconds", "seconds of recent changes that a restore would lose, for this node's files and the shards that it leads; 0 without a backup";
        BACKUP_CHECKED_AGE = Gauge "folkmoot_backup_checked_age_seconds", "time since the last successful `folkmoot backup check`, or since the backup began; 0 without a backup";
        BUCKET_FAILING = Gauge "folkmoot_bucket_failing", "1 if this node's last test of `s3_bucket` failed. The node tests listing every 30 seconds, and writing every five minutes";
        RETENTION_OVERDUE = Gauge "folkmoot_retention_overdue_seconds", "how long the deletion of expired data is overdue in the shards that this node leads, for example because a webhook has not accepted the events. Data under a legal hold does not count";
        ARCHIVE_OBJECTS = Counter "folkmoot_archive_objects_total", "objects of the archive (old messages in S3) that this node has transferred, by `what`: `write` or `read`";
        ARCHIVE_FAILURES = Counter "folkmoot_archive_failures_total", "failed transfers of the archive, by `what`: `write` or `read`. A read also counts as failed if the bucket is too slow or too many reads are queued";
        ARCHIVE_LOST = Gauge "folkmoot_archive_lost_objects", "archive objects that are missing from the bucket, for the shards that this node leads. The node checks every hour";
        FILES_LOST = Gauge "folkmoot_lost_files", "uploaded files that are missing on this node and on all other nodes. The node checks its folder every hour, and the backup every day";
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
        SNAPSHOT_BYTES = Counter "folkmoot_snapshot_bytes_total", "bytes of snapshots, by `shard` and `kind`: `sent`, `received`, or `spared` (not sent, because the voter already had the data)";
        GROUPS_MOVED = Counter "folkmoot_group_moves_total", "moves of groups out of a shard that this node leads, by `shard` and `kind`: `moved` or `given_up` (the node logs the reason)";
        ROWS_GONE = Counter "folkmoot_tombstones_total", "deleted tombstones, by `shard` and `kind`: `collected` (as leader) or `deleted` (as follower). A tombstone marks a member who left, or a group removed from a user's list";
    }
    "Replication" {
        SHARD_WATERMARK = Gauge "folkmoot_shard_watermark", "version up to which this node has all data of a shard, by `shard`. `folkmoot shard show N` compares all nodes";
        SHARD_FOLLOWERS = Gauge "folkmoot_shard_followers", "followers that get a shard's data from this node, by `shard`";
        FOLLOW_STREAMS = Counter "folkmoot_follow_streams_total", "streams that this node has opened to follow a shard, by `shard`";
        PUSHES_LOST = Counter "folkmoot_follow_pushes_lost_total", "updates that a follower had to fetch because its queue was full, by `shard`";
        COPIES_DIVERGED = Counter "folkmoot_copies_diverged_total", "copies that this node discarded because their history differed from the source node's, by `shard`. A healthy cluster has none, except after you restored an old data folder";
        ROW_SESSIONS = Counter "folkmoot_reconcile_sessions_total", "comparisons of this node's rows (group state, such as memberships) with the source node's rows, by `shard`";
        ROW_BYTES = Counter "folkmoot_reconcile_bytes_total", "bytes sent and received to compare this node's copies with the source node's, by `shard`";
        ROW_FOUND = Counter "folkmoot_reconcile_rows_total", "rows of group state that were corrected, by `shard` and `kind`: `brought` (fetched from the source node) or `wrong` (incorrect in this node's copy)";
    }
    "The network between nodes" {
        MEMBERS = Gauge "folkmoot_gossip_members", "nodes in the gossip membership list, by `state`: `alive`, `suspect`, `dead`, `left` or `draining`";
        GOSSIP_PACKETS = Counter "folkmoot_gossip_packets_total", "gossip packets, by `direction`: `in` or `out`";
        GOSSIP_REFUSED = Counter "folkmoot_gossip_refused_total", "refused gossip packets, by `reason`: `key` (another gossip key), `cluster` (another cluster), `version`, `short`, `long`, `forged`, `malformed` or `own_id`";
        ROUND_TRIP = Gauge "folkmoot_region_round_trip_seconds", "shortest round trip from this node to each region to which it is connected, by `from` and `to`";
        TCP_STREAMS = Gauge "folkmoot_tcp_streams", "TCP streams to other nodes of this region. If the value is 0 in a region with several nodes, open the TCP port between the nodes";
        TCP_BYTES = Counter "folkmoot_tcp_bytes_total", "bytes of the TCP streams with other nodes, by `direction`: `in` or `out`";
        TUNNELS = Gauge "folkmoot_tunnels", "detours around broken links, by `role`: `reached` (nodes that this node reaches only through a third region), `passed_on` (streams that it forwards for others) or `served` (streams that reach it through another node)";
        TUNNEL_STREAMS = Counter "folkmoot_tunnel_streams_total", "streams forwarded for other nodes";
        TUNNEL_BYTES = Counter "folkmoot_tunnel_bytes_total", "bytes forwarded for other nodes, in both directions";
    }
    "Clients" {
        SESSIONS = Gauge "folkmoot_sessions", "connected clients, by `transport`: `quic` or `websocket`";
        ONLINE = Gauge "folkmoot_online_users", "users who are connected to any node and belong to a shard that this node leads";
        ACTIVE_GROUPS = Gauge "folkmoot_active_groups", "groups that clients of this node have open";
        COMMIT_TIMES = Histogram "folkmoot_commit_seconds", "time from submitting a client's message for commit until the result arrives";
        DELIVERY_TIMES = Histogram "folkmoot_delivery_seconds", "time from the arrival of a message at the sender's node until this node queues it for its clients. Each batch of a group counts once, with its oldest message. The value includes any offset between the two nodes' clocks";
        REQUESTS = Counter "folkmoot_requests_total", "requests from clients";
        SLOWED = Counter "folkmoot_requests_slowed_total", "requests that waited because their user exceeded `work_ms`";
        REFUSED = Counter "folkmoot_refused_total", "refused requests and ended sessions, by `what`: `token`, `session`, `greeting`, `handshake`, `request`, `history`, `slow_consumer` or `bad_frame`";
        HANDSHAKES_WAITING = Gauge "folkmoot_handshakes_waiting", "TCP connections that wait for their TLS handshake, because many clients connect at once";
        GREETINGS_WAITING = Gauge "folkmoot_greetings_waiting", "sessions that wait for the node's `Welcome` frame, because many clients connect at once";
        DELIVERIES = Counter "folkmoot_deliveries_total", "frames sent to clients that contain log entries, such as messages";
        QUEUE_BYTES = Gauge "folkmoot_session_queue_bytes", "bytes that wait to be sent to clients";
        GAPS = Counter "folkmoot_gaps_total", "notices to clients that log entries were skipped, because the client's queue was full or this node had missed the entries. If the count rises, the clients or their network are too slow";
        SIGNALS = Counter "folkmoot_signals_total", "signals (ephemeral counts and values) that clients and applications have sent through this node";
        SIGNAL_FRAMES = Counter "folkmoot_signal_frames_total", "frames with signals or the number of viewers, by `result`: `sent`, or `dropped` because the client was slow";
        PAGE_BYTES = Gauge "folkmoot_history_page_bytes", "bytes of history on their way to clients";
        PAGES_WAITING = Gauge "folkmoot_history_pages_waiting", "history requests that wait for memory";
        UNREADABLE = Counter "folkmoot_unreadable_messages_total", "encrypted messages that an intended recipient's device has reported as unreadable, by `reason`: `no_key`, `damaged`, `signature` or `other`";
    }
    "People and moderation" {
        SIGN_IN_FAILURES = Counter "folkmoot_sign_in_failures_total", "refused passwords and passkeys, by `reason`: `wrong_password`, `passkey_refused`, `too_many_requests` or `user_disabled`";
        ACCOUNTS_CREATED = Counter "folkmoot_accounts_created_total", "accounts that this node has created";
        OPEN_CASES = Gauge "folkmoot_open_cases", "reported messages, groups and people that wait for a moderator, in the shards that this node leads; sum over all nodes for the total";
        AUDIT_WAITING = Gauge "folkmoot_audit_waiting_entries", "audit entries on this node's disk that are not yet in the region's audit log";
    }
    "Push notifications" {
        PUSH_SENT = Counter "folkmoot_push_sent_total", "pushes that a push service has accepted, by `service`: `web`, `apns`, `fcm`, `other`, or a phone maker in `push_makers`";
        PUSH_FAILED = Counter "folkmoot_push_failed_total", "failed attempts to send a push, such as refusals and timeouts, by `service`. Each failed retry counts; a push to an uninstalled app does not";
        PUSH_DROPPED = Counter "folkmoot_push_dropped_total", "notifications that this node dropped, by `reason`: `too_many_groups` counts messages; `too_many_users` and `home_unreachable` count users. After `home_unreachable`, the users' home region notifies them once it is reachable again";
        PUSH_UNDER_WAY = Gauge "folkmoot_push_under_way", "requests that wait for the answer of a push service";
    }
    "Calls" {
        CALLS = Gauge "folkmoot_calls", "voice and video calls that this node forwards";
        CALL_SEATS = Gauge "folkmoot_call_seats", "devices that are connected to this node for calls";
        CALL_PACKETS = Counter "folkmoot_call_packets_total", "packets of calls, by `what`: `sent`, or `dropped` (including stray packets at the port)";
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
