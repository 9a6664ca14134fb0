/** All limits of this client. */

/** The oldest and the newest version of the client protocol that this client supports. */
export const VERSION_MIN = 1;
export const VERSION_MAX = 1;
/** A new connection fails if no Welcome arrives within this time. */
export const CONNECT_DEADLINE_MS = 10_000;
/** The same if the client can try another carrier. */
export const CARRIER_DEADLINE_MS = 4_000;
/** If a response over plain HTTP does not begin within this time, a proxy holds it back, and the client polls. */
export const HTTP_STREAM_MS = 3_000;
/** The application's token function is called again if it does not settle within this time. */
export const TOKEN_DEADLINE_MS = 30_000;
/** A client whose store is still locked after this time checks whether it is offline. */
export const TOKEN_PATIENCE_MS = 1_000;
/** It is offline if its node does not accept a connection within this time. */
export const REACH_DEADLINE_MS = 2_000;
/** The client first asks for the next token between this time and half of it before the present one expires. */
export const TOKEN_LEAD_MS = 60_000;
/** Shortest time between two such attempts. */
export const TOKEN_PAUSE_MS = 2_000;
/** A session that is being replaced has this time to get the answers to its open requests. */
export const HANDOVER_MS = 5_000;
/** Time between two looks whether it has them. */
export const HANDOVER_CHECK_MS = 50;
/** A request fails with `deadline` if it is not answered within this time. */
export const REQUEST_DEADLINE_MS = 15_000;
/** Port of the nodes if the application names none. */
export const DEFAULT_PORT = 7443;
/** The client looks for a nearer node at a random time within this after it connected. */
export const LOOK_SPREAD_MS = 5_000;
/** After a look for a nearer node, the client stays for this time. */
export const STAY_MS = 600_000;
/** Time between two heartbeats if Welcome does not name one. */
export const HEARTBEAT_MS = 30_000;
/** The client closes the connection if a Ping is not answered within this time. */
export const PONG_DEADLINE_MS = 10_000;
/** The same for a Ping that follows a sleep of the device or a change of its network. */
export const CHECK_DEADLINE_MS = 5_000;
/** The client sends such a Ping if nothing arrives for this time while a request is open. */
export const UNANSWERED_MS = 2_000;
/** For this time after it has left a silent node, that Ping may take as long as any request: the network may only be slow. */
export const PATIENT_MS = 60_000;
/** In the background of a phone, the client has this time to send what waits. */
export const BACKGROUND_MS = 10_000;
/** The user has turned away from a visible page after this time without input. */
export const AWAY_MS = 180_000;
/** Time between two checks for this. */
export const AWAY_CHECK_MS = 5_000;
/** Time until the client repeats a `SetAway` that has failed. */
export const AWAY_RETRY_MS = 5_000;
/** If the device's clock differs from the server's by more, the client uses the server's to see what has expired. */
export const CLOCK_ERROR_MS = 120_000;
/** Largest frame in bytes if Welcome does not name one. */
export const FRAME_MAX = 256 * 1024;
/** Open requests of one session. Further requests wait. */
export const OPEN_REQUESTS = 256;
/** Requests that wait so. Further ones fail with `too_many_requests`. */
export const UNSENT_REQUESTS = 10_000;
/** The client waits a random time before it reconnects: at most base × 2ⁿ, and never more than the cap. */
export const BACKOFF_BASE_MS = 250;
export const BACKOFF_CAP_MS = 10_000;
/** Messages and changes that wait in one group. Further ones fail with `queue_full`. */
export const OUTBOX_MAX = 10_000;
/** Messages of one group that leave together. */
export const SENDS_AT_ONCE = 64;
/** Entries of one history page. A timeline skips a run of as many edits. */
export const PAGE = 200;
/** Entries with which a timeline begins: enough for a screen. */
export const FIRST_PAGE = 50;
/** The client loads older entries until it has this many messages outside of threads. */
export const PAGE_MESSAGES = 50;
/** Entries of the further pages that it loads for this. */
export const LARGE_PAGE = 500;
/** Most entries that it loads for this at a time. A timeline holds as many beside its messages. */
export const SCANNED_ENTRIES = 5_000;
/** Most entries that a timeline loads and holds to reach its newest message, if only replies and edits follow that. */
export const HIDDEN_RUN_ENTRIES = 100_000;
/** Default number of messages in a timeline. A full timeline drops its oldest entries. */
export const TIMELINE_ENTRIES = 5_000;
/**
 * Missing entries that a timeline fetches after an absence. If more are missing, the timeline starts again with the
 * newest page, so that the user sees the newest messages at once. `loadOlder` fetches the others.
 */
