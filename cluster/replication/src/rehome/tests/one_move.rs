//! One move, and other events during it.

use std::assert_matches;

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_storage::log;
use folkmoot_wire::proto::{
    ActivateGroup, CollectRows, Command, EventPosition, FenceGroup, HomePhase, ImportEntry,
    ImportGroup, KeepPositions, KeptPosition, Kind, SealedEntry, SetApplyVersion, command,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, ShardId, UserId, version};

use super::world::World;
use crate::rehome::{Next, Rehoming, announcement};
use folkmoot_chat::events::{Position, Start, first_missing};
use folkmoot_chat::testing::{Got, START_MS, append, command, got, group, head, user};
use folkmoot_chat::tombstones;

fn begun(from: usize, to: u32) -> World {
    let mut world = World::new();
    world.begin(from, 1, to).expect("begins");
    world
}

#[test]
fn a_group_moves_and_its_log_continues() {
    let mut world = World::new();
    assert_eq!(world.join(1, 2, 1), Got::Seq(2));
    assert_eq!(world.say(1, 2, 2), Got::Seq(3));
    world.begin(1, 1, 2).expect("begins");
    // The group still accepts messages, and the target does not serve it yet.
    assert_eq!(world.say(1, 2, 3), Got::Seq(4));
    world.drive_to_the_end(1);
    assert_eq!(world.phase(1), HomePhase::Gone);
    assert_eq!(world.say(1, 2, 4), Got::Moved(2));
    // The new home knows earlier messages, and appends new ones after them.
    assert_eq!(world.say(2, 2, 3), Got::Again(4));
    assert_eq!(world.say(2, 2, 4), Got::Seq(5));
    assert_eq!(world.log_of(2).len(), 5);
    // The old home keeps only the redirect.
    world.clean(1);
    assert_eq!(world.log_of(1).len(), 0);
    assert_eq!(world.rows(1), 0);
    assert_eq!(world.say(1, 2, 5), Got::Moved(2));
    world.check_replicas();
}

#[test]
fn a_group_moves_on_and_back_and_its_birth_shard_redirects() {
    let mut world = World::new();
    let mut said = 1;
    for (epoch, (from, to)) in (1..).zip([(1, 2), (2, 3), (3, 1), (1, 3)]) {
        world.begin(from, epoch, to).expect("begins");
        world.drive_to_the_end(from);
        world.clean(from);
        said += 1;
        assert_eq!(world.say(to as usize, 1, said), Got::Seq(said));
        if to != 1 {
            assert_eq!(world.say(1, 1, said), Got::Moved(to));
        }
        assert_eq!(world.homes(), [to as usize]);
    }
    assert_eq!(world.log_of(3).len(), 5);
    world.check_replicas();
}

#[test]
fn the_next_home_delivers_the_events_that_are_left() {
    let mut world = World::new();
    let raise = SetApplyVersion {
        version: version::APPLY,
    };
    for n in [1, 2] {
        let raise = Command {
            group: Bytes::new(),
            op: Some(command::Op::SetApplyVersion(raise)),
        };
        world.run(n, vec![raise]);
    }
    assert_eq!(world.say(1, 1, 1), Got::Seq(2));
    let delivered = head(&world.keyspace(1), world.group);
    let position = EventPosition {
        index: delivered.version,
        epoch: delivered.epoch,
        hlc: delivered.hlc,
    };
    let keep = KeepPositions {
        positions: vec![
            KeptPosition {
                consumer: 1,
                position: Some(position),
            },
            // This consumer runs behind the log, and has no entry yet.
            KeptPosition {
                consumer: 1 | folkmoot_wire::hooks::UNREAD_BIT,
                position: Some(EventPosition {
                    index: 1,
                    ..EventPosition::default()
                }),
            },
        ],
        removed: Vec::new(),
    };
    let keep = Command {
        group: Bytes::new(),
        op: Some(command::Op::KeepPositions(keep)),
    };
    world.run(1, vec![keep]);
    assert_eq!(world.say(1, 1, 2), Got::Seq(3));
    assert_eq!(world.say(1, 1, 3), Got::Seq(4));
    world.begin(1, 1, 2).expect("begins");
    world.drive_to_the_end(1);

    let home = world.home(2);
    assert_eq!((home.events_from, home.delayed_events_from), (3, 1));
    let missing = |world: &World, index| {
        let at = Position {
            index,
            generation: 1,
            term: 8,
            hlc: Hlc::from_parts(START_MS + 100_000, 0),
        };
        let (keyspace, group) = (world.keyspace(2), world.group);
        let now = head(&keyspace, group);
        first_missing(&keyspace, &group, &now, Some(&home), Start::After(at)).expect("reads")
    };
    assert_eq!(missing(&world, home.version - 1), Some(3));
    assert_eq!(missing(&world, home.version), None);
}

