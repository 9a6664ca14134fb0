use std::assert_matches;

use folkmoot_crdt::note::Note;
use folkmoot_wire::proto::{
    Append, Command, CreateBody, EditNote, Kind, MuteBody, NoteValue, RemoveNote, RestartNote,
    Role, RoleBody, WriteNote, command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, RegionId, Slot, UserId, limits, version};

use crate::testing::{Got, Home, check_laws, got, group, open_body, rows_of, user};

/// A group of user 1, with the members 2 and 3.
fn home() -> Home {
    let mut home = Home::at(version::APPLY_15);
    home.open_group(group(1), user(1), &[user(2), user(3)]);
    home
}

fn value(home: &Home, id: u64) -> NoteValue {
    match home.row(group(1), RowKey::Note(id)) {
        Some(row::Value::Note(value)) => value,
        _ => NoteValue::default(),
    }
}

fn text(home: &Home, id: u64) -> String {
    Note::load(&value(home, id).changes).unwrap().text()
}

/// The write with this `number`, which puts a text in front of the note as it is now.
fn prepend(home: &Home, id: u64, number: u64, text: &str) -> WriteNote {
    let value = value(home, id);
    let mut note = Note::load(&value.changes).unwrap();
    let change = note.splice(&number.to_be_bytes(), (0, 0), text).unwrap();
    WriteNote {
        id,
        generation: value.generation,
        changes: vec![change.unwrap().into()],
        write: number,
        ..WriteNote::default()
    }
}

fn edit(by: UserId, write: &WriteNote) -> command::Op {
    command::Op::EditNote(EditNote {
        user: by.to_bytes(),
        write: Some(write.clone()),
    })
}

fn send(home: &mut Home, by: UserId, write: &WriteNote) -> Got {
    got(&home.quiet(Some(group(1)), edit(by, write)))
}

fn write(home: &mut Home, by: u8, id: u64, text: &str) -> Got {
    let write = prepend(home, id, home.index, text);
    send(home, user(by), &write)
}

fn remove(home: &mut Home, by: u8, id: u64) -> Got {
    let user = user(by).to_bytes();
    let remove = command::Op::RemoveNote(RemoveNote {
        user,
        id,
        hold_check: None,
    });
    got(&home.quiet(Some(group(1)), remove))
}

#[test]
fn members_who_may_post_write_and_no_entry_results() {
    let mut home = home();
    assert_eq!(write(&mut home, 2, 7, "\nShopping\nmilk"), Got::Done);
    assert_eq!(write(&mut home, 3, 7, "Our"), Got::Done);
    let note = value(&home, 7);
    assert_eq!((&*note.title, &*note.preview), ("Our", "Shopping\nmilk"));
    assert_eq!(note.writers[0].user, user(3).to_bytes());
    assert_eq!(home.head(group(1)).seq, 3);

    assert_eq!(write(&mut home, 9, 7, "x"), Got::No(Code::NotFound));
    let mute = MuteBody {
        until_ms: u64::MAX,
        reason: String::new(),
    };
    home.act(group(1), Kind::Mute, user(1), user(2), &mute);
    assert_eq!(write(&mut home, 2, 7, "x"), Got::No(Code::Muted));
    let role = Role::ReadOnly as u32;
    home.act(group(1), Kind::Role, user(1), user(3), &RoleBody { role });
    assert_eq!(write(&mut home, 3, 7, "x"), Got::No(Code::Forbidden));
    assert_eq!(value(&home, 7), note);
    check_laws(&*home.store);
}

#[test]
fn notes_wait_for_the_upgrade() {
    let mut home = Home::at(version::APPLY_15 - 1);
    home.open_group(group(1), user(1), &[]);
    assert_eq!(write(&mut home, 1, 7, "x"), Got::No(Code::UnknownRequest));
}

