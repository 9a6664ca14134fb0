//! Moves a group from one shard to another. The leader of the source shard runs this core, which
//! decides what to propose next and where. The shards' own records contain all decisions (see
//! [`folkmoot_chat`]). This state only saves work, so a new leader can continue without it.
//!
//! Most data is copied while the group is in use. Then the group is "fenced": the source refuses
//! all changes, the rest is copied, and the target activates the group.

mod dedup;
mod rows;

use bytes::Bytes;
use folkmoot_storage::{Read, StoreError, Table, keys, log, value};
use folkmoot_wire::proto::{
    AbortMove, ActivateGroup, CancelImport, Command, DropGroup, EndMove, EntryHeader, FenceGroup,
    Head, HomePhase, HomeState, ImportEntry, ImportGroup, SealedEntry, SetRedirect, StoredDedup,
    StoredHome, command,
};
use folkmoot_wire::{ClientMsgId, Code, DeviceId, Fault, GroupId, ShardId, limits};

use dedup::DedupRecords;
use folkmoot_chat::events::owed;
use folkmoot_chat::{HomeRecord, applied};
use rows::Rows;

/// Maximum number of entries that may still be missing at the target when the group is fenced.
const FENCE_LAG_MAX: u64 = 256;
/// The move is aborted if the target refuses to activate the group more often than this.
const REFUSED_MAX: u32 = 3;

/// The shard that receives a proposal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum At {
    /// The shard that the group leaves.
    Source,
    /// The shard that the group moves to.
    Target,
    /// The shard in which the group was created, if it is neither the source nor the target.
    Birth,
}

/// The next step.
#[derive(Debug, Clone, PartialEq)]
pub enum Next {
    /// Propose this command and report the answer.
    Propose(At, Box<Command>),
    /// Call again at once: there is more to read.
    Again,
    /// Call again a little later: deliveries of the shard's outbox are still on
    /// their way.
    Wait,
    /// There is nothing more to do: the move of this epoch has ended at the source shard.
    Done,
}

/// One move, as the leader of the source shard runs it.
pub struct Rehoming {
    group: GroupId,
    shard: ShardId,
    /// The id under which the target knows the source shard. It differs from `shard` after a split.
    leaves_as: ShardId,
    epoch: u64,
    to: ShardId,
    /// The last answer of the target shard.
    target_state: Option<HomeState>,
    /// The progress of the two passes that transfer dedup records: before the fence and after it.
    dedup: [DedupRecords; 2],
    /// The index of a pass in `dedup`, and its progress once the target confirms the last proposal.
    dedup_in_flight: Option<(usize, DedupRecords)>,
    rows: Rows,
    /// The highest outbox number at the moment when all rows had been sent: for the pass before the
    /// fence, and for the one after it.
    outbox: [Option<u64>; 2],
    /// How often the target has refused to activate the group.
    refused: u32,
    give_up: bool,
}

impl Rehoming {
    /// Resumes the move that `record`, the group's home record in the source `shard`, describes.
    #[must_use]
    pub fn new(shard: ShardId, record: &HomeRecord) -> Self {
        Self {
            group: record.group,
            shard,
            leaves_as: match record.home.leaves_as {
                0 => shard,
                earlier => ShardId(earlier),
            },
            epoch: record.home.epoch,
            to: ShardId(record.home.peer),
            target_state: None,
            dedup: [DedupRecords::default(), DedupRecords::default()],
            dedup_in_flight: None,
            rows: Rows::default(),
            outbox: [None; 2],
            refused: 0,
            give_up: false,
        }
    }

    /// The group that is being moved, and the epoch that identifies this move.
    #[must_use]
    pub fn of(&self) -> (GroupId, u64) {
        (self.group, self.epoch)
    }

    /// The target shard.
    #[must_use]
    pub fn to(&self) -> ShardId {
        self.to
    }

    /// Aborts the move, unless the target shard is already the home.
    pub fn give_up(&mut self) {
        self.give_up = true;
    }

    /// Whether the move is being aborted.
    #[must_use]
    pub fn is_given_up(&self) -> bool {
        self.give_up
    }

