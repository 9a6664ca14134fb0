//! Remembers the number of the message in each entry: a recall erases the text from which the
//! checks would read it.

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_storage::{Batch, Op, Table, value};
use folkmoot_wire::proto::{Content, EntryHeader, SealedEntry};
use parking_lot::Mutex;
use prost::Message;

use super::book::{MessageNo, message_of};

/// The messages of all entries that a machine has written.
#[derive(Default)]
pub struct Texts(Mutex<BTreeMap<(Bytes, Bytes), MessageNo>>);

/// The id does not suffice: an entry that apply creates can have that of a message in another log.
fn key(header: &EntryHeader) -> (Bytes, Bytes) {
    (header.id.clone(), header.client_msg_id.clone())
}

impl Texts {
    /// Remembers the messages in a batch.
    pub fn look(&self, batch: &Batch) {
        for op in batch {
            let Op::Put { table, value, .. } = op else {
                continue;
            };
            if *table == Table::Log
                && let Ok(sealed) = value::decode_value::<SealedEntry>(value.clone())
                && let Ok(content) = Content::decode(sealed.body.clone())
                && let Some(message) = message_of(&content.text)
                && let Ok(header) = sealed.decode_header()
            {
                self.0.lock().insert(key(&header), message);
            }
        }
    }

    /// The message in the entry with this header, if it is one of the simulation.
    #[must_use]
    pub fn message(&self, header: &EntryHeader) -> Option<MessageNo> {
        self.0.lock().get(&key(header)).copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::book::message_text;

    #[test]
    fn an_entry_of_the_system_with_the_id_of_a_message_is_not_that_message() {
        let system = EntryHeader {
            id: vec![1; 12].into(),
            ..EntryHeader::default()
        };
        let message = EntryHeader {
            client_msg_id: vec![2; 16].into(),
            ..system.clone()
        };
        let content = Content {
            text: message_text(7, "hello"),
            ..Content::default()
        };
        let sealed = SealedEntry {
            header: message.encode_to_vec().into(),
            body: content.encode_to_vec().into(),
            ..SealedEntry::default()
        };
        let (texts, mut batch) = (Texts::default(), Batch::new());
        batch.put(Table::Log, "key", value::encode_value(&sealed));
        texts.look(&batch);
        assert_eq!(texts.message(&message), Some(7));
        assert_eq!(texts.message(&system), None);
    }
}
