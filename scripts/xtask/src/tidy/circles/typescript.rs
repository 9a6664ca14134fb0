//! Which TypeScript files import which: values, types, and lazy imports.

use super::{Graph, Use};
use crate::repo::{File, Repo, resolve};

/// What stands before the quoted path of an import or a re-export.
const IMPORTS: &[&str] = &["from \"", "import \"", "import(\""];

pub(super) fn add_uses<'a>(repo: &'a Repo, graph: &mut Graph<'a>) {
    for file in (repo.files.iter()).filter(|file| file.is("ts") || file.is("tsx")) {
        let folder = file.path.rsplit_once('/').map_or("", |(folder, _)| folder);
        for (line, target) in relative_imports(file) {
            // TypeScript reads `./a.js` as `./a.ts`.
            let path = resolve(folder, target.trim_end_matches(".js"));
            let endings = ["", ".ts", ".tsx", "/index.ts"];
            let used = (endings.iter()).find_map(|ending| repo.file(&format!("{path}{ending}")));
            if let Some(used) = used {
                let place = Use {
                    file: &file.path,
                    line,
                    used_file: &used.path,
                };
                graph.add(file.path.clone(), used.path.clone(), place);
            }
        }
    }
}

/// The imported paths that begin with a dot, each with its line.
fn relative_imports(file: &File) -> Vec<(usize, &str)> {
    let mut imports = Vec::new();
    for (at, line) in file.text.lines().enumerate() {
        let comments = ["//", "/*", "*"];
        if (comments.iter()).any(|start| line.trim_start().starts_with(start)) {
            continue;
        }
        let targets = (IMPORTS.iter())
            .flat_map(|import| line.split(import).skip(1))
            .filter_map(|rest| rest.split('"').next())
            .filter(|target| target.starts_with('.'));
        imports.extend(targets.map(|target| (at + 1, target)));
    }
    imports
}
