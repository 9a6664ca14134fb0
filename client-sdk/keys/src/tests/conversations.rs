use super::world::*;
use crate::*;

#[test]
fn people_read_from_being_let_in_until_they_go() {
    let (mut world, [mut ann, mut bob]) = World::with([ANN, BOB]);
    assert_eq!(world.log.len(), 1, "Bob has used the welcome");
    let mut cem = world.join(CEM);
    assert_eq!(world.settle(&mut cem, &[]), Step::Waiting);
    world.assert_shut_out(&mut ann, &cem);
    world.members.push(EVE);
    assert_eq!(
        world
            .step(&mut bob, &[CEM, EVE], false)
            .unwrap()
            .without_keys,
        [EVE]
    );
    world.settle(&mut bob, &[CEM, EVE]);
    world.assert_reaches(&mut ann, &mut cem);
    world.members.retain(|user| *user != BOB);
    world.assert_shut_out(&mut cem, &bob);
    world.assert_shut_out(&mut ann, &bob);
    assert!(ann.saw(ChangeKind::Joined, CEM) && ann.saw(ChangeKind::Left, BOB));
    assert_eq!(ann.conversation.known_readers(), [ANN, BOB, CEM]);
}

#[test]
fn an_overtaken_rekey_and_one_that_arrives_late_do_no_harm() {
    let (mut world, [mut ann, mut bob]) = World::with([ANN, BOB]);
    let [mut cem, mut eve] = [CEM, EVE].map(|user| world.join(user));
    let late = world.rekey(&mut ann, &[CEM], false);
    world.rekey(&mut ann, &[CEM], false);
    world.rekey(&mut bob, &[EVE], false);
    world.accept(late);
    world.settle(&mut bob, &[EVE]);
    world.assert_reaches(&mut ann, &mut eve);
    world.assert_reaches(&mut eve, &mut cem);
}

#[test]
fn old_or_damaged_storage_enters_again() {
    let (mut world, [mut ann, mut bob, _]) = World::with([ANN, BOB, CEM]);
    let mut restored = ann.clone();
    world.members.pop();
    world.link(&mut ann, 2);
    world.end(&mut ann, 2);
    world.say(&mut ann);
    world.assert_reaches(&mut restored, &mut bob);

    let mut saved = bob.conversation.save();
    saved[40] ^= 1;
    assert_eq!(Conversation::load(&saved), Err(Error::Damaged));
    bob.conversation = Conversation::new(GROUP);
    world.assert_reaches(&mut bob, &mut restored);
    assert_eq!(world.leaves.len(), 2);
}

#[test]
fn who_lost_everything_waits_unless_nobody_else_has_keys() {
    let (mut world, [lost, mut bob]) = World::with([ANN, BOB]);
    let mut ann = App::new(ANN, 1);
    world.new_keys(&mut ann);
    assert_eq!(world.settle(&mut ann, &[]), Step::Waiting);
    assert!(
        bob.device
            .see_devices(ANN, &world.rows(ANN).signed)
            .unwrap()
            .new_keys
    );
    assert_eq!(bob.seal(), Err(Error::NotReady));
    world.settle(&mut bob, &[ANN]);
    world.assert_shut_out(&mut bob, &lost);
    world.assert_reaches(&mut ann, &mut bob);

    let (mut world, [_]) = World::with([ANN]);
    let mut cem = world.join(CEM);
    let mut ann = App::new(ANN, 2);
    world.new_keys(&mut ann);
    world.settle(&mut ann, &[CEM]);
    world.assert_reaches(&mut ann, &mut cem);
}

#[test]
fn a_direct_chat_looks_after_itself_until_numbers_are_compared() {
    let mut world = World {
        direct: true,
        members: vec![BOB],
        ..World::default()
    };
    let mut ann = world.join(ANN);
    assert_eq!(world.settle(&mut ann, &[]), Step::Alone);
    for device in [1, 2] {
        let mut bob = App::new(BOB, device);
        world.new_keys(&mut bob);
        world.assert_reaches(&mut bob, &mut ann);
        world.assert_reaches(&mut ann, &mut bob);
        assert_eq!(ann.device.contact(BOB), bob.device.contact(ANN));
    }
    let number = ann.device.contact(BOB).unwrap().safety_number;
    assert_eq!(number.split(' ').map(str::len).collect::<Vec<_>>(), [5; 12]);
    ann.device.confirm(BOB, &number, true).unwrap();

    let mut bob = App::new(BOB, 3);
    world.new_keys(&mut bob);
    let message = world.say(&mut bob);
    assert_eq!(world.read(&mut ann, &message), Ok(Signer::Unconfirmed));
    assert_eq!(world.settle(&mut ann, &[]), Step::Confirm(vec![BOB]));
    assert_eq!(ann.seal(), Err(Error::NotReady));
    assert_eq!(
        ann.device.confirm(BOB, &number, true),
        Err(Error::OtherNumber)
    );
    ann.device
        .confirm(BOB, &bob.device.contact(ANN).unwrap().safety_number, true)
        .unwrap();
    world.assert_reaches(&mut ann, &mut bob);
}

