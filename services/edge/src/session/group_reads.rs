//! Reads the state of a group for the user of a session.

use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::expiry::Period;
use folkmoot_wire::proto::{CursorValue, GroupValue, Head, MemberValue, Row};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId};
use tokio::time::{Instant, sleep};

use super::Session;

/// Interval between checks for an entry that has not yet arrived at this node.
const HEAD_CHECK: Duration = Duration::from_millis(50);

impl Session {
    /// The user's member row.
    ///
    /// # Errors
    /// If the user is not a member.
    pub(crate) async fn member(&self, group: GroupId) -> Result<MemberValue, Fault> {
        if self.recipient.is_visitor {
            return Err(Fault::new(Code::Forbidden, "a visitor is no member"));
        }
        self.require_support(group)?;
        self.core.member(group, self.user).await
    }

    /// The first seq that the user may see.
    ///
    /// # Errors
    /// If the user is not a member.
    pub(crate) async fn visible_from(&self, group: GroupId) -> Result<u64, Fault> {
        let member = self.member(group).await?;
        Ok(member.authority.map_or(1, |a| a.visible_from).max(1))
    }

    /// The head of a group. The caller has checked that the user may see it.
    pub(crate) async fn head(&self, group: GroupId) -> Result<Head, Fault> {
        match self.port().head(group).await? {
            Some(head) => Ok(head),
            None => Err(Box::pin(self.missing_group(group)).await),
        }
    }

    /// Returns the error for a group that the nearest replica lacks. If the user is a member, that
    /// replica lags, and `not_found` would make the client give the group up.
    pub(crate) async fn missing_group(&self, group: GroupId) -> Fault {
        match self.member(group).await {
            Ok(_) => Fault::new(Code::NotHere, "the group has not arrived here yet"),
            Err(fault) if fault.code.temporary() => fault,
            Err(_) => Code::NotFound.into(),
        }
    }

    /// Waits until the nearest replica has the entry `seq`, and returns the group's head.
    ///
    /// # Errors
    /// `not_here` at the deadline.
    pub(crate) async fn head_at(
        &self,
        group: GroupId,
        seq: u64,
        deadline: Instant,
    ) -> Result<Head, Fault> {
        loop {
            let head = self.head(group).await?;
            if head.seq >= seq {
                return Ok(head);
            }
            if Instant::now() >= deadline {
                let detail = format!(
                    "entry {seq} has not arrived here: the last one is {}",
                    head.seq
                );
                return Err(Fault::new(Code::NotHere, detail));
            }
            sleep(HEAD_CHECK).await;
        }
    }

    /// The user's read cursor, including an update that this edge has not yet sent to the group's
    /// home. `None` if the user has not read anything yet.
    pub(crate) async fn own_cursor(&self, group: GroupId) -> Result<Option<CursorValue>, Fault> {
        let key = RowKey::Cursor(self.user);
        let row = self.port().row(group, key).await?;
        let stored = row.and_then(Row::content::<CursorValue>);
        Ok(self.core.paced_cursor(self.user, group, stored).or(stored))
    }

    /// Reads a page of the rows of this `kind` in the user's self group. Also returns whether more
    /// rows follow. A self group that does not exist yet has no rows.
    pub(crate) async fn own_rows(
        &self,
        kind: RowKind,
        after: Bytes,
        limit: u32,
    ) -> Result<(Vec<Row>, bool), Fault> {
        let own = self.user.self_group();
        match self.port().rows(own, Some(kind), after, limit).await {
            Err(fault) if fault.code == Code::NotFound => Ok((Vec::new(), false)),
            page => page.map(|(rows, next)| (rows, !next.is_empty())),
        }
    }

    /// The row of the group itself.
    pub(crate) async fn group_value(&self, group: GroupId) -> Result<GroupValue, Fault> {
        let row = self.port().row(group, RowKey::Group).await?;
        match row.and_then(Row::content) {
            Some(value) => Ok(value),
            None => Err(Box::pin(self.missing_group(group)).await),
        }
    }

    /// How long a group keeps its entries.
    pub(crate) fn period(&self, group: GroupId, value: &GroupValue, head: &Head) -> Period {
        let limits = self.port().placement().retention_limits();
        Period::of(&group, value, head, &limits)
    }
}
