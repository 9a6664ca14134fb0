//! Load generators.

pub(crate) mod lone;
pub(crate) mod mixed;
pub(crate) mod open;
pub(crate) mod payload;
pub(crate) mod window;
