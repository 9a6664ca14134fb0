//! Keeps a restored cluster from paying with real money before its operator allows it.

use std::fmt;
use std::sync::Arc;

use async_trait::async_trait;
use folkmoot_ports::ledger::Ledger;
use folkmoot_ports::restored::check_live;
use folkmoot_wire::proto::Payment;
use folkmoot_wire::{Fault, UserId};

use crate::view::ClusterView;

/// Wraps a ledger so that its payments fail temporarily while the cluster is paused after a
/// restore.
pub(super) fn while_live(ledger: Arc<dyn Ledger>, view: &Arc<ClusterView>) -> Arc<dyn Ledger> {
    let view = Arc::clone(view);
    Arc::new(OutsideLedger { ledger, view })
}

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
        self.ledger.pay(payment).await
    }

    async fn balance(&self, user: UserId) -> Result<Option<u64>, Fault> {
        self.ledger.balance(user).await
    }
}
