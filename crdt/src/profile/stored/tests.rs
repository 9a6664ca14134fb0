use super::*;

#[test]
fn a_copy_of_the_document_follows_the_header_and_damage_is_noticed() {
    let load = |row: &[u8]| Profile::load(row, 10_000).unwrap();
    let mut copy = Profile::new();
    copy.edit(b"ann", |editor| editor.pin(3)).unwrap();
    let mut stored = StoredProfile::new(&copy, None);
    for (name, topic, pins) in [
        ("", "", vec![3, 7]),
        ("Café", "", vec![9]),
        ("Caf", "é", vec![9]),
        ("", "Lunch", vec![]),
    ] {
        let before = stored.version();
        let set = |header: &mut Header| {
            (header.name, header.topic) = (name.to_owned(), topic.to_owned());
            header.pins.clone_from(&pins);
        };
        assert!(stored.change_header(set) && !stored.change_header(set));
        assert_ne!(stored.version(), before);
        let row = stored.to_bytes();
        assert_eq!(StoredProfile::parse(&row), Ok(Some(stored.clone())));
        // Clients get the document alone.
        copy.merge(&load(&load(&row).save())).unwrap();
        assert_eq!(copy.pins(), pins);
        assert_eq!([copy.name(), copy.topic()], [name, topic]);
        assert_eq!(copy.fingerprint_input(), load(&row).fingerprint_input());
    }
    let mut row = stored.to_bytes();
    *row.last_mut().unwrap() ^= 1;
    assert!(StoredProfile::parse(&row).is_err());
}
