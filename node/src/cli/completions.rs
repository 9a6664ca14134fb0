//! The commands `completions` and `man`, generated from the same definitions as the help. The
//! packages include the output of both.

use std::path::PathBuf;

use anyhow::Context;
use clap::{Args, Command};
use clap_complete::Shell;

use super::output::out;

/// Print the script with which a shell completes commands and flags
#[derive(Args)]
#[group(skip)]
pub(super) struct Flags {
    /// Your shell
    #[arg(value_name = None)]
    shell: Shell,
}

/// Write a manual page for each command into a folder
#[derive(Args)]
#[group(skip)]
pub(super) struct ManFlags {
    /// Where the pages go, such as /usr/local/share/man/man1
    #[arg(value_name = None)]
    folder: PathBuf,
}

pub(super) fn print(program: Command, flags: &Flags) -> anyhow::Result<()> {
    out!("{}", script(program, flags.shell).trim_end())
}

fn script(mut program: Command, shell: Shell) -> String {
    // Write to a buffer, because the generator panics if it cannot write to standard output.
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut program, "folkmoot", &mut script);
    String::from_utf8_lossy(&script).into_owned()
}

pub(super) fn write_man_pages(program: Command, flags: &ManFlags) -> anyhow::Result<()> {
    let folder = &flags.folder;
    std::fs::create_dir_all(folder)
        .and_then(|()| clap_mangen::generate_to(program, folder))
        .with_context(|| format!("cannot write into {}", folder.display()))
}

#[cfg(test)]
mod tests {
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
}
