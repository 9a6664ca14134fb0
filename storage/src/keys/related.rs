//! Table Related: the group's prefix ([`Place::key`](crate::Place::key)), the kind of record
//! (1), and the seq of a message (8). The table is derived from table Log alone
//! ([`Indexed`](crate::Indexed)), so it is not part of a shard's snapshots.
//!
//! | kind | message | rest of the key | value |
//! |---|---|---|---|
//! | 0 | the first one of a thread | | a `StoredThread` |
//! | 1 | the first one of a thread | seq of a reply (8) | none |
//! | 2 | a changed one | 1 for a recall, otherwise 0 (1), seq of the change (8) | none |

use bytes::Bytes;

const THREAD: u8 = 0;
const REPLY: u8 = 1;
const CHANGE: u8 = 2;

/// A record about an entry that refers to a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Related {
    /// The thread that begins with this message.
    Thread(u64),
    /// A reply in the thread that begins with `root`.
    Reply { root: u64, seq: u64 },
    /// The entry `seq` edits the message `target`, or with `recalls`, recalls it.
    Change {
        target: u64,
        recalls: bool,
        seq: u64,
    },
}

impl Related {
    /// The key of this record. `place` is the group's key prefix.
    #[must_use]
    pub fn key(&self, place: &[u8]) -> Bytes {
        Bytes::from(match *self {
            Self::Thread(root) => [place, &[THREAD], &root.to_be_bytes()].concat(),
            Self::Reply { root, seq } => {
                [place, &[REPLY], &root.to_be_bytes(), &seq.to_be_bytes()].concat()
            }
            Self::Change {
                target,
                recalls,
                seq,
            } => {
                let (target, seq) = (target.to_be_bytes(), seq.to_be_bytes());
                [place, &[CHANGE], &target, &[u8::from(recalls)], &seq].concat()
            }
        })
    }

    /// Reads `rest`, a key without the group's prefix.
    #[must_use]
    pub fn parse(rest: &[u8]) -> Option<Self> {
        let number = |bytes: &[u8]| Some(u64::from_be_bytes(bytes.try_into().ok()?));
        let (kind, rest) = rest.split_first()?;
        let (message, rest) = rest.split_at_checked(8)?;
        let message = number(message)?;
        match (kind, rest) {
            (&THREAD, []) => Some(Self::Thread(message)),
            (&REPLY, seq) => Some(Self::Reply {
                root: message,
                seq: number(seq)?,
            }),
            (&CHANGE, [recalls, seq @ ..]) => Some(Self::Change {
                target: message,
                recalls: *recalls == 1,
                seq: number(seq)?,
            }),
            _ => None,
        }
    }
}

fn range(place: &[u8], kind: u8, rest: &[u8]) -> (Bytes, Bytes) {
    super::prefix_range(&[place, &[kind], rest].concat())
}

/// The keys of the threads whose first message has a seq in `from..=to`.
#[must_use]
pub fn threads(place: &[u8], from: u64, to: u64) -> (Bytes, Bytes) {
    (
        Related::Thread(from).key(place),
        crate::keys::successor(&Related::Thread(to).key(place)),
    )
}

/// The keys of the replies in one thread.
#[must_use]
pub fn replies(place: &[u8], root: u64) -> (Bytes, Bytes) {
    range(place, REPLY, &root.to_be_bytes())
}

/// The keys of the changes of one message. A recall comes last.
#[must_use]
pub fn changes(place: &[u8], target: u64) -> (Bytes, Bytes) {
    range(place, CHANGE, &target.to_be_bytes())
}

/// The keys of the edits of one message.
#[must_use]
pub fn edits(place: &[u8], target: u64) -> (Bytes, Bytes) {
    range(place, CHANGE, &[&target.to_be_bytes()[..], &[0]].concat())
}

/// The keys of the replies to the messages up to `last`, and those of the changes of these messages.
#[must_use]
pub fn entries_about(place: &[u8], last: u64) -> [(Bytes, Bytes); 2] {
    [REPLY, CHANGE].map(|kind| {
        let (from, _) = range(place, kind, &[]);
        (from, range(place, kind, &last.to_be_bytes()).1)
    })
}
