use folkmoot_wire::proto::advance_sweep::Step;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::row::Value;
use folkmoot_wire::proto::{
    AdvanceSweep, EraseUser, KeyDevice, SetAccess, SetDevices, SweepProgress,
};
use folkmoot_wire::version;

use super::*;
use crate::rules::contacts::tests::deliver;
use crate::testing::{Got, Home, got, group, user};

/// A home at which user 1 has keys on device 1.
fn home() -> Home {
    let mut home = Home::at(version::APPLY_16);
    home.open_group(group(1), user(1), &[]);
    deliver(&mut home, None);
    assert_eq!(write(&mut home, 0, list(&[1], 1)), Got::Done);
    home
}

fn list(devices: &[u64], history: u64) -> DevicesValue {
    let device = |&device: &u64| KeyDevice {
        device,
        ..KeyDevice::default()
    };
    DevicesValue {
        identity_key: "identity".into(),
        history,
        signed: format!("{devices:?}").into(),
        devices: devices.iter().map(device).collect(),
        change: 0,
    }
}

fn run(home: &mut Home, op: Op) -> Got {
    got(&home.quiet(Some(user(1).self_group()), op))
}

fn write_in(home: &mut Home, session: u64, replaces: u64, devices: DevicesValue) -> Got {
    let set = Some(SetDevices {
        replaces,
        own_keys: devices.signed.clone(),
        devices: Some(devices),
    });
    run(
        home,
        Op::ChangeDevices(ChangeDevices {
            set,
            device: 1,
            session,
        }),
    )
}

fn write(home: &mut Home, replaces: u64, devices: DevicesValue) -> Got {
    write_in(home, 0, replaces, devices)
}

/// The change of both rows, and the devices.
fn stored(home: &Home) -> Option<(u64, Vec<u64>)> {
    match [RowKey::Devices, RowKey::OwnKeys].map(|key| home.row(user(1).self_group(), key)) {
        [None, None] => None,
        [Some(Value::Devices(list)), Some(Value::OwnKeys(own))] => {
            assert_eq!((own.change, own.own_keys), (list.change, list.signed));
            Some((
                list.change,
                list.devices.iter().map(|held| held.device).collect(),
            ))
        }
        other => panic!("only one row: {other:?}"),
    }
}

#[test]
fn a_device_replaces_only_what_it_has_read() {
    let mut home = home();
    // Two first devices make keys at the same moment.
    assert_eq!(write(&mut home, 0, list(&[2], 1)), Got::No(Code::Conflict));
    for _ in 0..2 {
        assert_eq!(write(&mut home, 1, list(&[1, 2], 1)), Got::Done);
        assert_eq!(stored(&home), Some((2, vec![1, 2])));
    }
    assert_eq!(write(&mut home, 2, list(&[1], 2)), Got::Done);
    // A late attempt does not bring the removed device back.
    assert_eq!(
        write(&mut home, 1, list(&[1, 2], 1)),
        Got::No(Code::Conflict)
    );
}

#[test]
fn an_earlier_history_key_does_not_return() {
    let mut home = home();
    assert_eq!(write(&mut home, 1, list(&[], 1)), Got::Done);
    assert_eq!(write(&mut home, 2, list(&[3], 2)), Got::Done);
    assert_eq!(write(&mut home, 3, list(&[2], 1)), Got::No(Code::Invalid));
    let new_keys = DevicesValue {
        identity_key: "another".into(),
        ..list(&[2], 1)
    };
    assert_eq!(write(&mut home, 3, new_keys), Got::Done);
}

#[test]
fn wrong_lists_and_ended_sessions_change_nothing() {
    let mut home = home();
    let many: Vec<u64> = (0..=DEVICES as u64).collect();
    let large = DevicesValue {
        signed: vec![0; OWN_KEYS_MAX + 1].into(),
        ..list(&[1], 1)
    };
    for (devices, code) in [
        (DevicesValue::default(), Code::Invalid),
        (list(&[1, 1], 1), Code::Invalid),
        (list(&many, 1), Code::TooLarge),
        (large, Code::TooLarge),
    ] {
        assert_eq!(write(&mut home, 1, devices), Got::No(code));
    }
    assert_eq!(
        write_in(&mut home, 7, 1, list(&[1, 2], 1)),
        Got::No(Code::TokenExpired)
    );
    assert_eq!(stored(&home), Some((1, vec![1])));
}

#[test]
fn the_keys_outlast_the_sessions_but_not_an_erasure() {
    let mut home = home();
    let sign_out = SetAccess {
        end_sessions: true,
        ..SetAccess::default()
    };
    assert_eq!(run(&mut home, Op::SetAccess(sign_out)), Got::Done);
    assert_eq!(stored(&home), Some((1, vec![1])));
    assert_eq!(
        run(&mut home, Op::EraseUser(EraseUser::default())),
        Got::Done
    );
    let end = AdvanceSweep {
        run: 1,
        step: Some(Step::End(SweepProgress::default())),
        meta_version: 0,
    };
    assert_eq!(run(&mut home, Op::AdvanceSweep(end)), Got::Done);
    assert_eq!(
        write(&mut home, 0, list(&[1], 1)),
        Got::No(Code::UserDisabled)
    );
    assert_eq!(stored(&home), None);
}
