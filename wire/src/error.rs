//! All error codes. A released code keeps its number and its meaning. Clients act on
//! `temporary`; `message` is for users.

mod reason;

pub use reason::Reason;

use crate::proto;

macro_rules! codes {
    ($($(#[doc = $doc:literal])* $name:ident = $code:literal, $text:literal, $temporary:literal, $message:literal;)+) => {
        /// An error code of the protocol. If an error ends the connection, the connection
        /// is closed with the same number.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
        #[repr(u32)]
        pub enum Code { $($(#[doc = $doc])* $name = $code,)+ }

        impl Code {
            /// All codes, in the order of their numbers.
            pub const ALL: &[Self] = &[$(Self::$name,)+];

            /// Returns the code with this number, if there is one.
            #[must_use]
            pub fn from_u32(code: u32) -> Option<Self> {
                match code { $($code => Some(Self::$name),)+ _ => None }
            }

            /// A stable name for logs and programs.
            #[must_use]
            pub fn name(self) -> &'static str {
                match self { $(Self::$name => $text,)+ }
            }

            /// What happened and what to do about it.
            #[must_use]
            pub fn message(self) -> &'static str {
                match self { $(Self::$name => $message,)+ }
            }

            /// Whether the same request may succeed later.
            #[must_use]
            pub fn temporary(self) -> bool {
                match self { $(Self::$name => $temporary,)+ }
            }

            /// The code's doc comment, which the manual prints after the message.
            #[cfg(test)]
            fn remark(self) -> &'static str {
                match self { $(Self::$name => concat!($($doc),*),)+ }
            }
        }
    };
}

codes! {
    // 1xx: connection
    MalformedFrame = 100, "malformed_frame", false, "the received data is not a frame of this protocol";
    FrameTooLarge = 101, "frame_too_large", false, "the frame exceeds the limit in Welcome.max_frame";
    UnsupportedVersion = 102, "unsupported_version", false, "client and node have no protocol version in common: update the older one";
    UnknownRequest = 103, "unknown_request", false, "this node does not know the request: it may be older than the client";
    HelloExpected = 104, "hello_expected", false, "the first frame of a session must be Hello";
    HelloTimeout = 105, "hello_timeout", true, "no Hello arrived in time: send it immediately after connecting";
    Draining = 106, "draining", true, "this node is shutting down: connect to another node";
    TooManyRequests = 107, "too_many_requests", true, "too many requests: wait for retry_after";
    IdleTimeout = 108, "idle_timeout", true, "the client sent nothing for too long: connect again";
    SlowConsumer = 109, "slow_consumer", true, "the client reads too slowly: connect again and fetch the missing entries";
    DuplicateRequest = 110, "duplicate_request", false, "another open request of this session has the same id";
    // 2xx: authentication
    TokenMissing = 200, "token_missing", false, "the token is missing: get one from the server of your application";
    TokenMalformed = 201, "token_malformed", false, "the token is not a valid JWT";
    TokenExpired = 202, "token_expired", false, "the token has expired: get a new one";
    TokenAudience = 203, "token_audience", false, "the token is for another audience";
    TokenIssuer = 204, "token_issuer", false, "this cluster does not trust the issuer of the token";
    TokenSignature = 205, "token_signature", false, "the signature of the token is invalid, or its algorithm is not accepted";
    TokenNotYetValid = 206, "token_not_yet_valid", true, "the token is not valid yet: check the clocks of the servers";
    UserDisabled = 207, "user_disabled", false, "the application has disabled this user";
    // 3xx: permissions
    NotFound = 300, "not_found", false, "there is no such group, or you are not a member of it";
    Forbidden = 301, "forbidden", false, "your role in the group does not allow this";
    Banned = 302, "banned", false, "you are banned from this group";
    Muted = 303, "muted", true, "you are muted in this group: after retry_after, send the message again with a new client_msg_id";
    Dissolved = 304, "dissolved", false, "the group was dissolved";
    GroupFull = 305, "group_full", false, "the group has reached its maximum number of members";
    SlowMode = 306, "slow_mode", false, "the group is in slow mode: send the message again after retry_after";
    // 4xx: invalid requests
    Invalid = 400, "invalid", false, "a field is missing or has an invalid value";
    NotUtf8 = 401, "not_utf8", false, "text must be UTF-8";
    TooLarge = 402, "too_large", false, "the content exceeds the size limit";
    Conflict = 403, "conflict", false, "this client_msg_id was already used for other content";
    Expired = 404, "expired", false, "this client_msg_id is too old: send the message with a new id";
    /// A cursor is a member's read position.
    CursorAhead = 405, "cursor_ahead", false, "a cursor cannot be beyond the last entry";
    AlreadyExists = 406, "already_exists", false, "the object already exists";
    /// A client also gets this code when its session over plain HTTP has ended: open a new session.
    Gone = 407, "gone", false, "this part of the log was deleted";
    /// The target is the entry that the request refers to, such as the message to edit.
    TargetNotFound = 408, "target_not_found", false, "the target entry does not exist, or its kind does not allow this";
    // 5xx: temporary failures
    Busy = 500, "busy", true, "the node is overloaded: retry after retry_after";
    Unavailable = 501, "unavailable", true, "the home of the group is unreachable: retry with the same client_msg_id";
    /// A shard is a partition of a region's groups.
    NotLeader = 502, "not_leader", true, "another node leads this shard";
    Internal = 503, "internal", true, "the node had an internal error: see its log";
    /// If the timestamp in a `client_msg_id` is in the future, retry with the same id.
    ClockDrift = 504, "clock_drift", true, "a clock is wrong by more than the limit: check the time synchronisation";
    Deadline = 505, "deadline", true, "no answer arrived in time, and the request may have succeeded: retry with the same client_msg_id";
    /// The node may lag behind: retry.
    NotHere = 506, "not_here", true, "this node does not have this part of the log";
    StorageFailed = 507, "storage_failed", false, "the disk of this node failed, and the node is stopping: retry at another node with the same client_msg_id";
    Moved = 508, "moved", true, "the group has moved to another region: retry";
    /// To rekey is to rotate the conversation's key.
    RekeyFirst = 509, "rekey_first", true, "the encrypted conversation needs a new key: rekey, then send the message again";
    /// A key ends when it is replaced, for example after a change of members.
    OldKey = 510, "old_key", true, "the key of this message has ended: encrypt it again with the current key, and keep its client_msg_id";
    // 6xx: joining a cluster
    /// That command creates a production cluster.
    JoinRefused = 600, "join_refused", false, "`folkmoot start` created this cluster for development, and it accepts no other nodes: create one with `folkmoot init`";
    JoinTokenUnknown = 601, "join_token_unknown", false, "the join token is unknown: create one with `folkmoot token create`";
    JoinTokenExpired = 602, "join_token_expired", false, "the join token has expired: create a new one";
    JoinTokenUsed = 603, "join_token_used", false, "the join token was already used: create a new one";
    WrongCluster = 604, "wrong_cluster", false, "the peer belongs to another cluster";
    UnknownRegion = 605, "unknown_region", false, "the region does not exist";
}

impl Code {
    /// Whether this code is used for many different cases. Its standard message describes only the
    /// usual case, such as an unreachable home, and would mislead in front of the details of
    /// another case.
    fn is_general(self) -> bool {
        matches!(
            self,
            Self::UnknownRequest
                | Self::NotFound
                | Self::Forbidden
                | Self::Invalid
                | Self::TooLarge
                | Self::Conflict
                | Self::AlreadyExists
                | Self::TargetNotFound
                | Self::Busy
                | Self::Unavailable
        )
    }
}

/// An error code with details. `Display` is for people, so it omits the advice about
/// `client_msg_id`; [`Fault::message`] is for clients.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message().replace(" with the same client_msg_id", ""))]
pub struct Fault {
    /// The code.
    pub code: Code,
    /// Details, such as the field or the limit. May be empty. With a general code, such as
    /// `invalid` or `unavailable`, they are the whole message.
    pub detail: String,
    /// When to retry, in milliseconds; 0 leaves this to the client.
    pub retry_after_ms: u64,
}

impl Fault {
    /// An error with details.
    pub fn new(code: Code, detail: impl Into<String>) -> Self {
        Self {
            code,
            detail: detail.into(),
            retry_after_ms: 0,
        }
    }

    /// What happened and what a client does about it.
    #[must_use]
    pub fn message(&self) -> String {
        match self.detail.as_str() {
            "" => self.code.message().to_owned(),
            detail if self.code.is_general() => detail.to_owned(),
            detail => format!("{} ({detail})", self.code.message()),
        }
    }

    /// Sets how long the client should wait before a retry, in milliseconds.
    #[must_use]
    pub fn retry_after(mut self, ms: u64) -> Self {
        self.retry_after_ms = ms;
        self
    }
}

impl From<Code> for Fault {
    fn from(code: Code) -> Self {
        Self::new(code, "")
    }
}

impl From<&Fault> for proto::Error {
    fn from(fault: &Fault) -> Self {
        Self {
            code: fault.code as u32,
            name: fault.code.name().into(),
            message: fault.message(),
            temporary: fault.code.temporary(),
            retry_after_ms: fault.retry_after_ms,
            reason: Reason::find(&fault.detail).map(Box::new),
        }
    }
}

impl From<Fault> for proto::Error {
    fn from(fault: Fault) -> Self {
        Self::from(&fault)
    }
}

impl From<&proto::Error> for Fault {
    /// An unknown code becomes `Internal` and keeps its text.
    fn from(error: &proto::Error) -> Self {
        let code = Code::from_u32(error.code).unwrap_or(Code::Internal);
        Self {
            code,
            detail: error
                .message
                .strip_prefix(code.message())
                .map_or(error.message.as_str(), |rest| {
                    // Strips only one pair of parentheses, because the details may end with one
                    // too.
                    rest.strip_circumfix(" (", ')').unwrap_or(rest)
                })
                .to_owned(),
            retry_after_ms: error.retry_after_ms,
        }
    }
}

#[cfg(test)]
mod reference;
#[cfg(test)]
mod tests;
