//! A manual that people can read to its end: each part has a budget of words,
//! and so has the whole. Generated pages do not count.

use super::Finding;
use crate::reference;
use crate::repo::Repo;

/// Most words in all hand-written Markdown, as `wc -w` counts them.
const MOST: usize = 80_000;

/// Where a finding about a part or about the whole points to.
const THIS_FILE: &str = "scripts/xtask/src/tidy/budgets.rs";

/// The name of each part, its most words, and the beginnings of its paths. `*`
/// stands for any folder. A page belongs to the first part that has it.
#[rustfmt::skip]
const PARTS: &[(&str, usize, &[&str])] = &[
    ("the README", 600, &["README.md"]),
    ("the first steps", 1_500, &["docs/start/"]),
    ("operating", 21_000, &["docs/operating/"]),
    ("SDKs, guides and examples", 14_000, &[
        "client-sdk/", "docs/examples/", "docs/sdks.md", "docs/integrations.md",
        "docs/encryption.md", "docs/phone-calls.md", "docs/packages.md", "docs/live.md",
    ]),
    ("the protocol", 9_000, &["docs/protocol"]),
    ("the design", 18_000, &["docs/design/"]),
    ("benchmarks and scale", 2_500, &["docs/benchmarks.md", "docs/scale.md"]),
    ("architecture, contributing, tutorial and other READMEs", 7_400, &[
        "ARCHITECTURE.md", "CONTRIBUTING.md", "SECURITY.md", "docs/new-feature.md", "*/README.md",
    ]),
    ("the changelog", 4_500, &["CHANGELOG.md"]),
    ("glossary and limitations", 1_900, &["docs/glossary.md", "docs/limitations.md"]),
];

pub(super) fn check(repo: &Repo) -> Vec<Finding> {
    let mut findings = Vec::new();
    let mut counts = [0; PARTS.len()];
    let pages = repo.files.iter().filter(|file| file.is("md"));
    for page in pages.filter(|page| reference::sources(page).is_none()) {
        let has_page = |place: &&str| match place.strip_prefix('*') {
            Some(end) => page.path.ends_with(end),
            None => page.path.starts_with(place),
        };
        match PARTS.iter().position(|part| part.2.iter().any(has_page)) {
            Some(part) => counts[part] += page.text.split_whitespace().count(),
            None => {
                let what = format!("belongs to no part of the manual: see {THIS_FILE}");
                findings.push(Finding::file(&page.path, what));
            }
        }
    }
    let parts = PARTS.iter().zip(counts);
    let parts = parts.map(|((name, most, _), words)| (*name, *most, words));
    for (name, most, words) in parts.chain([("the whole manual", MOST, counts.iter().sum())]) {
        if words > most {
            let what = format!("{words} words in {name}; {most} at most: say each thing once");
            findings.push(Finding::file(THIS_FILE, what));
        }
    }
    findings
}