export const CATCH_UP_ENTRIES = 1_000;
/** Pushes that wait for the page before them. The client drops further pushes and fetches their entries instead. */
export const PUSHES_AHEAD = 100;
/** Fetches without progress before the timeline waits for the next push. */
export const FETCH_TRIES = 6;
/** Times that the client reads a log again whose chain fails verification. */
export const CHAIN_TRIES = 3;
/** Members in memory. Applications page through the members of larger groups. */
export const MEMBERS_MAX = 2_000;
/** Up to this number of members, a client reads all of them and their cursors. */
export const SMALL_GROUP = 200;
/** Up to this number of members, the server notes a delivery when the client asks for the group's row of the list. */
export const DELIVERY_GROUP = 20;
/** Longest text of a last line, in bytes. */
export const LAST_LINE_BYTES = 200;
/** Unread mentions of a user that a server counts in one group. */
export const MENTIONS_MAX = 100;
/** Groups in Hello for which the server sends an `Opening`. */
export const HELLO_OPENINGS = 4;
/** For this time, an `Opening` answers the questions of the application. */
export const OPENING_FRESH_MS = 10_000;
/** Admins whose rows a client reads in a larger group. `findMembers` finds the others. */
export const ADMINS_MAX = 50;
/** Names and pictures from pushes that a client remembers. It forgets the oldest. */
export const FACES_MAX = 10_000;
/** Longest time for which a server can make a read mark wait. */
export const MARK_PAUSE_MAX_MS = 60_000;
/** An accepted message is sent again if its result does not arrive within this time. */
export const ACCEPTED_ASK_MS = 30_000;
/** Tentative messages of other users in a group. Further ones are ignored. */
export const TENTATIVE_MAX = 1_000;
/** Size in bytes above which a store deletes its oldest messages. */
export const STORE_BYTES = 500_000_000;
/** Age in milliseconds above which a store deletes messages. */
export const STORE_AGE_MS = 365 * 24 * 3_600_000;
/** A store checks these limits once for this many entries. */
export const STORE_CHECK_EVERY = 1_000;
/** Shares of its entries that a store deletes, one after the other, while the system has no space for a write. */
export const STORE_SHARES: readonly number[] = [0.1, 0.2, 0.4, 0.7, 1];
/** If this made no room, only unsent messages and drafts delete further entries for this time. */
export const STORE_FULL_PAUSE_MS = 60_000;
/** Time until a store repeats what has failed. */
export const STORE_RETRY_MS = 5_000;
/** A tab takes the lead if the leading tab does not answer within this time. */
export const TAB_ANSWER_MS = 3_000;
/** A tab no longer counts as in use after this time without a heartbeat: it may have crashed. */
export const TAB_SILENCE_MS = 75_000;
/** Entries that a search reads at once. */
export const STORE_SCAN = 500;
/** Entries that one SQLite statement writes. Older versions of SQLite take 999 values. */
export const SQLITE_ROWS = 150;
/** The client tries for this time to send a request of the `RequestQueue`, such as a new setting. */
export const QUEUED_REQUEST_MS = 30_000;
/** Time until a store keeps changed reactions. */
export const KEEP_RESPONSES_MS = 500;
/** For this time after the start of a client, requests wait for its first session. */
export const FIRST_SESSION_MS = 15_000;
/** Bytes of the files of unsent messages that a store keeps. Further files are sent only while their client is open. */
export const KEPT_FILES_BYTES = 500_000_000;
/** An edit or a recall that has had no answer for this time shows in the view in advance. */
export const SLOW_CHANGE_MS = 500;
/** Messages with a `handoverId` that a store remembers after they have left. It forgets the oldest. */
export const HANDOVERS_MAX = 1_000;

/** For this time, the client opens a group to see whether a cancelled message shows up. */
export const CANCELLED_WATCH_MS = 24 * 3_600_000;

/** After that, it gives up when a session has had this time to catch up. */
export const CANCELLED_LAST_LOOK_MS = 30_000;

