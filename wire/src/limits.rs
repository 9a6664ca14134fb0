//! All limits of the system, in bytes, milliseconds and counts. The comment of each limit
//! says what happens beyond it. Names and short texts are limited in [characters](crate::text).

pub mod abroad;
pub mod calls;
pub mod conversations;
pub mod erasure;
pub mod faces;
pub mod hooks;
pub mod keys;
pub mod live;
pub mod migration;
pub mod names;
pub mod packs;
pub mod search;
pub mod splits;
pub mod streamed;

use std::time::Duration;

mod files;
pub use files::{
    ATTACHMENTS_MAX, CDN_FILE_MIN, CDN_HASHES_KEPT, CDN_OFFER_TIME, FILE_NAME_MAX, FILE_TYPE_MAX,
    MEDIA_DEADLINE, MEDIA_PART, MEDIA_PARTS_AHEAD, MEDIA_SPARE, MEDIA_TRANSFER_DEADLINE,
    MEDIA_UNUSED, PHOTO_PIXELS, PICTURE_BYTES, PICTURE_PIXELS, SHOWN_PIXELS, THUMBHASH_MAX,
    WAVEFORM_MAX, decoded_pixels,
};

pub mod previews;
pub mod push_templates;
mod writing;
pub use writing::{
    NOTE, NOTE_BURST_MS, NOTE_CARET_MAX, NOTE_DEVICES, NOTE_SENDS, NOTE_TITLE, NOTE_VERSIONS,
    NOTE_VERSIONS_BYTES, NOTE_WEIGHT_PER_MS, NOTE_WRITE_MS, NOTE_WRITERS, NOTES, SCHEDULED,
    SCHEDULED_AHEAD_MS, SCHEDULED_BYTES, SCHEDULED_FINISHED, STICKER_MAX, STICKER_NAME_MAX,
    STICKER_PIXELS, STICKERS, TEXT_EDIT_PAUSES_MS,
};

pub mod reports;
pub mod retention;
pub mod room;
pub mod team;
pub mod threads;
pub mod words;

