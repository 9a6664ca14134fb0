//! Servers as processes, pinned to their core. They end with this process.

use std::ffi::OsString;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, anyhow};
pub(crate) use folkmoot_demo::supervisor::{Process as Server, until};
use folkmoot_demo::supervisor::{clean_command, end_with_parent, open_log};

use crate::machine::pin_this_thread;

/// A command that becomes `program` on this core.
pub(crate) fn command(program: &Path, core: Option<usize>) -> anyhow::Result<Command> {
    let own = std::env::current_exe().context("the path of this program")?;
    let mut command = clean_command(own);
    command
        .arg("as-server")
        .args(core.map(|core| format!("--core={core}")))
        .arg(format!("--parent={}", std::process::id()))
        .arg("--")
        .arg(program)
        .process_group(0);
    Ok(command)
}

/// Starts `program`; its output goes to a file in `folder`.
pub(crate) fn start(
    name: &str,
    program: &Path,
    args: &[String],
    folder: &Path,
    core: Option<usize>,
) -> anyhow::Result<Server> {
    let log = folder.join(format!("{name}.log"));
    let mut command = command(program, core)?;
    Server::start(command.args(args).stdout(open_log(&log)?), &log)
}

/// Runs a command to its end and returns its output.
pub(crate) async fn output(program: &Path, args: &[String]) -> anyhow::Result<String> {
    let output = tokio::process::Command::from(clean_command(program))
        .kill_on_drop(true)
        .args(args)
        .output()
        .await
        .with_context(|| format!("running {}", program.display()))?;
    if !output.status.success() {
        let said = String::from_utf8_lossy(&output.stderr);
        return Err(anyhow!("{} failed: {said}", program.display()));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Turns this process into a server on `core` that ends with `parent`, even if that is
/// killed.
pub(crate) fn become_server(
    core: Option<usize>,
    parent: u32,
    command: &[OsString],
) -> anyhow::Error {
    let become_it = || -> anyhow::Result<std::convert::Infallible> {
        end_with_parent(parent)?;
        if let Some(core) = core {
            pin_this_thread(core)?;
        }
        let (program, args) = command.split_first().context("no command")?;
        let error = Command::new(program).args(args).exec();
        Err(error).with_context(|| program.to_string_lossy().into_owned())
    };
    match become_it() {
        Ok(never) => match never {},
        Err(error) => error,
    }
}
