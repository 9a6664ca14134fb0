//! The stream of a group's entries with back-pressure: the engine passes on
//! only as many entries as the reader has room for. The others stay at the
//! edge.

use std::collections::BTreeSet;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use folkmoot_wire::GroupId;
use futures_util::Stream;
use tokio::sync::{Notify, mpsc};
use tokio::task::JoinHandle;

use crate::core::timeline::Point;
use crate::entry::Entry;
use crate::keys::{Keys, Patience, Showing};
use crate::mutex::Mutex;
use crate::unreadable::Unreadable;

/// Collects the groups whose reader has taken entries or was dropped, and wakes the driver to
/// handle them.
#[derive(Debug, Default)]
pub(crate) struct Wakers {
    dirty: Mutex<BTreeSet<GroupId>>,
    pub(crate) notify: Notify,
}

impl Wakers {
    fn wake(&self, group: GroupId) {
        self.dirty.lock().insert(group);
        self.notify.notify_one();
    }

    pub(crate) fn take(&self) -> BTreeSet<GroupId> {
        std::mem::take(&mut *self.dirty.lock())
    }
}

/// The state that the reader and the engine share.
#[derive(Debug, Default)]
struct Shared {
    /// The number of queue slots that the reader has freed since the engine last asked.
    credit: usize,
    /// The last entry that the reader received.
    received: Option<Point>,
    /// The last entry that the reader has finished, because it asked for the
    /// next one.
    done: Option<Point>,
    /// The first entry that the reader shows, if it is a view.
    view_from: Option<u64>,
    /// Whether the reader wants to skip entries that are far behind the newest one.
    stays_at_end: bool,
    /// Whether the stream ends because the edge no longer finds the group for this user.
    is_not_found: bool,
}

/// The engine's end of the stream.
#[derive(Debug)]
pub(crate) struct Feed {
    tx: mpsc::Sender<Entry>,
    shared: Arc<Mutex<Shared>>,
}

impl Feed {
    /// Passes an entry on. Returns false if the reader is gone.
    pub(crate) fn push(&self, entry: Entry) -> bool {
        self.tx.try_send(entry).is_ok()
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.tx.is_closed()
    }

    /// Tells the reader that the stream is about to end because the group is no longer found.
    pub(crate) fn set_not_found(&self) {
        self.shared.lock().is_not_found = true;
    }

    pub(crate) fn take_credit(&self) -> usize {
        std::mem::take(&mut self.shared.lock().credit)
    }

    pub(crate) fn received(&self) -> Option<Point> {
        self.shared.lock().received
    }

    pub(crate) fn done(&self) -> Option<Point> {
        self.shared.lock().done
    }

    pub(crate) fn view_from(&self) -> Option<u64> {
        self.shared.lock().view_from
    }

    pub(crate) fn stays_at_end(&self) -> bool {
        self.shared.lock().stays_at_end
    }
}

/// The entries of a group, in order and without duplicates.
///
/// An entry counts as read when you ask for the next one. With a durable local
/// store, reading continues after it when the application restarts. In an
/// encrypted conversation, the stream waits until the device has keys.
#[derive(Debug)]
pub struct Entries {
    group: GroupId,
    rx: mpsc::Receiver<Entry>,
    shared: Arc<Mutex<Shared>>,
    wakers: Arc<Wakers>,
    capacity: usize,
    /// The keys of an encrypted conversation, and how long to wait for a missing one.
    keys: Option<(Arc<dyn Keys>, Patience)>,
    /// The task that decrypts the next entry, while that entry waits for a key.
    opening: Option<JoinHandle<Vec<Entry>>>,
}

/// Creates both ends. `capacity` is the number of entries that can wait for the
/// reader.
pub(crate) fn feed(group: GroupId, capacity: usize, wakers: Arc<Wakers>) -> (Feed, Entries) {
    let capacity = capacity.max(1);
    let (tx, rx) = mpsc::channel(capacity);
    let shared = Arc::new(Mutex::from(Shared {
        credit: capacity,
        ..Shared::default()
    }));
    let feed = Feed {
        tx,
        shared: shared.clone(),
    };
    let entries = Entries {
        group,
        rx,
        shared,
        wakers,
        capacity,
        keys: None,
        opening: None,
    };
    (feed, entries)
}

