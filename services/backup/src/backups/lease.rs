//! The lease for serving clients. A node serves only for a short time after each check of the claim
//! on its backup. A restored cluster writes its claim, and waits longer than that before it goes
//! live.

use std::pin::pin;
use std::time::Duration;

use folkmoot_ports::ClockPort;
use folkmoot_ports::restored::live_since_ms;
use futures_util::future::join_all;
use tokio::sync::OnceCell;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use super::Backups;
use crate::live::{HANDOVER, LEASE_MS, claimed_ms};
use crate::repository::Repository;
use crate::settings::Settings;

/// Interval between checks of the claim, which take one request each. Together with [`CHECK_WAIT`],
/// it is shorter than the lease.
const POLL_EVERY: Duration = Duration::from_secs(5);
/// After this time without a response from the backup, the node serves anyway: a broken bucket must
/// not stop the chat.
const CHECK_WAIT: Duration = Duration::from_secs(3);
/// Time for a node to learn that its cluster has moved the backup or gone live itself.
const CATCH_UP: Duration = Duration::from_secs(2);
/// Maximum age of a restored cluster's claim at which a replaced node still saves its last
/// messages. With an older claim, no restore would reach what the node has accepted since.
const FRESH_CLAIM_MS: u64 = 60_000;

impl Backups {
    /// Renews the lease of the edge until a restored cluster has replaced this one.
    pub(super) async fn keep_lease(&self, settings: &Settings) {
        let (node, opened) = (&self.node, &OnceCell::new());
        let own_ms = || live_since_ms(node.cluster.view.placement().state());
        let now_ms = || node.cluster.cluster_port.wall_ms();
        let read_claim = || async move {
            let was_replaced = self.served.lock().is_replaced;
            let read = async {
                let repository = opened.get_or_try_init(|| settings.open()).await.ok()?;
                // Ignore errors here: the backup rounds report them.
                claimed_ms(repository).await.ok()
            };
            let found_ms = match was_replaced {
                // A node that was replaced before its restart stays replaced, unless the backup
                // responds and shows otherwise.
                true => (timeout(CHECK_WAIT, read).await.ok().flatten()).unwrap_or(u64::MAX),
                false => read.await?,
            };
            if found_ms > own_ms() {
                return Some(found_ms);
            }
            self.served.lock().is_replaced = false;
            None
        };
        let mut has_served = false;
        let found_ms = loop {
            let set_lease = |end_ms: u64| {
                let is_refused = end_ms > 0 && !self.served.lock().renew(end_ms - LEASE_MS);
                let end_ms = if is_refused { 0 } else { end_ms };
                has_served |= end_ms > 0;
                node.serving.set_lease(end_ms);
            };
            let found_ms = renew_until_claimed(read_claim, now_ms, set_lease).await;
            // Wait and compare again: this node's settings may be outdated, and only a restart
            // undoes what follows.
            sleep(CATCH_UP).await;
            if found_ms > own_ms() {
                break found_ms;
            }
        };
        self.served.lock().is_replaced = true;
        node.serving.give_way_to_restored();
        if has_served
            && self.check_creator().is_ok()
            && now_ms().saturating_sub(found_ms) < FRESH_CLAIM_MS
            && let Some(repository) = opened.get()
        {
            // Wait until the leases of the other nodes have ended too.
            sleep(HANDOVER).await;
            self.save_last_messages(repository).await;
        }
    }

    /// Saves the logs into this cluster's series, which ends where that of the restored one begins.
    async fn save_last_messages(&self, repository: &Repository) {
        let (journal, mut failure) = (&self.node.cluster.journal, None);
        for writers in self.writers().chunks(super::LOGS_AT_ONCE) {
            let mut saves = Vec::new();
            for writer in writers {
                saves.push(writer.save_log(repository, journal, self.now_ms()));
            }
            failure = failure.or(join_all(saves).await.into_iter().find_map(Result::err));
        }
        match failure {
            None => tracing::info!("the backup has the last messages of this replaced node"),
            Some(error) => tracing::warn!(
                why = format!("{error:#}"),
                "the backup lacks the last messages of this replaced node: keep its data folder until you have exported their groups"
            ),
        }
    }
}

/// Renews the lease until `read_claim` returns the time of a newer claim. Then ends the lease,
/// and returns that time.
async fn renew_until_claimed<F: Future<Output = Option<u64>>>(
    read_claim: impl Fn() -> F,
    now_ms: impl Fn() -> u64,
    mut set_lease: impl FnMut(u64),
) -> u64 {
    set_lease(0);
    loop {
        // A lease counts from the start of the check, so a node that was suspended during the check
        // gets an expired one.
        let (began, mut waits_since_ms) = (Instant::now(), now_ms());
        let mut end_ms = waits_since_ms + LEASE_MS;
        // Run only one check at a time: on a folder that hangs, each further one would block
        // another thread.
        let mut answer = pin!(read_claim());
        let found = loop {
            if let Ok(found) = timeout(CHECK_WAIT, &mut answer).await {
                break found;
            }
            end_ms = std::mem::replace(&mut waits_since_ms, now_ms()) + LEASE_MS;
            set_lease(end_ms);
        };
        if let Some(found_ms) = found {
            set_lease(0);
            return found_ms;
        }
        set_lease(end_ms);
        sleep_until(began + POLL_EVERY).await;
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use super::*;

    /// Returns the end of each lease that is set, in seconds. The first read of the claim lasts
    /// `takes`, and the machine sleeps for `slept_ms` during it. The third read finds a claim.
    async fn leases(takes: Duration, slept_ms: u64) -> Vec<u64> {
        let (start, looks, slept) = (Instant::now(), &Cell::new(0), &Cell::new(0));
        let read_claim = || async move {
            if looks.replace(looks.get() + 1) == 0 {
                slept.set(slept_ms);
                sleep(takes).await;
            }
            (looks.get() == 3).then_some(7)
        };
        let now_ms = || u64::try_from(start.elapsed().as_millis()).unwrap() + slept.get();
        let mut ends = Vec::new();
        let found_ms =
            renew_until_claimed(read_claim, now_ms, |end_ms| ends.push(end_ms / 1_000)).await;
        assert_eq!((found_ms, looks.get()), (7, 3));
        ends
    }

    #[tokio::test(start_paused = true)]
    async fn a_node_has_a_lease_from_its_first_look_until_it_finds_a_claim() {
        assert_eq!(leases(Duration::ZERO, 0).await, [0, 9, 14, 0]);
    }

    #[tokio::test(start_paused = true)]
    async fn a_place_that_hangs_does_not_end_the_lease() {
        let ends = leases(Duration::from_secs(10), 0).await;
        assert_eq!(ends, [0, 9, 12, 15, 15, 19, 0]);
    }

    #[tokio::test(start_paused = true)]
    async fn an_answer_from_before_a_pause_gives_no_lease_after_it() {
        let ends = leases(Duration::from_secs(4), 100_000).await;
        assert_eq!(ends, [0, 9, 9, 114, 0]);
    }
}
