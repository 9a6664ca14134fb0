//! The feature `deflate`: an edge compresses each large answer alone. One stream for a whole
//! session would save little more, need memory for each session, and mix secrets with the text
//! of strangers.

#[cfg(test)]
mod tests;

use bytes::Bytes;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::decompress_to_vec_zlib_with_limit;
use miniz_oxide::mz_adler32_oxide as adler32;
use prost::Message;

use crate::proto::{ServerFrame, server_frame};
use crate::{Code, Fault, limits};

/// The compression level. Higher levels take longer, and hardly shrink pages of chat history
/// further.
const LEVEL: u8 = 4;
/// The two-byte zlib header for `LEVEL`, then the header of an uncompressed block that is not the
/// last one.
const HEADERS: [u8; 3] = [0x78, 0x5e, 0];

/// The field `deflated` of a [`ServerFrame`]. The other fields are not decoded.
#[derive(Clone, PartialEq, Message)]
struct Envelope {
    #[prost(bytes = "bytes", optional, tag = "81")]
    deflated: Option<Bytes>,
}

/// Compresses bytes into raw DEFLATE blocks (RFC 1951).
#[must_use]
pub fn blocks(bytes: &[u8]) -> Bytes {
    compress_to_vec(bytes, LEVEL).into()
}

/// Compresses the encoded answer to request `id`. `compress` gets the frame without its id, so that
/// equal answers can share their [`blocks`]. Returns `frame` unchanged if `compress` returns
/// `None`, or if compression does not make it shorter.
#[must_use]
pub fn deflate(id: u64, frame: Bytes, compress: impl FnOnce(&[u8]) -> Option<Bytes>) -> Bytes {
    let id_len = ServerFrame { id, body: None }.encoded_len();
    let (id_field, body) = frame.split_at(id_len.min(frame.len()));
    let Some(blocks) = compress(body) else {
        return frame;
    };
    let len = id_field.len() as u16;
    let deflated = [
        &HEADERS[..],
        &len.to_le_bytes(),
        &(!len).to_le_bytes(),
        id_field,
        &blocks,
        &adler32(1, &frame).to_be_bytes(),
    ]
    .concat();
    let envelope = ServerFrame {
        id,
        body: Some(server_frame::Body::Deflated(deflated.into())),
    };
    if envelope.encoded_len() < frame.len() {
        envelope.encode_to_vec().into()
    } else {
        frame
    }
}

/// The frame inside a compressed one. Returns any other frame as it is.
///
/// # Errors
/// `malformed_frame` if the frame is damaged, or if the one inside it is larger than
/// [`limits::CLIENT_FRAME_MAX`].
pub fn inflate(frame: Bytes) -> Result<Bytes, Fault> {
    let malformed = |detail: String| Fault::new(Code::MalformedFrame, detail);
    let envelope = Envelope::decode(frame.clone()).map_err(|error| malformed(error.to_string()))?;
    let Some(deflated) = envelope.deflated else {
        return Ok(frame);
    };
    let mut inflated = decompress_to_vec_zlib_with_limit(&deflated, limits::CLIENT_FRAME_MAX)
        .map_err(|error| malformed(format!("cannot inflate an answer: {error}")))?;
    // Free the spare capacity, because the entries decoded from the frame keep the whole buffer
    // alive.
    inflated.shrink_to_fit();
    Ok(inflated.into())
}
