//! What `make check` runs for some changed files. In doubt, it runs too much.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result};

use crate::reference;
use crate::repo::Repo;

const WEB: &[&str] = &["web/", "client-sdk/web/", "client-sdk/react/"];
/// The TypeScript SDK has code that is generated from this file.
const ERROR_CODES: &str = "wire/src/error.rs";
/// The types of the console are generated from this file.
const ADMIN_API: &str = "docs/reference/admin-api.json";
/// The checks themselves.
const SCRIPTS: &[&str] = &["scripts/", ".ci/", "Makefile", "biome.json", "ruff.toml"];
/// Crates that are not among the default members of the workspace.
const EXTRA_CRATES: &[&str] = &["benches/", "client-sdk/ffi/"];
/// Places whose tests take too long, each with the command that runs them.
const SLOW: &[(&str, &str)] = &[
    ("benches/", "make bench"),
    ("client-sdk/ffi/", "make phones"),
    ("client-sdk/kotlin/", "make phones"),
    ("client-sdk/python/", "make phones"),
    ("client-sdk/swift/", "make phones"),
    ("deploy/", "make test monitoring"),
    ("docs/examples/phones/", "make phones"),
    ("docs/", "make test"),
    ("tests/", "make test"),
    ("wire/fuzz/", "cargo fuzz"),
];

/// The checks that some changes need, beyond those that always run.
#[derive(Default)]
pub struct Plan {
    /// The names of all crates, by their folders with a final `/`.
    crates: BTreeMap<String, String>,
    tested_crates: BTreeSet<String>,
    slow_places: BTreeSet<(&'static str, &'static str)>,
    clippy: bool,
    clippy_of_extra_crates: bool,
    dependencies: bool,
    scripts: bool,
    web: bool,
}

impl Plan {
    /// `changed` is `None` if nobody knows what has changed.
    ///
    /// # Errors
    /// When a manifest is not TOML.
    pub fn new(repo: &Repo, changed: Option<&[String]>) -> Result<Self> {
        let mut plan = Self {
            crates: crates(repo)?,
            ..Self::default()
        };
        let Some(changed) = changed else {
            plan.add_everything();
            return Ok(plan);
        };
        for path in changed {
            plan.add(path);
            let pages = pages_made_from(repo, path);
            for file in pages.chain([path.as_str()]) {
                for source in readers(repo, file) {
                    plan.add(source);
                }
            }
        }
        Ok(plan)
    }

    fn add(&mut self, path: &str) {
        let is_in = |places: &[&str]| places.iter().any(|place| path.starts_with(place));
        if path.ends_with(".md") {
            return;
        }
        self.dependencies |= path.ends_with("Cargo.toml");
        self.clippy |= path.ends_with(".rs") || path.ends_with("Cargo.toml");
        self.clippy_of_extra_crates |= is_in(EXTRA_CRATES);
        self.web |= path == ERROR_CODES || path == ADMIN_API;
        // Of nested crates, the inner one sorts last.
        let owner = self
            .crates
            .iter()
            .rfind(|(folder, _)| path.starts_with(*folder));
        if path.ends_with(".proto") {
            self.add_all_crates();
            self.web = true;
        } else if let Some(place) = slow_place(path) {
            self.slow_places.insert(place);
        } else if let Some((_, name)) = owner {
            self.tested_crates.insert(name.clone());
            self.clippy = true;
        } else if is_in(WEB) {
            self.web = true;
        } else if is_in(SCRIPTS) {
            self.scripts = true;
        } else if is_in(&["Cargo.lock", "Cargo.toml"]) {
            self.add_all_crates();
            self.dependencies = true;
        } else {
            self.add_everything();
        }
    }

    fn add_all_crates(&mut self) {
        let quick = self
            .crates
            .iter()
            .filter(|(folder, _)| slow_place(folder).is_none());
        self.tested_crates = quick.map(|(_, name)| name.clone()).collect();
        self.clippy_of_extra_crates = true;
    }

