//! Which Rust modules of a crate use which, by the paths in their code.
//! The call of a method has no path, so it does not count as a use.

use std::collections::BTreeMap;

use super::{Graph, Use};
use crate::code::paths::{Path, paths};
use crate::code::without_tests;
use crate::repo::{File, Repo};
use crate::tidy::Finding;

/// Most re-exports that one path may lead through. The bound also ends
/// `use anyhow::anyhow`, which seems to import from itself.
const MOST_REEXPORTS: usize = 8;

/// The names of the modules that lead from the root of a crate to one module.
type ModulePath = Vec<String>;

struct Module<'a> {
    file: &'a str,
    paths: Vec<Path>,
}

#[derive(Default)]
struct Crate<'a> {
    modules: BTreeMap<ModulePath, Module<'a>>,
}

/// Adds the uses between sibling modules. Returns the imports that hide uses.
pub(super) fn add_uses<'a>(repo: &'a Repo, graph: &mut Graph<'a>) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (folder, sources) in crates(repo) {
        for (user, module) in &sources.modules {
            for path in &module.paths {
                let Some((used, item)) = sources.resolve(user, &path.names, MOST_REEXPORTS) else {
                    continue;
                };
                if item.as_deref() == Some("*") {
                    let what = "`*` hides which files use each other: name what you import";
                    findings.push(Finding::line(module.file, path.line, what));
                }
                // Without a difference, one module is inside the other.
                let Some(depth) = user.iter().zip(&used).position(|(a, b)| a != b) else {
                    continue;
                };
                let part = |module: &[String]| format!("{folder}::{}", module[..=depth].join("::"));
                let place = Use {
                    file: module.file,
                    line: path.line,
                    used_file: sources.modules[&used].file,
                };
                graph.add(part(user), part(&used), place);
            }
        }
    }
    findings
}

/// The crates by folder, without their tests.
fn crates(repo: &Repo) -> BTreeMap<&str, Crate<'_>> {
    let mut crates: BTreeMap<&str, Crate<'_>> = BTreeMap::new();
    for file in repo.files.iter().filter(|file| file.is("rs") && !file.test) {
        let Some((folder, path)) = module_path(file) else {
            continue;
        };
        // `lib.rs` and `main.rs` of one crate count as one root.
        let modules = &mut crates.entry(folder).or_default().modules;
        let module = modules.entry(path).or_insert(Module {
            file: &file.path,
            paths: Vec::new(),
        });
        module.paths.extend(paths(&without_tests(&file.code)));
    }
    crates
}

/// The folder of a file's crate, and the file's module in it.
fn module_path(file: &File) -> Option<(&str, ModulePath)> {
    let (folder, inside) = file.path.split_once("/src/")?;
    let names = match inside.trim_end_matches(".rs").trim_end_matches("/mod") {
        "lib" | "main" => Vec::new(),
        module => module.split('/').map(str::to_owned).collect(),
    };
    Some((folder, names))
}

impl Crate<'_> {
    /// Follows a path that stands in `start` to the module that defines what
    /// it names. Returns the module and the name of the item in it, if any.
    /// Returns `None` for a path into another crate, or one that begins with a
    /// type of `start`.
    fn resolve(
        &self,
        start: &[String],
        names: &[String],
        reexports_left: usize,
    ) -> Option<(ModulePath, Option<String>)> {
        let mut module = start.to_vec();
        for (at, name) in names.iter().enumerate() {
            match name.as_str() {
                "crate" => module.clear(),
                "self" => {}
                "super" => drop(module.pop()),
                _ => {
                    module.push(name.clone());
                    if self.modules.contains_key(&module) {
                        continue;
                    }
                    module.pop();
                    let mut paths = self.modules.get(&module)?.paths.iter();
                    return match paths.find(|path| path.imported_as.as_ref() == Some(name)) {
                        Some(import) => {
                            let names = [&import.names[..], &names[at + 1..]].concat();
                            self.resolve(&module, &names, reexports_left.checked_sub(1)?)
                        }
                        None => (at > 0).then(|| (module, Some(name.clone()))),
                    };
                }
            }
        }
        self.modules.contains_key(&module).then_some((module, None))
    }
}
