//! How a command ends: with an outcome, with a refusal, or with an error that stops the replica.

use std::fmt::Display;

use bytes::Bytes;
use folkmoot_storage::StoreError;
use folkmoot_wire::proto::{Done, Outcome, Outcomes, Rejected, outcome};
use folkmoot_wire::{Code, Fault, GroupId, ShardId, version};
use prost::Message;

/// An error after which the state machine cannot continue, so the replica must stop.
#[derive(Debug, thiserror::Error)]
pub enum ApplyError {
    /// The store failed.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// A committed batch does not decode, because a newer version proposed it.
    #[error("committed batch at index {index} does not decode: {source}")]
    Batch {
        index: u64,
        source: prost::DecodeError,
    },
    /// The shard uses rules that this build does not support. Applying them
    /// wrongly would make this replica differ from the others.
    #[error(
        "shard {shard} uses apply version {version}, but this build supports only versions up to {}: install a newer build on this node",
        version::APPLY
    )]
    Newer { shard: ShardId, version: u32 },
    /// A value that apply wrote does not decode.
    #[error("corrupt stored state of group {group}: {what}")]
    Corrupt { group: GroupId, what: String },
}

impl ApplyError {
    pub(crate) fn corrupt(group: GroupId, what: impl Display) -> Self {
        let what = what.to_string();
        Self::Corrupt { group, what }
    }
}

/// The error text for anything that needs a higher apply version than the shard has.
pub(crate) const TOO_NEW: &str = "the shard does not know this command yet";

/// Why a command did not succeed.
#[derive(Debug)]
pub(crate) enum Failure {
    /// The rules do not allow the command. Every replica gives this answer and continues.
    ///
    /// A refusal undoes no write, so a rule checks first and writes last.
    Refused(Fault),
    /// The replica must stop.
    Fatal(ApplyError),
}

impl From<Fault> for Failure {
    fn from(fault: Fault) -> Self {
        Self::Refused(fault)
    }
}

impl From<Code> for Failure {
    fn from(code: Code) -> Self {
        Self::Refused(code.into())
    }
}

impl From<ApplyError> for Failure {
    fn from(error: ApplyError) -> Self {
        Self::Fatal(error)
    }
}

impl From<StoreError> for Failure {
    fn from(error: StoreError) -> Self {
        Self::Fatal(error.into())
    }
}

/// The result of code that can refuse a command. Code that never refuses returns [`ApplyError`].
pub(crate) type Checked<T> = Result<T, Failure>;

/// The answer to one command.
pub(crate) type Answer = Checked<Outcome>;

/// Returns the answer to a command that succeeded without appending an entry.
pub(crate) fn done() -> Answer {
    answer(outcome::Result::Done(Done {}))
}

pub(crate) fn answer(result: outcome::Result) -> Answer {
    Ok(Outcome {
        result: Some(result),
    })
}

pub(crate) fn refuse<T>(code: Code, detail: impl Into<String>) -> Checked<T> {
    Err(Fault::new(code, detail).into())
}

/// Returns the refusal of a malformed command.
pub(crate) fn invalid(detail: impl Display) -> Fault {
    Fault::new(Code::Invalid, detail.to_string())
}

/// Converts an answer into the outcome for the command's proposer. Only a fatal failure stays an
/// error.
pub(crate) fn outcome_of(result: Answer) -> Result<Outcome, ApplyError> {
    match result {
        Ok(outcome) => Ok(outcome),
        Err(Failure::Refused(fault)) => Ok(Outcome {
            result: Some(outcome::Result::Rejected(Rejected {
                code: fault.code as u32,
                detail: fault.detail,
                retry_after_ms: fault.retry_after_ms,
            })),
        }),
        Err(Failure::Fatal(error)) => Err(error),
    }
}

/// Encodes the outcomes for the proposer.
#[must_use]
pub fn encode_outcomes(outcomes: Vec<Outcome>) -> Bytes {
    Bytes::from(Outcomes { outcomes }.encode_to_vec())
}
