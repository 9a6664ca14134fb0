//! The `folkmoot` program: its commands, and the web pages that it contains. It is a library so
//! that the process tests can build the same program.

mod cli;
mod pages;
mod processor;
mod traces;

pub use cli::main;

/// A node makes and drops millions of small buffers a second.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
