//! Reads messages, threads and the user directory from the store of this node.

use folkmoot_chat::directory_place;
use folkmoot_storage::{Place, Table, keys, log, messages, threads, value};
use folkmoot_wire::proto::{
    FetchMessages, FetchThreads, LookUpUser, Messages, SealedEntry, StoredUser, Threads,
};
use folkmoot_wire::{Code, Fault};

use crate::read::local_reads::{LocalReads, storage};

impl LocalReads {
    /// Reads single messages or a thread.
    ///
    /// # Errors
    /// When the store fails.
    pub fn messages(&self, place: &Place, fetch: &FetchMessages) -> Result<Messages, Fault> {
        let wanted = fetch.wanted.as_ref().ok_or(Code::Invalid)?;
        let head = self.full_head(place)?.unwrap_or_default();
        let hidden = self.hidden(place, &head, fetch.expiry.as_ref())?;
        let last_hidden = match hidden.newest {
            true => head.seq,
            false => hidden.floor.as_ref().map_or(0, |floor| floor.seq),
        };
        let visible_from = fetch.visible_from.max(last_hidden + 1);
        let mut found = messages(&*self.store, place, wanted, visible_from).map_err(storage)?;
        let header = |entry: &SealedEntry| entry.decode_header().unwrap_or_default();
        let expired = found
            .entries
            .extract_if(.., |entry| hidden.has_import(entry));
        let expired: Vec<u64> = expired.map(|entry| header(&entry).seq).collect();
        if !expired.is_empty() {
            (found.changes).retain(|change| !expired.contains(&header(change).target));
        }
        Ok(found)
    }

    /// Counts the replies in threads.
    ///
    /// # Errors
    /// When the store fails.
    pub fn threads(&self, place: &Place, fetch: &FetchThreads) -> Result<Threads, Fault> {
        // Clients count the replies after the head themselves.
        let read = self.store.snapshot();
        let head = log::read_head(&place.keyspace(&*read), &place.group).map_err(storage)?;
        let threads = threads(&*read, place, fetch.from, fetch.to).map_err(storage)?;
        Ok(Threads {
            threads,
            counted_to: head.map_or(0, |head| head.seq),
        })
    }

    /// Looks a user up in the directory. Without a user, the answer has at most the time of an erasure.
    ///
    /// # Errors
    /// When the store fails.
    pub fn user(&self, wanted: &LookUpUser) -> Result<StoredUser, Fault> {
        let (slot, hash) = directory_place(&wanted.realm, &wanted.subject);
        let found = match self.store.get(Table::Users, &keys::users::key(slot, &hash)) {
            Ok(None) => (self.store).get(Table::Users, &keys::users::erasure(slot, &hash)),
            found => found,
        };
        match found.map_err(storage)? {
            Some(stored) => value::decode_value(stored).map_err(storage),
            None => Ok(StoredUser::default()),
        }
    }
}
