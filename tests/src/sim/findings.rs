//! The violations that the checks find.

use std::sync::Arc;

use parking_lot::Mutex;

/// Maximum number of findings per history: the first ones matter.
const MOST: usize = 40;

/// A list to which all checks add, each under the name of its invariant.
#[derive(Clone)]
pub struct Findings {
    invariant: &'static str,
    all: Arc<Mutex<Vec<Finding>>>,
}

/// A violation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Finding {
    /// The violated invariant.
    pub invariant: &'static str,
    pub what: String,
}

impl std::fmt::Display for Finding {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}: {}", self.invariant, self.what)
    }
}

impl Default for Findings {
    fn default() -> Self {
        Self {
            invariant: "serves",
            all: Arc::default(),
        }
    }
}

impl Findings {
    /// Returns a handle that adds findings to this list under the name of another invariant.
    #[must_use]
    pub fn under(&self, invariant: &'static str) -> Self {
        Self {
            invariant,
            all: Arc::clone(&self.all),
        }
    }

    /// Adds a finding.
    pub fn add(&self, finding: impl Into<String>) {
        let mut all = self.all.lock();
        if all.len() < MOST {
            all.push(Finding {
                invariant: self.invariant,
                what: finding.into(),
            });
        }
    }

    /// Adds a finding unless `holds`.
    pub fn check(&self, holds: bool, finding: impl FnOnce() -> String) {
        if !holds {
            self.add(finding());
        }
    }

    /// All findings.
    #[must_use]
    pub fn all(&self) -> Vec<Finding> {
        self.all.lock().clone()
    }
}