#[test]
fn a_group_that_is_being_imported_is_not_served() {
    let mut world = begun(1, 2);
    let mut driver = world.driver(1).expect("is under way");
    while world.phase(1) == HomePhase::Leaving {
        world.drive(1, &mut driver, false);
        assert_eq!(world.say(2, 1, 1), Got::Moved(0), "ask where it was born");
    }
}

#[test]
fn a_fenced_group_refuses_changes() {
    let mut world = begun(1, 2);
    let fenced = world.step(1, command::Op::FenceGroup(FenceGroup { epoch: 1 }));
    assert_eq!(fenced.expect("fences").phase(), HomePhase::Fenced);
    let before = head(&world.keyspace(1), world.group);
    assert_eq!(world.say(1, 1, 1), Got::No(Code::Unavailable));
    assert_eq!(world.join(1, 2, 2), Got::No(Code::Unavailable));
    assert_eq!(got(&world.read(1, 1)), Got::No(Code::Unavailable));
    assert_eq!(head(&world.keyspace(1), world.group), before);
}

#[test]
fn an_aborted_move_keeps_the_home() {
    let mut world = begun(1, 2);
    let mut driver = world.driver(1).expect("is under way");
    for _ in 0..3 {
        assert!(world.drive(1, &mut driver, false));
    }
    driver.give_up();
    while world.drive(1, &mut driver, false) {}
    assert_eq!(world.phase(1), HomePhase::Here);
    assert_eq!(world.phase(2), HomePhase::Cancelled);
    assert_eq!(world.say(1, 1, 1), Got::Seq(2));
    // A former leader that continues the move achieves nothing.
    let late = ActivateGroup {
        epoch: 1,
        head: Some(head(&world.keyspace(1), world.group)),
        ..ActivateGroup::default()
    };
    let state = world.step(2, command::Op::ActivateGroup(late));
    assert_eq!(state.expect("answers").phase(), HomePhase::Cancelled);
    assert_eq!(world.homes(), [1]);
    // The next attempt succeeds after the old copy is deleted.
    world.clean(2);
    world.begin(1, 2, 2).expect("begins");
    world.drive_to_the_end(1);
    assert_eq!(world.say(2, 1, 2), Got::Seq(3));
    world.check_replicas();
}

#[test]
fn a_completed_move_cannot_be_aborted() {
    let mut world = begun(1, 2);
    let mut driver = world.driver(1).expect("is under way");
    while world.phase(2) != HomePhase::Here {
        world.drive(1, &mut driver, false);
    }
    let mut other = world.driver(1).expect("is under way still");
    other.give_up();
    while world.drive(1, &mut other, false) {}
    assert_eq!(world.phase(1), HomePhase::Gone);
    assert_eq!(world.phase(2), HomePhase::Here);
}

#[test]
fn a_large_group_moves_in_parts_and_changed_rows_are_sent_again() {
    let mut world = World::new();
    let mut number = 0;
    for who in 2..=250 {
        number += 1;
        world.join(1, who, number);
    }
    for n in 0..600_u64 {
        number += 1;
        world.say(1, 1 + (n % 100) as u8, number);
    }
    world.begin(1, 1, 2).expect("begins");
    let mut driver = world.driver(1).expect("is under way");
    let mut parts = 0;
    while world.phase(1) == HomePhase::Leaving {
        parts += 1;
        number += 1;
        // Each time, a row is added in the range that was already sent.
        let said = world.say(1, 100 + parts, number);
        assert_matches!(said, Got::Seq(_));
        world.drive(1, &mut driver, false);
    }
    assert!(parts > 4, "it took {parts} parts");
    let sent = |world: &World| -> usize {
        let rows = world.proposed.iter().map(|(_, command)| match &command.op {
            Some(command::Op::ImportGroup(import)) => import.rows.len(),
            _ => 0,
        });
        rows.sum()
    };
    let before = sent(&world);
    assert!(before > 300, "{before} rows went ahead");
    while world.drive(1, &mut driver, false) {}
    assert_eq!(world.phase(2), HomePhase::Here);
    assert_eq!(world.log_of(2).len() as u64, number + 1);
    assert_eq!(world.rows(2), world.rows(1));
    let again = sent(&world) - before;
    assert!((1..before).contains(&again), "{again} rows came again");
    world.check_replicas();
}