    /// The next step. `read` is the store as the source shard sees it. `home` is the group's home
    /// record in that shard, which the caller must read first.
    ///
    /// # Errors
    /// When the store fails or contains invalid data.
    pub fn next(&mut self, read: &dyn Read, home: &StoredHome) -> Result<Next, StoreError> {
        let fenced = match home.phase() {
            _ if home.epoch != self.epoch => return Ok(Next::Done),
            HomePhase::Leaving => false,
            HomePhase::Fenced => true,
            _ => return Ok(Next::Done),
        };
        let epoch = self.epoch;
        self.dedup_in_flight = None;
        match self.target_state.map(|there| there.phase()) {
            Some(HomePhase::Cancelled) => {
                return Ok(self.propose(At::Source, command::Op::AbortMove(AbortMove { epoch })));
            }
            Some(HomePhase::Here) => {
                return Ok(self.propose(At::Source, command::Op::EndMove(EndMove { epoch })));
            }
            _ if self.give_up => {
                let from_shard = self.leaves_as.0;
                let cancel = CancelImport { epoch, from_shard };
                return Ok(self.propose(At::Target, command::Op::CancelImport(cancel)));
            }
            _ => {}
        }
        let head = log::read_head(read, &self.group)?.unwrap_or_default();
        let Some(there) = self.target_state else {
            return Ok(self.import(&head, ImportGroup::default()));
        };
        let (pass, last) = (usize::from(fenced), head.seq_before_stored());
        while let Some((records, progress)) =
            self.dedup[pass].next(read, &self.group, home, last)?
        {
            if records != ImportGroup::default() {
                self.dedup_in_flight = Some((pass, progress));
                return Ok(self.import(&head, records));
            }
            self.dedup[pass] = progress;
            if matches!(self.dedup[pass], DedupRecords::From(_)) {
                return Ok(Next::Again);
            }
        }
        let left = head.seq.saturating_sub(there.held);
        if left > if fenced { 0 } else { FENCE_LAG_MAX } {
            let entries = self.entries(read, there.held)?;
            return Ok(self.import(
                &head,
                ImportGroup {
                    entries,
                    ..ImportGroup::default()
                },
            ));
        }
        match self.rows.next(read, &self.group, fenced)? {
            rows::Next::Send(rows) => Ok(self.import(
                &head,
                ImportGroup {
                    rows,
                    ..ImportGroup::default()
                },
            )),
            rows::Next::Again => Ok(Next::Again),
            rows::Next::All if !self.is_delivered(read, fenced)? => Ok(Next::Wait),
            rows::Next::All if fenced => {
                let first = |delayed| owed(read, self.shard, &self.group, &head, home, delayed);
                let (events_from, delayed_events_from) = (first(false)?, first(true)?);
                let activate = ActivateGroup {
                    epoch,
                    events_from,
                    delayed_events_from,
                    head: Some(head),
                };
                Ok(self.propose(At::Target, command::Op::ActivateGroup(activate)))
            }
            rows::Next::All => {
                Ok(self.propose(At::Source, command::Op::FenceGroup(FenceGroup { epoch })))
            }
        }
    }

    /// Whether the outbox has delivered the group's changes of member lists, which changes from the
    /// next home must not overtake. This is also checked before the fence, so that there is less to
    /// wait for while the group is fenced.
    fn is_delivered(&mut self, read: &dyn Read, fenced: bool) -> Result<bool, StoreError> {
        let applied = applied(read, self.shard)?.unwrap_or_default();
        let given = applied.next_outbox.saturating_sub(1);
        let due = *self.outbox[usize::from(fenced)].get_or_insert(given);
        Ok(applied.outbox_waits == 0 && applied.outbox_acked >= due)
    }

    /// Handles the answer to the last proposal.
    pub fn answered(&mut self, at: At, proposed: &Command, answer: Result<HomeState, Fault>) {
        match (at, answer) {
            (At::Source | At::Birth, _) => {}
            (At::Target, Ok(mut there)) => {
                if there.epoch > self.epoch {
                    // Only a home starts another move, so the target must have
                    // become the home.
                    there.set_phase(HomePhase::Here);
                }
                self.target_state = Some(there);
                if let Some((pass, progress)) = self.dedup_in_flight.take() {
                    self.dedup[pass] = progress;
                } else if is_import(proposed) {
                    self.rows.arrived();
                }
            }
            // The target's replica differs, so send all rows again.
            (At::Target, Err(fault)) if fault.code == Code::NotHere => {
                self.rows = Rows::default();
                self.refused += 1;
                self.give_up |= self.refused > REFUSED_MAX;
            }
            // The target refuses the import. Cancel it there, so that the
            // decision is final.
            (At::Target, Err(fault)) if !fault.code.temporary() => {
                self.target_state = None;
                self.give_up = true;
            }
            (At::Target, Err(_)) => {}
        }
    }

