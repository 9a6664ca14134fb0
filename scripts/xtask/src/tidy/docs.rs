//! Manuals that say what there is: each request and feature, each folder at the
//! top, and no path that leads nowhere.

use std::collections::BTreeSet;

use super::Finding;
use crate::repo::{Repo, resolve};

const SCHEMA: &str = "wire/proto/folkmoot/v1/client.proto";
const FEATURES: &str = "wire/src/version.rs";
const PROTOCOL: &str = "docs/protocol.md";
const MAP: &str = "ARCHITECTURE.md";

pub(super) fn places() -> Vec<&'static str> {
    vec![SCHEMA, FEATURES, PROTOCOL, MAP]
}

pub(super) fn check(repo: &Repo) -> Vec<Finding> {
    let mut findings = Vec::new();
    let said = |path| repo.file(path).map_or("", |file| file.text.as_str());
    for (path, kind, names) in [
        (SCHEMA, "request", requests(said(SCHEMA))),
        (FEATURES, "feature", features(said(FEATURES))),
    ] {
        if names.is_empty() && repo.file(path).is_some() {
            let what = format!("tidy finds no {kind} here, so it cannot check {PROTOCOL}");
            findings.push(Finding::line(path, 1, what));
        }
        for (line, name) in names {
            if !said(PROTOCOL).contains(&format!("\n| `{name}` |")) {
                let what = format!("the {kind} `{name}` has no row in {PROTOCOL}");
                findings.push(Finding::line(path, line, what));
            }
        }
    }
    let top_folders = repo.top_folders();
    for folder in &top_folders {
        if repo.file(MAP).is_some() && !said(MAP).contains(&format!("`{folder}/")) {
            let what = format!("does not say what the folder `{folder}/` is for");
            findings.push(Finding::file(MAP, what));
        }
    }
    for file in repo.files.iter().filter(|file| file.is("md")) {
        for (line, path) in paths(&file.path, &file.text, &top_folders) {
            let inside = format!("{path}/");
            let exists = path.is_empty()
                || (repo.files.iter())
                    .any(|known| known.path == path || known.path.starts_with(&inside));
            if !exists {
                let what = format!("there is no `{path}`");
                findings.push(Finding::line(&file.path, line, what));
            }
        }
    }
    findings
}

/// Paths between backquotes in manuals of the root and of `docs/`, and targets
/// of links anywhere, from the root of the repository.
fn paths(file: &str, text: &str, top_folders: &BTreeSet<&str>) -> Vec<(usize, String)> {
    let folder = file.rsplit_once('/').map_or("", |(folder, _)| folder);
    let from_root = folder.is_empty() || folder.starts_with("docs");
    let mut paths = Vec::new();
    for (at, line) in text.lines().enumerate() {
        let quoted = line.split('`').skip(1).step_by(2);
        for path in quoted.filter(|_| from_root) {
            // Of `a/{b,c}.rs` and `a/*.rs` the folder is looked at.
            let open = path.find(['{', '*']).map(|end| &path[..end]);
            let path = open.map_or(path, |start| start.rsplit_once('/').map_or("", |p| p.0));
            // The second form also finds sources in a folder that has left the top.
            let known = path
                .split_once('/')
                .is_some_and(|(top, rest)| top_folders.contains(top) || rest.starts_with("src/"));
            if known && !path.contains(' ') && !path.contains("/dist") {
                paths.push((at + 1, path.trim_end_matches('/').to_owned()));
            }
        }
        for target in line.split("](").skip(1) {
            let target = target.split([')', '#']).next().unwrap_or_default();
            if !target.contains(':') && !target.is_empty() {
                paths.push((at + 1, resolve(folder, target)));
            }
        }
    }
    paths
}

/// The types in `oneof request`, from lines as `Ping ping = 3;`.
fn requests(schema: &str) -> Vec<(usize, &str)> {
    (1..)
        .zip(schema.lines().map(str::trim))
        .skip_while(|(_, line)| *line != "oneof request {")
        .skip(1)
        .take_while(|(_, line)| *line != "}")
        .filter(|(_, line)| !line.starts_with("//"))
        .filter_map(|(number, line)| Some((number, line.split_once(' ')?.0)))
        .collect()
}

/// The items of `FEATURES`. Each is a string, or the name of a constant in the same file.
fn features(text: &str) -> Vec<(usize, &str)> {
    let constant = |name: &str| {
        let (before, rest) = text.split_once(&format!("const {name}:"))?;
        let value = rest.split_once('=')?.1.split_once(';')?.0;
        Some((before.split('\n').count(), value))
    };
    let Some((line, list)) = constant("FEATURES") else {
        return Vec::new();
    };
    list.split(['&', '[', ',', ']'])
        .map(str::trim)
        .filter(|item| !item.is_empty())
        .map(|item| constant(item).unwrap_or((line, item)))
        .map(|(line, value)| (line, value.trim().trim_matches('"')))
        .collect()
}
