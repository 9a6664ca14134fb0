//! Read cursors and delivery receipts of members. The *running count* of an entry is the number of
//! messages in its group up to that entry.

use std::time::Duration;

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    CursorValue, Cursors, GetCursors, Head, LastMessage, MarkRead, Marked, Ok as Done, Row,
    UserCursor, row,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits};
use futures_util::stream::{self, StreamExt, TryStreamExt};

use super::answer::Reply;
use super::arguments::{check_list, group_id, invalid, user_id};
use super::mentions;
use crate::outbound::recipient::Recipient;
use crate::session::Session;
use crate::state::Core;
use crate::state::read_marks::Mark;
use folkmoot_ports::{LogRange, Progress};

/// Number of cursors that are read at the same time.
const AT_ONCE: usize = 16;

pub(super) async fn mark_read(session: &Session, request: &MarkRead) -> Reply {
    let group = group_id(&request.group)?;
    let is_hidden = !session.recipient.has_receipts();
    let (core, reader) = (&session.core, Some(&*session.recipient));
    let seqs = (request.seq, request.mentions_to.unwrap_or(request.seq));
    let pause = read_to(core, group, session.user, seqs, is_hidden, reader).await?;
    let pause_ms = pause.as_millis() as u32;
    Ok(match session.pauses_marks {
        true => Body::Marked(Marked { pause_ms }),
        false => Body::Ok(Done {}),
    })
}

/// Moves the read cursor of a member to `seq`, marks their mentions up to `mentions_to` as read, and
/// notifies their devices. With `is_hidden`, others get no read receipt. `reader` is the requesting
/// session, if any. Returns how long the edge would hold back that session's next `MarkRead` in this
/// group.
pub(crate) async fn read_to(
    core: &Core,
    group: GroupId,
    user: UserId,
    (seq, mentions_to): (u64, u64),
    is_hidden: bool,
    reader: Option<&Recipient>,
) -> Result<Duration, Fault> {
    let member = core.authority(group, user).await?;
    if seq == 0 {
        return Err(invalid("seq: must be at least 1"));
    }
    let local = core.cluster_port.head(group).await?.ok_or(Code::NotFound)?;
    let mut head = local.clone();
    if seq > head.seq {
        // The client may have received the entry from another edge, before it arrived here.
        let latest = core.cluster_port.home_head(group).await?;
        head = latest.ok_or(Code::NotFound)?;
    }
    if seq > head.seq {
        // The voter that answered may lag too. Confirm the head, because clients do not retry a
        // refused read mark.
        let latest = core.cluster_port.confirmed_head(group).await?;
        head = latest.ok_or(Code::NotFound)?;
    }
    if seq > head.seq {
        let detail = format!("seq {seq}: the last entry is {}", head.seq);
        return Err(Fault::new(Code::CursorAhead, detail));
    }
    let pause = move_cursor(core, group, user, (&head, seq), is_hidden, reader).await?;
    if mentions_to > 0 {
        let up_to = mentions_to.min(seq);
        Box::pin(mentions::read_up_to(
            core,
            group,
            (user, member),
            &local,
            up_to,
        ))
        .await?;
    }
    Ok(pause)
}

/// The part of [`read_to`] that concerns the cursor. `seq` must not be beyond `head`.
async fn move_cursor(
    core: &Core,
    group: GroupId,
    user: UserId,
    (head, seq): (&Head, u64),
    is_hidden: bool,
    reader: Option<&Recipient>,
) -> Result<Duration, Fault> {
    if let Some(reader) = reader
        && let Some(pause) = core.mark_pause(reader.id, user, group)
        && let Some(cursor) = cursor_at(core, group, head, seq).await
        && core.pace_mark(reader, group, Mark { cursor, is_hidden })
    {
        return Ok(pause);
    }
    let progress = Progress {
        read: seq,
        is_hidden,
        delivered: 0,
    };
    if !core.cluster_port.move_cursor(group, user, progress) {
        return Err(core.retry_within(limits::CURSORS_RETRY, Code::Busy));
    }
    if core.fanout.is_passive(&user, &group) || core.presence.has_other_edges(&user) {
        let cursor = cursor_at(core, group, head, seq).await;
        // Without the count, the next bump shows too many unread entries, not too few.
        if let Some(cursor) = cursor {
            core.own_state_changed(user, group, Some(cursor.count));
        }
    }
    Ok(Duration::ZERO)
}

/// Maximum age of a message that is still marked as delivered, in milliseconds. Nobody waits for an
/// older receipt, and after an upgrade or an import, listing the groups would otherwise write a row
/// into every old chat.
const DELIVERY_AGE_MS: u64 = 30 * 24 * 3_600_000;

