use folkmoot_wire::{RegionId, Slot};

use super::*;

fn user(number: usize) -> UserId {
    UserId::new(RegionId(1), Slot(number as u16), [1; 11])
}

fn group(number: usize) -> GroupId {
    GroupId::new(RegionId(1), Slot(number as u16), [1; 11])
}

fn add(state: &mut MetaState, name: &str, people: usize, left: usize) -> Result<u32, Code> {
    let hold = RetentionHold {
        name: name.into(),
        users: (0..people).map(|number| user(number).to_bytes()).collect(),
        left_groups: (0..left).map(|number| group(number).to_bytes()).collect(),
        ..RetentionHold::default()
    };
    let command = ChangeRetention {
        change: Some(Change::AddHold(hold)),
    };
    change(state, 1, command).map_err(|fault| fault.code)
}

#[test]
fn a_repeated_hold_of_people_only_gains_groups() {
    let mut state = MetaState::default();
    for left in [0, 2, 1] {
        assert_eq!(add(&mut state, "case", 1, left), Ok(0));
    }
    assert_eq!(add(&mut state, "case", 2, 0), Err(Code::AlreadyExists));
    let retention = state.retention.expect("a hold");
    assert_eq!(
        [0, 1, 2].map(|number| retention.is_held(&group(number))),
        [true, true, false]
    );
    assert!(retention.holds_user(&user(0)) && !retention.holds_user(&user(1)));
}

#[test]
fn people_and_their_groups_have_limits() {
    let (mut state, refused) = (MetaState::default(), Err(Code::TooLarge));
    assert_eq!(add(&mut state, "case", HOLD_USERS + 1, 0), refused);
    assert_eq!(add(&mut state, "case", 1, HELD_LEFT_GROUPS + 1), refused);
    for number in 0..HELD_USERS / HOLD_USERS {
        assert_eq!(add(&mut state, &number.to_string(), HOLD_USERS, 0), Ok(0));
    }
    assert_eq!(add(&mut state, "case", 1, 0), refused);
}

#[test]
fn the_archive_waits_for_the_upgrade_and_keeps_its_first_marker() {
    let set = |state: &mut MetaState, after_ms, marker| {
        let command = ChangeRetention {
            change: Some(Change::Archive(ArchiveSetting { after_ms, marker })),
        };
        change(state, 1, command).map_err(|fault| fault.code)?;
        let setting = state.retention.as_ref().and_then(|all| all.archive);
        Ok::<_, Code>(setting.map(|setting| (setting.after_ms, setting.marker)))
    };
    let mut state = MetaState::default();
    assert_eq!(set(&mut state, 1_000, 7), Err(Code::Invalid));
    state.apply_version = version::APPLY_16;
    assert_eq!(set(&mut state, 0, 0), Ok(None));
    assert_eq!(set(&mut state, u64::MAX, 7), Err(Code::Invalid));
    assert_eq!(set(&mut state, 1_000, 7), Ok(Some((1_000, 7))));
    assert_eq!(set(&mut state, 0, 0), Ok(Some((0, 7))));
    assert_eq!(set(&mut state, 2_000, 8), Err(Code::Conflict));
    assert_eq!(set(&mut state, 2_000, 7), Ok(Some((2_000, 7))));
}

#[test]
fn replaced_limits_are_remembered_unless_the_cluster_is_restored_and_not_live() {
    let enforce = |state: &mut MetaState, now, keep_ms| {
        let limits = RetentionLimits {
            keep_ms,
            ..RetentionLimits::default()
        };
        for step in [Change::Propose, Change::Enforce, Change::Enforce] {
            let command = ChangeRetention {
                change: Some(step(limits)),
            };
            assert_eq!(change(state, now, command), Ok(0));
        }
        let enforced = state.retention.as_ref().and_then(|all| all.enforced);
        enforced?.former.map(|former| former.expired_until_ms)
    };
    let mut state = MetaState::default();
    assert_eq!(enforce(&mut state, 10_000, 1_000), None);
    state.apply_version = version::APPLY_18;
    assert_eq!(enforce(&mut state, 20_000, 15_000), Some(19_000));
    assert_eq!(enforce(&mut state, 30_000, 2_000), Some(19_000));
    state.settings.push(folkmoot_wire::proto::Setting {
        key: PAUSED.into(),
        value: "1".into(),
    });
    assert_eq!(enforce(&mut state, 40_000, 0), Some(19_000));
}
