use clap::error::ErrorKind;
use folkmoot_node_core::config::KEYS;

use super::{command, sections};

/// What the program prints in a terminal of 80 columns.
fn help(words: &[&str]) -> String {
    let words = ["folkmoot"].iter().chain(words);
    let parsed = command().term_width(80).try_get_matches_from(words);
    let help = parsed.expect_err("the help instead of a command");
    assert_eq!(help.kind(), ErrorKind::DisplayHelp, "{help}");
    help.to_string()
}

#[test]
fn the_short_help_of_start_fits_on_a_screen_of_24_lines() {
    let help = help(&["start", "-h"]);
    assert!(help.lines().count() < 24, "{help}");
    for flag in ["--config <", "--url <", "--join <", "--token <", "`--help`"] {
        assert!(help.contains(flag), "{flag} in {help}");
    }
}

#[test]
fn the_long_help_of_start_has_each_flag_with_its_whole_description() {
    let unwrapped = |text: &str| String::from_iter(text.split_whitespace());
    let help = unwrapped(&help(&["start", "--help"]));
    for key in KEYS {
        let flag = format!("--{} <VALUE> {}", key.name.replace('_', "-"), key.help);
        assert!(help.contains(&unwrapped(&flag)), "{flag}");
    }
    assert!(help.contains("--at-admin<") && help.contains("--fingerprint<"));
}

#[test]
fn start_takes_the_flags_that_its_short_help_leaves_out() {
    let words = "folkmoot --at-admin a:1 start --fingerprint f --json --swim lan";
    let matches = command().get_matches_from(words.split(' '));
    let start = matches.subcommand_matches("start").expect("start");
    let value = |name| start.get_one::<String>(name).map(String::as_str);
    assert_eq!(
        ["at_admin", "fingerprint", "swim"].map(value),
        ["a:1", "f", "lan"].map(Some)
    );
    assert!(start.get_flag("json"));
}

#[test]
fn the_help_lists_each_command_under_its_title() {
    let mut expected = Vec::new();
    for (title, commands) in sections() {
        expected.push(format!(" {title}"));
        expected.extend(commands.iter().map(|one| format!("  {}", one.get_name())));
    }
    let commands = command().get_subcommands().count();
    assert_eq!(expected.len(), sections().len() + commands);
    for flag in ["-h", "--help"] {
        let help = help(&[flag]);
        let (_, list) = help.split_once("\nCommands:\n").expect("the commands");
        let (list, options) = list.split_once("\nOptions:\n").expect("the options");
        // The descriptions begin after two spaces, and continue with more.
        let lines = list.lines().filter(|line| !line.is_empty());
        let names = lines.filter(|line| !line.starts_with("   ")).map(|line| {
            let end = line[2..].find("  ").map_or(line.len(), |at| at + 2);
            &line[..end]
        });
        assert_eq!(Vec::from_iter(names), expected, "{help}");
        assert!(options.contains("--at-admin") && options.contains("--version"));
    }
}
