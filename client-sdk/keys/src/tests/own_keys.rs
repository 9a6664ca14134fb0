use super::world::*;
use crate::crypto::Secret;
use crate::*;

#[test]
fn a_carelessly_typed_recovery_key_opens_all_history() {
    let (mut world, [mut ann, mut bob]) = World::with([ANN, BOB]);
    let first = world.say(&mut bob);
    let replaced = ann.recovery_key.clone();
    let keys = std::iter::repeat_with(|| {
        ann.device
            .new_recovery_key(&ann.about, &ann.device.draw_recovery_key())
            .unwrap()
    });
    let created = keys
        .take(100)
        .find(|new| new.recovery_key.contains('0') && new.recovery_key.contains('1'))
        .unwrap();
    world.write(&mut ann, created.write);
    let second = world.say(&mut ann);

    let key = created.recovery_key;
    let careless = format!(
        " {}\n",
        key.to_lowercase()
            .replace('-', "  ")
            .replace('0', "O")
            .replace('1', "l")
    );
    let wide = key
        .chars()
        .filter_map(|narrow| char::from_u32(u32::from(narrow) + 0xfee0))
        .collect();
    for typed in [careless, wide] {
        let mut new = world.recover(ANN, 2, &typed).unwrap();
        assert_eq!(world.read(&mut new, &first), Ok(Signer::Current));
        assert_eq!(world.read(&mut new, &second), Ok(Signer::Current));
    }
    for typed in [
        "",
        &key[1..],
        &key.replacen('0', "2", 1),
        &format!("{key}A"),
        &"钥".repeat(28),
    ] {
        assert_eq!(
            world.recover(ANN, 3, typed).err(),
            Some(Error::MistypedRecoveryKey)
        );
    }
    for typed in [replaced, bob.recovery_key] {
        assert_eq!(
            world.recover(ANN, 3, &typed).err(),
            Some(Error::WrongRecoveryKey)
        );
    }
}

#[test]
fn a_linked_device_reads_at_once_and_everybody_hears_of_it() {
    let (mut world, [mut ann, mut bob]) = World::with([ANN, BOB]);
    let message = world.say(&mut bob);
    let mut laptop = world.link(&mut ann, 2);
    let mut tablet = world.link(&mut laptop, 3);
    assert_eq!(world.read(&mut tablet, &message), Ok(Signer::Current));
    assert_eq!(
        ann.device
            .refresh(&world.rows(ANN), &ann.about)
            .unwrap()
            .new_devices,
        [3]
    );
    assert_eq!(ann.device.status().devices[2].name, "device 3");
    world.assert_reaches(&mut tablet, &mut bob);
    world.say(&mut bob);
    assert_eq!(
        bob.changes,
        [Change {
            kind: ChangeKind::NewDevice,
            user: ANN
        }]
    );
}

#[test]
fn bad_links_are_refused_and_the_recovery_key_makes_room() {
    let (mut world, [mut ann, bob]) = World::with([ANN, BOB]);
    let mut new = App::new(ANN, 11);
    assert_eq!(
        new.device
            .create_keys(&world.rows(ANN), &new.about, false, &ann.recovery_key),
        Err(Error::HasKeys)
    );
    let link = new.device.link_request(&new.about).unwrap();
    assert_eq!(
        read_link(&format!("https://chat.example/#link={link}\n"))
            .unwrap()
            .name,
        "device 11"
    );
    assert_eq!(read_link(&link[..link.len() - 4]), Err(Error::BadLink));
    assert_eq!(
        bob.device.approve_link(&link, &bob.about),
        Err(Error::OtherUser)
    );
    for device in 2..=10 {
        let mut linked = world.link(&mut ann, device);
        world.say(&mut linked);
    }
    assert_eq!(
        ann.device.approve_link(&link, &ann.about),
        Err(Error::TooManyDevices)
    );
    let mut new = world.recover(ANN, 11, &ann.recovery_key).unwrap();
    assert_eq!(new.device.status().devices.len(), 10);
    assert_eq!(
        world.rekey(&mut new, &[], false).removed,
        [Leaf {
            user: ANN,
            device: 10
        }]
    );
    let mut later = App::new(ANN, 12);
    later.about.now_ms += YEAR_MS;
    let write = later
        .device
        .recover(&world.rows(ANN), &ann.recovery_key, &later.about);
    assert_eq!(write.unwrap().devices, [2, 3, 4, 5, 6, 7, 8, 9, 11, 12]);
}

