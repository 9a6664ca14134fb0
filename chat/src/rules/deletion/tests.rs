use folkmoot_wire::limits::retention::CUT_ROWS;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::cut_log::Step;
use folkmoot_wire::proto::{
    CreateBody, CutLog, DeleteGroup, Kind, MemberStatus, RetentionLimits, Role, SetGroupKey,
};
use folkmoot_wire::{Code, RegionId, Slot, UserId, version};

use crate::cut_plan::{Plan, Planner};
use crate::testing::{Got, Home, check_laws, got, group, open_body, rows_of, user};

/// A group with two members and three entries.
fn home() -> Home {
    let mut home = Home::at(version::APPLY_18);
    home.open_group(group(1), user(1), &[user(2)]);
    assert_eq!(home.say(group(1), user(2)), Got::Seq(3));
    home
}

fn run(home: &mut Home, op: Op) -> Got {
    got(&home.quiet(Some(group(1)), op))
}

fn delete(home: &mut Home) -> Got {
    run(home, Op::DeleteGroup(DeleteGroup::default()))
}

fn set_key(home: &mut Home, key: &str) -> Got {
    run(home, Op::SetGroupKey(SetGroupKey { key: key.into() }))
}

fn step(home: &mut Home, limits: RetentionLimits, step: Step) -> Got {
    let cut = CutLog {
        meta_version: 0,
        limits: Some(limits),
        step: Some(step),
    };
    run(home, Op::CutLog(cut))
}

/// Does what the leader would do now, and returns the number of steps. `owed` is the first entry
/// that a hook lacks.
fn cut(home: &mut Home, limits: RetentionLimits, owed: Option<u64>) -> usize {
    for steps in 0..20 {
        let head = home.head(group(1));
        let planner = Planner::new(&*home.store, group(1), &head, limits, home.ms).expect("reads");
        let plan = planner.plan(|| Ok(owed)).expect("reads");
        let Plan::Cut(next) = planner.member_removal().map_or(plan, Plan::Cut) else {
            check_laws(&*home.store);
            return steps;
        };
        assert_eq!(step(home, limits, next), Got::Done, "{next:?}");
    }
    panic!("the cut does not end");
}

#[test]
fn a_group_keeps_its_first_key_and_hides_it_from_watchers() {
    let mut home = home();
    assert_eq!(set_key(&mut home, ""), Got::No(Code::Invalid));
    assert_eq!(set_key(&mut home, "first"), Got::Done);
    assert_eq!(set_key(&mut home, "second"), Got::Done);
    assert_eq!(home.group_value(group(1)).key, "first");
    assert_eq!(home.group_value(group(1)).for_watchers().key, "");
}

#[test]
fn a_deletion_destroys_nothing_before_its_cuts_which_wait_for_hooks() {
    let (mut home, limits) = (home(), RetentionLimits::default());
    set_key(&mut home, "order-7");
    assert_eq!(delete(&mut home), Got::Done);
    assert_eq!(delete(&mut home), Got::Done);
    assert_eq!(home.head(group(1)).seq, 4);
    assert_eq!(home.say(group(1), user(2)), Got::No(Code::NotFound));
    let owner = home.member(group(1), user(1)).authority.expect("a row");
    assert_eq!(
        (owner.status(), owner.role(), owner.left_by_deletion),
        (MemberStatus::Left, Role::Owner, true)
    );

    cut(&mut home, limits, Some(3));
    assert_eq!(home.head(group(1)).floor_seq(), 1);
    cut(&mut home, limits, Some(4));
    assert_eq!(home.group_value(group(1)).key, "order-7");

    cut(&mut home, limits, None);
    assert_eq!(home.head(group(1)).floor_seq(), 3);
    assert_eq!(rows_of(&*home.store, group(1)).len(), 1);
    let blank = home.group_value(group(1));
    assert!(blank.deleted && blank.key.is_empty() && blank.name.is_empty());
    assert_eq!(delete(&mut home), Got::Done);
    assert_eq!(set_key(&mut home, "order-7"), Got::No(Code::NotFound));
}

#[test]
fn a_dissolved_group_can_be_deleted_and_stays_for_the_minimum_period() {
    let mut home = home();
    let limits = RetentionLimits {
        at_least_ms: 3_600_000,
        ..RetentionLimits::default()
    };
    assert_eq!(home.on(group(1), Kind::Dissolve, user(1), 0), Got::Seq(4));
    let early = step(&mut home, limits, Step::Members(CUT_ROWS));
    assert_eq!(early, Got::No(Code::Invalid));
    assert_eq!(delete(&mut home), Got::Done);
    assert_eq!(cut(&mut home, limits, None), 0);
    home.ms += 2 * limits.at_least_ms;
    cut(&mut home, limits, None);
    assert_eq!(home.head(group(1)).floor_seq(), 4);
}

#[test]
fn the_members_of_a_large_group_leave_in_bounded_steps() {
    let mut home = Home::at(version::APPLY_18);
    let body = CreateBody {
        member_cap: 2_000,
        ..open_body()
    };
    home.create(group(1), user(1), body);
    for number in 0..CUT_ROWS as u16 + 8 {
        home.join(group(1), UserId::new(RegionId(1), Slot(number), [255; 11]));
    }
    assert_eq!(delete(&mut home), Got::Done);
    // The first step has also read the profile's row.
    assert_eq!(home.group_value(group(1)).member_count, 10);
    let limits = RetentionLimits::default();
    assert_eq!(step(&mut home, limits, Step::Members(4)), Got::Done);
    assert_eq!(home.group_value(group(1)).member_count, 6);
    cut(&mut home, limits, None);
    assert_eq!(rows_of(&*home.store, group(1)).len(), 1);
}

#[test]
fn keys_and_deletions_need_their_apply_version_and_a_group() {
    let mut home = Home::at(version::APPLY_17);
    assert_eq!(delete(&mut home), Got::No(Code::UnknownRequest));
    assert_eq!(set_key(&mut home, "a"), Got::No(Code::UnknownRequest));
    home.raise(version::APPLY_18);
    assert_eq!(delete(&mut home), Got::No(Code::NotFound));
    assert_eq!(set_key(&mut home, "a"), Got::No(Code::NotFound));
}
