//! Makes retries harmless: one `(user, device, client_msg_id)` makes at most
//! one entry and always gets the same answer. A command that was refused for
//! good, or that changed nothing, keeps this result however late another
//! attempt arrives.
//!
//! Apply writes a dedup record in the same batch as the entry. Its key begins
//! with the timestamp of the client's id. Expired records are therefore at the
//! start of the group's key range, and one range delete removes them.

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_storage::{Table, keys, value};
use folkmoot_wire::proto::{
    Committed, EntryHeader, GroupValue, Kind, MemberStatus, Outcome, StoredDedup, outcome,
};
use folkmoot_wire::{ClientMsgId, Code, DeviceId, UserId, limits, version, without};

use super::sequence::Request;
use super::{ApplyError, ChatMachine, done, refuse};

/// Expired records are deleted once every this many entries.
const COLLECT_EVERY: u64 = 1_024;

impl ChatMachine {
    /// Returns the answer if this id was seen before or is too old to decide.
    pub(super) fn deduplicate(&mut self, request: &Request) -> Result<Option<Verdict>, ApplyError> {
        let Some(id) = request.client_msg_id else {
            return Ok(Some(Err(folkmoot_wire::Fault::new(
                Code::Invalid,
                "client_msg_id is missing",
            ))));
        };
        let stamp = id.stamp().millis();
        if stamp > request.proposed.millis() + limits::HLC_DRIFT_MS {
            let detail = "the timestamp in client_msg_id is in the future";
            return Ok(Some(refuse(Code::ClockDrift, detail)?));
        }
        if self.is_expired(request, &id)? {
            // A special answer would tell an outsider that the group exists.
            // Outsiders get the same decision as for a group without a log,
            // which never makes an entry.
            return match self.may_know_group(request)? {
                true => Ok(Some(refuse(Code::Expired, "")?)),
                false => Ok(None),
            };
        }
        without!(Dedup => {
            // Clients create a group by repeating the request until two answers
            // agree.
            if request.kind != Kind::Create {
                return Ok(None);
            }
        });
        let Some(bytes) = self.record(request, &id)? else {
            return Ok(None);
        };
        let seen: StoredDedup = value::decode_value(bytes)?;
        // The hash of a recalled message was replaced by zeros.
        let is_known = seen.content_hash.iter().any(|byte| *byte != 0);
        if is_known && seen.content_hash != content_hash(request) {
            let detail = match seen.seq {
                0 => "this client_msg_id was already used for other content".to_owned(),
                seq => format!("this client_msg_id was already used for entry {seq}"),
            };
            return Ok(Some(refuse(Code::Conflict, detail)?));
        }
        if seen.code != 0 {
            // A code from a later version is still a refusal.
            let code = Code::from_u32(seen.code).unwrap_or(Code::Forbidden);
            return Ok(Some(refuse(code, "")?));
        }
        if seen.seq == 0 {
            return Ok(Some(done()?));
        }
        Ok(Some(Ok(Outcome {
            result: Some(outcome::Result::Committed(Committed {
                seq: seen.seq,
                hlc: seen.hlc,
                id: seen.id,
                duplicate: true,
                read_count: 0,
            })),
        })))
    }

    /// The same for a request with an idempotency key. An earlier attempt may have had the id
    /// `earlier`, and may have acted as another user.
    pub(super) fn deduplicate_for_application(
        &mut self,
        request: &mut Request,
        earlier: ClientMsgId,
    ) -> Result<Option<Verdict>, ApplyError> {
        let current = request.client_msg_id;
        for id in [Some(earlier), current] {
            request.client_msg_id = id;
            if let Some(answer) = self.deduplicate(request)? {
                return Ok(Some(answer));
            }
        }
        for id in [Some(earlier), current].into_iter().flatten() {
            if self.was_used_by_other_sender(request, &id)? {
                let detail = "this client_msg_id was already used for another sender";
                return Ok(Some(refuse(Code::Conflict, detail)?));
            }
        }
        Ok(None)
    }

