//! Table Index: the group's prefix ([`Place::key`](crate::Place::key)), the kind of record (1), and
//! what the records are sorted by. The table is derived from the rows of members and their cursors
//! ([`Indexed`](crate::Indexed)), so it is not part of a shard's snapshots.
//!
//! | kind | rest of the key | value |
//! |---|---|---|
//! | 0 | | a `StoredMemberCounts` |
//! | 1 | role (1), user (16) | none |
//! | 2 | folded nick, 0, user (16) | none |
//! | 3 | level (1), number of the span (8) | a `StoredTally`, in large groups |
//! | 4 | banned user (16) | none |

use bytes::Bytes;
use folkmoot_wire::UserId;
use folkmoot_wire::words::search_form;

const COUNTS: u8 = 0;
const ROLE: u8 = 1;
const NICK: u8 = 2;
const TALLY: u8 = 3;
const BAN: u8 = 4;

/// Maximum length of a folded nick in bytes; folding can make a nick longer. A
/// longer nick is truncated, and sorted by what remains.
const FOLDED: usize = 96;

fn key(place: &[u8], parts: &[&[u8]]) -> Bytes {
    let mut key = place.to_vec();
    for part in parts {
        key.extend_from_slice(part);
    }
    Bytes::from(key)
}

/// Converts a nick to lower case without accents, the form for sorting and searching.
#[must_use]
pub fn fold(nick: &str) -> String {
    let mut folded = search_form(nick).replace('\0', "");
    folded.truncate(folded.floor_char_boundary(FOLDED));
    folded
}

/// The key of a group's member counts.
#[must_use]
pub fn counts(place: &[u8]) -> Bytes {
    key(place, &[&[COUNTS]])
}

/// The key of a member of a role.
#[must_use]
pub fn by_role(place: &[u8], role: u8, user: &UserId) -> Bytes {
    key(place, &[&[ROLE, role], user.as_bytes()])
}

/// The keys of all members with a role.
#[must_use]
pub fn role_range(place: &[u8], role: u8) -> (Bytes, Bytes) {
    super::prefix_range(&key(place, &[&[ROLE, role]]))
}

/// The key of a banned user.
#[must_use]
pub fn ban(place: &[u8], user: &UserId) -> Bytes {
    key(place, &[&[BAN], user.as_bytes()])
}

/// The keys of all banned users.
#[must_use]
pub fn ban_range(place: &[u8]) -> (Bytes, Bytes) {
    super::prefix_range(&key(place, &[&[BAN]]))
}

/// The key of a member with a folded nick.
#[must_use]
pub fn by_nick(place: &[u8], folded: &str, user: &UserId) -> Bytes {
    key(place, &[&[NICK], folded.as_bytes(), &[0], user.as_bytes()])
}

/// The keys of all members whose folded nick begins with `prefix`.
#[must_use]
pub fn nick_range(place: &[u8], prefix: &str) -> (Bytes, Bytes) {
    super::prefix_range(&key(place, &[&[NICK], prefix.as_bytes()]))
}

/// The folded nick in a key that `by_nick` has made; `None` if the nick may have been truncated.
#[must_use]
pub fn whole_nick<'a>(place: &[u8], key: &'a [u8]) -> Option<&'a str> {
    let end = key.len().checked_sub(1 + UserId::LEN)?;
    let nick = key.get(place.len() + 1..end)?;
    // A nick within four bytes of the limit may have lost a character.
    (nick.len() + 4 <= FOLDED)
        .then(|| std::str::from_utf8(nick).ok())
        .flatten()
}

/// The key of the number of read cursors in a span of seqs. `level` selects the size of the spans,
/// and `span` is the number of one.
#[must_use]
pub fn read_count(place: &[u8], level: u8, span: u64) -> Bytes {
    key(place, &[&[TALLY, level], &span.to_be_bytes()])
}

/// The keys of all counts of cursors.
#[must_use]
pub fn read_counts(place: &[u8]) -> (Bytes, Bytes) {
    super::prefix_range(&key(place, &[&[TALLY]]))
}

/// Whether `rest`, a key without the group's prefix, is one of [`read_counts`].
#[must_use]
pub fn is_read_count(rest: &[u8]) -> bool {
    rest.first() == Some(&TALLY)
}

/// The level and the span of a key of [`read_counts`].
#[must_use]
pub fn span_of(key: &[u8]) -> Option<(u8, u64)> {
    let [level, span @ ..] = key.last_chunk::<9>()?;
    Some((*level, u64::from_be_bytes(*span)))
}

/// The user at the end of a key by role or by nick, or of a ban.
#[must_use]
pub fn user_of(key: &[u8]) -> Option<UserId> {
    let user = key.last_chunk::<{ UserId::LEN }>()?;
    UserId::from_slice(user).ok()
}