#[test]
fn entries_that_do_not_continue_the_log_are_refused() {
    let mut world = World::new();
    for number in 1..4 {
        world.say(1, 1, number);
    }
    world.begin(1, 1, 2).expect("begins");
    let keyspace = world.keyspace(1);
    let whole = head(&keyspace, world.group);
    let entries = log::read_entries(&keyspace, &world.group, 0, 0, 9, usize::MAX).expect("reads");
    let import = |entry: SealedEntry| {
        let entry = ImportEntry {
            entry: Some(entry),
            ..ImportEntry::default()
        };
        command::Op::ImportGroup(ImportGroup {
            epoch: 1,
            from_shard: 1,
            entries: vec![entry],
            ..ImportGroup::default()
        })
    };
    // An entry after a gap, and a changed entry.
    let gap = world.step(2, import(entries[2].1.clone()));
    assert_eq!(gap.expect_err("is refused").code, Code::Invalid);
    let mut changed = entries[0].1.clone();
    changed.body = Bytes::from_static(b"something else");
    let changed = world.step(2, import(changed));
    assert_eq!(changed.expect_err("is refused").code, Code::Invalid);
    // An erased entry is valid too.
    let erased = world.step(2, import(entries[0].1.erased()));
    assert_eq!(erased.expect("is taken").held, 1);
    // The copy is not complete, so it cannot become the home.
    let activate = ActivateGroup {
        epoch: 1,
        head: Some(whole),
        ..ActivateGroup::default()
    };
    let early = world.step(2, command::Op::ActivateGroup(activate));
    assert_eq!(early.expect_err("is refused").code, Code::NotHere);
}

#[test]
fn impossible_moves_are_refused() {
    let mut world = World::new();
    let refused = |world: &mut World, epoch, to| {
        let refused = world.begin(1, epoch, to);
        refused.expect_err("is refused").code
    };
    assert_eq!(refused(&mut world, 1, 1), Code::Invalid, "to where it is");
    assert_eq!(refused(&mut world, 1, 0), Code::Invalid, "to no shard");
    assert_eq!(refused(&mut world, 2, 2), Code::Invalid, "in a later epoch");
    let moving = std::mem::replace(&mut world.group, group(9));
    assert_eq!(refused(&mut world, 1, 2), Code::NotFound, "what is not");
    world.group = UserId::self_group(&user(1));
    assert_eq!(refused(&mut world, 1, 2), Code::Invalid, "a user's own");
    world.group = moving;
    world.begin(1, 1, 2).expect("begins");
    assert_eq!(refused(&mut world, 1, 3), Code::Invalid, "what moves");
}

/// A join at the old home is still being delivered. A later leave at the new
/// home must not be overtaken by it.
#[test]
fn a_group_moves_after_its_deliveries_have_arrived() {
    let mut world = World::new();
    world.begin(1, 1, 2).expect("begins");
    let mut driver = world.driver(1).expect("a move is under way");
    let waits = |world: &World, driver: &mut Rehoming| {
        let (keyspace, home) = (world.keyspace(1), world.home(1));
        driver.next(&keyspace, &home).expect("reads") == Next::Wait
    };
    while !waits(&world, &mut driver) {
        assert!(world.drive(1, &mut driver, false));
    }
    assert!(waits(&world, &mut driver), "for as long as it takes");
    assert_eq!(world.phase(1), HomePhase::Leaving);
    world.deliver(1);
    while world.phase(1) == HomePhase::Leaving {
        assert!(world.drive(1, &mut driver, false));
    }
    world.drive_to_the_end(1);
    assert_eq!(world.homes(), [2]);
}

/// The new home may already have the row and would keep it, so the digests
/// would never match.
#[test]
fn a_group_that_is_leaving_keeps_its_tombstones() {
    let mut world = World::new();
    let version = version::APPLY;
    let raise = Command {
        group: Bytes::new(),
        op: Some(command::Op::SetApplyVersion(SetApplyVersion { version })),
    };
    for n in 1..=3 {
        world.run(n, vec![raise.clone()]);
    }
    world.join(1, 2, 1);
    let leave = append(user(2), Kind::Leave, START_MS, 2);
    world.run(1, vec![command(world.group, leave)]);
    let keys = [RowKey::Member(user(2))];
    let found = tombstones(&world.keyspace(1), &world.group, &keys).expect("reads");
    assert_eq!(found.rows.len(), 1);
    let collect = Command {
        group: world.group.to_bytes(),
        op: Some(command::Op::Collect(CollectRows {
            rows: found.rows,
            ..CollectRows::default()
        })),
    };
    world.begin(1, 1, 2).expect("begins");
    let mut driver = world.driver(1).expect("is under way");
    while world.phase(1) == HomePhase::Leaving {
        world.drive(1, &mut driver, false);
        if world.rows(2) > 0 {
            world.run(1, vec![collect.clone()]);
        }
    }
    while world.drive(1, &mut driver, false) {}
    assert_eq!(world.phase(2), HomePhase::Here);
}

