//! The fuzz targets in `fuzz/`: each passes arbitrary bytes to one parser and panics only
//! if this crate breaks a guarantee. The property tests call them too.

use std::assert_matches;

use bytes::BytesMut;
use prost::Message;

use crate::proto::{self, Row, SealedEntry};
use crate::{ClientMsgId, GroupId, MessageId, RegionId, Slot, UserId};
use crate::{entry, frame, row};

/// Reads `bytes` as a stream of frames that arrives in chunks. The first byte determines
/// the size of the chunks.
pub fn frames(bytes: &[u8]) {
    const MAX: usize = 64;
    let Some((&piece, stream)) = bytes.split_first() else {
        return;
    };
    let (mut input, mut again) = (BytesMut::new(), BytesMut::new());
    for piece in stream.chunks(usize::from(piece).max(1)) {
        input.extend_from_slice(piece);
        loop {
            match frame::take(&mut input, MAX) {
                Ok(Some(frame)) => {
                    assert!(frame.len() <= MAX);
                    frame::put(&frame, &mut again);
                }
                Ok(None) => break,
                Err(refused) => {
                    assert!(refused.len > MAX && refused.max == MAX);
                    assert!(stream.starts_with(&again));
                    return;
                }
            }
        }
        // The rest is never more than one incomplete frame.
        assert!(input.len() < frame::PREFIX + MAX);
    }
    // The frames and the rest together are exactly the stream.
    again.extend_from_slice(&input);
    assert_eq!(again, stream);
}

/// Reads `bytes` as a sealed entry.
pub fn entries(bytes: &[u8]) {
    let group = GroupId::new(RegionId(1), Slot(2), [3; 11]);
    let genesis = entry::genesis(&[7; 16], &group);
    let Ok(sealed) = SealedEntry::decode(bytes) else {
        return;
    };
    let seq = sealed.decode_header().map_or(1, |header| header.seq);
    // Arbitrary bytes never continue a chain.
    assert!(sealed.verify(&genesis, seq).is_err());
    let erased = sealed.erased();
    assert!(erased.is_erased());
    assert!(erased.verify(&genesis, seq).is_err());
    assert_eq!(erased.erased(), erased);
    // With the correct chain value, the same header and body are a valid entry.
    if let Ok(header) = sealed.decode_header() {
        let honest = entry::seal(&genesis, &header, sealed.salt, sealed.body);
        let verified = honest.verify(&genesis, seq);
        assert_eq!(
            verified,
            Ok((header, entry::chain_from(&honest.chain).unwrap_or_default()))
        );
        assert_eq!(honest.erased().verify(&genesis, seq), verified);
    }
}

/// Reads `bytes` as two rows with the same key and merges them. The first byte determines
/// where the second row begins.
pub fn rows(bytes: &[u8]) {
    let Some((&at, rest)) = bytes.split_first() else {
        return;
    };
    let (a, b) = rest.split_at(usize::from(at).min(rest.len()));
    let Ok(a) = Row::decode(a) else { return };
    let b = Row::decode(b).unwrap_or_else(|_| a.clone());
    let b = Row {
        key: a.key.clone(),
        ..b
    };
    let print = row::fingerprint_input;
    let (Ok(print_a), Ok(_)) = (print(&a), print(&b)) else {
        assert!(row::merge(&a, &b).is_err());
        return;
    };
    let same = row::merge(&a, &a).and_then(|row| print(&row));
    assert_eq!(same, Ok(print_a));
    if let (Ok(ab), Ok(ba)) = (row::merge(&a, &b), row::merge(&b, &a)) {
        assert_eq!(print(&ab), print(&ba));
        let again = row::merge(&ab, &b).and_then(|row| print(&row));
        assert_eq!(again, print(&ab));
    } else {
        // Only profiles can contradict each other.
        assert_matches!(a.value, Some(proto::row::Value::Profile(_)));
    }
}

macro_rules! every_message {
    ($($name:ident),+ $(,)?) => {
        /// The names of all messages of the schema.
        pub const MESSAGES: &[&str] = &[$(stringify!($name)),+];

        /// Reads `bytes` as each message of the schema. Encoding a decoded message must
        /// give bytes that decode to the same message.
        pub fn messages(bytes: &[u8]) {
            $(
                if let Ok(message) = proto::$name::decode(bytes) {
                    let again = message.encode_to_vec();
                    assert_eq!(proto::$name::decode(&again[..]), Ok(message), stringify!($name));
                }
            )+
        }
    };
}
include!(concat!(env!("OUT_DIR"), "/every_message.rs"));

/// Reads `bytes` as ids, in binary and as text. Writing an accepted id must give the same
/// bytes.
pub fn ids(bytes: &[u8]) {
    macro_rules! id {
        ($name:ty) => {
            if let Ok(id) = <$name>::from_slice(bytes) {
                assert_eq!(id.to_bytes(), bytes);
            }
            if let Some(Ok(id)) = std::str::from_utf8(bytes).ok().map(str::parse::<$name>) {
                assert_eq!(id.to_string().as_bytes(), bytes);
            }
        };
    }
    id!(UserId);
    id!(GroupId);
    id!(MessageId);
    id!(ClientMsgId);
    if let Ok(key) = row::RowKey::from_slice(bytes) {
        assert_eq!(key.to_bytes(), bytes);
    }
}

#[cfg(test)]
mod tests;
