//! The mentions and recalls among archived entries. The index forgets an entry that leaves the
//! store, so these come from the rows that describe the parts of the archive.

use folkmoot_wire::UserId;
use folkmoot_wire::archive::Part;
use folkmoot_wire::limits::retention::UNREAD_PARTS;
use folkmoot_wire::proto::{Floor, Head, Recalls, Row, row};
use folkmoot_wire::row::RowKey;

use super::runs;
use crate::{Direction, Place, Read, StoreError, Table, archive, keys, value};

/// The unread mentions of one member in the archive of a group.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct ArchivedUnread {
    /// The head of the group, if it has an archive.
    pub(in crate::index) head: Option<Head>,
    /// The seqs of the unread entries that mention or answer the member, and are not recalled.
    pub mentions: Vec<u64>,
}

/// Reads the archive of the group with this head for a member whose cursor is at `read_to`. Adds the
/// unread messages that are recalled to `recalls`.
///
/// # Errors
/// If the store fails.
pub fn archived_unread(
    read: &dyn Read,
    place: &Place,
    head: Head,
    (user, read_to): (&UserId, u64),
    recalls: &mut Recalls,
) -> Result<ArchivedUnread, StoreError> {
    let (keyspace, group) = (place.keyspace(read), &place.group);
    let (read_to, last) = (read_to.max(head.floor_seq()), head.seq_before_stored());
    let (mut rows, mut parts, mut mentions) = (Vec::new(), Vec::new(), Vec::new());
    if read_to < last {
        // A part whose first entry is unread needs the counts at the end of the part before it.
        let from = keys::rows::key(group, &RowKey::Part(read_to));
        let to = keys::rows::key(group, &RowKey::Part(last + 1));
        rows = keyspace.scan(
            Table::Rows,
            &from,
            &to,
            UNREAD_PARTS + 1,
            Direction::Backward,
        )?;
    }
    for (key, stored) in rows {
        if let (RowKey::Part(last), Some(row::Value::Part(value))) = (
            keys::rows::parse(&key)?.1,
            value::decode_value::<Row>(stored)?.value,
        ) {
            parts.push(Part { last, value });
        }
    }
    let mut starts: Vec<Floor> = parts.iter().skip(1).map(Part::end).collect();
    starts.push(head.floor.clone().unwrap_or_default());
    for (mut part, before) in parts.into_iter().zip(starts).take(UNREAD_PARTS) {
        part.note_recalls(&archive::recalls_of(&keyspace, group, part.last)?);
        let recalled = part.recalled_entries(&before);
        for message in recalled.take_while(|it| it.seq > read_to) {
            runs::add_counts(recalls, &message);
        }
        let own = part
            .value
            .mentions
            .iter()
            .filter(|it| it.user == user.as_bytes()[..]);
        let unread = own.map(|it| it.seq).filter(|seq| *seq > read_to);
        mentions.extend(unread.filter(|seq| part.value.recalled.binary_search(seq).is_err()));
    }
    let head = Some(head);
    Ok(ArchivedUnread { head, mentions })
}