/// Maximum size of a frame of the client protocol, in bytes. Beyond it the session is
/// closed with `frame_too_large` before the frame is read.
pub const CLIENT_FRAME_MAX: usize = 256 * 1024;
/// Maximum size of a frame between nodes, in bytes.
pub const NODE_FRAME_MAX: usize = 8 * 1024 * 1024;
/// Maximum size of the body of an entry, in bytes. Beyond it: `too_large`.
pub const BODY_MAX: usize = 64 * 1024;
/// Maximum length of the application's kind of a message, in bytes. Beyond it: `too_large`.
pub const CONTENT_KIND_MAX: usize = 64;
/// Maximum size of the application's data in a message, in bytes. Beyond it: `too_large`.
pub const MESSAGE_DATA_MAX: usize = 8 * 1024;
/// Maximum size of the application's data of a group or a user, in bytes. Beyond it: `too_large`.
/// Lists put 100 such values into one frame.
pub const ROW_DATA_MAX: usize = 1_024;
/// Maximum length of the status of a user, in characters. Beyond it: `too_large`.
pub const STATUS_MAX: usize = 140;
/// Maximum length of the page token in a list of members, in bytes. The token is the suffix of an
/// index key.
pub const MEMBER_PAGE_TOKEN: usize = 128;
/// Maximum number of members whose nicks one request searches for words. The next page continues
/// the search.
pub const MEMBERS_SEARCHED: usize = 10_000;
/// Maximum number of users whom one request for members names. Beyond it: `invalid`.
pub const MEMBERS_NAMED: usize = 100;
/// Maximum number of groups or users that a node examines in one scan for a list of them.
pub const GROUPS_SCANNED: usize = 2_000;
/// Maximum number of scans for one page of a list of groups or users. The next page continues the
/// search.
pub const SCANS_PER_PAGE: usize = 16;
/// Maximum length of a nick, in characters.
pub const NICK_MAX: usize = 64;
/// Maximum length of a group's name, in characters.
pub const NAME_MAX: usize = 256;
/// Maximum size of the `sub` of a user, in bytes. Beyond it a token or a request is refused.
pub const SUBJECT_MAX: usize = 512;
/// Maximum length of a reaction, in bytes. The longest emoji have 35.
pub const EMOJI_MAX: usize = 64;
/// Maximum number of members whose reactions and votes a recall deletes. Those of further members
/// stay on disk, but no node shows them.
pub const RECALLED_REACTIONS: usize = 1_000;
/// Maximum number of reactions of one member to a message. Beyond it: `too_large`.
pub const REACTIONS_OF_MEMBER: usize = 5;
/// Maximum number of different reactions to a message. Beyond it: `too_large`.
pub const REACTIONS_OF_MESSAGE: usize = 20;
/// The allowed numbers of options in a poll. Outside this range: `invalid`. The next two limits are
/// the maximum lengths of the question and of an option, in characters. Beyond them: `too_large`.
pub const POLL_OPTIONS: std::ops::RangeInclusive<usize> = 2..=12;
pub const POLL_QUESTION_MAX: usize = 1_000;
pub const POLL_OPTION_MAX: usize = 400;
/// Maximum number of shares in a red packet. The next two limits are the maximum average share, in
/// cents, and the maximum length of the greeting, in characters. Beyond them: `too_large`.
pub const PACKET_SHARES_MAX: u32 = 100;
pub const PACKET_SHARE_CENTS_MAX: u64 = 20_000;
pub const PACKET_GREETING_MAX: usize = 200;
/// Maximum time for which members can take shares of a red packet.
pub const PACKET_LIFE: Duration = Duration::from_hours(24);
/// Default balance of a new account in the built-in ledger, in cents.
pub const OPENING_CENTS: u64 = 10_000;
/// How long the ledger reserves the money for a red packet that nobody confirms.
pub const HOLD_LIFE: Duration = Duration::from_mins(10);
/// Maximum number of reservations for unconfirmed red packets in an account. Beyond it: `busy`.
pub const HOLDS_MAX: usize = 20;
/// Maximum number of hooks. The next two limits are the maximum numbers of event kinds and of
/// groups that one hook can select. Beyond them: `too_large`.
pub const HOOKS_MAX: usize = 50;
pub const HOOK_KINDS_MAX: usize = 40;
pub const HOOK_GROUPS_MAX: usize = 1_000;
/// Maximum number of skipped events that a hook remembers. A new leader may deliver an older one
/// again.
pub const HOOK_SKIPPED_MAX: usize = 200;
/// Maximum number of stuck events that are listed for one hook. Further ones are only counted.
pub const HOOK_STUCK_LISTED: usize = 100;
/// Maximum number of users who are reported as typing through the HTTP API of one node. Further
/// ones get `busy`.
pub const API_TYPISTS_MAX: usize = 10_000;
/// Maximum length of the URL of a hook, in bytes. Beyond it: `too_large`.
pub const HOOK_URL_MAX: usize = 2_000;
/// Maximum number of bytes that a node reads of a request to an incoming webhook. The message is
/// truncated there.
pub const WEBHOOK_READ_MAX: usize = 1024 * 1024;
/// Maximum size of a request to a webhook, in bytes. Beyond it, the node posts the beginning and
/// closes the connection.
pub const WEBHOOK_REQUEST_MAX: usize = 64 * 1024 * 1024;
/// Maximum number of webhooks that post into one group; `GROUP_BOTS` limits the bots that serve it.
/// Beyond them: `too_large`.
pub const GROUP_WEBHOOKS: usize = 20;
pub const GROUP_BOTS: usize = 20;
/// Maximum number of bots in a cluster, because all nodes keep them in memory; `BOT_COMMANDS`
/// limits the commands of one bot. Beyond them: `too_large`.
pub const BOTS_MAX: usize = 200;
pub const BOT_COMMANDS: usize = 50;
/// Maximum length of the name of a bot's command, in characters; `COMMAND_HINT_MAX` limits its
/// hint. Beyond them: `invalid`.
pub const COMMAND_NAME_MAX: usize = 32;
pub const COMMAND_HINT_MAX: usize = 100;
/// Maximum size of all names and hints of a bot, in bytes, so that the bots of a group fit into a
/// frame. Beyond it: `too_large`.
pub const BOT_COMMANDS_BYTES: usize = 10 * 1024;
/// How long a bot may take to answer a command.
pub const COMMAND_WAIT: Duration = Duration::from_secs(3);
/// Maximum number of bot commands that a node runs at the same time. Beyond it: `busy`.
pub const COMMANDS_AT_ONCE: usize = 256;
/// Maximum number of consumers of events: three for each hook, and services of the nodes.
pub const CONSUMERS_MAX: usize = 200;
/// Maximum number of messages in one request for reactions and replies; `MESSAGES` limits a request
/// for the messages themselves.
pub const RESPONSES: u64 = 1_000;
pub const MESSAGES: usize = 100;
/// Maximum number of users in one request for their names.
pub const PEOPLE: usize = 100;
/// Number of users that one user can look up by their ids in the application, per minute.
/// Beyond it: `too_many_requests`.
pub const LOOKUPS_PER_MINUTE: u32 = 30;
/// Number of users that one user can look up per day, on all nodes together. While the user's home
/// is unreachable, each node allows an equal share.
pub const LOOKUPS_DAILY: u32 = 500;
/// Number of different digit codes, or places for the same code, that one user can try per minute
/// to meet people nearby. Beyond it: `too_many_requests`.
pub const MEETINGS_PER_MINUTE: u32 = 5;
/// Maximum distance between the first person of a meeting and the others, in metres.
pub const MEETING_METRES: f64 = 50.0;
/// Maximum distance that is added to [`MEETING_METRES`] for the inaccuracy of both positions.
pub const MEETING_METRES_ADDED: f64 = 50.0;
/// Maximum inaccuracy of a position in metres. Beyond it: `invalid`.
pub const PLACE_ACCURACY_MAX: f64 = 1_000.0;
/// Maximum number of people in a meeting. Beyond it: `group_full`.
pub const MEETING_PEOPLE: u32 = 500;
/// Maximum number of other people that an answer about a meeting lists. Further ones are only
/// counted.
pub const MEETING_SHOWN: usize = 100;
/// Maximum number of people in all meetings of a shard. Beyond it: `busy`.
pub const MEETINGS_PEOPLE: usize = 100_000;
/// How long the others can enter a meeting's group after the first person has entered it.
pub const MEETING_OPEN: Duration = Duration::from_mins(3);
/// How long a person stays in a meeting after the last request.
pub const MEETING_PRESENCE: Duration = Duration::from_secs(10);
/// Maximum length of the greeting in a friend request, in characters. Beyond it: `too_large`.
pub const GREETING_MAX: usize = 200;
/// Maximum number of friends of a user; `FRIEND_REQUESTS` limits the unanswered requests that the
/// user has sent. Beyond them: `too_large`.
pub const FRIENDS: usize = 5_000;
pub const FRIEND_REQUESTS: usize = 100;
/// Length of the secret in an invitation link, in bytes.
pub const SECRET_LEN: usize = 16;
/// Default validity of an invitation into a group, in milliseconds. Beyond the maximum,
/// `INVITE_MAX_MS`: `invalid`.
pub const INVITE_MS: u64 = 7 * 24 * 3600 * 1000;
pub const INVITE_MAX_MS: u64 = 366 * 24 * 3600 * 1000;
/// Maximum number of valid invitations into a group; `APPLICANTS` limits the users who wait for its
/// admins to answer. Beyond them: `too_large`.
pub const INVITES: usize = 100;
pub const APPLICANTS: u32 = 1_000;
/// Maximum number of member rows in which a request to join looks for admins to tell. The owner and
/// the link's creator are always told. Further admins see the request at the group's next entry.
pub const ADMINS_SEARCHED: usize = 256;
/// Maximum number of group invitations from one user to another. A new invitation replaces the
/// oldest.
pub const INVITATIONS_OF_USER: usize = 10;
/// How long clients show a friend request, in milliseconds.
pub const FRIEND_REQUEST_MS: u64 = 30 * 24 * 3600 * 1000;
/// A self group with this many rows accepts no new contacts. Requests from further users are
/// dropped.
pub const CONTACT_ROWS: u64 = 50_000;
/// How long a blocked user cannot write in a direct group or a conversation of two, in
/// milliseconds.
pub const BLOCK_MS: u64 = 10 * 365 * 24 * 3600 * 1000;
/// Number of member rows, including those of banned and former members, among which a group looks
/// for its two members. If they are not among these, the group is no conversation of two.
pub const PAIR_MEMBER_ROWS: usize = 1_000;
/// Maximum length of a draft that all devices of a user share, in bytes. Beyond it: `too_large`.
pub const DRAFT_MAX: usize = 4 * 1024;
/// Maximum number of ranges of entries that a user can hide in a group; `HIDE_AT_ONCE` limits the
/// entries in one request. Beyond them: `too_large`.
pub const HIDDEN_RANGES: usize = 500;
pub const HIDE_AT_ONCE: usize = 100;
/// Maximum length of a private notice, in characters, with the name of the bot that sends it.
/// Beyond it: `too_large`.
pub const NOTICE_MAX: usize = 300;

