//! Orders the versions of the rows that apply writes, so that the latest one wins each merge.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::MessageId;
use folkmoot_wire::proto::{EntryHeader, MemberAuthority, MemberSelf};

/// The version of a row that apply writes. The higher version wins a merge.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Age {
    /// The seq of the entry that wrote the row, or of the last entry before the change.
    pub(crate) seq: u64,
    /// 0 if the entry `seq` wrote the row. Otherwise counts the changes without an entry since
    /// then, from 1.
    pub(crate) quiet: u64,
}

impl Age {
    /// The age of a change that this entry makes.
    pub(crate) fn of(header: &EntryHeader) -> Self {
        Self {
            seq: header.seq,
            quiet: 0,
        }
    }

    /// Returns `authority` with this age as its version.
    pub(crate) fn mark(self, authority: MemberAuthority) -> MemberAuthority {
        MemberAuthority {
            seq: self.seq,
            quiet: self.quiet,
            changed_seq: 0,
            ..authority
        }
    }
}

/// The version of a member's own settings when apply writes them. The higher version wins a merge.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Stamp {
    pub(crate) hlc: Hlc,
    pub(crate) node: u32,
}

impl Stamp {
    /// The stamp of a change that this entry makes.
    pub(crate) fn of(header: &EntryHeader) -> Self {
        Self {
            hlc: Hlc::from_u64(header.hlc),
            node: MessageId::from_slice(&header.id).map_or(0, |id| id.node.0),
        }
    }

    /// Builds the own settings of a user who joins. They must win every merge with the settings in
    /// `before`, which an edge may have stamped ahead of the log.
    pub(crate) fn first_settings(self, before: &MemberSelf, nick: String) -> MemberSelf {
        MemberSelf {
            hlc: self.hlc.max(Hlc::from_u64(before.hlc).next()).as_u64(),
            node: self.node,
            nick,
            ..MemberSelf::default()
        }
    }
}