#[test]
fn a_repeated_write_counts_once_also_in_the_next_generation() {
    let mut home = home();
    write(&mut home, 1, 7, "end");
    let (accepted, late) = (prepend(&home, 7, 500, "a"), prepend(&home, 7, 501, "b"));
    assert_eq!(send(&mut home, user(2), &accepted), Got::Done);
    // Long ids of authors fill the history quickly.
    for number in [200, 201] {
        let mut note = Note::load(&value(&home, 7).changes).unwrap();
        let change = note.splice(&vec![number; 25_000], (0, 0), "c").unwrap();
        let large = WriteNote {
            changes: vec![change.unwrap().into()],
            ..prepend(&home, 7, number.into(), "c")
        };
        assert_eq!(send(&mut home, user(1), &large), Got::Done);
    }
    write(&mut home, 1, 7, "d");
    let note = value(&home, 7);
    assert_eq!(note.generation, 2);
    assert_eq!(send(&mut home, user(2), &accepted), Got::Done);
    assert_eq!(send(&mut home, user(3), &late), Got::No(Code::Conflict));
    assert_eq!((value(&home, 7), &*text(&home, 7)), (note, "dccaend"));
}

#[test]
fn a_group_has_a_limited_number_of_notes_and_of_deleted_ones() {
    let mut home = home();
    let most = limits::NOTES as u64;
    for id in 0..most {
        assert_eq!(write(&mut home, 2, id, "x"), Got::Done);
    }
    assert_eq!(write(&mut home, 2, most, "x"), Got::No(Code::TooLarge));
    assert_eq!(remove(&mut home, 3, 0), Got::No(Code::Forbidden));
    let before = rows_of(&*home.store, group(1)).len();
    for id in 0..2 * most {
        assert_eq!(remove(&mut home, 1 + id as u8 % 2, id), Got::Done);
        assert_eq!(write(&mut home, 2, id, "x"), Got::No(Code::TargetNotFound));
        assert_eq!(write(&mut home, 2, id + most, "x"), Got::Done);
    }
    assert!(rows_of(&*home.store, group(1)).len() <= before + limits::NOTES);
    check_laws(&*home.store);
}

#[test]
fn a_thousand_writers_take_turns_and_the_group_stays_responsive() {
    let mut home = Home::at(version::APPLY_15);
    let large = CreateBody {
        member_cap: 1_001,
        ..open_body()
    };
    home.create(group(1), user(1), large);
    write(&mut home, 1, 7, ".");
    let writers = (1..=1_000).map(|n| UserId::new(RegionId(1), Slot(n), [0; 11]));
    let mut waiting: Vec<(UserId, WriteNote)> = Vec::new();
    for (number, writer) in (10_000..).zip(writers) {
        let join = Append {
            body: Default::default(),
            ..home.fresh(writer, Kind::Join)
        };
        home.one(group(1), join);
        waiting.push((writer, prepend(&home, 7, number, "x")));
    }
    // All write in the same moment. Only a burst of them makes the voters load the document.
    let commands = waiting.iter().map(|(writer, write)| Command {
        group: group(1).to_bytes(),
        op: Some(edit(*writer, write)),
    });
    let answers: Vec<Got> = home.run(commands.collect()).iter().map(got).collect();
    let accepted = answers.iter().filter(|got| **got == Got::Done).count();
    let busy = answers.iter().filter(|got| **got == Got::No(Code::Busy));
    assert_eq!(accepted + busy.count(), 1_000);
    assert!((20..=101).contains(&accepted), "{accepted}");
    assert_eq!(text(&home, 7), format!("{}.", "x".repeat(accepted)));
    assert_matches!(home.say(group(1), user(1)), Got::Seq(_));

    home.ms += 2 * limits::NOTE_BURST_MS;
    let (writer, write) = &waiting[999];
    assert_eq!(send(&mut home, *writer, write), Got::Done);
    assert_eq!(text(&home, 7).len(), accepted + 2);
    assert_eq!(value(&home, 7).writers.len(), limits::NOTE_WRITERS);
    // The export of a writer whom the note no longer names must have it too.
    assert!(value(&home, 7).may_be_also_by(&user(200).to_bytes()));
}

