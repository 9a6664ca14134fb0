//! A message whose answer no node takes must not hold up the other groups. It stays unfinished, and
//! comes again when the answer has a result.

use std::sync::atomic::{AtomicBool, Ordering};

use folkmoot_wire::ClientMsgId;
use tokio::sync::mpsc;

use crate::receipt::{Receipt, Sent};

/// The side of the message.
#[derive(Debug)]
pub(super) struct Postponement {
    overdue: mpsc::UnboundedSender<Receipt>,
    has_begun: AtomicBool,
    /// The answers for which this message was postponed before. The application lacks their seqs.
    late: Vec<Sent>,
}

/// The side of the stream. Without it, the message is not postponed.
#[derive(Debug)]
pub(super) struct Overdue(mpsc::UnboundedReceiver<Receipt>);

impl Postponement {
    pub(super) fn new(late: Vec<Sent>) -> (Self, Overdue) {
        let (overdue, receipts) = mpsc::unbounded_channel();
        let postponement = Self {
            overdue,
            has_begun: AtomicBool::new(false),
            late,
        };
        (postponement, Overdue(receipts))
    }

    /// Gives the receipt back if no stream waits for the message.
    pub(super) fn begin(&self, receipt: Receipt) -> Result<(), Receipt> {
        self.overdue.send(receipt).map_err(|error| error.0)?;
        self.has_begun.store(true, Ordering::Relaxed);
        Ok(())
    }

    pub(super) fn has_begun(&self) -> bool {
        self.has_begun.load(Ordering::Relaxed)
    }

    pub(super) fn late(&self, id: ClientMsgId) -> Option<Sent> {
        let mut late = self.late.iter().copied();
        late.find(|sent| sent.client_msg_id == id)
    }
}

impl Overdue {
    /// Ends the wait for the message. It is finished if there are no receipts.
    pub(super) fn into_receipts(mut self) -> Vec<Receipt> {
        self.0.close();
        std::iter::from_fn(|| self.0.try_recv().ok()).collect()
    }
}

/// Waits for all results. A refusal comes again with the repeated answer.
pub(super) async fn committed(receipts: Vec<Receipt>) -> Vec<Sent> {
    let mut committed = Vec::new();
    for receipt in receipts {
        committed.extend(receipt.await.ok());
    }
    committed
}