    fn add_everything(&mut self) {
        self.add_all_crates();
        self.dependencies = true;
        self.scripts = true;
        self.web = true;
    }

    /// Commands for a shell, the quickest first.
    pub fn commands(&self) -> Vec<String> {
        let packages: String = self
            .tested_crates
            .iter()
            .map(|name| format!(" -p {name}"))
            .collect();
        let tests = format!("scripts/rust-tests.sh --cargo-profile quick --all-features{packages}");
        let all = [
            (true, "make lint-scripts &"),
            (true, "make fmt tidy"),
            (self.dependencies, "make deny"),
            (self.scripts, "make script-tests"),
            (self.web, "make web-checks web-unit-tests"),
            (self.clippy && !self.clippy_of_extra_crates, "make clippy"),
            (
                self.clippy_of_extra_crates,
                "make clippy CLIPPY=--workspace",
            ),
            (!packages.is_empty(), &tests),
        ];
        let needed = all.into_iter().filter(|(is_needed, _)| *is_needed);
        needed.map(|(_, command)| command.to_owned()).collect()
    }

    /// What these commands do not check, each with the command that does.
    pub fn left_out(&self) -> Vec<String> {
        let mut parts = Vec::new();
        for (place, command) in &self.slow_places {
            parts.push(format!("the tests for your changes in {place}: {command}"));
        }
        let quick = self
            .crates
            .keys()
            .filter(|folder| slow_place(folder).is_none());
        let untested = quick.count() - self.tested_crates.len();
        if untested > 0 {
            parts.push(format!(
                "the tests of {untested} unchanged crates: make test"
            ));
        }
        if !self.web {
            parts.push("the types and tests of the TypeScript packages: make test".into());
        }
        parts.push(
            "doc tests, the simulator, and tests with real nodes or browsers: make test".into(),
        );
        parts.push("benchmarks, phones, monitoring and upgrades: make test-all".into());
        parts
    }
}

fn slow_place(path: &str) -> Option<(&'static str, &'static str)> {
    SLOW.iter()
        .copied()
        .find(|(place, _)| path.starts_with(place))
}

fn crates(repo: &Repo) -> Result<BTreeMap<String, String>> {
    let mut crates = BTreeMap::new();
    for file in &repo.files {
        let Some(folder) = file.path.strip_suffix("/Cargo.toml") else {
            continue;
        };
        let manifest: toml::Table = file
            .text
            .parse()
            .with_context(|| format!("{} is not TOML", file.path))?;
        let package = manifest.get("package");
        if let Some(name) = package.and_then(|package| package.get("name")?.as_str()) {
            crates.insert(format!("{folder}/"), name.to_owned());
        }
    }
    Ok(crates)
}

/// The generated pages that may be stale after a change of this file.
fn pages_made_from<'a>(repo: &'a Repo, path: &str) -> impl Iterator<Item = &'a str> {
    let has_path = move |sources: Vec<&str>| {
        path == reference::SHARED_CODE || sources.iter().any(|source| path.starts_with(source))
    };
    let pages = repo.files.iter();
    let pages = pages.filter(move |file| reference::sources(file).is_some_and(has_path));
    pages.map(|page| page.path.as_str())
}

/// The Rust sources that name a file of another folder, such as the test vectors of another SDK.
/// They spell its path in many ways, so only its name and that of its folder count.
fn readers<'a>(repo: &'a Repo, path: &str) -> Vec<&'a str> {
    let is_prose = path.ends_with(".md") && !path.starts_with(reference::FOLDER);
    if path.ends_with(".rs") || is_prose || path.contains("/dist/") {
        return Vec::new();
    }
    let start = path.rmatch_indices('/').nth(1).map_or(0, |(at, _)| at + 1);
    let ending = format!("/{}\"", &path[start..]);
    let sources = repo.files.iter().filter(|file| file.is("rs"));
    let readers = sources.filter(|file| file.text.contains(&ending));
    readers.map(|file| file.path.as_str()).collect()
}
