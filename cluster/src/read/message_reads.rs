//! Reads messages, threads and the user directory from the store of this node.

use folkmoot_chat::directory_place;
use folkmoot_storage::{Place, Table, archive, keys, log, messages_from, threads, value};
use folkmoot_wire::proto::{
    FetchMessages, FetchThreads, LookUpUser, Messages, SealedEntry, StoredUser, Threads,
};
use folkmoot_wire::{Code, Fault};

use crate::read::archived_entries::{ArchivedEntries, not_loaded};
use crate::read::local_reads::{LocalReads, storage};
use crate::read::log_pages::again_after_cut;

impl LocalReads {
    /// Reads single messages or a thread.
    ///
    /// # Errors
    /// When the store fails. `not_here` when one of them is archived.
    pub fn messages(&self, place: &Place, fetch: &FetchMessages) -> Result<Messages, Fault> {
        self.all_messages(place, fetch, &mut ArchivedEntries::default())
    }

    /// Like [`LocalReads::messages`], but also reads archived entries. Only for voters.
    pub(crate) fn all_messages(
        &self,
        place: &Place,
        fetch: &FetchMessages,
        archived: &mut ArchivedEntries,
    ) -> Result<Messages, Fault> {
        again_after_cut(|| self.read_messages(place, fetch, archived))
    }

    fn read_messages(
        &self,
        place: &Place,
        fetch: &FetchMessages,
        archived: &mut ArchivedEntries,
    ) -> Result<Messages, Fault> {
        let wanted = fetch.wanted.as_ref().ok_or(Code::Invalid)?;
        let head = self.full_head(place)?.unwrap_or_default();
        let hidden = self.hidden(place, &head, fetch.expiry.as_ref())?;
        let last_hidden = match hidden.newest {
            true => head.seq,
            false => hidden.last(),
        };
        let visible_from = fetch
            .visible_from
            .max(last_hidden.max(head.floor_seq()) + 1);
        let (mut snapshot, mut is_whole) = (None, true);
        let found = messages_from(&*self.store, (place, &head), wanted, visible_from, |seq| {
            let read = snapshot.get_or_insert_with(|| self.store.snapshot());
            let rows = archive::part_and_recalls(&place.keyspace(&**read), &place.group, seq)?;
            let entry = rows.and_then(|rows| archived.get(&rows, seq));
            is_whole &= entry.is_some();
            Ok(entry.map(|(_, entry)| entry))
        });
        let mut found = found.map_err(storage)?;
        if !is_whole || self.was_replaced(place, &head) {
            return Err(not_loaded());
        }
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
        // Read the head and the counts from one snapshot: clients count the replies after this head
        // themselves.
        let read = self.store.snapshot();
        let head = log::read_head(&place.keyspace(&*read), &place.group).map_err(storage)?;
        let threads = threads(&*read, place, fetch.from, fetch.to).map_err(storage)?;
        Ok(Threads {
            threads,
            counted_to: head.map_or(0, |head| head.seq),
        })
    }

    /// Looks a user up in the directory. If there is no such user, the result is empty, except for
    /// the time of the erasure if the user was erased.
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
