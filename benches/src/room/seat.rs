//! The task that connects a viewer, and carries its frames.

use std::cell::RefCell;
use std::net::SocketAddr;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_transport::{Dial, FramedStream, TransportError};
use folkmoot_wire::limits;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep, sleep_until};

use super::timeline::Frame;
use super::viewer::{Stance, Viewer};
use crate::crowd::Known;

/// From the start of a connection to its `Welcome`, as in the TypeScript SDK with one carrier.
pub(super) const CONNECT_DEADLINE: Duration = Duration::from_secs(10);

thread_local! {
    static FRAMES: RefCell<Known<Arc<Frame>>> = const { RefCell::new(Known::new()) };
}

/// A viewer that its task and the phases share.
pub(super) struct Seat {
    pub(super) viewer: Mutex<Viewer>,
    /// The first frame that was wrong.
    pub(super) problem: OnceLock<String>,
    changed: Notify,
}

impl Seat {
    pub(super) fn new(viewer: Viewer) -> Self {
        Self {
            viewer: Mutex::new(viewer),
            problem: OnceLock::new(),
            changed: Notify::new(),
        }
    }

    /// Changes the viewer, and wakes its task.
    pub(super) fn change(&self, change: impl FnOnce(&mut Viewer)) {
        let mut viewer = self.viewer.lock();
        change(&mut viewer);
        self.changed.notify_one();
    }

    fn stance(&self) -> Stance {
        self.viewer.lock().stance
    }

    /// Runs one session after the other.
    pub(super) async fn run(self: Arc<Self>, dial: Arc<dyn Dial>, addr: SocketAddr) {
        loop {
            while !self.stance().connects() {
                self.changed.notified().await;
            }
            let end = self.session(&*dial, addr).await;
            let why = end.err().map_or("closed", |error| error.code().name());
            let pause = self.viewer.lock().disconnected(why, Instant::now());
            sleep(pause).await;
        }
    }

    async fn session(&self, dial: &dyn Dial, addr: SocketAddr) -> Result<(), TransportError> {
        let deadline = Instant::now() + CONNECT_DEADLINE;
        let connection = dial.dial_client(addr, "127.0.0.1").await?;
        let FramedStream { mut tx, mut rx } = connection.open().await?;
        self.viewer.lock().connected(Instant::now());
        loop {
            let now = Instant::now();
            let (frames, due, stance, is_welcomed) = {
                let mut viewer = self.viewer.lock();
                let frames = viewer.requests(now);
                (frames, viewer.due(), viewer.stance, viewer.is_welcomed())
            };
            if stance == Stance::Away {
                return Ok(());
            }
            if !frames.is_empty() {
                tx.send_many(&frames).await?;
            }
            tokio::select! {
                biased;
                received = rx.recv(), if stance != Stance::Deaf => match received? {
                    Some(bytes) => self.take(bytes),
                    None => return Ok(()),
                },
                () = sleep_until(deadline), if !is_welcomed => {
                    return Err(TransportError::Deadline {
                        what: "waiting for Welcome",
                        after: CONNECT_DEADLINE,
                    });
                }
                () = sleep_until(due.unwrap_or(now + limits::HEARTBEAT)) => {}
                () = self.changed.notified() => {}
            }
        }
    }

    fn take(&self, bytes: Bytes) {
        let frame = FRAMES.with_borrow_mut(|known| known.read(bytes, Frame::decode));
        let taken = frame.and_then(|frame| self.viewer.lock().take(&frame, Instant::now()));
        if let Err(error) = taken {
            self.problem.get_or_init(|| format!("{error:#}"));
        }
    }
}