    /// Whether a command of the same device with this id succeeded. Call this only if the sender
    /// of the request has no record of the id.
    fn was_used_by_other_sender(
        &mut self,
        request: &Request,
        id: &ClientMsgId,
    ) -> Result<bool, ApplyError> {
        if self.apply_version() < version::APPLY_ONE_SENDER_PER_ID
            || self.is_expired(request, id)?
        {
            return Ok(false);
        }
        let (from, to) = keys::dedup::id_range(&request.group, id);
        for (key, bytes) in self.view.range(Table::Dedup, &from, &to)? {
            let seen: StoredDedup = value::decode_value(bytes)?;
            if seen.code == 0 && keys::dedup::parse(&key)?.device.0 == request.append.device {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether the records of this id may have been deleted.
    fn is_expired(&mut self, request: &Request, id: &ClientMsgId) -> Result<bool, ApplyError> {
        let log = Hlc::from_u64(self.view.last_hlc(&request.group)?);
        Ok(id.stamp().millis() + limits::DEDUP_WINDOW_MS < log.millis())
    }

    fn record(&mut self, request: &Request, id: &ClientMsgId) -> Result<Option<Bytes>, ApplyError> {
        let (group, store) = (&request.group, self.view.store());
        if self
            .dedup_watermark
            .excludes(&*store, group, sender(request), id)?
        {
            return Ok(None);
        }
        self.view.get(Table::Dedup, &key(request, id))
    }

    /// Whether the sender is or was a member, or the group is open to everyone.
    fn may_know_group(&mut self, request: &Request) -> Result<bool, ApplyError> {
        let sender = self.sender_state(request)?.status();
        let open = |group: GroupValue| group.open;
        Ok(sender != MemberStatus::None || self.group_value(&request.group)?.is_some_and(open))
    }

    /// Remembers the answer to a command that made no entry. Another attempt
    /// may be on its way, and the sender's state may have changed when it
    /// arrives. Answers to outsiders are not stored, because outsiders could
    /// fill the disk with them.
    pub(super) fn remember_without_entry(
        &mut self,
        request: &Request,
        verdict: &Verdict,
    ) -> Result<(), ApplyError> {
        let code = match verdict {
            Ok(Outcome {
                result: Some(outcome::Result::Done(_)),
            }) => 0,
            Err(fault) if self.is_final(fault.code) => fault.code as u32,
            _ => return Ok(()),
        };
        if request.kind != Kind::Create && self.may_know_group(request)? {
            let record = StoredDedup {
                content_hash: content_hash(request),
                code,
                ..StoredDedup::default()
            };
            self.put_record(request, &record);
        }
        Ok(())
    }

    /// A mute ends, but clients treat it as a final answer. A delayed attempt
    /// must not post the message hours later.
    fn is_final(&self, code: Code) -> bool {
        !code.temporary() || code == Code::Muted
    }

    /// Remembers that `request` made the entry with this header.
    pub(super) fn remember(&mut self, request: &Request, header: &EntryHeader) {
        let record = StoredDedup {
            seq: header.seq,
            hlc: header.hlc,
            id: header.id.clone(),
            content_hash: content_hash(request),
            code: 0,
        };
        self.put_record(request, &record);
        if header.seq.is_multiple_of(COLLECT_EVERY) {
            self.collect_dedup(request, header);
        }
    }

    fn put_record(&mut self, request: &Request, record: &StoredDedup) {
        let Some(id) = request.client_msg_id else {
            return;
        };
        self.view
            .put(Table::Dedup, key(request, &id), value::encode_value(record));
        self.dedup_watermark
            .remember(&request.group, sender(request), id);
    }

    fn collect_dedup(&mut self, request: &Request, header: &EntryHeader) {
        let now = Hlc::from_u64(header.hlc).millis();
        let Some(cutoff) = now.checked_sub(limits::DEDUP_WINDOW_MS) else {
            return;
        };
        let oldest = Hlc::from_parts(cutoff, 0);
        let (from, to) = keys::dedup::stamped_before(&request.group, oldest.as_u64());
        self.view.forget_range(Table::Dedup, from, to);
    }
}

/// An answer that needs no further state.
pub(super) type Verdict = Result<Outcome, folkmoot_wire::Fault>;

fn sender(request: &Request) -> (UserId, DeviceId) {
    (request.sender, DeviceId(request.append.device))
}

fn key(request: &Request, id: &ClientMsgId) -> Bytes {
    let device = DeviceId(request.append.device);
    keys::dedup::key(&request.group, id, &request.sender, device)
}

/// Hash of the command, without the id and the salt that each attempt adds.
fn content_hash(request: &Request) -> Bytes {
    let append = &request.append;
    let mut hasher = blake3::Hasher::new();
    hasher.update(&append.kind.to_be_bytes());
    hasher.update(&append.target.to_be_bytes());
    hasher.update(&append.reply_to.to_be_bytes());
    hasher.update(&append.thread.to_be_bytes());
    hasher.update(&append.expires_at_ms.to_be_bytes());
    hasher.update(&append.cipher.to_be_bytes());
    hasher.update(&[u8::from(append.mentions_all), append.subject.len() as u8]);
    hasher.update(&append.subject);
    hasher.update(&(append.mentions.len() as u32).to_be_bytes());
    for mention in &append.mentions {
        hasher.update(mention);
    }
    hasher.update(&append.body);
    Bytes::copy_from_slice(&hasher.finalize().as_bytes()[..16])
}
