//! What a reply writes in a large group. It is here because these tests use an optimised apply.

use folkmoot_chat::testing::{self, Got, Home};
use folkmoot_storage::{Batch, Op, Table, keys};
use folkmoot_wire::proto::{Append, Command, CreateBody, Kind, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{RegionId, Slot, UserId, version};

const MEMBERS: u32 = 100_000;
const FOLLOWERS: u32 = 400;

fn member(number: u32) -> UserId {
    let mut unique = [0; 11];
    unique[..4].copy_from_slice(&number.to_be_bytes());
    UserId::new(RegionId(1), Slot(1), unique)
}

fn reply(home: &mut Home, number: u32, root: u64) -> Command {
    let append = Append {
        thread: root,
        ..home.fresh(member(number), Kind::Message)
    };
    testing::command(testing::group(1), append)
}

#[test]
fn a_plain_reply_of_a_follower_writes_one_row() {
    let (mut home, group) = (Home::at(version::APPLY_12), testing::group(1));
    home.raise(version::APPLY);
    let body = CreateBody {
        threads_apart: true,
        member_cap: MEMBERS,
        ..testing::open_body()
    };
    home.create(group, member(0), body);
    for numbers in (1..MEMBERS).collect::<Vec<_>>().chunks(1_000) {
        let join = |number: &u32| {
            let append = Append {
                body: "".into(),
                ..home.fresh(member(*number), Kind::Join)
            };
            testing::command(group, append)
        };
        let joins = numbers.iter().map(join).collect();
        home.run(joins);
    }
    assert_eq!(home.group_value(group).member_count, MEMBERS);
    let Got::Seq(root) = home.say(group, member(0)) else {
        panic!("the first message was refused");
    };
    let replies = (1..FOLLOWERS).map(|number| reply(&mut home, number, root));
    let replies = replies.collect();
    home.run(replies);
    let Some(row::Value::Followers(followers)) = home.row(group, RowKey::Followers(root)) else {
        panic!("the thread has no followers");
    };
    assert_eq!(followers.users.len(), FOLLOWERS as usize);

    let commands = vec![reply(&mut home, 7, root)];
    let (payload, mut batch) = (testing::payload(home.ms, commands), Batch::new());
    let at = testing::at(home.index + 1);
    home.apply.apply(at, &payload, &mut batch).unwrap();
    let row_key = |op: Op| match op {
        Op::Put { table, key, .. } | Op::Delete { table, key } if table == Table::Rows => Some(key),
        _ => None,
    };
    let written: Vec<_> = batch.into_iter().filter_map(row_key).collect();
    let followed = keys::rows::key(&group, &RowKey::Followed(member(7)));
    assert_eq!(written, [followed]);
}
