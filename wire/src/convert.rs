//! Converts between messages of the protocol and the data types that merge.

use folkmoot_crdt::counts::Running;
use folkmoot_crdt::cursor::Cursor;
use folkmoot_crdt::digest::{LEN, RowSetDigest};
use folkmoot_crdt::hlc::Hlc;
use folkmoot_crdt::member::{Authority, Member, Role, SelfPart, Status};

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

impl proto::command::Op {
    /// The append of a user or an application, if the command is one.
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
            0 => Hlc::from_u64(self.hlc).millis(),
            said_ms => said_ms,
        }
    }
}

impl proto::Head {
    /// The last entry before this copy of the log: the group's floor, the end of its archive, or the
    /// beginning of a copy that starts later. `None` if the copy begins with the first entry.
    #[must_use]
    pub fn before_first(&self) -> Option<&proto::Floor> {
        let all = [
            self.start.as_ref(),
            self.archived.as_deref(),
            self.floor.as_ref(),
        ];
        all.into_iter().flatten().max_by_key(|entry| entry.seq)
    }

    /// The seq of that entry; 0 if there is none.
    #[must_use]
    pub fn seq_before_first(&self) -> u64 {
        self.before_first().map_or(0, |begins| begins.seq)
    }

    /// The head for other nodes, without the beginning of this copy.
    #[must_use]
    pub fn for_others(self) -> Self {
        Self {
            start: None,
            ..self
        }
    }
}

impl proto::MemberAuthority {
    /// Whether only the time of the member's last message changed, for readers who know
    /// all entries before `from`. This concerns only the member itself. `from` is 0 if
    /// nothing is known of the readers.
    #[must_use]
    pub fn only_posted(&self, from: u64) -> bool {
        let spoke = self.changed_seq > 0 && self.quiet == 0 && self.seq >= from;
        spoke && self.changed_seq < from
    }
}

impl From<&proto::CursorValue> for Cursor {
    fn from(value: &proto::CursorValue) -> Self {
        Self {
            seq: value.seq,
            count: value.count,
            at_all: value.at_all,
        }
    }
}

impl From<&Cursor> for proto::CursorValue {
    fn from(cursor: &Cursor) -> Self {
        Self {
            seq: cursor.seq,
            count: cursor.count,
            at_all: cursor.at_all,
            hidden: 0,
        }
    }
}

impl proto::ListedValue {
    /// The seq after which the user is a member. `None` if the user is none, or if the row is from
    /// before apply version 16 and a request to join may have moved it.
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
    /// The last entry of which other members may know that this member has read it.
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

impl From<&proto::EntryHeader> for Running {
    /// The running counts at an entry.
    fn from(header: &proto::EntryHeader) -> Self {
        Self {
            count: header.count,
            at_all: header.at_all,
        }
    }
}

impl From<&proto::Head> for Running {
    /// The running counts at the head.
    fn from(head: &proto::Head) -> Self {
        Self {
            count: head.count,
            at_all: head.at_all,
        }
    }
}

impl TryFrom<&proto::MemberAuthority> for Authority {
    type Error = RowError;

    fn try_from(value: &proto::MemberAuthority) -> Result<Self, RowError> {
        let unknown = |field, number| RowError::Number { field, number };
        Ok(Self {
            seq: value.seq,
            quiet: value.quiet,
            status: Status::from_number(value.status)
                .ok_or_else(|| unknown("status", value.status))?,
            role: Role::from_number(value.role).ok_or_else(|| unknown("role", value.role))?,
            muted_until_ms: value.muted_until_ms,
            visible_from: value.visible_from,
            cursor_base: value.cursor_base,
            posted_ms: value.posted_ms,
            changed_seq: value.changed_seq,
            only_added: value.only_added,
            banned_until_ms: value.banned_until_ms,
            banned_as_member: value.banned_as_member,
            added_by_team: value.added_by_team,
            removed_by_team: value.removed_by_team,
            removed_from_call: value.removed_from_call,
        })
    }
}

impl From<&Authority> for proto::MemberAuthority {
    fn from(authority: &Authority) -> Self {
        Self {
            seq: authority.seq,
            quiet: authority.quiet,
            status: authority.status as i32,
            role: authority.role as i32,
            muted_until_ms: authority.muted_until_ms,
            visible_from: authority.visible_from,
            cursor_base: authority.cursor_base,
            posted_ms: authority.posted_ms,
            changed_seq: authority.changed_seq,
            only_added: authority.only_added,
            banned_until_ms: authority.banned_until_ms,
            banned_as_member: authority.banned_as_member,
            added_by_team: authority.added_by_team,
            removed_by_team: authority.removed_by_team,
            removed_from_call: authority.removed_from_call,
        }
    }
}

impl From<&proto::MemberSelf> for SelfPart {
    fn from(value: &proto::MemberSelf) -> Self {
        Self {
            hlc: Hlc::from_u64(value.hlc),
            node: value.node,
            nick: value.nick.clone(),
            muted: value.muted,
            pinned: value.pinned,
            hidden: value.hidden,
            notify: value.notify,
        }
    }
}

impl From<&SelfPart> for proto::MemberSelf {
    fn from(own: &SelfPart) -> Self {
        Self {
            hlc: own.hlc.as_u64(),
            node: own.node,
            nick: own.nick.clone(),
            muted: own.muted,
            pinned: own.pinned,
            hidden: own.hidden,
            notify: own.notify,
        }
    }
}

impl TryFrom<&proto::MemberValue> for Member {
    type Error = RowError;

    /// A missing part has its default value.
    fn try_from(value: &proto::MemberValue) -> Result<Self, RowError> {
        Ok(Self {
            authority: match &value.authority {
                Some(authority) => authority.try_into()?,
                None => Authority::default(),
            },
            own: value.self_.as_ref().map(SelfPart::from).unwrap_or_default(),
        })
    }
}

impl From<&Member> for proto::MemberValue {
    /// Always writes both parts, so that each value has a single form.
    fn from(member: &Member) -> Self {
        Self {
            authority: Some((&member.authority).into()),
            self_: Some((&member.own).into()),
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