#[test]
fn an_ended_device_is_shut_out_with_or_without_a_leaf_and_can_come_back() {
    for has_leaf in [true, false] {
        let (mut world, [mut ann, mut bob]) = World::with([ANN, BOB]);
        let mut lost = world.link(&mut ann, 2);
        if has_leaf {
            world.say(&mut lost);
        }
        world.end(&mut ann, 2);
        assert_eq!(ann.seal(), Err(Error::NotReady));
        world.assert_shut_out(&mut ann, &lost);
        assert!(world.log.last().unwrap().new_history_key);
        world.join(CEM);
        world.settle(&mut bob, &[CEM]);
        world.assert_shut_out(&mut bob, &lost);

        assert_eq!(
            [world.refresh(&mut lost), world.refresh(&mut lost)],
            [Standing::Ended; 2]
        );
        let write = lost
            .device
            .recover(&world.rows(ANN), &ann.recovery_key, &lost.about);
        world.write(&mut lost, write.unwrap());
        world.assert_reaches(&mut lost, &mut bob);
    }
}

#[test]
fn messages_wait_for_a_user_whose_last_device_has_signed_out() {
    let (mut world, [mut ann, mut bob]) = World::with([ANN, BOB]);
    let storage = ann.clone();
    assert_eq!(world.end(&mut ann, 1), Standing::Ended);
    let message = world.say(&mut bob);
    let mut new = world.recover(ANN, 2, &ann.recovery_key).unwrap();
    assert_eq!(world.read(&mut new, &message), Ok(Signer::Current));
    world.assert_shut_out(&mut new, &storage);
}

#[test]
fn new_keys_after_a_theft_keep_history_and_conversations() {
    for has_leaf in [true, false] {
        let (mut world, [mut stolen, mut bob]) = World::with([ANN, BOB]);
        let message = world.say(&mut stolen);
        let mut ann = world.link(&mut stolen, 2);
        if has_leaf {
            world.say(&mut ann);
        }
        world.new_keys(&mut ann);
        world.assert_shut_out(&mut ann, &stolen);
        world.assert_reaches(&mut bob, &mut ann);
        assert!(bob.saw(ChangeKind::NewKeys, ANN));
        assert_eq!(world.read(&mut ann, &message), Ok(Signer::Former));
        assert_eq!(world.read(&mut bob, &message), Ok(Signer::Former));
        assert_eq!(world.refresh(&mut stolen), Standing::Locked);
    }
}

#[test]
fn a_restored_cluster_brings_back_no_device_and_no_recovery_key() {
    let (mut world, [mut lost, mut bob]) = World::with([ANN, BOB]);
    let backup = world.clone();
    let mut ann = world.link(&mut lost, 2);
    world.end(&mut ann, 1);
    let created = ann
        .device
        .new_recovery_key(&ann.about, &ann.device.draw_recovery_key())
        .unwrap();
    world.write(&mut ann, created.write);
    world.say(&mut ann);
    world.say(&mut bob);

    world = backup;
    assert_eq!(world.refresh(&mut ann), Standing::Ready);
    world.assert_shut_out(&mut ann, &lost);
    world.assert_reaches(&mut bob, &mut ann);
    assert_eq!(
        world.recover(ANN, 3, &lost.recovery_key).err(),
        Some(Error::WrongRecoveryKey)
    );
    world.rows.clear();
    world.refresh(&mut ann);
    assert!(world.recover(ANN, 3, &created.recovery_key).is_ok());
}

#[test]
fn changes_before_and_after_a_restore_are_merged() {
    let (mut world, [mut ann]) = World::with([ANN]);
    let [mut laptop, third, fourth] = [2, 3, 4].map(|device| world.link(&mut ann, device));
    let backup = world.rows.clone();
    world.end(&mut ann, 3);
    let message = world.say(&mut ann);
    world.rows = backup;
    // Its repair does not arrive.
    ann.device.refresh(&world.rows(ANN), &ann.about).unwrap();
    world.end(&mut laptop, 4);
    world.refresh(&mut ann);
    world.refresh(&mut laptop);
    assert_eq!(world.read(&mut laptop, &message), Ok(Signer::Current));
    for mut ended in [third, fourth] {
        assert_eq!(world.refresh(&mut ended), Standing::Ended);
    }
}

