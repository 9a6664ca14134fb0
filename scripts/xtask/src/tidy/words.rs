//! What must not be in the repository at all: what was meant to be done later.

use super::Finding;
use crate::repo::{File, Repo};

/// In code, tests included. Written apart, so that this file may hold them.
const UNFINISHED: &[&str] = &[
    concat!("to", "do!("),
    concat!("unimpl", "emented!("),
    concat!("db", "g!("),
    concat!("#[ig", "nore"),
];

/// In scripts of tests.
const SKIPPED: &[&str] = &[
    concat!("test.sk", "ip("),
    concat!("test.on", "ly("),
    concat!("it.sk", "ip("),
    concat!("it.on", "ly("),
    concat!("sk", "ip: true"),
];

pub(super) fn check(repo: &Repo) -> Vec<Finding> {
    let mut findings = Vec::new();
    for file in &repo.files {
        if file.is("rs") {
            find(file, &file.code, UNFINISHED, &mut findings);
        }
        if file.is("ts") || file.is("mjs") {
            find(file, &file.text, SKIPPED, &mut findings);
        }
    }
    findings
}

fn find(file: &File, text: &str, forbidden: &[&str], findings: &mut Vec<Finding>) {
    for (at, line) in text.lines().enumerate() {
        for word in forbidden.iter().filter(|word| line.contains(**word)) {
            let what = format!("`{word}` does not belong in the repository");
            findings.push(Finding::line(&file.path, at + 1, what));
        }
    }
}
