//! Connects erasures with the server program that embeds the cluster crate. A sweep asks that
//! program for the erasure's certificate, and the program asks its node's store for a full purge.

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use folkmoot_ports::erasure_proof::ErasureProof;
use folkmoot_wire::{Code, Fault, UserId};
use parking_lot::RwLock;
use tokio::sync::{Mutex, mpsc, oneshot};

/// A request for a full purge: the channel on which its result is sent.
pub(crate) type Request = oneshot::Sender<Result<(), Fault>>;

/// Number of times that a sweep asks for its certificate within one `purge_every`. `PAUSE_MIN` and
/// `PAUSE_MAX` bound the resulting interval.
const ASKS: u32 = 24;
const PAUSE_MIN: Duration = Duration::from_millis(500);
const PAUSE_MAX: Duration = Duration::from_mins(5);

/// Queues the requests for full purges after erasures, and gives sweeps access to erasure
/// certificates.
pub struct Purges {
    /// The configured `purge_every`.
    pub every: Duration,
    proof: OnceLock<Weak<dyn ErasureProof>>,
    /// The people whose erasure this node was asked to confirm since its start. Caches can keep a
    /// `sub` for the length of an outage, so these ids do not expire.
    erased: RwLock<BTreeSet<UserId>>,
    requests: mpsc::Sender<Request>,
    waiting: Mutex<mpsc::Receiver<Request>>,
}

impl Purges {
    pub(crate) fn new(every: Duration) -> Self {
        let (requests, waiting) = mpsc::channel(1);
        Self {
            every,
            proof: OnceLock::new(),
            erased: RwLock::default(),
            requests,
            waiting: Mutex::new(waiting),
        }
    }

    /// Registers the source of erasure certificates for the sweeps of this node.
    pub fn serve(&self, proof: Weak<dyn ErasureProof>) {
        let _ = self.proof.set(proof);
    }

    /// The source of erasure certificates. `None` while the node starts or stops, and in the
    /// simulator.
    #[must_use]
    pub fn proof(&self) -> Option<Arc<dyn ErasureProof>> {
        self.proof.get()?.upgrade()
    }

    /// Records that a user is erased, so that the caches of this node no longer return that user.
    pub fn note_erased(&self, user: UserId) {
        self.erased.write().insert(user);
    }

    pub(crate) fn is_erased(&self, user: UserId) -> bool {
        self.erased.read().contains(&user)
    }

    /// The interval between a sweep's requests for its certificate.
    #[must_use]
    pub fn ask_every(&self) -> Duration {
        (self.every / ASKS).clamp(PAUSE_MIN, PAUSE_MAX)
    }

    /// Removes from this node's store and journal what any shard has deleted or overwritten before
    /// the call. It takes minutes, and rewrites all rows.
    ///
    /// # Errors
    /// When something may be left. The detail says why.
    pub async fn purge_store(&self) -> Result<(), Fault> {
        let (request, result) = oneshot::channel();
        // If the send fails, `request` is dropped, so the next line reports the error.
        let _ = self.requests.send(request).await;
        result.await.map_err(|_| Code::Unavailable)?
    }

    pub(crate) async fn next_request(&self) -> Option<Request> {
        self.waiting.lock().await.recv().await
    }
}
