//! Applies edits and deletions to Slack's messages. A workspace that keeps them exports each as a
//! record of its own, in the file of any day.

use std::collections::BTreeMap;

use anyhow::bail;
use folkmoot_wire::limits::packs::{PACK_RECORDS, RECORD_BYTES};
use serde_json::{Value, json};

use super::millis;
use crate::json::{first_text, text};

/// Maximum total size of a conversation's edited texts, in bytes. They are held in memory.
const BYTES: usize = 64 * RECORD_BYTES;

enum Change {
    Deleted,
    /// An edit at the time `ts`. `content` is serialized JSON, which needs less memory than a
    /// parsed value.
    Edited {
        ts: String,
        content: String,
    },
}

/// The last edit or the deletion of each changed message in a conversation, by its `ts`.
#[derive(Default)]
pub(super) struct Changes {
    last: BTreeMap<String, Change>,
    bytes: usize,
}

/// The `ts` of the message that a record edits or deletes.
pub(super) fn target(record: &Value) -> Option<&str> {
    let is_change = matches!(
        text(&record["subtype"]),
        "message_changed" | "message_deleted"
    );
    // Slack's export has `original_ts`. Tools that record Slack's events write the other fields.
    let target = first_text(&[
        &record["original_ts"],
        &record["deleted_ts"],
        &record["message"]["ts"],
    ]);
    (is_change && !target.is_empty()).then_some(target)
}

impl Changes {
    /// Remembers the edit or deletion in a record, if any. Records may come in any order.
    pub(super) fn note(&mut self, record: &Value) -> anyhow::Result<()> {
        let Some(target) = target(record) else {
            return Ok(());
        };
        if self.last.len() >= PACK_RECORDS || self.bytes > BYTES {
            bail!("the conversation has too many edits and deletions: export it in parts");
        }
        let (ts, new) = (text(&record["ts"]), record.get("message").unwrap_or(record));
        // Slack also reports an added link preview as a change, which is no edit.
        let is_edit = new["text"].is_string()
            && (new["text"] != record["previous"]["text"] || new["blocks"].is_array());
        let order = |ts: &str| (millis(&ts.into()), ts.to_owned());
        let change = match self.last.get(target) {
            _ if record["subtype"] == "message_deleted" => Change::Deleted,
            Some(Change::Deleted) => return Ok(()),
            Some(Change::Edited { ts: known, .. }) if order(known) > order(ts) => return Ok(()),
            _ if !is_edit => return Ok(()),
            _ => {
                let content = json!([new["text"], new["blocks"], new["attachments"]]).to_string();
                self.bytes += content.len();
                let ts = ts.to_owned();
                Change::Edited { ts, content }
            }
        };
        self.last.insert(target.to_owned(), change);
        Ok(())
    }

    /// The last version of a message. `None`: it was deleted.
    pub(super) fn apply(&self, mut message: Value) -> anyhow::Result<Option<Value>> {
        match self.last.get(text(&message["ts"])) {
            Some(Change::Deleted) => return Ok(None),
            Some(Change::Edited { ts, content })
                if millis(&ts.as_str().into()) > millis(&message["edited"]["ts"]) =>
            {
                let [written, blocks, attachments]: [Value; 3] = serde_json::from_str(content)?;
                // Replace the old blocks too, because they contain the old text.
                if written != message["text"] || blocks.is_array() {
                    message["blocks"] = blocks;
                }
                if attachments.is_array() {
                    message["attachments"] = attachments;
                }
                (message["text"], message["edited"]) = (written, json!({ "ts": ts }));
            }
            _ => {}
        }
        Ok(Some(message))
    }

    /// Whether an edit or a deletion is recorded for the message with this `ts`.
    pub(super) fn has(&self, ts: &str) -> bool {
        self.last.contains_key(ts)
    }

    /// The `ts` of all changed messages, and whether each was deleted.
    pub(super) fn all(&self) -> impl Iterator<Item = (&String, bool)> {
        let all = self.last.iter();
        all.map(|(ts, change)| (ts, matches!(change, Change::Deleted)))
    }
}
