use super::*;

#[test]
fn a_copy_of_the_document_follows_the_pins_and_damage_is_noticed() {
    let load = |row: &[u8]| Profile::load(row, 10_000).unwrap();
    let mut copy = Profile::new();
    copy.edit(b"ann", |editor| editor.pin(3)).unwrap();
    let mut stored = StoredProfile::new(&copy, None);
    for pins in [vec![3, 7], vec![9], vec![]] {
        let before = stored.version();
        assert!(stored.set_pins(pins.clone()) && !stored.set_pins(pins.clone()));
        assert_ne!(stored.version(), before);
        let row = stored.to_bytes();
        assert_eq!(StoredProfile::parse(&row), Ok(Some(stored.clone())));
        // Clients get the document alone.
        copy.merge(&load(&load(&row).save())).unwrap();
        assert_eq!(copy.pins(), pins);
        assert_eq!(copy.fingerprint_input(), load(&row).fingerprint_input());
    }
    let mut row = stored.to_bytes();
    *row.last_mut().unwrap() ^= 1;
    assert!(StoredProfile::parse(&row).is_err());
}
