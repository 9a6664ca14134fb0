//! Exports a group or a legal hold as a pack (the ZIP format that imports read), and the data of a
//! person for that person.

mod group;
mod hold;
mod messages;
mod page;
mod person;

pub(crate) use group::write as group;
pub(crate) use hold::write as hold;
pub use person::PersonOptions;
pub(crate) use person::write as person;
