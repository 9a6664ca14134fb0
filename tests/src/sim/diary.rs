//! What the people of a history did, in words. Encrypted bytes in a trace explain no finding.

use std::fmt::{Display, Write};
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::time::Instant;

/// Clones share the same diary.
#[derive(Clone)]
pub struct Diary {
    start: Instant,
    text: Arc<Mutex<String>>,
}

impl Default for Diary {
    fn default() -> Self {
        Self {
            start: Instant::now(),
            text: Arc::default(),
        }
    }
}

impl Diary {
    /// Adds a line with the time of the trace.
    pub fn note(&self, what: impl Display) {
        let seconds = self.start.elapsed().as_secs_f64();
        let _ = writeln!(self.text.lock(), "{seconds:8.3}s {what}");
    }

    /// All lines.
    #[must_use]
    pub fn text(&self) -> String {
        self.text.lock().clone()
    }
}
