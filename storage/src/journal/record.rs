//! The records of the journal. A record contains one batch. Numbers are big-endian.
//!
//! | bytes | content |
//! |---|---|
//! | 8 | the salt of the file |
//! | 8 | [`Header::synced`] |
//! | 8 | [`Header::first`] |
//! | 4 | the length of the body |
//! | 4 | CRC-32 of the body |
//! | 4 | CRC-32 of the record's position and of the bytes above |
//!
//! The body is a list of changes: a kind (1 byte), then three fields, each with its length
//! (4 bytes). These are the name of the table, a key, and a value or the end of a range.

use crate::{Batch, Op, StoreError, Table};

/// The length of a header, in bytes.
pub(super) const HEADER: usize = 36;

const PUT: u8 = 1;
const DELETE: u8 = 2;
const DELETE_RANGE: u8 = 3;

/// The bytes that begin each record of a file. They are random and secret, so that no chat message
/// can look like a record.
pub(super) type Salt = [u8; 8];

/// What a record says about the journal.
#[derive(Debug, Clone, Copy)]
pub(super) struct Header {
    pub(super) salt: Salt,
    /// The position up to which the journal was synced before this record was written.
    pub(super) synced: u64,
    /// The position of the oldest file that the journal needs.
    pub(super) first: u64,
}

/// Replaces the content of `out` with the record of `batch` at `position`.
pub(super) fn encode(
    header: &Header,
    position: u64,
    batch: &Batch,
    out: &mut Vec<u8>,
) -> Result<(), StoreError> {
    out.clear();
    out.resize(HEADER, 0);
    for op in batch {
        let (kind, table, key, last) = match op {
            Op::Put { table, key, value } => (PUT, table, key, &value[..]),
            Op::Delete { table, key } => (DELETE, table, key, &[][..]),
            Op::DeleteRange { table, from, to } => (DELETE_RANGE, table, from, &to[..]),
        };
        out.push(kind);
        for field in [table.name().as_bytes(), key, last] {
            out.extend_from_slice(&length(field)?);
            out.extend_from_slice(field);
        }
    }
    let (head, body) = out.split_at_mut(HEADER);
    head[..8].copy_from_slice(&header.salt);
    head[8..16].copy_from_slice(&header.synced.to_be_bytes());
    head[16..24].copy_from_slice(&header.first.to_be_bytes());
    head[24..28].copy_from_slice(&length(body)?);
    head[28..32].copy_from_slice(&crc32fast::hash(body).to_be_bytes());
    let checksum = header_checksum(position, &head[..32]);
    head[32..].copy_from_slice(&checksum);
    Ok(())
}

fn length(bytes: &[u8]) -> Result<[u8; 4], StoreError> {
    let length = u32::try_from(bytes.len()).map_err(|_| StoreError::Io {
        action: "write to the journal".into(),
        detail: "the batch is larger than 4 GiB".into(),
    });
    length.map(u32::to_be_bytes)
}

fn header_checksum(position: u64, fields: &[u8]) -> [u8; 4] {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(&position.to_be_bytes());
    hasher.update(fields);
    hasher.finalize().to_be_bytes()
}

fn take<const N: usize>(bytes: &mut &[u8]) -> Option<[u8; N]> {
    let (taken, rest) = bytes.split_first_chunk()?;
    *bytes = rest;
    Some(*taken)
}

/// The header at the beginning of `bytes`, if it is intact and belongs at `position`. Also returns
/// the body, if that is intact too.
pub(super) fn decode(position: u64, bytes: &[u8]) -> Option<(Header, Option<&[u8]>)> {
    let mut rest = bytes;
    let header = Header {
        salt: take(&mut rest)?,
        synced: u64::from_be_bytes(take(&mut rest)?),
        first: u64::from_be_bytes(take(&mut rest)?),
    };
    let length = u32::from_be_bytes(take(&mut rest)?) as usize;
    let checksum = u32::from_be_bytes(take(&mut rest)?);
    if take(&mut rest)? != header_checksum(position, &bytes[..32]) {
        return None;
    }
    let body = rest.get(..length);
    let body = body.filter(|body| crc32fast::hash(body) == checksum);
    Some((header, body))
}

/// What a change does to its key.
pub(super) enum Change<'a> {
    Put { value: &'a [u8] },
    Delete,
    DeleteRange { to: &'a [u8] },
}

/// Takes the next change from a body, with its table and its key. `None`: it is malformed. A value
/// ends where the rest of the body begins.
pub(super) fn take_change<'a>(body: &mut &'a [u8]) -> Option<(Table, &'a [u8], Change<'a>)> {
    let [kind] = take(body)?;
    let mut field = || {
        let length = u32::from_be_bytes(take(body)?);
        body.split_off(..length as usize)
    };
    let table = Table::from_name(str::from_utf8(field()?).ok()?)?;
    let (key, last) = (field()?, field()?);
    let change = match kind {
        PUT => Change::Put { value: last },
        DELETE => Change::Delete,
        DELETE_RANGE if key < last => Change::DeleteRange { to: last },
        _ => return None,
    };
    Some((table, key, change))
}

/// The bytes that a value takes in a body, together with its key.
pub(super) fn put_bytes(table: Table, key: &[u8], value_bytes: u32) -> u64 {
    (13 + table.name().len() + key.len()) as u64 + u64::from(value_bytes)
}
