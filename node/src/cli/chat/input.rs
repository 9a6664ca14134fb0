//! Reads and parses the lines that the user types, or that a script writes.

use std::io::{BufRead, IsTerminal, Read, stdin};

use folkmoot_wire::limits;
use tokio::sync::mpsc;

/// Number of lines that can wait to be handled.
const LINES: usize = 64;

/// A terminal passes on this many bytes of a typed line, and drops the others.
const TYPED_MAX: usize = 4_095;

/// The answer to an unknown command.
pub(super) const HELP: &str = "the commands are /me ACTION, /nick NICK, /quit and those of the group's bots; to send another line with a slash, type //text";

/// The meaning of a line.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Input {
    Say(String),
    /// A line with a slash that is no command of this program. A bot may know it.
    BotCommand(String),
    Act(String),
    Nick(String),
    Quit,
    Nothing,
    /// The line cannot be sent, for this reason.
    Unusable(String),
}

impl Input {
    /// Parses a line. One that begins with `//` is sent with a single slash, which is how scripts
    /// for released versions run the commands of bots.
    fn of(line: &str) -> Self {
        let line = line.trim_end_matches(['\r', '\n']);
        let Some(command) = line.strip_prefix('/') else {
            return match line.trim().is_empty() {
                true => Self::Nothing,
                false => Self::Say(line.to_owned()),
            };
        };
        if command.starts_with('/') {
            return Self::Say(command.to_owned());
        }
        match command.split_once(' ').unwrap_or((command, "")) {
            ("me", what) if !what.is_empty() => Self::Act(what.to_owned()),
            ("nick", nick) if !nick.trim().is_empty() => Self::Nick(nick.trim().to_owned()),
            ("quit", _) => Self::Quit,
            ("me" | "nick" | "", _) => Self::Unusable(HELP.into()),
            _ => Self::BotCommand(line.to_owned()),
        }
    }
}

/// The name of the command in a line that begins with a slash, as the node reads it.
pub(super) fn command_name(line: &str) -> String {
    let line = line.trim_prefix('/');
    line.split(char::is_whitespace)
        .next()
        .unwrap_or_default()
        .to_lowercase()
}

/// The lines of standard input. A separate thread reads them, because a read of the terminal
/// cannot be cancelled, and must not delay the end of the program.
pub(super) fn lines() -> mpsc::Receiver<Input> {
    let (tx, rx) = mpsc::channel(LINES);
    std::thread::spawn(move || {
        let longest = match stdin().is_terminal() {
            true => TYPED_MAX,
            false => limits::BODY_MAX,
        };
        let mut input = stdin().lock();
        while let Some(line) = next(&mut input, longest) {
            if tx.blocking_send(line).is_err() {
                return;
            }
        }
    });
    rx
}

/// Reads a line of fewer than `longest` bytes. `None` at the end.
fn next(input: &mut impl BufRead, longest: usize) -> Option<Input> {
    let mut line = Vec::new();
    let read = input
        .by_ref()
        .take(longest as u64)
        .read_until(b'\n', &mut line);
    if !matches!(read, Ok(1..)) {
        return None;
    }
    if line.len() == longest && line.last() != Some(&b'\n') {
        input.skip_until(b'\n').ok()?;
        let why = match longest {
            TYPED_MAX => "the terminal cuts such a long line: send it through a pipe".into(),
            _ => format!("a line has {longest} bytes or more"),
        };
        return Some(Input::Unusable(why));
    }
    Some(Input::of(&String::from_utf8_lossy(&line)))
}

#[cfg(test)]
mod tests;
