use folkmoot_data_folder::Folder;
use serde_json::json;

use super::{AddressSecrets, KEY_MS};

#[test]
fn a_replaced_secret_is_accepted_until_its_addresses_have_expired() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let folder = Folder::new(folder.path());
    let start = |gossip_key: &str, now_ms| -> anyhow::Result<AddressSecrets> {
        let identity = serde_json::from_value(json!({
            "cluster": "", "node": 1, "region": "eu", "name": "a", "kind": "cluster",
            "founder": true, "gossip_key": gossip_key,
        }))?;
        AddressSecrets::open(&folder, &identity, now_ms)
    };
    let accepts = |node: &AddressSecrets, key: &[u8; 32], now_ms| {
        node.accepted(now_ms).any(|accepted| accepted == key)
    };
    let (old_key, new_key) = ("01".repeat(33), "02".repeat(33));
    let old = *start(&old_key, 0)?.signing();
    let during = start(&format!("{old_key},{new_key}"), 0)?;
    assert_eq!(*during.signing(), old);

    let after = start(&new_key, 1_000)?;
    assert_ne!(*after.signing(), old);
    assert!(accepts(&during, after.signing(), 1_000));
    // A restart neither forgets the old secret nor prolongs it.
    for node in [after, start(&new_key, 2_000)?] {
        assert!(accepts(&node, &old, KEY_MS));
        assert!(!accepts(&node, &old, KEY_MS + 1_000));
        assert!(accepts(&node, node.signing(), KEY_MS + 1_000));
    }
    Ok(())
}
