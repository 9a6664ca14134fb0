//! Stops texts before anybody sees them, with the operator's word lists and with *the check*, a
//! webhook on the application's server. Each node judges what its own clients send. [`cases`]
//! handles the reports on which moderators decide afterwards.

pub mod cases;
mod check;
mod markup;
mod matcher;
mod reports;
mod service;
pub mod settings;
pub mod spreadsheet;
mod texts;
mod verdict;
mod words;

pub use service::{Figures, Moderation};
pub use words::{Match, Words};
