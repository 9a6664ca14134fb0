//! Nodes and members that lie.

use super::world::*;
use crate::codec::encode;
use crate::*;

/// An external commit that no honest device would make.
fn intrude(world: &mut World, app: &App) {
    let last = world.log.last().unwrap().clone();
    let mls = app.device.mls(app.device.own().unwrap());
    let mut entered = mls.enter(&last.info, &last.tree, None).unwrap();
    let epoch = mls
        .epoch(GROUP, last.number + 1, &mut entered.group)
        .unwrap();
    let info = entered
        .group
        .group_info_message_allowing_ext_commit(false)
        .unwrap();
    world.log.push(Rekey {
        number: epoch.number,
        check: key_check(&epoch.key.0),
        commit: entered.commit,
        restart: false,
        info: info.to_bytes().unwrap(),
        tree: entered.group.export_tree().to_bytes().unwrap(),
        copies: app.device.copies(GROUP, &epoch).unwrap(),
        ..last
    });
}

#[test]
fn who_enters_unasked_is_removed_before_the_next_message() {
    for name in [EVE, BOB, ANN] {
        let (mut world, [mut ann, mut bob]) = World::with([ANN, BOB]);
        world.members.push(EVE);
        let mut intruder = App::new(name, 9);
        World::default().new_keys(&mut intruder);
        intrude(&mut world, &intruder);
        world.follow(&mut ann, 0);
        assert!(ann.saw(ChangeKind::Intruder, name));
        assert_eq!(ann.seal(), Err(Error::NotReady));
        world.assert_shut_out(&mut ann, &intruder);
        assert_eq!(ann.conversation.readers().len(), 2);
        assert_eq!(ann.conversation.known_readers(), [ANN, BOB]);
        world.assert_reaches(&mut ann, &mut bob);
    }
}

#[test]
fn a_device_that_missed_the_intrusion_finds_hidden_and_false_leaves() {
    for name in [EVE, BOB] {
        let (mut world, [mut ann, mut bob]) = World::with([ANN, BOB]);
        let mut intruder = App::new(name, 9);
        World::default().new_keys(&mut intruder);
        intrude(&mut world, &intruder);
        let mut laptop = world.link(&mut ann, 2);
        world.assert_shut_out(&mut laptop, &intruder);
        assert!(
            !laptop
                .conversation
                .readers()
                .contains(&intruder.device.leaf())
        );
        assert_eq!(laptop.conversation.known_readers(), [ANN, BOB]);
        world.assert_reaches(&mut laptop, &mut bob);
    }
}

#[test]
fn wrong_lists_copies_and_commits_are_repaired() {
    let faults: [fn(&mut Rekey); 5] = [
        |rekey| rekey.check ^= 1,
        |rekey| rekey.added.clear(),
        |rekey| {
            rekey.added.push(Leaf {
                user: ANN,
                device: 77,
            })
        },
        |rekey| rekey.copies[1].copy = rekey.copies[0].copy.clone(),
        |rekey| rekey.commit[60] ^= 1,
    ];
    for fault in faults {
        let (mut world, [mut ann, mut bob]) = World::with([ANN, BOB]);
        let mut cem = world.join(CEM);
        let mut rekey = world.rekey(&mut ann, &[CEM], false);
        fault(&mut rekey);
        world.accept(rekey);
        world.assert_reaches(&mut bob, &mut cem);
        world.assert_reaches(&mut ann, &mut bob);
        assert!(bob.saw(ChangeKind::Joined, CEM));
        assert_eq!(
            ann.conversation.key().map(|key| key.check),
            world.log.last().map(|rekey| rekey.check)
        );
        world.leaves.sort();
        assert_eq!(world.leaves, bob.conversation.readers());
    }
}

#[test]
fn a_tree_of_noise_or_of_another_conversation_needs_a_restart() {
    let (mut world, [mut ann, mut bob]) = World::with([ANN, BOB]);
    bob.conversation = Conversation::new([7; 16]);
    assert_eq!(world.settle(&mut bob, &[]), Step::Stuck);
    bob.conversation = Conversation::new(GROUP);
    let tree = world.log[0].tree.clone();
    for at in (0..tree.len()).step_by(3) {
        world.log[0].tree.clone_from(&tree);
        world.log[0].tree[at] ^= seed()[0] | 1;
        assert_eq!(world.settle(&mut bob, &[]), Step::Stuck, "byte {at}");
    }
    let restart = world.rekey(&mut bob, &[], true);
    world.accept(restart);
    world.assert_reaches(&mut ann, &mut bob);
}

