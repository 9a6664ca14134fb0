//! Files never use each other in a circle, so that a reader can understand
//! one after the other. The rule covers the Rust of the product and all
//! TypeScript. A Rust module and its own submodules count as one file.

mod rust;
#[cfg(test)]
mod tests;
mod typescript;

use std::collections::{BTreeMap, VecDeque};

use super::Finding;
use crate::repo::Repo;

/// The first place where one part of the code uses another.
struct Use<'a> {
    file: &'a str,
    line: usize,
    used_file: &'a str,
}

/// For each part, the parts that it uses. A part is a TypeScript file, or a
/// Rust module with its submodules.
#[derive(Default)]
struct Graph<'a> {
    uses: BTreeMap<String, BTreeMap<String, Use<'a>>>,
}

pub(super) fn check(repo: &Repo) -> Vec<Finding> {
    let mut graph = Graph::default();
    let mut findings = rust::add_uses(repo, &mut graph);
    typescript::add_uses(repo, &mut graph);
    // Removing each reported circle lets one wrong import cause one finding.
    while let Some(circle) = graph.remove_shortest_circle() {
        let steps: Vec<String> = circle
            .iter()
            .map(|step| format!("{}:{} uses {}", step.file, step.line, step.used_file))
            .collect();
        let what = format!(
            "files use each other in a circle: {}; move what they share to a file below them",
            steps.join(", ")
        );
        findings.push(Finding::line(circle[0].file, circle[0].line, what));
    }
    findings
}

impl<'a> Graph<'a> {
    fn add(&mut self, part: String, used_part: String, place: Use<'a>) {
        let uses = self.uses.entry(part).or_default();
        uses.entry(used_part).or_insert(place);
    }

    fn remove_shortest_circle(&mut self) -> Option<Vec<Use<'a>>> {
        let parts = (self.uses.keys())
            .filter_map(|part| self.shortest_circle_from(part))
            .min_by_key(Vec::len)?;
        parts
            .windows(2)
            .map(|pair| self.uses.get_mut(&pair[0])?.remove(&pair[1]))
            .collect()
    }

    /// The parts on the shortest way from `start` back to it, with `start` at
    /// both ends.
    fn shortest_circle_from(&self, start: &str) -> Option<Vec<String>> {
        let mut reached_from = BTreeMap::new();
        let mut queue = VecDeque::from([start]);
        while !reached_from.contains_key(start) {
            let part = queue.pop_front()?;
            for used in self.uses.get(part).into_iter().flat_map(BTreeMap::keys) {
                reached_from.entry(used.as_str()).or_insert_with(|| {
                    queue.push_back(used);
                    part
                });
            }
        }
        let mut parts = vec![start.to_owned()];
        let mut part = start;
        loop {
            part = reached_from[part];
            parts.insert(0, part.to_owned());
            if part == start {
                return Some(parts);
            }
        }
    }
}
