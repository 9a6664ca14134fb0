use folkmoot_wire::proto::{Bot, BotCommand, BotRecord, MetaState};
use folkmoot_wire::text::Unit;
use folkmoot_wire::{Code, limits, version};

use super::{check_new_bot, is_long_bot, letters, remove};

fn set(state: &mut MetaState, new: BotRecord) -> Result<u32, folkmoot_wire::Fault> {
    super::set(state, new, Unit::Bytes)
}

fn bot(name: &str, commands: &[&str], secret: &str) -> BotRecord {
    let commands = commands.iter().map(|name| BotCommand {
        name: (*name).into(),
        hint: "a hint".into(),
    });
    BotRecord {
        bot: Some(Bot {
            name: name.into(),
            commands: commands.collect(),
        }),
        url: format!("https://{secret}.example"),
        secret: secret.into(),
        by: None,
    }
}

fn code(done: Result<u32, folkmoot_wire::Fault>) -> Option<Code> {
    done.err().map(|fault| fault.code)
}

#[test]
fn a_changed_bot_keeps_its_secret() {
    let mut state = MetaState::default();
    for _ in 0..2 {
        assert_eq!(set(&mut state, bot("dice", &["roll"], "a")).ok(), Some(1));
    }
    let changed = bot("dice", &["roll", "toss"], "b");
    assert_eq!(set(&mut state, changed.clone()).ok(), Some(0));
    assert_eq!(state.bots.len(), 1);
    assert_eq!(state.bots[0].secret, "a");
    assert_eq!(
        (&state.bots[0].bot, &state.bots[0].url),
        (&changed.bot, &changed.url)
    );
    assert_eq!(code(remove(&mut state, "dice")), None);
    assert_eq!(code(remove(&mut state, "dice")), Some(Code::TargetNotFound));
}

#[test]
fn names_of_commands_can_be_typed_after_a_slash() {
    let mut state = MetaState::default();
    for names in [
        &["Roll"][..],
        &["/roll"],
        &["roll it"],
        &[""],
        &["a", "a"],
        &[],
    ] {
        let added = set(&mut state, bot("dice", names, "a"));
        assert_eq!(code(added), Some(Code::Invalid), "{names:?}");
        assert!(
            check_new_bot(&bot("dice", names, "a")).is_err(),
            "{names:?}"
        );
    }
    assert_eq!(code(set(&mut state, bot("dice", &["würfel-2"], "a"))), None);
}

#[test]
fn a_cluster_has_a_limited_number_of_bots() {
    let mut state = MetaState::default();
    for number in 0..limits::BOTS_MAX {
        let added = set(&mut state, bot(&number.to_string(), &["roll"], "a"));
        assert_eq!(code(added), None);
    }
    let one_more = set(&mut state, bot("more", &["roll"], "a"));
    assert_eq!(code(one_more), Some(Code::TooLarge));
}

#[test]
fn texts_in_other_scripts_need_the_command_for_long_bots() {
    let mut state = MetaState::default();
    assert!(!is_long_bot(&bot("dice", &["roll"], "a")));
    let mut long = bot(&"骰".repeat(64), &[&"掷".repeat(32)], "a");
    assert!(is_long_bot(&long));
    assert_eq!(code(set(&mut state, long.clone())), Some(Code::Invalid));
    let added = super::set(&mut state, long.clone(), Unit::Characters);
    assert_eq!(code(added), None);
    let command = |n: usize| BotCommand {
        name: n.to_string(),
        hint: "掷".repeat(limits::COMMAND_HINT_MAX),
    };
    long.bot.as_mut().unwrap().commands = (0..limits::BOT_COMMANDS).map(command).collect();
    let refused = super::set(&mut state, long, Unit::Characters);
    assert_eq!(code(refused), Some(Code::TooLarge));
}

#[test]
fn apply_gives_the_same_answer_in_every_version_of_unicode() {
    // A letter that Unicode 18 has added, and a code point that is still unassigned.
    let [new, unassigned] = ["\u{558}", "\u{50000}"].map(|name| bot("dice", &[name], "a"));
    assert!(check_new_bot(&new).is_ok() && check_new_bot(&unassigned).is_err());
    for (apply_version, answer) in [
        (version::APPLY_17, Some(Code::Invalid)),
        (version::APPLY_18, None),
    ] {
        let mut state = MetaState {
            apply_version,
            ..MetaState::default()
        };
        assert_eq!(code(set(&mut state, new.clone())), answer);
        assert_eq!(code(set(&mut state, unassigned.clone())), answer);
    }
}

/// Apply also trims white space and removes control characters, here and in the rules of the chat.
#[test]
fn the_classes_of_characters_in_apply_are_those_of_unicode_17() {
    let count_and_sum = |is_in_class: fn(char) -> bool| {
        let class = ('\0'..=char::MAX).filter(|c| is_in_class(*c));
        class.fold((0, 0), |(count, sum), c| (count + 1, sum + u64::from(c)))
    };
    // Rust 1.95 gives these numbers.
    let allowed = count_and_sum(letters::is_allowed_in_unicode_17);
    assert_eq!(
        allowed,
        (147_620, 16_305_912_951),
        "extend `AFTER_UNICODE_17`"
    );
    assert_eq!(count_and_sum(char::is_whitespace), (25, 141_586));
    assert_eq!(count_and_sum(char::is_control), (65, 5_215));
}