mod labels;
pub use labels::{FOLDER_MAX, REASON_MAX};

/// Maximum number of private notices for a user in a group; `NOTICES_BYTES` limits the size of
/// their texts. A further notice replaces the oldest.
pub const NOTICES: usize = 10;
pub const NOTICES_BYTES: usize = 3_000;
/// How long a user sees a private notice, in milliseconds.
pub const NOTICE_MS: u64 = 30 * 24 * 3600 * 1000;
/// Number of private notices that an admin can send in a burst; after that, one per second. Beyond
/// it: `too_many_requests`.
pub const TELLS_SAVED: u32 = 10;
/// Maximum number of a user's devices that receive push notifications. A further one replaces the
/// oldest.
pub const PUSH_DEVICES: usize = 20;
/// Maximum number of browsers in which one account is signed in. A further one ends the least
/// recently used session.
pub const ACCOUNT_SESSIONS: usize = 50;
/// How long a session of an account lasts after its last use, in milliseconds.
pub const ACCOUNT_SESSION_MS: u64 = 30 * 24 * 3600 * 1000;
/// Tolerance for clock skew when the time of a sign-in is compared with the time at which a role
/// was granted, in milliseconds. Beyond it, the sign-in counts as older than the role.
pub const ROLE_CLOCKS_DIFFER_MS: u64 = 5_000;
/// Maximum number of an account's identities at providers; `ACCOUNTS_PER_IDENTITY` limits the
/// accounts that one identity can have had. Beyond them: `too_large`.
pub const ACCOUNT_IDENTITIES: usize = 10;
pub const ACCOUNTS_PER_IDENTITY: usize = 8;
/// Maximum size of a provider's refresh token, in bytes. A longer one counts as missing.
pub const REFRESH_TOKEN_MAX: usize = 8 * 1024;
/// Maximum total size of an account's refresh tokens, in bytes. Beyond it, the oldest session loses
/// its token.
pub const GRANTS_BYTES: usize = 32 * 1024;
/// How long a refresh token belongs to the node that has claimed it, in milliseconds.
pub const GRANT_CLAIM_MS: u64 = 120_000;
/// Maximum number of passkeys of an account. Beyond it: `too_large`.
pub const PASSKEYS: usize = 10;
/// Maximum size of one change of an account, such as a passkey or a session, in bytes. Beyond it:
/// `too_large`.
pub const SIGN_IN_CHANGE_MAX: usize = 2_048;
/// Minimum length of a password, in characters; `PASSWORD_MAX` is the maximum. Outside this range:
/// `bad_password`.
pub const PASSWORD_MIN: usize = 10;
pub const PASSWORD_MAX: usize = 256;
/// Maximum size of a device's registration for push notifications, in bytes. Beyond it:
/// `too_large`.
pub const PUSH_TARGET_MAX: usize = 2_048;
/// Size of the key that encrypts the notifications of a device, in bytes. Any other size:
/// `invalid`.
pub const PUSH_KEY_BYTES: usize = 32;
/// Maximum number of mentions in one entry.
pub const MENTIONS_MAX: usize = 64;
/// Maximum number of mentions that a group stores for each user. Older ones are not counted, and no
/// client shows more than "99+".
pub const MENTIONS_KEPT: usize = 100;
/// Maximum number of runs of consecutive recalled messages that a group excludes from its unread
/// counts. The messages of older runs count as unread again, for members who have not read the
/// messages between the runs.
pub const RECALL_RUNS: usize = 256;
/// Maximum number of runs of recalled messages in one answer to another node. In the answer's
/// remaining groups, recalled messages count as unread.
pub const RECALL_RUNS_SENT: usize = 10_000;
/// Default maximum number of members of an ordinary group.
pub const MEMBER_CAP_DEFAULT: u32 = 500;
/// Maximum number of members of any group.
pub const MEMBER_CAP_MAX: u32 = 1_000_000;
/// A group that may have more members than this is large: joins make no entries in it,
/// and clients receive the number of members at most once a second.
pub const LARGE_GROUP: u32 = 2_000;
/// Maximum time between two messages of one member in slow mode. Beyond it: `invalid`.
pub const SLOW_MAX: Duration = Duration::from_secs(6 * 3_600);
/// Maximum size of a profile document, in bytes.
pub const PROFILE_MAX: usize = 64 * 1024;
/// Once a profile document has this size in bytes, a change starts a new document without the
/// history. A change after which the content alone is larger is refused with `too_large`.
pub const PROFILE_HISTORY: usize = 48 * 1024;
/// Maximum length of a group's topic, in characters; `ANNOUNCEMENT_MAX` limits its announcement, in
/// bytes. Beyond them: `too_large`.
pub const TOPIC_MAX: usize = 1_024;
pub const ANNOUNCEMENT_MAX: usize = 16 * 1024;
/// Maximum number of pinned messages. Beyond it: `too_large`.
pub const PINS: usize = 50;
/// Grace period after a group's time limit for edits or recalls, in milliseconds, because clients
/// count in whole minutes.
pub const CHANGE_GRACE_MS: u64 = 60_000;

