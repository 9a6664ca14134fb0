//! Finds a claim by the name that the settings give.

use serde_json::Value;

/// Finds a claim by name. A dot in the name either leads into a nested object or is part of a key,
/// as in a URL or a client id.
pub(super) fn find<'a>(claims: &'a Value, name: &str) -> Option<&'a Value> {
    let found = claims.get(name).or_else(|| nested(claims, name));
    found.filter(|value| !value.is_null())
}

/// Follows a dotted path into nested objects, trying the shortest key first. Enters each object at
/// most once.
fn nested<'a>(within: &'a Value, path: &str) -> Option<&'a Value> {
    let mut dots = path.match_indices('.');
    dots.find_map(|(at, _)| nested(within.get(&path[..at])?, &path[at + 1..]))
        .or_else(|| within.get(path))
}
