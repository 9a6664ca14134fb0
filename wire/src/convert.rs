//! Values that are derived from the messages of the protocol.

use bytes::Bytes;
use folkmoot_crdt::digest::{LEN, RowSetDigest};
use folkmoot_crdt::hlc::Hlc;
use prost::Message;

use crate::id::GroupId;
use crate::proto;
use crate::row::RowError;

impl proto::GroupPush {
    /// Tells followers that a group moved to another shard.
    #[must_use]
    pub fn of_move(group: &GroupId, moved: proto::GroupMoved) -> Self {
        Self {
            group: group.to_bytes(),
            moved: Some(moved),
            ..Self::default()
        }
    }
}

impl proto::Command {
    /// A command that is applied to a group.
    #[must_use]
    pub fn for_group(group: &GroupId, op: proto::command::Op) -> Self {
        Self {
            group: group.to_bytes(),
            op: Some(op),
        }
    }

    /// A command that is applied to the shard itself, and to none of its groups.
    #[must_use]
    pub fn for_shard(op: proto::command::Op) -> Self {
        Self {
            group: Bytes::new(),
            op: Some(op),
        }
    }
}

impl proto::meta_command::Op {
    /// Sets the cluster's setting `key`.
    #[must_use]
    pub fn set_setting(key: &str, value: String) -> Self {
        let key = key.to_owned();
        let setting = Some(proto::Setting { key, value });
        Self::SetSetting(proto::SetSetting { setting })
    }
}

impl proto::Append {
    /// An entry with only its kind and its body.
    #[must_use]
    pub fn with_body(kind: i32, body: &impl Message) -> Self {
        Self {
            kind,
            body: body.encode_to_vec().into(),
            ..Self::default()
        }
    }

    /// An entry that changes the group's settings.
    #[must_use]
    pub fn of_settings(change: proto::SettingsChange) -> Self {
        let kind = change.append_kind();
        let body = proto::ProfileBody {
            changes: Vec::new(),
            settings: Some(change),
        };
        Self::with_body(kind, &body)
    }
}

impl proto::command::Op {
    /// The `Append` that this command carries, directly or inside another command; `None` if it has
    /// none.
    #[must_use]
    pub fn append(&self) -> Option<&proto::Append> {
        match self {
            Self::Append(append) => Some(append),
            Self::ForApplication(asked) => asked.append.as_ref(),
            Self::Reported(reported) => match &reported.for_application {
                Some(asked) => asked.append.as_ref(),
                None => reported.append.as_ref(),
            },
            _ => None,
        }
    }
}

impl proto::EntryHeader {
    /// The time that readers show, in milliseconds since 1970.
    #[must_use]
    pub fn time_ms(&self) -> u64 {
        match self.said_ms {
            0 => self.hlc_ms(),
            said_ms => said_ms,
        }
    }
}

impl proto::MemberSelf {
    /// When the member joined or last changed these settings, in milliseconds since 1970.
    #[must_use]
    pub fn changed_ms(&self) -> u64 {
        Hlc::from_u64(self.hlc).millis()
    }
}

impl proto::Head {
    /// The time of the last entry's timestamp, in milliseconds since 1970.
    #[must_use]
    pub fn time_ms(&self) -> u64 {
        Hlc::from_u64(self.hlc).millis()
    }

    /// The last entry before this replica of the log: the group's floor, the end of its archive, or
    /// the start of a partial replica. `None` if the replica begins with the first entry.
    #[must_use]
    pub fn before_first(&self) -> Option<&proto::Floor> {
        let all = [
            self.start.as_ref(),
            self.archived.as_deref(),
            self.floor.as_ref(),
        ];
        all.into_iter().flatten().max_by_key(|entry| entry.seq)
    }

    /// The seq of the entry that `before_first` returns; 0 if there is none.
    #[must_use]
    pub fn seq_before_first(&self) -> u64 {
        self.before_first().map_or(0, |begins| begins.seq)
    }

    /// Returns the head to send to other nodes: without `start`, which applies only to this
    /// replica.
    #[must_use]
    pub fn for_others(self) -> Self {
        Self {
            start: None,
            ..self
        }
    }
}

impl proto::MemberAuthority {
    /// Whether the time of the member's last message is the only change for readers who know all
    /// entries before `from`. Such a change concerns only that member. Pass 0 if it is unknown what
    /// the readers have.
    #[must_use]
    pub fn only_posted(&self, from: u64) -> bool {
        let spoke = self.changed_seq > 0 && self.quiet == 0 && self.seq >= from;
        spoke && self.changed_seq < from
    }
}

impl proto::ListedValue {
    /// The seq of the group's log at which the user joined. `None` if the user is not a member, or
    /// if the row is from before apply version 16 and a request to join may have changed its seq.
    #[must_use]
    pub fn joined(&self) -> Option<u64> {
        match (self.listed, self.joined_seq, self.source_quiet) {
            (true, 1.., _) => Some(self.joined_seq),
            (true, 0, 0) => Some(self.source_seq),
            _ => None,
        }
    }
}

impl proto::CursorValue {
    /// The seq of the last entry that other members may see as read by this member.
    #[must_use]
    pub fn shown_seq(&self) -> u64 {
        self.seq.saturating_sub(self.hidden)
    }

    /// The cursor as other members see it. With hidden entries it has no counts, which would tell
    /// how far the member has read.
    #[must_use]
    pub fn shown(&self) -> Self {
        match self.hidden {
            0 => *self,
            _ => Self {
                seq: self.shown_seq(),
                ..Self::default()
            },
        }
    }
}

impl TryFrom<&proto::Head> for RowSetDigest {
    type Error = RowError;

    /// The digest of a group's rows; that of an empty set if the head has none.
    fn try_from(head: &proto::Head) -> Result<Self, RowError> {
        let sum = if head.rows_digest.is_empty() {
            [0; LEN]
        } else {
            head.rows_digest
                .as_ref()
                .try_into()
                .map_err(|_| RowError::DigestLength(head.rows_digest.len()))?
        };
        Ok(Self {
            sum,
            count: head.rows_count,
        })
    }
}