/// Time within which a new connection must send its Hello. Later: `hello_timeout`.
pub const HELLO_DEADLINE: Duration = Duration::from_secs(5);
/// How long a Welcome waits for the list of the user's groups, because their home may be
/// unreachable. Later it is sent without the list, and the client requests the list.
pub const WELCOME_LIST: Duration = Duration::from_secs(2);
/// How long the activation of groups waits for their homes. Later: `unavailable` for the
/// remaining groups.
pub const ACTIVATE_DEADLINE: Duration = Duration::from_secs(3);
/// Time between two Pings of a client.
pub const HEARTBEAT: Duration = Duration::from_secs(30);
/// Time after which a silent session is closed with `idle_timeout`.
pub const SESSION_IDLE: Duration = Duration::from_secs(75);
/// Maximum number of WebSocket pings and pongs between two frames; proxies send some.
/// Beyond it the connection ends.
pub const WS_CONTROLS: usize = 16;
/// Maximum number of open requests of a session. Beyond it: `too_many_requests`.
pub const SESSION_REQUESTS: usize = 512;
/// Maximum number of bumps in one frame. Further bumps follow in the next frame.
pub const BUMPS_IN_FRAME: usize = 256;
/// Maximum number of frames that wait for one client. Beyond it, pushes are replaced by
/// one `Gap` per group, and replies wait.
pub const SESSION_QUEUE: usize = 256;
/// Maximum size of the frames that are queued for one client, in bytes. Beyond it: as for
/// [`SESSION_QUEUE`].
pub const SESSION_QUEUE_BYTES: usize = 2 * 1024 * 1024;
/// Maximum number of groups with their own stream in a session. Further groups share the
/// first stream.
pub const GROUP_STREAMS: usize = 16;
/// Maximum number of group streams that a client accepts. It exceeds [`GROUP_STREAMS`], because a
/// stream may have ended at the edge and not yet at the client. Beyond it the client closes the
/// connection.
pub const GROUP_STREAMS_TAKEN: usize = 24;
/// Maximum number of streams that a client has read completely before the barriers that
/// name them. Beyond it the client closes the connection.
pub const GROUP_STREAMS_AHEAD: usize = 1_024;
/// Time after which an unused stream ends. A group gets a stream if it delivers
/// repeatedly within about this time while other groups deliver too.
pub const GROUP_STREAM_QUIET: Duration = Duration::from_secs(60);
/// Time after which a client that reads nothing is disconnected with `slow_consumer`.
pub const SESSION_STALL: Duration = Duration::from_secs(30);
/// Average number of messages per second that a user may send through one node. Beyond
/// it: `too_many_requests`.
pub const USER_SENDS_PER_SECOND: u32 = 100;
/// Number of messages that a user may send in a burst.
pub const USER_SENDS_BURST: u32 = 2_000;
/// Bytes that a user may add to groups through one node per day. Beyond them: `too_many_requests`.
pub const USER_BYTES_DAILY: u64 = 50_000_000;
/// The overhead in bytes that is charged for each entry or row, in addition to its content.
pub const STORED_BYTES: usize = 256;
/// Number of groups that a user may create through one node per day, direct ones included. Beyond
/// it: `too_many_requests`.
pub const USER_GROUPS_DAILY: u32 = 200;
/// Number of times per day, through one node, that a user may add non-friends to groups;
/// `USER_ADDED_DAILY` limits how many times non-friends may add this user. Beyond them:
/// `forbidden`, and an invitation is needed.
pub const USER_ADDS_DAILY: u32 = 1_000;
pub const USER_ADDED_DAILY: u32 = 20;
/// Maximum number of users for whom a node counts how many times they were added to groups. Beyond
/// it the node forgets those with the lowest counts.
pub const ADDED_USERS: usize = 200_000;
/// Maximum number of keys in each rate limiter that has no limit of its own here. Beyond it new
/// attempts to sign in wait; the HTTP API, uploads and DNS forget the keys with the lowest usage.
pub const RATE_LIMIT_KEYS: usize = 100_000;
/// CPU time per second that the requests of one user may take on one node. Beyond it the requests
/// wait.
pub const USER_WORK: Duration = Duration::from_millis(200);
/// Maximum time that a request waits because the user's earlier requests have exceeded
/// [`USER_WORK`]. Beyond it: `too_many_requests`.
pub const USER_DEBT: Duration = Duration::from_secs(5);
/// Maximum number of sessions of a user on one node. Beyond it: `busy`.
pub const USER_SESSIONS: usize = 64;
/// Number of bytes that count as one further message for the rate limit of messages.
pub const SEND_BYTES: usize = 1_024;
/// A change of a profile counts as this many messages for the rate limit, because each voter merges
/// it into the whole document.
pub const PROFILE_SENDS: u32 = 50;
/// Creating a group counts as this many messages for the rate limit, because the group stays.
pub const CREATE_SENDS: u32 = 10;
/// Maximum number of sessions on one node, unless it has more memory or the configuration key
/// `sessions` is set. Beyond it a client receives `busy` and retries.
pub const SESSIONS_MAX: usize = 100_000;
/// Maximum number of clients that a full node is refusing with `busy` at the same time. Further
/// ones are disconnected.
pub const TURNED_AWAY: usize = 1_024;
/// Maximum number of UDP sockets that a node uses for QUIC. Beyond it the node does not start. The
/// sockets divide 2²⁴ connection ids among them, and each part must suffice for all connections,
/// with 8 ids each.
pub const QUIC_SOCKETS_MAX: usize = 16;
/// Maximum number of datagrams queued for the endpoint of one QUIC socket after they arrived at
/// another socket. Further ones are lost.
pub const QUIC_PASSED_QUEUE: usize = 4_096;
/// Maximum size of a datagram that is passed between QUIC sockets, in bytes: a little more than
/// peers may send. A larger one is lost.
pub const QUIC_PASSED_BYTES: usize = 1_500;
/// Maximum number of active groups in a session. Beyond it: `invalid`.
pub const ACTIVE_GROUPS_MAX: usize = 1_000;
/// Maximum number of passive groups in a session. Further groups get no bumps.
pub const PASSIVE_GROUPS_MAX: usize = 10_000;

