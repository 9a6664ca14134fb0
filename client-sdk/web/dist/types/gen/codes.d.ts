/** The registry of error codes: name, whether trying again may help, meaning. */
export declare const CODES: {
    readonly 100: {
        readonly name: "malformed_frame";
        readonly temporary: false;
        readonly message: "the received data is not a frame of this protocol";
    };
    readonly 101: {
        readonly name: "frame_too_large";
        readonly temporary: false;
        readonly message: "the frame exceeds the limit in Welcome.max_frame";
    };
    readonly 102: {
        readonly name: "unsupported_version";
        readonly temporary: false;
        readonly message: "client and node have no protocol version in common: update the older one";
    };
    readonly 103: {
        readonly name: "unknown_request";
        readonly temporary: false;
        readonly message: "this node does not know the request: it may be older than the client";
    };
    readonly 104: {
        readonly name: "hello_expected";
        readonly temporary: false;
        readonly message: "the first frame of a session must be Hello";
    };
    readonly 105: {
        readonly name: "hello_timeout";
        readonly temporary: true;
        readonly message: "no Hello arrived in time: send it immediately after connecting";
    };
    readonly 106: {
        readonly name: "draining";
        readonly temporary: true;
        readonly message: "this node is shutting down: connect to another node";
    };
    readonly 107: {
        readonly name: "too_many_requests";
        readonly temporary: true;
        readonly message: "too many requests: wait for retry_after";
    };
    readonly 108: {
        readonly name: "idle_timeout";
        readonly temporary: true;
        readonly message: "the client sent nothing for too long: connect again";
    };
    readonly 109: {
        readonly name: "slow_consumer";
        readonly temporary: true;
        readonly message: "the client reads too slowly: connect again and fetch the missing entries";
    };
    readonly 110: {
        readonly name: "duplicate_request";
        readonly temporary: false;
        readonly message: "another open request of this session has the same id";
    };
    readonly 200: {
        readonly name: "token_missing";
        readonly temporary: false;
        readonly message: "the token is missing: get one from the server of your application";
    };
    readonly 201: {
        readonly name: "token_malformed";
        readonly temporary: false;
        readonly message: "the token is not a valid JWT";
    };
    readonly 202: {
        readonly name: "token_expired";
        readonly temporary: false;
        readonly message: "the token has expired: get a new one";
    };
    readonly 203: {
        readonly name: "token_audience";
        readonly temporary: false;
        readonly message: "the token is for another audience";
    };
    readonly 204: {
        readonly name: "token_issuer";
        readonly temporary: false;
        readonly message: "this cluster does not trust the issuer of the token";
    };
    readonly 205: {
        readonly name: "token_signature";
        readonly temporary: false;
        readonly message: "the signature of the token is invalid, or its algorithm is not accepted";
    };
    readonly 206: {
        readonly name: "token_not_yet_valid";
        readonly temporary: true;
        readonly message: "the token is not valid yet: check the clocks of the servers";
    };
    readonly 207: {
        readonly name: "user_disabled";
        readonly temporary: false;
        readonly message: "the application has disabled this user";
    };
    readonly 300: {
        readonly name: "not_found";
        readonly temporary: false;
        readonly message: "there is no such group, or you are not a member of it";
    };
    readonly 301: {
        readonly name: "forbidden";
        readonly temporary: false;
        readonly message: "your role in the group does not allow this";
    };
    readonly 302: {
        readonly name: "banned";
        readonly temporary: false;
        readonly message: "you are banned from this group";
    };
    readonly 303: {
        readonly name: "muted";
        readonly temporary: true;
        readonly message: "you are muted in this group: after retry_after, send the message again with a new client_msg_id";
    };
    readonly 304: {
        readonly name: "dissolved";
        readonly temporary: false;
        readonly message: "the group was dissolved";
    };
    readonly 305: {
        readonly name: "group_full";
        readonly temporary: false;
        readonly message: "the group has reached its maximum number of members";
    };
    readonly 306: {
        readonly name: "slow_mode";
        readonly temporary: false;
        readonly message: "the group is in slow mode: send the message again after retry_after";
    };
    readonly 400: {
        readonly name: "invalid";
        readonly temporary: false;
        readonly message: "a field is missing or has an invalid value";
    };
    readonly 401: {
        readonly name: "not_utf8";
        readonly temporary: false;
        readonly message: "text must be UTF-8";
    };
    readonly 402: {
        readonly name: "too_large";
        readonly temporary: false;
        readonly message: "the content exceeds the size limit";
    };
    readonly 403: {
        readonly name: "conflict";
        readonly temporary: false;
        readonly message: "this client_msg_id was already used for other content";
    };
    readonly 404: {
        readonly name: "expired";
        readonly temporary: false;
        readonly message: "this client_msg_id is too old: send the message with a new id";
    };
    readonly 405: {
        readonly name: "cursor_ahead";
        readonly temporary: false;
        readonly message: "a cursor cannot be beyond the last entry";
    };
    readonly 406: {
        readonly name: "already_exists";
        readonly temporary: false;
        readonly message: "the object already exists";
    };
    readonly 407: {
        readonly name: "gone";
        readonly temporary: false;
        readonly message: "this part of the log was deleted";
    };
    readonly 408: {
        readonly name: "target_not_found";
        readonly temporary: false;
        readonly message: "the target entry does not exist, or its kind does not allow this";
    };
    readonly 500: {
        readonly name: "busy";
        readonly temporary: true;
        readonly message: "the node is overloaded: retry after retry_after";
    };
    readonly 501: {
        readonly name: "unavailable";
        readonly temporary: true;
        readonly message: "the home of the group is unreachable: retry with the same client_msg_id";
    };
    readonly 502: {
        readonly name: "not_leader";
        readonly temporary: true;
        readonly message: "another node leads this shard";
    };
    readonly 503: {
        readonly name: "internal";
        readonly temporary: true;
        readonly message: "the node had an internal error: see its log";
    };
    readonly 504: {
        readonly name: "clock_drift";
        readonly temporary: true;
        readonly message: "a clock is wrong by more than the limit: check the time synchronisation";
    };
    readonly 505: {
        readonly name: "deadline";
        readonly temporary: true;
        readonly message: "no answer arrived in time, and the request may have succeeded: retry with the same client_msg_id";
    };
    readonly 506: {
        readonly name: "not_here";
        readonly temporary: true;
        readonly message: "this node does not have this part of the log";
    };
    readonly 507: {
        readonly name: "storage_failed";
        readonly temporary: false;
        readonly message: "the disk of this node failed, and the node is stopping: retry at another node with the same client_msg_id";
    };
    readonly 508: {
        readonly name: "moved";
        readonly temporary: true;
        readonly message: "the group has moved to another region: retry";
    };
    readonly 509: {
        readonly name: "rekey_first";
        readonly temporary: true;
        readonly message: "the encrypted conversation needs a new key: rekey, then send the message again";
    };
    readonly 510: {
        readonly name: "old_key";
        readonly temporary: true;
        readonly message: "the key of this message has ended: encrypt it again with the current key, and keep its client_msg_id";
    };
    readonly 600: {
        readonly name: "join_refused";
        readonly temporary: false;
        readonly message: "`folkmoot start` created this cluster for development, and it accepts no other nodes: create one with `folkmoot init`";
    };
    readonly 601: {
        readonly name: "join_token_unknown";
        readonly temporary: false;
        readonly message: "the join token is unknown: create one with `folkmoot token create`";
    };
    readonly 602: {
        readonly name: "join_token_expired";
        readonly temporary: false;
        readonly message: "the join token has expired: create a new one";
    };
    readonly 603: {
        readonly name: "join_token_used";
        readonly temporary: false;
        readonly message: "the join token was already used: create a new one";
    };
    readonly 604: {
        readonly name: "wrong_cluster";
        readonly temporary: false;
        readonly message: "the peer belongs to another cluster";
    };
    readonly 605: {
        readonly name: "unknown_region";
        readonly temporary: false;
        readonly message: "the region does not exist";
    };
};
/** The codes by their name in the registry. */
export declare const Code: {
    readonly MalformedFrame: 100;
    readonly FrameTooLarge: 101;
    readonly UnsupportedVersion: 102;
    readonly UnknownRequest: 103;
    readonly HelloExpected: 104;
    readonly HelloTimeout: 105;
    readonly Draining: 106;
    readonly TooManyRequests: 107;
    readonly IdleTimeout: 108;
    readonly SlowConsumer: 109;
    readonly DuplicateRequest: 110;
    readonly TokenMissing: 200;
    readonly TokenMalformed: 201;
    readonly TokenExpired: 202;
    readonly TokenAudience: 203;
    readonly TokenIssuer: 204;
    readonly TokenSignature: 205;
    readonly TokenNotYetValid: 206;
    readonly UserDisabled: 207;
    readonly NotFound: 300;
    readonly Forbidden: 301;
    readonly Banned: 302;
    readonly Muted: 303;
    readonly Dissolved: 304;
    readonly GroupFull: 305;
    readonly SlowMode: 306;
    readonly Invalid: 400;
    readonly NotUtf8: 401;
    readonly TooLarge: 402;
    readonly Conflict: 403;
    readonly Expired: 404;
    readonly CursorAhead: 405;
    readonly AlreadyExists: 406;
    readonly Gone: 407;
    readonly TargetNotFound: 408;
    readonly Busy: 500;
    readonly Unavailable: 501;
    readonly NotLeader: 502;
    readonly Internal: 503;
    readonly ClockDrift: 504;
    readonly Deadline: 505;
    readonly NotHere: 506;
    readonly StorageFailed: 507;
    readonly Moved: 508;
    readonly RekeyFirst: 509;
    readonly OldKey: 510;
    readonly JoinRefused: 600;
    readonly JoinTokenUnknown: 601;
    readonly JoinTokenExpired: 602;
    readonly JoinTokenUsed: 603;
    readonly WrongCluster: 604;
    readonly UnknownRegion: 605;
};
