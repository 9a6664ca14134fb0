//! Lifts the limits per user: a benchmark measures the node, not the limits that protect it.

#[cfg(test)]
mod tests;

use std::path::Path;

use crate::process;

/// A limit that no client reaches.
const UNREACHED: u32 = 100_000_000;
const LIMITS: [(&str, u32); 7] = [
    ("--sends-per-second", UNREACHED),
    ("--sends-burst", UNREACHED),
    ("--messages-daily-mb", UNREACHED),
    ("--groups-daily", UNREACHED),
    ("--adds-daily", UNREACHED),
    ("--added-daily", UNREACHED),
    ("--work-ms", 1_000_000),
];

/// The flags that lift the limits of `program`. Older versions have fewer limits, and refuse
/// the flags of the others.
pub(crate) async fn flags_without_limits(program: &Path) -> anyhow::Result<Vec<String>> {
    Ok(flags_named_in(&help_of(program).await?))
}

/// The flags that switch the search index off. Older versions have none.
pub(super) async fn flags_without_search(program: &Path) -> anyhow::Result<Vec<String>> {
    let has_search = is_named("--search", &help_of(program).await?);
    Ok(Vec::from_iter(
        has_search.then(|| "--search=off".to_owned()),
    ))
}

async fn help_of(program: &Path) -> anyhow::Result<String> {
    process::output(program, &["start".to_owned(), "--help".to_owned()]).await
}

fn is_named(flag: &str, help: &str) -> bool {
    help.split_whitespace().any(|word| word == flag)
}

fn flags_named_in(help: &str) -> Vec<String> {
    let known = LIMITS.iter().filter(|(flag, _)| is_named(flag, help));
    known
        .map(|(flag, value)| format!("{flag}={value}"))
        .collect()
}
