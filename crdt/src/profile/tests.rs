use std::assert_matches;

use proptest::prelude::{any, prop_assert, prop_assert_eq, prop_oneof, proptest};
use proptest::strategy::{Just, Strategy};

use super::{Profile, ProfileError};

const MAX: usize = 64 * 1024;

#[derive(Debug, Clone)]
enum Write {
    Name(String),
    Topic(String),
    Announcement(String),
    Pin(u64),
    Unpin(u64),
}

fn write() -> impl Strategy<Value = Write> {
    prop_oneof![
        "[a-c]{0,4}".prop_map(Write::Name),
        "[a-c]{0,4}".prop_map(Write::Topic),
        "[a-cé]{0,12}".prop_map(Write::Announcement),
        (0u64..4).prop_map(Write::Pin),
        (0u64..4).prop_map(Write::Unpin),
    ]
}

fn edit(profile: &mut Profile, actor: &[u8], write: &Write) -> Vec<Vec<u8>> {
    profile
        .edit(actor, |editor| match write {
            Write::Name(name) => editor.set_name(name),
            Write::Topic(topic) => editor.set_topic(topic),
            Write::Announcement(text) => editor.set_announcement(text),
            Write::Pin(seq) => editor.pin(*seq),
            Write::Unpin(seq) => editor.unpin(*seq),
        })
        .unwrap()
}

/// Edits on several replicas, which merge now and then. Returns the replicas and all
/// changes.
fn history(writes: &[(usize, Write, bool)]) -> (Vec<Profile>, Vec<Vec<u8>>) {
    let mut sides = vec![Profile::new(); 3];
    let mut changes = Vec::new();
    for (at, (side, write, meet)) in writes.iter().enumerate() {
        let actor = (at as u32).to_be_bytes();
        changes.extend(edit(&mut sides[*side], &actor, write));
        if *meet {
            let other = sides[(side + 1) % 3].clone();
            sides[*side].merge(&other).unwrap();
        }
    }
    (sides, changes)
}

fn seen(profile: &Profile) -> (String, String, String, Vec<u64>) {
    (
        profile.name(),
        profile.topic(),
        profile.announcement(),
        profile.pins(),
    )
}

fn writes() -> impl Strategy<Value = Vec<(usize, Write, bool)>> {
    proptest::collection::vec((0usize..3, write(), any::<bool>()), 1..12)
}