/// User 2 replaces the whole text, a second after the last command.
fn overwrite(home: &mut Home, id: u64, new: &str) {
    home.ms += 1_000;
    let mut note = Note::load(&value(home, id).changes).unwrap();
    let all = (0, note.text().chars().count());
    let change = note.splice(&home.index.to_be_bytes(), all, new).unwrap();
    let write = WriteNote {
        id,
        generation: value(home, id).generation,
        changes: vec![change.unwrap().into()],
        write: home.index,
        ..WriteNote::default()
    };
    assert_eq!(send(home, user(2), &write), Got::Done);
}

fn versions(home: &Home, id: u64) -> Vec<String> {
    match home.row(group(1), RowKey::NoteVersions(id)) {
        Some(row::Value::NoteVersions(row)) => row.versions.into_iter().map(|v| v.text).collect(),
        _ => Vec::new(),
    }
}

#[test]
fn each_large_deletion_leaves_a_version_and_corrections_one_in_a_minute() {
    let mut home = home();
    overwrite(&mut home, 7, "before the upgrade");
    overwrite(&mut home, 7, "Plan");
    assert_eq!(value(&home, 7).first_write, None);
    home.raise(version::APPLY_16);
    for text in ["Plan A", "Plan B", "Plan C", "Plan C: six rooms", "", "tea"] {
        overwrite(&mut home, 7, text);
    }
    home.ms += 60_000;
    overwrite(&mut home, 7, "te");
    assert_eq!(versions(&home, 7), ["tea", "Plan C: six rooms", "Plan A"]);

    assert_eq!(remove(&mut home, 2, 7), Got::Done);
    assert!(versions(&home, 7).is_empty());
    for id in 100..=100 + limits::NOTES as u64 {
        overwrite(&mut home, id, "x");
        remove(&mut home, 2, id);
    }
    assert_eq!(home.row(group(1), RowKey::NoteVersions(7)), None);
    check_laws(&*home.store);
}

#[test]
fn a_wiped_text_outlasts_generations_and_a_flood_of_versions() {
    let mut home = home();
    home.raise(version::APPLY_16);
    let plan = "Plan\nthe budget is 4,000 for the rooms".to_owned();
    overwrite(&mut home, 7, "a first thought");
    overwrite(&mut home, 7, &plan);
    home.ms += 3_600_000;
    for (rounds, length) in [(limits::NOTE_VERSIONS + 5, 3), (12, 2_600)] {
        for round in 0..rounds {
            overwrite(&mut home, 7, &format!("{round}🍵").repeat(length));
        }
        let kept = versions(&home, 7);
        assert!(kept.contains(&plan));
        assert!(kept.len() <= limits::NOTE_VERSIONS);
        assert!(kept.concat().len() <= limits::NOTE_VERSIONS_BYTES);
    }
    assert!(value(&home, 7).generation > 2);
}

#[test]
fn a_history_from_before_the_upgrade_restarts_once_and_only_for_a_later_member() {
    let mut home = Home::at(version::APPLY_15);
    let hiding = CreateBody {
        history_from_join: true,
        ..open_body()
    };
    home.create(group(1), user(2), hiding);
    overwrite(&mut home, 7, "secret");
    overwrite(&mut home, 7, "Plan");
    let join = Append {
        body: Default::default(),
        ..home.fresh(user(3), Kind::Join)
    };
    home.one(group(1), join);
    let restart = |home: &mut Home, by| {
        let user = user(by).to_bytes();
        let restart = command::Op::RestartNote(RestartNote { user, id: 7 });
        (
            got(&home.quiet(Some(group(1)), restart)),
            value(home, 7).generation,
        )
    };
    assert_eq!(restart(&mut home, 3), (Got::No(Code::UnknownRequest), 1));
    home.raise(version::APPLY_16);
    overwrite(&mut home, 7, "Plan B");
    assert_eq!(restart(&mut home, 9), (Got::No(Code::NotFound), 1));
    assert_eq!(restart(&mut home, 2), (Got::Done, 1));
    assert_eq!(restart(&mut home, 3), (Got::Done, 2));
    assert_eq!(restart(&mut home, 3), (Got::Done, 2));
    assert_eq!(text(&home, 7), "Plan B");
    check_laws(&*home.store);
}