#[test]
fn clocks_that_are_years_off_cause_no_writes_and_no_rekeys() {
    let (mut world, [mut ann, mut bob]) = World::with([ANN, BOB]);
    let mut laptop = world.link(&mut ann, 2);
    let mut cem = world.join(CEM);
    (ann.about.now_ms, cem.about.now_ms) = (u64::MAX, 0);
    let mut rounds = Vec::new();
    for _ in 0..2 {
        for app in [&mut ann, &mut laptop, &mut cem] {
            world.refresh(app);
            world.settle(app, &[CEM]);
            world.assert_reaches(app, &mut bob);
        }
        rounds.push((world.rows.clone(), world.log.len()));
    }
    assert_eq!(rounds[0], rounds[1]);
}

#[test]
fn the_fullest_rows_fit() {
    let (mut world, [mut ann]) = World::with([ANN]);
    for device in 2..=10 {
        let mut linked = world.link(&mut ann, device);
        linked.about.name = "𠀀".repeat(500);
        world.refresh(&mut linked);
    }
    world.refresh(&mut ann);
    let mut own = ann.device.own().unwrap().clone();
    (own.list.ended, own.list.former_identities) = (vec![seed(); 1000], vec![seed(); 1000]);
    own.list.recovery_marks = vec![1; 1000];
    own.secrets.history_keys = vec![Secret(seed()); 1000];
    own.secrets.former_identities = vec![Secret(seed()); 1000];
    let rows = own.write(&ann.device.suite).unwrap().rows;
    assert!(rows.signed.len() <= 16 * 1024 && rows.own_keys.len() <= 32 * 1024);
}

#[test]
fn new_keys_shut_out_a_copy_of_the_same_device_and_miss_no_message() {
    let (mut world, [mut ann, mut bob]) = World::with([ANN, BOB]);
    let mut copy = ann.clone();
    world.new_keys(&mut ann);
    assert_eq!(world.refresh(&mut copy), Standing::Locked);
    bob.device
        .see_devices(ANN, &world.rows(ANN).signed)
        .unwrap();
    world.assert_reaches(&mut bob, &mut ann);
    world.assert_shut_out(&mut bob, &copy);
    world.assert_reaches(&mut ann, &mut bob);
}

#[test]
fn an_unconfirmed_contact_does_not_keep_an_ended_device_in() {
    let (mut world, [mut lost, mut bob]) = World::with([ANN, BOB]);
    let mut ann = world.link(&mut lost, 2);
    world.say(&mut ann);
    let number = ann.device.contact(BOB).unwrap().safety_number;
    ann.device.confirm(BOB, &number, true).unwrap();
    world.new_keys(&mut bob);
    world.say(&mut bob);
    world.end(&mut ann, 1);
    assert_eq!(world.settle(&mut ann, &[]), Step::Confirm(vec![BOB]));
    assert_eq!(ann.seal(), Err(Error::NotReady));
    world.assert_shut_out(&mut bob, &lost);
}

#[test]
fn the_user_has_a_working_recovery_key_wherever_a_change_breaks_off() {
    for all_keys in [true, false] {
        let (mut world, [mut ann, mut bob]) = World::with([ANN, BOB]);
        let message = world.say(&mut bob);
        let drawn = ann.device.draw_recovery_key();
        let mut change = |key| {
            if all_keys {
                ann.device
                    .create_keys(&world.rows(ANN), &ann.about, true, key)
            } else {
                ann.device.new_recovery_key(&ann.about, key)
            }
        };
        assert_eq!(change("my password"), Err(Error::MistypedRecoveryKey));
        let written = change(&drawn).unwrap().write.rows;
        for (rows, key) in [(world.rows(ANN), &ann.recovery_key), (written, &drawn)] {
            world.rows.insert(ANN, rows);
            let mut new = world.recover(ANN, 2, key).unwrap();
            assert_eq!(world.read(&mut new, &message), Ok(Signer::Current));
        }
    }
}

