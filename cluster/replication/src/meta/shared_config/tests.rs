use super::*;

fn run(state: &mut MetaState, read_version: u64, pairs: &[(&str, &str)]) -> Option<Code> {
    let setting = |&(key, value): &(&str, &str)| Setting {
        key: key.into(),
        value: value.into(),
    };
    let values = pairs.iter().map(setting).collect();
    let changed = change(
        state,
        ChangeConfig {
            values,
            read_version,
            ..ChangeConfig::default()
        },
    );
    changed.err().map(|fault| fault.code)
}

#[test]
fn a_change_is_whole_or_refused_and_leaves_other_settings_alone() {
    let state = &mut MetaState::default();
    let own = Setting {
        key: "a".into(),
        value: "own".into(),
    };
    state.settings.push(own.clone());
    assert_eq!(run(state, 0, &[("a", "1")]), Some(Code::UnknownRequest));
    state.apply_version = version::APPLY_16;
    assert_eq!(run(state, 0, &[("a", "1"), ("b", "2")]), None);
    state.version = 1;
    assert_eq!(run(state, 0, &[("a", "1")]), None, "a repetition");
    assert_eq!(run(state, 0, &[("b", "3")]), Some(Code::Conflict));
    let large = "x".repeat(limits::SHARED_CONFIG_BYTES);
    assert_eq!(
        run(state, 1, &[("b", "3"), ("c", &large)]),
        Some(Code::TooLarge)
    );
    assert_eq!(run(state, 1, &[("a", "")]), None);
    assert_eq!(values(state), Values::from([("b".into(), "2".into())]));
    assert_eq!(state.settings[0], own);
}