/// Marks a message as delivered because it is in a response to this session. A request shows that
/// the device is online, whereas a push may wait in the queue of a dead connection.
pub(super) fn note_delivery(session: &Session, group: GroupId, members: u32, last: &LastMessage) {
    let now_ms = session.port().wall_ms();
    let is_recent = now_ms.saturating_sub(Hlc::from_u64(last.hlc).millis()) < DELIVERY_AGE_MS;
    if is_recent && members <= limits::DELIVERY_GROUP && session.recipient.has_receipts() {
        let progress = Progress {
            delivered: last.seq,
            ..Progress::default()
        };
        // If the queue is full, the message shows as sent, not delivered, until the user reads it.
        let _ = session.port().move_cursor(group, session.user, progress);
    }
}

/// Builds the cursor for `seq`, with the running counts at that entry. `None` if the entry is
/// archived or cannot be read.
async fn cursor_at(core: &Core, group: GroupId, head: &Head, seq: u64) -> Option<CursorValue> {
    let cursor = |count, at_all| CursorValue {
        seq,
        count,
        at_all,
        hidden: 0,
    };
    if seq == head.seq {
        return Some(cursor(head.count, head.at_all));
    }
    // A read mark must not wait for the archive's bucket.
    if head.is_archived(seq) {
        return None;
    }
    let range = LogRange::entry(seq);
    let page = core.cluster_port.stored_log(group, range).await.ok()?;
    let header = page.entries().next()?.decode_header().ok()?;
    Some(cursor(header.count, header.at_all))
}

pub(super) async fn get_cursors(session: &Session, request: &GetCursors) -> Reply {
    let group = group_id(&request.group)?;
    session.member(group).await?;
    let (rows, mut delivered) = if request.users.is_empty() {
        all_cursors(session, group).await?
    } else {
        (
            cursors_of(session, group, &request.users).await?,
            Vec::new(),
        )
    };
    let has_receipts = session.recipient.has_receipts();
    if !has_receipts {
        delivered.clear();
    }
    let cursor = |row| cursor_for(session.user, has_receipts, row);
    Ok(Body::Cursors(Cursors {
        group: group.to_bytes(),
        cursors: rows.into_iter().filter_map(cursor).collect(),
        delivered,
    }))
}

/// The cursor in a row, as far as `viewer` may see it. `has_receipts` says whether the viewer has
/// read receipts on: without them, the cursors of others are `None`.
fn cursor_for(viewer: UserId, has_receipts: bool, row: Row) -> Option<UserCursor> {
    let (Ok(RowKey::Cursor(user)), Some(row::Value::Cursor(cursor))) =
        (RowKey::from_slice(&row.key), row.value)
    else {
        return None;
    };
    let cursor = match user == viewer {
        true => cursor,
        // Leave out a cursor that shows as 0: its presence would reveal that the member has read
        // something.
        false if has_receipts && cursor.shown_seq() > 0 => cursor.shown(),
        false => return None,
    };
    Some(UserCursor {
        user: user.to_bytes(),
        cursor: Some(cursor),
    })
}

/// Reads the cursor rows of these users. Users without one are left out.
async fn cursors_of(session: &Session, group: GroupId, users: &[Bytes]) -> Result<Vec<Row>, Fault> {
    check_list("users", users, limits::PAGE_ROWS as usize)?;
    let mut asks = Vec::with_capacity(users.len());
    for user in users {
        asks.push(session.port().row(group, RowKey::Cursor(user_id(user)?)));
    }
    let rows = stream::iter(asks).buffered(AT_ONCE);
    let rows: Vec<Option<Row>> = rows.try_collect().await?;
    Ok(rows.into_iter().flatten().collect())
}

/// Returns the rows with the read cursors of all members, and those with their delivery receipts.
async fn all_cursors(session: &Session, group: GroupId) -> Result<(Vec<Row>, Vec<Row>), Fault> {
    let members = session.group_value(group).await?.member_count;
    if members > limits::SMALL_GROUP {
        let detail = format!(
            "users: required for groups with more than {} members",
            limits::SMALL_GROUP
        );
        return Err(invalid(detail));
    }
    // One page is enough, although users who have left keep their cursors.
    let cluster_port = session.port();
    let page = |kind| cluster_port.rows(group, Some(kind), Bytes::new(), limits::PAGE_ROWS);
    let delivered = async {
        match members <= limits::DELIVERY_GROUP {
            true => page(RowKind::Delivered).await.map(|(rows, _)| rows),
            false => Ok(Vec::new()),
        }
    };
    let (cursors, delivered) = tokio::join!(biased; page(RowKind::Cursor), delivered);
    Ok((cursors?.0, delivered?))
}
