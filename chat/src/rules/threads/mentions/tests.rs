use folkmoot_wire::proto::{FollowedValue, Kind, command, row};

use super::*;
use crate::testing::{Got, Home, got, group, open_body, user};

/// User 1 owns a group with user 2, and mentions them, the outsider 3 and all members `times` times.
fn mentioned(apply_version: u32, times: usize) -> Home {
    let mut home = Home::at(apply_version);
    home.create(group(1), user(1), open_body());
    home.join(group(1), user(2));
    for _ in 0..times {
        let mut append = home.fresh(user(1), Kind::Message);
        append.mentions = [1, 2, 3].map(|who| user(who).to_bytes()).into();
        append.mentions_all = true;
        home.one(group(1), append);
    }
    home
}

fn followed(home: &Home, who: u8) -> Option<FollowedValue> {
    let found = home.row(group(1), RowKey::Followed(user(who)));
    found.and_then(row::Value::content)
}

fn read_all(home: &mut Home, who: u8) -> Got {
    let mark = ReadMentions {
        user: user(who).to_bytes(),
        seqs: Vec::new(),
        up_to: u64::MAX,
    };
    got(&home.quiet(Some(group(1)), command::Op::ReadMentions(mark)))
}

#[test]
fn the_lists_are_bounded_and_only_for_other_members() {
    let mut home = mentioned(version::APPLY_18, MENTIONS_KEPT + 1);
    let row = followed(&home, 2).unwrap();
    assert_eq!(row.unread_mentions.len(), MENTIONS_KEPT);
    assert_eq!((row.first_mention, row.unread_mentions[0].seq), (3, 4));
    assert_eq!((followed(&home, 1), followed(&home, 3)), (None, None));

    read_all(&mut home, 2);
    let row = followed(&home, 2).unwrap();
    assert!(row.unread_mentions.is_empty());
    assert_eq!(row.read_of_all.len(), MENTIONS_OF_ALL);
    read_all(&mut home, 2);
    assert_eq!(followed(&home, 2), Some(row), "a repetition");
    read_all(&mut home, 3);
    assert_eq!(followed(&home, 3), None);
}

#[test]
fn a_member_who_leaves_keeps_no_mentions() {
    let mut home = mentioned(version::APPLY_18, 1);
    let leave = home.fresh(user(2), Kind::Leave);
    assert_eq!(home.one(group(1), leave), Got::Seq(4));
    assert!(followed(&home, 2).unwrap().unread_mentions.is_empty());
}

#[test]
fn an_older_apply_version_lists_nothing() {
    let home = mentioned(version::APPLY_17, 1);
    assert_eq!(followed(&home, 2), None);
    assert_eq!(home.row(group(1), RowKey::MentionsOfAll), None);
}