/// Maximum number of entries in a page of history.
pub const PAGE_ENTRIES: u32 = 500;
/// Maximum number of entries that a follower fetches to catch up with a group. A replica that lacks
/// more begins with the newest page, and older entries are read from the home.
pub const CATCH_UP_ENTRIES: u64 = 5_000;
/// Maximum size of the entries in a page, in bytes.
pub const PAGE_BYTES: usize = 240 * 1024;
/// Maximum size, in bytes, of a block of 64 entries that a node fetches once for all clients.
/// Larger blocks are fetched for each client.
pub const PIECE_BYTES: usize = 512 * 1024;
/// Size of the entries that a node caches for readers of history, in bytes. Beyond it the
/// least used ones are dropped.
pub const RECENT_BYTES: u64 = 64 * 1024 * 1024;
/// How long a node still accepts messages of a node that was removed from the cluster.
pub const LEFT_GRACE: Duration = Duration::from_secs(10);
/// Maximum size of the record of a joining node, in bytes. Beyond it the join is rejected.
pub const NODE_RECORD_MAX: usize = 1_024;
/// Maximum number of TCP connections that have sent nothing yet. Beyond it: disconnected.
pub const SILENT_SOCKETS: usize = 4_096;
/// Maximum number of concurrent TLS handshakes over TCP. Each needs a signature and waits for a
/// client that may be far away. Further ones are queued.
pub const HANDSHAKES_AT_ONCE: usize = 1_024;
/// Maximum number of queued TLS handshakes. Further clients are disconnected.
pub const HANDSHAKES_WAITING: usize = 8_192;
/// Maximum time for which a TLS handshake is queued; then the client is disconnected. A client must
/// also begin the handshake, and send its first request after it, within this time.
pub const HANDSHAKE_WAIT: Duration = Duration::from_secs(10);
/// Maximum duration of a handshake once it has begun.
pub const HANDSHAKE_TIME: Duration = Duration::from_secs(5);
/// Maximum number of TCP connections without a session after their handshake. They
/// request the list of edges or the health, or have not sent a request yet. Beyond it the
/// oldest one is closed.
pub const HTTP_SOCKETS: usize = 8_192;
/// Time after which a TCP connection without a session is closed if no further request arrives. It
/// is longer than [`HEARTBEAT`], so that a session over plain HTTP keeps its connection.
pub const HTTP_IDLE: Duration = Duration::from_secs(45);
/// Maximum number of polls of sessions over plain HTTP that wait at other nodes. Further polls wait
/// at this node, and fetch their frames a moment later.
pub const FORWARDED_POLLS: usize = 128;
/// Maximum number of sessions between Hello and Welcome that an edge handles at the same time. It
/// is high, because each takes seconds and few resources while a home is unreachable. Further ones
/// are queued.
pub const GREETINGS_AT_ONCE: usize = 1_024;
/// Maximum number of sessions that are queued for [`GREETINGS_AT_ONCE`]. Further clients receive
/// `busy` and retry.
pub const GREETINGS_WAITING: usize = 8_192;
/// Maximum time for which a session is queued for [`GREETINGS_AT_ONCE`]. Then the client receives
/// `busy` and retries.
pub const GREETING_WAIT: Duration = Duration::from_secs(10);
/// Maximum total size of the history pages that one edge is sending, in bytes. Further pages are
/// queued.
pub const PAGES_BYTES: usize = 32 * 1024 * 1024;
/// Maximum number of queued history pages at one edge. Beyond it clients receive `busy` and retry.
pub const PAGES_WAITING: usize = 4_096;
/// A client that receives `busy` for a history page retries after a random part of this time.
pub const PAGES_RETRY: Duration = Duration::from_secs(2);
/// After this time, a history page that its client has not read counts only against
/// [`SESSION_PAGES`], and no longer against [`PAGES_BYTES`].
pub const PAGE_HELD: Duration = Duration::from_secs(2);
/// Maximum number of history pages in flight for one session. Further ones wait.
pub const SESSION_PAGES: usize = 4;
/// Maximum number of groups in one request for read states between nodes.
pub const STANDINGS: usize = 1_000;
/// Maximum number of groups in one answer about unread messages. Further ones are on the
/// next page.
pub const UNREAD_GROUPS: usize = 2_000;
/// Maximum number of entries in one request for read counts. Beyond it: `invalid`.
pub const RECEIPTS: usize = 100;
/// Maximum distance between the seqs in one request for read counts. Beyond it: `invalid`.
pub const RECEIPTS_APART: u64 = 8 * 1_024;
/// Maximum number of members of a group in which clients can ask who has not read an
/// entry. Beyond it: `invalid`.
pub const NOT_READ_BY: u32 = 10_000;
/// Time for which a user counts as online after an edge last reported the user.
pub const PRESENCE_LEASE: Duration = Duration::from_secs(60);
/// Interval at which an edge reports its online users again, to renew [`PRESENCE_LEASE`].
pub const PRESENCE_RENEW: Duration = Duration::from_secs(30);
/// Time in which a user who leaves an edge can connect to another one and stays online
/// throughout.
pub const PRESENCE_GRACE: Duration = Duration::from_secs(10);
/// Time for which edges and the homes of users batch their presence messages to each other.
pub const PRESENCE_FLUSH: Duration = Duration::from_millis(200);
/// Maximum number of users with known presence at the leader of a shard. Further ones
/// count as offline.
pub const PRESENCE_PEOPLE: usize = 1_000_000;
/// Maximum number of pairs of an edge and a user whom it watches, at the leader of a
/// shard. For further pairs the edge receives changes only when it renews its request.
pub const PRESENCE_WATCHES: usize = 4_000_000;
/// Maximum number of users in one message about presence. Further ones are in the next
/// message.
pub const PRESENCE_PAGE: usize = 2_000;
/// Maximum number of users that a session may watch. Beyond it: `invalid`.
pub const WATCHED_USERS: usize = 500;
/// Time for which a user counts as typing after the client last reported it.
pub const TYPING: Duration = Duration::from_secs(6);
/// Maximum number of rows in a page.
pub const PAGE_ROWS: u32 = 500;
/// Size at which a page of rows ends earlier, in bytes, so that it fits into a frame between nodes.
pub const PAGE_ROWS_BYTES: usize = NODE_FRAME_MAX / 2;

