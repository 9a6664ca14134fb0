//! What the Rust SDK can do, Kotlin, Swift and Python can do too: their library uses each
//! `pub async fn`, or gives a reason.

use std::collections::BTreeSet;

use anyhow::{Context, Result};

use super::Finding;
use crate::code::{is_word, without_tests};
use crate::repo::{File, Repo};

const SDK: &str = "client-sdk/rust/src/";
const LIBRARY: &str = "client-sdk/ffi/src/";
const REASONS: &str = "client-sdk/ffi/left-out.toml";

pub(super) fn places() -> Vec<&'static str> {
    vec![SDK, LIBRARY, REASONS]
}

pub(super) fn check(repo: &Repo) -> Result<Vec<Finding>> {
    let sources = |folder: &'static str| {
        (repo.files.iter()).filter(move |file| file.path.starts_with(folder) && !file.test)
    };
    let used: BTreeSet<String> = sources(LIBRARY).flat_map(calls).collect();
    let reasons = repo.file(REASONS).map_or("", |file| &file.text);
    let mut reasons: toml::Table = reasons.parse().context(REASONS)?;
    let mut findings = Vec::new();
    for file in sources(SDK) {
        for (line, owner, name) in functions(file) {
            if used.contains(&call(&owner, &name)) {
                continue;
            }
            let reason = reasons.remove(&format!("{owner}::{name}"));
            if reason.is_none_or(|reason| reason.as_str().is_none_or(str::is_empty)) {
                let what = format!(
                    "Kotlin, Swift and Python lack `{owner}::{name}`: call it in {LIBRARY}table/, on \
                     a variable with the name of its type, or give a reason in {REASONS}"
                );
                findings.push(Finding::line(&file.path, line, what));
            }
        }
    }
    let needless = |name| format!("`{name}` is used, or does not exist: remove its reason");
    findings.extend((reasons.keys()).map(|name| Finding::file(REASONS, needless(name))));
    Ok(findings)
}

/// Line, type and name of each `pub async fn`. A free function has the type `folkmoot_client`.
fn functions(file: &File) -> Vec<(usize, String, String)> {
    let (mut found, mut owner) = (Vec::new(), "");
    let code = without_tests(&file.code);
    for (at, line) in code.lines().enumerate() {
        if let Some(rest) = line.strip_prefix("impl ") {
            owner = first_word(rest);
        } else if line.starts_with("impl<") {
            owner = first_word(line.split_once("> ").unwrap_or_default().1);
        } else if line.starts_with("pub async fn ") {
            owner = "folkmoot_client";
        }
        if let Some(rest) = line.trim_start().strip_prefix("pub async fn ") {
            found.push((at + 1, owner.to_owned(), first_word(rest).to_owned()));
        }
    }
    found
}

/// Each `owner.name(`, `owner().name(` and `Owner::name(`. The owner counts, because many types
/// have a `get` or a `next`.
fn calls(file: &File) -> Vec<String> {
    let code = file.code.replace("::", ".");
    let dots = code.match_indices('.');
    dots.filter_map(|(at, _)| {
        let (before, after) = (code[..at].trim_end(), &code[at + 1..]);
        let owner = before
            .trim_end_matches("()")
            .rsplit(|c| !is_word(c))
            .next()?;
        let name = first_word(after);
        (after[name.len()..].starts_with('(')).then(|| call(owner, name))
    })
    .collect()
}

/// Returns `owner.name` with the owner normalised, so that the type `IncomingMessage` and the
/// variable `incoming_message` give the same result.
fn call(owner: &str, name: &str) -> String {
    format!("{}.{name}", owner.replace('_', "").to_lowercase())
}

fn first_word(text: &str) -> &str {
    text.split(|c| !is_word(c)).next().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::super::tests::{lines, repo};
    use super::*;

    #[test]
    fn a_function_needs_a_call_on_its_type_or_a_reason() {
        let sdk = "\
impl OpenNote {
    pub async fn used() {}
    pub async fn excused() {}
    pub async fn forgotten() {}
    pub(crate) async fn private() {}
}
impl<T> People<T> {
    pub async fn used() {}
    pub async fn find() {}
}
";
        let library = "open_note\n.used(); client.people().find(); // open_note.forgotten()";
        let reasons = "'OpenNote::excused' = 'why'\n'People::find' = 'outdated'";
        let path = "client-sdk/rust/src/a.rs";
        let repo = repo(&[
            (path, sdk),
            ("client-sdk/ffi/src/a.rs", library),
            (REASONS, reasons),
        ]);
        assert_eq!(
            lines(&check(&repo).unwrap()),
            [(path, 4), (path, 8), (REASONS, 0)]
        );
    }
}