    fn propose(&self, at: At, op: command::Op) -> Next {
        Next::Propose(at, Box::new(of_group(&self.group, op)))
    }

    /// Proposes to the target that it import `content`, completed with the fields that every import
    /// carries.
    fn import(&self, head: &Head, content: ImportGroup) -> Next {
        let import = ImportGroup {
            epoch: self.epoch,
            from_shard: self.leaves_as.0,
            floor: head.floor.clone(),
            archived: head.archived.as_deref().cloned(),
            ..content
        };
        self.propose(At::Target, command::Op::ImportGroup(import))
    }

    /// One page of the entries after the seq `after`, each with the hash from its dedup record.
    fn entries(&self, read: &dyn Read, after: u64) -> Result<Vec<ImportEntry>, StoreError> {
        let limit = limits::PAGE_ENTRIES as usize;
        let page = log::read_entries(read, &self.group, after, 0, limit, limits::PAGE_BYTES)?;
        let with_record = |(_, entry): (u64, SealedEntry)| {
            let content_hash = match entry.decode_header() {
                Ok(header) => self.content_hash(read, &header)?,
                // The target refuses the entry and reports the reason.
                Err(_) => Bytes::new(),
            };
            Ok(ImportEntry {
                entry: Some(entry),
                content_hash,
            })
        };
        page.into_iter().map(with_record).collect()
    }

    /// The content hash in the dedup record of an entry. Empty if there is no such record.
    fn content_hash(&self, read: &dyn Read, header: &EntryHeader) -> Result<Bytes, StoreError> {
        let (Ok(id), Ok(user)) = (
            ClientMsgId::from_slice(&header.client_msg_id),
            keys::dedup::user_of(&header.sender),
        ) else {
            return Ok(Bytes::new());
        };
        let key = keys::dedup::key(&self.group, &id, &user, DeviceId(header.device));
        let Some(bytes) = read.get(Table::Dedup, &key)? else {
            return Ok(Bytes::new());
        };
        let record: StoredDedup = value::decode_value(bytes)?;
        // An id from outside the dedup window may have been used again.
        Ok(match record.seq == header.seq {
            true => record.content_hash,
            false => Bytes::new(),
        })
    }
}

fn is_import(command: &Command) -> bool {
    matches!(command.op, Some(command::Op::ImportGroup(_)))
}

/// A command for a group.
fn of_group(group: &GroupId, op: command::Op) -> Command {
    Command {
        group: group.to_bytes(),
        op: Some(op),
    }
}

/// The remaining commands for a shard that is no longer the home of a group, in order: tell the
/// birth shard the new home, then drop the local replica.
///
/// These commands must wait until the move has ended. While the birth shard is unreachable, this
/// shard redirects requests.
#[must_use]
pub fn leftovers(record: &HomeRecord, shard: ShardId, birth: ShardId) -> Vec<(At, Command)> {
    let home = &record.home;
    let away = matches!(home.phase(), HomePhase::Gone | HomePhase::Cancelled);
    if !home.held || !away {
        return Vec::new();
    }
    let mut steps = Vec::new();
    // This includes a group whose return was cancelled. The return may have
    // started before the birth shard learned of the first move.
    let knows = [0, shard.0, home.redirect].contains(&birth.0);
    if home.redirect != 0 && !knows {
        let set = SetRedirect {
            epoch: home.redirect_epoch,
            to_shard: home.redirect,
        };
        steps.push((At::Birth, command::Op::SetRedirect(set)));
    }
    let drop = DropGroup { epoch: home.epoch };
    steps.push((At::Source, command::Op::DropGroup(drop)));
    let of_group = |(at, op)| (at, of_group(&record.group, op));
    steps.into_iter().map(of_group).collect()
}

/// The command with which the home `shard` tells the birth shard where a group is. `None` if `shard`
/// is not the home, is the birth shard, or has begun to move the group away.
#[must_use]
pub fn announcement(record: &HomeRecord, shard: ShardId, birth: ShardId) -> Option<Command> {
    let set = command::Op::SetRedirect(SetRedirect {
        epoch: record.home.epoch,
        to_shard: shard.0,
    });
    let is_due = record.home.phase() == HomePhase::Here && shard != birth;
    is_due.then(|| of_group(&record.group, set))
}

#[cfg(test)]
mod tests;
