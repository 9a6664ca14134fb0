//! Tombstones are deleted on request, and only then.

use std::assert_matches;

use folkmoot_wire::proto::{
    CollectRows, Command, CursorBatch, CursorChange, Done, GroupPush, Kind, MemberSelf,
    MemberStatus, MuteBody, SelfRowChange, SelfRows, command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, UserId, version};

use crate::pending;
use crate::testing::{Got, Home, SHARD, check_laws, got, group, user};

/// A group with four members. The third one posted and then left.
fn left() -> Home {
    let mut home = Home::at(version::APPLY_12);
    home.open_group(group(1), user(1), &[user(2), user(3), user(4)]);
    assert_eq!(home.say(group(1), user(3)), Got::Seq(5));
    assert_eq!(leave(&mut home, user(3)), Got::Seq(6));
    home
}

fn leave(home: &mut Home, who: UserId) -> Got {
    let append = home.fresh(who, Kind::Leave);
    home.one(group(1), append)
}

fn collect(home: &mut Home) -> Vec<GroupPush> {
    let command = home.collectable(group(1));
    assert_eq!(got(&home.run(vec![command])[0]), Got::Done);
    check_laws(&*home.store);
    std::mem::take(&mut home.pushes)
}

fn has(home: &Home, who: UserId) -> (bool, bool) {
    let has = |key| home.row(group(1), key).is_some();
    (has(RowKey::Member(who)), has(RowKey::Cursor(who)))
}

#[test]
fn the_rows_of_a_former_member_are_deleted() {
    let mut home = left();
    let (before, count) = (home.head(group(1)), home.group_value(group(1)).member_count);
    assert_eq!((before.tombstones, has(&home, user(3))), (0, (true, true)));
    let pushes = collect(&mut home);
    let head = home.head(group(1));
    assert_eq!(has(&home, user(3)), (false, false));
    assert_eq!(head.rows_count, before.rows_count - 2);
    assert_eq!((head.seq, head.tombstones), (before.seq, head.version));
    let gone: Vec<_> = pushes[0].gone.iter().map(|gone| gone.seq).collect();
    assert_eq!(gone, [6, 5], "the member's row and the cursor's");
    assert_eq!(home.group_value(group(1)).member_count, count);
    // The second time, there is nothing to delete.
    assert!(collect(&mut home).is_empty());
    assert_eq!(home.head(group(1)), head);
}

#[test]
fn a_deleted_member_is_an_outsider_and_joins_like_a_new_one() {
    let mut home = left();
    collect(&mut home);
    assert_eq!(home.say(group(1), user(3)), Got::No(Code::NotFound));
    assert_eq!(leave(&mut home, user(3)), Got::No(Code::NotFound));
    // An edge wrote this before the departure, but it arrives only now.
    let own = MemberSelf {
        hlc: home.head(group(1)).hlc - 1,
        node: 2,
        pinned: true,
        ..MemberSelf::default()
    };
    let changes = vec![SelfRowChange {
        user: user(3).to_bytes(),
        self_: Some(own),
    }];
    home.quiet(Some(group(1)), command::Op::SelfRows(SelfRows { changes }));
    let changes = vec![CursorChange {
        user: user(3).to_bytes(),
        seq: 5,
        ..CursorChange::default()
    }];
    let cursors = command::Op::Cursors(CursorBatch { changes });
    home.quiet(Some(group(1)), cursors);
    assert_eq!(has(&home, user(3)), (false, false));
    assert_eq!(home.join(group(1), user(3)), Got::Seq(7));
    assert_eq!(home.say(group(1), user(3)), Got::Seq(8));
    assert_eq!(has(&home, user(3)), (true, true));
    assert_eq!(home.group_value(group(1)).member_count, 4);
    check_laws(&*home.store);
}

#[test]
fn bans_and_running_mutes_are_not_deleted() {
    let mut home = left();
    let ban = home.act(group(1), Kind::Ban, user(1), user(2), &Done {});
    assert_matches!(ban, Got::Seq(_));
    let until_ms = home.ms + 100;
    home.act(
        group(1),
        Kind::Mute,
        user(1),
        user(4),
        &MuteBody {
            until_ms,
            reason: String::new(),
        },
    );
    leave(&mut home, user(4));
    collect(&mut home);
    assert!(has(&home, user(2)).0 && has(&home, user(4)).0);
    let status = home.member(group(1), user(2)).authority;
    assert_eq!(status.expect("authority").status(), MemberStatus::Banned);
    home.ms += 200;
    home.say(group(1), user(1));
    collect(&mut home);
    assert!(has(&home, user(2)).0 && !has(&home, user(4)).0);
    // A user whose ban was lifted, and who has not joined, counts as left.
    home.act(group(1), Kind::Unban, user(1), user(2), &Done {});
    collect(&mut home);
    assert!(!has(&home, user(2)).0);
}

/// Anything can change between the selection of the rows and the command.
#[test]
fn rows_that_changed_since_the_proposal_stay() {
    let mut home = left();
    let asked = home.collectable(group(1));
    assert_matches!(home.join(group(1), user(3)), Got::Seq(_));
    home.run(vec![asked.clone()]);
    assert_eq!(has(&home, user(3)), (true, true));
    // The user leaves again, which is another departure.
    leave(&mut home, user(3));
    home.run(vec![asked]);
    assert_eq!(has(&home, user(3)), (true, true));
    // Rows that are not tombstones stay too.
    let all = [
        RowKey::Group,
        RowKey::Profile,
        RowKey::Member(user(1)),
        RowKey::Cursor(user(3)),
    ];
    let rows = all.map(|key| folkmoot_wire::proto::Tombstone {
        key: key.to_bytes(),
        seq: 5,
        quiet: 0,
    });
    let before = home.head(group(1)).rows_count;
    let rows = rows.to_vec();
    let collect = CollectRows {
        rows,
        ..CollectRows::default()
    };
    home.quiet(Some(group(1)), command::Op::Collect(collect));
    assert_eq!(home.head(group(1)).rows_count, before);
}

#[test]
fn the_row_of_a_group_removed_from_a_list_is_deleted() {
    let mut home = left();
    let own = user(3).self_group();
    let deliveries = pending(&*home.store, SHARD, 0, 100).expect("reads");
    let commands: Vec<Command> = deliveries.into_iter().map(|p| p.command).collect();
    home.run(commands.clone());
    let listed = |home: &Home| match home.row(own, RowKey::Listed(group(1))) {
        Some(row::Value::Listed(value)) => Some(value.listed),
        _ => None,
    };
    assert_eq!(listed(&home), Some(false));
    let collect = home.collectable(own);
    home.run(vec![collect]);
    assert_eq!(listed(&home), None);
    // A repeated delivery must not restore the row.
    home.run(commands);
    assert_eq!(listed(&home), None);
    check_laws(&*home.store);
}