proptest! {
    #![proptest_config(proptest::test_runner::Config { cases: 64, ..Default::default() })]

    #[test]
    fn the_same_changes_in_any_order_make_equal_profiles(
        (writes, order) in writes().prop_flat_map(|writes| {
            let order: Vec<usize> = (0..writes.len()).collect();
            (Just(writes), Just(order).prop_shuffle())
        }),
    ) {
        let (sides, changes) = history(&writes);
        let mut in_order = Profile::new();
        for change in &changes {
            in_order.apply(&[change], MAX).unwrap();
        }
        let shuffled: Vec<_> = order.iter().filter_map(|&i| changes.get(i)).collect();
        let mut at_once = Profile::new();
        prop_assert_eq!(at_once.apply(&shuffled, MAX).unwrap(), !changes.is_empty());
        let mut merged = Profile::new();
        for side in sides.iter().rev() {
            merged.merge(side).unwrap();
        }
        for other in [&at_once, &merged] {
            prop_assert_eq!(other.fingerprint_input(), in_order.fingerprint_input());
            prop_assert_eq!(seen(other), seen(&in_order));
            prop_assert_eq!(other.size(), in_order.size());
        }
        // Applying the same changes again changes nothing.
        prop_assert!(!at_once.apply(&shuffled, MAX).unwrap());
        prop_assert!(!at_once.merge(&merged).unwrap());
        // Saving and loading changes nothing.
        let loaded = Profile::load(&at_once.save(), MAX).unwrap();
        prop_assert_eq!(loaded.fingerprint_input(), at_once.fingerprint_input());
        prop_assert_eq!(seen(&loaded), seen(&at_once));
    }

    #[test]
    fn merge_is_commutative_associative_idempotent(writes in writes()) {
        let (sides, _) = history(&writes);
        let join = |parts: &[&Profile]| {
            let mut all = parts[0].clone();
            for part in &parts[1..] {
                all.merge(part).unwrap();
            }
            all
        };
        let [a, b, c] = [&sides[0], &sides[1], &sides[2]];
        let print = |p: Profile| p.fingerprint_input();
        prop_assert_eq!(print(join(&[a, b])), print(join(&[b, a])));
        prop_assert_eq!(print(join(&[&join(&[a, b]), c])), print(join(&[a, &join(&[b, c])])));
        prop_assert_eq!(print(join(&[a, a])), a.fingerprint_input());
    }

    #[test]
    fn different_sets_of_changes_have_different_fingerprints(writes in writes()) {
        let (_, changes) = history(&writes);
        let mut profile = Profile::new();
        let mut prints = std::collections::BTreeSet::from([profile.fingerprint_input()]);
        for change in &changes {
            prop_assert!(profile.apply(&[change], MAX).unwrap());
            prop_assert!(prints.insert(profile.fingerprint_input()));
        }
    }

    #[test]
    fn random_bytes_are_errors(bytes in proptest::collection::vec(any::<u8>(), 0..200)) {
        prop_assert!(Profile::load(&bytes, MAX).is_err());
        let mut profile = Profile::new();
        prop_assert!(profile.apply(&[&bytes], MAX).is_err());
        prop_assert_eq!(profile.fingerprint_input(), Profile::new().fingerprint_input());
    }

    #[test]
    fn damaged_changes_and_documents_are_errors_or_harmless(
        writes in writes(),
        flips in proptest::collection::vec((any::<proptest::sample::Index>(), 1u8..), 1..4),
        mend in any::<bool>(),
    ) {
        let (sides, changes) = history(&writes);
        let damage = |bytes: &[u8], kind: u8| {
            let mut bytes = bytes.to_vec();
            for (at, flip) in &flips {
                let at = at.index(bytes.len());
                bytes[at] ^= flip;
            }
            if mend {
                // With a valid checksum the parser reads more of the data.
                bytes = chunk(kind, &bytes[content_at(&bytes).min(bytes.len())..]);
            }
            bytes
        };
        let before = Profile::new();
        for change in &changes {
            let mut profile = before.clone();
            if profile.apply(&[damage(change, 1)], MAX).is_ok() {
                prop_assert!(Profile::load(&profile.save(), MAX).is_ok());
                let _ = seen(&profile);
            } else {
                prop_assert_eq!(profile.fingerprint_input(), before.fingerprint_input());
            }
        }
        if let Ok(loaded) = Profile::load(&damage(&sides[0].save(), 0), MAX) {
            let _ = seen(&loaded);
        }
    }
}

/// A profile that cannot be loaded would stop all voters of its shard.
#[test]
fn no_damaged_byte_makes_a_profile_that_cannot_be_loaded() {
    let (_, changes) = history(&[(0, Write::Announcement("ééé".into()), false)]);
    for at in 0..changes[0].len() {
        let (mut profile, mut damaged) = (Profile::new(), changes[0].clone());
        damaged[at] ^= 4;
        if profile.apply(&[damaged], MAX).is_ok() {
            assert!(Profile::load(&profile.save(), MAX).is_ok(), "byte {at}");
        }
    }
}

fn content_at(bytes: &[u8]) -> usize {
    let mut at = 9;
    while bytes.get(at).is_some_and(|b| b & 0x80 != 0) {
        at += 1;
    }
    at + 1
}

fn leb(mut value: u64, out: &mut Vec<u8>) {
    while value >= 0x80 {
        out.push((value as u8 & 0x7f) | 0x80);
        value >>= 7;
    }
    out.push(value as u8);
}

