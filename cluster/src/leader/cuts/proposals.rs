//! Divides the cuts (deletions of expired data) of several groups into proposals of limited size,
//! because new messages wait while a shard applies a proposal.

use folkmoot_chat::cut_plan::CUT_BYTES;
use folkmoot_wire::GroupId;
use folkmoot_wire::limits::retention::CUT_ENTRIES;
use folkmoot_wire::proto::cut_log::Step;
use folkmoot_wire::proto::{Command, CutLog, command};

/// The proposal that is being filled. It covers at most [`CUT_ENTRIES`] entries or rows, and at
/// most [`CUT_BYTES`].
#[derive(Default)]
pub(super) struct Proposal {
    commands: Vec<Command>,
    entries: u64,
    bytes: usize,
}

impl Proposal {
    /// Adds the cut of a group whose log begins after `floor`, for which apply reads `bytes`. If
    /// the cut does not fit, returns the commands so far and starts a new proposal with it.
    /// Otherwise returns no commands.
    pub(super) fn add(
        &mut self,
        group: GroupId,
        floor: u64,
        cut: CutLog,
        bytes: usize,
    ) -> Vec<Command> {
        let entries = match cut.step {
            Some(Step::Floor(seq)) => seq.saturating_sub(floor),
            Some(
                Step::Timers(limit)
                | Step::LateImports(limit)
                | Step::Rows(limit)
                | Step::Members(limit),
            ) => limit.into(),
            Some(Step::Newest(_)) | None => 1,
        };
        let full = match self.entries + entries > CUT_ENTRIES || self.bytes + bytes > CUT_BYTES {
            true => std::mem::take(self).commands,
            false => Vec::new(),
        };
        self.entries += entries;
        self.bytes += bytes;
        self.commands
            .push(Command::for_group(&group, command::Op::CutLog(cut)));
        full
    }

    pub(super) fn into_commands(self) -> Vec<Command> {
        self.commands
    }
}

#[cfg(test)]
mod tests;
