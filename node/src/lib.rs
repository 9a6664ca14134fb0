//! The `folkmoot` program: its commands, and the web pages that it contains. It is a library so
//! that the process tests can build the same program.

mod allocator;
mod cli;
mod pages;
mod processor;
mod traces;

pub use cli::main;

#[cfg(test)]
#[path = "../../scripts/reference/page.rs"]
mod reference_page;
