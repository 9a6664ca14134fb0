//! Decides which texts a search finds, and how well they match. Nodes and the Rust SDK use this
//! crate. The TypeScript SDK has the same rules in `src/words/`, and all of them are tested against
//! its `test/search_vectors.json`. `docs/design/search.md` explains the rules.
//!
//! All texts and queries must be in their search form: in lower case, and without accents.
//!
//! A module uses only the modules below it in this list:
//!
//! - `query`: turns a query into a pattern for each rank
//! - `unspaced`: the word forms of Chinese, Japanese and Korean
//! - `pattern`: what a text must contain
//! - `dictionary`: the boundaries of Chinese and Japanese words
//! - `forms`: the word forms of languages with spaces
//! - `terms`: what an index has of a text
//! - `text`: divides a text into words

mod dictionary;
mod forms;
mod pattern;
mod query;
mod terms;
mod text;
mod unspaced;

pub use forms::Forms;
pub use pattern::Pattern;
pub use query::{Query, Rank, is_quote, tokens};
pub use terms::{INDEX_VERSION, Lookup};
pub use text::Text;
