//! Stops texts before anybody sees them: by the operator's word lists, and by asking the
//! application's server. Each node judges what its own clients send. [`cases`] has the
//! reports that moderators decide afterwards.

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
