//! The requests of the Kotlin, Swift and Python layers, and the answers and events that they get.

use crate::datum::Datum;
use crate::failure::Failure;
use crate::rows::{RefusalRow, StatusRow};

/// An SDK call by its name, such as `Group.vote`, with its arguments.
#[derive(uniffi::Record)]
pub struct Request {
    pub name: String,
    pub arguments: Vec<Datum>,
}

/// The source of the values that a reader yields.
#[derive(uniffi::Enum)]
pub enum Topic {
    /// Answers with `StatusChanged`.
    Status,
    /// Answers with `Refused`.
    Refusals,
    /// Answers with `Done`, and at the end of the stream fails with `closed`.
    Line { request: Request },
}

/// The result of a call.
#[derive(uniffi::Enum)]
pub enum Answer {
    Done { datum: Datum },
    Failed { failure: Failure },
    Refused { row: RefusalRow },
    StatusChanged { row: StatusRow },
}

/// An event for a language's layer, whose thread waits for these.
#[derive(uniffi::Enum)]
pub enum News {
    /// The call with this number has ended.
    Answered { call: u64, answer: Answer },
    /// The client waits for [`Bridge::give_token`](crate::Bridge::give_token).
    TokenWanted,
}
