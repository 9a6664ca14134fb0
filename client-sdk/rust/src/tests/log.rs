//! Logs of sealed entries.

use bytes::Bytes;
use folkmoot_wire::entry::{Chain, chain_from, genesis, seal};
use folkmoot_wire::proto::{Content, Covers, EntryHeader, Kind, LogSlice, SealedEntry};
use folkmoot_wire::{GroupId, RegionId, Slot};
use prost::Message as _;

use crate::core::timeline::Point;
use crate::entry::Entry;

pub(crate) const CLUSTER: [u8; 16] = [3; 16];

pub(crate) fn group() -> GroupId {
    GroupId::new(RegionId(1), Slot(2), [4; 11])
}

pub(crate) fn text(text: &str) -> Content {
    Content {
        text: text.into(),
        ..Content::default()
    }
}

pub(crate) struct Log(pub(crate) Vec<SealedEntry>);

impl Log {
    /// Each entry has a header, a content, and whether it is erased.
    pub(crate) fn new(entries: impl IntoIterator<Item = (EntryHeader, Content, bool)>) -> Self {
        let mut chain = genesis(&CLUSTER, &group());
        let seal = |(seq, (header, content, erased)): (u64, (EntryHeader, Content, bool))| {
            let header = EntryHeader { seq, ..header };
            let body = content.encode_to_vec();
            let sealed = seal(&chain, &header, Bytes::from(vec![5; 16]), body.into());
            chain = chain_from(&sealed.chain).expect("a chain");
            if erased { sealed.erased() } else { sealed }
        };
        Self((1..).zip(entries).map(seal).collect())
    }

    pub(crate) fn talk(messages: u64) -> Self {
        Self::talk_about("", messages)
    }

    /// Logs with different topics are different histories.
    pub(crate) fn talk_about(topic: &str, messages: u64) -> Self {
        let message = EntryHeader {
            kind: Kind::Message as i32,
            ..EntryHeader::default()
        };
        Self::new((1..=messages).map(|n| (message.clone(), text(&format!("{topic}{n}")), false)))
    }

    pub(crate) fn chain(&self, seq: u64) -> Chain {
        match seq {
            0 => genesis(&CLUSTER, &group()),
            seq => chain_from(&self.0[seq as usize - 1].chain).expect("a chain"),
        }
    }

    pub(crate) fn point(&self, seq: u64) -> Point {
        let chain = Some(self.chain(seq));
        Point { seq, chain }
    }

    pub(crate) fn page(&self, from: u64, to: u64) -> LogSlice {
        LogSlice {
            covers: Some(Covers { from, to }),
            chain_before: Bytes::copy_from_slice(&self.chain(from - 1)),
            entries: self.0[from as usize - 1..to as usize].to_vec(),
            ..LogSlice::default()
        }
    }

    pub(crate) fn entries(&self, from: u64, to: u64) -> Vec<Entry> {
        let entry = |sealed| Entry {
            follows: true,
            ..Entry::unproven(group(), sealed).expect("an entry")
        };
        self.page(from, to).entries.iter().map(entry).collect()
    }
}