impl Entries {
    /// Waits for the next entry. `None` if the group was deactivated, this user
    /// lost access, another reader took over, or the client was closed.
    pub async fn next(&mut self) -> Option<Entry> {
        std::future::poll_fn(|cx| self.poll(cx)).await
    }

    /// The group.
    #[must_use]
    pub fn group(&self) -> GroupId {
        self.group
    }

    /// Tells the engine that the reader is a view, and where it begins.
    pub(crate) fn set_view_from(&self, seq: u64) {
        self.shared.lock().view_from = Some(seq);
    }

    /// Whether the stream ends because the group is no longer found.
    pub(crate) fn is_not_found(&self) -> bool {
        self.shared.lock().is_not_found
    }

    pub(crate) fn stay_at_end(&self) {
        self.shared.lock().stays_at_end = true;
    }

    /// Makes the stream decrypt its entries with `keys`, if there are any.
    pub(crate) fn opened_by(mut self, keys: Option<Arc<dyn Keys>>, patience: Patience) -> Self {
        self.keys = keys.map(|keys| (keys, patience));
        self
    }

    /// Polls for the next entry, and decrypts it in an encrypted conversation.
    fn poll_opened(&mut self, cx: &mut Context<'_>) -> Poll<Option<Entry>> {
        let Some((keys, patience)) = &self.keys else {
            return self.rx.poll_recv(cx);
        };
        // Only a stream waits for keys without limit. A view shows the message as unreadable, and
        // decrypts it later.
        let is_stream = *patience == Patience::Endless;
        let entry = loop {
            let entry = if let Some(task) = &mut self.opening {
                let opened = ready!(Pin::new(task).poll(cx));
                self.opening = None;
                let Some(entry) = opened.unwrap_or_default().pop() else {
                    return self.end();
                };
                if !(is_stream && entry.unreadable().is_some_and(Unreadable::is_transient)) {
                    break entry;
                }
                if self.rx.is_closed() {
                    return self.end();
                }
                entry
            } else {
                let Some(mut entry) = ready!(self.rx.poll_recv(cx)) else {
                    return Poll::Ready(None);
                };
                keys.open_at_once(&mut entry);
                if entry.unreadable().is_none() {
                    break entry;
                }
                entry
            };
            self.opening = Some(Arc::clone(keys).open(vec![entry], *patience));
        };
        if is_stream {
            keys.note_shown(Showing::InStream(&entry));
        }
        Poll::Ready(Some(entry))
    }

    /// Ends the stream at an entry that it cannot deliver. Later entries are discarded, so that the
    /// reader sees no gap.
    fn end(&mut self) -> Poll<Option<Entry>> {
        self.rx.close();
        while self.rx.try_recv().is_ok() {}
        Poll::Ready(None)
    }

    fn poll(&mut self, cx: &mut Context<'_>) -> Poll<Option<Entry>> {
        {
            let mut shared = self.shared.lock();
            shared.done = shared.received;
        }
        let polled = self.poll_opened(cx);
        let is_idle = match &polled {
            Poll::Ready(Some(entry)) => {
                let mut shared = self.shared.lock();
                shared.received = Some(Point::after(entry));
                shared.credit += 1;
                // Wake the driver at half the capacity: not for every entry, but early enough that
                // new pushes have room.
                shared.credit >= self.capacity.div_ceil(2)
            }
            Poll::Ready(None) => false,
            Poll::Pending => self.shared.lock().credit > 0,
        };
        if is_idle {
            self.wakers.wake(self.group);
        }
        polled
    }
}

impl Stream for Entries {
    type Item = Entry;

    fn poll_next(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Entry>> {
        self.poll(cx)
    }
}

impl Drop for Entries {
    fn drop(&mut self) {
        self.wakers.wake(self.group);
    }
}
