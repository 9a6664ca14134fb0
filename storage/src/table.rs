//! The tables of the store. Each is a column family; the names are stored, so never
//! rename them.

/// A table of the store. [`keys`](crate::keys) describes the keys of each.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Table {
    /// Raft logs and votes of all shards, in the journal; their applied positions and received
    /// snapshots, in the state store.
    Raft,
    /// Sealed entries of all groups.
    Log,
    /// Heads of groups.
    Heads,
    /// CRDT rows of groups.
    Rows,
    /// The results of recent appends, by client message id.
    Dedup,
    /// The applied position of each shard, and the homes of its groups.
    Shards,
    /// Effects on other groups that are not acknowledged yet.
    Outbox,
    /// The user directory.
    Users,
    /// The last delivery that a group has accepted from each shard's outbox.
    Inbox,
    /// Members by role and by nick, derived from table Rows.
    Index,
    /// The entries that mention each user, derived from table Log.
    Mentions,
    /// The replies in threads, and the edits and recalls of each message, derived from table
    /// Log.
    Related,
    /// The keys of rows that are tombstones, derived from table Rows.
    Gone,
    /// Data of this node alone.
    Node,
}

impl Table {
    /// Every table.
    pub const ALL: [Self; 14] = [
        Self::Raft,
        Self::Log,
        Self::Heads,
        Self::Rows,
        Self::Dedup,
        Self::Shards,
        Self::Outbox,
        Self::Users,
        Self::Inbox,
        Self::Index,
        Self::Mentions,
        Self::Related,
        Self::Gone,
        Self::Node,
    ];

    /// Whether the table is derived from other tables. Derived tables are in no snapshot
    /// and are rebuilt if they are missing.
    #[must_use]
    pub const fn is_derived(self) -> bool {
        matches!(
            self,
            Self::Index | Self::Mentions | Self::Related | Self::Gone
        )
    }

    /// Whether the keys begin with a group, and so with the region of its home.
    #[must_use]
    pub const fn is_by_group(self) -> bool {
        match self {
            Self::Log | Self::Heads | Self::Rows | Self::Dedup | Self::Inbox => true,
            Self::Index | Self::Mentions | Self::Related | Self::Gone => true,
            Self::Raft | Self::Shards | Self::Outbox | Self::Users | Self::Node => false,
        }
    }

    /// The stored name.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Raft => "raft",
            Self::Log => "log",
            Self::Heads => "heads",
            Self::Rows => "rows",
            Self::Dedup => "dedup",
            Self::Shards => "shards",
            Self::Outbox => "outbox",
            Self::Users => "users",
            Self::Inbox => "inbox",
            Self::Index => "index",
            Self::Mentions => "mentions",
            Self::Related => "related",
            Self::Gone => "gone",
            Self::Node => "node",
        }
    }

    /// Reads a stored name.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|table| table.name() == name)
    }
}

impl std::fmt::Display for Table {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.name())
    }
}
