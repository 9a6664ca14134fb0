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
    /// Folder for the pages, such as /usr/local/share/man/man1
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
mod tests;
