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
        "building or zone of this node within its region, at most 64 bytes; the voters of a shard take different sites",
    ),
    key(
        "url",
        "",
        "address at which people open the app, such as `https://chat.example.org`: turns accounts on, and \
         lets a new node without `join`, `advertise` and `advertise_gossip` create a cluster, which waits for its first owner; unless `listen` is set, the node listens on its port",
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
    key("gossip", "127.0.0.1:7444", "address for gossip (UDP)"),
    key("swim", "wan", "gossip timing: `wan` or `lan`"),
    key(
        "admin",
        "127.0.0.1:7445",
        "address of the admin API and the metrics (HTTP); keep it on loopback",
    ),
    key(
        "admin_login",
        "",
        "`on`: the admin API demands the key in the data folder, except for health, metrics and reading \
         the status, nodes, regions and shards; `off` works on loopback only; the Debian package sets `on`; \
         default: `on`, except in a development cluster without `url` and `jwt_secret` whose `admin` is on loopback",
    ),
    key(
        "metrics",
        "",
        "further address that serves only `/metrics`, `/livez` and `/readyz` (HTTP), such as `10.0.0.5:7446`",
    ),
    key(
        "local_http",
        "127.0.0.1:7080",
        "loopback address for clients on this machine (HTTP), or `off`; unless it is set, another \
         port if this one is in use",
    ),
    key(
        "advertise",
        "",
        "host and port at which others reach `listen`; default: the same",
    ),
    key(
        "advertise_gossip",
        "",
        "host and port at which others reach `gossip`; default: the same, or the host of `advertise` if \
         `gossip` listens on all addresses",
    ),
    key(
        "outgoing_networks",
        "",
        "networks that hooks, bots, sign-in providers and imports may reach although their addresses are not public, such as `10.1.0.0/16,10.2.0.7`",
    ),
    key(
        "location",
        "",
        "latitude and longitude of this node in degrees, such as `50.11,8.68`: clients find the nearest node with it",
    ),
    key(
        "dns",
        "",
        "address on which this node answers DNS queries for `dns_zone` (UDP and TCP), such as `192.0.2.1:53`",
    ),
    key(
        "dns_zone",
        "",
        "name that leads clients to their nearest node, such as `chat.example.org`",
    ),
    key(
        "dns_acme_alias",
        "",
        "name outside `dns_zone` that has the TXT records for certificates: `_acme-challenge` in the zone leads there",
    ),
    path(
        "location_database",
        "",
        "MaxMind database of the kind City, which tells where clients are; a new file counts within a minute",
    ),
    key(
        "join",
        "",
        "hosts and ports of cluster nodes to join through, or to find them at new addresses, separated by commas",
    ),
    secret("token", "join token from `folkmoot token create`"),
    secret(
        "join_secret",
        "lasting secret of at least 32 characters with which new nodes join instead of a token; set it on them and on the nodes in `join`",
    ),
    key(
        "development",
        "loopback",
        "where a new node without `join` may create a development cluster: `loopback`, or `anywhere`; \
         never if `advertise`, `advertise_gossip` or `certificate` is set, or with a TOML file that lacks \
         this key; only on loopback if `jwt_secret` or a public key for tokens is set; \
         with `loopback`, such a cluster also refuses requests that come through a proxy",
    ),
    secret(
        "development_api_key",
        "API key with all scopes for the tests of an application: `fmk_` and at least 32 more characters; \
         only a development cluster starts with it",
    ),
    key(
        "sessions",
        "",
        "sessions of clients that this node takes; 0: none; default: as many as fit into half of its memory, at least 100000",
    ),
    key(
        "leave_seconds",
        "",
        "time over which a stopping node moves its clients to other nodes, at most 3600; default: a second for each 1000 sessions, at most 45",
    ),
    key(
        "votes",
        "on",
        "`off`: this node only serves clients, and never gets a shard; needs `s3_bucket`; fixed when it joins",
    ),
    key(
        "temporary",
        "off",
        "`on`: this node leaves the cluster and deletes its data when it stops; needs `votes = off`; fixed when it joins",
    ),
    key(
        "follow",
        "active",
        "groups of which this node keeps a full copy: `active` (its clients have them open) or `full` (all)",
    ),
    key(
        "memory_abroad_mb",
        "1000",
        "memory for copies of groups from another jurisdiction, in MB; when it is full, clients \
         cannot open more of these groups at this node",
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
        "loss that the region's shards survive: `node`, `region`, or `topology`, which means `node` \
         once the region has three nodes, else `region` once the cluster has three regions, else \
         three voters over both regions once the cluster has three nodes; applies \
         only when this node is the first of its region; default: `topology`, or `node` if `voters` \
         is set",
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
        "seconds until the cluster replaces an unreachable voter, if there is a free node; the value of the node \
         that leads the meta shard counts",
    ),
    key(
        "authority_lease",
        "86400",
        "seconds without contact to a group's home after which this node stops serving the group; allow \
         minutes at least, because every eight unreachable shards delay the renewals of all others by 5 seconds",
    ),
    key(
        "reserve_mb",
        "",
        "free disk space, in MB, below which this node is short of space; a shard refuses new messages \
         and groups unless most of its voters have room; 0: none; default: 5% of the disk, 1 to 20 GB, at most a quarter",
    ),
    key(
        "search",
        "on",
        "`off`: this node keeps no search index, and asks other nodes for its clients",
    ),
    key(
        "purge_every",
        "86400",
        "seconds between two removals of recalled, expired and deleted texts from this node's files, and at \
         least between two purges after erasures",
    ),
    key(
        "follow_people",
        "off",
        "`on`: groups that this node leads move to the region where most of their recent senders are",
    ),
    key("issuer", "folkmoot", "issuer that client tokens must name"),
    key(
        "audience",
        "folkmoot",
        "audience that client tokens must name",
    ),
    secret(
        "jwt_secret",
        "HS256 secret for client tokens, of at least 32 bytes; default: the cluster's own",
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
        "directory of the authority from which the node orders the certificate for `url`, which accepts its terms; or `off`",
    ),
    path(
        "acme_ca",
        "",
        "PEM file with the CA by which the node trusts a private `acme` directory",
    ),
    key(
        "acme_email",
        "",
        "contact address of a new account at `acme`, which some authorities demand",
    ),
    key(
        "acme_eab_kid",
        "",
        "key id of the external account binding, if the authority in `acme` demands one",
    ),
    secret("acme_eab_key", "HMAC key of that binding, in base64url"),
    key("app", "on", "`off`: the node does not serve the chat app"),
    key(
        "console",
        "on",
        "`off`: the node does not serve the console; or a host name that serves only the console",
    ),
    path(
        "web_files",
        "",
        "folder with `app/` and `console/`, such as `web/dist`, which the node serves instead of its own \
         pages; it reads them at each request, so a new build needs no restart",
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
        "who makes links that create accounts: `operators` (and owners), or `admins` of any group",
    ),
    key(
        "proxies",
        "",
        "networks of proxies whose header `X-Forwarded-For` names the client, such as `127.0.0.1`",
    ),
    key(
        "sign_in_by_name",
        "",
        "where the app signs in any user without a password: `off`, `loopback` (at `local_http`, with the \
         key in the printed link), or `anywhere` (for everybody); default: `loopback` in a development cluster without `login_url`, else `off`",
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
        "one in this many messages has a trace; set the same on all nodes",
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
        "how often a user may add strangers to groups through this node in a day",
    ),
    key(
        "added_daily",
        "20",
        "how often strangers may add one user to groups through this node in a day",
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
        "requests per second that a key may send to the HTTP API of this node, on average; five times as many at once",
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
        "how long a request of the HTTP API that streams a message may send no text",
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
        "a list of conversations names the members of a group with up to this many; from 2 to 100",
    ),
    key(
        "encryption",
        "offer",
        "end-to-end encryption of new conversations: `offer`, `direct` (apps preselect it for direct chats) or `off`",
    ),
    key(
        "calls",
        "on",
        "`off`: this node's users cannot start or join calls, and it forwards none",
    ),
    key(
        "calls_address",
        "",
        "IP addresses with ports at which people reach the UDP port of `listen`, separated by commas; default: the address of `advertise`",
    ),
    key(
        "calls_relay",
        "",
        "host and port at which people reach the TCP port of `listen` of this node alone, for calls without UDP. The node's certificate must have that name; default: `advertise`",
    ),
    key(
        "calls_mbit",
        "200",
        "bandwidth that this node may send for calls, in Mbit/s",
    ),
    key(
        "link_previews",
        "on",
        "`off`: this node reads no pages for the previews of links that its users send",
    ),
    key(
        "preview_networks",
        "",
        "private networks whose pages get link previews; every user can read their titles, descriptions and pictures",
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
        "MB that a user may upload through this node in a day; a restart forgets it",
    ),
    key(
        "media_url",
        "",
        "address of a CDN for files, whose origin is the nodes",
    ),
    key(
        "media_cache_mb",
        "1000",
        "space for copies of files from S3 or other nodes, in MB",
    ),
    key(
        "s3_bucket",
        "",
        "bucket in S3 for uploaded files, instead of the folder, and for the archive",
    ),
    key(
        "s3_endpoint",
        "",
        "URL of the S3 server; default: that of AWS for `s3_region`",
    ),
    key(
        "s3_addressing",
        "path",
        "`host`: addresses have the bucket before the host, as Alibaba Cloud OSS demands",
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
        "play money for red packets in the account of each new user, in cents",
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
        "private networks with push services for browsers; every user can make nodes send requests to addresses in them",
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
        "bundle ids of your apps, separated by commas; the first is for devices that name none",
    ),
    key(
        "apns_url",
        "https://api.push.apple.com",
        "URL of Apple's push service",
    ),
    key(
        "apns_sandbox_url",
        "",
        "URL of the push service for apps in development; default: Apple's, or `apns_url` if you changed that",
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
        "URL at which your application sends all other push notifications",
    ),
    secret(
        "push_secret",
        "secret that signs the requests to `push_url` (Standard Webhooks): `whsec_` and base64",
    ),
    key(
        "window_ms",
        "50",
        "maximum time, in milliseconds, that new entries of a group wait to be sent together, at most 1000; 0 disables batching",
    ),
    key(
        "window_entries",
        "10",
        "entries that are sent without further waiting",
    ),
    key(
        "window_bytes",
        "4096",
        "bytes of entries that are sent without further waiting",
    ),
];
