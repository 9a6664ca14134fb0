//! A link to a section of a page names a heading that the page has.

use std::collections::{BTreeMap, BTreeSet};

use super::Finding;
use crate::repo::{Repo, resolve};

pub(super) fn check(repo: &Repo) -> Vec<Finding> {
    let pages = || repo.files.iter().filter(|file| file.is("md"));
    let known: BTreeMap<&str, BTreeSet<String>> = pages()
        .map(|page| (page.path.as_str(), anchors(&page.text)))
        .collect();
    let mut findings = Vec::new();
    for page in pages() {
        let folder = page.path.rsplit_once('/').map_or("", |(folder, _)| folder);
        for (number, line) in prose(&page.text) {
            let targets = line.split("](").skip(1);
            let targets = targets.filter_map(|rest| rest.split_once(')')?.0.split_once('#'));
            for (target, anchor) in targets {
                let path = match target {
                    "" => page.path.clone(),
                    target => resolve(folder, target),
                };
                // Other sites and other files are unknown here; `docs` reports a missing page.
                if (known.get(path.as_str())).is_some_and(|anchors| !anchors.contains(anchor)) {
                    let what = format!("`{path}` has no heading for `#{anchor}`");
                    findings.push(Finding::line(&page.path, number, what));
                }
            }
        }
    }
    findings
}

/// The lines outside of code blocks, with their numbers.
fn prose(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let mut is_code = false;
    (1..).zip(text.lines()).filter(move |(_, line)| {
        is_code ^= line.trim_start().starts_with("```");
        !is_code
    })
}

/// The anchors that GitHub gives the headings. It numbers those that repeat.
fn anchors(text: &str) -> BTreeSet<String> {
    let mut anchors = BTreeSet::new();
    for (_, line) in prose(text).filter(|(_, line)| line.starts_with('#')) {
        let Some(heading) = line.trim_start_matches('#').strip_prefix(' ') else {
            continue;
        };
        let first = anchor(heading);
        let (mut name, mut repeats) = (first.clone(), 0);
        while !anchors.insert(name) {
            repeats += 1;
            name = format!("{first}-{repeats}");
        }
    }
    anchors
}

fn anchor(heading: &str) -> String {
    // Of a link, only the text counts.
    let mut parts = heading.trim().split("](");
    let start = parts.next().unwrap_or_default();
    let rests = parts.map(|part| part.split_once(')').map_or(part, |(_, rest)| rest));
    let mut text = (start.to_owned() + &String::from_iter(rests)).to_lowercase();
    text.retain(|c| c.is_alphanumeric() || matches!(c, ' ' | '-' | '_'));
    text.replace(' ', "-")
}
