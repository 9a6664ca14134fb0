//! The choice of a hook's events.

use folkmoot_ports::events::ConsumerId;
use folkmoot_wire::hooks::{BLOCK, REACTION, READ, USER};
use folkmoot_wire::proto::{EntryHeader, Hook, Kind};
use folkmoot_wire::row::RowKind;
use folkmoot_wire::{GroupId, limits};

use crate::event_json::event_name;

/// The kinds of rows that make events, and the types of these events.
const ROW_KINDS: [(RowKind, &str); 4] = [
    (RowKind::Cursor, READ),
    (RowKind::Reaction, REACTION),
    (RowKind::Contact, BLOCK),
    (RowKind::Person, USER),
];

/// The events that a hook selects.
#[derive(Debug, Clone)]
pub(crate) struct Wanted {
    pub hook: ConsumerId,
    /// The time from which the hook gets events, in milliseconds since 1970.
    pub since_ms: u64,
    /// The types of events that the hook wants; empty: those of all entries.
    kinds: Vec<String>,
    /// The groups that the hook wants. If empty, it wants all but the records (logs that only nodes
    /// write, such as the audit log), and direct chats as `without_direct_chats` says.
    groups: Vec<GroupId>,
    without_direct_chats: bool,
    /// The kinds of rows whose changes the hook wants.
    pub rows: Vec<RowKind>,
    /// The number of members up to which a group is small.
    pub small_group: u32,
}

impl Wanted {
    pub(crate) fn of(hook: &Hook) -> Self {
        let groups = hook.groups.iter();
        let rows = ROW_KINDS.iter().filter(|(_, name)| hook.names(name));
        Self {
            hook: hook.id,
            // The clocks of two nodes differ a little, and no event may be lost.
            since_ms: hook.created_ms.saturating_sub(limits::CLOCK_OFF_MS),
            kinds: hook.kinds.clone(),
            groups: groups
                .filter_map(|group| GroupId::from_slice(group).ok())
                .collect(),
            without_direct_chats: hook.without_direct_chats,
            rows: rows.map(|(kind, _)| *kind).collect(),
            small_group: hook.small_group_max(),
        }
    }

    pub(crate) fn has_group(&self, group: &GroupId) -> bool {
        if !self.groups.is_empty() {
            return self.groups.contains(group) && *group != GroupId::held_copies(group.region());
        }
        // A hook gets the entries of a record only if it names the record.
        let is_left_out = self.without_direct_chats && group.is_direct();
        !(is_left_out || group.is_record())
    }

    /// Whether the hook wants events for this group's rows of one kind.
    pub(crate) fn has_rows(&self, group: &GroupId, kind: RowKind) -> bool {
        let is_of_user = matches!(kind, RowKind::Contact | RowKind::Person);
        self.rows.contains(&kind)
            && match group.self_user() {
                Some(_) => is_of_user,
                None => !is_of_user && self.has_group(group),
            }
    }

    /// Whether the hook wants an event for the entry with this header.
    pub(crate) fn has(&self, group: &GroupId, header: &EntryHeader) -> bool {
        let kind = event_name(header.kind());
        let has_kind = self.kinds.is_empty() || self.kinds.iter().any(|wanted| wanted == kind);
        let is_event = !header.only_forgets && header.kind() != Kind::Rekey;
        has_kind && is_event && self.has_group(group)
    }
}

#[cfg(test)]
mod tests;
