use std::sync::Arc;

use folkmoot_storage::{Batch, Store};
use folkmoot_wire::ShardId;
use folkmoot_wire::proto::{KeepPositions, KeptPosition, Kind, SplitOff, command};

use super::{Position, Start, first_missing, kept_positions};
use crate::At;
use crate::testing::{Got, Home, SHARD, append, at, command, got, group, payload, user};

fn home() -> Home {
    let mut home = Home::new();
    home.open_group(group(1), user(1), &[]);
    home
}

fn missing(home: &Home, start: Start) -> Option<u64> {
    let (group, head) = (group(1), home.head(group(1)));
    first_missing(&*home.store, &group, &head, None, start).expect("reads")
}

fn after(at: Position) -> Start {
    Start::After(at)
}

fn keep(home: &mut Home, consumer: u32, at: Position) {
    let position = KeptPosition {
        consumer,
        position: Some(at.into()),
    };
    let keep = KeepPositions {
        positions: vec![position],
        removed: Vec::new(),
    };
    home.quiet(None, command::Op::KeepPositions(keep));
}

#[test]
fn a_consumer_continues_after_its_position() {
    let mut home = home();
    let mut positions = Vec::new();
    for seq in 2..40 {
        assert_eq!(home.say(group(1), user(1)), Got::Seq(seq));
        positions.push((seq, home.apply.position()));
    }
    for (seq, at) in positions {
        let next = (seq < 39).then_some(seq + 1);
        assert_eq!(missing(&home, after(at)), next, "{at:?}");
    }
    assert_eq!(missing(&home, after(Position::default())), Some(1));
    let now = home.ms;
    assert_eq!(missing(&home, Start::Since(now)), Some(39));
    assert_eq!(missing(&home, Start::Since(now + 1)), None);
}

#[test]
fn no_entry_is_missed_after_a_leader_whose_clock_was_ahead() {
    let mut home = home();
    home.say(group(1), user(1));
    let before = home.apply.position();
    // The next leader proposes with earlier stamps.
    let (mut batch, ms) = (Batch::new(), home.ms - 5_000);
    let append = append(user(1), Kind::Message, ms, 99);
    let next = At {
        term: before.term + 1,
        ..at(home.index + 1)
    };
    let said = payload(ms, vec![command(group(1), append)]);
    let applied = home.apply.apply(next, &said, &mut batch);
    assert_eq!(got(&applied.expect("applies").0[0]), Got::Seq(3));
    home.store.write(batch).expect("writes");
    assert_eq!(missing(&home, after(before)), Some(3));
    assert_eq!(missing(&home, after(home.apply.position())), None);
}

#[test]
fn deleted_entries_are_reported() {
    let mut home = home();
    let before = home.apply.position();
    for _ in 0..9 {
        home.say(group(1), user(1));
    }
    home.prune(group(1), 4);
    assert_eq!(missing(&home, after(before)), Some(4));
}

#[test]
fn a_position_never_goes_back_and_a_new_shard_gets_it() {
    let mut home = home();
    let early = home.apply.position();
    home.say(group(1), user(1));
    let late = home.apply.position();
    keep(&mut home, 7, late);
    keep(&mut home, 7, early);
    keep(&mut home, 8, early);
    let kept = vec![(7, late), (8, early)];
    let store = Arc::clone(&home.store);
    let positions = |shard| kept_positions(&*store, shard).expect("reads");
    assert_eq!(positions(SHARD), kept);
    let split = SplitOff {
        from: 2_000,
        shard: 9,
    };
    home.quiet(None, command::Op::SplitOff(split));
    let remove = KeepPositions {
        positions: Vec::new(),
        removed: vec![7],
    };
    home.quiet(None, command::Op::KeepPositions(remove));
    assert_eq!(positions(SHARD), kept[1..]);
    assert_eq!(positions(ShardId(9)), kept);
}