#[test]
fn no_recovery_key_serves_twice_but_an_unfinished_change_can_be_repeated() {
    for all_keys in [true, false] {
        let (mut world, [mut ann]) = World::with([ANN]);
        let change = |world: &mut World, app: &mut App, key: &str| {
            let rows = world.rows(ANN);
            let created = match all_keys {
                true => app.device.create_keys(&rows, &app.about, true, key),
                false => app.device.new_recovery_key(&app.about, key),
            };
            created.map(|created| world.write(app, created.write))
        };
        let (first, second) = (ann.recovery_key.clone(), ann.device.draw_recovery_key());
        let backup = world.rows.clone();
        let used = Err(Error::UsedRecoveryKey);
        assert_eq!(change(&mut world, &mut ann, &first), used);
        for _ in 0..2 {
            assert_eq!(change(&mut world, &mut ann, &second), Ok(Standing::Ready));
        }
        ann.device.finish_key_change();
        world.rows = backup;
        world.refresh(&mut ann);
        for key in [first, second] {
            assert_eq!(change(&mut world, &mut ann, &key.to_lowercase()), used);
            let mut locked = App::new(ANN, 2);
            let created = (locked.device).create_keys(&world.rows(ANN), &locked.about, true, &key);
            assert_eq!(created, Err(Error::UsedRecoveryKey));
        }
    }
}

#[test]
fn repeating_new_keys_keeps_the_conversations() {
    let (mut world, [mut ann, mut bob]) = World::with([ANN, BOB]);
    let key = ann.device.draw_recovery_key();
    for _ in 0..2 {
        let created = (ann.device).create_keys(&world.rows(ANN), &ann.about, true, &key);
        world.write(&mut ann, created.unwrap().write);
    }
    bob.device
        .see_devices(ANN, &world.rows(ANN).signed)
        .unwrap();
    world.assert_reaches(&mut bob, &mut ann);
}

#[test]
fn an_ended_device_is_shut_out_although_the_one_that_ended_it_has_signed_out() {
    for (has_phone, restarts) in [(false, false), (true, false), (false, true), (true, true)] {
        let (mut world, [mut ann]) = World::with([ANN]);
        let mut browser = world.join(BOB);
        let lost = world.link(&mut browser, 2);
        let phone = has_phone.then(|| world.link(&mut browser, 3));
        let key = browser.device.draw_recovery_key();
        let created = browser.device.new_recovery_key(&browser.about, &key);
        world.write(&mut browser, created.unwrap().write);

        let rekey = world.rekey(&mut ann, &[BOB], false);
        world.end(&mut browser, 2);
        let own = browser.device.leaf().device;
        world.end(&mut browser, own);
        world.accept(rekey);
        if restarts {
            let restart = world.rekey(&mut ann, &[], true);
            world.accept(restart);
        }
        world.assert_shut_out(&mut ann, &lost);

        let meanwhile = world.say(&mut ann);
        let mut next = phone.unwrap_or_else(|| world.recover(BOB, 4, &key).unwrap());
        world.refresh(&mut next);
        assert_eq!(world.read(&mut next, &meanwhile), Ok(Signer::Current));
        world.assert_reaches(&mut next, &mut ann);
        assert!(!world.leaves.contains(&browser.device.leaf()));
    }
}

#[test]
fn an_ended_device_is_shut_out_although_a_sign_out_breaks_off_the_rekeys() {
    let (mut world, [mut ann]) = World::with([ANN]);
    let mut browser = world.join(BOB);
    let lost = world.link(&mut browser, 2);
    let addition = world.rekey(&mut ann, &[BOB], false);
    world.end(&mut browser, 2);
    world.accept(addition);
    let entering = world.rekey(&mut browser, &[], false);
    world.accept(entering);
    assert!(world.leaves.contains(&lost.device.leaf()));
    let own = browser.device.leaf().device;
    world.end(&mut browser, own);
    world.assert_shut_out(&mut ann, &lost);
}

#[test]
fn an_old_device_that_turns_up_after_new_keys_brings_the_earlier_messages() {
    let (mut world, [mut ann, mut laptop]) = World::with([ANN, BOB]);
    let earlier = world.say(&mut ann);
    let mut phone = App::new(BOB, 2);
    world.new_keys(&mut phone);
    assert_eq!(world.refresh(&mut laptop), Standing::Locked);
    assert_eq!(world.read(&mut phone, &earlier), Err(Error::WrongKey));
    world.link_again(&mut phone, &mut laptop);
    world.refresh(&mut phone);
    assert_eq!(world.read(&mut phone, &earlier), Ok(Signer::Current));
}

#[test]
fn nobody_is_let_in_with_a_device_that_has_signed_out() {
    let (mut world, [mut ann]) = World::with([ANN]);
    let mut browser = world.join(BOB);
    let own = browser.device.leaf().device;
    world.end(&mut browser, own);
    let next = world.step(&mut ann, &[BOB], false).unwrap();
    assert_eq!((next.step, next.without_keys), (Step::Ready, vec![BOB]));
}
