//! Decodes the arguments of requests, and builds the common errors.

use std::time::Duration;

use folkmoot_wire::{Code, Fault, GroupId, UserId};

pub(super) fn invalid(detail: impl Into<String>) -> Fault {
    Fault::new(Code::Invalid, detail)
}

/// The error for a request that exceeds a rate limit of the user. The client may retry after
/// `wait`.
pub(super) fn too_many(what: &str, wait: Duration) -> Fault {
    Fault::new(Code::TooManyRequests, what).retry_after(wait.as_millis() as u64 + 1)
}

/// As [`too_many`], without a detail.
pub(super) fn too_soon(wait: Duration) -> Fault {
    too_many("", wait)
}

/// Fails with `too_large` if `count` exceeds `most`. `what` names the counted thing in the error.
pub(super) fn check_count(what: &str, count: usize, most: usize) -> Result<(), Fault> {
    if count > most {
        let detail = format!("{what}: {count}, at most {most}");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    Ok(())
}

/// Like [`check_count`] for the length of the list in `field`, but fails with `invalid`.
pub(super) fn check_list<T>(field: &str, list: &[T], most: usize) -> Result<(), Fault> {
    (list.len() <= most).ok_or_else(|| invalid(format!("{field}: at most {most}")))
}

/// The number of items in a page: the `requested` number up to `most`, or `most` for 0.
pub(super) fn page_limit<T: Ord + Default>(requested: T, most: T) -> T {
    match requested == T::default() {
        true => most,
        false => requested.min(most),
    }
}

pub(super) fn group_id(bytes: &[u8]) -> Result<GroupId, Fault> {
    GroupId::from_slice(bytes).map_err(|error| invalid(error.to_string()))
}

pub(super) fn user_id(bytes: &[u8]) -> Result<UserId, Fault> {
    UserId::from_slice(bytes).map_err(|error| invalid(error.to_string()))
}

/// Checks that the application's data is empty or a JSON object. The caller must check its size
/// first.
pub(super) fn check_json(data: &str) -> Result<(), Fault> {
    if !data.is_empty()
        && let Err(error) = serde_json::from_str::<serde_json::Map<_, _>>(data)
    {
        // Report only the position, because the parser's message can quote the whole text.
        let (line, column) = (error.line(), error.column());
        return Err(invalid(format!(
            "data: must be a JSON object (line {line}, column {column})"
        )));
    }
    Ok(())
}
