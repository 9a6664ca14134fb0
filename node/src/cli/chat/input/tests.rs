use std::assert_matches;

use folkmoot_wire::limits;

use super::{Input, next};

#[test]
fn lines_and_commands() {
    assert_eq!(Input::of("hi there\n"), Input::Say("hi there".into()));
    assert_eq!(Input::of("/me waves\n"), Input::Act("waves".into()));
    assert_eq!(Input::of("/nick bob \r\n"), Input::Nick("bob".into()));
    assert_eq!(Input::of("/quit"), Input::Quit);
    assert_eq!(Input::of("//me"), Input::Say("/me".into()));
    assert_eq!(Input::of("/Dice 2\n"), Input::BotCommand("/Dice 2".into()));
    assert_eq!(super::command_name("/Dice\t2"), "dice");
    assert_eq!(Input::of("  \n"), Input::Nothing);
    for line in ["/me", "/nick ", "/"] {
        assert_matches!(Input::of(line), Input::Unusable(_), "{line}");
    }
}

#[test]
fn a_line_that_is_too_long_is_skipped_and_reported() {
    let long = "x".repeat(limits::BODY_MAX + 9);
    let text = format!("one\n{long}\ntwo");
    let mut input = text.as_bytes();
    assert_eq!(
        next(&mut input, limits::BODY_MAX),
        Some(Input::Say("one".into()))
    );
    assert_matches!(next(&mut input, limits::BODY_MAX), Some(Input::Unusable(_)));
    assert_eq!(
        next(&mut input, limits::BODY_MAX),
        Some(Input::Say("two".into()))
    );
    assert_eq!(next(&mut input, limits::BODY_MAX), None);
}
