//! The entries that a viewer has received, from pushes and from pages.

use std::sync::Arc;

use anyhow::{Context, ensure};
use bytes::Bytes;
use folkmoot_wire::UserId;
use folkmoot_wire::deflate::inflate;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Content, Kind, SealedEntry, ServerFrame};
use prost::Message;

use super::writers::Writers;

/// Entries in the page with which a timeline begins.
pub(super) const FIRST_PAGE: u32 = 50;
/// Pushes that wait for a page before them. Further ones are fetched.
const PUSHES_AHEAD: usize = 100;
/// The text of messages. Those that the run verifies begin with their number.
pub(super) const WORDS: &str = "some words, as people write them in a chat";

pub(super) fn numbered_text(number: usize) -> String {
    format!("{number}: {WORDS}")
}

fn number_in(text: &str) -> Option<u32> {
    text.split_once(':')?.0.parse().ok()
}

/// A frame of the node, decoded once for all viewers that receive the same bytes.
pub(super) struct Frame {
    pub(super) id: u64,
    pub(super) body: Body,
    /// Its size on the connection, in bytes.
    pub(super) size: usize,
    lines: Vec<Line>,
}

/// An entry.
struct Line {
    seq: u64,
    chain: Bytes,
    sender: Option<UserId>,
    number: Option<u32>,
}

impl Frame {
    pub(super) fn decode(bytes: Bytes) -> anyhow::Result<Arc<Self>> {
        let size = bytes.len();
        let frame = ServerFrame::decode(inflate(bytes)?)?;
        let body = frame.body.context("a frame of an unknown kind")?;
        let entries: &[SealedEntry] = match &body {
            Body::Deliver(push) => &push.entries,
            Body::Log(page) => &page.entries,
            _ => &[],
        };
        let lines: anyhow::Result<Vec<Line>> = entries.iter().map(Line::decode).collect();
        Ok(Arc::new(Self {
            id: frame.id,
            body,
            size,
            lines: lines?,
        }))
    }
}

impl Line {
    fn decode(entry: &SealedEntry) -> anyhow::Result<Self> {
        let header = entry.decode_header().context("a header")?;
        let number = match header.kind() {
            Kind::Message => number_in(&Content::decode(entry.body.clone())?.text),
            _ => None,
        };
        Ok(Self {
            seq: header.seq,
            chain: entry.chain.clone(),
            sender: UserId::from_slice(&header.sender).ok(),
            number,
        })
    }
}

/// The part of the log that a viewer has.
#[derive(Default)]
pub(super) struct Timeline {
    /// The seq of its last entry; 0: it begins with the next page.
    pub(super) last: u64,
    pub(super) chain: Bytes,
    /// The highest seq of which the node has told.
    pub(super) newest: u64,
    /// The numbers of the messages, in the order of their arrival.
    pub(super) numbers: Vec<u32>,
    /// The highest seq that it ever had. `numbers` has the messages up to it.
    counted: u64,
    /// Pushes must begin after this seq.
    pushed: u64,
    ahead: Vec<Arc<Frame>>,
}

impl Timeline {
    pub(super) fn activated(&mut self, live_from: u64) {
        self.pushed = live_from;
        self.newest = self.newest.max(live_from);
    }

    /// Drops the entries, as an SDK does that is far behind. The numbers stay.
    pub(super) fn begin_again(&mut self) {
        (self.last, self.chain) = (0, Bytes::new());
    }

    /// Whether there are entries to fetch.
    pub(super) fn lacks(&self) -> bool {
        self.newest > self.last
    }

    /// Takes a push or a page. Fails if the node repeats an entry, or leaves one out of a frame.
    pub(super) fn take(&mut self, frame: &Arc<Frame>, writers: &mut Writers) -> anyhow::Result<()> {
        let (Some(first), Some(last)) = (frame.lines.first(), frame.lines.last()) else {
            return Ok(());
        };
        self.newest = self.newest.max(last.seq);
        if frame.id == 0 {
            ensure!(first.seq > self.pushed, "entry {} came twice", first.seq);
            self.pushed = last.seq;
            if self.follows(frame) {
                return self.append(frame, writers);
            }
            if self.ahead.len() < PUSHES_AHEAD {
                self.ahead.push(Arc::clone(frame));
            }
            return Ok(());
        }
        if self.last == 0 {
            self.last = first.seq.saturating_sub(1);
        }
        self.append(frame, writers)?;
        for push in std::mem::take(&mut self.ahead) {
            if self.follows(&push) {
                self.append(&push, writers)?;
            }
        }
        Ok(())
    }

    fn follows(&self, frame: &Frame) -> bool {
        let first = frame.lines.first();
        first.is_some_and(|line| line.seq <= self.last + 1)
    }

    fn append(&mut self, frame: &Frame, writers: &mut Writers) -> anyhow::Result<()> {
        // A page and a push may overlap.
        let known = self.last;
        for line in frame.lines.iter().skip_while(|line| line.seq <= known) {
            let expected = self.last + 1;
            ensure!(
                line.seq == expected,
                "entry {} came instead of {expected}",
                line.seq
            );
            (self.last, self.chain) = (line.seq, line.chain.clone());
            if line.seq > self.counted {
                self.counted = line.seq;
                self.numbers.extend(line.number);
            }
            if let Some(sender) = line.sender {
                writers.add(sender);
            }
        }
        Ok(())
    }
}
