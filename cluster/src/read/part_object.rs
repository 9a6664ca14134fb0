//! The format of an archived part in S3: a `LogSlice` with `group`, `chain_before` and `entries`,
//! compressed as one zstd frame.

use bytes::Bytes;
use folkmoot_chat::cut_plan::CUT_BYTES;
use folkmoot_wire::proto::LogSlice;
use prost::Message;

const LEVEL: i32 = 3;
/// Upper bound for the uncompressed size of a part, in bytes.
const PLAIN_MAX: u64 = 2 * CUT_BYTES as u64;

/// Encodes and compresses the entries of a part. Returns `None` if the compression fails.
#[must_use]
pub fn encode(slice: &LogSlice) -> Option<Bytes> {
    let plain = slice.encode_to_vec();
    let mut object = vec![0; zstd_safe::compress_bound(plain.len())];
    let size = zstd_safe::compress(&mut object[..], &plain, LEVEL).ok()?;
    object.truncate(size);
    Some(object.into())
}

/// Decompresses and decodes the entries of a part. Returns `None` if `object` is malformed.
#[must_use]
pub fn decode(object: &[u8]) -> Option<LogSlice> {
    let size = zstd_safe::get_frame_content_size(object).ok()?;
    let mut plain = vec![0; size.filter(|size| *size <= PLAIN_MAX)? as usize];
    zstd_safe::decompress(&mut plain[..], object).ok()?;
    // Decoding from a slice copies the bytes, so that no entry keeps the whole part in memory.
    LogSlice::decode(&plain[..]).ok()
}