/// Shard 1 has the messages 2 to `last`, and has archived those up to `archived`.
fn with_archive(archived: u64, last: u64) -> World {
    let mut world = World::new();
    for n in 1..=3 {
        let raise = Command {
            group: Bytes::new(),
            op: Some(command::Op::SetApplyVersion(SetApplyVersion {
                version: version::APPLY,
            })),
        };
        world.run(n, vec![raise]);
    }
    for seq in 2..=last {
        assert_eq!(world.say(1, 1, seq), Got::Seq(seq));
    }
    world.archive(archived);
    world
}

#[test]
fn a_group_moves_without_its_archived_entries() {
    let mut world = with_archive(3, 5);
    world.begin(1, 1, 2).expect("begins");
    world.drive_to_the_end(1);
    assert_eq!(world.say(2, 1, 6), Got::Seq(6));
    let moved = head(&world.keyspace(2), world.group);
    assert_eq!((moved.floor_seq(), moved.seq_before_stored()), (0, 3));
    world.check_replicas();
}

/// The records fill three pages, of which the last has no archived entry.
#[test]
fn later_homes_recognise_a_retry_of_an_entry_that_has_left_the_store() {
    let (archived, last) = (1_500, 2_100);
    let mut world = with_archive(archived, last);
    for (epoch, from, to) in [(1, 1, 2), (2, 2, 3)] {
        world.begin(from, epoch, to).expect("begins");
        let mut driver = world.driver(from).expect("is under way");
        let mut is_lost = false;
        while world.phase(from) == HomePhase::Leaving {
            is_lost = !is_lost;
            world.drive(from, &mut driver, is_lost);
        }
        // With another leader.
        world.drive_to_the_end(from);
        world.clean(from);
        for seq in 2..=last {
            assert_eq!(world.say(to as usize, 1, seq), Got::Again(seq));
        }
    }
    assert_eq!(world.say(3, 1, last + 1), Got::Seq(last + 1));
    world.check_replicas();
}

#[test]
fn later_homes_repeat_the_refusals_from_before_and_during_a_move() {
    let mut world = World::new();
    for n in 1..=3 {
        let version = version::APPLY_18;
        let raise = Command {
            group: Bytes::new(),
            op: Some(command::Op::SetApplyVersion(SetApplyVersion { version })),
        };
        world.run(n, vec![raise]);
    }
    // User 2 is no member yet.
    let refusal = world.say(1, 2, 100);
    assert_matches!(refusal, Got::No(_));
    world.begin(1, 1, 2).expect("begins");
    let (mut driver, mut first) = (world.driver(1).expect("is under way"), 100);
    while world.phase(1) == HomePhase::Leaving {
        // Each id lies before those that the move has copied.
        first -= 1;
        assert_eq!(world.say(1, 2, first), refusal);
        world.drive(1, &mut driver, false);
    }
    // With another leader.
    world.drive_to_the_end(1);
    assert_eq!(world.join(2, 2, 200), Got::Seq(2));
    world.begin(2, 2, 3).expect("begins");
    world.drive_to_the_end(2);
    for number in first..=100 {
        assert_eq!(world.say(3, 2, number), refusal);
    }
    assert_eq!(world.say(3, 2, 101), Got::Seq(3));
    world.check_replicas();
}

#[test]
fn the_replacement_of_a_lost_birth_shard_learns_where_a_group_is() {
    let mut world = begun(1, 2);
    world.drive_to_the_end(1);
    let record = world.record(2).expect("the group has arrived");
    let announced = announcement(&record, ShardId(2), ShardId(1)).expect("this is the home");
    for (mut birth, version, answer) in [
        (World::empty(), version::APPLY_17, Got::No(Code::NotFound)),
        (World::empty(), version::APPLY_18, Got::Moved(2)),
        // A group that is at home in its birth shard stays there.
        (World::new(), version::APPLY_18, Got::Seq(2)),
    ] {
        let raise = Command {
            group: Bytes::new(),
            op: Some(command::Op::SetApplyVersion(SetApplyVersion { version })),
        };
        birth.run(1, vec![raise, announced.clone()]);
        assert_eq!(birth.say(1, 1, 1), answer);
        birth.check_replicas();
    }
}
