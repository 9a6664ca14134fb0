//! Imports a group from another shard in parts. Each entry is checked against
//! the chain, and the group stays hidden until it is complete.

use bytes::Bytes;
use folkmoot_storage::{Table, keys, value};
use folkmoot_wire::entry::chain_from;
use folkmoot_wire::proto::{
    ActivateGroup, EntryHeader, Floor, Head, HomePhase, ImportEntry, ImportGroup, Row, StoredDedup,
    StoredHome,
};
use folkmoot_wire::row::{self as row_key, RowKey};
use folkmoot_wire::{ClientMsgId, Code, DeviceId, Fault, GroupId, ShardId, entry};

use super::authority::Checked;
use super::owed::Owed;
use super::{Answer, ApplyError, ChatMachine, refuse};

/// Length of the hash in a dedup record, in bytes.
const HASH_LEN: usize = 16;

impl ChatMachine {
    pub(super) fn import(&mut self, group: GroupId, import: ImportGroup) -> Answer {
        let home = self.home(&group)?;
        let from = import.from_shard;
        if home.epoch > import.epoch {
            return self.home_state(&group);
        }
        if home.epoch < import.epoch {
            if !is_away(&home) {
                return refuse(
                    Code::Busy,
                    "an earlier move of the group has not ended in this shard",
                );
            }
            if home.held {
                return refuse(
                    Code::Busy,
                    "this shard still has to delete its old copy of the group",
                );
            }
            if from == self.config.shard.0 {
                return refuse(Code::Invalid, "a group cannot move to its own shard");
            }
            let arriving = StoredHome {
                epoch: import.epoch,
                phase: HomePhase::Arriving as i32,
                peer: from,
                held: true,
                ..home
            };
            self.put_home(group, arriving);
            self.view.begin(&group, head_at(import.floor.as_ref()));
        } else if home.phase() != HomePhase::Arriving {
            return self.home_state(&group);
        } else if home.peer != from {
            return Self::wrong_phase(&home, "an import from another shard", import.epoch);
        }
        for entry in import.entries {
            if let Err(fault) = self.import_entry(group, entry)? {
                return Ok(Err(fault));
            }
        }
        for row in import.rows {
            if let Err(fault) = self.import_row(group, row)? {
                return Ok(Err(fault));
            }
        }
        self.home_state(&group)
    }

    fn import_entry(&mut self, group: GroupId, imported: ImportEntry) -> Checked<()> {
        let head = self.view.head(&group)?.unwrap_or_default();
        let Some(sealed) = imported.entry else {
            return Ok(Err(Fault::new(
                Code::Invalid,
                "the imported entry is empty",
            )));
        };
        let invalid = |error: entry::EntryError| Fault::new(Code::Invalid, error.to_string());
        let seq = match sealed.decode_header() {
            Ok(header) => header.seq,
            Err(error) => return Ok(Err(invalid(error))),
        };
        if seq <= head.seq {
            return Ok(Ok(())); // already imported
        }
        let previous = match head.seq {
            0 => entry::genesis(&self.config.cluster, &group),
            _ => chain_from(&head.chain).map_err(|error| ApplyError::Corrupt {
                group,
                what: error.to_string(),
            })?,
        };
        let header = match sealed.verify(&previous, head.seq + 1) {
            Ok((header, _)) => header,
            Err(error) => return Ok(Err(invalid(error))),
        };
        let head = Head {
            seq: header.seq,
            hlc: header.hlc,
            chain: sealed.chain.clone(),
            count: header.count,
            at_all: header.at_all,
            epoch: header.epoch,
            ..head
        };
        self.view.push_entry(group, &previous, sealed, head, None);
        if imported.content_hash.len() == HASH_LEN {
            self.import_dedup(group, &header, imported.content_hash)?;
        }
        Ok(Ok(()))
    }

