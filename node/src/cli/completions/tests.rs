use std::process::Command;

use super::{Shell, script, write_man_pages};
use crate::cli::{command, parse};

#[test]
fn bash_completes_commands_and_flags() {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("folkmoot.bash");
    std::fs::write(&file, script(command(), Shell::Bash)).expect("the script is written");
    let complete = r#"source "$1"; shift; COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1))
            _folkmoot folkmoot "${!#}" "${COMP_WORDS[COMP_CWORD - 1]}"; echo "${COMPREPLY[@]}""#;
    for (typed, expected) in [("key rev", "revoke"), ("key create --exp", "--expires")] {
        let mut bash = Command::new("bash");
        bash.args(["-c", complete, "bash"]).arg(&file);
        let output = bash.arg("folkmoot").args(typed.split(' ')).output();
        let output = output.expect("bash runs").stdout;
        assert_eq!(String::from_utf8_lossy(&output).trim(), expected);
    }
}

#[test]
fn each_command_has_a_manual_page_with_its_flags() {
    let folder = tempfile::tempdir().expect("a folder");
    let pages = folder.path().join("man 1");
    let words = ["folkmoot", "man", pages.to_str().expect("a plain path")];
    let matches = command().get_matches_from(words);
    let args = matches.subcommand_matches("man").expect("man");
    let flags = parse(args).expect("the flags of man");
    write_man_pages(command(), &flags).expect("the pages are written");
    let page = |name: &str| std::fs::read_to_string(pages.join(name)).expect(name);
    assert!(page("folkmoot.1").contains(r"folkmoot\-backup(1)"));
    assert!(page("folkmoot-key-create.1").contains(r"\-\-expires"));
}
