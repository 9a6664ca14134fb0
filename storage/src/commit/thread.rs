//! Group commit on a dedicated thread, for real disks.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::thread::{self, JoinHandle, ThreadId};

use parking_lot::{Condvar, Mutex};
use tokio::sync::watch;

use super::{Commit, CommitOptions, Done, Queue, stopped_by, write_all};
use crate::{Batch, Store, StoreError};

struct State {
    queue: Queue,
    /// Why new batches are rejected; `None` while the committer works.
    stopped: Option<StoreError>,
    worker: Option<ThreadId>,
}

struct Shared {
    store: Arc<dyn Store>,
    options: CommitOptions,
    state: Mutex<State>,
    /// Signalled when there are batches to commit.
    work: Condvar,
    /// Signalled when the queue has room again.
    room: Condvar,
    failed: watch::Sender<Option<StoreError>>,
}

/// Commits on a thread of its own, which takes all waiting batches, writes them, syncs once
/// and then calls back.
///
/// Overflow: a submitter waits for room, so a slow disk slows down its writers. After a
/// failure every batch fails with [`StoreError::Failed`]; after [`stop`](Self::stop) with
/// [`StoreError::Closed`].
pub struct ThreadCommit {
    shared: Arc<Shared>,
    thread: Mutex<Option<JoinHandle<()>>>,
}

impl ThreadCommit {
    /// Starts the thread.
    ///
    /// # Errors
    /// If the system cannot start a thread.
    pub fn start(store: Arc<dyn Store>, options: CommitOptions) -> Result<Self, StoreError> {
        let shared = Arc::new(Shared {
            store,
            options,
            state: Mutex::new(State {
                queue: Queue::default(),
                stopped: None,
                worker: None,
            }),
            work: Condvar::new(),
            room: Condvar::new(),
            failed: watch::Sender::new(None),
        });
        let worker = Arc::clone(&shared);
        let thread = thread::Builder::new()
            .name("store-commit".into())
            .spawn(move || worker.run())
            .map_err(|error| StoreError::io("start the commit thread", &error))?;
        shared.state.lock().worker = Some(thread.thread().id());
        Ok(Self {
            shared,
            thread: Mutex::new(Some(thread)),
        })
    }

    /// Returns a receiver that gets the error once a commit has failed. The node then stops.
    #[must_use]
    pub fn failed(&self) -> watch::Receiver<Option<StoreError>> {
        self.shared.failed.subscribe()
    }

    /// Rejects new batches, commits the waiting ones and ends the thread. The store stays
    /// open.
    pub fn stop(&self) {
        {
            let mut state = self.shared.state.lock();
            state.stopped.get_or_insert(StoreError::Closed);
        }
        self.shared.work.notify_all();
        self.shared.room.notify_all();
        let Some(thread) = self.thread.lock().take() else {
            return;
        };
        // The last handle may be dropped inside a callback, on this thread: a thread
        // cannot join itself.
        if thread.thread().id() != thread::current().id() && thread.join().is_err() {
            tracing::error!("the commit thread has panicked");
        }
    }
}

impl Drop for ThreadCommit {
    fn drop(&mut self) {
        self.stop();
    }
}

impl Commit for ThreadCommit {
    fn submit(&self, batch: Batch, done: Done) {
        let shared = &self.shared;
        let mut state = shared.state.lock();
        loop {
            if let Some(error) = state.stopped.clone() {
                drop(state);
                done(Err(error));
                return;
            }
            // A callback may submit on the commit thread, which must not wait for room because it
            // alone makes room. The number of such batches is limited by the batches just taken.
            if state.queue.has_room(&batch, &shared.options)
                || state.worker == Some(thread::current().id())
            {
                break;
            }
            shared.room.wait(&mut state);
        }
        state.queue.push(batch, done);
        drop(state);
        shared.work.notify_one();
    }
}

impl Shared {
    fn run(&self) {
        let ran = catch_unwind(AssertUnwindSafe(|| while self.tick() {}));
        if ran.is_err() {
            self.fail(StoreError::Failed {
                cause: "a completion callback panicked".into(),
            });
        }
    }

    /// Waits for batches, and commits all of them with one sync. Returns false if the committer has
    /// stopped or failed.
    fn tick(&self) -> bool {
        let waiting = {
            let mut state = self.state.lock();
            while state.queue.waiting.is_empty() {
                if state.stopped.is_some() {
                    return false;
                }
                self.work.wait(&mut state);
            }
            state.queue.take()
        };
        self.room.notify_all();
        let (done, written) = write_all(&*self.store, waiting, self.options.merge_bytes);
        match written.and_then(|()| self.store.sync()) {
            Ok(()) => {
                for done in done {
                    done(Ok(()));
                }
                true
            }
            Err(error) => {
                let error = stopped_by(error);
                // Set first: a callback that learns of the error must find the committer
                // stopped.
                self.state.lock().stopped = Some(error.clone());
                for done in done {
                    done(Err(error.clone()));
                }
                self.fail(error);
                false
            }
        }
    }

    /// Stops the committer, announces the error, and fails all waiting batches.
    fn fail(&self, error: StoreError) {
        let mut left = {
            let mut state = self.state.lock();
            state.stopped = Some(error.clone());
            std::mem::take(&mut state.queue)
        };
        self.room.notify_all();
        self.failed.send_replace(Some(error.clone()));
        left.fail(&error);
        // Logs last, because the log may be on the failed disk.
        tracing::error!(%error, "a commit failed: the store accepts no more writes");
    }
}