/// A chunk with `content`, a correct length and a correct checksum.
fn chunk(kind: u8, content: &[u8]) -> Vec<u8> {
    let mut hashed = vec![kind];
    leb(content.len() as u64, &mut hashed);
    hashed.extend_from_slice(content);
    let mut bytes = vec![0x85, 0x6f, 0x4a, 0x83];
    bytes.extend_from_slice(&sha256(&hashed)[..4]);
    bytes.extend_from_slice(&hashed);
    bytes
}

fn sha256(bytes: &[u8]) -> [u8; 32] {
    let digest = ring::digest::digest(&ring::digest::SHA256, bytes);
    digest.as_ref().try_into().unwrap()
}

/// A change of a new author with the given first operation number and columns.
fn crafted(first_op: u64, columns: &[(u8, Vec<u8>)]) -> Vec<u8> {
    let mut content = vec![0]; // no dependencies
    content.extend_from_slice(&[2, 0xaa, 0xbb]); // actor
    content.push(1); // seq
    leb(first_op, &mut content);
    content.extend_from_slice(&[0, 0, 0]); // time, message, other actors
    content.push(columns.len() as u8);
    for (spec, data) in columns {
        leb(u64::from(*spec), &mut content);
        leb(data.len() as u64, &mut content);
    }
    for (_, data) in columns {
        content.extend_from_slice(data);
    }
    chunk(1, &content)
}

/// Columns of `count` ops that delete the root's key "a".
fn deletions(count: u64) -> Vec<(u8, Vec<u8>)> {
    let run = |value: &[u8]| {
        let mut data = Vec::new();
        // Signed: one more group keeps the sign bit clear.
        leb(count, &mut data);
        if data.last().is_some_and(|b| b & 0x40 != 0) {
            let last = data.len() - 1;
            data[last] |= 0x80;
            data.push(0);
        }
        data.extend_from_slice(value);
        data
    };
    vec![
        (0x15, run(&[1, b'a'])), // key string
        (0x34, {
            let mut data = Vec::new();
            leb(count, &mut data);
            data
        }), // insert: false
        (0x42, run(&[3])),       // action: delete
        (0x56, run(&[0])),       // value metadata
        (0x70, run(&[0])),       // predecessors
    ]
}

#[test]
fn a_run_of_billions_of_operations_is_rejected_at_once() {
    let mut profile = Profile::new();
    for count in [1 << 20, 1 << 40, 1 << 61] {
        let bomb = crafted(1, &deletions(count));
        assert!(bomb.len() < 100);
        let refused = profile.apply(&[bomb], MAX);
        assert_matches!(&refused, Err(ProfileError::Malformed { why, .. }) if why.contains("represents"));
    }
}

#[test]
fn an_operation_counter_far_ahead_is_rejected() {
    let mut profile = Profile::new();
    let put = |first_op| {
        crafted(
            first_op,
            &[
                (0x15, vec![0x7f, 1, b'a']), // key string: one literal
                (0x34, vec![1]),             // insert: one false
                (0x42, vec![0x7f, 1]),       // action: set
                (0x56, vec![0x7f, 0]),       // value: null
                (0x70, vec![0x7f, 0]),       // no predecessors
            ],
        )
    };
    for far in [1000, u64::from(u32::MAX), 1 << 40] {
        let refused = profile.apply(&[put(far)], MAX);
        assert!(refused.is_err(), "{far}: {refused:?}");
    }
    // The same change with a correct counter is accepted, so the counter was the reason.
    assert_eq!(profile.apply(&[put(1)], MAX), Ok(true));
}

fn hex(profile: &Profile) -> String {
    let bytes = profile.fingerprint_input();
    bytes.iter().map(|b| format!("{b:02x}")).collect()
}

