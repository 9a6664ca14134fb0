//! Refusals by word lists and by the moderation webhook (the check). A node cannot refuse a message
//! by itself: an earlier attempt may be committed under older rules, or still be in transit.

use bytes::Bytes;
use folkmoot_wire::entry::SALT_LEN;
use folkmoot_wire::proto::{Append, Refuse, StoredDedup};
use folkmoot_wire::{ClientMsgId, Code, MessageId, safeguard};

use super::{HASH_LEN, repeat, sender};
use crate::answer::{Answer, invalid, refuse};
use crate::state::group::Group;
use crate::state::request::{Request, Source, Writer};

/// Repeats the answer to an earlier attempt, or refuses this one and all later ones.
pub(crate) fn refuse_once(group: &mut Group, op: Refuse) -> Answer {
    let id = ClientMsgId::from_slice(&op.client_msg_id).map_err(invalid)?;
    let earlier = ClientMsgId::from_slice(&op.earlier_id).ok();
    let append = Append {
        id: Bytes::from_static(&[0; MessageId::LEN]),
        salt: Bytes::from_static(&[0; SALT_LEN]),
        sender: op.sender,
        device: op.device,
        client_msg_id: op.client_msg_id,
        ..Append::default()
    };
    // Webhooks and bots have no sender.
    let writer = Writer::default();
    let request = Request::check(append, None, &Source::Application { earlier, writer })?;
    if group.is_in_future(id.stamp()) || group.is_expired(&id)? {
        // Dedup records do not cover such an id, so answer as for any other append.
        group.deduplicate(&request)?;
        return refuse(Code::Forbidden, op.detail);
    }
    // The command has no text to compare.
    let content_hash = Bytes::from_static(&[0; HASH_LEN]);
    let code = Code::Forbidden as u32;
    for id in earlier.into_iter().chain([id]) {
        let record = group.state.dedup_record(&group.id, sender(&request), &id)?;
        if let Some(record) = record.filter(|record| safeguard!(OneAnswer, record.code != code)) {
            return repeat(
                &request,
                StoredDedup {
                    content_hash,
                    ..record
                },
            );
        }
    }
    if group.value()?.is_some() && group.may_know_group(&request)? {
        let record = StoredDedup {
            content_hash,
            code,
            ..StoredDedup::default()
        };
        group.put_answer(&request, &record)?;
    }
    refuse(Code::Forbidden, op.detail)
}

#[cfg(test)]
mod tests;