/// Maximum number of commands in one entry of the Raft log.
pub const BATCH_COMMANDS: usize = 1_024;
/// Maximum size of the commands in one entry of the Raft log, in bytes.
pub const BATCH_BYTES: usize = 1024 * 1024;
/// Maximum number of commands that wait at the leader of a shard. Beyond it: `busy`,
/// first for the group with the most waiting commands, and in it for the user with the
/// most.
pub const SEQUENCER_QUEUE: usize = 16_384;
/// Maximum size of the commands that are queued at the leader of a shard, in bytes. Beyond it: as
/// for [`SEQUENCER_QUEUE`].
pub const SEQUENCER_QUEUE_BYTES: usize = 64 * 1024 * 1024;
/// Time after which a client should retry after `busy`, in milliseconds.
pub const BUSY_RETRY_MS: u64 = 200;
/// Time after which a client should retry while a node has less free disk space than its reserve,
/// in milliseconds.
pub const DISK_RETRY_MS: u64 = 10_000;
/// Time after which a client should retry an expiring message while the node is unsure about a jump
/// of its clock, in milliseconds.
pub const CLOCK_RETRY_MS: u64 = 5_000;
/// How long an edge tries to reach the home of a group before it answers `unavailable`.
pub const PROPOSE_DEADLINE: Duration = Duration::from_secs(5);
/// How long an edge tries to reach the home of a group before it stores a message as
/// tentative. Longer than the election of a new leader takes.
pub const ACCEPT_AFTER: Duration = Duration::from_secs(2);
/// Maximum number of tentative messages that a node stores and shows. The next two limits are the
/// maximum number for a single sender, and the maximum total size in bytes. Beyond them:
/// `unavailable`.
pub const TENTATIVE_MESSAGES: usize = 100_000;
pub const TENTATIVE_OF_SENDER: usize = 10_000;
pub const TENTATIVE_BYTES: usize = 64 * 1024 * 1024;
/// Interval at which a region's relay reports the tentative messages that it stores.
pub const TENTATIVE_BEAT: Duration = Duration::from_secs(5);
/// Time without a report from the relay after which other nodes hide its tentative messages.
pub const TENTATIVE_SILENCE: Duration = Duration::from_secs(20);
/// Default time after which a node stops serving groups whose home it cannot reach, because its
/// information about their members is too old.
pub const AUTHORITY_LEASE: Duration = Duration::from_secs(24 * 3_600);
/// Timeout of a request between nodes.
pub const RPC_DEADLINE: Duration = Duration::from_secs(5);

/// Interval between keepalive packets on a connection between nodes.
pub const NODE_KEEP_ALIVE: Duration = Duration::from_secs(1);
/// Time without a packet after which a connection between nodes ends, failing all pending requests.
/// Long enough for several lost packets and the slowest round trip, so that packet loss alone does
/// not separate nodes.
pub const NODE_IDLE: Duration = Duration::from_secs(6);
/// Time between two keepalive packets of a native client, unless its application sets another.
pub const CLIENT_KEEP_ALIVE: Duration = Duration::from_secs(5);
/// Interval between keepalive packets on a phone, where each packet wakes the radio. Many routers
/// forget a UDP connection after 30 idle seconds.
pub const PHONE_KEEP_ALIVE: Duration = Duration::from_secs(25);
/// The keepalive intervals that an application can set. Others are refused.
pub const CLIENT_KEEP_ALIVES: std::ops::RangeInclusive<Duration> =
    Duration::from_secs(1)..=HEARTBEAT;
/// How long a client waits for the answer to a keepalive packet. Then it tries another edge.
pub const KEEP_ALIVE_ANSWER: Duration = Duration::from_secs(10);
/// Time without a packet after which an edge ends a QUIC connection. If the client names a
/// shorter time, both sides use that.
pub const EDGE_IDLE: Duration = Duration::from_secs(60);
/// Maximum size of the configuration keys and values that all nodes share, in bytes. Beyond it:
/// `too_large`.
pub const SHARED_CONFIG_BYTES: usize = 64 * 1024;
/// Number of QUIC connections that a node allows in addition to its sessions: for other nodes, and
/// for clients that it is refusing.
pub const OTHER_CONNECTIONS: usize = 10_000;
/// Answers up to this size are not compressed, in bytes: they fit into one packet.
pub const DEFLATE_ABOVE: usize = 1_024;
/// Maximum number of bytes that an edge compresses per second, which takes about a tenth of a core.
/// Beyond it, answers are sent uncompressed.
pub const DEFLATE_BYTES_PER_SECOND: u32 = 4 * 1024 * 1024;

/// Time for a direct connection to a node of another region, before a tunnel through a
/// third region is tried.
pub const VIA_AFTER: Duration = Duration::from_millis(700);
/// Timeout for opening a tunnel. Then the next path is tried.
pub const VIA_WITHIN: Duration = Duration::from_millis(1_500);
/// Maximum number of paths that are tried for a tunnel.
pub const VIA_TRIES: usize = 3;
/// Interval between attempts to connect directly while a tunnel is in use.
pub const VIA_AGAIN: Duration = Duration::from_secs(5);
/// Time that requests in a tunnel have to finish once the direct connection works. Later they fail
/// as if the connection had ended.
pub const VIA_LINGER: Duration = RPC_DEADLINE;
/// Maximum number of streams that a node forwards for others. Beyond it: `busy`, and the
/// other nodes use another path.
pub const VIA_STREAMS: usize = 1_024;

