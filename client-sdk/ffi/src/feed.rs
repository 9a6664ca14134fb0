//! Streams, and the newest snapshot of something that several readers share.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_client::ClientError;
use futures_util::StreamExt;
use futures_util::stream::{BoxStream, try_unfold};
use tokio::sync::watch;

use crate::failure::{Failure, Result};

/// How long a feed continues without readers. A screen that is rotated or opened again then costs
/// no request.
const LINGER: Duration = Duration::from_secs(30);
/// The time between two attempts to begin a feed.
pub(crate) const RETRY: Duration = Duration::from_secs(1);

/// The values that a reader yields. The stream runs only while the application awaits a value.
pub(crate) struct Stream<T> {
    pub(crate) values: BoxStream<'static, Result<T>>,
    pub(crate) skips_repeats: bool,
}

impl<T> Stream<T> {
    pub(crate) fn new(
        values: impl futures_util::Stream<Item = Result<T>> + Send + 'static,
    ) -> Self {
        Self {
            values: values.boxed(),
            skips_repeats: false,
        }
    }

    /// Creates a stream that skips each value that equals the previous one.
    pub(crate) fn of_states(
        values: impl futures_util::Stream<Item = Result<T>> + Send + 'static,
    ) -> Self {
        Self {
            values: values.boxed(),
            skips_repeats: true,
        }
    }
}

/// The channel on which a task publishes snapshots: `None` before the first, an error as the last.
pub(crate) type Feed<T> = watch::Sender<Option<Result<Arc<T>>>>;

pub(crate) fn publish<T>(feed: &Feed<T>, snapshot: T) {
    feed.send_replace(Some(Ok(Arc::new(snapshot))));
}

/// Runs `work`, which publishes snapshots, until it fails or nobody has read them for a while.
pub(crate) async fn run<T>(feed: &Feed<T>, work: impl Future<Output = Failure>) {
    let unread = async {
        loop {
            feed.closed().await;
            tokio::time::sleep(LINGER).await;
            if feed.is_closed() {
                return;
            }
        }
    };
    tokio::select! {
        failure = work => drop(feed.send_replace(Some(Err(failure)))),
        () = unread => {}
    }
}

/// Repeats a request until it succeeds or fails permanently: readers outlast a lost connection.
pub(crate) async fn persist<T, F>(mut request: impl FnMut() -> F) -> Result<T>
where
    F: Future<Output = std::result::Result<T, ClientError>>,
{
    loop {
        match request().await.map_err(Failure::from) {
            Err(failure) if failure.is_temporary => {
                let asked = Duration::from_millis(failure.retry_after_ms);
                tokio::time::sleep(asked.max(RETRY)).await;
            }
            outcome => return outcome,
        }
    }
}

/// One reader of a feed.
pub(crate) struct Subscription<T> {
    snapshots: watch::Receiver<Option<Result<Arc<T>>>>,
    last_read: Option<Arc<T>>,
}

impl<T: PartialEq + Send + Sync + 'static> Subscription<T> {
    pub(crate) fn new(feed: &Feed<T>) -> Self {
        let mut snapshots = feed.subscribe();
        snapshots.mark_changed();
        Self {
            snapshots,
            last_read: None,
        }
    }

    /// Maps each snapshot with `show`.
    pub(crate) fn states<State: 'static>(self, show: fn(&T) -> State) -> Stream<State> {
        Stream::of_states(self.changes(move |_, now| show(now)).values)
    }

    /// Calls `compare` with each snapshot and this reader's previous one.
    pub(crate) fn changes<Change>(
        self,
        compare: impl Fn(Option<&T>, &T) -> Change + Copy + Send + 'static,
    ) -> Stream<Change>
    where
        Change: 'static,
    {
        Stream::new(try_unfold(self, move |mut subscription| async move {
            let (before, now) = subscription.next().await?;
            Ok(Some((compare(before.as_deref(), &now), subscription)))
        }))
    }

    /// Waits for a snapshot that differs from the last one. Returns the last one, and the new one.
    pub(crate) async fn next(&mut self) -> Result<(Option<Arc<T>>, Arc<T>)> {
        loop {
            let changed = self.snapshots.changed().await;
            changed.map_err(|_| Failure::closed())?;
            let newest = self.snapshots.borrow_and_update().clone();
            if let Some(newest) = newest.transpose()?
                && self.last_read.as_ref() != Some(&newest)
            {
                return Ok((self.last_read.replace(newest.clone()), newest));
            }
        }
    }
}

/// The rows that are new or have changed.
pub(crate) fn changed_rows<'a, Row: Clone + PartialEq, Key: Ord>(
    before: &'a [Row],
    now: &'a [Row],
    key: impl Fn(&'a Row) -> Key,
) -> Vec<Row> {
    let known: BTreeMap<Key, &Row> = before.iter().map(|row| (key(row), row)).collect();
    let changed = now.iter().filter(|row| known.get(&key(row)) != Some(row));
    changed.cloned().collect()
}
