//! Connects erasures with the program around the cluster. A sweep asks the program for its
//! certificate, and the program asks the store of its node for a full purge.

use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use folkmoot_ports::erasure_proof::ErasureProof;
use folkmoot_wire::{Code, Fault};
use tokio::sync::{Mutex, mpsc, oneshot};

/// Gets the result of a full purge.
pub(crate) type Request = oneshot::Sender<Result<(), Fault>>;

/// How often a sweep asks for its certificate within one `purge_every`, and the bounds of its pause.
const ASKS: u32 = 24;
const PAUSE_MIN: Duration = Duration::from_millis(500);
const PAUSE_MAX: Duration = Duration::from_mins(5);

/// The purges that follow erasures.
pub struct Purges {
    /// The configured `purge_every`.
    pub every: Duration,
    proof: OnceLock<Weak<dyn ErasureProof>>,
    requests: mpsc::Sender<Request>,
    waiting: Mutex<mpsc::Receiver<Request>>,
}

impl Purges {
    pub(crate) fn new(every: Duration) -> Self {
        let (requests, waiting) = mpsc::channel(1);
        Self {
            every,
            proof: OnceLock::new(),
            requests,
            waiting: Mutex::new(waiting),
        }
    }

    /// Lets the sweeps of this node get certificates from now on.
    pub fn serve(&self, proof: Weak<dyn ErasureProof>) {
        let _ = self.proof.set(proof);
    }

    /// `None` while the node starts or stops, and in the simulator.
    #[must_use]
    pub fn proof(&self) -> Option<Arc<dyn ErasureProof>> {
        self.proof.get()?.upgrade()
    }

    /// The time between two questions for a certificate.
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
        // Without a receiver, the result is missing too.
        let _ = self.requests.send(request).await;
        result.await.map_err(|_| Code::Unavailable)?
    }

    pub(crate) async fn next_request(&self) -> Option<Request> {
        self.waiting.lock().await.recv().await
    }
}
