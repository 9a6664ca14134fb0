//! A rule that lists a folder or a file checks nothing after the place has
//! moved. So every listed place must exist.

use super::{Finding, access, cores, docs, panics, sdk_calls, size};
use crate::repo::Repo;

/// The beginnings of paths that the rules list, each with the name of its rule.
pub(super) fn listed() -> Vec<(&'static str, &'static str)> {
    [
        ("access", access::places()),
        ("cores", cores::places()),
        ("docs", docs::places()),
        ("panics", panics::places()),
        ("sdk_calls", sdk_calls::places()),
        ("size", size::places()),
    ]
    .into_iter()
    .flat_map(|(rule, places)| places.into_iter().map(move |place| (rule, place)))
    .collect()
}

pub(super) fn check(repo: &Repo) -> Vec<Finding> {
    listed()
        .into_iter()
        .filter(|(_, place)| !repo.files.iter().any(|file| file.path.starts_with(place)))
        .map(|(rule, place)| {
            let what = format!("lists `{place}`, which does not exist: name its new place");
            Finding::file(&format!("scripts/xtask/src/tidy/{rule}.rs"), what)
        })
        .collect()
}