/// How long a `client_msg_id` is stored for deduplication, in milliseconds of the log's
/// HLC.
pub const DEDUP_WINDOW_MS: u64 = 7 * 24 * 3600 * 1000;
/// Maximum difference of the timestamp in a proposal or in a message of another node to
/// the local clock, in milliseconds.
pub const HLC_DRIFT_MS: u64 = 500;
/// A node whose clock differs from the median of its peers by this many milliseconds or more must
/// not lead.
pub const CLOCK_OFF_MS: u64 = 250;
/// How long a starting node waits for the time of its peers before it creates timestamps
/// for clients.
pub const CLOCK_BEGIN: Duration = Duration::from_secs(2);
/// How long a starting node waits for the time of a second peer if the only answer contradicts its
/// own clock.
pub const CLOCK_DOUBT: Duration = Duration::from_secs(15);
/// Interval at which a node asks its peers for their time.
pub const CLOCK_SAMPLE_EVERY: Duration = Duration::from_secs(5);
/// Number of peers that a node asks for their time in each round. If there are more, the selection
/// changes.
pub const CLOCK_PEERS: usize = 8;
/// Maximum round trip of a request for a peer's time. A slower answer is ignored, because it may be
/// wrong by half of its duration.
pub const CLOCK_ROUND_TRIP: Duration = Duration::from_millis(400);
/// Time after which a sample of a peer's clock is discarded.
pub const CLOCK_SAMPLE_LIFE: Duration = Duration::from_secs(60);

/// Interval at which a node asks others what they know of it (`PeerStateRequest`), while it waits
/// to vote.
pub const ASK_SOON: Duration = Duration::from_millis(300);
/// Interval between a node's `PeerStateRequest`s once it no longer waits to vote.
pub const ASK_EVERY: Duration = Duration::from_secs(2);
/// Number of nodes to which a node sends each `PeerStateRequest`, beginning with those that have
/// replicas of its shards.
pub const ASK_PEERS: usize = 16;
/// Timeout of a `PeerStateRequest`.
pub const ASK_DEADLINE: Duration = Duration::from_secs(1);
/// How long a node waits for all voters of a shard to answer its `PeerStateRequest`. After this
/// time a quorum is enough.
pub const ASK_ALL_FOR: Duration = Duration::from_secs(3);
/// How long a node with an outdated data folder waits before it learns the state that it has lost.
/// Within this time, another process with the same node id notices the conflict and stops.
pub const ASK_ANEW_AFTER: Duration = Duration::from_secs(4);
/// Maximum number of shards in one `PeerStateRequest`. Further ones are not answered.
pub const ASK_SHARDS: usize = 4_096;
/// How long the first start after an upgrade waits for the versions of the other nodes. A node that
/// takes longer counts as stopped.
pub const ASK_VERSION_FOR: Duration = Duration::from_secs(3);
/// Interval at which a node stores what other nodes have reported to have on disk.
pub const MARKS_EVERY: Duration = Duration::from_secs(1);

/// Maximum number of pushes that wait for one follower. Beyond it pushes are dropped, the
/// next one is marked as `lossy`, and the follower fetches what is missing.
pub const FOLLOW_QUEUE: usize = 1_024;
/// Maximum time until a changed watermark of a shard is pushed, and maximum time between
/// two pushes.
pub const FOLLOW_WATERMARK: Duration = Duration::from_secs(1);
/// Time without a push after which a follower subscribes again.
pub const FOLLOW_SILENCE: Duration = Duration::from_secs(5);
/// Maximum number of shards that one node follows through another. Beyond it: rejected.
pub const FOLLOW_SUBSCRIPTIONS: usize = 4_096;

mod heads;
pub use heads::{FOLLOW_NAMES, NAMES_IN_FRAME, RECENT_HEADS};

