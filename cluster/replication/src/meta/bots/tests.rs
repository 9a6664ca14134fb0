use folkmoot_wire::proto::{Bot, BotCommand, BotRecord, MetaState};
use folkmoot_wire::text::Unit;
use folkmoot_wire::{Code, limits};

use super::{is_long_bot, remove};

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
