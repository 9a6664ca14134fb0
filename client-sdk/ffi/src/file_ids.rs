//! The text by which applications name a file. That of an encrypted one also has its key and its hash,
//! so that `download` needs nothing else.

use bytes::Bytes;
use folkmoot_client::proto::Attachment;
use folkmoot_wire::ObjectId;

use crate::failure::{Failure, Result, parse_id};

pub(crate) fn to_text(object: &[u8], key: &[u8], hash: &[u8]) -> Option<String> {
    let object = ObjectId::from_slice(object).ok()?;
    // Both have 32 bytes, which this type prints in hex.
    let hex = |bytes: &[u8]| <[u8; 32]>::try_from(bytes).map(blake3::Hash::from);
    Some(match (hex(key), hex(hash)) {
        (Ok(key), Ok(hash)) => format!("{object}.{key}.{hash}"),
        _ => object.to_string(),
    })
}

pub(crate) fn parse(text: &str) -> Result<Attachment> {
    let mut parts = text.splitn(3, '.');
    let object: ObjectId = parse_id(parts.next().unwrap_or_default())?;
    let mut bytes = || match parts.next().map(blake3::Hash::from_hex) {
        Some(Ok(part)) => Ok(Bytes::copy_from_slice(part.as_bytes())),
        Some(Err(_)) => Err(Failure::invalid("file: this is not the whole id of a file")),
        None => Ok(Bytes::new()),
    };
    Ok(Attachment {
        object: object.to_bytes(),
        key: bytes()?,
        hash: bytes()?,
        ..Attachment::default()
    })
}
