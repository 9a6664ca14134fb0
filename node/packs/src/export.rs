//! Writes a group as a pack, and the data of a person for that person.

mod group;
mod messages;
mod page;
mod person;

pub(crate) use group::write as group;
pub use person::PersonOptions;
pub(crate) use person::write as person;
