//! Repeats the end of somebody's access that has failed in an outage, where no caller would repeat it.
//! The work is in memory, and ends with the node.

use std::collections::BTreeMap;
use std::time::Duration;

use folkmoot_wire::Fault;
use parking_lot::Mutex;
use tokio::task::JoinHandle;
use tokio::time::sleep;

/// Pause before each attempt.
const PAUSE: Duration = Duration::from_secs(5);
/// Most pieces of work that wait. A further one is logged and dropped.
const WAITING_MAX: usize = 1_000;

/// The work that waits for the end of an outage, by its names.
#[derive(Default)]
pub struct Retries(Mutex<BTreeMap<String, Task>>);

struct Task(JoinHandle<()>);

impl Drop for Task {
    fn drop(&mut self) {
        self.0.abort();
    }
}

impl Retries {
    /// Calls `attempt` until it succeeds or returns a permanent error. `what` names the task in the
    /// log. A new task replaces an earlier one of the same name.
    pub fn add<F>(&self, what: String, attempt: impl Fn() -> F + Send + 'static)
    where
        F: Future<Output = Result<(), Fault>> + Send + 'static,
    {
        let mut waiting = self.0.lock();
        waiting.retain(|name, task| *name != what && !task.0.is_finished());
        if waiting.len() >= WAITING_MAX {
            tracing::error!(
                what,
                "too much waits for the end of an outage, so this access stays: sign the person out everywhere"
            );
            return;
        }
        tracing::warn!(
            what,
            "cannot end access now: this node tries again while it runs"
        );
        waiting.insert(what.clone(), Task(tokio::spawn(repeat(what, attempt))));
    }
}

async fn repeat<F: Future<Output = Result<(), Fault>>>(what: String, attempt: impl Fn() -> F) {
    loop {
        sleep(PAUSE).await;
        let next = attempt();
        match next.await {
            Err(fault) if fault.code.temporary() => continue,
            Err(fault) => {
                tracing::error!(%fault, what, "this access stays: sign the person out everywhere")
            }
            Ok(()) => tracing::info!(what, "ended access after an outage"),
        }
        return;
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::sync::atomic::{AtomicUsize, Ordering};

    use folkmoot_wire::Code;

    use super::*;

    /// Adds work that first fails with these codes. Returns the count of its attempts.
    fn add(retries: &Retries, what: &str, codes: &'static [Code]) -> Arc<AtomicUsize> {
        let attempts = Arc::new(AtomicUsize::new(0));
        let count = Arc::clone(&attempts);
        retries.add(what.to_owned(), move || {
            let code = codes.get(count.fetch_add(1, Ordering::SeqCst));
            std::future::ready(code.map_or(Ok(()), |code| Err(Fault::from(*code))))
        });
        attempts
    }

    #[tokio::test(start_paused = true)]
    async fn work_is_repeated_until_the_outage_ends() {
        let retries = Retries::default();
        let all = [
            add(&retries, "outage", &[Code::Unavailable; 3]),
            add(&retries, "refused", &[Code::Forbidden]),
            add(&retries, "twice", &[]),
            add(&retries, "twice", &[]),
        ];
        sleep(PAUSE * 10).await;
        assert_eq!(all.map(|count| count.load(Ordering::SeqCst)), [4, 1, 0, 1]);
    }

    #[tokio::test(start_paused = true)]
    async fn only_work_that_waits_takes_room() {
        let retries = Retries::default();
        for index in 0..WAITING_MAX {
            add(&retries, &index.to_string(), &[]);
        }
        let dropped = add(&retries, "beyond", &[]);
        sleep(PAUSE * 2).await;
        let taken = add(&retries, "later", &[]);
        sleep(PAUSE * 2).await;
        assert_eq!(
            [dropped, taken].map(|count| count.load(Ordering::SeqCst)),
            [0, 1]
        );
    }
}
