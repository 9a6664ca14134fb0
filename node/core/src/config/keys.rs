//! The keys of the configuration.

/// A configuration key.
#[derive(Debug, Clone, Copy)]
pub struct Key {
    /// The name in TOML. Flags use `-` instead of `_`, and environment variables have the prefix
    /// `FOLKMOOT_` and capitals.
    pub name: &'static str,
    /// The description for `--help` and the manual. If the default is not a fixed value, the text
    /// ends with it, after "; default: ".
    pub help: &'static str,
    /// The default as text, or "" for none.
    pub default: &'static str,
    /// The value is a secret: it is never shown, and `<name>_file` can name a file with it.
    pub secret: bool,
    /// The value is the path of a file or folder.
    pub path: bool,
}

const fn key(name: &'static str, default: &'static str, help: &'static str) -> Key {
    Key {
        name,
        help,
        default,
        secret: false,
        path: false,
    }
}

const fn path(name: &'static str, default: &'static str, help: &'static str) -> Key {
    Key {
        path: true,
        ..key(name, default, help)
    }
}

const fn secret(name: &'static str, help: &'static str) -> Key {
    Key {
        secret: true,
        ..key(name, "", help)
    }
}

/// Every key.
pub const KEYS: &[Key] = &[
    path("data", "folkmoot-data", "folder of this node's data"),
    key("name", "", "name of this node; default: region and number"),
    key("region", "local", "region of this node"),
    key(
        "site",
        "",
        "building or zone of this node within its region, at most 64 bytes; a shard's voters are placed in different sites",
    ),
    key(
        "url",
        "",
        "address at which people open the app, such as `https://chat.example.org`; setting it turns accounts on. If `join`, `advertise` and `advertise_gossip` are unset, a new node creates a cluster, which waits for its first owner. If `listen` is unset, the node listens on this URL's port",
    ),
    key(
        "listen",
        "127.0.0.1:7443",
        "address for clients and nodes: QUIC (UDP) and HTTPS (TCP)",
    ),
    key(
        "quic_sockets",
        "",
        "number of UDP sockets on the port of `listen`, 1 to 16; only Linux uses more than one; default: one for each 8 cores",
    ),
    key(
        "gossip",
        "127.0.0.1:7444",
        "address for gossip (UDP), by which nodes detect failed nodes",
    ),
    key("swim", "wan", "gossip timing: `wan` or `lan`"),
    key(
        "admin",
        "127.0.0.1:7445",
        "address of the admin API and the metrics (HTTP); keep it on loopback",
    ),
    key(
        "admin_login",
        "",
        "`on`: admin API requests need the key that is stored in the data folder. Reading health, metrics, status, nodes, regions and shards needs no key. `off` works on loopback only. The Debian package sets `on`; default: `on`; `off` in a development cluster if `admin` is on loopback and neither `url` nor `jwt_secret` is set",
    ),
    key(
        "metrics",
        "",
        "additional address that serves only `/metrics`, `/livez` and `/readyz` (HTTP), such as `10.0.0.5:7446`",
    ),
    key(
        "local_http",
        "127.0.0.1:7080",
        "loopback address for clients on this machine (HTTP), or `off`; if this key is unset and the default port is in use, the node picks another port",
    ),
    key(
        "advertise",
        "",
        "host and port at which others reach `listen`; default: `listen`",
    ),
    key(
        "advertise_gossip",
        "",
        "host and port at which others reach `gossip`; default: `gossip`, with the host of \
         `advertise` if `gossip` listens on all addresses",
    ),
    key(
        "outgoing_networks",
        "",
        "networks that hooks, bots, sign-in providers and imports may reach although their addresses are not public, such as `10.1.0.0/16,10.2.0.7`",
    ),
    key(
        "location",
        "",
        "latitude and longitude of this node in degrees, such as `50.11,8.68`: used to find each client's nearest node",
    ),
    key(
        "dns",
        "",
        "address on which this node answers DNS queries for `dns_zone` (UDP and TCP), such as `192.0.2.1:53`",
    ),
    key(
        "dns_zone",
        "",
        "DNS name that resolves to each client's nearest node, such as `chat.example.org`",
    ),
    key(
        "dns_acme_alias",
        "",
        "DNS name outside `dns_zone` where you publish the TXT records of ACME challenges; `_acme-challenge` in the zone is an alias for this name",
    ),
    path(
        "location_database",
        "",
        "MaxMind City database for locating clients; the node loads a changed file within a minute",
    ),
    key(
        "join",
        "",
        "hosts and ports of cluster nodes to join through, separated by commas; a node that has joined uses the list to find nodes whose addresses have changed",
    ),
    secret("token", "join token from `folkmoot token create`"),
    secret(
        "join_secret",
        "reusable secret of at least 32 characters that replaces join tokens; set it on the new nodes and on the nodes in `join`",
    ),
    key(
        "development",
        "loopback",
        "where a new node without `join` may create a development cluster: `loopback` or `anywhere`. The node creates none if `advertise`, `advertise_gossip` or `certificate` is set, or if its TOML file lacks this key. If `jwt_secret` or a public key for tokens is set, the node must listen on loopback. With `loopback`, a development cluster refuses requests that come through a proxy",
    ),
    secret(
        "development_api_key",
        "API key with all scopes for the tests of an application: `fmk_` and at least 32 more \
         characters; with this key set, a node starts only in a development cluster",
    ),
    key(
        "sessions",
        "",
        "maximum number of client sessions on this node; 0: no clients; default: as many as fit into half of the node's memory, at least 100000",
    ),
    key(
        "leave_seconds",
        "",
        "seconds over which a stopping node moves its clients to other nodes, at most 3600; default: a second for each 1000 sessions, at most 45",
    ),
    key(
        "votes",
        "on",
        "`off`: this node only serves clients, and never gets a shard; needs `s3_bucket`; cannot change after the node has joined",
    ),
    key(
        "temporary",
        "off",
        "`on`: this node leaves the cluster and deletes its data when it stops; needs `votes = off`; cannot change after the node has joined",
    ),
    key(
        "follow",
        "active",
        "groups of which this node keeps a full copy: `active` (groups that its clients have open) or `full` (all groups)",
    ),
    key(
        "memory_abroad_mb",
        "1000",
        "memory, in MB, for groups from another jurisdiction (data residency zone); when this \
         memory is full, clients cannot open more of these groups at this node",
    ),
    key(
        "shards",
        "1",
        "number of shards with which the region begins, a power of two; applies only when this node \
         is the first of its region. An overloaded shard splits by itself",
    ),
    key(
        "survival_goal",
        "",
        "failure that the region's shards must survive: `node`, `region`, or `topology`, which \
         depends on the numbers of nodes and regions (see `folkmoot help region goal`); applies \
         only when this node is the first of its region; default: `topology`, or `node` if \
         `voters` is set",
    ),
    key(
        "voters",
        "",
        "voters of each shard in the region, 1 or 3; applies only when this node is the first of its \
         region; default: 3 once the region has three nodes",
    ),
    key(
        "replace_after",
        "300",
        "seconds until the cluster replaces an unreachable voter, if there is a free node; the cluster uses the value on the leader of the meta shard (the Raft group for cluster settings)",
    ),
    key(
        "authority_lease",
        "86400",
        "seconds for which this node keeps serving a group after losing contact with the group's home region. Set at least several minutes: every eight unreachable shards delay the lease renewals of the other shards by 5 seconds",
    ),
    key(
        "reserve_mb",
        "",
        "free disk space, in MB, below which this node is short of space; a shard refuses new \
         messages and groups unless a majority of its voters has enough space; 0: no reserve; \
         default: 5% of the disk, kept between 1 and 20 GB, but at most a quarter of the disk",
    ),
    key(
        "search",
        "on",
        "`off`: this node keeps no search index, and forwards its clients' searches to other nodes",
    ),
    key(
        "purge_every",
        "86400",
        "seconds between purges, which remove recalled, expired and deleted texts from this node's files; also the minimum interval between the purges that follow erasures of users",
    ),
    key(
        "follow_people",
        "off",
        "`on`: groups that this node leads move to the region where most of their recent senders are",
    ),
    key(
        "issuer",
        "folkmoot",
        "required `iss` claim of client tokens",
    ),
    key(
        "audience",
        "folkmoot",
        "required `aud` claim of client tokens",
    ),
    secret(
        "jwt_secret",
        "HS256 secret for client tokens, of at least 32 bytes; default: the cluster's own secret",
    ),
    secret(
        "jwt_old_secret",
        "former HS256 secret of at least 32 bytes, accepted until you remove it",
    ),
    key(
        "jwt_public_key",
        "",
        "public keys for client tokens, instead of a secret: PEM, JSON Web Keys or base64",
    ),
    key(
        "jwt_public_key_file",
        "",
        "file with public keys for client tokens; the node notices changes",
    ),
    key(
        "jwt_public_key_url",
        "",
        "URL at which an identity provider publishes its public keys for client tokens (JWKS)",
    ),
    path(
        "certificate",
        "",
        "PEM file with the certificate for clients; default: one from `acme`, or self-signed",
    ),
    path(
        "certificate_key",
        "",
        "PEM file with the key of `certificate`",
    ),
    key(
        "acme",
        "https://acme-v02.api.letsencrypt.org/directory",
        "ACME directory of the authority from which the node orders the certificate for `url`, or `off`. By ordering, you accept the authority's terms",
    ),
    path(
        "acme_ca",
        "",
        "PEM file with the CA certificate that verifies a private `acme` server",
    ),
    key(
        "acme_email",
        "",
        "e-mail address for a new ACME account; some authorities require one",
    ),
    key(
        "acme_eab_kid",
        "",
        "key id of the external account binding, if the authority in `acme` demands one",
    ),
    secret(
        "acme_eab_key",
        "HMAC key of the external account binding, in base64url",
    ),
    key("app", "on", "`off`: the node does not serve the chat app"),
    key(
        "console",
        "on",
        "`off`: the node does not serve the admin console. A host name: the node serves only the console under that name",
    ),
    path(
        "web_files",
        "",
        "folder with `app/` and `console/`, such as `web/dist`, which the node serves instead of its built-in pages; the node reads the files at each request, so a new build needs no restart",
    ),
    key(
        "app_title",
        "Folkmoot",
        "name of the app, at most 64 characters",
    ),
    key(
        "login_url",
        "",
        "page of your application that signs users in, and returns to the app with `#token=TOKEN`",
    ),
    key(
        "invite_accounts",
        "operators",
        "who may create invitation links for new accounts: `operators` (and owners), or `admins` of any group",
    ),
    key(
        "proxies",
        "",
        "networks of proxies whose header `X-Forwarded-For` names the client, such as `127.0.0.1`",
    ),
    key(
        "sign_in_by_name",
        "",
        "where people can sign in as any user without a password: `off`, `loopback` (at `local_http`, through the link that the node prints), or `anywhere` (for everybody); default: `loopback` in a development cluster without `login_url`, else `off`",
    ),
    key(
        "log",
        "info",
        "log filter, such as `debug` or `folkmoot_node=debug,info`; `openraft` logs only if the filter names it",
    ),
    key("log_format", "text", "`text` or `json`"),
    key(
        "traces_url",
        "",
        "URL of a collector for traces (OTLP over HTTP), such as `http://collector:4318/v1/traces`",
    ),
    key(
        "traces_one_in",
        "1000",
        "one in this many messages is traced; set the same value on all nodes",
    ),
    key(
        "sends_per_second",
        "100",
        "messages per second that a user may send through this node, on average",
    ),
    key(
        "sends_burst",
        "2000",
        "messages that a user may send at once",
    ),
    key(
        "messages_daily_mb",
        "50",
        "MB of messages that a user may send through this node in a day",
    ),
    key(
        "groups_daily",
        "200",
        "groups that a user may create through this node in a day",
    ),
    key(
        "adds_daily",
        "1000",
        "how often a user may add non-friends to groups through this node in a day",
    ),
    key(
        "added_daily",
        "20",
        "how often one user may be added to groups by non-friends through this node in a day",
    ),
    key(
        "lookups_daily",
        "500",
        "how often a user may look up others in a day, in the whole cluster",
    ),
    key(
        "work_ms",
        "200",
        "processor time per second, in milliseconds, that a user's requests may take",
    ),
    key(
        "user_sessions",
        "64",
        "sessions that a user may have on this node",
    ),
    key(
        "api_requests_per_second",
        "5000",
        "requests per second that a key may send to the HTTP API of this node, on average; a burst may be five times this number",
    ),
    key(
        "api_batch_users",
        "100",
        "users that one request of the HTTP API may create or update; at most 1000",
    ),
    key(
        "api_batch_messages",
        "500",
        "old messages that one request of the HTTP API may migrate; at most 500",
    ),
    key(
        "user_streams",
        "256",
        "messages that a user may stream through this node at the same time",
    ),
    key(
        "node_streams",
        "2048",
        "messages that all writers may stream through this node at the same time",
    ),
    key(
        "stream_text_kib",
        "1024",
        "size of the text, in KiB, that one request of the HTTP API may stream",
    ),
    key(
        "stream_pause_seconds",
        "3600",
        "longest pause, in seconds, in a message that is streamed through the HTTP API",
    ),
    key(
        "find_users",
        "on",
        "`off`: users cannot look up others by their ids in your application, such as phone numbers",
    ),
    key(
        "listed_conversations",
        "100000",
        "a user with more conversations than this gets no sorted list of them, and no unread total",
    ),
    key(
        "named_members",
        "10",
        "conversation lists include the members of groups that have at most this many members; from 2 to 100",
    ),
    key(
        "encryption",
        "offer",
        "end-to-end encryption of new conversations: `offer` (users can choose it), `direct` (apps also preselect it for direct chats) or `off`",
    ),
    key(
        "calls",
        "on",
        "`off`: this node's users cannot start or join calls, and the node forwards no calls",
    ),
    key(
        "calls_address",
        "",
        "IP addresses with ports at which people reach the UDP port of `listen`, separated by commas; default: the address of `advertise`",
    ),
    key(
        "calls_relay",
        "",
        "host and port for calls without UDP. The address must lead to the TCP port of `listen` on this node only, and the node's certificate must cover the host name; default: `advertise`",
    ),
    key(
        "calls_mbit",
        "200",
        "bandwidth that this node may send for calls, in Mbit/s",
    ),
    key(
        "link_previews",
        "on",
        "`off`: this node fetches no previews for links that its users send",
    ),
    key(
        "preview_networks",
        "",
        "private networks whose pages get link previews; every user can then read the titles, descriptions and pictures of these pages",
    ),
    path(
        "media",
        "",
        "folder for uploaded files; default: `media` in `data`",
    ),
    key(
        "media_file_mb",
        "2000",
        "size of the largest file that users can upload, in MB",
    ),
    key(
        "media_daily_mb",
        "10000",
        "MB that a user may upload through this node in a day; a restart resets the count",
    ),
    key(
        "media_url",
        "",
        "URL of a CDN that fetches uploaded files from the nodes",
    ),
    key(
        "media_cache_mb",
        "1000",
        "space for copies of files from S3 or other nodes, in MB",
    ),
    key(
        "s3_bucket",
        "",
        "S3 bucket for uploaded files (instead of the folder `media`) and for archived messages",
    ),
    key(
        "s3_endpoint",
        "",
        "URL of the S3 server; default: the AWS endpoint for `s3_region`",
    ),
    key(
        "s3_addressing",
        "path",
        "`host`: the bucket's name is part of the host name, as Alibaba Cloud OSS demands",
    ),
    key(
        "s3_checksums",
        "off",
        "`on`: writes carry a checksum, as a bucket with Object Lock demands",
    ),
    key("s3_region", "us-east-1", "region of the bucket"),
    key(
        "s3_credentials",
        "key",
        "`role`: use the AWS role of the machine or pod instead of an access key",
    ),
    key("s3_key_id", "", "id of the access key for S3"),
    secret("s3_secret", "secret of the access key for S3"),
    key(
        "opening_balance",
        "10000",
        "play money, in cents, that each new user gets for red packets (gifts of money)",
    ),
    key(
        "ledger_url",
        "",
        "URL at which your application pays red packets with real money, instead of play money",
    ),
    secret(
        "ledger_secret",
        "secret that signs the requests to `ledger_url` (Standard Webhooks): `whsec_` and base64",
    ),
    key(
        "push_contact",
        "",
        "how operators of push services reach you: `mailto:` or `https:`; default: the host of \
         `advertise`",
    ),
    key(
        "push_networks",
        "",
        "private networks in which nodes may call Web Push services; every user can then make nodes send requests into these networks",
    ),
    secret(
        "apns_key",
        "key for push notifications to Apple devices: the content of the file (.p8) from Apple",
    ),
    key("apns_key_id", "", "id of `apns_key`"),
    key("apns_team", "", "id of your team at Apple"),
    key(
        "apns_app",
        "",
        "bundle ids of your apps, separated by commas; the first applies to devices that register without a bundle id",
    ),
    key(
        "apns_url",
        "https://api.push.apple.com",
        "URL of Apple's push service",
    ),
    key(
        "apns_sandbox_url",
        "",
        "URL of the push service for apps in development; default: Apple's sandbox, or `apns_url` if you changed that key",
    ),
    secret(
        "fcm_account",
        "service account for push notifications to Android devices: the content of its key file",
    ),
    key(
        "fcm_url",
        "https://fcm.googleapis.com",
        "URL of Firebase Cloud Messaging",
    ),
    secret(
        "push_makers",
        "keys for the push channels of Huawei, Honor, Xiaomi, OPPO and vivo, as JSON",
    ),
    key(
        "push_templates_kib",
        "128",
        "size of the push templates of all languages together, in KiB; at most 512",
    ),
    key(
        "push_url",
        "",
        "URL of your own push service, for devices that the built-in services do not cover",
    ),
    secret(
        "push_secret",
        "secret that signs the requests to `push_url` (Standard Webhooks): `whsec_` and base64",
    ),
    key(
        "window_ms",
        "50",
        "maximum time, in milliseconds, that a group's new log entries wait to be sent as one batch, at most 1000; 0 disables batching",
    ),
    key(
        "window_entries",
        "10",
        "a group's batch is sent early once it has this many entries",
    ),
    key(
        "window_bytes",
        "4096",
        "a group's batch is sent early once it has this many bytes",
    ),
];