/// Time for which pushes to another region are collected, to be sent together.
pub const FOLLOW_GATHER: Duration = Duration::from_millis(20);
/// Time for which requests and answers to another region are collected, to be sent together.
pub const CALL_GATHER: Duration = Duration::from_millis(2);
/// Size in bytes at which a lane, the stream of one node's proposals to a leader, begins another
/// frame.
pub const LANE_FRAME: usize = 256 * 1024;
/// Interval at which a lane checks the deadlines and the leaders of its pending proposals.
pub const LANE_CHECK: Duration = Duration::from_millis(25);
/// Interval between attempts to open a lane to a node. Meanwhile, proposals are sent as ordinary
/// requests.
pub const LANE_AGAIN: Duration = Duration::from_secs(10);
/// Window size of the compression between regions, as a power of two in bytes. Each end
/// keeps this amount of data for each direction of a stream. A stream with a larger
/// window is closed.
pub const PACK_WINDOW_LOG: u32 = 17;
/// Maximum number of ranges in one request that reconciles rows; `RECONCILE_PRINTS` limits the row
/// fingerprints in it. Further ones wait for the next request.
pub const RECONCILE_RANGES: usize = 4_096;
pub const RECONCILE_PRINTS: usize = 65_536;
/// Maximum number of ranges in one answer that reconciles rows. The next two limits are the maximum
/// size of its rows, and the maximum number of rows read for it. The remaining ranges are requested
/// again.
pub const RECONCILE_ANSWER_RANGES: usize = 16_384;
pub const RECONCILE_ANSWER_BYTES: usize = 256 * 1024;
pub const RECONCILE_ANSWER_READS: usize = 65_536;
/// Maximum number of ranges that one reconciliation of rows still has to request. Further ones are
/// left to the next reconciliation.
pub const RECONCILE_PENDING: usize = 65_536;
/// Maximum number of blocks of row digests that a node caches for all groups, with about
/// 110 bytes each. Beyond it, those of the group that was reconciled longest ago are
/// dropped and computed again when needed.
pub const ROW_SUM_BLOCKS: usize = 262_144;
/// Number of rows that are read at once to update the cached row digests. Other tasks run in
/// between.
pub const ROW_SUM_READS: usize = 4_096;
/// Time between two attempts of a shard's leader to raise the apply version.
pub const RAISE_VERSION_EVERY: Duration = Duration::from_secs(2);
/// Interval at which a shard's leader searches for tombstones.
pub const COLLECT_EVERY: Duration = Duration::from_secs(2);
/// Maximum number of tombstones in one search and in one command. Further ones are found later.
pub const COLLECT_ROWS: usize = 512;
/// Maximum number of groups with damaged entries that a node remembers. Further ones are
/// found again by the next read.
pub const SUSPECTS: usize = 1_024;
/// Delay between the first two attempts to repair a damaged entry. It then doubles, up to
/// [`MEND_AGAIN_MAX`].
pub const MEND_AGAIN: Duration = Duration::from_secs(2);
/// Maximum delay between attempts to repair a damaged entry.
pub const MEND_AGAIN_MAX: Duration = Duration::from_secs(30);
/// Number of nodes that are asked for an intact version of a damaged entry, beginning with voters.
pub const MEND_ASKS: usize = 8;
/// Pause between two pages when a node checks all of its logs for damage.
pub const SCRUB_EVERY: Duration = Duration::from_millis(200);
/// Number of short logs that count as one page in the check for damage.
pub const SCRUB_LOGS: usize = 50;
/// Interval between the starts of two checks of all logs for damage. A check that takes longer is
/// followed by the next one at once.
pub const SCRUB_AGAIN: Duration = Duration::from_secs(24 * 3600);
/// Interval at which an edge reports changed read cursors.
pub const CURSOR_FLUSH: Duration = Duration::from_secs(1);
/// Number of changed read cursors after which an edge reports them without waiting for
/// [`CURSOR_FLUSH`].
pub const CURSOR_BATCH: usize = 100;
/// Maximum number of read cursors that are queued at an edge, one for each group and user. Beyond
/// it clients receive `busy` and retry.
pub const CURSORS_WAITING: usize = 200_000;
/// A client that receives `busy` for a read mark retries after a random part of this time.
pub const CURSORS_RETRY: Duration = Duration::from_secs(5);
/// Maximum number of readers of large groups whose read marks an edge throttles. The marks of
/// further readers are not delayed.
pub const PACED_READERS: usize = 100_000;
/// The longest [`read_mark_pause`].
pub const READ_MARK_PAUSE_MAX: Duration = Duration::from_secs(30);
/// Time between two reports of one reader's cursor in a group with more than [`LARGE_GROUP`] members.
#[must_use]
pub fn read_mark_pause(members: u32) -> Option<Duration> {
    let pause = CURSOR_FLUSH * (members / LARGE_GROUP);
    (members > LARGE_GROUP).then_some(pause.min(READ_MARK_PAUSE_MAX))
}
/// Maximum number of members of a group that records delivery receipts. Larger groups would write a
/// row for each member and message.
pub const DELIVERY_GROUP: u32 = 20;
/// Maximum number of members of a group in which cursors are pushed to all members.
pub const SMALL_GROUP: u32 = 200;

/// Number of shards that a new region gets if the command that creates it specifies 0.
pub const SHARDS_PER_REGION: u32 = 16;
/// Maximum number of shards of a region, including those created by splits.
pub const SHARDS_PER_REGION_MAX: u32 = 1_024;
/// Maximum number of voters of a shard. Beyond it the change is rejected.
pub const VOTERS_MAX: usize = 7;
/// Maximum length of the name of a jurisdiction, in bytes. A longer one is refused.
pub const JURISDICTION_NAME_MAX: usize = 32;
/// Maximum number of concurrent changes of voters in each region, because each copies a shard. A
/// change counts in the shard's home and where it adds a voter. Further ones wait.
pub const MOVES_AT_ONCE: usize = 4;
/// Maximum duration of one step of a change of voters. Then the step is repeated.
pub const MOVE_STEP: Duration = Duration::from_secs(60);
/// How long a stopping node tries to hand its shards to other voters. Then it stops anyway.
pub const HAND_OVER: Duration = Duration::from_secs(3);
/// Time between two checks of the placement.
pub const PLACEMENT_EVERY: Duration = Duration::from_secs(2);
/// Time for which a node must be reachable before it becomes the leader of a shard.
pub const LEAD_AFTER: Duration = Duration::from_secs(60);
/// Maximum number of shards that are asked in the search for a moving group's home. Beyond it:
/// `unavailable`, and the client retries.
pub const HOME_HOPS: usize = 6;
/// Pause before asking each shard after the first, in the search for a moving group's home.
pub const HOME_HOP_PAUSE: Duration = Duration::from_millis(50);
/// Time between two searches of a shard's leader for groups that should move away.
pub const REHOME_EVERY: Duration = Duration::from_millis(500);
/// Maximum number of groups that leave a shard at the same time. Further ones wait.
pub const REHOMES_AT_ONCE: usize = 4;
/// Maximum time for copying a group to another shard. After it the move is cancelled.
pub const REHOME_WITHIN: Duration = Duration::from_secs(3600);
/// Maximum time for which a move closes a group's log, so that nobody can post. After it the move
/// is cancelled.
pub const REHOME_FENCED: Duration = Duration::from_secs(10);
/// Interval at which a shard's leader searches for groups whose users are in another region, if
/// groups are configured to follow their users.
pub const FOLLOW_PEOPLE_EVERY: Duration = Duration::from_secs(600);
/// Maximum age of the messages that count when deciding whether a group follows its users.
pub const FOLLOW_PEOPLE_LOOK: Duration = Duration::from_secs(24 * 3600);
/// Maximum number of entries of a group that count when deciding whether it follows its users.
pub const FOLLOW_PEOPLE_ENTRIES: usize = 2_048;
/// Number of slots of the user directory.
pub const DIRECTORY_SLOTS: u32 = 256;
/// Maximum size of the certificate of a new CA, in bytes. The meta shard refuses a larger one.
pub const CA_CERTIFICATE_MAX: usize = 4 * 1024;
/// Validity of a join token.
pub const JOIN_TOKEN_TTL: Duration = Duration::from_secs(3600);
