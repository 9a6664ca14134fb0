//! The audit log as lines of JSON whose chain anybody can check, without the cluster. A *record* is
//! one region's audit log. The *chain* is its hashes: each covers all earlier entries.

use anyhow::{Context, bail, ensure};
use bytes::Bytes;
use folkmoot_wire::GroupId;
use folkmoot_wire::entry::{self, Chain};
use folkmoot_wire::proto::{Content, SealedEntry};
use prost::Message;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The content kind of audit entries, as hooks see it.
const KIND: &str = "folkmoot.audit";

/// The body of a record's entry that contains this JSON.
#[must_use]
pub fn body(json: String) -> Bytes {
    let content = Content {
        kind: KIND.to_owned(),
        data: json,
        ..Content::default()
    };
    content.encode_to_vec().into()
}

/// The JSON in an entry of a record.
#[must_use]
pub fn json_of(sealed: &SealedEntry) -> Option<String> {
    let content = Content::decode(sealed.body.clone()).ok()?;
    Some(content.data)
}

/// One entry in an export of the audit log. The hash chain covers every field.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = AuditLine)]
pub struct Line {
    /// The id of the cluster, in hex.
    pub cluster: String,
    /// The id of the region's audit log.
    pub record: String,
    /// The sequence number of the entry in the region's audit log, starting at 1.
    pub seq: u64,
    /// The entry as JSON, wrapped in a string so that no program changes its bytes.
    pub entry: String,
    /// The header of the stored entry, in hex.
    pub header: String,
    /// The salt of the stored entry, in hex.
    pub salt: String,
    /// The chained hash over this entry and all earlier ones, in hex.
    pub hash: String,
}

impl Line {
    /// The line of a stored entry; `None` if it is not an entry of an audit log.
    #[must_use]
    pub fn of(cluster: &str, record: GroupId, sealed: &SealedEntry) -> Option<Self> {
        Some(Self {
            cluster: cluster.to_owned(),
            record: record.to_string(),
            seq: sealed.decode_header().ok()?.seq,
            entry: json_of(sealed)?,
            header: hex::encode(&sealed.header),
            salt: hex::encode(&sealed.salt),
            hash: hex::encode(&sealed.chain),
        })
    }
}

/// Summary of a record whose chain has been verified up to its last entry.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Proven {
    /// The id of the cluster, in hex.
    pub cluster: String,
    /// The id of the record.
    pub record: String,
    /// The region that its entries name.
    pub region: String,
    /// Number of its entries.
    pub entries: u64,
    /// The hash of its last entry, in hex.
    pub hash: String,
}

/// Checks an export line by line. The lines of each record must be consecutive, and start with its
/// first entry.
#[derive(Debug, Default)]
pub struct Verifier {
    /// The records so far.
    pub records: Vec<Proven>,
}

impl Verifier {
    /// Checks the next line.
    ///
    /// # Errors
    /// When the line was changed, or lines before it are missing.
    pub fn check(&mut self, line: &Line) -> anyhow::Result<()> {
        let last = self.records.last();
        let last = last.filter(|last| last.record == line.record && last.cluster == line.cluster);
        let (previous, expected) = match last {
            Some(last) => (entry::chain_from(&bytes(&last.hash)?)?, last.entries + 1),
            None => (genesis(line)?, 1),
        };
        ensure!(
            line.seq == expected,
            "it has entry {} instead of entry {expected}",
            line.seq
        );
        let sealed = SealedEntry {
            header: bytes(&line.header)?,
            salt: bytes(&line.salt)?,
            body: body(line.entry.clone()),
            body_hash: Bytes::new(),
            chain: bytes(&line.hash)?,
        };
        // An anonymous entry would continue any chain.
        ensure!(
            !sealed.is_anonymous(),
            "the chain does not prove this entry"
        );
        sealed.verify(&previous, expected)?;
        if let Some(last) = self.records.last_mut().filter(|_| expected > 1) {
            (last.entries, last.hash) = (expected, line.hash.clone());
            return Ok(());
        }
        let entry: serde_json::Value = serde_json::from_str(&line.entry)?;
        self.records.push(Proven {
            cluster: line.cluster.clone(),
            record: line.record.clone(),
            region: entry["region"].as_str().unwrap_or_default().to_owned(),
            entries: 1,
            hash: line.hash.clone(),
        });
        Ok(())
    }
}

fn genesis(line: &Line) -> anyhow::Result<Chain> {
    let cluster = <[u8; 16]>::try_from(&bytes(&line.cluster)?[..]);
    let cluster = cluster.context("the id of the cluster must have 16 bytes")?;
    Ok(entry::genesis(&cluster, &line.record.parse()?))
}

/// Decodes hex. Accepts only lower case, so that each value has exactly one encoding.
fn bytes(text: &str) -> anyhow::Result<Bytes> {
    match hex::decode(text) {
        Ok(bytes) if hex::encode(&bytes) == text => Ok(bytes.into()),
        _ => bail!("a field is not hex in lower case"),
    }
}

#[cfg(test)]
mod tests;
