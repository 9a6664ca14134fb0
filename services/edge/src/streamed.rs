//! Handles a streamed message at its writer's edge: keeps the text, screens it, and sends it to the
//! viewers as signals. `saves` stores it in the log.
//!
//! An edge may forget a text at any time: the writer then learns that the edge has 0 bytes, and
//! sends the whole text again.

mod saves;

use std::sync::Arc;
use std::time::Duration;

use folkmoot_actions::streamed::StreamedMessage;
use folkmoot_actions::watching::group_of;
use folkmoot_ports::moderation::Screened;
use folkmoot_ports::streamed::Writer;
use folkmoot_wire::limits::live::{STREAM_SILENCE, STREAM_TEXT_MAX};
use folkmoot_wire::limits::streamed::SAVE_DIVISOR;
use folkmoot_wire::proto::{Appended, GetMessages, Role, StreamPiece, Streaming, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep_until};

use crate::overload::user_quota::UserQuota;
use crate::signals::{publish_piece, text_so_far};
use crate::state::Core;
use crate::state::streams::{SharedStream, Stream, key_of};

/// How long a check of the writer's rights and of the message's state stays valid.
const CHECK_INTERVAL: Duration = Duration::from_millis(500);

/// Age of a message's latest entry, in milliseconds, at which the edge stores another one for a
/// writer without new text. It leaves time for a change of leaders before the home would interrupt
/// the message, and comes before the interruption by an edge that the writer has left.
const RENEWAL_MS: u64 = STREAM_SILENCE.as_millis() as u64 / 2;

/// A piece of text that a writer sends.
#[derive(Clone, Copy)]
pub(crate) struct Piece<'a> {
    pub(crate) offset: usize,
    pub(crate) text: &'a str,
    /// The id of the writer in the application; empty: unknown.
    pub(crate) subject: &'a str,
    /// The quota that is charged for the piece. `None` if the application is the writer.
    pub(crate) quota: Option<&'a UserQuota>,
}

