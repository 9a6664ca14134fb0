//! A walk through all logs of this node. It stores its position, so that a node that restarts often
//! also reaches its last logs.

use bytes::Bytes;
use folkmoot_storage::{Batch, Place, Store, StoreError, Table, log};

/// The position of a walk.
pub(super) struct LogWalk {
    /// The log that the walk has reached. `None`: before the first one.
    pub(super) place: Option<Place>,
    /// The entry of this log that the walk has reached.
    pub(super) seq: u64,
    /// The key under which [`Table::Node`] stores the position. `stored` is the value that is saved
    /// there.
    key: &'static [u8],
    stored: Option<Bytes>,
    /// Whether an earlier process began this walk.
    is_resumed: bool,
}

impl LogWalk {
    /// Continues at the position under `key`. Without a readable one, the walk begins with the
    /// first log, which only repeats work.
    pub(super) fn resume(store: &dyn Store, key: &'static [u8]) -> Self {
        let stored = store.get(Table::Node, key).ok().flatten();
        let position = stored.as_deref().and_then(decode);
        Self {
            place: position.map(|(place, _)| place),
            seq: position.map_or(0, |(_, seq)| seq),
            key,
            stored,
            is_resumed: position.is_some(),
        }
    }

    /// Up to `limit` logs after the position. An empty result means that the walk is complete, and
    /// the next call begins a new one. A resumed walk wraps around to the first log instead,
    /// because the node may have been down for a long time.
    pub(super) fn next_logs(
        &mut self,
        store: &dyn Store,
        limit: usize,
    ) -> Result<Vec<Place>, StoreError> {
        loop {
            let heads = log::read_heads(store, self.place.as_ref(), limit)?;
            if heads.is_empty() {
                (self.place, self.seq) = (None, 0);
                self.save(store)?;
                if std::mem::take(&mut self.is_resumed) {
                    continue;
                }
            }
            return Ok(heads.into_iter().map(|(place, _)| place).collect());
        }
    }

    /// Moves to the beginning of a log.
    pub(super) fn move_to(&mut self, place: Place) {
        (self.place, self.seq) = (Some(place), 0);
    }

    /// Stores the position, without waiting for the disk.
    pub(super) fn save(&mut self, store: &dyn Store) -> Result<(), StoreError> {
        let position = self.place.map(|place| encode(place, self.seq));
        if position == self.stored {
            return Ok(());
        }
        let mut batch = Batch::new();
        match &position {
            Some(position) => batch.put(Table::Node, self.key, position.clone()),
            None => batch.delete(Table::Node, self.key),
        }
        store.write(batch)?;
        self.stored = position;
        Ok(())
    }
}

fn encode(place: Place, seq: u64) -> Bytes {
    [&seq.to_be_bytes()[..], &place.key()[..]].concat().into()
}

fn decode(stored: &[u8]) -> Option<(Place, u64)> {
    let (seq, key) = stored.split_first_chunk()?;
    let (place, _) = Place::split(key).ok()?;
    Some((place, u64::from_be_bytes(*seq)))
}
