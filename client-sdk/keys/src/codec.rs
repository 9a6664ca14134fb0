//! Everything is encoded as in RFC 9420, section 2.1: the fields in their order, without names.
//! So a record that is stored or sent changes only together with [`FORMAT`].

use mls_rs_codec::{MlsDecode, MlsEncode};
use sha2::{Digest, Sha256};

use crate::error::{Error, Result};

/// The id of a user or a group, or a client message id.
pub type Id = [u8; 16];
/// A key, public or secret.
pub type Key = [u8; 32];

const FORMAT: u8 = 1;
const CHECKSUM: usize = 4;

/// Declares types that can be encoded.
macro_rules! records {
    ($($record:item)*) => {$(
        #[derive(
            Clone, PartialEq, Eq,
            mls_rs_codec::MlsSize, mls_rs_codec::MlsEncode, mls_rs_codec::MlsDecode,
        )]
        $record
    )*};
}
pub(crate) use records;

pub(crate) fn encode(value: &impl MlsEncode) -> Vec<u8> {
    // Cannot fail below 1 GiB: what comes from others has arrived in a frame.
    value.mls_encode_to_vec().expect("less than 1 GiB")
}

pub(crate) fn decode<T: MlsDecode>(mut bytes: &[u8]) -> Result<T> {
    let value = T::mls_decode(&mut bytes).ok();
    value.filter(|_| bytes.is_empty()).ok_or(Error::Invalid)
}

/// Encodes with the format before and a checksum behind.
pub(crate) fn pack(value: &impl MlsEncode) -> Vec<u8> {
    let mut bytes = encode(&(FORMAT, value));
    let checksum = Sha256::digest(&bytes);
    bytes.extend(&checksum[..CHECKSUM]);
    bytes
}

pub(crate) fn unpack<T: MlsDecode>(bytes: &[u8]) -> Option<T> {
    let (body, checksum) = bytes.split_last_chunk::<CHECKSUM>()?;
    if !Sha256::digest(body).starts_with(checksum) {
        return None;
    }
    decode(body.strip_prefix(&[FORMAT])?).ok()
}

/// Drops the first items of a list that is too long.
pub(crate) fn keep_last<T>(items: &mut Vec<T>, most: usize) {
    items.drain(..items.len().saturating_sub(most));
}

/// Appends the items that the list lacks.
pub(crate) fn add_missing<T: PartialEq>(items: &mut Vec<T>, more: impl IntoIterator<Item = T>) {
    for item in more {
        if !items.contains(&item) {
            items.push(item);
        }
    }
}
