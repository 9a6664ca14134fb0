//! Counts the viewers of each group (the sessions that have it active) at this edge, and sends them
//! the group's signals: ephemeral events that are never stored.

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_wire::limits::live::VIEWERS_CHANGE_PERCENT;
use folkmoot_wire::proto::{Signals, StreamPiece, server_frame};
use folkmoot_wire::{GroupId, safeguard};
use tokio::time::Instant;

use super::Fanout;
use crate::frames::push;
use crate::outbound::turns::Turn;

/// The result of [`Fanout::push_signals`].
#[derive(Default)]
pub(crate) struct PushedSignals {
    pub(crate) sent: u64,
    /// The number of frames that were dropped because their sessions were slow.
    pub(crate) dropped: u64,
    /// Whether any session has not been sent the current number of viewers yet.
    pub(crate) lacks_viewers: bool,
}

impl Fanout {
    /// Notes that a session has begun or ceased to view a group.
    pub(super) fn viewers_changed(&self, group: GroupId) {
        self.changed_viewers.lock().insert(group);
        self.signals_due.notify_one();
    }

    /// Takes the groups in which sessions have come or gone. Returns each with the number of
    /// sessions that have it active now, and the number of those whose user's presence is hidden.
    pub(crate) fn take_changed_viewers(&self) -> Vec<(GroupId, u64, u64)> {
        let groups = std::mem::take(&mut *self.changed_viewers.lock());
        let count = |group: GroupId| {
            let mut stripe = self.stripe(&group).lock();
            let Some(state) = stripe.groups.get_mut(&group) else {
                return (group, 0, 0);
            };
            if state.active.is_empty() {
                state.viewers = None;
            }
            let hidden = state.active.values().filter(|one| one.is_hidden).count();
            (group, state.active.len() as u64, hidden as u64)
        };
        groups.into_iter().map(count).collect()
    }

    /// Queues one frame for each session that has something new to receive. `signals.pieces` must
    /// be sorted by seq. A session gets its first viewer count at once. It gets later ones only if
    /// `is_round` says that the periodic update is due, and less often in a group with many
    /// viewers.
    pub(crate) fn push_signals(
        &self,
        group: GroupId,
        signals: &Signals,
        is_round: bool,
        tick: Instant,
    ) -> PushedSignals {
        let mut pushed = PushedSignals::default();
        let mut stripe = self.stripe(&group).lock();
        let Some(state) = stripe.groups.get_mut(&group) else {
            return pushed;
        };
        if let Some(sum) = signals.viewers
            && state.viewers.is_none_or(|shown| is_significant(shown, sum))
        {
            state.viewers = Some(sum);
        }
        let viewers = state.viewers.filter(|_| state.shows_viewers());
        let sessions = state.active.len();
        let is_round = is_round && state.viewers_pace.allows(sessions, tick);
        let pieces_before = |seq: u64| signals.pieces.partition_point(|piece| piece.seq < seq);
        // Nearly all sessions get the same frame.
        let mut frames = BTreeMap::new();
        let mut turns = Vec::new();
        for subscriber in state.active.values_mut() {
            if !subscriber.recipient.signals {
                continue;
            }
            let mut lacks_count = viewers.is_some() && subscriber.sent_viewers != viewers;
            if safeguard!(
                SignalNeedsAccess,
                !subscriber.is_live() || subscriber.waits_for_keys()
            ) {
                pushed.lacks_viewers |= lacks_count;
                continue;
            }
            let sends_count = lacks_count && (is_round || subscriber.sent_viewers.is_none());
            // Send only pieces of messages that the session has got. A piece of streamed text can
            // overtake its message, and with it an entry that ends the user's access.
            let seqs = subscriber.delivered_seqs();
            let to = pieces_before(seqs.end);
            let from = pieces_before(seqs.start).min(to);
            let frame = frames.entry((from, to, sends_count)).or_insert_with(|| {
                let pieces = &signals.pieces[from..to];
                encode(group, signals, pieces, viewers.filter(|_| sends_count))
            });
            if let Some(frame) = frame {
                let outbound = &subscriber.recipient.outbound;
                turns.extend(Turn::among(sessions, outbound));
                let is_queued = outbound.push_signals(&group, frame.clone(), tick);
                pushed.sent += u64::from(is_queued);
                pushed.dropped += u64::from(!is_queued);
                if is_queued && sends_count {
                    if subscriber.sent_viewers.is_some() {
                        state.viewers_pace.note_push(tick);
                    }
                    (subscriber.sent_viewers, lacks_count) = (viewers, false);
                }
            }
            pushed.lacks_viewers |= lacks_count;
        }
        self.turns.send(turns);
        pushed
    }
}

/// Whether the viewer count `sum` differs enough from the one `shown` so far to be worth sending.
fn is_significant(shown: u64, sum: u64) -> bool {
    shown.abs_diff(sum) > shown.saturating_mul(VIEWERS_CHANGE_PERCENT) / 100
}

/// The frame with the counts and values of `signals`; `None` if it would be empty.
fn encode(
    group: GroupId,
    signals: &Signals,
    pieces: &[StreamPiece],
    viewers: Option<u64>,
) -> Option<Bytes> {
    let is_empty = signals.counts.is_empty() && signals.values.is_empty() && pieces.is_empty();
    if is_empty && viewers.is_none() {
        return None;
    }
    Some(push(server_frame::Body::Signals(Signals {
        group: group.to_bytes(),
        counts: signals.counts.clone(),
        values: signals.values.clone(),
        pieces: pieces.to_vec(),
        viewers,
    })))
}
