//! Holds back payments with real money: in a restored cluster until its operator allows them, and
//! while the ledger may belong to a former owner.

use std::fmt;
use std::sync::Arc;

use async_trait::async_trait;
use folkmoot_ports::ledger::Ledger;
use folkmoot_ports::restored::check_live;
use folkmoot_replication::meta::setting_creators::LEDGER_KEY;
use folkmoot_wire::proto::Payment;
use folkmoot_wire::{Code, Fault, UserId};

use crate::view::ClusterView;

/// Wraps a ledger so that its payments fail temporarily while the cluster is paused after a
/// restore, or the ledger's address is paused.
pub(super) fn while_live(ledger: Arc<dyn Ledger>, view: &Arc<ClusterView>) -> Arc<dyn Ledger> {
    let view = Arc::clone(view);
    Arc::new(OutsideLedger { ledger, view })
}

/// An external ledger, wrapped by [`while_live`].
struct OutsideLedger {
    ledger: Arc<dyn Ledger>,
    view: Arc<ClusterView>,
}

impl fmt::Debug for OutsideLedger {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.ledger.fmt(f)
    }
}

#[async_trait]
impl Ledger for OutsideLedger {
    async fn pay(&self, payment: &Payment) -> Result<(), Fault> {
        check_live(self.view.placement().state())?;
        if self.view.is_address_paused(LEDGER_KEY) {
            let detail = "the ledger is paused, because it may belong to a former owner. An owner can run `folkmoot adopt --setting ledger_url`, or replace the address and restart the nodes";
            return Err(Fault::new(Code::Unavailable, detail));
        }
        self.ledger.pay(payment).await
    }

    async fn balance(&self, user: UserId) -> Result<Option<u64>, Fault> {
        self.ledger.balance(user).await
    }
}

#[cfg(test)]
mod tests;
