//! Sends the messages of encrypted conversations.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{Kind, SealedEntry, Send as SendRequest};
use folkmoot_wire::{Code, Fault, GroupId};

use super::{Engine, Open};
use crate::core::encrypted_send::{self, Encrypted};
use crate::core::guard;
use crate::core::outbox::{Attempt, Item, LocalId, State};
use crate::entry::Entry;
use crate::event::TentativeEntry;
use crate::keys::{KeyNews, turned_off};
use crate::unreadable::SignedWith;

/// The progress of the outbox's messages for encrypted conversations.
#[derive(Debug, Default)]
pub(super) struct Encrypting {
    /// The messages that are being encrypted.
    under_way: BTreeSet<LocalId>,
    /// The messages that no edge has got yet.
    unsent: BTreeSet<LocalId>,
    /// Messages that can no longer be encrypted but that the home may already have, each with the
    /// error.
    given_up: BTreeMap<LocalId, Fault>,
}

impl Engine {
    pub(super) fn notify_keys(&self, news: KeyNews) {
        if let Some(keys) = &self.shared.keys {
            keys.note(news);
        }
    }

    /// Notifies the keyring if an entry of this kind, a leave or a ban, ends the conversation's
    /// current key.
    pub(super) fn note_kind(&self, group: GroupId, kind: Kind) {
        if matches!(kind, Kind::Leave | Kind::Ban) {
            self.notify_keys(KeyNews::Ended(group));
        }
    }

    /// Checks and prepares an entry for an encrypted conversation before it is queued in the
    /// outbox.
    pub(super) fn admit_encrypted(
        &self,
        group: GroupId,
        send: &mut SendRequest,
    ) -> Result<(), Fault> {
        match (&self.shared.keys, encrypted_send::needs_key(group, send)) {
            (None, _) => Err(turned_off()),
            (Some(_), true) => encrypted_send::prepare(send),
            (Some(_), false) => guard::check_send(send),
        }
    }

    /// Starts an attempt to send an entry to an encrypted conversation. If the entry needs
    /// encryption, the attempt continues in `encrypted`.
    pub(super) fn send_encrypted(&mut self, group: GroupId, attempt: Attempt, now: Duration) {
        let Attempt {
            local, send, first, ..
        } = attempt;
        if !encrypted_send::needs_key(group, &send) {
            return match guard::check_send(&send) {
                Ok(()) => self.request(Request::Send(send), Open::Send(local), now),
                Err(fault) => self.send_failed(local, fault, now),
            };
        }
        let Some(keys) = &self.shared.keys else {
            return self.send_failed(local, turned_off(), now);
        };
        self.encrypting.given_up.remove(&local);
        if first {
            self.encrypting.unsent.insert(local);
        }
        if self.encrypting.under_way.insert(local) {
            Arc::clone(keys).encrypt(local, group, send);
        }
    }

    /// Continues an attempt to send a message, once its encryption has finished or failed.
    pub(super) fn encrypted(
        &mut self,
        local: LocalId,
        result: Result<Encrypted, Fault>,
        now: Duration,
    ) {
        self.encrypting.under_way.remove(&local);
        let item = self.outbox.get_mut(local);
        let Some(item) = item.filter(|item| item.state == State::Sending) else {
            return;
        };
        let request = match result {
            Ok(encrypted) => {
                let (group, request) =
                    (item.group, encrypted_send::for_edge(&item.send, encrypted));
                // Remember only the first key, because a region that has accepted the message keeps
                // its first ciphertext.
                if item.send.key == 0 {
                    item.send.key = request.key;
                }
                if self.outbox.has_accepted_with_other_key(group, request.key) {
                    // The home may refuse the accepted messages that use another key, and this
                    // message would overtake them.
                    self.outbox.ask_again(group);
                    return self.send_failed(local, Code::Unavailable.into(), now);
                }
                request
            }
            Err(fault) if fault.code.temporary() || self.encrypting.unsent.contains(&local) => {
                return self.send_failed(local, fault, now);
            }
            Err(fault) => {
                self.encrypting.given_up.insert(local, fault);
                encrypted_send::inquiry(&item.send)
            }
        };
        self.encrypting.unsent.remove(&local);
        self.request(Request::Send(request), Open::Send(local), now);
    }

    /// Handles the home's refusal of a message's key. Returns the error to act on: the earlier
    /// encryption error if there was one, and otherwise `fault`.
    pub(super) fn key_refused(&mut self, local: LocalId, fault: Fault) -> Fault {
        if let Some(group) = self.outbox.group(local) {
            self.notify_keys(KeyNews::Ended(group));
        }
        self.encrypting.given_up.remove(&local).unwrap_or(fault)
    }

    pub(super) fn encrypted_settled(&mut self, item: &Item) {
        self.encrypting.unsent.remove(&item.local);
        self.encrypting.given_up.remove(&item.local);
        self.note_kind(item.group, item.send.kind());
    }

    /// Decrypts a tentative entry: a message that a region has accepted, but that is not in the log
    /// yet. Returns `None` if decryption is not possible at once, or if the sender's current keys
    /// did not sign the entry: such an entry appears only once it is committed.
    pub(super) fn open_tentative(
        &self,
        group: GroupId,
        sealed: &SealedEntry,
    ) -> Option<TentativeEntry> {
        let header = prost::Message::decode(sealed.header.clone()).ok()?;
        let mut entry = Entry::received(group, header, sealed, [0; 32], false);
        self.shared.keys.as_ref()?.open_at_once(&mut entry);
        let needs_mark = entry
            .signed_with()
            .is_some_and(|keys| keys != SignedWith::Current);
        (entry.unreadable().is_none() && !needs_mark).then_some(TentativeEntry {
            header: entry.header,
            body: entry.body,
        })
    }
}