#[test]
fn a_node_cannot_give_a_device_keys_of_its_own() {
    let (mut world, [mut ann]) = World::with([ANN]);
    let true_rows = world.rows(ANN);
    let known = ann.device.own().unwrap().clone();
    let node = World::default().join(ANN);
    let mut forged = node.device.own().unwrap().clone();
    forged.list.devices = known.list.devices;
    forged.list.ended.push(ann.device.device_key());
    forged.secrets.recovery = known.secrets.recovery;
    assert_eq!(
        world.write(&mut ann, forged.write(&node.device.suite).unwrap()),
        Standing::Locked
    );
    assert_eq!(
        world.recover(ANN, 2, &ann.recovery_key).err(),
        Some(Error::WrongRecoveryKey)
    );

    let mixed = Rows {
        signed: true_rows.signed.clone(),
        ..world.rows(ANN)
    };
    assert_eq!(ann.device.refresh(&mixed, &ann.about), Err(Error::Invalid));
    assert_eq!(
        ann.device.see_devices(BOB, &true_rows.signed),
        Err(Error::Invalid)
    );
    world.rows.insert(ANN, true_rows);
    assert_eq!(world.refresh(&mut ann), Standing::Ready);
}

#[test]
fn old_rows_do_not_bring_back_a_spent_history_key() {
    let (mut world, [mut ann]) = World::with([ANN]);
    let [_, mut laptop] = [2, 3].map(|device| world.link(&mut ann, device));
    world.say(&mut laptop);
    let old = world.rows.clone();
    world.end(&mut ann, 2);
    world.say(&mut ann);
    world.rows = old;
    assert_eq!(
        world.step(&mut laptop, &[], false),
        Err(Error::RefreshFirst)
    );
}

#[test]
fn a_bad_key_package_keeps_out_only_its_user() {
    let (mut world, [mut ann]) = World::with([ANN]);
    let [mut bob, eve] = [BOB, EVE].map(|user| world.join(user));
    let mut own = eve.device.own().unwrap().clone();
    *own.list.devices[0].package.last_mut().unwrap() ^= 1;
    world
        .rows
        .insert(EVE, own.write(&eve.device.suite).unwrap().rows);
    assert_eq!(
        world
            .step(&mut ann, &[EVE, BOB], false)
            .unwrap()
            .without_keys,
        [EVE]
    );
    world.settle(&mut ann, &[EVE, BOB]);
    world.assert_reaches(&mut ann, &mut bob);
}

#[test]
fn a_call_that_is_cut_short_gets_an_error() {
    let request = encode(&(("status", seed()), App::new(ANN, 1).device.save()));
    assert_eq!(calls::answer(&request)[0], 0);
    for length in 0..request.len() {
        assert_eq!(calls::answer(&request[..length])[0], 1);
    }
}

#[test]
fn no_order_of_old_rows_brings_back_an_ended_device() {
    let (mut world, [mut ann]) = World::with([ANN]);
    let [_, mut lost] = [2, 3].map(|device| world.link(&mut ann, device));
    let first = world.rows(ANN);
    world.end(&mut ann, 2);
    let second = world.rows.clone();
    world.end(&mut ann, 3);
    ann.device.refresh(&first, &ann.about).unwrap();
    world.rows = second;
    world.refresh(&mut ann);
    assert_eq!(world.refresh(&mut lost), Standing::Ended);
}

#[test]
fn a_false_key_that_was_shown_once_signs_nothing_later() {
    let (world, [mut ann, _]) = World::with([ANN, BOB]);
    let (mut other, [mut false_bob]) = World::with([BOB]);
    let (header, sealed) = other.say(&mut false_bob);
    for rows in [other.rows(BOB), world.rows(BOB)] {
        assert!(ann.device.see_devices(BOB, &rows.signed).unwrap().new_keys);
    }
    let key = false_bob.conversation.key().unwrap().key;
    assert_eq!(
        ann.device.open(&key, &header, &sealed),
        Err(Error::UnknownSigner)
    );
}
