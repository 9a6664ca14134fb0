//! The modules of a crate have one order, so that they never depend on each
//! other in a circle: a module uses only modules that ARCHITECTURE.md lists
//! below it, or to its right in the same row.

use super::{Finding, edges};
use crate::code::{is_word, without_tests};
use crate::repo::{File, Repo};

const TABLE: &str = "ARCHITECTURE.md";

/// A table whose header is `` | `folkmoot-edge` | responsibility | ``.
struct Order {
    /// The folder of the crate's sources.
    folder: String,
    /// The modules, from top to bottom.
    modules: Vec<String>,
    line: usize,
}

pub(super) fn check(repo: &Repo) -> Vec<Finding> {
    let Some(architecture) = repo.file(TABLE) else {
        return Vec::new();
    };
    let mut findings = Vec::new();
    for order in orders(&architecture.text) {
        let mut seen = Vec::new();
        for file in &repo.files {
            let Some(path) = file.path.strip_prefix(&order.folder) else {
                continue;
            };
            let module = path.trim_end_matches(".rs");
            let module = module.split('/').next().unwrap_or_default();
            // The root of the crate may use everything.
            if !file.is("rs") || file.test || path == "lib.rs" {
                continue;
            }
            seen.push(module.to_owned());
            let Some(place) = order.modules.iter().position(|name| name == module) else {
                let what = format!("module `{module}` is missing in the table of {TABLE}");
                findings.push(Finding::file(&file.path, what));
                continue;
            };
            for (line, used) in used_from_root(file, path) {
                if used == module || order.modules[place + 1..].contains(&used) {
                    continue;
                }
                let what = match order.modules.contains(&used) {
                    true => {
                        format!("`{module}` may not use `{used}`, which {TABLE} lists above it")
                    }
                    false => format!("import `{used}` from its module, not from the crate's root"),
                };
                findings.push(Finding::line(&file.path, line, what));
            }
        }
        for module in order.modules.iter().filter(|module| !seen.contains(module)) {
            let what = format!("there is no module `{module}` in `{}`", order.folder);
            findings.push(Finding::line(TABLE, order.line, what));
        }
    }
    findings
}

fn orders(text: &str) -> Vec<Order> {
    let mut orders: Vec<Order> = Vec::new();
    let mut inside = false;
    for (at, line) in text.lines().enumerate() {
        let cells: Vec<&str> = line.split('|').map(str::trim).collect();
        let [_, first, second, _] = cells[..] else {
            inside = false;
            continue;
        };
        if second == "responsibility" {
            let name = first.trim_matches('`');
            let folder = edges::folder_of(text, name).unwrap_or_else(|| name.to_owned());
            orders.push(Order {
                folder: format!("{folder}/src/"),
                modules: Vec::new(),
                line: at + 1,
            });
            inside = true;
        } else if let Some(order) = orders
            .last_mut()
            .filter(|_| inside && !first.starts_with('-'))
        {
            let names = first.split(',').map(|name| name.trim().trim_matches('`'));
            order.modules.extend(names.map(str::to_owned));
        }
    }
    orders
}

/// What a file names from the crate's root, through `crate::` or enough
/// `super::`, with the line.
fn used_from_root(file: &File, path: &str) -> Vec<(usize, String)> {
    let code = without_tests(&file.code);
    let to_root = "super::".repeat(path.split('/').count());
    let mut used = Vec::new();
    for root in ["crate::", &to_root] {
        for (at, _) in code.match_indices(root) {
            let before = code[..at].chars().next_back();
            if before.is_some_and(|c| is_word(c) || c == ':' || c == '$') {
                continue;
            }
            let line = code[..at].matches('\n').count() + 1;
            let names = first_names(&code[at + root.len()..]);
            used.extend(names.into_iter().map(|name| (line, name)));
        }
    }
    used
}

/// Of `a::b` and `{a::{b, c}, d}` the names `a`, and `a` and `d`.
fn first_names(path: &str) -> Vec<String> {
    let name = |text: &str| -> String { text.chars().take_while(|c| is_word(*c)).collect() };
    let Some(group) = path.strip_prefix('{') else {
        return vec![name(path)];
    };
    let mut names = Vec::new();
    let (mut depth, mut start) = (0, 0);
    for (at, c) in group.char_indices() {
        match c {
            '{' => depth += 1,
            ',' | '}' if depth == 0 => {
                names.push(name(group[start..at].trim_start()));
                start = at + 1;
                if c == '}' {
                    break;
                }
            }
            '}' => depth -= 1,
            _ => {}
        }
    }
    names.retain(|name| !name.is_empty());
    names
}