#[test]
fn every_profile_starts_from_the_same_change() {
    // The bytes are stored and sent. If the library created different ones, the profiles
    // of all groups would diverge.
    assert_eq!(
        hex(&Profile::new()),
        "c09b2ed8bdf812760b7201e77cade1f19e930e96ede97afab338c25920229754"
    );
    assert_eq!(
        seen(&Profile::new()),
        (String::new(), String::new(), String::new(), vec![])
    );
}

#[test]
fn a_profile_that_would_be_too_large_stays_unchanged() {
    let mut writer = Profile::new();
    let small = edit(&mut writer, b"1", &Write::Name("small".into()));
    let large = edit(&mut writer, b"2", &Write::Announcement("x".repeat(3000)));
    let mut profile = Profile::new();
    assert_eq!(profile.apply(&small, 2000), Ok(true));
    let before = profile.fingerprint_input();
    assert_matches!(
        profile.apply(&large, 2000),
        Err(ProfileError::TooLarge { max: 2000, .. })
    );
    assert_eq!(profile.fingerprint_input(), before);
    assert_eq!(profile.announcement(), "");
    // A limit of exactly its size is enough, one byte less is not.
    let size = writer.size();
    assert_matches!(profile.apply(&large, size - 1),
        Err(ProfileError::TooLarge { got, .. }) if got == size);
    assert_eq!(profile.apply(&large, size), Ok(true));
    assert!(Profile::load(&profile.save(), size).is_ok());
    assert_matches!(
        Profile::load(&profile.save(), size - 1),
        Err(ProfileError::TooLarge { .. })
    );
}

#[test]
fn a_change_before_its_dependencies_is_rejected_and_can_be_repeated() {
    let mut writer = Profile::new();
    let first = edit(&mut writer, b"1", &Write::Name("a".into()));
    let second = edit(&mut writer, b"2", &Write::Name("b".into()));
    let mut profile = Profile::new();
    assert_eq!(
        profile.apply(&second, MAX),
        Err(ProfileError::MissingDependencies)
    );
    assert_eq!(profile.apply(&first, MAX), Ok(true));
    assert_eq!(profile.apply(&second, MAX), Ok(true));
    assert_eq!(profile.name(), "b");
}

#[test]
fn two_changes_with_the_same_number_are_a_conflict() {
    let (mut one, mut other) = (Profile::new(), Profile::new());
    edit(&mut one, b"same", &Write::Name("a".into()));
    let contrary = edit(&mut other, b"same", &Write::Name("b".into()));
    assert_matches!(one.apply(&contrary, MAX), Err(ProfileError::Conflict(_)));
    assert_matches!(one.merge(&other), Err(ProfileError::Conflict(_)));
    assert_eq!(one.name(), "a");
}

#[test]
fn a_document_with_another_first_change_is_rejected() {
    let mut foreign = automerge::Automerge::new().with_actor(automerge::ActorId::from(b"x"));
    foreign
        .transact(|tx| automerge::transaction::Transactable::put(tx, automerge::ROOT, "name", "x"))
        .unwrap();
    assert_eq!(
        Profile::load(&foreign.save_nocompress(), MAX).err(),
        Some(ProfileError::Foreign)
    );
    assert!(Profile::load(&[], MAX).is_err());
}

#[test]
fn unchanged_values_write_nothing_and_invalid_authors_are_rejected() {
    let mut profile = Profile::new();
    assert_eq!(edit(&mut profile, b"1", &Write::Name("a".into())).len(), 1);
    assert!(edit(&mut profile, b"2", &Write::Name("a".into())).is_empty());
    assert!(edit(&mut profile, b"3", &Write::Unpin(9)).is_empty());
    assert_eq!(profile.edit(b"", |e| e.pin(1)), Err(ProfileError::Actor(0)));
}