    /// Imports the dedup record of an entry, so that retries stay harmless
    /// after the move.
    fn import_dedup(
        &mut self,
        group: GroupId,
        header: &EntryHeader,
        content_hash: Bytes,
    ) -> Result<(), ApplyError> {
        let (Ok(id), Ok(user)) = (
            ClientMsgId::from_slice(&header.client_msg_id),
            keys::dedup::user_of(&header.sender),
        ) else {
            return Ok(()); // entries of the system have no dedup record
        };
        let device = DeviceId(header.device);
        // `remember` requires an earlier call of `excludes`.
        let store = self.view.store();
        self.dedup_watermark
            .excludes(&*store, &group, (user, device), &id)?;
        let record = StoredDedup {
            seq: header.seq,
            hlc: header.hlc,
            id: header.id.clone(),
            content_hash,
            code: 0,
        };
        let key = keys::dedup::key(&group, &id, &user, device);
        self.view
            .put(Table::Dedup, key, value::encode_value(&record));
        self.dedup_watermark.remember(&group, (user, device), id);
        Ok(())
    }

    fn import_row(&mut self, group: GroupId, row: Row) -> Checked<()> {
        let key = match RowKey::from_slice(&row.key) {
            Ok(key) => key,
            Err(error) => return Ok(Err(Fault::new(Code::Invalid, error.to_string()))),
        };
        if let Err(error) = row_key::fingerprint_input(&row) {
            return Ok(Err(Fault::new(Code::Invalid, error.to_string())));
        }
        self.view.put_row(group, key, row, false)?;
        Ok(Ok(()))
    }

    /// Makes this shard the home of the group, if the import is complete.
    pub(super) fn activate(&mut self, group: GroupId, activate: &ActivateGroup) -> Answer {
        let home = self.home(&group)?;
        if home.epoch < activate.epoch {
            return Self::wrong_phase(&home, "an activation", activate.epoch);
        }
        if home.epoch > activate.epoch || home.phase() != HomePhase::Arriving {
            return self.home_state(&group);
        }
        let held = self.view.head(&group)?.unwrap_or_default();
        let told = activate.head.clone().unwrap_or_default();
        // The digest in the head does not include the rows of this batch yet.
        if held.seq == 0 || self.view.has_changed_rows(&group) || !is_same(&held, &told) {
            let detail = format!(
                "this shard has entries up to {} and {} rows, but the group has entries up to {} and {} rows",
                held.seq, held.rows_count, told.seq, told.rows_count
            );
            return refuse(Code::NotHere, detail);
        }
        let events_from = match self.supports_events() {
            true => activate.events_from,
            false => 0,
        };
        if events_from > 0 {
            let entries = (events_from, told.seq);
            self.owed.push(Owed { group, entries });
        }
        let before = told.epoch.unwrap_or_default().generation;
        let here = StoredHome {
            phase: HomePhase::Here as i32,
            peer: 0,
            lift: before
                .saturating_add(1)
                .saturating_sub(self.config.generation),
            events_from,
            ..home
        };
        self.put_home(group, here);
        // The chain proves everything in the head, except for values that only
        // the head has in a log without entries.
        let head = Head {
            version: held.version,
            ..told
        };
        self.view.begin(&group, head);
        self.home_state(&group)
    }

    /// Cancels the import of this epoch, unless the group was already
    /// activated.
    pub(super) fn cancel(&mut self, group: GroupId, epoch: u64, from: ShardId) -> Answer {
        let home = self.home(&group)?;
        if home.epoch < epoch && !is_away(&home) {
            return refuse(
                Code::Busy,
                "an earlier move of the group has not ended in this shard",
            );
        }
        let arriving = home.epoch == epoch && home.phase() == HomePhase::Arriving;
        if home.epoch < epoch || arriving {
            let cancelled = StoredHome {
                epoch,
                phase: HomePhase::Cancelled as i32,
                peer: from.0,
                ..home
            };
            self.put_home(group, cancelled);
        }
        self.home_state(&group)
    }
}

/// Whether no move of the group is in progress in this shard.
fn is_away(home: &StoredHome) -> bool {
    matches!(
        home.phase(),
        HomePhase::Unknown | HomePhase::Gone | HomePhase::Cancelled
    )
}

/// Whether both copies have the same entries and rows.
fn is_same(a: &Head, b: &Head) -> bool {
    (a.seq, &a.chain) == (b.seq, &b.chain)
        && (a.rows_count, &a.rows_digest) == (b.rows_count, &b.rows_digest)
}

/// The head of a copy that has no entries yet.
fn head_at(floor: Option<&Floor>) -> Head {
    match floor {
        None => Head::default(),
        Some(floor) => Head {
            seq: floor.seq,
            count: floor.count,
            chain: floor.chain.clone(),
            floor: Some(floor.clone()),
            ..Head::default()
        },
    }
}
