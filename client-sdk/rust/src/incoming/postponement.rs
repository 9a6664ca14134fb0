//! Postpones a message whose answer no node accepts, so that it does not block the other groups.
//! The message stays unfinished, and is yielded again when the answer has a result.

use std::sync::atomic::{AtomicBool, Ordering};

use folkmoot_wire::ClientMsgId;
use tokio::sync::mpsc;

use crate::receipt::{Receipt, Sent};

/// The sending end of a channel, through which an `IncomingMessage` hands its overdue answers to
/// the stream.
#[derive(Debug)]
pub(super) struct Postponement {
    overdue: mpsc::UnboundedSender<Receipt>,
    has_begun: AtomicBool,
    /// The results of the answers for which this message was postponed earlier. The application has
    /// not seen their seqs yet.
    late: Vec<Sent>,
}

/// The channel end on which the stream receives the receipts of overdue answers. Once it is
/// dropped, the message cannot be postponed.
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

    /// Postpones the message by handing the receipt to the stream. Returns the receipt if the
    /// stream no longer waits for the message.
    pub(super) fn begin(&self, receipt: Receipt) -> Result<(), Receipt> {
        self.overdue.send(receipt).map_err(|error| error.0)?;
        self.has_begun.store(true, Ordering::Relaxed);
        Ok(())
    }

    pub(super) fn has_begun(&self) -> bool {
        self.has_begun.load(Ordering::Relaxed)
    }

    /// The result of the answer with this id, if it was committed while the message was postponed.
    pub(super) fn late(&self, id: ClientMsgId) -> Option<Sent> {
        let mut late = self.late.iter().copied();
        late.find(|sent| sent.client_msg_id == id)
    }
}

impl Overdue {
    /// Closes the channel, and returns the receipts of the overdue answers. If there are none, the
    /// message is finished.
    pub(super) fn into_receipts(mut self) -> Vec<Receipt> {
        self.0.close();
        std::iter::from_fn(|| self.0.try_recv().ok()).collect()
    }
}

/// Waits for all receipts, and returns the committed answers. Refusals are dropped, because
/// repeating the answer reports them again.
pub(super) async fn committed(receipts: Vec<Receipt>) -> Vec<Sent> {
    let mut committed = Vec::new();
    for receipt in receipts {
        committed.extend(receipt.await.ok());
    }
    committed
}
