//! The requests and answers of the admin API about the cluster's CA.

use serde::{Deserialize, Serialize};

/// The CA, and how far its change is.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CaState {
    /// Of the CA whose certificate the answering node shows.
    pub fingerprint: String,
    /// The number of the latest change; 0: there was none.
    pub change: u32,
    /// `make`, `trust`, `show` or `forget`; `None`: no change is under way.
    pub step: Option<String>,
    /// The nodes that have not taken this step.
    pub waits_for: Vec<u32>,
}

/// Begins a change, unless one is under way.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RotateCa {
    /// [`CaState::change`] as the caller has read it, so that a repetition begins no second change.
    pub after: u32,
}
