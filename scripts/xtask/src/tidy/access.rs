//! One rule says whether a credential is valid. Code that decides by the marks of a person itself
//! has its own idea of when access ends.

use super::Finding;
use crate::code::{is_word, without_tests};
use crate::repo::{File, Repo};

const PLACES: &[&str] = &[
    "cluster/src/",
    "cluster/ports/src/",
    "cluster/actions/src/",
    "services/",
    "node/admin/src/",
    "node/core/src/",
];

const ALLOWED: &[&str] = &[
    // The rule itself.
    "cluster/actions/src/access",
    // A restore compares the marks to carry the later ones over, and checks no credential.
    "services/backup/src/ended_access.rs",
    // Imports and exports carry the marks along, and check no credential.
    "services/import-export/src/",
    // A person's details show whether they are disabled, which checks no credential.
    "services/edge/src/requests/people.rs",
];

const MARKS: &[&str] = &["disabled", "disabled_ms", "signed_out_ms"];

/// Words of a line that decides.
const DECIDES: &[&str] = &[
    "if ", "match ", "while ", "!", "&&", "||", "==", " < ", " > ", "<=", ">=", ".then", ".max(",
    ".filter(", ".retain(", ".any(", ".all(", "_and(", "_or(",
];

pub(super) fn places() -> Vec<&'static str> {
    PLACES.iter().chain(ALLOWED).copied().collect()
}

pub(super) fn check(repo: &Repo) -> Vec<Finding> {
    let is_in = |file: &File, places: &[&str]| places.iter().any(|one| file.path.starts_with(one));
    repo.files
        .iter()
        .filter(|file| file.is("rs") && !file.test)
        .filter(|file| is_in(file, PLACES) && !is_in(file, ALLOWED))
        .flat_map(in_file)
        .collect()
}

fn in_file(file: &File) -> Vec<Finding> {
    let what = "decides by the marks of a person: ask `folkmoot_actions::access::judge`";
    without_tests(&file.code)
        .lines()
        .enumerate()
        .filter(|(_, line)| reads_mark(line) && decides(line))
        .map(|(at, _)| Finding::line(&file.path, at + 1, what))
        .collect()
}

fn reads_mark(line: &str) -> bool {
    let mut fields = line.split('.').skip(1);
    fields.any(|rest| MARKS.contains(&rest.split(|c| !is_word(c)).next().unwrap_or_default()))
}

/// Showing or copying a mark decides nothing, and neither does taking a wish from a request.
fn decides(line: &str) -> bool {
    let without_macros = line.replace("json!", "");
    !line.contains("if let Some(disabled) =")
        && DECIDES.iter().any(|word| without_macros.contains(word))
}

#[cfg(test)]
mod tests {
    use super::super::tests::{lines, repo};
    use super::*;

    #[test]
    fn a_decision_by_a_mark_is_found_outside_the_rule() {
        let code = "\
            if person.disabled {}
            let is_old = made_ms < person.signed_out_ms;
            json!({ \"disabled\": person.disabled });
            if let Some(disabled) = change.disabled {}
            if options.disabled_carriers {}
            // if person.disabled
        ";
        let repo = repo(&[
            ("services/a/src/lib.rs", code),
            ("cluster/actions/src/access.rs", code),
        ]);
        let path = "services/a/src/lib.rs";
        assert_eq!(lines(&check(&repo)), [(path, 1), (path, 2)]);
    }
}
