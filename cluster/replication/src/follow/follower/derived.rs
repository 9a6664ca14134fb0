//! Derives rows from entries. They are written in one batch with the entries, so that the rows of a
//! replica never lag behind its log.

use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{EntryHeader, MemberAuthority, MemberValue, Row, row};
use folkmoot_wire::row::RowKey;

use super::copy::Replicas;
use folkmoot_chat::{ApplyError, departure, implied_cursor};

impl Replicas {
    /// The rows that these entries imply: read cursors, and the rows of members who have departed.
    pub(super) fn derived(
        &self,
        group: &GroupId,
        headers: &[EntryHeader],
    ) -> Result<Vec<Row>, ApplyError> {
        let cursors = headers.iter().filter_map(implied_cursor);
        let mut rows: Vec<Row> = cursors
            .map(|(user, cursor)| Row {
                key: RowKey::Cursor(user).to_bytes(),
                value: Some(row::Value::Cursor(cursor)),
            })
            .collect();
        for header in headers {
            rows.extend(self.departed_member(group, header)?);
        }
        Ok(rows)
    }

    /// The row of a member whom an entry removes. Rows can arrive later than entries, and until
    /// then the replica must not treat a removed user as a member. The derived row contains less
    /// than the home's row with the same seq, so the home's row wins the merge when it arrives.
    fn departed_member(
        &self,
        group: &GroupId,
        header: &EntryHeader,
    ) -> Result<Option<Row>, ApplyError> {
        let Some((user, status)) = departure(header) else {
            return Ok(None);
        };
        let key = RowKey::Member(user);
        // A user without a row is not a member anyway.
        if self.row(group, &key)?.is_none() {
            return Ok(None);
        }
        let authority = MemberAuthority {
            seq: header.seq,
            status: status as i32,
            ..MemberAuthority::default()
        };
        Ok(Some(Row {
            key: key.to_bytes(),
            value: Some(row::Value::Member(MemberValue {
                authority: Some(authority),
                self_: None,
            })),
        }))
    }
}
