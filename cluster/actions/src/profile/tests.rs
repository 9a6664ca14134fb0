use folkmoot_wire::{RegionId, Slot};

use super::*;

#[test]
fn each_version_is_loaded_once() {
    let group = GroupId::new(RegionId(1), Slot(1), [1; 11]);
    let mut profile = Profile::new();
    for (actor, topic) in [(b"a", "Oolong"), (b"b", "Sencha")] {
        profile.edit(actor, |edit| edit.set_topic(topic)).unwrap();
        let read = || {
            let row = Row {
                value: Some(row::Value::Profile(profile.save().into())),
                ..Row::default()
            };
            profile_content(&group, &row).unwrap()
        };
        let (first, second) = (read(), read());
        assert_eq!((&first.topic[..], &first), (topic, &second));
        // Both are slices of the result of one load.
        assert_eq!(first.version.as_ptr(), second.version.as_ptr());
    }
}

#[test]
fn readers_of_the_content_and_of_the_document_see_a_later_pin() {
    let mut stored = StoredProfile::new(&Profile::new(), None);
    let before = content_of(&stored.to_bytes()).unwrap();
    stored.change_header(|header| header.pins = vec![7]);
    let row = Bytes::from(stored.to_bytes());
    let after = content_of(&row).unwrap();
    assert_eq!(after.pins, [7]);
    assert_ne!(after.version, before.version);
    let document = profile_document(&row).unwrap();
    assert!(!StoredProfile::is_in(&document));
    assert_eq!(content_of(&document).unwrap().pins, [7]);
}
