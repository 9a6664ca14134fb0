use std::sync::atomic::{AtomicUsize, Ordering};

use folkmoot_wire::proto::{Creator, MetaState, SettingCreator};

use super::*;

#[derive(Debug, Default)]
struct CountingLedger(AtomicUsize);

#[async_trait]
impl Ledger for CountingLedger {
    async fn pay(&self, _: &Payment) -> Result<(), Fault> {
        self.0.fetch_add(1, Ordering::Relaxed);
        Ok(())
    }

    async fn balance(&self, _: UserId) -> Result<Option<u64>, Fault> {
        Ok(None)
    }
}

#[tokio::test]
async fn a_former_owners_ledger_gets_no_payment_until_this_node_ends_the_pause() {
    let of_former_owner = SettingCreator {
        name: LEDGER_KEY.into(),
        by: Some(Creator {
            user: "bob".into(),
            ..Creator::default()
        }),
    };
    let view = Arc::new(ClusterView::new(MetaState {
        setting_creators: vec![of_former_owner],
        ..MetaState::default()
    }));
    let counted = Arc::new(CountingLedger::default());
    let ledger = while_live(Arc::<CountingLedger>::clone(&counted), &view);
    let payment = Payment::default();
    let refused = ledger.pay(&payment).await.unwrap_err();
    assert!(refused.code.temporary(), "{refused}");

    // The node still uses the old address after the setting is removed.
    assert!(view.set_meta(MetaState {
        version: 1,
        ..MetaState::default()
    }));
    assert!(ledger.pay(&payment).await.is_err());
    assert_eq!(counted.0.load(Ordering::Relaxed), 0);

    view.set_paused_addresses(Vec::new());
    ledger.pay(&payment).await.unwrap();
    assert_eq!(counted.0.load(Ordering::Relaxed), 1);
}