#[test]
fn a_pin_survives_a_concurrent_removal() {
    let mut home = Profile::new();
    edit(&mut home, b"1", &Write::Pin(7));
    let mut cut = home.clone();
    edit(&mut home, b"2", &Write::Unpin(7));
    edit(&mut cut, b"3", &Write::Unpin(7));
    edit(&mut cut, b"4", &Write::Pin(7));
    home.merge(&cut).unwrap();
    assert_eq!(home.pins(), [7]);
}

/// One change of a profile that may have `most` bytes of history.
fn change(profile: &mut Profile, number: u32, most: usize) -> Result<(), ProfileError> {
    let before = profile.clone();
    let topic = Write::Topic(format!("topic {number}"));
    edit(profile, &number.to_be_bytes(), &topic);
    *profile = profile.clone().settle(&before, most, MAX)?;
    Ok(())
}

#[test]
fn a_profile_can_always_change() {
    let mut profile = Profile::new();
    edit(&mut profile, b"first", &Write::Announcement("Hello".into()));
    edit(&mut profile, b"second", &Write::Pin(7));
    let mut documents = vec![profile.clone()];
    for number in 0..1_000 {
        change(&mut profile, number, 3_000).unwrap();
        if profile.generation() > documents.last().unwrap().generation() {
            documents.push(profile.clone());
        }
    }
    assert!(profile.size() <= 3_000 && documents.len() > 20);
    let expected = (String::new(), "topic 999".into(), "Hello".into(), vec![7]);
    assert_eq!(seen(&profile), expected);
    // Copies keep the document of the higher generation.
    let (mut old, new) = (documents[3].clone(), documents[4].clone());
    assert_eq!(new.clone().merge(&old), Ok(false));
    assert_eq!(old.merge(&new), Ok(true));
    assert_eq!(old.fingerprint_input(), new.fingerprint_input());
    // Another automerge release must not change these bytes: nodes of both would differ.
    assert_eq!(
        hex(&documents[1]),
        "eeff7ac7af769d2d5c10605f1ba7d77d762dab4dadd9236d516305d9c0ac2a0c"
    );
}

#[test]
fn a_new_generation_keeps_what_programs_have_added() {
    use automerge::transaction::Transactable;
    use automerge::{ObjType, ROOT};
    let mut profile = Profile::new();
    let mut tx = profile.doc.transaction();
    let list = tx.put_object(ROOT, "links", ObjType::List).unwrap();
    tx.insert(&list, 0, "first").unwrap();
    let link = tx.insert_object(&list, 1, ObjType::Map).unwrap();
    tx.put(&link, "visits", 3).unwrap();
    tx.commit();
    let before = profile.doc.hydrate(None);
    let mut numbers = 0..;
    while profile.generation() == 0 {
        change(&mut profile, numbers.next().unwrap(), 1_000).unwrap();
    }
    let links = |value: automerge::hydrate::Value| match value {
        automerge::hydrate::Value::Map(map) => map.get("links").cloned(),
        _ => None,
    };
    assert_eq!(links(profile.doc.hydrate(None)), links(before));
}

#[test]
fn a_large_content_can_only_become_smaller() {
    let mut profile = Profile::new();
    edit(
        &mut profile,
        b"first",
        &Write::Announcement("x".repeat(5_000)),
    );
    let written = |announcement: usize| {
        let mut next = profile.clone();
        edit(
            &mut next,
            b"next",
            &Write::Announcement("x".repeat(announcement)),
        );
        next.settle(&profile, 3_000, MAX)
    };
    assert_matches!(written(5_001), Err(ProfileError::TooLarge { .. }));
    assert_eq!(written(4_000).map(|next| next.generation()), Ok(1));
    let mut cheat = profile.clone();
    let mut tx = cheat.doc.transaction();
    automerge::transaction::Transactable::put(&mut tx, automerge::ROOT, "folkmoot_generation", 9)
        .unwrap();
    tx.commit();
    assert_matches!(
        cheat.settle(&profile, MAX, MAX),
        Err(ProfileError::Malformed { .. })
    );
}
