//! Writes to standard output and standard error.
//!
//! `println!` panics when nobody reads the output any longer, as after
//! `folkmoot group ls | head -1`. [`out!`] returns an error instead, on which the program exits
//! silently.

use std::fmt::{Arguments, Write as _};
use std::io::{ErrorKind, IsTerminal, Write};
use std::path::Path;
use std::sync::mpsc;
use std::thread;
use std::time::Duration;

use anyhow::Context;
use serde::Serialize;

/// How long to wait for a write that blocks because the output's reader has paused.
const READER_WAIT: Duration = Duration::from_secs(1);

/// The program that read the output has ended.
#[derive(Debug, thiserror::Error)]
#[error("nobody reads the output any longer")]
pub(super) struct ReaderGone;

/// Prints a line to standard output. Returns an error instead of a panic.
macro_rules! out {
    ($($text:tt)*) => { $crate::cli::output::print_line(format_args!($($text)*)) };
}

/// Prints a message for the user to standard error.
macro_rules! note {
    ($($text:tt)*) => { $crate::cli::output::print_note(&format!($($text)*)) };
}

pub(super) use {note, out};

pub(super) fn print_line(text: Arguments<'_>) -> anyhow::Result<()> {
    match writeln!(std::io::stdout().lock(), "{text}") {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Err(ReaderGone.into()),
        written => written.context("cannot write the output"),
    }
}

/// Prints a message, and waits at most `READER_WAIT` for it. A paused reader must not keep a node
/// from starting or stopping.
pub(super) fn print_without_waiting(mut to: impl Write + Send + 'static, text: &str) {
    let text = printable_lines(text);
    let (written, done) = mpsc::channel();
    thread::spawn(move || {
        let _ = writeln!(to, "{text}");
        let _ = written.send(());
    });
    let _ = done.recv_timeout(READER_WAIT);
}

pub(super) fn print_note(text: &str) {
    // There is no other place to report that this failed.
    let _ = writeln!(std::io::stderr().lock(), "{}", printable_lines(text));
}

/// Replaces the progress line on the terminal.
pub(super) fn progress(what: &str) {
    let mut out = std::io::stderr();
    if out.is_terminal() {
        let _ = write!(out, "\r\x1b[K{what}");
        let _ = out.flush();
    }
}

pub(super) fn end_progress() {
    if std::io::stderr().is_terminal() {
        let _ = writeln!(std::io::stderr());
    }
}

/// A path as one argument of a command that the user will paste into a shell.
pub(super) fn shell_word(path: &Path) -> String {
    let text = path.display().to_string();
    if text
        .chars()
        .all(|c| c.is_alphanumeric() || "/._-".contains(c))
    {
        return text;
    }
    format!("'{}'", text.replace('\'', r"'\''"))
}

fn printable_lines(text: &str) -> String {
    text.lines().map(printable).collect::<Vec<_>>().join("\n")
}

/// Prints a value as JSON on one line.
pub(super) fn json_line(value: &impl Serialize) -> anyhow::Result<()> {
    out!("{}", escaped(&serde_json::to_string(value)?))
}

/// Prints a value as indented JSON on several lines.
pub(super) fn json_lines(value: &impl Serialize) -> anyhow::Result<()> {
    out!("{}", escaped(&serde_json::to_string_pretty(value)?))
}

/// Prints the result of a command: `value` if `is_json` is set, and otherwise `text`.
pub(super) fn json_or_text(
    is_json: bool,
    value: &impl Serialize,
    text: &str,
) -> anyhow::Result<()> {
    match is_json {
        true => json_lines(value),
        false => out!("{text}"),
    }
}

/// Makes text of other users harmless for this terminal: it stays on its line, controls
/// nothing, and does not change the order of the characters after it.
pub(super) fn printable(text: &str) -> String {
    let harmless = |c| match c {
        '\n' => '\u{23ce}', // a sign for the return key
        '\t' => ' ',
        c if is_harmful(c) => '\u{fffd}',
        c => c,
    };
    text.replace("\r\n", "\n").chars().map(harmless).collect()
}

/// Whether a character controls the terminal, begins a new line, or changes the direction of
/// the characters after it.
fn is_harmful(c: char) -> bool {
    let turns = matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    c.is_control() || turns || matches!(c, '\u{2028}' | '\u{2029}')
}

/// Escapes terminal-harmful characters in JSON. This keeps its meaning: outside strings, the only
/// such characters are line ends, which are kept, and inside strings, line ends are already
/// escaped.
fn escaped(json: &str) -> String {
    let mut escaped = String::with_capacity(json.len());
    for c in json.chars() {
        if is_harmful(c) && c != '\n' {
            // Writing to a `String` cannot fail.
            let _ = write!(escaped, "\\u{:04x}", u32::from(c));
        } else {
            escaped.push(c);
        }
    }
    escaped
}

#[cfg(test)]
mod tests;
