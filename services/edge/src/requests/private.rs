//! A user's private data about a group: drafts, deleted messages, private notices, and the time
//! until which notifications are muted. The user's self group stores this data.

use std::sync::Arc;

use bytes::Bytes;
use folkmoot_ports::Progress;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    GetOwn, HiddenRange, History, OwnStates, OwnValue, Row, SetOwn, SetThread, Tell, TellMember,
    UpdateOwn, command,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::text::check_length;
use folkmoot_wire::{ClientMsgId, Code, Fault, GroupId, limits};
use futures_util::stream::{self, StreamExt, TryStreamExt};
use prost::Message;
use tokio::time::Instant;

use super::answer::Reply;
use super::arguments::{group_id, invalid, too_many, user_id};
use super::contacts::{since_before, wait_until_followed};
use super::history::history;
use crate::fanout::own_state;
use crate::session::Session;

/// Maximum number of rows that are read for one reply, and the size in bytes after which the reply
/// ends.
const PAGE: (u32, usize) = (100, limits::CLIENT_FRAME_MAX / 2);
/// Number of rows or entries that are read at the same time.
const AT_ONCE: usize = 16;

pub(super) async fn update(session: &Arc<Session>, request: UpdateOwn) -> Reply {
    let group = group_id(&request.group)?;
    let dismissal = UpdateOwn {
        group: request.group.clone(),
        dismiss_join_refusal: true,
        ..UpdateOwn::default()
    };
    if request != dismissal {
        session.member(group).await?;
    }
    let draft = request.draft.as_ref().map_or(0, String::len);
    let most = match group.is_encrypted() {
        true => limits::keys::DRAFT_MAX,
        false => limits::DRAFT_MAX,
    };
    if draft > most {
        let detail = format!("draft: {draft} bytes, at most {most}");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    if request.hide.len() > limits::HIDE_AT_ONCE {
        let detail = format!("hide: at most {} at once", limits::HIDE_AT_ONCE);
        return Err(Fault::new(Code::TooLarge, detail));
    }
    let folder = request.folder.as_deref().unwrap_or_default();
    check_length("folder", folder, limits::FOLDER_MAX)?;
    let seqs = request.hide.iter();
    let entries: Vec<_> = seqs.map(|seq| entry(session, group, *seq)).collect();
    let entries = stream::iter(entries).buffered(AT_ONCE);
    let mut hide: Vec<HiddenRange> = entries.try_collect().await?;
    let mut cleared_count = 0;
    if request.clear_to > 0 {
        let last = entry(session, group, request.clear_to).await?;
        cleared_count = last.before + last.counted;
        hide.push(HiddenRange {
            from: 1,
            more: last.from - 1,
            before: 0,
            counted: cleared_count,
        });
    }
    let cluster_port = session.port();
    let (own, now_ms) = (session.user.self_group(), cluster_port.wall_ms());
    let set = command::Op::SetOwn(SetOwn {
        group: group.to_bytes(),
        draft: request.draft,
        after: request.after,
        hide,
        muted_until_ms: request.mute_for_ms.map(|time| now_ms.saturating_add(time)),
        hlc: cluster_port.stamp()?.as_u64(),
        folder: request.folder,
        marked_unread: request.marked_unread,
        unread_from: request.unread_from,
        dismiss_join_refusal: request.dismiss_join_refusal,
    });
    session.change_own(set).await?;
    if request.clear_to > 0 {
        Box::pin(read_cleared(
            session,
            group,
            request.clear_to,
            cleared_count,
        ))
        .await?;
    }
    let now = cluster_port.row_at_home(own, RowKey::Own(group)).await?;
    let now = now.and_then(Row::content::<OwnValue>).unwrap_or_default();
    Ok(Body::Own(OwnStates {
        groups: vec![own_state(now_ms, group, &now)],
        ..OwnStates::default()
    }))
}

/// Marks a chat that the user has cleared as read up to `seq`, without a receipt. Otherwise the
/// group's home would still count the deleted mentions and replies as unread. `count` is the
/// running count at `seq`.
async fn read_cleared(
    session: &Session,
    group: GroupId,
    seq: u64,
    count: u64,
) -> Result<(), Fault> {
    let (core, user) = (&session.core, session.user);
    let progress = Progress {
        read: seq,
        is_hidden: true,
        delivered: 0,
    };
    if !core.cluster_port.move_cursor(group, user, progress) {
        return Err(core.retry_within(limits::CURSORS_RETRY, Code::Busy));
    }
    core.own_state_changed(user, group, Some(count));
    if session.group_value(group).await?.threads_apart {
        let mark = command::Op::SetThread(SetThread {
            user: user.to_bytes(),
            read: seq,
            ..SetThread::default()
        });
        session.change(group, mark).await?;
        core.own_state_changed(user, group, None);
    }
    Ok(())
}

/// Returns a range that contains only the entry `seq`. Fails if the user cannot see that entry.
async fn entry(session: &Session, group: GroupId, seq: u64) -> Result<HiddenRange, Fault> {
    let missing = || Fault::new(Code::TargetNotFound, format!("there is no message {seq}"));
    let wanted = History {
        group: group.to_bytes(),
        after: seq.checked_sub(1).ok_or_else(missing)?,
        limit: 1,
        ..History::default()
    };
    let page = history(session, &wanted).await?;
    let header = page.entries().next().map(|entry| entry.decode_header());
    match header {
        Some(Ok(header)) if header.seq == seq => Ok(HiddenRange {
            from: seq,
            more: 0,
            before: header.count - u64::from(header.countable),
            counted: header.countable.into(),
        }),
        _ => Err(missing()),
    }
}

/// Splits a row of private data into its group and its value. `None` for any other row.
fn own_row(row: Row) -> Option<(GroupId, OwnValue)> {
    match RowKey::from_slice(&row.key) {
        Ok(RowKey::Own(group)) => Some((group, row.content()?)),
        _ => None,
    }
}

/// Returns a page of the user's private data, for the groups in which it has changed since
/// `request.since`.
pub(super) async fn states(session: &Session, request: &GetOwn) -> Result<OwnStates, Fault> {
    let mut after = Bytes::new();
    if request.page.is_empty() {
        // Otherwise the session could miss a change between this reply and the first push.
        wait_until_followed(session).await;
    } else {
        after = RowKey::Own(group_id(&request.page)?).to_bytes();
    }
    let (rows, more) = session.own_rows(RowKind::Own, after, PAGE.0).await?;
    let rows: Vec<_> = rows.into_iter().filter_map(own_row).collect();
    let (since, now) = (since_before(request.since), session.port().wall_ms());
    let mut answer = OwnStates {
        since: request.since,
        ..OwnStates::default()
    };
    let (count, mut bytes) = (rows.len(), 0);
    for (place, (group, value)) in rows.into_iter().enumerate() {
        answer.since = answer.since.max(value.changed);
        if value.changed > since {
            bytes += value.encoded_len();
            answer.groups.push(own_state(now, group, &value));
        }
        if bytes > PAGE.1 || (more && place + 1 == count) {
            answer.next = group.to_bytes();
            break;
        }
    }
    Ok(answer)
}

/// Sends a private notice: a line of text that only one member of the group sees.
pub(super) async fn tell(session: &Session, request: TellMember) -> Reply {
    let (group, user) = (group_id(&request.group)?, user_id(&request.user)?);
    let id = ClientMsgId::from_slice(&request.client_msg_id);
    let id = id.map_err(|error| invalid(error.to_string()))?;
    let text = request.text.trim();
    if text.is_empty() {
        return Err(invalid("text: a notice needs one"));
    }
    check_length("text", text, limits::NOTICE_MAX)?;
    if let Err(wait) = session.quota.may_send_notice(Instant::now()) {
        return Err(too_many("private notices", wait));
    }
    let tell = command::Op::Tell(Tell {
        user: user.to_bytes(),
        sender: session.user.to_bytes(),
        id: id.to_bytes(),
        text: text.to_owned(),
        ..Tell::default()
    });
    session.change(group, tell).await
}