/** An accepted reaction is shown for this time, in milliseconds, even if no push has confirmed it. */
export const REACTION_ECHO_MS = 5_000;
/** Messages for whose reactions and replies a request can ask. */
export const RESPONSES_MAX = 1_000;
/** Time between two questions who is in a meeting, and for how long a user waits for others there. */
export const MEETING_ASK_MS = 2_000;
export const MEETING_MS = 180_000;
/** The client tries for this time to enter the group of a meeting. */
export const ENTER_MS = 30_000;
/** Users that a request can name. */
export const NAMED_PEOPLE = 100;
/** Size of the pieces of an upload, in bytes. Some proxies pass on only whole requests. */
export const UPLOAD_PIECE = 8 * 1024 * 1024;
/** A piece that a proxy refuses as too large is halved, down to this size. Then the upload fails. */
export const UPLOAD_PIECE_MIN = 64 * 1024;
/**
 * Requests of a client's uploads and downloads that run at once; the others wait. A browser has six connections to a
 * node, and a session over HTTP needs two of them.
 */
export const TRANSFERS_AT_ONCE = 3;
/** Failures in a row after which an upload fails. Lost connections do not count. */
export const UPLOAD_TRIES = 10;
/** An upload fails if the server asks for a longer pause: the user has uploaded too much today. */
export const UPLOAD_WAIT_MS = 60_000;
/** The client uses a key for the addresses of files for this time. It is valid for twice as long. */
export const MEDIA_KEY_MS = 1_800_000;
/** How long files come from the node after the CDN has failed. */
export const CDN_PAUSE_MS = 300_000;
/** Conversations to which a message can be forwarded at once. */
export const FORWARDS = 5;
/** A message that was forwarded as many times can go to only one conversation at once. */
export const FORWARDED_OFTEN = 5;
/** Attachments of a message. */
export const ATTACHMENTS_MAX = 10;
/** The kind of a message whose only attachment is a sticker. */
export const STICKER_KIND = "folkmoot.sticker";
/** Maximum size of a sticker in bytes, and of its sides in pixels. */
export const STICKER_MAX = 1_048_576;
export const STICKER_PIXELS = 1_024;
/** Options of a poll. */
export const POLL_OPTIONS_MIN = 2;
export const POLL_OPTIONS_MAX = 12;
/** The bit of `EntryHeader.holds` for messages with a poll. */
export const HOLDS_POLL = 8;
/** The same for messages with a red packet. */
export const HOLDS_PACKET = 16;
/** The same for messages that begin a call, and the text that nodes give them. */
export const HOLDS_CALL = 32;
export const CALL_TEXT = "📞 Call";
/** Members whom one call can ring. */
export const RUNG_MAX = 50;
/** Shares of a red packet, and their largest average in cents. */
export const PACKET_SHARES_MAX = 100;
export const PACKET_SHARE_MAX = 20_000;
/** Longest draft that all devices of a user share, in bytes. */
export const DRAFT_MAX = 4_096;
/** A draft is saved when the user has not written for this time. */
export const DRAFT_PAUSE_MS = 3_000;
/** Messages that a request can delete for the user. */
export const HIDE_AT_ONCE = 100;
/** A new device waits for this time to learn which messages the user has deleted. */
export const OWN_WAIT_MS = 1_000;
/** Groups that a request can name. */
export const NAMED_GROUPS = 50;
/** Threads whose read positions the client remembers until a server names them. Beyond that, it forgets the oldest. */
export const THREAD_MARKS_MAX = 1_000;
/** Marks of mentions that a client remembers, because answers can be older. It forgets the oldest. */
export const MENTION_MARKS_MAX = 2_000;
/** Groups in one request for the inbox. */
export const INBOX_GROUPS = 50;
/** Most groups with unread items that the inbox shows: the others follow when these are read. */
export const INBOX_GROUPS_MAX = 200;
/** Items of one group that stay in the inbox after the user has read them. */
export const INBOX_READ_ITEMS = 10;
/** Time after which a watched inbox is read again although no count has changed. */
export const INBOX_REFRESH_MS = 30_000;
/** Messages that one request can name. */
export const MESSAGES_AT_ONCE = 100;
/** Users who are shown as having replied in a thread. */
export const REPLIERS = 3;
/** Most groups on one page of a list. */
export const LIST_PAGE_GROUPS = 100;
/** Most pages in a list, such as that of the user's groups. A server that sends more is faulty. */
export const LIST_PAGES = 500;
/** Time between two requests for conversations with news. */
export const LIST_PAUSE_MS = 1_000;
/** The same after a failure. */
export const LIST_RETRY_MS = 5_000;
/** Attempts to ask a server for push notifications: a new one supports them after some seconds. */
export const PUSH_TRIES = 4;
/** Up to this number of members, all messages notify a user who has not chosen anything else. */
export const NOTIFY_ALL_DEFAULT_MAX = 200;
/** Beyond this number of members, only mentions notify. */
export const NOTIFY_ALL_MAX = 2_000;
/** Open groups in Hello: Welcome answers for no more. The client activates the others afterwards. */
export const HELLO_GROUPS = 400;
/** Groups whose entries a session gets. Further open ones can send, and are `lost` until another one closes. */
export const ACTIVE_GROUPS_MAX = 1_000;
/** Users whose presence a session can watch. Further ones show as offline. */
export const WATCHED_USERS = 500;
/** Unread messages with an ended timer that a group remembers. Further ones count as unread. */
export const EXPIRED_UNREAD_MAX = 10_000;
/** Longest body of an entry, in bytes. */
export const BODY_MAX: number = 64 * 1024;
/** Longest name and value of a signal, in bytes, and the highest count in one request. */
export const SIGNAL_NAME_MAX = 64;
export const SIGNAL_VALUE_MAX = 1_024;
export const SIGNAL_COUNT_MAX = 100;
/** Time between two requests with the counts of a group. */
export const SIGNAL_INTERVAL_MS = 250;
/** Names whose counts wait for a request, and the highest sum of each. Further counts are dropped. */
export const WAITING_COUNT_NAMES = 16;
export const WAITING_COUNT_MAX = 1_000;
/** Longest text of a streamed message, in bytes. A longer text continues in a next message. */
export const STREAM_TEXT_MAX: number = 60 * 1024;
/** A full message ends after a line or a word within this many bytes before its limit. */
export const STREAM_CUT_RANGE = 1024;
/** Time between two requests with its pieces. */
export const PIECE_INTERVAL_MS = 100;
/** Time between two questions about it: of an idle writer, and of a reader who lacks a piece. */
export const STREAM_ASK_MS = 1_000;
/** An idle writer stops asking after this many questions, so that a forgotten message is marked as interrupted. */
export const STREAM_IDLE_ASKS = 3_600;
/** Messages of a view that grow piece by piece at the same time. Further ones show the text of the log. */
export const GROWING_TEXTS_MAX = 100;
/** A refused watcher asks again after half of this time to all of it. It doubles with each refusal, up to the second. */
export const WATCH_AGAIN_MS = 30_000;
export const WATCH_AGAIN_MAX_MS = 300_000;
/** With `stayAtEnd`, the size of a timeline is at most this. */
export const STAY_AT_END_ENTRIES = 500;
/** Entries of a group that the stream of new messages reads before the next group has its turn. */
export const INCOMING_PAGE = 50;
/** Pages that it fetches at once, and the number of waiting pages at which it pauses. */
export const INCOMING_AHEAD = 3;
/** After this time, a fetch no longer holds up the next one. */
export const INCOMING_SLOW_MS = 1_000;
/** After this time, and again after each further one, a call that waits for its group gives way to groups with news. */
export const INCOMING_CALL_MS = 5_000;
/** Most groups whose messages a loop can handle at once. */
export const INCOMING_CONCURRENCY_MAX = 1_000;
/** Time after which the stream reads the list of groups again, in case that a bump was lost. */
export const INCOMING_LIST_MS = 60_000;
/** Groups for which a session gets bumps. With more, the stream fails. */
export const INCOMING_GROUPS_MAX = 10_000;
/** Characters of a message that a report quotes. The client cuts off the rest. */
export const REPORT_QUOTE_MAX = 4_000;
/** Characters of the last line of an encrypted conversation in the list. */
export const LAST_LINE_MAX = 200;
/** How long a sign-out sends what waits, in milliseconds. The rest is then deleted. */
export const SIGN_OUT_FLUSH_MS = 10_000;
/** How long it waits for the end of push notifications, in milliseconds. */
export const SIGN_OUT_PUSH_MS = 5_000;
