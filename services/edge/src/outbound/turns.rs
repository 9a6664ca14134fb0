//! Paces the writers of a crowd over QUIC. If 100,000 wrote at once, the socket would drop their
//! acknowledgements, and QUIC would send each packet several times.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::runtime::Handle;
use tokio::sync::mpsc;
use tokio::time::{MissedTickBehavior, interval};

use super::Outbound;

/// Up to this many writers wake at once: a socket's buffer holds about as many acknowledgements.
pub(crate) const CROWD: usize = 10_000;
/// Writers of one turn, for each thread. They and their acknowledgements take about half its time.
const WRITERS: usize = 20;
const TURN_EVERY: Duration = Duration::from_millis(2);

/// While it exists, pushes do not wake this writer; replies do. Dropping it wakes the writer.
pub(crate) struct Turn(Arc<Outbound>);

impl Turn {
    /// `None`: the writer has one already, or is not paced.
    pub(crate) fn of(outbound: &Arc<Outbound>) -> Option<Self> {
        let is_new = outbound.is_paced && !outbound.waits_for_turn.swap(true, Ordering::SeqCst);
        is_new.then(|| Self(Arc::clone(outbound)))
    }
}

impl Drop for Turn {
    fn drop(&mut self) {
        self.0.waits_for_turn.store(false, Ordering::SeqCst);
        self.0.wake();
    }
}

/// Runs until the sender is dropped.
pub(crate) async fn wake_in_turns(mut turns: mpsc::UnboundedReceiver<Turn>) {
    let at_once = WRITERS * Handle::current().metrics().num_workers();
    let (mut next, mut ticks) = (Vec::new(), interval(TURN_EVERY));
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    while turns.recv_many(&mut next, at_once).await > 0 {
        ticks.tick().await;
        next.clear();
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;

    use bytes::Bytes;
    use folkmoot_wire::proto::Head;
    use folkmoot_wire::{GroupId, RegionId, Slot};
    use futures_util::{FutureExt, poll};

    use super::*;
    use crate::outbound::Limits;

    fn push(outbound: &Outbound) {
        let group = GroupId::new(RegionId(1), Slot(1), [1; 11]);
        outbound.push(group, &Head::default(), Bytes::from_static(b"entries"));
    }

    fn is_woken(outbound: &Outbound) -> bool {
        outbound.filled().now_or_never().is_some()
    }

    #[test]
    fn a_writer_over_tcp_takes_no_turn() {
        let outbound = Arc::new(Outbound::new(Limits::default(), false));
        assert!(Turn::of(&outbound).is_none());
        push(&outbound);
        assert!(is_woken(&outbound));
    }

    #[tokio::test(start_paused = true)]
    async fn pushes_wait_for_their_turn_and_replies_do_not() {
        let (sender, turns) = mpsc::unbounded_channel();
        let new = |_| Arc::new(Outbound::new(Limits::default(), false).paced(true));
        let crowd: Vec<_> = (0..=WRITERS).map(new).collect();
        for outbound in &crowd {
            assert!(sender.send(Turn::of(outbound).unwrap()).is_ok());
            assert!(Turn::of(outbound).is_none());
            push(outbound);
            assert!(!is_woken(outbound));
        }
        crowd[0].reply(Bytes::from_static(b"pong")).await;
        assert!(is_woken(&crowd[0]));

        let mut task = pin!(wake_in_turns(turns));
        for woken in [WRITERS, 1, 0] {
            assert!(poll!(task.as_mut()).is_pending());
            assert_eq!(crowd.iter().filter(|one| is_woken(one)).count(), woken);
            tokio::time::advance(TURN_EVERY).await;
        }
        push(&crowd[0]);
        assert!(is_woken(&crowd[0]));
    }
}