/// Adds a piece to a streamed message, and returns the message's state and the offset at which the
/// writer must continue. A piece without text queries the state, and shows that the writer is alive.
pub(crate) async fn append(
    core: &Arc<Core>,
    writer: Writer,
    piece: Piece<'_>,
) -> Result<Appended, Fault> {
    if piece.offset.saturating_add(piece.text.len()) > STREAM_TEXT_MAX {
        let detail = format!("a streamed message can have at most {STREAM_TEXT_MAX} bytes");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    // Echo the writer's offset, so that it does not resend its text.
    let unchanged = |state| appended(piece.offset, state);
    let shared = match core.streams.get(key_of(writer)) {
        Some(shared) => {
            refresh(core, writer, &shared).await?;
            shared
        }
        None => {
            let visible_from = check_or_interrupt(core, writer).await?;
            let stored = read_own(core, writer, visible_from).await?;
            if !stored.state.is_open() {
                return Ok(unchanged(stored.state));
            }
            open(core, writer, stored, piece.subject)?
        }
    };
    let mut stream = shared.lock();
    let state = stream.stored.state;
    if !state.is_open() {
        core.streams.remove(key_of(writer));
        return Ok(unchanged(state));
    }
    if let Some(fault) = stream.refusal.take() {
        return Err(fault);
    }
    let is_same_session = stream.session == writer.session;
    if piece.text.is_empty() {
        keep_open(core, piece, &mut stream)?;
        if !is_same_session || state == Streaming::Interrupted {
            return Ok(unchanged(state));
        }
    }
    // Another session may have written another text meanwhile, through another edge.
    let mut length = if is_same_session {
        stream.text.len()
    } else {
        0
    };
    if !piece.text.is_empty() && piece.offset <= length {
        accept_piece(core, writer, piece, &mut stream)?;
        length = stream.text.len();
    }
    if let Some(new) = stream.piece_from(stream.published) {
        stream.published = stream.passed;
        publish_piece(core, writer.group, new);
    }
    Ok(appended(length, state))
}

fn appended(length: usize, state: Streaming) -> Appended {
    let streaming = match state {
        Streaming::None => Streaming::Finished,
        state => state,
    };
    Appended {
        length: length as u32,
        streaming: streaming as i32,
    }
}

/// Checks the writer's rights as the home would for an edit, because pieces never reach the home.
/// Returns the first seq that the writer may see.
async fn check_writer(core: &Core, writer: Writer) -> Result<u64, Fault> {
    let Some(user) = writer.user else {
        return Ok(0);
    };
    let authority = core.authority(writer.group, user).await?;
    let found = core.cluster_port.row(writer.group, RowKey::Group).await?;
    let value = group_of(found).ok_or(Code::NotFound)?;
    let muted_ms = (authority.silenced_until_ms()).saturating_sub(core.cluster_port.wall_ms());
    if value.dissolved {
        Err(Code::Dissolved.into())
    } else if value.frozen || authority.role < Role::Member as i32 {
        Err(Fault::new(
            Code::Forbidden,
            "you cannot write in this group",
        ))
    } else if muted_ms > 0 {
        Err(Fault::from(Code::Muted).retry_after(muted_ms))
    } else {
        Ok(authority.visible_from)
    }
}

/// Like [`check_writer`], but also interrupts the message if its writer has lost the right to post.
async fn check_or_interrupt(core: &Arc<Core>, writer: Writer) -> Result<u64, Fault> {
    let checked = check_writer(core, writer).await;
    let has_lost_right = checked.as_ref().is_err_and(|fault| match fault.code {
        Code::Banned | Code::Muted | Code::Forbidden => true,
        // A stranger must not cause a read of the log.
        Code::NotFound => core.streams.get(key_of(writer)).is_some(),
        _ => false,
    });
    if has_lost_right {
        // If this fails, the next check or the home interrupts the message.
        _ = Box::pin(interrupt(core, writer)).await;
    }
    checked
}

/// Marks a message as interrupted, with the text that viewers have received.
async fn interrupt(core: &Arc<Core>, writer: Writer) -> Result<(), Fault> {
    let stored = read_own(core, writer, 0).await?;
    if stored.state == Streaming::Writing {
        let shown = live_text(core, writer.group, &stored).await;
        let edit = saves::Edit {
            group: writer.group,
            stored: &stored,
            state: Streaming::Interrupted,
            subject: "",
            stopped_by: None,
        };
        edit.end_with(core, &shown.unwrap_or_default().text).await?;
    }
    core.streams.remove(key_of(writer));
    Ok(())
}

/// Checks the writer's rights periodically while no piece triggers a check, and once more after the
/// stream ends: the home may have refused the last edit before this node knew the reason.
async fn watch_rights(core: &Arc<Core>, writer: Writer, shared: &SharedStream) {
    let mut is_open = true;
    while is_open {
        sleep_until(core.cluster_port.next_beat(saves::TICK)).await;
        is_open = core.streams.has(key_of(writer), shared);
        let check_at = shared.lock().check_at;
        if !is_open || Instant::now() >= check_at {
            _ = check_or_interrupt(core, writer).await;
        }
    }
}

/// Reads the writer's message from the log, and fails if somebody else sent it. `from` is the first
/// seq that the writer may see.
async fn read_own(core: &Core, writer: Writer, from: u64) -> Result<StreamedMessage, Fault> {
    let stored = StreamedMessage::read(&*core.cluster_port, writer.group, writer.seq, from).await?;
    if sender_of(&stored) != writer.user {
        let detail = "you can only write your own messages";
        return Err(Fault::new(Code::Forbidden, detail));
    }
    Ok(stored)
}

fn sender_of(stored: &StreamedMessage) -> Option<UserId> {
    UserId::from_slice(&stored.header.sender).ok()
}

/// Registers a stream without text, and starts its tasks that save it and check the writer's
/// rights.
fn open(
    core: &Arc<Core>,
    writer: Writer,
    stored: StreamedMessage,
    subject: &str,
) -> Result<SharedStream, Fault> {
    let mut stream = Stream::new(stored, writer.session, subject);
    stream.check_at += CHECK_INTERVAL;
    let shared = Arc::new(Mutex::new(stream));
    core.streams.add(key_of(writer), &shared)?;
    saves::start(Arc::clone(core), key_of(writer), Arc::clone(&shared));
    let (core, watched) = (Arc::clone(core), Arc::clone(&shared));
    tokio::spawn(async move {
        let work = watch_rights(&core, writer, &watched);
        core.stopped.run_until_cancelled(work).await;
    });
    Ok(shared)
}

/// Checks for a ban, a stop or a recall, at most once per [`CHECK_INTERVAL`]. The message itself is
/// read only if its row has changed.
async fn refresh(core: &Arc<Core>, writer: Writer, shared: &SharedStream) -> Result<(), Fault> {
    let (check_at, latest) = {
        let stream = shared.lock();
        (stream.check_at, stream.stored.latest)
    };
    let now = Instant::now();
    if now < check_at {
        return Ok(());
    }
    let visible_from = check_or_interrupt(core, writer).await?;
    let key = RowKey::Reactions(writer.seq);
    let found = core.cluster_port.row(writer.group, key).await?;
    if let Some(row::Value::Reactions(responses)) = found.and_then(|found| found.value)
        && (responses.closed || responses.replaced_by > latest)
    {
        let stored = read_own(core, writer, visible_from).await?;
        let mut stream = shared.lock();
        if stored.latest >= stream.stored.latest {
            stream.stored = stored;
        }
    }
    shared.lock().check_at = now + CHECK_INTERVAL;
    Ok(())
}

/// Checks a piece against the word lists, charges the quota, and replaces the text from the piece's
/// offset on. A refused piece changes nothing.
fn accept_piece(
    core: &Core,
    writer: Writer,
    piece: Piece<'_>,
    stream: &mut Stream,
) -> Result<(), Fault> {
    let Some((before, after)) = stream.text.split_at_checked(piece.offset) else {
        return Err(Fault::new(Code::Invalid, "offset: is inside a character"));
    };
    if piece.offset > 0 && after.starts_with(piece.text) {
        return Ok(());
    }
    let new_bytes = piece.text.trim_prefix(after).len();
    let text = [before, piece.text].concat();
    // Text that the application writes in its own name is never moderated.
    let screened = match &core.options.moderation {
        Some(service) if writer.user.is_some() => service.screen_unfinished(writer.group, &text)?,
        _ => Screened::whole(&text),
    };
    charge(piece, new_bytes, stream)?;
    if stream.passed == 0 || !text.starts_with(&stream.text[..stream.passed]) {
        stream.revision = core.cluster_port.stamp()?.as_u64();
        (stream.passed, stream.published) = (0, 0);
    }
    stream.passed = stream.passed.max(screened.passed);
    stream.needs_check = screened.needs_check;
    (stream.text, stream.session) = (text, writer.session);
    stream.interrupt_at = Instant::now() + STREAM_SILENCE;
    stream.schedule_save();
    Ok(())
}

/// Postpones the interruption of a message whose writer has no new text. Asks for an entry if the
/// log says that the message is interrupted, or if the home would soon interrupt it.
fn keep_open(core: &Core, piece: Piece<'_>, stream: &mut Stream) -> Result<(), Fault> {
    let age_ms = (core.cluster_port.wall_ms()).saturating_sub(stream.stored.latest_ms);
    let is_due = stream.stored.state == Streaming::Interrupted || age_ms >= RENEWAL_MS;
    if is_due && !stream.needs_entry {
        charge(
            piece,
            stream.stored.content.text.len() / SAVE_DIVISOR,
            stream,
        )?;
        stream.needs_entry = true;
    }
    stream.interrupt_at = Instant::now() + STREAM_SILENCE;
    Ok(())
}

/// Charges the writer's quota for `new_bytes` and for the earlier saves.
fn charge(piece: Piece<'_>, new_bytes: usize, stream: &mut Stream) -> Result<(), Fault> {
    if let Some(quota) = piece.quota
        && let Err(wait) = quota.may_store(new_bytes + stream.uncharged_bytes, Instant::now())
    {
        let fault = Fault::new(Code::TooManyRequests, "the daily amount of messages");
        return Err(fault.retry_after(wait.as_millis() as u64 + 1));
    }
    stream.uncharged_bytes = 0;
    Ok(())
}

/// Drops this edge's text of a message that its writer finishes. Returns the number of bytes
/// already charged to the writer's quota.
pub(crate) async fn finish(core: &Arc<Core>, writer: Writer) -> usize {
    let shared = core.streams.get(key_of(writer));
    // Ignore the result and let the home decide, because the edit may be a retry of one that the
    // home has accepted.
    _ = check_or_interrupt(core, writer).await;
    core.streams.remove(key_of(writer));
    shared.map_or(0, |shared| shared.lock().text.len())
}

/// Handles a writer's leaving: forgets the text if the message `has_ended`, and otherwise schedules
/// its interruption. See [`folkmoot_ports::streamed::StreamPort::leave_stream`].
pub(crate) fn leave(core: &Core, writer: Writer, has_ended: bool) {
    if has_ended {
        core.streams.remove(key_of(writer));
    } else if let Some(shared) = core.streams.get(key_of(writer)) {
        let mut stream = shared.lock();
        if stream.session == writer.session {
            stream.interrupt_at = Instant::now();
        }
    }
}

/// Returns the newest text that viewers have received, if the message is still being written.
pub(crate) async fn live_text(
    core: &Arc<Core>,
    group: GroupId,
    stored: &StreamedMessage,
) -> Option<StreamPiece> {
    if stored.state != Streaming::Writing {
        return None;
    }
    let seq = stored.header.seq;
    let at_hub = text_so_far(core, group, seq).await;
    let shared = core.streams.get((sender_of(stored), group, seq));
    let here = shared.and_then(|shared| shared.lock().piece_from(0));
    let known = at_hub.into_iter().chain(here);
    known
        .filter(|piece| piece.sender == stored.header.sender)
        .max_by_key(|piece| (piece.revision, piece.text.len()))
}

/// Waits until this node has the latest edit that the home has of a message.
async fn await_latest_edit(core: &Core, group: GroupId, seq: u64) -> Result<(), Fault> {
    let port = &*core.cluster_port;
    let found = port.row_at_home(group, RowKey::Reactions(seq)).await?;
    let Some(row::Value::Reactions(responses)) = found.and_then(|found| found.value) else {
        return Ok(());
    };
    let wanted = GetMessages {
        group: group.to_bytes(),
        seqs: vec![seq.max(responses.replaced_by)],
        ..GetMessages::default()
    };
    port.messages(group, wanted, 0).await.map(drop)
}

/// Stops a streamed message with the text that viewers have received. `by` is the member who stops
/// it, whose right the home checks, or `None` for the application.
pub(crate) async fn stop(
    core: &Arc<Core>,
    group: GroupId,
    seq: u64,
    by: Option<UserId>,
) -> Result<(), Fault> {
    let visible_from = match by {
        Some(user) => core.authority(group, user).await?.visible_from,
        None => 0,
    };
    // Try twice, because the first attempt can conflict with a save. Saves are seconds apart.
    for _ in 0..2 {
        let stored = StreamedMessage::read(&*core.cluster_port, group, seq, visible_from).await?;
        if !stored.state.is_open() {
            return Ok(());
        }
        let shown = live_text(core, group, &stored).await.unwrap_or_default();
        let edit = saves::Edit {
            group,
            stored: &stored,
            state: Streaming::Stopped,
            subject: "",
            stopped_by: by,
        };
        match edit.end_with(core, &shown.text).await {
            Ok(()) => {
                core.streams.remove((sender_of(&stored), group, seq));
                return Ok(());
            }
            Err(fault) if fault.code == Code::Conflict => {
                await_latest_edit(core, group, seq).await?
            }
            Err(fault) => return Err(fault),
        }
    }
    let detail = "this node does not have the latest text yet: try again";
    Err(Fault::new(Code::Unavailable, detail))
}
