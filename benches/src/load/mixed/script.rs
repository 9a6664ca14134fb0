//! What one member does next. The shares estimate a team's chat; nobody has measured one.

#[cfg(test)]
mod tests;

use std::collections::VecDeque;

use rand::rngs::SmallRng;
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};

/// Of these operations, the first four kinds are the 20 messages.
const SHARES: [(Kind, usize); 7] = [
    (Kind::Plain, 14),
    (Kind::Mention, 2),
    (Kind::Reply, 2),
    (Kind::ThreadReply, 2),
    (Kind::Reaction, 4),
    (Kind::Edit, 1),
    (Kind::ReadMark, 10),
];
/// Members who have a group open. The others get its bumps.
const LISTENERS: usize = 2;
const REPLIES_IN_THREAD: usize = 4;
/// Messages of others that a member remembers, to respond to them.
const REMEMBERED: usize = 512;
const WORDS_IN_TEXT: usize = 11;
const VOCABULARY: f64 = 20_000.0;
const SYLLABLES: [&str; 20] = [
    "ba", "ce", "di", "fo", "gu", "ha", "je", "ki", "lo", "mu", "na", "pe", "qi", "ro", "su", "ta",
    "ve", "wi", "yo", "zu",
];
const EMOJI: [&str; 4] = ["👍", "❤️", "😂", "🎉"];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Plain,
    Mention,
    /// Quotes a message.
    Reply,
    ThreadReply,
    Reaction,
    Edit,
    ReadMark,
}

impl Kind {
    pub(super) fn is_message(self) -> bool {
        !matches!(self, Self::Reaction | Self::Edit | Self::ReadMark)
    }
}

/// An entry in the group with this number.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Position {
    pub(super) group: usize,
    pub(super) seq: u64,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Operation {
    pub(super) kind: Kind,
    /// The message that it refers to; with the seq 0, only the group.
    pub(super) at: Position,
}

/// The operations of one member: the shares again and again, each time in another order.
pub(super) struct Script {
    random: SmallRng,
    /// For each group, the seq up to which the member has read it.
    cursors: Vec<u64>,
    /// The next one is the last.
    kinds: Vec<Kind>,
    /// Messages of others without a response, the oldest first. Each gets at most one, so that no
    /// reaction repeats an earlier one.
    received: VecDeque<Position>,
    own_message: Option<Position>,
    /// The first message of the current thread, once for each reply that it still gets.
    thread: Vec<Position>,
}

impl Script {
    /// It begins with `opening` plain messages, so that there is something to respond to.
    pub(super) fn new(member: usize, groups: usize, opening: usize) -> Self {
        Self {
            random: SmallRng::seed_from_u64(member as u64),
            cursors: vec![0; groups],
            kinds: vec![Kind::Plain; opening],
            received: VecDeque::new(),
            own_message: None,
            thread: Vec::new(),
        }
    }

    /// A message of another member has arrived, outside of threads.
    pub(super) fn note_received(&mut self, message: Position) {
        if self.received.len() == REMEMBERED {
            self.received.pop_front();
        }
        self.received.push_back(message);
    }

    /// A message of this member is committed.
    pub(super) fn note_sent(&mut self, message: Position) {
        self.own_message = Some(message);
        self.note_read(message);
    }

    /// `None`: the next operation waits for a message to refer to. No other takes its place, so
    /// the shares hold at any speed.
    pub(super) fn next(&mut self) -> Option<Operation> {
        if self.kinds.is_empty() {
            for (kind, share) in SHARES {
                self.kinds.extend(std::iter::repeat_n(kind, share));
            }
            self.kinds.shuffle(&mut self.random);
        }
        let kind = *self.kinds.last()?;
        let at = match kind {
            Kind::Plain | Kind::Mention => Position {
                group: self.random.random_range(0..self.cursors.len()),
                seq: 0,
            },
            Kind::Reply | Kind::Reaction => self.received.pop_front()?,
            Kind::ReadMark => self.read_mark()?,
            Kind::ThreadReply => self.thread()?,
            Kind::Edit => self.own_message?,
        };
        self.kinds.pop();
        Some(Operation { kind, at })
    }

    /// The newest unread message, because a mark behind the cursor would cost the nodes less. Only
    /// with few groups is there sometimes none.
    fn read_mark(&mut self) -> Option<Position> {
        let mut newest_first = self.received.iter().rev();
        let unread = newest_first.find(|message| message.seq > self.cursors[message.group]);
        let message = *unread.or(self.received.back())?;
        self.note_read(message);
        Some(message)
    }

    fn note_read(&mut self, message: Position) {
        let cursor = &mut self.cursors[message.group];
        *cursor = message.seq.max(*cursor);
    }

    fn thread(&mut self) -> Option<Position> {
        if self.thread.is_empty() {
            self.thread = vec![self.received.pop_front()?; REPLIES_IN_THREAD];
        }
        self.thread.pop()
    }

    /// About 60 bytes. As in a language, the n-th word is n times as rare as the first: the cost
    /// of the search index depends on that.
    pub(super) fn text(&mut self) -> String {
        let mut text = String::new();
        for _ in 0..WORDS_IN_TEXT {
            let mut rank = VOCABULARY.powf(self.random.random()) as usize;
            while rank > 0 {
                text.push_str(SYLLABLES[rank % SYLLABLES.len()]);
                rank /= SYLLABLES.len();
            }
            text.push(' ');
        }
        text.pop();
        text
    }

    pub(super) fn emoji(&mut self) -> &'static str {
        self.one_of(&EMOJI).unwrap_or_default()
    }

    pub(super) fn one_of<T: Copy>(&mut self, all: &[T]) -> Option<T> {
        all.choose(&mut self.random).copied()
    }
}

/// The groups that a member has open.
pub(super) fn open_groups(member: usize, members: usize, groups: usize) -> Vec<usize> {
    let first = member * groups / members;
    let count = (groups * LISTENERS).div_ceil(members).min(groups);
    (first..first + count).map(|group| group % groups).collect()
}
