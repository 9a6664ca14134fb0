use std::sync::Arc;

use folkmoot_wire::proto::{CredentialsValue, ProviderIdentity};
use folkmoot_wire::{GroupId, RegionId, Slot, UserId};

use super::*;
use crate::{Indexed, MemStore, Place, Store};

fn home(slot: u16) -> GroupId {
    UserId::new(RegionId(1), Slot(slot), [7; 11]).self_group()
}

fn set(store: &dyn Store, slot: u16, name: &str) {
    let account = CredentialsValue {
        email: format!("{name}@example.org"),
        identities: vec![ProviderIdentity {
            user_name: name.to_owned(),
            ..ProviderIdentity::default()
        }],
        ..CredentialsValue::default()
    };
    let row = Row {
        key: RowKey::Credentials.to_bytes(),
        value: Some(row::Value::Credentials(account)),
    };
    let mut batch = Batch::new();
    let key = keys::rows::key(&home(slot), &RowKey::Credentials);
    batch.put(Table::Rows, key, value::encode_value(&row));
    store.write(batch).unwrap();
}

#[test]
fn a_name_has_one_candidate_among_many_accounts_also_after_an_upgrade() {
    let below: Arc<dyn Store> = Arc::new(MemStore::new());
    for slot in 0..300 {
        set(&*below, slot, &format!("user{slot}"));
    }
    let mut batch = Batch::new();
    batch.put(Table::Node, keys::node::INDEXED, vec![7_u8]);
    below.write(batch).unwrap();
    let store = Indexed::over(below).unwrap();
    let find = |name: &str| account_candidates(&*store, name, &[], keys::TABLE_END, 1_000).unwrap();
    let place = [Place::of_origin(home(29)).key()];
    assert_eq!(find("USER29"), place);
    assert_eq!(find("user29@example.org"), place);
    set(&*store, 29, "ann");
    assert_eq!(find("ann"), place);
    assert!(find("user29").is_empty());
}