#[test]
fn a_silent_device_loses_its_leaf_and_no_message() {
    let (mut world, [mut ann, _]) = World::with([ANN, BOB]);
    let mut drawer = world.link(&mut ann, 2);
    world.say(&mut drawer);
    ann.about.now_ms += YEAR_MS;
    world.members.pop();
    world.assert_reaches(&mut ann, &mut drawer);
    assert_eq!(world.leaves, [ann.device.leaf()]);
    world.assert_reaches(&mut drawer, &mut ann);
}

#[test]
fn a_full_group_restarts_in_one_rekey_that_fits() {
    let mut world = World::default();
    let mut apps: Vec<_> = (1..=200).map(|user| world.join([user; 16])).collect();
    world.leaves = apps.iter().map(|app| app.device.leaf()).collect();
    let first = world.rekey(&mut apps[0], &[], false);
    world.log.push(first);
    let restart = world.rekey(&mut apps[0], &[], true);
    assert!(restart.commit.len() + restart.welcome.len() + 30 * restart.added.len() < 48_000);
    world.accept(restart);
    // Whoever has restarted is gone.
    let message = world.say(&mut apps[1]);
    assert_eq!(world.read(&mut apps[199], &message), Ok(Signer::Current));
    assert_eq!((world.leaves.len(), world.log.len()), (200, 2));
}

#[test]
fn a_device_that_ends_while_its_user_is_added_reads_nothing() {
    for (restarts, writer) in [(false, 0), (false, 1), (false, 2), (true, 0), (true, 1)] {
        let (mut world, [mut ann, bob]) = World::with([ANN, BOB]);
        let laptop = world.link(&mut ann, 2);
        let mut cem = world.join(CEM);
        let lost = world.link(&mut cem, 2);
        let rekey = world.rekey(&mut ann, &[CEM], restarts);
        world.end(&mut cem, 2);
        world.accept(rekey);
        // Cem stays away. The writer has made the rekey, follows it, or enters later. It knows Cem.
        let writer = &mut [ann, bob, laptop][writer];
        let rows = world.rows(CEM);
        writer.device.see_devices(CEM, &rows.signed).unwrap();
        world.assert_shut_out(writer, &lost);
        assert!(!world.leaves.contains(&lost.device.leaf()));
        world.assert_reaches(writer, &mut cem);
        world.assert_reaches(&mut cem, writer);
    }
}

#[test]
fn nobody_is_without_a_key_while_many_outdated_leaves_are_replaced() {
    let (mut world, [mut ann]) = World::with([ANN]);
    let mut apps: Vec<_> = (2..=70).map(|user| world.join([user; 16])).collect();
    let everybody = world.members.clone();
    let rekey = world.rekey(&mut ann, &everybody, false);
    for app in &mut apps {
        let key = app.device.draw_recovery_key();
        let created = app.device.new_recovery_key(&app.about, &key).unwrap();
        world.write(app, created.write);
    }
    world.accept(rekey);
    world.say(&mut ann);
    assert!(world.log[1..].iter().all(|rekey| rekey.copies.len() == 70));
    let copies = &world.log.last().unwrap().copies;
    assert!(copies[1..].iter().all(|copy| copy.history == 2));
}

fn random_history(steps: usize) -> Vec<Rekey> {
    let (mut world, apps) = World::with([ANN, BOB, CEM, EVE]);
    let mut apps = apps.to_vec();
    let (mut backup, mut storages) = (world.clone(), apps.clone());
    for device in (2..).take(steps) {
        let [action, actor, other, ..] = seed().map(usize::from);
        let mut app = apps.swap_remove(actor % apps.len());
        let other = other % apps.len();
        let (user, is_own) = (apps[other].user(), apps[other].user() == app.user());
        match action % 8 {
            0 if apps.len() < 9 => apps.push(world.link(&mut app, device)),
            1 | 2 if is_own => {
                let ended = apps.swap_remove(other);
                world.end(&mut app, ended.device.leaf().device);
                world.assert_shut_out(&mut app, &ended);
            }
            3 if !is_own => {
                world.members.retain(|member| *member != user);
                world.assert_shut_out(&mut app, &apps[other]);
                world.members.push(user);
                world.settle(&mut app, &[user]);
            }
            4 => (backup, storages) = (world.clone(), apps.clone()),
            5 => {
                world = backup.clone();
                for app in apps.iter_mut().chain([&mut app]) {
                    world.refresh(app);
                }
            }
            6 => {
                app = storages
                    .iter()
                    .find(|old| old.device.leaf() == app.device.leaf())
                    .cloned()
                    .unwrap_or(app)
            }
            _ => app.conversation = Conversation::new(GROUP),
        }
        world.refresh(&mut app);
        let message = world.say(&mut app);
        apps.push(app);
        for reader in &mut apps {
            assert_eq!(world.refresh(reader), Standing::Ready);
            assert_eq!(world.read(reader, &message), Ok(Signer::Current));
        }
    }
    world.log
}

#[test]
fn everybody_reads_everything_in_a_random_history() {
    let histories = std::env::var("KEY_HISTORIES").map_or(1, |count| count.parse().unwrap());
    for _ in 0..histories {
        random_history(100);
    }
}

#[test]
fn one_seed_gives_one_history() {
    let run = || std::thread::spawn(|| random_history(8)).join().unwrap();
    assert_eq!(run(), run());
}
