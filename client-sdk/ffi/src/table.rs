//! The calls of the Kotlin, Swift and Python SDKs, one line for each:
//!
//! ```text
//! /// Replaces this user's vote.
//! vote(seq: u64, choices: Vec<u32> = []) = group.vote(seq, &choices).await?;
//! ```
//!
//! - `datum.rs` has the plain types, and `records/` the others. A result `-> Stream<T>` is a flow,
//!   a stream or an iterator.
//! - A default is a literal, `None` or `[]`. Add new parameters at the end, with a default.
//! - In Swift, each parameter has a label, except a first one without a default.
//!   `#[swift = "to"]` sets another one.
//! - A comment that begins with "Internal" keeps a call inside the SDK, for code that is written
//!   by hand.
//!
//! After a change, run `make phones PHONES=generate`.

mod calls;
mod encryption;
mod extras;
mod files;
mod groups;
mod invitations;
mod live;
mod members;
mod messages;
mod notes;
mod people;
mod reading;
mod reports;

use bytes::Bytes;

use crate::failure::{Failure, Result};
use crate::lines::Line;

fn all() -> impl Iterator<Item = &'static Line> {
    let parts = [
        messages::LINES,
        reading::LINES,
        files::LINES,
        extras::LINES,
        groups::LINES,
        members::LINES,
        invitations::LINES,
        people::LINES,
        reports::LINES,
        notes::LINES,
        encryption::LINES,
        calls::LINES,
        live::LINES,
    ];
    parts.into_iter().flatten()
}

/// Finds a line by a name such as `Group.vote`.
pub(crate) fn find(name: &str) -> Result<&'static Line> {
    let wanted = name.split_once('.');
    let line = all().find(|line| wanted == Some((line.owner, line.name)));
    line.ok_or_else(|| Failure::bug(format!("the library has no call {name}")))
}

/// The table as JSON, for the generator.
#[uniffi::export]
#[must_use]
pub fn describe_table() -> String {
    serde_json::Value::from_iter(all().map(Line::describe)).to_string()
}

/// The first items of a list that comes in pages. `split` gives the items and `next` of a page.
async fn first_items<Page, Item, Fetching>(
    limit: u32,
    fetch: impl Fn(Bytes) -> Fetching,
    split: fn(Page) -> (Vec<Item>, Bytes),
) -> Result<Vec<Item>>
where
    Fetching: Future<Output = folkmoot_client::Result<Page>>,
{
    let (mut items, mut after) = (Vec::new(), Bytes::new());
    loop {
        let (page, next) = split(fetch(after).await?);
        items.extend(page);
        if next.is_empty() || items.len() >= limit as usize {
            items.truncate(limit as usize);
            return Ok(items);
        }
        after = next;
    }
}

/// Applies a builder's method only if the optional argument for it was given.
trait Optionally: Sized {
    fn with<T>(self, value: Option<T>, set: impl FnOnce(Self, T) -> Self) -> Self {
        match value {
            Some(value) => set(self, value),
            None => self,
        }
    }

    fn when(self, condition: bool, set: impl FnOnce(Self) -> Self) -> Self {
        if condition { set(self) } else { self }
    }
}

impl<Builder> Optionally for Builder {}
