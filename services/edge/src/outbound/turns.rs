//! Wakes the writers of a crowd in turns. If 100,000 became ready at once, all other tasks of the node
//! would wait behind them for seconds, and the socket would drop the clients' acknowledgements.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use tokio::runtime::Handle;
use tokio::sync::mpsc;
use tokio::task::yield_now;

use super::Outbound;

/// Up to this many writers wake at once.
pub(crate) const CROWD: usize = 2_000;
/// Writers of one turn, for each thread. QUIC reads about twice as many packets in its own turn.
const WRITERS: usize = 16;

/// While it exists, pushes do not wake this writer; replies do. Dropping it wakes the writer.
pub(crate) struct Turn(Arc<Outbound>);

impl Turn {
    /// `None`: the writer has one already.
    pub(crate) fn of(outbound: &Arc<Outbound>) -> Option<Self> {
        let had_one = outbound.waits_for_turn.swap(true, Ordering::SeqCst);
        (!had_one).then(|| Self(Arc::clone(outbound)))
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
    let mut next = Vec::new();
    while turns.recv_many(&mut next, at_once).await > 0 {
        next.clear();
        yield_now().await;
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

    #[tokio::test]
    async fn pushes_wait_for_their_turn_and_replies_do_not() {
        let (sender, turns) = mpsc::unbounded_channel();
        let new = |_| Arc::new(Outbound::new(Limits::default(), false));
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
        }
        push(&crowd[0]);
        assert!(is_woken(&crowd[0]));
    }
}
