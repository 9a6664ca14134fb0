//! Periodically saves the text of a streamed message to the log, and interrupts the message when
//! its writer is gone.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_actions::streamed::StreamedMessage;
use folkmoot_ports::moderation;
use folkmoot_wire::limits::streamed::SAVE_DIVISOR;
use folkmoot_wire::proto::{Streaming, outcome};
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use tokio::time::{Instant, sleep_until};

use crate::state::Core;
use crate::state::streams::{SharedStream, Stream, StreamKey};

/// Interval at which a stream's task checks whether a save or an interruption is due.
pub(super) const TICK: Duration = Duration::from_secs(1);

/// An edit that this node makes in the name of the writer.
pub(super) struct Edit<'a> {
    pub(super) group: GroupId,
    pub(super) stored: &'a StreamedMessage,
    pub(super) state: Streaming,
    /// The id of the writer in the application; empty: unknown.
    pub(super) subject: &'a str,
    pub(super) stopped_by: Option<UserId>,
}

impl Edit<'_> {
    /// Proposes the edit, and returns its seq, or 0 if it changed nothing. A new `text` is
    /// moderated like that of any edit; `None` keeps the stored text.
    async fn propose(&self, core: &Core, text: Option<&str>) -> Result<u64, Fault> {
        let port = &*core.cluster_port;
        let op = self.stored.edit(port, self.state, text, self.stopped_by)?;
        let service = core.options.moderation.as_ref().filter(|_| text.is_some());
        let answer = moderation::propose(port, service, self.group, self.subject, op).await?;
        match answer.result {
            Some(outcome::Result::Committed(committed)) => Ok(committed.seq),
            Some(outcome::Result::Rejected(rejected)) => {
                let code = Code::from_u32(rejected.code).unwrap_or(Code::Internal);
                Err(Fault::new(code, rejected.detail))
            }
            _ => Ok(0),
        }
    }

    /// Ends the message with `text`. Keeps the stored text instead if that already begins with
    /// `text`, or if `text` is refused.
    pub(super) async fn end_with(&self, core: &Core, text: &str) -> Result<(), Fault> {
        if !text.trim().is_empty() && !self.stored.content.text.starts_with(text) {
            match self.propose(core, Some(text)).await {
                Err(fault) if matches!(fault.code, Code::Forbidden | Code::TooLarge) => {}
                result => return result.map(drop),
            }
        }
        self.propose(core, None).await.map(drop)
    }
}

/// A save or an interruption that is due, with the data that it needs copied out of the stream.
struct Step {
    stored: StreamedMessage,
    state: Streaming,
    subject: String,
    /// The text to save. `None` keeps the message's stored text.
    text: Option<String>,
}

/// Starts the task that saves and interrupts a stream. The task outlives the writer's session.
pub(super) fn start(core: Arc<Core>, key: StreamKey, shared: SharedStream) {
    tokio::spawn(async move {
        let work = run(&core, key, &shared);
        core.stopped.run_until_cancelled(work).await;
        if core.streams.has(key, &shared) {
            core.streams.remove(key);
        }
    });
}

async fn run(core: &Core, key: StreamKey, shared: &SharedStream) {
    loop {
        sleep_until(core.cluster_port.next_beat(TICK)).await;
        if !core.streams.has(key, shared) {
            return;
        }
        let Some(step) = due_step(&mut shared.lock(), Instant::now()) else {
            continue;
        };
        let edit = Edit {
            group: key.1,
            stored: &step.stored,
            state: step.state,
            subject: &step.subject,
            stopped_by: None,
        };
        if step.state == Streaming::Interrupted {
            // If this fails, the home interrupts the message a little later.
            _ = edit.end_with(core, &step.text.unwrap_or_default()).await;
            return;
        }
        let now_ms = core.cluster_port.wall_ms();
        let saved = edit.propose(core, step.text.as_deref()).await;
        if !note_save(&mut shared.lock(), step.text, now_ms, saved) {
            return;
        }
    }
}

/// Returns the interruption or the save that is due, if any. A save clears the stream's `save_at`.
fn due_step(stream: &mut Stream, now: Instant) -> Option<Step> {
    let (state, text) = if now >= stream.interrupt_at {
        (Streaming::Interrupted, Some(stream.text.clone()))
    } else {
        // Save at once on resuming: viewers show no pieces until the log says again that the
        // message is being written.
        let resumes = stream.stored.state == Streaming::Interrupted && !stream.needs_check;
        let passed = &stream.text[..stream.passed];
        let is_new = resumes || passed != stream.stored.content.text;
        let is_due = stream.save_at.is_some_and(|at| resumes || now >= at);
        let needs_entry = std::mem::take(&mut stream.needs_entry);
        if is_new && is_due && !passed.trim().is_empty() {
            stream.save_at = None;
            (Streaming::Writing, Some(passed.to_owned()))
        } else if needs_entry {
            (Streaming::Writing, None)
        } else {
            return None;
        }
    };
    Some(Step {
        stored: stream.stored.clone(),
        state,
        subject: stream.subject.clone(),
        text,
    })
}

/// Records the result of a save that began at `time_ms`. Returns whether the stream continues.
fn note_save(
    stream: &mut Stream,
    text: Option<String>,
    time_ms: u64,
    saved: Result<u64, Fault>,
) -> bool {
    match saved {
        Ok(seq) => {
            let stored = &mut stream.stored;
            stream.uncharged_bytes += text.as_ref().map_or(0, String::len) / SAVE_DIVISOR;
            stream.needs_entry = false;
            if seq > stored.latest {
                (stored.latest, stored.state) = (seq, Streaming::Writing);
                stored.latest_ms = time_ms;
                if let Some(text) = text {
                    (stored.content.text, stored.content.fallback) = (text, false);
                }
            }
        }
        // The message has ended, or another edge writes it.
        Err(fault) if matches!(fault.code, Code::Conflict | Code::TargetNotFound) => return false,
        Err(fault) if fault.code.temporary() => stream.schedule_save(),
        Err(fault) => {
            stream.text.clear();
            (stream.passed, stream.published) = (0, 0);
            stream.refusal = Some(fault);
        }
    }
    true
}
